# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The administrator credentials: valid Secrets, the members' environment variables, and the values that the
server finally reads.
"""

from __future__ import annotations

import base64
import json
import re
import tomllib
import typing as t
from collections.abc import Mapping

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    BadInput,
    Conflict,
    Forbidden,
    PcError,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names as cluster_names
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import apply, plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    admin_credentials,
    admin_secret,
    redacted_diff,
    render,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import config as deploy_config
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from hypothesis import given
from hypothesis import strategies as st

from tests.support.manifests import build_manifest

from .test_render import DEFAULTS, build_cluster_spec

JWT = "an0therSecretOfTheTokens-0123456789"
VALID_CREDENTIALS = {"username": "ops", "password": "correct horse", "jwt_secret": JWT}
V0_4 = PROFILES["v0_4"]
TEXTS = st.text(st.characters(codec="utf-8", exclude_categories=("Cs",)), min_size=1, max_size=40).filter(
    lambda text: not re.search(r"[\x00-\x1f\x7f]", text) and text != "admin"
)
CONFIG = deploy_config.render_config_files(build_cluster_spec("v0_4"), {}, "", None)


def build_secret(name: str = "placement-center-admin", **values: str | bytes) -> dict[str, t.Any]:
    raw = {key: text if isinstance(text, bytes) else text.encode() for key, text in values.items()}
    return {
        "kind": "Secret",
        "metadata": {"name": name},
        "data": {key: base64.b64encode(value).decode() for key, value in raw.items()},
    }


def apply_env_overrides(text: str, environment: Mapping[str, str]) -> str:
    """Return the configuration file after the server has applied its environment overrides.

    A variable PREFIX_TABLE_KEY replaces the text after ``=`` on that key's line. Only a line feed ends a
    line. The server locates all keys before it replaces any value. If a key occurs more than once, the server
    replaces the last occurrence.
    """
    lines = text.removesuffix("\n").split("\n")
    table, line_by_variable = "", {}
    for number, line in enumerate(lines):
        compact_line = line.strip().replace(" ", "")
        if compact_line.startswith("["):
            table = compact_line[1:].removesuffix("]")
        elif compact_line and not compact_line.startswith("#") and "=" in compact_line:
            name_parts = [*([table] if table else []), compact_line.partition("=")[0]]
            line_by_variable["_".join(["ROBUST_MQ_SERVER", *name_parts]).upper().replace(".", "_")] = number
    for name, number in line_by_variable.items():
        if name in environment:
            lines[number] = f"{lines[number].partition('=')[0]}={environment[name]}"
    return "\n".join(lines)


def resolve_env_vars(secret_copy: dict[str, t.Any]) -> dict[str, str]:
    """Return the environment that the kubelet builds from the pod template and the Secret copy."""
    environment = {}
    for each in admin_credentials.build_credential_env_vars(V0_4, secret_copy["metadata"]["name"]):
        reference = each["valueFrom"]["secretKeyRef"]
        assert reference["name"] == secret_copy["metadata"]["name"] and "optional" not in reference, (
            "a member must not start without its credentials"
        )
        environment[each["name"]] = base64.b64decode(secret_copy["data"][reference["key"]]).decode()
    return environment


@given(username=TEXTS, password=TEXTS, jwt_suffix=TEXTS)
def test_server_reads_any_valid_admin_credentials_unchanged(
    username: str, password: str, jwt_suffix: str
) -> None:
    credentials = admin_credentials.parse_credentials(
        build_secret(username=username, password=password, jwt_secret=JWT + jwt_suffix)
    )
    text = apply_env_overrides(
        CONFIG["server.toml"],
        {
            **resolve_env_vars(
                admin_credentials.build_immutable_secret_copy(build_cluster_spec("v0_4"), credentials)
            ),
            "ROBUST_MQ_SERVER_BROKER_ID": "3",
        },
    )
    effective_config = tomllib.loads(text)
    assert effective_config["admin"] == {
        "username": username,
        "password": password,
        "jwt_secret": JWT + jwt_suffix,
    }
    assert effective_config["broker_id"] == 3
    original_config = tomllib.loads(CONFIG["server.toml"])
    assert {k: v for k, v in effective_config.items() if k not in ("admin", "broker_id")} == {
        k: v for k, v in original_config.items() if k not in ("admin", "broker_id")
    }


SPECIAL_PASSWORDS = [
    '"',
    "\\",
    '\\"',
    "'''",
    '"""',
    "a = b",
    "# no comment",
    "[admin]",
    "${HOME} $(HOME)",
    "\u2028",
    "\x85",
    "ü漢😀",
    " ",
    "a,b]}",
    "\\u0041",
    "\\n",
]


