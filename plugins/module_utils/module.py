# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and ends a module. This is the only file that uses AnsibleModule, exit_json and fail_json."""

from __future__ import annotations

import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from . import typed
from .aliases import Options
from .connection import AUTH_SPEC
from .context import CLUSTER_SPEC, ModuleContext
from .errors import BadInput, PcError
from .k8s import auth
from .redact import Redactor, presentable, readable

CONTENT = "the content of a kubeconfig"  # what Ansible knows in place of it
WRITTEN_BACK = {"template"}  # results that another task writes to the cluster, as they are
# The result keys that contain messages. All other keys contain data, in which backticks are kept.
MESSAGE_KEYS = frozenset(
    {"msg", "hint", "summary", "refusals", "reasons", "concerns", "screen", "table", "plan", "notes"}
    | {"next_action", "restart", "outages", "failed_items", "moves", "broker", "foreign", "orphans"}
)


class Kubeconfig(str):
    """The option's type: ``raw`` by its name, as it is documented, and a converter to Ansible.

    A path stays. A content is kept from Ansible, which logs every parameter before anybody could tell it what
    in there is secret, and returns them all; as a text it is a mistake, and nobody needs it.
    """

    content: t.Any = None

    def __call__(self, given: t.Any) -> str:
        """The path, or what stands for a content."""
        if not isinstance(given, str):
            self.content = given
        elif "\n" not in given and Redactor().line(given) == given:
            return given
        return CONTENT


OWN_KEYS = ("env", "values")  # options whose keys are somebody's own: what stands there may be a secret


def shown(options: t.Any) -> t.Any:
    """Options as Ansible may log and return them, which it does with all of them."""
    redactor = Redactor()
    if not isinstance(options, dict):
        return options
    found = {}
    for name, value in options.items():
        if name in OWN_KEYS:
            found[name] = redactor.tree(value, free=True)
        elif name == "proxy" and isinstance(value, str):
            found[name] = redactor.line(value)
        else:
            found[name] = shown(value)
    return found


class Module(AnsibleModule):
    """Tells the system's log what it was called with, but for secrets."""

    params: dict[str, t.Any]

    def fail_json(self, *words: t.Any, **facts: t.Any) -> None:
        """What Ansible itself refuses is an option, and has a code too."""
        super().fail_json(*words, **{"reason": "bad_input", **facts})

    def _log_invocation(self) -> None:
        given, self.params = self.params, shown(self.params)
        try:
            super()._log_invocation()
        finally:
            self.params = given


def no_negative(spec: t.Mapping[str, t.Any], given: t.Mapping[str, t.Any], above: str = "") -> None:
    """Other programs take -1 for "all" or "without end"; here it would be a number like any, and a backup
    with ``keep_last: -1`` would keep one.

    :raises BadInput: an option is a number below zero.
    """
    for name, option in spec.items():
        value = given.get(name)
        if option.get("type") == "int" and value is not None and value < 0:
            hint = "Set a number that is 0 or more, or omit the option to use its default."
            raise BadInput(f"{above}{name}", value, "it must be 0 or more.", hint)
        if isinstance(value, dict):
            no_negative(option.get("options") or {}, value, f"{above}{name}.")


def _strip_message_markup(result: dict[str, t.Any]) -> dict[str, t.Any]:
    return {key: typed.strip_markup(value) if key in MESSAGE_KEYS else value for key, value in result.items()}


def run(
    work: t.Callable[[ModuleContext], dict[str, t.Any]],
    spec: dict[str, t.Any],
    read_only: bool | t.Callable[[Options], bool] = False,
) -> None:
    """Give ``work`` its job and Ansible its answer; an error of the family is a failure with its facts.

    :param read_only: whether the module leaves the StatefulSet and its members alone, with these options.
        Only such a module accepts a StatefulSet that another controller owns.
    """
    kubeconfig = Kubeconfig("raw")
    options = {**AUTH_SPEC, **CLUSTER_SPEC, **spec, "kubeconfig": {"type": kubeconfig}}
    module = Module(argument_spec=options, supports_check_mode=True)
    module.no_log_values.update(auth.secrets_of(kubeconfig.content))
    called = {"invocation": {"module_args": shown(module.params)}}
    contents = {} if kubeconfig.content is None else {"kubeconfig": kubeconfig.content}
    program = typed.kubectl({**module.params, **contents}, os.environ)

    try:
        no_negative(options, module.params)
        reads = read_only(module.params) if callable(read_only) else read_only
        result = work(ModuleContext({**module.params, **contents}, module.check_mode, reads))
    except PcError as exc:
        said = {"msg": readable(exc.words), "hint": readable(exc.hint)}
        facts = presentable({"changed": False, **exc.partial})
        failure = typed.reaching({**facts, **said}, program)
        if literals := typed.list_literals(failure["hint"]):
            failure["hint_literals"] = literals  # the summary derives its commands from these
        module.fail_json(reason=exc.reason, **_strip_message_markup(failure), **presentable(called))
    else:
        for text in result.pop("warnings", ()):
            module.warn(typed.strip_markup(readable(text)))
        told = {}
        for name, each in result.items():
            told[name] = each if name in WRITTEN_BACK else typed.reaching(presentable(each), program)
        module.exit_json(**_strip_message_markup(told), **called)
