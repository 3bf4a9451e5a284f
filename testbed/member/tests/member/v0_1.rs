// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Compares shape `v0_1` with recorded responses of the real placement-center v0.1.28.

use std::time::Duration;

use serde_json::{Value, json};

use crate::common::{Cluster, assert_exit_matches_recording, call, list_differences, load_recording, poll_until, post};

const SHAPE: [(&str, &str); 2] = [("REFERENCE_SHAPE", "v0_1"), ("REFERENCE_VERSION", "0.1.28")];
const RAFT: &str = "/placement.center.openraft.OpenRaftService";

fn group(cluster: &Cluster, id: u16) -> Value {
    cluster.group(id, "metadata_0").unwrap_or_default()
}

/// Waits until a member's status has the structure of the recorded state. The recordings show steady states, and a
/// leader reports a follower's heartbeat only after it has sent the first one.
fn assert_status_matches_recording(cluster: &Cluster, id: u16, state: &str) {
    let real = load_recording("v0.1.28-status.json")[state].clone();
    let mut mismatches = Vec::new();
    let settled = poll_until(Duration::from_secs(10), || {
        mismatches = list_differences(&group(cluster, id), &real);
        mismatches.is_empty().then_some(())
    });
    assert!(settled.is_some(), "{state}: {mismatches:?}");
}

/// Encodes a non-blocking `AddLearner` request for the node with this id and address.
fn encode_add_learner(id: u16, address: &str) -> Vec<u8> {
    let mut node = vec![0x0a, address.len() as u8];
    node.extend(address.as_bytes());
    node.extend([0x10, id as u8]);
    let mut message = vec![0x08, id as u8, 0x12, node.len() as u8];
    message.extend(node);
    message
}

/// Encodes a `ChangeMembership` request. `retain` keeps removed voters as learners.
fn encode_change_membership(ids: &[u8], retain: bool) -> Vec<u8> {
    let mut message: Vec<u8> = ids.iter().flat_map(|id| [0x08, *id]).collect();
    message.extend([0x10, retain.into()]);
    message
}

#[test]
fn single_member_stays_a_candidate_and_rejects_writes() {
    let cluster = Cluster::new(&SHAPE);
    cluster.start(1);
    let observed =
        poll_until(Duration::from_secs(10), || (group(&cluster, 1)["current_term"].as_u64()? > 2).then_some(()));
    assert!(observed.is_some(), "{}", group(&cluster, 1));
    assert_status_matches_recording(&cluster, 1, "alone");
    let term = group(&cluster, 1)["current_term"].as_u64();
    assert!(
        poll_until(Duration::from_secs(10), || (group(&cluster, 1)["current_term"].as_u64() > term).then_some(()))
            .is_some()
    );
    let rejected = cluster.set(1, "key", "value").unwrap();
    assert_eq!(rejected.header("grpc-status"), Some("13"));
    assert_eq!(rejected.header("grpc-message"), Some("has%20to%20forward%20request%20to:%20None,%20None"));
}

#[test]
fn members_started_simultaneously_bootstrap_one_cluster() {
    let cluster = Cluster::new(&SHAPE);
    (1..=3).for_each(|id| cluster.start(id));
    (1..=3).for_each(|id| cluster.wait_for_voter(id));
    let leader = cluster.wait_for_leader("metadata_0", None);
    assert_status_matches_recording(&cluster, leader, "leader");
    assert_status_matches_recording(&cluster, 1 + leader % 3, "follower");
    assert!(cluster.set_on_leader("key", "value"));
    (1..=3).for_each(|id| cluster.wait_for_value(id, "key", "value"));
}

#[test]
fn wiped_voter_has_no_data_until_the_next_write() {
    let cluster = Cluster::started(&SHAPE);
    assert!(cluster.set_on_leader("before", "value"));
    let leader = cluster.wait_for_leader("metadata_0", None);
    let wiped = 1 + leader % 3;
    cluster.kill(wiped);
    std::fs::remove_dir_all(cluster.data(wiped)).unwrap();
    cluster.start(wiped);
    let follows = poll_until(Duration::from_secs(10), || (group(&cluster, wiped)["state"] == "Follower").then_some(()));
    assert!(follows.is_some(), "{}", group(&cluster, wiped));
    std::thread::sleep(Duration::from_secs(1));
    assert_status_matches_recording(&cluster, wiped, "emptied_voter");
    assert_status_matches_recording(&cluster, leader, "leader_of_the_emptied");
    assert_eq!(
        (&group(&cluster, wiped)["last_log_index"], &group(&cluster, wiped)["last_applied"]),
        (&json!(0), &json!(null))
    );
    assert_eq!(cluster.get(wiped, "before").unwrap(), "");
    assert!(cluster.set_on_leader("after", "value"));
    cluster.wait_for_value(wiped, "after", "value");
    cluster.wait_for_value(wiped, "before", "value");
}

