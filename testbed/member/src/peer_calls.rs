// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Handlers for calls between members: raft messages and pings.

use std::sync::Arc;
use std::time::Duration;

use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tonic::Status;

use crate::app::{App, Group};
use crate::network::is_raft_traffic_cut;
use crate::settings::Shape;
use crate::types::Config;
use crate::wire::{BytesReply, Empty, PeerRequest};

/// Responds successfully unless the `peers_lost` fault is active.
pub async fn ping(app: Arc<App>, _: Empty) -> Result<Empty, Status> {
    if app.faults.is_active("peers_lost") { Err(Status::unavailable("peers_lost")) } else { Ok(Empty {}) }
}

fn decode_request<'a, Q: DeserializeOwned>(app: &'a App, request: &PeerRequest) -> Result<(&'a Group, Q), Status> {
    if is_raft_traffic_cut(&app.faults) {
        return Err(Status::unavailable("raft traffic is cut by a fault"));
    }
    let group = app.group(&request.group).ok_or_else(|| Status::not_found(format!("no group {}", request.group)))?;
    let message = serde_json::from_slice(&request.value).map_err(|e| Status::invalid_argument(e.to_string()))?;
    Ok((group, message))
}

fn encode_reply(response: &impl Serialize) -> Result<BytesReply, Status> {
    let value = serde_json::to_vec(response).map_err(|e| Status::internal(e.to_string()))?;
    Ok(BytesReply { value })
}

/// `RequestVote`.
pub async fn vote(app: Arc<App>, request: PeerRequest) -> Result<BytesReply, Status> {
    let (group, message) = decode_request(&app, &request)?;
    encode_reply(&group.raft.vote(message).await)
}

/// `InstallSnapshot`.
pub async fn snapshot(app: Arc<App>, request: PeerRequest) -> Result<BytesReply, Status> {
    let (group, message) = decode_request(&app, &request)?;
    encode_reply(&group.raft.install_snapshot(message).await)
}

/// `AppendEntries`.
pub async fn append(app: Arc<App>, request: PeerRequest) -> Result<BytesReply, Status> {
    let (group, mut message): (_, AppendEntriesRequest<Config>) = decode_request(&app, &request)?;
    if app.settings.shape == Shape::V0_1 && message.entries.is_empty() {
        drop_unknown_log_position(group, &mut message);
    }
    match app.faults.value("slow_catch_up", 1000) {
        Some(interval_ms) if !message.entries.is_empty() => append_slowly(&app, group, message, interval_ms).await,
        _ => encode_reply(&group.raft.append_entries(message).await),
    }
}

/// Imitates v0.1, whose heartbeats carry no log position. A member that lost its log stays a follower and receives the
/// log with the next write.
fn drop_unknown_log_position(group: &Group, message: &mut AppendEntriesRequest<Config>) {
    let last = group.raft.metrics().borrow().last_log_index;
    if message.prev_log_id.map(|before| before.index) > last {
        message.prev_log_id = None;
        message.leader_commit = None;
    }
}

/// Accepts one entry every `interval_ms` milliseconds and reports partial success. The leader's heartbeats still count.
async fn append_slowly(
    app: &App,
    group: &Group,
    mut message: AppendEntriesRequest<Config>,
    interval_ms: u64,
) -> Result<BytesReply, Status> {
    let due = app.catch_up_limiter.try_acquire(Duration::from_millis(interval_ms));
    message.entries.truncate(usize::from(due));
    let last_accepted = message.entries.last().map(|entry| entry.log_id).or(message.prev_log_id);
    // This delay is shorter than the leader's timeout, but keeps the leader from retrying in a tight loop.
    tokio::time::sleep(Duration::from_millis(app.settings.raft.heartbeat / 4)).await;
    let response = group.raft.append_entries(message).await;
    encode_reply(&response.map(|outcome| match outcome {
        AppendEntriesResponse::Success => AppendEntriesResponse::PartialSuccess(last_accepted),
        other => other,
    }))
}
