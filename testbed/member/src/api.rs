// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The HTTP API of shape `v0_4`: port-only health checks, public metrics, login, MQTT users and node removal.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{ConnectInfo, Query, Request, State};
use axum::http::StatusCode;
use axum::http::header::AUTHORIZATION;
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::app::App;
use crate::broker::sessions;
use crate::gate::RemoteAddress;
use crate::settings::is_at_least;
use crate::{exposition, login, membership, users};

/// RobustMQ unregisters a node that has sent no heartbeat for this long.
const REGISTRATION_TIMEOUT: Duration = Duration::from_secs(30);
/// The first release that serves health checks without a token.
const PUBLIC_HEALTH_VERSION: (u64, u64, u64) = (0, 4, 12);

/// Returns the subset of RobustMQ's HTTP routes that this member implements.
pub fn routes(app: Arc<App>) -> Router {
    let protected = health_routes()
        .route("/cluster/node/leave", post(leave))
        .route("/cluster/user/create", post(create_user))
        .route("/cluster/user/delete", post(delete_user))
        .route("/cluster/message/read", post(async || json!({"code": 0, "data": {"messages": []}}).to_string()))
        .route("/mqtt/subscribe/list", get(list_subscriptions))
        .route("/storage-engine/shard/list", post(list_shards))
        .route_layer(from_fn_with_state(app.clone(), require_token));
    let mut router = Router::new()
        .route("/metrics", get(async |State(app): State<Arc<App>>| exposition::render_metrics(&app)))
        .route("/api/v1/login", post(log_in))
        .nest("/api", protected);
    if is_at_least(&app.settings.version, PUBLIC_HEALTH_VERSION) {
        router = router.merge(health_routes());
    }
    router.with_state(app)
}

/// Lists the shards that `UpdateCache` has changed, with their retention.
async fn list_shards(State(app): State<Arc<App>>, Json(filter): Json<Value>) -> String {
    let Some(shard_name) = filter["shard_name"].as_str() else {
        return format_outcome(Err("Offset state for a shard not initialized".into()), "");
    };
    let build_row = |(name, seconds)| json!({"shard_info": {"shard_name": name, "config": {"retention_sec": seconds}}});
    let shards = app.engine.retention_seconds.lock().unwrap().clone();
    let rows: Vec<Value> = shards.into_iter().filter(|(name, _)| name == shard_name).map(build_row).collect();
    json!({"code": 0, "data": {"data": rows}, "error": null}).to_string()
}

#[derive(Deserialize)]
struct ClientFilter {
    #[serde(default)]
    client_id: String,
}

async fn list_subscriptions(State(app): State<Arc<App>>, Query(filter): Query<ClientFilter>) -> String {
    match sessions::list_rows(&app, &filter.client_id).await {
        Ok(rows) => json!({"code": 0, "data": {"data": rows}, "error": null}).to_string(),
        Err(status) => format_outcome(Err(status.message().into()), ""),
    }
}

fn health_routes() -> Router<Arc<App>> {
    Router::new()
        .route("/health/ready", get(async || health_response("ready", "all configured ports are ready")))
        .route("/health/node", get(async || health_response("node", "health check placeholder")))
        .route("/health/cluster", get(async || health_response("cluster", "health check placeholder")))
}

/// Returns a health response, which is always "ok": RobustMQ only checks that its ports are listening.
fn health_response(kind: &str, message: &str) -> String {
    let data = json!({"status": "ok", "check_type": kind, "message": message});
    json!({"code": 0, "data": data, "error": null}).to_string()
}

/// Allows a request if it comes from loopback or has a valid token.
async fn require_token(
    State(app): State<Arc<App>>,
    ConnectInfo(RemoteAddress(from)): ConnectInfo<RemoteAddress>,
    request: Request,
    next: Next,
) -> Response {
    let authorization = request.headers().get(AUTHORIZATION).and_then(|value| value.to_str().ok());
    match login::rejection_reason(&app.settings.admin, authorization) {
        Some(reason) if !from.ip().is_loopback() => unauthorized(reason),
        _ => next.run(request).await,
    }
}

fn unauthorized(reason: &str) -> Response {
    (StatusCode::UNAUTHORIZED, Json(json!({"code": 401, "data": null, "message": reason}))).into_response()
}

#[derive(Deserialize)]
struct Credentials {
    username: String,
    password: String,
}

async fn log_in(State(app): State<Arc<App>>, Json(credentials): Json<Credentials>) -> Response {
    match login::log_in(&app.settings.admin, &credentials.username, &credentials.password) {
        Some((token, ttl_seconds)) => {
            let data = json!({"token": token, "expires_in": ttl_seconds});
            Json(json!({"code": 0, "data": data, "message": "success"})).into_response()
        }
        None => unauthorized("Invalid username or password"),
    }
}

#[derive(Deserialize)]
struct Leave {
    node_id: u64,
    #[serde(default)]
    force: bool,
}

async fn create_user(State(app): State<Arc<App>>, Json(user): Json<users::User>) -> String {
    format_outcome(users::create(&app, user).await.map_err(|e| e.message().into()), "success")
}

async fn delete_user(State(app): State<Arc<App>>, Json(user): Json<users::User>) -> String {
    format_outcome(users::delete(&app, user).await.map_err(|e| e.message().into()), "success")
}

async fn leave(State(app): State<Arc<App>>, Json(request): Json<Leave>) -> String {
    format_outcome(try_leave(&app, &request).await, &format!("node {} removed", request.node_id))
}

/// Returns a response body. As in RobustMQ, it is JSON labelled as plain text, with HTTP 200 even after a failure.
fn format_outcome(outcome: Result<(), String>, success: &str) -> String {
    let response: Value = match outcome {
        Ok(()) => json!({"code": 0, "data": success, "error": null}),
        Err(error) => json!({"code": 100, "data": "", "error": error}),
    };
    response.to_string()
}

async fn try_leave(app: &App, request: &Leave) -> Result<(), String> {
    if app.settings.is_broker() {
        return Err("a reference broker cannot remove nodes; ask a member".into());
    }
    let id = request.node_id;
    let registered = id == app.settings.id || app.reach.responded_within(id, REGISTRATION_TIMEOUT);
    if registered && !request.force {
        return Err(format!("Node {id} is still registered (alive); stop it, or force the removal"));
    }
    membership::leave(app, id).await
}
