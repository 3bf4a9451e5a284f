# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The code that all operations share. An operation, such as an upgrade or a restore, changes the cluster.

Every operation runs the same loop: observe the cluster, decide on one action, carry the action out. Progress
is stored in the cluster, so the next run can continue an operation that was killed.

Read these files first, in this order:

1. ``runner``: one run, from its plan to its result.
2. ``reconcile``: the observe, decide, act loop.
3. ``model``: the ``Wait`` and ``Hold`` actions, timeouts and stability tracking.
4. ``lock`` and ``lease``: the Lease that lets only one operation change a cluster at a time.
5. ``steps`` and ``stepwise``: the base of operations whose actions are single writes, such as scaling.

A receipt (``receipt``) is the stored record of one run. The write probe (``write_probe``) measures how a run
affects clients. A file described as "pure" does no I/O.
"""
