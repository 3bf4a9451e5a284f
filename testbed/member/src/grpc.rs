// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The gRPC port: a table of paths, served as gRPC and as gRPC-web over HTTP/1.1.

use std::future::Future;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::routing::{MethodRouter, post};
use prost::Message;
use tonic::service::Routes;
use tonic::{Response, Status};
use tonic_prost::ProstCodec;
use tonic_web::GrpcWebLayer;

use crate::app::App;
use crate::broker::sessions;
use crate::broker_calls::{self, list};
use crate::engine::{self, controller, replica};
use crate::gate::BlockableListener;
use crate::peer::MESSAGE_LIMIT;
use crate::records::Kind;
use crate::settings::Shape;
use crate::wire::{
    BytesReply, CENTER_KV, CENTER_MQTT, CENTER_RAFT, CENTER_SERVICE, Empty, META_SERVICE, MQ9_SERVICE, MQTT_SERVICE,
    NATS_SERVICE, PEER_SERVICE, RecordList, SHARD_SERVICE,
};
use crate::{calls, peer_calls, tenant};

/// Serves the gRPC port until the process exits.
pub async fn serve(app: Arc<App>, gate: BlockableListener) -> Result<(), String> {
    serve_routes(routes(&app), gate).await
}

/// Serves the engine port. The protocol is specific to the reference member.
pub async fn serve_engine(app: Arc<App>, gate: BlockableListener) {
    let table = Router::new()
        .route(replica::WRITE, method(&app, replica::write))
        .route(replica::READ, method(&app, replica::read))
        .route(replica::FETCH, method(&app, replica::fetch));
    if let Err(error) = serve_routes(table, gate).await {
        tracing::error!(error, "the engine port is closed");
    }
}

async fn serve_routes(table: Router, gate: BlockableListener) -> Result<(), String> {
    let table = table.fallback(async || Status::unimplemented("").into_http::<tonic::body::Body>());
    tonic::transport::Server::builder()
        .accept_http1(true)
        .layer(GrpcWebLayer::new())
        .add_routes(Routes::from(table))
        .serve_with_incoming(gate.into_stream())
        .await
        .map_err(|e| format!("gRPC server: {e}"))
}

fn routes(app: &Arc<App>) -> Router {
    if app.settings.is_broker() {
        return Router::new()
            .route(engine::calls::QUERY_LEO, method(app, engine::calls::query_leo))
            .route(sessions::UPDATE_CACHE, method(app, sessions::update_cache));
    }
    let mut table = peer_routes(app);
    if app.settings.shape != Shape::V0_1 {
        table = table.merge(meta_routes(app));
    }
    if app.settings.shape == Shape::V0_4 {
        let table = table.route(sessions::UPDATE_CACHE, method(app, sessions::update_cache));
        table.merge(shard_routes(app)).merge(broker_routes(app))
    } else {
        table.merge(center_routes(app))
    }
}

/// Returns the shard placement routes of RobustMQ v0.4.
fn shard_routes(app: &Arc<App>) -> Router {
    Router::new()
        .route(&format!("{META_SERVICE}/NodeList"), method(app, |app, _: Empty| list(app, Kind::NODE)))
        .route(&format!("{META_SERVICE}/RegisterNode"), method(app, controller::register_node))
        .route(&format!("{META_SERVICE}/UnRegisterNode"), method(app, controller::unregister_node))
        .route(&format!("{SHARD_SERVICE}/CreateShard"), method(app, controller::create_shard))
        .route(&format!("{SHARD_SERVICE}/ListShard"), stream(app, engine::calls::list_shards))
        .route(&format!("{SHARD_SERVICE}/ListSegment"), stream(app, engine::calls::list_segments))
        .route(engine::calls::QUERY_LEO, method(app, engine::calls::query_leo))
        .route(replica::HEARTBEAT, method(app, controller::heartbeat))
}

