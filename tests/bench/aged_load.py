# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ages real servers in minutes, with large records.

RocksDB counts its buffers and its cache in bytes, so large records fill them as small ones do.
"""

import contextlib
import itertools
import os
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import TENANT
from tests.integration.support.members.messages import call_grpc, encode_field
from tests.integration.support.members.raw_grpc import SERVICE, put_key, read_metrics
from tests.real.support.broker import ManagedBroker
from tests.real.support.raw_mqtt import RawClient

BLOCK_BYTES = 4000  # RocksDB reads and caches blocks of about this size
BLOCKS_PER_WRITE = 60
CACHE_WRITES = 2400  # more than RocksDB's cache of 512 MiB holds
BUFFERED_WRITES = 1000  # a column family keeps about this many in memory before it flushes them
ROUND_WRITES, READ_GROUPS = 1200, 300
KEPT_LOG_ENTRIES = 2800  # about as many as the log hold keeps
WRITER_COUNT = 3
BATCH_SIZE = 30  # a follower that lags further could not receive its entries within raft's timeout
BLOCK = os.urandom(BLOCK_BYTES // 32).hex() * 16  # compresses well, which limits the benchmark's disk use
SHARDS = [f"shard-{number}" for number in range(BLOCKS_PER_WRITE)]
OFFSETS = b"".join(encode_field(2, encode_field(2, shard) + encode_field(4, BLOCK)) for shard in SHARDS)
NO_SHARD = encode_field(3, "none")


def _repeat(numbers: Iterable[int], step: Callable[[int], object]) -> None:
    """Run a step for each number, in several threads, and retry its timeouts."""

    def try_step(number: int) -> bool:
        with contextlib.suppress(OSError):
            step(number)
            return True
        return False

    with ThreadPoolExecutor(WRITER_COUNT) as pool:
        list(pool.map(lambda number: wait_until(lambda: try_step(number), seconds=180), numbers))


def _write(leader: str, group: str, count: int, step: Callable[[int], object]) -> None:
    """Run a raft write for each number below ``count``, no faster than every member applies the writes."""

    def have_all_received(_number: int) -> None:
        metrics = read_metrics(leader)[group]
        if any(
            each["index"] < metrics["last_log_index"] - BATCH_SIZE for each in metrics["replication"].values()
        ):
            raise TimeoutError

    for first in range(0, count, BATCH_SIZE):
        _repeat(range(first, min(count, first + BATCH_SIZE)), step)
        _repeat([0], have_all_received)


def _encode_commit(number: int) -> bytes:
    return encode_field(2, encode_field(1, f"aged-{number}") + OFFSETS + encode_field(3, TENANT))


def _name_group(number: int) -> bytes:
    return encode_field(1, TENANT) + encode_field(2, f"aged-{number}")


def fill_key_buffers(leader: str, hosts: Sequence[str]) -> None:
    """Fill the write buffers of the column family that has the keys, topics and users."""
    _write(leader, "metadata_0", BUFFERED_WRITES, lambda _: put_key(leader, "aged", BLOCK * BLOCKS_PER_WRITE))
    # The other groups read past their own logs into this one, so large entries would slow all their writes.
    last_large_index = read_metrics(leader)["metadata_0"]["last_log_index"]
    while any(
        (read_metrics(host)["metadata_0"]["purged"] or {"index": 0})["index"] < last_large_index
        for host in hosts
    ):
        _write(leader, "metadata_0", 3 * BATCH_SIZE, lambda _: put_key(leader, "aged", "small"))


def age_members(leader: str, hosts: Sequence[str], is_aged: Callable[[], bool]) -> None:
    """Commit offsets until the members are aged, and delete them.

    Each round first reads the groups of the previous round, which were flushed meanwhile. That fills the
    caches while little is stored. The server regularly loads all stored offsets into its memory.
    """

    def commit(number: int) -> None:
        group = number % ROUND_WRITES if number % ROUND_WRITES < READ_GROUPS else 0
        for host in hosts if group else ():
            call_grpc(host, f"{SERVICE}/GetOffsetData", _name_group(group))
        call_grpc(leader, f"{SERVICE}/SaveOffsetData", _encode_commit(group))

    def delete(number: int) -> None:
        shards = b"".join(encode_field(3, shard) for shard in SHARDS) if number < READ_GROUPS else NO_SHARD
        call_grpc(leader, f"{SERVICE}/DeleteOffsetData", _name_group(number) + shards)

    numbers = itertools.count()
    while not is_aged():
        _write(leader, "offset_0", 3 * BATCH_SIZE, lambda _: commit(next(numbers)))
    if next(numbers):
        _write(leader, "offset_0", KEPT_LOG_ENTRIES, delete)


def age_broker(broker: ManagedBroker, is_aged: Callable[[], bool]) -> None:
    """Publish until the broker is aged."""
    address, login = broker.address, broker.superuser

    def publish(thread: int) -> None:
        with RawClient(address, login, f"aged-{thread}", clean=True) as client:
            for _number in range(10 * BATCH_SIZE):
                client.publish(f"aged/{thread}", BLOCK * BLOCKS_PER_WRITE)

    while not is_aged():
        _repeat(range(WRITER_COUNT), publish)


def fill_broker_cache(broker: ManagedBroker) -> None:
    """Read the oldest messages of ``age_broker``, which the broker has flushed."""
    with RawClient(broker.address, broker.superuser, "aged-reader", clean=True, keep_alive=90) as client:
        client.subscribe("aged/#", qos=0)
        for _delivery in itertools.islice(iter(client.receive, None), CACHE_WRITES):
            pass
        client.unsubscribe("aged/#")
