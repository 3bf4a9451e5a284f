# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The code that all operations share. An operation, such as an upgrade or a restore, changes the cluster.

Progress is stored in the cluster, so the next run can continue an operation that was killed.

Read these files first, in this order:

1. ``operation``: the base class, and the runner: plan, take the Lease, check, act.
2. ``loop``: operations whose ``act`` observes, decides and writes in a loop.
3. ``model``: the ``Wait`` and ``Hold`` actions, timeouts and stability tracking.
4. ``lock`` and ``lease``: the Lease that lets only one operation change a cluster at a time.
5. ``steps`` and ``stepwise``: the loop of operations whose actions are single writes, such as scaling.

A receipt (``receipt``) is the stored record of one run. The write probe (``write_probe``) measures how a run
affects clients. A file described as "pure" does no I/O.
"""
