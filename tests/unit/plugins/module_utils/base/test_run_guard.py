# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No write and no wait continues after a run was killed or has lost its Lease, except for its clean-up.

The context, the lock, the progress file and the API client are real, and a local server stores the objects.
"""

from __future__ import annotations

import ast
import contextlib
import fcntl
import json
import pathlib
import threading
import time
import typing as t
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import run_guard, wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import (
    PROGRESS_LOCK_SUFFIX,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Refused,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timing import Timing
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking import lease
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lock import ClusterLock
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.loop import LoopOperation
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.operation import (
    Operation,
    Plan,
    run_operation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.pods import helper_pods
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.cold import (
    ColdBackupScaler,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import calls
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_calls import MqttClient
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import User
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import GrpcCall

Object = dict[str, t.Any]
PROFILE = PROFILES["contract"]
POD = {"kind": "Pod", "metadata": {"name": "helper", "namespace": "ns", "uid": "u"}}
LEASE, PDB, SET = "leases/pc-operation", "poddisruptionbudgets/pc", "statefulsets/pc"
EMPTY_GRPC_REPLY = b"\0\0\0\0\0" + b"\x80\0\0\0\x0fgrpc-status:0\r\n"


def merge(obj: Object, patch: Object) -> Object:
    merged = {
        key: merge(obj.get(key) or {}, value) if isinstance(value, dict) else value
        for key, value in patch.items()
    }
    return {key: value for key, value in (obj | merged).items() if value is not None}


class ApiServer(ThreadingHTTPServer):
    """Stores objects as ``plural/name``, and lists every request that is not a GET."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        metadata = {"name": "pc", "namespace": "ns", "uid": "u", "resourceVersion": "1"}
        self.objects: dict[str, Object] = {
            PDB: {"metadata": metadata, "spec": {"maxUnavailable": 1}},
            SET: {"metadata": metadata, "spec": {"replicas": 3, "template": {}}},
        }
        self.writes: list[str] = []
        self.after_write: Callable[[], None] = lambda: None

    def answer(self, method: str, url: str, body: bytes) -> tuple[int, bytes]:
        key = urlsplit(url).path.rpartition("/namespaces/ns/")[2]
        if method != "GET":
            self.writes.append(f"{method} {key}")
            self.after_write()
        if "/proxy" in key:
            return 200, EMPTY_GRPC_REPLY
        obj = self.objects.get(key)
        if method == "POST":
            obj = merge(json.loads(body), {"metadata": {"resourceVersion": "1"}})
            self.objects[f"{key}/{obj['metadata'].get('name')}"] = obj
        elif method == "PATCH":
            obj = merge(obj or {}, json.loads(body))
            if "dryRun" not in url:
                self.objects[key] = obj
        elif method == "DELETE":
            self.objects.pop(key, None)
        elif "/" not in key:
            obj = {"items": [each for name, each in self.objects.items() if name.startswith(f"{key}/")]}
        return (404, b"{}") if obj is None else (200, json.dumps(obj).encode())


