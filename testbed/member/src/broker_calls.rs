// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The calls with which brokers store their records in shape `v0_4`. Records are kept as they arrive; these lists ignore filters.

use std::collections::BTreeMap;
use std::sync::Arc;

use prost::Message;
use tonic::Status;

use crate::app::App;
use crate::calls::internal_error;
use crate::engine::controller::check_leader;
use crate::engine::model::EngineNode;
use crate::records::{Kind, StoredSession, all, decode, encode, now, unique_id};
use crate::wire::{
    BytesReply, CreateSessionsRequest, Empty, ExistsReply, NamedRecord, OffsetList, OffsetsRequest, RecordList,
    SaveOffsetsRequest, StoredOffset, TenantRecord,
};

/// The protocol of a share group whose request names none.
const MQTT_GROUP: u32 = 0;

async fn store(app: &App, kind: Kind, name: &str, record: &[u8]) -> Result<Empty, Status> {
    kind.write(app, vec![kind.row(name, record)]).await.map(|()| Empty {})
}

/// Lists all records of a kind.
pub async fn list(app: Arc<App>, kind: Kind) -> Result<RecordList, Status> {
    Ok(RecordList { records: kind.list(&app, "")? })
}

/// `CreateTopic`, `CreateUser` and `SetSubscribe`.
pub async fn store_named(app: Arc<App>, kind: Kind, request: NamedRecord) -> Result<Empty, Status> {
    store(&app, kind, &format!("{}/{}", request.scope, request.name), &request.record).await
}

/// `DeleteUser`, `DeleteConnector`, `DeleteSubscribe` and `DeleteShareGroup`.
pub async fn delete_named(app: Arc<App>, kind: Kind, request: NamedRecord) -> Result<Empty, Status> {
    kind.delete(&app, &format!("{}/{}", request.scope, request.name)).await.map(|()| Empty {})
}

/// Returns the rows that a reference broker caches. Only the leader answers, because a follower may lag.
pub async fn list_cached_records(app: Arc<App>, _: Empty) -> Result<BytesReply, Status> {
    check_leader(&app)?;
    let mut rows = Vec::new();
    for kind in [Kind::NODE, Kind::USER, Kind::TOPIC, Kind::SEGMENT] {
        rows.extend(kind.list_rows(&app, "")?);
    }
    Ok(BytesReply { value: encode(&rows)? })
}

/// `CreateAcl`. The record is JSON. The reference broker enforces no rule.
pub async fn create_access_rule(app: Arc<App>, request: TenantRecord) -> Result<Empty, Status> {
    let rule: serde_json::Value = serde_json::from_slice(&request.record).map_err(internal_error)?;
    store(&app, Kind::ACCESS_RULE, &format!("{}/{}", rule["tenant"], rule["name"]), &request.record).await
}

/// `CreateMail` and `CreateAgent`. Their records start with the tenant and a name.
pub async fn store_tenant_record(app: Arc<App>, kind: Kind, request: TenantRecord) -> Result<Empty, Status> {
    let (tenant, name): (String, String) = decode(&request.record)?;
    store(&app, kind, &format!("{tenant}/{name}"), &request.record).await
}

/// `CreateConnector`. The reference broker runs no connector.
pub async fn create_connector(app: Arc<App>, request: NamedRecord) -> Result<Empty, Status> {
    store_tenant_record(app, Kind::CONNECTOR, TenantRecord { scope: request.scope, record: request.record }).await
}

/// `CreateSession`. Transient sessions are only in memory, so members list different ones.
pub async fn create_sessions(app: Arc<App>, request: CreateSessionsRequest) -> Result<Empty, Status> {
    let mut rows = Vec::new();
    for session in request.sessions {
        let StoredSession { tenant, client_id, is_persistent, .. } = decode(&session.record)?;
        let name = format!("{tenant}/{client_id}");
        if is_persistent {
            rows.push(Kind::SESSION.row(&name, &session.record));
        } else {
            app.transient_sessions.lock().unwrap().insert(name, session.record);
        }
    }
    Kind::SESSION.write(&app, rows).await.map(|()| Empty {})
}

/// `DeleteSession`.
pub async fn delete_session(app: Arc<App>, request: NamedRecord) -> Result<Empty, Status> {
    let name = format!("{}/{}", request.scope, request.name);
    app.transient_sessions.lock().unwrap().remove(&name);
    Kind::SESSION.delete(&app, &name).await.map(|()| Empty {})
}

