# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_fleet``: checks many clusters concurrently, each with its own connections."""

from __future__ import annotations

import contextlib
import re
import resource
import time
import typing as t
from collections.abc import Callable, Sequence
from concurrent import futures

from ...base.aliases import Object, Options
from ...base.errors import BadInput, PcError, Refused
from ...base.options import ModuleOptions
from ...base.redact import Redactor, sanitize_line
from ...base.spelling.metrics_dest import parse_pushgateway_url
from ...base.wait import describe_wait, wait_scope
from ...engine.connection import AUTH_SPEC
from ...engine.context import CLUSTER_SPEC, ModuleContext
from ...engine.module import run_in_process
from . import fleet_table
from .metrics import render_metrics
from .publish import publish_metrics
from .run import HEALTH_SPEC, check_health

# Beyond this number of running checks, another check starts only when this process is idle. Checks that
# compete for the processor would run into their request timeouts, but checks that wait for the network cost
# nothing. A fixed pool would instead let unreachable clusters delay the others.
MAX_BUSY_CHECKS = 3
IDLE_SAMPLE_SECONDS, IDLE_PROCESSOR_SHARE = 0.01, 0.2
MAX_OPEN_FILES = 10240  # the highest limit that macOS accepts
_DNS_LABEL = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?"
_NAME_PATTERN_BY_OPTION = {"namespace": _DNS_LABEL, "name": rf"{_DNS_LABEL}(\.{_DNS_LABEL})*"}


def check_fleet(ctx: ModuleContext) -> Object:
    """Run the ``pc_fleet`` module: check every cluster, and return the results worst first.

    :raises Refused: a cluster with ``must_pass`` is not healthy. The error carries the result.
    """
    clusters = _validate_clusters(ctx.options.clusters)
    dest = ctx.options.metrics_dest or ""
    parse_pushgateway_url(dest)  # reject an invalid URL before the checks, and in check mode too
    defaults = {
        name: value
        for name, value in ctx.options.select([*AUTH_SPEC, *CLUSTER_SPEC]).items()
        if value is not None
    }
    _raise_open_file_limit()
    entries = fleet_table.sort_worst_first(
        map_while_idle(lambda cluster: _check_cluster(cluster, defaults), clusters)
    )
    result = {
        "changed": False,
        "healthy": all(entry["health"].get("healthy", False) for entry in entries),
        "summary": fleet_table.format_summary(entries),
        "screen": fleet_table.build_screen(entries, time.time()),
        "clusters": entries,
    }
    if (dest or ctx.options.format == "openmetrics") and not ctx.check_mode:
        try:
            result["metrics_dest"] = _publish(entries, dest)
        except PcError as error:
            error.partial_result.update(result)
            raise

    required_hosts = {
        sanitize_line(cluster["host"]) for cluster in clusters if cluster["options"].get("must_pass")
    }
    failed = [entry for entry in entries if entry["host"] in required_hosts and entry["health"].get("failed")]
    if failed:
        worst = failed[0]
        raise Refused(
            worst["health"]["reason"],
            f"{len(failed)} of {len(entries)} clusters did not pass the health check. The worst is"
            f" {worst['host']}: {worst['reason']}: {worst['message']}",
            "For all findings of one cluster, run the status playbook with -e pc_hosts=HOST.",
            result,
        )
    return result


def _publish(entries: Sequence[Object], dest: str) -> str:
    """Publish the metrics of all clusters, and return where they are."""
    clusters = [
        (
            {"inventory_host": entry["host"], "namespace": entry["namespace"], "statefulset": entry["name"]},
            entry["health"],
        )
        for entry in entries
    ]
    return publish_metrics(dest, render_metrics(clusters, time.time()), {"instance": "fleet"})


def _validate_clusters(clusters: t.Any) -> list[Object]:
    """Return the clusters, each with ``host`` and ``options``. The error never shows the secret value."""
    is_list_of_dicts = isinstance(clusters, list) and all(isinstance(each, dict) for each in clusters)
    completed = [{"options": {}, **each} for each in clusters] if is_list_of_dicts else []
    hosts = {
        each["host"]
        for each in completed
        if isinstance(each.get("host"), str) and isinstance(each["options"], dict)
    }
    if not hosts or len(hosts) != len(completed):
        raise BadInput(
            "clusters",
            "...",
            "it must be a list of one or more dictionaries.",
            "Give each entry of ``clusters`` a unique 'host', and a dictionary as its 'options'.",
        )
    return completed


def _raise_open_file_limit() -> None:
    """Allow more open files, because each cluster that hangs keeps several connections open."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if 0 <= soft < MAX_OPEN_FILES:
        limit = MAX_OPEN_FILES if hard == resource.RLIM_INFINITY else min(hard, MAX_OPEN_FILES)
        with contextlib.suppress(ValueError, OSError):
            resource.setrlimit(resource.RLIMIT_NOFILE, (limit, hard))


def map_while_idle(check: Callable[[Object], Object], clusters: Sequence[Object]) -> list[Object]:
    """Return ``check`` of each cluster, with as many checks at once as the processor can serve."""
    started = []
    running: set[futures.Future[Object]] = set()
    with futures.ThreadPoolExecutor(max_workers=len(clusters)) as pool:
        for cluster in clusters:
            while len(running) >= MAX_BUSY_CHECKS:
                processor_seconds = time.process_time()
                _done, running = futures.wait(running, IDLE_SAMPLE_SECONDS, futures.FIRST_COMPLETED)
                if time.process_time() - processor_seconds < IDLE_SAMPLE_SECONDS * IDLE_PROCESSOR_SHARE:
                    break
            started.append(pool.submit(check, cluster))
            running.add(started[-1])
    return [future.result() for future in started]


@wait_scope()
def _check_cluster(cluster: Object, defaults: Options) -> Object:
    describe_wait(f"The health check of {cluster['host']} has not finished.")
    options = {**defaults, **cluster["options"]}
    if error := cluster.get("error"):
        health = run_in_process(lambda _ctx: _raise_variable_error(error), {}, {})
        options = {"namespace": "", "name": "", **cluster["options"]}
    else:
        health = run_in_process(_check_health_and_disconnect, HEALTH_SPEC, options)
    host, namespace, name = map(sanitize_line, (cluster["host"], options["namespace"], options["name"]))
    return fleet_table.build_entry(host, namespace, name, health)


def _raise_variable_error(error: Options) -> t.NoReturn:
    raise Refused(error["reason"], Redactor().redact_text(error["msg"]), "")


def _reject_impossible_names(params: ModuleOptions) -> None:
    """Raise BadInput for a name that no cluster can have. Such a cluster would be reported as down."""
    for option, value in params.select(_NAME_PATTERN_BY_OPTION).items():
        if not re.fullmatch(_NAME_PATTERN_BY_OPTION[option], value):
            raise BadInput(
                option,
                value,
                "it is not a valid Kubernetes name.",
                "Use only lower-case letters, digits and dashes. In an INI inventory, put each comment on a"
                " line of its own.",
            )


def _check_health_and_disconnect(ctx: ModuleContext) -> Object:
    _reject_impossible_names(ctx.options)
    try:
        return check_health(ctx)
    finally:
        ctx.close()
