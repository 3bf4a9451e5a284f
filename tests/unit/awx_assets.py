# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files in ``docs/awx``, and their import into a fake AWX with AWX's own client."""

from __future__ import annotations

import io
import pathlib
import re
import shlex
import textwrap
import typing as t

import setuptools  # noqa: F401 # pylint: disable=unused-import
import yaml
from awxkit import yaml_file  # it imports distutils, which setuptools provides
from awxkit.api.pages.api import ApiV2

from .awx import BASE, ENDPOINTS, FakeAwx, Object

ROOT = pathlib.Path(__file__).parents[2]
ASSETS = (ROOT / "docs/awx/assets.yml").read_text(encoding="utf-8")
SCHEDULES = (ROOT / "docs/awx/schedules.yml").read_text(encoding="utf-8")
GUIDE = (ROOT / "docs/docsite/rst/automation.rst").read_text(encoding="utf-8")
PLAYBOOKS = {f"playbooks/{p.name}": p.stem for p in (ROOT / "playbooks").glob("*.yml")}


def parse_assets(text: str) -> Object:
    """Parse a file of assets with the client's YAML loader."""
    stream = io.StringIO(text)
    stream.name = "stdin"  # type: ignore[misc]
    return t.cast(Object, yaml.load(stream, Loader=yaml_file.Loader))


def parse_create_options(kind: str = "credentials") -> dict[str, str]:
    """Return the options of the guide's first command that creates an object of this kind."""
    command, *_others = re.findall(rf"awx_cli.py {kind} create((?:.*\\\n)*.*)", GUIDE)
    words = shlex.split(command.replace("\\\n", " ").replace("\n", " "))
    return dict(zip((word.removeprefix("--") for word in words[::2]), words[1::2], strict=True))


def read_device_users_example() -> str:
    """Return the guide's YAML that declares device users."""
    (example,) = re.findall(r"(?m)^    pc_broker_users:\n(?: +.*\n)+", GUIDE)
    return textwrap.dedent(example)


def add_host_variables(variables: str) -> str:
    """Return ``assets.yml`` with this YAML added to the variables of the host localhost."""
    line = "    pc_name: placement-center\n"
    return ASSETS.replace(line, line + textwrap.indent(variables, "    "))


DATA = parse_assets(ASSETS)
JOBS: list[Object] = DATA["job_templates"]
BEARER = {"name": "OpenShift or Kubernetes API Bearer Token", "kind": "kubernetes", "managed": True}
CREDENTIAL = "placement-center cluster"
FILLED = {"host": "h", "bearer_token": "$encrypted$"}


def create_awx(has_credential: bool = True) -> FakeAwx:
    """Return an AWX before the import, optionally with the credential that the guide creates first."""
    objects: list[tuple[str, Object]] = [("organizations", {"name": "Default"}), ("credential_types", BEARER)]
    if has_credential:
        objects += [build_credential()]
    return FakeAwx(PLAYBOOKS, *objects)


def build_credential() -> tuple[str, Object]:
    return "credentials", {
        "name": parse_create_options()["name"],
        "organization": 1,
        "credential_type": 2,
        "inputs": FILLED,
    }


def import_assets(server: FakeAwx, *texts: str) -> bool:
    """Import the files with the client, and return whether the client reported no error."""
    clean = True
    for text in texts or (ASSETS,):
        api = ApiV2(server, endpoint=BASE, json=ENDPOINTS)
        api.import_assets(parse_assets(text))
        clean = clean and not getattr(api, "_has_error", False)
    return clean
