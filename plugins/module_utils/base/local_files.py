# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses output directories on the host that runs a module, and writes private files atomically."""

from __future__ import annotations

import contextlib
import hashlib
import os
import tempfile
import typing as t
from collections.abc import Iterator

from .errors import BadInput

STATE_DIRECTORY_NAME = "robustmq-placement-center"


def resolve_output_directory(option: str, configured: str | None, kind: str) -> str:
    """Return the configured directory, or else the subdirectory ``kind`` of the default state directory.

    The default is under the user's XDG state directory. The current directory is not a usable default:
    Ansible runs a module in the playbook's directory, which is inside the collection.

    :raises BadInput: no directory is configured, and the user has no home directory.
    """
    if configured:
        return os.path.abspath(configured)
    state_home = os.environ.get("XDG_STATE_HOME", "")
    if not os.path.isabs(state_home):
        state_home = os.path.expanduser("~/.local/state")
    if not os.path.isabs(state_home):
        raise BadInput(
            option,
            "",
            "it has no default, because this user has no home directory.",
            f"Set the option {option} to a directory for the output files.",
        )
    return os.path.join(state_home, STATE_DIRECTORY_NAME, kind)


def reserve_name(directory: str, name: str, cluster: tuple[str, str, str], check_mode: bool = False) -> str:
    """Return the path of ``name`` in the directory, with a suffix if another cluster used that name first.

    A hidden file records the first cluster. In check mode, that file is only read.

    :param cluster: the API server's URL, the namespace and the StatefulSet's name. With an empty URL the
        cluster is unknown, and gets the plain name.
    """
    path, marker = os.path.join(directory, name), os.path.join(directory, f".{name}.cluster")
    if not cluster[0]:
        return path
    owner = cluster_id = hashlib.sha256(" ".join(cluster).encode()).hexdigest()[:8].encode()
    with contextlib.suppress(OSError):  # the caller's own write reports an unusable directory
        if not check_mode and not (os.path.exists(marker) and os.path.getsize(marker)):
            _create_private_directories(directory)
            with open(marker, "ab") as new_file:  # if two runs append at once, the first line wins
                new_file.write(cluster_id + b"\n")
        with open(marker, "rb") as file:
            owner = file.readline().strip() or cluster_id
    return path if owner == cluster_id else f"{path}_{cluster_id.decode()}"


def write_atomically(path: str, text: str, mode: int = 0o600) -> None:
    """Create or replace a file atomically. Any new directories are private to the user.

    :raises OSError: the file cannot be written.
    """
    _create_private_directories(os.path.dirname(path))
    with open_atomically(path) as file:
        file.write(text.encode("utf-8"))
        os.fchmod(file.fileno(), mode)


@contextlib.contextmanager
def open_atomically(path: str) -> Iterator[t.BinaryIO]:
    """Yield a new file with mode 0600, which replaces ``path`` if the block ends without an error.

    :raises OSError: the file cannot be written.
    """
    descriptor, temp_path = tempfile.mkstemp(dir=os.path.dirname(path), prefix=f".{os.path.basename(path)}-")
    try:
        with open(descriptor, "wb") as file:
            yield file
        os.replace(temp_path, path)
    except BaseException:
        with contextlib.suppress(OSError):
            os.unlink(temp_path)
        raise


def _create_private_directories(directory: str) -> None:
    missing = []
    while not os.path.isdir(directory):
        missing.append(directory)
        directory = os.path.dirname(directory)
    for path in reversed(missing):
        os.makedirs(path, mode=0o700, exist_ok=True)
