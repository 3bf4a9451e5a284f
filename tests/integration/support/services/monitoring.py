# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images, CRDs and real monitoring programs that the tests of schedules and alerts need."""

from __future__ import annotations

import base64
import contextlib
import json
import pathlib
import re
import threading
import time
import typing as t
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import urllib3
import yaml

from testbed import artifacts, conda, images, job_image, packages, paths
from tests.integration.support.cluster import Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.services.local_programs import (
    LOOPBACK,
    find_free_port,
    run_program,
    run_server,
)

ALERT_PREFIX = "PlacementCenter"
SPEEDUP = 15  # the rules' ``for`` times and the scrape intervals are divided by this
SCRAPE_SECONDS = 30 // SPEEDUP
_UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600}
_KUBE_STATE_RESOURCES = "cronjobs,jobs,leases,persistentvolumeclaims,pods,statefulsets"
# Debian's Alertmanager reads its templates from /usr/share. Only that process sees this mount.
_OVERLAY_SCRIPT = 'mount -t overlay overlay -o "lowerdir=$0/usr/share:/usr/share" /usr/share && exec "$@"'


def build_pushgateway() -> pathlib.Path:
    """Build the Pushgateway unless it is cached, and return the binary's path."""
    with packages.lock_cache("pushgateway"):
        (binary,) = artifacts.ensure_built([artifacts.PUSHGATEWAY]).values()
    return binary


def load_schedule_images() -> None:
    """Import the stand-ins for the default images of the Pushgateway and of the scheduled Jobs."""
    images.import_missing([images.build_pushgateway_spec(build_pushgateway())])
    job_image.load_published_image()


def install_operator_crds() -> None:
    """Install the Prometheus Operator's CRDs, without starting the Operator."""
    with packages.lock_cache("operator-crds"):
        (crds,) = artifacts.ensure_built([artifacts.OPERATOR_CRDS]).values()
        kubectl("apply", "--server-side", "-f", str(crds))
    kubectl("wait", "--for=condition=Established", "-f", str(crds))


def run_prometheus_operator(folder: pathlib.Path, *namespaces: str) -> contextlib.AbstractContextManager[str]:
    """Return a context in which the Prometheus Operator runs on the host, and watches these namespaces."""
    install_operator_crds()
    with packages.lock_cache("prometheus-operator"):
        (binary,) = artifacts.ensure_built([artifacts.PROMETHEUS_OPERATOR]).values()
    return run_server("operator", [str(binary), f"--namespaces={','.join(namespaces)}"], folder, "/healthz")


class Notification(t.NamedTuple):
    """One alert in a request that Alertmanager sent to the webhook receiver."""

    name: str  # without ``ALERT_PREFIX``
    status: str  # firing or resolved
    alert: Object
    received_at: float  # on the ``time.monotonic`` clock


class _WebhookReceiver(ThreadingHTTPServer):
    daemon_threads = True

    def __init__(self) -> None:
        super().__init__((LOOPBACK, 0), _WebhookHandler)
        self.notifications: list[Notification] = []


class _WebhookHandler(BaseHTTPRequestHandler):
    server: _WebhookReceiver

    def do_POST(self) -> None:
        """Record the alerts of one request."""
        for alert in json.loads(self.rfile.read(int(self.headers["Content-Length"])))["alerts"]:
            name = alert["labels"]["alertname"].removeprefix(ALERT_PREFIX)
            self.server.notifications.append(Notification(name, alert["status"], alert, time.monotonic()))
        self.send_response(200)
        self.end_headers()

    def log_message(self, *args: t.Any) -> None:
        """Suppress the request log."""


