# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts the broker when its TLS Secret has a renewed certificate, and keeps the working one otherwise.

The server reads its certificate only at its start, and exits if it cannot load it. So the server gets a
checked copy. The copies are in the pod's memory, which outlasts a restart of the container.
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import time

from ...server import duties
from ..broker_records import find_leader
from ..duty import Duty, Pod
from ..leaders import read_config
from ..rules.certificate_renewal import KeyPair, choose_pair, explain_rejection, is_restart_due
from ..rules.raft_status import DATA, METADATA, OFFSET
from ..settings import LAST_WORKING_DIR, PROFILE

FILE_BY_SETTING = {"tls_cert": "tls.crt", "tls_key": "tls.key"}  # of the table ``broker_network``
POLL_SECONDS = 5.0
CONFIRM_SECONDS = 10.0  # the server opens its MQTT port before it loads the key


class CertificateRenewal(Duty):
    """Chooses among the TLS Secret, the pod's last working pair, and the pair that a playbook has saved."""

    name = duties.CERTIFICATE_RENEWAL
    is_required = False  # without this duty, the server reads the Secret itself, and no message is at risk

    def __init__(self, pod: Pod, settle_seconds: float = 180, saved_dir: str = LAST_WORKING_DIR) -> None:
        super().__init__(pod)
        self._settle_seconds, self._saved_dir = settle_seconds, saved_dir
        self._folder = pathlib.Path(pod.settings.memory_dir, self.name)
        self._failures: dict[str, int] = {}
        self._served: KeyPair | None = None
        self._secret_dir, self._secret, self._changed_at = "", KeyPair(), 0.0
        self._is_confirmed = False

    def prepare(self) -> None:
        self._secret_dir = os.path.dirname(
            read_config(self.pod.settings.config_file)["broker_network"]["tls_cert"]
        )
        with contextlib.suppress(FileNotFoundError, ValueError):
            self._failures = json.loads((self._folder / "failures").read_bytes())
        pairs = [_read_pair(each) for each in (self._secret_dir, self._folder / "working", self._saved_dir)]
        served = choose_pair(pairs, self._failures, time.time())
        self._write_pair("served", served)
        self.pod.server_environment |= {
            PROFILE.build_env_var_name(f"broker_network.{setting}"): f'"{self._folder}/served/{file}"'
            for setting, file in FILE_BY_SETTING.items()
        }
        self._served = served
        self._check_secret(served)

    def tick(self) -> float | None:
        if self._served is None:
            return None
        if not self._is_confirmed:
            self._confirm(self._served)
        if not self._check_secret(self._served):
            return POLL_SECONDS
        for group in (METADATA, DATA, OFFSET):  # without a leader, the broker would not start again
            find_leader(self, group)
        self.log("restarting the broker, to load the renewed certificate")
        self.pod.stopping.set()
        return None

    def finish(self) -> None:
        """Blame the certificate if the server has ended its own start. A signal has another cause."""
        if self._served and not self._is_confirmed and 0 < self.pod.server_exit_code < 128:
            digest = self._served.digest
            self._write_failures(self._failures | {digest: self._failures.get(digest, 0) + 1})

    def _confirm(self, served: KeyPair) -> None:
        """Wait until the server has accepted the pair, and keep it for the next start."""
        self.wait_for_port(self.pod.settings.mqtt_port, 0.5)
        self.wait("", CONFIRM_SECONDS)
        self.wait_for_port(self.pod.settings.mqtt_port, 0.5)
        self._write_pair("working", served)
        if served.digest in self._failures:  # so the failures had another cause
            self._write_failures({})
        self._is_confirmed = True

    def _check_secret(self, served: KeyPair) -> bool:
        """Report the state of both certificates, and return whether the broker must restart now."""
        now, facts = time.time(), served.inspection[0]
        if (secret := _read_pair(self._secret_dir)) != self._secret:
            self._secret, self._changed_at = secret, now
        is_new = secret != served
        cause = explain_rejection(self._secret, served, self._failures, now) if is_new else ""
        self.set_problem(cause and f"the TLS Secret's certificate is not loaded, because it {cause}")
        dates = {
            "certificate_expiry_timestamp_seconds": facts.valid_until,
            "certificate_expiring": facts.is_expiring(now),
        }
        identity = {f'certificate_info{{digest="{served.digest}"}}': 1, "certificate_current": not is_new}
        self.gauges = identity | (dates if facts.fingerprint else {})
        return is_new and not cause and is_restart_due(served, self._changed_at, self._settle_seconds, now)

    def _write_pair(self, name: str, pair: KeyPair) -> None:
        self._folder.mkdir(0o700, exist_ok=True)
        (self._folder / name).mkdir(exist_ok=True)
        for file, content in zip(FILE_BY_SETTING.values(), (pair.chain, pair.key), strict=True):
            (self._folder / name / file).write_bytes(content)

    def _write_failures(self, failures: dict[str, int]) -> None:
        (self._folder / "failures").write_text(json.dumps(failures))
        self._failures = failures


def _read_pair(folder: str | pathlib.Path) -> KeyPair:
    """Return an empty pair if a file is missing. The kubelet replaces both files by changing one link."""
    version = pathlib.Path(folder, "tls.crt").resolve().parent
    try:
        return KeyPair(*((version / file).read_bytes() for file in FILE_BY_SETTING.values()))
    except FileNotFoundError:
        return KeyPair()
