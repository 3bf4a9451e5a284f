// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The loopback admin port for fault injection, and the `fault` subcommand that calls it.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::routing::{get, put};
use axum::{Json, Router};
use openraft::ServerState;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::net::TcpListener;

use crate::app::App;

/// The exit code that a shell reports for an aborted process.
const ABORTED: i32 = 134;

/// Serves the admin port until the process exits.
pub async fn serve(app: Arc<App>, listener: TcpListener) -> Result<(), String> {
    tokio::spawn(wake_connections_after_deadlock(app.clone()));
    let routes = Router::new()
        .route("/", get(show_status))
        .route("/faults/{kind}", put(set_fault).delete(clear_fault))
        .with_state(app);
    axum::serve(listener, routes).await.map_err(|e| format!("admin server: {e}"))
}

/// Wakes blocked connections once the `deadlock` fault has been cleared or has expired.
async fn wake_connections_after_deadlock(app: Arc<App>) {
    loop {
        tokio::time::sleep(Duration::from_millis(200)).await;
        if !app.faults.is_active("deadlock") {
            app.faults.wake_blocked();
        }
    }
}

async fn show_status(State(app): State<Arc<App>>) -> Json<Value> {
    let settings = &app.settings;
    let shape = format!("{:?}", settings.shape).to_lowercase();
    Json(json!({"version": settings.version, "shape": shape, "id": settings.id, "faults": app.faults.list()}))
}

#[derive(Deserialize)]
struct FaultOptions {
    value: Option<u64>,
    seconds: Option<u64>,
}

type JsonResponse = (StatusCode, Json<Value>);

async fn set_fault(
    State(app): State<Arc<App>>,
    Path(kind): Path<String>,
    Query(options): Query<FaultOptions>,
) -> JsonResponse {
    if let Err(error) = app.faults.set(&kind, options.value, options.seconds.map(Duration::from_secs)) {
        return (StatusCode::BAD_REQUEST, Json(json!({"error": error})));
    }
    match kind.as_str() {
        "crash" => std::process::exit(ABORTED),
        "no_leader" => step_down(&app).await,
        _ => {}
    }
    (StatusCode::OK, show_status(State(app)).await)
}

/// Makes this member give up leadership by starting an election, which it cannot win while cut off from its peers.
async fn step_down(app: &App) {
    for group in &app.groups {
        if group.raft.metrics().borrow().state == ServerState::Leader {
            let _ = group.raft.trigger().elect().await;
        }
    }
}

async fn clear_fault(State(app): State<Arc<App>>, Path(kind): Path<String>) -> JsonResponse {
    app.faults.clear(&kind);
    (StatusCode::OK, show_status(State(app)).await)
}

/// Runs `fault list
///
/// clear KIND
///
/// KIND [--value N] [--seconds N]` against the member on this host.
pub fn run_fault_command(args: &[String], port: u16) -> Result<String, String> {
    let words: Vec<&str> = args.iter().map(String::as_str).collect();
    match words.as_slice() {
        ["list"] => send_request(port, "GET", "/"),
        ["clear", kind] => send_request(port, "DELETE", &format!("/faults/{kind}")),
        [kind, options @ ..] if !kind.starts_with('-') => {
            send_request(port, "PUT", &format!("/faults/{kind}?{}", build_query(options)?))
        }
        _ => Err("usage: fault list | fault clear KIND|all | fault KIND [--value N] [--seconds N]".into()),
    }
}

fn build_query(options: &[&str]) -> Result<String, String> {
    let pairs = options.chunks(2).map(|pair| match pair {
        ["--value", number] => Ok(format!("value={number}")),
        ["--seconds", number] => Ok(format!("seconds={number}")),
        _ => Err(format!("not understood: {}", pair.join(" "))),
    });
    Ok(pairs.collect::<Result<Vec<_>, _>>()?.join("&"))
}

fn send_request(port: u16, method: &str, path: &str) -> Result<String, String> {
    let send = || -> std::io::Result<String> {
        let mut stream = TcpStream::connect(("127.0.0.1", port))?;
        write!(stream, "{method} {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")?;
        let mut response = String::new();
        stream.read_to_string(&mut response)?;
        Ok(response)
    };
    let response = send().map_err(|e| format!("admin port {port}: {e}"))?;
    let (headers, body) = response.split_once("\r\n\r\n").unwrap_or_default();
    // An empty response is a success: the `crash` fault exits before it responds.
    if headers.starts_with("HTTP/1.1 200") || response.is_empty() { Ok(body.into()) } else { Err(response) }
}
