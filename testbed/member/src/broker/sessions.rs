// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! MQTT sessions, which are in the broker's memory, and their subscriptions, which the members also store.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use mqtt_proto::QoS;
use serde_json::{Value, json};
use tonic::Status;

use super::connection::Client;
use crate::app::App;
use crate::calls::internal_error;
use crate::engine::model::{Segment, Shard};
use crate::records::{Kind, StoredSession, decode, encode, now};
use crate::tenant;
use crate::wire::{CreateSessionsRequest, Empty, NamedRecord, RecordList, TenantRecord};

pub const UPDATE_CACHE: &str = "/broker.BrokerService/UpdateCache";
const CREATE_SESSION: &str = "/meta.service.mqtt.MqttService/CreateSession";
const SUBSCRIBE: &str = "/meta.service.mqtt.MqttService/SetSubscribe";
const UNSUBSCRIBE: &str = "/meta.service.mqtt.MqttService/DeleteSubscribe";
const STORED_SUBSCRIPTIONS: &str = "/reference.member.Peer/StoredSubscriptions";
/// The shard with which the agent hides RobustMQ's internal topics.
const AGENT_SHARD: &str = "placement-center-internal-topics";

struct Session {
    /// The latest connection, which may be closed.
    client: Arc<Client>,
    filters: BTreeMap<String, QoS>,
}

pub struct Subscription {
    pub client: Arc<Client>,
    pub filter: String,
    pub qos: QoS,
}

/// The sessions by client id.
#[derive(Default)]
pub struct Sessions(Mutex<BTreeMap<String, Session>>);

impl Sessions {
    /// Gives the session to a new connection, and closes the previous one. Returns whether a session was resumed.
    pub async fn open(&self, app: &App, client: &Arc<Client>, is_clean: bool) -> bool {
        let previous = self.0.lock().unwrap().get(&client.id).map(|session| session.client.clone());
        if let Some(previous) = previous {
            previous.replaced.notify_one();
            if is_clean {
                self.remove(app, &previous).await;
            }
        }
        let mut sessions = self.0.lock().unwrap();
        let filters = sessions.remove(&client.id).map(|session| session.filters);
        let is_resumed = filters.is_some();
        sessions.insert(client.id.clone(), Session { client: client.clone(), filters: filters.unwrap_or_default() });
        is_resumed
    }

    /// Deletes the client's session and subscriptions, unless another connection has taken them over.
    pub async fn remove(&self, app: &App, client: &Arc<Client>) {
        let removed = self.0.lock().unwrap().extract_if(.., |_, session| Arc::ptr_eq(&session.client, client)).next();
        for filter in removed.map(|(_, session)| session.filters).unwrap_or_default().into_keys() {
            delete_record(app, client, &filter).await;
        }
    }

    pub async fn subscribe(&self, app: &App, client: &Client, filter: &str, qos: QoS) -> Result<(), Status> {
        store_record(app, client, true).await?;
        // RobustMQ's record has more options before the creation time.
        let record = encode(&(tenant::NAME, &client.id, filter, app.settings.id, qos as u8, now()))?;
        let request = NamedRecord { scope: client.id.clone(), name: filter.into(), record };
        let Empty {} = app.meta.call(SUBSCRIBE, request).await?;
        if let Some(session) = self.0.lock().unwrap().get_mut(&client.id) {
            session.filters.insert(filter.into(), qos);
        }
        Ok(())
    }

    pub async fn unsubscribe(&self, app: &App, client: &Client, filter: &str) {
        if let Some(session) = self.0.lock().unwrap().get_mut(&client.id) {
            session.filters.remove(filter);
        }
        delete_record(app, client, filter).await;
    }

    /// Stores that a client with subscriptions has connected or disconnected, unless another connection has taken over.
    pub async fn store_state(&self, app: &App, client: &Arc<Client>, is_connected: bool) {
        let is_stored = |session: &Session| Arc::ptr_eq(&session.client, client) && !session.filters.is_empty();
        if self.0.lock().unwrap().get(&client.id).is_some_and(is_stored)
            && let Err(status) = store_record(app, client, is_connected).await
        {
            tracing::warn!(reason = status.message(), "session not stored");
        }
    }

    /// Returns the subscriptions of the connected clients.
    pub fn list_active(&self) -> Vec<Subscription> {
        let mut active = Vec::new();
        for session in self.0.lock().unwrap().values().filter(|session| session.client.is_connected()) {
            for (filter, qos) in session.filters.clone() {
                active.push(Subscription { client: session.client.clone(), filter, qos });
            }
        }
        active
    }
}

