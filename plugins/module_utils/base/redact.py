# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes secrets and terminal control characters from external text before it is shown or stored. Pure.

``sanitize_line`` turns text into one printable line, and ``sanitize_result`` cleans every string of a result.
``format_safe_excerpt`` prepares another program's output for use inside a message.

``Redactor`` works in two passes. First, ``redact_object``, ``redact_config`` and ``redact_text`` hide values
whose name or format looks like a secret, and remember the named values of objects and configuration files.
Then ``redact_known_secrets`` hides the remembered values everywhere else, for example in a log.
"""

from __future__ import annotations

import json
import re
import typing as t
from collections.abc import Iterable, Iterator, Sequence

from .untrusted import parse_json

T = t.TypeVar("T")


REDACTED = "<redacted>"
MIN_SECRET_LENGTH = 6  # a shorter value would also match text that is not secret


_QUOTED_VALUE_PATTERN = r"""\\"(?:[^"\\]|\\[^"])*\\"|"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?"""
# A separator ends an unquoted value only if a space or another assignment follows it.
_UNQUOTED_VALUE_PATTERN = r"""(?:(?![,;&]\s*["']?[\w.-]+["']?\s*[:=]|[,;]\s)\S)+"""
_VALUE_PATTERN = re.compile(rf"(?:\w{{1,20}}\()?(?:{_QUOTED_VALUE_PATTERN})|{_UNQUOTED_VALUE_PATTERN}")
# A name must start at the start of a word, so that matching takes linear time even on very long lines.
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
    # A password in a URL may contain "/" and "@". Digits and "/" after the colon are a port, not a password.
    re.compile(
        r"(?<![a-z0-9+.-])[a-z][a-z0-9+.-]{0,30}://[^\s/:@]{0,200}:(?!\d{1,5}/)(?P<value>[^\s\"']{1,500})@"
    ),
    re.compile(r"(?i)\b(?:set-)?cookie\\?[\"']?\s*[:=]\s*\\?[\"']?(?P<value>[^\"'\\\r\n]+)"),
    re.compile(r"(?i)[?&](?:x-(?:amz|goog)-signature|sig)=(?P<value>[^\s&\"']+)"),
    re.compile(r"(?i)\bhttps?://(?P<value>[^\s/:@\"']{1,500})@"),  # a token as the user part of a URL
    re.compile(r"\b(?P<value>(?:AKIA|ASIA)[0-9A-Z]{16}|gh[a-z]_[A-Za-z0-9]{36,})\b"),
    re.compile(r"\b(?P<value>(?:github_pat_|glpat-|xox[a-z]-)[\w-]{10,200})"),
)
_ASSIGNMENT_LINE_PATTERN = re.compile(
    r"""^(?P<start>\s*(?:-\s+)?["']?(?P<name>[\w.-]+)["']?\s*[:=])(?P<value>.*)$"""
)
# A "name value" setting without "=" or ":".
_NAME_VALUE_LINE_PATTERN = re.compile(r"^\s*(?P<name>[\w.-]+)[ \t]+(?P<value>\S+)\s*$")
_SECTION_HEADER_PATTERN = re.compile(r"^\s*\[+(?P<name>[^\[\]]+)\]+\s*(?:#.*)?$")
# Maps with user-defined keys. Kubernetes defines all other keys, and its field "key" is not a secret.
_USER_KEYED_FIELDS = ("annotations", "parameters", "volumeAttributes", "stringData", "data")

MAX_LINE_LENGTH = 4000  # characters in a displayed line
MAX_EXCERPT_LENGTH = 500  # characters of another program's output inside a message
_ANSI_ESCAPE_PATTERN = re.compile(r"\x1b\[[0-9;?]*[@-~]")  # sets a colour or moves the cursor


def sanitize_line(text: object, max_length: int = MAX_LINE_LENGTH) -> str:
    """Return the text as one printable line, truncated to ``max_length`` characters.

    Control characters are removed, including those that change the direction of text.
    """
    line = str(text)
    if not line.isprintable():
        lines = _ANSI_ESCAPE_PATTERN.sub("", line[: 4 * max_length]).splitlines()
        spaced = (" " if char.isspace() else char for char in " ".join(lines))
        line = "".join(filter(str.isprintable, spaced))

    if len(line) <= max_length:
        return line
    return f"{line[: max_length - 1]}…"


def sanitize_result(value: T) -> T:
    """Return the value with control characters removed from all its strings.

    Line breaks are kept, and nothing is truncated.
    """
    if isinstance(value, dict):
        return t.cast(T, {sanitize_result(key): sanitize_result(inner) for key, inner in value.items()})
    if isinstance(value, (list, tuple)):
        return t.cast(T, [sanitize_result(inner) for inner in value])
    if not isinstance(value, str) or value.isprintable():
        return value

    lines = [sanitize_line(line, len(line)) for line in value.split("\n")]
    return t.cast(T, "\n".join(lines))


