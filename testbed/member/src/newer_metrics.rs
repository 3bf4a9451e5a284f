// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Raft metrics in the format of placement-center v0.1. That version uses openraft 0.10, whose leader reports when each
//! member last responded.

use std::collections::BTreeMap;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use openraft::ServerState;
use serde_json::{Map, Value, json};

use crate::reach::Reachability;
use crate::types::Metrics;

/// Returns the metrics with the openraft 0.10 fields `last_quorum_acked` and `heartbeat` inserted in the real order.
pub fn to_v0_1_metrics(metrics: &Metrics, reach: &Reachability) -> Result<Value, serde_json::Error> {
    let mut output = Map::new();
    let Value::Object(fields) = serde_json::to_value(metrics)? else { return Ok(Value::Null) };
    for (name, value) in fields {
        match name.as_str() {
            "millis_since_quorum_ack" => {
                let acknowledged = value.as_u64().map(|millis| unix_nanos_ago(Duration::from_millis(millis)));
                output.insert(name, value);
                output.insert("last_quorum_acked".into(), json!(acknowledged));
            }
            "replication" => {
                output.insert("heartbeat".into(), json!(heartbeat_times(metrics, reach)));
                output.insert(name, value);
            }
            _ => {
                output.insert(name, value);
            }
        }
    }
    Ok(Value::Object(output))
}

/// Returns the time of each member's last response, or `None` if this member is not the leader.
fn heartbeat_times(metrics: &Metrics, reach: &Reachability) -> Option<BTreeMap<u64, Option<u64>>> {
    if metrics.state != ServerState::Leader {
        return None;
    }
    let elapsed_for = |id: u64| if id == metrics.id { Some(Duration::ZERO) } else { reach.time_since_response(id) };
    let nodes = metrics.membership_config.membership().nodes();
    Some(nodes.map(|(id, _)| (*id, elapsed_for(*id).map(unix_nanos_ago))).collect())
}

/// Returns the Unix time in nanoseconds of the moment that lies `ago` in the past.
fn unix_nanos_ago(ago: Duration) -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(now.saturating_sub(ago).as_nanos()).unwrap_or(u64::MAX)
}
