# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    ``upgrade`` and ``deploy`` apply new resources or a new configuration while members crash, even without a quorum. The crashed members get the
    change first, and the others follow once the cluster is healthy.
  - >-
    ``scale`` accepts ``pc_force`` (``pc_scale`` option ``force``) to take over a configuration that Helm or kubectl owns.
  - >-
    ``recover`` brings a cluster back from a namespace that guarded PVCs keep in Terminating.
bugfixes:
  - >-
    A conflict with another field manager is no longer retried until the step times out. ``scale`` reports it before any write, also in check mode.
  - >-
    ``recover`` no longer calls volumes lost that another tool has restored or that ``destroy`` has given up, and no longer advises a restore of a
    cluster that is serving. The error gives the command that accepts those volumes.
  - >-
    After ``kubectl scale``, ``status``, ``deploy``, ``upgrade`` and ``scale`` report ``replicas_changed`` with the command that undoes it, and write nothing.
  - >-
    ``status`` reports members that were started during hibernation, and gives the right advice for pods that are down because a member is fenced.
  - >-
    ``rollback`` no longer fails if another field manager owns the cluster's main ConfigMap.
  - >-
    ``restart`` and ``drain`` report a mistyped namespace as ``set_missing``.
  - >-
    A failed task keeps its full result when ``ANSIBLE_CALLBACK_RESULT_FORMAT=json`` is set.
  - >-
    ``replace_member`` no longer stops with ``starting`` when it sees a crash-looping member between two crashes.
