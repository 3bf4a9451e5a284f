// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The environment variables, most of them baked into an image.

use std::env;
use std::str::FromStr;

use super::RaftTimes;

const LOG_KEPT: u64 = 1000;

/// The RobustMQ variant that this member imitates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    Contract,
    V0_1,
    V0_4,
}

impl FromStr for Shape {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "contract" => Ok(Self::Contract),
            "v0_1" => Ok(Self::V0_1),
            "v0_4" => Ok(Self::V0_4),
            other => Err(format!("REFERENCE_SHAPE={other}: contract, v0_1 or v0_4")),
        }
    }
}

/// How installing a snapshot changes a member's key-value state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotMode {
    /// The snapshot replaces the state.
    Complete,
    /// The snapshot's keys are added to the state, and no key is deleted.
    Additive,
    /// No key is restored. The member continues from the snapshot's index with its old state.
    Empty,
}

impl FromStr for SnapshotMode {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "complete" => Ok(Self::Complete),
            "additive" => Ok(Self::Additive),
            "empty" => Ok(Self::Empty),
            other => Err(format!("{other}: complete, additive or empty")),
        }
    }
}

/// The settings from environment variables. `None` means that the configuration file or the default applies.
#[derive(Clone, Debug)]
pub struct Environment {
    pub shape: Shape,
    pub version: String,
    pub fault: String,
    pub admin_port: u16,
    pub node_id: Option<u64>,
    pub group_count: usize,
    heartbeat: Option<u64>,
    election_min: Option<u64>,
    election_max: Option<u64>,
    snapshot_every: Option<u64>,
    log_kept: Option<u64>,
    snapshots: Option<SnapshotMode>,
    sigterm: Option<String>,
}

impl Environment {
    /// Reads all variables and returns an error if a value cannot be parsed.
    pub fn read() -> Result<Self, String> {
        Ok(Self {
            shape: parse_variable("REFERENCE_SHAPE")?.unwrap_or(Shape::Contract),
            version: env::var("REFERENCE_VERSION").unwrap_or_else(|_| "0.3.0".into()),
            fault: env::var("REFERENCE_FAULT").unwrap_or_default(),
            admin_port: admin_port()?,
            node_id: parse_variable("PLACEMENT_CENTER_NODE_ID")?,
            group_count: parse_variable("REFERENCE_GROUPS")?.unwrap_or(1),
            heartbeat: parse_variable("REFERENCE_HEARTBEAT_MS")?,
            election_min: parse_variable("REFERENCE_ELECTION_MIN_MS")?,
            election_max: parse_variable("REFERENCE_ELECTION_MAX_MS")?,
            snapshot_every: parse_variable("REFERENCE_SNAPSHOT_EVERY")?,
            log_kept: parse_variable("REFERENCE_LOG_KEPT")?,
            snapshots: parse_variable("REFERENCE_SNAPSHOTS")?,
            sigterm: env::var("REFERENCE_SIGTERM").ok(),
        })
    }

    /// Returns the raft timing settings. The environment overrides the file, and the file overrides the default.
    pub fn times(&self, file: [Option<u64>; 3], default: [u64; 3]) -> RaftTimes {
        let [heartbeat, min, max] = file;
        let snapshot_every = self.snapshot_every.unwrap_or(if self.shape == Shape::V0_4 { 100 } else { 5000 });
        // Only v0.4 keeps more log entries than the interval between two snapshots.
        let log_kept = if self.shape == Shape::V0_4 { LOG_KEPT } else { snapshot_every.min(LOG_KEPT) };
        RaftTimes {
            heartbeat: self.heartbeat.or(heartbeat).unwrap_or(default[0]),
            election_min: self.election_min.or(min).unwrap_or(default[1]),
            election_max: self.election_max.or(max).unwrap_or(default[2]),
            snapshot_every,
            log_kept: self.log_kept.unwrap_or(log_kept),
        }
    }

    /// Returns the snapshot install mode: `REFERENCE_SNAPSHOTS` if set, otherwise that of the imitated version.
    pub fn snapshots(&self) -> SnapshotMode {
        self.snapshots.unwrap_or(match self.shape {
            Shape::Contract => SnapshotMode::Complete,
            Shape::V0_1 => SnapshotMode::Additive,
            Shape::V0_4 => SnapshotMode::Empty,
        })
    }

    /// Reports whether SIGTERM stops the process. v0.1 handles only SIGINT.
    pub fn stops_on_sigterm(&self) -> Result<bool, String> {
        match self.sigterm.as_deref() {
            None => Ok(self.shape != Shape::V0_1),
            Some("graceful") => Ok(true),
            Some("ignore") => Ok(false),
            Some(other) => Err(format!("REFERENCE_SIGTERM={other}: ignore or graceful")),
        }
    }
}

/// Returns the admin port. The `fault` subcommand needs this setting and no other.
pub fn admin_port() -> Result<u16, String> {
    Ok(parse_variable("REFERENCE_ADMIN_PORT")?.unwrap_or(1299))
}

fn parse_variable<T: FromStr>(name: &str) -> Result<Option<T>, String> {
    match env::var(name) {
        Err(_) => Ok(None),
        Ok(text) => text.parse().map(Some).map_err(|_| format!("{name}={text} is not understood")),
    }
}
