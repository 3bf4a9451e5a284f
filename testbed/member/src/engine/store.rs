// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! `storage/messages/node-<id>.redb`: the messages of the shards that this member is a replica of.
//!
//! The file name contains the node id, so a member that starts on another member's copy has no messages.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use redb::{ReadableDatabase, ReadableTable, TableDefinition, TableError};

use crate::faults::Faults;
use crate::store::Disk;

const SHARDS: TableDefinition<&str, Vec<&str>> = TableDefinition::new("shards");

type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// The messages of each shard, oldest first.
pub struct MessageStore {
    path: PathBuf,
    faults: Arc<Faults>,
    disk: Mutex<Option<Disk>>,
}

impl MessageStore {
    pub fn new(path: PathBuf, faults: Arc<Faults>) -> Self {
        Self { path, faults, disk: Mutex::default() }
    }

    fn disk(&self) -> Result<Disk, BoxError> {
        let mut slot = self.disk.lock().unwrap();
        let disk = match slot.take() {
            Some(disk) => disk,
            None => Disk::open(self.path.clone(), self.faults.clone())?,
        };
        Ok(slot.insert(disk).clone())
    }

    /// Returns no messages for a shard that was never written here.
    pub fn read(&self, shard: &str) -> Result<Vec<String>, BoxError> {
        if !self.path.exists() {
            return Ok(Vec::new());
        }
        let table = match self.disk()?.database()?.begin_read()?.open_table(SHARDS) {
            Err(TableError::TableDoesNotExist(_)) => return Ok(Vec::new()),
            table => table?,
        };
        Ok(read_first(&table, &self.list_keys(shard))?)
    }

    /// Returns the keys under which a shard is looked up. The shard is written under the first one.
    fn list_keys(&self, shard: &str) -> Vec<String> {
        let (usual, other) = (shard.to_string(), format!("moved/{shard}"));
        if self.faults.is_active("migrates_messages") {
            return vec![other, usual];
        }
        vec![if self.faults.is_active("other_message_keys") { other } else { usual }]
    }

    /// Replaces a shard's messages with the result of `edit`, in one synced transaction. Fails on a full disk.
    pub async fn update<F>(&self, shard: &str, edit: F) -> Result<(), BoxError>
    where
        F: Fn(Vec<String>) -> Vec<String> + Send + Sync + 'static,
    {
        let keys = self.list_keys(shard);
        self.disk()?
            .try_write(move |transaction| {
                let mut table = transaction.open_table(SHARDS)?;
                let messages = edit(read_first(&table, &keys)?);
                table.insert(keys[0].as_str(), messages.iter().map(String::as_str).collect::<Vec<_>>())?;
                Ok(())
            })
            .await
    }
}

fn read_first(
    table: &impl ReadableTable<&'static str, Vec<&'static str>>,
    keys: &[String],
) -> redb::Result<Vec<String>> {
    for key in keys {
        if let Some(row) = table.get(key.as_str())? {
            return Ok(row.value().into_iter().map(String::from).collect());
        }
    }
    Ok(Vec::new())
}
