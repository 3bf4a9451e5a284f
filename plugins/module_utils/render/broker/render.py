# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the broker's Kubernetes objects. Pure."""

from __future__ import annotations

import hashlib
import json
import typing as t
from collections.abc import Mapping
from dataclasses import dataclass

from ...base.aliases import Object
from ...cluster import names, object_defaults
from ...cluster.broker import broker_names, broker_service
from ...cluster.broker.broker_names import BROKER_ID, BROKER_LABEL, BrokerSettings
from ...cluster.broker.server_files import TLS_DIR
from ...cluster.health import sizing
from ...cluster.member_addresses import format_service_name
from ...k8s.security import CONTAINER_SECURITY_CONTEXT
from ...server.listeners import parse_pod_ports
from .. import admin_credentials, network
from ..config import render_logger_config
from ..pod_specs import extract_inherited_fields
from ..settings import ClusterSpec
from . import exposure, ingress_rules
from .config import ENGINE_PORT, MQTT_PORTS, SECRET_KEY_BY_PATH


def compute_digest(config: str, certificate: str = "") -> str:
    """Return the value of the pod's digest annotation.

    :param certificate: in base64. Only pods of release 0.7.0 and earlier, which load no renewal, include it.
    """
    return hashlib.sha256(json.dumps([config, certificate]).encode()).hexdigest()[:16]


