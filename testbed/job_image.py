# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stand-in for the published image in which scheduled Jobs run, and a user's own image that is built on it.

The stand-in has the published image's minor version of Python, its Python packages, its user and its Ansible
configuration. Like that image, it has no collection, no pip, no tar and no time zone data. It is built at its
first use, and then cached. Import this module only in the tests' Python environment.
"""

import io
import shutil
import sys
import tarfile
import tempfile
from hashlib import sha256
from importlib import metadata
from pathlib import Path

from testbed import conda, images, oci, packages, paths
from testbed.processes import run_command
from testbed.progress import log_progress

PUBLISHED_IMAGE = "quay.io/operator-framework/ansible-operator:v1.42.3"
OWN_IMAGE = "docker.io/robustmq-testbed/execution-environment:1"

_PINS = paths.TESTBED_DIR.parent / "requirements/job-image.txt"
_CONDA_LIBRARIES = ("bzip2", "libexpat", "libffi", "libgcc", "liblzma", "libuuid", "libzlib", "openssl")
_PYTHON_VERSION = "3.12"
_PYTHON = f"usr/bin/python{_PYTHON_VERSION}"
_LIBRARY = f"usr/lib/python{_PYTHON_VERSION}"
_SITE_PACKAGES = f"{_LIBRARY}/site-packages"
_UNUSED_FILES = shutil.ignore_patterns(
    "test", "idlelib", "tkinter", "ensurepip", "config-3*", "*.a", "lib*san.so*", "pkgconfig"
)
_COMMANDS = ("bash", "cat", "chmod", "cp", "env", "id", "ls", "mkdir", "mv", "rm", "sed", "sleep", "uname")
# Python's own packages bring every other shared library.
_SYSTEM_LIBRARIES = ("libdl.so.2", "libm.so.6", "libpthread.so.0", "librt.so.1", "libutil.so.1")
_CONFIG_FILES = {
    "etc/ansible/ansible.cfg": (
        "[defaults]\nroles_path = /opt/ansible/roles\nlibrary = /usr/share/ansible/openshift\n"
    ),
    "etc/ansible/hosts": "localhost ansible_connection=local\n",
    "etc/group": "root:x:0:\n",
    "etc/passwd": "root:x:0:0:root:/root:/bin/bash\nansible:x:1001:0::/opt/ansible:/sbin/nologin\n",
}
_USER_ID, _HOME = 1001, "opt/ansible"


def load_published_image() -> None:
    """Import the stand-in into the running cluster, unless it is there already."""
    _load(PUBLISHED_IMAGE, {})


def load_own_image() -> str:
    """Import an image with the optional libraries and an unusable collection, and return its name."""
    files = {
        f"{_SITE_PACKAGES}/{file}": file.read_binary()
        for name in ("jmespath", "paho-mqtt")
        for file in metadata.files(name) or ()
        if file.suffix == ".py" and ".." not in file.parts
    }
    collection = "usr/share/ansible/collections/ansible_collections/robustmq/placement_center"
    _load(OWN_IMAGE, {**files, f"{collection}/meta/runtime.yml": b"{}"})
    return OWN_IMAGE


def _load(name: str, files: dict[str, bytes]) -> None:
    env = {"PATH": "/usr/local/bin:/usr/bin:/bin", "HOME": f"/{_HOME}"}
    layer = oci.pack_layer(files, {}, {_HOME: _USER_ID})
    with packages.lock_cache("job-image"):
        base_layers = (_ensure_base_layer(),)
        images.import_missing(
            [oci.ImageSpec(name, layer, ("/tini",), env, str(_USER_ID), f"/{_HOME}", base_layers)]
        )


def _ensure_base_layer() -> bytes:
    """Return the cached base layer. If it is missing, build it and delete the older ones."""
    python = conda.install_python(_PYTHON_VERSION, _CONDA_LIBRARIES)
    key = sha256(python.name.encode() + _PINS.read_bytes() + Path(__file__).read_bytes()).hexdigest()[:16]
    cached = paths.CACHE_DIR / f"job-image-{key}.tar"
    if not cached.exists():
        log_progress("building the image of scheduled Jobs (once, about 1 min)")
        layer = _build_base_layer(python)
        for old in paths.CACHE_DIR.glob("job-image-*.tar"):
            old.unlink()
        partial = cached.with_name("job-image-partial.tar")
        partial.write_bytes(layer)
        partial.rename(cached)
    return cached.read_bytes()


def _build_base_layer(python: Path) -> bytes:
    buffer = io.BytesIO()
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder)
        _install_python(python, root)
        _copy_system_files(root)
        with tarfile.open(fileobj=buffer, mode="w") as archive:
            for path in sorted(root.iterdir()):
                archive.add(path, path.name, filter=_normalize_entry)
    return buffer.getvalue()


def _normalize_entry(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    """Make an entry readable for all users. Keep its time, because byte code is valid only for that time."""
    entry.uid = entry.gid = 0
    entry.mode = 0o755
    entry.mtime = int(entry.mtime)
    return entry


def _install_python(source: Path, root: Path) -> None:
    """Copy the interpreter, and install and compile the pinned packages."""
    shutil.copytree(source / "lib", root / "usr/lib", symlinks=True, ignore=_UNUSED_FILES)
    _copy(source / _PYTHON.removeprefix("usr/"), root / _PYTHON)
    (root / "usr/bin/python3").symlink_to(Path(_PYTHON).name)

    site_packages = root / _SITE_PACKAGES
    pip = [sys.executable, "-m", "pip", "--python", str(root / _PYTHON), "install", "--quiet", "--no-compile"]
    run_command([*pip, "--no-deps", "--require-hashes", "--target", str(site_packages), "-r", str(_PINS)])
    shutil.rmtree(site_packages / "ansible_test")
    run_command([root / _PYTHON, "-m", "compileall", "-q", root / _LIBRARY])
    for script in (site_packages / "bin").glob("ansible*"):
        _shebang, _newline, code = script.read_text().partition("\n")
        (root / "usr/bin" / script.name).write_text(f"#!/{_PYTHON}\n{code}")


def _copy_system_files(root: Path) -> None:
    """Copy the shell commands with their shared libraries, the UTF-8 locale, and the configuration."""
    programs = [f"/bin/{command}" for command in _COMMANDS]
    for program in programs:
        _copy(Path(program), root / f"usr{program}")
    (root / "usr/bin/sh").symlink_to("bash")
    (root / "bin").symlink_to("usr/bin")
    libraries = [f"/lib/x86_64-linux-gnu/{name}" for name in _SYSTEM_LIBRARIES]
    shutil.copytree("/usr/lib/locale/C.utf8", root / "usr/lib/locale/C.utf8")
    files = images.read_host_binaries(*libraries) | images.read_shared_libraries(*programs)
    for name, content in (files | {name: text.encode() for name, text in _CONFIG_FILES.items()}).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_bytes(content)


def _copy(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy2(source, target)
