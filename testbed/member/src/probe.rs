// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The storage probe: a thread that writes, syncs and reads back a file in the data directory.

use std::io;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use crate::faults::Faults;
use crate::store::write_durably;

const INTERVAL: Duration = Duration::from_secs(2);
/// The probe counts as failed if its last result is older than this, because its write is hanging.
const MAX_RESULT_AGE: Duration = Duration::from_secs(10);

/// The last result of the probe.
pub struct Probe {
    last: Arc<Mutex<(Instant, Result<(), String>)>>,
    thread: JoinHandle<()>,
}

impl Probe {
    /// Runs the first probe and then starts the thread that repeats it.
    pub fn start(data: PathBuf, faults: Arc<Faults>) -> Self {
        let last = Arc::new(Mutex::new((Instant::now(), probe_storage(&data, &faults))));
        let result = last.clone();
        let thread = std::thread::spawn(move || {
            loop {
                std::thread::sleep(INTERVAL);
                let outcome = probe_storage(&data, &faults);
                *result.lock().unwrap() = (Instant::now(), outcome);
            }
        });
        Self { last, thread }
    }

    /// Returns an error with the reason if the storage is not writable.
    pub fn check(&self) -> Result<(), String> {
        let (checked_at, outcome) = self.last.lock().unwrap().clone();
        if checked_at.elapsed() > MAX_RESULT_AGE {
            return Err("the storage probe hangs".into());
        }
        outcome
    }

    /// Reports whether the probe thread has exited.
    pub fn has_exited(&self) -> bool {
        self.thread.is_finished()
    }
}

fn probe_storage(data: &std::path::Path, faults: &Faults) -> Result<(), String> {
    let path = data.join("storage").join("probe");
    let content = humantime::format_rfc3339_nanos(std::time::SystemTime::now()).to_string();
    let attempt = || -> io::Result<bool> {
        write_durably(&path, content.as_bytes(), faults)?;
        Ok(std::fs::read(&path)? == content.as_bytes())
    };
    match attempt() {
        Ok(true) => Ok(()),
        Ok(false) => Err(format!("{} does not hold what was written", path.display())),
        Err(error) => Err(error.to_string()),
    }
}
