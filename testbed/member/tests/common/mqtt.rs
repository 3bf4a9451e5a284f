// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! A minimal MQTT client for packets of less than 128 bytes.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

const PACKET_ID: &[u8] = &[0, 1];

pub struct MqttClient {
    stream: TcpStream,
    /// An empty list of properties in MQTT 5, and nothing in 3.1.1.
    properties: &'static [u8],
}

fn encode_text(text: &str) -> Vec<u8> {
    [&[0, text.len() as u8], text.as_bytes()].concat()
}

impl MqttClient {
    /// Logs in as the default user. Protocol level 4 is MQTT 3.1.1.
    pub fn connect(port: u16, level: u8) -> Self {
        let stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
        // Shorter than the broker's timeout for a call to a member.
        stream.set_read_timeout(Some(Duration::from_secs(4))).unwrap();
        let mut client = Self { stream, properties: if level == 5 { &[0] } else { &[] } };
        let login = ["", "admin", "robustmq"].map(encode_text).concat();
        let reply = client.exchange(0x10, &[&encode_text("MQTT"), &[level, 0xc2, 0, 0], client.properties, &login]);
        assert_eq!(reply[1], 0);
        client
    }

    /// Publishes at QoS 1, and returns the reason code of the PUBACK.
    pub fn publish(&mut self, topic: &str, payload: &str) -> u8 {
        let reply = self.exchange(0x32, &[&encode_text(topic), PACKET_ID, self.properties, payload.as_bytes()]);
        reply.get(2).copied().unwrap_or(0)
    }

    /// Subscribes at QoS 0.
    pub fn subscribe(&mut self, filter: &str) {
        assert_eq!(self.exchange(0x82, &[PACKET_ID, self.properties, &encode_text(filter), &[0]]).last(), Some(&0));
    }

    /// Returns the next packet without its fixed header.
    pub fn read(&mut self) -> Vec<u8> {
        let mut header = [0; 2];
        self.stream.read_exact(&mut header).unwrap();
        let mut body = vec![0; header[1].into()];
        self.stream.read_exact(&mut body).unwrap();
        body
    }

    fn exchange(&mut self, kind: u8, parts: &[&[u8]]) -> Vec<u8> {
        let body = parts.concat();
        self.stream.write_all(&[vec![kind, body.len() as u8], body].concat()).unwrap();
        self.read()
    }
}
