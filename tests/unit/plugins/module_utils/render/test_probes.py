# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe presets, and which preset a cluster gets if the user chose none."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import probes
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.pod_template import (
    TemplateOptions,
    render_pod_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

PRESET_TIMINGS = [
    ("tcp", (30, 10, 5, 1, 3), None),
    ("basic", (30, 10, 5, 1, 3), (60, 30, 10, 1, 3)),
    ("tuned", (45, 10, 5, 1, 3), (90, 30, 15, 1, 5)),
    ("update", (60, 10, 5, 1, 6), (90, 30, 15, 1, 5)),
    ("quick", (1, 1, 3, 1, 10), (90, 30, 15, 1, 5)),
]


def get_timings(probe: dict[str, t.Any]) -> tuple[int, ...]:
    return tuple(probe[name] for name in probes._PROBE_TIMING_FIELDS)


@pytest.mark.parametrize("preset, readiness, liveness", PRESET_TIMINGS, ids=[c[0] for c in PRESET_TIMINGS])
def test_each_probe_preset_has_the_expected_timings_and_handler(
    preset: str, readiness: tuple[int, ...], liveness: tuple[int, ...] | None
) -> None:
    built = probes.build_probes(PROFILES["contract"], preset, None)
    assert get_timings(built["readinessProbe"]) == readiness
    assert ("livenessProbe" in built) == (liveness is not None)
    assert liveness is None or get_timings(built["livenessProbe"]) == liveness
    readiness_probe = built["readinessProbe"]
    assert readiness_probe.get("tcpSocket") == ({"port": 1228} if preset == "tcp" else None)
    assert readiness_probe.get("httpGet") == (
        None if preset == "tcp" else {"path": "/health/ready", "port": 1227}
    )


def test_probe_fields_override_the_preset() -> None:
    built = probes.build_probes(
        PROFILES["contract"], {"preset": "basic", "readiness": {"periodSeconds": 1}}, None
    )
    assert get_timings(built["readinessProbe"]) == (30, 1, 5, 1, 3)


@pytest.mark.parametrize("profile", ["v0_1", "v0_4"])
def test_server_without_health_endpoints_gets_tcp_readiness_and_no_liveness_probe(profile: str) -> None:
    built = probes.build_probes(PROFILES[profile], "tuned", (0, 4, 11))
    assert built["readinessProbe"]["tcpSocket"] == {"port": 1228} and "livenessProbe" not in built


@pytest.mark.parametrize(
    "option", ["fast", {"preset": "fast"}, {"readyness": {}}, 5, ["tcp"], {"readiness": 1}]
)
def test_invalid_probes_option_is_rejected(option: t.Any) -> None:
    with pytest.raises(BadInput) as caught:
        probes.build_probes(PROFILES["contract"], option, None)
    assert caught.value.reason == "probes_invalid"


@pytest.mark.parametrize(
    "profile, preset",
    [
        (name, preset)
        for name in PROFILES
        for preset in probes.PROBE_PRESETS
        if preset != "raft" or name == "v0_4"
    ],
)
def test_every_preset_has_a_startup_probe_that_waits_an_hour_for_the_port(profile: str, preset: str) -> None:
    startup = probes.build_probes(PROFILES[profile], preset, None)["startupProbe"]
    assert (
        startup["tcpSocket"] == {"port": 1228}
        and startup["periodSeconds"] * startup["failureThreshold"] >= 3600
    )


READINESS_CASES: list[tuple[str, str, tuple[int, int, int] | None, str, dict[str, t.Any]]] = [
    (
        "the contract profile always has the endpoint",
        "contract",
        None,
        "tuned",
        {"httpGet": {"path": "/health/ready", "port": 1227}},
    ),
    ("last release without the endpoint", "v0_4", (0, 4, 11), "tuned", {"tcpSocket": {"port": 1228}}),
    (
        "first release with the endpoint",
        "v0_4",
        (0, 4, 12),
        "tuned",
        {"httpGet": {"path": "/health/ready", "port": 58080}},
    ),
    ("later release", "v0_4", (0, 5, 0), "update", {"httpGet": {"path": "/health/ready", "port": 58080}}),
    ("unknown release", "v0_4", None, "tuned", {"tcpSocket": {"port": 1228}}),
    ("tcp preset", "v0_4", (0, 4, 12), "tcp", {"tcpSocket": {"port": 1228}}),
    ("profile without the endpoint", "v0_1", (0, 1, 28), "tuned", {"tcpSocket": {"port": 1228}}),
]


@pytest.mark.parametrize(
    "profile, version, preset, expected",
    [c[1:] for c in READINESS_CASES],
    ids=[c[0] for c in READINESS_CASES],
)
def test_readiness_probe_uses_http_only_when_the_release_has_the_endpoint(
    profile: str, version: tuple[int, int, int] | None, preset: str, expected: dict[str, t.Any]
) -> None:
    probe = probes.build_probes(PROFILES[profile], preset, version)["readinessProbe"]
    assert {field: value for field, value in probe.items() if field in ("httpGet", "tcpSocket")} == expected


TCP_HANDLER, HTTP_HANDLER = (
    {"tcpSocket": {"port": 1228}},
    {"httpGet": {"path": "/health/ready", "port": 58080}},
)
# The HTTP handler as the API server stores it.
LIVE_HTTP_HANDLER = {"httpGet": {"path": "/health/ready", "port": 58080, "scheme": "HTTP"}}
IMAGE_CHANGE_CASES: list[tuple[str, str, dict[str, t.Any], tuple[int, int, int] | None, dict[str, t.Any]]] = [
    ("upgrade to a release with the endpoint", "r/r:v0.4.11", TCP_HANDLER, (0, 4, 12), HTTP_HANDLER),
    (
        "downgrade to a release without the endpoint",
        "r/r:v0.4.12",
        LIVE_HTTP_HANDLER,
        (0, 4, 11),
        TCP_HANDLER,
    ),
    (
        "a custom probe is kept",
        "r/r:v0.4.11",
        {"tcpSocket": {"port": 9}},
        (0, 4, 12),
        {"tcpSocket": {"port": 9}},
    ),
    ("both releases have the endpoint", "r/r:v0.4.12", LIVE_HTTP_HANDLER, (0, 4, 13), LIVE_HTTP_HANDLER),
    ("new release is unknown", "r/r:v0.4.12", LIVE_HTTP_HANDLER, None, TCP_HANDLER),
]


@pytest.mark.parametrize(
    "image, handler, version, expected",
    [c[1:] for c in IMAGE_CHANGE_CASES],
    ids=[c[0] for c in IMAGE_CHANGE_CASES],
)
def test_image_change_switches_the_readiness_handler_to_match_the_new_release(
    image: str, handler: dict[str, t.Any], version: tuple[int, int, int] | None, expected: dict[str, t.Any]
) -> None:
    container = {"image": image, "readinessProbe": {**handler, "periodSeconds": 7}}
    probes.adapt_readiness_probe_to_version(PROFILES["v0_4"], container, version)
    assert container["readinessProbe"] == {**expected, "periodSeconds": 7}


def build_pod_spec(option: t.Any) -> dict[str, t.Any]:
    built = probes.build_probes(PROFILES["v0_4"], option, (0, 4, 11))
    return {"containers": [{"name": "placement-center", "image": "robustmq:v0.4.11", **built}]}


EACH_SECOND = {"readiness": {"initialDelaySeconds": 1, "periodSeconds": 1}}
# case -> profile, the option that built the existing members, today's option, the expected preset
CHOICES: dict[str, tuple[str, t.Any, t.Any, str]] = {
    "new": ("v0_4", None, None, "raft"),
    "with the agent": ("v0_4", "raft", EACH_SECOND, "raft"),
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
def test_probe_preset_comes_from_the_option_then_the_existing_pods_then_the_server_profile(
    profile: str, existing: t.Any, option: t.Any, expected: str
) -> None:
    pod_spec = build_pod_spec(existing) if existing else None
    assert probes.fill_in_preset(PROFILES[profile], option, pod_spec)["preset"] == expected


@pytest.mark.parametrize("default, other", [("tuned", "quick"), ("quick", "tuned")])
@pytest.mark.parametrize("count", range(6))
def test_upgrade_with_the_deployed_probe_timing_overrides_leaves_the_pod_template_unchanged(
    default: str, other: str, count: int
) -> None:
    """The overrides have the other preset's values, so that the probe resembles that preset."""
    values = probes.PROBE_PRESETS[other]["readiness"][:count]
    option = {"readiness": dict(zip(probes._PROBE_TIMING_FIELDS, values))}
    current = {"spec": build_pod_spec({"preset": default, **option})}
    cluster = ClusterSpec("robustmq", "pc", 3, "cluster.local", PROFILES["v0_4"])
    assert render_pod_template(cluster, TemplateOptions(probes=option), current, current["spec"]) == current
