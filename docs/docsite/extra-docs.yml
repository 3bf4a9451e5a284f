---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The manual's table of contents. tools/manual/docs.py builds the site's menu from it.
sections:
  - title: "Get started"
    toctree:
      - start
      - tutorial
      - deploy
      - sizing
      - platforms
      - architecture
  - title: "Connect devices"
    toctree:
      - broker
      - devices
      - security
  - title: "Operate"
    toctree:
      - status
      - alerts
      - upgrade
      - nodes
      - scale
      - automation
  - title: "Back up and repair"
    toctree:
      - backup
      - restore
      - move
      - repair
      - disaster
      - troubleshooting
  - title: "Reference"
    toctree:
      - playbooks
      - variables
      - options
      - reason_codes
      - limits
      - layouts
      - measurements
      - labels
  - title: "Contribute"
    toctree:
      - development
