// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Tests of a member's data after it installs a snapshot. The result depends on the shape, and raft metrics do not show
//! it.

use std::time::Duration;

use crate::common::{Cluster, poll_until};

/// Takes a snapshot every 20 entries and keeps only 20 entries in the log.
const FREQUENT_SNAPSHOTS: [(&str, &str); 2] = [("REFERENCE_SNAPSHOT_EVERY", "20"), ("REFERENCE_LOG_KEPT", "20")];
const V0_4: [(&str, &str); 2] = [("REFERENCE_SHAPE", "v0_4"), ("REFERENCE_VERSION", "0.4.11")];
/// Election timeouts that are long enough to prevent a leader change during a test.
const SLOW_ELECTIONS: [(&str, &str); 2] =
    [("REFERENCE_ELECTION_MIN_MS", "8000"), ("REFERENCE_ELECTION_MAX_MS", "9000")];

/// Seven system shards and their segments.
const ENGINE_RECORDS: usize = 14;

fn write_keys(cluster: &Cluster, from: u32, to: u32) {
    for number in from..to {
        assert!(cluster.set_on_leader(&format!("key/{number:03}"), &format!("value-{number:03}")), "{number}");
    }
}

/// Waits until a member has the same applied index as the leader. Metrics cannot show whether its data is the same.
fn wait_for_catch_up(cluster: &Cluster, id: u16) {
    let applied = |id: u16| cluster.group(id, "metadata_0")?["last_applied"]["index"].as_u64();
    let leader = cluster.wait_for_leader("metadata_0", None);
    let caught_up = poll_until(Duration::from_secs(20), || (applied(id)? == applied(leader)?).then_some(()));
    assert!(caught_up.is_some(), "member {id}: {:?}", cluster.group(id, "metadata_0"));
}

fn values(cluster: &Cluster, id: u16) -> Vec<String> {
    list_prefix(cluster, id, "key/")
}

fn list_prefix(cluster: &Cluster, id: u16, prefix: &str) -> Vec<String> {
    cluster.kv(id, "GetPrefix", &[prefix]).expect("an answer").texts()
}

fn write_100_keys_while_member_is_down(cluster: &Cluster, id: u16) {
    cluster.kill(id);
    write_keys(cluster, 5, 105);
    cluster.start(id);
    wait_for_catch_up(cluster, id);
}

#[test]
fn get_prefix_returns_values_in_key_order() {
    let cluster = Cluster::new(&[]);
    cluster.start(1);
    cluster.wait_for_voter(1);
    for (key, value) in [("k/b", "second"), ("k/a", "first"), ("l", "other"), ("k", "other"), ("k/10", "before")] {
        assert!(cluster.set(1, key, value).unwrap().ok());
    }
    assert_eq!(cluster.kv(1, "GetPrefix", &["k/"]).unwrap().texts(), ["before", "first", "second"]);
    assert!(cluster.kv(1, "GetPrefix", &["m"]).unwrap().texts().is_empty());
    assert_eq!(cluster.kv(1, "GetPrefix", &[""]).unwrap().header("grpc-status"), Some("3"));
    assert_eq!(cluster.set(1, "key", "").unwrap().header("grpc-status"), Some("3"));
}

#[test]
fn get_prefix_returns_a_multi_megabyte_list_intact() {
    let cluster = Cluster::new(&V0_4);
    cluster.start(1);
    cluster.wait_for_voter(1);
    let long = |number: u32| format!("{number:02}").repeat(250_000);
    for number in 0..24 {
        assert!(cluster.set(1, &format!("long/{number:02}"), &long(number)).unwrap().ok());
    }
    let found = list_prefix(&cluster, 1, "long/");
    assert_eq!(found.len(), 24);
    assert!((0..24).zip(&found).all(|(number, value)| *value == long(number)));
}

