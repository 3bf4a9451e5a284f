// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The position of each consumer group in each shard. Positions are loaded and committed in the background.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tonic::Status;

use super::{Broker, RETRY_INTERVAL};
use crate::app::App;
use crate::tenant;
use crate::wire::{ExistsReply, GroupOffsets, OffsetList, OffsetsRequest, SaveOffsetsRequest, StoredOffset};

const GET: &str = "/meta.service.common.MetaServiceService/GetOffsetData";
const SAVE: &str = "/meta.service.common.MetaServiceService/SaveOffsetData";
const COMMIT_INTERVAL: Duration = Duration::from_millis(20);

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Consumer {
    pub group: String,
    pub shard: String,
}

#[derive(Default)]
pub struct Offsets {
    current: Mutex<HashMap<Consumer, u64>>,
    requested: Mutex<HashSet<Consumer>>,
    uncommitted: Mutex<HashMap<Consumer, u64>>,
}

impl Offsets {
    /// Returns the offset of the next message, or `None` until the offset has been loaded from a member.
    pub fn get(&self, consumer: &Consumer) -> Option<u64> {
        let offset = self.current.lock().unwrap().get(consumer).copied();
        if offset.is_none() {
            self.requested.lock().unwrap().insert(consumer.clone());
        }
        offset
    }

    /// Loads a committed offset. As in RobustMQ, a new group starts at the oldest message.
    async fn load(&self, app: &App, consumer: Consumer) -> Result<(), Status> {
        let request = OffsetsRequest { tenant: tenant::NAME.into(), group: consumer.group.clone() };
        let OffsetList { offsets } = app.meta.call(GET, request).await?;
        let offset = offsets.iter().find(|stored| stored.shard == consumer.shard).map_or(0, |stored| stored.offset);
        self.current.lock().unwrap().entry(consumer).or_insert(offset);
        Ok(())
    }

    pub fn set(&self, consumer: &Consumer, offset: u64) {
        self.current.lock().unwrap().insert(consumer.clone(), offset);
        self.uncommitted.lock().unwrap().insert(consumer.clone(), offset);
    }
}

/// Loads the offsets that deliveries have asked for, until the process exits.
pub async fn keep_loading(broker: Arc<Broker>) {
    loop {
        tokio::time::sleep(RETRY_INTERVAL).await;
        let requested = std::mem::take(&mut *broker.offsets.requested.lock().unwrap());
        for consumer in requested {
            if let Err(status) = broker.offsets.load(&broker.app, consumer).await {
                tracing::debug!(reason = status.message(), "offset not loaded");
            }
        }
    }
}

/// Commits each changed offset in a raft write of its own, until the process exits.
pub async fn keep_committing(broker: Arc<Broker>) {
    loop {
        tokio::time::sleep(COMMIT_INTERVAL).await;
        let changed = std::mem::take(&mut *broker.offsets.uncommitted.lock().unwrap());
        for (Consumer { group, shard }, offset) in changed {
            let offsets = vec![StoredOffset { shard, offset, ..Default::default() }];
            let request =
                SaveOffsetsRequest { groups: vec![GroupOffsets { group, offsets, tenant: tenant::NAME.into() }] };
            while broker.app.meta.call::<_, ExistsReply>(SAVE, request.clone()).await.is_err() {
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
        }
    }
}