@pytest.mark.parametrize("text", SPECIAL_PASSWORDS)
def test_admin_password_with_quotes_symbols_or_non_ascii_reaches_the_server_unchanged(text: str) -> None:
    credentials = admin_credentials.parse_credentials(build_secret(**{**VALID_CREDENTIALS, "password": text}))
    assert (
        tomllib.loads(
            apply_env_overrides(
                CONFIG["server.toml"],
                resolve_env_vars(
                    admin_credentials.build_immutable_secret_copy(build_cluster_spec("v0_4"), credentials)
                ),
            )
        )["admin"]["password"]
        == text
    )


def test_admin_placeholders_are_not_strings_so_the_server_cannot_start_without_env_vars() -> None:
    assert tomllib.loads(CONFIG["server.toml"])["admin"] == {
        "username": False,
        "password": False,
        "jwt_secret": False,
    }


INVALID_SECRETS = [
    ("no username", {**VALID_CREDENTIALS, "username": None}, "admin_secret_incomplete", "username"),
    ("no key at all", {}, "admin_secret_incomplete", "username, password, jwt_secret"),
    (
        "trailing newline from echo",
        {**VALID_CREDENTIALS, "password": "correct\n"},
        "secret_line_end",
        "password",
    ),
    ("trailing CRLF", {**VALID_CREDENTIALS, "username": "ops\r\n"}, "secret_line_end", "username"),
    ("embedded newline", {**VALID_CREDENTIALS, "password": "two\nlines"}, "admin_secret_invalid", "password"),
    ("NUL", {**VALID_CREDENTIALS, "password": "a\0b"}, "admin_secret_invalid", "password"),
    ("a tab", {**VALID_CREDENTIALS, "password": "a\tb"}, "admin_secret_invalid", "password"),
    ("invalid UTF-8", {**VALID_CREDENTIALS, "password": b"\xff\xfe"}, "admin_secret_invalid", "password"),
    ("empty username", {**VALID_CREDENTIALS, "username": ""}, "admin_secret_invalid", "username"),
    ("too long", {**VALID_CREDENTIALS, "password": "x" * 5000}, "admin_secret_invalid", "password"),
    ("published default password", {**VALID_CREDENTIALS, "password": "admin"}, "admin_published", "password"),
    (
        "published default JWT secret",
        {**VALID_CREDENTIALS, "jwt_secret": "robustmq-change-me-in-production"},
        "admin_published",
        "jwt_secret",
    ),
    (
        "short JWT secret",
        {**VALID_CREDENTIALS, "jwt_secret": "short-but-various"},
        "jwt_secret_weak",
        "jwt_secret",
    ),
    (
        "JWT secret of one repeated letter",
        {**VALID_CREDENTIALS, "jwt_secret": "a" * 64},
        "jwt_secret_weak",
        "jwt_secret",
    ),
]


@pytest.mark.parametrize(
    "secret_data, reason, key", [c[1:] for c in INVALID_SECRETS], ids=[c[0] for c in INVALID_SECRETS]
)
def test_invalid_admin_secret_is_refused_with_the_key_name_but_not_the_value(
    secret_data: dict[str, t.Any], reason: str, key: str
) -> None:
    values = {k: v for k, v in secret_data.items() if v is not None}
    with pytest.raises(Refused) as caught:
        admin_credentials.parse_credentials(build_secret(**values))
    assert caught.value.reason == reason and key in str(caught.value) and caught.value.hint
    secret_values = [v for v in values.values() if isinstance(v, str) and len(v) > 5]
    assert not any(value in caught.value.full_message for value in secret_values)


