// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Delivers stored messages. As in RobustMQ, one loop reads the shards in turn, so one blocked read stops all deliveries.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tonic::Status;

use super::Broker;
use super::offsets::Consumer;
use super::sessions::Subscription;
use crate::engine::model::Topic;
use crate::records;

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Polls the shards of all subscribed topics until the process exits.
pub async fn run(broker: Arc<Broker>) {
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        for subscription in broker.app.sessions.list_active() {
            let mut topics = records::all::<Topic>(&broker.app).unwrap_or_default();
            topics.retain(|topic| !topic.is_deleted && is_match(&subscription.filter, &topic.name));
            for topic in topics {
                if let Err(status) = deliver(&broker, &subscription, &topic).await {
                    tracing::debug!(topic = topic.name, reason = status.message(), "delivery failed");
                }
            }
        }
    }
}

async fn deliver(broker: &Broker, subscription: &Subscription, topic: &Topic) -> Result<(), Status> {
    let Subscription { client, filter, qos } = subscription;
    for shard in topic.shards.values() {
        let group = format!("directly_sub_{}_{filter}_{}", client.id, topic.name);
        let consumer = Consumer { group, shard: shard.clone() };
        let Some(offset) = broker.offsets.get(&consumer) else { continue };
        let payloads = broker.storage.read(&broker.app, shard, offset).await.inspect_err(|_| {
            broker.app.engine.failed_reads.fetch_add(1, Ordering::Relaxed);
        })?;
        for (next, payload) in (offset + 1..).zip(payloads) {
            client.deliver(&topic.name, payload, *qos).await?;
            broker.offsets.set(&consumer, next);
        }
    }
    Ok(())
}

/// As in RobustMQ, and against the MQTT standard, a leading wildcard also matches topics that start with `$`.
fn is_match(filter: &str, topic: &str) -> bool {
    let mut levels = topic.split('/');
    for pattern in filter.split('/') {
        if pattern == "#" {
            return true;
        }
        if !levels.next().is_some_and(|level| pattern == "+" || pattern == level) {
            return false;
        }
    }
    levels.next().is_none()
}

#[cfg(test)]
mod tests {
    use super::is_match;

    #[test]
    fn wildcards_match_entire_levels() {
        for (filter, topic) in [("a/b", "a/b"), ("a/+", "a/b"), ("a/#", "a"), ("#", "a/b"), ("#", "$s/a")] {
            assert!(is_match(filter, topic), "{filter} {topic}");
        }
        for (filter, topic) in [("a", "a/b"), ("a/+", "a"), ("a/+", "a/b/c"), ("a/#", "ab")] {
            assert!(!is_match(filter, topic), "{filter} {topic}");
        }
    }
}
