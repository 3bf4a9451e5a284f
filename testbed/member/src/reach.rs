// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Tracks which members are reachable. Raft followers do not contact each other, so every member pings every other.
//!
//! A member whose DNS name has no address counts as absent instead of unreachable, because its pod does not exist. In
//! an ordered start after all members were stopped, the first member must not wait for the others: they start only
//! after it is ready.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use crate::app::App;
use crate::peer::Peer;
use crate::resolve::has_no_address;
use crate::wire::Empty;

pub const PING: &str = "/reference.member.Peer/Ping";

/// The time of each peer's last response, and the peers that have no DNS address.
#[derive(Default)]
pub struct Reachability {
    last_response: Mutex<HashMap<u64, Instant>>,
    absent: Mutex<HashSet<u64>>,
}

impl Reachability {
    /// Reports whether a member responded within the given time.
    pub fn responded_within(&self, id: u64, time: Duration) -> bool {
        self.last_response.lock().unwrap().get(&id).is_some_and(|at| at.elapsed() < time)
    }

    /// Returns the time since a member last responded, or `None` if it never has.
    pub fn time_since_response(&self, id: u64) -> Option<Duration> {
        self.last_response.lock().unwrap().get(&id).map(Instant::elapsed)
    }

    /// Reports whether a member's name had no address at the last DNS lookup.
    pub fn is_absent(&self, id: u64) -> bool {
        self.absent.lock().unwrap().contains(&id)
    }

    /// Records that a member has just responded or made a request.
    pub fn record_response(&self, id: u64) {
        self.last_response.lock().unwrap().insert(id, Instant::now());
        self.absent.lock().unwrap().remove(&id);
    }

    fn record_no_response(&self, id: u64, absent: bool) {
        let mut known = self.absent.lock().unwrap();
        if absent {
            known.insert(id)
        } else {
            known.remove(&id)
        };
    }
}

/// Keeps one ping task running for each peer in any group, and replaces the task when the peer's address changes.
pub async fn watch(app: Arc<App>) {
    let mut ping_tasks: BTreeMap<(u64, String), tokio::task::JoinHandle<()>> = BTreeMap::new();
    loop {
        let known = list_peers(&app);
        ping_tasks.retain(|member, task| {
            let keep = known.contains_key(&member.0) && known[&member.0] == member.1;
            if !keep {
                task.abort();
            }
            keep
        });
        for (id, address) in known {
            let app = app.clone();
            ping_tasks
                .entry((id, address.clone()))
                .or_insert_with(|| tokio::spawn(async move { ping(app, id, &address).await }));
        }
        tokio::time::sleep(Duration::from_millis(app.settings.raft.heartbeat)).await;
    }
}

fn list_peers(app: &App) -> BTreeMap<u64, String> {
    let mut members = BTreeMap::new();
    for metrics in app.metrics().values() {
        for (id, node) in metrics.membership_config.membership().nodes() {
            if *id != app.settings.id {
                members.insert(*id, node.rpc_addr.clone());
            }
        }
    }
    members
}

async fn ping(app: Arc<App>, id: u64, address: &str) {
    let interval = Duration::from_millis(app.settings.raft.heartbeat);
    let mut peer = Peer::new(address);
    loop {
        let is_cut_off = app.faults.is_active("peers_lost");
        if !is_cut_off
            && peer
                .call_with_timeout::<_, Empty>(interval.max(Duration::from_millis(250)), PING, Empty {})
                .await
                .is_ok()
        {
            app.reach.record_response(id);
        } else {
            app.reach.record_no_response(id, !is_cut_off && has_no_address(address).await);
        }
        tokio::time::sleep(interval).await;
    }
}
