# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create this checkout's Python environment if necessary, then print its variables or run a command in it.

python3 -m tools.environment exports        print export lines for `eval`
python3 -m tools.environment run CMD...     run CMD in the environment
python3 -m tools.environment oldest CMD...  run CMD with the oldest supported Python and ansible-core
"""

import fcntl
import hashlib
import os
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from testbed import paths
from tools.support import apt, interpreters
from tools.support.interpreters import Interpreter
from tools.support.progress import ToolError, log_progress, run_quietly

ROOT = Path(__file__).resolve().parent.parent
COLLECTION = "robustmq.placement_center"
REQUIREMENTS = ROOT / "requirements"
ENVIRONMENTS = paths.CACHE_DIR / "python"
IN_USE_SECONDS = 6 * 3600  # longer than any run; each run first updates its environment's mtime
KEEP_ENVIRONMENTS = 2
PYTHON_FINDERS = {"run": interpreters.find_newest, "oldest": interpreters.find_oldest}  # by subcommand
# This file is written last. A folder without it is left from an interrupted setup and is recreated.
COMPLETE_MARKER = "complete"


def main(arguments: list[str]) -> int:
    """Run the subcommand in the arguments, and return the exit code."""
    if arguments == ["exports"]:
        for name, value in build_shell_variables(ensure_environment()).items():
            print(f"export {name}={shlex.quote(value)}")
        return 0
    if len(arguments) > 1 and arguments[0] in PYTHON_FINDERS:
        return exec_in_environment(arguments[1:], ensure_environment(PYTHON_FINDERS[arguments[0]]))
    print(__doc__, file=sys.stderr)
    return 2


def exec_in_environment(command: list[str], folder: Path) -> int:
    """Replace this process with the command, running in the Python environment in ``folder``."""
    environment = get_inherited_variables() | build_shell_variables(folder)
    sys.stdout.flush()
    try:
        os.execvpe(command[0], command, environment)
    except FileNotFoundError as error:
        raise ToolError(f"Cannot find the command {command[0]} in the Python environment.") from error


def get_inherited_variables() -> dict[str, str]:
    """Return the environment variables without those that pass flags and job slots to a nested make."""
    make_variables = ("MAKEFLAGS", "MFLAGS", "MAKELEVEL")
    return {name: value for name, value in os.environ.items() if name not in make_variables}


def build_venv_variables(folder: Path) -> dict[str, str]:
    """Return the PATH and VIRTUAL_ENV that activate a virtual environment."""
    path = os.environ.get("PATH", os.defpath)
    return {"PATH": f"{folder / 'bin'}{os.pathsep}{path}", "VIRTUAL_ENV": str(folder)}


def build_shell_variables(folder: Path) -> dict[str, str]:
    """Return the variables that give a shell the Python environment, the collection and the test cluster."""
    search_path = [
        str(folder / "bin"),
        str(paths.BIN_DIR),
        *os.environ.get("PATH", os.defpath).split(os.pathsep),
    ]
    kubeconfig = str(paths.ADMIN_KUBECONFIG)
    return {
        "PATH": os.pathsep.join(dict.fromkeys(search_path)),
        "VIRTUAL_ENV": str(folder),
        "KUBECONFIG": kubeconfig,
        "K8S_AUTH_KUBECONFIG": kubeconfig,
        # openshift-client looks for `oc`; kubectl accepts the same subcommands.
        "OPENSHIFT_CLIENT_PYTHON_DEFAULT_OC_PATH": str(paths.BIN_DIR / "kubectl"),
        "ANSIBLE_COLLECTIONS_PATH": str(ensure_collections_folder()),
        # Modules need the environment's libraries, so discovery would find the wrong Python.
        "ANSIBLE_PYTHON_INTERPRETER": str(folder / "bin" / "python"),
        # Container images often set this, and every Ansible run would then compile the plugins again.
        "PYTHONDONTWRITEBYTECODE": "",
        "ANSIBLE_LOCALHOST_WARNING": "False",
        "ANSIBLE_INVENTORY_UNPARSED_WARNING": "False",
        "ANSIBLE_NOCOWS": "1",
    }


def list_checkout_files() -> list[str]:
    """Return the relative path of every existing file that git tracks or would track, sorted."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    return sorted(name for name in listed.split("\0") if (ROOT / name).is_file())


