# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the ignore rules of automation.rst, and record what happens to the objects of a namespace."""

from __future__ import annotations

import contextlib
import json
import pathlib
import re
import subprocess
import textwrap
import typing as t
from collections.abc import Callable, Iterable, Iterator

import yaml

from tests.integration.support.cluster import WATCH_QUERY, Object
from tests.support.documented import RST

PAGE = (RST / "automation.rst").read_text()
OWN_ANNOTATIONS = "/metadata/annotations/placement-center.robustmq.io~1"
SERVER_METADATA = ("uid", "resourceVersion", "generation", "creationTimestamp", "managedFields")
WATCHED_APIS = {
    "/api/v1": ("configmaps", "secrets", "services", "serviceaccounts", "persistentvolumeclaims", "pods"),
    "/apis/apps/v1": ("statefulsets",),
    "/apis/batch/v1": ("jobs",),
    "/apis/coordination.k8s.io/v1": ("leases",),
    "/apis/networking.k8s.io/v1": ("networkpolicies",),
    "/apis/policy/v1": ("poddisruptionbudgets",),
    "/apis/snapshot.storage.k8s.io/v1": ("volumesnapshots",),
}

ObjectKey = tuple[str, str, str]  # API group, kind and name
Rules = dict[ObjectKey, list[str]]


def read_ignore_rules() -> tuple[Rules, Rules]:
    """Return the JSON pointers that the page ignores for each object, for Argo CD and for Flux."""
    blocks = re.findall(r"code-block:: yaml\n\n( {4}spec:\n(?: {4}.*\n)+)", PAGE)
    argo, flux = (yaml.safe_load(textwrap.dedent(block))["spec"] for block in blocks)
    assert "RespectIgnoreDifferences=true" in argo["syncPolicy"]["syncOptions"]

    def get_key(target: Object) -> ObjectKey:
        return target.get("group", ""), target["kind"], target["name"]

    return (
        {get_key(rule): rule["jsonPointers"] for rule in argo["ignoreDifferences"]},
        {get_key(rule["target"]): rule["paths"] for rule in flux["ignore"]},
    )


def read_playbooks_that_need_suspension() -> list[str]:
    """Return the playbooks for which the page asks to suspend the controller."""
    (sentence,) = re.findall(r"When to suspend the controller\n~+\n([^.]+)\.", PAGE)
    return re.findall(r"``(\w+)``", sentence)


def get_object_key(obj: Object) -> ObjectKey:
    """Return the API group, kind and name of an object."""
    return obj["apiVersion"].rpartition("/")[0], obj["kind"], obj["metadata"]["name"]


def strip_server_fields(obj: Object) -> Object:
    """Return the object without its status and without the metadata that the API server sets."""
    metadata = {key: value for key, value in obj["metadata"].items() if key not in SERVER_METADATA}
    return {**{key: value for key, value in obj.items() if key != "status"}, "metadata": metadata}


def list_changed_fields(old: t.Any, new: t.Any, pointer: str = "") -> list[str]:
    """Return the JSON pointer of every value that differs. A list counts as one value."""
    if old == new:
        return []
    if not all(isinstance(side, dict | None) for side in (old, new)):
        return [pointer]
    old, new = old or {}, new or {}
    return [
        changed
        for key in old.keys() | new.keys()
        for changed in list_changed_fields(
            old.get(key), new.get(key), f"{pointer}/{key.replace('~', '~0').replace('/', '~1')}"
        )
    ]


def is_ignored(pointer: str, ignored: Iterable[str]) -> bool:
    """Return whether the field is below an ignored pointer, or is one of the collection's annotations."""
    return pointer.startswith(OWN_ANNOTATIONS) or any(f"{pointer}/".startswith(f"{p}/") for p in ignored)


@contextlib.contextmanager
def record_events(namespace: str, folder: pathlib.Path) -> Iterator[Callable[[], list[Object]]]:
    """Watch the namespace, and yield a function that returns the watch events since its last call."""
    with contextlib.ExitStack() as stack:
        watches = []
        for api, resources in WATCHED_APIS.items():
            for resource in resources:
                path = folder / f"{resource}.jsonl"
                url = f"{api}/namespaces/{namespace}/{resource}?{WATCH_QUERY}"
                output = stack.enter_context(path.open("w"))
                process = stack.enter_context(
                    subprocess.Popen(["kubectl", "get", "--raw", url], stdout=output)
                )
                stack.callback(process.terminate)
                watches.append((process, stack.enter_context(path.open("rb"))))

        def read_new_events() -> list[Object]:
            events = []
            for process, stream in watches:
                assert process.poll() is None, f"the watch has ended: {process.args!r}"
                *lines, incomplete = stream.read().split(b"\n")
                stream.seek(-len(incomplete), 1)
                events += [json.loads(line) for line in lines]
            return events

        yield read_new_events
