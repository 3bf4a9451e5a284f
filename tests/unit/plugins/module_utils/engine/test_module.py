# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module logs no secrets, and its result contains no terminal control characters."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Callable

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import errors, reasons
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import context, module
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import kubectl_commands

from tests.unit.module_arguments import patch_module_args

Object = dict[str, t.Any]
CONFIG: Object = {
    "clusters": [{"name": "c", "cluster": {"server": "https://h", "proxy-url": "http://me:marlin77@p"}}],
    "users": [{"name": "u", "user": {"token": "swordfish", "client-key-data": "c3dvcmRmaXNo"}}],
}


def run_module(
    capsys: pytest.CaptureFixture[str], work: Callable[[context.ModuleContext], Object], **options: t.Any
) -> Object:
    with patch_module_args(options), pytest.raises(SystemExit):
        module.run(work, {})
    return t.cast(Object, json.loads(capsys.readouterr().out))


@pytest.mark.parametrize(
    "given", [CONFIG, json.dumps(CONFIG), json.dumps(CONFIG, indent=1), "swordfish\nb", "c3dvcmRmaXNo" * 30]
)
def test_kubeconfig_content_is_neither_logged_nor_returned(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], given: t.Any
) -> None:
    logged: list[str] = []
    monkeypatch.setattr(
        AnsibleModule, "log", lambda _self, *result, **more: logged.append(f"{result} {more}")
    )
    result = run_module(capsys, lambda ctx: {"same": ctx.options.kubeconfig == given}, kubeconfig=given)
    assert logged and module.CONTENT_PLACEHOLDER in str(logged)
    for secret in ("swordfish", "marlin77", "c3dvcmRmaXNo"):
        assert secret not in f"{logged} {result}"
    assert result["same"] is isinstance(given, dict)


def test_a_nested_secret_is_used_but_neither_logged_nor_returned(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    logged: list[str] = []
    monkeypatch.setattr(
        AnsibleModule, "log", lambda _self, *result, **more: logged.append(f"{result} {more}")
    )
    members = {"env": {"DB_PASSWORD": "swordfish", "LEVEL": "loud"}, "image": "pc:1"}
    spec = {"statefulset": {"type": "dict"}}
    options = {"statefulset": members, "proxy": "http://me:marlin77@p:1"}

    def work(ctx: context.ModuleContext) -> Object:
        return {"same": ctx.options.statefulset == members and ctx.options.proxy == options["proxy"]}

    with patch_module_args(options), pytest.raises(SystemExit):
        module.run(work, spec)
    result = json.loads(capsys.readouterr().out)
    assert result["same"] and logged
    for secret in ("swordfish", "marlin77"):
        assert secret not in f"{logged} {result}"
    assert "loud" in str(logged) and "pc:1" in str(logged)
    redacted = module.redact_options(options)  # some versions of Ansible return it
    assert "swordfish" not in str(redacted) and redacted["statefulset"]["env"]["LEVEL"] == "loud"


def test_module_receives_a_kubeconfig_path_unchanged(capsys: pytest.CaptureFixture[str]) -> None:
    assert (
        run_module(capsys, lambda ctx: {"path": ctx.options.kubeconfig}, kubeconfig="~/a b")["path"]
        == "~/a b"
    )


def test_kubectl_commands_in_a_result_get_the_connection_flags(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Without the flags, the command would scale a StatefulSet in kubectl's default cluster."""
    monkeypatch.setenv("K8S_AUTH_CONTEXT", "prod eu")
    command = "kubectl scale statefulset pc -n n --replicas=3"

    def refuse(_ctx: context.ModuleContext) -> Object:
        raise Refused("template_changed", "no", f"``{command}``", {"kept": [{"remove": command}]})

    result = run_module(capsys, refuse, kubeconfig="/etc/kc")
    expected = command.replace("kubectl", "kubectl --kubeconfig=/etc/kc '--context=prod eu'")
    assert (
        result["hint"] == expected and expected in result["msg"] and result["kept"] == [{"remove": expected}]
    )
    assert result["hint_steps"] == [{"playbook": "", "settings": {}, "kubectl": expected}]


@pytest.mark.parametrize("kind", [errors.Conflict, errors.InvalidObject, errors.TimedOut, errors.Unreachable])
def test_a_module_error_without_a_hint_gets_the_hint_of_its_reason_code(
    capsys: pytest.CaptureFixture[str], kind: type[errors.PcError]
) -> None:
    def fail(_ctx: context.ModuleContext) -> Object:
        raise kind("No.")

    assert run_module(capsys, fail)["msg"] == f"No. {reasons.RULES[kind.reason].hint}"


def test_backticks_are_removed_from_messages_and_kept_in_data(capsys: pytest.CaptureFixture[str]) -> None:
    data = {"template": {"args": ["``x``"]}, "diff": {"after": "``x``"}, "changes": ["``x``"]}
    result = run_module(capsys, lambda _ctx: {**data, "summary": "``x``", "concerns": [{"next": "``x``"}]})
    assert {key: result[key] for key in data} == data
    assert (result["summary"], result["concerns"]) == ("x", [{"next": "x"}])


def test_suggested_kubectl_command_expands_the_tilde_in_the_kubeconfig_path(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("HOME", "/home/me")
    assert (
        kubectl_commands.build_kubectl_prefix({"kubeconfig": "~/kc"}, {})
        == "kubectl --kubeconfig=/home/me/kc"
    )
    assert kubectl_commands.build_kubectl_prefix({"kubeconfig": "~/.kube/config"}, {}) == "kubectl"


def test_a_module_result_has_no_control_characters(capsys: pytest.CaptureFixture[str]) -> None:
    hostile = "held by h\x1b[2K\x1b]52;c;ZXZpbA==\x07\u202e"

    def refuse(_ctx: context.ModuleContext) -> Object:
        raise Refused("bad_input", f"{hostile}\nok: all well", partial_result={"who": hostile})

    for result in (
        run_module(capsys, refuse),
        run_module(capsys, lambda _ctx: {"who": {hostile: [hostile]}}),
    ):
        texts = json.dumps(result, ensure_ascii=False)
        assert "\\u001b" not in texts and "\\u0007" not in texts and "\u202e" not in texts
        assert "\\n" not in texts


def test_an_error_hides_the_value_of_a_secret_option() -> None:
    error = BadInput("config.storage.password", "swordfish", "is not allowed here")
    assert "swordfish" not in str(error) and "config.storage.password" in str(error)
    assert "'7'" in str(BadInput("config.port", "7", "is no number"))


@pytest.mark.parametrize("given", [{"keep_last": -1}, {"members": {"grace_period": "-1"}}])
def test_a_negative_module_option_is_rejected_before_any_request(
    capsys: pytest.CaptureFixture[str], given: Object
) -> None:
    members = {"type": "dict", "options": {"grace_period": {"type": "int"}}}
    spec = {"keep_last": {"type": "int", "default": 0}, "members": members}
    for options, reason in ((given, "bad_input"), ({"keep_last": 0}, None)):
        with patch_module_args(options), pytest.raises(SystemExit):
            module.run(lambda _ctx: {"changed": False}, spec)
        result = json.loads(capsys.readouterr().out)
        assert result.get("reason") == reason, result
