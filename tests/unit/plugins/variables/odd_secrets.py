# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create seeded cases that put odd text into every variable that can contain a secret."""

import os
import random
import string

from tests.unit.plugins.variables.cases import Case, Inline, Unquoted

IS_THOROUGH = bool(os.environ.get("THOROUGH"))
SEED = random.randrange(10**9) if IS_THOROUGH else 20270102
TEMPLATE_TEXTS = (
    "{#",
    "{%",
    "{{",
    "{{ MARK }}",
    "{{MARK}}",
    "{% MARK %}",
    "{{ 1 | MARK }}",
    "{{ 'MARK' + 1 }}",
)
ODD_TEXTS = (
    "",
    " ",
    "'",
    '"',
    "\\",
    "\n",
    "\r",
    "\t",
    ": ",
    ", ",
    "=",
    "#",
    "@",
    "/",
    "[",
    "}",
    "%s",
    "é",
    "$(",
)


def build_users(secret):
    return [{"name": "gate", "password": "NEIGHBOUR"}, {"name": "door", "password": secret}]


def build_env(secret):
    return {"API_TOKEN": "NEIGHBOUR", "DB_PASSWORD": secret}


def build_config(secret):
    return {"llm_client": {"token": "NEIGHBOUR"}, "admin": {"password": secret}}


def build_kubeconfig(secret):
    return {"users": [{"name": "u", "user": {"password": "NEIGHBOUR", "token": secret}}]}


def build_url(secret):
    return f"https://user:{secret}@127.0.0.1/metrics"


def build_repository(secret):
    return f"rest:{build_url(secret)}"


# Every variable that can contain a secret, with a playbook or role that reads it.
PLAYBOOK_VARIABLES = {
    "broker": {"pc_broker_users": build_users, "pc_broker_config": build_config},
    "deploy": {"pc_env": build_env, "pc_config": build_config},
    "upgrade": {"pc_env": build_env, "pc_config": build_config},
    "status": {"pc_kubeconfig": build_kubeconfig, "pc_metrics_dest": build_url},
    "backup": {"pc_backup_repository": build_repository},
}
ROLE_VARIABLES = {
    "broker": {"broker_users": build_users, "broker_config": build_config},
    "statefulset": {"statefulset_env": build_env},
    "config": {"config_values": build_config},
    "backup": {"backup_repository": build_repository},
}


class Secrets:
    """Creates secrets from random words, and remembers the words."""

    def __init__(self, subject):
        self.random, self.words = random.Random(f"{SEED} {subject}"), ["NEIGHBOUR"]

    def create_word(self, letters=string.ascii_lowercase):
        self.words.append("".join(self.random.choices(letters, k=10)))
        return self.words[-1]

    def create(self, texts):
        middle = self.random.choice(texts).replace("MARK", self.create_word())
        return f"{self.create_word()}{middle}{self.create_word()}"

    def build_cases(self, variables, with_templates=True):
        """Return a case for each variable and each way in which its secret can be written."""
        cases = []
        for name, build in [*variables.items()] * (5 if IS_THOROUGH else 1):
            invalid_templates = [
                Case({name: build(self.create(TEMPLATE_TEXTS))}),
                Case({}, {name: build(self.create(TEMPLATE_TEXTS))}),
                Case({name: build("{{ vault_secret }}")}, {"vault_secret": self.create(TEMPLATE_TEXTS)}),
                Case({name: build("{{ vault_missing }}")}),
            ]
            cases += invalid_templates if with_templates else []
            cases.append(Case({name: build(self.create(ODD_TEXTS))}))
            if not isinstance(build(""), str):
                cases += [
                    Case({name: build(Inline(self.create(TEMPLATE_TEXTS + ODD_TEXTS)))}),
                    Case({name: build(Unquoted(f"0{self.create_word('1234567')}"))}),
                    Case({name: build(int(self.create_word("123456789")))}),
                    Case({name: [build(self.create(ODD_TEXTS))]}),  # a wrong type
                    Case({name: f"{build(self.create(ODD_TEXTS))} ]"}),  # text that cannot be parsed
                ]
        return {f"case{number}": case for number, case in enumerate(cases)}

    def list_lines_with_a_secret(self, output):
        return [line[:300] for line in output.splitlines() if any(word in line for word in self.words)]
