// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Black-box tests of a single member and of a three-member cluster.

#[path = "../common/mod.rs"]
mod common;

mod content;
mod data;
mod groups;
mod health;
mod layout;
mod order;
mod shapes;
mod shards;
mod v0_1;
mod v0_4;
