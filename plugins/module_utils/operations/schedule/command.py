# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line of a scheduled Job's container. Pure."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping

from ...base.aliases import Options
from .collection_parts import MOUNT_PATH

EXIT_NO_ANSIBLE, EXIT_COLLECTION_CHANGED = 80, 82
RETRIED_CODE = "operation_running"  # another operation holds the cluster's Lease
MAX_ATTEMPTS, RETRY_PAUSE_SECONDS = 60, 30
# Names the file into which a failed playbook writes its reason code and its summary, one line each.
RESULT_FILE_VARIABLE = "_PC_RESULT_FILE"

# The Jobs' accounts may replace ConfigMaps, but not CronJobs. So the hash is an argument, and nothing is
# unpacked unless it matches.
UNPACK_PROGRAM = f"""\
import hashlib, io, pathlib, sys, tarfile
archive = b"".join(path.read_bytes() for path in sorted(pathlib.Path(sys.argv[1]).glob("part-*")))
if hashlib.sha256(archive).hexdigest() != sys.argv[2]:
    print("A ConfigMap of the collection was changed or deleted. Run the schedule playbook again.")
    sys.exit({EXIT_COLLECTION_CHANGED})
tarfile.open(fileobj=io.BytesIO(archive)).extractall("collections")
"""
# No text of the user is part of the script. The summary of a failure becomes the container's termination
# message, which ``status`` shows. Ansible's own Python unpacks, because an image may have no tar.
SCRIPT = f"""\
parts=$1 sha256=$2 playbook=$3 variables=$4
export {RESULT_FILE_VARIABLE}="$PWD/result" ANSIBLE_COLLECTIONS_PATH="$PWD/collections"
run() {{ "$@" 2>&1 & child=$!; wait "$child"; }}
trap 'kill "$child"; wait; exit 143' TERM
ansible=$(command -v ansible-playbook) || {{ echo "ansible-playbook not found"; exit {EXIT_NO_ANSIBLE}; }}
read -r shebang <"$ansible"
${{shebang#??}} -W ignore -c '{UNPACK_PROGRAM}' "$parts" "$sha256" || exit
attempt=1
while :; do
  : >result
  run ansible-playbook "robustmq.placement_center.$playbook" -e "$variables" && exit 0
  code=$?
  {{ read -r reason; read -r summary; }} <result
  case $playbook:$reason in
    backup:asleep) echo "The cluster is hibernated, so no backup is needed."; exit 0 ;;
    *:{RETRIED_CODE}) ;;
    *) break ;;
  esac
  [ $attempt -ge {MAX_ATTEMPTS} ] && break
  attempt=$((attempt + 1))
  echo "Another operation is running. Trying again in {RETRY_PAUSE_SECONDS} s."
  run sleep {RETRY_PAUSE_SECONDS}
done
printf '%.3000s' "$summary" >"${{TERMINATION_LOG:-/dev/termination-log}}"
exit "$code"
"""


def build_command(playbook: str, variables: Options, archive_sha256: str) -> list[str]:
    """Return the container's command. Neither the kubelet, the shell nor Ansible expands the variables."""
    extra_vars = json.dumps(_mark_unsafe(variables), sort_keys=True)
    words = ["/bin/sh", "-c", SCRIPT, "sh", MOUNT_PATH, archive_sha256, playbook, extra_vars]
    return [word.replace("$", "$$") for word in words]  # the kubelet expands $(NAME), and turns $$ into $


def _mark_unsafe(value: t.Any) -> t.Any:
    """Return the value with every string that looks like a template marked as plain text for Ansible."""
    if isinstance(value, Mapping):
        return {key: _mark_unsafe(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_mark_unsafe(item) for item in value]
    is_template = isinstance(value, str) and ("{" in value or value.startswith("#jinja2"))
    return {"__ansible_unsafe": value} if is_template else value
