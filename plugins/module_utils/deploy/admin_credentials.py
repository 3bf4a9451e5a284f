# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The administrator's login of a server that has one: from a Secret, by an immutable copy, into the members'
environment. Pure.

The server replaces the text behind ``key =`` in its file by that of a variable, before it reads the file
as TOML. So what a variable holds is a TOML string with its quotes. Where the variable is not valid UTF-8
the server leaves the file's own text, without a word.
"""

from __future__ import annotations

import base64
import hashlib
import hmac
import re
import typing as t
from dataclasses import dataclass, field

from ..aliases import Object
from ..cluster.names import ADMIN_HASH_LENGTH, admin_secret_name, is_admin_secret_copy
from ..errors import BadInput, Refused
from ..server import toml
from ..server.profiles import Profile
from .settings import ClusterSpec

SECRET_KEYS = ("username", "password", "jwt_secret")
# What every copy of the server's own template says, so that everybody knows it.
PUBLIC_DEFAULT_VALUES = {"password": "admin", "jwt_secret": "robustmq-change-me-in-production"}
MIN_JWT_SECRET_BYTES = (
    32  # bytes: it is the key of the tokens' HMAC-SHA256, and of the hash in the copy's name
)
MIN_JWT_SECRET_DISTINCT_CHARS = 8  # different characters in it
MAX_VALUE_BYTES = 4096  # bytes of one value: the kernel takes no variable of more than 128 KiB


@dataclass(frozen=True)
class Credentials:
    """What the server asks of an administrator, and the key of its tokens. Its text shows none of it."""

    username: str
    password: str = field(repr=False)
    jwt_secret: str = field(repr=False)


@dataclass(frozen=True)
class AdminSecret:
    """The administrator's Secret, and whether it is still to be made."""

    secret: Object = field(repr=False)
    needs_creation: bool = False
    is_recovered: bool = False  # it is to be made, with the values that members have

    @property
    def name(self) -> str:
        """The Secret's."""
        return str(self.secret["metadata"]["name"])


def validate_secret_name(where: ClusterSpec, given: str) -> None:
    """:raises BadInput: a Secret is named that cannot be the administrator's."""
    if not given:
        return
    if not where.profile.admin_credential_env_vars:
        problem, way = (
            f"is for a server with an administrator, and the profile {where.profile.name} has none",
            "leave it away, or correct the profile",
        )
        raise BadInput("statefulset.admin_secret", given, problem, way, "admin_unknown")
    if is_admin_secret_copy(given, where.name):
        way = "name the Secret that it was made of, or leave it away"
        raise BadInput(
            "statefulset.admin_secret", given, "is a copy that this collection makes", way, "admin_unknown"
        )
    if not re.fullmatch(r"[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?", given):
        raise BadInput(
            "statefulset.admin_secret",
            given,
            "is no valid name",
            "use lower case letters, digits, dashes and dots",
            "name_invalid",
        )


def reject_credentials_in_env(profile: Profile, given: t.Iterable[str]) -> None:
    """:raises BadInput: a variable of the operator would put a login into the template, for everybody to
    read, in place of the Secret's.
    """
    for name in given:
        if name in profile.admin_credential_env_vars.values():
            way = "put it into the Secret that admin_secret (pc_admin_secret) names"
            raise BadInput(
                f"env.{name}",
                "...",
                "is a secret, and this would be in the pod template",
                way,
                "admin_secret_in_config",
            )


def parse_credentials(secret: Object) -> Credentials:
    """The login that a Secret holds.

    :raises Refused: it lacks a key, or a value could not be the server's or is everybody's; names the key,
        never its value.
    """
    name = secret["metadata"]["name"]
    data = secret.get("data") or {}
    missing = [key for key in SECRET_KEYS if key not in data]
    if missing:
        there = ", ".join(sorted(data)) or "none"
        text = f"Secret {name} has no {', '.join(missing)}; its keys: {there}"
        raise Refused("admin_secret_incomplete", text)

    return Credentials(**{key: _decode_and_validate_value(name, key, data[key]) for key in SECRET_KEYS})


def _decode_and_validate_value(name: str, key: str, encoded: str) -> str:
    try:
        raw = base64.b64decode(encoded or "", validate=True)
        value = raw.decode()
    except ValueError:
        raise _build_invalid_value_error(name, key, "is no UTF-8 text, which the server ignores") from None

    if value[-1:] in ("\n", "\r"):
        raise Refused("secret_line_end", f"Secret {name}: {key} ends with a line end")
    if not value:
        raise _build_invalid_value_error(name, key, "is empty")
    if re.search(r"[\x00-\x1f\x7f]", value):
        raise _build_invalid_value_error(
            name,
            key,
            "has a line end, NUL or another control character in it, which a line of the server's file cannot"
            " hold",
        )
    if len(raw) > MAX_VALUE_BYTES:
        raise _build_invalid_value_error(name, key, f"is longer than {MAX_VALUE_BYTES} bytes")
    if value == PUBLIC_DEFAULT_VALUES.get(key):
        raise Refused(
            "admin_published",
            f"Secret {name}: {key} is the one of the server's own template, which everybody knows",
        )
    if key == "jwt_secret" and (
        len(raw) < MIN_JWT_SECRET_BYTES or len(set(value)) < MIN_JWT_SECRET_DISTINCT_CHARS
    ):
        raise Refused(
            "jwt_secret_weak",
            f"Secret {name}: jwt_secret is shorter than {MIN_JWT_SECRET_BYTES} bytes, or of too few characters",
        )
    return value


def _build_invalid_value_error(name: str, key: str, what: str) -> Refused:
    return Refused("admin_secret_invalid", f"Secret {name}: {key} {what}")


