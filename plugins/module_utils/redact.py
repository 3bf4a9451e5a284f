# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What may be shown, written or kept of others' words: no secret, and nothing that a terminal obeys. Pure.

``readable`` makes a line of them, ``presentable`` does so with every text of a result, and ``quoted`` is for
those words of others that a message has.

``Redactor`` hides secrets in two passes: ``tree``, ``config`` and ``line`` hide what looks like a secret by
its name or its form; values that stood under a name in an object or a configuration are remembered, and
``everywhere`` hides those wherever else they stand, in a log for example.
"""

from __future__ import annotations

import json
import re
import typing as t

from .untrusted import parse_json

T = t.TypeVar("T")


REDACTED = "<redacted>"
MIN_SECRET_LENGTH = 6  # a shorter value would also be found where it is no secret


_QUOTED_VALUE_PATTERN = r"""\\"(?:[^"\\]|\\[^"])*\\"|"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?"""
# a separator ends it only where something follows
_UNQUOTED_VALUE_PATTERN = r"""(?:(?![,;&]\s*["']?[\w.-]+["']?\s*[:=]|[,;]\s)\S)+"""
_VALUE_PATTERN = re.compile(rf"(?:\w{{1,20}}\()?(?:{_QUOTED_VALUE_PATTERN})|{_UNQUOTED_VALUE_PATTERN}")
# A name starts where a word starts, so that the longest line takes linear time.
_NAME_PATTERN = re.compile(
    r"""(?<![\w.-])(?P<name>-{0,2}[\w.-]{1,200})(?:\\?["']?[ \t]*(?P<sign>=>|[:=])[ \t]*|[ \t]+(?!-))"""
)
_SECRET_PATTERNS = (
    re.compile(
        r"-----BEGIN [A-Z ]*PRIVATE KEY-----(?P<value>.*?)(?:-----END [A-Z ]*PRIVATE KEY-----|\Z)", re.DOTALL
    ),
    re.compile(
        r"(?i)\bauthorization\\?[\"']?\s*[:=]\s*\\?[\"']?(?P<value>(?:[A-Za-z][\w-]{0,20}["
        r" \t]+)?[^\s\"',\\]+)"
    ),
    re.compile(r"(?i)\b(?:bearer|basic)\s+(?P<value>[A-Za-z0-9._~+/=-]{6,})"),
    re.compile(r"(?P<value>\beyJ[A-Za-z0-9_-]{8,}\.[A-Za-z0-9_-]+(?:\.[A-Za-z0-9_-]*)?)"),
    # A password may have "/" and "@"; what begins with a port is an address.
    re.compile(
        r"(?<![a-z0-9+.-])[a-z][a-z0-9+.-]{0,30}://[^\s/:@]{0,200}:(?!\d{1,5}/)(?P<value>[^\s\"']{1,500})@"
    ),
    re.compile(r"(?i)\b(?:set-)?cookie\\?[\"']?\s*[:=]\s*\\?[\"']?(?P<value>[^\"'\\\r\n]+)"),
    re.compile(r"(?i)[?&](?:x-(?:amz|goog)-signature|sig)=(?P<value>[^\s&\"']+)"),
    re.compile(r"(?i)\bhttps?://(?P<value>[^\s/:@\"']{1,500})@"),  # a token alone
    re.compile(r"\b(?P<value>(?:AKIA|ASIA)[0-9A-Z]{16}|gh[a-z]_[A-Za-z0-9]{36,})\b"),
    re.compile(r"\b(?P<value>(?:github_pat_|glpat-|xox[a-z]-)[\w-]{10,200})"),
)
_ASSIGNMENT_LINE_PATTERN = re.compile(
    r"""^(?P<start>\s*(?:-\s+)?["']?(?P<name>[\w.-]+)["']?\s*[:=])(?P<value>.*)$"""
)
_NAME_VALUE_LINE_PATTERN = re.compile(
    r"^\s*(?P<name>[\w.-]+)[ \t]+(?P<value>\S+)\s*$"
)  # of settings without a sign
_SECTION_HEADER_PATTERN = re.compile(r"^\s*\[+(?P<name>[^\[\]]+)\]+\s*(?:#.*)?$")
# Maps whose keys somebody chose. Elsewhere in an object keys are Kubernetes' own, and a "key" there is none.
_USER_KEYED_FIELDS = ("annotations", "parameters", "volumeAttributes", "stringData", "data")

MAX_LINE_LENGTH = 4000  # characters of a line that is shown
MAX_EXCERPT_LENGTH = 500  # characters of others' words within a message
_ANSI_ESCAPE_PATTERN = re.compile(r"\x1b\[[0-9;?]*[@-~]")  # colours a text, or moves the cursor


def sanitize_line(text: object, longest: int = MAX_LINE_LENGTH) -> str:
    """Others' words as one line that can only be read: no control character, and none that turns the
    direction of what follows; a long one is cut.
    """
    said = str(text)
    if not said.isprintable():
        lines = _ANSI_ESCAPE_PATTERN.sub("", said[: 4 * longest]).splitlines()
        spaced = (" " if each.isspace() else each for each in " ".join(lines))
        said = "".join(filter(str.isprintable, spaced))

    if len(said) <= longest:
        return said
    return f"{said[: longest - 1]}…"


def sanitize_result(value: T) -> T:
    """A result whose texts can only be read; their lines stay lines, however many and long."""
    if isinstance(value, dict):
        return t.cast(T, {sanitize_result(key): sanitize_result(inner) for key, inner in value.items()})
    if isinstance(value, (list, tuple)):
        return t.cast(T, [sanitize_result(inner) for inner in value])
    if not isinstance(value, str) or value.isprintable():
        return value

    lines = [sanitize_line(line, len(line)) for line in value.split("\n")]
    return t.cast(T, "\n".join(lines))


def format_safe_excerpt(words: object, longest: int = MAX_EXCERPT_LENGTH) -> str:
    """What a program or a member has said, for a message: one line, without what looks like a secret."""
    line = " ".join(sanitize_line(words).split())
    return sanitize_line(Redactor().redact_text(line), longest)


class Redactor:
    """Hides, and remembers what it hid."""

    def __init__(self, known_secrets: t.Iterable[str] = (), public_values: t.Iterable[str] = ()) -> None:
        """:param known: secrets from elsewhere, as the connection's token. :param kept: words that are none,
        as the cluster's name.
        """
        self._public_values = {REDACTED, *public_values}
        self._secret_values: set[str] = set()
        for value in known_secrets:
            self._remember_secret(value)

    @property
    def secret_values(self) -> set[str]:
        """What it has hidden so far, and hides ``everywhere``."""
        return set(self._secret_values)

    def redact_known_secrets(self, value: T) -> T:
        """Hide every remembered value wherever it stands in a text or tree, as it is or as JSON writes it."""
        if isinstance(value, dict):
            return t.cast(
                T,
                {
                    self.redact_known_secrets(key): self.redact_known_secrets(inner)
                    for key, inner in value.items()
                },
            )
        if isinstance(value, list):
            return t.cast(T, [self.redact_known_secrets(inner) for inner in value])
        if not isinstance(value, str):
            return t.cast(T, REDACTED) if str(value) in self._secret_values else value

        text: str = value

        for hidden in sorted(self._secret_values, key=len, reverse=True):
            escaped = json.dumps(hidden)
            readable = json.dumps(hidden, ensure_ascii=False)
            for written in dict.fromkeys((hidden, escaped[1:-1], readable[1:-1])):
                text = text.replace(written, REDACTED)
        return t.cast(T, text)

    def redact_text(self, text: str) -> str:
        """Free text, as a log or a message."""
        for form in _SECRET_PATTERNS:
            text = form.sub(self._redact_match, text)
        return "".join(_redact_assignments(text))

    def redact_config(self, text: str) -> str:
        """A file of settings: JSON, or lines of ``name = value`` and ``name: value`` with their sections,
        blocks and continuations.
        """
        try:
            whole = parse_json(text)
        except ValueError:
            whole = None
        if isinstance(whole, (dict, list)):
            return json.dumps(self.redact_object(whole, has_user_keys=True), ensure_ascii=False)
        return self.redact_text("\n".join(self._redact_config_lines(text)))

    def redact_object(self, value: t.Any, has_user_keys: bool = False) -> t.Any:
        """An object of Kubernetes with all its texts; ``free``: its keys are somebody's own."""
        if isinstance(value, str):
            return self.redact_config(value) if has_user_keys and "\n" in value else self.redact_text(value)
        if isinstance(value, (list, tuple)):
            return self._redact_list(value, has_user_keys)
        if not isinstance(value, dict):
            return value

        is_object = "apiVersion" in value and "kind" in value
        has_user_keys = has_user_keys and not is_object
        name = value.get("name")
        named = isinstance(name, str) and is_secret_name(name)  # a variable of a container
        return {key: self._redact_field(key, inner, has_user_keys, named) for key, inner in value.items()}

    # Inside

    def _redact_list(self, values: t.Sequence[t.Any], free: bool) -> list[t.Any]:
        """With the words of a command: a flag hides the word after it."""
        found = []
        before: t.Any = None
        for value in values:
            hidden = isinstance(value, str) and _is_secret_flag(before)
            found.append(
                self._redact_value(value, remember=True) if hidden else self.redact_object(value, free)
            )
            before = value
        return found

    def _redact_field(self, key: str, value: t.Any, free: bool, named: bool) -> t.Any:
        if named and key == "value":
            return self._redact_value(value, remember=True)
        if free and is_secret_name(key):
            return self._redact_value(value, remember=named or not is_secret_metadata_name(key))
        if key == "binaryData":
            return REDACTED
        if free or key not in _USER_KEYED_FIELDS or not _is_string_map(value):
            return self.redact_object(value, free)
        return {
            name: self._redact_value(text, remember=not is_secret_metadata_name(name))
            if is_secret_name(name)
            else self.redact_config(text)
            for name, text in value.items()
        }

    def _redact_value(self, value: t.Any, remember: bool) -> t.Any:
        """A secret, and where it is a tree everything in it."""
        if value is None or isinstance(value, bool):
            return value
        if isinstance(value, (dict, list)):
            parts = value.values() if isinstance(value, dict) else value
            for inner in parts:
                self._redact_value(inner, remember)
        elif remember:
            self._remember_secret(str(value))
        return REDACTED

    def _remember_secret(self, value: str) -> None:
        """As a whole and line by line, since a log has lines."""
        for piece in {value, *value.splitlines()}:
            text = piece.strip().strip("\"'")
            if len(text) >= MIN_SECRET_LENGTH and text not in self._public_values:
                self._secret_values.add(text)

    def _redact_match(self, match: re.Match[str]) -> str:
        self._remember_secret(match["value"])
        whole = match[0]
        offset = match.start()
        start, end = match.span("value")
        return f"{whole[: start - offset]}{REDACTED}{whole[end - offset :]}"

    def _redact_config_lines(self, text: str) -> t.Iterator[str]:
        """Line by line; a secret goes on over deeper lines, up to the end of its quotes or bracket, or
        through its section.
        """
        section = False  # its name is a secret's
        variable = False  # so is that of a container's variable, whose value comes in a line of its own
        depth, until = -1, ""  # how deep a secret stands, and what ends it, where it may go on

        for line in text.split("\n"):
            indent = len(line) - len(line.lstrip())
            if line.strip() and (until or indent > depth >= 0):
                if until in line:
                    until = ""
                self._remember_secret(line)
                yield REDACTED
                continue
            if line.strip():
                depth = -1

            if head := _SECTION_HEADER_PATTERN.match(line):
                section = is_secret_name(head["name"])
            match = _ASSIGNMENT_LINE_PATTERN.match(line)
            if match is None:
                pair = _NAME_VALUE_LINE_PATTERN.match(line)
                hidden = pair and (section or is_secret_name(pair["name"]))
                yield f"{line[: pair.start('value')]}{REDACTED}" if pair and hidden else line
                continue

            name = match["name"]
            value = match["value"].strip()
            hidden = section or is_secret_name(name) or (variable and name == "value")
            variable = name == "name" and is_secret_name(value)
            if not hidden:
                yield line
                continue

            until = _find_closing_delimiter(value)
            depth = indent
            if not is_secret_metadata_name(name):
                self._remember_secret(value.rstrip(","))
            yield f"{match['start']} {REDACTED}"


def _redact_assignments(text: str) -> t.Iterator[str]:
    """Free text piece by piece, its ``name = value`` and ``--name value`` hidden. A bare ``key`` is what a
    log says of data.
    """
    at = 0
    while head := _NAME_PATTERN.search(text, at):
        yield text[at : head.end()]
        at = head.end()
        name = head["name"].lstrip("-")

        assigned = head["sign"] or head["name"].startswith("-")
        plain = name.lower()
        said_of_data = plain in ("key", "keys") or (plain == "pass" and head["sign"] != "=")
        if not assigned or said_of_data or not is_secret_name(name):
            continue

        value = _VALUE_PATTERN.match(text, at)
        if value and not value[0].startswith(REDACTED):
            quote = next((quote for quote in ('\\"', '"', "'") if value[0].startswith(quote)), "")
            yield f"{quote}{REDACTED}{quote}"
            at = value.end()
    yield text[at:]


def _is_secret_flag(word: t.Any) -> bool:
    """Is it a secret's flag without a value, as ``--token``?"""
    if not isinstance(word, str) or not word.startswith("-"):
        return False
    has_value = re.search(r"[=\s]", word)
    return not has_value and is_secret_name(word)


def _find_closing_delimiter(value: str) -> str:
    """What ends a value that goes on in the next line; empty where that is its depth, or nothing."""
    for opening, closing in (('"""', '"""'), ("'''", "'''"), ("[", "]"), ("{", "}")):
        if value.startswith(opening) and closing not in value[len(opening) :]:
            return closing
    return ""


def _is_string_map(value: t.Any) -> bool:
    """Texts by name, as in a ConfigMap; a ControllerRevision's ``data`` is an object."""
    return isinstance(value, dict) and all(isinstance(inner, str) for inner in value.values())


_SECRET_NAME_WORDS = {"psk", "key", "keys", "pwd", "pw", "pass", "auth", "dsn", "cookie", "jwt", "bearer"}
_SECRET_NAME_SUBSTRINGS = (
    "password",
    "passwd",
    "passphrase",
    "token",
    "secret",
    "credential",
    "apikey",
    "accesskey",
    "privatekey",
    "authorization",
    "requirepass",
)
_NAME_WORD_PATTERN = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
# What such a name means when it ends so; the value is hidden where it stands, but may rightly stand
# elsewhere.
_METADATA_NAME_SUFFIXES = {
    "name",
    "namespace",
    "file",
    "path",
    "dir",
    "ref",
    "enabled",
    "timeout",
    "ms",
    "seconds",
    "count",
    "size",
    "ttl",
    "type",
    "mode",
}


def is_secret_name(name: str) -> bool:
    """Does a value of this name look like a secret?"""
    words = _split_into_words(name)
    joined = "".join(words)
    return not _SECRET_NAME_WORDS.isdisjoint(words) or any(part in joined for part in _SECRET_NAME_SUBSTRINGS)


def is_secret_metadata_name(name: str) -> bool:
    """Does the name only speak about a secret, as ``token_file`` does?"""
    return not _METADATA_NAME_SUFFIXES.isdisjoint(_split_into_words(name)[-1:])


def _split_into_words(name: str) -> list[str]:
    return [word.lower() for word in _NAME_WORD_PATTERN.findall(name)]
