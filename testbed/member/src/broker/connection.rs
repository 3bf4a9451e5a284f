// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! One MQTT connection: the password check, and the response to each packet.

use std::sync::Arc;
use std::time::Duration;

use mqtt_proto::v5::{self, ConnectReasonCode, Packet, PubackReasonCode, SubscribeReasonCode};
use mqtt_proto::{Pid, QoS, QosPid};
use tokio::net::TcpStream;
use tokio::sync::{Notify, mpsc, watch};
use tonic::Status;

use super::codec::{Outcome, PacketStream};
use super::{Broker, topics};
use crate::calls::internal_error;
use crate::records::{now, unique_id};
use crate::users;

const RETAINED_PREFIX: &str = "retained/";
const ACKNOWLEDGEMENT_TIMEOUT: Duration = Duration::from_secs(5);
/// RobustMQ acknowledges a subscription this long after it has sent a retained message.
const RETAINED_SUBACK_DELAY: Duration = Duration::from_secs(20);

/// The handle through which other tasks use a connection.
pub struct Client {
    pub id: String,
    pub expiry_seconds: u32,
    pub connected_at: u64,
    /// Notified when another connection uses the same client id.
    pub replaced: Notify,
    outbox: mpsc::UnboundedSender<Packet>,
    last_acknowledged: watch::Receiver<Pid>,
}

impl Client {
    /// Returns a client that has not connected since the broker started.
    pub fn offline(id: String) -> Self {
        let (outbox, last_acknowledged) = (mpsc::unbounded_channel().0, watch::channel(Pid::default()).1);
        Self { id, expiry_seconds: u32::MAX, connected_at: 0, replaced: Notify::new(), outbox, last_acknowledged }
    }

    pub fn is_connected(&self) -> bool {
        !self.outbox.is_closed()
    }

    /// Sends a message. Above QoS 0, waits for the client's acknowledgement.
    pub async fn deliver(&self, topic: &str, payload: Vec<u8>, qos: QoS) -> Result<(), Status> {
        let mut acknowledged = self.last_acknowledged.clone();
        let id = *acknowledged.borrow() + 1;
        let level = if qos == QoS::Level0 { QosPid::Level0 } else { QosPid::Level1(id) };
        let message = v5::Publish::new(level, topic.try_into().map_err(internal_error)?, payload.into());
        self.outbox.send(message.into()).map_err(internal_error)?;
        if qos != QoS::Level0 {
            let wait = tokio::time::timeout(ACKNOWLEDGEMENT_TIMEOUT, acknowledged.wait_for(|last| *last == id));
            wait.await.map_err(internal_error)?.map_err(internal_error)?;
        }
        Ok(())
    }
}

/// Serves a connection until it ends.
pub async fn serve(broker: Arc<Broker>, stream: TcpStream) {
    if let Err(error) = try_serve(&broker, stream).await {
        tracing::debug!(%error, "MQTT connection ended");
    }
}

