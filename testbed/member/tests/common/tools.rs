// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Polling and port allocation for tests.

use std::net::TcpListener;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::{Duration, Instant};

/// The offset of the next block of ports. All blocks are below the kernel's ephemeral port range.
static NEXT_PORT: AtomicU16 = AtomicU16::new(0);

/// Calls `check` until it returns a value. Returns `None` after the timeout.
pub fn poll_until<T>(timeout: Duration, mut check: impl FnMut() -> Option<T>) -> Option<T> {
    let start = Instant::now();
    loop {
        if let Some(value) = check() {
            return Some(value);
        }
        if start.elapsed() > timeout {
            return None;
        }
        std::thread::sleep(Duration::from_millis(50));
    }
}

/// Returns the first port of a block of 50 free ports.
pub fn find_free_ports() -> u16 {
    let offset = (std::process::id() % 100) as u16 * 100;
    loop {
        let base = 15_000 + offset + NEXT_PORT.fetch_add(50, Ordering::Relaxed);
        if (base..base + 50).all(|port| TcpListener::bind(("127.0.0.1", port)).is_ok()) {
            return base;
        }
    }
}
