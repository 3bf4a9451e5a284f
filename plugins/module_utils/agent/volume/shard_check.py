# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the server from emptying a shard at its start.

The server stores a shard's offsets when it gets the shard's new segment. If it was down then, or the volume
has lost that write, it takes the shard for empty at every start, and new messages overwrite the stored ones.
Only a server that has not loaded the shard accepts the segment again, which costs a second start. So a ledger
on the volume lists the shards that are known to have their offsets, and a start checks only the others.
"""

from __future__ import annotations

import contextlib
import pathlib
import time
import typing as t

from ...server.cache_updates import CacheUpdate, Resource
from ..broker_cache import update_cache
from ..duty import Duty
from ..grpc import CallFailed
from ..leaders import Leaders
from ..rules.raft_status import METADATA
from . import own_shards
from .private_server import run_with_private_server
from .shard_ledger import Digests, ShardLedger, compute_digest


class ShardEnds(t.NamedTuple):
    """The checked shards, by name. A shard that is not in ``positions`` has an unknown end."""

    topics: dict[str, str]
    positions: dict[str, int]


class ShardCheck:
    """The steps for one start of the broker, in their order."""

    def __init__(self, duty: Duty, leaders: Leaders, memory_folder: pathlib.Path) -> None:
        self._duty, self._leaders = duty, leaders
        self._ledger = ShardLedger(pathlib.Path(duty.pod.settings.data_dir, ".checked-shards"))
        # These shards have an end but no start on the volume. The entries must not outlast the next start.
        self._damaged = ShardLedger(memory_folder / "damaged-shards")
        self._unconfirmed_ends: dict[str, int] = {}
        self._had_shards = True

    def has_damaged_shards(self) -> bool:
        """Return whether ``prepare`` will empty shards, whose consumer offsets must then move back."""
        return bool(self._damaged.read())

    def prepare(self, checks_all: bool) -> ShardEnds:
        """Store the offsets of each shard that has none, and return the ends of the checked shards."""
        recorded = self._ledger.read()
        topics = self._duty.retry(lambda: self._select(Digests() if checks_all else recorded))
        if not topics:
            return ShardEnds({}, {})
        self._duty.log(f"checking {len(topics)} shard(s) on the volume")
        ends = run_with_private_server(self._duty, lambda port: self._read_ends(port, topics, recorded))
        confirmed = (name for name in ends if name not in self._unconfirmed_ends)
        self._ledger.write(confirmed, "wb" if checks_all else "ab")
        self._damaged.write((), "wb")
        return ShardEnds(topics, ends)

    def confirm(self) -> bool:
        """Return whether the started server has kept the shards' ends. If not, it must start once more."""
        if not self._unconfirmed_ends:
            return True
        damaged = self._duty.retry(self._find_emptied)
        self._damaged.write(damaged, "wb")
        self._ledger.write((name for name in self._unconfirmed_ends if name not in damaged), "ab")
        self._unconfirmed_ends = {}
        return not damaged

    def keep_recording(self, interval_seconds: float) -> None:
        """Add the shards that are created while the server runs, which the next start then need not check."""
        # A shard that the server has loaded at its start looks the same with and without stored offsets.
        # No shard is placed on a broker before its first start has loaded the list.
        loaded: set[str] | None = None if self._had_shards else set()
        listed_at_index = None
        while not self._duty.pod.stopping.is_set():
            started_at = time.thread_time()
            with contextlib.suppress(CallFailed, KeyError):
                member = self._leaders.find(METADATA)
                index = member.read_status()[METADATA].applied
                if index != listed_at_index:
                    recorded = self._ledger.read()
                    segments = own_shards.list_segments(member)
                    names = {name for name, _record in segments if compute_digest(name) not in recorded}
                    loaded = names if loaded is None else loaded
                    self._record_if_stored(names - loaded)
                    listed_at_index = index
                    del recorded, names
            # With many shards, this limits the share of a processor to 0.2 percent.
            time.sleep(max(interval_seconds, 500 * (time.thread_time() - started_at)))

    def _select(self, skipped: Digests) -> dict[str, str]:
        """Return the topics of the broker's shards that are not skipped, by the shards' names."""
        member, digests = self._leaders.find(METADATA), bytearray()
        self._had_shards = False
        for name, _record in own_shards.list_segments(member):
            self._had_shards = True
            if (digest := compute_digest(name)) not in skipped:
                digests += digest
        selected = Digests(bytes(digests))
        listed = own_shards.list_shards(member) if selected else ()
        return {name: topic for name, topic, _record in listed if compute_digest(name) in selected}

    def _read_ends(self, port: int, topics: dict[str, str], recorded: Digests) -> dict[str, int]:
        member, broker = self._leaders.find(METADATA), self._duty.pod.connect(port)
        records = (record for name, _topic, record in own_shards.list_shards(member) if name in topics)
        update_cache(self._duty, (CacheUpdate(Resource.SHARD, record) for record in records), port)

        ends, empty, damaged = {}, set(), self._damaged.read()
        for name in topics:
            offsets, digest = own_shards.read_offsets(broker, name), compute_digest(name)
            self._duty.report_progress()
            if not offsets or not offsets.end or digest in damaged:
                empty.add(name)
                continue
            ends[name] = offsets.end
            if not offsets.start and digest not in recorded:  # a missing start also reads as 0
                self._unconfirmed_ends[name] = offsets.end

        # A segment sets its shard's offsets to 0, so it must never be sent for another shard.
        records = (record for name, record in own_shards.list_segments(member) if name in empty)
        update_cache(self._duty, (CacheUpdate(Resource.SEGMENT, record) for record in records), port)
        for name in empty:
            if offsets := own_shards.read_offsets(broker, name):
                ends[name] = offsets.end
            self._duty.report_progress()
        return ends

    def _find_emptied(self) -> set[str]:
        broker, emptied = self._duty.pod.connect(self._duty.pod.settings.grpc_port), set()
        for name, end in self._unconfirmed_ends.items():
            offsets = own_shards.read_offsets(broker, name)
            if offsets and offsets.end < end:
                emptied.add(name)
            self._duty.report_progress()
        return emptied

    def _record_if_stored(self, names: set[str]) -> None:
        broker = self._duty.pod.connect(self._duty.pod.settings.grpc_port)
        if stored := [name for name in names if own_shards.read_offsets(broker, name)]:
            self._ledger.write(stored, "ab")
