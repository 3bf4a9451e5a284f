# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets are recognized by name or format and hidden everywhere. Other text stays readable."""

from __future__ import annotations

import json
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import (
    REDACTED,
    Redactor,
    is_secret_name,
    redact_url,
)
from hypothesis import given
from hypothesis import strategies as st

SECRET_NAMES = [
    *(
        "MQ_PASSWORD",
        "mqPassword",
        "MQPASSWD",
        "db.password",
        "API_KEY",
        "apiKey",
        "encryption-key",
        "AWS_SECRET_ACCESS_KEY",
        "aws_access_key_id",
    ),
    *(
        "AUTH_TOKEN",
        "tokens",
        "client_secret",
        "GIT_CREDENTIALS",
        "DATABASE_DSN",
        "--auth-token",
        "x-authorization",
        "2fa_token",
    ),
]
ORDINARY_NAMES = [
    "RUST_LOG",
    "cluster_name",
    "monkey",
    "keyspace",
    "heartbeat_timeout_ms",
    "author",
    "grpc_port",
    "compass",
    "topology",
]


@pytest.mark.parametrize("name", SECRET_NAMES)
def test_redaction_treats_key_names_such_as_mq_password_as_secret(name: str) -> None:
    assert is_secret_name(name)


@pytest.mark.parametrize("name", ORDINARY_NAMES)
def test_redaction_does_not_treat_key_names_such_as_cluster_name_or_monkey_as_secret(name: str) -> None:
    assert not is_secret_name(name)


LINES = [
    ("GET / Authorization: Bearer abcdef123456 200", "GET / Authorization: <redacted> 200"),
    ('{"authorization":"Basic dXNlcjpwYXNz","path":"/"}', '{"authorization":"<redacted>","path":"/"}'),
    ("sent bearer abcdef123456.", "sent bearer <redacted>"),
    ("jwt eyJhbGciOiJI.eyJzdWIi.c2ln seen", "jwt <redacted> seen"),
    ("url postgres://mq:hunter2@db:5432/mq", "url postgres://mq:<redacted>@db:5432/mq"),
    ("?user=a&token=abc&page=2", "?user=a&token=<redacted>&page=2"),
    ("password=a,b user=c", "password=<redacted> user=c"),
    ("password=ab, user=c", "password=<redacted>, user=c"),
    ("user=c,password=x,port=1", "user=c,password=<redacted>,port=1"),
    ('Config { password: Some("a b"), port: 1 }', "Config { password: <redacted>), port: 1 }"),
    ('msg="{\\"password\\":\\"a b\\",\\"port\\":1}"', 'msg="{\\"password\\":\\"<redacted>\\",\\"port\\":1}"'),
    ("server --password hunter2 --port 1", "server --password <redacted> --port 1"),
    ("server --password=hunter2 --port 1", "server --password=<redacted> --port 1"),
    (
        "-----BEGIN RSA PRIVATE KEY-----\nMIIE\nabc\n-----END RSA PRIVATE KEY-----\nok",
        "-----BEGIN RSA PRIVATE KEY-----<redacted>-----END RSA PRIVATE KEY-----\nok",
    ),
    ("at https://mq:pa/ss@h/x", "at https://mq:<redacted>@h/x"),
    ("at https://mq:p@ss@h/x", "at https://mq:<redacted>@h/x"),
    ("at https://h:8443/a@b", "at https://h:8443/a@b"),
    ("user=a pass=hunter2 ok", "user=a pass=<redacted> ok"),
    ("pass: 3, fail: 0", "pass: 3, fail: 0"),
    (
        "https://s3/b?X-Amz-Signature=0a1b&X-Amz-Date=1",
        "https://s3/b?X-Amz-Signature=<redacted>&X-Amz-Date=1",
    ),
    ("https://b.blob/c?sv=1&sig=a%2Bb%3D&se=2", "https://b.blob/c?sv=1&sig=<redacted>&se=2"),
    ("wifi psk=hunter2", "wifi psk=<redacted>"),
    ("with AKIAIOSFODNN7EXAMPLE in it", "with <redacted> in it"),
    (f"cloned with ghp_{'a1' * 18}", "cloned with <redacted>"),
    (f"cloned from https://{'x1' * 12}@git/b", "cloned from https://<redacted>@git/b"),
    ("with github_pat_11AAAAAAA0abcdefgh, glpat-abcdefghij12", "with <redacted>, <redacted>"),
    ("at https://git/a@b", "at https://git/a@b"),
    ("Cookie: sid=abc; theme=dark; auth=def", "Cookie: <redacted>"),
    ("redis-server --requirepass hunter2 --port 1", "redis-server --requirepass <redacted> --port 1"),
    ("set key=foo in 3 ms, keys: 12", "set key=foo in 3 ms, keys: 12"),
    (
        "robustmq/placement-center:0.3.0 at http://10.0.0.1:1227/health/ready",
        "robustmq/placement-center:0.3.0 at http://10.0.0.1:1227/health/ready",
    ),
]


@pytest.mark.parametrize("text, expected", LINES)
def test_redaction_hides_secrets_in_lines_of_free_text(text: str, expected: str) -> None:
    assert Redactor().redact_text(text) == expected


