# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Definitions of the testbed's binaries, and a build cache that is keyed by their sources."""

import os
import shutil
import tempfile
import time
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path

from testbed import compilers, paths
from testbed.building import run_build
from testbed.progress import log_progress
from testbed.settings import KUBERNETES_VERSION, RCLONE_VERSION

_CACHED_BUILDS_TO_KEEP = 2
_PARTIAL_BUILD_MAX_AGE_SECONDS = 24 * 3600
_SOURCE_SUFFIXES = {".go", ".mod", ".sum", ".rs", ".toml", ".lock"}
_GO_PINS = ("go.mod", "go.sum")
_IGNORED_DIRS = {"target", "tests"}

_CARGO_TARGET = paths.CACHE_DIR / "cargo-target"
BUILD_ENV = {
    "CARGO_TARGET_DIR": str(_CARGO_TARGET),
    "CGO_ENABLED": "0",
    "GOGC": "400",  # the compiler collects garbage less often
    "GOMEMLIMIT": "3GiB",
}
# Go reuses a compiled package only under the same flags. Most of the programs wait for the API server or
# the disk, so optimizing them would only lengthen the build.
GO_FLAGS = ("-trimpath", "-buildvcs=false", "-gcflags=all=-N -l -dwarf=false")
_OPTIMIZED_GO_FLAGS = ("-trimpath", "-buildvcs=false", "-gcflags=all=-dwarf=false")
_GO_LINKER_FLAGS = "-s -w"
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
    flags: Sequence[str] = GO_FLAGS, linker_flags: str = _GO_LINKER_FLAGS
) -> tuple[str, ...]:
    return ("go", "build", "-v", *flags, "-ldflags", linker_flags, "-o", "@OUT@/")


@dataclass(frozen=True)
class Artifact:
    """A binary or other file to build. Artifacts with the same folder and command are built together."""

    name: str
    folder: str
    # The Go package, which is appended to the command.
    package: str = ""
    # @OUT@ stands for the directory that receives the built files.
    command: tuple[str, ...] = _go_build_command()
    # The built file, absolute or relative to @OUT@. Empty means the artifact's name.
    output_path: str = ""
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


def _define_csi_sidecar(name: str, module: str, folder: str = "csi") -> Artifact:
    return Artifact(name, folder, f"github.com/kubernetes-csi/{module}/cmd/{name}", key_files=_GO_PINS)


def _define_crds(name: str, folder: str, script: str) -> Artifact:
    return Artifact(name, folder, command=("sh", "-euc", script, "sh", f"@OUT@/{name}"), key_files=_GO_PINS)


_KUBE_COMMAND = _go_build_command(_OPTIMIZED_GO_FLAGS, _KUBE_LINKER_FLAGS)
RESTIC = Artifact(
    "restic",
    "builds/restic",
    "github.com/restic/restic/cmd/restic",
    _go_build_command((*_OPTIMIZED_GO_FLAGS, "-tags=disable_grpc_modules")),
)
# conda-forge has these programs too, so they are compiled only on request or if the download fails.
DOWNLOADABLE_ARTIFACTS = (
    Artifact("kube", "builds/kube", ".", _KUBE_COMMAND),
    # kube also contains kubectl, but starts slowly because it initializes every Kubernetes component.
    Artifact("kubectl", "builds/kube", "k8s.io/kubernetes/cmd/kubectl", _KUBE_COMMAND),
    Artifact("coredns", "builds/coredns", ".", _go_build_command(_OPTIMIZED_GO_FLAGS)),
)
RCLONE = Artifact("rclone", "builds/rclone", ".", _go_build_command(linker_flags=_RCLONE_LINKER_FLAGS))
REFERENCE_MEMBER = Artifact(
    "reference-member",
    "member",
    command=("cargo", "build", "--release", "--locked", "--ignore-rust-version"),  # see compilers.py
    output_path=str(_CARGO_TARGET / "x86_64-unknown-linux-gnu" / "release" / "reference-member"),
)
# Every cluster needs these.
DEFAULT_ARTIFACTS = (
    REFERENCE_MEMBER,
    Artifact("csi-driver", "csi", "./driver", output_path="driver"),
    _define_csi_sidecar("csi-provisioner", "external-provisioner/v6"),
    _define_csi_sidecar("csi-resizer", "external-resizer/v2"),
    _define_csi_sidecar("csi-snapshotter", "external-snapshotter/v8"),
    _define_csi_sidecar("snapshot-controller", "external-snapshotter/v8"),
    _define_crds("snapshot-crds", "csi", _CRDS_SCRIPT),
    Artifact("pause", "builds/pause", "."),
    Artifact("policies", "builds/nodes", "./policies"),
)
# The demo needs neither, and conda-forge has only older versions than the collection's defaults.
BACKUP_TOOL_ARTIFACTS = (RESTIC, RCLONE)
# Only a multi-node cluster needs these binaries.
MULTI_NODE_ARTIFACTS = (
    Artifact("registry", "builds/nodes", "./registry"),
    _define_csi_sidecar("csi-attacher", "external-attacher/v4", "builds/nodes"),
)
# Only the monitoring tests need these, and build them on demand.
PUSHGATEWAY = Artifact("pushgateway", "builds/pushgateway", "github.com/prometheus/pushgateway")
KUBE_STATE_METRICS = Artifact(
    "kube-state-metrics", "builds/kube-state-metrics", "k8s.io/kube-state-metrics/v2"
)
PROMETHEUS_OPERATOR = Artifact(
    "prometheus-operator",
    "builds/prometheus-operator",
    "github.com/prometheus-operator/prometheus-operator/cmd/operator",
    output_path="operator",
)
OPERATOR_CRDS = _define_crds("operator-crds", "builds/prometheus-operator", _OPERATOR_CRDS_SCRIPT)
# These binaries are packed into images and run in pods.
DEMO_RCLONE_NAME = "demo-rclone"
IMAGE_BINARY_NAMES = (REFERENCE_MEMBER.name, RESTIC.name, RCLONE.name, DEMO_RCLONE_NAME)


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


