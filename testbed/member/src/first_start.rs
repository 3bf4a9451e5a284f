// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! `config/cluster.conf` and `config/node.conf`: this member's settings at its first start.

use std::io;

use crate::faults::Faults;
use crate::settings::Settings;
use crate::store::write_durably;

/// Writes each of the two files unless it already exists.
pub fn write_config_files(settings: &Settings, faults: &Faults) -> io::Result<()> {
    let folder = settings.data.join("config");
    std::fs::create_dir_all(&folder)?;
    for (name, content) in [("cluster.conf", format_cluster_conf(settings)), ("node.conf", format_node_conf(settings))]
    {
        let path = folder.join(name);
        if !path.exists() {
            write_durably(&path, content.as_bytes(), faults)?;
        }
    }
    Ok(())
}

fn format_cluster_conf(settings: &Settings) -> String {
    let mut text = format!("cluster_name = {:?}\n\n[nodes]\n", settings.cluster_name);
    for (id, address) in &settings.nodes {
        text += &format!("{id} = {address:?}\n");
    }
    text
}

fn format_node_conf(settings: &Settings) -> String {
    format!(
        "node_id = {}\nrpc_addr = {:?}\ngrpc_port = {}\nhttp_port = {}\nversion = {:?}\n",
        settings.id,
        settings.own_address(),
        settings.grpc_port,
        settings.http_port,
        settings.version,
    )
}