@given(password=TEXTS)
def test_secret_copy_name_depends_on_the_jwt_secret_so_it_does_not_reveal_the_password(password: str) -> None:
    first, second = (admin_credentials.Credentials("ops", password, JWT + suffix) for suffix in ("", "."))
    names = [
        admin_credentials.build_immutable_secret_name(build_cluster_spec("v0_4"), credentials)
        for credentials in (first, second)
    ]
    assert names[0] != names[1] and all(
        cluster_names.is_admin_secret_copy(name, "placement-center") for name in names
    )
    assert admin_credentials.build_immutable_secret_name(build_cluster_spec("v0_4"), first) == names[0]
    assert repr(first) == "Credentials(username='ops')"


def build_facts(source: dict[str, t.Any] | None) -> plan.DeployFacts:
    return plan.DeployFacts(
        None, None, None, None, admin_secret=admin_credentials.AdminSecret(source) if source else None
    )


def build_params(**statefulset: t.Any) -> dict[str, t.Any]:
    config = {"values": {}, "log_level": "", "versioned": True, "admin_secret": ""}
    return {
        "storage": None,
        "config": config,
        "statefulset": {**DEFAULTS, **statefulset},
        "create_namespace": False,
    }


def test_new_cluster_gets_an_immutable_secret_copy_that_the_pod_template_references() -> None:
    objects = apply.build_desired_objects(
        build_cluster_spec("v0_4"),
        ModuleOptions.from_params(build_params()),
        build_facts(build_secret(**VALID_CREDENTIALS)),
    )
    (copy,) = (o for o in objects if o["kind"] == "Secret")
    assert copy["immutable"] is True and cluster_names.is_admin_secret_copy(
        copy["metadata"]["name"], "placement-center"
    )
    (statefulset,) = (o for o in objects if o["kind"] == "StatefulSet")
    assert (
        admin_credentials.get_referenced_secret_name(V0_4, statefulset["spec"]["template"])
        == copy["metadata"]["name"]
    )
    assert objects.index(copy) < objects.index(statefulset)
    assert "correct horse" not in json.dumps([o for o in objects if o["kind"] != "Secret"])


def test_changing_the_admin_password_changes_the_pod_template() -> None:
    statefulsets = [
        apply.build_desired_objects(
            build_cluster_spec("v0_4"),
            ModuleOptions.from_params(build_params()),
            build_facts(build_secret(**{**VALID_CREDENTIALS, "password": password})),
        )[-1]
        for password in ("one", "two")
    ]
    assert statefulsets[0]["spec"]["template"] != statefulsets[1]["spec"]["template"]


def test_deploy_gives_the_admin_secret_to_a_cluster_that_has_the_published_credentials() -> None:
    cluster = build_cluster_spec("v0_4")
    base = V0_4.build_base_config(cluster.name, cluster.build_peer_addresses())
    old_config = {V0_4.config_file: deploy_config.render_config_with_overrides(cluster, base, {}, None)}
    existing_facts = plan.DeployFacts(
        None,
        {"spec": {"updateStrategy": {}, "template": {"spec": {"containers": [{"name": "server"}]}}}},
        None,
        {"data": old_config},
        admin_secret=admin_credentials.AdminSecret(build_secret(**VALID_CREDENTIALS)),
    )
    objects = apply.build_desired_objects(cluster, ModuleOptions.from_params(build_params()), existing_facts)
    assert admin_credentials.get_referenced_secret_name(V0_4, objects[-1]["spec"]["template"])


@pytest.mark.parametrize("profile", ["contract", "v0_1"])
def test_profiles_without_an_administrator_need_no_admin_secret_and_reject_the_option(profile: str) -> None:
    data = deploy_config.render_config_files(build_cluster_spec(profile), {}, "", None)
    assert not admin_credentials.build_required_secrets(build_cluster_spec(profile), None, data)
    statefulset = render.build_statefulset(build_cluster_spec(profile), DEFAULTS, "c", data)
    assert not admin_credentials.get_referenced_secret_name(V0_4, statefulset["spec"]["template"])
    with pytest.raises(BadInput) as caught:
        admin_credentials.validate_secret_name(build_cluster_spec(profile), "mine")
    assert caught.value.reason == "admin_unknown"


