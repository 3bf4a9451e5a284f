// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The readiness and liveness endpoints of shape `contract`, on port 1227 by default.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, SystemTime};

use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::get;
use axum::{Json, Router};
use serde_json::{Value, json};

use crate::app::App;
use crate::types::Metrics;

/// A peer counts as unreachable after this many heartbeat intervals without a response.
const MAX_MISSED_HEARTBEATS: u32 = 4;

/// Returns the health routes of shape `contract`.
pub fn routes(app: Arc<App>) -> Router {
    Router::new().route("/health/ready", get(ready)).route("/health/alive", get(alive)).with_state(app)
}

async fn ready(State(app): State<Arc<App>>) -> (StatusCode, Json<Value>) {
    match readiness_failure(&app) {
        Some(reason) => (StatusCode::SERVICE_UNAVAILABLE, Json(json!({"status": "not_ready", "reason": reason}))),
        None => {
            let checks = ["raft_ok", "cluster_ok", "storage_ok"];
            (StatusCode::OK, Json(json!({"status": "ready", "checks": checks, "timestamp": now()})))
        }
    }
}

async fn alive(State(app): State<Arc<App>>) -> (StatusCode, Json<Value>) {
    match liveness_failure(&app) {
        Some(reason) => (StatusCode::INTERNAL_SERVER_ERROR, Json(json!({"status": "dead", "reason": reason}))),
        None => {
            let uptime = app.started.elapsed().as_secs();
            (StatusCode::OK, Json(json!({"status": "alive", "uptime": uptime, "timestamp": now()})))
        }
    }
}

fn now() -> String {
    humantime::format_rfc3339_millis(SystemTime::now()).to_string()
}

/// Returns the reason of the first failed readiness check (raft, cluster, storage), or `None` if the member is ready.
pub fn readiness_failure(app: &App) -> Option<&'static str> {
    let metrics = app.metrics();
    let stopping = app.stopping.load(Ordering::Relaxed);
    let is_forced_unready = stopping || ["never_ready", "no_leader"].iter().any(|fault| app.faults.is_active(fault));
    if is_forced_unready || metrics.values().any(|group| !is_raft_healthy(app, group)) {
        return Some("raft_not_ready");
    }
    if metrics.values().any(|group| !is_connected(app, group)) {
        return Some("cluster_disconnected");
    }
    app.probe.check().is_err().then_some("storage_error")
}

/// Reports whether raft is running, this member belongs to the group, and a leader is known. No leader is required
/// while a majority is unreachable.
fn is_raft_healthy(app: &App, group: &Metrics) -> bool {
    let membership = group.membership_config.membership();
    let is_member = membership.get_node(&app.settings.id).is_some();
    let has_leader = group.current_leader.is_some();
    group.running_state.is_ok() && is_member && (has_leader || !is_majority_reachable(app, group))
}

/// Reports whether a majority of the voters is reachable, or every voter that has a DNS address is reachable.
fn is_connected(app: &App, group: &Metrics) -> bool {
    let mut voters = group.membership_config.membership().voter_ids();
    is_majority_reachable(app, group) || voters.all(|id| is_reachable(app, id) || app.reach.is_absent(id))
}

fn is_majority_reachable(app: &App, group: &Metrics) -> bool {
    let voters: Vec<u64> = group.membership_config.membership().voter_ids().collect();
    let reachable = voters.iter().filter(|id| is_reachable(app, **id)).count();
    reachable > voters.len() / 2
}

fn is_reachable(app: &App, id: u64) -> bool {
    let window = Duration::from_millis(app.settings.raft.heartbeat) * MAX_MISSED_HEARTBEATS;
    id == app.settings.id || app.reach.responded_within(id, window.max(Duration::from_secs(1)))
}

/// Returns the reason why the process should be restarted, or `None` if it is alive.
fn liveness_failure(app: &App) -> Option<&'static str> {
    if app.watchdog.is_stuck() || app.faults.is_active("unresponsive") {
        return Some("process_unresponsive");
    }
    let has_failed_thread = app.metrics().values().any(|group| group.running_state.is_err()) || app.probe.has_exited();
    let stopping = app.stopping.load(Ordering::Relaxed);
    (app.faults.is_active("threads_dead") || (has_failed_thread && !stopping)).then_some("critical_threads_dead")
}
