// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The broker's client for the engine ports. It deliberately has the weakness of RobustMQ's client: there is no connect
//! timeout, so a request to a deleted pod's address blocks its connection for the entire request timeout.

use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use prost::Message;
use tonic::Status;

use super::RETRY_INTERVAL;
use crate::app::App;
use crate::calls::internal_error;
use crate::engine::model::{EngineNode, Segment};
use crate::engine::replica;
use crate::peer::Peer;
use crate::records;
use crate::wire::{Empty, ReadRequest, ShardMessages};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
const ATTEMPTS: u32 = 10;
const POOL_SIZE: usize = 4;

/// The connections for one method of one node. Requests use them in turn, and wait if theirs is busy.
#[derive(Default)]
struct Pool {
    requests: AtomicUsize,
    connections: [tokio::sync::Mutex<Option<Peer>>; POOL_SIZE],
}

#[derive(Default)]
pub struct StorageClient {
    pools: Mutex<HashMap<(u64, &'static str), Arc<Pool>>>,
}

impl StorageClient {
    /// Appends a payload on the shard's leader. Shards store text, so the payload is encoded.
    pub async fn write(&self, app: &Arc<App>, shard: &str, payload: &[u8]) -> Result<Empty, Status> {
        let request =
            ShardMessages { shard: shard.into(), messages: vec![STANDARD.encode(payload)], is_forwarded: true };
        match find_leader(app, shard)? {
            node if node == app.settings.id => replica::write(app.clone(), request).await,
            node => self.call(app, node, replica::WRITE, request).await,
        }
    }

    /// Returns the payloads from `offset` on.
    pub async fn read(&self, app: &Arc<App>, shard: &str, offset: u64) -> Result<Vec<Vec<u8>>, Status> {
        let request = ReadRequest { shard: shard.into(), offset };
        let reply = match find_leader(app, shard)? {
            node if node == app.settings.id => replica::read(app.clone(), request).await?,
            node => self.call(app, node, replica::READ, request).await?,
        };
        reply.messages.into_iter().map(|text| STANDARD.decode(text).map_err(internal_error)).collect()
    }

    async fn call<Q, A>(&self, app: &App, node: u64, path: &'static str, request: Q) -> Result<A, Status>
    where
        Q: Message + Clone + Send + Sync + 'static,
        A: Message + Default + Send + Sync + 'static,
    {
        let pool = self.pools.lock().unwrap().entry((node, path)).or_default().clone();
        let attempts = async {
            let mut kept = pool.connections[pool.requests.fetch_add(1, Ordering::Relaxed) % POOL_SIZE].lock().await;
            let mut error = Status::unknown("");
            for _ in 0..ATTEMPTS {
                let mut peer = kept.take().map_or_else(|| create_peer(app, node), Ok)?;
                match peer.call(path, request.clone()).await {
                    Ok(reply) => {
                        *kept = Some(peer);
                        return Ok(reply);
                    }
                    Err(status) => error = status,
                }
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
            Err(error)
        };
        tokio::time::timeout(REQUEST_TIMEOUT, attempts).await.unwrap_or_else(|_| {
            tracing::warn!(node, path, "storage request timed out");
            Err(Status::deadline_exceeded(format!("node {node} did not answer in {REQUEST_TIMEOUT:?}")))
        })
    }
}

fn find_leader(app: &App, shard: &str) -> Result<u64, Status> {
    let segment = records::find::<Segment>(app, shard)?;
    segment.map(|segment| segment.leader).ok_or_else(|| Status::not_found(format!("shard {shard} does not exist")))
}

fn create_peer(app: &App, id: u64) -> Result<Peer, Status> {
    let node = records::find::<EngineNode>(app, &id.to_string())?;
    let node = node.ok_or_else(|| Status::unavailable(format!("node {id} is not registered")))?;
    Ok(Peer::with_connect_timeout(&node.engine_address, None))
}
