// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The protobuf messages of the gRPC port. They are not generated, and use RobustMQ's field numbers.

/// Paths of RobustMQ's services since v0.3.9.
pub const META_SERVICE: &str = "/meta.service.common.MetaServiceService";
pub const SHARD_SERVICE: &str = "/meta.service.journal.EngineService";
pub const MQTT_SERVICE: &str = "/meta.service.mqtt.MqttService";
pub const NATS_SERVICE: &str = "/meta.service.nats.NatsService";
pub const MQ9_SERVICE: &str = "/meta.service.mq9.Mq9Service";
/// Paths of the services of placement-center (v0.1).
pub const CENTER_SERVICE: &str = "/placement.center.inner.PlacementCenterService";
pub const CENTER_KV: &str = "/placement.center.kv.KvService";
pub const CENTER_MQTT: &str = "/placement.center.mqtt.MqttService";
pub const CENTER_RAFT: &str = "/placement.center.openraft.OpenRaftService";
/// The service for calls between reference members. RobustMQ does not implement it.
pub const PEER_SERVICE: &str = "/reference.member.Peer";

/// A request or reply without fields.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Empty {}

/// Response of `ClusterStatus`: raft metrics as JSON.
#[derive(Clone, PartialEq, prost::Message)]
pub struct StatusReply {
    #[prost(string, tag = "1")]
    pub content: String,
}

/// Request of `Set`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SetRequest {
    #[prost(string, tag = "1")]
    pub key: String,
    #[prost(string, tag = "2")]
    pub value: String,
}

/// Request of v0.1's `CreateUser`. The content is JSON.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CreateUserRequest {
    #[prost(string, tag = "1")]
    pub cluster_name: String,
    #[prost(string, tag = "2")]
    pub user_name: String,
    #[prost(string, tag = "3")]
    pub content: String,
}

/// Request of `Get`, `Delete` and `Exists`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct KeyRequest {
    #[prost(string, tag = "1")]
    pub key: String,
}

/// Response of `Get`. The value of a missing key is an empty string.
#[derive(Clone, PartialEq, prost::Message)]
pub struct GetReply {
    #[prost(string, tag = "1")]
    pub value: String,
}

/// Request of `GetPrefix`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct PrefixRequest {
    #[prost(string, tag = "1")]
    pub prefix: String,
}

/// Response of `GetPrefix`: the values without their keys.
#[derive(Clone, PartialEq, prost::Message)]
pub struct PrefixReply {
    #[prost(string, repeated, tag = "1")]
    pub values: Vec<String>,
}

/// Response of `Exists`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ExistsReply {
    #[prost(bool, tag = "1")]
    pub flag: bool,
}

/// Request of `JoinCluster`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct JoinRequest {
    #[prost(uint64, tag = "1")]
    pub node_id: u64,
    #[prost(string, tag = "2")]
    pub rpc_addr: String,
}

/// Request of `LeaveCluster`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct LeaveRequest {
    #[prost(uint64, tag = "1")]
    pub node_id: u64,
}

/// The node in v0.1's `AddLearner` request.
#[derive(Clone, PartialEq, prost::Message)]
pub struct NodeField {
    #[prost(string, tag = "1")]
    pub rpc_addr: String,
    #[prost(uint64, tag = "2")]
    pub node_id: u64,
}

/// Request of v0.1's `AddLearner`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct AddLearnerRequest {
    #[prost(uint64, tag = "1")]
    pub node_id: u64,
    #[prost(message, optional, tag = "2")]
    pub node: Option<NodeField>,
    #[prost(bool, tag = "3")]
    pub blocking: bool,
}

/// Request of v0.1's `ChangeMembership`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ChangeMembershipRequest {
    #[prost(uint64, repeated, tag = "1")]
    pub members: Vec<u64>,
    #[prost(bool, tag = "2")]
    pub retain: bool,
}

/// A message whose only field is bytes: a raft response as JSON, or one bincode record.
#[derive(Clone, PartialEq, prost::Message)]
pub struct BytesReply {
    #[prost(bytes = "vec", tag = "1")]
    pub value: Vec<u8>,
}

/// Request between members to check for the default tenant, or to create it.
#[derive(Clone, PartialEq, prost::Message)]
pub struct TenantRequest {
    #[prost(bool, tag = "1")]
    pub create: bool,
}

/// A raft message between members: the target group, and the openraft request as JSON.
#[derive(Clone, PartialEq, prost::Message)]
pub struct PeerRequest {
    #[prost(string, tag = "1")]
    pub group: String,
    #[prost(bytes = "vec", tag = "2")]
    pub value: Vec<u8>,
}

/// A list of bincode records.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RecordList {
    #[prost(bytes = "vec", repeated, tag = "1")]
    pub records: Vec<Vec<u8>>,
}