def format_safe_excerpt(output: object, max_length: int = MAX_EXCERPT_LENGTH) -> str:
    """Return a program's or member's output as one short, redacted line for use in a message."""
    line = " ".join(sanitize_line(output).split())
    return sanitize_line(Redactor().redact_text(line), max_length)


def redact_url(url: str) -> str:
    """Return one URL without its secrets. Unlike in free text, the password may contain any character."""
    before_password = r"://[^:/@]*:(?!\d{1,5}/)" if "://" in url else ":"
    return Redactor().redact_text(re.sub(rf"(?s)({before_password}).*@", rf"\1{REDACTED}@", url, count=1))


class Redactor:
    """Replaces secrets with a placeholder, and remembers their values to hide them elsewhere too."""

    def __init__(self, known_secrets: Iterable[str] = (), public_values: Iterable[str] = ()) -> None:
        """Create a redactor.

        :param known_secrets: values that are already known to be secret, such as the connection's token.
        :param public_values: values that are never remembered as secrets, such as the cluster's name.
        """
        self._public_values = {REDACTED, *public_values}
        self._secret_values: set[str] = set()
        for value in known_secrets:
            self._remember_secret(value)

    @property
    def secret_values(self) -> set[str]:
        """The remembered secrets, which ``redact_known_secrets`` hides."""
        return set(self._secret_values)

    def redact_known_secrets(self, value: T) -> T:
        """Return a string or nested value with every remembered secret hidden, also if it is JSON-escaped."""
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

        for secret in sorted(self._secret_values, key=len, reverse=True):
            ascii_json = json.dumps(secret)
            unicode_json = json.dumps(secret, ensure_ascii=False)
            for spelling in dict.fromkeys((secret, ascii_json[1:-1], unicode_json[1:-1])):
                text = text.replace(spelling, REDACTED)
        return t.cast(T, text)

    def redact_text(self, text: str) -> str:
        """Return free text, such as a log or a message, with everything that looks like a secret hidden."""
        for pattern in _SECRET_PATTERNS:
            text = pattern.sub(self._redact_regex_match, text)
        return "".join(_redact_assignments(text))

    def redact_config(self, text: str) -> str:
        """Return the text of a configuration file with its secrets hidden.

        The file is JSON, or has ``name = value`` or ``name: value`` lines with sections, blocks and
        continuation lines.
        """
        try:
            parsed = parse_json(text)
        except ValueError:
            parsed = None
        if isinstance(parsed, (dict, list)):
            return json.dumps(self.redact_object(parsed, has_user_keys=True), ensure_ascii=False)
        return self.redact_text("\n".join(self._redact_config_lines(text)))

    def redact_object(self, value: t.Any, has_user_keys: bool = False) -> t.Any:
        """Return a copy of a Kubernetes object, or of a part of one, with its secrets hidden.

        :param has_user_keys: the keys are user-defined rather than Kubernetes field names. A value is then
            hidden if its key looks secret, such as ``password``.
        """
        if isinstance(value, str):
            return self.redact_config(value) if has_user_keys and "\n" in value else self.redact_text(value)
        if isinstance(value, (list, tuple)):
            return self._redact_list(value, has_user_keys)
        if not isinstance(value, dict):
            return value

        is_object = "apiVersion" in value and "kind" in value
        has_user_keys = has_user_keys and not is_object
        name = value.get("name")
        has_secret_name = isinstance(name, str) and is_secret_name(name)  # as in a container's env entry
        return {
            key: self._redact_field(key, inner, has_user_keys, has_secret_name)
            for key, inner in value.items()
        }

    def _redact_list(self, values: Sequence[t.Any], has_user_keys: bool) -> list[t.Any]:
        """Redact each item. In a list of command arguments, also hide the item after a secret flag."""
        redacted = []
        previous: t.Any = None
        for value in values:
            is_secret = isinstance(value, str) and _is_secret_flag(previous)
            redacted.append(
                self._redact_value(value, remember=True)
                if is_secret
                else self.redact_object(value, has_user_keys)
            )
            previous = value
        return redacted

    def _redact_field(self, key: str, value: t.Any, has_user_keys: bool, has_secret_name: bool) -> t.Any:
        if has_secret_name and key == "value":
            return self._redact_value(value, remember=True)
        if has_user_keys and is_secret_name(key):
            return self._redact_value(value, remember=has_secret_name or not is_name_of_secret_metadata(key))
        if key == "binaryData":
            return REDACTED
        if has_user_keys or key not in _USER_KEYED_FIELDS or not _is_string_map(value):
            return self.redact_object(value, has_user_keys)
        return {
            name: self._redact_value(text, remember=not is_name_of_secret_metadata(name))
            if is_secret_name(name)
            else self.redact_config(text)
            for name, text in value.items()
        }

    def _redact_value(self, value: t.Any, remember: bool) -> t.Any:
        """Return the placeholder that replaces a secret value. A dict or list is replaced as a whole."""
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
        """Remember the whole value and each of its lines, because a log may show the lines separately."""
        for piece in {value, *value.splitlines()}:
            text = piece.strip().strip("\"'")
            if len(text) >= MIN_SECRET_LENGTH and text not in self._public_values:
                self._secret_values.add(text)

    def _redact_regex_match(self, match: re.Match[str]) -> str:
        self._remember_secret(match["value"])
        matched = match[0]
        offset = match.start()
        start, end = match.span("value")
        return f"{matched[: start - offset]}{REDACTED}{matched[end - offset :]}"

    def _redact_config_lines(self, text: str) -> Iterator[str]:
        """Yield the lines of a configuration file with their secrets hidden.

        A secret can span several lines: lines that are indented further, lines up to its closing quotes or
        bracket, or a whole section.
        """
        in_secret_section = False  # the current section has a secret name
        in_secret_variable = False  # the previous setting was the secret "name" of an env entry
        secret_indent, closing_delimiter = -1, ""  # of a secret that may continue on the next line

        for line in text.split("\n"):
            indent = len(line) - len(line.lstrip())
            if line.strip() and (closing_delimiter or indent > secret_indent >= 0):
                if closing_delimiter in line:
                    closing_delimiter = ""
                self._remember_secret(line)
                yield REDACTED
                continue
            if line.strip():
                secret_indent = -1

            if header := _SECTION_HEADER_PATTERN.match(line):
                in_secret_section = is_secret_name(header["name"])
            match = _ASSIGNMENT_LINE_PATTERN.match(line)
            if match is None:
                pair = _NAME_VALUE_LINE_PATTERN.match(line)
                is_secret = pair and (in_secret_section or is_secret_name(pair["name"]))
                yield f"{line[: pair.start('value')]}{REDACTED}" if pair and is_secret else line
                continue

            name = match["name"]
            value = match["value"].strip()
            is_secret = in_secret_section or is_secret_name(name) or (in_secret_variable and name == "value")
            in_secret_variable = name == "name" and is_secret_name(value)
            if not is_secret:
                yield line
                continue

            closing_delimiter = _find_closing_delimiter(value)
            secret_indent = indent
            if not is_name_of_secret_metadata(name):
                self._remember_secret(value.rstrip(","))
            yield f"{match['start']} {REDACTED}"


