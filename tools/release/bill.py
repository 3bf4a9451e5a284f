# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the checksum and the bill of materials (CycloneDX 1.6) of the collection archive.

The archive contains no third-party code. The bill lists the runtime dependencies, with their tested versions
and their accepted version ranges.
"""

import hashlib
import json
import re
from pathlib import Path

import yaml

from tools.environment import REQUIREMENTS, ROOT

JsonObject = dict[str, object]


def write_checksum_and_sbom(archive: Path) -> None:
    """Write the ``.sha256`` and ``.cdx.json`` files next to the archive."""
    digest = hashlib.sha256(archive.read_bytes()).hexdigest()
    archive.with_name(f"{archive.name}.sha256").write_text(f"{digest}  {archive.name}\n")
    archive.with_name(f"{archive.name}.cdx.json").write_text(json.dumps(build_sbom(digest), indent=2) + "\n")


def build_sbom(digest: str) -> JsonObject:
    """Return the bill of materials. It has no timestamp, so the same archive always gives the same bill."""
    galaxy = yaml.safe_load((ROOT / "galaxy.yml").read_text())
    name = f"{galaxy['namespace']}.{galaxy['name']}"
    collection_purl = f"pkg:generic/{name}@{galaxy['version']}"
    components = [_build_package_component(*dependency) for dependency in _list_python_dependencies()]
    components += [_build_collection_component(*dependency) for dependency in galaxy["dependencies"].items()]
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.6",
        "version": 1,
        "metadata": {
            "component": {
                "type": "library",
                "bom-ref": collection_purl,
                "purl": collection_purl,
                "name": name,
                "version": galaxy["version"],
                "licenses": [{"license": {"id": spdx_id}} for spdx_id in galaxy["license"]],
                "hashes": [{"alg": "SHA-256", "content": digest}],
            }
        },
        "components": components,
        "dependencies": [
            {"ref": collection_purl, "dependsOn": [dependency["bom-ref"] for dependency in components]}
        ],
    }


def _list_python_dependencies() -> list[tuple[str, str, str]]:
    """Return the name, accepted version range and tested version of each Python dependency."""
    pinned = (REQUIREMENTS / "python313.txt").read_text()
    pins = dict(re.findall(r"^([\w-]+)==([\w.]+)", pinned, re.MULTILINE))
    lines = re.findall(r"^([\w-]+)(>=\S+)$", (ROOT / "meta/ee-requirements.txt").read_text(), re.MULTILINE)
    return [(name, version_range, pins[name.lower()]) for name, version_range in lines]


def _build_package_component(name: str, version_range: str, tested_version: str) -> JsonObject:
    purl = f"pkg:pypi/{name.lower()}@{tested_version}"
    return {**_build_component(purl, name, version_range), "version": tested_version}


def _build_collection_component(name: str, version_range: str) -> JsonObject:
    return _build_component(f"pkg:generic/{name}", name, version_range)


def _build_component(purl: str, name: str, version_range: str) -> JsonObject:
    properties = [{"name": "robustmq:taken", "value": version_range}]
    return {"type": "library", "bom-ref": purl, "purl": purl, "name": name, "properties": properties}