@pytest.mark.parametrize(
    "name, reason",
    [("placement-center-admin-0123456789", "admin_unknown"), ("Mine", "name_invalid"), ("-", "name_invalid")],
)
def test_invalid_or_reserved_admin_secret_name_is_rejected(name: str, reason: str) -> None:
    with pytest.raises(BadInput) as caught:
        admin_credentials.validate_secret_name(build_cluster_spec("v0_4"), name)
    assert caught.value.reason == reason


@pytest.mark.parametrize("key", ["username", "password", "jwt_secret"])
def test_admin_credentials_in_config_values_or_env_vars_are_rejected(key: str) -> None:
    for validate in (
        lambda: deploy_config.render_config_files(
            build_cluster_spec("v0_4"), {"admin": {key: "hunter22"}}, "", None
        ),
        lambda: admin_credentials.reject_credentials_in_env(
            V0_4, {f"ROBUST_MQ_SERVER_ADMIN_{key.upper()}": "hunter22"}
        ),
    ):
        with pytest.raises(BadInput) as caught:
            validate()
        assert caught.value.reason == "admin_secret_in_config" and "hunter22" not in caught.value.full_message
    deploy_config.render_config_files(build_cluster_spec("v0_4"), {"admin": {"token_ttl_hours": 1}}, "", None)


MANAGED_ENV_VARS = [
    ("v0_4", "ROBUST_MQ_SERVER_BROKER_ID"),
    ("v0_4", "ROBUST_MQ_SERVER_DATA_PATH"),
    ("v0_4", "ROBUST_MQ_SERVER_META_ADDRS"),
    ("v0_4", "ROBUST_MQ_SERVER_ROCKSDB_DATA_PATH"),
    ("v0_1", "PLACEMENT_CENTER_NODE_NODE_ID"),
    ("v0_1", "PLACEMENT_CENTER_NETWORK_GRPC_PORT"),
]


@pytest.mark.parametrize("profile, name", MANAGED_ENV_VARS)
def test_env_var_that_overrides_a_managed_setting_is_rejected(profile: str, name: str) -> None:
    with pytest.raises(BadInput) as caught:
        deploy_config.validate_user_env(build_cluster_spec(profile).profile, [name])
    assert caught.value.reason == "config_owned"
    deploy_config.validate_user_env(build_cluster_spec(profile).profile, ["TZ", "RUST_BACKTRACE"])


@pytest.mark.parametrize(
    "profile, overrides", [("contract", {"node": {"node_id": 1}}), ("v0_4", {"broker_id": 2})]
)
def test_config_value_that_gives_all_members_the_same_id_is_rejected(
    profile: str, overrides: dict[str, t.Any]
) -> None:
    with pytest.raises(BadInput) as caught:
        deploy_config.render_config_files(build_cluster_spec(profile), overrides, "", None)
    assert caught.value.reason == "config_owned"


BROKER_CASES = [
    ("no broker", {}, False),
    ("no password set", {"roles": ["meta", "broker"]}, True),
    (
        "published default password",
        {
            "roles": ["meta", "broker"],
            "mqtt_runtime": {"auth": {"default_user": "u", "default_password": "robustmq"}},
        },
        True,
    ),
    (
        "only the user is changed",
        {"roles": ["meta", "broker"], "mqtt_runtime": {"auth": {"default_user": "u"}}},
        True,
    ),
    (
        "another password",
        {"roles": ["meta", "broker"], "mqtt_runtime": {"auth": {"default_password": "mine-alone"}}},
        False,
    ),
    (
        "another password, key before v0.4.10",
        {"roles": ["meta", "broker"], "mqtt_runtime": {"default_password": "mine-alone"}},
        False,
    ),
    (
        "published default password, key before v0.4.10",
        {"roles": ["meta", "broker"], "mqtt_runtime": {"default_password": "robustmq"}},
        True,
    ),
]


