# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which programs a cluster runs: all of them, those of an older Kubernetes, or only what the demo needs.

Each function builds or downloads what is missing, and returns the binaries by name.
"""

from pathlib import Path

from testbed import artifacts, conda
from testbed.progress import Failure, say

_DOWNLOADABLE = (artifacts.KUBE, artifacts.COREDNS, artifacts.KUBECTL)
_MINIMAL = (artifacts.CSI_PROVISIONER, artifacts.CSI_DRIVER, artifacts.PAUSE)
# The nftables mode of kube-proxy 1.29 is alpha, and one of its rules cannot be loaded on Debian 12.
# kube-proxy 1.32 does not work with the API server of 1.29.
_KUBE_PROXY_FROM = {"1.29": "1.31"}


def complete(nodes: int = 1) -> dict[str, Path]:
    """Return every program, compiled from its source."""
    return artifacts.ensure(artifacts.ALL + (artifacts.FOR_NODES if nodes > 1 else ()))


def older(version: str) -> dict[str, Path]:
    """Return every program of one node, with this Kubernetes version and CoreDNS from conda-forge."""
    downloaded = _download(version)
    if version in _KUBE_PROXY_FROM:
        downloaded["kube-proxy"] = conda.kube_proxy(_KUBE_PROXY_FROM[version])
    return downloaded | artifacts.ensure(each for each in artifacts.ALL if each not in _DOWNLOADABLE)


def minimal() -> dict[str, Path]:
    """Return the programs that take the least time to get, and that can deploy and upgrade members.

    If the cache has every program, these are the complete cluster's. Otherwise snapshots, volume expansion,
    restic and rclone are left out.
    """
    if all(map(artifacts.is_cached, artifacts.ALL)):
        return complete()

    downloaded = {} if all(map(artifacts.is_cached, _DOWNLOADABLE)) else _try_download()
    member = artifacts.MEMBER if artifacts.is_cached(artifacts.MEMBER) else artifacts.UNOPTIMIZED_MEMBER
    built = artifacts.ensure([member, *(() if downloaded else _DOWNLOADABLE), *_MINIMAL])
    built[artifacts.MEMBER.name] = built.pop(member.name)
    return downloaded | built


def _download(version: str) -> dict[str, Path]:
    kube = conda.kubernetes(version)
    return {artifacts.KUBE.name: kube, artifacts.KUBECTL.name: kube, artifacts.COREDNS.name: conda.coredns()}


def _try_download() -> dict[str, Path]:
    """Return the newest pinned Kubernetes and CoreDNS; empty if they have to be compiled."""
    try:
        return _download(conda.kubernetes_versions()[-1])
    except Failure as error:
        say(f"compiling Kubernetes, which takes longer than a download: {error}")
        return {}