async fn try_serve(broker: &Arc<Broker>, stream: TcpStream) -> Outcome<()> {
    stream.set_nodelay(true)?;
    let mut stream = PacketStream::new(stream);
    let Packet::Connect(connect) = stream.read().await? else { return Err("the first packet is not CONNECT".into()) };
    let user = connect.username.and_then(|name| users::find(&broker.app, &name));
    if !user.zip(connect.password.as_deref()).is_some_and(|(user, password)| user.accepts(password)) {
        return stream.write(v5::Connack::new(false, ConnectReasonCode::NotAuthorized).into()).await;
    }
    let (outbox, mut outgoing) = mpsc::unbounded_channel();
    let (acknowledgements, last_acknowledged) = watch::channel(Pid::default());
    let id = if connect.client_id.is_empty() { unique_id() } else { connect.client_id.to_string() };
    let mut expiry_seconds = connect.properties.session_expiry_interval.unwrap_or(0);
    let client = Arc::new(Client {
        id,
        expiry_seconds,
        connected_at: now(),
        replaced: Notify::new(),
        outbox,
        last_acknowledged,
    });
    let is_resumed = broker.app.sessions.open(&broker.app, &client, connect.clean_start).await;

    // The CONNACK does not wait for raft.
    let stored = tokio::spawn({
        let (app, client) = (broker.app.clone(), client.clone());
        async move { app.sessions.store_state(&app, &client, true).await }
    });

    let exchange = async {
        stream.write(v5::Connack::new(is_resumed, ConnectReasonCode::Success).into()).await?;
        loop {
            let packet = tokio::select! {
                packet = stream.read() => packet,
                () = client.replaced.notified() => return Ok(()),
                Some(packet) = outgoing.recv() => {
                    stream.write(packet).await?;
                    continue;
                }
            }?;
            match packet {
                Packet::Puback(packet) => acknowledgements.send(packet.pid)?,
                Packet::Disconnect(packet) => {
                    expiry_seconds = packet.properties.session_expiry_interval.unwrap_or(expiry_seconds);
                    return Ok(());
                }
                request => respond(broker, &client, request).await?,
            }
        }
    };
    let outcome = exchange.await;
    drop((stream, outgoing, acknowledgements));
    if expiry_seconds == 0 {
        broker.app.sessions.remove(&broker.app, &client).await;
    } else {
        stored.await?;
        broker.app.sessions.store_state(&broker.app, &client, false).await;
    }
    outcome
}

async fn respond(broker: &Arc<Broker>, client: &Arc<Client>, request: Packet) -> Outcome<()> {
    let response = match request {
        Packet::Publish(message) if message.qos_pid.qos() != QoS::Level2 => {
            if message.retain {
                let key = format!("{RETAINED_PREFIX}{}", message.topic_name);
                let payload = String::from_utf8(message.payload.to_vec())?;
                broker.app.engine.messages.update(&key, move |_| vec![payload.clone()]).await?;
            }
            tokio::spawn(store_and_acknowledge(broker.clone(), client.clone(), message));
            return Ok(());
        }
        Packet::Subscribe(request) => {
            let mut codes = Vec::new();
            let mut has_retained = false;
            for (filter, options) in request.topics {
                for payload in broker.app.engine.messages.read(&format!("{RETAINED_PREFIX}{filter}"))? {
                    let mut message = v5::Publish::new(QosPid::Level0, (&*filter).try_into()?, payload.into());
                    message.retain = true;
                    client.outbox.send(message.into())?;
                    has_retained = true;
                }
                codes.push(match broker.app.sessions.subscribe(&broker.app, client, &filter, options.max_qos).await {
                    Ok(()) if options.max_qos == QoS::Level0 => SubscribeReasonCode::GrantedQoS0,
                    Ok(()) => SubscribeReasonCode::GrantedQoS1,
                    Err(_) => SubscribeReasonCode::UnspecifiedError,
                });
            }
            let response = v5::Suback::new(request.pid, codes).into();
            if has_retained {
                let outbox = client.outbox.clone();
                tokio::spawn(async move {
                    tokio::time::sleep(RETAINED_SUBACK_DELAY).await;
                    let _ = outbox.send(response);
                });
                return Ok(());
            }
            response
        }
        Packet::Unsubscribe(request) => {
            for filter in &request.topics {
                broker.app.sessions.unsubscribe(&broker.app, client, filter).await;
            }
            v5::Unsuback::new(request.pid, vec![v5::UnsubscribeReasonCode::Success; request.topics.len()]).into()
        }
        Packet::Pingreq => Packet::Pingresp,
        other => return Err(format!("this {:?} is not supported", other.get_type()).into()),
    };
    Ok(client.outbox.send(response)?)
}

async fn store_and_acknowledge(broker: Arc<Broker>, client: Arc<Client>, message: v5::Publish) {
    let code = match topics::publish(&broker, &message.topic_name, &message.payload).await {
        Ok(()) => PubackReasonCode::Success,
        Err(status) => {
            tracing::warn!(topic = &*message.topic_name, reason = status.message(), "publish refused");
            PubackReasonCode::UnspecifiedError
        }
    };
    if let Some(id) = message.qos_pid.pid() {
        let _ = client.outbox.send(v5::Puback::new(id, code).into());
    }
}
