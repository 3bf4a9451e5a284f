// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Shape `v0_4` as a storage node: where shards are placed, and when their messages are lost.

use std::time::Duration;

use crate::common::{Cluster, call, poll_until, post};

const SHAPE: [(&str, &str); 4] = [
    ("REFERENCE_SHAPE", "v0_4"),
    ("REFERENCE_VERSION", "0.4.11"),
    ("REFERENCE_ELECTION_MIN_MS", "8000"),
    ("REFERENCE_ELECTION_MAX_MS", "9000"),
];
const SHARDS: &str = "/meta.service.journal.EngineService";
const UNAVAILABLE: u32 = 5;

/// Shard, number, replicas (position, node, folder), in sync, last in sync, leader's epoch, leader, two epochs, status.
type Fields = (String, u32, Vec<(u64, u64, String)>, Vec<u64>, Vec<u64>, u32, u64, u32, u64, u32);

#[derive(Debug)]
pub struct Placement {
    pub shard: String,
    replicas: Vec<u64>,
    in_sync: Vec<u64>,
    pub leader: u64,
    status: u32,
}

/// Returns the placement of all shards from member 1, which is the raft leader in all these tests.
pub fn placements(cluster: &Cluster) -> Vec<Placement> {
    let segment_minus_one = [&[4 << 3][..], &[0xff; 9], &[1]].concat();
    let response = post(cluster.grpc(1), &format!("{SHARDS}/ListSegment"), &segment_minus_one).unwrap();
    let decode = |record: &[u8]| {
        let (shard, _, replicas, in_sync, _, _, leader, _, _, status): Fields = bincode::deserialize(record).unwrap();
        Placement { shard, replicas: replicas.iter().map(|replica| replica.1).collect(), in_sync, leader, status }
    };
    response.records().into_iter().map(decode).collect()
}

pub fn wait_for(cluster: &Cluster, is_done: impl Fn() -> bool) {
    let done = poll_until(Duration::from_secs(40), || is_done().then_some(()));
    assert!(done.is_some(), "{:#?}\n{}", placements(cluster), cluster.log(1));
}

pub fn placement(cluster: &Cluster, shard: &str) -> Placement {
    placements(cluster).into_iter().find(|entry| entry.shard == shard).unwrap()
}

pub fn start(tables: &str) -> Cluster {
    let mut cluster = Cluster::new(&SHAPE);
    cluster.tables = tables.into();
    let cluster = cluster.start_all();
    wait_for(&cluster, || (1..=3).all(|id| cluster.log(id).contains("registered as an engine node")));
    cluster
}

pub fn create(cluster: &Cluster, shard: &str, replicas: u32) -> bool {
    let config = bincode::serialize(&(replicas, 2u32, None::<u64>, None::<u64>, 60u64, 1u32, false)).unwrap();
    let fields = [shard, std::str::from_utf8(&config).unwrap(), "", shard];
    call(cluster.grpc(1), &SHARDS[1..], "CreateShard", &fields).unwrap().ok()
}

pub fn write(cluster: &Cluster, id: u16, shard: &str) {
    let write = || call(cluster.engine(id), "reference.member.Engine", "Write", &[shard, "message"]);
    wait_for(cluster, || write().is_some_and(|response| response.ok()));
}

/// Returns the member's own end offset; `None` where it has no copy or does not answer.
pub fn end_offset(cluster: &Cluster, id: u16, shard: &str) -> Option<u8> {
    match call(cluster.grpc(id), "broker.BrokerService", "QueryReplicaLeo", &[shard])?.message() {
        [0x08, offset, .., 0x20, 1] => Some(*offset),
        [.., 0x20, 1] => Some(0),
        _ => None,
    }
}

