// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Shape `v0_4` with a broker: what clients lose when members store topics, and how topics are kept off the members.

use std::net::TcpStream;
use std::time::Duration;

use crate::common::{BROKER, Cluster, MqttClient, call, call_meta_service, encode_fields, http_request, post};
use crate::shards::{create, end_offset, placement, placements, start, wait_for, write};

const MQTT: &str = "meta.service.mqtt.MqttService";
const REGISTER: &str = "/meta.service.common.MetaServiceService/RegisterNode";
const REFUSED: u8 = 0x80;

/// Roles, listeners, id, addresses, times, folders.
type Node = (Vec<String>, [String; 11], u64, [String; 4], [u64; 2], Vec<String>);

fn read_node(cluster: &Cluster, id: u16) -> Node {
    let response = call_meta_service(cluster.grpc(1), "NodeList", &[]).unwrap();
    let mut nodes = response.values().into_iter().map(|record| bincode::deserialize::<Node>(record).unwrap());
    nodes.find(|node| node.2 == u64::from(id)).unwrap()
}

fn remove_engine_role(cluster: &Cluster, id: u16, asked: u16) -> bool {
    let mut node = read_node(cluster, id);
    node.0.retain(|role| role != "engine");
    post(cluster.grpc(asked), REGISTER, &encode_fields(&[bincode::serialize(&node).unwrap()])).unwrap().ok()
}

/// Returns each topic's name, and whether the topic is marked for deletion.
fn list_topics(cluster: &Cluster) -> Vec<(String, bool)> {
    let decode = |record: &[u8]| {
        let [_, _, name]: [String; 3] = bincode::deserialize(record).unwrap();
        (name, record[record.len() - 9] == 1)
    };
    call(cluster.grpc(1), MQTT, "ListTopic", &[]).unwrap().records().into_iter().map(decode).collect()
}

fn delete_topic(cluster: &Cluster, name: &str) -> bool {
    call(cluster.grpc(1), MQTT, "DeleteTopic", &["default", name]).unwrap().ok()
}

fn is_open(port: u16) -> bool {
    TcpStream::connect(("127.0.0.1", port)).is_ok()
}

/// Starts the broker, and returns an MQTT 3.1.1 client and an MQTT 5 client.
fn start_broker(cluster: &mut Cluster) -> [MqttClient; 2] {
    cluster.tables += &format!("[mqtt_runtime.server]\ntcp_port = {}\n", cluster.mqtt());
    cluster.start(BROKER);
    wait_for(cluster, || is_open(cluster.mqtt()));
    [4, 5].map(|level| MqttClient::connect(cluster.mqtt(), level))
}

fn assert_failed_writes(cluster: &Cluster, count: u32) {
    let (_, _, text) = http_request("127.0.0.1", cluster.http(BROKER), "GET", "/metrics", "", "").unwrap();
    assert!(text.contains(&format!("storage_engine_ops_fail_total{{operation=\"write\"}} {count}\n")), "{text}");
}

#[test]
fn a_member_without_the_engine_role_gets_no_new_shards_until_it_starts_again() {
    let cluster = start("[runtime]\n");
    assert!(create(&cluster, "old", 1) && !remove_engine_role(&cluster, 2, 2));
    assert!((1..=3).all(|id| remove_engine_role(&cluster, id, 1)));
    std::thread::sleep(Duration::from_secs(4)); // longer than the heartbeat interval
    assert!(!create(&cluster, "new", 1));
    write(&cluster, 1, "old");
    assert_eq!(end_offset(&cluster, 2, "old"), Some(1));

    cluster.kill(2);
    cluster.start(2);
    wait_for(&cluster, || is_open(cluster.engine(2)));
    assert_eq!(read_node(&cluster, 2).0, ["meta", "engine"]);
    assert!(create(&cluster, "new", 1));
    assert_eq!(placement(&cluster, "new").leader, 2);
}

#[test]
fn deleting_a_topic_twice_leaves_its_shard() {
    let cluster = start("[runtime]\n");
    assert_eq!([(); 3].map(|()| delete_topic(&cluster, "$retain-message")), [true, true, false]);
    assert_eq!((list_topics(&cluster).len(), placements(&cluster).len()), (6, 7));
}

#[test]
fn only_mqtt_5_reports_a_failed_write_to_a_dead_member() {
    let mut cluster = start("[runtime]\n");
    let mut clients = start_broker(&mut cluster);
    assert_eq!(clients[1].publish("a", "stored on member 2"), 0);
    cluster.kill(2);
    assert_eq!(clients.map(|mut client| client.publish("a", "lost")), [0, REFUSED]);
    assert_failed_writes(&cluster, 2);
}

#[test]
fn topics_on_the_broker_need_only_the_volume_of_the_broker() {
    let mut cluster = start("[runtime]\n");
    assert!((1..=3).all(|id| remove_engine_role(&cluster, id, 1)));
    for (name, _) in list_topics(&cluster) {
        assert!(delete_topic(&cluster, &name) && list_topics(&cluster).contains(&(name, true)));
    }
    wait_for(&cluster, || list_topics(&cluster).is_empty() && placements(&cluster).is_empty());
    let mut clients = start_broker(&mut cluster);
    assert_eq!((list_topics(&cluster).len(), placements(&cluster).len()), (7, 7));

    let mut subscriber = MqttClient::connect(cluster.mqtt(), 5);
    subscriber.subscribe("a");
    let mut send = |payload: &str| {
        assert_eq!(clients[1].publish("a", payload), 0);
        assert!(subscriber.read().ends_with(payload.as_bytes()));
    };
    send("first");
    for entry in placements(&cluster) {
        assert!(entry.leader == u64::from(BROKER) && end_offset(&cluster, BROKER, &entry.shard).is_some());
    }
    (1..=3).for_each(|id| cluster.signal(id, "STOP"));
    send("second");
    send("third");
    assert_failed_writes(&cluster, 0);

    assert!(cluster.fault(BROKER, &["disk_full"]).status.success());
    assert_eq!(clients.map(|mut client| client.publish("a", "lost")), [0, REFUSED]);
    assert_failed_writes(&cluster, 2);
}
