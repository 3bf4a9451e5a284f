# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The testbed's command line. Run `python3 -m testbed COMMAND` from the repository root."""

import argparse
import sys

from testbed import cleanup, cluster, conda, images, machine, packages, paths, programs, status, topology
from testbed.progress import CommandError, log_progress
from testbed.settings import ZONES


def _build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python3 -m testbed", description="Manage the test cluster.")
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    up = commands.add_parser("up", help="start the cluster, or repair it if it is already running")
    versions = conda.list_kubernetes_versions()
    cluster_type = up.add_mutually_exclusive_group()
    cluster_type.add_argument("--nodes", type=int, choices=range(1, len(ZONES) + 1))
    cluster_type.add_argument("--kubernetes", choices=versions, help="run this version")
    up.add_argument("--demo", action="store_true", help="build only what `make demo` needs")
    upgrade = commands.add_parser("upgrade", help="upgrade the control plane in place; the pods keep running")
    upgrade.add_argument("version", choices=versions, help="the next minor version")
    stop = commands.add_parser(
        "stop", help="stop a node or one of its components until the next `up` (multi-node only)"
    )
    stop.add_argument("node", help="the node name, for example node-2")
    stop.add_argument("part", nargs="?", choices=cluster.STOP_ACTIONS, default="all")
    commands.add_parser("down", help="delete the cluster and keep the cached binaries")
    commands.add_parser("check", help="check that this machine can build and run the cluster")
    commands.add_parser("build", help="build the binaries without starting the cluster")
    commands.add_parser("kubeconfig", help="print the path of the administrator's kubeconfig")
    status_parser = commands.add_parser("status", help="show the memory and CPU usage of each process")
    status_parser.add_argument(
        "--seconds", type=float, default=2, help="how long to measure CPU usage (default: %(default)s)"
    )
    load = commands.add_parser("load-image", help="import an image into the cluster")
    load.add_argument("image", help="a docker or OCI archive, or a name such as placement-center:0.4.0")
    return parser


def _run_command(options: argparse.Namespace) -> None:
    match options.command:
        case "up":
            machine.check_requirements()
            cluster.ensure_running(options.nodes or 1, options.kubernetes, options.demo)
        case "check":
            machine.check_requirements()
        case "upgrade":
            cluster.upgrade_control_plane(options.version)
        case "stop":
            cluster.STOP_ACTIONS[options.part](topology.find_node(options.node))
        case "down":
            with cluster.lock_testbed():
                cleanup.tear_down()
            log_progress("the cluster is deleted")
        case "build":
            machine.check_requirements()
            packages.install_missing()
            programs.ensure_all_binaries()
        case "kubeconfig":
            print(paths.ADMIN_KUBECONFIG)
        case "status":
            status.print_resource_usage(options.seconds)
        case "load-image":
            images.import_by_name_or_path(options.image, programs.ensure_all_binaries())


def main() -> int:
    """Run one command and return its exit code. Print an expected error without a traceback."""
    try:
        _run_command(_build_parser().parse_args())
    except CommandError as error:
        print(f"testbed: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
