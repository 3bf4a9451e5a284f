---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The manual's table of contents. tools/manual/docs.py builds the site's menu from it.
sections:
  - title: "Get started"
    toctree:
      - start
      - tutorial
      - production_checklist
      - sizing
      - supported_versions
  - title: "Concepts"
    toctree:
      - architecture
      - glossary
      - message_placement
      - unattended
      - broker_volume
      - gates
      - client_probe
      - content
      - node_addresses
      - member_services
      - log_hold
      - nodes
      - network
      - profiles
      - backup_concepts
  - title: "How-to: deploy"
    toctree:
      - deploy
      - own_play
      - connection
      - broker
      - device_users
      - sessions
      - shared_subscriptions
      - broker_changes
      - listeners
      - adopt
      - admin
      - platforms
  - title: "How-to: watch"
    toctree:
      - status
      - fleet
      - monitoring
      - history
      - report
  - title: "How-to: change"
    toctree:
      - upgrade
      - image_trial
      - rollback
      - restart
      - pause
      - scale
      - expand
      - drain
      - gather
      - hibernate
      - wake
      - destroy
  - title: "How-to: back up and repair"
    toctree:
      - backup
      - backup_repositories
      - drill
      - schedule
      - restore
      - move
      - replace_member
      - recover
      - fence
  - title: "How-to: automate"
    toctree:
      - awx
      - gitops
      - collection_upgrade
  - title: "Older clusters and other layouts"
    toctree:
      - older_clusters
      - message_shards
      - write_limits
      - own_broker
      - other_profiles
  - title: "Troubleshooting"
    toctree:
      - troubleshooting
      - disaster
      - alerts
      - evidence
      - server_versions
  - title: "Reference"
    toctree:
      - playbooks
      - variables
      - values
      - options
      - reason_codes
      - permissions
      - labels
      - metrics
      - limits
      - dependencies
      - compatibility
      - measurements
  - title: "Development"
    toctree:
      - testbed
      - extending
      - releasing
