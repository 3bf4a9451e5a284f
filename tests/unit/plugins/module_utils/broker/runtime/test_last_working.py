# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks do about a certificate, depending on the one that the agent has loaded."""

import base64
import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import (
    last_working,
    precautions,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime.agent_metrics import (
    AgentMetrics,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    BROKER_LABEL,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.server_files import (
    ServerFiles,
    encode,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.key_pairs import (
    compute_chain_digest,
)

OLD, NEW = (ServerFiles("config", encode(name), encode(f"{name} key")) for name in ("old", "new"))
SAVED = last_working.LastWorking(OLD, {})


@pytest.fixture
def ctx(monkeypatch):
    """Return a context whose TLS Secret has NEW, while OLD is saved. ``served`` is the agent's answer."""
    ctx = types.SimpleNamespace(kube=None, name="pc", warnings=[], served=None, saved=[])

    def read_agent_metrics(_kube, _broker):
        return AgentMetrics(
            compute_chain_digest(base64.b64decode(ctx.served.certificate)) if ctx.served else ""
        )

    monkeypatch.setattr(last_working, "read_agent_metrics", read_agent_metrics)
    monkeypatch.setattr(last_working, "read", lambda *_arguments: SAVED)
    monkeypatch.setattr(last_working, "read_files", lambda *_arguments: NEW)
    monkeypatch.setattr(last_working, "save", lambda _ctx, _broker, files: ctx.saved.append(files))
    return ctx


def build_broker(duty="certificate-renewal", is_ready=True):
    return types.SimpleNamespace(
        container={"command": [f'{{"duties": ["{duty}"]}}']},
        statefulset={"metadata": {"labels": {BROKER_LABEL: "pc"}}},
        is_ready=is_ready,
        is_restart_due=False,
        tls_secret="tls",
    )


@pytest.mark.parametrize(
    ("broker", "served", "needs_restart", "warns"),
    [
        (build_broker(), NEW, False, False),
        (build_broker(), OLD, True, False),
        (build_broker(), None, False, True),
        (build_broker("subscriptions"), None, True, False),
        (build_broker(is_ready=False), None, True, False),
    ],
    ids=["loaded", "not loaded", "the agent is silent", "the agent loads no renewals", "down"],
)
def test_playbook_restarts_the_broker_only_for_a_certificate_that_is_not_served(
    ctx, broker, served, needs_restart, warns
):
    ctx.served = served
    assert last_working.needs_certificate(ctx, broker, {"data": NEW.to_secret_data()}) is needs_restart
    assert bool(ctx.warnings) is warns


@pytest.mark.parametrize("served", [OLD, NEW])
def test_only_the_served_certificate_is_saved_as_working(ctx, served):
    ctx.served = served
    last_working.save_after_start(ctx, build_broker(), NEW)
    assert ctx.saved == [served] and bool(ctx.warnings) is (served is OLD)
    assert precautions._read_unsaved_files(ctx, build_broker(), SAVED) == (NEW if served is NEW else None)
