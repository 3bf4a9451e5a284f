// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The storage node that runs on every member and broker. It sends heartbeats, serves the engine port and replicates shards from
//! their leaders.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tonic::{Code, Status};

use super::controller::Heartbeat;
use super::model::{EngineNode, Segment, SegmentStatus};
use crate::app::App;
use crate::calls::internal_error;
use crate::gate::BlockableListener;
use crate::grpc;
use crate::peer::Peer;
use crate::records::{self, decode, encode, now};
use crate::resolve::own_ip;
use crate::settings::Roles;
use crate::wire::{BytesReply, Empty, FetchRequest, FetchedShards, ReadRequest, ShardMessages};

pub const HEARTBEAT: &str = "/reference.member.Peer/Heartbeat";
pub const WRITE: &str = "/reference.member.Engine/Write";
pub const READ: &str = "/reference.member.Engine/Read";
pub const FETCH: &str = "/reference.member.Engine/Fetch";

const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(3);
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
const FETCH_INTERVAL: Duration = Duration::from_millis(500);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
/// A follower that has not fetched for this long is no longer in sync.
const MAX_LAG: Duration = Duration::from_secs(10);

async fn describe_self(app: &App) -> EngineNode {
    let settings = &app.settings;
    let ip = match &settings.engine.host {
        Some(host) => host.clone(),
        None => own_ip(settings.own_address()).await,
    };
    let mut client_addresses: [String; 11] = Default::default();
    if let Roles::Broker(mqtt) | Roles::Standalone(mqtt) = &settings.roles {
        client_addresses[0] = format!("{ip}:{}", settings.grpc_port);
        client_addresses[1] = format!("{ip}:{}", mqtt.port);
    }
    let roles = match settings.roles {
        Roles::Complete => vec!["meta".into(), "engine".into()],
        Roles::Standalone(_) => vec!["meta".into(), "broker".into(), "engine".into()],
        Roles::MetaOnly => vec!["meta".into()],
        Roles::Broker(_) => vec!["broker".into(), "engine".into()],
    };
    EngineNode {
        roles,
        client_addresses,
        id: settings.id,
        grpc_address: format!("{ip}:{}", settings.grpc_port),
        http_address: format!("{ip}:{}", settings.http_port),
        engine_address: format!("{ip}:{}", settings.engine.port),
        ip,
        started_at: now(),
        folders: settings.engine.folders.clone(),
        ..EngineNode::default()
    }
}

/// Registers the configured roles, and only then opens the engine port. Heartbeats and fetches continue in the background.
pub async fn start(app: Arc<App>) -> Result<(), String> {
    let node = describe_self(&app).await;
    let registration = loop {
        match send_heartbeat(&app, &node, true).await {
            Ok(reply) => break reply,
            Err(status) if status.code() == Code::DataLoss => {
                return Err(format!("the leader cannot read this node's record: {}", status.message()));
            }
            Err(_) => tokio::time::sleep(RETRY_INTERVAL).await,
        }
    };
    if app.settings.engine.host.is_some() {
        reset_shards(&app, decode(&registration.value).unwrap_or_default()).await;
    }
    if node.has_engine_role() {
        let gate = BlockableListener::bind(&app.settings.bind, app.settings.engine.port, app.faults.clone()).await;
        tokio::spawn(grpc::serve_engine(app.clone(), gate.map_err(|e| format!("cannot listen: {e}"))?));
    }
    tracing::info!(address = node.engine_address, "registered as an engine node");
    tokio::spawn(follow(app.clone()));
    tokio::spawn(keep_registered(app, node));
    Ok(())
}

async fn keep_registered(app: Arc<App>, node: EngineNode) {
    loop {
        tokio::time::sleep(HEARTBEAT_INTERVAL).await;
        if let Err(status) = send_heartbeat(&app, &node, false).await {
            tracing::debug!(reason = status.message(), "heartbeat failed");
        }
    }
}

/// Imitates a RobustMQ bug that loses the messages of recovered shards: a node with a fixed address receives the shard
/// update before it has loaded its offsets.
async fn reset_shards(app: &App, revived: Vec<String>) {
    for shard in revived {
        if let Err(error) = app.engine.messages.update(&shard, |_| Vec::new()).await {
            tracing::warn!(shard, %error, "shard not reset");
        }
    }
}

fn check_connected(app: &App) -> Result<(), Status> {
    if app.faults.is_active("peers_lost") { Err(Status::unavailable("peers_lost")) } else { Ok(()) }
}

async fn send_heartbeat(app: &Arc<App>, node: &EngineNode, is_first: bool) -> Result<BytesReply, Status> {
    check_connected(app)?;
    let value = encode(&Heartbeat { node: node.clone(), is_first, proposals: propose_in_sync(app)? })?;
    if app.settings.is_broker() {
        return app.meta.call(HEARTBEAT, BytesReply { value }).await;
    }
    let metrics = app.main_group().raft.metrics().borrow().clone();
    let leader = metrics.current_leader.and_then(|id| metrics.membership_config.membership().get_node(&id));
    let leader = leader.ok_or_else(|| Status::unavailable("no leader"))?;
    if leader.node_id == app.settings.id {
        return super::controller::heartbeat(app.clone(), BytesReply { value }).await;
    }
    Peer::new(&leader.rpc_addr).call_with_timeout(REQUEST_TIMEOUT, HEARTBEAT, BytesReply { value }).await
}

