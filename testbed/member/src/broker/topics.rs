// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Stores published messages. A topic's first message creates the topic and its shards.

use std::collections::BTreeSet;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};

use tonic::Status;

use super::{Broker, refresh_cache};
use crate::app::App;
use crate::engine::model::{Retention, ShardConfig, Storage, Topic};
use crate::engine::topics::{self, CREATE_TOPIC};
use crate::records::{self, Kind, encode, now, unique_id};
use crate::tenant;
use crate::wire::{CreateShardReply, CreateShardRequest, Empty, NamedRecord};

const CREATE_SHARD: &str = "/meta.service.journal.EngineService/CreateShard";
const SOURCE_MQTT: u32 = 1;

/// Stores a payload in one of the topic's shards.
pub async fn publish(broker: &Broker, name: &str, payload: &[u8]) -> Result<(), Status> {
    static MESSAGES: AtomicUsize = AtomicUsize::new(0);
    let app = &broker.app;
    let has_shards =
        |topic: &Topic| topic.shards.values().all(|shard| matches!(Kind::SEGMENT.get(app, shard), Ok(Some(_))));
    let topic = match find(app, name)?.filter(has_shards) {
        Some(topic) => topic,
        None => {
            let _lock = broker.topic_creation.lock().await;
            create(app, name).await?
        }
    };
    let partition = MESSAGES.fetch_add(1, Ordering::Relaxed) % topic.shards.len().max(1);
    let shard = topic.shards.values().nth(partition).ok_or_else(|| Status::not_found("the topic has no shard"))?;
    broker.storage.write(app, shard, payload).await.map(drop).inspect_err(|_| {
        app.engine.failed_writes.fetch_add(1, Ordering::Relaxed);
    })
}

fn find(app: &App, name: &str) -> Result<Option<Topic>, Status> {
    match topics::find(app, name)? {
        Some(topic) if topic.is_deleted => Err(Status::unavailable("the topic is being deleted")),
        found => Ok(found),
    }
}

/// Creates a topic and its shards, or finishes such an attempt of this process. As in RobustMQ, any other topic without a
/// shard stays unusable until a `CreateShard` call.
async fn create(app: &App, name: &str) -> Result<Topic, Status> {
    static STARTED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    let topic = match find(app, name)? {
        Some(topic) if STARTED.lock().unwrap().contains(name) => topic,
        Some(topic) => return Ok(topic),
        None => new_topic(app, name),
    };
    STARTED.lock().unwrap().insert(name.into());
    let record = NamedRecord { scope: topic.tenant.clone(), name: name.into(), record: encode(&topic)? };
    let Empty {} = app.meta.call(CREATE_TOPIC, record).await?;
    if let Some(cache) = &app.cache {
        cache.insert(records::row(&topic)?);
    }
    let (replicas, storage, retention) = (topic.replicas, topic.storage, topic.retention.clone());
    let config = encode(&ShardConfig { replicas, storage, retention, min_in_sync: 1, is_system: false })?;
    for shard in topic.shards.values().cloned() {
        let request = CreateShardRequest { shard, config: config.clone(), topic: name.into(), ..Default::default() };
        let _: CreateShardReply = app.meta.call(CREATE_SHARD, request).await?;
    }
    refresh_cache(app).await?;
    Ok(topic)
}

fn new_topic(app: &App, name: &str) -> Topic {
    let (id, settings) = (unique_id(), &app.settings.engine);
    Topic {
        shards: (0..settings.partitions).map(|partition| (partition, format!("{id}-{partition}"))).collect(),
        id,
        tenant: tenant::NAME.into(),
        name: name.into(),
        storage: Storage::RocksDb,
        source: SOURCE_MQTT,
        partitions: settings.partitions,
        replicas: settings.replicas,
        retention: Retention { segment_bytes: None, records: Some(1000), ..Retention::default() },
        is_deleted: false,
        created_at: now(),
    }
}
