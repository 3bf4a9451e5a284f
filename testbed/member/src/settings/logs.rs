// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! RobustMQ's logging setup. It requires a writable log directory and a separate logger configuration file.

use std::fs;
use std::path::Path;

use serde::Deserialize;
use toml::{Table, Value};

/// `[log]` of the configuration file.
#[derive(Clone, Debug, Deserialize)]
pub struct Logs {
    #[serde(default = "default_config")]
    pub log_config: String,
    #[serde(default = "default_path")]
    pub log_path: String,
}

impl Default for Logs {
    fn default() -> Self {
        Self { log_config: default_config(), log_path: default_path() }
    }
}

fn default_config() -> String {
    "./config/logger.toml".into()
}

fn default_path() -> String {
    "./logs".into()
}

impl Logs {
    /// Creates the log directory and reads the logger's file. Returns the console log level, or `None` if there is no
    /// console appender.
    pub fn console_level(&self) -> Result<Option<String>, String> {
        create_directory(&self.log_path)?;
        if !Path::new(&self.log_config).exists() {
            return Err(format!("Logging configuration file {:?} does not exist", self.log_config));
        }
        let text = fs::read_to_string(&self.log_config).map_err(|e| e.to_string())?;
        console_level(&text)
    }
}

/// Creates a directory that the server needs at startup. The server exits if this fails.
pub fn create_directory(path: &str) -> Result<(), String> {
    fs::create_dir_all(path).map_err(|e| e.to_string())
}

/// Returns the console appender's level. Every table in the file is an appender. This member logs only to the console,
/// but creates the directories of the file appenders.
fn console_level(text: &str) -> Result<Option<String>, String> {
    let tables: Table = text.parse().map_err(|e| format!("{e}"))?;
    let mut level = None;
    for (name, table) in &tables {
        let get_field = |key: &str| {
            table.get(key).and_then(Value::as_str).ok_or_else(|| format!("[{name}]: missing field `{key}`"))
        };
        match get_field("kind")? {
            "console" => level = Some(root_level(table)),
            "rolling_file" => {
                get_field("rotation")?;
                create_directory(get_field("directory")?)?;
            }
            "tokio_console" => {}
            other => return Err(format!("[{name}]: unknown variant `{other}`")),
        }
    }
    Ok(level)
}

/// Returns the appender's level for the root target (the empty path), which applies if no longer path matches.
fn root_level(appender: &Value) -> String {
    let single = appender.get("target").into_iter();
    let several = appender.get("targets").and_then(Value::as_array).into_iter().flatten();
    let root_target = single.chain(several).find(|target| target.get("path").and_then(Value::as_str) == Some(""));
    let level = root_target.unwrap_or(appender).get("level").and_then(Value::as_str);
    level.unwrap_or("info").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn console_level_comes_from_the_root_target() {
        let text = "[stdout]\nkind = \"console\"\ntargets = [{ path = \"openraft\", level = \"warn\" }, { path = \"\", level = \"debug\" }]\n";
        assert_eq!(console_level(text), Ok(Some("debug".into())));
        assert_eq!(console_level("[stdout]\nkind = \"console\"\nlevel = \"error\"\n"), Ok(Some("error".into())));
        assert_eq!(console_level(""), Ok(None));
    }

    #[test]
    fn invalid_logger_configuration_is_rejected() {
        for text in ["x = [", "[a]\nlevel = \"info\"\n", "[a]\nkind = \"file\"\n", "[a]\nkind = \"rolling_file\"\n"] {
            assert!(console_level(text).is_err(), "{text}");
        }
    }
}
