# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose and build the Kubernetes probes of the server container. Does no I/O."""

from __future__ import annotations

from ..agent import settings as agent_settings
from ..base import errors
from ..base.aliases import Object, Options
from ..server import versions
from ..server.command import find_script_probes
from ..server.profiles import Profile, Version
from .template_fields import PROBE_SECTIONS

# preset -> probe -> initial delay, period, timeout (seconds), successes, failures
PROBE_PRESETS: dict[str, dict[str, tuple[int, int, int, int, int]]] = {
    "tcp": {"readiness": (30, 10, 5, 1, 3)},
    "basic": {"readiness": (30, 10, 5, 1, 3), "liveness": (60, 30, 10, 1, 3)},
    "tuned": {"readiness": (45, 10, 5, 1, 3), "liveness": (90, 30, 15, 1, 5)},
    "update": {"readiness": (60, 10, 5, 1, 6), "liveness": (90, 30, 15, 1, 5)},
    # The startup probe already waits for the server, so the readiness probe needs no long initial delay.
    "quick": {"readiness": (1, 1, 3, 1, 10), "liveness": (90, 30, 15, 1, 5)},
    # The agent answers these from the raft status, and has its own, shorter timeouts. It waits for a lagging
    # member before it answers, so the readiness probe's period delays no restart.
    "raft": {"readiness": (0, 5, 60, 1, 2), "liveness": (0, 8, 15, 1, 2)},
}
RAFT_PRESET = "raft"
_AGENT_PATH_BY_PROBE = {"readiness": agent_settings.READY_PATH, "liveness": agent_settings.ALIVE_PATH}
_HANDLER_KEYS = frozenset(("exec", "grpc", "httpGet", "tcpSocket"))
EARLIER_DEFAULT_PRESET = "tuned"  # earlier releases of this collection used it for every profile
_PROBE_TIMING_FIELDS = (
    "initialDelaySeconds",
    "periodSeconds",
    "timeoutSeconds",
    "successThreshold",
    "failureThreshold",
)
# A member replays its raft log before it listens on its port. That takes minutes for a long log, and no other
# probe may run meanwhile. The probe runs every second to detect a fast start at once. A member that does not
# listen after an hour never will.
STARTUP_PROBE_TIMING = {
    "periodSeconds": 1,
    "timeoutSeconds": 5,
    "successThreshold": 1,
    "failureThreshold": 3600,
}
# A broker that gets a member's reply after its 30 s timeout takes it for the reply to a later request. So a
# member that answers nothing for 20 s is killed within 25 s. A frozen process would ignore SIGTERM.
HANG_PROBE_TIMING = {
    "periodSeconds": 3,
    "timeoutSeconds": 10,
    "successThreshold": 1,
    "failureThreshold": 2,
    "terminationGracePeriodSeconds": 1,
}


def fill_in_preset(profile: Profile, probes_option: str | Options | None, pod_spec: Object | None) -> Object:
    """Return the ``probes`` option as a dictionary that names a preset.

    If the user chose no preset, a new cluster gets the best one for its profile. An existing cluster gets a
    newer default only if its probes were built from it, so that unchanged options restart no member. The
    probe itself is the record, because it also survives a rollback, a restore and a deleted StatefulSet.

    :param pod_spec: the spec of the existing members; None for a new cluster.
    :raises BadInput: the option is invalid.
    """
    options = _parse_probes_option(probes_option)
    if options.get("preset") == RAFT_PRESET and not profile.has_agent:
        text, hint = f"profile {profile.name} does not support this preset.", "Omit ``pc_probes``."
        raise errors.BadInput("statefulset.probes", RAFT_PRESET, text, hint, "probes_invalid")
    if pod_spec is None:  # overrides without a preset were not written for the agent's probes
        is_raft = profile.has_agent and not options
        return {"preset": RAFT_PRESET if is_raft else profile.default_probe_preset, **options}
    server = profile.find_container(pod_spec)
    if has_raft_probes(server):
        return {"preset": RAFT_PRESET, **options}
    if "terminationGracePeriodSeconds" in server.get("livenessProbe", {}):  # see HANG_PROBE_TIMING
        return {"preset": profile.default_probe_preset, **options}
    current = server.get("readinessProbe") or {}
    overridden = options.get("readiness") or {}

    def count_matching_fields(preset: str) -> int:
        timing = zip(_PROBE_TIMING_FIELDS, PROBE_PRESETS[preset]["readiness"])
        return sum(current.get(name) == value for name, value in timing if name not in overridden)

    # The closest preset counts, because the probe may have overrides that the user has just removed.
    closest = max(EARLIER_DEFAULT_PRESET, profile.default_probe_preset, key=count_matching_fields)
    return {"preset": closest, **options}


def _parse_probes_option(probes_option: object) -> Object:
    """Return the option as a dictionary, which is empty if the option is unset."""
    if probes_option is None:
        return {}
    options = dict(probes_option) if isinstance(probes_option, dict) else {"preset": probes_option}
    if all(
        str(value) in PROBE_PRESETS
        if key == "preset"
        else key in ("readiness", "liveness", "startup") and isinstance(value or {}, dict)
        for key, value in options.items()
    ):
        return options
    raise errors.BadInput(
        "statefulset.probes",
        probes_option,
        "it is neither a probe preset nor a valid dictionary of probe settings.",
        f"Use one of the presets {', '.join(PROBE_PRESETS)}, or a dictionary with the keys preset,"
        " readiness, liveness and startup.",
        "probes_invalid",
    )


