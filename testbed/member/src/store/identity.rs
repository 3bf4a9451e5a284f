// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! `raft/metadata`: the term and vote of every group. In shape `contract` the file also records the member's id.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};

use super::disk::{retry_until_written, write_durably};
use crate::faults::Faults;
use crate::types::Vote;

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Content {
    /// Set only if other members must not start on this data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    node_id: Option<u64>,
    cluster_id: String,
    groups: BTreeMap<String, GroupState>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct GroupState {
    term: u64,
    vote: Vote,
}

/// An in-memory copy of `raft/metadata`. A change takes effect only after it is on disk.
#[derive(Clone)]
pub struct Identity {
    path: PathBuf,
    content: Arc<Mutex<Content>>,
    faults: Arc<Faults>,
}

impl Identity {
    /// Reads the file, or creates it at the first start. If `owner` is set, fails on another member's data.
    pub fn open(path: &Path, owner: Option<u64>, cluster_id: &str, faults: Arc<Faults>) -> Result<Self, String> {
        let format_error = |e: &dyn std::fmt::Display| format!("{}: {e}", path.display());
        let fresh = Content { node_id: owner, cluster_id: cluster_id.into(), groups: BTreeMap::new() };
        let content = match std::fs::read(path) {
            Ok(bytes) => serde_json::from_slice::<Content>(&bytes).map_err(|e| format_error(&e))?,
            Err(e) if e.kind() == std::io::ErrorKind::NotFound => {
                let bytes = serde_json::to_vec_pretty(&fresh).map_err(|e| format_error(&e))?;
                write_durably(path, &bytes, &faults).map_err(|e| format_error(&e))?;
                fresh
            }
            Err(e) => return Err(format_error(&e)),
        };
        if let (Some(found), Some(own)) = (content.node_id, owner)
            && found != own
        {
            return Err(format!("{} belongs to node {found}, this is node {own}", path.display()));
        }
        Ok(Self { path: path.into(), content: Arc::new(Mutex::new(content)), faults })
    }

    /// Returns the last vote of a group, or `None` if the group has not voted.
    pub fn vote(&self, group: &str) -> Option<Vote> {
        self.content.lock().unwrap().groups.get(group).map(|state| state.vote)
    }

    /// Stores a vote and retries until the write succeeds.
    pub async fn save_vote(&self, group: &str, vote: Vote) {
        let (this, group) = (self.clone(), group.to_string());
        retry_until_written(&self.path, move || this.try_save(&group, vote)).await;
    }

    fn try_save(&self, group: &str, vote: Vote) -> std::io::Result<()> {
        // Keep the lock during the write, because all groups share the file and its temporary name.
        let mut content = self.content.lock().unwrap();
        let mut next = content.clone();
        next.groups.insert(group.into(), GroupState { term: vote.leader_id.term, vote });
        let bytes = serde_json::to_vec_pretty(&next)?;
        write_durably(&self.path, &bytes, &self.faults)?;
        *content = next;
        Ok(())
    }
}
