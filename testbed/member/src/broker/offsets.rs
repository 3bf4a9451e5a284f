// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The position of each consumer group in each shard. Positions are committed to the members in the background.

use std::collections::HashMap;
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
    uncommitted: Mutex<HashMap<Consumer, u64>>,
}

impl Offsets {
    /// Returns the offset of the next message. As in RobustMQ, a new group starts at the oldest message.
    pub async fn get(&self, app: &App, consumer: &Consumer) -> Result<u64, Status> {
        if let Some(offset) = self.current.lock().unwrap().get(consumer) {
            return Ok(*offset);
        }
        let request = OffsetsRequest { tenant: tenant::NAME.into(), group: consumer.group.clone() };
        let OffsetList { offsets } = app.meta.call(GET, request).await?;
        let offset = offsets.iter().find(|stored| stored.shard == consumer.shard).map_or(0, |stored| stored.offset);
        self.current.lock().unwrap().insert(consumer.clone(), offset);
        Ok(offset)
    }

    pub fn set(&self, consumer: &Consumer, offset: u64) {
        self.current.lock().unwrap().insert(consumer.clone(), offset);
        self.uncommitted.lock().unwrap().insert(consumer.clone(), offset);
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
