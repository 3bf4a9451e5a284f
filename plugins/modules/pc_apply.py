#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_apply
short_description: Provisions a placement-center cluster's StorageClass, ConfigMap and StatefulSet, planned
  before written
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Makes the parts that are named (O(storage), O(config), O(statefulset)) as the options say, in one go.
  - Everything is decided before anything is written. Options are checked, the cluster is read, and every
    write is first rehearsed on the API server as a dry run; one refusal, and nothing is changed.
  - For a new cluster, the module waits until every member is a raft voter; see O(wait_timeout).
  - Objects that already are as they should be are not written at all, so a second run makes no write.
  - A change that would restart running members is refused; that is the work of an upgrade.
  - Server-side apply with the field manager C(robustmq.placement_center); a field that somebody else has set
    to another value is refused by name unless O(force) is set.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.parts
options:
  replicas:
    description: Number of members; odd. When unset as many as there are, and 3 of a new cluster.
    type: int
  cluster_domain:
    description: DNS domain of the Kubernetes cluster.
    type: str
    default: cluster.local
  create_namespace:
    description: Make the namespace if it does not exist. An existing one is never changed.
    type: bool
    default: true
  force:
    description: Take over fields that another field manager has set.
    type: bool
    default: false
  stage:
    description:
      - Leave a changed pod template of a set that exists to M(robustmq.placement_center.pc_stage), as
        RV(template), and apply the rest.
      - Without it such a change is refused, since it restarts members.
      - A cluster that has not finished its first start is corrected at once in either case. Its profile can
        change only if no member has ever run on its volumes.
    type: bool
    default: false
  adopt:
    description:
      - Take over a StatefulSet that this collection has not made, as it runs. Services, disruption budget and
        network policy are added or brought in line, also where another field manager has set them; the pod
        template and the configuration stay, and no member is restarted.
      - Without it such a set is refused, and the message says what taking it over would add and change.
        Nothing else of this collection needs it, from M(robustmq.placement_center.pc_health) to
        M(robustmq.placement_center.pc_restore).
    type: bool
    default: false
  wait_timeout:
    description:
      - Seconds to wait for the members of a new cluster. They start one at a time, each after raft counts the
        one before as a working voter. The task fails if they have not all joined by then.
      - V(0) starts only the first member and returns RV(bootstrapping).
      - A later call with O(statefulset), or without any of O(storage), O(config) and O(statefulset),
        continues an unfinished first start.
    type: int
    default: 900
  wait_patience:
    description: Seconds after which that wait ends if a member stays in a state that rarely ends by itself.
    type: int
    default: 15
  progress_file:
    description: File to which the module appends its progress. The action plugin sets it.
    type: path
  record_claims:
    description:
      - Record on the StatefulSet, in an annotation, which claim and volume each member stands on. A claim
        that somebody deletes is made again by Kubernetes, empty, and only this record tells it from the one
        before (C(claim_unknown)).
      - Every member must be there, and all must hold the same; they are asked only where something is to be
        recorded. A claim in the place of a recorded one is accepted by that too.
      - Record on each claim, in an annotation, which image has written to it and how many members the cluster
        has. A later deployment that meets these claims without a StatefulSet is refused where its image may
        not follow.
      - Works with and without the parts. What could not be recorded yet is in RV(unrecorded); call again when
        the members serve.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: The whole cluster with the contract's values
  robustmq.placement_center.pc_apply:
    storage: {}
    config: {}
    statefulset: {}

- name: Only the configuration, with shorter elections
  robustmq.placement_center.pc_apply:
    config:
      values:
        raft: {election_timeout_min_ms: 1000, election_timeout_max_ms: 2000}
"""

RETURN = r"""
actions:
  description: What was done (or would be, in check mode) to each object, in order.
  type: list
  elements: dict
  returned: always
  sample: [{"action": "create", "kind": "StorageClass", "name": "ssd"}]
summary:
  description: How much of it is new, in one line.
  type: str
  returned: success
template:
  description: The pod template that is left to be staged; empty where there is none.
  type: dict
  returned: always
bootstrapping:
  description: Members of a new cluster have yet to start, as with a O(wait_timeout) of V(0).
  type: bool
  returned: success
broker:
  description:
    - What a broker needs to connect; null without O(statefulset).
    - C(meta_addrs) and C(cluster_name) go into its configuration; C(ids) is the range for its C(broker_id).
    - C(client_labels) are the pod labels that the NetworkPolicy admits. They are empty without a policy, and
      null if the policy does not select clients by pod labels.
    - C(ports) are the members' ports, and C(summary) is all of it in one line.
  type: dict
  returned: success
  sample: {"cluster_name": "placement-center", "meta_addrs": {"1": "HOST:1228"}, "client_labels": {"app":
    "robustmq"}, "ids": {"first": 101, "last": 2147483647}, "ports": {"grpc": 1228, "http": 58080, "engine":
    1779}, "summary": "for brokers: ..."}
unguarded:
  description: Claims that are to be guarded and do not exist yet.
  type: list
  elements: str
  returned: always
unrecorded:
  description: Members' claims that were to be recorded and are not yet.
  type: list
  elements: str
  returned: always
admin_secret:
  description:
    - Where the login of the administrator's API is, and whether this run has made it. Its values are never
      returned.
    - Empty where the server has no administrator. In check mode C(made) is true where a run would make it.
  type: dict
  returned: always
  sample: {"name": "placement-center-admin", "made": false}
reason:
  description: Stable code of the refusal or failure.
  type: str
  returned: failure
refusals:
  description: Every refusal, not only the first.
  type: list
  elements: dict
  returned: when refused
  sample: [{"reason": "image_unpinned", "message": "image names no fixed tag and no digest", "hint": "name the
    version"}]
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import dress
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import (
    bootstrap_run,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.run import (
    deploy,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run

SPEC: dict[str, t.Any] = {
    "replicas": {"type": "int"},
    "cluster_domain": {"type": "str", "default": "cluster.local"},
    "create_namespace": {"type": "bool", "default": True},
    "force": {"type": "bool", "default": False},
    "stage": {"type": "bool", "default": False},
    "adopt": {"type": "bool", "default": False},
    "record_claims": {"type": "bool", "default": False},
    **bootstrap_run.SPEC,
    **settings.PARTS_SPEC,
    **dress.LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(deploy, SPEC)


if __name__ == "__main__":
    main()
