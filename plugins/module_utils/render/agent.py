# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the agent to a pod spec, and removes it. Pure.

The agent's code is part of the pod template. A rollback or a restore therefore brings the matching agent, and
an account that may only edit ConfigMaps cannot run code in the pod.
"""

from __future__ import annotations

import copy
from collections.abc import Sequence

from ..agent.settings import Settings
from ..base.aliases import Object
from ..base.version import COLLECTION_VERSION
from ..k8s.option_validation import validate_pinned_image
from ..server.command import has_agent, list_duties, split_command
from ..server.duties import BROKER_DUTIES, MEMBER_DUTIES
from ..server.versions import parse_image_version
from . import agent_code

DEFAULT_PYTHON_IMAGE = "docker.io/library/python:3.15.3-slim-trixie"
NAME = "agent"  # of the init container, the volume and the port
FOLDER = "/placement-center-agent"
# Only arguments configure the loader and Python, because the server would inherit environment variables.
_LOADER_COMMAND = (f"{FOLDER}/ld.so", "--library-path", f"{FOLDER}/lib")
PYTHON_COMMAND = (*_LOADER_COMMAND, f"{FOLDER}/bin/python", "-I", "-Xutf8")
_COMMAND = (*PYTHON_COMMAND, "-m", "placement_center.agent.main")
_DIGEST_VARIABLE = "AGENT_DIGEST"
_RELEASE_VARIABLE = "AGENT_RELEASE"  # of the collection that packed the code; 0.7.0 did not set it


def validate_python_image(value: str | None) -> str:
    """Return the option ``agent_image``; empty if it is unset. Raise BadInput unless the image is pinned."""
    return validate_pinned_image("agent_image", value, DEFAULT_PYTHON_IMAGE) if value else ""


def add_agent(
    spec: Object,
    server: Object,
    settings: Settings,
    python_image: str | None = None,
    running_spec: Object | None = None,
    keeps_code: bool = False,
) -> None:
    """Make the agent start the server, or update the agent. Set the server's other fields first.

    :param server: the server's container in ``spec``.
    :param python_image: None keeps the image of ``running_spec``, or else selects the default.
    :param running_spec: the pod spec in the cluster. Its packed code is reused if the sources are the same.
    :param keeps_code: reuse that code and its settings, even if they are another release's.
    """
    source = running_spec or spec
    running, words = find_init_container(source), [*_COMMAND, settings.format()]
    if running and keeps_code:
        words = split_command(_find_server(source))[0]
    if running and (keeps_code or _has_code_for(source, settings.duties)):
        code = {key: copy.deepcopy(running[key]) for key in ("command", "env")}
    else:
        code = _build_code_fields(settings)
    mount = {"name": NAME, "mountPath": FOLDER}
    init_container = {
        "name": NAME,
        "image": python_image or get_python_image(source) or DEFAULT_PYTHON_IMAGE,
        "imagePullPolicy": "IfNotPresent",
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "volumeMounts": [mount],
    }
    _put_item(spec, "initContainers", init_container | code)
    _put_item(spec, "volumes", {"name": NAME, "emptyDir": {}})
    _put_item(server, "volumeMounts", mount | {"readOnly": True})
    _put_item(server, "ports", {"name": NAME, "containerPort": settings.port, "protocol": "TCP"})
    server["command"] = [*words, *split_command(server)[1]]
    match_server(spec, server)


def match_server(spec: Object, server: Object) -> None:
    """Give the agent's init container, if there is one, the server's resources and security context.

    The pod then has the same requests, limits and QoS class as without the agent, and whatever admits the
    server's container also admits the init container.
    """
    if init_container := find_init_container(spec):
        for key in ("resources", "securityContext"):
            init_container.pop(key, None)
            if key in server:
                init_container[key] = copy.deepcopy(server[key])


def remove_agent(spec: Object, server: Object) -> None:
    """Undo ``add_agent``. The caller replaces the probes that ask the agent."""
    if has_agent(server):
        server["command"] = split_command(server)[1]
        for owner, keys in ((spec, ("initContainers", "volumes")), (server, ("volumeMounts", "ports"))):
            for key in keys:
                if remaining := [each for each in owner.pop(key, ()) if each.get("name") != NAME]:
                    owner[key] = remaining


def has_outdated_agent(spec: Object) -> bool:
    """Return whether a pod spec has an agent whose code is neither this release's nor a later release's."""
    server = _find_server(spec)
    return bool(server) and not (has_newer_agent(spec) or _has_code_for(spec, list_duties(server)))


def has_newer_agent(spec: Object) -> bool:
    """Return whether a later release of the collection has packed the agent of a pod spec."""
    packed_by, own = (
        parse_image_version(f"collection:{release}") or ()
        for release in (_get_variable(spec, _RELEASE_VARIABLE), COLLECTION_VERSION)
    )
    return packed_by > own


def find_init_container(spec: Object) -> Object:
    """Return the init container that installs the agent; empty if there is none."""
    return next((each for each in spec.get("initContainers") or () if each["name"] == NAME), {})


def get_python_image(spec: Object) -> str:
    """Return the image from which a pod's agent takes Python; empty if the pod has no agent."""
    return str(find_init_container(spec).get("image", ""))


def _find_server(spec: Object) -> Object:
    return next(filter(has_agent, spec["containers"]), {})


def _get_variable(spec: Object, name: str) -> str:
    values = {each["name"]: each.get("value") for each in find_init_container(spec).get("env") or ()}
    return values.get(name) or ""


def _has_code_for(spec: Object, duties: Sequence[str]) -> bool:
    """Return whether a pod's agent has exactly the code that this release packs for these duties."""
    are_known = {*duties} <= {*MEMBER_DUTIES, *BROKER_DUTIES}
    return are_known and _get_variable(spec, _DIGEST_VARIABLE) == agent_code.compute_digest(duties)


def _build_code_fields(settings: Settings) -> Object:
    variables = {
        _DIGEST_VARIABLE: agent_code.compute_digest(settings.duties),
        _RELEASE_VARIABLE: COLLECTION_VERSION,
        **agent_code.pack(settings.duties),
    }
    return {
        "command": ["python3", "-I", "-S", "-OO", "-c", agent_code.UNPACK_PROGRAM, FOLDER],
        "env": [{"name": name, "value": value} for name, value in variables.items()],
    }


def _put_item(owner: Object, key: str, item: Object) -> None:
    """Update the agent's item of a list, or append it. The item keeps its place and its other fields."""
    items = list(owner.get(key) or ())
    index = next((index for index, each in enumerate(items) if each.get("name") == NAME), len(items))
    items[index : index + 1] = [(items[index] if index < len(items) else {}) | item]
    owner[key] = items
