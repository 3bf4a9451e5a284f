// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The metrics on `/metrics`, with RobustMQ's names and buckets. They include neither the leader nor the term.

use std::fmt::Write;
use std::sync::Mutex;
use std::sync::atomic::Ordering;
use std::time::Duration;

use crate::app::{App, Group};

/// The number of histogram buckets. Their upper bounds double from 1 ms to 524288 ms.
const BUCKETS: u32 = 20;

/// Statistics of the client writes that this member received for one group.
#[derive(Default)]
pub struct WriteStats {
    counters: Mutex<WriteCounters>,
}

#[derive(Clone, Default)]
struct WriteCounters {
    succeeded: u64,
    failed: u64,
    milliseconds: f64,
    /// Bucket n counts writes that took up to 2^n milliseconds. The counts are not cumulative.
    buckets: [u64; BUCKETS as usize],
}

impl WriteStats {
    /// Records the duration and result of a finished write.
    pub fn count(&self, duration: Duration, succeeded: bool) {
        let mut counted = self.counters.lock().unwrap();
        let milliseconds = duration.as_secs_f64() * 1000.0;
        counted.milliseconds += milliseconds;
        *if succeeded { &mut counted.succeeded } else { &mut counted.failed } += 1;
        if let Some(bucket) = (0..BUCKETS).find(|bucket| milliseconds <= bucket_bound_ms(*bucket)) {
            counted.buckets[bucket as usize] += 1;
        }
    }
}

fn bucket_bound_ms(bucket: u32) -> f64 {
    f64::from(1u32 << bucket)
}

/// Returns the body of `/metrics`.
pub fn render_metrics(app: &App) -> String {
    let mut text = String::new();
    let log = |group: &Group| group.raft.metrics().borrow().last_log_index.unwrap_or(0);
    let applied = |group: &Group| group.raft.metrics().borrow().last_applied.map_or(0, |at| at.index);
    write_group_metric(&mut text, app, "raft_apply_lag", "gauge", |group| log(group).saturating_sub(applied(group)));
    write_group_metric(&mut text, app, "raft_last_log_index", "gauge", log);
    write_group_metric(&mut text, app, "raft_last_applied", "gauge", applied);
    let counted = |group: &Group| group.writes.counters.lock().unwrap().clone();
    write_group_metric(&mut text, app, "raft_write_requests", "counter", |group| {
        counted(group).succeeded + counted(group).failed
    });
    write_group_metric(&mut text, app, "raft_write_success", "counter", |group| counted(group).succeeded);
    write_group_metric(&mut text, app, "raft_write_failures", "counter", |group| counted(group).failed);
    write_type_line(&mut text, "raft_write_duration_ms", "histogram");
    for group in &app.groups {
        write_histogram(&mut text, "raft_write_duration_ms", &group.name, &counted(group));
    }
    write_type_line(&mut text, "storage_engine_ops_fail", "counter");
    for (operation, counter) in [("read_offset", &app.engine.failed_reads), ("write", &app.engine.failed_writes)] {
        let count = counter.load(Ordering::Relaxed);
        let _ = writeln!(text, "storage_engine_ops_fail_total{{operation=\"{operation}\"}} {count}");
    }
    text.push_str("# EOF\n");
    text
}

fn write_type_line(text: &mut String, name: &str, kind: &str) {
    let _ = writeln!(text, "# TYPE {name} {kind}");
}

fn write_group_metric(text: &mut String, app: &App, name: &str, kind: &str, value: impl Fn(&Group) -> u64) {
    write_type_line(text, name, kind);
    let total = if kind == "counter" { "_total" } else { "" };
    for group in &app.groups {
        let _ = writeln!(text, "{name}{total}{{machine=\"{}\"}} {}", group.name, value(group));
    }
}

fn write_histogram(text: &mut String, name: &str, machine: &str, counted: &WriteCounters) {
    let all = counted.succeeded + counted.failed;
    let _ = writeln!(text, "{name}_sum{{machine=\"{machine}\"}} {:?}", counted.milliseconds);
    let _ = writeln!(text, "{name}_count{{machine=\"{machine}\"}} {all}");
    let mut below = 0;
    for bucket in 0..BUCKETS {
        below += counted.buckets[bucket as usize];
        let _ = writeln!(text, "{name}_bucket{{le=\"{:?}\",machine=\"{machine}\"}} {below}", bucket_bound_ms(bucket));
    }
    let _ = writeln!(text, "{name}_bucket{{le=\"+Inf\",machine=\"{machine}\"}} {all}");
}
