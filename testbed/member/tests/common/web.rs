// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! A minimal HTTP/1.1 and gRPC-web client that shares no code with the server.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use serde_json::Value;

/// A raw gRPC-web response.
#[derive(Debug)]
pub struct GrpcResponse {
    pub head: String,
    pub body: Vec<u8>,
}

impl GrpcResponse {
    /// Reports whether the trailer in the body has gRPC status 0.
    pub fn ok(&self) -> bool {
        self.body.ends_with(b"grpc-status:0\r\n")
    }

    /// Returns a header's value, or `None` if the header is missing.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.head.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
    }

    pub fn message(&self) -> &[u8] {
        let length = self.body.get(1..5).map_or(0, |bytes| u32::from_be_bytes(bytes.try_into().unwrap()) as usize);
        self.body.get(5..5 + length).unwrap_or_default()
    }

    /// Returns field 1 of each message in a streamed list.
    pub fn records(&self) -> Vec<&[u8]> {
        let (mut rest, mut values) = (&self.body[..], Vec::new());
        while let [0, a, b, c, d, tail @ ..] = rest {
            let (message, after) = tail.split_at(u32::from_be_bytes([*a, *b, *c, *d]) as usize);
            values.push(&message[2 + message[1..].iter().position(|byte| byte & 0x80 == 0).unwrap()..]);
            rest = after;
        }
        values
    }

    /// Returns all values of the repeated string field 1.
    pub fn texts(&self) -> Vec<String> {
        self.values().into_iter().map(|value| String::from_utf8_lossy(value).into_owned()).collect()
    }

    /// Returns all values of the repeated bytes field 1.
    pub fn values(&self) -> Vec<&[u8]> {
        let mut rest = self.message();
        let mut values = Vec::new();
        while let [0x0a, tail @ ..] = rest {
            let digits = 1 + tail.iter().position(|byte| byte & 0x80 == 0).unwrap();
            let length = tail[..digits].iter().rev().fold(0, |sum, byte| sum << 7 | usize::from(byte & 0x7f));
            let (text, after) = tail[digits..].split_at(length);
            values.push(text);
            rest = after;
        }
        values
    }

    /// Returns field 1 of the message as text.
    pub fn text(&self) -> String {
        let message = self.message();
        let start = message.iter().skip(1).position(|byte| byte & 0x80 == 0).map_or(0, |at| at + 2);
        String::from_utf8_lossy(&message[start..]).into_owned()
    }
}

/// Calls a method of RobustMQ's meta service with string fields numbered from 1.
pub fn call_meta_service(port: u16, method: &str, fields: &[&str]) -> Option<GrpcResponse> {
    call(port, "meta.service.common.MetaServiceService", method, fields)
}

/// Calls a method of any service with string fields numbered from 1.
pub fn call(port: u16, service: &str, method: &str, fields: &[&str]) -> Option<GrpcResponse> {
    post(port, &format!("/{service}/{method}"), &encode_fields(fields))
}

/// Encodes fields numbered from 1.
pub fn encode_fields(fields: &[impl AsRef<[u8]>]) -> Vec<u8> {
    let mut bytes = Vec::new();
    for (number, text) in (1u8..).zip(fields) {
        bytes.push(number << 3 | 2);
        let mut length = text.as_ref().len();
        while length > 127 {
            bytes.push(length as u8 | 0x80);
            length >>= 7;
        }
        bytes.push(length as u8);
        bytes.extend(text.as_ref());
    }
    bytes
}

/// Sends a gRPC-web request. Returns `None` if the server does not respond.
pub fn post(port: u16, path: &str, message: &[u8]) -> Option<GrpcResponse> {
    let mut frame = vec![0];
    frame.extend((message.len() as u32).to_be_bytes());
    frame.extend(message);
    let headers = "Content-Type: application/grpc-web+proto\r\nX-Grpc-Web: 1\r\n";
    let (head, body) = exchange(port, "POST", path, headers, &frame)?;
    let body = if head.contains("transfer-encoding: chunked") { unchunk(&body) } else { body };
    Some(GrpcResponse { head, body })
}

/// Sends a GET request and returns the status and the JSON body.
pub fn get(port: u16, path: &str) -> Option<(u16, Value)> {
    parse_json_response(exchange(port, "GET", path, "", b"")?)
}

/// Posts JSON and returns the status and the JSON body.
pub fn post_json(port: u16, path: &str, body: &str) -> Option<(u16, Value)> {
    parse_json_response(exchange(port, "POST", path, "Content-Type: application/json\r\n", body.as_bytes())?)
}

/// Sends an HTTP request and returns the status, content type and body.
pub fn http_request(
    host: &str,
    port: u16,
    method: &str,
    path: &str,
    headers: &str,
    body: &str,
) -> Option<(u16, String, String)> {
    let (head, body) = exchange_with(host, port, method, path, headers, body.as_bytes())?;
    let status = head.split(' ').nth(1)?.parse().ok()?;
    let content_type = head.lines().find_map(|line| line.strip_prefix("content-type: ")).unwrap_or_default();
    Some((status, content_type.into(), String::from_utf8_lossy(&body).into_owned()))
}

fn parse_json_response((head, body): (String, Vec<u8>)) -> Option<(u16, Value)> {
    let status = head.split(' ').nth(1)?.parse().ok()?;
    Some((status, serde_json::from_slice(&body).unwrap_or_default()))
}

fn exchange(port: u16, method: &str, path: &str, headers: &str, body: &[u8]) -> Option<(String, Vec<u8>)> {
    exchange_with("127.0.0.1", port, method, path, headers, body)
}

fn exchange_with(
    host: &str,
    port: u16,
    method: &str,
    path: &str,
    headers: &str,
    body: &[u8],
) -> Option<(String, Vec<u8>)> {
    let mut stream = TcpStream::connect((host, port)).ok()?;
    stream.set_read_timeout(Some(Duration::from_secs(3))).ok()?;
    let length = body.len();
    let head = format!(
        "{method} {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{headers}Content-Length: {length}\r\n\r\n"
    );
    stream.write_all(&[head.as_bytes(), body].concat()).ok()?;
    let mut response = Vec::new();
    stream.read_to_end(&mut response).ok()?;
    let end = response.windows(4).position(|four| four == b"\r\n\r\n")?;
    Some((String::from_utf8_lossy(&response[..end]).into_owned(), response[end + 4..].to_vec()))
}

fn unchunk(mut body: &[u8]) -> Vec<u8> {
    let mut decoded = Vec::new();
    while let Some(end) = body.windows(2).position(|two| two == b"\r\n") {
        let size = std::str::from_utf8(&body[..end]).ok().and_then(|text| usize::from_str_radix(text, 16).ok());
        let size = size.unwrap_or(0);
        if size == 0 || body.len() < end + 4 + size {
            break;
        }
        decoded.extend(&body[end + 2..end + 2 + size]);
        body = &body[end + 4 + size..];
    }
    decoded
}
