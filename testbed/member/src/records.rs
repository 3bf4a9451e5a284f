// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The server's internal records in shape `v0_4`: bincode, stored as base64 in the key-value state of a raft group.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tonic::Status;

use crate::app::{App, Group};
use crate::calls::{internal_error, write_to};
use crate::types::Command;

const PREFIX: &str = "/meta/record/";

/// A kind of record: its name in keys, and the raft group that stores it.
#[derive(Clone, Copy)]
pub struct Kind(&'static str, &'static str);

impl Kind {
    pub const NODE: Self = Self("node", "metadata_0");
    pub const SHARD: Self = Self("shard", "metadata_0");
    pub const SEGMENT: Self = Self("segment", "metadata_0");
    pub const USER: Self = Self("user", "metadata_0");
    pub const ACCESS_RULE: Self = Self("access-rule", "metadata_0");
    pub const SUBSCRIPTION: Self = Self("subscription", "metadata_0");
    pub const CONNECTOR: Self = Self("connector", "metadata_0");
    pub const OFFSET: Self = Self("offset", "offset_0");
    pub const TOPIC: Self = Self("topic", "data_0");
    pub const SESSION: Self = Self("session", "data_0");
    pub const SHARE_GROUP: Self = Self("share-group", "data_0");
    pub const SHARE_MEMBER: Self = Self("share-member", "data_0");
    pub const NATS_SUBSCRIPTION: Self = Self("nats-subscription", "data_0");
    pub const MAILBOX: Self = Self("mailbox", "data_0");
    pub const AGENT: Self = Self("agent", "data_0");

    fn key(self, name: &str) -> String {
        format!("{PREFIX}{}/{name}", self.0)
    }

    pub fn is_in_group(self, name: &str) -> bool {
        self.1 == name
    }

    fn group(self, app: &App) -> Result<&Group, Status> {
        app.group(self.1).ok_or_else(|| internal_error(format!("no group {}", self.1)))
    }

    /// Returns the key and the value that store a record.
    pub fn row(self, name: &str, record: &[u8]) -> (String, String) {
        (self.key(name), STANDARD.encode(record))
    }

    /// Returns the keys and values of the records whose names start with `prefix`.
    pub fn list_rows(self, app: &App, prefix: &str) -> Result<Vec<(String, String)>, Status> {
        match &app.cache {
            Some(cache) => Ok(cache.scan_prefix(&self.key(prefix))),
            None => self.group(app)?.machine.scan_prefix(&self.key(prefix)).map_err(internal_error),
        }
    }

    /// Returns this member's records whose names start with `prefix`.
    pub fn list(self, app: &App, prefix: &str) -> Result<Vec<Vec<u8>>, Status> {
        let rows = self.list_rows(app, prefix)?;
        rows.into_iter().map(|(_, value)| STANDARD.decode(value).map_err(internal_error)).collect()
    }

    pub fn get(self, app: &App, name: &str) -> Result<Option<Vec<u8>>, Status> {
        let value = match &app.cache {
            Some(cache) => cache.0.lock().unwrap().get(&self.key(name)).cloned(),
            None => self.group(app)?.machine.get(&self.key(name)).map_err(internal_error)?,
        };
        value.map(|value| STANDARD.decode(value).map_err(internal_error)).transpose()
    }

    /// Stores the rows in one raft entry, or does nothing if there are no rows. Only the group's leader accepts the
    /// write.
    pub async fn write(self, app: &App, rows: Vec<(String, String)>) -> Result<(), Status> {
        if !rows.is_empty() {
            write_to(app, self.group(app)?, Command::SetAll { rows }).await?;
        }
        Ok(())
    }

    pub async fn delete(self, app: &App, name: &str) -> Result<(), Status> {
        write_to(app, self.group(app)?, Command::Delete { key: self.key(name) }).await.map(|_| ())
    }
}

/// An MQTT session, with RobustMQ's fields.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct StoredSession {
    pub tenant: String,
    pub client_id: String,
    pub expiry_seconds: u64,
    pub has_will: bool,
    pub will_delay_seconds: Option<u64>,
    pub created_at: u64,
    pub is_persistent: bool,
    pub connection_id: Option<u64>,
    pub broker_id: Option<u64>,
    pub connected_at: Option<u64>,
    pub disconnected_at: Option<u64>,
}

