// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Session expiry as in RobustMQ: each member deletes a session by its own timer, outside raft. A timer starts when the
//! member applies a disconnect, and is only in memory. A restarted member therefore keeps the sessions that it had timers for.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use crate::records::{StoredSession, decode_session_row};
use crate::types::Command;

/// The Unix time at which each session expires, by key.
#[derive(Clone, Default)]
pub struct SessionTimers(Arc<Mutex<HashMap<String, u64>>>);

impl SessionTimers {
    /// Starts or cancels the timers of the sessions that a raft entry stores.
    pub fn update(&self, command: &Command) {
        let Command::SetAll { rows } = command else { return };
        let mut timers = self.0.lock().unwrap();
        for (key, value) in rows {
            match decode_session_row(key, value).as_ref().and_then(StoredSession::expires_at) {
                Some(time) => timers.insert(key.clone(), time),
                None => timers.remove(key),
            };
        }
    }

    pub fn is_any_due(&self, now: u64) -> bool {
        self.0.lock().unwrap().values().any(|time| *time <= now)
    }

    /// Ends the timers that are due, and returns the keys of their sessions.
    pub fn take_due(&self, now: u64) -> Vec<String> {
        self.0.lock().unwrap().extract_if(|_, time| *time <= now).map(|(key, _)| key).collect()
    }
}
