// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Compares shape `v0_4` with recorded responses of the real broker-server v0.4.11: exit codes, authentication and
//! metrics.

use std::net::UdpSocket;
use std::time::Duration;

use serde_json::Value;

use crate::common::{Cluster, assert_exit_matches_recording, http_request, load_recording, poll_until};

const SHAPE: [(&str, &str); 2] = [("REFERENCE_SHAPE", "v0_4"), ("REFERENCE_VERSION", "0.4.11")];
const JSON: &str = "Content-Type: application/json\r\n";

/// Returns a non-loopback address of this machine. No packet is sent to find it.
fn own_address() -> Option<String> {
    let socket = UdpSocket::bind("0.0.0.0:0").ok()?;
    socket.connect("192.0.2.1:9").ok()?;
    Some(socket.local_addr().ok()?.ip().to_string())
}

fn start_single_member(env: &[(&str, &str)]) -> Cluster {
    let cluster = Cluster::new(&[&SHAPE[..], env].concat());
    cluster.start(1);
    cluster.wait_for_voter(1);
    cluster
}

fn log_in(cluster: &Cluster, host: &str, password: &str) -> Option<String> {
    let body = format!("{{\"username\":\"admin\",\"password\":\"{password}\"}}");
    let (_, _, response) = http_request(host, cluster.http(1), "POST", "/api/v1/login", JSON, &body)?;
    let response: Value = serde_json::from_str(&response).ok()?;
    Some(response["data"]["token"].as_str()?.into())
}

#[test]
fn startup_failures_match_the_recorded_exit_codes_and_messages() {
    for row in load_recording("v0.4.11-exits.json").as_array().unwrap() {
        let cluster = Cluster::new(&SHAPE);
        let mut command = cluster.command(1);
        let conf = cluster.folder().join("conf-1.toml");
        let text = std::fs::read_to_string(&conf).unwrap();
        match row["when"].as_str().unwrap() {
            "logger_missing" => std::fs::remove_file(cluster.folder().join("config/logger.toml")).unwrap(),
            "logger_unreadable" => cluster.write_logger("x = ["),
            "logger_of_no_kind" => cluster.write_logger("[a]\nlevel = \"info\"\n"),
            "logger_of_unknown_kind" => cluster.write_logger("[a]\nkind = \"nothing\"\n"),
            "logs_not_writable" => command = cluster.unprivileged_command(1),
            "configuration_missing" => std::fs::remove_file(&conf).unwrap(),
            "configuration_unreadable" => std::fs::write(&conf, "x = [").unwrap(),
            "meta_alone_at_first" => std::fs::write(&conf, text.replace(", \"engine\"", "")).unwrap(),
            other => panic!("{other}"),
        }
        assert_exit_matches_recording(&mut command, row);
    }
}

#[test]
fn log_directories_are_created_and_the_console_uses_the_configured_level() {
    let cluster = Cluster::new(&SHAPE);
    let mut command = cluster.command(1);
    cluster.write_logger("[out]\nkind = \"console\"\nlevel = \"error\"\n[file]\nkind = \"rolling_file\"\nrotation = \"daily\"\ndirectory = \"./far\"\n");
    let mut child = command.stdout(std::process::Stdio::piped()).spawn().unwrap();
    let created = poll_until(Duration::from_secs(5), || {
        (cluster.folder().join("logs").is_dir() && cluster.folder().join("far").is_dir()).then_some(())
    });
    let ready = poll_until(Duration::from_secs(10), || cluster.status(1));
    child.kill().unwrap();
    let written = child.wait_with_output().unwrap().stdout;
    assert!(created.is_some() && ready.is_some());
    assert_eq!(String::from_utf8_lossy(&written), "");
}

#[test]
fn login_and_token_responses_match_the_recording() {
    let cluster = start_single_member(&[]);
    let Some(host) = own_address() else {
        eprintln!("skipped: this machine has only a loopback address");
        return;
    };
    let token = log_in(&cluster, &host, "admin").expect("a token");
    for row in load_recording("v0.4.11-login.json").as_array().unwrap() {
        let field_text = |key: &str| row[key].as_str().unwrap();
        let mut headers = String::new();
        if !field_text("content_type").is_empty() {
            headers += &format!("Content-Type: {}\r\n", field_text("content_type"));
        }
        if !field_text("authorization").is_empty() {
            headers += &format!("Authorization: {}\r\n", field_text("authorization").replace("...", &token));
        }
        let (status, content_type, body) = http_request(
            &host,
            cluster.http(1),
            field_text("method"),
            field_text("path"),
            &headers,
            field_text("body"),
        )
        .unwrap();
        assert_eq!(
            (u64::from(status), content_type.as_str()),
            (row["status"].as_u64().unwrap(), field_text("answers")),
            "{}",
            field_text("name")
        );
        if let Some(response) = row["answer"].as_str() {
            let known = serde_json::from_str(&body)
                .ok()
                .and_then(|body_json: Value| Some(body_json["data"]["token"].as_str()?.to_string()));
            assert_eq!(
                known.map_or(body.clone(), |token| body.replace(&token, "...")),
                response,
                "{}",
                field_text("name")
            );
        }
    }
    let (status, _, _) = http_request("127.0.0.1", cluster.http(1), "GET", "/api/health/ready", "", "").unwrap();
    assert_eq!(status, 200, "the loopback needs no token");
}

