// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Creates and deletes topics. A topic's record is in the group `data_0`, and its shards are in `metadata_0`.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tonic::Status;

use super::controller::{check_leader, new_shard, place_shards};
use super::model::{Retention, ShardConfig, Storage, Topic};
use crate::app::App;
use crate::calls::internal_error;
use crate::records::{self, Kind, Record, decode, encode, now, unique_id};
use crate::wire::{Empty, NamedRecord, RecordList};
use crate::{broker_calls, tenant};

pub const CREATE_TOPIC: &str = "/meta.service.mqtt.MqttService/CreateTopic";
/// Long enough for a broker, which polls every second, to see the mark.
const REMOVAL_DELAY: Duration = Duration::from_secs(2);
const REPLICATION_TIMEOUT: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const SYSTEM_TOPICS: [&str; 7] = [
    "$retain-message",
    "$last-will-message",
    "$delay-task-index",
    "$delay-queue-message",
    "$delay-queue-index",
    "$agent-report-info",
    "$sys/qos2-inner-topic",
];

/// Returns a topic of the default tenant, also if the topic is marked for deletion.
pub fn find(app: &App, name: &str) -> Result<Option<Topic>, Status> {
    records::find(app, &format!("{}/{name}", tenant::NAME))
}

/// `ListTopic`. The broker writes no events, so their topic is only an answer to its name, with an unused topic's shards.
pub async fn list(app: Arc<App>, request: NamedRecord) -> Result<RecordList, Status> {
    let records = match request.name.as_str() {
        "" => Kind::TOPIC.list(&app, "")?,
        "$SYS/events" => match find(&app, "$agent-report-info")? {
            Some(topic) => vec![encode(&Topic { name: request.name, ..topic })?],
            None => Vec::new(),
        },
        name => Kind::TOPIC.get(&app, &format!("{}/{name}", request.scope))?.into_iter().collect(),
    };
    Ok(RecordList { records })
}

/// `CreateTopic`. An existing record stays, even if it is marked for deletion.
pub async fn create(app: Arc<App>, request: NamedRecord) -> Result<Empty, Status> {
    if Kind::TOPIC.get(&app, &format!("{}/{}", request.scope, request.name))?.is_some() {
        return Ok(Empty {});
    }
    broker_calls::store_named(app, Kind::TOPIC, request).await
}

/// `DeleteTopic`: marks the topic. As in RobustMQ, a second call removes the record at once, and leaves the shards.
pub async fn delete(app: Arc<App>, request: NamedRecord) -> Result<Empty, Status> {
    let name = format!("{}/{}", request.scope, request.name);
    match records::find::<Topic>(&app, &name)? {
        None => return Err(internal_error(format!("topic {name} does not exist"))),
        Some(topic) if topic.is_deleted => Kind::TOPIC.delete(&app, &name).await?,
        Some(topic) => records::save(&app, &[Topic { is_deleted: true, ..topic }]).await?,
    }
    Ok(Empty {})
}

/// Returns the topics that are marked for deletion. Unreadable records are skipped.
pub fn list_marked(app: &App) -> Vec<Topic> {
    let records = Kind::TOPIC.list(app, "").unwrap_or_default();
    records.iter().filter_map(|record| decode::<Topic>(record).ok()).filter(|topic| topic.is_deleted).collect()
}

/// Removes marked topics and their shards whenever this member leads the metadata group, until the process exits.
pub async fn keep_removing_marked(app: Arc<App>) {
    loop {
        let marked = if check_leader(&app).is_ok() { list_marked(&app) } else { Vec::new() };
        tokio::time::sleep(REMOVAL_DELAY).await;
        for topic in marked {
            if let Err(status) = remove(&app, &topic).await {
                tracing::warn!(topic = topic.name, reason = status.message(), "topic not removed");
            }
        }
    }
}

/// As in RobustMQ, the shards are removed even if the record stays because another member leads `data_0`.
async fn remove(app: &App, topic: &Topic) -> Result<(), Status> {
    if records::find::<Topic>(app, &topic.name())?.is_none_or(|current| current.id != topic.id) {
        return Ok(());
    }
    let outcome = Kind::TOPIC.delete(app, &topic.name()).await;
    let _lock = app.engine.heartbeats.lock().await;
    for shard in topic.shards.values() {
        if Kind::SHARD.get(app, shard)?.is_some() {
            Kind::SEGMENT.delete(app, shard).await?;
            Kind::SHARD.delete(app, shard).await?;
        }
    }
    outcome
}

/// Creates the missing system topics and their missing shards. The caller owns the lock on the heartbeats.
pub async fn create_system_topics(app: &App) -> Result<(), Status> {
    create_system_records(app).await?;
    let mut shards = Vec::new();
    for name in SYSTEM_TOPICS {
        let Some(topic) = find(app, name)?.filter(|topic| !topic.is_deleted) else { continue };
        let Topic { replicas, storage, retention, .. } = topic;
        let config = ShardConfig { replicas, storage, retention, min_in_sync: 1, is_system: true };
        for shard in topic.shards.values() {
            if Kind::SHARD.get(app, shard)?.is_none() {
                shards.push(new_shard(shard, name, config.clone(), ""));
            }
        }
    }
    place_shards(app, &shards).await
}

async fn create_system_records(app: &App) -> Result<(), Status> {
    let list_missing = || SYSTEM_TOPICS.into_iter().filter(|name| matches!(find(app, name), Ok(None)));
    let topics: Vec<Topic> = list_missing().map(|name| new_system_topic(app, name)).collect();
    if records::save(app, &topics).await.is_ok() {
        return Ok(());
    }
    // Another member may lead `data_0`.
    for topic in topics {
        let request = NamedRecord { record: encode(&topic)?, scope: topic.tenant, name: topic.name };
        let Empty {} = app.meta.call(CREATE_TOPIC, request).await?;
    }
    // A member that installed an empty snapshot never receives records that existed already.
    let start = Instant::now();
    while list_missing().count() > 0 && start.elapsed() < REPLICATION_TIMEOUT {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

fn new_system_topic(app: &App, name: &str) -> Topic {
    let (id, settings) = (unique_id(), &app.settings.engine);
    Topic {
        shards: (0..settings.partitions).map(|partition| (partition, format!("{id}-{partition}"))).collect(),
        id,
        tenant: tenant::NAME.into(),
        name: name.into(),
        storage: Storage::RocksDb,
        source: 0,
        partitions: settings.partitions,
        replicas: if app.settings.nodes.len() == 1 { 1 } else { settings.replicas },
        retention: Retention::default(),
        is_deleted: false,
        created_at: now(),
    }
}
