# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packs the agent's source files into variables for a pod template. Reads only this collection's code."""

from __future__ import annotations

import ast
import base64
import functools
import hashlib
import pkgutil
import tokenize
import zlib
from collections.abc import Iterable, Iterator

_ROOT = __name__.rsplit(".", 2)[0]
_INSTALLER, _MAIN = "agent.install", "agent.main"

# Linux limits one variable to 128 KiB, so each of these has an equal part of the code.
CODE_VARIABLES = ("AGENT_CODE", "AGENT_CODE_2")
# Runs the installer, which is the first of the packed files.
UNPACK_PROGRAM = (
    f"import binascii, os, zlib; code = ''.join(map(os.environ.get, {CODE_VARIABLES}));"
    " packed = zlib.decompress(binascii.a2b_base64(code)).decode().split(chr(0));"
    " exec(packed[1]); install(dict(zip(packed[2::2], packed[3::2])))"
)


def compute_digest(duties: Iterable[str]) -> str:
    """Return what identifies the code for these duties. Unlike ``pack``, it ignores zlib."""
    return hashlib.sha256(_join(_read_sources(duties))).hexdigest()[:16]


def pack(duties: Iterable[str]) -> dict[str, str]:
    """Return the variables with the code that these duties need. It is in Base64, which nothing expands."""
    stripped = {module: remove_prose(text) for module, text in _read_sources(duties).items()}
    code = base64.b64encode(zlib.compress(_join(stripped), 9)).decode()
    length = len(code) // len(CODE_VARIABLES) + 1
    return {name: code[index * length :][:length] for index, name in enumerate(CODE_VARIABLES)}


@functools.cache
def remove_prose(source: str) -> str:
    """Return a file without comments and docstrings. Every line keeps its number, for tracebacks."""
    lines = source.split("\n")
    for token in tokenize.generate_tokens(iter([f"{line}\n" for line in lines]).__next__):
        if token.type == tokenize.COMMENT:
            row, column = token.start
            lines[row - 1] = lines[row - 1][:column].rstrip()
    for node in _walk_statements(ast.parse(source)):
        if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef) and ast.get_docstring(node):
            text = node.body[0]
            first, last = text.lineno - 1, (text.end_lineno or text.lineno) - 1
            before = lines[first].encode()[: text.col_offset]  # these columns count bytes
            after = lines[last].encode()[text.end_col_offset :]
            lines[first : last + 1] = [(before + b'""' + after).decode(), *[""] * (last - first)]
    return "\n".join(lines)


def _join(sources: dict[str, str]) -> bytes:
    return "\0".join(part for item in sources.items() for part in item).encode()


def _read_sources(duties: Iterable[str]) -> dict[str, str]:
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


@functools.cache
def _list_imports(module: str) -> tuple[str, ...]:
    """Return the collection's modules that a module imports."""
    imported = []
    for node in _walk_statements(ast.parse(_read_source(module))):
        if isinstance(node, ast.ImportFrom) and node.level:
            origin = ".".join(filter(None, [*module.split(".")[: -node.level], node.module]))
            try:
                _read_source(origin)
                imported.append(origin)
            except OSError:  # it is a package
                imported += (f"{origin}.{each.name}" for each in node.names)
    return tuple(imported)


def _walk_statements(node: ast.AST) -> Iterator[ast.AST]:
    """Yield what ``ast.walk`` does, but skip the expressions, which take most of its time."""
    yield node
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.expr):
            yield from _walk_statements(child)
