// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Test clusters of real member processes. Each test has its own directory and loopback ports.
#![allow(dead_code, unused_imports, reason = "every test program uses its own part of this")]

mod mqtt;
mod real;
mod tools;
mod web;

use std::fs::{File, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::Mutex;
use std::time::Duration;

pub use mqtt::MqttClient;
pub use real::*;
use serde_json::{Value, json};
use tempfile::TempDir;
use tools::find_free_ports;
pub use tools::poll_until;
pub use web::*;

const PROGRAM: &str = env!("CARGO_BIN_EXE_reference-member");

/// The uid and gid of a user that owns no files.
const UNPRIVILEGED_ID: u32 = 65_534;
const LOGGER: &str = "[stdout]\nkind = \"console\"\ntargets = [{ path = \"\", level = \"info\" }]\n";

/// Short election timeouts, to keep the tests fast.
pub const FAST_ELECTIONS: [(&str, &str); 3] =
    [("REFERENCE_HEARTBEAT_MS", "150"), ("REFERENCE_ELECTION_MIN_MS", "600"), ("REFERENCE_ELECTION_MAX_MS", "1200")];

/// The id of the node that is a broker in shape `v0_4`.
pub const BROKER: u16 = 4;

/// Three members, ids 1 to 3, and a broker, which can be started and killed.
pub struct Cluster {
    folder: TempDir,
    base_port: u16,
    env: Vec<(String, String)>,
    /// TOML tables to append to the configuration file of shape `v0_4`.
    pub tables: String,
    members: Mutex<[Option<Child>; 4]>,
}

impl Cluster {
    /// Creates a cluster without starting any member.
    pub fn new(env: &[(&str, &str)]) -> Self {
        let env = FAST_ELECTIONS.iter().chain(env).map(|(name, value)| (name.to_string(), value.to_string())).collect();
        let tables = "[runtime]\n".into();
        Self {
            tables,
            folder: tempfile::tempdir().unwrap(),
            base_port: find_free_ports(),
            env,
            members: Mutex::default(),
        }
    }

    /// Creates a cluster and starts all three members.
    pub fn started(env: &[(&str, &str)]) -> Self {
        Self::new(env).start_all()
    }

    /// Starts the members in order, each after the previous one is ready. In shape `v0_1`, only the last member is
    /// awaited, because no member is ready before the second has started.
    pub fn start_all(self) -> Self {
        let cluster = self;
        for id in 1..=3 {
            cluster.start(id);
            if !cluster.has_shape("v0_1") || id == 3 {
                cluster.wait_for_voter(id);
            }
            if !cluster.has_shape("v0_1") && id > 1 {
                cluster.wait_for_join(id);
            }
        }
        cluster
    }

    /// Waits until the member's join call has returned. The member is a voter before that, but exits if the leader
    /// stops during the call.
    fn wait_for_join(&self, id: u16) {
        let joined = poll_until(Duration::from_secs(30), || self.log(id).contains(": joined").then_some(()));
        assert!(joined.is_some(), "member {id}: {}", self.log(id));
    }

    /// Reports whether the members have this shape.
    fn has_shape(&self, shape: &str) -> bool {
        self.env.iter().any(|(name, value)| name == "REFERENCE_SHAPE" && value == shape)
    }

    /// Returns the working directory of all members.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    pub fn grpc(&self, id: u16) -> u16 {
        self.base_port + id * 10
    }

    pub fn http(&self, id: u16) -> u16 {
        self.grpc(id) + 1
    }

    fn admin(&self, id: u16) -> u16 {
        self.grpc(id) + 2
    }

    pub fn engine(&self, id: u16) -> u16 {
        self.grpc(id) + 3
    }

    pub fn mqtt(&self) -> u16 {
        self.grpc(BROKER) + 4
    }

    pub fn address(&self, id: u16) -> String {
        format!("127.0.0.1:{}", self.grpc(id))
    }

    pub fn data(&self, id: u16) -> PathBuf {
        self.folder.path().join(format!("data-{id}"))
    }

    /// Replaces the data of member `to` with a copy of the data of member `from`. Both members must be stopped.
    pub fn copy_data(&self, from: u16, to: u16) {
        std::fs::remove_dir_all(self.data(to)).unwrap();
        assert!(Command::new("cp").arg("-a").args([self.data(from), self.data(to)]).status().unwrap().success());
    }

    pub fn log(&self, id: u16) -> String {
        std::fs::read_to_string(self.folder.path().join(format!("log-{id}"))).unwrap_or_default()
    }

    /// Writes a member's configuration file and returns the command that runs the member.
    pub fn command(&self, id: u16) -> Command {
        let (grpc, http) = (self.grpc(id), self.http(id));
        let nodes: Vec<String> = (1..=3).map(|peer| format!("{peer} = \"{}\"", self.address(peer))).collect();
        let nodes = nodes.join(", ");
        let data = self.data(id);
        self.write_logger(LOGGER);
        let text = if self.has_shape("v0_4") {
            let role = if id == BROKER { "broker" } else { "meta" };
            format!(
                "broker_id = {id}\nmeta_addrs = {{ {nodes} }}\nroles = [\"{role}\", \"engine\"]\ngrpc_port = {grpc}\n\
                 http_port = {http}\ndata_path = {data:?}\n[storage_runtime]\ndata_path = [\"{}\"]\n\
                 tcp_port = {}\n{}",
                data.join("engine").display(),
                self.engine(id),
                self.tables
            )
        } else {
            format!(
                "cluster_name = \"test\"\nnobody_knows = 1\n[node]\nnode_id = {id}\nnodes = {{ {nodes} }}\n[network]\n\
                 local_ip = \"127.0.0.1\"\ngrpc_port = {grpc}\nhttp_port = {http}\n[rocksdb]\ndata_path = {data:?}\n\
                 [log]\nlog_config = \"./config/logger.toml\"\nlog_path = \"./logs\"\n"
            )
        };
        let conf = self.folder.path().join(format!("conf-{id}.toml"));
        std::fs::write(&conf, text).unwrap();
        let mut command = Command::new(PROGRAM);
        command.arg(format!("--conf={}", conf.display())).envs(self.env.iter().cloned()).current_dir(self.folder());
        command.env("REFERENCE_ADMIN_PORT", self.admin(id).to_string());
        command
    }

    /// Returns the command that runs a member as a user that cannot write to the working directory.
    pub fn unprivileged_command(&self, id: u16) -> Command {
        let prepared = self.command(id);
        let program = self.folder().join("member");
        std::fs::copy(PROGRAM, &program).unwrap();
        std::fs::set_permissions(self.folder(), Permissions::from_mode(0o555)).unwrap();
        let mut command = Command::new(program);
        command.args(prepared.get_args()).current_dir(self.folder());
        command.envs(prepared.get_envs().filter_map(|(name, value)| Some((name, value?))));
        let root = std::fs::metadata("/proc/self").is_ok_and(|own| own.uid() == 0);
        if root {
            command.uid(UNPRIVILEGED_ID).gid(UNPRIVILEGED_ID);
        }
        command
    }

    /// Writes the logger configuration file that all members share.
    pub fn write_logger(&self, text: &str) {
        std::fs::create_dir_all(self.folder().join("config")).unwrap();
        std::fs::write(self.folder().join("config/logger.toml"), text).unwrap();
    }

    pub fn start(&self, id: u16) {
        self.start_with(id, &[]);
    }

    pub fn start_with(&self, id: u16, env: &[(&str, &str)]) {
        self.spawn(id, self.command(id), env);
    }

    /// Starts a member with its existing configuration file instead of a generated one.
    pub fn start_as_configured(&self, id: u16) {
        let conf = self.folder().join(format!("conf-{id}.toml"));
        let text = std::fs::read(&conf).unwrap();
        let command = self.command(id);
        std::fs::write(&conf, text).unwrap();
        self.spawn(id, command, &[]);
    }

    fn spawn(&self, id: u16, mut command: Command, env: &[(&str, &str)]) {
        let path = self.folder.path().join(format!("log-{id}"));
        let log = File::options().append(true).create(true).open(path).unwrap();
        command.envs(env.iter().copied()).stdout(log.try_clone().unwrap()).stderr(log);
        let child = command.spawn().unwrap();
        self.members.lock().unwrap()[usize::from(id) - 1] = Some(child);
    }

    /// Sends SIGKILL and waits for the process to exit.
    pub fn kill(&self, id: u16) {
        if let Some(mut child) = self.members.lock().unwrap()[usize::from(id) - 1].take() {
            child.kill().unwrap();
            child.wait().unwrap();
        }
    }

    /// Sends a signal by name.
    pub fn signal(&self, id: u16, name: &str) {
        let pid = self.members.lock().unwrap()[usize::from(id) - 1].as_ref().unwrap().id();
        assert!(Command::new("kill").args(["-s", name, &pid.to_string()]).status().unwrap().success());
    }

    /// Waits for the member to exit and returns its exit code, or `None` after the timeout.
    pub fn exit_code(&self, id: u16, timeout: Duration) -> Option<i32> {
        poll_until(timeout, || {
            let mut members = self.members.lock().unwrap();
            members[usize::from(id) - 1].as_mut()?.try_wait().unwrap().and_then(|status| status.code())
        })
    }

    /// Runs the program's own `fault` subcommand.
    pub fn fault(&self, id: u16, args: &[&str]) -> Output {
        let admin = self.admin(id).to_string();
        let mut command = Command::new(PROGRAM);
        command.arg("fault").args(args).env("REFERENCE_ADMIN_PORT", admin).stdin(Stdio::null());
        command.output().unwrap()
    }

    /// Returns one member's `ClusterStatus` by group name, or `None` if the member does not respond.
    pub fn status(&self, id: u16) -> Option<Value> {
        if self.has_shape("v0_1") {
            let response = post(self.grpc(id), "/placement.center.inner.PlacementCenterService/ClusterStatus", &[])?;
            let only: Value = serde_json::from_str(&response.text()).ok()?;
            return Some(json!({"metadata_0": only}));
        }
        let response = call_meta_service(self.grpc(id), "ClusterStatus", &[])?;
        serde_json::from_str(&response.text()).ok()
    }

    /// Calls a method of the key-value service.
    pub fn kv(&self, id: u16, method: &str, fields: &[&str]) -> Option<GrpcResponse> {
        let service = if self.has_shape("v0_1") {
            "placement.center.kv.KvService"
        } else {
            "meta.service.common.MetaServiceService"
        };
        call(self.grpc(id), service, method, fields)
    }

    /// Returns one member's raft metrics for one group.
    pub fn group(&self, id: u16, group: &str) -> Option<Value> {
        self.status(id)?.get(group).cloned()
    }

    /// Returns the HTTP status and the reason from a health endpoint (`ready` or `alive`).
    pub fn health(&self, id: u16, endpoint: &str) -> (u16, String) {
        match get(self.http(id), &format!("/health/{endpoint}")) {
            Some((status, body)) => (status, body["reason"].as_str().unwrap_or_default().into()),
            None => (0, "no answer".into()),
        }
    }

    pub fn wait_for_health(&self, id: u16, endpoint: &str, expected: (u16, &str)) {
        let observed = poll_until(Duration::from_secs(20), || {
            (self.health(id, endpoint) == (expected.0, expected.1.to_string())).then_some(())
        });
        assert!(observed.is_some(), "member {id}: expected {expected:?}, got {:?}", self.health(id, endpoint));
    }

    /// Waits until a member is a voter of every group and knows its leader.
    pub fn wait_for_voter(&self, id: u16) {
        let votes_in = |group: &Value| {
            let configs = group["membership_config"]["membership"]["configs"].as_array();
            let voters = configs.and_then(|configs| configs.last()?.as_array());
            voters.is_some_and(|voters| voters.contains(&id.into())) && group["current_leader"].is_u64()
        };
        let joined =
            poll_until(Duration::from_secs(30), || self.status(id)?.as_object()?.values().all(votes_in).then_some(()));
        assert!(joined.is_some(), "member {id} did not join: {}", self.log(id));
    }

    /// Reports whether a member considers itself the leader of a group.
    pub fn is_leader(&self, id: u16, group: &str) -> bool {
        self.group(id, group).is_some_and(|metrics| metrics["state"] == "Leader")
    }

    /// Returns the members that consider themselves the leader of a group.
    pub fn leaders(&self, group: &str) -> Vec<u16> {
        (1..=3).filter(|id| self.is_leader(*id, group)).collect()
    }

    /// Waits until the group has exactly one leader that is not `excluded`, and returns that leader.
    pub fn wait_for_leader(&self, group: &str, excluded: Option<u16>) -> u16 {
        let leader = poll_until(Duration::from_secs(30), || match self.leaders(group)[..] {
            [leader] if Some(leader) != excluded => Some(leader),
            _ => None,
        });
        leader.unwrap_or_else(|| {
            let observed: Vec<Option<Value>> = (1..=3).map(|id| self.group(id, group)).collect();
            let logs: Vec<String> = (1..=3).map(|id| self.log(id)).collect();
            panic!("no single leader of {group}: {observed:#?}\n{}", logs.join("\n"))
        })
    }

    pub fn set(&self, id: u16, key: &str, value: &str) -> Option<GrpcResponse> {
        self.kv(id, "Set", &[key, value])
    }

    /// Tries the write on each member and reports whether one of them accepted it.
    pub fn set_on_leader(&self, key: &str, value: &str) -> bool {
        (1..=3).any(|id| self.set(id, key, value).is_some_and(|response| response.ok()))
    }

    pub fn get(&self, id: u16, key: &str) -> Option<String> {
        self.kv(id, "Get", &[key]).map(|response| response.text())
    }

    pub fn wait_for_value(&self, id: u16, key: &str, value: &str) {
        let observed = poll_until(Duration::from_secs(20), || (self.get(id, key)? == value).then_some(()));
        assert!(observed.is_some(), "member {id} has {:?} for {key}", self.get(id, key));
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for id in 1..=BROKER {
            self.kill(id);
        }
        let _ = std::fs::set_permissions(self.folder(), Permissions::from_mode(0o755));
    }
}