@dataclass(frozen=True)
class BrokerObjects:
    """The builder of one broker's objects."""

    cluster: ClusterSpec
    members: Object  # their StatefulSet
    settings: BrokerSettings
    image: str = ""  # empty for the image in the members' pod template

    @property
    def selector(self) -> dict[str, str]:
        """The labels that select the broker's pod."""
        return names.build_selector_labels(self.settings.name)

    @property
    def credentials_name(self) -> str:
        """The name of the Secret from which the server gets its passwords."""
        return f"{self.settings.name}-credentials"

    def build_secret(self, name: str, values: Mapping[str, str], secret_type: str = "Opaque") -> Object:
        """Return a Secret of the broker."""
        data = admin_credentials.build_secret(self.cluster, name, values)["data"]
        return self._build("v1", "Secret", name, type=secret_type, data=data)

    def build_config_map(self) -> Object:
        """Return the ConfigMap with the server's configuration."""
        files = {
            broker_names.CONFIG_FILE: self.settings.config,
            **render_logger_config(self.cluster.profile, ""),
        }
        return self._build("v1", "ConfigMap", self.settings.name, data=files)

    def build_client_service(self, name: str, service_type: str, fields: Object) -> Object:
        """Return a Service to which MQTT clients connect. ``broker_service`` describes the fields."""
        service = self._build("v1", "Service", name, spec={"selector": self.selector})
        labels = fields.get("labels", {}) | service["metadata"]["labels"]
        return broker_service.replace_fields(service, service_type, {**fields, "labels": labels})

    def build_address_service(self) -> Object:
        """Return the Service through which the members reach the broker, also before the pod is Ready."""
        numbers = {"grpc": self.cluster.profile.grpc_port, "engine": ENGINE_PORT}
        ports = [
            {"name": name, "port": port, "targetPort": port, "protocol": "TCP"}
            for name, port in numbers.items()
        ]
        spec = {
            "type": "ClusterIP",
            "publishNotReadyAddresses": True,
            "selector": self.selector,
            "ports": ports,
        }
        return self._build("v1", "Service", format_service_name(self.settings.name, BROKER_ID), spec=spec)

    def build_headless_service(self, has_fixed_address: bool) -> Object:
        """Return the Service that gives the pod its DNS name. A fixed address comes from its Endpoints."""
        spec: Object = {"clusterIP": "None", "publishNotReadyAddresses": True}
        if has_fixed_address:  # without a selector, the default is dual-stack, and no selector could return
            spec["ipFamilyPolicy"] = "SingleStack"
        else:
            spec["selector"] = self.selector
        return self._build("v1", "Service", f"{self.settings.name}-headless", spec=spec)

    def build_network_policy(self, is_egress_restricted: bool) -> Object:
        """Return the policy that opens only MQTT. Some of the other ports need no credentials."""
        peers = [{"podSelector": self.members["spec"]["selector"]}]
        pod_ports = parse_pod_ports(self.settings.config)
        ports = [
            ingress_rules.build_port(pod_ports[each])
            for each in exposure.find_exposed_listeners(self.settings)
        ]
        spec: Object = {
            "podSelector": {"matchLabels": self.selector},
            "policyTypes": ["Ingress"],
            "ingress": [
                *([{"ports": ports}] if ports else []),
                network.build_ingress_rule(peers, self.cluster.profile.grpc_port, ENGINE_PORT),
            ],
        }
        spec["ingress"] = self.settings.policy.get("ingress", spec["ingress"])
        if is_egress_restricted:
            spec |= network.build_egress_fields(peers)
        return self._build("networking.k8s.io/v1", "NetworkPolicy", self.settings.name, spec=spec)

    def build_statefulset(self, client_labels: Mapping[str, str], size: str = "") -> Object:
        """Return the StatefulSet. A new configuration changes its pod template.

        :param client_labels: the pod labels that the members' NetworkPolicy admits.
        :param size: of the volume; empty for the default.
        """
        name, member_spec = self.settings.name, self.members["spec"]["template"]["spec"]
        digest = compute_digest(self.settings.config)
        inherited = object_defaults.inherit_from_statefulset(self.members, object_defaults.ObjectDefaults())
        template = {
            "metadata": {
                "labels": {**inherited.pod_labels, **client_labels, **self.selector},
                "annotations": {**inherited.pod_annotations, broker_names.DIGEST_ANNOTATION: digest},
            },
            "spec": {
                **extract_inherited_fields(member_spec),
                "automountServiceAccountToken": False,
                "enableServiceLinks": False,
                "containers": [self._build_container()],
                "volumes": [
                    {"name": "config", "configMap": {"name": name}},
                    {"name": "tls", "secret": {"secretName": self.settings.tls_secret}},
                ],
            },
        }
        claims = {
            each["metadata"]["name"]: each["spec"] for each in self.members["spec"]["volumeClaimTemplates"]
        }
        member_claim = claims[names.find_data_pvc_template(self.members)]
        size = size or sizing.choose_broker_volume_size(member_claim["resources"]["requests"]["storage"])
        claim = {
            "metadata": {"name": names.DEFAULT_PVC_TEMPLATE},
            "spec": member_claim | {"resources": {"requests": {"storage": size}}},
        }
        spec = {
            "serviceName": f"{name}-headless",
            "replicas": 1,
            "ordinals": {"start": BROKER_ID},
            "selector": {"matchLabels": self.selector},
            "template": template,
            "volumeClaimTemplates": [claim],
        }
        statefulset = self._build("apps/v1", "StatefulSet", name, spec=spec)
        statefulset["metadata"]["annotations"] = {broker_names.MEMBERS_ANNOTATION: str(self.cluster.replicas)}
        return statefulset

    def _build_container(self) -> Object:
        profile, name = self.cluster.profile, self.settings.name
        member = profile.find_template_container(self.members)
        # The members keep sending updates to a node's first address, so the broker registers a DNS name.
        host = f"{name}-$({profile.node_id_env_var}).{name}-headless.{self.cluster.namespace}.svc"
        pod_index = {"fieldRef": {"fieldPath": "metadata.labels['apps.kubernetes.io/pod-index']"}}
        env = [
            {"name": profile.node_id_env_var, "valueFrom": pod_index},
            {"name": profile.advertised_address_env_var, "value": f'"{host}"'},
        ]
        for path, key in SECRET_KEY_BY_PATH.items():
            # The reference needs its own variable, because an adopted broker has these names with a value.
            source = key.upper().replace("-", "_").replace(".", "_")
            env += [
                {"name": source, "valueFrom": {"secretKeyRef": {"name": self.credentials_name, "key": key}}},
                {"name": profile.build_env_var_name(path), "value": f"$({source})"},
            ]
        return {
            "name": broker_names.CONTAINER,
            "image": self.image or member["image"],
            "imagePullPolicy": "IfNotPresent",
            "command": profile.build_command(),
            "env": env,
            "ports": [{"name": key, "containerPort": port} for key, port in MQTT_PORTS.items()],
            "readinessProbe": {"tcpSocket": {"port": "mqtt"}, "periodSeconds": 2, "failureThreshold": 5},
            "resources": self.settings.resources or sizing.BROKER.resources,
            "securityContext": {**CONTAINER_SECURITY_CONTEXT, "readOnlyRootFilesystem": True},
            "volumeMounts": [
                {"name": "config", "mountPath": profile.config_dir},
                {"name": "tls", "mountPath": TLS_DIR},
                {"name": names.DEFAULT_PVC_TEMPLATE, "mountPath": profile.data_dir},
            ],
        }

    def _build(self, api_version: str, kind: str, name: str, **fields: t.Any) -> Object:
        labels = {**self.selector, BROKER_LABEL: self.cluster.name}
        metadata = {"name": name, "namespace": self.cluster.namespace, "labels": labels}
        return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}