/// Returns the routes for broker records in RobustMQ v0.4.
fn broker_routes(app: &Arc<App>) -> Router {
    let unary = |kind| method(app, move |app, _: Empty| list(app, kind));
    let streamed = |kind| stream(app, move |app, _: Empty| list(app, kind));
    let named = |kind| method(app, move |app, request| broker_calls::store_named(app, kind, request));
    let deleted = |kind| method(app, move |app, request| broker_calls::delete_named(app, kind, request));
    let of_tenant = |kind| method(app, move |app, request| broker_calls::store_tenant_record(app, kind, request));
    let table = [
        (PEER_SERVICE, "CachedRecords", method(app, broker_calls::list_cached_records)),
        (PEER_SERVICE, "StoredSubscriptions", unary(Kind::SUBSCRIPTION)),
        (META_SERVICE, "SaveOffsetData", method(app, broker_calls::save_offsets)),
        (META_SERVICE, "GetOffsetData", method(app, broker_calls::get_offsets)),
        (META_SERVICE, "CreateShareGroup", method(app, broker_calls::create_share_group)),
        (META_SERVICE, "DeleteShareGroup", deleted(Kind::SHARE_GROUP)),
        (META_SERVICE, "ListShareGroup", unary(Kind::SHARE_GROUP)),
        (META_SERVICE, "AddShareGroupMember", method(app, broker_calls::add_share_member)),
        (META_SERVICE, "ListShareGroupMember", unary(Kind::SHARE_MEMBER)),
        (MQTT_SERVICE, "CreateTopic", method(app, engine::topics::create)),
        (MQTT_SERVICE, "ListTopic", stream(app, engine::topics::list)),
        (MQTT_SERVICE, "CreateUser", named(Kind::USER)),
        (MQTT_SERVICE, "DeleteTopic", method(app, engine::topics::delete)),
        (MQTT_SERVICE, "DeleteUser", deleted(Kind::USER)),
        (MQTT_SERVICE, "DeleteSubscribe", deleted(Kind::SUBSCRIPTION)),
        (MQTT_SERVICE, "ListUser", unary(Kind::USER)),
        (MQTT_SERVICE, "CreateAcl", method(app, broker_calls::create_access_rule)),
        (MQTT_SERVICE, "ListAcl", unary(Kind::ACCESS_RULE)),
        (MQTT_SERVICE, "CreateConnector", method(app, broker_calls::create_connector)),
        (MQTT_SERVICE, "DeleteConnector", deleted(Kind::CONNECTOR)),
        (MQTT_SERVICE, "ListConnectors", streamed(Kind::CONNECTOR)),
        (MQTT_SERVICE, "SetSubscribe", named(Kind::SUBSCRIPTION)),
        (MQTT_SERVICE, "ListSubscribe", streamed(Kind::SUBSCRIPTION)),
        (MQTT_SERVICE, "CreateSession", method(app, broker_calls::create_sessions)),
        (MQTT_SERVICE, "DeleteSession", method(app, broker_calls::delete_session)),
        (MQTT_SERVICE, "ListSession", stream(app, broker_calls::list_sessions)),
        (NATS_SERVICE, "CreateNatsSubscribe", method(app, broker_calls::create_nats_subscriptions)),
        (NATS_SERVICE, "ListNatsSubscribe", streamed(Kind::NATS_SUBSCRIPTION)),
        (MQ9_SERVICE, "CreateMail", of_tenant(Kind::MAILBOX)),
        (MQ9_SERVICE, "ListMail", streamed(Kind::MAILBOX)),
        (MQ9_SERVICE, "CreateAgent", of_tenant(Kind::AGENT)),
        (MQ9_SERVICE, "ListAgent", streamed(Kind::AGENT)),
    ];
    table.into_iter().fold(Router::new(), |all, (service, name, call)| all.route(&format!("{service}/{name}"), call))
}

