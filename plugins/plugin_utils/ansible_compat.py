# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hides the differences between the supported versions of ansible-core.

Version 2.19 replaced the template engine. This file must also load on versions that are too old.
"""

from __future__ import annotations

import inspect
import json
import sys
import typing as t
from collections.abc import Callable, Mapping

from ansible.errors import AnsibleLookupError
from ansible.release import __version__ as ansible_version

VERSION = tuple(int(part) for part in ansible_version.split(".")[:2])
# A newer ansible-core may work differently inside, so the collection then leaves its internals alone.
NEWEST_TESTED_ANSIBLE = (2, 22)
IS_ANSIBLE_TESTED = VERSION <= NEWEST_TESTED_ANSIBLE
OMIT_PREFIX = "__omit_place_holder__"


def require_supported_versions() -> None:
    """Raise an error that Ansible prints as one line if ansible-core or its Python is too old."""
    python = sys.version_info[:2]
    if VERSION < (2, 16) or python < (3, 11):
        raise AnsibleLookupError(  # Ansible would wrap any other error of a lookup in more text
            "robustmq.placement_center needs ansible-core 2.16 or newer on Python 3.11 or newer,"
            f" but this is ansible-core {ansible_version} on Python {python[0]}.{python[1]}."
        )


def is_omit_placeholder(value: object) -> bool:
    """Return whether the value stands for ``omit``. Before ansible-core 2.19, that is a string."""
    return value.startswith(OMIT_PREFIX) if isinstance(value, str) else type(value).__name__ == "_OmitType"


def remove_omitted(value: t.Any) -> t.Any:
    """Return a rendered value without the dictionary entries that are ``omit``."""
    if not isinstance(value, Mapping):
        return value
    return {key: remove_omitted(item) for key, item in value.items() if not is_omit_placeholder(item)}


def is_encrypted(value: object) -> bool:
    """Return whether the value is an inline vault value. Reading its text needs the vault password."""
    return type(value).__name__ in ("AnsibleVaultEncryptedUnicode", "EncryptedString")


def replace_encrypted(value: t.Any, replace: Callable[[t.Any], str]) -> t.Any:
    """Return the value with each inline vault value, at any depth, replaced by ``replace(vault value)``."""
    if isinstance(value, Mapping):
        return {key: replace_encrypted(item, replace) for key, item in value.items()}
    if isinstance(value, list):
        return [replace_encrypted(item, replace) for item in value]
    return replace(value) if is_encrypted(value) else value


def decrypt(value: t.Any) -> t.Any:
    """Return a rendered value with its inline vault values decrypted. From 2.19 on, rendering does that."""
    return replace_encrypted(value, str) if VERSION < (2, 19) else value


def convert_to_json_types(options: dict[str, t.Any]) -> dict[str, t.Any]:
    """Return module options with inline vault values and dates converted, as for a packaged module.

    Before 2.19, Ansible cannot pass such values to a module that reads its options from a file.
    """
    if VERSION >= (2, 19):
        return options
    from ansible.module_utils.common.json import AnsibleJSONEncoder  # deprecated from 2.19 on

    return dict(json.loads(json.dumps(options, cls=AnsibleJSONEncoder, vault_to_text=True)))


def load_templates(loader: t.Any, path: str) -> t.Any:
    """Parse a YAML file of the collection, so that Ansible renders its strings as templates.

    The result is cached and shared, so the caller must not change it.
    """
    needs_trust = "trusted_as_template" in inspect.signature(loader.load_from_file).parameters
    trust = {"trusted_as_template": True} if needs_trust else {}
    return loader.load_from_file(path, cache="all", unsafe=True, **trust)
