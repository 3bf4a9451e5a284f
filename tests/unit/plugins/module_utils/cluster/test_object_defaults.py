# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helper objects inherit the settings that a policy, a registry or a node requires of the members."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import object_defaults
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.new_pods import (
    admission_checks,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

Object = dict[str, t.Any]
SELECTOR = {"app": "robustmq", "component": "pc"}
INHERITED_POD_SPEC = {
    "imagePullSecrets": [{"name": "registry"}],
    "tolerations": [{"key": "db", "operator": "Exists"}],
    "nodeSelector": {"disk": "fast"},
    "priorityClassName": "high",
    "serviceAccountName": "members",
    "runtimeClassName": "gvisor",
}
NODE_AFFINITY = {
    "nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": []}}
}
STATEFULSET = {
    "metadata": {
        "name": "pc",
        "namespace": "n",
        "labels": {**SELECTOR, "owner": "a", "app.kubernetes.io/instance": "pc"},
        "annotations": {"placement-center.robustmq.io/profile": "contract"},
    },
    "spec": {
        "selector": {"matchLabels": SELECTOR},
        "template": {
            "metadata": {
                "labels": {**SELECTOR, "owner": "a", "cost": "42", "app.kubernetes.io/instance": "pc"},
                "annotations": {
                    "mesh/inject": "no",
                    "kubectl.kubernetes.io/restartedAt": "then",
                    "prometheus.io/scrape": "true",
                    "pre.hook.backup.velero.io/container": "placement-center",
                },
            },
            "spec": {
                **INHERITED_POD_SPEC,
                "affinity": {**NODE_AFFINITY, "podAntiAffinity": {}},
                "containers": [
                    {"name": "agent", "resources": {"limits": {"cpu": "5m"}}},
                    {"name": "placement-center", "resources": {"limits": {"cpu": "2", "memory": "256Mi"}}},
                ],
            },
        },
        "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": {}}],
    },
}


def parse_options(**options: t.Any) -> object_defaults.ObjectDefaults:
    return object_defaults.parse_object_default_options({"labels": {}, "annotations": {}, **options})


def build_pod(**spec: t.Any) -> Object:
    full_spec = {"containers": [{"name": "restic"}], **spec}
    return {
        "kind": "Pod",
        "metadata": {"name": "x", "namespace": "n", "labels": {"made": "y"}},
        "spec": full_spec,
    }


def build_job() -> Object:
    template = {"metadata": {"labels": {"made": "y"}}, "spec": build_pod()["spec"]}
    return {"kind": "Job", "metadata": build_pod()["metadata"], "spec": {"template": template}}


def get_pod_or_template(obj: Object) -> Object:
    return t.cast(Object, obj["spec"]["template"] if obj["kind"] == "Job" else obj)


@pytest.mark.parametrize("manifest", [build_pod(), build_job()], ids=["pod", "job"])
def test_helper_pod_inherits_the_members_scheduling_labels_annotations_and_limits(manifest: Object) -> None:
    result = get_pod_or_template(
        object_defaults.apply_defaults(
            manifest, object_defaults.inherit_from_statefulset(STATEFULSET, parse_options()), "n"
        )
    )
    assert {key: result["spec"][key] for key in INHERITED_POD_SPEC} == INHERITED_POD_SPEC
    assert result["spec"]["affinity"] == NODE_AFFINITY
    job_labels = {"app.kubernetes.io/instance": "pc"} if manifest["kind"] == "Job" else {}
    assert result["metadata"]["labels"] == {"made": "y", "owner": "a", "cost": "42", **job_labels}
    assert result["metadata"]["annotations"] == {"mesh/inject": "no"}
    assert result["spec"]["containers"][0]["resources"] == {
        "requests": object_defaults.HELPER_POD_REQUESTS,
        "limits": {"cpu": "2", "memory": "1Gi"},
    }


def test_pod_without_an_owner_does_not_inherit_the_argo_cd_instance_label() -> None:
    """Argo CD prunes objects that have its label and are not in its repository, unless they have an owner."""
    label = "app.kubernetes.io/instance"
    defaults = object_defaults.inherit_from_statefulset(STATEFULSET, parse_options())
    assert label not in object_defaults.apply_defaults(build_pod(), defaults, "n")["metadata"]["labels"]
    owned = {
        **build_pod(),
        "metadata": {**build_pod()["metadata"], "ownerReferences": [{"kind": "StatefulSet"}]},
    }
    assert object_defaults.apply_defaults(owned, defaults, "n")["metadata"]["labels"][label] == "pc"
    configured = object_defaults.inherit_from_statefulset(STATEFULSET, parse_options(labels={label: "mine"}))
    assert object_defaults.apply_defaults(build_pod(), configured, "n")["metadata"]["labels"][label] == "mine"


