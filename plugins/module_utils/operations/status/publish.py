# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes metrics to a file for a textfile collector, or sends them to a Pushgateway."""

from __future__ import annotations

import base64
import http.client
import os
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Mapping

from ...base import local_files
from ...base.errors import BadInput, Refused
from ...base.spelling.metrics_dest import HINT, parse_pushgateway_url

JOB = "placement-center"
PUSH_TIMEOUT_SECONDS = 10


def publish_metrics(dest: str, text: str, grouping_labels: Mapping[str, str]) -> str:
    """Publish the metrics, and return the file's path or the URL without its credentials.

    :param dest: a file, a folder, or a Pushgateway's URL. An empty string selects the user's state directory.
    :param grouping_labels: these identify the metrics that this call replaces, and name a file in a folder.
    :raises PcError: the destination is invalid or did not accept the metrics.
    """
    if url := parse_pushgateway_url(dest):
        return _push(url, text, grouping_labels)
    path = local_files.resolve_output_directory("metrics_dest", os.path.expanduser(dest), "metrics")
    if not dest or dest.endswith("/") or os.path.isdir(path):
        words = [urllib.parse.quote(value, safe="") for value in grouping_labels.values()]
        path = os.path.join(path, "_".join([JOB, *words]) + ".prom")
    try:
        if dest:  # the collector runs as another user
            os.makedirs(os.path.dirname(path), exist_ok=True)
        local_files.write_atomically(path, text, mode=0o644)
    except OSError as error:
        raise BadInput("metrics_dest", path, f"the file is not writable: {error.strerror}.", HINT) from error
    return path


def _format_group_label(name: str, value: str) -> str:
    if "/" in value:  # a Pushgateway splits the path even at an encoded slash
        return f"/{name}@base64/{base64.urlsafe_b64encode(value.encode()).decode()}"
    return f"/{name}/{urllib.parse.quote(value, safe='')}"


def _push(parts: urllib.parse.SplitResult, text: str, grouping_labels: Mapping[str, str]) -> str:
    base = (
        f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}{parts.path.rstrip('/').removesuffix('/metrics')}"
    )
    group = "".join(_format_group_label(name, value) for name, value in grouping_labels.items())
    headers = {"Content-Type": "text/plain; version=0.0.4"}
    request = urllib.request.Request(f"{base}/metrics/job/{JOB}{group}", text.encode(), headers, method="PUT")
    if parts.username:
        credentials = urllib.parse.unquote_to_bytes(f"{parts.username}:{parts.password or ''}")
        request.add_unredirected_header("Authorization", f"Basic {base64.b64encode(credentials).decode()}")
    try:
        urllib.request.build_opener().open(request, timeout=PUSH_TIMEOUT_SECONDS).close()
    except (OSError, ValueError, http.client.HTTPException) as error:
        is_connection_error = isinstance(error, urllib.error.URLError) and not hasattr(error, "code")
        cause = error.args[0] if is_connection_error else error
        raise Refused("metrics_not_sent", f"Cannot send the metrics to {base}: {cause}.") from error
    return base
