# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests for the checksum and the bill of materials that are written next to the archive."""

import json
import subprocess
from pathlib import Path

from tools.release import bill


def test_checksum_matches_the_archive_and_sbom_lists_all_dependencies(tmp_path: Path) -> None:
    archive = tmp_path / "a.tar.gz"
    archive.write_bytes(b"content")
    bill.write_checksum_and_sbom(archive)
    subprocess.run(["sha256sum", "--check", "a.tar.gz.sha256"], cwd=tmp_path, check=True)

    sbom = json.loads((tmp_path / "a.tar.gz.cdx.json").read_text())
    digest = (tmp_path / "a.tar.gz.sha256").read_text().split()[0]
    assert sbom["metadata"]["component"]["hashes"] == [{"alg": "SHA-256", "content": digest}]
    components = {component["name"]: component for component in sbom["components"]}
    assert components.keys() >= {"kubernetes", "urllib3", "kubernetes.core"}
    assert sbom["dependencies"][0]["dependsOn"] == [component["bom-ref"] for component in sbom["components"]]