@pytest.mark.parametrize(
    "values, is_refused", [c[1:] for c in BROKER_CASES], ids=[c[0] for c in BROKER_CASES]
)
def test_broker_role_with_the_published_default_mqtt_password_is_refused(
    values: dict[str, t.Any], is_refused: bool
) -> None:
    try:
        deploy_config.render_config_files(build_cluster_spec("v0_4"), values, "", None)
        reason = ""
    except PcError as exc:
        reason = exc.reason
    assert reason == ("mqtt_published" if is_refused else "")


def test_diff_of_a_secret_shows_keys_but_no_values() -> None:
    copy = admin_credentials.build_immutable_secret_copy(
        build_cluster_spec("v0_4"), admin_credentials.parse_credentials(build_secret(**VALID_CREDENTIALS))
    )
    copy["metadata"]["annotations"] = {
        "kubectl.kubernetes.io/last-applied-configuration": json.dumps(copy["data"])
    }
    diff_text = json.dumps(redacted_diff.redact_old_and_new_object(None, copy))
    assert all(key in diff_text for key in VALID_CREDENTIALS) and not any(
        value in diff_text for value in copy["data"].values()
    )


def test_check_mode_hides_the_name_hash_of_a_newly_generated_secret() -> None:
    new_secret, existing_secret = (
        admin_credentials.AdminSecret(build_secret(**VALID_CREDENTIALS), is_new) for is_new in (True, False)
    )
    name = admin_credentials.build_immutable_secret_name(
        build_cluster_spec("v0_4"), admin_credentials.parse_credentials(build_secret(**VALID_CREDENTIALS))
    )
    assert (
        admin_credentials.make_secret_hash_redactor(build_cluster_spec("v0_4"), new_secret, True)(
            f"Secret {name}"
        )
        == "Secret placement-center-admin-<hash>"
    )
    assert (
        admin_credentials.make_secret_hash_redactor(build_cluster_spec("v0_4"), new_secret, False)(name)
        == admin_credentials.make_secret_hash_redactor(build_cluster_spec("v0_4"), existing_secret, True)(
            name
        )
        == name
    )


class FakeKube:
    """Serves the Secrets of one namespace by name. Supports only the requests that a restore sends."""

    exists = t.cast(t.Any, Kube.exists)

    def __init__(self, *secrets: dict[str, t.Any], is_forbidden: bool = False) -> None:
        self.secrets = {o["metadata"]["name"]: o for o in secrets}
        self.is_forbidden = is_forbidden

    def get(self, kind: str, name: str, namespace: str = "") -> dict[str, t.Any] | None:
        return self.secrets.get(name)

    def create(self, obj: dict[str, t.Any], dry_run: bool = False) -> dict[str, t.Any]:
        assert dry_run, "a check must not create objects"
        if self.is_forbidden:
            raise Forbidden("create secrets")
        if obj["metadata"]["name"] in self.secrets:
            raise Conflict("it exists")
        return obj


OLD_COPY = admin_credentials.build_immutable_secret_copy(
    build_cluster_spec("v0_4"), admin_credentials.parse_credentials(build_secret(**VALID_CREDENTIALS))
)
STATEFULSET = apply.build_desired_objects(
    build_cluster_spec("v0_4"),
    ModuleOptions.from_params(build_params()),
    build_facts(build_secret(**VALID_CREDENTIALS)),
)[-1]
MANIFEST = build_manifest(objects=[STATEFULSET])
CHANGED_SECRET = build_secret(**{**VALID_CREDENTIALS, "password": "another one"})
# Case, existing Secrets, whether the StatefulSet exists, number of Secrets to create (None if the restore is
# refused), whether the recreated StatefulSet references a different Secret copy.
RESTORE_CASES: list[tuple[str, list[dict[str, t.Any]], bool, int | None, bool]] = [
    ("everything exists", [build_secret(**VALID_CREDENTIALS), OLD_COPY], True, 0, False),
    ("only the copy is missing", [build_secret(**VALID_CREDENTIALS)], True, 1, False),
    ("copy and StatefulSet are missing", [build_secret(**VALID_CREDENTIALS)], False, 1, False),
    ("the Secret has changed, StatefulSet is missing", [CHANGED_SECRET], False, 1, True),
    ("the Secret has changed, StatefulSet references the old copy", [CHANGED_SECRET], True, None, False),
    ("everything is missing", [], False, 2, True),
    ("both Secrets are missing, StatefulSet references the copy", [], True, None, False),
]


