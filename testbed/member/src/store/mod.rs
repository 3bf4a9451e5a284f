// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! A member's on-disk storage. Nothing is acknowledged before it is synced.

mod disk;
mod identity;
mod log;
mod machine;
mod pointer;
mod session_timers;
mod snapshots;

pub use disk::{Disk, write_durably};
pub use identity::Identity;
pub use log::LogStore;
pub use machine::Machine;
pub use pointer::Pointer;
