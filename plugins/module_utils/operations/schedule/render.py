# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the CronJobs, their accounts and ConfigMaps, and the Pushgateway. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from ...base.aliases import Object, Options
from ...base.version import COLLECTION_VERSION
from ...cluster.broker.broker_names import get_credentials_name, get_pod_name
from ...cluster.names import KEY_PREFIX, get_cronjob_name, get_pushgateway_name
from ...cluster.schedule_names import CLUSTER_LABEL, CONTAINER, JOB_VARIABLE, VERSION_ANNOTATION, build_labels
from ...k8s.rbac import needs, table
from ...k8s.rbac.model import Need, Scope, Target, render_rules
from ...k8s.security import CONTAINER_SECURITY_CONTEXT, DEFAULT_RUN_AS_USER, build_pod_security_context
from ...records.names import list_possible_broker_names
from ...render.pod_specs import NATIVE_SIDECAR_ANNOTATIONS, disable_mesh_injection
from ..backup.plan import resolve_source
from . import admission, collection_parts, command, cron
from .collection_parts import CollectionParts

PLAYBOOKS = ("backup", "drill", "status")
WRITING_PLAYBOOKS = ("backup", "drill")  # their Jobs may patch PersistentVolumes
PLAYBOOK_LABEL = f"{KEY_PREFIX}schedule"
METRICS_LABEL = f"{KEY_PREFIX}metrics"
# On the drill's ServiceAccount: the other namespace in which that account has a Role.
DRILL_NAMESPACE_ANNOTATION = f"{KEY_PREFIX}drill-namespace"
RBAC_GROUP = "rbac.authorization.k8s.io"
PUSHGATEWAY_PORT = 9091
# This image has ansible-core and the Kubernetes client, but no collection, no paho-mqtt and no jmespath.
DEFAULT_IMAGE = "quay.io/operator-framework/ansible-operator:v1.42.3"
DEFAULT_PUSHGATEWAY_IMAGE = "docker.io/prom/pushgateway:v1.11.5"
STATUS_DEADLINE_SECONDS, MIN_DEADLINE_SECONDS, STEPS_PER_DEADLINE = 600, 7200, 8
# The root file system is read-only, and the user may have no entry in /etc/passwd.
ENVIRONMENT = {
    "HOME": "/tmp",
    "USER": "ansible",
    "ANSIBLE_LOCAL_TEMP": "/tmp/local",
    "ANSIBLE_REMOTE_TMP": "/tmp/remote",
    "ANSIBLE_NOCOLOR": "true",
    "ANSIBLE_LOCALHOST_WARNING": "false",
    "ANSIBLE_INVENTORY_UNPARSED_WARNING": "false",
    JOB_VARIABLE: "true",
}


@dataclass(frozen=True)
class ScheduleSpec:
    """The validated settings of one cluster's schedules."""

    namespace: str
    name: str
    schedules: Mapping[str, str]  # playbook -> cron expression
    collection: CollectionParts
    image: str = DEFAULT_IMAGE
    time_zone: str = "Etc/UTC"
    variables: Mapping[str, Options] = field(default_factory=dict)  # for each playbook
    pushgateway_image: str = DEFAULT_PUSHGATEWAY_IMAGE
    scrapers: Sequence[Object] | None = ()  # NetworkPolicy peers; None creates no NetworkPolicy
    pod_secrets: Sequence[str] = ()  # the Secrets that a drill copies for its test members
    tls_secret: str = (
        ""  # the managed broker's, which backups store and ``status`` compares with the served one
    )
    user_id: int = DEFAULT_RUN_AS_USER
    namespace_uid: str = ""
    # Adds the user's and the members' labels and scheduling settings to a Job.
    add_defaults: Callable[[Object], Object] = lambda job: job


