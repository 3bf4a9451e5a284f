// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The storage engine's controller, which runs on the leader of the metadata group. It registers nodes, places shards
//! and replaces shard leaders.

use std::sync::Arc;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use tonic::Status;

use super::calls::QUERY_LEO;
use super::model::{EngineNode, Segment, SegmentStatus, Shard, ShardConfig};
use super::{placement, topics};
use crate::app::App;
use crate::calls::internal_error;
use crate::peer::Peer;
use crate::records::{self, decode, encode, now, unique_id};
use crate::wire::{
    BytesReply, CreateShardReply, CreateShardRequest, Empty, LeoReply, LeoRequest, RegisterReply, UnregisterRequest,
};

const TICK: Duration = Duration::from_secs(1);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

/// The heartbeat that every member sends to the leader of the metadata group.
#[derive(Serialize, Deserialize)]
pub struct Heartbeat {
    pub node: EngineNode,
    /// Whether the sender has yet to register since its process started.
    pub is_first: bool,
    /// Segments that the sender leads, with the in-sync replicas that it proposes.
    pub proposals: Vec<Segment>,
}

/// Fails unless this member leads the metadata group.
pub fn check_leader(app: &App) -> Result<(), Status> {
    let metrics = app.main_group().raft.metrics().borrow().clone();
    if metrics.state.is_leader() {
        return Ok(());
    }
    Err(internal_error(format!("has to forward request to: {:?}", metrics.current_leader)))
}

/// Applies `edit` to every segment and stores those that changed. The caller owns the lock on the heartbeats.
async fn edit_segments(app: &App, edit: impl Fn(&mut Segment, &[EngineNode], &[Segment])) -> Result<(), Status> {
    let nodes = records::all::<EngineNode>(app)?;
    let mut all = records::all::<Segment>(app)?;
    let mut changed = Vec::new();
    for index in 0..all.len() {
        let mut segment = all[index].clone();
        edit(&mut segment, &nodes, &all);
        if segment != all[index] {
            segment.epoch += 1;
            changed.push(segment.clone());
            all[index] = segment;
        }
    }
    records::save(app, &changed).await
}

/// Registers the sender if it has started or was removed, and accepts its proposals unless they are outdated.
///
/// Returns the names of the unavailable shards that the sender now leads again.
pub async fn heartbeat(app: Arc<App>, request: BytesReply) -> Result<BytesReply, Status> {
    check_leader(&app)?;
    let Heartbeat { mut node, is_first, proposals } =
        decode(&request.value).map_err(|error| Status::data_loss(error.message()))?;
    let mut heartbeats = app.engine.heartbeats.lock().await;
    heartbeats.insert(node.id, Instant::now());
    let known = records::find::<EngineNode>(&app, &node.id.to_string())?;
    let mut revived = Vec::new();
    let is_outdated = |known: EngineNode| {
        known.ip != node.ip || (is_first && (known.started_at, &known.roles) != (node.started_at, &node.roles))
    };
    if known.is_none_or(is_outdated) {
        node.registered_at = now();
        records::save(&app, std::slice::from_ref(&node)).await?;
        revived.extend(
            recover_shards(&app)
                .await?
                .into_iter()
                .filter(|segment| segment.leader == node.id)
                .map(|segment| segment.shard),
        );
    }
    if is_first {
        topics::create_system_topics(&app).await?;
    }
    edit_segments(&app, |segment, _, _| {
        if let Some(new) = proposals.iter().find(|new| new.shard == segment.shard && new.epoch == segment.epoch) {
            segment.in_sync = new.in_sync.clone();
        }
    })
    .await?;
    Ok(BytesReply { value: encode(&revived)? })
}

/// `RegisterNode`: replaces a node's record, and counts as a heartbeat of that node.
pub async fn register_node(app: Arc<App>, request: BytesReply) -> Result<RegisterReply, Status> {
    let node: EngineNode = decode(&request.value)?;
    check_leader(&app)?;
    let mut heartbeats = app.engine.heartbeats.lock().await;
    heartbeats.insert(node.id, Instant::now());
    records::save(&app, &[node]).await?;
    recover_shards(&app).await?;
    let node_epoch = app.main_group().raft.metrics().borrow().last_log_index.unwrap_or_default();
    Ok(RegisterReply { node_epoch })
}

/// Assigns each unavailable shard to the registered node that has the most messages, among the replicas that were last
/// in sync. Returns the recovered segments.
async fn recover_shards(app: &App) -> Result<Vec<Segment>, Status> {
    let nodes = records::all::<EngineNode>(app)?;
    let mut recovered = Vec::new();
    for mut segment in records::all::<Segment>(app)? {
        if segment.status != SegmentStatus::Unavailable {
            continue;
        }
        let mut offers = Vec::new();
        for node in nodes.iter().filter(|node| segment.last_in_sync.contains(&node.id)) {
            let request = LeoRequest { shard: segment.shard.clone(), segment: 0 };
            let reply = Peer::new(&node.grpc_address).call_with_timeout(REQUEST_TIMEOUT, QUERY_LEO, request).await;
            if let Ok(LeoReply { end_offset, available: true, .. }) = reply {
                offers.push((std::cmp::Reverse(end_offset), node.id));
            }
        }
        let Some((_, best)) = offers.into_iter().min() else { continue };
        placement::set_leader(&mut segment, best);
        segment.in_sync = vec![best];
        segment.last_in_sync.clear();
        segment.status = SegmentStatus::Writable;
        segment.epoch += 1;
        recovered.push(segment);
    }
    records::save(app, &recovered).await?;
    Ok(recovered)
}

