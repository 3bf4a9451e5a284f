# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and ends a module. This is the only file that uses AnsibleModule, exit_json and fail_json."""

from __future__ import annotations

import os
import traceback
import typing as t
from collections.abc import Callable, Mapping

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..base.aliases import PROGRESS_FILE_VARIABLE, Options
from ..base.errors import BadInput, PcError, Refused, raise_first
from ..base.hint_steps import list_steps, strip_backticks
from ..base.options import ModuleOptions
from ..base.reasons import get_hint
from ..base.redact import Redactor, redact_url, sanitize_line, sanitize_result
from ..base.run_guard import guard_run
from ..base.spelling.sizes import check_sizes
from ..k8s import kubectl_commands
from ..k8s.login import auth, credentials
from ..k8s.login.kubeconfig import CONTENT_PLACEHOLDER, is_content
from ..k8s.rbac.needs import ListNeeds, for_operation
from .connection import AUTH_SPEC
from .context import CLUSTER_SPEC, ModuleContext
from .option_spelling import normalize_options
from .wait_reminder import remind_while_silent

# A later task writes ``template`` and ``to_apply`` to the cluster unchanged. ``run_in_process`` has already
# sanitized ``clusters``.
VERBATIM_KEYS = {"template", "to_apply", "clusters"}
# The result keys that contain messages. All other keys contain data, in which backticks are kept.
MESSAGE_KEYS = frozenset(
    {"msg", "hint", "summary", "refusals", "reasons", "concerns", "screen", "table", "plan", "notes"}
    | {"next_action", "restart", "outages", "failed_items", "moves", "broker", "foreign", "orphans"}
)


class Kubeconfig(str):
    """An Ansible argument type that keeps the content of an inline kubeconfig out of logs and results.

    Ansible logs and returns every parameter before a module can mark parts of it as secret. This converter
    therefore stores the content and gives Ansible a placeholder. Content that is passed as a string is
    invalid and is discarded.

    The class is also a string with the value ``raw``, to match the option's documented type.
    """

    content: t.Any = None

    def __call__(self, value: t.Any) -> str:
        """Return a path unchanged, or the placeholder for a kubeconfig's content."""
        if not isinstance(value, str):
            self.content = value
        elif not is_content(value):
            return value
        return CONTENT_PLACEHOLDER


# With ``no_log`` instead, Ansible would search every returned user name for every password.
class Unlogged(Kubeconfig):
    """An argument type that keeps a whole value out of logs and results, because it contains credentials."""

    def __call__(self, value: t.Any) -> str:
        """Store the value in ``content``, and return a placeholder."""
        self.content = value
        return "not logged"


# The options with user-defined keys, whose values may be secret.
FREE_FORM_OPTIONS = ("config", "env", "values", "variables")


def redact_options(options: t.Any) -> t.Any:
    """Return the options with secrets redacted, because Ansible logs and returns all of them."""
    redactor = Redactor()
    if not isinstance(options, dict):
        return options
    redacted = {}
    for name, value in options.items():
        if name in FREE_FORM_OPTIONS:
            redacted[name] = redactor.redact_object(value, has_user_keys=True)
        elif name == "template":
            redacted[name] = redactor.redact_object(value)
        elif name in ("proxy", "metrics_dest", "repository") and isinstance(value, str):
            redacted[name] = redact_url(value)
        else:
            redacted[name] = redact_options(value)
    return redacted


class Module(AnsibleModule):
    """An AnsibleModule that accepts other spellings of values, and writes no secrets to the system log."""

    params: dict[str, t.Any]

    def __init__(self, argument_spec: dict[str, t.Any]) -> None:
        self.spelling_errors: list[BadInput] = []
        super().__init__(argument_spec=argument_spec, supports_check_mode=True)
        self._normalize_params()  # again, because Ansible has now parsed dictionaries that were given as text

    def _load_params(self) -> None:
        super()._load_params()
        for error in check_sizes(self.params, "option")[:1]:
            self.params = {}  # a failure returns the options, and would have to redact them
            self.fail_json(msg=error.full_message, hint=error.hint, changed=False)
        self._normalize_params()

    def _normalize_params(self) -> None:
        self.params, errors = normalize_options(self.argument_spec, self.params)
        self.spelling_errors += errors

    def fail_json(self, *args: t.Any, **result: t.Any) -> None:
        """Fail the module. The reason code defaults to ``bad_input``, which covers Ansible's own checks."""
        invocation = {"module_args": redact_options(getattr(self, "params", {}))}
        super().fail_json(*args, **{"reason": "bad_input", "invocation": invocation, **result})

    def _log_invocation(self) -> None:
        original, self.params = self.params, redact_options(self.params)
        try:
            super()._log_invocation()
        finally:
            self.params = original


