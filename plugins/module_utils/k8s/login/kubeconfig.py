# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses and checks a kubeconfig's context as kubectl does, before the Kubernetes client loads it.

The client alone would take the last file's current context, read a quoted "false" as true, and reject files
that kubectl accepts. Action plugins also read kubeconfigs here, without the time to import the client.

No error message quotes the content of a kubeconfig, because any line may contain a token.
"""

from __future__ import annotations

import base64
import codecs
import contextlib
import difflib
import json
import os
import typing as t
from collections.abc import Mapping, Sequence

from ...base import compat
from ...base.aliases import ReadOnlyDict
from ...base.errors import Refused, Unreachable, end_sentence
from ...base.redact import Redactor

DEFAULT_PATH = "~/.kube/config"
MAX_FILE_BYTES = 16 << 20
MAX_SHOWN_PATH_LENGTH = 200  # a kubeconfig in base64 is longer
CONTENT_PLACEHOLDER = "the content of a kubeconfig"  # is logged instead of the content
OTHER_KUBECONFIG_HINT = "To use a different kubeconfig, pass ``-e pc_kubeconfig=PATH``."
REFETCH_KUBECONFIG_HINT = "Download the kubeconfig from the cluster again."


def build_settings_error(problem: str, hint: str) -> Unreachable:
    """Return the error for connection settings that cannot be used."""
    return Unreachable(end_sentence(f"Cannot connect to Kubernetes: {problem}"), hint)


class Document(t.NamedTuple):
    """One parsed kubeconfig. ``path`` is empty if the user passed the content instead of a file."""

    content: ReadOnlyDict
    path: str = ""

    @property
    def label(self) -> str:
        """The words that identify this kubeconfig in a message."""
        return self.path or "(given inline)"

    @property
    def folder(self) -> str:
        """The directory from which the relative paths in this kubeconfig start."""
        return os.path.dirname(os.path.abspath(self.path)) if self.path else ""

    def list_entries(self, kind: str) -> list[ReadOnlyDict]:
        """Return the named entries of one kind: ``context``, ``cluster`` or ``user``."""
        entries = self.content.get(f"{kind}s") or []
        if not isinstance(entries, list) or not all(isinstance(entry, Mapping) for entry in entries):
            raise build_settings_error(
                f"The {kind}s in kubeconfig {self.label} are not a list of named entries.",
                REFETCH_KUBECONFIG_HINT,
            )
        return entries


class Entry(t.NamedTuple):
    """The fields of one context, cluster or user, and the kubeconfig that defines them."""

    fields: ReadOnlyDict = {}
    document: Document = Document({})

    def get_text(self, key: str) -> str:
        """Return a field as a string, or an empty string if the field is not set."""
        value = self.fields.get(key)
        if isinstance(value, (Mapping, list)):
            raise self.build_type_error(key, "a string")
        return "" if value is None else str(value)

    def get_boolean(self, key: str) -> bool:
        """Return a boolean field, or False if the field is not set. Like kubectl, reject a quoted boolean."""
        value = self.fields.get(key)
        if not self.document.path and str(value).lower() == "true":  # a template may produce this string
            return True
        if value is not None and not isinstance(value, bool):
            raise self.build_type_error(key, "true or false, without quotes")
        return bool(value)

    def get_path(self, key: str) -> str:
        """Return a field that names a file as an absolute path, or an empty string if it is not set."""
        path = self.get_text(key)
        return path and os.path.abspath(os.path.join(self.document.folder, path))

    def get_pem_field(self, key: str) -> dict[str, str]:
        """Return the checked field with a certificate or key, as data or as an absolute path; {} if unset."""
        label = self.document.label
        if value := "".join(self.get_text(f"{key}-data").split()):
            key = f"{key}-data"
            location = f"{key} in kubeconfig {label}"
            try:
                content = base64.b64decode(value, validate=True)
            except ValueError:
                raise build_settings_error(
                    f"{location} is not valid base64.", REFETCH_KUBECONFIG_HINT
                ) from None
        elif value := self.get_path(key):
            location = f"File {value}, the {key} in kubeconfig {label},"
            content = read_file(value, location, REFETCH_KUBECONFIG_HINT)
        else:
            return {}
        if b"-----BEGIN" not in content:
            raise build_settings_error(
                f"{location} is not a certificate or key in PEM format.", REFETCH_KUBECONFIG_HINT
            )
        return {key: value}

    def build_type_error(self, key: str, expected: str) -> Unreachable:
        """Return the error for a field whose value has the wrong type."""
        return build_settings_error(
            f"The value of {key} in kubeconfig {self.document.label} has the wrong type.",
            f"Edit the kubeconfig, and set {key} to {expected}.",
        )


class Context(t.NamedTuple):
    """The cluster and the user of one kubeconfig context.

    ``missing_user`` is a message if the context names a user that is not defined. Like kubectl, the client
    then connects without credentials.
    """

    name: str = ""
    cluster: Entry = Entry()
    user: Entry = Entry()
    paths: str = ""  # all files that were merged, as in KUBECONFIG; empty if the content was given inline
    missing_user: str = ""


def read_file(path: str, description: str, hint: str) -> bytes:
    """Return a file's content.

    :param description: names the file at the start of an error message.
    """
    try:
        with open(path, "rb") as file:
            content = file.read(MAX_FILE_BYTES + 1)
        if len(content) > MAX_FILE_BYTES:
            raise build_settings_error(f"{description} is larger than {MAX_FILE_BYTES >> 20} MiB.", hint)
        return content
    except FileNotFoundError:
        raise build_settings_error(f"{description} does not exist.", hint) from None
    except OSError as exc:
        raise build_settings_error(
            f"{description} cannot be read: {exc.strerror}.", f"Check the file with ``ls -l {path}``. {hint}"
        ) from None


def decode_text(data: bytes, description: str) -> str:
    """Decode UTF-8, or UTF-16 with a byte order mark as Windows PowerShell writes it."""
    is_utf16 = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        return data.decode("utf-16" if is_utf16 else "utf-8-sig")
    except UnicodeDecodeError:
        raise build_settings_error(
            f"{description} is not UTF-8 or UTF-16 text.", f"Save the file as UTF-8. {OTHER_KUBECONFIG_HINT}"
        ) from None


def parse_kubeconfig(data: bytes, label: str) -> ReadOnlyDict:
    """Parse a kubeconfig in JSON or YAML. Like kubectl, read only the first YAML document."""
    text = decode_text(data, f"Kubeconfig {label}")
    content = None
    if text.lstrip().startswith("{"):
        with contextlib.suppress(ValueError, RecursionError):  # it may still be YAML in flow style
            content = json.loads(text)
    if content is None:
        content = _parse_first_yaml_document(text, label)
    if not isinstance(content, Mapping):
        raise build_settings_error(f"File {label} is not a valid kubeconfig.", OTHER_KUBECONFIG_HINT)
    return content


def _parse_first_yaml_document(text: str, label: str) -> object:
    try:
        import yaml  # imported late, so that a missing library is reported like any other error
    except ImportError as exc:
        raise compat.build_missing_library_error(f"Cannot read kubeconfig {label}", exc) from exc

    try:
        loader: t.Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)(text)
        # kubectl keeps a date as a string. It may be the name of a context.
        loader.yaml_constructors = {
            **loader.yaml_constructors,
            "tag:yaml.org,2002:timestamp": yaml.SafeLoader.construct_yaml_str,
        }
        content = loader.get_data()
    except (yaml.YAMLError, ValueError, RecursionError) as exc:
        mark = getattr(exc, "problem_mark", None)
        raise build_settings_error(
            f"Kubeconfig {label} is not valid YAML{f' (line {mark.line + 1})' if mark else ''}.",
            f"{REFETCH_KUBECONFIG_HINT} {OTHER_KUBECONFIG_HINT}",
        ) from None
    return {} if content is None else content


def split_paths(paths: str) -> list[str]:
    """Return the distinct paths in a list such as ``KUBECONFIG``. An existing file's name is not split."""
    parts = [paths] if os.path.isfile(os.path.expanduser(paths)) else paths.split(os.pathsep)
    return list(dict.fromkeys(os.path.expanduser(part) for part in parts if part))


