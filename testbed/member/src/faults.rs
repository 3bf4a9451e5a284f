// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Fault injection. Each fault has an optional value and an optional expiry time.

use std::collections::BTreeMap;
use std::io;
use std::sync::Mutex;
use std::task::Waker;
use std::time::{Duration, Instant};

use serde::Serialize;

/// The names of all faults. README.md describes their effects.
pub const KINDS: [&str; 18] = [
    "deadlock",
    "peers_lost",
    "disk_full",
    "read_only",
    "slow_start",
    "never_ready",
    "no_leader",
    "slow_catch_up",
    "exit_at_start",
    "unresponsive",
    "threads_dead",
    "raft_stopped",
    "crash",
    "other_message_keys",
    "migrates_messages",
    "other_node_record",
    "replaces_pointer",
    "clock_ahead",
];

/// An active fault as the admin port shows it.
#[derive(Clone, Debug, Serialize)]
pub struct ActiveFault {
    pub value: Option<u64>,
    #[serde(skip)]
    expires_at: Option<Instant>,
}

/// The faults of this process.
#[derive(Default)]
pub struct Faults {
    active: Mutex<BTreeMap<String, ActiveFault>>,
    blocked_wakers: Mutex<Vec<Waker>>,
}

impl Faults {
    /// Reads `kind[=value],...`, the form of `REFERENCE_FAULT`.
    pub fn parse(list: &str) -> Result<Self, String> {
        let faults = Self::default();
        for item in list.split(',').map(str::trim).filter(|item| !item.is_empty()) {
            let (kind, value) = match item.split_once('=') {
                Some((kind, text)) => {
                    let value = text.parse().map_err(|_| format!("fault {kind}: {text} is no number"))?;
                    (kind, Some(value))
                }
                None => (item, None),
            };
            faults.set(kind, value, None)?;
        }
        Ok(faults)
    }

    /// Activates a fault for the given duration, or until it is cleared if the duration is `None`.
    pub fn set(&self, kind: &str, value: Option<u64>, duration: Option<Duration>) -> Result<(), String> {
        if !KINDS.contains(&kind) {
            return Err(format!("no such fault: {kind}; there are {}", KINDS.join(", ")));
        }
        let expires_at = duration.map(|time| Instant::now() + time);
        self.active.lock().unwrap().insert(kind.into(), ActiveFault { value, expires_at });
        Ok(())
    }

    /// Clears one fault, or every fault if `kind` is `all`.
    pub fn clear(&self, kind: &str) {
        let mut active = self.active.lock().unwrap();
        match kind {
            "all" => active.clear(),
            _ => drop(active.remove(kind)),
        }
    }

    /// Returns the active faults and drops the expired ones.
    pub fn list(&self) -> BTreeMap<String, ActiveFault> {
        let mut active = self.active.lock().unwrap();
        let now = Instant::now();
        active.retain(|_, fault| fault.expires_at.is_none_or(|end| now < end));
        active.clone()
    }

    /// Reports whether a fault is active.
    pub fn is_active(&self, kind: &str) -> bool {
        self.list().contains_key(kind)
    }

    /// Returns the fault's value, `default` if it has no value, or `None` if the fault is not active.
    pub fn value(&self, kind: &str, default: u64) -> Option<u64> {
        self.list().get(kind).map(|fault| fault.value.unwrap_or(default))
    }

    /// Returns ENOSPC or EROFS if the `disk_full` or `read_only` fault is active.
    pub fn check_disk(&self) -> io::Result<()> {
        const ENOSPC: i32 = 28;
        const EROFS: i32 = 30;
        if self.is_active("disk_full") {
            return Err(io::Error::from_raw_os_error(ENOSPC));
        }
        if self.is_active("read_only") {
            return Err(io::Error::from_raw_os_error(EROFS));
        }
        Ok(())
    }

    /// Reports whether the `deadlock` fault is active. If it is, registers the connection's waker for `wake_blocked`.
    pub fn should_block(&self, waker: &Waker) -> bool {
        let is_deadlocked = self.is_active("deadlock");
        if is_deadlocked {
            self.blocked_wakers.lock().unwrap().push(waker.clone());
        }
        is_deadlocked
    }

    /// Wakes every blocked connection so that it checks the `deadlock` fault again.
    pub fn wake_blocked(&self) {
        for waker in self.blocked_wakers.lock().unwrap().drain(..) {
            waker.wake();
        }
    }
}