pub fn new_shard(name: &str, topic: &str, config: ShardConfig, description: &str) -> Shard {
    let (name, topic, description) = (name.into(), topic.into(), description.into());
    Shard { uid: unique_id(), name, topic, segments: [0; 3], status: 0, config, description, created_at: now() }
}

pub async fn place_shards(app: &App, shards: &[Shard]) -> Result<(), Status> {
    let nodes = records::all::<EngineNode>(app)?;
    let mut all = records::all::<Segment>(app)?;
    let mut rows = Vec::new();
    for shard in shards {
        let segment = placement::place(&shard.name, shard.config.replicas as usize, &nodes, &all);
        if segment.replicas.is_empty() {
            return Err(internal_error("no node is registered with the role engine"));
        }
        rows.extend([records::row(shard)?, records::row(&segment)?]);
        all.push(segment);
    }
    records::Kind::SHARD.write(app, rows).await
}

/// `CreateShard`. A shard that exists already is left as it is.
pub async fn create_shard(app: Arc<App>, request: CreateShardRequest) -> Result<CreateShardReply, Status> {
    let config: ShardConfig = decode(&request.config)?;
    let _lock = app.engine.heartbeats.lock().await;
    let nodes = records::all::<EngineNode>(&app)?.iter().filter(|node| node.has_engine_role()).count();
    if nodes == 0 || (!config.is_system && nodes < config.replicas as usize) {
        return Err(internal_error(format!(
            "CreateShard needs {} engine nodes; {nodes} are registered",
            config.replicas
        )));
    }
    if records::find::<Shard>(&app, &request.shard)?.is_none() {
        place_shards(&app, &[new_shard(&request.shard, &request.topic, config, &request.description)]).await?;
    }
    let segment = records::find::<Segment>(&app, &request.shard)?.unwrap_or_default();
    Ok(CreateShardReply { segment: 0, replicas: segment.replicas.iter().map(|replica| replica.node).collect() })
}

/// `UnRegisterNode`. A node that is not registered keeps its replicas. A running node registers again with its next heartbeat.
pub async fn unregister_node(app: Arc<App>, request: UnregisterRequest) -> Result<Empty, Status> {
    let (_lock, id) = (app.engine.heartbeats.lock().await, request.node_id);
    if records::find::<EngineNode>(&app, &id.to_string())?.is_some() {
        records::Kind::NODE.delete(&app, &id.to_string()).await?;
        edit_segments(&app, |segment, nodes, all| placement::decommission(segment, id, nodes, all)).await?;
    }
    Ok(Empty {})
}

/// Expires nodes, adds replicas and rebalances shard leaders periodically until the process exits.
pub async fn run(app: Arc<App>) {
    let mut rebalanced = Instant::now();
    loop {
        tokio::time::sleep(TICK).await;
        let mut heartbeats = app.engine.heartbeats.lock().await;
        if check_leader(&app).is_err() {
            heartbeats.clear();
            continue;
        }
        let should_rebalance = rebalanced.elapsed() >= app.settings.engine.rebalance_interval;
        if should_rebalance {
            rebalanced = Instant::now();
        }
        let mut expired = Vec::new();
        for node in records::all::<EngineNode>(&app).unwrap_or_default() {
            if heartbeats.entry(node.id).or_insert_with(Instant::now).elapsed() >= app.settings.engine.node_timeout {
                expired.push(node.id);
            }
        }
        if let Err(status) = maintain(&app, &expired, should_rebalance).await {
            tracing::warn!(reason = status.message(), "shard placement not updated");
        }
    }
}

/// Removes the expired nodes, which stay replicas, and adds the replicas that system shards are missing.
async fn maintain(app: &App, expired: &[u64], should_rebalance: bool) -> Result<(), Status> {
    for id in expired {
        records::Kind::NODE.delete(app, &id.to_string()).await?;
    }
    let shards = records::all::<Shard>(app)?;
    edit_segments(app, |segment, nodes, all| {
        if expired.contains(&segment.leader) {
            placement::replace_leader(segment);
        }
        if let Some(shard) = shards.iter().find(|shard| shard.config.is_system && shard.name == segment.shard) {
            let missing = (shard.config.replicas as usize).saturating_sub(segment.replicas.len());
            placement::add_replicas(segment, missing, nodes, all);
        }
        if should_rebalance {
            placement::rebalance(segment, nodes);
        }
    })
    .await
}
