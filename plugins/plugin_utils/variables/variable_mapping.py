# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads ``playbooks/vars/names.yml``, whose templates set the role variables from ``pc_`` variables."""

from __future__ import annotations

import pathlib
import typing as t
from collections.abc import Mapping

from ansible_collections.robustmq.placement_center.plugins.plugin_utils import ansible_compat

ROOT = pathlib.Path(__file__).resolve().parents[3]
MAPPING_FILE = ROOT / "playbooks/vars/names.yml"


def load_variable_mapping(loader: t.Any) -> Mapping[str, t.Any]:
    """Return the templates by variable name, and keep them in the cache of Ansible's loader.

    Ansible parses a play's ``vars_files`` again for every task and host, unless they are in that cache. The
    cache's key is the path by which the running playbook reaches the file, which may contain links.
    """
    path = pathlib.Path(loader.get_basedir(), "vars", MAPPING_FILE.name)
    if not (path.is_file() and path.samefile(MAPPING_FILE)):
        path = MAPPING_FILE
    mapping: Mapping[str, t.Any] = ansible_compat.load_templates(loader, str(path))
    return mapping
