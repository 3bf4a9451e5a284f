// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The gRPC calls that RobustMQ's clients use.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde::Serialize;
use tonic::Status;

use crate::app::{App, Group};
use crate::membership;
use crate::newer_metrics::to_v0_1_metrics;
use crate::records::visible_text;
use crate::settings::Shape;
use crate::types::{Command, Node};
use crate::wire::{
    AddLearnerRequest, BytesReply, ChangeMembershipRequest, CreateUserRequest, Empty, ExistsReply, GetReply,
    JoinRequest, KeyRequest, LeaveRequest, PrefixReply, PrefixRequest, SetRequest, StatusReply,
};

/// A write without a quorum fails after this time. The write may still be committed later.
const WRITE_WITHIN: Duration = Duration::from_secs(30);

/// The key prefix under which v0.1 stores MQTT users.
const USERS: &str = "/mqtt/user/";

/// Converts an error to the gRPC status `INTERNAL`, which RobustMQ uses for every failed call.
pub fn internal_error(error: impl std::fmt::Display) -> Status {
    Status::internal(error.to_string())
}

fn to_json(value: &impl Serialize) -> Result<Vec<u8>, Status> {
    serde_json::to_vec(value).map_err(internal_error)
}

/// Returns the raft metrics of every group, by group name.
pub async fn all_groups_status(app: Arc<App>, _: Empty) -> Result<StatusReply, Status> {
    let content = serde_json::to_string(&app.metrics()).map_err(internal_error)?;
    Ok(StatusReply { content })
}

/// Returns the raft metrics of the first group only.
pub async fn main_group_status(app: Arc<App>, _: Empty) -> Result<StatusReply, Status> {
    let metrics = app.main_group().raft.metrics().borrow().clone();
    let content = match app.settings.shape {
        Shape::V0_1 => serde_json::to_string(&to_v0_1_metrics(&metrics, &app.reach).map_err(internal_error)?),
        Shape::Contract | Shape::V0_4 => serde_json::to_string(&metrics),
    };
    Ok(StatusReply { content: content.map_err(internal_error)? })
}

/// Rejects a request that has an empty field, with the error of the imitated RobustMQ version.
fn require_nonempty(app: &App, request: &str, fields: &[(&str, &str)]) -> Result<(), Status> {
    let Some((empty, _)) = fields.iter().find(|(_, value)| value.is_empty()) else { return Ok(()) };
    if app.settings.shape == Shape::V0_1 {
        let names: Vec<&str> = fields.iter().map(|(name, _)| *name).collect();
        return Err(Status::internal(format!("Request parameters [{}] cannot be null", names.join(" or "))));
    }
    let field = format!("\"meta.service.common.{request}.{empty}\"");
    Err(Status::invalid_argument(format!("{field}: characters length must be greater than or equal to 1")))
}

/// Changes the key-value state that clients see.
pub async fn write(app: &App, command: Command) -> Result<Empty, Status> {
    write_to(app, app.main_group(), command).await
}

/// Acknowledges a change once a quorum has it on disk and this member has applied it.
pub async fn write_to(app: &App, group: &Group, command: Command) -> Result<Empty, Status> {
    // Fail early. Otherwise raft would block on the disk with the write half done.
    app.probe.check().map_err(|e| internal_error(format!("storage is not writable: {e}")))?;
    let start = Instant::now();
    let write = group.raft.client_write(command);
    let outcome = match tokio::time::timeout(WRITE_WITHIN, write).await {
        Ok(outcome) => outcome.map(|_| Empty {}).map_err(internal_error),
        Err(_) => Err(internal_error(format!("not committed within {WRITE_WITHIN:?}"))),
    };
    group.writes.count(start.elapsed(), outcome.is_ok());
    outcome
}

/// Sets a key.
pub async fn set(app: Arc<App>, request: SetRequest) -> Result<Empty, Status> {
    require_nonempty(&app, "SetRequest", &[("key", &request.key), ("value", &request.value)])?;
    write(&app, Command::Set { key: request.key, value: request.value }).await
}

