// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Checks that every acknowledged write survives 200 SIGKILLs during continuous writes.

mod common;

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use common::{Cluster, poll_until};

const KILLS: u32 = 200;

/// A seeded random number generator, so that a failure is reproducible.
struct SeededRandom(u64);

impl SeededRandom {
    fn next_below(&mut self, limit: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        (self.0 >> 33) % limit
    }
}

/// Writes numbered keys until told to stop; returns the numbers that were acknowledged.
fn write_until_stopped(cluster: &Cluster, stop: &AtomicBool) -> Vec<u64> {
    let mut acknowledged = Vec::new();
    for number in 0.. {
        if stop.load(Ordering::Relaxed) {
            break;
        }
        if cluster.set_on_leader(&format!("key-{number}"), &format!("value-{number}")) {
            acknowledged.push(number);
        }
        std::thread::sleep(Duration::from_millis(5));
    }
    acknowledged
}

/// Repeatedly kills and restarts one member or all three, with enough time in between for some writes.
fn kill_repeatedly(cluster: &Cluster) {
    let mut random = SeededRandom(20_261_124);
    let mut kills = 0;
    while kills < KILLS {
        let victims: Vec<u16> =
            if random.next_below(5) == 0 { vec![1, 2, 3] } else { vec![1 + random.next_below(3) as u16] };
        victims.iter().for_each(|id| cluster.kill(*id));
        kills += victims.len() as u32;
        victims.iter().for_each(|id| cluster.start(*id));
        std::thread::sleep(Duration::from_millis(150 + random.next_below(700)));
    }
}

#[test]
fn acknowledged_writes_survive_two_hundred_kills() {
    let cluster = Cluster::started(&[]);
    let stop = AtomicBool::new(false);
    let acknowledged = std::thread::scope(|scope| {
        let writer = scope.spawn(|| write_until_stopped(&cluster, &stop));
        kill_repeatedly(&cluster);
        stop.store(true, Ordering::Relaxed);
        writer.join().unwrap()
    });
    let ended = poll_until(Duration::from_secs(30), || cluster.set_on_leader("end", "reached").then_some(()));
    assert!(ended.is_some(), "no writes after the last kill");
    println!("{} writes acknowledged", acknowledged.len());
    assert!(acknowledged.len() > 200, "only {} writes were acknowledged", acknowledged.len());
    for id in 1..=3 {
        cluster.wait_for_value(id, "end", "reached");
        for number in &acknowledged {
            let value = cluster.get(id, &format!("key-{number}"));
            assert_eq!(value, Some(format!("value-{number}")), "member {id}, key {number}");
        }
    }
}
