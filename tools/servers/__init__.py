# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turn the binary or image archive of a real RobustMQ server into an image on the test cluster."""