@pytest.mark.parametrize("manifest", [build_pod(), build_job()], ids=["pod", "job"])
def test_helper_pod_has_a_readiness_gate_that_keeps_it_out_of_services(manifest: Object) -> None:
    result = get_pod_or_template(
        object_defaults.apply_defaults(
            manifest, object_defaults.inherit_from_statefulset(STATEFULSET, parse_options()), "n"
        )
    )
    (gate,) = result["spec"]["readinessGates"]
    assert gate["conditionType"].startswith("placement-center.robustmq.io/")


def test_job_in_a_kueue_queue_gets_no_readiness_gate() -> None:
    """Kueue's ``waitForPodsReady`` evicts a Job after minutes, again and again."""
    defaults = object_defaults.inherit_from_statefulset(
        STATEFULSET, parse_options(labels={"kueue.x-k8s.io/queue-name": "team"})
    )
    assert (
        "readinessGates"
        not in get_pod_or_template(object_defaults.apply_defaults(build_job(), defaults, "n"))["spec"]
    )


def test_object_defaults_leave_the_labels_and_spec_of_a_dry_run_member_pod_unchanged() -> None:
    """A policy may require the members' selector labels, and a LimitRange may reject the members."""
    manifest = admission_checks.build_dry_run_pod(
        {**STATEFULSET, "metadata": {**STATEFULSET["metadata"], "uid": "u"}}
    )
    ranges = [{"spec": {"limits": [{"type": "Container", "max": {"cpu": "1"}}]}}]
    result = object_defaults.apply_defaults(
        manifest, object_defaults.inherit_from_statefulset(STATEFULSET, parse_options()), "n", ranges
    )
    assert (
        result["metadata"]["labels"] == manifest["metadata"]["labels"]
        and SELECTOR.items() <= result["metadata"]["labels"].items()
    )
    assert result["spec"] == manifest["spec"]


def test_configured_node_selector_replaces_the_members_node_affinity() -> None:
    configured = object_defaults.inherit_from_statefulset(
        STATEFULSET, parse_options(node_selector={"disk": "slow"})
    )
    assert "affinity" not in object_defaults.apply_defaults(build_pod(), configured, "n")["spec"]
    volume = {"nodeAffinity": {"of": "a volume"}}
    assert (
        object_defaults.apply_defaults(build_pod(affinity=volume), configured, "n")["spec"]["affinity"]
        == volume
    )


def test_helper_pod_with_anti_affinity_also_inherits_the_members_node_affinity() -> None:
    anti_affinity = {"podAntiAffinity": {"of": "the members"}}
    assert (
        object_defaults.apply_defaults(
            build_pod(affinity=anti_affinity),
            object_defaults.inherit_from_statefulset(STATEFULSET, parse_options()),
            "n",
        )["spec"]["affinity"]
        == NODE_AFFINITY | anti_affinity
    )


def test_helper_pod_resources_are_adjusted_to_the_limit_range() -> None:
    limits = [{"type": "Container", "min": {"cpu": "50m", "memory": "64Mi"}, "max": {"memory": "512Mi"}}]
    pull = {"name": "pull", "resources": {"requests": {"cpu": "1m"}, "limits": {"cpu": "100m"}}}
    manifest = build_pod(containers=[{"name": "restic"}, pull])
    result = object_defaults.apply_defaults(
        manifest,
        object_defaults.inherit_from_statefulset(STATEFULSET, parse_options()),
        "n",
        [{"spec": {"limits": limits}}],
    )
    first, second = result["spec"]["containers"]
    assert first["resources"] == {
        "requests": {"cpu": "50m", "memory": str(64 << 20)},
        "limits": {"cpu": "2", "memory": str(512 << 20)},
    }
    assert second["resources"] == {"requests": {"cpu": "50m"}, "limits": {"cpu": "100m"}}


