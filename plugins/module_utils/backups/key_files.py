# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads signing keys from the content of a key file or a Secret entry. Pure.

Comments, the text encoding and the line endings are not part of a key. Earlier releases did sign with them:
the first with all bytes of the file, and the second with the first line, even if that was a comment. Those
byte strings still verify what they signed, as ``LegacyKey``, but they never sign a new backup. One
that has only comments, titles or rulers verifies nothing, because others could guess it.
"""

from __future__ import annotations

import itertools
import re
import typing as t
from collections.abc import Iterator, Sequence

from ..base.untrusted import INVISIBLE_CHARACTERS, decode_text_file
from ..cluster.model import Reason
from ..records.signed_manifest import GuessableKey

MIN_KEY_BYTES = 16
MAX_FILE_BYTES = 64 << 10
MAX_LEGACY_FILE_BYTES = 16 << 20  # a file up to this size still verifies what it has signed
MAX_ROTATIONS = 100  # the number of lines that may have been added above a key of several lines
VAULT_HEADER, PEM_HEADER = "$ANSIBLE_VAULT", "-----BEGIN"

_COMMENT = re.compile(r"#|(?://|;).*\s")  # base64 can start with //, but has no spaces
_KEY_WITH_COMMENT = re.compile(rf"(\S{{{MIN_KEY_BYTES},}})\s+#.*")
_HEADING = re.compile(r"\[.*]|(?:.*\s)?[\w-]+:|[-=*_]+")  # [section], label: or a ruler
_TEXT_LINE = re.compile(rf".*\s.*|{_HEADING.pattern}")  # only its position tells words from a passphrase
_CONTROL_CHARACTER = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]")
_LINE_START = re.compile(r"(?:\A|[\r\n])[ \t]*(?=\S)")
_PADDING = f" \t{INVISIBLE_CHARACTERS}"

# Each text completes the sentence "The backup is signed with ...".
TITLE_FLAW = "the key together with a title line of the key file"
LARGE_FLAW = f"a key file of more than {MAX_FILE_BYTES >> 10} KiB"
SHORT_FLAW = f"a key of fewer than {MIN_KEY_BYTES} bytes, which others could guess"
VAULT_FLAW = "the encrypted text of an ansible-vault file, which is not secret"
FORMAT_FLAW = "the key together with the key file's comments, text encoding or line endings"


class LegacyKey(bytes):
    """A key that an earlier release may have signed with, and that must not sign a new backup."""

    flaw = FORMAT_FLAW

    @classmethod
    def create(cls, key: bytes, flaw: str) -> LegacyKey:
        """Return the key, marked with its flaw."""
        marked = cls(key)
        marked.flaw = flaw
        return marked


class ProseKey(LegacyKey, GuessableKey):
    """Lines of a key file that contain no key, and that an earlier release may have signed with."""


class KeyFile(t.NamedTuple):
    """The keys of one file or Secret entry."""

    keys: tuple[bytes, ...]  # all of them verify, and the first one signs
    problem: str = ""  # why no key may sign a new backup; empty if the first key may


def parse_key_file(content: bytes) -> KeyFile:
    """Return the keys in the content of a key file or a Secret entry.

    - Each line that is not a comment is one key. Lines of text above a generated key are titles, not keys.
    - If one of those lines is too short to be a key, or if the file is a PEM file, they are one key together.
    - Binary data is one key.
    """
    keys, problem = (
        _parse_large_file(content) if len(content) > MAX_FILE_BYTES else _parse_small_file(content)
    )
    prose = _find_prose(_split_lines(_decode_if_text(content[:MAX_FILE_BYTES]) or ""))

    def mark_if_prose(key: bytes) -> bytes:
        lines = _split_lines(_decode_if_text(key) or "") if prose else []
        is_prose = lines and prose.issuperset(lines)
        return ProseKey.create(key, getattr(key, "flaw", FORMAT_FLAW)) if is_prose else key

    return KeyFile(tuple(map(mark_if_prose, keys)), problem)


def _parse_large_file(content: bytes) -> KeyFile:
    entire = content.strip()
    lines = entire.split(b"\n", MAX_ROTATIONS)[:MAX_ROTATIONS]
    parts = (entire, *(line.strip() for line in lines if b"\0" not in line))  # UTF-16 never signed by lines
    return KeyFile(
        tuple(LegacyKey.create(part, LARGE_FLAW) for part in parts if len(part) >= MIN_KEY_BYTES),
        f"it is larger than {MAX_FILE_BYTES >> 10} KiB.",
    )


def _parse_small_file(content: bytes) -> KeyFile:
    entire, text = content.strip(), _decode_if_text(content)
    lines = _split_lines(text or "")
    comments, key_lines = _separate_comments(lines)

    if any(VAULT_HEADER in line for line in key_lines):
        return KeyFile(
            (LegacyKey.create(entire, VAULT_FLAW),),
            "its content is encrypted by ansible-vault. Use the decrypted key instead, which"
            " ``ansible-vault view`` prints.",
        )

    keys = [entire] if text is None else _list_keys_below_titles(key_lines)
    problem, flaw = "", FORMAT_FLAW
    if comments and not key_lines:
        problem = "it contains only comments, and no key."
    elif not keys or len(keys[0]) < MIN_KEY_BYTES:
        problem = f"its key is too short. A signing key needs at least {MIN_KEY_BYTES} bytes."
        keys, flaw = [], SHORT_FLAW

    legacy = [LegacyKey.create(entire, flaw)] if entire else []
    if keys and text is not None:
        legacy += map(LegacyKey, _list_earlier_file_contents(text))
    for line in lines:
        could_sign = line.isascii() and len(line) >= MIN_KEY_BYTES  # in the second release
        if could_sign and (line in comments or _KEY_WITH_COMMENT.fullmatch(line)):
            legacy.append(LegacyKey(line.encode()))
    return KeyFile(tuple(dict.fromkeys([*keys, *legacy])), problem)


def _decode_if_text(content: bytes) -> str | None:
    """Return the content as text, or None if it is binary data."""
    try:
        text = decode_text_file(content)
    except ValueError:
        # An umlaut in a Windows code page is a single byte. Half of all random bytes are not ASCII.
        if sum(byte > 127 for byte in content) * 5 > len(content):
            return None
        text = content.decode("latin-1")
    return None if _CONTROL_CHARACTER.search(text) else text


def _split_lines(text: str) -> list[str]:
    return [line for raw in re.split(r"[\r\n]+", text) if (line := raw.strip(_PADDING))]


def _separate_comments(lines: Sequence[str]) -> tuple[set[str], list[str]]:
    """Return the comment lines, and the other lines without a comment at their end."""
    if len(lines) == 1 and len(lines[0].split()) == 1:
        return set(), list(lines)  # a generated password can start with #
    comments = {line for line in lines if _COMMENT.match(line)}
    others = [line for line in lines if line not in comments]
    return comments, [match[1] if (match := _KEY_WITH_COMMENT.fullmatch(line)) else line for line in others]


def warn_about_text_lines(keys: Sequence[bytes]) -> list[Reason]:
    """Return a warning if the key file has a title line, or if the key that signs looks like a sentence."""
    if any(isinstance(key, LegacyKey) and key.flaw == TITLE_FLAW for key in keys):
        text = (
            "The signing key file starts with a title line (ordinary text), which is not used as a key."
            " Backups are signed with the key below the title. Remove the title line, unless you need backups"
            " that an earlier release signed with that line. If you meant that line to be your key, put a"
            " generated key above it."
        )
    elif keys and keys[0].isascii() and b" " in keys[0] and PEM_HEADER.encode() not in keys[0]:
        text = (
            "The signing key looks like ordinary text, which others could guess. Put the output of"
            " 'openssl rand -hex 32' on a new first line of the key file."
        )
    else:
        return []
    return [Reason("signing_key_legacy", text)]


def _list_keys_below_titles(key_lines: Sequence[str]) -> list[bytes]:
    """Return the result of ``_list_keys``, in which the keys that contain a title only verify."""
    own = _list_keys(key_lines[_count_titles(key_lines) :])
    return [*own, *(LegacyKey.create(key, TITLE_FLAW) for key in _list_keys(key_lines) if key not in own)]


def _count_titles(key_lines: Sequence[str]) -> int:
    """Return the number of lines of text above the first generated key; 0 if there is no such key."""
    rest = list(itertools.dropwhile(_TEXT_LINE.fullmatch, key_lines))
    has_key = rest and len(rest[0]) >= MIN_KEY_BYTES and not any(PEM_HEADER in line for line in key_lines)
    return len(key_lines) - len(rest) if has_key else 0


def _find_prose(lines: Sequence[str]) -> set[str]:
    """Return the comments, the titles, and the headings below the line that signs."""
    comments, key_lines = _separate_comments(lines)
    count = _count_titles(key_lines)
    found = {*comments, *key_lines[:count], *filter(_HEADING.fullmatch, key_lines[count + 1 :])}
    return found.difference(key_lines[count : count + 1])


def _list_keys(key_lines: Sequence[str]) -> list[bytes]:
    """Return the keys that the lines contain, starting with the key that signs.

    A key of several lines ends where the file ends, and newer keys may have been added above it.
    """
    lines = [line.encode() for line in key_lines]
    # The last lines of a PEM file are the same in every such file, so they are never a key by themselves.
    pem_starts = [index for index, line in enumerate(key_lines) if PEM_HEADER in line]
    start_count = pem_starts[-1] + 1 if pem_starts else len(lines)
    joined = [b"\n".join(lines[start:]) for start in range(min(start_count, MAX_ROTATIONS))]
    if pem_starts:
        keys = joined
    elif any(len(line) < MIN_KEY_BYTES for line in lines):
        keys = [*joined, *lines]
    else:
        keys = [*lines, *joined]
    return [key for key in keys if len(key) >= MIN_KEY_BYTES]


def _list_earlier_file_contents(text: str) -> Iterator[bytes]:
    """Yield the bytes that the file may have had before lines were added at its top, or it was saved again.

    Every result contains a key, so none of them is easier to guess than that key.
    """
    starts = [match.end() for match in itertools.islice(_LINE_START.finditer(text), MAX_ROTATIONS)]
    has_pem_header, prose = PEM_HEADER in text, _find_prose(_split_lines(text))
    for start in starts:
        rest = text[start:]
        key_text = "\n".join(line for line in _split_lines(rest) if line not in prose or not start)
        if len(key_text) < MIN_KEY_BYTES or (has_pem_header and PEM_HEADER not in rest):
            return
        with_line_feeds = re.sub(r"\r\n?", "\n", rest)
        for saved in dict.fromkeys((rest, with_line_feeds, with_line_feeds.replace("\n", "\r\n"))):
            encoded = [f"\ufeff{saved}".encode(encoding) for encoding in ("utf-8", "utf-16-le", "utf-16-be")]
            encoded.append(saved.encode())
            if max(saved) <= "\xff":
                encoded.append(saved.encode("latin-1"))
            yield from (each.strip() for each in encoded)
