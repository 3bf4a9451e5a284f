# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Set how long the running cluster's DNS caches addresses and negative answers."""

import argparse
import contextlib
import json
import os
import re
import signal
import sys
from collections.abc import Iterator

from testbed import cluster, dns
from testbed.processes import Daemon, find_running_pid
from testbed.progress import CommandError, wait_for
from testbed.settings import DNS_DOMAIN, KUBERNETES_DNS_CACHE_SECONDS

_MAX_SECONDS = 300  # CoreDNS gives a negative answer no longer TTL


def set_cache_seconds(seconds: int | None, namespace: str | None = None) -> None:
    """Change the cache time, and wait until CoreDNS uses it. A change empties the cache of all namespaces.

    :param seconds: None undoes an earlier change.
    :param namespace: change only the names in this namespace, which need not exist yet.
    """
    if seconds is not None and not 1 <= seconds <= _MAX_SECONDS:
        raise CommandError(f"The DNS cache time must be 1 to {_MAX_SECONDS} seconds, not {seconds}.")
    if namespace is not None and not re.fullmatch(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?", namespace):
        raise CommandError(f"{namespace!r} is not a valid namespace name.")
    zone = f"{namespace}.svc.{DNS_DOMAIN}" if namespace else DNS_DOMAIN
    with cluster.lock_testbed():
        pid = find_running_pid(Daemon("coredns", ()))
        if pid is None:
            raise CommandError("CoreDNS is not running. Run `python3 -m testbed up` first.")
        switched = {
            name: value for name, value in (dns.read_cache_times() | {zone: seconds}).items() if value
        }
        dns.CACHE_TIMES_FILE.write_text(json.dumps(switched))
        cache_times = dns.read_cache_times()
        dns.write_corefile(cache_times)
        os.kill(pid, signal.SIGUSR1)
        expected = cache_times.get(zone, cache_times[DNS_DOMAIN])
        wait_for("CoreDNS to reload", lambda: _query_cache_seconds(zone) == expected, timeout_seconds=60)


@contextlib.contextmanager
def use_long_cache(namespace: str, seconds: int = KUBERNETES_DNS_CACHE_SECONDS) -> Iterator[None]:
    """Cache the namespace's names for ``seconds`` until the block ends."""
    set_cache_seconds(seconds, namespace)
    try:
        yield
    finally:
        set_cache_seconds(None, namespace)


def _query_cache_seconds(zone: str) -> int | None:
    """Return the TTL of a negative answer, which is the last field of its SOA record, or None on timeout."""
    response = dns.query(f"no-such-name.{zone}")
    return int.from_bytes(response[-4:], "big") if response else None


def main() -> None:
    """Set the cache time that the command line names."""
    parser = argparse.ArgumentParser(prog="python3 -m testbed.switches.dns_cache", description=__doc__)
    parser.add_argument("seconds", type=int, nargs="?", help="omit this to undo an earlier change")
    parser.add_argument("--namespace", help="change only the names in this namespace")
    options = parser.parse_args()
    try:
        set_cache_seconds(options.seconds, options.namespace)
    except CommandError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
