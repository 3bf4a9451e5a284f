# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Generate ``base/options.py``, which has a typed field for each option of the modules."""

from __future__ import annotations

import importlib
import json
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from statistics import mode

from tools.environment import COLLECTION, ROOT
from tools.options.role_options import read_module_options
from tools.options.table import Entry
from tools.support.license_header import LICENSE_HEADER

FILE = ROOT / "plugins/module_utils/base/options.py"
MODULES_WITHOUT_CONTEXT = ("pc_summary", "pc_variables")
TYPES = {"path": "str", "dict": "Object", "raw": "t.Any"}
NESTED_CLASSES = {"statefulset": "StatefulSetOptions", "storage": "StorageOptions"}
# For a module without one of these options, the usual default would turn a feature on.
VALUE_IF_ABSENT = {"action": None, "in_place": None, "labels": None, "receipt_dest": ""}
START = '''"""Generated from the modules' argument specs by ``make reference``. Do not edit."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from .aliases import Object

# fmt: off
'''
CLASS = '''@dataclass(frozen=True, kw_only=True, repr=False, eq=False)  # a repr would show credentials
class ModuleOptions:
    """A module's validated options. One that the module lacks has the other modules' default, or is off."""

    @classmethod
    def from_params(cls, params: Mapping[str, t.Any]) -> ModuleOptions:
        """Return the options in Ansible's parameters, which also contain the aliases that the user gave."""
        return cls(**{name: params[name] for name in params.keys() & cls.__dataclass_fields__})

    def select(self, names: Iterable[str]) -> dict[str, t.Any]:
        """Return some of the options by name."""
        return {name: getattr(self, name) for name in names}

    @property
    def members(self) -> StatefulSetOptions:
        """The option ``statefulset``, for code that runs only if it is set."""
        return t.cast(StatefulSetOptions, self.statefulset)

'''


def render_typed_options() -> dict[Path, str]:
    """Map the path of the generated file to its expected content."""
    specs = _collect_specs()
    blocks = [
        f'class {class_name}(t.TypedDict):\n    """The option ``{name}`` of ``pc_apply``."""\n\n'
        + "".join(f"    {key}: {_format_type([spec])}\n" for key, spec in specs[name][0]["options"].items())
        for name, class_name in NESTED_CLASSES.items()
    ]
    blocks.append(CLASS + "".join(_format_field(name, specs[name]) for name in sorted(specs)))
    return {FILE: LICENSE_HEADER + "\n\n".join([START, *blocks])}


def _collect_specs() -> Mapping[str, Sequence[Entry]]:
    """Return each option's spec in all modules that have the option."""
    connection = importlib.import_module(
        f"ansible_collections.{COLLECTION}.plugins.module_utils.engine.connection"
    ).AUTH_SPEC
    specs = defaultdict(list)
    for module in sorted(path.stem for path in (ROOT / "plugins/modules").glob("pc_*.py")):
        if module not in MODULES_WITHOUT_CONTEXT:
            for name, spec in (connection | read_module_options(module)).items():
                specs[name].append(spec)
    return specs


def _format_field(name: str, specs: Sequence[Entry]) -> str:
    if name in NESTED_CLASSES:
        return f"    {name}: {NESTED_CLASSES[name]} | None = None\n"
    if name in VALUE_IF_ABSENT:
        optional = _format_type([{**specs[0], "default": None}])
        return f"    {name}: {optional} = {_format_default(VALUE_IF_ABSENT[name])}\n"
    default = mode(_format_default(spec.get("default")) for spec in specs if not spec.get("required"))
    return f"    {name}: {_format_type(specs)} = {default}\n"


def _format_default(value: object) -> str:
    if isinstance(value, dict):
        return "field(default_factory=dict)"
    if isinstance(value, list):
        return repr(tuple(value))
    return json.dumps(value) if isinstance(value, str) else repr(value)


def _format_type(specs: Sequence[Entry]) -> str:
    names = sorted({_get_type_name(spec.get("type", "str"), spec.get("elements", "raw")) for spec in specs})
    if "t.Any" in names:
        return "t.Any"
    is_optional = any(spec.get("default") is None and not spec.get("required") for spec in specs)
    return " | ".join([*names, "None"] if is_optional else names)


def _get_type_name(ansible_type: str, elements: str) -> str:
    if ansible_type == "list":
        return f"Sequence[{TYPES.get(elements, elements)}]"
    return TYPES.get(ansible_type, ansible_type)
