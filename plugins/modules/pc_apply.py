#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_apply
short_description: Deploy the StorageClass, ConfigMap and StatefulSet of a placement-center cluster
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Creates or updates the objects that O(storage), O(config) and O(statefulset) describe. You can set any
    combination of these options.
  - Before it writes anything, the module validates the options, reads the cluster, and tests every write with
    a server-side dry run. If any check fails, nothing is changed.
  - For a new cluster, the module waits until every member is a raft voter; see O(wait_timeout).
  - With O(statefulset), the module also converts a cluster that an earlier release has deployed.
  - The module does not write objects that are already up to date, so a second run writes nothing.
  - The module rejects a change that would restart running members. Use an upgrade for such a change.
  - The module uses server-side apply with the field manager C(robustmq.placement_center). If another field
    manager has set a field to a different value, the task fails and names the field, unless O(force) is set.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.parts
  - robustmq.placement_center.waits.wait_patience
  - robustmq.placement_center.progress
options:
  wait_patience:
    version_added: "0.2.0"
  progress_file:
    version_added: "0.2.0"
  replicas:
    description: Number of members, which must be odd. If unset, an existing cluster keeps its size, and a new
      cluster gets 3 members.
    type: int
  cluster_domain:
    description: DNS domain of the Kubernetes cluster.
    type: str
    default: cluster.local
  create_namespace:
    description: Whether to create the namespace if it does not exist. An existing namespace is never changed.
    type: bool
    default: true
  force:
    description: Whether to take ownership of fields that another field manager has set.
    type: bool
    default: false
  stage:
    description:
      - Whether to defer a change to the pod template of an existing StatefulSet. The module applies all other
        changes and returns the new template in RV(template), for M(robustmq.placement_center.pc_stage).
      - With V(false), a change to the pod template makes the task fail, because it would restart members.
      - If the cluster has not finished its first start, this option has no effect, and the template is
        changed immediately. The O(profile) of such a cluster can change only if no member has ever run on its
        volumes.
    type: bool
    default: false
  adopt:
    description:
      - Whether to take over a running StatefulSet that this collection did not create. The module creates or
        updates the Services, PodDisruptionBudget and NetworkPolicy, even if another field manager owns their
        fields. The pod template and the configuration stay unchanged, and no member is restarted.
      - With V(false), the task fails for such a StatefulSet, and the error lists what adoption would add and
        change. The other modules, such as M(robustmq.placement_center.pc_health) and
        M(robustmq.placement_center.pc_restore), work without adoption.
    type: bool
    default: false
  finish_conversion:
    description: Whether to do nothing but record that the cluster has this release's layout. Set this option
      after the other steps in RV(conversion_steps).
    type: bool
    default: false
    version_added: 0.7.0
  allow_unknown_version:
    description: Whether to start a new cluster with an unknown RobustMQ 0.4 image whose trial cannot finish.
    type: bool
    default: false
    version_added: "0.5.0"
  wait_timeout:
    description:
      - Seconds to wait for the members of a new cluster. Members start one at a time, each after the previous
        one has become a working raft voter. The task fails if they have not all joined in this time.
      - With V(0), the module starts only the first member and returns RV(bootstrapping).
      - To continue an unfinished first start, run the module again, either with O(statefulset) or with none
        of O(storage), O(config) and O(statefulset).
    type: int
    version_added: "0.2.0"
    default: 900
  record_claims:
    description:
      - Whether to record each member's PVC and PersistentVolume in an annotation on the StatefulSet.
      - Kubernetes recreates a deleted PVC with the same name and an empty volume. Only this annotation lets
        the modules detect that the PVC is not the original (reason code C(claim_unknown)).
      - PVCs are recorded only while all members are running and contain the same data. This also applies to a
        new PVC that has replaced a recorded one. The module queries the members only if there is something to
        record.
      - The module also annotates each PVC with the image that wrote its data and with the number of members.
        If a later deployment finds these PVCs without a StatefulSet, it fails unless its image is a valid
        upgrade from the recorded image.
      - This option works with or without O(storage), O(config) and O(statefulset). PVCs that could not be
        recorded yet are listed in RV(unrecorded). Run the module again when the members are serving.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Deploy a cluster with the default settings
  robustmq.placement_center.pc_apply:
    storage: {}
    config: {}
    statefulset:
      image: ghcr.io/robustmq/robustmq:v0.4.11

