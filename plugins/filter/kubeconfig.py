# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""The filter that resolves a kubeconfig path from the user's working directory."""

from __future__ import annotations

DOCUMENTATION = r"""
name: kubeconfig
short_description: Resolve a kubeconfig path from the working directory
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Modules run in the playbook's directory, which is inside the collection. Without this filter, a relative
    path would be resolved from there.
  - Each path in a colon-separated list is resolved. The text of a kubeconfig is parsed as kubectl parses it,
    and a dictionary is returned unchanged.
options:
  _input:
    description: The kubeconfig that the user set, or an empty string.
    type: raw
    required: true
  environment:
    description: The kubeconfig path from the environment. It is used only if the input is empty and the path
      is relative. The modules read absolute paths from the environment themselves.
    type: str
    required: true
  here:
    description: The user's working directory.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the resolved path
  ansible.builtin.debug:
    msg: "{{ './kc' | robustmq.placement_center.kubeconfig('', '/home/me') }}"
"""

RETURN = r"""
_value:
  description: The kubeconfig. Empty if the modules can find it themselves.
  type: raw
"""

import contextlib
import os
import typing as t
from collections.abc import Callable

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import kubeconfig


def resolve_kubeconfig(given: t.Any, environment: str, here: str) -> t.Any:
    """Return the value for the modules' ``kubeconfig`` option, with relative paths made absolute.

    The result is empty if the modules can find the file themselves.

    :param given: the kubeconfig that the user set, or an empty string.
    :param environment: the kubeconfig path from the environment, used if ``given`` is empty.
    :param here: the user's working directory.
    """
    if given and not isinstance(given, str):
        return given
    if given and ("\n" in given.strip() or "\r" in given.strip() or given.lstrip("\ufeff ").startswith("{")):
        # The unvault lookup keeps bytes that are not UTF-8 as surrogates.
        with contextlib.suppress(Unreachable):
            return kubeconfig.parse_kubeconfig(given.encode(errors="surrogateescape"), "(given inline)")
        return given  # the first module reports the error
    if given:
        return _resolve_paths(here, given)
    found = _resolve_paths(here, environment)
    return found if environment and found != _resolve_paths("", environment) else ""


def _resolve_paths(folder: str, paths: str) -> str:
    """Resolve each relative path in a colon-separated list against ``folder``, and return the new list."""
    resolved = (
        os.path.normpath(os.path.join(folder, path)) for path in kubeconfig.split_paths(paths.strip())
    )
    return os.pathsep.join(resolved)


class FilterModule:
    """Registers the ``kubeconfig`` filter with Ansible."""

    def filters(self) -> dict[str, Callable[..., t.Any]]:
        """Return a mapping from the filter name ``kubeconfig`` to its function."""
        return {"kubeconfig": resolve_kubeconfig}
