# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the pinned conda-forge packages and the commands that start their binaries."""

import hashlib
import http.server
import io
import subprocess
import tarfile
import threading
from pathlib import Path

import pytest

from testbed import artifacts, compilers, conda, kubernetes, paths, programs, settings
from testbed.progress import CommandError


def test_kubernetes_component_starts_as_a_subcommand_of_a_combined_binary_or_from_its_own_binary():
    assert kubernetes.build_command(Path("/cache/a/kube"), "kubelet") == ["/cache/a/kube", "kubelet"]
    assert kubernetes.build_command(Path("/cache/b/kubectl"), "kubelet") == ["/cache/b/kubelet"]


def test_unpinned_version_error_lists_the_available_versions():
    with pytest.raises(CommandError, match=r"1\.28.*1\.29.*1\.34"):
        conda.install_kubernetes("1.28")


def test_the_downloaded_rclone_has_the_version_of_its_image():
    (version,) = (pin.version for pin in conda._read_pins() if pin.name == "rclone")
    assert settings.DEMO_RCLONE_IMAGE.endswith(f":{version}")


def test_the_downloaded_python_has_the_minor_version_of_its_image():
    assert settings.AGENT_PYTHON in {pin.minor_version for pin in conda._read_pins() if pin.name == "python"}
    assert f":{settings.AGENT_PYTHON}." in settings.PYTHON_IMAGE


class Mirror(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        is_known = self.path in (f"/c/linux-64/{name}-1.0-h0.tar.bz2" for name in ("tool", "go"))
        self.send_response(self.server.status if is_known else 404)
        self.send_header("Content-Length", str(len(self.server.package)))
        self.end_headers()
        self.wfile.write(self.server.damage(self.server.package))


@pytest.fixture
def mirror(tmp_path, monkeypatch):
    """Serve a channel with the pinned package ``tool`` on the loopback address."""
    package = io.BytesIO()
    with tarfile.open(fileobj=package, mode="w:bz2") as archive:
        archive.add(__file__, "bin/tool")
    pin = conda.Package("tool", "1.0", "h0.tar.bz2", hashlib.sha256(package.getvalue()).hexdigest())
    server = http.server.HTTPServer(("127.0.0.1", 0), Mirror)
    server.package, server.status, server.damage = package.getvalue(), 200, bytes
    monkeypatch.setattr(conda, "_read_pins", lambda: [pin])
    monkeypatch.setattr(paths, "CACHE_DIR", tmp_path)
    monkeypatch.setenv("PC_TESTBED_CONDA_MIRROR", f"http://127.0.0.1:{server.server_port}/c")
    threading.Thread(target=server.serve_forever, args=[0.01]).start()
    yield server
    server.shutdown()
    server.server_close()


def test_testbed_reuses_an_installed_conda_package_instead_of_downloading_it_again(mirror):
    program = conda.install_program("tool")
    mirror.status = 404
    assert conda.install_program("tool") == program and program.read_text() == Path(__file__).read_text()


@pytest.mark.parametrize(
    "status, damage, error_type, remedy",
    [
        pytest.param(404, bytes, conda.DownloadFailed, "PC_TESTBED_CONDA_MIRROR", id="missing"),
        pytest.param(200, lambda data: data[:50], conda.DownloadFailed, "PC_TESTBED_CONDA_MIRROR", id="half"),
        pytest.param(200, bytes.swapcase, CommandError, "SHA-256.*PC_TESTBED_COMPILE", id="wrong checksum"),
    ],
)
def test_missing_truncated_or_corrupt_conda_download_fails_with_a_hint_and_leaves_no_files(
    mirror, tmp_path, status, damage, error_type, remedy
):
    mirror.status, mirror.damage = status, damage
    with pytest.raises(CommandError, match=remedy) as error:
        conda.install_program("tool")
    assert error.type is error_type and not list(tmp_path.glob("*/*"))


@pytest.fixture
def go_mirror(mirror, tmp_path, monkeypatch):
    """Serve a package ``go`` whose program needs another file, and put Debian 12's Go on the PATH."""
    package = io.BytesIO()
    with tarfile.open(fileobj=package, mode="w:bz2") as archive:
        for name, content in {
            "bin/go": b'#!/bin/sh\ncat "$GOROOT/NAME" && printf "$GOTOOLCHAIN"',
            "go/NAME": b"pinned ",
        }.items():
            header = tarfile.TarInfo(name)
            header.size, header.mode = len(content), 0o755
            archive.addfile(header, io.BytesIO(content))
    mirror.package = package.getvalue()
    pin = conda.Package("go", "1.0", "h0.tar.bz2", hashlib.sha256(mirror.package).hexdigest())
    monkeypatch.setattr(conda, "_read_pins", lambda: [pin])
    monkeypatch.setattr(compilers, "ensure_compiler", compilers.ensure_compiler.__wrapped__)
    (tmp_path / "go").write_text("#!/bin/sh\necho go version go1.19.8 linux/amd64")
    (tmp_path / "go").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    return mirror


def test_builds_use_the_pinned_compiler_only_while_the_machines_own_is_too_old(go_mirror, tmp_path):
    def run_go():
        return subprocess.check_output(["go", "version"], env=compilers.build_environment("go"), text=True)

    assert run_go() == compilers.ensure_compiler("go").version_line == "pinned go1.27.5"
    (tmp_path / "go").write_text("#!/bin/sh\necho go1.27.0")
    assert run_go() == compilers.ensure_compiler("go").version_line == "go1.27.0\n"


def test_a_compiler_that_cannot_be_downloaded_gets_a_command_that_installs_it(go_mirror):
    go_mirror.status = 404
    with pytest.raises(CommandError, match=r"(?s)go 1\.27.*PC_TESTBED_CONDA_MIRROR.*\n  curl "):
        compilers.ensure_compiler("go")


def test_testbed_compiles_the_default_kubernetes_version_if_its_download_fails_but_no_other_version(
    mirror, monkeypatch
):
    monkeypatch.setattr(
        conda, "_read_pins", lambda: [conda.Package("kubernetes-server", "1.1.0", "h.conda", "")]
    )
    monkeypatch.setattr(programs, "COMPILES_EVERYTHING", False)
    monkeypatch.setattr(artifacts, "ensure_built", lambda needed: {each.name: each for each in needed})
    assert set(artifacts.DOWNLOADABLE_ARTIFACTS) <= set(programs.ensure_all_binaries().values())
    with pytest.raises(conda.DownloadFailed):  # only one version can be compiled
        programs.ensure_all_binaries(version="1.1")


def test_the_demo_compiles_neither_restic_nor_rclone(monkeypatch):
    monkeypatch.setattr(programs, "_try_download", lambda: {"kube": Path("kubectl")})
    monkeypatch.setattr(conda, "install_program", Path)
    monkeypatch.setattr(artifacts, "ensure_built", lambda needed: {each.name: each for each in needed})
    for_tests, for_demo = programs.ensure_all_binaries(), programs.ensure_all_binaries(is_demo=True)
    assert for_tests.keys() - for_demo.keys() == {"restic", "rclone"}
    assert for_demo[artifacts.DEMO_RCLONE_NAME] == Path("rclone")
