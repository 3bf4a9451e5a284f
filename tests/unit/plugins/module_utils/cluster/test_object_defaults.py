# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever is made beside the members has what a policy, a registry or a node wants of them."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import object_defaults
from ansible_collections.robustmq.placement_center.plugins.module_utils.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import admission_checks
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput, Forbidden
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

Object = dict[str, t.Any]
SELECTOR = {"app": "robustmq", "component": "pc"}
SPEC = {
    "imagePullSecrets": [{"name": "registry"}],
    "tolerations": [{"key": "db", "operator": "Exists"}],
    "nodeSelector": {"disk": "fast"},
    "priorityClassName": "high",
    "serviceAccountName": "members",
    "runtimeClassName": "gvisor",
}
NODES = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": []}}}
SET = {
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
                **SPEC,
                "affinity": {**NODES, "podAntiAffinity": {}},
                "containers": [
                    {"name": "agent", "resources": {"limits": {"cpu": "5m"}}},
                    {"name": "placement-center", "resources": {"limits": {"cpu": "2", "memory": "256Mi"}}},
                ],
            },
        },
        "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": {}}],
    },
}


def wish(**given: t.Any) -> object_defaults.ObjectDefaults:
    return object_defaults.parse_object_default_options({"labels": {}, "annotations": {}, **given})


def pod(**spec: t.Any) -> Object:
    own = {"containers": [{"name": "restic"}], **spec}
    return {"kind": "Pod", "metadata": {"name": "x", "namespace": "n", "labels": {"made": "y"}}, "spec": own}


def job() -> Object:
    inner = {"metadata": {"labels": {"made": "y"}}, "spec": pod()["spec"]}
    return {"kind": "Job", "metadata": pod()["metadata"], "spec": {"template": inner}}


def inside(obj: Object) -> Object:
    return t.cast(Object, obj["spec"]["template"] if obj["kind"] == "Job" else obj)


@pytest.mark.parametrize("made", [pod(), job()], ids=["pod", "job"])
def test_a_pod_beside_the_members_has_what_they_have(made: Object) -> None:
    found = inside(
        object_defaults.apply_defaults(made, object_defaults.inherit_from_statefulset(SET, wish()), "n")
    )
    assert {key: found["spec"][key] for key in SPEC} == SPEC
    assert found["spec"]["affinity"] == NODES
    of_a_job = {"app.kubernetes.io/instance": "pc"} if made["kind"] == "Job" else {}
    assert found["metadata"]["labels"] == {"made": "y", "owner": "a", "cost": "42", **of_a_job}
    assert found["metadata"]["annotations"] == {"mesh/inject": "no"}
    assert found["spec"]["containers"][0]["resources"] == {
        "requests": object_defaults.HELPER_POD_REQUESTS,
        "limits": {"cpu": "2", "memory": "1Gi"},
    }


def test_a_pod_that_belongs_to_nobody_is_not_taken_for_a_tools_own() -> None:
    """Argo CD removes what has its label and is not in its repository, but for what others own."""
    label = "app.kubernetes.io/instance"
    worn = object_defaults.inherit_from_statefulset(SET, wish())
    assert label not in object_defaults.apply_defaults(pod(), worn, "n")["metadata"]["labels"]
    owned = {**pod(), "metadata": {**pod()["metadata"], "ownerReferences": [{"kind": "StatefulSet"}]}}
    assert object_defaults.apply_defaults(owned, worn, "n")["metadata"]["labels"][label] == "pc"
    told = object_defaults.inherit_from_statefulset(SET, wish(labels={label: "mine"}))
    assert object_defaults.apply_defaults(pod(), told, "n")["metadata"]["labels"][label] == "mine"


@pytest.mark.parametrize("made", [pod(), job()], ids=["pod", "job"])
def test_no_service_sends_it_a_client(made: Object) -> None:
    found = inside(
        object_defaults.apply_defaults(made, object_defaults.inherit_from_statefulset(SET, wish()), "n")
    )
    (gate,) = found["spec"]["readinessGates"]
    assert gate["conditionType"].startswith("placement-center.robustmq.io/")


def test_a_queue_that_waits_for_ready_pods_is_not_kept_waiting() -> None:
    """Kueue's ``waitForPodsReady`` evicts a Job after minutes, again and again."""
    worn = object_defaults.inherit_from_statefulset(SET, wish(labels={"kueue.x-k8s.io/queue-name": "team"}))
    assert "readinessGates" not in inside(object_defaults.apply_defaults(job(), worn, "n"))["spec"]


def test_a_member_that_is_rehearsed_stays_one() -> None:
    """A policy may want the label that members are found by, and a LimitRange may refuse them."""
    made = admission_checks.build_dry_run_pod({**SET, "metadata": {**SET["metadata"], "uid": "u"}})
    ranges = [{"spec": {"limits": [{"type": "Container", "max": {"cpu": "1"}}]}}]
    found = object_defaults.apply_defaults(
        made, object_defaults.inherit_from_statefulset(SET, wish()), "n", ranges
    )
    assert (
        found["metadata"]["labels"] == made["metadata"]["labels"]
        and SELECTOR.items() <= found["metadata"]["labels"].items()
    )
    assert found["spec"] == made["spec"]