class Handler(BaseHTTPRequestHandler):
    server: ApiServer

    def answer(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        status, data = self.server.answer(self.command, self.path, body)
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PATCH = do_DELETE = answer

    def log_message(self, *_args: t.Any) -> None:
        pass


class Run(t.NamedTuple):
    """A guarded module. ``kill`` releases the lock that ``ansible-playbook`` has on the progress file."""

    ctx: ModuleContext
    server: ApiServer
    kill: Callable[[], None]

    @contextlib.contextmanager
    def hold_lease(self) -> Iterator[lease.Lease]:
        with ClusterLock(self.ctx, "test") as lock:
            lock.acquire()
            self.server.writes.clear()
            yield t.cast(lease.Lease, lock._lease)


@pytest.fixture
def run(tmp_path: pathlib.Path) -> Iterator[Run]:
    params = {"namespace": "ns", "name": "pc", "step_timeout": 5, "receipt_dest": ""}
    ctx = ModuleContext(
        ModuleOptions.from_params({**params, "progress_file": str(tmp_path / "lines")}), check_mode=False
    )
    with ApiServer() as server, (tmp_path / f"lines{PROGRESS_LOCK_SUFFIX}").open("wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        kube = Kube({"host": f"http://127.0.0.1:{server.server_port}", "api_key": "k"})
        kube.pod_router.routes.unavailable_by_namespace["ns"] = "this server has only the pod proxy"
        vars(ctx).update(kube=kube, profile=PROFILE)
        with run_guard.guard_run(ctx):
            yield Run(ctx, server, lock.close)
        server.shutdown()


@pytest.fixture(params=["abandoned", "lease_lost"])
def stop_code(request: pytest.FixtureRequest, run: Run) -> Iterator[str]:
    """Stop a run that has the Lease, and yield the reason code that it must report."""
    with run.hold_lease() as held:
        if request.param == "abandoned":
            run.kill()
        else:
            run.server.objects[LEASE]["spec"]["holderIdentity"] = "another"
            held._check_if_lease_was_lost()
        yield request.param


def raise_outage() -> None:
    raise Unreachable("The API server is down.")


WRITES: dict[str, Callable[[Kube], object]] = {
    "apply": lambda kube: kube.apply(POD),
    "create": lambda kube: kube.create(POD),
    "merge_patch": lambda kube: kube.merge_patch("Pod", "ns", "helper", {}),
    "delete": lambda kube: kube.delete(POD),
    "raft key": lambda kube: calls.KeyValueClient(kube, "ns", PROFILE).put(["pc-0"], "key", "value"),
    "MQTT user": lambda kube: MqttClient(kube, "ns", PROFILE, ["pc-0"]).write(GrpcCall("/a/Create", b"")),
    "membership": lambda kube: calls.request_membership_change(
        kube, "ns", "pc-0", PROFILE, GrpcCall("/a/Join", b"")
    ),
}
WAITS: dict[str, Callable[[Kube], object]] = {
    "poll_until_timeout": lambda _kube: list(wait.poll_until_timeout(5, 0)),
    "Waiter.poll": lambda _kube: list(wait.Waiter(5).poll(1)),
    "Waiter.retry": lambda _kube: wait.Waiter(5).retry(raise_outage),
    "Waiter.sleep": lambda _kube: wait.Waiter(5).sleep(5),
    "until stable": lambda _kube: wait.wait_until_stable(list, bool, 0, 5, wait.Clock()),
    "outage": lambda _kube: wait.observe_or_sleep_on_outage(raise_outage, time.monotonic(), 5, print, 5),
    "watch": lambda kube: kube.wait_for_change("Pod", "ns", "1", 5),
}


@pytest.mark.parametrize("name", [*WRITES, *WAITS])
def test_stopped_run_neither_writes_nor_waits_in_any_thread(run: Run, stop_code: str, name: str) -> None:
    with ThreadPoolExecutor(1) as pool, pytest.raises(Refused) as failure:
        pool.submit((WRITES | WAITS)[name], run.ctx.kube).result()
    assert (failure.value.reason, run.server.writes) == (stop_code, [])


@pytest.mark.parametrize("name", WRITES)
def test_stopped_run_may_write_only_while_it_cleans_up(run: Run, stop_code: str, name: str) -> None:
    with run_guard.cleaning_up():
        WRITES[name](run.ctx.kube)
        run_guard.sleep(0.01)
    with pytest.raises(Refused):
        WRITES[name](run.ctx.kube)
    assert len(run.server.writes) == 1


def test_clean_up_in_one_thread_lets_no_other_thread_write(run: Run, stop_code: str) -> None:
    with ThreadPoolExecutor(1) as pool:
        pool.submit(int).result()
        with run_guard.cleaning_up(), pytest.raises(Refused):
            pool.submit(run.ctx.kube.create, POD).result()


def test_stopped_run_still_reads_and_sends_dry_runs(run: Run, stop_code: str) -> None:
    kube = run.ctx.kube
    kube.merge_patch("StatefulSet", "ns", "pc", {}, dry_run=True)
    kube.delete(POD, dry_run=True)
    assert kube.get("StatefulSet", "pc", "ns") and kube.list_rules("ns") == []


def test_step_of_an_operation_stops_when_the_enclosing_operation_must(run: Run, stop_code: str) -> None:
    with ClusterLock(run.ctx, "step"), pytest.raises(Refused) as failure:
        run.ctx.kube.create(POD)
    assert failure.value.reason == stop_code


def test_long_sleep_ends_soon_after_the_kill(run: Run) -> None:
    threading.Timer(0.1, run.kill).start()
    started_at = time.monotonic()
    with pytest.raises(Refused):
        run_guard.sleep(60)
    assert time.monotonic() - started_at < 10


def test_write_waits_for_an_overdue_lease_and_fails_if_no_renewal_comes(
    run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    with run.hold_lease() as held:
        held._renewed_at -= lease.RENEW_DEADLINE_SECONDS
        with monkeypatch.context() as patch, pytest.raises(Unreachable):
            patch.setattr(run_guard, "RENEWAL_WAIT_SECONDS", 0.0)
            run.ctx.kube.create(POD)
        run.ctx.kube.create(POD)
        assert run.server.writes == [f"PATCH {LEASE}", "POST pods"]


class Staging(Operation):
    """Writes a template after a check that needs a helper pod."""

    name = "test"
    blocks_evictions = True

    def plan(self) -> Plan:
        return Plan(True, {})

    def check(self) -> None:
        try:
            self.ctx.kube.create(POD)
        finally:
            helper_pods.delete_pods(self.ctx.kube, "ns", "")

    def act(self) -> Object:
        self.ctx.kube.merge_patch("StatefulSet", "ns", "pc", {"spec": {"template": {"new": True}}})
        return {"lease_holder": self.ctx.lock.hand_over()}


@pytest.mark.parametrize("last_write", range(1, 6))
def test_operation_killed_at_any_write_only_cleans_up(run: Run, last_write: int) -> None:
    writes, objects = run.server.writes, run.server.objects
    run.server.after_write = lambda: run.kill() if len(writes) == last_write else None
    with contextlib.suppress(Refused):
        run_operation(Staging(run.ctx))
    assert set(writes[last_write:]) <= {"DELETE pods/helper", f"PATCH {PDB}", f"PATCH {LEASE}"}
    assert bool(objects[SET]["spec"]["template"]) == (last_write == 5), writes
    assert "pods/helper" not in objects and "holderIdentity" not in objects[LEASE]["spec"]
    assert objects[PDB]["spec"] == {"maxUnavailable": 1}


class Loop(LoopOperation[int]):
    """Writes in every iteration, and is killed in the middle of its second action."""

    name = title = "test"
    options = Timing()
    final_action_types = ()
    kill: Callable[[], None]

    def plan(self) -> Plan:
        return Plan(True, {})

    def observe(self, previous: t.Any) -> int:
        return previous.state + 1 if previous else 0

    def decide(self, state: int) -> str:
        return "write"

    def report_progress(self, state: int, action: t.Any) -> None:
        pass

    def apply(self, action: t.Any, state: int) -> bool:
        if state:
            self.kill()
        self.ctx.kube.merge_patch("StatefulSet", "ns", "pc", {"spec": {"step": state}})
        return True


def test_loop_killed_within_an_action_is_held_and_stores_its_receipt(run: Run) -> None:
    loop = Loop(run.ctx)
    loop.kill = run.kill
    with pytest.raises(Refused) as failure:
        run_operation(loop)
    assert (failure.value.reason, failure.value.partial_result["state"]) == ("abandoned", "held")
    assert run.server.objects[SET]["spec"]["step"] == 0
    assert "configmaps/pc-receipts" in run.server.objects and "POST events" in run.server.writes


def test_killed_cold_backup_starts_the_member_that_it_has_stopped(run: Run) -> None:
    ctx, objects = run.ctx, run.server.objects
    scaler = ColdBackupScaler(ctx.kube, "ns", "pc", ctx.log, ctx.waiter)
    scaler.stop_last_member(objects[SET])
    run.kill()
    assert objects[SET]["spec"]["replicas"] == 2
    assert scaler.restart_stopped_member() and objects[SET]["spec"]["replicas"] == 3


def test_run_killed_during_a_password_change_creates_the_deleted_user_again(run: Run) -> None:
    run.server.after_write = run.kill
    MqttClient(run.ctx.kube, "ns", PROFILE, ["pc-0"]).store_user(User("default", "a", "b"), exists=True)
    assert [write.rpartition("/")[2] for write in run.server.writes] == ["DeleteUser", "CreateUser"]


def test_no_other_file_sleeps_without_the_guard() -> None:
    root = pathlib.Path(run_guard.__file__).parents[1]
    sleepers = {
        str(path.relative_to(root))
        for path in root.rglob("*.py")
        if "sleep" in (source := path.read_text()) and not path.is_relative_to(root / "agent")
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.Attribute) and ast.unparse(node) == "time.sleep"
    }
    # The transport pauses within one request's timeout. The watch of a restart returns to the loop instead.
    assert sleepers <= {"base/run_guard.py", "k8s/http/transport.py", "operations/upgrade/restart_watch.py"}
