// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Tests of rejected requests, and of membership changes that stay incomplete when the three groups have different
//! leaders.

use std::time::Duration;

use serde_json::{Value, json};

use crate::common::{Cluster, poll_until, post_json};

const GROUPS: [&str; 3] = ["metadata_0", "offset_0", "data_0"];
const SHAPE: [(&str, &str); 2] = [("REFERENCE_SHAPE", "v0_4"), ("REFERENCE_VERSION", "0.4.11")];

fn voters(cluster: &Cluster, id: u16, group: &str) -> Value {
    cluster
        .group(id, group)
        .map(|metrics| metrics["membership_config"]["membership"]["configs"].clone())
        .unwrap_or_default()
}

/// Restarts leaders until some group has a different leader than the first group. Returns the first group's leader, the
/// other leader and the other group's name.
fn split_leaders(cluster: &Cluster) -> (u16, u16, &'static str) {
    let split = poll_until(Duration::from_secs(240), || {
        let leaders = GROUPS.map(|group| cluster.wait_for_leader(group, None));
        if let Some(at) = leaders.iter().position(|leader| *leader != leaders[0]) {
            return Some((leaders[0], leaders[at], GROUPS[at]));
        }
        cluster.kill(leaders[0]);
        for group in GROUPS {
            cluster.wait_for_leader(group, Some(leaders[0]));
        }
        cluster.start(leaders[0]);
        cluster.wait_for_voter(leaders[0]);
        None
    });
    split.expect("leaders of the groups differ")
}

#[test]
fn follower_rejects_a_write_and_names_the_leader_in_the_headers() {
    let cluster = Cluster::started(&[]);
    for (method, fields) in [("Set", &["key", "value"][..]), ("Delete", &["key"][..])] {
        let response = crate::common::call_meta_service(cluster.grpc(2), method, fields).unwrap();
        assert!(response.head.starts_with("HTTP/1.1 200"), "{}", response.head);
        assert_eq!(response.header("grpc-status"), Some("13"));
        let text = format!(
            "has%20to%20forward%20request%20to:%20Some(1),%20Some(Node%20%7B%20node_id:%201,%20rpc_addr:%20%22{}%22%20%7D)",
            cluster.address(1)
        );
        assert_eq!(response.header("grpc-message"), Some(text.as_str()));
        assert!(response.body.is_empty());
    }
}

#[test]
fn leave_stays_incomplete_when_groups_have_different_leaders() {
    let cluster = Cluster::started(&SHAPE);
    let (first, second, untouched) = split_leaders(&cluster);
    let third = 6 - first - second;
    let body = json!({"node_id": third, "force": true}).to_string();
    let (status, response) = post_json(cluster.http(first), "/api/cluster/node/leave", &body).unwrap();
    assert_eq!((status, &response["code"]), (200, &json!(100)));
    assert!(response["error"].as_str().unwrap().contains("has to forward request to: Some("), "{response}");
    let pair = json!([[first.min(second), first.max(second)]]);
    assert!(
        poll_until(Duration::from_secs(5), || (voters(&cluster, first, "metadata_0") == pair).then_some(())).is_some()
    );
    assert_eq!(voters(&cluster, first, untouched), json!([[1, 2, 3]]));
}

#[test]
fn wiped_member_cannot_rejoin_when_groups_have_different_leaders() {
    let cluster = Cluster::started(&SHAPE);
    let (first, second, _) = split_leaders(&cluster);
    let third = 6 - first - second;
    cluster.kill(third);
    std::fs::remove_dir_all(cluster.data(third)).unwrap();
    cluster.start(third);
    // The second group rejects the join, unless the first group replicates to the member before it asks to join.
    let join_failed = poll_until(Duration::from_secs(30), || {
        let exited = cluster.exit_code(third, Duration::ZERO).is_some();
        let rejected = cluster.log(third).contains("has to forward request to: Some(");
        (exited && rejected).then_some(())
    });
    assert!(join_failed.is_some(), "log: {}", cluster.log(third));
    // A member that exited before any group replicated to it is still empty, so its next join fails too.
    let status = poll_until(Duration::from_secs(10), || {
        if cluster.exit_code(third, Duration::ZERO).is_some() {
            cluster.start(third);
        }
        crate::common::get(cluster.http(third), "/api/health/ready").map(|(status, _)| status)
    });
    assert_eq!(status, Some(200), "log: {}", cluster.log(third));
}

#[test]
fn leave_is_rejected_for_a_live_member_and_for_the_last_two_voters() {
    // Long enough that one member leads all groups throughout.
    let slow_elections = [("REFERENCE_ELECTION_MIN_MS", "8000"), ("REFERENCE_ELECTION_MAX_MS", "9000")];
    let cluster = Cluster::started(&[&SHAPE[..], &slow_elections[..]].concat());
    let leave = |id: u16, force: bool| {
        let body = json!({"node_id": id, "force": force}).to_string();
        post_json(cluster.http(1), "/api/cluster/node/leave", &body).unwrap().1
    };
    let alive = leave(3, false);
    assert_eq!(alive["code"], 100);
    assert!(alive["error"].as_str().unwrap().contains("still registered (alive)"));
    cluster.kill(3);
    assert_eq!(leave(3, true)["code"], 0);
    for group in GROUPS {
        assert!(
            poll_until(Duration::from_secs(5), || (voters(&cluster, 2, group) == json!([[1, 2]])).then_some(()))
                .is_some()
        );
    }
    assert_eq!(leave(2, true)["code"], 100);
}