/// Deletes a key.
pub async fn delete(app: Arc<App>, request: KeyRequest) -> Result<Empty, Status> {
    require_nonempty(&app, "DeleteRequest", &[("key", &request.key)])?;
    write(&app, Command::Delete { key: request.key }).await
}

/// Creates an MQTT user. This internal record is stored in the same key space as the clients' keys.
pub async fn create_user(app: Arc<App>, request: CreateUserRequest) -> Result<Empty, Status> {
    let key = format!("{USERS}{}/{}", request.cluster_name, request.user_name);
    write(&app, Command::Set { key, value: request.content }).await
}

/// Returns the value, or v0.1's error for an internal record: those records are maps, which v0.1 cannot return as text.
fn as_text(app: &App, key: &str, value: String) -> Result<String, Status> {
    if app.settings.shape == Shape::V0_1 && key.starts_with(USERS) {
        return Err(Status::internal("invalid type: map, expected a string at line 1 column 0"));
    }
    Ok(value)
}

/// Reads a key from this member's local state, which may lag behind the leader.
pub async fn get(app: Arc<App>, request: KeyRequest) -> Result<GetReply, Status> {
    require_nonempty(&app, "GetRequest", &[("key", &request.key)])?;
    let value = app.main_group().machine.get(&request.key).map_err(internal_error)?;
    Ok(GetReply { value: as_text(&app, &request.key, value.unwrap_or_default())? })
}

/// Reads the values of all keys with a prefix from this member's local state. Fails if any value cannot be returned.
pub async fn get_prefix(app: Arc<App>, request: PrefixRequest) -> Result<PrefixReply, Status> {
    require_nonempty(&app, "GetPrefixRequest", &[("prefix", &request.prefix)])?;
    let rows = app.main_group().machine.scan_prefix(&request.prefix).map_err(internal_error)?;
    let values = rows.into_iter().filter_map(|(key, value)| Some(as_text(&app, &key, visible_text(&key, value)?)));
    Ok(PrefixReply { values: values.collect::<Result<_, _>>()? })
}

/// Reports whether a key exists in this member's local state.
pub async fn exists(app: Arc<App>, request: KeyRequest) -> Result<ExistsReply, Status> {
    require_nonempty(&app, "ExistsRequest", &[("key", &request.key)])?;
    let value = app.main_group().machine.get(&request.key).map_err(internal_error)?;
    Ok(ExistsReply { flag: value.is_some() })
}

/// Adds a member to all groups.
pub async fn join(app: Arc<App>, request: JoinRequest) -> Result<Empty, Status> {
    membership::join(&app, request.node_id, &request.rpc_addr).await.map_err(internal_error)?;
    Ok(Empty {})
}

/// Removes a member from all groups.
pub async fn leave(app: Arc<App>, request: LeaveRequest) -> Result<Empty, Status> {
    membership::leave(&app, request.node_id).await.map_err(internal_error)?;
    Ok(Empty {})
}

/// `AddLearner` of v0.1: the first step of a join.
pub async fn add_learner(app: Arc<App>, request: AddLearnerRequest) -> Result<BytesReply, Status> {
    let node = request.node.unwrap_or_default();
    let node = Node { node_id: node.node_id, rpc_addr: node.rpc_addr };
    let raft = &app.main_group().raft;
    let response = raft.add_learner(request.node_id, node, request.blocking).await.map_err(internal_error)?;
    Ok(BytesReply { value: to_json(&response)? })
}

/// `ChangeMembership` of v0.1: the second step of a join, and also the way to remove a member.
pub async fn change_membership(app: Arc<App>, request: ChangeMembershipRequest) -> Result<BytesReply, Status> {
    let members: BTreeSet<u64> = request.members.into_iter().collect();
    let raft = &app.main_group().raft;
    let response = raft.change_membership(members, request.retain).await.map_err(internal_error)?;
    Ok(BytesReply { value: to_json(&response)? })
}
