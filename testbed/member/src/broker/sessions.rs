// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! MQTT sessions, which are in the broker's memory, and their subscriptions, which the members also store.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use mqtt_proto::QoS;
use tonic::Status;

use super::connection::Client;
use crate::app::App;
use crate::records::{encode, now};
use crate::tenant;
use crate::wire::{Empty, NamedRecord};

const SUBSCRIBE: &str = "/meta.service.mqtt.MqttService/SetSubscribe";
const UNSUBSCRIBE: &str = "/meta.service.mqtt.MqttService/DeleteSubscribe";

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
        // RobustMQ's record also has the subscription's options, before the creation time.
        let record = encode(&(tenant::NAME, &client.id, filter, app.settings.id, now()))?;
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

async fn delete_record(app: &App, client: &Client, filter: &str) {
    let request = NamedRecord { scope: client.id.clone(), name: filter.into(), record: Vec::new() };
    if let Err(status) = app.meta.call::<_, Empty>(UNSUBSCRIBE, request).await {
        tracing::warn!(reason = status.message(), "subscription not deleted");
    }
}
