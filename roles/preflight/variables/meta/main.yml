---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# A private role on which every other role depends. Only a dependency runs before Ansible's validation of a role's arguments,
# whose errors quote the values of variables.
allow_duplicates: true
