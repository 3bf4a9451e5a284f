# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renews the managed broker's certificate, and asks its agent about the result."""

import contextlib
import time
import urllib.request

from ansible_collections.robustmq.placement_center.plugins.module_utils.server.key_pairs import (
    compute_chain_digest,
)

from tests.integration.support.cluster import kubectl
from tests.integration.support.members.login import apply_secret

from .broker import POD

SECRET = "site-tls"
AGENT_PORT = 1229
RENEWAL_SECONDS = 330  # the agent waits 180 seconds for the Secret to settle


def read_agent(broker, path):
    """Return the agent's reply; empty while its container restarts."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with (
        contextlib.suppress(OSError),
        opener.open(f"http://{broker.address}:{AGENT_PORT}{path}", None, 9) as reply,
    ):
        return reply.read().decode()
    return ""


def is_loaded(broker, data):
    return compute_chain_digest(data["tls.crt"].encode()) in read_agent(broker, "/metrics")


def read_process(members):
    pod = members.get("pod", POD)
    return pod["metadata"]["uid"], pod["status"]["containerStatuses"][0]["restartCount"]


def store_certificate(members, data):
    """Write the Secret. A change of the pod makes the kubelet update the volume at once."""
    apply_secret(members, SECRET, **data)
    kubectl("annotate", "--overwrite", "pod", POD, f"test-renewed-at={time.time()}", "-n", members.namespace)