@pytest.mark.parametrize(
    "secrets, statefulset_exists, created_count, is_renamed",
    [c[1:] for c in RESTORE_CASES],
    ids=[c[0] for c in RESTORE_CASES],
)
def test_restore_recreates_missing_admin_secrets_or_refuses_when_it_cannot(
    secrets: list[dict[str, t.Any]], statefulset_exists: bool, created_count: int | None, is_renamed: bool
) -> None:
    original_manifest = json.dumps(MANIFEST.objects)
    try:
        manifest = admin_secret.add_missing_secrets_to_backup_manifest(
            t.cast(t.Any, FakeKube(*secrets)),
            build_cluster_spec("v0_4"),
            MANIFEST,
            STATEFULSET if statefulset_exists else None,
            "",
        )
    except Refused as exc:
        assert created_count is None and exc.reason == "named_missing"
        return
    assert json.dumps(MANIFEST.objects) == original_manifest, (
        "the signed manifest is written back, so it must not change"
    )
    new_secrets = [o for o in manifest.objects if o["kind"] == "Secret"]
    assert len(new_secrets) == created_count
    statefulset = next(o for o in manifest.objects if o["kind"] == "StatefulSet")
    name = admin_credentials.get_referenced_secret_name(V0_4, statefulset["spec"]["template"])
    assert (name != OLD_COPY["metadata"]["name"]) == is_renamed
    assert not new_secrets or name in {o["metadata"]["name"] for o in new_secrets}


@pytest.mark.parametrize(
    "objects, is_recovered",
    [
        ((STATEFULSET, OLD_COPY), True),
        ((STATEFULSET,), False),
        ((OLD_COPY,), False),
        ((STATEFULSET, {**OLD_COPY, "data": {"username": "?"}}), False),
    ],
)
def test_deleted_admin_secret_is_recovered_from_the_copy_that_members_use(
    objects: tuple[dict[str, t.Any], ...], is_recovered: bool
) -> None:
    result = admin_secret.read_or_generate_secret(
        t.cast(t.Any, FakeKube(*objects)), build_cluster_spec("v0_4"), ""
    )
    assert result is not None and result.needs_creation and result.is_recovered is is_recovered
    assert (
        admin_credentials.parse_credentials(result.secret)
        == admin_credentials.parse_credentials(build_secret(**VALID_CREDENTIALS))
    ) is is_recovered
    assert admin_credentials.build_admin_secret_summary(result, {"Secret"})["made"] is not is_recovered


def test_restore_fails_when_it_may_not_check_whether_the_admin_secret_exists() -> None:
    kube = t.cast(t.Any, FakeKube(OLD_COPY, is_forbidden=True))
    with pytest.raises(Forbidden):
        admin_secret.add_missing_secrets_to_backup_manifest(
            kube, build_cluster_spec("v0_4"), MANIFEST, STATEFULSET, ""
        )
    assert (
        admin_secret.add_missing_secrets_to_backup_manifest(
            kube, build_cluster_spec("contract"), MANIFEST, None, ""
        )
        is MANIFEST
    )


def test_restore_drill_gets_random_credentials_under_the_referenced_secret_name() -> None:
    (first,), (second,) = (
        admin_secret.build_restore_test_secrets(build_cluster_spec("v0_4"), STATEFULSET) for _run in range(2)
    )
    assert first["metadata"]["name"] == second["metadata"]["name"] == OLD_COPY["metadata"]["name"]
    assert (
        first["data"]["password"] != second["data"]["password"]
        and first["data"].keys() == OLD_COPY["data"].keys()
    )
    statefulset_without_secret = apply.build_desired_objects(
        build_cluster_spec("contract"), ModuleOptions.from_params(build_params()), build_facts(None)
    )[-1]
    assert not admin_secret.build_restore_test_secrets(
        build_cluster_spec("contract"), statefulset_without_secret
    )
