# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent as a process: its server's life, and duties that fail or hang."""

import importlib
import inspect
import os
import re
import signal
import socket
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils import agent as agent_package
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import duties

from tests.integration.support.eventually import wait_until

from .agent_process import AgentProcess, find_free_port

SERVER = ("sh", "-c", "trap 'echo asked to stop; exit 5' TERM; echo serving; sleep 600 & wait")
WITNESS = """
supervisor.RETRY_SECONDS = 0.02
class Witness(Duty):
    def tick(self):
        self.counters["ticks"] += 1
        return 0.02
    def finish(self):
        self.log(f"finished, stopping={self.pod.stopping.is_set()}")
"""
FAULTS = {"raises": "raise KeyError('client-secret')", "hangs": "time.sleep(600)"}


def define_faulty(step, fault, is_required=False):
    return f"""{WITNESS}
class Faulty(Duty):
    timeout_seconds, is_required = {0.2 if fault == FAULTS["hangs"] else 300}, {is_required}
    def {step}(self, *arguments):
        {fault}
"""


@pytest.mark.parametrize("step", ["__init__", "prepare", "admit", "tick", "check_alive", "check_ready"])
@pytest.mark.parametrize("fault", FAULTS)
def test_duty_that_fails_or_hangs_is_reported_and_stops_neither_the_server_nor_another_duty(
    tmp_path, step, fault
):
    if (step, fault) == ("__init__", "hangs"):
        step = "finish"  # a constructor does no I/O
    with AgentProcess(tmp_path, ["faulty", "witness"], define_faulty(step, FAULTS[fault]), SERVER) as agent:
        wait_until(lambda: agent.get("/started") == (200, ""))
        agent.wait_for_log("serving")
        for _probe in range(2):
            assert agent.get("/alive") == (200, "")
            assert agent.get("/ready")[0] == (503 if (step, fault) == ("check_ready", "hangs") else 200)
        if step != "finish":
            assert wait_until(agent.read_problems, pause=0.02).keys() == {"faulty"}
            metrics = wait_until(lambda: agent.get("/metrics")[1], lambda text: 'event="ticks"' in text)
            assert 'working{duty="faulty"} 0\n' in metrics and 'working{duty="witness"} 1\n' in metrics
            assert "client-secret" not in metrics + agent.get("/status")[1] + agent.read_log()
        agent.process.terminate()
        assert agent.process.wait(30) == 5
        assert agent.read_log().endswith("witness: finished, stopping=True\n")


def test_ticks_do_not_hide_that_the_same_duty_hangs_in_admit_and_a_step_that_waits_does_not_hang(tmp_path):
    code = """
    class Ticking(Duty):
        timeout_seconds = 0.2
        def admit(self):
            time.sleep(600)
        def tick(self):
            return 0.01
    class Waiting(Duty):
        timeout_seconds = 2
        def admit(self):
            while True:
                self.wait("no leader", 0.01)
    """
    with AgentProcess(tmp_path, ["ticking", "waiting"], code) as agent:
        assert agent.get("/started") == (503, "waiting: no leader")
        assert agent.read_problems().keys() == {"ticking"}


def test_problem_ends_when_its_step_succeeds_and_a_brief_failure_of_calls_is_no_problem(tmp_path):
    code = """
    import os
    supervisor.RETRY_SECONDS, supervisor.TOLERATED_FAILURE_SECONDS = 0.01, 0.5
    class Calling(Duty):
        def tick(self):
            if not os.path.exists("healthy"):
                raise CallFailed("no_leader", "client-secret")
            return 0.01
    class Brief(Duty):
        def tick(self):
            self.counters["calls"] += 1
            if self.counters["calls"] == 1:
                raise CallFailed("election")
    class Checking(Duty):
        def check_alive(self):
            os.stat("healthy")
            return "frozen"
    """
    with AgentProcess(tmp_path, ["calling", "brief", "checking"], code) as agent:
        assert wait_until(agent.read_problems) == {"calling": "no_leader"}
        assert agent.get("/alive") == (200, "") and "checking" in agent.read_problems()
        (tmp_path / "healthy").touch()
        assert [agent.get("/alive") for _probe in range(2)] == [(503, "frozen")] * 2
        wait_until(lambda: not agent.read_problems())
        assert agent.read_log().count("frozen") == 1 and "election" not in agent.read_log()


def test_server_does_not_start_if_a_duty_refuses(tmp_path):
    code = define_faulty("prepare", "raise Refusal('empty', 78)", is_required=True)
    with AgentProcess(tmp_path, ["faulty"], code, SERVER) as agent:
        assert agent.process.wait(30) == 78 and "serving" not in agent.read_log()


@pytest.mark.parametrize("step", ["__init__", "prepare", "admit"])
@pytest.mark.parametrize("fault", FAULTS)
def test_no_client_gets_in_while_a_required_duty_fails_or_hangs(tmp_path, step, fault):
    fault = "raises" if step == "__init__" else fault  # a constructor does no I/O
    with AgentProcess(tmp_path, ["faulty"], define_faulty(step, FAULTS[fault], True), SERVER) as agent:
        assert wait_until(agent.read_problems, pause=0.02).keys() == {"faulty"}
        status, cause = agent.get("/started")
        assert status == 503 and cause.startswith("faulty: ") and "client-secret" not in cause
        assert ("serving" in agent.read_log()) == (step == "admit")