#[test]
fn shards_go_to_the_least_loaded_member_and_only_its_own_volume_has_the_messages() {
    let cluster = start("[runtime]\n");
    let system = placements(&cluster);
    assert!(system.len() == 7 && system.iter().all(|entry| entry.replicas == [1]), "{system:#?}");
    assert!(create(&cluster, "a", 1) && create(&cluster, "b", 1) && !create(&cluster, "too-many", 4));
    assert_eq!([placement(&cluster, "a").leader, placement(&cluster, "b").leader], [2, 3]);
    write(&cluster, 1, "a");
    assert_eq!([1, 2, 3].map(|id| end_offset(&cluster, id, "a")), [None, Some(1), None]);

    cluster.kill(2);
    cluster.start(2);
    wait_for(&cluster, || end_offset(&cluster, 2, "a") == Some(1));
    cluster.kill(2);
    cluster.kill(3);
    cluster.copy_data(3, 2);
    cluster.start(2);
    wait_for(&cluster, || end_offset(&cluster, 2, "a") == Some(0));
}

#[test]
fn without_the_runtime_table_system_topics_have_three_partitions_and_two_replicas() {
    let cluster = start("");
    assert_eq!(placements(&cluster).len(), 21);
    wait_for(&cluster, || placements(&cluster).iter().all(|entry| entry.leader == 1 && entry.in_sync.len() == 2));
}

#[test]
fn a_follower_truncates_to_a_leader_that_returns_without_its_messages() {
    let cluster = start("[runtime]\n");
    assert!(create(&cluster, "a", 2));
    assert_eq!(placement(&cluster, "a").replicas, [2, 3]);
    write(&cluster, 2, "a");
    wait_for(&cluster, || end_offset(&cluster, 3, "a") == Some(1));
    cluster.kill(2);
    std::fs::remove_dir_all(cluster.data(2).join("_rocksdb/storage/messages")).unwrap();
    cluster.start(2);
    wait_for(&cluster, || end_offset(&cluster, 3, "a") == Some(0));
}

#[test]
fn after_the_heartbeat_timeout_an_in_sync_follower_leads_and_a_single_copy_is_unavailable() {
    let cluster = start("[runtime]\n[meta_runtime]\nheartbeat_timeout_ms = 8000\n");
    assert!(create(&cluster, "single", 1) && create(&cluster, "other", 1) && create(&cluster, "double", 2));
    write(&cluster, 2, "double");
    wait_for(&cluster, || end_offset(&cluster, 3, "double") == Some(1));
    cluster.kill(2);
    wait_for(&cluster, || placement(&cluster, "double").leader == 3);
    assert_eq!(placement(&cluster, "single").status, UNAVAILABLE);

    std::fs::remove_dir_all(cluster.data(2).join("_rocksdb/storage/messages")).unwrap();
    cluster.start(2);
    wait_for(&cluster, || placement(&cluster, "double").in_sync.len() == 2);
    wait_for(&cluster, || end_offset(&cluster, 2, "double") == Some(1) && placement(&cluster, "single").status == 0);
}

#[test]
fn unregistering_a_node_moves_its_replicas_but_copies_no_messages() {
    let cluster = start("[runtime]\n");
    assert!(create(&cluster, "single", 1) && create(&cluster, "other", 1) && create(&cluster, "double", 2));
    write(&cluster, 2, "single");
    write(&cluster, 2, "double");
    wait_for(&cluster, || end_offset(&cluster, 3, "double") == Some(1));
    cluster.kill(2);
    let path = "/meta.service.common.MetaServiceService/UnRegisterNode";
    assert!(post(cluster.grpc(1), path, &[3 << 3, 2]).unwrap().ok());

    let (single, double) = (placement(&cluster, "single"), placement(&cluster, "double"));
    assert_eq!((single.replicas, single.status), (vec![3], UNAVAILABLE));
    assert_eq!((double.replicas, double.leader), (vec![3, 1], 3));
    wait_for(&cluster, || end_offset(&cluster, 1, "double") == Some(1));
    assert_eq!(end_offset(&cluster, 3, "single"), Some(0));
}
