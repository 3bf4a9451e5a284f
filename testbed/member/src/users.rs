// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! MQTT users in shape `v0_4`.

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use tonic::Status;

use crate::app::App;
use crate::records::{Kind, decode, encode, now};
use crate::tenant;
use crate::wire::{Empty, NamedRecord};

const CREATE: &str = "/meta.service.mqtt.MqttService/CreateUser";
const DELETE: &str = "/meta.service.mqtt.MqttService/DeleteUser";

/// A user: the JSON of the HTTP API, and in this field order the stored record.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct User {
    pub tenant: String,
    pub username: String,
    pub password: String,
    pub salt: Option<String>,
    pub is_superuser: bool,
    pub created_at: u64,
}

impl User {
    /// Returns whether the password logs in. With a salt, the stored password is a SHA-256 hash in hexadecimal.
    pub fn accepts(&self, password: &[u8]) -> bool {
        let Some(salt) = &self.salt else { return password == self.password.as_bytes() };
        let hash = Sha256::digest([salt.as_bytes(), password].concat());
        hash.iter().map(|byte| format!("{byte:02x}")).collect::<String>() == self.password
    }
}

/// Returns a user of the default tenant, or `None` if there is no readable record.
pub fn find(app: &App, name: &str) -> Option<User> {
    decode(&Kind::USER.get(app, &format!("{}/{name}", tenant::NAME)).ok()??).ok()
}

pub async fn create(app: &App, user: User) -> Result<(), Status> {
    send(app, CREATE, User { created_at: now(), ..user }).await
}

pub async fn delete(app: &App, user: User) -> Result<(), Status> {
    send(app, DELETE, user).await
}

async fn send(app: &App, path: &'static str, user: User) -> Result<(), Status> {
    if user.tenant.is_empty() || user.username.is_empty() {
        return Err(Status::invalid_argument("tenant and username must not be empty"));
    }
    let request = NamedRecord { record: encode(&user)?, scope: user.tenant, name: user.username };
    app.meta.call(path, request).await.map(|Empty {}| ())
}