def reject_negative_numbers(spec: Mapping[str, t.Any], params: Mapping[str, t.Any], prefix: str = "") -> None:
    """Reject negative integer options.

    Users may expect -1 to mean "unlimited", as it does in other tools. But ``keep_last: -1``, for example,
    would keep only one backup.

    :raises BadInput: an integer option is below zero.
    """
    for name, option in spec.items():
        value = params.get(name)
        if option.get("type") == "int" and value is not None and value < 0:
            hint = "Set a number that is 0 or more, or omit the option to use its default."
            raise BadInput(f"{prefix}{name}", value, "it must be 0 or more.", hint)
        if isinstance(value, dict):
            reject_negative_numbers(option.get("options") or {}, value, f"{prefix}{name}.")


def _strip_message_markup(result: dict[str, t.Any]) -> dict[str, t.Any]:
    return {key: strip_backticks(value) if key in MESSAGE_KEYS else value for key, value in result.items()}


def _hide_secrets_in_messages(result: dict[str, t.Any]) -> dict[str, t.Any]:
    return {
        key: credentials.hide_secrets(value) if key in MESSAGE_KEYS else value
        for key, value in result.items()
    }


def _call_or_return_error(work: Callable[[], dict[str, t.Any]]) -> dict[str, t.Any] | PcError:
    """Return the result of ``work``, or its error. Secrets are removed from an unexpected exception."""

    def redact(text: str) -> str:
        return Redactor().redact_text(credentials.hide_secrets(text))

    try:
        return work()
    except PcError as exc:
        return exc
    except Exception as exc:
        frame = traceback.extract_tb(exc.__traceback__)[-1]
        return PcError(
            f"The module failed unexpectedly in {os.path.basename(frame.filename)}, line {frame.lineno}, with"
            f" {type(exc).__name__}: {redact(str(exc))}",
            "This is a defect in the collection. To report it, run again with the environment variable"
            " ``ANSIBLE_DISPLAY_TRACEBACK=error``, and send the output.",
            {"exception": redact(traceback.format_exc())},
        )


def run(
    work: Callable[[ModuleContext], dict[str, t.Any]],
    spec: dict[str, t.Any],
    read_only: bool | Callable[[ModuleOptions], bool] = False,
    needs: ListNeeds | None = None,
) -> None:
    """Run ``work`` with a module context and exit with its result. Any exception becomes a module failure.

    :param read_only: whether the module leaves the StatefulSet and its members unchanged with these options.
        Only a read-only module accepts a StatefulSet that another controller owns.
    :param needs: returns the permissions to check for these options. The default is an operation's
        permissions, or none for a read-only module.
    """
    kubeconfig = Kubeconfig("raw")
    options = {**AUTH_SPEC, **CLUSTER_SPEC, **spec, "kubeconfig": {"type": kubeconfig}}
    module = Module(options)
    module.no_log_values.update(auth.find_kubeconfig_secrets(kubeconfig.content))
    invocation = {"invocation": {"module_args": redact_options(module.params)}}
    contents = {} if kubeconfig.content is None else {"kubeconfig": kubeconfig.content}
    for name, option in spec.items():
        if isinstance(option.get("type"), Unlogged):
            contents[name] = option["type"].content
    kubectl = kubectl_commands.build_kubectl_prefix({**module.params, **contents}, os.environ)
    credentials.remember_secrets(
        str(auth.get_option(module.params, os.environ, name) or "") for name in ("api_key", "password")
    )

    def check_options_and_work() -> dict[str, t.Any]:
        if module.spelling_errors:
            raise module.spelling_errors[0]
        reject_negative_numbers(options, module.params)
        progress_file = module.params.get("progress_file") or os.environ.get(PROGRESS_FILE_VARIABLE)
        params = ModuleOptions.from_params({**module.params, **contents, "progress_file": progress_file})
        is_read_only = read_only(params) if callable(read_only) else read_only
        list_needs = needs or (None if is_read_only else for_operation)
        ctx = ModuleContext(params, module.check_mode, is_read_only, list_needs(params) if list_needs else ())
        with guard_run(ctx), remind_while_silent(ctx):
            result = work(ctx)
        if ctx.broker_restarts:
            result = {**result, "broker_restart": ctx.broker_restarts[-1]}
        return {**result, "warnings": [*result.get("warnings", ()), *ctx.warnings]}

    # The module fails outside any exception handler. Ansible would otherwise add the exception's own text.
    result = _call_or_return_error(check_options_and_work)
    if isinstance(result, PcError):
        module.fail_json(**_format_failure(result, kubectl), **sanitize_result(invocation))
    else:
        for text in result.pop("warnings", ()):
            warning = kubectl_commands.add_kubectl_flags(sanitize_line(text), kubectl)
            module.warn(strip_backticks(warning))
        module.exit_json(**_format_success(result, kubectl), **invocation)