@pytest.mark.parametrize("step", ["prepare", "admit"])
def test_a_required_step_is_repeated_until_it_works(tmp_path, step):
    with AgentProcess(tmp_path, ["faulty"], define_faulty(step, "open('healthy')", True), SERVER) as agent:
        wait_until(agent.read_problems, pause=0.02)
        (tmp_path / "healthy").touch()
        wait_until(lambda: agent.get("/started") == (200, ""))
        assert not agent.read_problems()


@pytest.mark.parametrize("name", sorted({*duties.MEMBER_DUTIES, *duties.BROKER_DUTIES}))
def test_every_duty_says_whether_clients_wait_for_it_and_why(name):
    source = inspect.getsource(
        importlib.import_module(f".duties.{name.replace('-', '_')}", agent_package.__name__)
    )
    assert re.search(r"# .*\n    is_required = |is_required = \w+  # ", source)


def test_a_thread_that_fails_is_reported_and_runs_again(tmp_path):
    code = """
    import os
    patch("duty", RETRY_SECONDS=0.02, THREAD_PROBLEM_SECONDS=2)
    class Threaded(Duty):
        def tick(self):
            self.start_thread(self.work, "client-secret")
        def work(self, text):
            if not os.path.exists("healthy"):
                raise KeyError(text)
            self.log("worked")
    """
    with AgentProcess(tmp_path, ["threaded"], code) as agent:
        assert wait_until(agent.read_problems, pause=0.02) == {
            "threaded": "a thread has failed: KeyError in Threaded.work"
        }
        (tmp_path / "healthy").touch()
        wait_until(lambda: not agent.read_problems())
        assert agent.read_log().count("worked") == 1 and "client-secret" not in agent.read_log()


def test_server_does_not_start_while_a_required_duty_hangs_and_sigterm_then_ends_the_agent_at_once(tmp_path):
    code = define_faulty("prepare", FAULTS["hangs"], is_required=True)
    with AgentProcess(tmp_path, ["faulty"], code, SERVER) as agent:
        wait_until(agent.read_problems)
        assert agent.get("/alive") == (200, "")
        agent.process.terminate()
        assert agent.process.wait(30) == 128 + signal.SIGTERM and "serving" not in agent.read_log()


@pytest.mark.parametrize(
    "command, code",
    [(["true"], 0), (["sh", "-c", "exit 3"], 3), (["sh", "-c", "kill -9 $$"], 137), (["/missing"], 127)],
)
def test_agent_exits_with_the_servers_status(tmp_path, command, code):
    with AgentProcess(tmp_path, ["witness"], WITNESS, command) as agent:
        assert agent.process.wait(30) == code
        assert agent.read_log().endswith("stopping=False\n")


def test_no_connection_takes_the_servers_http_port_before_the_server_listens(tmp_path):
    port = find_free_port()
    with AgentProcess(tmp_path, [], command=SERVER, http_port=port) as agent, socket.socket() as client:
        agent.wait_for_log("serving")
        with pytest.raises(OSError, match="in use"):
            client.bind(("", port))
        socket.create_server(("", port)).close()


def test_server_starts_with_default_signal_handling_and_without_the_agents_files(tmp_path):
    command = ["sh", "-c", "grep -E 'Sig(Ign|Blk)' /proc/self/status; ls -l /proc/$$/fd"]
    with AgentProcess(tmp_path, [], command=command) as agent:
        assert agent.process.wait(30) == 0
        masks = [int(line.split()[1], 16) for line in agent.read_log().splitlines()[:2]]
        assert [mask & 0x7FFFFFFF for mask in masks] == [0, 0] and "socket" not in agent.read_log()


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_stop_signal_reaches_the_server_even_if_another_thread_of_the_agent_receives_it(tmp_path, number):
    code = f"""
    import os, signal
    class Signalling(Duty):
        def check_alive(self):
            signal.pthread_kill(threading.get_ident(), {number:d})
    """
    with AgentProcess(tmp_path, ["signalling"], code, SERVER) as agent:
        agent.wait_for_log("serving")
        wait_until(lambda: agent.get("/started")[0] == 200)
        with agent.connect() as connection:
            connection.sendall(b"GET /alive HTTP/1.1\r\n\r\n")
            assert agent.process.wait(30) == 5


def test_idle_slow_and_malformed_requests_delay_no_probe_and_use_few_threads_and_files(tmp_path):
    code = """
    class Slow(Duty):
        def check_ready(self):
            self.counters["checks"] += 1
            time.sleep(600)
    """
    requests = [b"", b"GET /al", b"\xff\0" * 9000, b"\r\n\r\n", b"GET /ready HTTP/1.1\r\n\r\n"]
    with AgentProcess(tmp_path, ["slow"], code) as agent:
        assert agent.get("/started") == (200, "") and agent.get("/other")[0] == 404
        memory_kib, connections = agent.read_usage("VmRSS"), []
        for request in requests * 100:
            connections.append(agent.connect())
            connections[-1].sendall(request)
        with ThreadPoolExecutor(8) as pool:
            assert set(pool.map(agent.get, ["/alive"] * 100)) == {(200, "")}
        assert agent.read_usage("Threads") < 10 and len(os.listdir(f"/proc/{agent.process.pid}/fd")) < 150
        assert agent.read_usage("VmRSS") - memory_kib < 2048
        assert 'event="checks"} 1\n' in agent.get("/metrics")[1]
        for connection in connections:
            connection.close()
