// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! `storage/kv/<group>.redb`: the raft state machine of one group. Every apply is synced.

use std::collections::BTreeMap;
use std::io::{Cursor, ErrorKind};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use openraft::storage::RaftStateMachine;
use openraft::{EntryPayload, RaftSnapshotBuilder, StorageIOError};
use redb::{ReadableDatabase, ReadableTable, TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};

use super::session_timers::SessionTimers;
use super::snapshots::Snapshots;
use super::{Disk, Pointer};
use crate::faults::Faults;
use crate::records::now;
use crate::settings::SnapshotMode;
use crate::types::{Command, Config, Entry, LogId, Membership, Snapshot, SnapshotMeta, StorageError};

const KV: TableDefinition<&str, &str> = TableDefinition::new("kv");
const STATE: TableDefinition<&str, &[u8]> = TableDefinition::new("state");
const APPLIED: &str = "applied";
/// v0.1's leader times out after 200 ms and starts over, so a snapshot larger than about this size never counts as
/// installed.
const MAX_INSTALLABLE_SNAPSHOT_BYTES: usize = 4 << 20;
const OVERSIZED_SNAPSHOT_DELAY: Duration = Duration::from_millis(600);

type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// The last applied log position and membership.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Applied {
    log_id: Option<LogId>,
    membership: Membership,
}

/// The key-value state of one group.
#[derive(Clone)]
pub struct Machine {
    group: String,
    disk: Disk,
    snapshots: Snapshots,
    snapshot_mode: SnapshotMode,
    pointer: Option<Pointer>,
    session_timers: SessionTimers,
    faults: Arc<Faults>,
}

impl Machine {
    /// Opens or creates the state of a group.
    pub async fn open(
        group: &str,
        path: PathBuf,
        snapshots: PathBuf,
        snapshot_mode: SnapshotMode,
        faults: Arc<Faults>,
    ) -> Result<Self, BoxError> {
        let snapshots = Snapshots::open(group, snapshots, faults.clone())?;
        let disk = Disk::open(path, faults.clone())?;
        disk.ensure_tables(|transaction| {
            transaction.open_table(KV)?;
            transaction.open_table(STATE)?;
            Ok(())
        })
        .await?;
        Ok(Self {
            group: group.into(),
            disk,
            snapshots,
            snapshot_mode,
            pointer: None,
            session_timers: SessionTimers::default(),
            faults,
        })
    }

    /// Makes snapshot builds write this pointer, and snapshot lookups read it.
    pub fn with_pointer(self, pointer: Option<Pointer>) -> Self {
        Self { pointer, ..self }
    }

    /// Deletes each session when its timer is due, on this member only.
    pub async fn keep_expiring_sessions(self) {
        loop {
            tokio::time::sleep(Duration::from_secs(1)).await;
            let time = now() + self.faults.value("clock_ahead", 120).unwrap_or(0);
            if !self.session_timers.is_any_due(time) {
                continue;
            }
            let timers = self.session_timers.clone();
            // Timers change only inside transactions, so a device that returns now keeps its session.
            let delete = move |transaction: &WriteTransaction| {
                let mut table = transaction.open_table(KV)?;
                for key in timers.take_due(time) {
                    table.remove(key.as_str())?;
                }
                Ok(())
            };
            self.disk.write(delete).await;
        }
    }

    /// Returns the value of a key in this member's applied state, or `None` if the key does not exist.
    pub fn get(&self, key: &str) -> Result<Option<String>, BoxError> {
        let table = self.disk.database()?.begin_read()?.open_table(KV)?;
        Ok(table.get(key)?.map(|value| value.value().to_string()))
    }

    /// Returns the keys that start with `prefix` and their values, sorted by key.
    pub fn scan_prefix(&self, prefix: &str) -> Result<Vec<(String, String)>, BoxError> {
        let table = self.disk.database()?.begin_read()?.open_table(KV)?;
        let mut rows = Vec::new();
        for row in table.range(prefix..)? {
            let (key, value) = row?;
            if !key.value().starts_with(prefix) {
                break;
            }
            rows.push((key.value().to_string(), value.value().to_string()));
        }
        Ok(rows)
    }

    /// Returns the applied position and the content from one read transaction. The content is empty in snapshot mode
    /// `Empty`, which restores nothing.
    fn read_snapshot_content(&self) -> Result<(Applied, BTreeMap<String, String>), BoxError> {
        let read = self.disk.database()?.begin_read()?;
        let applied = match read.open_table(STATE)?.get(APPLIED)? {
            Some(bytes) => serde_json::from_slice(bytes.value())?,
            None => Applied::default(),
        };
        let mut content = BTreeMap::new();
        if self.snapshot_mode == SnapshotMode::Empty {
            return Ok((applied, content));
        }
        for row in read.open_table(KV)?.iter()? {
            let (key, value) = row?;
            content.insert(key.value().to_string(), value.value().to_string());
        }
        Ok((applied, content))
    }

