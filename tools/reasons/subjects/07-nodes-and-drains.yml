---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Nodes and drains
introduction: |
  For the procedures, see :doc:`nodes`.
codes:
  node_not_ready:
    meaning: |
      A member's node is not Ready. The member's process may still be running there. ``replace_member`` therefore does not copy a volume for that member
      until the node is back, or until you set ``pc_node_off`` to the node's name to confirm that it is powered off.

      *To confirm:* Run ``kubectl describe node NODE``.
    hint: >-
      Check the node. A member on a node that is not Ready may be down even if its pod still shows as Running. If the member's volume is in a zone, make
      sure that the zone has another node, so that the member can keep its volume.
  node_pressure:
    meaning: |
      A member's node is short of disk space, memory or process IDs, so the kubelet may evict the member.

      *To confirm:* Run ``kubectl describe node NODE``.
    hint: >-
      Free up the resource that the node is short of: disk space, memory or process IDs.
  nowhere_to_go:
    meaning: |
      If the member's pod were deleted, it could not be scheduled again. Its node is cordoned, tainted or about to be removed, and no other node can run
      the pod with its volume. This is a warning in ``status``. Operations that would stop the member, such as ``upgrade``, ``rollback``, ``drain`` and
      a cold backup, wait or fail.

      *To confirm:* Run ``kubectl get nodes`` and ``kubectl describe pod POD``.
    hint: >-
      Wait until the node maintenance has ended, make a node schedulable with ``kubectl uncordon NODE``, or add a node. If the member's volume is in a zone,
      the node must be in that zone.
  node_missing:
    meaning: |
      No node has the name that you gave to ``drain``. Nothing was changed. If ``status`` reports this code, the value of ``pc_what_if`` is not the name
      of any node or zone.

      *To confirm:* Run ``kubectl get nodes``.
    hint: >-
      Set ``pc_node`` to the names of existing Kubernetes nodes.
  node_open:
    meaning: |
      A member could be scheduled again on the node that you want to drain. The node is not cordoned, it was uncordoned during the drain, or the members
      tolerate the taint of a cordoned node.

      *To confirm:* Run ``kubectl get nodes`` and ``kubectl get pod POD -o jsonpath='{.spec.tolerations}'``.
    hint: >-
      Cordon the node first, or set ``pc_cordon=true`` to have the playbook cordon it.
  node_without_member:
    meaning: |
      ``drain`` found no member on the nodes that you named. The playbook succeeds.
    hint: >-
      No action is needed, because no member runs on these nodes.
  node_alive:
    meaning: |
      You declared a node powered off with ``pc_node_off``, but its kubelet still reports status, or a member on it still responds. A member keeps
      responding if only the kubelet has stopped.

      *To confirm:* Run ``kubectl describe node NODE``, and check the machine's console.
    hint: >-
      Repair the node, or power it off and wait a minute for Kubernetes to notice. To move members off a node that still works, use the
      ``robustmq.placement_center.drain`` playbook.
  not_its_node:
    meaning: |
      The node in ``pc_node_off`` does not exist, or is not the member's node. Nothing was changed.

      *To confirm:* Run ``kubectl get pods -o wide``.
    hint: >-
      Set ``pc_node_off`` to the node that the ``status`` playbook shows for the member or the broker. If that node was deleted, unset ``pc_node_off``.
  voters_together:
    meaning: |
      Warning. Several members run on the same node or in the same zone. The message describes what would happen if that node or zone failed.

      *To confirm:* Run ``status`` with ``pc_what_if`` set to the node or zone.
    hint: >-
      Add a node, and move one of these members to it. If the new node can attach the member's volume, run the ``robustmq.placement_center.restart``
      playbook with ``pc_ordinal`` set to the member's ordinal. A local disk cannot leave its node, and a zonal volume cannot leave its zone. Only in those
      cases, give the member a new volume: use the ``robustmq.placement_center.replace_member`` playbook, with ``pc_discard`` set to the member's pod name.
  spread_possible:
    meaning: |
      Warning. The topology spread constraints are soft, so two members could be scheduled on the same node. There are now more nodes than members,
      which is enough for a hard constraint. The first deployment chose soft constraints, and adding nodes does not change that choice.
    hint: >-
      To keep the members on separate nodes, run the ``deploy`` playbook with ``pc_spread=DoNotSchedule``. This restarts the members one at a time.
  budget_missing:
    meaning: |
      Warning. No PodDisruptionBudget covers the members, so a node drain may evict several of them at once.

      *To confirm:* Run ``kubectl get pdb``.
    hint: >-
      Run the ``deploy`` playbook to create the PodDisruptionBudget.
  budget_exhausted:
    meaning: |
      Warning. Node drains will hang. Either the PodDisruptionBudget allows no disruption although all members are Ready, or several
      PodDisruptionBudgets cover the members. Kubernetes does not evict a pod that has more than one.

      *To confirm:* Run ``kubectl get pdb``.
    hint: >-
      Make sure that exactly one PodDisruptionBudget selects the members, and that it allows one member to be evicted at a time.
  budget_closed:
    meaning: |
      Warning. An operation that stops members has set the PodDisruptionBudget to block all evictions, so node drains wait. :doc:`nodes` shows how to
      allow evictions after a killed run.

      *To confirm:* Run ``kubectl get pdb``. ``kubectl get lease`` shows which operation is running.
    hint: >-
      Wait for the running operation to end; it blocks evictions until then. If the operation was killed, run it again or run the ``deploy`` playbook.
      Either one allows evictions again, but only once the cluster is healthy.
