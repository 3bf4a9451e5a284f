// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The gRPC calls that read shard placement. Every member answers from its local state.

use std::sync::Arc;

use tonic::Status;

use super::model::Segment;
use crate::app::App;
use crate::calls::internal_error;
use crate::records::{self, Kind};
use crate::wire::{LeoReply, LeoRequest, ListShardsRequest, RecordList};

pub const QUERY_LEO: &str = "/broker.BrokerService/QueryReplicaLeo";

fn list_by_shard(app: &App, kind: Kind, shard: &str) -> Result<RecordList, Status> {
    let records = if shard.is_empty() { kind.list(app, "")? } else { Vec::from_iter(kind.get(app, shard)?) };
    Ok(RecordList { records })
}

/// `ListShard`: an empty name lists all shards.
pub async fn list_shards(app: Arc<App>, request: ListShardsRequest) -> Result<RecordList, Status> {
    list_by_shard(&app, Kind::SHARD, &request.shard)
}

/// `ListSegment`: only an empty name with segment -1 lists all segments. An empty request lists none.
pub async fn list_segments(app: Arc<App>, request: ListShardsRequest) -> Result<RecordList, Status> {
    if request.segment == -1 || (request.segment == 0 && !request.shard.is_empty()) {
        return list_by_shard(&app, Kind::SEGMENT, &request.shard);
    }
    Ok(RecordList::default())
}

/// `QueryReplicaLeo`: how many messages of a shard this member has. A replica that lost its data reports 0.
/// A broker that has reached no member knows only the shards that `UpdateCache` has given it.
pub async fn query_leo(app: Arc<App>, request: LeoRequest) -> Result<LeoReply, Status> {
    let segment = records::find::<Segment>(&app, &request.shard)?;
    if segment.is_none() && !app.engine.retention_seconds.lock().unwrap().contains_key(&request.shard) {
        return Ok(LeoReply::default());
    }
    let segment = segment.unwrap_or_default();
    let end_offset = app.engine.messages.read(&request.shard).map_err(internal_error)?.len() as u64;
    let available = end_offset > 0 || segment.has_replica(app.settings.id) || segment.leader == app.settings.id;
    Ok(LeoReply { end_offset, leader_epoch: segment.leader_epoch, start_offset: 0, available })
}