/// Request of `ListShard` and `ListSegment`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ListShardsRequest {
    #[prost(string, tag = "3")]
    pub shard: String,
    #[prost(int32, tag = "4")]
    pub segment: i32,
}

/// Request of `CreateShard`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CreateShardRequest {
    #[prost(string, tag = "1")]
    pub shard: String,
    #[prost(bytes = "vec", tag = "2")]
    pub config: Vec<u8>,
    #[prost(string, tag = "3")]
    pub description: String,
    #[prost(string, tag = "4")]
    pub topic: String,
}

/// Response of `CreateShard`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CreateShardReply {
    #[prost(uint32, tag = "1")]
    pub segment: u32,
    #[prost(uint64, repeated, tag = "2")]
    pub replicas: Vec<u64>,
}

/// Response of `RegisterNode`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RegisterReply {
    #[prost(uint64, tag = "1")]
    pub node_epoch: u64,
}

/// Request of `UnRegisterNode`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct UnregisterRequest {
    #[prost(uint64, tag = "3")]
    pub node_id: u64,
}

/// Request of `QueryReplicaLeo`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct LeoRequest {
    #[prost(string, tag = "1")]
    pub shard: String,
    #[prost(uint32, tag = "2")]
    pub segment: u32,
}

/// Response of `QueryReplicaLeo`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct LeoReply {
    #[prost(uint64, tag = "1")]
    pub end_offset: u64,
    #[prost(uint32, tag = "2")]
    pub leader_epoch: u32,
    #[prost(uint64, tag = "3")]
    pub start_offset: u64,
    #[prost(bool, tag = "4")]
    pub available: bool,
}

/// A request that names a record within a tenant or a client id.
#[derive(Clone, PartialEq, prost::Message)]
pub struct NamedRecord {
    #[prost(string, tag = "1")]
    pub scope: String,
    #[prost(string, tag = "2")]
    pub name: String,
    #[prost(bytes = "vec", tag = "3")]
    pub record: Vec<u8>,
}

/// A record and its scope: the tenant, or the client id of a session.
#[derive(Clone, PartialEq, prost::Message)]
pub struct TenantRecord {
    #[prost(string, tag = "1")]
    pub scope: String,
    #[prost(bytes = "vec", tag = "2")]
    pub record: Vec<u8>,
}

/// Request of `CreateSession`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CreateSessionsRequest {
    #[prost(message, repeated, tag = "1")]
    pub sessions: Vec<TenantRecord>,
}

/// A committed offset.
#[derive(Clone, PartialEq, prost::Message)]
pub struct StoredOffset {
    #[prost(string, tag = "2")]
    pub shard: String,
    #[prost(uint64, tag = "3")]
    pub offset: u64,
    #[prost(string, tag = "4")]
    pub topic: String,
    #[prost(uint32, tag = "5")]
    pub partition: u32,
    /// Only in a write: the offset that must be stored.
    #[prost(uint64, optional, tag = "6")]
    pub expected: Option<u64>,
}

/// The offsets that one consumer group commits.
#[derive(Clone, PartialEq, prost::Message)]
pub struct GroupOffsets {
    #[prost(string, tag = "1")]
    pub group: String,
    #[prost(message, repeated, tag = "2")]
    pub offsets: Vec<StoredOffset>,
    #[prost(string, tag = "3")]
    pub tenant: String,
}

/// Request of `SaveOffsetData`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SaveOffsetsRequest {
    #[prost(message, repeated, tag = "2")]
    pub groups: Vec<GroupOffsets>,
}

/// Request of `GetOffsetData`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct OffsetsRequest {
    #[prost(string, tag = "1")]
    pub tenant: String,
    #[prost(string, tag = "2")]
    pub group: String,
}

/// Response of `GetOffsetData`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct OffsetList {
    #[prost(message, repeated, tag = "1")]
    pub offsets: Vec<StoredOffset>,
}

/// On the engine port: request of `Read`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ReadRequest {
    #[prost(string, tag = "1")]
    pub shard: String,
    #[prost(uint64, tag = "4")]
    pub offset: u64,
}

/// On the engine port: request of `Write`, and response of `Read`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ShardMessages {
    #[prost(string, tag = "1")]
    pub shard: String,
    #[prost(string, repeated, tag = "2")]
    pub messages: Vec<String>,
    #[prost(bool, tag = "3")]
    pub is_forwarded: bool,
}

/// On the engine port: a follower asks a leader for its shards.
#[derive(Clone, PartialEq, prost::Message)]
pub struct FetchRequest {
    #[prost(uint64, tag = "1")]
    pub follower: u64,
    #[prost(string, repeated, tag = "2")]
    pub shards: Vec<String>,
}

/// Response of `Fetch`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct FetchedShards {
    #[prost(message, repeated, tag = "1")]
    pub shards: Vec<ShardMessages>,
}
