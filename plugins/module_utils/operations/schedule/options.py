# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the schedules, and selects the playbook variables that each Job gets. Pure."""

from __future__ import annotations

import typing as t

from ...base.aliases import Object, Options
from ...base.errors import BadInput
from ...base.spelling.metrics_dest import parse_pushgateway_url
from ...base.untrusted import parse_non_negative_int
from ...cluster.names import AUTO_PROFILE
from ...engine.option_spelling import find_time_unit, normalize_option
from ...server.profiles import PROFILES
from . import cron
from .render import DEFAULT_IMAGE, PLAYBOOKS

_COMMON = ("pc_profile", "pc_request_timeout", "pc_max_lag")
_MOVER = (
    *("pc_backup_repository", "pc_backup_secret", "pc_backup_service_account", "pc_backup_ca"),
    *("pc_restic_image", "pc_rclone_image", "pc_mover_resources", "pc_step_timeout"),
)
VARIABLES_BY_PLAYBOOK = {
    "backup": (
        *_COMMON,
        *_MOVER,
        *("pc_backup_method", "pc_backup_source", "pc_grade_c", "pc_snapshot_class", "pc_backup_verify"),
        *("pc_backup_include_secrets", "pc_allow_small", "pc_keep_last", "pc_keep_daily", "pc_keep_weekly"),
    ),
    "drill": (*_COMMON, *_MOVER, "pc_drill_namespace", "pc_stable_seconds"),
    "status": (
        *_COMMON,
        *("pc_backup_max_age", "pc_proof_max_age", "pc_content", "pc_checks", "pc_measure_timeout"),
        *("pc_min_free_percent", "pc_metrics_dest", "pc_status_probe", "pc_mqtt_secret"),
    ),
}
PACKAGE_BY_VARIABLE = {"pc_checks": "jmespath", "pc_status_probe": "paho-mqtt"}  # not in the default image
DRILL_NAMESPACE_HINT = "Create an empty namespace, and set ``pc_drill_namespace`` to its name."
SIGNING_KEY_FILE = "pc_backup_signing_key_file"
CRON_HINT = 'Use five fields (minute, hour, day of month, month, day of week), for example "15 3 * * *".'


def parse_schedules(schedules: Options) -> dict[str, str]:
    """Return the cron expression of each scheduled playbook. The API server checks the syntax later.

    :raises BadInput: a key is not a playbook that can be scheduled, or a value can never match.
    """
    parsed = {}
    for playbook, expression in schedules.items():
        if playbook not in PLAYBOOKS:
            hint = f"Use only these keys in ``pc_schedules``: {', '.join(PLAYBOOKS)}."
            raise BadInput("schedules", playbook, "this playbook cannot be scheduled.", hint)
        fields = expression.split() if isinstance(expression, str) else []
        if not fields:
            hint = f"{CRON_HINT} To remove the schedule, remove its key."
            raise BadInput(f"schedules.{playbook}", expression, "it is not a cron expression.", hint)
        if cron.list_run_times(expression, "UTC", 0, 1) == []:
            problem = "that date does not exist, so the schedule would never run."
            raise BadInput(f"schedules.{playbook}", expression, problem, CRON_HINT)
        parsed[playbook] = " ".join(fields)
    return parsed


def select_variables(playbook: str, variables: Options) -> Object:
    """Return the variables that are set and that the playbook reads, in their canonical spelling.

    :raises BadInput: a variable is unknown or invalid, or cannot work in a Job.
    """
    given = {name: value for name, value in variables.items() if value not in (None, "", [], {})}
    known = {SIGNING_KEY_FILE}.union(*VARIABLES_BY_PLAYBOOK.values())
    for name in sorted(given.keys() - known):
        hint = f"Use only these variables: {', '.join(sorted(known - {SIGNING_KEY_FILE}))}."
        raise BadInput("variables", name, "this variable cannot be passed to a scheduled Job.", hint)
    if SIGNING_KEY_FILE in given and playbook != "status":
        raise BadInput(
            SIGNING_KEY_FILE,
            given[SIGNING_KEY_FILE],
            f"the scheduled {playbook} runs in a pod, which cannot read a file on this machine.",
            "Store the signing key in the Secret NAME-backup-key, where NAME is the cluster's name, and unset"
            f" ``{SIGNING_KEY_FILE}``. To keep the key outside Kubernetes, schedule the backup with AWX or"
            " cron instead.",
        )
    if playbook == "drill" and "pc_drill_namespace" not in given:
        raise BadInput(
            "pc_drill_namespace",
            "",
            "a scheduled drill needs its own namespace, so that its permissions can be limited to it.",
            DRILL_NAMESPACE_HINT,
        )

    selected = {
        name: _normalize(name, given[name]) for name in VARIABLES_BY_PLAYBOOK[playbook] if name in given
    }
    dest = str(selected.pop("pc_metrics_dest", ""))
    if parse_pushgateway_url(dest, "pc_metrics_dest"):  # a file would vanish with the pod
        if "@" in dest:
            raise BadInput(
                "pc_metrics_dest",
                f"...@{dest.rpartition('@')[2]}",
                "it must not contain credentials, because other users can read a CronJob.",
                "Use a Pushgateway that needs no password, or unset ``pc_metrics_dest`` so that the"
                " playbook deploys its own Pushgateway.",
            )
        selected["pc_metrics_dest"] = dest
    return selected


def check_image_has_packages(image: str, variables: Options) -> None:
    """Raise BadInput if a Job's variable needs a Python package that the default image does not have."""
    for name, package in PACKAGE_BY_VARIABLE.items():
        if image == DEFAULT_IMAGE and variables.get(name):
            raise BadInput(
                name,
                variables[name],
                f"the scheduled status would need the Python package {package}, which the image {image} does"
                " not have.",
                f"Set ``pc_schedule_image`` to an image that adds {package} to that image, or unset"
                f" ``{name}`` for this playbook.",
            )


def _normalize(name: str, value: t.Any) -> t.Any:
    """Return the canonical spelling of a variable's value.

    :raises BadInput: the value is invalid.
    """
    if name == "pc_profile":
        return normalize_option("profile", value, name, {"choices": [AUTO_PROFILE, *sorted(PROFILES)]})
    option = "source" if name == "pc_backup_source" else name.removeprefix("pc_")
    normalized = normalize_option(option, value, name)
    if not find_time_unit(option) and option not in ("keep_last", "max_lag"):
        return normalized
    number = parse_non_negative_int(str(normalized))
    if number is None:
        raise BadInput(name, value, "it must be an integer, 0 or more.", "Correct the value.")
    return number
