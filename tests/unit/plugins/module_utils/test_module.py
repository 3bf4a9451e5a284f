# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a module leaves behind: no secret in the system's log, and nothing in its answer that a terminal
obeys.
"""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args
from ansible_collections.robustmq.placement_center.plugins.module_utils import context, module, typed
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput, Refused

Object = dict[str, t.Any]
CONFIG: Object = {
    "clusters": [{"name": "c", "cluster": {"server": "https://h", "proxy-url": "http://me:marlin77@p"}}],
    "users": [{"name": "u", "user": {"token": "swordfish", "client-key-data": "c3dvcmRmaXNo"}}],
}


def answered(
    capsys: pytest.CaptureFixture[str], work: t.Callable[[context.ModuleContext], Object], **options: t.Any
) -> Object:
    with patch_module_args(options), pytest.raises(SystemExit):
        module.run(work, {})
    return t.cast(Object, json.loads(capsys.readouterr().out))


@pytest.mark.parametrize("given", [CONFIG, json.dumps(CONFIG), json.dumps(CONFIG, indent=1), "swordfish\nb"])
def test_the_content_of_a_kubeconfig_is_in_no_log_and_no_answer(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], given: t.Any
) -> None:
    logged: list[str] = []
    monkeypatch.setattr(AnsibleModule, "log", lambda _self, *said, **more: logged.append(f"{said} {more}"))
    said = answered(capsys, lambda job: {"same": job.params["kubeconfig"] == given}, kubeconfig=given)
    assert logged and module.CONTENT in str(logged)
    for secret in ("swordfish", "marlin77", "c3dvcmRmaXNo"):
        assert secret not in f"{logged} {said}"
    assert said["same"] is isinstance(given, dict)


def test_a_secret_within_an_option_is_in_no_log_and_no_answer_and_reaches_the_work(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    logged: list[str] = []
    monkeypatch.setattr(AnsibleModule, "log", lambda _self, *said, **more: logged.append(f"{said} {more}"))
    members = {"env": {"DB_PASSWORD": "swordfish", "LEVEL": "loud"}, "image": "pc:1"}
    spec = {"members": {"type": "dict"}}
    options = {"members": members, "proxy": "http://me:marlin77@p:1"}

    def work(job: context.ModuleContext) -> Object:
        return {"same": job.params["members"] == members and job.params["proxy"] == options["proxy"]}

    with patch_module_args(options), pytest.raises(SystemExit):
        module.run(work, spec)
    said = json.loads(capsys.readouterr().out)
    assert said["same"] and logged
    for secret in ("swordfish", "marlin77"):
        assert secret not in f"{logged} {said}"
    assert "loud" in str(logged) and "pc:1" in str(logged)
    told = module.shown(options)  # some versions of Ansible return it
    assert "swordfish" not in str(told) and told["members"]["env"]["LEVEL"] == "loud"


def test_a_path_stays_a_path(capsys: pytest.CaptureFixture[str]) -> None:
    assert (
        answered(capsys, lambda job: {"path": job.params["kubeconfig"]}, kubeconfig="~/a b")["path"]
        == "~/a b"
    )


def test_a_command_reaches_the_cluster_that_it_is_about(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Typed as it stands, it would scale a set of the same name where kubectl looks by itself."""
    monkeypatch.setenv("K8S_AUTH_CONTEXT", "prod eu")
    command = "kubectl scale statefulset pc -n n --replicas=3"

    def refuse(_job: context.ModuleContext) -> Object:
        raise Refused("template_changed", "no", f"``{command}``", {"kept": [{"remove": command}]})

    said = answered(capsys, refuse, kubeconfig="/etc/kc")
    wanted = command.replace("kubectl", "kubectl --kubeconfig=/etc/kc '--context=prod eu'")
    assert said["hint"] == wanted and wanted in said["msg"] and said["kept"] == [{"remove": wanted}]
    assert said["hint_literals"] == [wanted]


def test_backticks_are_removed_from_messages_and_kept_in_data(capsys: pytest.CaptureFixture[str]) -> None:
    data = {"template": {"args": ["``x``"]}, "diff": {"after": "``x``"}, "changes": ["``x``"]}
    result = answered(capsys, lambda _ctx: {**data, "summary": "``x``", "concerns": [{"next": "``x``"}]})
    assert {key: result[key] for key in data} == data
    assert (result["summary"], result["concerns"]) == ("x", [{"next": "x"}])


def test_a_command_names_a_file_that_a_shell_finds(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", "/home/me")
    assert typed.kubectl({"kubeconfig": "~/kc"}, {}) == "kubectl --kubeconfig=/home/me/kc"
    assert typed.kubectl({"kubeconfig": "~/.kube/config"}, {}) == "kubectl"


def test_an_answer_can_only_be_read(capsys: pytest.CaptureFixture[str]) -> None:
    hostile = "held by h\x1b[2K\x1b]52;c;ZXZpbA==\x07\u202e"

    def refuse(_job: context.ModuleContext) -> Object:
        raise Refused("bad_input", f"{hostile}\nok: all well", partial={"who": hostile})

    for said in (answered(capsys, refuse), answered(capsys, lambda _job: {"who": {hostile: [hostile]}})):
        texts = json.dumps(said, ensure_ascii=False)
        assert "\\u001b" not in texts and "\\u0007" not in texts and "\u202e" not in texts
        assert "\\n" not in texts


def test_a_refusal_tells_no_value_of_a_secrets_name() -> None:
    refused = BadInput("config.storage.password", "swordfish", "is not allowed here")
    assert "swordfish" not in str(refused) and "config.storage.password" in str(refused)
    assert "'7'" in str(BadInput("config.port", "7", "is no number"))


@pytest.mark.parametrize("given", [{"keep_last": -1}, {"members": {"grace_period": "-1"}}])
def test_a_number_below_zero_is_refused_before_anything_is_asked(
    capsys: pytest.CaptureFixture[str], given: Object
) -> None:
    members = {"type": "dict", "options": {"grace_period": {"type": "int"}}}
    spec = {"keep_last": {"type": "int", "default": 0}, "members": members}
    for options, reason in ((given, "bad_input"), ({"keep_last": 0}, None)):
        with patch_module_args(options), pytest.raises(SystemExit):
            module.run(lambda _job: {"changed": False}, spec)
        said = json.loads(capsys.readouterr().out)
        assert said.get("reason") == reason, said
