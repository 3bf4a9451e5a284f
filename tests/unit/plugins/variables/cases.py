# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one play for many cases. Each case is an inventory host with its own variables files."""

import json
import re
import typing as t

import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.unit.plugins.playbooks import run_playbook

COLLECTION = "robustmq.placement_center"
VAULT_PASSWORD = "marlin77"


class Inline(str):
    """Text that is written as an inline vault value."""


class Unsafe(str):
    """Text that is written with the tag !unsafe."""


class Unquoted(str):
    """A number that is written exactly as given."""


class Case(t.NamedTuple):
    variables: dict
    vault: dict | None = None  # the content of an encrypted file


class Run(t.NamedTuple):
    output: str
    failures: dict  # the first failed result of each host
    last_failure: dict | None


class Dumper(yaml.SafeDumper):
    pass


def encrypt(text):
    return VaultLib().encrypt(str(text), VaultSecret(VAULT_PASSWORD.encode())).decode()


Dumper.add_representer(Inline, lambda dumper, text: dumper.represent_scalar("!vault", encrypt(text), "|"))
Dumper.add_representer(Unsafe, lambda dumper, text: dumper.represent_scalar("!unsafe", str(text), '"'))
Dumper.add_representer(
    Unquoted, lambda dumper, text: dumper.represent_scalar("tag:yaml.org,2002:int", str(text))
)


def dump(value):
    return yaml.dump(value, Dumper=Dumper, sort_keys=False, width=1000)


def build_play(**keywords):
    """Return a user's own play on all cases."""
    return [{"hosts": "cases", "connection": "local", "gather_facts": False, **keywords}]


def run_cases(folder, playbook, cases, *options, password=VAULT_PASSWORD, kubeconfig=None):
    """Run a playbook of the collection, or a list of plays.

    Without a kubeconfig, a case whose variables are accepted fails later with ``unreachable``.

    :param password: the vault password that the run gets; None means none.
    """
    for host, case in cases.items():
        files = folder / "inventory/host_vars" / host
        files.mkdir(parents=True)
        (files / "plain.yml").write_text(dump(case.variables))
        if case.vault:
            (files / "vault.yml").write_text(encrypt(dump(case.vault)))
    (folder / "inventory/hosts").write_text("\n".join(["[cases]", *cases, ""]))
    if isinstance(playbook, str):
        arguments = [f"{COLLECTION}.{playbook}", "-e", "pc_hosts=cases"]
    else:
        (folder / "play.yml").write_text(dump(playbook))
        arguments = ["play.yml"]
    if password:
        (folder / "password").write_text(password)
        arguments += ["--vault-password-file", "password"]
    env = {"K8S_AUTH_KUBECONFIG": kubeconfig or str(folder / "missing")}
    process = run_playbook(folder, [*arguments, "-i", "inventory/hosts", "-v", *options], env)
    failures, failure = {}, None
    for match in re.finditer(r"(?m)^fatal: \[(\w+)\]: FAILED! => ", process.stdout):
        failure = json.JSONDecoder().raw_decode(process.stdout, match.end())[0]
        failures.setdefault(match[1], failure)
    return Run(process.stdout + process.stderr, failures, failure)


def run_in_waves(folder, playbook, cases, *options, **settings):
    """Run a playbook again without the cases that failed, because in some a failure ends the play for all."""
    output, failures = "", {}
    while remaining := {host: case for host, case in cases.items() if host not in failures}:
        run = run_cases(folder / f"after{len(failures)}", playbook, remaining, *options, **settings)
        output, failures = output + run.output, failures | run.failures
        if not run.failures:
            break
    return Run(output, failures, run.last_failure)