def build_objects(spec: ScheduleSpec) -> list[Object]:
    """Return all objects in the order of creation.

    The admission policy comes before the permissions that it limits. The CronJobs come last, so that no Job
    starts early.
    """
    objects, cronjobs = [*_build_admission_policy(spec), *_build_configmaps(spec)], []
    for playbook in PLAYBOOKS:
        if playbook not in spec.schedules:
            continue
        variables = {"pc_namespace": spec.namespace, "pc_name": spec.name, **spec.variables.get(playbook, {})}
        if playbook == "status":
            variables["pc_status_format"] = "openmetrics"
            if "pc_metrics_dest" not in variables:
                service = get_pushgateway_name(spec.name)
                variables["pc_metrics_dest"] = f"http://{service}.{spec.namespace}.svc:{PUSHGATEWAY_PORT}"
                objects += _build_pushgateway(spec, service)
        objects += _build_account(spec, playbook, variables)
        cronjobs.append(_build_cronjob(spec, playbook, variables))
    return [*objects, *cronjobs]


def _build_object(
    schedule: ScheduleSpec, api_version: str, kind: str, name: str, namespace: str, **fields: t.Any
) -> Object:
    metadata: Object = {"name": name, "labels": build_labels(schedule.namespace, schedule.name)}
    if namespace:
        metadata["namespace"] = namespace
    if namespace != schedule.namespace and schedule.namespace_uid:
        # Otherwise a later namespace of the same name would inherit these permissions.
        owner = {
            "apiVersion": "v1",
            "kind": "Namespace",
            "name": schedule.namespace,
            "uid": schedule.namespace_uid,
        }
        metadata["ownerReferences"] = [owner]
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


def _build_configmaps(spec: ScheduleSpec) -> list[Object]:
    return [
        _build_object(spec, "v1", "ConfigMap", name, spec.namespace, immutable=True, binaryData=data)
        for name, data in spec.collection.data_by_configmap.items()
    ]


def _build_account_name(spec: ScheduleSpec, playbook: str) -> str:
    return f"{spec.name}-schedule-{playbook}"


def needs_admission_policy(schedules: Mapping[str, str]) -> bool:
    """Return whether a scheduled Job writes to cluster-scoped objects."""
    return any(playbook in schedules for playbook in WRITING_PLAYBOOKS)


def _build_admission_policy(spec: ScheduleSpec) -> list[Object]:
    """Return the policy and its binding; empty if the schedules need none."""
    if not needs_admission_policy(spec.schedules):
        return []
    # Both accounts are always listed, so that the policy is already in force for a schedule that is added.
    accounts = [_build_account_name(spec, playbook) for playbook in WRITING_PLAYBOOKS]
    drill_namespaces = [spec.variables["drill"]["pc_drill_namespace"]] if "drill" in spec.schedules else []
    specs = admission.build_schedule_specs(
        spec.namespace, spec.name, accounts, [spec.namespace, *drill_namespaces]
    )
    name = admission.get_policy_name(spec.namespace, spec.name)
    return [
        _build_object(spec, admission.API_VERSION, kind, name, "", spec=fields)
        for kind, fields in specs.items()
    ]


def _list_job_needs(spec: ScheduleSpec, playbook: str, variables: Options) -> list[Need]:
    """Return what a Job's account is granted: only what the playbook needs with these variables."""
    granted = needs.for_job(playbook, resolve_source(variables.get("pc_backup_source", "auto")))
    if playbook == "backup":
        return [*granted, table.read_secrets([spec.tls_secret])]
    if playbook == "drill":
        return [*granted, table.read_secrets(spec.pod_secrets)]
    brokers = list_possible_broker_names(spec.name)
    if not variables.get("pc_status_probe"):  # the alerts need the broker's certificate and failed writes
        pods = [get_pod_name(broker) for broker in brokers]
        return [*granted, table.forward_ports(pods), table.read_secrets([spec.tls_secret])]
    logins = map(get_credentials_name, brokers)
    secrets = [variables["pc_mqtt_secret"]] if variables.get("pc_mqtt_secret") else list(logins)
    return [*granted, table.FORWARD_PORTS, table.read_secrets([*secrets, spec.tls_secret])]