def compute_cache_path(artifact: Artifact) -> Path:
    """Return the artifact's path in the cache, even if the artifact is not built yet."""
    files = list_source_files(artifact.source_dir, artifact.key_files)
    version_line = compilers.ensure_compiler(artifact.compiler).version_line
    build_inputs = (version_line, *artifact.command, artifact.package)
    key = compute_content_key(artifact.source_dir, files, *build_inputs)
    return paths.CACHE_DIR / f"{artifact.name}-{key}" / artifact.name


def ensure_built(artifacts: Iterable[Artifact]) -> dict[str, Path]:
    """Build the artifacts that are not cached, and return all paths by artifact name.

    Each compiler runs one build at a time, because parallel builds would both compile their common packages.
    """
    binaries = {artifact: compute_cache_path(artifact) for artifact in artifacts}
    missing = [artifact for artifact, binary in binaries.items() if not binary.exists()]

    def build_with(compiler: str) -> None:
        for batch in group_by_build(artifact for artifact in missing if artifact.compiler == compiler):
            _build_into_cache(batch, binaries)

    with ThreadPoolExecutor() as pool:
        list(pool.map(build_with, {artifact.compiler for artifact in missing}))
    for artifact, binary in binaries.items():
        os.utime(binary.parent)
        _prune_cache(artifact.name)
    return {artifact.name: binary for artifact, binary in binaries.items()}


def group_by_build(artifacts: Iterable[Artifact]) -> list[list[Artifact]]:
    """Return the groups of artifacts that one command can build."""
    batches: dict[tuple[str, ...], list[Artifact]] = {}
    for artifact in artifacts:
        batches.setdefault((artifact.folder, *artifact.command), []).append(artifact)
    return list(batches.values())


def _build_into_cache(batch: Sequence[Artifact], binaries: Mapping[Artifact, Path]) -> None:
    """Build in a temporary directory and rename the results, so that a killed build leaves no partial one."""
    first, names = batch[0], ", ".join(artifact.name for artifact in batch)
    paths.CACHE_DIR.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix=f".partial-{first.name}-", dir=paths.CACHE_DIR) as output_dir:
        command = [word.replace("@OUT@", output_dir) for word in first.command]
        command += [artifact.package for artifact in batch if artifact.package]
        environment = compilers.build_environment(first.compiler) | BUILD_ENV
        seconds = run_build(names, command, first.source_dir, environment)
        for artifact in batch:
            binary = binaries[artifact]
            staging_dir = Path(output_dir, binary.parent.name)
            staging_dir.mkdir()
            shutil.copy2(Path(output_dir, artifact.output_path or artifact.name), staging_dir / binary.name)
            if not binary.exists():  # another checkout may have finished first
                staging_dir.rename(binary.parent)
    log_progress(f"built {names} in {seconds:.0f} s")


def _prune_cache(name: str) -> None:
    """Delete all but the newest cached builds of an artifact, and partial builds older than a day."""
    builds = [path for path in paths.CACHE_DIR.glob(f"{name}-*") if len(path.name) == len(name) + 17]
    for old in sorted(builds, key=lambda path: path.stat().st_mtime, reverse=True)[_CACHED_BUILDS_TO_KEEP:]:
        shutil.rmtree(old, ignore_errors=True)
    for partial in paths.CACHE_DIR.glob(f".partial-{name}-*"):
        if time.time() - partial.stat().st_mtime > _PARTIAL_BUILD_MAX_AGE_SECONDS:
            shutil.rmtree(partial, ignore_errors=True)