def build_probes(profile: Profile, probes_option: str | Options | None, version: Version | None) -> Object:
    """Return the container's probes.

    :param probes_option: a preset name, or a dictionary with ``preset`` and overrides for ``readiness``,
        ``liveness`` and ``startup``. Without a preset, the default for a new cluster is used.
    :param version: the server version, which determines whether an HTTP readiness endpoint exists; None if it
        is unknown.
    """
    overrides = fill_in_preset(profile, probes_option, None)
    preset = overrides["preset"]

    tcp_handler = build_probe_handler(profile, None)
    probes: Object = {"startupProbe": build_port_startup_probe(profile) | (overrides.get("startup") or {})}

    if preset == RAFT_PRESET:
        return probes | _build_raft_probes(overrides)
    paths = {"readiness": profile.get_readiness_probe_path(version), "liveness": profile.alive_path}
    for kind, path in paths.items():
        timing = PROBE_PRESETS[preset].get(kind)
        fields = overrides.get(kind) or {}
        if timing is None and not fields:
            continue
        if kind == "liveness" and path is None:
            continue  # a TCP probe also succeeds on a hung server, and RobustMQ has no gRPC health service
        handler = tcp_handler if preset == "tcp" else build_probe_handler(profile, path)
        probes[f"{kind}Probe"] = {**handler, **dict(zip(_PROBE_TIMING_FIELDS, timing or ())), **fields}
    if preset == "quick" and profile.hang_probe_path:
        handler = build_probe_handler(profile, profile.hang_probe_path)
        probes["livenessProbe"] = {**handler, **HANG_PROBE_TIMING, **(overrides.get("liveness") or {})}
    return probes


def _build_raft_probes(overrides: Options) -> Object:
    probes = {}
    for kind, path in _AGENT_PATH_BY_PROBE.items():
        fields = overrides.get(kind) or {}
        timing = zip(_PROBE_TIMING_FIELDS, PROBE_PRESETS[RAFT_PRESET][kind])
        probe: Object = {name: value for name, value in timing if value}  # the API server omits a 0
        if kind == "liveness":
            probe = HANG_PROBE_TIMING | probe
        if _HANDLER_KEYS.isdisjoint(fields):
            probe |= build_agent_handler(path)
        probes[f"{kind}Probe"] = probe | fields
    return probes


def has_raft_probes(container: Object) -> bool:
    """Return whether a member's container has a probe of the preset ``raft``."""
    return bool(list_agent_probes(container) or find_script_probes(container))


def has_plain_default(profile: Profile, container: Object) -> bool:
    """Return whether a member's readiness probe has the timing of a default preset other than ``raft``."""
    timing = tuple(map((container.get("readinessProbe") or {}).get, _PROBE_TIMING_FIELDS))
    presets = (EARLIER_DEFAULT_PRESET, profile.default_probe_preset)
    return any(PROBE_PRESETS[preset]["readiness"] == timing for preset in presets)


def keep_script_probes(container: Object, running: Object, overrides: Options) -> None:
    """Replace the agent's probes with those of members that still run scripts, plus the user's overrides."""
    for key in find_script_probes(running).keys() & list_agent_probes(container):
        container[key] = running[key] | (overrides.get(key.removesuffix("Probe")) or {})


def replace_script_probes(container: Object) -> None:
    """Let the agent answer the probes that run a script."""
    for key in find_script_probes(container):
        del container[key]["exec"]
        container[key] |= build_agent_handler(_AGENT_PATH_BY_PROBE[key.removesuffix("Probe")])


def remove_raft_probes(profile: Profile, container: Object) -> None:
    """Replace the probes of the preset ``raft`` with those of the profile's best other preset."""
    plain = build_probes(
        profile, profile.default_probe_preset, versions.parse_image_version(container["image"])
    )
    for key in (*list_agent_probes(container), *find_script_probes(container)):
        container[key] = plain[key]


def list_agent_probes(container: Object) -> list[str]:
    """Return the container's keys of the probes that the agent answers."""
    return [
        key
        for key in PROBE_SECTIONS
        if (container.get(key) or {}).get("httpGet", {}).get("port") == agent_settings.PORT
    ]


def build_agent_handler(path: str) -> Object:
    """Return the probe handler that asks the agent."""
    return {"httpGet": {"path": path, "port": agent_settings.PORT}}


def build_port_startup_probe(profile: Profile) -> Object:
    """Return the startup probe that waits for a server's gRPC port."""
    return build_probe_handler(profile, None) | STARTUP_PROBE_TIMING


def build_probe_handler(profile: Profile, path: str | None) -> Object:
    """Return an HTTP probe handler for the path, or a TCP handler for the gRPC port if the path is None."""
    if path is None:
        return {"tcpSocket": {"port": profile.grpc_port}}
    return {"httpGet": {"path": path, "port": profile.http_port}}


def adapt_readiness_probe_to_version(profile: Profile, container: Object, version: Version | None) -> None:
    """Switch the container's readiness probe, in place, to the handler that ``version`` supports.

    The probe is changed only if it uses the default handler for the current image. Its other fields are kept.
    """
    current_version = versions.parse_image_version(container["image"])
    old_handler = build_probe_handler(profile, profile.get_readiness_probe_path(current_version))
    new_handler = build_probe_handler(profile, profile.get_readiness_probe_path(version))
    probe = container.get("readinessProbe")
    if not probe or old_handler == new_handler:
        return

    for handler_type, handler_fields in old_handler.items():
        if not _has_expected_fields(probe.get(handler_type), handler_fields):
            return
    other_fields = {key: value for key, value in probe.items() if key not in old_handler}
    container["readinessProbe"] = {**other_fields, **new_handler}


def _has_expected_fields(current: object, expected: Object) -> bool:
    """Return whether ``current`` has all expected fields. Defaults that the API server added are ignored."""
    if not isinstance(current, dict):
        return False
    return all(current.get(key) == value for key, value in expected.items())
