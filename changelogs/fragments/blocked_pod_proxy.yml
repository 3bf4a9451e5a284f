# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    If the API server's pod proxy gets no answer from a member, all modules use a port-forward, which no NetworkPolicy affects. That needs the optional
    RBAC verbs ``get`` and ``create`` on ``pods/portforward``.
  - pc_apply - ``api_server_cidrs`` (``pc_api_server_cidrs``) also accepts single IP addresses and complete NetworkPolicy peers.
  - pc_health - the warning ``policy_stale`` reports that the API server has an address that the members' NetworkPolicy does not admit.
bugfixes:
  - >-
    pc_apply - the default NetworkPolicy admits the API server on flannel (k3s), on Calico overlay networks and on OpenShift. Updating the policy restarts
    no member.
  - >-
    If members are Ready and none answers, playbooks name the NetworkPolicy (``proxy_blocked`` or ``policy_stale``) and stop early, instead of waiting for
    the step timeout.
  - >-
    pc_backup, pc_drill, pc_restore - the NetworkPolicies for copies, and a policy that is recreated from a backup, admit the API server's current
    addresses.
security_fixes:
  - >-
    The manual advised setting ``pc_api_server_cidrs`` to the range of all pods, which opens the unauthenticated raft port to every pod. If you have done
    that, remove the setting or name the tunnel's pods by their labels, and run ``deploy``.