/// `ListSession`: the transient sessions, then the persistent ones.
pub async fn list_sessions(app: Arc<App>, _: Empty) -> Result<RecordList, Status> {
    let transient: Vec<Vec<u8>> = app.transient_sessions.lock().unwrap().values().cloned().collect();
    Ok(RecordList { records: [transient, Kind::SESSION.list(&app, "")?].concat() })
}

/// `CreateShareGroup`. The registered node that leads the fewest groups of the tenant becomes the leader, whatever
/// its roles. An existing group is returned unchanged.
pub async fn create_share_group(app: Arc<App>, request: NamedRecord) -> Result<BytesReply, Status> {
    let name = format!("{}/{}", request.scope, request.name);
    if let Some(value) = Kind::SHARE_GROUP.get(&app, &name)? {
        return Ok(BytesReply { value });
    }
    let start = encode(&(unique_id(), &request.scope, &request.name, choose_group_leader(&app, &request.scope)?))?;
    let protocol = if request.record.is_empty() { encode(&MQTT_GROUP)? } else { request.record };
    let value = [start, protocol, encode(&now())?].concat();
    store(&app, Kind::SHARE_GROUP, &name, &value).await?;
    Ok(BytesReply { value })
}

fn choose_group_leader(app: &App, tenant: &str) -> Result<u64, Status> {
    let mut counts: BTreeMap<u64, usize> = all::<EngineNode>(app)?.iter().map(|node| (node.id, 0)).collect();
    for record in Kind::SHARE_GROUP.list(app, &format!("{tenant}/"))? {
        let (.., leader): (String, String, String, u64) = decode(&record)?;
        counts.entry(leader).and_modify(|count| *count += 1);
    }
    let least_loaded = counts.into_iter().min_by_key(|&(id, count)| (count, id));
    least_loaded.map(|(id, _)| id).ok_or_else(|| internal_error("no node is registered"))
}

/// `AddShareGroupMember`.
pub async fn add_share_member(app: Arc<App>, request: BytesReply) -> Result<Empty, Status> {
    let (_, group, broker, _, id): (String, String, u64, String, String) = decode(&request.value)?;
    store(&app, Kind::SHARE_MEMBER, &format!("{broker}/{group}/{id}"), &request.value).await
}

/// `CreateNatsSubscribe`.
pub async fn create_nats_subscriptions(app: Arc<App>, request: RecordList) -> Result<Empty, Status> {
    for record in request.records {
        let (broker, _, connection, id): (u64, String, u64, String) = decode(&record)?;
        store(&app, Kind::NATS_SUBSCRIPTION, &format!("{broker}/{connection}/{id}"), &record).await?;
    }
    Ok(Empty {})
}

/// `SaveOffsetData`. An offset with an expected value is skipped if another value is stored.
pub async fn save_offsets(app: Arc<App>, request: SaveOffsetsRequest) -> Result<ExistsReply, Status> {
    let (mut rows, mut is_complete) = (Vec::new(), true);
    for group in request.groups {
        for mut offset in group.offsets {
            let name = format!("{}/{}/{}", group.tenant, group.group, offset.shard);
            if let Some(expected) = offset.expected.take() {
                let stored = Kind::OFFSET.get(&app, &name)?.unwrap_or_default();
                if StoredOffset::decode(stored.as_slice()).map_err(internal_error)?.offset != expected {
                    is_complete = false;
                    continue;
                }
            }
            rows.push(Kind::OFFSET.row(&name, &offset.encode_to_vec()));
        }
    }
    Kind::OFFSET.write(&app, rows).await.map(|()| ExistsReply { flag: is_complete })
}

/// `GetOffsetData`. It matches by prefix, as RobustMQ does: group `a` also returns the offsets of group `a/b`.
pub async fn get_offsets(app: Arc<App>, request: OffsetsRequest) -> Result<OffsetList, Status> {
    if request.tenant.is_empty() || request.group.is_empty() {
        return Err(Status::invalid_argument("tenant and group must not be empty"));
    }
    let records = Kind::OFFSET.list(&app, &format!("{}/{}/", request.tenant, request.group))?;
    let offsets = records.iter().map(|record| StoredOffset::decode(record.as_slice()).map_err(internal_error));
    Ok(OffsetList { offsets: offsets.collect::<Result<_, _>>()? })
}