    fn applied(&self) -> Result<Applied, BoxError> {
        let table = self.disk.database()?.begin_read()?.open_table(STATE)?;
        match table.get(APPLIED)? {
            Some(bytes) => Ok(serde_json::from_slice(bytes.value())?),
            None => Ok(Applied::default()),
        }
    }
}

fn read_error(error: BoxError) -> StorageError {
    StorageIOError::read_state_machine(openraft::AnyError::error(error)).into()
}

fn apply_entry(transaction: &WriteTransaction, entry: &Entry, applied: &mut Applied) -> Result<(), BoxError> {
    applied.log_id = Some(entry.log_id);
    match &entry.payload {
        EntryPayload::Blank => {}
        EntryPayload::Membership(membership) => {
            applied.membership = Membership::new(Some(entry.log_id), membership.clone());
        }
        EntryPayload::Normal(Command::Set { key, value }) => {
            transaction.open_table(KV)?.insert(key.as_str(), value.as_str())?;
        }
        EntryPayload::Normal(Command::SetAll { rows }) => {
            let mut table = transaction.open_table(KV)?;
            for (key, value) in rows {
                table.insert(key.as_str(), value.as_str())?;
            }
        }
        EntryPayload::Normal(Command::Delete { key }) => {
            transaction.open_table(KV)?.remove(key.as_str())?;
        }
    }
    Ok(())
}

fn put_applied(transaction: &WriteTransaction, applied: &Applied) -> Result<(), BoxError> {
    transaction.open_table(STATE)?.insert(APPLIED, serde_json::to_vec(applied)?.as_slice())?;
    Ok(())
}

impl RaftSnapshotBuilder<Config> for Machine {
    async fn build_snapshot(&mut self) -> Result<Snapshot, StorageError> {
        let (applied, content) = self.read_snapshot_content().map_err(read_error)?;
        let bytes = serde_json::to_vec(&content).map_err(|e| read_error(e.into()))?;
        let id = match applied.log_id {
            Some(log_id) => format!("{}-{}", log_id.leader_id.term, log_id.index),
            None => "empty".into(),
        };
        let meta = SnapshotMeta { last_log_id: applied.log_id, last_membership: applied.membership, snapshot_id: id };
        self.snapshots.save(&meta, &bytes).await;
        if let Some(pointer) = &self.pointer {
            match pointer.advance().await {
                Err(error) if error.kind() != ErrorKind::StorageFull => return Err(read_error(error.into())),
                _ => {}
            }
        }
        Ok(Snapshot { meta, snapshot: Box::new(Cursor::new(bytes)) })
    }
}

impl RaftStateMachine<Config> for Machine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, Membership), StorageError> {
        let applied = self.applied().map_err(read_error)?;
        Ok((applied.log_id, applied.membership))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<()>, StorageError>
    where
        I: IntoIterator<Item = Entry> + Send,
        I::IntoIter: Send,
    {
        let entries: Vec<Entry> = entries.into_iter().collect();
        let responses = vec![(); entries.len()];
        let before = self.applied().map_err(read_error)?;
        let timers = self.session_timers.clone();
        self.disk
            .write(move |transaction| {
                let mut applied = before.clone();
                for entry in &entries {
                    if let EntryPayload::Normal(command) = &entry.payload {
                        timers.update(command);
                    }
                    apply_entry(transaction, entry, &mut applied)?;
                }
                put_applied(transaction, &applied)
            })
            .await;
        Ok(responses)
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, StorageError> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), StorageError> {
        let bytes = snapshot.into_inner();
        let content: BTreeMap<String, String> = serde_json::from_slice(&bytes).map_err(|e| read_error(e.into()))?;
        self.snapshots.save(meta, &bytes).await;
        let applied = Applied { log_id: meta.last_log_id, membership: meta.last_membership.clone() };
        let replaces = self.snapshot_mode == SnapshotMode::Complete;
        let is_oversized = self.snapshot_mode == SnapshotMode::Additive && bytes.len() > MAX_INSTALLABLE_SNAPSHOT_BYTES;
        tracing::info!("[{}] Successfully recovered {} entries from snapshot", self.group, content.len());
        self.disk
            .write(move |transaction| {
                let mut table = transaction.open_table(KV)?;
                if replaces {
                    table.retain(|_, _| false)?;
                }
                for (key, value) in &content {
                    table.insert(key.as_str(), value.as_str())?;
                }
                put_applied(transaction, &applied)
            })
            .await;
        if is_oversized {
            tokio::time::sleep(OVERSIZED_SNAPSHOT_DELAY).await;
        }
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot>, StorageError> {
        match &self.pointer {
            Some(pointer) if pointer.is_broken().await.map_err(|e| read_error(e.into()))? => Ok(None),
            _ => self.snapshots.load().map_err(read_error),
        }
    }
}
