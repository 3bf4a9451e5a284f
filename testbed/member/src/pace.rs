// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! A rate limiter that allows one event per interval.

use std::sync::Mutex;
use std::time::{Duration, Instant};

/// A rate limiter. It stores the time of the last allowed event.
#[derive(Default)]
pub struct RateLimiter {
    last: Mutex<Option<Instant>>,
}

impl RateLimiter {
    /// Returns true and starts a new interval if the previous interval has elapsed.
    pub fn try_acquire(&self, interval: Duration) -> bool {
        let mut last = self.last.lock().unwrap();
        let due = last.is_none_or(|at| at.elapsed() >= interval);
        if due {
            *last = Some(Instant::now());
        }
        due
    }
}
