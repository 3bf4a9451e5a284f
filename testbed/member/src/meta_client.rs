// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The gRPC client for `meta_addrs`, with the timeouts of RobustMQ's client.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use prost::Message;
use tonic::{Code, Status};

use crate::peer::Peer;

/// The limit for connecting, and also for an entire attempt.
const TIMEOUT: Duration = Duration::from_secs(5);

pub struct MetaClient {
    addresses: Vec<String>,
    /// By method, the index of the address that last accepted a call, and the connection to that address.
    kept: Mutex<HashMap<&'static str, (usize, Peer)>>,
}

impl MetaClient {
    pub fn new(addresses: Vec<String>) -> Self {
        Self { addresses, kept: Mutex::default() }
    }

    /// Tries each member once, until one accepts the call. Returns the last error if none does.
    pub async fn call<Q, A>(&self, path: &'static str, request: Q) -> Result<A, Status>
    where
        Q: Message + Clone + Send + Sync + 'static,
        A: Message + Default + Send + Sync + 'static,
    {
        let (first, mut kept) = self.kept.lock().unwrap().remove(path).unzip();
        let mut error = Status::unavailable("meta_addrs is empty");
        for step in 0..self.addresses.len() {
            let index = (first.unwrap_or(0) + step) % self.addresses.len();
            let mut peer =
                kept.take().unwrap_or_else(|| Peer::with_connect_timeout(&self.addresses[index], Some(TIMEOUT)));
            match peer.call_with_timeout(TIMEOUT, path, request.clone()).await {
                Ok(reply) => {
                    self.kept.lock().unwrap().insert(path, (index, peer));
                    return Ok(reply);
                }
                Err(status) if status.code() == Code::DataLoss => return Err(status),
                Err(status) => error = status,
            }
        }
        Err(error)
    }
}