CONFIGS = [
    (
        "toml",
        'cluster_name = "a"\npassword = "x y" # old\nport = 1',
        f'cluster_name = "a"\npassword = {REDACTED}\nport = 1',
    ),
    (
        "a section",
        '[credentials]\nuser = "a"\n\n[network]\nport = 1',
        f"[credentials]\nuser = {REDACTED}\n\n[network]\nport = 1",
    ),
    (
        "many lines",
        'token = """\nab\ncd"""\nport = 1',
        f"token = {REDACTED}\n{REDACTED}\n{REDACTED}\nport = 1",
    ),
    (
        "a list",
        'api_keys = [\n  "ab",\n]\nport = 1',
        f"api_keys = {REDACTED}\n{REDACTED}\n{REDACTED}\nport = 1",
    ),
    (
        "an inline table",
        'db = { user = "a", password = "b" }',
        f'db = {{ user = "a", password = "{REDACTED}" }}',
    ),
    (
        "yaml",
        "a: 1\nsecret:\n  id: x\n\n  pin: y\nb: 2",
        f"a: 1\nsecret: {REDACTED}\n{REDACTED}\n\n{REDACTED}\nb: 2",
    ),
    ("a yaml block", "key: |\n  ab\nb: 2", f"key: {REDACTED}\n{REDACTED}\nb: 2"),
    (
        "variables in yaml",
        "- name: MQ_TOKEN\n  value: ab\n- name: LOG\n  value: cd",
        f"- name: MQ_TOKEN\n  value: {REDACTED}\n- name: LOG\n  value: cd",
    ),
    ("json", '{"a": 1, "db": {"password": "x"}}', f'{{"a": 1, "db": {{"password": "{REDACTED}"}}}}'),
    (
        "settings without an equals sign",
        "port 6379\nrequirepass hunter2\nuser default\npassword a1",
        f"port 6379\nrequirepass {REDACTED}\nuser default\npassword {REDACTED}",
    ),
    ("properties", "db.password=a b c\nport=1", f"db.password= {REDACTED}\nport=1"),
]


@pytest.mark.parametrize("text, expected", [c[1:] for c in CONFIGS], ids=[c[0] for c in CONFIGS])
def test_secrets_in_a_configuration_file_are_hidden(text: str, expected: str) -> None:
    assert Redactor().redact_config(text) == expected


def test_redaction_keeps_kubernetes_fields_with_secret_looking_names() -> None:
    env = [
        {"name": "MQ_PASSWORD", "value": "swordfish"},
        {"name": "A_TOKEN", "valueFrom": {"secretKeyRef": {"name": "s", "key": "k"}}},
    ]
    spec = {
        "containers": [{"name": "pc", "env": env, "args": ["--token", "abcdefg", "--port", "1"]}],
        "tolerations": [{"key": "dedicated", "operator": "Exists"}],
        "topologySpreadConstraints": [{"topologyKey": "kubernetes.io/hostname"}],
        "automountServiceAccountToken": False,
        "imagePullSecrets": [{"name": "pull"}],
    }
    redacted = Redactor().redact_object({"kind": "Pod", "spec": spec})["spec"]
    assert redacted == {
        **spec,
        "containers": [
            {
                "name": "pc",
                "env": [{"name": "MQ_PASSWORD", "value": REDACTED}, env[1]],
                "args": ["--token", REDACTED, "--port", "1"],
            }
        ],
    }


def test_redaction_hides_secrets_nested_in_tuples() -> None:
    assert Redactor().redact_object({"reasons": ("password=swordfish", {"why": ("token: abcdefg",)})}) == {
        "reasons": [f"password={REDACTED}", {"why": [f"token: {REDACTED}"]}],
    }


def test_values_under_user_defined_secret_keys_are_hidden() -> None:
    applied = json.dumps(
        {
            "apiVersion": "v1",
            "kind": "Pod",
            "spec": {"env": [{"name": "PW", "value": "swordfish"}], "tolerations": [{"key": "a"}]},
        }
    )
    obj = {
        "metadata": {"annotations": {"last-applied": applied, "example.com/token": "swordfish"}},
        "data": {"server.toml": 'password = "swordfish"\nport = 1', "API_KEY": "swordfish"},
        "binaryData": {"keystore": "c3dvcmRmaXNo"},
    }
    redacted = Redactor().redact_object(obj)
    assert "swordfish" not in str(redacted) and "c3dv" not in str(redacted)
    assert json.loads(redacted["metadata"]["annotations"]["last-applied"])["spec"]["tolerations"] == [
        {"key": "a"}
    ]
    assert redacted["data"]["server.toml"].endswith("port = 1")


def test_redaction_of_a_controller_revision_hides_an_env_password_and_keeps_the_other_data() -> None:
    revision = {
        "data": {
            "spec": {
                "template": {
                    "spec": {
                        "tolerations": [{"key": "a"}],
                        "env": [{"name": "PASSWORD", "value": "swordfish"}],
                    }
                }
            }
        }
    }
    assert Redactor().redact_object(revision)["data"]["spec"]["template"]["spec"] == {
        "tolerations": [{"key": "a"}],
        "env": [{"name": "PASSWORD", "value": REDACTED}],
    }


