# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of HPACK (RFC 7541) that finds a request's path, and that encodes a reply's headers. Pure."""

from __future__ import annotations

import collections
import functools
from collections.abc import Mapping

_STATIC_ENTRIES, _STATIC_PATH_INDEXES = 61, (4, 5)
_MAX_DYNAMIC_ENTRIES = 128  # a table has 4,096 bytes, and an entry takes at least 32
# The Huffman code is canonical, so the codes' lengths define it. A path needs no longer code.
_SYMBOLS_BY_LENGTH = {
    5: "012aceiost",
    6: " %-./3456789=A_bdfghlmnpru",
    7: ":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz",
    8: "&*,;XZ",
}


class PathDecoder:
    """Reads all header blocks of one connection, in their order."""

    def __init__(self) -> None:
        # The newest entry is first. It is a path, or None for another header.
        self._table: collections.deque[str | None] = collections.deque(maxlen=_MAX_DYNAMIC_ENTRIES)

    def decode(self, block: bytes) -> str:
        """Return the block's path; empty if it has none.

        :raises ValueError: the block is malformed.
        """
        reader, found = _Reader(block), ""
        try:
            while reader.position < len(block):
                found = self._read_field(reader, block[reader.position]) or found
        except IndexError as error:
            raise ValueError("the header block is truncated, or names an unknown entry") from error
        return found

    def _read_field(self, reader: _Reader, first_byte: int) -> str | None:
        if first_byte & 0x80:
            return self._look_up(reader.read_integer(7))
        is_stored = bool(first_byte & 0x40)
        if not is_stored and first_byte & 0x20:  # the table's new size, which only the encoder must respect
            reader.read_integer(5)
            return None
        index = reader.read_integer(6 if is_stored else 4)
        is_path = self._look_up(index) is not None if index else _decode(*reader.read_string()) == ":path"
        value = reader.read_string()
        path = _decode(*value) if is_path else None
        if is_stored:
            self._table.appendleft(path)
        return path

    def _look_up(self, index: int) -> str | None:
        if index > _STATIC_ENTRIES:
            return self._table[index - _STATIC_ENTRIES - 1]
        return "/" if index in _STATIC_PATH_INDEXES else None


class _Reader:
    def __init__(self, block: bytes) -> None:
        self._block, self.position = block, 0

    def read_integer(self, prefix_bits: int) -> int:
        limit, shift = (1 << prefix_bits) - 1, 0
        value = self._read_byte() & limit
        has_more = value == limit
        while has_more:
            byte = self._read_byte()
            value, shift, has_more = value + ((byte & 0x7F) << shift), shift + 7, byte > 0x7F
        return value

    def read_string(self) -> tuple[bytes, bool]:
        """Return a string as it was sent, and whether it has the Huffman code."""
        is_coded, length = self._block[self.position] > 0x7F, self.read_integer(7)
        self.position += length
        if self.position > len(self._block):
            raise IndexError
        return self._block[self.position - length : self.position], is_coded

    def _read_byte(self) -> int:
        self.position += 1
        return self._block[self.position - 1]


def _build_code() -> dict[str, str]:
    """Return the symbols by their bits."""
    symbols, code = dict[str, str](), 0
    for length, group in _SYMBOLS_BY_LENGTH.items():
        symbols |= {f"{code + index:0{length}b}": symbol for index, symbol in enumerate(group)}
        code = (code + len(group)) << 1
    return symbols


@functools.lru_cache(maxsize=256)
def _decode(data: bytes, is_coded: bool) -> str:
    """Return a string's text, up to the first character that no path has."""
    if not is_coded:
        return data.decode("latin-1")
    symbols, text, bits = _build_code(), "", ""
    for bit in "".join(f"{byte:08b}" for byte in data):
        bits += bit
        if bits in symbols:
            text, bits = text + symbols[bits], ""
    return text


def encode(headers: Mapping[str, str]) -> bytes:
    """Return a header block that uses no table."""
    return b"".join(b"\0" + _encode_string(name) + _encode_string(value) for name, value in headers.items())


def _encode_string(text: str) -> bytes:
    data = text.encode("latin-1", "replace")
    length, rest = [min(len(data), 0x7F)], len(data) - 0x7F
    while rest >= 0:
        length.append(rest if rest < 0x80 else rest & 0x7F | 0x80)
        rest = rest >> 7 or -1
    return bytes(length) + data
