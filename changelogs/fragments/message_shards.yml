# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - replace_member, scale, fence, gather - on RobustMQ 0.4 they no longer discard message shards silently. If a shard's only good copy would be lost, they
    fail with ``messages_at_risk`` and name the topics, until ``pc_discard_messages`` names the member's pod.
  - replace_member - a member that leads replicated shards stays stopped until other replicas lead them, so that followers do not truncate their copies.
  - scale - replicated shards are moved off a member before it leaves.
  - recover - the plan names the topics that lose messages, or says that they are unknown.
minor_changes:
  - status, pc_health - the warning ``single_copy_topics`` and the result key of that name list the topics whose only good copy is on a member.
    ``pc_what_if`` names the topics that depend on a node or a zone.
