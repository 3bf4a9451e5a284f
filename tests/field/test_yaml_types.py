# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems that other projects reported with values that YAML does not parse as strings."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import object_defaults


@pytest.mark.parametrize("value, text", [(True, "true"), (1, "1"), ("true", "true")])
def test_toleration_value_is_converted_to_a_string_like_the_taint_value(value: t.Any, text: str) -> None:
    """``kubectl taint`` accepts ``dedicated=true``, but Kubernetes rejects the boolean that YAML parses.

    https://github.com/istio/istio/issues/16661
    """
    defaults = object_defaults.parse_object_default_options(
        {"tolerations": [{"key": "dedicated", "value": value}, {"operator": "Exists"}]}
    )
    assert defaults.configured_pod_spec["tolerations"] == [
        {"key": "dedicated", "value": text},
        {"operator": "Exists"},
    ]
