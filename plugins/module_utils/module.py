# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a module starts, says how it goes, and ends: the only AnsibleModule, exit_json and fail_json."""

from __future__ import annotations

import contextlib
import fcntl
import os
import typing as t
from dataclasses import dataclass
from functools import cached_property

from ansible.module_utils.basic import AnsibleModule

from . import typed
from .aliases import LOCK, Object, Options
from .cluster import dress
from .cluster.names import AUTO, choose_profile, controller_refusals
from .errors import BadInput, Forbidden, PcError, raise_first
from .k8s import auth, client
from .redact import Redactor, presentable, readable
from .server.profiles import PROFILES, Profile

# kubernetes.core's connection options, word for word (compared by tests/unit/test_contract.py).
AUTH_SPEC: dict[str, t.Any] = {
    "kubeconfig": {"type": "raw"},
    "context": {},
    "host": {},
    "api_key": {"no_log": True},
    "username": {},
    "password": {"no_log": True},
    "validate_certs": {"type": "bool", "aliases": ["verify_ssl"]},
    "ca_cert": {"type": "path", "aliases": ["ssl_ca_cert"]},
    "client_cert": {"type": "path", "aliases": ["cert_file"]},
    "client_key": {"type": "path", "aliases": ["key_file"]},
    "proxy": {"type": "str"},
    "no_proxy": {"type": "str"},
    "proxy_headers": {
        "type": "dict",
        "options": {
            "proxy_basic_auth": {"type": "str", "no_log": True},
            "basic_auth": {"type": "str", "no_log": True},
            "user_agent": {"type": "str"},
        },
    },
    "persist_config": {"type": "bool"},
    "impersonate_user": {},
    "impersonate_groups": {"type": "list", "elements": "str"},
}


CLUSTER_SPEC: dict[str, t.Any] = {
    "namespace": {"type": "str", "default": "robustmq"},
    "name": {"type": "str", "default": "placement-center"},
    "profile": {"type": "str", "default": AUTO, "choices": [AUTO, *sorted(PROFILES)]},
    "request_timeout": {"type": "int", "default": 5},
}


@dataclass(frozen=True)
class Job:
    """What a module's ``work`` is given."""

    params: dict[str, t.Any]
    check_mode: bool
    read_only: bool = False  # the module does not change the StatefulSet or its members

    @cached_property
    def profile(self) -> Profile:
        """The server's generation; asks for the StatefulSet, once.

        :raises Refused: the set has another than the option says.
        """
        return self.profile_of(self.kube.get("StatefulSet", self.name, self.namespace))

    def profile_of(self, set_object: Object | None) -> Profile:
        """The same, of a set that was read already."""
        return choose_profile(set_object, self.params["profile"])

    @cached_property
    def kube(self) -> client.Kube:
        """The cluster; connected when first asked for, so that bad options are told before that."""
        return self.own_kube()

    def own_kube(self) -> client.Kube:
        """Another connection, for somebody who must not wait for the first one's requests."""
        options = {name: self.params[name] for name in AUTH_SPEC}
        made = client.Kube(options, self.params["request_timeout"])
        if dress.LABELS_SPEC.keys() <= self.params.keys():
            made.dress = self._dressed
        if not self.read_only:
            made.check_read = self._reject_controlled
        return made

    def _reject_controlled(self, kind: str, found: Object) -> None:
        """Reject a StatefulSet that another controller owns. Every module reads it before a write."""
        meta = found["metadata"]
        if (kind, meta.get("namespace"), meta["name"]) == ("StatefulSet", self.namespace, self.name):
            raise_first(controller_refusals(found))

    def _dressed(self, obj: Object) -> Object:
        return self._as_the_set(obj)

    @cached_property
    def _as_the_set(self) -> t.Callable[[Object], Object]:
        """Asks for the set when the first object is made, and never again."""
        return self.dressing(self.kube.get("StatefulSet", self.name, self.namespace))

    def dressing(self, set_object: Object | None) -> t.Callable[[Object], Object]:
        """What gives an object all that the options say, and what this set has where they say nothing."""
        worn = dress.like(set_object, dress.told(self.params), self._selectors(set_object))

        def put_on(obj: Object) -> Object:
            beside = set_object is not None and obj["kind"] in dress.RUNS  # else it shows what members may
            return dress.put_on(obj, worn, self.namespace, self._ranges if beside else ())

        return put_on

    @cached_property
    def _ranges(self) -> list[Object]:
        """The namespace's LimitRanges; who may not know them hears of them when a pod is refused."""
        with contextlib.suppress(Forbidden):
            return self.kube.find("LimitRange", self.namespace).items
        return []

    def _selectors(self, set_object: Object | None) -> list[Object]:
        """By which labels services find the members; asked only where a pod would carry some. Who may not
        know runs none that could serve.
        """
        if set_object is None or not dress.extra(set_object):
            return []
        found = []
        for name in sorted({self.name, str(set_object["spec"].get("serviceName") or self.name)}):
            with contextlib.suppress(Forbidden):
                service = self.kube.get("Service", name, self.namespace)
                found.append((service or {}).get("spec", {}).get("selector") or {})
        return found

    @property
    def namespace(self) -> str:
        """Where the cluster lives."""
        return str(self.params["namespace"])

    @property
    def name(self) -> str:
        """The StatefulSet's name."""
        return str(self.params["name"])


class Progress:
    """Says each line of a report when it is new or changed; silent without a file."""

    def __init__(self, path: str | None) -> None:
        self._path = path
        self._said: list[str] = []
        self._lock: int | None = None

    def tell(self, lines: t.Sequence[str]) -> None:
        """Append what differs from the last call, line by line."""
        before = self._said
        self._said = list(lines)
        for line in lines:
            if line not in before:
                self.say(line)

    def say(self, line: str) -> None:
        """Append one line. A full disk, or a folder that was tidied away, ends no operation."""
        if self._path:
            with contextlib.suppress(OSError), open(self._path, "a", encoding="utf-8") as told:
                told.write(f"{readable(line)}\n")

    @property
    def abandoned(self) -> bool:
        """Has the ansible-playbook that started this ended, or given the task up (``task_timeout``)? Where
        nobody reads there is nobody to ask, and the answer is no.
        """
        with contextlib.suppress(OSError):
            if self._lock is None:  # kept open: the folder goes with a task that was given up
                self._lock = os.open(f"{self._path}{LOCK}", os.O_RDONLY)
            fcntl.flock(self._lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
            return True
        return False


CONTENT = "the content of a kubeconfig"  # what Ansible knows in place of it
WRITTEN_BACK = {"template"}  # results that another task writes to the cluster, as they are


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
            hint = "write a number from 0; leave it away for the usual one"
            raise BadInput(f"{above}{name}", value, "is below zero", hint)
        if isinstance(value, dict):
            no_negative(option.get("options") or {}, value, f"{above}{name}.")


def run(
    work: t.Callable[[Job], dict[str, t.Any]],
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
        result = work(Job({**module.params, **contents}, module.check_mode, reads))
    except PcError as exc:
        said = {"msg": readable(exc.words), "hint": readable(exc.hint)}
        facts = presentable({"changed": False, **exc.partial})
        module.fail_json(
            reason=exc.reason, **typed.reaching({**facts, **said}, program), **presentable(called)
        )
    else:
        for text in result.pop("warnings", ()):
            module.warn(readable(text))
        told = {}
        for name, each in result.items():
            told[name] = each if name in WRITTEN_BACK else typed.reaching(presentable(each), program)
        module.exit_json(**told, **called)
