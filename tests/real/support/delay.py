# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A proxy that delays a member's traffic to its peers, for machines whose kernel cannot delay packets.

Run it as root in the pod's network namespace, with ``nsenter``. The pod's outgoing connections to the raft
port are redirected here. The proxy forwards each chunk to the original destination after the delay. Root's
connections are not redirected, so the proxy does not connect to itself.

Usage: python delay.py PORT MILLISECONDS JITTER
"""

from __future__ import annotations

import asyncio
import contextlib
import random
import socket
import struct
import sys
from collections.abc import Callable

ORIGINAL_DESTINATION = 80  # SO_ORIGINAL_DST


def _read_original_destination(client: socket.socket) -> tuple[str, int]:
    sockaddr = client.getsockopt(socket.IPPROTO_IP, ORIGINAL_DESTINATION, 16)
    port, address = struct.unpack("!2xH4s8x", sockaddr)
    return socket.inet_ntoa(address), port


async def _forward(
    source: asyncio.StreamReader, destination: asyncio.StreamWriter, choose_delay: Callable[[], float]
) -> None:
    """Forward each chunk after its delay, in order. Reading continues while earlier chunks wait."""
    queue: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue()
    clock = asyncio.get_running_loop().time

    async def read() -> None:
        while chunk := await source.read(1 << 16):
            queue.put_nowait((clock() + choose_delay(), chunk))
        queue.put_nowait((clock() + choose_delay(), b""))

    reading = asyncio.create_task(read())
    with contextlib.suppress(OSError):
        while True:
            due, chunk = await queue.get()
            await asyncio.sleep(max(0.0, due - clock()))
            if not chunk:
                break
            destination.write(chunk)
            await destination.drain()
    reading.cancel()
    destination.close()


async def _serve(port: int, delay: float, jitter: float) -> None:
    def choose_delay() -> float:
        return random.uniform(delay - jitter, delay + jitter)

    async def handle_connection(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            peer_reader, peer_writer = await asyncio.open_connection(
                *_read_original_destination(writer.get_extra_info("socket"))
            )
        except OSError:
            writer.close()
            return
        await asyncio.gather(
            _forward(reader, peer_writer, choose_delay),
            _forward(peer_reader, writer, lambda: 0.0),
            return_exceptions=True,
        )

    server = await asyncio.start_server(handle_connection, "127.0.0.1", port)
    print("listens", flush=True)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(_serve(int(sys.argv[1]), int(sys.argv[2]) / 1000, int(sys.argv[3]) / 1000))