def build_missing_secret_error(where: ClusterSpec, name: str) -> Refused:
    """A Secret that was named is not there: it is never made under a name that somebody else chose."""
    return Refused(
        "admin_secret_missing",
        f"Secret {name} does not exist in namespace {where.namespace}",
    )


def build_admin_secret(where: ClusterSpec, password: str, jwt_secret: str) -> Object:
    """The Secret of a first deployment that named none. :param password: random, as the other."""
    return _build_secret(
        where,
        admin_secret_name(where.name),
        {"username": "admin", "password": password, "jwt_secret": jwt_secret},
    )


def build_secret_copy_name(where: ClusterSpec, login: Credentials) -> str:
    """The name of the immutable copy; whoever reads it can try no password, since the hash takes the secret
    of the tokens.
    """
    key = login.jwt_secret.encode()
    text = "\0".join((login.username, login.password, login.jwt_secret))
    digest = hmac.new(key, text.encode(), hashlib.sha256).hexdigest()
    return f"{where.name}-admin-{digest[:ADMIN_HASH_LENGTH]}"


def build_secret_copy(where: ClusterSpec, login: Credentials) -> Object:
    """The copy that a pod template names: what the server's file is to hold, word for word."""
    texts = {key: toml.quote_string(getattr(login, key)) for key in SECRET_KEYS}
    return {**_build_secret(where, build_secret_copy_name(where, login), texts), "immutable": True}


def recover_secret_from_copy(where: ClusterSpec, copy: Object) -> Object | None:
    """The Secret of which a copy was made, where somebody has deleted it; None where that cannot be told."""
    texts = {}
    try:
        for key in SECRET_KEYS:
            text = base64.b64decode(copy["data"][key], validate=True).decode()
            texts[key] = toml.parse(f"it = {text}")["it"]
        made = _build_secret(where, admin_secret_name(where.name), texts)
    except (KeyError, TypeError, ValueError, AttributeError):
        return None
    return made if build_secret_copy_name(where, Credentials(**texts)) == copy["metadata"]["name"] else None


def _build_secret(where: ClusterSpec, name: str, texts: t.Mapping[str, str]) -> Object:
    data = {}
    for key, value in texts.items():
        data[key] = base64.b64encode(value.encode()).decode()

    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": name, "namespace": where.namespace, "labels": where.labels},
        "type": "Opaque",
        "data": data,
    }


def uses_env_credentials(profile: Profile, data: t.Mapping[str, str]) -> bool:
    """Does this configuration have the login come from the environment? One of an older generation does not.

    :param data: file by file.
    """
    try:
        config = toml.parse(data.get(profile.config_file, ""))
    except ValueError:
        return False
    table = config.get("admin") or {}
    return bool(profile.admin_credential_env_vars) and all(
        table.get(key) is False for key in profile.admin_credential_env_vars
    )


def build_env_vars(profile: Profile, copy: str) -> list[Object]:
    """The members' variables; none where no copy is named."""
    if not copy:
        return []
    return [
        {"name": name, "valueFrom": {"secretKeyRef": {"name": copy, "key": key}}}
        for key, name in profile.admin_credential_env_vars.items()
    ]


def get_referenced_secret_name(profile: Profile, template: Object) -> str:
    """The copy that a pod template names; empty where none."""
    return next((str(each.get("name", "")) for each in _list_secret_key_refs(profile, template)), "")


def set_referenced_secret_name(profile: Profile, template: Object, name: str) -> None:
    """Let a pod template name another copy."""
    for each in _list_secret_key_refs(profile, template):
        each["name"] = name


def _list_secret_key_refs(profile: Profile, template: Object) -> list[Object]:
    """Where a pod template names the copy."""
    variables = set(profile.admin_credential_env_vars.values())
    found = []
    for container in template["spec"]["containers"]:
        for each in container.get("env") or []:
            reference = (each.get("valueFrom") or {}).get("secretKeyRef")
            if reference and each["name"] in variables:
                found.append(reference)
    return found


# Of a deployment

HASH_PLACEHOLDER = "<hash>"  # in place of what only the values tell, which do not exist in a plan


def build_required_secrets(
    where: ClusterSpec, source: AdminSecret | None, data: t.Mapping[str, str]
) -> list[Object]:
    """What is made for members of this configuration.

    :param data: file by file. :raises Refused: the Secret cannot be used; the message names the key.
    """
    if source is None or not uses_env_credentials(where.profile, data):
        return []
    copy = build_secret_copy(where, parse_credentials(source.secret))
    return [source.secret, copy] if source.needs_creation else [copy]


def get_secret_name_for_template(
    where: ClusterSpec, source: AdminSecret | None, data: t.Mapping[str, str]
) -> str:
    """The copy that their template names; empty where there is none."""
    made = build_required_secrets(where, source, data)
    return str(made[-1]["metadata"]["name"]) if made else ""


def build_secret_name_masker(
    where: ClusterSpec, source: AdminSecret | None, check_mode: bool
) -> t.Callable[[str], str]:
    """Plans of one deployment are alike: where the values would be random, the name that they lead to is not
    told.
    """
    if source is None or source.is_recovered or not (source.needs_creation and check_mode):
        return lambda text: text
    name = build_secret_copy_name(where, parse_credentials(source.secret))
    return lambda text: text.replace(name, f"{where.name}-admin-{HASH_PLACEHOLDER}")


def build_secret_result(source: AdminSecret | None, kinds: t.Container[str]) -> Object:
    """Where the login is, and whether it is new; nothing where this deployment gives the members none.

    :param kinds: of the objects that it has.
    """
    if source is None or "Secret" not in kinds:
        return {}
    return {"name": source.name, "made": source.needs_creation and not source.is_recovered}
