# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the broker's preconditions, and dry-runs its objects."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from dataclasses import replace

from ..base.aliases import Object, Options
from ..base.errors import Refused, raise_first
from ..cluster.broker import broker_names, broker_service, certificate
from ..cluster.broker.broker_names import BROKER_ID, BrokerSettings, get_default_tls_secret, is_managed
from ..cluster.broker.managed_broker import Broker
from ..k8s.client import Kube
from ..k8s.selectors import matches_selector
from ..render import active_config, admin_credentials, network, preserved_settings
from ..render.broker import config, exposure
from ..render.broker.expose_option import parse_expose_option
from ..render.broker.render import BrokerObjects
from ..render.changes import ObjectChange
from ..render.writes import patch_object
from ..server import toml, versions
from ..server.command import split_command
from ..server.mqtt_records import Login
from .listeners import certificate_copy
from .members import Members


def check_no_other_broker(members: Members, name: str) -> None:
    """Raise Refused unless the broker with this name would be the only one."""
    host = f"{broker_names.get_pod_name(name)}.{name}-headless.{members.spec.namespace}."
    raise_first(
        [
            Refused(
                "brokers_several",
                f"Cannot run a second broker: {other} is registered. With two brokers, clients receive other"
                " clients' messages.",
            )
            for other in members.mqtt.list_brokers()
            if other.id != BROKER_ID or not other.address.startswith(host)
        ]
    )


def apply_expose_option(
    kube: Kube, settings: BrokerSettings, value: Options | None, service_type: str
) -> BrokerSettings:
    """Return the settings with these options, and with the cluster's labels and annotations."""
    defaults = kube.inject_defaults({"kind": "Service", "metadata": {}})
    return exposure.apply_option(settings, parse_expose_option(value), defaults["metadata"], service_type)


def plan_objects(
    members: Members,
    settings: BrokerSettings,
    login: Login,
    overrides: Options,
    adopt: bool = False,
    size: str = "",
    image: str = "",
    has_fixed_address: bool = False,
) -> list[ObjectChange]:
    """Return the change to each object except the clients' Services, with the StatefulSet last.

    :param size: for the volumeClaimTemplate of a new StatefulSet; empty for the default.
    :param image: empty for the image in the members' pod template.
    :raises PcError: a setting is invalid, or an object cannot be written.
    """
    cluster, kube = members.spec, members.mqtt.kube
    member_config = active_config.read_pod_template_config(kube, cluster.profile, members.statefulset)
    access = active_config.read_broker_connection_info(
        kube, cluster.profile, members.statefulset["metadata"], member_config
    )
    version = versions.parse_image_version(member_config.image)
    if version and version < admin_credentials.MQTT_PASSWORD_MIN_VERSION:
        text = f"Cannot manage a broker with image {member_config.image}: it needs RobustMQ 0.4.10 or later."
        raise Refused(
            "config_other_version",
            text,
            "Upgrade the members to RobustMQ 0.4.10 or later, or run your own broker.",
        )
    if not access["meta_addrs"]:
        raise Refused(
            "config_missing",
            "Cannot read the members' addresses from their ConfigMap.",
            "Run the ``deploy`` playbook.",
        )

    member_settings = preserved_settings.get_effective_settings(cluster.profile, member_config)
    settings = exposure.replace_config(
        settings._replace(tls_secret=settings.tls_secret or get_default_tls_secret(settings.name)),
        config.render_config(cluster, access, member_settings, settings.config, overrides, version),
    )
    builder = BrokerObjects(cluster, members.statefulset, settings, image)
    new_tls_secrets = _check_or_build_tls_secret(members, builder)
    policies = kube.list_objects("NetworkPolicy", cluster.namespace).items
    statefulset = builder.build_statefulset(access["client_labels"] or {}, size)
    _check_members_admit_broker(statefulset, access["client_labels"])
    objects = [
        *new_tls_secrets,
        _build_credentials(kube, builder, login),
        builder.build_config_map(),
        builder.build_network_policy(
            network.is_egress_restricted(policies, replace(cluster, name=settings.name))
        ),
        builder.build_headless_service(has_fixed_address),
        statefulset,
    ]
    return [dry_run_object(kube, obj, cluster.name, adopt) for obj in objects]


def _check_members_admit_broker(statefulset: Object, client_labels: Mapping[str, str] | None) -> None:
    labels = statefulset["spec"]["template"]["metadata"]["labels"]
    if client_labels is None or not matches_selector({"matchLabels": client_labels}, labels):
        hint = (
            "Add a podSelector for the label app=robustmq to ``pc_clients``, and run the ``deploy`` playbook."
        )
        raise Refused("bad_input", "The members' NetworkPolicy would not admit the broker's pod.", hint)


