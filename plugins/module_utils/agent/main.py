# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's entry. Its arguments are the settings and the server's command."""

from __future__ import annotations

import importlib
import json
import os
import sys

from .duty import Duty, Pod, start_thread
from .endpoints import Port
from .settings import Settings
from .sockets import reserve_port
from .supervisor import Supervisor


def create_duty(pod: Pod, name: str) -> Duty:
    """Create the duty ``some-name``, which is the class ``SomeName`` in ``duties/some_name.py``.

    If the class raises an error, return a duty whose only step fails with that error.
    """
    module = importlib.import_module(f".duties.{name.replace('-', '_')}", __package__)
    kind: type[Duty] = getattr(module, name.title().replace("-", ""))
    try:
        return kind(pod, **pod.settings.options.get(name, {}))
    except Exception as error:
        failure = error

    class Unusable(Duty):
        name, is_required = kind.name, kind.is_required

        def prepare(self) -> None:
            raise failure

    return Unusable(pod)


def main() -> None:
    """Run the server with its duties, and exit with the server's status."""
    pod = Pod(Settings(**json.loads(sys.argv[1])), sys.argv[2:])
    supervisor = Supervisor(pod, [create_duty(pod, name) for name in pod.settings.duties])
    start_thread(Port(supervisor).serve)
    with reserve_port(pod.settings.http_port):  # 58080 is an ephemeral port, and the server exits without it
        os._exit(supervisor.run())  # a duty's thread may hang


if __name__ == "__main__":
    main()
