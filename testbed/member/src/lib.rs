// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! A test stand-in for RobustMQ's placement-center that uses the same raft library. README.md describes what it
//! imitates.

mod admin;
mod api;
mod app;
mod broker;
mod broker_calls;
mod calls;
mod engine;
mod entry;
mod exposition;
mod faults;
mod first_start;
mod gate;
mod grpc;
mod health;
mod login;
mod membership;
mod meta_client;
mod network;
mod newer_metrics;
mod pace;
pub mod peer;
mod peer_calls;
mod probe;
mod reach;
mod records;
mod resolve;
mod run;
mod settings;
mod store;
mod tenant;
mod types;
mod users;
mod watchdog;
pub mod wire;

pub use run::{fault, serve};