def _build_account(spec: ScheduleSpec, playbook: str, variables: Options) -> list[Object]:
    """Return the ServiceAccount of a playbook, with its roles and bindings."""
    name = _build_account_name(spec, playbook)
    global_name = f"placement-center-schedule.{spec.namespace}.{spec.name}.{playbook}"
    account = _build_object(spec, "v1", "ServiceAccount", name, spec.namespace)
    granted = _list_job_needs(spec, playbook, variables)
    target = Target(spec.namespace, spec.name, variables.get("pc_drill_namespace", ""))
    roles = [
        ("Role", name, spec.namespace, render_rules(granted, Scope.NAMESPACE, target)),
        ("ClusterRole", global_name, "", render_rules(granted, Scope.CLUSTER, target)),
    ]
    if playbook == "drill":
        account["metadata"]["annotations"] = {DRILL_NAMESPACE_ANNOTATION: target.drill_namespace}
        drill_rules = render_rules(granted, Scope.DRILL_NAMESPACE, target)
        roles.append(("Role", global_name, target.drill_namespace, drill_rules))

    objects, version = [account], f"{RBAC_GROUP}/v1"
    for kind, role, namespace, rules in roles:
        binding = {
            "roleRef": {"apiGroup": RBAC_GROUP, "kind": kind, "name": role},
            "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": spec.namespace}],
        }
        objects.append(_build_object(spec, version, kind, role, namespace, rules=rules))
        objects.append(_build_object(spec, version, f"{kind}Binding", role, namespace, **binding))
    return objects


def _build_pod_template(spec: ScheduleSpec, metadata: Object, container: Object, **fields: t.Any) -> Object:
    security_context = {**CONTAINER_SECURITY_CONTEXT, "readOnlyRootFilesystem": True}
    pod_spec = {
        "enableServiceLinks": False,
        "securityContext": build_pod_security_context(spec.user_id),
        "containers": [{**container, "securityContext": security_context}],
        **fields,
    }
    template = {"metadata": metadata, "spec": pod_spec}
    job = spec.add_defaults({"kind": "Job", "metadata": {}, "spec": {"template": template}})
    return dict(job["spec"]["template"])