impl StoredSession {
    /// Returns the Unix time at which the session expires, or `None` while it has a connection.
    pub fn expires_at(&self) -> Option<u64> {
        let is_offline = self.connection_id.is_none() && self.broker_id.is_none();
        self.disconnected_at.filter(|_| is_offline).map(|time| time.saturating_add(self.expiry_seconds))
    }
}

/// Returns the session that a row stores, or `None` for any other row.
pub fn decode_session_row(key: &str, value: &str) -> Option<StoredSession> {
    key.starts_with(&Kind::SESSION.key("")).then(|| decode(&STANDARD.decode(value).ok()?).ok())?
}

/// A broker's copy of the members' records.
#[derive(Default)]
pub struct RecordCache(Mutex<BTreeMap<String, String>>);

impl RecordCache {
    /// Replaces the nodes, the users and the topics with these names. Other topics and all segments stay cached until
    /// the broker restarts.
    pub fn update(&self, rows: Vec<(String, String)>, replaced_topics: &[String]) {
        let replaced = [Kind::NODE.key(""), Kind::USER.key("")];
        let mut cached = self.0.lock().unwrap();
        cached.retain(|key, _| !replaced.iter().any(|prefix| key.starts_with(prefix)));
        for name in replaced_topics {
            cached.remove(&Kind::TOPIC.key(name));
        }
        cached.extend(rows);
    }

    pub fn insert(&self, (key, value): (String, String)) {
        self.0.lock().unwrap().insert(key, value);
    }

    fn scan_prefix(&self, prefix: &str) -> Vec<(String, String)> {
        let cached = self.0.lock().unwrap();
        let rows = cached.range(prefix.to_string()..).take_while(|(key, _)| key.starts_with(prefix));
        rows.map(|(key, value)| (key.clone(), value.clone())).collect()
    }
}

/// A record whose fields this program understands.
pub trait Record: Serialize + DeserializeOwned {
    const KIND: Kind;
    /// If true, a stored record that does not decode counts as missing.
    const SKIPS_UNREADABLE: bool = false;

    fn name(&self) -> String;
}

pub fn all<R: Record>(app: &App) -> Result<Vec<R>, Status> {
    R::KIND.list(app, "")?.iter().filter_map(|bytes| decode_stored(bytes)).collect()
}

pub fn find<R: Record>(app: &App, name: &str) -> Result<Option<R>, Status> {
    R::KIND.get(app, name)?.and_then(|bytes| decode_stored(&bytes)).transpose()
}

fn decode_stored<R: Record>(bytes: &[u8]) -> Option<Result<R, Status>> {
    Some(decode(bytes)).filter(|decoded| decoded.is_ok() || !R::SKIPS_UNREADABLE)
}

pub fn row<R: Record>(record: &R) -> Result<(String, String), Status> {
    Ok(R::KIND.row(&record.name(), &encode(record)?))
}

pub async fn save<R: Record>(app: &App, records: &[R]) -> Result<(), Status> {
    R::KIND.write(app, records.iter().map(row).collect::<Result<_, _>>()?).await
}

pub fn encode(value: &impl Serialize) -> Result<Vec<u8>, Status> {
    bincode::serialize(value).map_err(internal_error)
}

/// Decodes the first fields of a record and ignores the rest.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Status> {
    bincode::deserialize(bytes).map_err(internal_error)
}

/// Returns what `GetPrefix` shows of a value. RobustMQ reads its own records as strings, which yields their first field.
pub fn visible_text(key: &str, value: String) -> Option<String> {
    if key.starts_with(PREFIX) { decode(&STANDARD.decode(value).ok()?).ok() } else { Some(value) }
}

/// Returns the Unix time in seconds.
pub fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

pub fn unique_id() -> String {
    static COUNTER: AtomicU64 = AtomicU64::new(0);
    let nanos = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos();
    format!("{nanos:x}{:04x}", COUNTER.fetch_add(1, Ordering::Relaxed))
}
