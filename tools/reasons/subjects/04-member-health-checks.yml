---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Member health checks
introduction: |
  The collection queries each member through the API server's pod proxy. To query a member yourself, use ``kubectl port-forward`` and ``curl -m 5``. Some
  entries below mention the HTTP paths ``/health/ready`` and ``/health/alive`` on port 1227. The collection queries those paths only if the cluster uses the
  server profile named ``contract`` (see :doc:`layouts`).
codes:
  starting:
    meaning: |
      The container started recently and is not listening yet. When the startup time that its probes allow has passed, the code changes to
      ``port_closed``.
    hint: >-
      Wait for the member to start. Its log shows what it is doing.
  port_closed:
    meaning: |
      The container is running, but connections to the member's port are refused. The server is still starting, or it has failed without exiting.
    hint: >-
      Wait if the member is still starting. If its port stays closed, read its log. If the pod is Ready, check that the NetworkPolicy admits the API server.
  no_answer:
    meaning: |
      The member did not answer before the request timed out. Its process is deadlocked or stopped, or its packets are dropped. If a NetworkPolicy is
      the likely cause, ``proxy_blocked`` or ``policy_stale`` is reported first.
    hint: >-
      If the pod is Ready, check its node's network, and that the NetworkPolicy admits the API server. Kubernetes restarts a hung member only if it has a
      liveness probe. If there is no such probe, save the member's log, and run the ``restart`` playbook with ``pc_ordinal=ORDINAL``.
  proxy_blocked:
    meaning: |
      Members are Ready, but the API server's pod proxy gets no answer from them. The message names the NetworkPolicy that probably blocks the proxy. If
      a port-forward reaches the members, this is only a warning. See :doc:`security`.

      *To confirm:* A request through ``kubectl port-forward`` gets an answer, although the proxy gets none.
    hint: >-
      To let the API server's pod proxy reach the members, run the ``robustmq.placement_center.deploy`` playbook with the cluster's usual variables. It
      updates the API server's addresses in the NetworkPolicy. If that does not help, also set ``pc_api_server_cidrs`` to the API server's source addresses
      or NetworkPolicy peers. Never use the range of all pods. Meanwhile, playbooks can use port-forward, which no NetworkPolicy affects. For that, this
      account needs the RBAC verbs get and create on pods/portforward.
  policy_stale:
    meaning: |
      The API server has an address that it did not have when ``deploy`` wrote the members' NetworkPolicy. That happens regularly on EKS. If the members
      still answer, this is only a warning. See :doc:`security`.

      *To confirm:* Compare ``kubectl get endpointslices -n default`` with the ``ipBlock`` entries of the NetworkPolicy.
    hint: >-
      Run the ``robustmq.placement_center.deploy`` playbook with the cluster's usual variables. It renews the API server's addresses in the NetworkPolicy
      and restarts no member. If the addresses change regularly, as on EKS, grant your account the RBAC verbs get and create on pods/portforward. The
      playbooks can then reach the members by port-forward, which no NetworkPolicy affects.
  connection_cut:
    meaning: |
      The connection to the member was accepted and then closed without an answer.
    hint: >-
      Read the member's log. If you use a service mesh, check whether it enforces strict mTLS, which also causes closed connections.
    details: |
      With Istio in ``STRICT`` mTLS mode, exclude the members' ports from the mesh (:doc:`platforms`).
  garbled:
    meaning: |
      The member answered, but not in the format that the cluster's server profile expects.

      *To confirm:* Run ``kubectl get --raw /api/v1/namespaces/NAMESPACE/pods/POD:1227/proxy/health/ready``.
    hint: >-
      Check that the server profile (``pc_profile``) matches the RobustMQ version in the image, and that no other program listens on the member's port.
  raft_not_ready:
    meaning: |
      The member reports on ``/health/ready`` that its raft state machine is not healthy.
    hint: >-
      To find out why the member is not ready, see the other raft problems in this result.
  cluster_disconnected:
    meaning: |
      The member reports on ``/health/ready`` that it cannot reach the other members.
    hint: >-
      Check that the DNS names of the headless Service resolve, and that the NetworkPolicy lets the members reach each other.
  storage_error:
    meaning: |
      The member reports on ``/health/ready`` that it cannot write to its volume. The volume is full or read-only.

      *To confirm:* Run ``kubectl exec POD -- df``.
    hint: >-
      If the member's volume is full, expand its PVC. Otherwise check the disk on its node.
  process_unresponsive:
    meaning: |
      The member reports on ``/health/alive`` that its process is unresponsive.
    hint: &process_unresponsive >-
      Save the member's log. The liveness probe will restart its container.
  critical_threads_dead:
    meaning: |
      The member reports on ``/health/alive`` that an essential thread has died.
    hint: *process_unresponsive
  not_stable:
    meaning: |
      The cluster is healthy, but has not yet been healthy without interruption for ``pc_stable_seconds``. An operation also shows this code while it
      measures the write rate.
    hint: >-
      The playbook waits until the cluster has stayed healthy for some time, and starts the wait again after every failed health check. If that keeps
      happening, look for a member that keeps switching between healthy and unhealthy.
  check_failed:
    meaning: |
      One of your own checks in ``pc_checks`` failed. The check's JMESPath expression (``that``) is false for the result of the ``pc_health`` module, or
      cannot be evaluated. The message starts with the check's ``says`` text.

      *To confirm:* Evaluate the expression with ``jp`` on the result of the ``pc_health`` module.
    hint: >-
      A custom check from ``pc_checks`` failed. See that check's own message for what to do.
