# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packs the agent's source files into one string for a pod template. Reads only this collection's code."""

from __future__ import annotations

import ast
import base64
import functools
import hashlib
import pkgutil
import re
import tokenize
import typing as t
import zlib

_ROOT = __name__.rsplit(".", 2)[0]
_INSTALLER, _MAIN = "agent.install", "agent.main"
_RELATIVE_IMPORT = re.compile(r"^ *from (\.+)([\w.]*) import (\([^)]*\)|.*)", re.MULTILINE)

CODE_VARIABLE = "AGENT_CODE"
# Runs the installer, which is the first of the packed files.
UNPACK_PROGRAM = (
    "import binascii, os, zlib;"
    f" packed = zlib.decompress(binascii.a2b_base64(os.environ['{CODE_VARIABLE}'])).decode().split(chr(0));"
    " exec(packed[1]); install(dict(zip(packed[2::2], packed[3::2])))"
)


def compute_digest(duties: t.Iterable[str]) -> str:
    """Return what identifies the code for these duties. Unlike ``pack``, it is fast and ignores zlib."""
    return hashlib.sha256(_join(_read_sources(frozenset(duties)))).hexdigest()[:16]


@functools.cache
def pack(duties: frozenset[str]) -> str:
    """Return the code that the agent needs for these duties, as Base64, which nothing expands."""
    sources = _read_sources(duties)
    trees = {module: ast.parse(text) for module, text in sources.items()}
    used = _find_used_names(trees, {"install", *(name.title().replace("-", "") for name in duties)})
    stripped = {module: _strip(sources[module], trees[module], used) for module in sources}
    return base64.b64encode(zlib.compress(_join(stripped), 9)).decode()


def _join(sources: dict[str, str]) -> bytes:
    return "\0".join(part for item in sources.items() for part in item).encode()


def _read_sources(duties: frozenset[str]) -> dict[str, str]:
    """Return the installer, the entry, the duties and all files that they import, by module name."""
    sources: dict[str, str] = {}
    modules = [_INSTALLER, _MAIN, *(f"agent.duties.{name.replace('-', '_')}" for name in sorted(duties))]
    for module in modules:
        if module not in sources:
            sources[module] = _read_source(module)
            modules += _list_imports(module)
    return sources


@functools.cache
def _read_source(module: str) -> str:
    """Return a file's text, also from Ansible's archive of a module. Raise OSError if there is no file."""
    package, _dot, rest = module.partition(".")
    data = pkgutil.get_data(f"{_ROOT}.{package}", f"{rest.replace('.', '/')}.py")
    if data is None:  # Ansible's loader reports a missing file in this way
        raise FileNotFoundError(module)
    return data.decode().replace("\r\n", "\n")


def _list_imports(module: str) -> t.Iterator[str]:
    for dots, path, names in _RELATIVE_IMPORT.findall(_read_source(module)):
        origin = ".".join(filter(None, [*module.split(".")[: -len(dots)], path]))
        try:
            _read_source(origin)
            yield origin
        except OSError:  # it is a package
            yield from (f"{origin}.{name}" for name in re.findall(r"(?:^\(?|,)\s*(\w+)", names))


def _list_defined_names(statement: ast.stmt) -> set[str]:
    """Return the names that a top-level statement defines; empty if it runs for its effect."""
    if isinstance(statement, ast.FunctionDef | ast.ClassDef):
        return {statement.name}
    if isinstance(statement, ast.Assign | ast.AnnAssign):
        targets = statement.targets if isinstance(statement, ast.Assign) else [statement.target]
        names = (node for target in targets for node in ast.walk(target) if isinstance(node, ast.Name))
        return {name.id for name in names if isinstance(name.ctx, ast.Store)}
    return set()


def _is_needed(statement: ast.stmt, used: set[str]) -> bool:
    defined = _list_defined_names(statement)
    return not defined or not defined.isdisjoint(used)


def _find_used_names(trees: dict[str, ast.Module], entries: set[str]) -> set[str]:
    """Return the names that the entries can reach. Equal names in different files count as one."""
    used = {"annotations", *entries}
    waiting = [statement for tree in trees.values() for statement in tree.body]
    imported = {each.asname or each.name for statement in waiting for each in _get_imports(statement)}
    while needed := [statement for statement in waiting if _is_needed(statement, used)]:
        waiting = [statement for statement in waiting if statement not in needed]
        for statement in needed:
            for node in ast.walk(statement):
                if isinstance(node, ast.Name):
                    used.add(node.id)
                elif isinstance(node, ast.Attribute) and getattr(node.value, "id", "") in imported:
                    used.add(node.attr)
                elif isinstance(node, ast.alias) and (node.asname or node not in _get_imports(statement)):
                    used.add(node.name)  # ``_strip`` keeps such an import
    return used


def _get_imports(statement: ast.stmt) -> list[ast.alias]:
    return statement.names if isinstance(statement, ast.Import | ast.ImportFrom) else []


def _strip(source: str, tree: ast.Module, used: set[str]) -> str:
    """Return a file without comments, docstrings, parameter types and unused definitions.

    Every line keeps its number.
    """
    lines = source.split("\n")
    for token in tokenize.generate_tokens((f"{line}\n" for line in source.split("\n")).__next__):
        if token.type == tokenize.COMMENT:
            lines[token.start[0] - 1] = lines[token.start[0] - 1][: token.start[1]].rstrip()
    _remove_parameter_types(lines, tree)

    def replace(node: ast.stmt, text: str) -> None:
        first = min(each.lineno for each in (node, *getattr(node, "decorator_list", ())))
        lines[first - 1 : node.end_lineno] = [text] + [""] * ((node.end_lineno or first) - first)

    for node in ast.walk(tree):
        if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef) and ast.get_docstring(node):
            replace(node.body[0], "" if node.body[1:] else f"{' ' * node.body[0].col_offset}pass")
    for statement in tree.body:
        if imports := _get_imports(statement):
            imports[:] = [each for each in imports if each.asname or each.name.partition(".")[0] in used]
            replace(statement, ast.unparse(statement) if imports else "")
        elif not _is_needed(statement, used):
            replace(statement, "")
    return "\n".join(lines)


def _remove_parameter_types(lines: list[str], tree: ast.Module) -> None:
    """Remove each annotation of a parameter that fits on one line. Columns count bytes."""
    parameters = [node for node in ast.walk(tree) if isinstance(node, ast.arg)]
    for each in sorted(parameters, key=lambda each: each.col_offset, reverse=True):
        if each.lineno == each.end_lineno:
            line = lines[each.lineno - 1].encode()
            line = line[: each.col_offset] + each.arg.encode() + line[each.end_col_offset :]
            lines[each.lineno - 1] = line.decode()