class Monitoring:
    """Prometheus, Alertmanager, kube-state-metrics and a webhook receiver for one namespace.

    This is a context manager. The programs run on the host and listen only on the loopback address.
    """

    def __init__(self, namespace: str, folder: pathlib.Path) -> None:
        """:param folder: the ``pc_monitoring_dest`` of a finished run. It also gets the programs' logs."""
        self._namespace = namespace
        self._folder = folder
        self._work_dir = folder / "run"
        self._stack = contextlib.ExitStack()
        self._http = urllib3.PoolManager(timeout=30, retries=False)
        self._prometheus = ""
        self.notifications: list[Notification] = []
        self.for_seconds: dict[str, int] = {}  # each alert's shortened ``for`` time

    def __enter__(self) -> Monitoring:
        self._work_dir.mkdir(mode=0o700)
        with contextlib.ExitStack() as self._stack:
            self._start_prometheus(self._start_kube_state_metrics(), self._start_alertmanager())
            self._stack = self._stack.pop_all()
        return self

    def __exit__(self, *error: object) -> None:
        self._stack.close()

    def query(self, expression: str) -> list[Object]:
        """Return the series of an instant query."""
        return list(self._call_prometheus("query", query=expression)["result"])

    def list_active_alerts(self) -> set[str]:
        """Return the names of the pending and firing alerts. Fail if a rule cannot be evaluated."""
        rules = [rule for group in self._call_prometheus("rules")["groups"] for rule in group["rules"]]
        assert rules and not [rule for rule in rules if rule["health"] == "err"], rules
        return {rule["name"].removeprefix(ALERT_PREFIX) for rule in rules if rule["alerts"]}

    def wait_for_notification(self, name: str, status: str, seconds: float = 600) -> Notification:
        """Wait until the latest notification of this alert has the status, and return that notification."""
        return wait_until(
            lambda: [notification for notification in self.notifications if notification.name == name],
            lambda received: received and received[-1].status == status,
            seconds,
            message=f"the webhook did not receive {name} as {status}",
        )[-1]

    def wait_for_series(self, expression: str) -> None:
        """Wait until the query has a result. A status schedule of one minute has time for several runs."""
        wait_until(lambda: self.query(expression), seconds=300, pause=1, message=f"no result: {expression}")

    def wait_for_status_run(self) -> None:
        """Wait until Prometheus has the metrics of a ``status`` run that ended after this call."""
        self.wait_for_series(f"placement_center_status_timestamp_seconds > {time.time()}")

    def wait_until_quiet(self) -> None:
        """Wait until the next ``status`` run has reported, and no alert is pending or firing."""
        self.wait_for_status_run()
        time.sleep(2 * SCRAPE_SECONDS)  # the rules must be evaluated with the new metrics
        wait_until(self.list_active_alerts, lambda names: not names, seconds=180, pause=1)

    def wait_for_dashboard_data(self, except_for: set[str]) -> None:
        """Wait until exactly the panels with these titles have no data."""
        panels = json.loads((self._folder / "dashboard.json").read_text())["panels"]
        wait_until(
            lambda: {panel["title"] for panel in panels if not self.query(panel["targets"][0]["expr"])},
            except_for.__eq__,
            seconds=300,
            pause=3,
        )

    def _call_prometheus(self, path: str, **fields: str) -> Object:
        reply = self._http.request("GET", f"http://{self._prometheus}/api/v1/{path}", fields=fields)
        assert reply.status == 200, reply.data
        return t.cast(Object, json.loads(reply.data)["data"])

    def _write(self, name: str, content: Object) -> pathlib.Path:
        path = self._work_dir / name
        path.write_text(yaml.safe_dump(content))
        return path

    def _start_server(self, name: str, command: list[str], config: Object) -> str:
        """Start Prometheus or Alertmanager, and return its address."""
        command = [*command, f"--config.file={self._write(f'{name}.yml', config)}"]
        return self._stack.enter_context(run_server(name, command, self._work_dir))

    def _start_kube_state_metrics(self) -> str:
        with packages.lock_cache("kube-state-metrics"):
            (binary,) = artifacts.ensure_built([artifacts.KUBE_STATE_METRICS]).values()
        port = find_free_port()
        command = [str(binary), f"--kubeconfig={paths.ADMIN_KUBECONFIG}", f"--namespaces={self._namespace}"]
        command += [f"--resources={_KUBE_STATE_RESOURCES}", f"--host={LOOPBACK}", f"--port={port}"]
        command += [f"--telemetry-host={LOOPBACK}", f"--telemetry-port={find_free_port()}"]
        url = f"http://{LOOPBACK}:{port}/metrics"
        self._stack.enter_context(run_program("kube-state-metrics", command, url, self._work_dir))
        return f"{LOOPBACK}:{port}"

    def _start_alertmanager(self) -> str:
        receiver = self._stack.enter_context(_WebhookReceiver())
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        self._stack.callback(receiver.shutdown)
        self.notifications = receiver.notifications
        webhook = {"url": f"http://{LOOPBACK}:{receiver.server_port}/", "send_resolved": True}
        config = {
            "route": {"receiver": "test", "group_by": ["..."], "group_wait": "0s", "group_interval": "1s"},
            "receivers": [{"name": "test", "webhook_configs": [webhook]}],
        }
        program = "prometheus-alertmanager"
        command = ["unshare", "--mount", "sh", "-c", _OVERLAY_SCRIPT, str(packages.ensure_unpacked(program))]
        command += [str(packages.ensure_program(program)), "--storage.path=alertmanager"]
        return self._start_server(
            "alertmanager", [*command, "--cluster.listen-address="], config
        )  # no gossip

    def _start_prometheus(self, kube_state_metrics: str, alertmanager: str) -> None:
        jobs = yaml.safe_load((self._folder / "scrape.yml").read_text())["scrape_configs"]
        for job in jobs:
            job["scrape_interval"] = f"{_shorten(job['scrape_interval'])}s"
            for discovery in job["kubernetes_sd_configs"]:  # this Prometheus does not run in a pod
                discovery["kubeconfig_file"] = str(paths.ADMIN_KUBECONFIG)
        jobs.append({"job_name": "kube-state-metrics", "static_configs": [{"targets": [kube_state_metrics]}]})
        config = {
            "global": dict.fromkeys(("scrape_interval", "evaluation_interval"), f"{SCRAPE_SECONDS}s"),
            "rule_files": [str(self._write("rules.yml", self._read_shortened_rules()))],
            "alerting": {"alertmanagers": [{"static_configs": [{"targets": [alertmanager]}]}]},
            "scrape_configs": [*jobs, self._build_kubelet_job()],
        }
        flags = ("--storage.tsdb.path=prometheus", "--rules.alert.resend-delay=5s")
        self._prometheus = self._start_server(
            "prometheus", [str(conda.install_program("prometheus")), *flags], config
        )
        for metric in ("kube_statefulset_replicas", "kubelet_volume_stats_available_bytes"):
            self.wait_for_series(metric)

    def _read_shortened_rules(self) -> Object:
        """Return the playbook's rules, with their times divided by ``SPEEDUP``."""
        content: Object = yaml.safe_load((self._folder / "rules.yml").read_text())
        for rule in (rule for group in content["groups"] for rule in group["rules"]):
            name = rule["alert"].removeprefix(ALERT_PREFIX)
            self.for_seconds[name] = _shorten(rule["for"])
            rule["for"] = f"{self.for_seconds[name]}s"
            if name.endswith("TooOld"):  # the smallest limit that a user can set is an hour
                rule["expr"] = re.sub(r"> (\d{4,})", rf"> \1 / {SPEEDUP}", rule["expr"])
            if name == "WriteFailures":  # the window must stay shorter than the ``for`` time
                rule["expr"] = re.sub(r"\[(\d+m)]", lambda match: f"[{_shorten(match[1])}s]", rule["expr"])
        return content

    def _build_kubelet_job(self) -> Object:
        """Return the job that reads the namespace's volume and memory metrics through the node proxy."""
        kubeconfig = json.loads(kubectl("config", "view", "--raw", "--minify", "-o", "json"))
        server, user = kubeconfig["clusters"][0]["cluster"], kubeconfig["users"][0]["user"]
        pem_data = {
            "ca_file": server["certificate-authority-data"],
            "cert_file": user["client-certificate-data"],
            "key_file": user["client-key-data"],
        }
        for name, data in pem_data.items():
            (self._work_dir / name).write_bytes(base64.b64decode(data))
        nodes = kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}").split()
        own_series = f"(kubelet_volume_stats_.*|container_memory_rss);{self._namespace}"
        return {
            "job_name": "kubelet",
            "scrape_interval": "10s",  # how often the testbed's kubelet measures volumes
            "scheme": "https",
            "tls_config": {name: str(self._work_dir / name) for name in pem_data},
            "static_configs": [
                {
                    "targets": [server["server"].removeprefix("https://")],
                    "labels": {"node": node, "__metrics_path__": f"/api/v1/nodes/{node}/proxy/{path}"},
                }
                for node in nodes
                for path in ("metrics", "metrics/cadvisor")
            ],
            "metric_relabel_configs": [
                {"action": "keep", "source_labels": ["__name__", "namespace"], "regex": own_series}
            ],
        }


def _shorten(duration: str) -> int:
    """Return the seconds of a Prometheus duration such as ``10m``, divided by ``SPEEDUP``."""
    return int(duration[:-1]) * _UNIT_SECONDS[duration[-1]] // SPEEDUP