def test_helper_pod_requests_ephemeral_storage_if_the_members_set_a_limit_for_it() -> None:
    """A quota on ephemeral storage rejects every pod that does not request it."""
    members = copy.deepcopy(STATEFULSET)
    members["spec"]["template"]["spec"]["containers"][1]["resources"]["limits"]["ephemeral-storage"] = "1Gi"
    defaults = object_defaults.inherit_from_statefulset(members, parse_options())
    container_with_limits = {"name": "pull", "resources": {"limits": {"cpu": "1m"}}}
    for each in object_defaults.apply_defaults(
        build_pod(containers=[{"name": "restic"}, container_with_limits]), defaults, "n"
    )["spec"]["containers"]:
        assert each["resources"]["limits"]["ephemeral-storage"] == "2Gi", "restic has a cache"
        assert each["resources"]["requests"]["ephemeral-storage"] == "1Mi"


def test_configured_helper_pod_settings_override_or_extend_those_inherited_from_the_members() -> None:
    configured = parse_options(
        labels={"owner": "b", "on": True},
        pull_secrets=["other", "registry"],
        node_selector={"disk": "slow"},
        tolerations=[{"key": "x"}],
        priority_class="low",
    )
    result = object_defaults.apply_defaults(
        build_pod(), object_defaults.inherit_from_statefulset(STATEFULSET, configured), "n"
    )
    assert result["metadata"]["labels"] | {"owner": "b", "on": "true"} == result["metadata"]["labels"]
    assert result["spec"]["nodeSelector"] == {"disk": "slow"} and result["spec"]["priorityClassName"] == "low"
    assert {each["name"] for each in result["spec"]["imagePullSecrets"]} == {"other", "registry"}
    assert len(result["spec"]["imagePullSecrets"]) == 2
    assert [each["key"] for each in result["spec"]["tolerations"]] == ["db", "x"]


def test_helper_pod_keeps_its_own_node_name_and_resources() -> None:
    original = build_pod(
        nodeName="node-1", containers=[{"name": "pull", "resources": {"limits": {"cpu": "1m"}}}]
    )
    result = object_defaults.apply_defaults(
        original,
        object_defaults.inherit_from_statefulset(STATEFULSET, parse_options(node_selector={"disk": "slow"})),
        "n",
    )
    assert not {"nodeSelector", "affinity"} & result["spec"].keys()
    assert result["spec"]["nodeName"] == "node-1"
    assert result["spec"]["containers"] == original["spec"]["containers"]


def test_helper_pod_gets_no_label_that_selects_the_members() -> None:
    configured = parse_options(labels={**SELECTOR, "owner": "b"})
    result = object_defaults.apply_defaults(
        build_pod(), object_defaults.inherit_from_statefulset(STATEFULSET, configured), "n"
    )
    assert result["metadata"]["labels"].items().isdisjoint(SELECTOR.items())
    by_cost = object_defaults.apply_defaults(
        build_pod(),
        object_defaults.inherit_from_statefulset(STATEFULSET, parse_options(), [{"cost": "42"}]),
        "n",
    )
    assert "cost" not in by_cost["metadata"]["labels"] and "owner" in by_cost["metadata"]["labels"]


def test_new_config_map_inherits_only_labels_that_both_the_statefulset_and_its_pods_have() -> None:
    manifest = {"kind": "ConfigMap", "metadata": {"name": "x", "namespace": "n"}, "data": {}}
    result = object_defaults.apply_defaults(
        manifest,
        object_defaults.inherit_from_statefulset(STATEFULSET, parse_options(annotations={"note": 1})),
        "n",
    )
    assert result == {
        **manifest,
        "metadata": {**manifest["metadata"], "labels": {"owner": "a"}, "annotations": {"note": "1"}},
    }


@pytest.mark.parametrize(
    "manifest", [build_pod(), build_job(), {"kind": "Namespace", "metadata": {"name": "x"}}]
)
def test_helper_pod_with_nothing_to_inherit_gets_only_default_resources_and_a_readiness_gate(
    manifest: Object,
) -> None:
    result = get_pod_or_template(
        object_defaults.apply_defaults(
            manifest, object_defaults.inherit_from_statefulset(None, parse_options()), "n"
        )
    )
    for container in result.get("spec", {}).get("containers", ()):
        assert container.pop("resources") == object_defaults.DEFAULT_HELPER_RESOURCES
        assert result["spec"].pop("readinessGates")
    assert result == get_pod_or_template(manifest)