def is_content(text: str) -> bool:
    """Return whether text that should name kubeconfig files may be a kubeconfig itself, and so is secret."""
    if any(map(os.path.isfile, split_paths(text))):
        return False
    return len(text) > MAX_SHOWN_PATH_LENGTH or "\n" in text or Redactor().redact_text(text) != text


def read_documents(kubeconfig: object, origin: str, missing_ok: bool = False) -> list[Document]:
    """Return the kubeconfigs in a list of paths, or the one that is given as content.

    Like kubectl, skip the files of a list that are missing or empty.

    :param origin: the option or variable that names the files.
    :param missing_ok: return an empty list instead of failing if no file has any content.
    """
    if isinstance(kubeconfig, Mapping):
        return [Document(kubeconfig)]
    if not isinstance(kubeconfig, str):
        raise build_settings_error(
            f"The value of {origin} is neither a path nor the content of a kubeconfig.", OTHER_KUBECONFIG_HINT
        )

    existing = [path for path in split_paths(kubeconfig) if os.path.exists(path)]
    documents = []
    for path in existing:
        data = read_file(path, f"Kubeconfig {path} (from {origin})", OTHER_KUBECONFIG_HINT)
        if content := parse_kubeconfig(data, path):
            documents.append(Document(content, path))
    if documents or missing_ok:
        return documents
    if kubeconfig == CONTENT_PLACEHOLDER or is_content(kubeconfig):
        raise build_settings_error(
            f"The value of {origin} names no file. The value is not shown, because it looks like the content"
            " of a kubeconfig, possibly in base64.",
            "Save the kubeconfig in a file, and pass ``-e pc_kubeconfig=PATH``. Decode base64 first, with"
            " ``base64 --decode``.",
        )
    description = f"Kubeconfig {os.path.expanduser(kubeconfig)} (from {origin})"
    if existing:
        raise build_settings_error(
            f"{description} is empty.", f"{REFETCH_KUBECONFIG_HINT} {OTHER_KUBECONFIG_HINT}"
        )
    raise build_settings_error(f"{description} does not exist.", OTHER_KUBECONFIG_HINT)