/// Returns the rows of `/api/mqtt/subscribe/list`. Members do not call this broker, so it asks them for a client's rows.
pub async fn list_rows(app: &App, client_id_part: &str) -> Result<Vec<Value>, Status> {
    let build_row = |id: &str, filter: &str| {
        json!({
            "tenant": tenant::NAME, "client_id": id, "path": filter, "broker_id": app.settings.id, "protocol": "Mqtt5",
            "qos": "AtLeastOnce", "no_local": 0, "preserve_retain": 0, "retain_handling": "OnEverySubscribe", "pk_id": 1,
            "properties": "null",
        })
    };
    if client_id_part.is_empty() {
        let sessions = app.sessions.0.lock().unwrap();
        let rows = sessions.iter().flat_map(|(id, session)| session.filters.keys().map(|filter| build_row(id, filter)));
        return Ok(rows.collect());
    }
    let RecordList { records } = app.meta.call(STORED_SUBSCRIPTIONS, Empty {}).await?;
    let names = records.iter().filter_map(|record| decode::<(String, String, String)>(record).ok());
    Ok(names.filter(|(_, id, _)| id.contains(client_id_part)).map(|(_, id, filter)| build_row(&id, &filter)).collect())
}

async fn store_record(app: &App, client: &Client, is_connected: bool) -> Result<(), Status> {
    if client.expiry_seconds == 0 {
        return Ok(());
    }
    // A clean start deletes the subscriptions here, so the creation time can be 0.
    let session = StoredSession {
        tenant: tenant::NAME.into(),
        client_id: client.id.clone(),
        expiry_seconds: client.expiry_seconds.into(),
        is_persistent: true,
        connection_id: is_connected.then_some(1),
        broker_id: is_connected.then_some(app.settings.id),
        connected_at: Some(client.connected_at),
        disconnected_at: (!is_connected).then(now),
        ..StoredSession::default()
    };
    let sessions = vec![TenantRecord { scope: client.id.clone(), record: encode(&session)? }];
    app.meta.call(CREATE_SESSION, CreateSessionsRequest { sessions }).await.map(|Empty {}| ())
}

async fn delete_record(app: &App, client: &Client, filter: &str) {
    let request = NamedRecord { scope: client.id.clone(), name: filter.into(), record: Vec::new() };
    if let Err(status) = app.meta.call::<_, Empty>(UNSUBSCRIBE, request).await {
        tracing::warn!(reason = status.message(), "subscription not deleted");
    }
}

#[derive(Clone, PartialEq, prost::Message)]
pub struct CacheUpdates {
    #[prost(message, repeated, tag = "1")]
    records: Vec<CacheUpdate>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct CacheUpdate {
    /// 2 deletes.
    #[prost(int32, tag = "2")]
    action: i32,
    /// 2 for a subscription, 9 for a shard, 10 for a segment.
    #[prost(int32, tag = "3")]
    resource_type: i32,
    #[prost(bytes = "vec", tag = "4")]
    data: Vec<u8>,
}

/// `UpdateCache`, which adds stored subscriptions to their sessions, and records the retention of shards.
/// As in RobustMQ, a segment that the broker has not loaded yet empties its shard.
pub async fn update_cache(app: Arc<App>, request: CacheUpdates) -> Result<Empty, Status> {
    for update in request.records.iter().filter(|update| update.resource_type == 2 && update.action != 2) {
        let (_, id, filter, _, level): (String, String, String, u64, u8) = decode(&update.data)?;
        let offline = Session { client: Arc::new(Client::offline(id.clone())), filters: BTreeMap::new() };
        let qos = if level == 0 { QoS::Level0 } else { QoS::Level1 };
        app.sessions.0.lock().unwrap().entry(id).or_insert(offline).filters.insert(filter, qos);
    }
    for update in request.records.iter().filter(|update| update.resource_type == 9) {
        let shard: Shard = decode(&update.data)?;
        if shard.name != AGENT_SHARD {
            app.engine.retention_seconds.lock().unwrap().insert(shard.name, shard.config.retention.seconds);
        }
    }
    for update in request.records.iter().filter(|update| update.resource_type == 10) {
        let Segment { shard, .. } = decode(&update.data)?;
        let is_known = app.engine.retention_seconds.lock().unwrap().contains_key(&shard);
        if let (Some(cache), true, None) = (&app.cache, is_known, Kind::SEGMENT.get(&app, &shard)?) {
            app.engine.messages.update(&shard, |_| Vec::new()).await.map_err(internal_error)?;
            cache.insert(Kind::SEGMENT.row(&shard, &update.data));
        }
    }
    Ok(Empty {})
}
