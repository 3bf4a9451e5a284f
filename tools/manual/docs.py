# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the documentation site: `python -m tools.manual.docs`.

First `tools.manual.reference` updates the pages that are generated from the code. Then antsibull-docs checks
the documentation and writes a page for each module and role, and Sphinx builds the site. Any warning fails
the build. The build is skipped if no source has changed.
"""

import hashlib
import re
import shutil
import sys
import zlib
from collections.abc import Iterator
from pathlib import Path

import yaml

from tools.environment import COLLECTION, ROOT, ensure_collections_folder
from tools.manual import reference
from tools.support.progress import ToolError, log_progress, run_quietly

CONFIG_FOLDER = ROOT / "tools" / "manual" / "docsite"
BUILD = ROOT / "build" / "docs"
PAGES = BUILD / "rst"  # what Sphinx reads
SITE = BUILD / "html"
DIGEST_FILE = BUILD / "complete"  # the digest of the site's sources; written last
# The site's source files and folders. In a folder, only files with one of SOURCE_SUFFIXES count.
SOURCES = (
    "docs",
    "README.md",
    "galaxy.yml",
    "meta",
    "plugins",
    "roles",
    "playbooks",
    "tools/manual/docs.py",
    "tools/manual/playbook_pages.py",
    "tools/manual/reference.py",
    "tools/options",
    "tools/reasons",
    "tools/manual/docsite",
    "requirements",
)
# Link targets in Ansible's documentation: label -> page.
ANSIBLE_DOC_PAGES = {
    "action_plugins": "plugins/action.html",
    "callback_plugins": "plugins/callback.html",
    "common_return_values": "reference_appendices/common_return_values.html",
}
# Tables of contents that repeat the theme's sidebar or the front page.
REDUNDANT_CONTENTS = re.compile(
    r"^\.\. contents::\n(?: +:.*\n)+|^.+\n-+\n\n\.\. toctree::\n(?: +:.*\n)+\n(?: +docsite/.*\n)+",
    re.MULTILINE,
)
# The only link button leads to galaxy.yml's repository, which is a placeholder.
LINK_BUTTONS = re.compile(r"^\.\. ansible-links::\n(?:(?: +.*)?\n)+", re.MULTILINE)
SOURCE_SUFFIXES = {".rst", ".md", ".yml", ".py", ".cfg", ".txt", ".svg"}


def main() -> None:
    """Update the generated pages, then build the site unless it is up to date or ``--tables`` is given."""
    reference.write_generated_files()
    if "--tables" in sys.argv[1:]:
        return
    digest = hash_sources()
    if DIGEST_FILE.exists() and DIGEST_FILE.read_text() == digest:
        log_progress(f"the site is up to date: {SITE / 'index.html'}")
        return
    shutil.rmtree(BUILD, ignore_errors=True)
    PAGES.mkdir(parents=True)
    run_step("linting the pages and the documentation of modules and roles", build_lint_command())
    run_step("generating a page for each module and role", prepare_pages_command())
    prepare_sphinx_sources()
    run_step(
        "building the site",
        [
            "sphinx-build",
            "-M",
            "html",
            str(PAGES),
            str(BUILD),
            "-c",
            str(CONFIG_FOLDER),
            "-W",
            "--keep-going",
            "-q",
            "-d",
            str(BUILD / "doctrees"),
        ],
    )
    DIGEST_FILE.write_text(digest)
    log_progress(f"built {sum(1 for _page in SITE.rglob('*.html'))} pages: {SITE / 'index.html'}")


def hash_sources() -> str:
    """Return a digest of the site's source files."""
    digest = hashlib.sha256()
    for path in sorted(list_sources()):
        digest.update(f"{path.relative_to(ROOT)}\0".encode() + path.read_bytes() + b"\0")
    return digest.hexdigest()


def list_sources() -> Iterator[Path]:
    """Yield every source file of the site."""
    for name in SOURCES:
        path = ROOT / name
        yield from (
            (p for p in path.rglob("*") if p.is_file() and p.suffix in SOURCE_SUFFIXES)
            if path.is_dir()
            else [path]
        )


def run_step(description: str, command: list[str]) -> None:
    """Run one build command. Its output is shown only if it fails."""
    log_progress(description)
    run_quietly(command, description, BUILD / "log.txt")


def build_lint_command() -> list[str]:
    """Return the antsibull-docs command that lints the pages and the plugin documentation.

    antsibull-docs needs a path of the form ``ansible_collections/NAMESPACE/NAME``.
    """
    collection_path = ensure_collections_folder() / "ansible_collections" / Path(*COLLECTION.split("."))
    return ["antsibull-docs", "lint-collection-docs", "--plugin-docs", str(collection_path)]


def prepare_pages_command() -> list[str]:
    """Create the output folder, and return the antsibull-docs command that writes the collection's pages.

    The command generates the module and role pages, and copies the other pages.
    """
    options = [
        "--use-current",
        "--squash-hierarchy",
        "--fail-on-error",
        "--dest-dir",
        str(PAGES / "collection"),
    ]
    (PAGES / "collection").mkdir(mode=0o755)
    return [
        "antsibull-docs",
        "--config-file",
        str(CONFIG_FOLDER / "antsibull-docs.cfg"),
        "collection",
        *options,
        COLLECTION,
    ]


def prepare_sphinx_sources() -> None:
    """Tidy the generated pages, and add the front page, the included files and the intersphinx inventory."""
    (PAGES / "collection" / "environment_variables.rst").unlink()  # the plugins read no such variables
    for page in (PAGES / "collection").glob("*.rst"):
        page.write_text(LINK_BUTTONS.sub("", REDUNDANT_CONTENTS.sub("", page.read_text())))
    index = PAGES / "collection" / "index.rst"
    index.write_text(
        re.sub(r"^    (\w+)_(module|role)$", r"    \1 (\2) <\1_\2>", index.read_text(), flags=re.MULTILINE)
    )
    (PAGES / "index.rst").write_text((CONFIG_FOLDER / "index.rst").read_text() + build_menu())
    shutil.copytree(ROOT / "docs" / "site", PAGES / "site")
    shutil.copytree(ROOT / "docs" / "images", PAGES / "images")
    (BUILD / "ansible.inv").write_bytes(build_intersphinx_inventory())


def build_menu() -> str:
    """Return the hidden toctrees that form the site's menu, one for each section of ``extra-docs.yml``."""
    menu = ""
    for section in yaml.safe_load((ROOT / "docs/docsite/extra-docs.yml").read_text())["sections"]:
        entries = [f"collection/docsite/{page}" for page in section["toctree"]]
        if section["title"] == "Reference":
            entries.append("Modules and roles <collection/index>")
        menu += f"\n.. toctree::\n   :caption: {section['title']}\n   :hidden:\n\n"
        menu += "".join(f"   {entry}\n" for entry in entries)
    return menu


def build_intersphinx_inventory() -> bytes:
    """Return an intersphinx inventory with only the needed link targets in Ansible's documentation."""
    header = (
        "# Sphinx inventory version 2\n# Project: Ansible\n# Version: \n# The remainder of this file is"
        " compressed using zlib.\n"
    )
    lines = "".join(
        f"{label} std:label -1 {page}#{label.replace('_', '-')} {label.replace('_', ' ')}\n"
        for label, page in ANSIBLE_DOC_PAGES.items()
    )
    return header.encode() + zlib.compress(lines.encode())


if __name__ == "__main__":
    try:
        main()
    except ToolError as problem:
        sys.exit(f"docs: {problem}")
