# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A private image registry that requires a password and has a certificate that only the nodes trust."""

import json
from dataclasses import replace
from pathlib import Path

from testbed import images, oci, paths, programs, topology
from testbed.processes import Daemon, run_command
from testbed.settings import BRIDGE_ADDRESS, REGISTRY_ADDRESS

USER, PASSWORD = "tester", "only-for-tests"
_PASSWORD_HASH = "$2b$04$mFkzuIiBg2C.qzQ86fJ3p.vd9uhRkaNNkvDrpAusU7JVSat7IMyVO"  # the hash of PASSWORD
_TLS_KEY_FILE = paths.PKI_DIR / "registry.key"


def create_certificate() -> None:
    """Create the registry's self-signed TLS certificate."""
    run_command([
        "openssl", "req", "-x509", "-noenc", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
        "-subj", "/CN=registry", "-addext", f"subjectAltName=IP:{BRIDGE_ADDRESS}",
        "-keyout", _TLS_KEY_FILE, "-out", paths.REGISTRY_CERTIFICATE,
    ])  # fmt: skip


def configure_daemon(binary: Path) -> Daemon:
    """Write the registry's configuration and return the daemon."""
    passwords = paths.write_config("registry.htpasswd", f"{USER}:{_PASSWORD_HASH}\n")
    config = {
        "version": "0.1",
        "storage": {"filesystem": {"rootdirectory": str(paths.STATE_DIR / "registry")}},
        "auth": {"htpasswd": {"realm": "testbed", "path": str(passwords)}},
        "http": {
            "addr": REGISTRY_ADDRESS,
            "tls": {"certificate": str(paths.REGISTRY_CERTIFICATE), "key": str(_TLS_KEY_FILE)},
        },
    }
    config_file = paths.write_config("registry.yaml", json.dumps(config))
    return Daemon("registry", [str(binary), "serve", str(config_file)], {"OTEL_TRACES_EXPORTER": "none"})


def push_private_copy(image: str, project: str) -> str:
    """Push a modified copy of a testbed image to the registry and return the copy's name.

    The copy has a different digest. Once a kubelet has pulled an image with credentials, it requires
    credentials for that image under every name.
    """
    (public,) = (
        spec for spec in images.build_all_specs(programs.ensure_all_binaries()) if spec.name == image
    )
    name = f"{REGISTRY_ADDRESS}/{project}/{image.rpartition('/')[2]}"
    private = replace(public, name=name, env={**public.env, "PROJECT": project})

    node = topology.list_current_nodes()[0]
    auth_flags = [f"--user={USER}:{PASSWORD}", f"--tlscacert={paths.REGISTRY_CERTIFICATE}"]
    images.run_ctr_on_node(node, "images", "import", "-", stdin=oci.pack_archive([private]))
    images.run_ctr_on_node(node, "images", "push", *auth_flags, name)
    images.run_ctr_on_node(node, "images", "remove", name)
    return name