def test_nodes_that_are_told_are_not_narrowed_by_the_members_own() -> None:
    told = object_defaults.inherit_from_statefulset(SET, wish(node_selector={"disk": "slow"}))
    assert "affinity" not in object_defaults.apply_defaults(pod(), told, "n")["spec"]
    volume = {"nodeAffinity": {"of": "a volume"}}
    assert object_defaults.apply_defaults(pod(affinity=volume), told, "n")["spec"]["affinity"] == volume


def test_a_pod_that_shuns_the_members_stays_on_their_kind_of_node() -> None:
    shuns = {"podAntiAffinity": {"of": "the members"}}
    assert (
        object_defaults.apply_defaults(
            pod(affinity=shuns), object_defaults.inherit_from_statefulset(SET, wish()), "n"
        )["spec"]["affinity"]
        == NODES | shuns
    )


def test_it_asks_for_what_the_namespace_allows() -> None:
    limits = [{"type": "Container", "min": {"cpu": "50m", "memory": "64Mi"}, "max": {"memory": "512Mi"}}]
    pull = {"name": "pull", "resources": {"requests": {"cpu": "1m"}, "limits": {"cpu": "100m"}}}
    made = pod(containers=[{"name": "restic"}, pull])
    found = object_defaults.apply_defaults(
        made, object_defaults.inherit_from_statefulset(SET, wish()), "n", [{"spec": {"limits": limits}}]
    )
    one, two = found["spec"]["containers"]
    assert one["resources"] == {
        "requests": {"cpu": "50m", "memory": str(64 << 20)},
        "limits": {"cpu": "2", "memory": str(512 << 20)},
    }
    assert two["resources"] == {"requests": {"cpu": "50m"}, "limits": {"cpu": "100m"}}


def test_it_tells_the_nodes_disk_where_members_do() -> None:
    """A quota of it refuses every pod that does not."""
    members = copy.deepcopy(SET)
    members["spec"]["template"]["spec"]["containers"][1]["resources"]["limits"]["ephemeral-storage"] = "1Gi"
    worn = object_defaults.inherit_from_statefulset(members, wish())
    told = {"name": "pull", "resources": {"limits": {"cpu": "1m"}}}
    for each in object_defaults.apply_defaults(pod(containers=[{"name": "restic"}, told]), worn, "n")["spec"][
        "containers"
    ]:
        assert each["resources"]["limits"]["ephemeral-storage"] == "2Gi", "restic has a cache"
        assert each["resources"]["requests"]["ephemeral-storage"] == "1Mi"


def test_what_is_told_goes_over_it() -> None:
    told = wish(
        labels={"owner": "b", "on": True},
        pull_secrets=["other", "registry"],
        node_selector={"disk": "slow"},
        tolerations=[{"key": "x"}],
        priority_class="low",
    )
    found = object_defaults.apply_defaults(pod(), object_defaults.inherit_from_statefulset(SET, told), "n")
    assert found["metadata"]["labels"] | {"owner": "b", "on": "true"} == found["metadata"]["labels"]
    assert found["spec"]["nodeSelector"] == {"disk": "slow"} and found["spec"]["priorityClassName"] == "low"
    assert {each["name"] for each in found["spec"]["imagePullSecrets"]} == {"other", "registry"}
    assert len(found["spec"]["imagePullSecrets"]) == 2
    assert [each["key"] for each in found["spec"]["tolerations"]] == ["db", "x"]


def test_what_a_pod_says_itself_stays() -> None:
    own = pod(nodeName="node-1", containers=[{"name": "pull", "resources": {"limits": {"cpu": "1m"}}}])
    found = object_defaults.apply_defaults(
        own, object_defaults.inherit_from_statefulset(SET, wish(node_selector={"disk": "slow"})), "n"
    )
    assert not {"nodeSelector", "affinity"} & found["spec"].keys()
    assert found["spec"]["nodeName"] == "node-1"
    assert found["spec"]["containers"] == own["spec"]["containers"]


def test_nobody_takes_it_for_a_member() -> None:
    told = wish(labels={**SELECTOR, "owner": "b"})
    found = object_defaults.apply_defaults(pod(), object_defaults.inherit_from_statefulset(SET, told), "n")
    assert found["metadata"]["labels"].items().isdisjoint(SELECTOR.items())
    by_cost = object_defaults.apply_defaults(
        pod(), object_defaults.inherit_from_statefulset(SET, wish(), [{"cost": "42"}]), "n"
    )
    assert "cost" not in by_cost["metadata"]["labels"] and "owner" in by_cost["metadata"]["labels"]