def test_configured_labels_and_pull_secrets_reach_a_statefulsets_pods_only_in_another_namespace() -> None:
    defaults = object_defaults.inherit_from_statefulset(
        STATEFULSET, parse_options(labels={"new": "1"}, pull_secrets=["other"])
    )
    manifest = {"kind": "StatefulSet", **STATEFULSET}
    assert object_defaults.apply_defaults(manifest, defaults, "n")["spec"] == STATEFULSET["spec"]
    elsewhere = {**manifest, "metadata": {"name": "pc", "namespace": "scratch"}}
    template = object_defaults.apply_defaults(elsewhere, defaults, "n")["spec"]["template"]
    assert (
        template["metadata"]["labels"]["new"] == "1"
        and SELECTOR.items() <= template["metadata"]["labels"].items()
    )
    assert {"name": "other"} in template["spec"]["imagePullSecrets"]


def test_volume_claim_template_gets_labels_only_when_the_statefulset_is_created() -> None:
    configured = parse_options(labels={"owner": "b"})
    new = object_defaults.apply_metadata_to_pvc_templates(STATEFULSET, configured, None)["spec"][
        "volumeClaimTemplates"
    ][0]["metadata"]
    existing = object_defaults.apply_metadata_to_pvc_templates(STATEFULSET, configured, STATEFULSET)["spec"][
        "volumeClaimTemplates"
    ][0]["metadata"]
    assert new == {"name": "data", "labels": {"owner": "b"}} and existing == {"name": "data"}


@pytest.mark.parametrize(
    "labels, name",
    [({"component": "x"}, "component"), ({"placement-center.robustmq.io/set": "x"}, "robustmq.io")],
)
def test_labels_option_is_rejected_if_it_sets_a_selector_label_or_uses_the_collections_prefix(
    labels: Object, name: str
) -> None:
    with pytest.raises(BadInput, match=name):
        object_defaults.reject_selector_label_override(SELECTOR, parse_options(labels=labels))


def test_metadata_patch_sets_and_removes_labels_and_is_none_without_changes() -> None:
    live = {"metadata": {"resourceVersion": "7", "labels": {"a": "1", "b": "1"}}}
    desired = {"metadata": {"labels": {"a": "2", "c": "1"}}}
    patch = object_defaults.build_metadata_patch(live, desired)
    assert patch == {"metadata": {"resourceVersion": "7", "labels": {"a": "2", "b": None, "c": "1"}}}
    assert object_defaults.build_metadata_patch(live, live) is None


def test_member_container_has_the_same_name_in_every_profile() -> None:
    assert {profile.container_name for profile in PROFILES.values()} == {object_defaults.MEMBER_CONTAINER}


def test_module_reads_the_statefulsets_labels_to_inherit_only_once_when_it_first_creates_an_object(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    reads, bodies = [], []

    def get(_kube: Kube, kind: str, name: str, _namespace: str = "") -> Object:
        reads.append(f"{kind}/{name}")
        return STATEFULSET if kind == "StatefulSet" else {"spec": {"selector": {"cost": "42"}}}

    def list_objects(_kube: Kube, kind: str, _namespace: str) -> ObjectList:
        reads.append(kind)
        return ObjectList([], "1")

    monkeypatch.setattr(Kube, "get", get)
    monkeypatch.setattr(Kube, "list_objects", list_objects)
    monkeypatch.setattr(
        Kube, "_request_json", lambda _kube, _method, _path, _action, body, **_options: bodies.append(body)
    )
    options = {**dict.fromkeys(AUTH_SPEC), "host": "http://127.0.0.1:9", "api_key": "k", "request_timeout": 1}
    ctx = ModuleContext(
        ModuleOptions.from_params(
            {**options, "namespace": "n", "name": "pc", "labels": {"configured": 1}, "annotations": {}}
        ),
        False,
    )
    assert ctx.kube and not reads
    ctx.kube.create(build_pod())
    ctx.create_api_client().create(build_pod())
    assert reads == ["StatefulSet/pc", "Service/pc", "LimitRange"] and bodies[0] == bodies[1]
    labels = bodies[0]["metadata"]["labels"]
    assert labels["configured"] == "1" and labels["owner"] == "a" and "cost" not in labels
