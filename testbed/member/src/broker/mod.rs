// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The role `broker` of shape `v0_4`: an MQTT server that stores every message in a shard and delivers it from there.

mod codec;
mod connection;
mod delivery;
mod offsets;
pub mod sessions;
mod storage;
mod topics;

use std::sync::Arc;
use std::time::Duration;

use tokio::net::TcpListener;
use tonic::Status;

use crate::app::App;
use crate::engine::replica;
use crate::engine::topics::list_marked;
use crate::records::{Kind, Record, decode};
use crate::settings::MqttSettings;
use crate::tenant;
use crate::users::{self, User};
use crate::wire::{BytesReply, Empty};

const CACHED_RECORDS: &str = "/reference.member.Peer/CachedRecords";
const REFRESH_INTERVAL: Duration = Duration::from_secs(1);
const RETRY_INTERVAL: Duration = Duration::from_millis(100);

/// The state that all MQTT connections share.
struct Broker {
    app: Arc<App>,
    storage: storage::StorageClient,
    offsets: offsets::Offsets,
    topic_creation: tokio::sync::Mutex<()>,
}

/// Registers the broker, and then serves MQTT until the process exits.
pub async fn serve(app: Arc<App>, mqtt: &MqttSettings) -> Result<(), String> {
    replica::start(app.clone()).await?;
    serve_clients(app, mqtt).await
}

/// Serves MQTT on a registered node until the process exits.
pub async fn serve_clients(app: Arc<App>, mqtt: &MqttSettings) -> Result<(), String> {
    while let Err(status) = prepare(&app, mqtt).await {
        tracing::info!(reason = status.message(), "waiting for the members");
        tokio::time::sleep(REFRESH_INTERVAL).await;
    }
    let listener =
        TcpListener::bind((app.settings.bind.as_str(), mqtt.port)).await.map_err(|e| format!("cannot listen: {e}"))?;
    tokio::spawn(keep_cache_fresh(app.clone()));
    let broker = Arc::new(Broker {
        app,
        storage: Default::default(),
        offsets: Default::default(),
        topic_creation: Default::default(),
    });
    tokio::spawn(delivery::run(broker.clone()));
    tokio::spawn(offsets::keep_loading(broker.clone()));
    tokio::spawn(offsets::keep_committing(broker.clone()));
    loop {
        match listener.accept().await {
            Ok((stream, _)) => drop(tokio::spawn(connection::serve(broker.clone(), stream))),
            Err(_) => tokio::time::sleep(RETRY_INTERVAL).await,
        }
    }
}

/// Loads the cache and creates a missing superuser. Fails until the broker is registered.
async fn prepare(app: &App, mqtt: &MqttSettings) -> Result<(), Status> {
    refresh_cache(app).await?;
    if users::find(app, &mqtt.user).is_none() {
        let (username, password) = (mqtt.user.clone(), mqtt.password.clone());
        let user = User { tenant: tenant::NAME.into(), username, password, is_superuser: true, ..User::default() };
        users::create(app, user).await?;
        refresh_cache(app).await?;
    }
    let node = Kind::NODE.get(app, &app.settings.id.to_string())?;
    node.map(drop).ok_or_else(|| Status::unavailable("the broker is not registered yet"))
}

async fn refresh_cache(app: &App) -> Result<(), Status> {
    let Some(cache) = &app.cache else { return Ok(()) };
    let reply: BytesReply = app.meta.call(CACHED_RECORDS, Empty {}).await?;
    let marked: Vec<String> = list_marked(app).iter().map(Record::name).collect();
    cache.update(decode(&reply.value)?, &marked);
    Ok(())
}

async fn keep_cache_fresh(app: Arc<App>) {
    loop {
        tokio::time::sleep(REFRESH_INTERVAL).await;
        if let Err(status) = refresh_cache(&app).await {
            tracing::debug!(reason = status.message(), "cache not refreshed");
        }
    }
}
