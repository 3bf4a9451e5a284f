// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! A member's settings, read from its configuration file, environment and command line.

mod contract;
mod env;
mod logs;
mod overrides;
mod v0_4;
mod version;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use serde::Deserialize;

pub use env::{Environment, Shape, SnapshotMode, admin_port};
pub use version::is_at_least;

/// Raft's heartbeat and election times in milliseconds, the number of log entries between snapshots, and the number of
/// entries that the log keeps although a snapshot contains them.
#[derive(Clone, Debug)]
pub struct RaftTimes {
    pub heartbeat: u64,
    pub election_min: u64,
    pub election_max: u64,
    pub snapshot_every: u64,
    pub log_kept: u64,
}

/// The RobustMQ roles of this process. Only shape `v0_4` has more than one choice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Roles {
    Complete,
    MetaOnly,
    /// `broker` and `engine`, without raft.
    Broker(MqttSettings),
    /// `meta`, `broker` and `engine` in a cluster of one process.
    Standalone(MqttSettings),
}

/// A broker's MQTT port, and the superuser that the broker creates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MqttSettings {
    pub port: u16,
    pub user: String,
    pub password: String,
}

/// The administrator credentials for the HTTP API of shape `v0_4`. The defaults are RobustMQ's published defaults.
#[derive(Clone, Debug, Deserialize)]
#[serde(default)]
pub struct Admin {
    pub username: String,
    pub password: String,
    pub jwt_secret: String,
    pub token_ttl_hours: u64,
}

impl Default for Admin {
    fn default() -> Self {
        Self {
            username: "admin".into(),
            password: "admin".into(),
            jwt_secret: "robustmq-change-me-in-production".into(),
            token_ttl_hours: 8,
        }
    }
}

/// The storage engine of shape `v0_4`.
#[derive(Clone, Debug, Default)]
pub struct EngineSettings {
    /// The host that the node registers; the pod's IP address if there is none.
    pub host: Option<String>,
    pub port: u16,
    pub folders: Vec<String>,
    /// Replicas and partitions of the topics that this node creates.
    pub replicas: u32,
    pub partitions: u32,
    /// A node without a heartbeat for this long is removed, and its shards get other leaders.
    pub node_timeout: Duration,
    pub rebalance_interval: Duration,
}

/// The settings of a running member, the same for every shape.
#[derive(Clone, Debug)]
pub struct Settings {
    pub shape: Shape,
    pub version: String,
    pub cluster_name: String,
    pub id: u64,
    pub nodes: BTreeMap<u64, String>,
    pub bind: String,
    pub grpc_port: u16,
    pub http_port: u16,
    pub admin_port: u16,
    pub data: PathBuf,
    pub groups: Vec<String>,
    pub roles: Roles,
    pub raft: RaftTimes,
    pub snapshots: SnapshotMode,
    pub admin: Admin,
    pub engine: EngineSettings,
    /// `None` disables logging.
    pub log_level: Option<String>,
    pub stops_on_sigterm: bool,
}

impl Settings {
    /// Reads the configuration file named on the command line and applies the environment's overrides.
    pub fn read(args: &[String], env: Environment) -> Result<Self, String> {
        let args = Arguments::parse(args)?;
        let conf = args.conf.as_deref().or(default_file(env.shape)).ok_or("usage: --conf FILE [--data-path DIR]")?;
        let text = std::fs::read_to_string(conf).map_err(|e| format!("config file {conf}: {e}"))?;
        let prefix = if env.shape == Shape::V0_4 { "ROBUST_MQ_SERVER" } else { "PLACEMENT_CENTER" };
        let text = overrides::apply_overrides(&text, prefix, |name| std::env::var(name).ok());
        let settings = match env.shape {
            Shape::V0_4 => v0_4::settings(&text, env)?,
            Shape::Contract | Shape::V0_1 => contract::settings(&text, args.data_path, env)?,
        };
        settings.validate()
    }

    /// Returns the address that peers use to reach this member. It is empty for a broker.
    pub fn own_address(&self) -> &str {
        self.nodes.get(&self.id).map_or("", String::as_str)
    }

    /// Returns the id and address of every other configured member.
    pub fn peers(&self) -> impl Iterator<Item = (u64, &str)> {
        self.nodes.iter().filter(|(id, _)| **id != self.id).map(|(id, addr)| (*id, addr.as_str()))
    }

    /// Reports whether the data directory records its member's id. RobustMQ's does not, so RobustMQ starts on a copy of
    /// any member's data.
    pub fn stores_node_id(&self) -> bool {
        self.shape == Shape::Contract
    }

    pub fn is_broker(&self) -> bool {
        matches!(self.roles, Roles::Broker(_))
    }

    fn validate(self) -> Result<Self, String> {
        if !self.is_broker() && !self.nodes.contains_key(&self.id) {
            return Err(format!("node {} is not among the configured nodes {:?}", self.id, self.nodes));
        }
        Ok(self)
    }
}

/// Returns the file that RobustMQ reads if `--conf` is not given. Shape `contract` has no default.
fn default_file(shape: Shape) -> Option<&'static str> {
    match shape {
        Shape::Contract => None,
        Shape::V0_1 => Some("config/placement-center.toml"),
        Shape::V0_4 => Some("config/server.toml"),
    }
}

struct Arguments {
    conf: Option<String>,
    data_path: Option<String>,
}

impl Arguments {
    fn parse(args: &[String]) -> Result<Self, String> {
        let mut conf = None;
        let mut data_path = None;
        let mut rest = args.iter();
        while let Some(arg) = rest.next() {
            let (name, value) = match arg.split_once('=') {
                Some((name, value)) => (name, Some(value.to_string())),
                None => (arg.as_str(), rest.next().cloned()),
            };
            let value = value.ok_or_else(|| format!("{name} wants a value"))?;
            match name {
                "--conf" => conf = Some(value),
                "--data-path" => data_path = Some(value),
                _ => return Err(format!("unknown argument {name}")),
            }
        }
        Ok(Self { conf, data_path })
    }
}

/// Converts the string keys of a TOML node table to numeric node ids.
fn parse_node_ids(nodes: BTreeMap<String, String>) -> Result<BTreeMap<u64, String>, String> {
    nodes
        .into_iter()
        .map(|(id, addr)| match id.parse() {
            Ok(id) => Ok((id, addr)),
            Err(_) => Err(format!("node id {id} is no number")),
        })
        .collect()
}
