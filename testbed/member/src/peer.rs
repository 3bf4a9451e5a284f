// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The gRPC client that one member uses to call another. It reconnects after a failure.

use std::time::Duration;

use hyper_util::rt::TokioIo;
use prost::Message;
use tokio::task::JoinHandle;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::{Channel, Endpoint, Uri};
use tonic::{Request, Status};
use tonic_prost::ProstCodec;

use crate::resolve::{CONNECT_TIMEOUT, connect};

/// The gRPC message size limit. Snapshots and large log entries exceed the default of 4 MiB.
pub const MESSAGE_LIMIT: usize = 64 << 20;

/// A peer's address and the cached connection to that peer.
pub struct Peer {
    address: String,
    channel: Option<Channel>,
    connect_timeout: Option<Duration>,
    waits_for_kernel_timeout: bool,
    /// A connection attempt that continues after the calls that waited for it are cancelled.
    pending_connection: Option<JoinHandle<Result<Channel, Status>>>,
}

impl Peer {
    /// Creates a client that connects on its first call.
    pub fn new(address: &str) -> Self {
        Self::with_connect_timeout(address, Some(CONNECT_TIMEOUT))
    }

    /// Creates a client with another connect timeout. With `None`, an attempt lasts until its call is cancelled.
    pub fn with_connect_timeout(address: &str, connect_timeout: Option<Duration>) -> Self {
        Self {
            address: address.into(),
            channel: None,
            connect_timeout,
            waits_for_kernel_timeout: false,
            pending_connection: None,
        }
    }

    /// Creates a client that never abandons a connection attempt, like v0.1's connection pool. If the address no longer
    /// exists, the client waits until the kernel times out.
    pub fn without_connect_timeout(address: &str) -> Self {
        Self { waits_for_kernel_timeout: true, ..Self::new(address) }
    }

    async fn open(&mut self) -> Result<Channel, Status> {
        if !self.waits_for_kernel_timeout {
            return open(&self.address, self.connect_timeout).await;
        }
        let address = self.address.clone();
        let pending_connection =
            self.pending_connection.get_or_insert_with(|| tokio::spawn(async move { open(&address, None).await }));
        let opened = pending_connection.await;
        self.pending_connection = None;
        opened.unwrap_or_else(|e| Err(Status::internal(e.to_string())))
    }

    /// Calls a unary method. The connection is reused only if the peer responds; cancelling the call drops it.
    pub async fn call<Q, A>(&mut self, path: &'static str, request: Q) -> Result<A, Status>
    where
        Q: Message + Send + Sync + 'static,
        A: Message + Default + Send + Sync + 'static,
    {
        let channel = match self.channel.take() {
            Some(channel) => channel,
            None => self.open().await?,
        };
        let mut client = tonic::client::Grpc::new(channel.clone())
            .max_decoding_message_size(MESSAGE_LIMIT)
            .max_encoding_message_size(MESSAGE_LIMIT);
        client.ready().await.map_err(|e| Status::unavailable(e.to_string()))?;
        let codec = ProstCodec::<Q, A>::default();
        let response = client.unary(Request::new(request), PathAndQuery::from_static(path), codec).await;
        if response.as_ref().err().is_none_or(|status| status.code() == tonic::Code::Internal) {
            self.channel = Some(channel);
        }
        Ok(response?.into_inner())
    }

    /// Calls a unary method and returns `DEADLINE_EXCEEDED` if the call takes longer than `limit`.
    pub async fn call_with_timeout<Q, A>(
        &mut self,
        limit: Duration,
        path: &'static str,
        request: Q,
    ) -> Result<A, Status>
    where
        Q: Message + Send + Sync + 'static,
        A: Message + Default + Send + Sync + 'static,
    {
        match tokio::time::timeout(limit, self.call(path, request)).await {
            Ok(response) => response,
            Err(_) => Err(Status::deadline_exceeded(format!("{} did not answer in {limit:?}", self.address))),
        }
    }
}

async fn open(address: &str, limit: Option<Duration>) -> Result<Channel, Status> {
    let endpoint =
        Endpoint::from_shared(format!("http://{address}")).map_err(|e| Status::invalid_argument(e.to_string()))?;
    let connector = tower::service_fn(move |uri: Uri| async move {
        let authority = uri.authority().map(|a| a.as_str()).unwrap_or_default();
        connect(authority, limit).await.map(TokioIo::new)
    });
    endpoint
        .connect_with_connector(connector)
        .await
        .map_err(|e| Status::unavailable(format!("{address}: {}", root_cause(&e))))
}

/// Returns the text of the innermost error, because tonic's transport error does not state the cause.
fn root_cause(error: &dyn std::error::Error) -> String {
    match error.source() {
        Some(source) => root_cause(source),
        None => error.to_string(),
    }
}
