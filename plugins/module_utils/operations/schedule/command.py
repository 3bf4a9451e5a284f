# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line of a scheduled Job's container. Pure."""

from __future__ import annotations

import json
import typing as t

from ...base.aliases import Options

EXIT_NO_ANSIBLE, EXIT_NO_COLLECTION = 80, 81
RETRIED_CODE = "operation_running"  # another operation holds the cluster's Lease
MAX_ATTEMPTS, RETRY_PAUSE_SECONDS = 60, 30
# Names the file into which a failed playbook writes its reason code and its summary, one line each.
RESULT_FILE_VARIABLE = "_PC_RESULT_FILE"

# The arguments are the playbook's name and its variables, so no text of the user is part of the script. The
# summary of a failure becomes the container's termination message, which ``status`` shows. An image with
# release 0.2.0 of the collection writes no result file, so its reason code is taken from the log.
SCRIPT = f"""\
playbook=$1 variables=$2
export {RESULT_FILE_VARIABLE}="$PWD/result" ANSIBLE_LOG_PATH="$PWD/log"
run() {{ "$@" 2>&1 & child=$!; wait "$child"; }}
trap 'kill "$child"; wait; exit 143' TERM
command -v ansible-playbook >/dev/null || {{ echo "ansible-playbook not found"; exit {EXIT_NO_ANSIBLE}; }}
attempt=1
while :; do
  : >result; : >log
  run ansible-playbook "robustmq.placement_center.$playbook" -e "$variables" && exit 0
  code=$?
  if [ ! -s result ]; then
    case $(ansible-doc --json robustmq.placement_center.pc_health 2>/dev/null) in
      "{{}}") exit {EXIT_NO_COLLECTION} ;;
    esac
    sed -n 's/.*Result: *FAILED with reason code \\([a-z_]*\\).*/\\1/p' log >result
  fi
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


def build_command(playbook: str, variables: Options) -> list[str]:
    """Return the container's command. Neither the kubelet, the shell nor Ansible expands the variables."""
    words = ["/bin/sh", "-c", SCRIPT, "sh", playbook, json.dumps(_mark_unsafe(variables), sort_keys=True)]
    return [word.replace("$", "$$") for word in words]  # the kubelet expands $(NAME), and turns $$ into $


def _mark_unsafe(value: t.Any) -> t.Any:
    """Return the value with every string that looks like a template marked as plain text for Ansible."""
    if isinstance(value, t.Mapping):
        return {key: _mark_unsafe(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_mark_unsafe(item) for item in value]
    is_template = isinstance(value, str) and ("{" in value or value.startswith("#jinja2"))
    return {"__ansible_unsafe": value} if is_template else value
