#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_broker
short_description: Run one MQTT broker for a RobustMQ 0.4 cluster
version_added: "0.3.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Creates the broker's StatefulSet, Services, NetworkPolicy and Secrets, and waits until the broker serves.
  - Refuses a second broker, because clients of two brokers receive each other's messages.
  - The module can be interrupted at any time. Run it again to continue.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.progress
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.receipt
attributes:
  diff_mode:
    support: full
options:
  action:
    description: >-
      C(deploy) creates or updates the broker, C(restart) restarts it, C(remove) unregisters brokers, and
      C(replace_password) replaces the published MQTT password. C(move_topics) deletes the topics on the
      members that O(discard_messages) names, so that they are created again on the broker. C(add_probes)
      restarts the broker only if it lacks the probes that belong to the members' preset C(raft).
    type: str
    choices: [deploy, restart, replace_password, remove, move_topics, add_probes]
    default: deploy
  tls_secret:
    description: >-
      Secret with the broker's C(tls.crt) and C(tls.key). If unset, the broker keeps its Secret, and a new
      broker gets a self-signed certificate.
    type: str
  include_secrets:
    description: >-
      Whether the members' data, and so every backup, has a copy of the broker's certificate and key. If
      unset, the cluster keeps the last choice, which is V(true) at first.
    type: bool
    version_added: "0.7.0"
  service_type:
    description: >-
      C(NodePort) and C(LoadBalancer) expose the broker with a further Service, which has only the TLS
      listeners unless O(expose) lists another. If unset, the type stays, and a new broker has C(ClusterIP).
    type: str
    choices: [ClusterIP, NodePort, LoadBalancer]
  expose:
    description: How the broker's Service exposes the broker. An unset key keeps its current value.
    type: dict
    version_added: "0.4.0"
    suboptions:
      listeners:
        description: >-
          Maps any of C(mqtt), C(mqtts), C(ws) and C(wss) to an optional C(port) and C(node_port). A present
          key opens its listener, and the other listeners close. A listener whose key C(internal) is true is
          only for pods. A new broker has C(mqtt) for pods, and C(mqtts).
        type: dict
      annotations:
        description: Annotations of the Service. V(null) removes an annotation.
        type: dict
      source_ranges:
        description: The CIDRs from which a load balancer accepts clients. An empty list allows all sources.
        type: list
        elements: str
  resources:
    description: >-
      Requests and limits of the broker's container. If unset, the broker keeps its values. A new broker
      requests 100m and 1Gi, with a limit of 3Gi.
    type: dict
  storage_size:
    description: >-
      Size of the broker's PVC, which grows but never shrinks. If unset, the broker keeps its size, and a new
      broker gets the members' size, or 100Gi if that is 20Gi.
    type: str
    version_added: "0.4.0"
  agent_image:
    description: >-
      A copy of the official Python image, from which the agent takes its interpreter at the broker's next
      start. If unset, the broker gets the members' image.
    type: str
    version_added: "0.7.0"
  message_retention:
    description: >-
      How long the broker keeps messages, from C(10m) to C(7d), with a unit. A shorter time deletes older
      messages, but no retained messages or wills. If unset, the time stays, and a new cluster has C(7d).
    type: str
    version_added: "0.5.0"
  config:
    description: >-
      Server settings that are merged over the broker's current configuration. A null resets a setting.
    type: dict
    default: {}
  step_timeout:
    description: Seconds to wait for the broker's pod.
    type: int
    default: 900
  in_place:
    description: Whether to keep the broker's pod if only its image changes, or only its CPU and memory.
    type: bool
    default: true
    version_added: 0.8.0
  adopt:
    description: >-
      Take over an existing broker that has the same object names. This restarts it.
    type: bool
    default: false
  allow_unknown_version:
    description: Whether to give the broker an unknown image whose trial cannot finish, or with which the
      broker loses a probe. This does not override a loss of data that a trial has shown.
    type: bool
    default: false
    version_added: "0.5.0"
  signing_key_file:
    description: File with the key that signed the backups, if that key is not in its Secret. An image that
      cannot be rolled back needs a recent backup.
    type: path
    version_added: "0.5.0"
  discard_messages:
    description: >-
      The brokers that the action C(remove) removes, such as C(broker-102), or the members' pods for
      C(move_topics). Their messages are lost. With C(deploy), C(broker-101) accepts a volume that is
      lost, or that no node can mount.
    type: list
    elements: str
    default: []
  node_off:
    description: >-
      The name of the broker's node, as confirmation that the node is powered off. The node is marked as out
      of service, and the broker starts on another node with its current settings.
    type: str
    default: ""
    version_added: "0.5.0"
"""

EXAMPLES = r"""
- name: Run a broker with a certificate from cert-manager
  robustmq.placement_center.pc_broker:
    namespace: robustmq
    tls_secret: mqtt-certificate
"""

RETURN = r"""
broker_restart:
  description: The broker's C(image_before) and C(image), the clients' C(outage_seconds), its C(cause), and
    the C(receipt_path).
  type: dict
  returned: when the managed broker has restarted
state:
  description: V(done), or V(planned) in check mode.
  type: str
  returned: success
plan:
  description: The changes, as lines of text. Empty if nothing had to change.
  type: list
  elements: str
  returned: success
summary:
  description: The outcome and how to connect, as lines of text.
  type: list
  elements: str
  returned: success
connection:
  description: The keys C(host), C(port), C(tls_port) and C(username), and C(secret_name) for the Secret that
    has the password. The port of a listener that is not exposed is null.
  type: dict
  returned: success, with O(action=deploy)
concerns:
  description: Warnings, each with a C(code) and a C(message).
  type: list
  elements: dict
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timing import STEP_TIMEOUT_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    SERVICE_TYPES,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    LABELS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.broker.run import (
    ACTIONS,
    run_action,
)

SPEC: dict[str, t.Any] = {
    "action": {"type": "str", "choices": list(ACTIONS), "default": "deploy"},
    "tls_secret": {"type": "str", "no_log": False},  # the Secret's name, not its content
    "include_secrets": {"type": "bool", "no_log": False},
    "service_type": {"type": "str", "choices": list(SERVICE_TYPES)},
    "expose": {
        "type": "dict",
        "options": {
            "listeners": {"type": "dict"},  # with suboptions, Ansible would add and so open every listener
            "annotations": {"type": "dict"},
            "source_ranges": {"type": "list", "elements": "str"},
        },
    },
    "resources": {"type": "dict"},
    "storage_size": {"type": "str"},
    "agent_image": {"type": "str"},
    "message_retention": {"type": "str"},
    "config": {"type": "dict", "default": {}},
    "in_place": {"type": "bool", "default": True},
    "adopt": {"type": "bool", "default": False},
    "allow_unknown_version": {"type": "bool", "default": False},
    "signing_key_file": {"type": "path"},
    "discard_messages": {"type": "list", "elements": "str", "default": []},
    "node_off": {"type": "str", "default": ""},
    "receipt_dest": {"type": "path"},
    "progress_file": {"type": "path"},
    **STEP_TIMEOUT_SPEC,
    **LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(run_action, SPEC)


if __name__ == "__main__":
    main()
