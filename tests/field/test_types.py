# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cases from outside about values that YAML reads as something else than a text."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import object_defaults


@pytest.mark.parametrize("value, text", [(True, "true"), (1, "1"), ("true", "true")])
def test_a_toleration_is_what_the_taint_is(value: t.Any, text: str) -> None:
    """https://github.com/istio/istio/issues/16661: ``kubectl taint`` takes ``dedicated=true``, and Kubernetes
    refuses the truth value that YAML makes of the same words.
    """
    told = object_defaults.parse_object_default_options(
        {"tolerations": [{"key": "dedicated", "value": value}, {"operator": "Exists"}]}
    )
    assert told.configured_pod_spec["tolerations"] == [
        {"key": "dedicated", "value": text},
        {"operator": "Exists"},
    ]
