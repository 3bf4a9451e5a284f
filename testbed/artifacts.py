# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Definitions of the testbed's binaries, and a build cache that is keyed by their sources."""

import os
import shutil
import tempfile
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import cache
from hashlib import sha256
from pathlib import Path

from testbed import paths
from testbed.building import run_build
from testbed.processes import run_command
from testbed.progress import CommandError, log_progress
from testbed.settings import KUBERNETES_VERSION, RCLONE_VERSION, RESTIC_VERSION

_CACHED_BUILDS_TO_KEEP = 2
_PARTIAL_BUILD_MAX_AGE_SECONDS = 24 * 3600
_SOURCE_SUFFIXES = {".go", ".mod", ".sum", ".rs", ".toml", ".lock"}
_IGNORED_DIRS = {"target", "tests"}

_GO_ENV = {"CGO_ENABLED": "0"}
_GO_LINKER_FLAGS = "-s -w"
# These settings shorten the build without changing the binary, so they are not part of the cache key. The
# compiler collects garbage less often and skips debug information that the linker would strip.
_FAST_GO_BUILD_ENV = {
    "GOGC": "400",
    "GOMEMLIMIT": "3GiB",
    "GOFLAGS": f"{os.environ.get('GOFLAGS', '')} -gcflags=all=-dwarf=false",
}
_VERSION_SYMBOL_PREFIX = "k8s.io/component-base/version.git"
_MAJOR, _MINOR, _ = KUBERNETES_VERSION.split(".")
_KUBE_LINKER_FLAGS = (
    f"{_GO_LINKER_FLAGS} -X {_VERSION_SYMBOL_PREFIX}Version=v{KUBERNETES_VERSION}"
    f" -X {_VERSION_SYMBOL_PREFIX}Major={_MAJOR} -X {_VERSION_SYMBOL_PREFIX}Minor={_MINOR}"
)
_RCLONE_LINKER_FLAGS = f"{_GO_LINKER_FLAGS} -X github.com/rclone/rclone/fs.Version=v{RCLONE_VERSION}"


# The snapshot CRDs need no compilation. This script copies them from a Go module.
_CRDS_SCRIPT = """
module=github.com/kubernetes-csi/external-snapshotter/client/v8
go mod download "$module"
cat "$(go list -m -f '{{.Dir}}' "$module")"/config/crd/snapshot.storage.k8s.io_*.yaml > "$1"
"""
_OPERATOR_CRDS_SCRIPT = """
module=github.com/prometheus-operator/prometheus-operator
folder=$(go mod download -json "$module" | sed -n 's/^.*"Dir": "\\(.*\\)",$/\\1/p')
cd "$folder/example/prometheus-operator-crd"
for kind in podmonitors probes prometheuses prometheusrules servicemonitors thanosrulers; do
  cat "monitoring.coreos.com_$kind.yaml"
done > "$1"
"""


def _go_build_command(
    package: str = ".", *flags: str, linker_flags: str = _GO_LINKER_FLAGS
) -> tuple[str, ...]:
    return ("go", "build", "-v", "-trimpath", *flags, "-ldflags", linker_flags, "-o", "@OUT@", package)


@dataclass(frozen=True)
class Artifact:
    """A binary or other file to build, with its source directory and build command."""

    name: str
    title: str
    folder: str
    command: tuple[str, ...]
    env: dict[str, str] = field(default_factory=lambda: dict(_GO_ENV))
    # The path of the built binary, if the build command cannot write it to @OUT@.
    output_path: Path | None = None
    # The files that go into the cache key. Empty means all source files in the directory.
    key_files: tuple[str, ...] = ()

    @property
    def source_dir(self) -> Path:
        """The absolute path of the source directory."""
        return paths.TESTBED_DIR / self.folder

    @property
    def compiler(self) -> str:
        """The compiler that the build needs: cargo or go."""
        return "cargo" if self.command[0] == "cargo" else "go"


