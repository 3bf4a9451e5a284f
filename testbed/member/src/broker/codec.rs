// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Reads and writes MQTT packets. MQTT 3.1.1 is translated, so that the rest of the broker handles only MQTT 5.

use std::error::Error;

use mqtt_proto::v5::{self, Packet};
use mqtt_proto::{Protocol, v3};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

const MAX_PACKET_BYTES: usize = 10 << 20;

pub type Outcome<T> = Result<T, Box<dyn Error + Send + Sync>>;

pub struct PacketStream {
    stream: TcpStream,
    buffer: Vec<u8>,
    is_v5: bool,
}

impl PacketStream {
    pub fn new(stream: TcpStream) -> Self {
        Self { stream, buffer: Vec::new(), is_v5: false }
    }

    /// Returns the next packet. Cancelling the call loses no data.
    pub async fn read(&mut self) -> Outcome<Packet> {
        loop {
            match v5::Header::decode(&self.buffer) {
                Ok(header) => {
                    let length = mqtt_proto::total_len(header.remaining_len as usize)?;
                    if length > MAX_PACKET_BYTES {
                        return Err("the packet is too large".into());
                    }
                    if length <= self.buffer.len() {
                        let frame: Vec<u8> = self.buffer.drain(..length).collect();
                        return self.decode(&frame);
                    }
                }
                Err(v5::ErrorV5::Common(error)) if error.is_eof() => {}
                Err(error) => return Err(error.into()),
            }
            if self.stream.read_buf(&mut self.buffer).await? == 0 {
                return Err("the client closed the connection".into());
            }
        }
    }

    pub async fn write(&mut self, packet: Packet) -> Outcome<()> {
        let bytes = if self.is_v5 { packet.encode()? } else { convert_to_v3(packet)?.encode()? };
        Ok(self.stream.write_all(bytes.as_ref()).await?)
    }

    fn decode(&mut self, frame: &[u8]) -> Outcome<Packet> {
        if !self.is_v5 {
            match v3::Packet::decode(frame) {
                Err(mqtt_proto::Error::UnexpectedProtocol(Protocol::V500)) => self.is_v5 = true,
                decoded => return convert_to_v5(decoded?.ok_or("the packet is truncated")?),
            }
        }
        Ok(Packet::decode(frame)?.ok_or("the packet is truncated")?)
    }
}

fn convert_to_v5(packet: v3::Packet) -> Outcome<Packet> {
    Ok(match packet {
        v3::Packet::Connect(old) => {
            let mut new = v5::Connect::new(old.client_id, old.keep_alive);
            (new.username, new.password, new.clean_start) = (old.username, old.password, old.clean_session);
            new.properties.session_expiry_interval = (!old.clean_session).then_some(u32::MAX);
            new.into()
        }
        v3::Packet::Publish(old) => v5::Publish::new(old.qos_pid, old.topic_name, old.payload).into(),
        v3::Packet::Puback(id) => v5::Puback::new_success(id).into(),
        v3::Packet::Subscribe(old) => {
            let filters = old.topics.into_iter().map(|(filter, qos)| (filter, v5::SubscriptionOptions::new(qos)));
            v5::Subscribe::new(old.pid, filters.collect()).into()
        }
        v3::Packet::Unsubscribe(old) => v5::Unsubscribe::new(old.pid, old.topics).into(),
        v3::Packet::Pingreq => Packet::Pingreq,
        v3::Packet::Disconnect => v5::Disconnect::new_normal().into(),
        other => return Err(format!("{:?} is not supported", other.get_type()).into()),
    })
}

/// As in RobustMQ, a refused publish becomes an ordinary PUBACK, because MQTT 3.1.1 has no field for the error.
fn convert_to_v3(packet: Packet) -> Outcome<v3::Packet> {
    Ok(match packet {
        Packet::Connack(new) if new.reason_code == v5::ConnectReasonCode::Success => {
            v3::Connack::new(new.session_present, v3::ConnectReturnCode::Accepted).into()
        }
        Packet::Connack(_) => v3::Connack::new(false, v3::ConnectReturnCode::NotAuthorized).into(),
        Packet::Publish(new) => v3::Publish::new(new.qos_pid, new.topic_name, new.payload).into(),
        Packet::Puback(new) => v3::Packet::Puback(new.pid),
        Packet::Suback(new) => {
            let codes = new.topics.into_iter().map(|code| v3::SubscribeReturnCode::from_u8(code as u8));
            v3::Suback::new(new.pid, codes.collect::<Result<_, _>>()?).into()
        }
        Packet::Unsuback(new) => v3::Packet::Unsuback(new.pid),
        Packet::Pingresp => v3::Packet::Pingresp,
        other => return Err(format!("MQTT 3.1.1 cannot express this {:?}", other.get_type()).into()),
    })
}
