# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A private registry: with a password, and a certificate that only the nodes trust."""

import json
from dataclasses import replace
from pathlib import Path

from testbed import artifacts, images, oci, paths, topology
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
    """Put one like an image of the testbed into it, and give its name there.

    It is not the same: a kubelet wants a password for an image that it has once pulled with one, by any name.
    """
    (public,) = (spec for spec in images.all_specs(artifacts.ensure(artifacts.IN_PODS)) if spec.name == image)
    name = f"{REGISTRY}/{project}/{image.rpartition('/')[2]}"
    private = replace(public, name=name, env={**public.env, "PROJECT": project})

    node = topology.present()[0]
    login = [f"--user={USER}:{PASSWORD}", f"--tlscacert={paths.REGISTRY_CERTIFICATE}"]
    images.ctr_on(node, "images", "import", "-", stdin=oci.pack([private]))
    images.ctr_on(node, "images", "push", *login, name)
    images.ctr_on(node, "images", "remove", name)
    return name
