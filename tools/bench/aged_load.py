# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ages real servers in minutes, with large records.

RocksDB counts its buffers and its cache in bytes, so large records fill them as small ones do.
"""

import contextlib
import itertools
import os
import typing as t
from concurrent.futures import ThreadPoolExecutor

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import commit_offset
from tests.integration.support.members.messages import call_grpc, encode_field
from tests.integration.support.members.raw_grpc import SERVICE, delete_key, put_key
from tests.real.support.broker import ManagedBroker
from tests.real.support.raw_mqtt import RawClient

RECORD_BYTES = 64_000
CACHE_RECORDS = 10_000  # more than RocksDB's cache of 512 MiB holds
BUFFERED_RECORDS = 4200  # as many as a column family keeps in memory before it flushes
WRITER_COUNT = 4
BATCH_SIZE = 400  # the write-ahead files are measured after this many records
RECORD = os.urandom(RECORD_BYTES // 32).hex() * 16  # compresses well, which limits the benchmark's disk use


def _repeat(count: int, step: t.Callable[[int], object]) -> None:
    """Run a step for each number below ``count``, in several threads, and retry its timeouts."""

    def try_step(number: int) -> bool:
        with contextlib.suppress(OSError):
            step(number)
            return True
        return False

    with ThreadPoolExecutor(WRITER_COUNT) as pool:
        list(pool.map(lambda number: wait_until(lambda: try_step(number), seconds=180), range(count)))


def fill_member_caches(leader: str, hosts: t.Sequence[str]) -> None:
    """Write keys, read those that were flushed from every member, and delete all of them."""

    def read(number: int) -> None:
        for host in hosts:
            call_grpc(host, f"{SERVICE}/Get", encode_field(1, f"aged/{number}"))

    count = CACHE_RECORDS + BUFFERED_RECORDS
    _repeat(count, lambda number: put_key(leader, f"aged/{number}", RECORD))
    _repeat(CACHE_RECORDS, read)
    _repeat(count, lambda number: delete_key(leader, f"aged/{number}"))


def age_members(leader: str, is_aged: t.Callable[[], bool]) -> None:
    """Commit offsets, as the plant's subscriber does, until the members are aged."""
    while not is_aged():
        _repeat(BATCH_SIZE, lambda number: commit_offset(leader, "aged", number, shard=RECORD))


def age_broker(broker: ManagedBroker, is_aged: t.Callable[[], bool]) -> None:
    """Publish until the broker is aged."""
    address, login = broker.address, broker.superuser

    def publish(thread: int) -> None:
        with RawClient(address, login, f"aged-{thread}", clean=True) as client:
            for _number in range(BATCH_SIZE):
                client.publish(f"aged/{thread}", RECORD)

    while not is_aged():
        _repeat(WRITER_COUNT, publish)


def fill_broker_cache(broker: ManagedBroker) -> None:
    """Read the oldest messages of ``age_broker``, which the broker has flushed."""
    with RawClient(broker.address, broker.superuser, "aged-reader", clean=True, keep_alive=90) as client:
        client.subscribe("aged/#", qos=0)
        for _delivery in itertools.islice(iter(client.receive, None), CACHE_RECORDS):
            pass
        client.unsubscribe("aged/#")
