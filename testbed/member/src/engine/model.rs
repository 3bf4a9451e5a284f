// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The records that describe nodes, topics and shards. Bincode has no field names, so the order of the fields and of the
//! variants is the wire format of RobustMQ v0.4.11.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::tenant_listeners::TenantListeners;
use crate::records::{Kind, Record};

/// A registered member or broker.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct EngineNode {
    pub roles: Vec<String>,
    /// The MQTT, NATS and Kafka listeners. Only a broker sets any: the first two, for gRPC and MQTT.
    pub client_addresses: [String; 11],
    pub tenant_listeners: TenantListeners,
    pub id: u64,
    pub ip: String,
    pub grpc_address: String,
    pub http_address: String,
    pub engine_address: String,
    pub started_at: u64,
    pub registered_at: u64,
    pub folders: Vec<String>,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Storage {
    Memory,
    SegmentFiles,
    RocksDb,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Retention {
    pub segment_bytes: Option<u64>,
    pub records: Option<u64>,
    pub seconds: u64,
}

impl Default for Retention {
    fn default() -> Self {
        Self { segment_bytes: Some(1 << 30), records: None, seconds: 7 * 24 * 3600 }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Topic {
    pub id: String,
    pub tenant: String,
    pub name: String,
    pub storage: Storage,
    /// The protocol that created the topic; 0 is the server itself.
    pub source: u32,
    pub partitions: u32,
    pub replicas: u32,
    pub shards: BTreeMap<u32, String>,
    pub retention: Retention,
    pub is_deleted: bool,
    pub created_at: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ShardConfig {
    pub replicas: u32,
    pub storage: Storage,
    pub retention: Retention,
    pub min_in_sync: u32,
    pub is_system: bool,
}

/// A shard. Here every shard has exactly one segment, number 0.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Shard {
    pub uid: String,
    pub name: String,
    pub topic: String,
    /// The first, the active and the last segment.
    pub segments: [u32; 3],
    /// 0 is running.
    pub status: u32,
    pub config: ShardConfig,
    pub description: String,
    pub created_at: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replica {
    pub position: u64,
    pub node: u64,
    pub folder: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SegmentStatus {
    #[default]
    Writable,
    Sealing,
    Sealed,
    ToDelete,
    Deleting,
    Unavailable,
}

/// The placement of a shard's messages: its replicas, leader and status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Segment {
    pub shard: String,
    pub number: u32,
    pub replicas: Vec<Replica>,
    pub in_sync: Vec<u64>,
    pub last_in_sync: Vec<u64>,
    pub leader_epoch: u32,
    pub leader: u64,
    pub epoch: u32,
    pub leader_node_epoch: u64,
    pub status: SegmentStatus,
}

impl EngineNode {
    /// Reports whether the node can get new replicas. A node without the role still serves the replicas that it has.
    pub fn has_engine_role(&self) -> bool {
        self.roles.iter().any(|role| role == "engine")
    }
}

impl Segment {
    pub fn has_replica(&self, node: u64) -> bool {
        self.replicas.iter().any(|replica| replica.node == node)
    }
}

impl Record for EngineNode {
    const KIND: Kind = Kind::NODE;
    const SKIPS_UNREADABLE: bool = true;

    fn name(&self) -> String {
        self.id.to_string()
    }
}

impl Record for Topic {
    const KIND: Kind = Kind::TOPIC;

    fn name(&self) -> String {
        format!("{}/{}", self.tenant, self.name)
    }
}

impl Record for Shard {
    const KIND: Kind = Kind::SHARD;

    fn name(&self) -> String {
        self.name.clone()
    }
}

impl Record for Segment {
    const KIND: Kind = Kind::SEGMENT;

    fn name(&self) -> String {
        self.shard.clone()
    }
}
