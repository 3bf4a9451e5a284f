// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The state that all parts of a running member share.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use openraft::SnapshotPolicy;

use crate::engine::Engine;
use crate::exposition::WriteStats;
use crate::faults::Faults;
use crate::meta_client::MetaClient;
use crate::network::Network;
use crate::pace::RateLimiter;
use crate::probe::Probe;
use crate::reach::Reachability;
use crate::records::{Kind, RecordCache};
use crate::settings::{Settings, Shape};
use crate::store::{Identity, LogStore, Machine, Pointer};
use crate::types::{Metrics, Raft};
use crate::watchdog::Watchdog;

/// One raft group.
pub struct Group {
    pub name: String,
    pub raft: Raft,
    pub machine: Machine,
    pub writes: WriteStats,
}

/// A running member.
pub struct App {
    pub settings: Settings,
    pub faults: Arc<Faults>,
    /// The raft groups, in the order in which a join or leave processes them.
    pub groups: Vec<Group>,
    pub engine: Engine,
    pub meta: MetaClient,
    /// Only a broker has this cache, in place of the raft groups.
    pub cache: Option<RecordCache>,
    /// MQTT sessions that are not stored, by tenant and client id.
    pub transient_sessions: Mutex<BTreeMap<String, Vec<u8>>>,
    /// Empty unless the process is a broker.
    pub sessions: crate::broker::sessions::Sessions,
    pub probe: Probe,
    pub reach: Reachability,
    pub watchdog: Watchdog,
    pub catch_up_limiter: RateLimiter,
    pub stopping: AtomicBool,
    pub started: Instant,
}

impl App {
    /// Opens the stores and starts raft for every group.
    pub async fn start(settings: Settings, faults: Arc<Faults>) -> Result<Self, String> {
        let raft_folder = settings.data.join("raft");
        for folder in [&raft_folder, &settings.data.join("storage")] {
            std::fs::create_dir_all(folder).map_err(|e| format!("{}: {e}", folder.display()))?;
        }
        let metadata = raft_folder.join("metadata");
        let owner = settings.stores_node_id().then_some(settings.id);
        let identity = Identity::open(&metadata, owner, &settings.cluster_name, faults.clone())?;
        let mut groups = Vec::new();
        for name in &settings.groups {
            let group = start_group(name, &settings, &identity, &faults).await;
            groups.push(group.map_err(|e| format!("group {name}: {e}"))?);
        }
        Ok(Self {
            engine: Engine::new(&settings, faults.clone()),
            meta: MetaClient::new(settings.nodes.values().cloned().collect()),
            cache: settings.is_broker().then(RecordCache::default),
            transient_sessions: Mutex::default(),
            sessions: Default::default(),
            probe: Probe::start(settings.data.clone(), faults.clone()),
            reach: Reachability::default(),
            watchdog: Watchdog::default(),
            catch_up_limiter: RateLimiter::default(),
            stopping: AtomicBool::new(false),
            started: Instant::now(),
            settings,
            faults,
            groups,
        })
    }

    /// Returns the group with this name, or `None` if there is no such group.
    pub fn group(&self, name: &str) -> Option<&Group> {
        self.groups.iter().find(|group| group.name == name)
    }

    /// Returns the group that stores the clients' key-value data.
    pub fn main_group(&self) -> &Group {
        &self.groups[0]
    }

    /// Returns the current raft metrics of every group, by group name.
    pub fn metrics(&self) -> BTreeMap<String, Metrics> {
        self.groups.iter().map(|group| (group.name.clone(), group.raft.metrics().borrow().clone())).collect()
    }
}

type BoxError = Box<dyn std::error::Error + Send + Sync>;

async fn start_group(
    name: &str,
    settings: &Settings,
    identity: &Identity,
    faults: &Arc<Faults>,
) -> Result<Group, BoxError> {
    let file = format!("{name}.redb");
    let log_path = settings.data.join("raft/logs").join(&file);
    let log = LogStore::open(name, log_path, identity.clone(), faults.clone()).await?;
    let kv_path = settings.data.join("storage/kv").join(&file);
    let snapshots = settings.data.join("raft/snapshots");
    let machine = Machine::open(name, kv_path, snapshots, settings.snapshots, faults.clone()).await?;
    let pointer = Pointer::new(&settings.data, name, faults.is_active("replaces_pointer"));
    let machine = machine.with_pointer((settings.shape == Shape::V0_4).then_some(pointer));
    if Kind::SESSION.is_in_group(name) {
        tokio::spawn(machine.clone().keep_expiring_sessions());
    }
    // v0.1 has no connect timeout of its own for raft connections. It waits for the kernel's timeout.
    let waits_for_kernel_timeout = settings.shape == Shape::V0_1;
    let network = Network { group: name.into(), faults: faults.clone(), waits_for_kernel_timeout };
    let config = Arc::new(raft_config(settings).validate()?);
    let raft = Raft::new(settings.id, config, network, log, machine.clone()).await?;
    Ok(Group { name: name.into(), raft, machine, writes: WriteStats::default() })
}

/// Returns the timeout for installing a snapshot. RobustMQ keeps openraft's default, which is too short for its large
/// snapshots, so a follower that was frozen in the meantime receives a new snapshot.
fn snapshot_install_timeout_ms(shape: Shape) -> u64 {
    if shape == Shape::Contract { 10_000 } else { 200 }
}

fn raft_config(settings: &Settings) -> openraft::Config {
    let times = &settings.raft;
    openraft::Config {
        cluster_name: settings.cluster_name.clone(),
        heartbeat_interval: times.heartbeat,
        election_timeout_min: times.election_min,
        election_timeout_max: times.election_max,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(times.snapshot_every),
        max_in_snapshot_log_to_keep: times.log_kept,
        install_snapshot_timeout: snapshot_install_timeout_ms(settings.shape),
        snapshot_max_chunk_size: 1 << 20,
        ..Default::default()
    }
}
