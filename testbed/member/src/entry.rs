// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Cluster entry at startup: a member resumes from its data, joins a leader, or bootstraps a new cluster.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::app::App;
use crate::peer::Peer;
use crate::settings::{Roles, Shape};
use crate::types::{Metrics, Node};
use crate::wire::{Empty, JoinRequest, StatusReply};
use crate::{engine, tenant};

pub const STATUS: &str = "/reference.member.Peer/Status";
pub const JOIN: &str = "/reference.member.Peer/Join";

const DISCOVERY_ROUNDS: u32 = 3;
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(1);
const LEADER_WITHIN: Duration = Duration::from_secs(30);
const JOIN_TIMEOUT: Duration = Duration::from_secs(60);

/// The result of asking peers for their status. A later variant takes precedence over an earlier one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum PeerStatus {
    Unreachable,
    /// The peer has no data either and is also looking for a cluster.
    Uninitialized,
    /// The peer belongs to a cluster that currently has no leader.
    Leaderless,
    Leader(String),
}

/// Reports whether any group has data. As in RobustMQ, a member that joined only some groups does not finish the join.
///
/// Call this before serving any port. Peers that still count this member as a voter replicate to an empty group
/// immediately.
pub async fn has_data(app: &App) -> Result<bool, String> {
    for group in &app.groups {
        if group.raft.is_initialized().await.map_err(|e| e.to_string())? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Bootstraps the cluster with all configured nodes as voters, as every v0.1 member does. A member therefore never
/// forms a cluster alone, and a new member cannot join by itself.
///
/// Call this before serving any port. Otherwise a leader that still counts this member as a voter could reach it first.
pub async fn bootstrap_with_all_nodes(app: &App) -> Result<(), String> {
    let node = |(id, address): (&u64, &String)| (*id, Node { node_id: *id, rpc_addr: address.clone() });
    let all: BTreeMap<u64, Node> = app.settings.nodes.iter().map(node).collect();
    for group in &app.groups {
        group.raft.initialize(all.clone()).await.map_err(|e| format!("[{}] initialize: {e}", group.name))?;
    }
    Ok(())
}

/// Enters the cluster and starts the background tasks of shape `v0_4`. An error means that the process must exit.
pub async fn enter(app: &Arc<App>, has_data: bool) -> Result<(), String> {
    if app.settings.shape == Shape::V0_1 {
        return Ok(());
    }
    resume_join_or_bootstrap(app, has_data).await?;
    if app.settings.shape == Shape::V0_4 {
        tokio::spawn(engine::controller::run(app.clone()));
        tokio::spawn(engine::topics::keep_removing_marked(app.clone()));
        tokio::try_join!(engine::replica::start(app.clone()), tenant::ensure(app))?;
    }
    Ok(())
}

async fn resume_join_or_bootstrap(app: &App, has_data: bool) -> Result<(), String> {
    if has_data {
        tracing::info!("data found, going on with it");
        return Ok(());
    }
    if app.settings.roles == Roles::MetaOnly {
        return Err("first start with roles = [\"meta\"]: no engine node for the inner topics".into());
    }
    match discover_leader(app).await? {
        Some(leader) => join(app, &leader).await,
        None => bootstrap(app).await,
    }
}

/// Returns the leader's address, or `None` if no existing cluster was found.
async fn discover_leader(app: &App) -> Result<Option<String>, String> {
    let start = Instant::now();
    let mut newcomers = false;
    let mut round = 0;
    loop {
        round += 1;
        let peer_status = query_peers(app).await;
        newcomers |= peer_status == PeerStatus::Uninitialized;
        match peer_status {
            PeerStatus::Leader(address) => return Ok(Some(address)),
            PeerStatus::Leaderless if start.elapsed() > LEADER_WITHIN => {
                return Err(format!("the cluster had no leader for {LEADER_WITHIN:?}"));
            }
            PeerStatus::Unreachable | PeerStatus::Uninitialized if round >= DISCOVERY_ROUNDS => break,
            _ => tokio::time::sleep(RETRY_INTERVAL).await,
        }
    }
    if newcomers && app.settings.shape == Shape::V0_4 {
        // Later RobustMQ versions try to join any peer that answers, and exit if that fails.
        return Err("cannot join: the peer that answers is not initialised".into());
    }
    tracing::info!(newcomers, "no cluster found, being the first");
    // The peers are not checked again after this pause, so members that start together all bootstrap.
    tokio::time::sleep(RETRY_INTERVAL).await;
    Ok(None)
}

async fn query_peers(app: &App) -> PeerStatus {
    let queries = app.settings.peers().map(|(_, address)| async move {
        let reply = Peer::new(address).call_with_timeout::<_, StatusReply>(REQUEST_TIMEOUT, STATUS, Empty {}).await;
        match reply {
            Ok(reply) => parse_peer_status(app, &reply.content),
            Err(status) => {
                tracing::info!(address, reason = status.message(), "peer not reached");
                PeerStatus::Unreachable
            }
        }
    });
    futures_util::future::join_all(queries).await.into_iter().max().unwrap_or(PeerStatus::Unreachable)
}

fn parse_peer_status(app: &App, content: &str) -> PeerStatus {
    let Ok(groups) = serde_json::from_str::<BTreeMap<String, Metrics>>(content) else {
        return PeerStatus::Unreachable;
    };
    let Some(group) = groups.get(&app.main_group().name) else {
        return PeerStatus::Uninitialized;
    };
    let membership = group.membership_config.membership();
    if membership.nodes().next().is_none() {
        return PeerStatus::Uninitialized;
    }
    // A member that lost its data may still be reported as the leader, but it cannot join itself.
    match group.current_leader.filter(|leader| *leader != app.settings.id) {
        Some(leader) => match membership.get_node(&leader) {
            Some(node) => PeerStatus::Leader(node.rpc_addr.clone()),
            None => PeerStatus::Leaderless,
        },
        None => PeerStatus::Leaderless,
    }
}

async fn join(app: &App, leader: &str) -> Result<(), String> {
    tracing::info!(leader, "joining");
    let request = JoinRequest { node_id: app.settings.id, rpc_addr: app.settings.own_address().into() };
    let response = Peer::new(leader).call_with_timeout::<_, Empty>(JOIN_TIMEOUT, JOIN, request).await;
    response.map(|_| tracing::info!("joined")).map_err(|status| format!("join failed: {}", status.message()))
}

async fn bootstrap(app: &App) -> Result<(), String> {
    for group in &app.groups {
        let node = Node { node_id: app.settings.id, rpc_addr: app.settings.own_address().into() };
        let voters = BTreeMap::from([(app.settings.id, node)]);
        group.raft.initialize(voters).await.map_err(|e| format!("[{}] initialize: {e}", group.name))?;
    }
    Ok(())
}