#[test]
fn v0_4_get_prefix_includes_internal_records() {
    let cluster = Cluster::new(&V0_4);
    cluster.start(1);
    cluster.wait_for_voter(1);
    for (key, value) in [("/key", "with a slash"), ("/zone", "behind it"), ("key", "without")] {
        assert!(cluster.set(1, key, value).unwrap().ok());
    }
    // The default tenant, the node and the system shards are created a moment after the member has become a leader.
    let has_all_records = || (list_prefix(&cluster, 1, "/").len() == 3 + ENGINE_RECORDS + 1).then_some(());
    assert!(poll_until(Duration::from_secs(5), has_all_records).is_some(), "{:?}", list_prefix(&cluster, 1, "/"));
    let internal_records = list_prefix(&cluster, 1, "/meta/");
    assert_eq!(
        list_prefix(&cluster, 1, "/"),
        [&["with a slash".into()], &internal_records[..], &["behind it".into()]].concat()
    );
    assert_eq!(list_prefix(&cluster, 1, "/meta/tenant/"), ["default"]);
}

/// Returns a member's last log index, applied index, snapshot index and purged index.
fn log_positions(cluster: &Cluster, id: u16) -> [u64; 4] {
    let group = cluster.group(id, "metadata_0").unwrap();
    let index = |key: &str| group[key]["index"].as_u64().unwrap_or(0);
    [group["last_log_index"].as_u64().unwrap(), index("last_applied"), index("snapshot"), index("purged")]
}

#[test]
fn v0_4_frozen_follower_misses_records_and_its_purged_index_shows_it() {
    const KEPT: u64 = 50;
    let snapshot_settings = [("REFERENCE_SNAPSHOT_EVERY", "10"), ("REFERENCE_LOG_KEPT", "50")];
    let cluster = Cluster::started(&[&V0_4[..], &snapshot_settings[..], &SLOW_ELECTIONS[..]].concat());
    write_keys(&cluster, 0, 5);
    cluster.wait_for_value(3, "key/004", "value-004");
    cluster.signal(3, "STOP");
    write_keys(&cluster, 5, 105);
    // Wait for the leader to abandon the older snapshot and offer its newest. An older snapshot would be followed by
    // log entries.
    std::thread::sleep(Duration::from_secs(1));
    cluster.signal(3, "CONT");
    wait_for_catch_up(&cluster, 3);
    let [[last, .., snapshot, purged], [_, _, second_snapshot, second_purged], frozen_positions] =
        [1, 2, 3].map(|id| log_positions(&cluster, id));
    assert_eq!(
        (purged + KEPT, second_purged + KEPT),
        (snapshot, second_snapshot),
        "members that build their own snapshots keep KEPT log entries"
    );
    assert_eq!(
        frozen_positions,
        [last, last, frozen_positions[2], frozen_positions[2]],
        "a member that installed a snapshot purges its log up to the snapshot"
    );
    assert_eq!((values(&cluster, 1).len(), values(&cluster, 2).len()), (105, 105));
    assert!((5..60).contains(&values(&cluster, 3).len()), "{:?}", values(&cluster, 3));
    // Further entries hide the symptom in the metrics, but the missing values do not return.
    write_keys(&cluster, 105, 175);
    wait_for_catch_up(&cluster, 3);
    let has_own_snapshot = || {
        let [.., snapshot, purged] = log_positions(&cluster, 3);
        (purged + KEPT == snapshot).then_some(())
    };
    assert!(poll_until(Duration::from_secs(5), has_own_snapshot).is_some(), "{:?}", log_positions(&cluster, 3));
    assert!(values(&cluster, 3).len() < 130);
}

#[test]
fn v0_4_recovers_nothing_from_a_snapshot() {
    let cluster = Cluster::started(&[&V0_4[..], &FREQUENT_SNAPSHOTS[..], &SLOW_ELECTIONS[..]].concat());
    write_keys(&cluster, 0, 5);
    cluster.wait_for_value(3, "key/004", "value-004");
    write_100_keys_while_member_is_down(&cluster, 3);
    let group = cluster.group(3, "metadata_0").unwrap();
    assert_eq!(group["state"], "Follower");
    assert_eq!((values(&cluster, 1).len(), values(&cluster, 2).len()), (105, 105));
    let follower_values = values(&cluster, 3);
    assert!(follower_values.len() >= 5 && follower_values.len() < 60, "{} values", follower_values.len());
    assert_eq!(follower_values[..5], ["value-000", "value-001", "value-002", "value-003", "value-004"]);
    assert!(cluster.log(3).contains("Successfully recovered 0 entries from snapshot"));
    // The member applies new entries, but never recovers the missing ones.
    write_keys(&cluster, 105, 110);
    wait_for_catch_up(&cluster, 3);
    assert_eq!(values(&cluster, 3).len(), follower_values.len() + 5);
}

