# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program that runs as the first process of a server's container. It uses only the standard library."""

# pylint: disable=useless-import-alias

import typing as t

# When Ansible packs a module, it includes only files that are imported somewhere. ``render.agent_code`` reads
# these from that archive.
if t.TYPE_CHECKING:
    from . import install as install
    from . import main as main
    from .duties import broker_probe as broker_probe
    from .duties import call_relay as call_relay
    from .duties import certificate_renewal as certificate_renewal
    from .duties import crashed_sessions as crashed_sessions
    from .duties import engine_role as engine_role
    from .duties import failed_topics as failed_topics
    from .duties import full_volume as full_volume
    from .duties import internal_topics as internal_topics
    from .duties import log_hold as log_hold
    from .duties import lost_writes as lost_writes
    from .duties import member_probes as member_probes
    from .duties import member_sync as member_sync
    from .duties import message_retention as message_retention
    from .duties import record_guard as record_guard
    from .duties import shared_groups as shared_groups
    from .duties import subscriptions as subscriptions
    from .duties import topic_repair as topic_repair
    from .duties import volume_guard as volume_guard
