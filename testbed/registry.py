# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A private registry: with a password, and a certificate that only the nodes trust."""

import json
from pathlib import Path

from testbed import images, paths, topology
from testbed.processes import Daemon, run
from testbed.settings import BRIDGE_ADDRESS, REGISTRY

USER, PASSWORD = "tester", "only-for-tests"
_BCRYPT = "$2b$04$mFkzuIiBg2C.qzQ86fJ3p.vd9uhRkaNNkvDrpAusU7JVSat7IMyVO"  # of that password
_KEY = paths.PKI / "registry.key"


def make_certificate() -> None:
    """Make one that is its own authority."""
    run([
        "openssl", "req", "-x509", "-noenc", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
        "-subj", "/CN=registry", "-addext", f"subjectAltName=IP:{BRIDGE_ADDRESS}",
        "-keyout", _KEY, "-out", paths.REGISTRY_CERTIFICATE,
    ])  # fmt: skip


def daemon(binary: Path) -> Daemon:
    """Configure it."""
    passwords = paths.write_config("registry.htpasswd", f"{USER}:{_BCRYPT}\n")
    config = {
        "version": "0.1",
        "storage": {"filesystem": {"rootdirectory": str(paths.STATE / "registry")}},
        "auth": {"htpasswd": {"realm": "testbed", "path": str(passwords)}},
        "http": {"addr": REGISTRY, "tls": {"certificate": str(paths.REGISTRY_CERTIFICATE), "key": str(_KEY)}},
    }
    written = paths.write_config("registry.yaml", json.dumps(config))
    return Daemon("registry", [str(binary), "serve", str(written)], {"OTEL_TRACES_EXPORTER": "none"})


def push(image: str, project: str) -> str:
    """Copy one of the testbed's images into it, and give its name there: no node has it under that."""
    name = f"{REGISTRY}/{project}/{image.rpartition('/')[2]}"
    login = [f"--user={USER}:{PASSWORD}", f"--tlscacert={paths.REGISTRY_CERTIFICATE}"]
    images.ctr_on(topology.present()[0], "images", "push", *login, name, image)
    return name
