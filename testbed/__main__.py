# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The testbed's command line: `python3 -m testbed COMMAND`, from the repository's root."""

import argparse
import sys

from testbed import artifacts, cleanup, cluster, conda, images, paths, programs, status, topology
from testbed.progress import Failure, say
from testbed.settings import ZONES


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python3 -m testbed", description="A Kubernetes for tests.")
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    up = commands.add_parser("up", help="make sure a healthy cluster runs")
    versions = conda.kubernetes_versions()
    kind = up.add_mutually_exclusive_group()
    kind.add_argument("--nodes", type=int, choices=range(1, len(ZONES) + 1))
    kind.add_argument("--kubernetes", choices=versions, help="run this older version; needs micromamba")
    kind.add_argument("--minimal", action="store_true", help="build only what the demo needs")
    upgrade = commands.add_parser("upgrade", help="upgrade the control plane in place; the pods keep running")
    upgrade.add_argument("version", choices=versions, help="the next minor version")
    stop = commands.add_parser("stop", help="stop one of several nodes, or a part of it, until the next `up`")
    stop.add_argument("node", help="as node-2")
    stop.add_argument("part", nargs="?", choices=cluster.STOPS, default="all")
    commands.add_parser("down", help="leave nothing of it but the cache of binaries")
    commands.add_parser("build", help="only build the binaries")
    commands.add_parser("kubeconfig", help="print the path of the administrator's kubeconfig")
    shown = commands.add_parser("status", help="show what runs and what it costs")
    shown.add_argument("--seconds", type=float, default=2, help="how long to measure (%(default)s)")
    load = commands.add_parser("load-image", help="give the cluster an image")
    load.add_argument("image", help="a docker or OCI archive, or a name such as placement-center:0.4.0")
    return parser


def _up(options: argparse.Namespace) -> None:
    if options.kubernetes:
        cluster.up(binaries=programs.older(options.kubernetes))
    elif options.minimal:
        cluster.up(binaries=programs.minimal())
    else:
        cluster.up(options.nodes or 1)


def _run(options: argparse.Namespace) -> None:
    match options.command:
        case "up":
            _up(options)
        case "upgrade":
            cluster.upgrade_control_plane(options.version)
        case "stop":
            cluster.STOPS[options.part](topology.named(options.node))
        case "down":
            with cluster.alone():
                cleanup.down()
            say("down")
        case "build":
            artifacts.ensure()
        case "kubeconfig":
            print(paths.ADMIN_KUBECONFIG)
        case "status":
            status.show(options.seconds)
        case "load-image":
            images.load_named(options.image, artifacts.ensure(artifacts.IN_PODS))


def main() -> int:
    """Run one command; what the user has to know is one line."""
    try:
        _run(_parser().parse_args())
    except Failure as error:
        print(f"testbed: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
