// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The configuration file of `broker-server` since v0.4.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::Deserialize;

use super::logs::Logs;
use super::version::is_at_least;
use super::{Admin, EngineSettings, Environment, MqttSettings, Roles, Settings, parse_node_ids};

const RAFT_DEFAULTS: [u64; 3] = [500, 10_000, 20_000];

/// Keys that are not here are silently ignored, as RobustMQ ignores them.
#[derive(Deserialize)]
struct File {
    cluster_name: Option<String>,
    broker_id: u64,
    broker_ip: Option<String>,
    meta_addrs: BTreeMap<String, String>,
    roles: Vec<String>,
    grpc_port: Option<u16>,
    http_port: Option<u16>,
    data_path: Option<String>,
    runtime: Option<Runtime>,
    #[serde(default)]
    meta_runtime: MetaRuntime,
    storage_runtime: Option<StorageRuntime>,
    #[serde(default)]
    log: Logs,
    #[serde(default)]
    admin: Admin,
    #[serde(default)]
    mqtt_runtime: MqttRuntime,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct MqttRuntime {
    server: MqttServer,
    auth: MqttAuth,
}

#[derive(Default, Deserialize)]
struct MqttServer {
    tcp_port: Option<u16>,
}

#[derive(Default, Deserialize)]
struct MqttAuth {
    default_user: Option<String>,
    default_password: Option<String>,
}

#[derive(Deserialize)]
struct StorageRuntime {
    #[serde(default)]
    data_path: Vec<String>,
    tcp_port: Option<u16>,
}

#[derive(Deserialize)]
struct Runtime {
    default_topic_replica_num: Option<u32>,
    default_topic_partition_num: Option<u32>,
}

#[derive(Default, Deserialize)]
struct MetaRuntime {
    heartbeat_timeout_ms: Option<u64>,
    segment_leader_rebalance_interval_ms: Option<u64>,
}

impl File {
    /// In RobustMQ, a key that is missing from a table has a different default than when the entire table is missing.
    fn engine(&self) -> EngineSettings {
        let (storage, runtime) = (self.storage_runtime.as_ref(), self.runtime.as_ref());
        let meta = &self.meta_runtime;
        EngineSettings {
            host: self.broker_ip.clone(),
            port: storage.map_or(1778, |table| table.tcp_port.unwrap_or(1779)),
            folders: storage.map(|table| table.data_path.clone()).unwrap_or_default(),
            replicas: runtime.map_or(2, |table| table.default_topic_replica_num.unwrap_or(1)),
            partitions: runtime.map_or(3, |table| table.default_topic_partition_num.unwrap_or(1)),
            node_timeout: Duration::from_millis(meta.heartbeat_timeout_ms.unwrap_or(30_000)),
            rebalance_interval: Duration::from_millis(meta.segment_leader_rebalance_interval_ms.unwrap_or(60_000)),
        }
    }

    fn mqtt(&self) -> MqttSettings {
        let MqttRuntime { server, auth } = &self.mqtt_runtime;
        MqttSettings {
            port: server.tcp_port.unwrap_or(1883),
            user: auth.default_user.clone().unwrap_or_else(|| "admin".into()),
            password: auth.default_password.clone().unwrap_or_else(|| "robustmq".into()),
        }
    }

    fn roles(&self) -> Result<Roles, String> {
        let has = |role: &str| self.roles.iter().any(|name| name == role);
        let engine_path = self.storage_runtime.as_ref().is_some_and(|engine| !engine.data_path.is_empty());
        match (has("meta"), has("engine")) {
            (_, true) if !engine_path => Err("[storage_runtime] data_path: the engine role needs at least one".into()),
            (true, true) if has("broker") && self.meta_addrs.len() == 1 => Ok(Roles::Standalone(self.mqtt())),
            (true, true) => Ok(Roles::Complete),
            (true, false) => Ok(Roles::MetaOnly),
            (false, true) if has("broker") => Ok(Roles::Broker(self.mqtt())),
            (false, _) => Err("roles: the reference member needs meta, or both broker and engine".into()),
        }
    }
}

/// Parses the text of the configuration file into settings.
pub fn settings(text: &str, env: Environment) -> Result<Settings, String> {
    let file: File = toml::from_str(text).map_err(|e| e.to_string())?;
    let roles = file.roles()?;
    let engine = file.engine();
    let data = file.data_path.unwrap_or_else(|| "./data".into());
    Ok(Settings {
        raft: env.times([None; 3], RAFT_DEFAULTS),
        snapshots: env.snapshots(),
        stops_on_sigterm: env.stops_on_sigterm()?,
        shape: env.shape,
        cluster_name: file.cluster_name.unwrap_or_else(|| "robust_mq_cluster_default".into()),
        id: file.broker_id,
        nodes: parse_node_ids(file.meta_addrs)?,
        bind: "0.0.0.0".into(),
        grpc_port: file.grpc_port.unwrap_or(1228),
        http_port: file.http_port.unwrap_or(58080),
        admin_port: env.admin_port,
        data: std::path::Path::new(&data).join(data_subdirectory(&env.version)),
        version: env.version,
        groups: match roles {
            Roles::Broker(_) => Vec::new(),
            _ => ["metadata_0", "offset_0", "data_0"].map(String::from).to_vec(),
        },
        roles,
        engine,
        log_level: file.log.console_level()?,
        admin: file.admin,
    })
}

/// Returns the name of the data subdirectory. v0.4.1 renamed the directory without migrating its contents.
fn data_subdirectory(version: &str) -> &'static str {
    if is_at_least(version, (0, 4, 1)) { "_rocksdb" } else { "_data" }
}
