# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe presets, and which preset a cluster gets if the user chose none."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import probes
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import template

TIMES = [
    ("tcp", (30, 10, 5, 1, 3), None),
    ("basic", (30, 10, 5, 1, 3), (60, 30, 10, 1, 3)),
    ("tuned", (45, 10, 5, 1, 3), (90, 30, 15, 1, 5)),
    ("update", (60, 10, 5, 1, 6), (90, 30, 15, 1, 5)),
    ("quick", (1, 1, 3, 1, 10), (90, 30, 15, 1, 5)),
]


def times(probe: dict[str, t.Any]) -> tuple[int, ...]:
    return tuple(probe[name] for name in probes._PROBE_TIMING_FIELDS)


@pytest.mark.parametrize("preset, readiness, liveness", TIMES, ids=[c[0] for c in TIMES])
def test_presets(preset: str, readiness: tuple[int, ...], liveness: tuple[int, ...] | None) -> None:
    made = probes.build_probes(PROFILES["contract"], preset, None)
    assert times(made["readinessProbe"]) == readiness
    assert ("livenessProbe" in made) == (liveness is not None)
    assert liveness is None or times(made["livenessProbe"]) == liveness
    asked = made["readinessProbe"]
    assert asked.get("tcpSocket") == ({"port": 1228} if preset == "tcp" else None)
    assert asked.get("httpGet") == (None if preset == "tcp" else {"path": "/health/ready", "port": 1227})


def test_fields_go_over_a_preset() -> None:
    made = probes.build_probes(
        PROFILES["contract"], {"preset": "basic", "readiness": {"periodSeconds": 1}}, None
    )
    assert times(made["readinessProbe"]) == (30, 1, 5, 1, 3)


@pytest.mark.parametrize("profile", ["v0_1", "v0_4"])
def test_a_server_without_true_endpoints_is_probed_by_its_port_and_never_killed_for_it(profile: str) -> None:
    made = probes.build_probes(PROFILES[profile], "tuned", (0, 4, 11))
    assert made["readinessProbe"]["tcpSocket"] == {"port": 1228} and "livenessProbe" not in made


@pytest.mark.parametrize(
    "wish", ["fast", {"preset": "fast"}, {"readyness": {}}, 5, ["tcp"], {"readiness": 1}]
)
def test_an_unknown_preset_is_refused(wish: t.Any) -> None:
    with pytest.raises(BadInput) as told:
        probes.build_probes(PROFILES["contract"], wish, None)
    assert told.value.reason == "probes_invalid"


@pytest.mark.parametrize(
    "profile, preset",
    [
        (name, preset)
        for name in PROFILES
        for preset in probes.PROBE_PRESETS
        if preset != "raft" or name == "v0_4"
    ],
)
def test_no_other_probe_judges_a_member_that_does_not_listen_yet(profile: str, preset: str) -> None:
    startup = probes.build_probes(PROFILES[profile], preset, None)["startupProbe"]
    assert (
        startup["tcpSocket"] == {"port": 1228}
        and startup["periodSeconds"] * startup["failureThreshold"] >= 3600
    )


READY: list[tuple[str, str, tuple[int, int, int] | None, str, dict[str, t.Any]]] = [
    (
        "the contract's server always has its path",
        "contract",
        None,
        "tuned",
        {"httpGet": {"path": "/health/ready", "port": 1227}},
    ),
    ("the last release without one", "v0_4", (0, 4, 11), "tuned", {"tcpSocket": {"port": 1228}}),
    (
        "the first release with one",
        "v0_4",
        (0, 4, 12),
        "tuned",
        {"httpGet": {"path": "/health/ready", "port": 58080}},
    ),
    ("a later one", "v0_4", (0, 5, 0), "update", {"httpGet": {"path": "/health/ready", "port": 58080}}),
    ("a release that nobody knows", "v0_4", None, "tuned", {"tcpSocket": {"port": 1228}}),
    ("the preset that asks the port alone", "v0_4", (0, 4, 12), "tcp", {"tcpSocket": {"port": 1228}}),
    ("a server that never had one", "v0_1", (0, 1, 28), "tuned", {"tcpSocket": {"port": 1228}}),
]


@pytest.mark.parametrize("profile, version, preset, asked", [c[1:] for c in READY], ids=[c[0] for c in READY])
def test_readiness_asks_what_the_release_answers(
    profile: str, version: tuple[int, int, int] | None, preset: str, asked: dict[str, t.Any]
) -> None:
    probe = probes.build_probes(PROFILES[profile], preset, version)["readinessProbe"]
    assert {how: what for how, what in probe.items() if how in ("httpGet", "tcpSocket")} == asked


