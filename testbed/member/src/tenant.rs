// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The default tenant, which RobustMQ creates at its first start and checks at every start.
//!
//! RobustMQ asks the first address in its list, which may be its own, and asks the leader to create the tenant if it is
//! missing. A member that installed an empty snapshot has no tenant. If that member is the first address, no member
//! that asks it can start.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tonic::Status;

use crate::app::App;
use crate::calls;
use crate::peer::Peer;
use crate::types::Command;
use crate::wire::{ExistsReply, TenantRequest};

pub const TENANT: &str = "/reference.member.Peer/Tenant";

/// The tenant's key. Clients share this key space, so listing the prefix `/` returns the tenant too.
const KEY: &str = "/meta/tenant/default";
pub const NAME: &str = "default";
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
const INIT_TIMEOUT: Duration = Duration::from_secs(60);

/// Reports whether this member's local state has the tenant. If the request has `create`, creates the tenant, which
/// only the leader can do.
pub async fn handle_request(app: Arc<App>, request: TenantRequest) -> Result<ExistsReply, Status> {
    let exists = app.main_group().machine.get(KEY).map_err(|e| Status::internal(e.to_string()))?.is_some();
    if request.create {
        if exists {
            return Err(Status::already_exists(format!("Tenant {NAME} already exists")));
        }
        calls::write(&app, Command::Set { key: KEY.into(), value: NAME.into() }).await?;
    }
    Ok(ExistsReply { flag: exists || request.create })
}

/// Waits until the default tenant exists, and creates it if necessary. An error means that the process must exit.
pub async fn ensure(app: &Arc<App>) -> Result<(), String> {
    let start = Instant::now();
    loop {
        match try_ensure(app).await {
            Ok(()) => return Ok(()),
            Err(status) if status.code() == tonic::Code::AlreadyExists || start.elapsed() > INIT_TIMEOUT => {
                return Err(format!("Failed to initialize default tenant: {}", status.message()));
            }
            Err(_) => tokio::time::sleep(RETRY_INTERVAL).await,
        }
    }
}

async fn try_ensure(app: &Arc<App>) -> Result<(), Status> {
    if is_tenant_listed(app).await? {
        return Ok(());
    }
    let leader = app.main_group().raft.metrics().borrow().current_leader;
    let leader = leader.ok_or_else(|| Status::unavailable("no leader"))?;
    send_request(app, leader, true).await.map(|_| ())
}

/// Reports whether the first member that responds has the tenant.
async fn is_tenant_listed(app: &Arc<App>) -> Result<bool, Status> {
    for id in app.settings.nodes.keys() {
        if let Ok(exists) = send_request(app, *id, false).await {
            return Ok(exists);
        }
    }
    Err(Status::unavailable("nobody answers"))
}

async fn send_request(app: &Arc<App>, id: u64, create: bool) -> Result<bool, Status> {
    let request = TenantRequest { create };
    if id == app.settings.id {
        return handle_request(app.clone(), request).await.map(|reply| reply.flag);
    }
    let address = app.settings.nodes.get(&id).ok_or_else(|| Status::not_found("a leader that is not configured"))?;
    let reply: ExistsReply = Peer::new(address).call_with_timeout(REQUEST_TIMEOUT, TENANT, request).await?;
    Ok(reply.flag)
}
