# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of a total loss share: a device with queued messages, and direct access to a repository."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import ssl
import subprocess

from testbed import programs
from tests.integration.support.cluster import NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.login import read_secret
from tests.integration.support.members.member_processes import find_volume_mount
from tests.integration.support.playbooks.backup_runs import PASSWORD
from tests.integration.support.services import s3
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import Connection
from tests.real.support.servers import REFERENCE_SERVER

QUEUED = [("meters/1", f"queued {number}") for number in range(12)]


def read_mounted_tls_data(members):
    """Return the certificate and the key that the broker's pod has."""
    (name,) = (
        each["secret"]["secretName"]
        for each in members.get("pod", POD)["spec"]["volumes"]
        if each["name"] == "tls"
    )
    return {key: value for key, value in read_secret(members, name).items() if key.startswith("tls.")}


class OfflineDevice:
    """A device that trusts only the broker's current certificate, and has messages waiting for it."""

    def __init__(self, members):
        broker = ManagedBroker(members)
        self._members, self._login = members, broker.superuser
        self.tls_data, self.admin_data = read_mounted_tls_data(members), read_secret(members)
        with broker.connect() as publisher:
            publisher.publish_until_accepted("meters/1", "first")
            with self._connect(keep_session=True) as device:
                device.subscribe("meters/1")
                wait_until(lambda: device.received)
            for message in QUEUED:
                publisher.publish_until_accepted(*message)

    @property
    def secret_values(self):
        return [self.tls_data["tls.key"], self._login.password, *self.admin_data.values(), PASSWORD]

    def _connect(self, **options):
        tls = None
        if self._members.server != REFERENCE_SERVER:  # the reference member has no TLS listener
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            tls.check_hostname = False
            tls.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
            tls.load_verify_locations(cadata=self.tls_data["tls.crt"])
        return Connection(ManagedBroker(self._members).address, self._login, "meter", tls=tls, **options)

    def use_current_superuser(self):
        """Use the superuser's password of a new deployment, which a restore keeps."""
        self._login = ManagedBroker(self._members).superuser

    def assert_gets_its_messages(self, further=()):
        assert read_mounted_tls_data(self._members) == self.tls_data
        with self._connect(resume=True) as device:
            wait_until(lambda: {*QUEUED, *further} <= {each[:2] for each in device.received}, seconds=90)


class Repository:
    """The restic repository of an S3 service, as a person with its password can change it."""

    def __init__(self, service, folder):
        self._service, self._folder = service, folder
        self.path = find_volume_mount(service.cluster, s3.NAME) / "bucket/pc"

    def run(self, *args):
        command = [programs.ensure_all_binaries()["restic"], "--no-cache", "--json", "-r", self.path, *args]
        env = {**os.environ, "RESTIC_PASSWORD": PASSWORD}
        output = subprocess.run(command, cwd=self._folder, env=env, capture_output=True, check=True).stdout
        self._service.reread_files()
        return output

    def store(self, name, files, tags):
        """Store a folder with these files, and return the ID of the restic snapshot."""
        shutil.rmtree(self._folder / name, ignore_errors=True)
        (self._folder / name).mkdir()
        for file, text in files.items():
            (self._folder / name / file).write_text(text)
        return json.loads(self.run("backup", "--tag", ",".join(tags), name).splitlines()[-1])["snapshot_id"]

    def store_manifest(self, manifest):
        """Store a manifest without a valid signature, with the tags that release 0.5.0 gives it."""
        text = json.dumps(manifest, sort_keys=True, separators=(",", ":"))
        seal = json.dumps({"sha256": hashlib.sha256(text.encode()).hexdigest(), "hmac": "0" * 64})
        tags = ["pc-manifest", f"pc-id={manifest['id']}", f"pc-set={manifest['cluster']['namespace']}/{NAME}"]
        return self.store("papers", {"manifest.json": text, "seal.json": seal}, tags)
