// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

module robustmq.placement_center/testbed/pause

go 1.27.0