- name: Apply only the configuration, with another log level
  robustmq.placement_center.pc_apply:
    config:
      image: ghcr.io/robustmq/robustmq:v0.4.11
      log_level: warn
"""

RETURN = r"""
state:
  description: V(canary), V(paused) or V(unfinished) if some members have yet to get the pod template of an
    earlier update. The task leaves that update as it is.
  type: str
  returned: while an update is unfinished
actions:
  description: The action taken on each object, in order. In check mode, the action that would be taken.
  type: list
  elements: dict
  returned: always
  sample: [{"action": "create", "kind": "StorageClass", "name": "ssd"}]
summary:
  description: One-line summary of the changes.
  type: str
  returned: success
managed_broker:
  description: Whether the cluster has a broker that M(robustmq.placement_center.pc_broker) manages.
  type: bool
  returned: success
  version_added: 0.5.0
broker_lacks_probes:
  description: Whether the members have the probes V(raft), while the managed broker needs a restart to get
    its probes. M(robustmq.placement_center.pc_broker) does that with the action C(add_probes).
  type: bool
  returned: success
  version_added: 0.4.0
conversion_steps:
  description:
    - What remains to convert a cluster of an earlier release, after the members have got RV(template).
    - V(replace_password) is that action of M(robustmq.placement_center.pc_broker). V(record_layout) is a call
      of this module with O(finish_conversion).
  type: list
  elements: str
  returned: success
  version_added: 0.7.0
template:
  description: The new pod template, to pass to M(robustmq.placement_center.pc_stage). Empty if there is
    nothing to stage.
  type: dict
  returned: always
bootstrapping:
  description: Whether some members of a new cluster have not started yet, for example because O(wait_timeout)
    is V(0).
  type: bool
  version_added: "0.2.0"
  returned: success
broker:
  description:
    - The settings that a broker needs to connect to the cluster. Null if O(statefulset) is unset.
    - C(meta_addrs) and C(cluster_name) belong in the broker's configuration. C(ids) is the allowed range for
      its C(broker_id).
    - C(client_labels) are the pod labels that the NetworkPolicy admits. They are empty without a policy, and
      null if the policy does not select clients by pod labels.
    - C(ports) are the members' ports. C(summary) gives all these settings in one line.
  type: dict
  version_added: "0.2.0"
  returned: success
  sample: {"cluster_name": "placement-center", "meta_addrs": {"1": "HOST:1228"},
    "client_labels": {"app": "robustmq"}, "ids": {"first": 101, "last": 2147483647},
    "ports": {"grpc": 1228, "http": 58080, "engine": 1779}, "summary": "..."}
unguarded:
  description: PVCs that did not get the finalizer of O(statefulset.guard_claims) because they do not exist
    yet.
  type: list
  elements: str
  returned: always
unrecorded:
  description: PVCs that O(record_claims) could not record yet.
  type: list
  elements: str
  returned: always
admin_secret:
  description:
    - The C(name) of the Secret with the admin API credentials, and in C(made) whether this run created it.
      The credentials themselves are never returned.
    - Empty if the server has no admin API. In check mode, C(made) is true if a real run would create the
      Secret.
  type: dict
  returned: always
  sample: {"name": "placement-center-admin", "made": false}
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
refusals:
  description: All preconditions that failed, not only the first.
  type: list
  elements: dict
  returned: when a precondition fails
  sample: [{"reason": "image_unpinned", "message": "...", "hint": "..."}]
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import object_defaults
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.run import deploy
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.startup import (
    bootstrap_run,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import settings

SPEC: dict[str, t.Any] = {
    "replicas": {"type": "int"},
    "cluster_domain": {"type": "str", "default": "cluster.local"},
    "create_namespace": {"type": "bool", "default": True},
    "force": {"type": "bool", "default": False},
    "stage": {"type": "bool", "default": False},
    "adopt": {"type": "bool", "default": False},
    "allow_unknown_version": {"type": "bool", "default": False},
    "record_claims": {"type": "bool", "default": False},
    "finish_conversion": {"type": "bool", "default": False},
    **bootstrap_run.BOOTSTRAP_SPEC,
    **settings.COMPONENTS_SPEC,
    **object_defaults.LABELS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(deploy, SPEC, needs=needs.for_apply)


if __name__ == "__main__":
    main()