def run_in_process(
    work: Callable[[ModuleContext], dict[str, t.Any]], spec: dict[str, t.Any], given: Options
) -> dict[str, t.Any]:
    """Return what a read-only module would return for these options, without starting that module.

    A failure is returned too, with ``failed`` set. Several threads may call this function at once.
    """
    options = {**AUTH_SPEC, **CLUSTER_SPEC, **spec}
    kubectl = "kubectl"
    secrets: set[str] = set()

    def check_options_and_work() -> dict[str, t.Any]:
        nonlocal kubectl
        kubeconfig = Kubeconfig("raw")
        params = _validate_options({**options, "kubeconfig": {"type": kubeconfig}}, given, secrets)
        if kubeconfig.content is not None:
            params["kubeconfig"] = kubeconfig.content
            secrets.update(auth.find_kubeconfig_secrets(kubeconfig.content))
        kubectl = kubectl_commands.build_kubectl_prefix(params, os.environ)
        return work(ModuleContext(ModuleOptions.from_params(params), check_mode=False, read_only=True))

    result = _call_or_return_error(check_options_and_work)
    if isinstance(result, PcError):
        output = {**_format_failure(result, kubectl), "failed": True}
    else:
        output = _format_success(result, kubectl)
    return Redactor(secrets).redact_known_secrets(output) if secrets else output


def _validate_options(spec: dict[str, t.Any], given: Options, secrets: set[str]) -> dict[str, t.Any]:
    """Return the options as ``Module`` would, and add the values of ``no_log`` options to ``secrets``.

    :raises PcError: an option is invalid.
    """
    raise_first(check_sizes(given, "option"))
    spelled, errors = normalize_options(spec, given)
    validation = ArgumentSpecValidator(spec).validate(spelled)
    secrets.update(validation._no_log_values)
    if validation.error_messages:
        raise Refused("bad_input", validation.error_messages[0], "Correct the value, or remove the option.")
    params, late_errors = normalize_options(spec, validation.validated_parameters)
    if errors or late_errors:
        raise (errors + late_errors)[0]
    reject_negative_numbers(spec, params)
    return params


def _format_failure(error: PcError, kubectl: str) -> dict[str, t.Any]:
    """Return the sanitized result of a failure.

    :param kubectl: the start of a kubectl command that connects to the same cluster.
    """
    error.hint = error.hint or get_hint(error.reason)
    texts = credentials.hide_secrets({"msg": error.full_message, "hint": error.hint})
    messages = {key: sanitize_line(text) for key, text in texts.items()}
    facts = _hide_secrets_in_messages(sanitize_result({"changed": False, **error.partial_result}))
    failure = kubectl_commands.add_kubectl_flags({**facts, **messages}, kubectl)
    return {**_strip_message_markup(failure), **_describe_steps(failure["hint"]), "reason": error.reason}


def _format_success(result: dict[str, t.Any], kubectl: str) -> dict[str, t.Any]:
    output = dict(result)
    for name in result.keys() - VERBATIM_KEYS:
        output[name] = kubectl_commands.add_kubectl_flags(sanitize_result(result[name]), kubectl)
    hints = (reason.get("next") for reason in output.get("reasons") or ())
    return {**_strip_message_markup(output), **_describe_steps(next(filter(None, hints), ""))}


def _describe_steps(hint: str) -> dict[str, t.Any]:
    """Return the result key from which the summary builds its commands; empty if the hint has no step."""
    steps = [step._asdict() for step in list_steps(hint)]
    return {"hint_steps": steps} if steps else {}