def _check_or_build_tls_secret(members: Members, builder: BrokerObjects) -> list[Object]:
    """Return the Secrets to create.

    A user who deletes only the TLS Secret wants a new certificate. If the broker's other Secret is gone too,
    both were lost, and devices still trust the certificate in the members' data.
    """
    kube = members.mqtt.kube
    name, secret_name, namespace = (
        builder.settings.name,
        builder.settings.tls_secret,
        builder.cluster.namespace,
    )
    secret = kube.get("Secret", secret_name, namespace)
    if secret or secret_name != get_default_tls_secret(name):
        certificate.check_secret(secret_name, secret)
        return []
    service = f"{name}.{namespace}"
    hosts = (name, service, f"{service}.svc", f"{service}.svc.cluster.local", "localhost")
    secret = builder.build_secret(
        secret_name, certificate.create_self_signed(hosts, kube.now()), "kubernetes.io/tls"
    )
    if kube.get("Secret", builder.credentials_name, namespace) is None:
        earlier = certificate_copy.read_copy(members.mqtt).data
        if earlier and not certificate.explain_invalid_dates(earlier["tls.crt"], kube.now()):
            secret["data"] = earlier
        else:
            fingerprint = certificate.compute_fingerprint(secret["data"])
            secret["metadata"]["annotations"] = {broker_names.FIRST_CERTIFICATE_ANNOTATION: fingerprint}
    return [secret]


def _build_credentials(kube: Kube, builder: BrokerObjects, login: Login) -> Object:
    """Return the Secret for the server's environment. It keeps the credentials of the broker's HTTP API."""
    name = builder.credentials_name
    secret = kube.get("Secret", name, builder.cluster.namespace) or {}
    data = secret.get("data") or {}
    kept = {
        key: admin_credentials.decode_secret_value(secret, key) if key in data else secrets.token_hex(32)
        for key in ("admin-password", "jwt-secret")
    }
    values = {**kept, "mqtt-username": login.username, "mqtt-password": login.password}
    desired = builder.build_secret(
        name, kept | {f"{key}.toml": toml.quote_string(text) for key, text in values.items()}
    )
    desired["metadata"]["annotations"] = {broker_names.TLS_SECRET_ANNOTATION: builder.settings.tls_secret}
    return desired


def _dry_run_service_patch(kube: Kube, desired: Object, current: Object) -> ObjectChange:
    """Plan a merge patch, because a server-side apply cannot remove a port that a user has edited."""
    fields = {broker_service.SOURCE_RANGES: [], **broker_service.extract_fields(desired)}
    planned = broker_service.replace_fields(current, desired["spec"]["type"], fields)
    planned["spec"]["selector"] = desired["spec"]["selector"]
    patch_object(kube, current, planned, dry_run=True)
    return ObjectChange(desired, current, planned, needs_apply=False)


def dry_run_object(
    kube: Kube, desired: Object, cluster_name: str, adopt: bool, is_for_clients: bool = False
) -> ObjectChange:
    """Return the change to one of the broker's objects, or raise Refused if the object is another tool's.

    :param is_for_clients: the object is a clients' Service, with all the labels and annotations to keep.
    """
    kind, metadata = desired["kind"], desired["metadata"]
    current = kube.get(kind, metadata["name"], metadata["namespace"])
    if current is None:
        return ObjectChange(desired, None, kube.create(desired, dry_run=True))
    is_free = broker_names.BROKER_LABEL not in (current["metadata"].get("labels") or {})
    if not is_managed(current, cluster_name) and not (adopt and is_free):
        raise Refused(
            "set_foreign",
            f"{kind} {metadata['name']} exists, but the broker playbook did not create it for this cluster.",
            "If that object belongs to this cluster's broker, run the ``broker`` playbook with"
            " ``pc_adopt=true`` to let the playbook manage the object.",
        )
    if is_for_clients:
        return _dry_run_service_patch(kube, desired, current)
    if kind == "StatefulSet":
        # This field is immutable. The playbooks build the PVC from the volume, so any size and class binds.
        desired["spec"]["volumeClaimTemplates"] = current["spec"].get("volumeClaimTemplates")
        old, new = (Broker(each, None).container for each in (current, desired))
        new["command"] = [*split_command(old)[0], *new["command"]]  # only a start changes the agent
    return ObjectChange(desired, current, kube.apply(desired, dry_run=True, force=True))
