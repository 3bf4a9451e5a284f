# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Download or unpack one conda package: ``download CHANNEL FILE SUBDIR`` or ``unpack FILE FOLDER``.

This is a program of its own, because the rest of the testbed runs without third-party libraries.
"""

import asyncio
import os
import sys
from pathlib import Path

from rattler import Channel, Client, package_streaming

_TIMEOUT_SECONDS = 600


def main(action: str, source: str, target: Path, subdir: str = "") -> int:
    """Return the exit code. Print the reason of a failure."""
    try:
        if action == "download":
            url = f"{Channel(source).base_url}{subdir}/{target.name}"
            client = Client.default_client(timeout=_TIMEOUT_SECONDS)
            asyncio.run(package_streaming.download_to_path(client, url, target))
        else:
            package_streaming.extract(Path(source), target)
    except Exception as error:  # the library's errors have no common base class
        print(error, flush=True)
        return 1
    return 0


if __name__ == "__main__":
    # The library's threads are still running, and must not call into a Python that is shutting down.
    os._exit(main(sys.argv[1], sys.argv[2], Path(sys.argv[3]), *sys.argv[4:]))
