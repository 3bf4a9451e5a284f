// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Adds and removes members, one group at a time, on the member that received the request. If a group rejects the
//! change, the earlier groups are not rolled back.

use crate::app::{App, Group};
use crate::types::Node;

/// Adds a member to every group: first as a learner, then, once it has caught up, as a voter.
pub async fn join(app: &App, id: u64, rpc_addr: &str) -> Result<(), String> {
    // The joining member is alive, so count it as registered from now on.
    app.reach.record_response(id);
    for group in &app.groups {
        let node = Node { node_id: id, rpc_addr: rpc_addr.into() };
        let format_error = |step: &str, e: &dyn std::fmt::Display| format!("[{}] {step} of node {id}: {e}", group.name);
        group.raft.add_learner(id, node, true).await.map_err(|e| format_error("add_learner", &e))?;
        let mut members = voters(group);
        if !members.contains(&id) {
            members.push(id);
        }
        group.raft.change_membership(members, true).await.map_err(|e| format_error("change_membership", &e))?;
    }
    tracing::info!(id, rpc_addr, "node joined");
    Ok(())
}

/// Removes a member from every group, unless some group would be left with a single voter.
pub async fn leave(app: &App, id: u64) -> Result<(), String> {
    let voting_groups: Vec<&Group> = app.groups.iter().filter(|group| voters(group).contains(&id)).collect();
    if let Some(group) = voting_groups.iter().find(|group| voters(group).len() <= 2) {
        let count = voters(group).len();
        return Err(format!("[{}] node {id} stays: removing one of {count} voters would break the quorum", group.name));
    }
    for group in voting_groups {
        let others: Vec<u64> = voters(group).into_iter().filter(|voter| *voter != id).collect();
        let format_error =
            |e: &dyn std::fmt::Display| format!("[{}] change_membership without node {id}: {e}", group.name);
        group.raft.change_membership(others, false).await.map_err(|e| format_error(&e))?;
    }
    tracing::info!(id, "node left");
    Ok(())
}

fn voters(group: &Group) -> Vec<u64> {
    group.raft.metrics().borrow().membership_config.membership().voter_ids().collect()
}