/// Returns the segments that this member leads and whose in-sync replicas have changed.
fn propose_in_sync(app: &App) -> Result<Vec<Segment>, Status> {
    let mut led = records::all::<Segment>(app)?;
    led.retain(|segment| segment.leader == app.settings.id && segment.status == SegmentStatus::Writable);
    let mut fetches = app.engine.fetches.lock().unwrap();
    fetches.retain(|(shard, _), _| led.iter().any(|segment| segment.shard == *shard));
    led.retain_mut(|segment| {
        let mut in_sync = vec![segment.leader];
        for id in segment.replicas.iter().map(|replica| replica.node).filter(|id| *id != segment.leader) {
            let key = (segment.shard.clone(), id);
            if segment.in_sync.contains(&id) {
                fetches.entry(key.clone()).or_insert_with(Instant::now);
            }
            if fetches.get(&key).is_some_and(|at| at.elapsed() <= MAX_LAG) {
                in_sync.push(id);
            }
        }
        let is_same = in_sync.len() == segment.in_sync.len() && in_sync.iter().all(|id| segment.in_sync.contains(id));
        segment.in_sync = in_sync;
        !is_same
    });
    Ok(led)
}

async fn follow(app: Arc<App>) {
    loop {
        let leaders = records::all::<EngineNode>(&app).unwrap_or_default();
        let fetches = leaders.iter().filter(|node| node.id != app.settings.id).map(|node| fetch_from(&app, node));
        for status in futures_util::future::join_all(fetches).await.into_iter().filter_map(Result::err) {
            tracing::debug!(reason = status.message(), "fetch failed");
        }
        tokio::time::sleep(FETCH_INTERVAL).await;
    }
}

/// Makes this member's copies equal to the leader's, even where the leader has fewer messages.
async fn fetch_from(app: &App, leader: &EngineNode) -> Result<(), Status> {
    check_connected(app)?;
    let mut followed = records::all::<Segment>(app)?;
    followed.retain(|segment| segment.leader == leader.id && segment.has_replica(app.settings.id));
    if followed.is_empty() {
        return Ok(());
    }
    let request = FetchRequest { follower: app.settings.id, shards: followed.into_iter().map(|s| s.shard).collect() };
    let reply: FetchedShards =
        Peer::new(&leader.engine_address).call_with_timeout(REQUEST_TIMEOUT, FETCH, request).await?;
    for ShardMessages { shard, messages, .. } in reply.shards {
        let own = app.engine.messages.read(&shard).map_err(internal_error)?;
        if !messages.starts_with(&own) {
            tracing::warn!(shard, had = own.len(), leader_has = messages.len(), "truncating to the shard's leader");
        }
        if own != messages {
            app.engine.messages.update(&shard, move |_| messages.clone()).await.map_err(internal_error)?;
        }
    }
    Ok(())
}

fn find_segment(app: &App, shard: &str) -> Result<Segment, Status> {
    records::find(app, shard)?.ok_or_else(|| Status::not_found(format!("shard {shard} does not exist")))
}

/// `Fetch` on the engine port: returns all messages of those requested shards that this member leads.
pub async fn fetch(app: Arc<App>, request: FetchRequest) -> Result<FetchedShards, Status> {
    check_connected(&app)?;
    let mut shards = Vec::new();
    for shard in request.shards {
        if find_segment(&app, &shard).is_ok_and(|segment| segment.leader == app.settings.id) {
            app.engine.fetches.lock().unwrap().insert((shard.clone(), request.follower), Instant::now());
            let messages = app.engine.messages.read(&shard).map_err(internal_error)?;
            shards.push(ShardMessages { shard, messages, is_forwarded: false });
        }
    }
    Ok(FetchedShards { shards })
}

/// `Write` on the engine port: the shard's leader acknowledges once it has synced. Other members forward to the leader.
pub async fn write(app: Arc<App>, request: ShardMessages) -> Result<Empty, Status> {
    let segment = find_segment(&app, &request.shard)?;
    if segment.status != SegmentStatus::Writable || (request.is_forwarded && segment.leader != app.settings.id) {
        return Err(Status::unavailable(format!("shard {} has no leader that accepts writes", request.shard)));
    }
    if segment.leader != app.settings.id {
        check_connected(&app)?;
        let leader = records::find::<EngineNode>(&app, &segment.leader.to_string())?;
        let leader = leader.ok_or_else(|| Status::unavailable("the shard's leader is not registered"))?;
        let request = ShardMessages { is_forwarded: true, ..request };
        return Peer::new(&leader.engine_address).call_with_timeout(REQUEST_TIMEOUT, WRITE, request).await;
    }
    app.probe.check().map_err(|e| internal_error(format!("storage is not writable: {e}")))?;
    let append = move |old: Vec<String>| [old, request.messages.clone()].concat();
    app.engine.messages.update(&segment.shard, append).await.map_err(internal_error)?;
    Ok(Empty {})
}

/// `Read` on the engine port: returns this member's own copy of a shard, from an offset on.
pub async fn read(app: Arc<App>, request: ReadRequest) -> Result<ShardMessages, Status> {
    let all = app.engine.messages.read(&request.shard).map_err(internal_error)?;
    let messages = all.into_iter().skip(request.offset as usize).collect();
    Ok(ShardMessages { shard: request.shard, messages, is_forwarded: false })
}
