# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Kubernetes cluster for this project's tests, run as plain processes on a Debian host."""
