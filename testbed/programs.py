# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Select the cluster's binaries, and download or build those that are missing."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from testbed import artifacts, conda
from testbed.progress import CommandError, log_progress
from testbed.settings import AGENT_PYTHON, COMPILES_EVERYTHING, KUBERNETES_VERSION

# The nftables mode of kube-proxy 1.29 is alpha, and one of its rules cannot be loaded on Debian 12.
# kube-proxy 1.32 does not work with the API server of 1.29.
_KUBE_PROXY_VERSION_OVERRIDES = {"1.29": "1.31"}


def ensure_all_binaries(
    node_count: int = 1, version: str | None = None, is_demo: bool = False
) -> dict[str, Path]:
    """Return the paths of a cluster's binaries by name.

    :param version: a minor version of Kubernetes from conda-forge. None selects the newest one there, or the
        compiled version if that is requested or the download fails.
    :param is_demo: omit restic, and take rclone from conda-forge if Kubernetes comes from there.
    """
    needed = artifacts.DEFAULT_ARTIFACTS + (artifacts.MULTI_NODE_ARTIFACTS if node_count > 1 else ())
    needed += () if is_demo else artifacts.BACKUP_TOOL_ARTIFACTS
    with ThreadPoolExecutor() as pool:
        build = pool.submit(artifacts.ensure_built, needed)
        try:
            downloaded = _download(version) if version else _try_download()
        except CommandError as error:
            if not build.done():
                log_progress(f"{error} The builds continue, so that the next run can use them.")
            raise
    if not downloaded:
        compiled = artifacts.DOWNLOADABLE_ARTIFACTS + artifacts.BACKUP_TOOL_ARTIFACTS
        return build.result() | artifacts.ensure_built(compiled)
    if is_demo:
        downloaded[artifacts.DEMO_RCLONE_NAME] = conda.install_program("rclone")
    return build.result() | downloaded


def _download(version: str) -> dict[str, Path]:
    kube = conda.install_kubernetes(version)
    binaries = {"kube": kube, "kubectl": kube, "python": conda.install_python(AGENT_PYTHON) / "bin"}
    if version in _KUBE_PROXY_VERSION_OVERRIDES:
        binaries["kube-proxy"] = conda.install_kube_proxy(_KUBE_PROXY_VERSION_OVERRIDES[version])
    return binaries | {"coredns": conda.install_program("coredns")}


def _try_download() -> dict[str, Path]:
    """Download the newest pinned binaries. Return an empty dict if they must be compiled instead."""
    if COMPILES_EVERYTHING:
        return {}
    try:
        return _download(conda.list_kubernetes_versions()[-1])
    except conda.DownloadFailed as error:
        log_progress(str(error))
        log_progress(f"using Kubernetes {KUBERNETES_VERSION} from source instead; a build takes half an hour")
        return {}
