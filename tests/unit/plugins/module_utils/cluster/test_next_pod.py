# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pod that replaces a running pod keeps what admission adds, and loses what the template drops."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import next_pod

STATEFULSET = {"metadata": {"uid": "set", "generation": 2}, "status": {"observedGeneration": 1}}


def build_pod(containers=("server",), tolerations=(), **spec):
    spec |= {
        "containers": [{"name": name} for name in containers],
        "tolerations": [{"key": key} for key in tolerations],
    }
    return {"metadata": {}, "spec": spec}


def test_predicted_pod_has_the_new_template_and_the_additions_of_admission():
    old = build_pod(["server", "dropped"], ["old"], nodeSelector={"pool": "a"}, priorityClassName="gold")
    running = build_pod(
        ["server", "dropped", "proxy"],
        ["old", "added"],
        nodeSelector={"pool": "a", "team": "x"},
        priorityClassName="gold",
        overhead={"cpu": 1},
    )
    new = build_pod(["server"], ["new"], nodeSelector={"disk": "ssd"})
    expected = build_pod(
        ["proxy", "server"],
        ["added", "new"],
        nodeSelector={"team": "x", "disk": "ssd"},
        overhead={"cpu": 1},
        initContainers=[],
    )
    assert next_pod.predict_pod(running, new, old) == expected


def test_predicted_pod_keeps_all_tolerations_if_the_old_template_is_unknown():
    running, new = (
        build_pod(tolerations=["old"], nodeSelector={"pool": "a"}),
        build_pod(nodeSelector={"disk": "ssd"}),
    )
    spec = next_pod.predict_pod(running, new)["spec"]
    assert (spec["tolerations"], spec["nodeSelector"]) == ([{"key": "old"}], {"disk": "ssd"})


@pytest.mark.parametrize(
    "template",
    [
        None,
        {},
        {"spec": []},
        {"spec": {"containers": [7]}},
        {"spec": {"containers": [{"name": "server", "resources": {"limits": {"cpu": "much"}}}]}},
        {"spec": {"containers": [], "tolerations": ["all"]}},
        build_pod(affinity="anywhere"),
        build_pod(volumes=[7]),
    ],
)
def test_revision_with_a_damaged_template_is_left_out(template):
    revisions = [
        {
            "metadata": {"name": name, "ownerReferences": [{"uid": "set"}]},
            "data": {"spec": {"template": each}},
        }
        for name, each in (("good", build_pod()), ("damaged", template))
    ]
    assert next_pod.index_templates_by_revision(revisions, STATEFULSET) == {"good": build_pod()}
