# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook and the agent agree on the certificate that the broker has loaded."""

from __future__ import annotations

import pytest

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.login import apply_secret, read_secret
from tests.real.support.broker import ManagedBroker
from tests.real.support.certificates import create_tls_data
from tests.real.support.renewals import (
    RENEWAL_SECONDS,
    SECRET,
    is_loaded,
    read_process,
    store_certificate,
)

from .support import run_status


@pytest.mark.long
def test_loaded_renewal_needs_no_further_restart_and_outlasts_an_unusable_secret(members):
    members.play_successfully("deploy")
    apply_secret(members, SECRET, **create_tls_data())
    broker = ManagedBroker.deploy(members, pc_broker_tls_secret=SECRET)
    (uid, restarts), renewed = read_process(members), create_tls_data()
    store_certificate(members, renewed)
    wait_until(lambda: is_loaded(broker, renewed), seconds=RENEWAL_SECONDS, pause=2)
    broker.wait_until_ready()
    members.play_successfully("broker")
    assert read_process(members) == (uid, restarts + 1)
    assert read_secret(members, "broker-last-working")["tls.crt"] == renewed["tls.crt"]

    store_certificate(members, create_tls_data(days=(-2, -1)))
    broker.restart()
    assert is_loaded(broker, renewed) and "expired at" in run_status(members)["output"]

    latest = create_tls_data()
    store_certificate(members, latest)
    members.play_successfully("broker")
    assert is_loaded(broker, latest) and members.play_successfully("broker").changed == 0
