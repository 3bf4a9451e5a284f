// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Loads the recorded responses of real servers and compares a member's responses with them.

use std::path::Path;
use std::process::{Command, Stdio};

use serde_json::Value;

/// Loads a JSON file from `tests/recorded`.
pub fn load_recording(name: &str) -> Value {
    let path = Path::new(&std::env::var("CARGO_MANIFEST_DIR").unwrap()).join("tests/recorded").join(name);
    serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap()
}

/// Runs a command to completion and asserts that its exit code and stderr match the recorded row.
pub fn assert_exit_matches_recording(command: &mut Command, row: &Value) {
    let output = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).output().unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code().map(i64::from), row["code"].as_i64(), "{}: {stderr}", row["when"]);
    assert!(stderr.contains(row["says"].as_str().unwrap()), "{}: {stderr}", row["when"]);
}

/// Lists where two JSON values differ in their keys, key order or value types.
pub fn list_differences(ours: &Value, real: &Value) -> Vec<String> {
    let mut mismatches = Vec::new();
    collect_differences(ours, real, "", &mut mismatches);
    mismatches
}

fn collect_differences(ours: &Value, real: &Value, path: &str, mismatches: &mut Vec<String>) {
    match (ours, real) {
        (Value::Object(a), Value::Object(b)) => {
            let (our_keys, real_keys): (Vec<&String>, Vec<&String>) = (a.keys().collect(), b.keys().collect());
            if our_keys != real_keys {
                mismatches.push(format!("{path}: {our_keys:?}, but the real server has {real_keys:?}"));
            }
            for key in our_keys.iter().filter(|key| b.contains_key(**key)) {
                collect_differences(&a[*key], &b[*key], &format!("{path}.{key}"), mismatches);
            }
        }
        _ if json_type(ours) != json_type(real) => {
            mismatches.push(format!("{path}: {ours}, but the real server has {real}"))
        }
        _ => {}
    }
}

fn json_type(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}