def test_other_objects_have_what_stands_on_the_set_and_its_pods_alike() -> None:
    made = {"kind": "ConfigMap", "metadata": {"name": "x", "namespace": "n"}, "data": {}}
    found = object_defaults.apply_defaults(
        made, object_defaults.inherit_from_statefulset(SET, wish(annotations={"note": 1})), "n"
    )
    assert found == {
        **made,
        "metadata": {**made["metadata"], "labels": {"owner": "a"}, "annotations": {"note": "1"}},
    }


@pytest.mark.parametrize("made", [pod(), job(), {"kind": "Namespace", "metadata": {"name": "x"}}])
def test_without_a_set_and_without_a_wish_a_pod_is_bounded_and_no_more(made: Object) -> None:
    found = inside(
        object_defaults.apply_defaults(made, object_defaults.inherit_from_statefulset(None, wish()), "n")
    )
    for container in found.get("spec", {}).get("containers", ()):
        assert container.pop("resources") == object_defaults.DEFAULT_HELPER_RESOURCES
        assert found["spec"].pop("readinessGates")
    assert found == inside(made)


def test_the_members_of_a_set_that_is_brought_back_stay_as_they_were_and_its_copies_elsewhere_do_not() -> (
    None
):
    worn = object_defaults.inherit_from_statefulset(SET, wish(labels={"new": "1"}, pull_secrets=["other"]))
    made = {"kind": "StatefulSet", **SET}
    assert object_defaults.apply_defaults(made, worn, "n")["spec"] == SET["spec"]
    elsewhere = {**made, "metadata": {"name": "pc", "namespace": "scratch"}}
    template = object_defaults.apply_defaults(elsewhere, worn, "n")["spec"]["template"]
    assert (
        template["metadata"]["labels"]["new"] == "1"
        and SELECTOR.items() <= template["metadata"]["labels"].items()
    )
    assert {"name": "other"} in template["spec"]["imagePullSecrets"]


def test_a_claim_template_is_marked_once() -> None:
    told = wish(labels={"owner": "b"})
    new = object_defaults.apply_metadata_to_statefulset(SET, told, None)["spec"]["volumeClaimTemplates"][0][
        "metadata"
    ]
    there = object_defaults.apply_metadata_to_statefulset(SET, told, SET)["spec"]["volumeClaimTemplates"][0][
        "metadata"
    ]
    assert new == {"name": "data", "labels": {"owner": "b"}} and there == {"name": "data"}


@pytest.mark.parametrize(
    "labels, name",
    [({"component": "x"}, "component"), ({"placement-center.robustmq.io/set": "x"}, "robustmq.io")],
)
def test_labels_that_mean_something_here_are_refused(labels: Object, name: str) -> None:
    with pytest.raises(BadInput, match=name):
        object_defaults.reject_selector_label_override(SELECTOR, wish(labels=labels))


def test_labels_are_changed_alone() -> None:
    live = {"metadata": {"resourceVersion": "7", "labels": {"a": "1", "b": "1"}}}
    wanted = {"metadata": {"labels": {"a": "2", "c": "1"}}}
    patch = object_defaults.build_metadata_patch(live, wanted)
    assert patch == {"metadata": {"resourceVersion": "7", "labels": {"a": "2", "b": None, "c": "1"}}}
    assert object_defaults.build_metadata_patch(live, live) is None


def test_the_member_is_called_the_same_in_every_profile() -> None:
    assert {profile.container_name for profile in PROFILES.values()} == {object_defaults.MEMBER_CONTAINER}


@pytest.mark.parametrize("may_see_all", [True, False])
def test_a_module_asks_for_the_set_once_it_makes_something(
    monkeypatch: pytest.MonkeyPatch, may_see_all: bool
) -> None:
    asked, sent = [], []

    def get(_kube: Kube, kind: str, name: str, _space: str = "") -> Object:
        asked.append(f"{kind}/{name}")
        if kind == "Service" and not may_see_all:
            raise Forbidden("no")
        return SET if kind == "StatefulSet" else {"spec": {"selector": {"cost": "42"}}}

    def find(_kube: Kube, kind: str, _space: str) -> ObjectList:
        asked.append(kind)
        if not may_see_all:
            raise Forbidden("no")
        return ObjectList([], "1")

    monkeypatch.setattr(Kube, "get", get)
    monkeypatch.setattr(Kube, "list_objects", find)
    monkeypatch.setattr(
        Kube, "_request_json", lambda _kube, _method, _path, _doing, body, **_more: sent.append(body)
    )
    given = {**dict.fromkeys(AUTH_SPEC), "host": "http://127.0.0.1:9", "api_key": "k", "request_timeout": 1}
    job = ModuleContext(
        {**given, "namespace": "n", "name": "pc", "labels": {"told": 1}, "annotations": {}}, False
    )
    assert job.kube and not asked
    job.kube.create(pod())
    job.create_api_client().create(pod())
    assert asked == ["StatefulSet/pc", "Service/pc", "LimitRange"] and sent[0] == sent[1]
    labels = sent[0]["metadata"]["labels"]
    assert labels["told"] == "1" and labels["owner"] == "a" and ("cost" in labels) is not may_see_all
