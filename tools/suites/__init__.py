# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose, run and resume the checks of `make test`, `make test-changed` and `make test-all`."""
