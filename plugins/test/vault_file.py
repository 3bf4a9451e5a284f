# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""The test that recognises a file that ansible-vault has encrypted."""

from __future__ import annotations

DOCUMENTATION = r"""
name: vault_file
short_description: Test whether a path names a file that ansible-vault has encrypted
version_added: "0.3.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Unlike C(ansible.builtin.vaulted_file), this test exists on ansible-core 2.16, and is false for a file
    that is missing or unreadable.
options:
  _input:
    description: The path.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show whether the kubeconfig is encrypted
  ansible.builtin.debug:
    msg: "{{ '/etc/kubeconfig' is robustmq.placement_center.vault_file }}"
"""

RETURN = r"""
_value:
  description: Whether the file is encrypted.
  type: bool
"""

import os
import typing as t
from collections.abc import Callable

from ansible.parsing.vault import is_encrypted_file

HEADER_BYTES = 64


def is_vault_file(path: str) -> bool:
    """Return whether the path names a regular file that starts with the header of ansible-vault."""
    if not (os.path.isfile(path) and os.access(path, os.R_OK)):
        return False
    with open(path, "rb") as file:
        return bool(is_encrypted_file(file, count=HEADER_BYTES))


class TestModule:
    """Registers the ``vault_file`` test with Ansible."""

    def tests(self) -> dict[str, Callable[..., t.Any]]:
        """Return a mapping from the test name ``vault_file`` to its function."""
        return {"vault_file": is_vault_file}
