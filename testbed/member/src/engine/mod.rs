// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The storage engine of shape `v0_4`. Raft stores where a shard is placed; only its replicas store its messages.

pub mod calls;
pub mod controller;
pub mod model;
mod placement;
pub mod replica;
mod store;
pub mod tenant_listeners;
pub mod topics;

use std::collections::HashMap;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use crate::faults::Faults;
use crate::settings::Settings;
use store::MessageStore;

/// The engine's state on one member.
pub struct Engine {
    /// The broker's failed writes to any node's shards.
    pub failed_writes: AtomicU64,
    pub failed_reads: AtomicU64,
    /// The retention that `UpdateCache` has given to shards, by shard.
    pub retention_seconds: Mutex<HashMap<String, u64>>,
    pub messages: MessageStore,
    /// The last fetch of each follower, by shard and node id, for the shards that this member leads.
    fetches: Mutex<HashMap<(String, u64), Instant>>,
    /// The last heartbeat of each node. The lock also serialises all changes of the placement.
    heartbeats: tokio::sync::Mutex<HashMap<u64, Instant>>,
}

impl Engine {
    /// Creates no file until the first message arrives.
    pub fn new(settings: &Settings, faults: Arc<Faults>) -> Self {
        let path = settings.data.join(format!("storage/messages/node-{}.redb", settings.id));
        Self {
            failed_writes: AtomicU64::new(0),
            failed_reads: AtomicU64::new(0),
            messages: MessageStore::new(path, faults),
            retention_seconds: Mutex::default(),
            fetches: Mutex::default(),
            heartbeats: Default::default(),
        }
    }
}
