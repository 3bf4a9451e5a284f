// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! RobustMQ's environment overrides, which are applied to the configuration file's text before it is parsed.
//!
//! A variable is named after the table and key of a line in the file, and replaces the text after that line's `=`
//! verbatim. Quotes and newlines are not escaped. A key that is not in the file cannot be overridden.

/// Returns the file's text with the environment's overrides applied.
pub fn apply_overrides(text: &str, prefix: &str, variable: impl Fn(&str) -> Option<String>) -> String {
    let mut table = String::new();
    let mut lines = Vec::new();
    for line in text.lines() {
        if let Some(header) = line.trim().strip_prefix('[') {
            table = header.strip_suffix(']').unwrap_or(header).replace(' ', "");
        }
        lines.push(override_line(line, &table, prefix, &variable).unwrap_or_else(|| line.into()));
    }
    lines.join("\n")
}

/// Returns the line with its value replaced, or `None` if the line has no key or no variable overrides the key.
fn override_line(line: &str, table: &str, prefix: &str, variable: impl Fn(&str) -> Option<String>) -> Option<String> {
    if line.trim().starts_with(['#', '[']) {
        return None;
    }
    let (key, _) = line.split_once('=')?;
    let words: Vec<&str> = [prefix, table, key.trim()].into_iter().filter(|word| !word.is_empty()).collect();
    let name = words.join("_").replace(' ', "").replace('.', "_").to_uppercase();
    variable(&name).map(|value| format!("{key}={value}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "broker_id = 1\n# grpc_port = 2\n[admin]\n  password = \"a=b\"\n[mqtt_runtime.auth]\nuser=\"x\"";

    fn override_with(name: &str, value: &str) -> String {
        apply_overrides(TEXT, "ROBUST_MQ_SERVER", |requested| (requested == name).then(|| value.to_string()))
    }

    #[test]
    fn variable_replaces_the_value_of_its_table_and_key() {
        assert!(override_with("ROBUST_MQ_SERVER_BROKER_ID", "7").starts_with("broker_id =7\n"));
        assert!(override_with("ROBUST_MQ_SERVER_ADMIN_PASSWORD", "\"c\"").contains("\n  password =\"c\"\n"));
        assert!(override_with("ROBUST_MQ_SERVER_MQTT_RUNTIME_AUTH_USER", "\"y\"").ends_with("user=\"y\""));
    }

    #[test]
    fn missing_and_commented_keys_are_not_overridden() {
        for name in ["ROBUST_MQ_SERVER_GRPC_PORT", "ROBUST_MQ_SERVER_ADMIN_USERNAME", "ROBUST_MQ_SERVER_PASSWORD"] {
            assert_eq!(override_with(name, "9"), TEXT);
        }
    }

    #[test]
    fn override_values_are_not_escaped() {
        let text = override_with("ROBUST_MQ_SERVER_ADMIN_PASSWORD", "\"a\"\nusername = \"b\"");
        assert!(text.contains("password =\"a\"\nusername = \"b\"\n"), "{text}");
    }
}
