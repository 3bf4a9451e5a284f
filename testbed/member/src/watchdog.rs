// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Detects when the async runtime or a raft group stops responding.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use crate::app::App;

const INTERVAL: Duration = Duration::from_millis(500);
const STUCK_TIMEOUT: Duration = Duration::from_secs(10);

/// The time at which the runtime and all raft groups last responded.
pub struct Watchdog {
    last_tick: Mutex<Instant>,
}

impl Default for Watchdog {
    fn default() -> Self {
        Self { last_tick: Mutex::new(Instant::now()) }
    }
}

impl Watchdog {
    /// Reports whether the last successful check is older than the limit.
    pub fn is_stuck(&self) -> bool {
        self.last_tick.lock().unwrap().elapsed() > STUCK_TIMEOUT
    }
}

/// Updates the watchdog for as long as the runtime schedules this task and every raft group responds.
pub async fn watch(app: Arc<App>) {
    loop {
        if app.faults.is_active("raft_stopped") {
            let _ = app.groups[0].raft.shutdown().await;
        }
        // A group that waits for the disk is not stuck, because a restart would not free any space.
        if app.probe.check().is_err() || all_groups_respond(&app).await {
            *app.watchdog.last_tick.lock().unwrap() = Instant::now();
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

async fn all_groups_respond(app: &App) -> bool {
    for group in &app.groups {
        // Only a timeout counts. A group that has stopped is reported separately, as dead.
        if tokio::time::timeout(STUCK_TIMEOUT, group.raft.is_initialized()).await.is_err() {
            return false;
        }
    }
    true
}
