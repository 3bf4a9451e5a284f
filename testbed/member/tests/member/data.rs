// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Tests of the data directory, and of how a lagging member catches up.

use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};

use crate::common::{Cluster, poll_until};

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
}

#[test]
fn data_directory_has_the_contract_layout() {
    let cluster = Cluster::started(&[]);
    let data = cluster.data(2);
    for folder in ["raft/logs", "raft/snapshots", "storage/kv"] {
        assert!(data.join(folder).is_dir(), "{folder}");
    }
    let metadata: Value = serde_json::from_str(&read(&data.join("raft/metadata"))).unwrap();
    assert_eq!((&metadata["node_id"], &metadata["cluster_id"]), (&json!(2), &json!("test")));
    let vote = json!({"leader_id": {"term": 1, "node_id": 1}, "committed": true});
    assert_eq!(metadata["groups"]["metadata_0"], json!({"term": 1, "vote": vote}));
    assert!(read(&data.join("config/cluster.conf")).contains("cluster_name = \"test\""));
    assert!(read(&data.join("config/node.conf")).contains("node_id = 2"));
}

#[test]
fn member_exits_on_another_members_data() {
    let cluster = Cluster::new(&[]);
    cluster.start(1);
    cluster.wait_for_voter(1);
    cluster.kill(1);
    std::fs::rename(cluster.data(1), cluster.data(2)).unwrap();
    cluster.start(2);
    assert_eq!(cluster.exit_code(2, Duration::from_secs(5)), Some(1));
    assert!(cluster.log(2).contains("belongs to node 1, this is node 2"), "{}", cluster.log(2));
}

/// As in the real v0.4.11 and v0.1.28, the member takes its id from the configuration, not from the data.
#[test]
fn v0_1_and_v0_4_start_on_a_copy_of_another_members_data() {
    let slow_elections = [("REFERENCE_ELECTION_MIN_MS", "8000"), ("REFERENCE_ELECTION_MAX_MS", "9000")];
    for shape in ["v0_1", "v0_4"] {
        let cluster = Cluster::started(&[&slow_elections[..], &[("REFERENCE_SHAPE", shape)]].concat());
        let leader = cluster.wait_for_leader("metadata_0", None);
        let (source, other) = (1 + leader % 3, 1 + (leader + 1) % 3);
        let term = || cluster.group(leader, "metadata_0").unwrap()["current_term"].clone();
        assert!(cluster.set(leader, "before", "value").unwrap().ok());
        cluster.wait_for_value(source, "before", "value");
        let before = term();
        for copied in [source, leader] {
            cluster.kill(other);
            cluster.kill(copied);
            cluster.copy_data(copied, other);
            cluster.start(copied);
            cluster.start(other);
            cluster.wait_for_voter(other);
            let group = cluster.group(other, "metadata_0").unwrap();
            assert_eq!((&group["id"], &group["state"]), (&json!(other), &json!("Follower")), "{shape}: {group}");
            assert_eq!((&group["current_term"], &term()), (&before, &before), "{shape}: {group}");
            cluster.wait_for_value(other, "before", "value");
        }
        assert!(cluster.set(leader, "after", "value").unwrap().ok());
        cluster.wait_for_value(other, "after", "value");
    }
}

#[test]
fn lagging_member_catches_up_from_a_snapshot() {
    let cluster = Cluster::started(&[("REFERENCE_SNAPSHOT_EVERY", "20")]);
    cluster.kill(3);
    for number in 0..100 {
        assert!(cluster.set(1, &format!("key-{number}"), "value").unwrap().ok());
    }
    let purged = poll_until(Duration::from_secs(10), || cluster.group(1, "metadata_0")?["purged"]["index"].as_u64());
    assert!(purged > Some(20), "purged up to {purged:?}");
    cluster.start(3);
    cluster.wait_for_value(3, "key-0", "value");
    cluster.wait_for_value(3, "key-99", "value");
    assert!(cluster.data(3).join("raft/snapshots/metadata_0.snap").is_file());
    assert!(cluster.group(3, "metadata_0").unwrap()["snapshot"]["index"].as_u64() > Some(20));
}

#[test]
fn a_follower_without_its_volume_joins_again_and_has_all_data() {
    let cluster = Cluster::started(&[]);
    assert!(cluster.set(1, "key", "value").unwrap().ok());
    cluster.kill(3);
    std::fs::remove_dir_all(cluster.data(3)).unwrap();
    cluster.start(3);
    cluster.wait_for_voter(3);
    cluster.wait_for_value(3, "key", "value");
}