def find_current_context(documents: Sequence[Document]) -> str:
    """Return the name of the current context, or an empty string if there is none.

    :raises Refused: several files name different current contexts.
    """
    current = [
        (name, document.label)
        for document in documents
        if (name := Entry(document.content, document).get_text("current-context"))
    ]
    if len({name for name, _label in current}) > 1:
        listing = ", ".join(f"{name} ({label})" for name, label in current)
        raise Refused(
            "bad_input",
            f"The kubeconfig files have different current contexts: {listing}.",
            "Ansible would take the context from the last kubeconfig file, but ``kubectl`` takes it from"
            f" the first. Choose a context explicitly, for example with ``pc_context={current[0][0]}``.",
        )
    return current[0][0] if current else ""


def select_context(documents: Sequence[Document], requested: str) -> Context:
    """Return the context with the requested name, or the current context if ``requested`` is empty."""
    name = requested or find_current_context(documents)
    context = _find_entry(documents, "context", name) if name else None
    if context is None:
        raise _build_missing_context_error(documents, name)

    def describe_missing(kind: str) -> str:
        return (
            f"Kubeconfig {context.document.label} does not define {kind} {context.get_text(kind)}, which"
            f" context {name} refers to."
        )

    cluster = _find_entry(documents, "cluster", context.get_text("cluster"))
    if cluster is None:
        raise build_settings_error(describe_missing("cluster"), REFETCH_KUBECONFIG_HINT)
    user = _find_entry(documents, "user", context.get_text("user")) if context.get_text("user") else Entry()
    paths = os.pathsep.join(document.path for document in documents)
    return Context(name, cluster, user or Entry(), paths, "" if user else describe_missing("user"))


def _find_entry(documents: Sequence[Document], kind: str, name: str) -> Entry | None:
    """Return the entry from the first kubeconfig that defines this name, or None."""
    for document in documents:
        matches = [entry for entry in document.list_entries(kind) if str(entry.get("name")) == name]
        if len(matches) > 1:
            raise build_settings_error(
                f"Kubeconfig {document.label} has {len(matches)} {kind}s named {name}.",
                f"Edit the kubeconfig, and rename or remove all but one of these {kind}s.",
            )
        if matches:
            fields = matches[0].get(kind) or {}
            if not isinstance(fields, Mapping):
                raise Entry({}, document).build_type_error(f"{kind} {name}", "a mapping")
            return Entry(fields, document)
    return None


def _build_missing_context_error(documents: Sequence[Document], name: str) -> Unreachable:
    label = os.pathsep.join(document.label for document in documents)
    names = [str(entry.get("name")) for document in documents for entry in document.list_entries("context")]
    if not names:
        return build_settings_error(f"Kubeconfig {label} defines no contexts.", OTHER_KUBECONFIG_HINT)
    problem = f"has no context named {name}" if name else "has no current context"
    suggestion = next(iter(difflib.get_close_matches(name, names, n=1)), "NAME")
    return build_settings_error(
        f"Kubeconfig {label} {problem}.",
        f"Choose a context with ``-e pc_context={suggestion}``. Available contexts: {', '.join(names)}.",
    )