def ensure_collections_folder() -> Path:
    """Return a folder for ANSIBLE_COLLECTIONS_PATH that contains a link to this checkout."""
    key = hashlib.sha256(str(ROOT).encode()).hexdigest()[:12]
    folder = paths.CACHE_DIR / "collections" / key
    link = folder / "ansible_collections" / Path(*COLLECTION.split("."))
    link.parent.mkdir(parents=True, exist_ok=True)
    with suppress(FileExistsError):  # from an earlier run, or from a stage that runs at the same time
        link.symlink_to(ROOT)
    return folder


def ensure_environment(find: Callable[[], Interpreter | None] = interpreters.find_newest) -> Path:
    """Return the folder of the environment for the Python that ``find`` selects. Create it if necessary."""
    python = find_python(find)
    return ensure_pinned_environment(python, choose_requirements_file(python), ENVIRONMENTS)


def ensure_pinned_environment(python: Interpreter, pins: Path, parent_folder: Path) -> Path:
    """Return the folder of an environment with exactly the pinned packages. Create it if necessary.

    :param parent_folder: must contain only versions of this environment, because old ones are removed.
    """
    key = hashlib.sha256(pins.read_bytes() + python.version.encode()).hexdigest()[:12]
    folder = parent_folder / f"{python.version}-{key}"
    if not (folder / COMPLETE_MARKER).exists():
        with lock_folder(folder):
            if not (folder / COMPLETE_MARKER).exists():
                create_environment(python, pins, folder)
    os.utime(folder)
    return folder


def find_python(find: Callable[[], Interpreter | None]) -> Interpreter:
    """Return the Python that ``find`` selects. If there is none, install Debian's packages and try again."""
    python = find()
    if python is None:
        apt.install_packages(REQUIREMENTS / "debian-packages.txt")
        python = find()
    if python is None:
        raise ToolError(
            f"Cannot find a Python between 3.{interpreters.OLDEST_MINOR} and 3.{interpreters.NEWEST_MINOR}"
            " that has venv and ensurepip."
        )
    return python


def choose_requirements_file(python: Interpreter) -> Path:
    """Return the pinned requirements file for this Python version."""
    return REQUIREMENTS / ("python311.txt" if python.minor < 13 else "python313.txt")


@contextmanager
def lock_folder(folder: Path) -> Iterator[None]:
    """Hold an exclusive file lock for a folder while the block runs. Other processes wait for the lock."""
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(folder.parent / f".{folder.name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def create_environment(python: Interpreter, pins: Path, folder: Path) -> None:
    """Create a virtual environment at its final path. It cannot be moved, as its scripts contain the path."""
    shutil.rmtree(folder, ignore_errors=True)
    log_progress(
        f"creating the Python environment with Python {python.version} and {pins.name} (once, about a minute)"
    )
    log_file = folder.parent / f"{folder.name}.log"
    run_quietly([python.path, "-m", "venv", str(folder)], "creating the virtual environment", log_file)
    run_module = [str(folder / "bin" / "python"), "-m"]
    # Everything is pinned, so there is nothing to resolve. Python compiles the files that are really used.
    install = ["pip", "install", "--no-deps", "--no-compile", "--require-hashes", "-r", str(pins)]
    run_quietly([*run_module, *install], "installing Python packages", log_file)
    (folder / COMPLETE_MARKER).touch()
    remove_old_environments(folder)
    log_progress(f"the Python environment is ready in {folder}")


def remove_old_environments(current: Path) -> None:
    """Remove all but the most recently used environments.

    The current environment always stays, and so does any that another checkout may still be using.
    """
    others = [
        path for path in current.parent.iterdir() if (path / COMPLETE_MARKER).exists() and path != current
    ]
    others.sort(key=lambda path: path.stat().st_mtime, reverse=True)
    for old in others[KEEP_ENVIRONMENTS - 1 :]:
        if time.time() - old.stat().st_mtime < IN_USE_SECONDS:
            continue
        log_progress(f"removing the old environment {old.name}")
        (old / COMPLETE_MARKER).unlink()
        shutil.rmtree(old)


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except ToolError as problem:
        sys.exit(f"environment: {problem}")