def test_a_secret_value_found_once_is_redacted_everywhere() -> None:
    redactor = Redactor(known_secrets=["the-connections-token"], public_values=["robustmq"])
    redactor.redact_object({"name": "MQ_PASSWORD", "value": 'sword"fish'})
    redactor.redact_object({"parameters": {"secret-namespace": "shared", "secret-key": "robustmq"}})
    text = json.dumps({"log": 'said sword"fish to robustmq, shared the-connections-token'})
    assert json.loads(redactor.redact_known_secrets(text)) == {
        "log": f"said {REDACTED} to robustmq, shared {REDACTED}"
    }


def test_very_long_lines_are_redacted_quickly() -> None:
    start = time.process_time()
    for text in (
        "a" * 100_000,
        "-" * 100_000,
        "a=" * 50_000,
        '"a' * 50_000,
        "password=" + "x" * 100_000,
        "a://" * 25_000,
        "a " * 50_000,
        "[" * 100_000,
        "[a" + " " * 100_000,
    ):
        Redactor().redact_text(text)
        Redactor().redact_config(text)
    assert time.process_time() - start < 10


# A secret that no rule can mistake for the words around it.
values = st.text(
    st.characters(min_codepoint=33, max_codepoint=0x2FF, exclude_characters="\"'\\\x7f\x85\xa0"),
    min_size=8,
    max_size=40,
).map(lambda s: f"q7{s}7q")
names = st.sampled_from(SECRET_NAMES[:10])


@given(names, values)
def test_redaction_removes_a_secret_from_every_field_of_an_object(name: str, value: str) -> None:
    redactor = Redactor()
    obj = {
        "spec": {
            "containers": [
                {"env": [{"name": name, "value": value}], "command": ["sh", "-c", f"run --x {value}"]}
            ]
        },
        "data": {
            "a.toml": f'{name} = "{value}"\n',
            "b.yaml": f"a:\n  {name}: {value}\n",
            "c.json": json.dumps({"x": [{name: value}]}),
        },
        "metadata": {
            "annotations": {
                "a": json.dumps({"kind": "K", "apiVersion": "v1", "env": [{"name": name, "value": value}]})
            }
        },
    }
    redacted = redactor.redact_known_secrets(json.dumps(redactor.redact_object(obj), ensure_ascii=False))
    assert value not in redacted and json.dumps(value)[1:-1] not in redacted
    assert value not in redactor.redact_known_secrets(redactor.redact_text(f"now {value} and {name}={value}"))


@given(
    st.recursive(
        st.none() | st.booleans() | st.integers() | st.text(),
        lambda inner: st.lists(inner) | st.dictionaries(st.text(), inner),
    )
)
def test_any_json_value_is_still_valid_json_after_redaction(value: object) -> None:
    redactor = Redactor()
    redacted = redactor.redact_object({"spec": value, "data": value})
    assert json.loads(json.dumps(redacted)) == redacted


@given(st.text())
def test_a_password_is_hidden_whatever_text_follows_it(text: str) -> None:
    redactor = Redactor()
    assert redactor.redact_text(f"password=swordfish {text}").startswith(f"password={REDACTED} ")
    assert redactor.redact_config(f"password = swordfish\n{text}").startswith(f"password = {REDACTED}\n")
    assert "swordfish" not in redactor.redact_known_secrets(f"{text} swordfish")


# These letters spell no name of a secret.
PLAIN_WORDS = st.lists(st.text("bcfgl019./", min_size=1, max_size=8), min_size=1).map(" ".join)


@given(PLAIN_WORDS, PLAIN_WORDS)
def test_redaction_changes_only_the_secret_and_keeps_the_text_around_it(before: str, after: str) -> None:
    redactor = Redactor()
    for template, redact in (
        (f"{before} password={{}} {after}", redactor.redact_text),
        (f"{before}\npassword = {{}}\n{after}", redactor.redact_config),
        (f"{before} {{}} {after}", redactor.redact_known_secrets),
    ):
        assert redact(template.format("swordfish")) == template.format(REDACTED)


@given(st.text())
def test_redaction_leaves_text_unchanged_if_it_hides_no_secret(text: str) -> None:
    redactor = Redactor()
    assert REDACTED in (line := redactor.redact_known_secrets(redactor.redact_text(text))) or line == text
    # A JSON document is written again, so only its value is the same.
    config = redactor.redact_config(text)
    assert REDACTED in config or config == text or repr(json.loads(config)) == repr(json.loads(text))


@pytest.mark.parametrize(
    "url, expected",
    [
        ("rest:https://user:a b'\n@/c@host/path", f"rest:https://user:{REDACTED}@host/path"),
        ("/home/user:a b@host:9091", f"/home/user:{REDACTED}@host:9091"),  # the user forgot https://
        ("s3:https://host:9000/bucket@2", "s3:https://host:9000/bucket@2"),
    ],
)
def test_the_password_of_a_url_is_hidden_whatever_its_characters(url, expected):
    assert redact_url(url) == expected
