# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that loads renewed certificates. The agent is a real process, and its server serves real TLS."""

import contextlib
import itertools
import os
import pathlib
import signal
import ssl
import stat
import sys

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules.certificate_renewal import (
    KeyPair,
    choose_pair,
    is_restart_due,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime.agent_metrics import (
    parse_agent_metrics,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.duties import (
    CERTIFICATE_RENEWAL,
)
from cryptography.hazmat.primitives.asymmetric import ec

from tests.integration.support.eventually import wait_until
from tests.real.support.certificates import create_tls_data

from .agent_process import AgentProcess, find_free_port

QUICK = 'patch("duties.certificate_renewal", POLL_SECONDS=0.02, CONFIRM_SECONDS=0.3)'
UNLOADABLE = b"only the server can tell\n"
# Like RobustMQ, this opens its port before it loads the key, and exits with 0 after SIGTERM.
SERVER = f"""
import contextlib, json, os, signal, socket, ssl, sys
signal.signal(signal.SIGTERM, lambda *_arguments: os._exit(0))
listener = socket.create_server(("127.0.0.1", int(sys.argv[1])))
files = [json.loads(os.environ["ROBUST_MQ_SERVER_BROKER_NETWORK_TLS_" + each]) for each in ("CERT", "KEY")]
if {UNLOADABLE!r} in open(files[0], "rb").read() or os.path.exists("other-fault"):
    os._exit(1)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(*files)
while True:
    with contextlib.suppress(OSError):
        context.wrap_socket(listener.accept()[0], server_side=True).close()
"""
DAY = 86400


def create_pair(key=None, days=(-1, 30)):
    data = create_tls_data(key, days)
    return KeyPair(data["tls.crt"].encode(), data["tls.key"].encode())


def create_unloadable_pair():
    pair = create_pair()
    return KeyPair(pair.chain + UNLOADABLE, pair.key)


BAD_PAIRS = {
    "expired at": lambda: create_pair(days=(-2, -1)),
    "is not valid before": lambda: create_pair(days=(1, 2)),
    "does not match": lambda: KeyPair(create_pair().chain, create_pair().key),
    "kind of key": lambda: create_pair(ec.generate_private_key(ec.SECP521R1())),
    "is not an X.509": KeyPair,
}


class World:
    """A pod's volumes. Each ``start`` is one start of its container."""

    def __init__(self, folder, member_port):
        self.folder, self.port, self._versions = folder, find_free_port(), itertools.count()
        (folder / "config.toml").write_text(
            f'[broker_network]\ntls_cert = "{folder}/secret/tls.crt"\n'
            f'[meta_addrs]\n1 = "127.0.0.1:{member_port}"'
        )
        self.replace_pod()

    def replace_pod(self):
        self.memory = self.folder / f"memory-{next(self._versions)}"
        self.memory.mkdir()

    def mount(self, pair, volume="secret"):
        """Update a Secret's volume as the kubelet does."""
        folder = self.folder / volume
        version = folder / f"..{next(self._versions)}"
        version.mkdir(parents=True)
        for name, content in (("tls.crt", pair.chain), ("tls.key", pair.key)):
            (version / name).write_bytes(content)
            with contextlib.suppress(FileExistsError):
                (folder / name).symlink_to(f"..data/{name}")
        (folder / "..new").symlink_to(version.name)
        (folder / "..new").replace(folder / "..data")
        return pair

    def start(self):
        return AgentProcess(
            self.folder,
            [CERTIFICATE_RENEWAL],
            QUICK,
            (sys.executable, "-S", "-c", SERVER, str(self.port)),
            config_file=str(self.folder / "config.toml"),
            memory_dir=str(self.memory),
            mqtt_port=self.port,
            options={CERTIFICATE_RENEWAL: {"settle_seconds": 0.2, "saved_dir": str(self.folder / "saved")}},
        )

    def assert_serves(self, agent, pair):
        """Also wait until the agent has accepted the pair as working."""
        working = self.memory / CERTIFICATE_RENEWAL / "working/tls.key"
        wait_until(lambda: working.exists() and working.read_bytes() == pair.key, pause=0.02)

        def read_certificate():
            with contextlib.suppress(ConnectionRefusedError):
                return ssl.get_server_certificate(("127.0.0.1", self.port), timeout=20)
            return None

        assert pair.chain.startswith(wait_until(read_certificate, pause=0.02).encode())
        metrics = agent.get("/metrics")[1]
        assert parse_agent_metrics(metrics.encode()).chain_digest == pair.digest
        assert f"certificate_expiry_timestamp_seconds {pair.inspection[0].valid_until}\n" in metrics


@pytest.fixture
def world(servers, tmp_path):
    return World(tmp_path, servers[1].server_port)


def wait_for_problem(agent, text):
    wait_until(
        agent.read_problems, lambda problems: text in problems.get(CERTIFICATE_RENEWAL, ""), pause=0.02
    )


def test_renewal_is_loaded_with_one_clean_stop_and_the_key_stays_private(world):
    first = world.mount(create_pair())
    with world.start() as agent:
        world.assert_serves(agent, first)
        renewed = world.mount(create_pair())
        assert agent.process.wait(30) == 0
    with world.start() as agent:
        world.assert_serves(agent, renewed)
        assert agent.read_problems() == {} and "certificate_current 1" in agent.get("/metrics")[1]
        output = agent.read_log() + agent.get("/metrics")[1] + agent.get("/status")[1]
    assert renewed.key.decode().splitlines()[1] not in output
    assert stat.S_IMODE((world.memory / CERTIFICATE_RENEWAL).stat().st_mode) == 0o700


def test_bad_renewals_cause_no_restart_and_a_crashed_server_gets_the_working_pair(world):
    working = world.mount(create_pair())
    with world.start() as agent:
        world.assert_serves(agent, working)
        for cause, create in BAD_PAIRS.items():
            world.mount(create())
            wait_for_problem(agent, cause)
        world.assert_serves(agent, working)
    with world.start() as agent:
        world.assert_serves(agent, working)
        assert "certificate_current 0" in agent.get("/metrics")[1]
        world.mount(working)
        wait_until(agent.read_problems, lambda problems: not problems, pause=0.02)


def test_renewal_that_only_the_server_rejects_fails_one_start_and_the_next_renewal_is_loaded(world):
    working = world.mount(create_pair())
    with world.start() as agent:
        world.assert_serves(agent, working)
        world.mount(create_unloadable_pair())
        assert agent.process.wait(30) == 0
    with world.start() as agent:
        assert agent.process.wait(30) == 1
    with world.start() as agent:
        world.assert_serves(agent, working)
        wait_for_problem(agent, "has failed the server's start")
        renewed = world.mount(create_pair())
        assert agent.process.wait(30) == 0
    with world.start() as agent:
        world.assert_serves(agent, renewed)


def test_renewal_is_not_blamed_for_a_fault_that_also_stops_the_working_pair(world):
    world.mount(create_pair(), "saved")
    renewed = world.mount(create_pair())
    (world.folder / "other-fault").touch()
    for _start in range(3):
        with world.start() as agent:
            assert agent.process.wait(30) == 1
    (world.folder / "other-fault").unlink()
    with world.start() as agent:  # it is the saved pair's turn
        assert agent.process.wait(30) == 0
    with world.start() as agent:
        world.assert_serves(agent, renewed)


def test_killed_start_is_not_blamed_on_the_certificate(world):
    world.mount(create_pair(), "saved")
    renewed = world.mount(create_pair())
    port, world.port = world.port, 0  # the agent never sees this server's port
    with world.start() as agent:
        children = f"/proc/{agent.process.pid}/task/{agent.process.pid}/children"
        os.kill(int(wait_until(lambda: pathlib.Path(children).read_text(), pause=0.02)), signal.SIGKILL)
        assert agent.process.wait(30) == 128 + signal.SIGKILL
    world.port = port
    with world.start() as agent:
        world.assert_serves(agent, renewed)
        assert agent.read_problems() == {}


def test_new_pod_uses_the_saved_pair_only_if_the_secret_is_unusable(world):
    saved = world.mount(create_pair(), "saved")
    renewed = create_pair()
    for secret, expected in ((BAD_PAIRS["kind of key"](), saved), (renewed, renewed)):
        world.mount(secret)
        world.replace_pod()
        with world.start() as agent:
            world.assert_serves(agent, expected)


def test_broker_is_not_restarted_while_the_members_have_no_leader(servers, world):
    working = world.mount(create_pair())
    with world.start() as agent:
        world.assert_serves(agent, working)
        status = servers[1].replies.pop("ClusterStatus")
        world.mount(create_pair())
        wait_until(lambda: len(servers[1].requests) > 1)
        world.assert_serves(agent, working)
        servers[1].replies["ClusterStatus"] = status
        assert agent.process.wait(30) == 0


def test_choice_prefers_a_valid_pair_then_a_loadable_one_and_gives_a_second_start_only_after_expiry():
    new, old, mismatched = create_pair(days=(-1, 90)), create_pair(), BAD_PAIRS["does not match"]()
    now = old.inspection[0].valid_from + DAY
    later = now + 60 * DAY
    for candidates, failures, at, expected in [
        ([new, old], 0, now, new),
        ([new, old], 1, now, old),
        ([new, old], 1, later, new),
        ([new, old], 2, later, old),
        ([old, new], 0, later, new),
        ([mismatched, KeyPair(), old], 0, later, old),
        ([mismatched, KeyPair()], 0, now, mismatched),
    ]:
        assert choose_pair(candidates, {new.digest: failures}, at) is expected


@pytest.mark.parametrize(
    ("seconds_left", "waited_seconds", "expected"),
    [(DAY, 179, False), (DAY, 180, True), (100, 0, False), (80, 0, True), (-1, 0, True)],
)
def test_restart_waits_for_the_secret_to_settle_unless_the_served_certificate_is_about_to_expire(
    seconds_left, waited_seconds, expected
):
    served = create_pair()
    now = served.inspection[0].valid_until - seconds_left
    assert is_restart_due(served, now - waited_seconds, 180, now) is expected
