# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""CronJobs that run the playbooks backup, drill and status inside the Kubernetes cluster."""