#[test]
fn environment_overrides_the_password_only_if_the_file_has_the_key() {
    let variable = [("ROBUST_MQ_SERVER_ADMIN_PASSWORD", "\"from the environment\"")];
    let without_key = start_single_member(&variable);
    assert!(
        log_in(&without_key, "127.0.0.1", "admin").is_some(),
        "a key that is not in the file must not be overridden"
    );
    let cluster = Cluster::new(&[&SHAPE[..], &variable[..]].concat());
    drop(cluster.command(1));
    let conf = cluster.folder().join("conf-1.toml");
    let text = std::fs::read_to_string(&conf).unwrap();
    std::fs::write(&conf, format!("{text}[admin]\npassword = \"of the file\"\n")).unwrap();
    cluster.start_as_configured(1);
    cluster.wait_for_voter(1);
    assert!(log_in(&cluster, "127.0.0.1", "from the environment").is_some());
    assert!(log_in(&cluster, "127.0.0.1", "of the file").is_none());
    assert!(log_in(&cluster, "127.0.0.1", "admin").is_none());
}

#[test]
fn metrics_have_the_recorded_names_labels_and_buckets() {
    let cluster = start_single_member(&[]);
    let started = || {
        cluster.log(1).contains("registered as an engine node")
            && cluster.get(1, "/meta/tenant/default") == Some("default".into())
    };
    assert!(poll_until(Duration::from_secs(10), || started().then_some(())).is_some(), "{}", cluster.log(1));
    for number in 0..3 {
        assert!(cluster.set(1, &format!("key-{number}"), "value").unwrap().ok());
    }
    let (status, content_type, text) = http_request("127.0.0.1", cluster.http(1), "GET", "/metrics", "", "").unwrap();
    assert_eq!((status, content_type.as_str()), (200, "text/plain; charset=utf-8"));
    let lines: Vec<&str> = text.lines().collect();
    let has = |start: &str| assert!(lines.iter().any(|line| line.starts_with(start)), "{start} in\n{text}");
    for (name, known) in load_recording("v0.4.11-metrics.json").as_object().unwrap() {
        has(&format!("# TYPE {name} {}", known["type"].as_str().unwrap()));
        for (series, labels) in known["series"].as_object().unwrap() {
            let machines = labels["machine"].as_array().unwrap().iter().map(|machine| machine.as_str().unwrap());
            for machine in machines {
                match labels["le"].as_array() {
                    None => has(&format!("{series}{{machine=\"{machine}\"}} ")),
                    Some(bounds) => bounds.iter().map(|bound| bound.as_str().unwrap()).for_each(|bound| {
                        has(&format!("{series}{{le=\"{bound}\",machine=\"{machine}\"}} "));
                    }),
                }
            }
        }
    }
    // The default tenant, the node, the system shards and three keys.
    for line in
        ["raft_write_success_total{machine=\"metadata_0\"} 6", "raft_write_failures_total{machine=\"metadata_0\"} 0"]
    {
        assert!(lines.contains(&line), "{line} in\n{text}");
    }
    assert_eq!(lines.last(), Some(&"# EOF"));
}

#[test]
fn health_is_served_at_the_root_from_v0_4_12() {
    let Some(host) = own_address() else {
        eprintln!("skipped: this machine has only a loopback address");
        return;
    };
    for (version, expected_status) in [("0.4.11", 404), ("0.4.12", 200)] {
        let cluster = start_single_member(&[("REFERENCE_VERSION", version)]);
        let http_get = |path: &str| http_request(&host, cluster.http(1), "GET", path, "", "").unwrap();
        let (status, _, body) = http_get("/health/ready");
        assert_eq!(status, expected_status, "{version}");
        if expected_status == 200 {
            assert!(body.starts_with("{\"code\":0,\"data\":{\"status\":\"ok\",\"check_type\":\"ready\""), "{body}");
        }
        assert_eq!(http_get("/api/health/ready").0, 401, "{version}");
    }
}

#[test]
fn leader_paused_past_the_election_timeout_loses_some_groups() {
    let groups = ["metadata_0", "offset_0", "data_0"];
    let cluster = Cluster::started(&SHAPE);
    let split = poll_until(Duration::from_secs(180), || {
        let paused = cluster.wait_for_leader(groups[0], None);
        cluster.signal(paused, "STOP");
        // Resume the paused leader as soon as one group has a new leader.
        let others: Vec<u16> = (1..=3).filter(|id| *id != paused).collect();
        poll_until(Duration::from_secs(10), || {
            let moved = |group: &&str| others.iter().any(|id| cluster.is_leader(*id, group));
            groups.iter().any(moved).then_some(())
        });
        cluster.signal(paused, "CONT");
        let leaders = groups.map(|group| cluster.wait_for_leader(group, None));
        leaders.iter().any(|leader| *leader != leaders[0]).then_some(leaders)
    });
    assert!(split.is_some(), "one member led all groups after every pause");
}
