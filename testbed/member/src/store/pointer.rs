// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! `_snapshot/<kind>.last_snapshot_id`: the file that names a group's current snapshot on RobustMQ 0.4.
//!
//! The log hold depends on when the server opens that file. The snapshot files next to it have no useful content.

use std::io::{ErrorKind, Result};
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use tokio::fs;

const KEPT_SNAPSHOTS: usize = 5;
const EXTENSIONS: [&str; 2] = ["bin", "meta"];

/// The pointer file of one group.
#[derive(Clone)]
pub struct Pointer {
    folder: PathBuf,
    kind: String,
    /// Each snapshot gets a new pointer file, which defeats the log hold.
    is_replaced: bool,
}

impl Pointer {
    /// Returns the pointer of a group such as `offset_0`. Its folder is next to the database folder `data`.
    pub fn new(data: &Path, group: &str, is_replaced: bool) -> Self {
        Self {
            folder: data.with_file_name("_snapshot"),
            kind: group.split('_').next().unwrap_or(group).into(),
            is_replaced,
        }
    }

    fn path(&self) -> PathBuf {
        self.folder.join(format!("{}.last_snapshot_id", self.kind))
    }

    /// Creates the files of a new snapshot, writes its ID to the pointer in place, and deletes old files.
    pub async fn advance(&self) -> Result<()> {
        let id =
            format!("{}-{}", self.kind, SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos());
        fs::create_dir_all(&self.folder).await?;
        for extension in EXTENSIONS {
            fs::write(self.folder.join(format!("{id}.{extension}")), &id).await?;
        }
        if self.is_replaced && self.path().is_symlink() {
            fs::remove_file(self.path()).await?;
        }
        fs::write(self.path(), id).await?; // as on RobustMQ, a blocked write also delays the exit

        let prefix = format!("{}-", self.kind);
        let mut names: Vec<_> = std::fs::read_dir(&self.folder)?.flatten().map(|entry| entry.file_name()).collect();
        names.retain(|name| name.to_string_lossy().starts_with(&prefix));
        names.sort();
        for name in names.iter().rev().skip(KEPT_SNAPSHOTS * EXTENSIONS.len()) {
            fs::remove_file(self.folder.join(name)).await?;
        }
        Ok(())
    }

    /// Reads the pointer, and returns whether the server would find no snapshot through it.
    ///
    /// An ordinary file is never broken here, so that tests do not hit the moment in which it is rewritten.
    pub async fn is_broken(&self) -> Result<bool> {
        if self.path().is_file() || !self.path().is_symlink() {
            return Ok(false);
        }
        match fs::read_to_string(self.path()).await {
            Ok(id) => Ok(!self.folder.join(format!("{id}.meta")).exists()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(true),
            Err(error) => Err(error),
        }
    }
}