KUBE = Artifact(
    "kube",
    f"Kubernetes {KUBERNETES_VERSION} (once, about 20 min on 2 cores)",
    "builds/kube",
    _go_build_command(linker_flags=_KUBE_LINKER_FLAGS),
)
# KUBE also contains kubectl, but starts slowly because it initializes every Kubernetes component.
KUBECTL = Artifact(
    "kubectl",
    "kubectl",
    "builds/kube",
    _go_build_command("k8s.io/kubernetes/cmd/kubectl", linker_flags=_KUBE_LINKER_FLAGS),
)
COREDNS = Artifact("coredns", "CoreDNS (once, about 2 min)", "builds/coredns", _go_build_command())
PAUSE = Artifact("pause", "the pause binary", "builds/pause", _go_build_command())
CSI_DRIVER = Artifact("csi-driver", "the CSI driver", "csi", _go_build_command("./driver"))
CSI_PROVISIONER = Artifact(
    "csi-provisioner",
    "the CSI provisioner (once, about 7 min)",
    "csi",
    _go_build_command("github.com/kubernetes-csi/external-provisioner/v6/cmd/csi-provisioner"),
    key_files=("go.mod", "go.sum"),
)
CSI_RESIZER = Artifact(
    "csi-resizer",
    "the CSI resizer (once, about 1 min)",
    "csi",
    _go_build_command("github.com/kubernetes-csi/external-resizer/v2/cmd/csi-resizer"),
    key_files=("go.mod", "go.sum"),
)
CSI_SNAPSHOTTER = Artifact(
    "csi-snapshotter",
    "the CSI snapshotter (once, about 1 min)",
    "csi",
    _go_build_command("github.com/kubernetes-csi/external-snapshotter/v8/cmd/csi-snapshotter"),
    key_files=("go.mod", "go.sum"),
)
SNAPSHOT_CONTROLLER = Artifact(
    "snapshot-controller",
    "the snapshot controller (once, about 1 min)",
    "csi",
    _go_build_command("github.com/kubernetes-csi/external-snapshotter/v8/cmd/snapshot-controller"),
    key_files=("go.mod", "go.sum"),
)
SNAPSHOT_CRDS = Artifact(
    "snapshot-crds",
    "the snapshot CRDs",
    "csi",
    ("sh", "-euc", _CRDS_SCRIPT, "sh", "@OUT@"),
    key_files=("go.mod", "go.sum"),
)
RESTIC = Artifact(
    "restic",
    f"restic {RESTIC_VERSION} (once, about 3 min)",
    "builds/restic",
    _go_build_command("github.com/restic/restic/cmd/restic", "-tags=disable_grpc_modules"),
)
RCLONE = Artifact(
    "rclone",
    f"rclone {RCLONE_VERSION} (once, about 1 min)",
    "builds/rclone",
    _go_build_command(linker_flags=_RCLONE_LINKER_FLAGS),
)
# Only a multi-node cluster needs these binaries.
MULTI_NODE_ARTIFACTS = (
    Artifact(
        "policies",
        "the NetworkPolicy firewall (once, about 4 min)",
        "builds/nodes",
        _go_build_command("./policies"),
    ),
    Artifact(
        "registry", "the image registry (once, about 1 min)", "builds/nodes", _go_build_command("./registry")
    ),
    Artifact(
        "csi-attacher",
        "the CSI attacher (once, about 2 min)",
        "builds/nodes",
        _go_build_command("github.com/kubernetes-csi/external-attacher/v4/cmd/csi-attacher"),
    ),
)
# Only the monitoring tests need these, and build them on demand.
PUSHGATEWAY = Artifact(
    "pushgateway",
    "the Pushgateway (once, about 1 min)",
    "builds/pushgateway",
    _go_build_command("github.com/prometheus/pushgateway"),
)
KUBE_STATE_METRICS = Artifact(
    "kube-state-metrics",
    "kube-state-metrics (once, about 4 min)",
    "builds/kube-state-metrics",
    _go_build_command("k8s.io/kube-state-metrics/v2"),
)
PROMETHEUS_OPERATOR = Artifact(
    "prometheus-operator",
    "the Prometheus Operator, unoptimized (once, about 4 min)",
    "builds/prometheus-operator",
    _go_build_command(
        "github.com/prometheus-operator/prometheus-operator/cmd/operator", "-gcflags=all=-N -l -dwarf=false"
    ),
)
OPERATOR_CRDS = Artifact(
    "operator-crds",
    "the Prometheus Operator's CRDs",
    "builds/prometheus-operator",
    ("sh", "-euc", _OPERATOR_CRDS_SCRIPT, "sh", "@OUT@"),
)
_CARGO_TARGET = paths.CACHE_DIR / "cargo-target"
REFERENCE_MEMBER = Artifact(
    "reference-member",
    "the reference member (once, about 15 min)",
    "member",
    ("cargo", "build", "--release", "--locked"),
    env={"CARGO_TARGET_DIR": str(_CARGO_TARGET)},
    output_path=_CARGO_TARGET / "x86_64-unknown-linux-gnu" / "release" / "reference-member",
)
# The demo writes little to its members, so it can use this build. A separate target directory keeps the build
# from overwriting the optimized object files.
_UNOPTIMIZED_TARGET = paths.CACHE_DIR / "cargo-target-unoptimized"
UNOPTIMIZED_MEMBER = Artifact(
    "unoptimized-member",
    "the reference member, unoptimized (once, about 6 min)",
    "member",
    (*REFERENCE_MEMBER.command, "--config", "profile.release.opt-level=0"),
    env={"CARGO_TARGET_DIR": str(_UNOPTIMIZED_TARGET)},
    output_path=_UNOPTIMIZED_TARGET / "x86_64-unknown-linux-gnu" / "release" / "reference-member",
)
# These binaries are packed into images and run in pods.
IMAGE_ARTIFACTS = (REFERENCE_MEMBER, RESTIC, RCLONE)
# The slowest builds come first, so that the fast ones run in parallel with them.
DEFAULT_ARTIFACTS = (
    KUBE,
    REFERENCE_MEMBER,
    RESTIC,
    CSI_PROVISIONER,
    RCLONE,
    CSI_RESIZER,
    CSI_SNAPSHOTTER,
    SNAPSHOT_CONTROLLER,
    SNAPSHOT_CRDS,
    COREDNS,
    KUBECTL,
    CSI_DRIVER,
    PAUSE,
)


