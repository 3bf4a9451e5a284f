# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""List the public names of the collection.

``python -m tools.release.interface COMMIT`` saves the public names of a release.

The files are parsed and never imported, so the same code reads an old commit and the working tree.
"""

import argparse
import ast
import json
import pathlib
import re
import subprocess
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import yaml

from tools.environment import COLLECTION, ROOT

RELEASES = ROOT / "tests/compatibility/releases"
PLUGIN_FOLDERS = ("modules", "filter", "lookup", "test", "callback")
VARIABLE = re.compile(r"(?<![\w.])pc_\w+")  # after a dot it is a module
SHARED_PREFIX = "pc_shared_"  # the playbooks' own intermediate variables
KEY_PREFIX = "placement-center.robustmq.io/"
# The three ways in which the source spells a label, an annotation or a finalizer.
KEY = re.compile(rf"(?:{re.escape(KEY_PREFIX)}|\{{(?:\w+\.)?(?:KEY_)?PREFIX\}}/?)([a-z][a-z-]*)")
KEY_LIST = re.compile(r"PREFIX \+ \w+ for \w+ in \(([^)]*)\)")
REASON_TABLES = ("reasons.py", "reason_hints.py", "_hints.py")  # they list the codes but never report them

# Section -> public name -> its constraints (``type``, ``choices``, ``required``), where the name has any.
Names = dict[str, dict[str, Any]]
Interface = dict[str, Names]


def read_interface(root: pathlib.Path) -> Interface:
    """Return the public names of the collection in a folder."""
    plugins = dict(read_plugins(root))
    roles = {path.name: path for path in (root / "roles").iterdir() if (path / "tasks").is_dir()}
    role_tasks = {name: _read_text(path, "tasks/*.yml") for name, path in roles.items()}
    playbooks = _read_text(root, "playbooks/**/*.yml")
    sections = {
        "playbooks": [path.stem for path in root.glob("playbooks/*.yml")],
        "variables": [name for name in VARIABLE.findall(playbooks) if not name.startswith(SHARED_PREFIX)],
        "variables passed to roles": list(_list_variable_uses(root)),
        "roles": list(roles),
        "role results": [
            f"{role}: {name}"
            for role, path in roles.items()
            for name in _list_results(path)
            if name in re.findall(r"\w+", (path / "README.md").read_text())
        ],
        "artifacts": re.findall(r"\b(placement_center_\w+):", "\n".join([playbooks, *role_tasks.values()])),
        "plugins": list(plugins),
        "action groups": [
            f"{group}: {member}"
            for group, members in _load_yaml((root / "meta/runtime.yml").read_text())["action_groups"].items()
            for member in members
            if isinstance(member, str)
        ],
        "return keys": [
            name
            for plugin, (_options, keys) in plugins.items()
            for name in _list_return_keys(f"{plugin}: ", keys)
        ],
        "reason codes": _list_reason_codes(root),
        "labels and annotations": list(list_metadata_keys(root)),
        "metrics": _list_metrics(root),
        "alerts": _list_alerts(root),
        "rights": list(_list_permissions(root)),
    }
    interface: Interface = {section: {name: {} for name in names} for section, names in sections.items()}
    interface["plugin options"] = {}
    for plugin, (options, _keys) in plugins.items():
        interface["plugin options"].update(_list_options(f"{plugin}: ", options))
    interface["role options"] = {}
    for role, path in roles.items():
        specification = _load_yaml((path / "meta/argument_specs.yml").read_text())["argument_specs"]["main"]
        interface["role options"].update(_list_options(f"{role}: ", specification.get("options") or {}))
    return interface


def _load_yaml(text: str) -> Any:
    return yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def _read_text(folder: pathlib.Path, pattern: str) -> str:
    """Return the YAML files that match as one text, without comment lines."""
    text = "\n".join(path.read_text() for path in sorted(folder.glob(pattern)))
    return re.sub(r"(?m)^\s*#.*$", "", text)


def _list_variable_uses(root: pathlib.Path) -> Iterator[str]:
    """Yield ``VARIABLE: ROLE_OPTION`` for each role option that the playbooks compute from a variable."""
    expressions = _load_yaml((root / "playbooks/vars/names.yml").read_text())

    def list_inputs(name: str) -> Iterator[str]:
        for used in VARIABLE.findall(str(expressions[name])):
            yield from list_inputs(used) if used.startswith(SHARED_PREFIX) else [used]

    for option in expressions:
        if not option.startswith(SHARED_PREFIX):
            yield from (f"{variable}: {option}" for variable in list_inputs(option))


def _list_results(role: pathlib.Path) -> Iterator[str]:
    """Yield the variables that a role's tasks register or set as facts."""
    tasks = [task for path in role.glob("tasks/*.yml") for task in _load_yaml(path.read_text())]
    while tasks:
        task = tasks.pop()
        tasks += [inner for part in ("block", "rescue", "always") for inner in task.get(part, ())]
        yield from task.get("ansible.builtin.set_fact", ())
        if "register" in task:
            yield task["register"]


def read_constants(path: pathlib.Path) -> dict[str, str]:
    """Return the string constants of a Python file and of its classes, by name."""
    top = ast.parse(path.read_text()).body
    nodes = [*top, *(inner for node in top if isinstance(node, ast.ClassDef) for inner in node.body)]
    return {
        ast.unparse(node.targets[0]): node.value.value
        for node in nodes
        if isinstance(node, ast.Assign)
        and isinstance(node.value, ast.Constant)
        and isinstance(node.value.value, str)
    }


