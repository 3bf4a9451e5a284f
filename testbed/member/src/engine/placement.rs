// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Decides which nodes store a shard and which node leads it. These functions do no I/O.

use super::model::{EngineNode, Replica, Segment, SegmentStatus};

/// Places a new shard on the nodes with the fewest replicas. Of those, the node that leads the fewest shards leads.
pub fn place(shard: &str, replicas: usize, nodes: &[EngineNode], all: &[Segment]) -> Segment {
    let mut segment = Segment { shard: shard.into(), ..Segment::default() };
    let mut chosen = least_loaded(&segment, nodes, all);
    chosen.truncate(replicas);
    let led_by = |id: u64| all.iter().filter(|other| other.leader == id).count();
    segment.leader = chosen.iter().map(|node| node.id).min_by_key(|id| (led_by(*id), *id)).unwrap_or_default();
    chosen.sort_by_key(|node| node.id != segment.leader);
    for node in chosen {
        segment.in_sync.push(node.id);
        push_replica(&mut segment, node);
    }
    segment
}

/// Adds up to `count` replicas. They are not in sync until they have fetched from the leader.
pub fn add_replicas(segment: &mut Segment, count: usize, nodes: &[EngineNode], all: &[Segment]) {
    for node in least_loaded(segment, nodes, all).into_iter().take(count) {
        push_replica(segment, node);
    }
}

/// Hands the shard to the first other in-sync replica. Without one, the shard becomes unavailable.
pub fn replace_leader(segment: &mut Segment) {
    let before = segment.in_sync.clone();
    segment.in_sync.retain(|id| *id != segment.leader);
    match segment.in_sync.first() {
        Some(next) => set_leader(segment, *next),
        None => {
            if !before.is_empty() {
                segment.last_in_sync = before;
            }
            segment.status = SegmentStatus::Unavailable;
        }
    }
}

/// Gives a node's replica to another node. No message is copied, so a shard with one replica becomes unavailable.
pub fn decommission(segment: &mut Segment, id: u64, nodes: &[EngineNode], all: &[Segment]) {
    if segment.leader != id && !segment.has_replica(id) {
        return;
    }
    segment.replicas.retain(|replica| replica.node != id);
    add_replicas(segment, 1, nodes, all);
    if segment.leader == id {
        replace_leader(segment);
    }
    segment.in_sync.retain(|other| *other != id);
}

/// Moves leadership back to the first replica if that replica is registered and in sync.
pub fn rebalance(segment: &mut Segment, nodes: &[EngineNode]) {
    let Some(first) = segment.replicas.first().map(|replica| replica.node) else { return };
    let can_lead = segment.in_sync.contains(&first) && nodes.iter().any(|node| node.id == first);
    if segment.status == SegmentStatus::Writable && segment.leader != first && can_lead {
        set_leader(segment, first);
    }
}

pub fn set_leader(segment: &mut Segment, id: u64) {
    segment.leader = id;
    segment.leader_epoch += 1;
}

/// Returns the engine nodes that are not yet replicas of the segment, the least loaded first.
fn least_loaded<'a>(segment: &Segment, nodes: &'a [EngineNode], all: &[Segment]) -> Vec<&'a EngineNode> {
    let mut free: Vec<&EngineNode> =
        nodes.iter().filter(|node| node.has_engine_role() && !segment.has_replica(node.id)).collect();
    free.sort_by_key(|node| (all.iter().filter(|other| other.has_replica(node.id)).count(), node.id));
    free
}

fn push_replica(segment: &mut Segment, node: &EngineNode) {
    let position = segment.replicas.last().map_or(0, |last| last.position + 1);
    let folder = node.folders.first().cloned().unwrap_or_default();
    segment.replicas.push(Replica { position, node: node.id, folder });
}