OLD, NEW = {"tcpSocket": {"port": 1228}}, {"httpGet": {"path": "/health/ready", "port": 58080}}
# As the API server keeps it.
LIVE_NEW = {"httpGet": {"path": "/health/ready", "port": 58080, "scheme": "HTTP"}}
FITS: list[tuple[str, str, dict[str, t.Any], tuple[int, int, int] | None, dict[str, t.Any]]] = [
    ("a release that has the path", "r/r:v0.4.11", OLD, (0, 4, 12), NEW),
    ("back to one that has not", "r/r:v0.4.12", LIVE_NEW, (0, 4, 11), OLD),
    (
        "the operator's own probe stays",
        "r/r:v0.4.11",
        {"tcpSocket": {"port": 9}},
        (0, 4, 12),
        {"tcpSocket": {"port": 9}},
    ),
    ("both have it", "r/r:v0.4.12", LIVE_NEW, (0, 4, 13), LIVE_NEW),
    ("nobody knows the new one", "r/r:v0.4.12", LIVE_NEW, None, OLD),
]


@pytest.mark.parametrize("image, how, version, then", [c[1:] for c in FITS], ids=[c[0] for c in FITS])
def test_a_new_image_has_the_probe_that_it_answers(
    image: str, how: dict[str, t.Any], version: tuple[int, int, int] | None, then: dict[str, t.Any]
) -> None:
    container = {"image": image, "readinessProbe": {**how, "periodSeconds": 7}}
    probes.adapt_readiness_probe_to_version(PROFILES["v0_4"], container, version)
    assert container["readinessProbe"] == {**then, "periodSeconds": 7}


def build_pod_spec(option: t.Any) -> dict[str, t.Any]:
    built = probes.build_probes(PROFILES["v0_4"], option, (0, 4, 11))
    return {"containers": [{"name": "placement-center", "image": "robustmq:v0.4.11", **built}]}


EACH_SECOND = {"readiness": {"initialDelaySeconds": 1, "periodSeconds": 1}}
# case -> profile, the option that built the existing members, today's option, the expected preset
CHOICES: dict[str, tuple[str, t.Any, t.Any, str]] = {
    "new": ("v0_4", None, None, "raft"),
    "with scripts": ("v0_4", "raft", EACH_SECOND, "raft"),
    "new, with overrides": ("v0_4", None, EACH_SECOND, "quick"),
    "new, with a preset": ("v0_4", None, "tuned", "tuned"),
    "new contract": ("contract", None, None, "tuned"),
    "new v0_1": ("v0_1", None, None, "tuned"),
    "from an earlier release": ("v0_4", "tuned", None, "tuned"),
    "from an earlier release, then edited": ("v0_4", {"preset": "tuned", **EACH_SECOND}, None, "tuned"),
    "from release 0.3.0": ("v0_4", "quick", None, "quick"),
    "an override is removed": ("v0_4", {"readiness": {"failureThreshold": 3}}, None, "quick"),
    "a preset is removed": ("v0_4", "basic", None, "tuned"),
    "the user asks for the new preset": ("v0_4", "tuned", "quick", "quick"),
}


@pytest.mark.parametrize("profile, existing, option, expected", CHOICES.values(), ids=list(CHOICES))
def test_the_preset_of_a_cluster(profile: str, existing: t.Any, option: t.Any, expected: str) -> None:
    pod_spec = build_pod_spec(existing) if existing else None
    assert probes.fill_in_preset(PROFILES[profile], option, pod_spec)["preset"] == expected


@pytest.mark.parametrize("default, other", [("tuned", "quick"), ("quick", "tuned")])
@pytest.mark.parametrize("count", range(6))
def test_unchanged_overrides_change_no_probe(default: str, other: str, count: int) -> None:
    """The overrides have the other preset's values, so that the probe resembles that preset."""
    values = probes.PROBE_PRESETS[other]["readiness"][:count]
    option = {"readiness": dict(zip(probes._PROBE_TIMING_FIELDS, values))}
    current = {"spec": build_pod_spec({"preset": default, **option})}
    cluster = ClusterSpec("robustmq", "pc", 3, "cluster.local", PROFILES["v0_4"])
    assert (
        template.build_updated_template(cluster, current, template.TemplateOptions(probes=option), "")
        == current
    )


@pytest.mark.parametrize("image, is_kept", [("robustmq:v0.4.11", True), ("robustmq:v0.4.10", False)])
def test_a_probe_keeps_an_earlier_script_until_the_image_changes(image, is_kept):
    current, desired = (build_pod_spec("raft")["containers"][0] for _index in range(2))
    current["readinessProbe"]["exec"]["command"][2], current["image"] = "earlier", image
    probes.keep_script_texts(desired, current)
    assert ("earlier" in desired["readinessProbe"]["exec"]["command"]) == is_kept


def test_an_image_without_bash_gets_the_preset_quick():
    spec = build_pod_spec("raft")
    probes.remove_script_probes(PROFILES["v0_4"], spec["containers"][0])
    assert spec == build_pod_spec("quick")
