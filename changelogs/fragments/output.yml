---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    ``deploy --check`` says when the members would restart, and ``destroy`` says what it has deleted. A real run labels its steps ``step:``
    instead of ``plan:``, and ``deploy`` prints the settings for brokers only without a managed broker.
bugfixes:
  - The warning of ``restore`` about kept volumes includes the volume of a deleted broker that had another name.
