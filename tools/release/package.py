# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make package`: build the archive, check its contents, run galaxy-importer, and test an installation.

The archive stays in build/package, with its checksum and its bill of materials (CycloneDX). Ansible Galaxy is
never contacted: kubernetes.core comes with the Python package ansible.
"""

import configparser
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Iterable, Mapping
from pathlib import Path

from testbed import paths
from tools import environment
from tools.environment import COLLECTION, REQUIREMENTS, ROOT
from tools.release import bill
from tools.support import interpreters
from tools.support.progress import ToolError, log_progress

BUILD = ROOT / "build" / "package"
# The allowed top-level entries of the archive. Add a new one here, or to build_ignore in galaxy.yml.
SHIPPED_FOLDERS = {"LICENSES", "changelogs", "docs", "meta", "playbooks", "plugins", "roles"}
SHIPPED_FILES = {
    "CHANGELOG.rst",
    "CODE_OF_CONDUCT.md",
    "CONTRIBUTING.md",
    "FILES.json",
    "LICENSE",
    "MAINTAINERS.md",
    "MANIFEST.json",
    "README.md",
    "REUSE.toml",
    "SECURITY.md",
}
# Enable only the importer's steps that need no network and no container. Other targets run ansible-lint and
# ansible-test separately.
IMPORTER_SETTINGS = {
    "log_level_main": "INFO",
    "run_ansible_doc": "True",
    "run_ansible_lint": "False",
    "run_ansible_test": "False",
    "run_flake8": "False",
    "check_required_tags": "True",
    "check_changelog": "True",
    "offline_ansible_lint": "True",
}
YAML_EXAMPLE_PATTERN = re.compile(r"^```yaml\n(.*?)^```$", re.MULTILINE | re.DOTALL)
FAILING_LOG_LEVELS = ("WARNING", "ERROR", "CRITICAL")


def main() -> None:
    """Build and check the archive. Stop at the first step that fails."""
    shutil.rmtree(BUILD, ignore_errors=True)
    BUILD.mkdir(parents=True)
    archive = build_archive(BUILD)
    check_contents(archive)
    run_galaxy_importer(archive)
    with tempfile.TemporaryDirectory() as scratch:
        install_and_check(archive, dict(os.environ), Path(scratch))
    bill.write_checksum_and_sbom(archive)
    log_progress(f"{archive.relative_to(ROOT)} ({archive.stat().st_size // 1024} KiB)")


def build_archive(folder: Path, source: Path = ROOT) -> Path:
    """Build the collection archive in a folder, and return its path."""
    command = ["ansible-galaxy", "collection", "build", str(source), "--output-path", str(folder)]
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    if process.returncode:
        raise ToolError(f"Cannot build the archive: {process.stderr}")
    (archive,) = folder.glob("robustmq-placement_center-*.tar.gz")
    return archive


def check_contents(archive: Path) -> None:
    """Raise ToolError if the archive contains a file that must not be shipped."""
    if unexpected := find_unexpected_files(list_archive_files(archive)):
        raise ToolError(f"The archive contains files that must not be shipped: {', '.join(unexpected)}.")


def list_archive_files(archive: Path) -> list[str]:
    """Return the names of the files in the archive."""
    with tarfile.open(archive) as tar:
        return [member.name for member in tar.getmembers() if member.isfile()]


def find_unexpected_files(list_qualified_names: Iterable[str]) -> list[str]:
    """Return the files that must not be shipped: development files, caches and hidden files."""
    return [name for name in list_qualified_names if _is_unexpected(name.split("/"))]


def _is_unexpected(parts: list[str]) -> bool:
    is_allowed = parts[0] in (SHIPPED_FOLDERS if len(parts) > 1 else SHIPPED_FILES)
    return not is_allowed or "__pycache__" in parts or any(part.startswith(".") for part in parts)


def run_galaxy_importer(archive: Path) -> None:
    """Check the archive with galaxy-importer, in a separate environment because its dependencies conflict."""
    log_progress("galaxy-importer")
    folder = environment.ensure_pinned_environment(
        environment.find_python(interpreters.find_oldest),
        REQUIREMENTS / "package.txt",
        paths.CACHE_DIR / "python-package",
    )
    with tempfile.TemporaryDirectory() as scratch:
        settings = configparser.ConfigParser()
        settings["galaxy-importer"] = IMPORTER_SETTINGS
        with open(Path(scratch, "galaxy-importer.cfg"), "w") as file:
            settings.write(file)
        env = {
            **os.environ,
            **environment.build_venv_variables(folder),
            "GALAXY_IMPORTER_CONFIG": str(Path(scratch, "galaxy-importer.cfg")),
            "HOME": scratch,
        }
        command = [str(folder / "bin" / "python"), "-m", "galaxy_importer.main", str(archive)]
        process = subprocess.run(command, cwd=scratch, env=env, capture_output=True, text=True, check=False)
    output = process.stdout + process.stderr
    (BUILD / "importer.log").write_text(output)
    problems = [line for line in output.splitlines() if line.startswith(FAILING_LOG_LEVELS)]
    if process.returncode or problems:
        raise ToolError("galaxy-importer reported problems: " + ("\n".join(problems) or output[-2000:]))


def install_and_check(archive: Path, env: Mapping[str, str], folder: Path) -> Path:
    """Install the archive as a user would, check the installation, and return its collections folder.

    Every playbook must pass a syntax check under its fully qualified name, and ansible-doc must read every
    module and role. The checkout is not on the collections path.

    :param env: environment variables whose PATH contains the Ansible commands.
    """
    collections = folder / "collections"
    collections.mkdir(exist_ok=True)
    env = {
        **env,
        "ANSIBLE_COLLECTIONS_PATH": str(collections),
        "ANSIBLE_LOCALHOST_WARNING": "False",
        "PWD": str(folder),
    }
    _run_command(
        [
            "ansible-galaxy",
            "collection",
            "install",
            str(archive),
            "--no-deps",
            "--offline",
            "-p",
            str(collections),
        ],
        env,
        folder,
    )
    playbooks, role_examples = (
        list_qualified_names("playbooks/*.yml"),
        write_role_examples(collections, folder),
    )
    log_progress(
        f"--syntax-check of {len(playbooks)} playbooks and the examples of {len(role_examples)} roles"
    )
    _run_command(["ansible-playbook", "--syntax-check", *playbooks, *role_examples], env, folder)
    for kind, plugins in (
        ("module", list_qualified_names("plugins/modules/pc_*.py")),
        ("role", list_qualified_names("roles/*")),
    ):
        log_progress(f"ansible-doc of {len(plugins)} {kind}s")
        documentation = json.loads(_run_command(["ansible-doc", "--json", "-t", kind, *plugins], env, folder))
        if undocumented := [
            name for name in plugins if not documentation.get(name) or "error" in documentation[name]
        ]:
            raise ToolError(f"ansible-doc returned no documentation for {', '.join(undocumented)}.")
    return collections


def write_role_examples(collections: Path, folder: Path) -> list[str]:
    """Write the example playbook of each role's README to a file, and return the paths."""
    example_paths = []
    for readme in sorted(collections.glob("ansible_collections/robustmq/placement_center/roles/*/README.md")):
        (text,) = YAML_EXAMPLE_PATTERN.findall(readme.read_text())
        path = folder / f"{readme.parent.name}.yml"
        path.write_text(text)
        example_paths.append(str(path))
    return example_paths


def list_qualified_names(pattern: str) -> list[str]:
    """Return the fully qualified collection name of each path in the checkout that matches the pattern."""
    return [f"{COLLECTION}.{path.stem}" for path in sorted(ROOT.glob(pattern))]


def _run_command(command: list[str], env: Mapping[str, str], folder: Path) -> str:
    process = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)
    if process.returncode:
        raise ToolError(f"{command[0]} failed:\n{process.stdout}{process.stderr}")
    return process.stdout


if __name__ == "__main__":
    try:
        main()
    except ToolError as problem:
        sys.exit(f"package: {problem}")
