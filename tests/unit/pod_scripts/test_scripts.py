# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the pod scripts that need no server, run by Bash. Cluster tests cover the rest."""

from __future__ import annotations

import re
import socket
import subprocess

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.log_hold import (
    FAILURE_LINE,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    engine_role,
    log_hold,
    pod_scripts,
    protocol,
    retention,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.pod_script_texts import (
    TEXT_BY_FILE,
)

from tests.integration.support.members.broker_records import encode_bincode
from tools.pod_scripts import FOLDER


def run_bash(code, stdin=b""):
    script = f"export LC_ALL=C; source grpc.sh; source node-list.sh; {code}"
    run = subprocess.run(
        ["bash", "-c", script], cwd=FOLDER, input=stdin, capture_output=True, timeout=60, check=False
    )
    assert not run.stderr
    return run.stdout


def build_record(node_id=2, roles=("meta", "engine"), host="member.svc", listeners=11):
    addresses = [f"{host}:{port}" for port in (1228, 58080, 1779)]
    return encode_bincode(
        len(roles), *roles, *[f"{host}:1883"] * listeners, node_id, host, *addresses, 2**31, 2**31, 1, "/data"
    )


def build_reply(*records):
    message = b"".join(protocol.encode_message_field(1, record) for record in records)
    return protocol.encode_frame(message) + b"\x80\0\0\0\x0fgrpc-status:0\r\n"


def list_nodes(reply):
    return [line.split() for line in run_bash("list_nodes", reply).decode().splitlines()]


@pytest.mark.parametrize("name", TEXT_BY_FILE)
def test_pod_scripts_contain_no_text_that_kubernetes_or_ansible_would_expand_as_a_variable(name):
    assert not re.search(r"\$\$|\$\(\w+\)|\{[{%#]", TEXT_BY_FILE[name])


@pytest.mark.parametrize(
    "name, key",
    [
        ("log-hold.sh", log_hold.REQUEST_KEY),
        ("engine-role.sh", engine_role.KEY),
        ("message-retention.sh", retention.KEY),
    ],
)
def test_each_pod_script_reads_its_setting_from_the_metadata_key_that_the_playbooks_write(name, key):
    assert f"read_key {key} " in TEXT_BY_FILE[name]
    assert run_bash(f"curl() {{ cat; }}; read_key {key} host") == protocol.encode_kv_get_or_delete_request(
        key
    )


@pytest.mark.parametrize("host", ["h", "[fd00::1]", "m" * 253])
def test_pod_script_and_python_code_build_the_same_request_to_register_a_member_without_the_engine_role(host):
    record = build_record(host=host)
    broker, member = list_nodes(build_reply(build_record(101, ("broker", "engine")), record))
    assert (broker[:2], member[:3]) == (["101", ",broker,engine,"], ["2", ",meta,engine,", "1779"])

    roles = re.search(r"only_meta=\((.*)\)", TEXT_BY_FILE["engine-role.sh"])[1]
    _path, body = engine_role.decode_registration(record).build_request(is_engine=False)
    assert run_bash(f"print_frame $(encode_field {roles} {' '.join(member[3:])})") == body
    assert body.endswith(build_record(roles=("meta",), host=host))


def test_starting_member_decodes_the_registrations_only_from_the_first_member_that_has_the_engine_role():
    pattern = re.search(r"member_with_role=('.*')", TEXT_BY_FILE["engine-role.sh"])[1]
    others = build_record(1, ("meta",)), build_record(101, ("broker", "engine"))
    assert not run_bash(f"list_nodes {pattern}", build_reply(*others))
    for records in ((*others, build_record()), (build_record(),)):
        (line,) = run_bash(f"list_nodes {pattern}", build_reply(*records)).decode().splitlines()
        assert [line.split()] == list_nodes(build_reply(build_record()))


@pytest.mark.parametrize(
    "record",
    [
        build_record(listeners=10),
        build_record(listeners=12),
        build_record() + b"\0",
        build_record()[:-1],
        b"\xff" * 40,
    ],
    ids=["older", "newer", "longer", "shorter", "huge count"],
)
def test_node_registration_of_an_unknown_format_is_skipped_by_the_pod_script_and_rejected_in_python(record):
    assert [node[0] for node in list_nodes(build_reply(record, build_record(3)))] == ["3"]
    with pytest.raises(protocol.MalformedReply):
        engine_role.decode_registration(record)


@pytest.mark.parametrize(
    "reply",
    [
        b"",
        b"<html>",
        b"\n" * 99,
        build_reply(build_record())[:90],
        build_reply(build_record(roles=("a[$(id)]",))),
    ],
    ids=["empty", "html", "newlines", "truncated", "code"],
)
def test_pod_script_finds_no_registered_node_in_an_empty_truncated_or_malformed_server_reply(reply):
    assert list_nodes(reply) == []


@pytest.mark.parametrize(
    "paths, starts",
    [
        ([], False),
        (["data/lost+found"], False),
        (["data/lost+found", "data/_rocksdb"], True),
    ],
)
def test_server_without_a_permit_starts_only_if_its_volume_has_data(tmp_path, paths, starts):
    for path in ("data", *paths):
        (tmp_path / path).mkdir()
    words = pod_scripts.build_words(pod_scripts.VOLUME_GUARD, tmp_path / "data", tmp_path / "permit")
    run = subprocess.run([*words, "touch", tmp_path / "started"], check=False)
    assert (tmp_path / "started").exists() == starts
    assert run.returncode == (0 if starts else pod_scripts.EMPTY_VOLUME_EXIT_CODE)


def test_member_on_an_empty_volume_waits_a_while_for_its_permit(tmp_path):
    permit = tmp_path / ".permit"
    permit.touch()
    command = [*pod_scripts.build_words(pod_scripts.VOLUME_GUARD, tmp_path, permit), "true"]
    almost_over = {"PATH": "/usr/bin:/bin", "SECONDS": "14"}
    assert subprocess.call(command, env=almost_over) == pod_scripts.EMPTY_VOLUME_EXIT_CODE

    with subprocess.Popen(command) as guard:
        with pytest.raises(subprocess.TimeoutExpired):
            guard.wait(0.5)
        permit.write_text("true")
        assert guard.wait(10) == 0


def test_joining_member_starts_only_when_it_reaches_a_peer(tmp_path):
    permit = tmp_path / ".permit"
    command = [*pod_scripts.build_words(pod_scripts.VOLUME_GUARD, tmp_path, permit), "true"]
    with socket.socket() as down, socket.socket() as peer:
        for each in (down, peer):
            each.bind(("127.0.0.1", 0))
        permit.write_text(" ".join(f"127.0.0.1/{each.getsockname()[1]}" for each in (down, peer)))
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as guard:
            assert "waiting" in guard.stdout.readline() and guard.poll() is None
            peer.listen()
            assert guard.wait(10) == 0


def test_server_starts_even_if_the_script_that_delays_raft_log_purges_fails_to_start(tmp_path):
    (tmp_path / "file").touch()
    command = [*log_hold.build_command_prefix(str(tmp_path / "file"), 0), "echo", "started"]
    environment = {"PATH": "/usr/bin:/bin", "HOSTNAME": tmp_path.name}
    output = subprocess.check_output(command, env=environment, text=True, timeout=60)
    assert output.startswith(FAILURE_LINE) and output.endswith("started\n")
