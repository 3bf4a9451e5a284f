# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make real SERVER=PATH [NEXT=PATH]`: run `tests/real` on three members of a real RobustMQ server.

Each path is a binary, an xz-compressed binary or an image archive. Both paths are validated before anything
is changed, and an unusable path is reported in one line. Without SERVER, nothing runs and the exit code is 0.
"""

import argparse
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from testbed import cluster
from testbed.progress import CommandError
from tests.real.support.servers import Server, build_server_environment
from tools.environment import ROOT
from tools.servers import real_images
from tools.servers.real_images import ServerFile

TIMEOUT_EXIT_CODE = 124  # pytest never uses this exit code
TEST_FOLDERS = (
    "tests/real",
    "tests/integration/membership",
    "tests/integration/log_hold",
    "tests/integration/broker",
    "tests/integration/upgrade/test_client_probe.py",
    "tests/integration/upgrade/test_address_migration.py",
)
NO_SERVER_MESSAGE = "real: No tests ran, because SERVER is not set. Run: make real SERVER=PATH [NEXT=PATH]"


@dataclass(frozen=True)
class ServerSelection:
    """The server to test and the server to upgrade to, each with the release that its image is tagged with.

    If ``next`` is None, the tests upgrade to the same image under another tag.
    """

    server: ServerFile
    release: str
    next: ServerFile | None
    next_release: str


def validate_servers(server: Path, next_path: Path | None) -> ServerSelection:
    """Validate the server and the optional upgrade target, without changing the cluster.

    :raises Failure: a path cannot be used. The message is one line.
    """
    current = real_images.inspect_server_file(server)
    release = current.release or "v" + ".".join(map(str, current.generation.newest_release))
    if not current.release:
        print(f"real: The name of {server} contains no release number. Assuming {release}.", flush=True)
    if next_path is None:
        return ServerSelection(current, release, None, "")
    target = real_images.inspect_server_file(next_path)
    if target.generation != current.generation:
        raise CommandError(
            f"Cannot upgrade from {server} (profile {current.generation.profile}) to {next_path} (profile"
            f" {target.generation.profile}): the profiles differ."
        )
    if real_images.has_same_content(current.path, target.path):
        return ServerSelection(current, release, None, "")
    next_release = target.release or real_images.format_next_release(release)
    if next_release == release:
        raise CommandError(
            f"{next_path} and {server} differ, but both are named as release {release}. Put the correct"
            " release number in the name of each file or its folder."
        )
    return ServerSelection(current, release, target, next_release)


def import_images(selection: ServerSelection) -> Server:
    """Import the images of the server and its upgrade target into the test cluster."""
    image = real_images.import_image(selection.server, selection.release)
    next_image = (
        real_images.import_image(selection.next, selection.next_release)
        if selection.next
        else real_images.add_second_tag(image)
    )
    binary = "" if selection.server.is_archive else str(selection.server.path.resolve())
    return Server(image.profile, image.name, next_image.name, binary)


def run_tests(
    server: Server, pytest_arguments: list[str], core_only: bool, timeout_seconds: float | None = None
) -> int:
    """Run the tests on a server, and return pytest's exit code.

    :param core_only: run only the core tests, two files at a time. The full suite runs serially, because it
        takes measurements.
    :param timeout_seconds: stop the tests after this time and return ``TIMEOUT_EXIT_CODE``.
    """
    mode_options = ["-m", "core", "-n", "2", "--dist", "loadfile"] if core_only else ["-v"]
    command = [sys.executable, "-m", "pytest", "-q", *mode_options, *pytest_arguments, *TEST_FOLDERS]
    with subprocess.Popen(
        command, cwd=ROOT, env={**os.environ, **build_server_environment(server)}
    ) as process:
        try:
            return process.wait(timeout_seconds)
        except subprocess.TimeoutExpired:
            print(f"real: The tests timed out after {timeout_seconds:.0f} s.", flush=True)
            process.terminate()
            process.wait()
            return TIMEOUT_EXIT_CODE


def _build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python3 -m tests.scripts.real", description=__doc__)
    parser.add_argument(
        "--running", action="store_true", help="use the running cluster, even if another checkout created it"
    )
    parser.add_argument("--core", action="store_true", help="run only the core tests, as a build server does")
    parser.add_argument("words", nargs="*", help="arguments for pytest, after --")
    return parser


def main() -> int:
    """Build and import the server images, run the tests, and return the exit code."""
    options = _build_parser().parse_args()
    server_path, next_path = os.environ.get("SERVER", ""), os.environ.get("NEXT", "")
    if not server_path:
        print(NO_SERVER_MESSAGE)
        return 0
    try:
        selection = validate_servers(Path(server_path), Path(next_path) if next_path else None)
        if not options.running:
            cluster.ensure_running()
        server = import_images(selection)
    except CommandError as error:
        print(f"real: {error}", file=sys.stderr)
        return 2
    return run_tests(server, options.words, options.core)


if __name__ == "__main__":
    sys.exit(main())
