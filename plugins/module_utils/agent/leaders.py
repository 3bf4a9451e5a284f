# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the leader of a raft group."""

from __future__ import annotations

import contextlib
import pathlib
import tomllib
import typing as t

from .grpc import CallFailed, Endpoint


def read_config(config_file: str) -> dict[str, t.Any]:
    """Return the tables of a server's configuration file."""
    return tomllib.loads(pathlib.Path(config_file).read_text("utf-8"))


class Leaders:
    """Asks the members for their leaders, beginning with the member that answered last."""

    def __init__(self, addresses: list[str]) -> None:
        self.addresses = addresses

    @classmethod
    def from_config(cls, config_file: str) -> Leaders:
        """Ask the members that a server's configuration file lists."""
        return cls(list(read_config(config_file)["meta_addrs"].values()))

    def find(self, group: str) -> Endpoint:
        """Return a leader that has just answered, or raise CallFailed."""
        for address in self.addresses:
            with contextlib.suppress(CallFailed, KeyError):
                member = Endpoint(address)
                view = member.read_status()[group]
                if view.leader is None:
                    continue
                if view.leader != view.id:  # the member's own Service may have no endpoint yet
                    member.close()
                    member = Endpoint(view.nodes[view.leader])
                    member.read_status()  # followers keep naming a leader that hangs
                # A new list, because another thread may be going through the old one.
                self.addresses = [address, *(each for each in self.addresses if each != address)]
                return member
        raise CallFailed(f"no_leader: no leader of raft group {group} answers")