def _redact_assignments(text: str) -> Iterator[str]:
    """Yield the text in pieces, with the secret values of ``name = value`` and ``--name value`` hidden.

    The bare name ``key`` does not count as a secret, because logs use it for data keys.
    """
    position = 0
    while name_match := _NAME_PATTERN.search(text, position):
        yield text[position : name_match.end()]
        position = name_match.end()
        name = name_match["name"].lstrip("-")

        is_assignment = name_match["sign"] or name_match["name"].startswith("-")
        lower_name = name.lower()
        is_ordinary_word = lower_name in ("key", "keys") or (
            lower_name == "pass" and name_match["sign"] != "="
        )
        if not is_assignment or is_ordinary_word or not is_secret_name(name):
            continue

        value = _VALUE_PATTERN.match(text, position)
        if value and not value[0].startswith(REDACTED):
            quote = next((quote for quote in ('\\"', '"', "'") if value[0].startswith(quote)), "")
            yield f"{quote}{REDACTED}{quote}"
            position = value.end()
    yield text[position:]


def _is_secret_flag(word: t.Any) -> bool:
    """Return whether the word is a flag such as ``--token``, whose secret value is the next word."""
    if not isinstance(word, str) or not word.startswith("-"):
        return False
    has_value = re.search(r"[=\s]", word)
    return not has_value and is_secret_name(word)


def _find_closing_delimiter(value: str) -> str:
    """Return the quotes or bracket that end a multi-line value, or an empty string if none is open."""
    for opening, closing in (('"""', '"""'), ("'''", "'''"), ("[", "]"), ("{", "}")):
        if value.startswith(opening) and closing not in value[len(opening) :]:
            return closing
    return ""


def _is_string_map(value: t.Any) -> bool:
    """Return whether the value is a dict whose values are all strings.

    This tells a ConfigMap's ``data`` from a ControllerRevision's ``data``, which contains nested objects.
    """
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
# A secret name that ends with one of these words only describes a secret. Its value is hidden in place, but
# is not remembered, because the same value may legitimately appear elsewhere.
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
    """Return whether the name suggests that its value is a secret."""
    words = _split_into_words(name)
    joined = "".join(words)
    return not _SECRET_NAME_WORDS.isdisjoint(words) or any(part in joined for part in _SECRET_NAME_SUBSTRINGS)


def is_name_of_secret_metadata(name: str) -> bool:
    """Return whether a setting holds information about a secret, such as ``token_file``, not the secret."""
    return not _METADATA_NAME_SUFFIXES.isdisjoint(_split_into_words(name)[-1:])


def _split_into_words(name: str) -> list[str]:
    return [word.lower() for word in _NAME_WORD_PATTERN.findall(name)]