#[test]
fn v0_4_recovers_all_records_in_complete_snapshot_mode() {
    let cluster = Cluster::started(
        &[&V0_4[..], &FREQUENT_SNAPSHOTS[..], &SLOW_ELECTIONS[..], &[("REFERENCE_SNAPSHOTS", "complete")]].concat(),
    );
    write_keys(&cluster, 0, 5);
    write_100_keys_while_member_is_down(&cluster, 3);
    assert_eq!(values(&cluster, 3).len(), 105);
}

/// Kills a member, waits until the others have a leader, and restarts the member with an empty data directory.
fn restart_without_data(cluster: &Cluster, id: u16) {
    cluster.kill(id);
    cluster.wait_for_leader("metadata_0", Some(id));
    std::fs::remove_dir_all(cluster.data(id)).unwrap();
    cluster.start(id);
}

#[test]
fn v0_4_wiped_member_starts_if_the_first_member_has_the_default_tenant() {
    let cluster = Cluster::started(&[&V0_4[..], &FREQUENT_SNAPSHOTS[..], &SLOW_ELECTIONS[..]].concat());
    write_keys(&cluster, 0, 105);
    restart_without_data(&cluster, 3);
    cluster.wait_for_voter(3);
    wait_for_catch_up(&cluster, 3);
    assert!(values(&cluster, 3).len() < 60);
    assert_eq!(
        (list_prefix(&cluster, 2, "/meta/tenant/").len(), list_prefix(&cluster, 3, "/meta/tenant/").len()),
        (1, 0),
        "the snapshot does not restore the server's internal records either"
    );
}

#[test]
fn v0_4_wiped_first_member_exits_because_it_has_no_default_tenant() {
    let cluster = Cluster::started(&[&V0_4[..], &FREQUENT_SNAPSHOTS[..], &SLOW_ELECTIONS[..]].concat());
    write_keys(&cluster, 0, 105);
    restart_without_data(&cluster, 1);
    let code = cluster.exit_code(1, Duration::from_secs(60));
    assert_eq!(code, Some(1), "{}", cluster.log(1));
}

#[test]
fn v0_1_keeps_deleted_keys_after_installing_a_snapshot() {
    let cluster = Cluster::started(&[&FREQUENT_SNAPSHOTS[..], &[("REFERENCE_SHAPE", "v0_1")]].concat());
    write_keys(&cluster, 0, 5);
    let follower = 1 + cluster.wait_for_leader("metadata_0", None) % 3;
    // Wait until the follower has applied the keys. Entries that are only in its log would not be applied before the
    // snapshot.
    cluster.wait_for_value(follower, "key/004", "value-004");
    cluster.kill(follower);
    for number in 0..5 {
        let key = format!("key/{number:03}");
        assert!((1..=3).any(|id| cluster.kv(id, "Delete", &[&key]).is_some_and(|response| response.ok())));
    }
    write_keys(&cluster, 5, 105);
    cluster.start(follower);
    wait_for_catch_up(&cluster, follower);
    let leader = cluster.wait_for_leader("metadata_0", None);
    let (leader_values, follower_values) = (values(&cluster, leader), values(&cluster, follower));
    assert_eq!(leader_values.len(), 100);
    assert!(leader_values.iter().all(|value| follower_values.contains(value)), "{follower_values:?}");
    // How many of the five deleted keys remain depends on which ones the follower had applied when it was killed.
    // Metrics can lag behind acknowledged writes.
    assert!(follower_values.len() > 100, "{:?} {:?}", cluster.group(follower, "metadata_0"), follower_values);
}
