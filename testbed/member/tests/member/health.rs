// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Tests of every failure reason of the readiness and liveness endpoints, and of the faults that cause them.

use std::time::Duration;

use crate::common::{Cluster, get, poll_until};

const READY: (u16, &str) = (200, "");

#[test]
fn health_response_bodies_match_the_contract() {
    let cluster = Cluster::new(&[]);
    cluster.start(1);
    cluster.wait_for_health(1, "ready", READY);
    let (_, ready) = get(cluster.http(1), "/health/ready").unwrap();
    assert_eq!(ready["status"], "ready");
    assert_eq!(ready["checks"], serde_json::json!(["raft_ok", "cluster_ok", "storage_ok"]));
    assert!(ready["timestamp"].as_str().unwrap().ends_with('Z'));
    let (status, alive) = get(cluster.http(1), "/health/alive").unwrap();
    assert_eq!((status, &alive["status"]), (200, &"alive".into()));
    assert!(alive["uptime"].is_u64() && alive["timestamp"].is_string());
}

#[test]
fn each_fault_reports_its_reason_until_it_is_cleared() {
    let cluster = Cluster::started(&[]);
    for (fault, endpoint, status, reason) in [
        ("never_ready", "ready", 503, "raft_not_ready"),
        ("no_leader", "ready", 503, "raft_not_ready"),
        ("peers_lost", "ready", 503, "cluster_disconnected"),
        ("disk_full", "ready", 503, "storage_error"),
        ("read_only", "ready", 503, "storage_error"),
        ("unresponsive", "alive", 500, "process_unresponsive"),
        ("threads_dead", "alive", 500, "critical_threads_dead"),
    ] {
        cluster.wait_for_health(3, "ready", READY);
        assert!(cluster.fault(3, &[fault]).status.success(), "{fault}");
        cluster.wait_for_health(3, endpoint, (status, reason));
        assert!(cluster.fault(3, &["clear", fault]).status.success(), "{fault}");
        cluster.wait_for_health(3, endpoint, READY);
    }
    assert!(!cluster.fault(3, &["unheard_of"]).status.success());
}

#[test]
fn a_member_whose_peers_are_dead_is_disconnected() {
    let cluster = Cluster::started(&[]);
    cluster.wait_for_health(1, "ready", READY);
    cluster.kill(2);
    cluster.wait_for_health(1, "ready", READY);
    cluster.kill(3);
    cluster.wait_for_health(1, "ready", (503, "cluster_disconnected"));
}

#[test]
fn a_full_disk_stops_writes_but_not_the_process() {
    let cluster = Cluster::started(&[]);
    assert!(cluster.fault(1, &["disk_full", "--seconds", "6"]).status.success());
    cluster.wait_for_health(1, "ready", (503, "storage_error"));
    let rejected = cluster.set(1, "key", "value").unwrap();
    assert_eq!(rejected.header("grpc-status"), Some("13"));
    assert_eq!(cluster.health(1, "alive"), (200, String::new()));
    cluster.wait_for_health(1, "ready", READY);
    assert!(poll_until(Duration::from_secs(15), || cluster.set_on_leader("key", "value").then_some(())).is_some());
    cluster.wait_for_value(1, "key", "value");
}

#[test]
fn deadlock_fault_keeps_ports_open_but_sends_no_response() {
    let cluster = Cluster::started(&[]);
    cluster.fault(3, &["deadlock"]);
    assert!(std::net::TcpStream::connect(("127.0.0.1", cluster.grpc(3))).is_ok());
    assert!(get(cluster.http(3), "/health/alive").is_none());
    assert!(cluster.status(3).is_none());
    assert!(cluster.set(1, "others", "go on").unwrap().ok());
    cluster.fault(3, &["clear", "all"]);
    cluster.wait_for_value(3, "others", "go on");
}

#[test]
fn no_leader_fault_makes_the_leader_step_down() {
    let cluster = Cluster::started(&[]);
    cluster.fault(1, &["no_leader"]);
    cluster.wait_for_health(1, "ready", (503, "raft_not_ready"));
    let stepped_down = poll_until(Duration::from_secs(5), || {
        let group = cluster.group(1, "metadata_0")?;
        (group["current_leader"].is_null() && group["state"] == "Candidate").then_some(())
    });
    assert!(stepped_down.is_some(), "{:?}", cluster.group(1, "metadata_0"));
    assert_ne!(cluster.wait_for_leader("metadata_0", None), 1);
}

#[test]
fn startup_faults_delay_or_prevent_startup() {
    let cluster = Cluster::new(&[]);
    cluster.start_with(1, &[("REFERENCE_FAULT", "exit_at_start")]);
    assert_eq!(cluster.exit_code(1, Duration::from_secs(5)), Some(1));
    cluster.start_with(1, &[("REFERENCE_FAULT", "slow_start=3")]);
    std::thread::sleep(Duration::from_secs(2));
    assert!(get(cluster.http(1), "/health/alive").is_none());
    cluster.wait_for_health(1, "ready", READY);
    cluster.fault(1, &["crash"]);
    assert_eq!(cluster.exit_code(1, Duration::from_secs(5)), Some(134));
}

#[test]
fn slow_catch_up_fault_keeps_a_member_a_lagging_learner() {
    let cluster = Cluster::new(&[]);
    cluster.start(1);
    cluster.wait_for_voter(1);
    for number in 0..30 {
        assert!(cluster.set(1, &format!("key-{number}"), "value").unwrap().ok());
    }
    cluster.start_with(2, &[("REFERENCE_FAULT", "slow_catch_up=300")]);
    let learner = poll_until(Duration::from_secs(20), || {
        let group = cluster.group(2, "metadata_0")?;
        (group["state"] == "Learner" && group["last_log_index"].as_u64()? > 5).then_some(group)
    });
    assert!(learner.expect("a learner")["last_log_index"].as_u64() < Some(30));
    cluster.fault(2, &["clear", "slow_catch_up"]);
    cluster.wait_for_voter(2);
    cluster.wait_for_value(2, "key-29", "value");
}