/// Returns the meta service routes of RobustMQ v0.3.9 and later.
fn meta_routes(app: &Arc<App>) -> Router {
    let path = |method: &str| format!("{META_SERVICE}/{method}");
    Router::new()
        .route(&path("ClusterStatus"), method(app, calls::all_groups_status))
        .route(&path("Set"), method(app, calls::set))
        .route(&path("Get"), method(app, calls::get))
        .route(&path("GetPrefix"), method(app, calls::get_prefix))
        .route(&path("Delete"), method(app, calls::delete))
        .route(&path("Exists"), method(app, calls::exists))
        .route(&path("JoinCluster"), method(app, calls::join))
        .route(&path("LeaveCluster"), method(app, calls::leave))
}

/// Returns the placement-center routes of RobustMQ up to v0.1.28.
fn center_routes(app: &Arc<App>) -> Router {
    Router::new()
        .route(&format!("{CENTER_SERVICE}/ClusterStatus"), method(app, calls::main_group_status))
        .route(&format!("{CENTER_KV}/Set"), method(app, calls::set))
        .route(&format!("{CENTER_KV}/Get"), method(app, calls::get))
        .route(&format!("{CENTER_KV}/GetPrefix"), method(app, calls::get_prefix))
        .route(&format!("{CENTER_KV}/Delete"), method(app, calls::delete))
        .route(&format!("{CENTER_KV}/Exists"), method(app, calls::exists))
        .route(&format!("{CENTER_MQTT}/CreateUser"), method(app, calls::create_user))
        .route(&format!("{CENTER_RAFT}/AddLearner"), method(app, calls::add_learner))
        .route(&format!("{CENTER_RAFT}/ChangeMembership"), method(app, calls::change_membership))
}

/// Returns the routes that reference members use among themselves. They are the same in every shape.
fn peer_routes(app: &Arc<App>) -> Router {
    let path = |method: &str| format!("{PEER_SERVICE}/{method}");
    Router::new()
        .route(&path("Status"), method(app, calls::all_groups_status))
        .route(&path("Join"), method(app, calls::join))
        .route(&path("Tenant"), method(app, tenant::handle_request))
        .route(&path("Ping"), method(app, peer_calls::ping))
        .route(&path("Append"), method(app, peer_calls::append))
        .route(&path("Vote"), method(app, peer_calls::vote))
        .route(&path("Snapshot"), method(app, peer_calls::snapshot))
}

/// Wraps a handler as a unary gRPC method.
fn method<Q, A, F>(app: &Arc<App>, call: impl Fn(Arc<App>, Q) -> F + Copy + Send + Sync + 'static) -> MethodRouter
where
    Q: Message + Default + Send + Sync + 'static,
    A: Message + Default + Send + Sync + 'static,
    F: Future<Output = Result<A, Status>> + Send + 'static,
{
    let app = app.clone();
    post(move |request: Request| async move {
        let service = tower::service_fn(move |message: tonic::Request<Q>| {
            let response = call(app.clone(), message.into_inner());
            async move { response.await.map(Response::new) }
        });
        tonic::server::Grpc::new(ProstCodec::<A, Q>::default())
            .max_decoding_message_size(MESSAGE_LIMIT)
            .unary(service, request)
            .await
    })
}

/// Wraps a handler as a server-streaming gRPC method that sends one record per message.
fn stream<Q, F>(app: &Arc<App>, call: impl Fn(Arc<App>, Q) -> F + Copy + Send + Sync + 'static) -> MethodRouter
where
    Q: Message + Default + Send + Sync + 'static,
    F: Future<Output = Result<RecordList, Status>> + Send + 'static,
{
    let app = app.clone();
    post(move |request: Request| async move {
        let service = tower::service_fn(move |message: tonic::Request<Q>| {
            let response = call(app.clone(), message.into_inner());
            async move {
                let records = response.await?.records.into_iter();
                let messages: Vec<Result<BytesReply, Status>> = records.map(|value| Ok(BytesReply { value })).collect();
                Ok::<_, Status>(Response::new(futures_util::stream::iter(messages)))
            }
        });
        tonic::server::Grpc::new(ProstCodec::<BytesReply, Q>::default()).server_streaming(service, request).await
    })
}