def _build_cronjob(spec: ScheduleSpec, playbook: str, variables: Options) -> Object:
    labels = {**build_labels(spec.namespace, spec.name), PLAYBOOK_LABEL: playbook}
    container = {
        "name": CONTAINER,
        "image": spec.image,
        "command": command.build_command(playbook, variables, spec.collection.sha256),
        "workingDir": "/tmp",
        "env": [{"name": name, "value": value} for name, value in ENVIRONMENT.items()],
        "volumeMounts": [
            {"name": "tmp", "mountPath": "/tmp"},
            {"name": collection_parts.VOLUME, "mountPath": collection_parts.MOUNT_PATH, "readOnly": True},
        ],
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "resources": {"requests": {"cpu": "50m", "memory": "192Mi"}, "limits": {"cpu": "1", "memory": "1Gi"}},
    }
    if "pc_metrics_dest" in spec.variables.get(playbook, {}):  # the user's Pushgateway may be in a mesh
        metadata = {"labels": labels, "annotations": NATIVE_SIDECAR_ANNOTATIONS}
    else:
        metadata = disable_mesh_injection({"labels": labels})
    template = _build_pod_template(
        spec,
        metadata,
        container,
        restartPolicy="Never",
        serviceAccountName=_build_account_name(spec, playbook),
        volumes=[{"name": "tmp", "emptyDir": {}}, spec.collection.build_volume()],
    )
    if playbook == "status":
        deadline_seconds = STATUS_DEADLINE_SECONDS + variables.get("pc_measure_timeout", 0)
    else:
        deadline_seconds = max(MIN_DEADLINE_SECONDS, STEPS_PER_DEADLINE * variables.get("pc_step_timeout", 0))
    # A pod that a node drain evicts is replaced, and does not fail the Job.
    ignore_eviction = {
        "action": "Ignore",
        "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}],
    }
    job_spec = {
        "activeDeadlineSeconds": deadline_seconds,
        "backoffLimit": 0,
        "podFailurePolicy": {"rules": [ignore_eviction]},
        "template": template,
    }
    max_delay_seconds = 300 if playbook == "status" else 3600
    # ``status`` reports a failed Job until the next Job has ended. If the failed Job stayed for longer, it
    # would keep alerts such as KubeJobFailed firing.
    if gap_seconds := cron.find_longest_gap_seconds(spec.schedules[playbook]):
        job_spec["ttlSecondsAfterFinished"] = gap_seconds + max_delay_seconds + deadline_seconds
    job = spec.add_defaults({"kind": "JobTemplate", "metadata": {"labels": labels}})
    cronjob_spec = {
        "schedule": spec.schedules[playbook],
        "timeZone": spec.time_zone,
        "concurrencyPolicy": "Forbid",
        "startingDeadlineSeconds": max_delay_seconds,
        "successfulJobsHistoryLimit": 1,
        "failedJobsHistoryLimit": 1,
        "jobTemplate": {"metadata": job["metadata"], "spec": job_spec},
    }
    name = get_cronjob_name(spec.name, playbook)
    cronjob = _build_object(spec, "batch/v1", "CronJob", name, spec.namespace, spec=cronjob_spec)
    cronjob["metadata"] |= {"labels": labels, "annotations": {VERSION_ANNOTATION: COLLECTION_VERSION}}
    return cronjob


def _build_pushgateway(spec: ScheduleSpec, name: str) -> list[Object]:
    """Return the Pushgateway, which keeps the last status Job's metrics until Prometheus scrapes them."""
    selector = {METRICS_LABEL: spec.name}
    container = {
        "name": "pushgateway",
        "image": spec.pushgateway_image,
        "ports": [{"name": "metrics", "containerPort": PUSHGATEWAY_PORT, "protocol": "TCP"}],
        "readinessProbe": {"httpGet": {"path": "/-/ready", "port": "metrics"}, "periodSeconds": 5},
        "resources": {
            "requests": {"cpu": "10m", "memory": "32Mi"},
            "limits": {"cpu": "200m", "memory": "128Mi"},
        },
    }
    metadata = disable_mesh_injection({"labels": selector})
    template = _build_pod_template(spec, metadata, container, automountServiceAccountToken=False)
    template["spec"].pop("readinessGates", None)  # unlike other helper pods, this pod must become Ready
    deployment = {
        "replicas": 1,
        "strategy": {"type": "Recreate"},  # two pods would report each metric twice
        "selector": {"matchLabels": selector},
        "template": template,
    }
    port = {"port": PUSHGATEWAY_PORT, "protocol": "TCP"}
    service = {"selector": selector, "ports": [{"name": "metrics", "targetPort": "metrics", **port}]}
    objects = [
        _build_object(spec, "v1", "Service", name, spec.namespace, spec=service),
        _build_object(spec, "apps/v1", "Deployment", name, spec.namespace, spec=deployment),
    ]
    if spec.scrapers is None:
        return objects
    status_job = {"podSelector": {"matchLabels": {CLUSTER_LABEL: spec.name, PLAYBOOK_LABEL: "status"}}}
    policy = {
        "podSelector": {"matchLabels": selector},
        "policyTypes": ["Ingress"],
        "ingress": [{"from": [status_job, *spec.scrapers], "ports": [port]}],
    }
    version = f"{table.NETWORKING}/v1"
    return [_build_object(spec, version, "NetworkPolicy", name, spec.namespace, spec=policy), *objects]
