# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that a test can change on a running cluster. They are not part of the cluster's fingerprint."""