#[test]
fn new_member_joins_through_add_learner_and_change_membership() {
    let cluster = Cluster::started(&SHAPE);
    assert!(cluster.set_on_leader("before", "value"));
    let leader = cluster.wait_for_leader("metadata_0", None);
    let new = 1 + leader % 3;
    let others: Vec<u8> = (1..=3).filter(|id| *id != new as u8).collect();
    let change = format!("{RAFT}/ChangeMembership");
    assert!(post(cluster.grpc(leader), &change, &encode_change_membership(&others, false)).unwrap().ok());
    cluster.kill(new);
    std::fs::remove_dir_all(cluster.data(new)).unwrap();
    cluster.start(new);
    let outside = poll_until(Duration::from_secs(10), || (group(&cluster, new)["state"] == "Candidate").then_some(()));
    assert!(outside.is_some(), "{}", group(&cluster, new));
    assert_status_matches_recording(&cluster, new, "outside");
    let rejected = post(cluster.grpc(leader), &change, &encode_change_membership(&[1, 2, 3], true)).unwrap();
    assert!(
        rejected.header("grpc-message").unwrap().contains(&format!("Learner%20{new}%20not%20found")),
        "{rejected:?}"
    );
    let message = encode_add_learner(new, &cluster.address(new));
    assert!(post(cluster.grpc(leader), &format!("{RAFT}/AddLearner"), &message).unwrap().ok());
    cluster.wait_for_value(new, "before", "value");
    let leader = cluster.wait_for_leader("metadata_0", None);
    assert!(post(cluster.grpc(leader), &change, &encode_change_membership(&[1, 2, 3], true)).unwrap().ok());
    cluster.wait_for_voter(new);
    let follows = poll_until(Duration::from_secs(10), || (group(&cluster, new)["state"] == "Follower").then_some(()));
    assert!(follows.is_some(), "{}", group(&cluster, new));
}

#[test]
fn empty_fields_are_rejected_with_the_recorded_errors() {
    let cluster = Cluster::started(&SHAPE);
    let leader = cluster.wait_for_leader("metadata_0", None);
    for row in load_recording("v0.1.28-refusals.json").as_array().unwrap() {
        let field_text = |key: &str| row[key].as_str().unwrap();
        let fields: Vec<&str> = row["fields"].as_array().unwrap().iter().map(|field| field.as_str().unwrap()).collect();
        let rejected = call(cluster.grpc(leader), field_text("service"), field_text("method"), &fields).unwrap();
        assert_eq!(rejected.header("grpc-status"), Some(field_text("status")));
        assert_eq!(rejected.header("grpc-message"), Some(field_text("says")));
    }
}

#[test]
fn get_prefix_fails_on_internal_records() {
    let cluster = Cluster::started(&SHAPE);
    let leader = cluster.wait_for_leader("metadata_0", None);
    assert!(cluster.set(leader, "/key", "value").unwrap().ok());
    assert_eq!(
        cluster.kv(leader, "GetPrefix", &["/"]).unwrap().texts(),
        ["value"],
        "listing works while there are no internal records"
    );
    for row in load_recording("v0.1.28-own-records.json").as_array().unwrap() {
        let field_text = |key: &str| row[key].as_str().unwrap();
        let fields: Vec<&str> = row["fields"].as_array().unwrap().iter().map(|field| field.as_str().unwrap()).collect();
        let response = call(cluster.grpc(leader), field_text("service"), field_text("method"), &fields).unwrap();
        assert_eq!(response.header("grpc-status"), row["status"].as_str(), "{row}");
        assert_eq!(response.header("grpc-message"), row["says"].as_str(), "{row}");
        assert_eq!(json!(response.texts()), row["texts"], "{row}");
    }
}

#[test]
fn startup_failures_match_the_recorded_exit_codes_and_messages() {
    for row in load_recording("v0.1.28-exits.json").as_array().unwrap() {
        let when = row["when"].as_str().unwrap();
        let cluster = Cluster::new(&SHAPE);
        let mut command = cluster.command(1);
        let conf = cluster.folder().join("conf-1.toml");
        let text = std::fs::read_to_string(&conf).unwrap();
        let logs = text.find("[log]").unwrap();
        match when {
            "no_log_table" => std::fs::write(&conf, &text[..logs]).unwrap(),
            "logger_missing" => std::fs::remove_file(cluster.folder().join("config/logger.toml")).unwrap(),
            "logger_unreadable" => cluster.write_logger("appenders:\n"),
            "log_config_unnamed" => {
                std::fs::write(&conf, format!("{}[log]\nlog_path = \"./logs\"\n", &text[..logs])).unwrap()
            }
            "logs_not_writable" => command = cluster.unprivileged_command(1),
            "configuration_missing" => std::fs::remove_file(&conf).unwrap(),
            other => panic!("{other}"),
        }
        assert_exit_matches_recording(&mut command, row);
    }
}