def read_plugins(root: pathlib.Path) -> Iterator[tuple[str, tuple[dict[str, Any], dict[str, Any]]]]:
    """Yield each plugin with its documented options and return keys."""
    fragments = {
        f"{COLLECTION}.{path.stem}.{name.lower()}".removesuffix(".documentation"): _load_yaml(text)
        for path in root.glob("plugins/doc_fragments/*.py")
        for name, text in read_constants(path).items()
    }
    for folder in PLUGIN_FOLDERS:
        for path in sorted(root.glob(f"plugins/{folder}/[!_]*.py")):
            constants = read_constants(path)
            documentation = _load_yaml(constants["DOCUMENTATION"])
            parts = [
                fragments.get(name, {}) for name in documentation.get("extends_documentation_fragment", ())
            ]
            options = merge_options(documentation, parts)
            yield f"{folder}/{path.stem}", (options, _load_yaml(constants.get("RETURN", "")) or {})


def merge_options(documentation: Mapping[str, Any], fragments: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Return a plugin's documented options, merged with those of its doc fragments as Ansible does.

    For each key of an option, the plugin's own value wins, and then the value of the fragment listed first.
    """
    options: dict[str, Any] = {}
    for part in (documentation, *fragments):
        for name, option in (part.get("options") or {}).items():
            options[name] = {**option, **options.get(name, {})}
    return options


def _list_options(prefix: str, options: Mapping[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield options, their aliases and their suboptions, each with its constraints."""
    for name, option in options.items():
        constraints: dict[str, Any] = {"type": option.get("type", "str")}
        if option.get("choices"):
            constraints["choices"] = sorted(option["choices"], key=str)
        for alias in option.get("aliases", ()):
            yield prefix + alias, constraints
        yield prefix + name, {**constraints, "required": True} if option.get("required") else constraints
        yield from _list_options(f"{prefix}{name}.", option.get("suboptions") or option.get("options") or {})


def _list_return_keys(prefix: str, keys: Mapping[str, Any]) -> Iterator[str]:
    for name, key in keys.items():
        yield prefix + name
        yield from _list_return_keys(f"{prefix}{name}.", key.get("contains") or {})


def _list_reason_codes(root: pathlib.Path) -> list[str]:
    """Return the codes that are documented, and that the source also contains outside its table of hints."""
    page = (root / "docs/docsite/rst/reason_codes.rst").read_text()
    source = "\n".join(p.read_text() for p in root.glob("plugins/**/*.py") if p.name not in REASON_TABLES)
    literals = set(re.findall(r'"([a-z0-9_]+)"', source))
    return [code for code in re.findall(r"(?m)^``([a-z0-9_]+)``$", page) if code in literals]


def _list_metrics(root: pathlib.Path) -> list[str]:
    """Return the names of the metrics of ``status``; empty for a release without metrics."""
    path = root / "plugins/module_utils/status/metrics.py"
    if not path.exists():
        return []
    (descriptions,) = (
        node.value
        for node in ast.parse(path.read_text()).body
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "DESCRIPTIONS"
    )
    prefix = read_constants(path)["PREFIX"]
    return [prefix + name for name in ast.literal_eval(descriptions)]


def _list_alerts(root: pathlib.Path) -> list[str]:
    """Return the names of the Prometheus alerts; empty for a release without alerts."""
    path = root / "plugins/module_utils/monitoring/rules.py"
    if not path.exists():
        return []
    prefix = read_constants(path)["ALERT_PREFIX"]
    return [prefix + name for name in re.findall(r'\bAlert\(\s*"(\w+)"', path.read_text())]


def list_metadata_keys(root: pathlib.Path) -> Iterator[str]:
    """Yield the labels, annotations and finalizers that have the collection's prefix."""
    for path in root.glob("plugins/module_utils/**/*.py"):
        text = path.read_text()
        listed = [word for words in KEY_LIST.findall(text) for word in re.findall(r"[a-z-]+", words)]
        yield from (KEY_PREFIX + word for word in (*KEY.findall(text), *listed))


def _list_permissions(root: pathlib.Path) -> Iterator[str]:
    """Yield each verb on each resource of the documented Roles, as ``FILE: SCOPE VERB RESOURCE``."""
    for path in root.glob("docs/permissions/*.yml"):
        document = _load_yaml(path.read_text())
        for role in document.get("items", [document]):
            scope = role["metadata"].get("namespace", "namespace") if role["kind"] == "Role" else "cluster"
            for rule in role.get("rules", ()):
                names = [f"[{name}]" for name in rule.get("resourceNames", ())] or [""]
                yield from (
                    f"{path.stem}: {scope} {verb} {resource}{'.' + group if group else ''}{name}"
                    for group in rule["apiGroups"]
                    for resource in rule["resources"]
                    for verb in rule["verbs"]
                    for name in names
                )


def format_interface(interface: Interface) -> str:
    """Return JSON with one name on each line, so that two releases can be compared with diff."""
    sections = []
    for section, names in sorted(interface.items()):
        if not names:
            continue
        lines = ",\n".join(f"  {json.dumps(name)}: {json.dumps(names[name])}" for name in sorted(names))
        sections.append(f" {json.dumps(section)}: {{\n{lines}\n }}")
    return "{\n" + ",\n".join(sections) + "\n}\n"


def main() -> None:
    """Save the public names of a commit in that release's folder."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit", help="the released commit or tag; also the name of its folder")
    commit = parser.parse_args().commit
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, stdout=subprocess.PIPE, check=False)
    if archive.returncode:
        parser.error(f"cannot read commit {commit} from this repository")
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
        interface = read_interface(pathlib.Path(folder))
    target = RELEASES / commit / "interface.json"
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_text(format_interface(interface))
    print(f"{target.relative_to(ROOT)}: {sum(map(len, interface.values()))} names")


if __name__ == "__main__":
    main()
