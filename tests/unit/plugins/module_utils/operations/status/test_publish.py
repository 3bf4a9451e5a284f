# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How ``pc_metrics_dest`` is read."""

from __future__ import annotations

import pathlib

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.spelling.metrics_dest import (
    parse_pushgateway_url,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.publish import (
    publish_metrics,
)


@pytest.mark.parametrize(
    "dest",
    [
        *("gateway:9091", "/home/me/gateway:9091/", "/home/me/[::1]:9091/metrics/job/a"),
        *("/home/me/me:sesame@gateway:9091", "/home/me/http:/gateway", "https//gateway"),
        *("http://gateway?token=sesame", "http://me:sesame#@gateway", "ftp://gateway", "http://"),
    ],
)
def test_malformed_pushgateway_url_is_rejected_without_showing_its_credentials(dest: str) -> None:
    with pytest.raises(BadInput) as error:
        parse_pushgateway_url(dest)
    assert "sesame" not in error.value.full_message


@pytest.mark.parametrize("dest", ["", "/srv/http/a.prom", "/runs/10:30/a.prom", "/runs/10:30/metrics/a.prom"])
def test_metrics_file_path_is_not_parsed_as_a_pushgateway_url(dest: str) -> None:
    assert parse_pushgateway_url(dest) is None


def test_metrics_dest_with_a_trailing_slash_creates_a_directory(tmp_path: pathlib.Path) -> None:
    publish_metrics(f"{tmp_path}/new/", "text", {"instance": "fleet"})
    assert (tmp_path / "new/placement-center_fleet.prom").read_text() == "text"