def list_source_files(folder: Path, only: Iterable[str] = ()) -> list[Path]:
    """Return the sorted source files of a build, without tests, documentation or build output.

    :param only: if not empty, return exactly these files in ``folder``.
    """
    if only:
        return [folder / name for name in sorted(only)]
    sources = []
    for path in folder.rglob("*"):
        relative_path = path.relative_to(folder)
        is_source = path.suffix in _SOURCE_SUFFIXES and not path.name.endswith("_test.go")
        if is_source and not _IGNORED_DIRS.intersection(relative_path.parts):
            sources.append(path)
    return sorted(sources)


def compute_content_key(folder: Path, files: Iterable[Path], *extra_inputs: str) -> str:
    """Return a short cache key: a hash of the file names, the file contents and ``extra_inputs``."""
    digest = sha256(repr(extra_inputs).encode())
    for path in files:
        content = sha256(path.read_bytes()).hexdigest()
        digest.update(f"{path.relative_to(folder)} {content}\n".encode())
    return digest.hexdigest()[:16]


@cache
def _read_compiler_version(tool: str) -> str:
    if shutil.which(tool) is None:
        requirements = {
            "go": "Go 1.26 or newer (https://go.dev/dl)",
            "cargo": "Rust 1.95 or newer (https://rustup.rs)",
        }
        raise CommandError(f"{tool} is not installed. The testbed needs {requirements[tool]}.")
    return run_command([tool, "version"] if tool == "go" else [tool, "--version"])


def compute_cache_path(artifact: Artifact) -> Path:
    """Return the artifact's path in the cache, even if the artifact is not built yet."""
    files = list_source_files(artifact.source_dir, artifact.key_files)
    build_inputs = (_read_compiler_version(artifact.compiler), *artifact.command, repr(sorted(artifact.env)))
    key = compute_content_key(artifact.source_dir, files, *build_inputs)
    return paths.CACHE_DIR / f"{artifact.name}-{key}" / artifact.name


def is_cached(artifact: Artifact) -> bool:
    """Return whether the cache has a binary that was built from the current sources."""
    return compute_cache_path(artifact).exists()


def ensure_built(artifacts: Iterable[Artifact] = DEFAULT_ARTIFACTS) -> dict[str, Path]:
    """Build the artifacts that are not cached, two at a time, and return all paths by artifact name."""
    requested = [(artifact, compute_cache_path(artifact)) for artifact in artifacts]
    missing = [(artifact, binary) for artifact, binary in requested if not binary.exists()]
    with ThreadPoolExecutor(max_workers=2) as pool:
        for future in [pool.submit(_build_into_cache, artifact, binary) for artifact, binary in missing]:
            future.result()
    for artifact, binary in requested:
        os.utime(binary.parent)
        _prune_cache(artifact.name)
    return {artifact.name: binary for artifact, binary in requested}


def _build_into_cache(artifact: Artifact, binary: Path) -> None:
    """Build in a temporary directory and rename it, so that a killed build leaves no partial binary."""
    paths.CACHE_DIR.mkdir(parents=True, exist_ok=True)
    staging_dir = Path(tempfile.mkdtemp(prefix=f".partial-{artifact.name}-", dir=paths.CACHE_DIR))
    try:
        output = staging_dir / artifact.name
        command = [str(output) if word == "@OUT@" else word for word in artifact.command]
        seconds = run_build(artifact.title, command, artifact.source_dir, _FAST_GO_BUILD_ENV | artifact.env)
        if artifact.output_path:
            shutil.copy2(artifact.output_path, output)
        staging_dir.chmod(0o755)
        if not binary.exists():
            staging_dir.rename(binary.parent)
        log_progress(f"built {artifact.name} in {seconds:.0f} s")
    finally:
        shutil.rmtree(staging_dir, ignore_errors=True)


def _prune_cache(name: str) -> None:
    """Delete all but the newest cached builds of an artifact, and partial builds older than a day."""
    builds = [path for path in paths.CACHE_DIR.glob(f"{name}-*") if len(path.name) == len(name) + 17]
    for old in sorted(builds, key=lambda path: path.stat().st_mtime, reverse=True)[_CACHED_BUILDS_TO_KEEP:]:
        shutil.rmtree(old, ignore_errors=True)
    for partial in paths.CACHE_DIR.glob(f".partial-{name}-*"):
        if time.time() - partial.stat().st_mtime > _PARTIAL_BUILD_MAX_AGE_SECONDS:
            shutil.rmtree(partial, ignore_errors=True)
