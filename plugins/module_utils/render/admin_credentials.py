# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validate the administrator credentials and build the Secrets that pass them to members. Does no I/O.

The credentials come from the administrator Secret. The pod template references an immutable copy of that
Secret through environment variables.

The server substitutes a variable for the text after ``key =`` in its configuration file before it parses the
file as TOML. Each variable therefore contains a TOML string, including the quotes. If a variable is not valid
UTF-8, the server silently keeps the text from the file.
"""

from __future__ import annotations

import base64
import copy
import hashlib
import hmac
import re
from collections.abc import Callable, Container, Iterable, Mapping
from dataclasses import dataclass, field

from ..base.aliases import Object
from ..base.errors import BadInput, Refused
from ..base.reasons import get_hint
from ..cluster.broker.broker_names import get_login_secret_name
from ..cluster.names import ADMIN_HASH_LENGTH, get_admin_secret_name, is_admin_secret_copy
from ..server import toml
from ..server.mqtt_records import PUBLISHED_LOGIN, Login
from ..server.profiles import Profile
from .settings import ClusterSpec

SECRET_KEYS = ("username", "password", "jwt_secret")
# The values in the server's own configuration template. They are publicly known.
PUBLIC_DEFAULT_VALUES = {"password": "admin", "jwt_secret": "robustmq-change-me-in-production"}
# jwt_secret is the HMAC-SHA256 key for the server's tokens and for the hash in the name of the Secret copy.
MIN_JWT_SECRET_BYTES = 32
MIN_JWT_SECRET_DISTINCT_CHARS = 8
MAX_VALUE_BYTES = 4096  # per value; the kernel rejects environment variables larger than 128 KiB
# A member that finds no MQTT user admin creates that user with this setting as its password.
MQTT_PASSWORD_PATH, MQTT_PASSWORD_MIN_VERSION = "mqtt_runtime.auth.default_password", (0, 4, 10)
MQTT_PASSWORD_KEY = "mqtt_password"  # in the immutable copy, unless an earlier release created that copy


@dataclass(frozen=True)
class Credentials:
    """The administrator's username and password, and the token signing key. ``repr`` hides both secrets."""

    username: str
    password: str = field(repr=False)
    jwt_secret: str = field(repr=False)

    @property
    def mqtt_password(self) -> str:
        """The MQTT superuser's first password. It is derived, so that a lost copy can be rebuilt.

        The password is stored in the immutable copy, which pods, restores and drills already handle.
        """
        return hmac.new(self.jwt_secret.encode(), b"first MQTT password", hashlib.sha256).hexdigest()[:48]


@dataclass(frozen=True)
class AdminSecret:
    """The administrator Secret, and whether it still has to be created."""

    secret: Object = field(repr=False)
    needs_creation: bool = False
    is_recovered: bool = False  # it was deleted and is recreated with the values that the members use

    @property
    def name(self) -> str:
        """Return the name of the Secret."""
        return str(self.secret["metadata"]["name"])


def validate_secret_name(cluster: ClusterSpec, secret_name: str) -> None:
    """Validate the ``admin_secret`` option. An empty value is valid.

    :raises BadInput: the server has no administrator account, or the name is invalid, or it names one of the
        immutable Secret copies that this collection manages.
    """
    if not secret_name:
        return
    if not cluster.profile.admin_credential_env_vars:
        problem, hint = (
            f"the server of profile {cluster.profile.name} has no administrator account.",
            "Unset ``pc_admin_secret``, or correct ``pc_profile``.",
        )
        raise BadInput("statefulset.admin_secret", secret_name, problem, hint, "admin_unknown")
    if is_admin_secret_copy(secret_name, cluster.name):
        hint = (
            "Set ``pc_admin_secret`` to the Secret in which you keep the administrator credentials, not to"
            " the immutable copy that this collection creates from it. Or unset the variable."
        )
        raise BadInput(
            "statefulset.admin_secret",
            secret_name,
            "it names an immutable Secret copy that this collection manages.",
            hint,
            "admin_unknown",
        )
    if not re.fullmatch(r"[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?", secret_name):
        raise BadInput(
            "statefulset.admin_secret",
            secret_name,
            "it is not a valid Secret name.",
            "Use only lower-case letters, digits, dashes and dots.",
            "name_invalid",
        )


def reject_credentials_in_env(profile: Profile, env_names: Iterable[str]) -> None:
    """Reject user-defined environment variables that set the administrator credentials.

    :raises BadInput: a variable would override the Secret and expose a credential in the pod template.
    """
    for name in env_names:
        if name in profile.admin_credential_env_vars.values():
            hint = "Store the credential in a Secret, and set ``pc_admin_secret`` to that Secret's name."
            raise BadInput(
                f"env.{name}",
                "...",
                "it is an administrator credential and would be readable in the pod template.",
                hint,
                "admin_secret_in_config",
            )


def parse_credentials(secret: Object) -> Credentials:
    """Return the credentials that a Secret contains.

    :raises Refused: a key is missing, or a value is unusable or publicly known. The message names the key,
        never its value.
    """
    name = secret["metadata"]["name"]
    data = secret.get("data") or {}
    missing = [key for key in SECRET_KEYS if key not in data]
    if missing:
        present_keys = ", ".join(sorted(data)) or "none"
        text = f"Secret {name} is missing required keys: {', '.join(missing)}. Keys present: {present_keys}."
        raise Refused("admin_secret_incomplete", text)

    return Credentials(**{key: decode_secret_value(secret, key) for key in SECRET_KEYS})


def decode_secret_value(secret: Object, key: str) -> str:
    """Return a Secret's value, or raise Refused if the server cannot use it."""
    name, encoded = secret["metadata"]["name"], (secret.get("data") or {}).get(key)
    try:
        raw = base64.b64decode(encoded or "", validate=True)
        value = raw.decode()
    except ValueError:
        raise _build_invalid_value_error(
            name, key, "is not valid UTF-8, so the server would ignore it"
        ) from None

    if value[-1:] in ("\n", "\r"):
        raise Refused(
            "secret_line_end",
            f"The value of key {key} in Secret {name} ends with a line break.",
            get_hint("secret_line_end", name=name, namespace=secret["metadata"].get("namespace"), key=key),
        )
    if not value:
        raise _build_invalid_value_error(name, key, "is empty")
    if re.search(r"[\x00-\x1f\x7f]", value):
        raise _build_invalid_value_error(
            name,
            key,
            "contains a line break, NUL or another control character, which the server's configuration file"
            " cannot store",
        )
    if len(raw) > MAX_VALUE_BYTES:
        raise _build_invalid_value_error(name, key, f"is longer than {MAX_VALUE_BYTES} bytes")
    if value == PUBLIC_DEFAULT_VALUES.get(key):
        raise Refused(
            "admin_published",
            f"The value of key {key} in Secret {name} is the server's publicly known default.",
        )
    if key == "jwt_secret" and (
        len(raw) < MIN_JWT_SECRET_BYTES or len(set(value)) < MIN_JWT_SECRET_DISTINCT_CHARS
    ):
        raise Refused(
            "jwt_secret_weak",
            f"The value of key jwt_secret in Secret {name} is too weak: it needs at least"
            f" {MIN_JWT_SECRET_BYTES} bytes and {MIN_JWT_SECRET_DISTINCT_CHARS} different characters.",
        )
    return value


def _build_invalid_value_error(name: str, key: str, problem: str) -> Refused:
    return Refused("admin_secret_invalid", f"The value of key {key} in Secret {name} {problem}.")


def build_missing_secret_error(cluster: ClusterSpec, name: str) -> Refused:
    """Return the error to raise when the Secret in the ``admin_secret`` option does not exist.

    The collection generates a Secret only if that option is unset.
    """
    return Refused(
        "admin_secret_missing",
        f"Secret {name} does not exist in namespace {cluster.namespace}.",
    )


def build_admin_secret(cluster: ClusterSpec, password: str, jwt_secret: str) -> Object:
    """Return the administrator Secret for a first deployment in which the user did not name a Secret.

    The caller must generate ``password`` and ``jwt_secret`` randomly.
    """
    return build_secret(
        cluster,
        get_admin_secret_name(cluster.name),
        {"username": "admin", "password": password, "jwt_secret": jwt_secret},
    )


def build_immutable_secret_name(cluster: ClusterSpec, credentials: Credentials) -> str:
    """Return the name of the immutable Secret copy, which ends in a hash of the credentials.

    The hash is keyed with ``jwt_secret``, so the name cannot be used to test password guesses.
    """
    key = credentials.jwt_secret.encode()
    text = "\0".join((credentials.username, credentials.password, credentials.jwt_secret))
    digest = hmac.new(key, text.encode(), hashlib.sha256).hexdigest()
    return f"{cluster.name}-admin-{digest[:ADMIN_HASH_LENGTH]}"


def build_immutable_secret_copy(cluster: ClusterSpec, credentials: Credentials) -> Object:
    """Return an immutable copy of the administrator Secret, for the pod template to reference.

    The values are quoted as TOML strings, because the server inserts them into its configuration file.
    """
    quoted_values = {
        key: toml.quote_string(getattr(credentials, key)) for key in (*SECRET_KEYS, MQTT_PASSWORD_KEY)
    }
    return {
        **build_secret(cluster, build_immutable_secret_name(cluster, credentials), quoted_values),
        "immutable": True,
    }


def recover_secret_from_copy(cluster: ClusterSpec, secret_copy: Object) -> Object | None:
    """Rebuild a deleted administrator Secret from its immutable copy.

    Return None if the copy cannot be decoded or its content does not match the hash in its name.
    """
    values = {}
    try:
        for key in SECRET_KEYS:
            text = base64.b64decode(secret_copy["data"][key], validate=True).decode()
            values[key] = toml.parse(f"it = {text}")["it"]
        secret = build_secret(cluster, get_admin_secret_name(cluster.name), values)
    except (KeyError, TypeError, ValueError, AttributeError):
        return None
    return (
        secret
        if build_immutable_secret_name(cluster, Credentials(**values)) == secret_copy["metadata"]["name"]
        else None
    )


def build_secret(cluster: ClusterSpec, name: str, values: Mapping[str, str]) -> Object:
    """Return a Secret with the cluster's labels."""
    data = {}
    for key, value in values.items():
        data[key] = base64.b64encode(value.encode()).decode()

    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": name, "namespace": cluster.namespace, "labels": cluster.labels},
        "type": "Opaque",
        "data": data,
    }


def build_mqtt_secret(cluster: ClusterSpec, login: Login) -> Object:
    """Return the Secret from which users read the MQTT superuser's credentials."""
    # No pod references this Secret, so a bad edit cannot stop a server.
    values = {"username": login.username, "password": login.password}
    return build_secret(cluster, get_login_secret_name(cluster.name), values)


def build_first_mqtt_secret(cluster: ClusterSpec, admin_secret: AdminSecret) -> Object:
    """Return the Secret for the MQTT superuser that new members create."""
    password = parse_credentials(admin_secret.secret).mqtt_password
    return build_mqtt_secret(cluster, Login(PUBLISHED_LOGIN.username, password))


def is_mqtt_password_variable(env_var: Object) -> bool:
    """Return whether a container's variable passes the generated MQTT password."""
    reference = (env_var.get("valueFrom") or {}).get("secretKeyRef") or {}
    return reference.get("key") == MQTT_PASSWORD_KEY and "-admin-" in reference.get("name", "")


def has_mqtt_password(template: Object) -> bool:
    """Return whether a pod template passes the generated MQTT password."""
    containers = template["spec"]["containers"]
    return any(
        is_mqtt_password_variable(each) for container in containers for each in container.get("env") or ()
    )


def reads_credentials_from_env(profile: Profile, files: Mapping[str, str]) -> bool:
    """Return whether the configuration takes the administrator credentials from environment variables.

    Return False for a configuration that was rendered by an older release of this collection.

    :param files: the content of the configuration files, by file name.
    """
    try:
        config = toml.parse(files.get(profile.config_file, ""))
    except ValueError:
        return False
    admin_table = config.get("admin") or {}
    return bool(profile.admin_credential_env_vars) and all(
        admin_table.get(key) is False for key in profile.admin_credential_env_vars
    )


def build_credential_env_vars(
    profile: Profile, secret_name: str, with_mqtt_password: bool = False
) -> list[Object]:
    """Return the container ``env`` entries that read the administrator credentials from a Secret.

    The list is empty if ``secret_name`` is empty.
    """
    if not secret_name:
        return []
    mqtt = {MQTT_PASSWORD_KEY: profile.build_env_var_name(MQTT_PASSWORD_PATH)} if with_mqtt_password else {}
    return [
        {"name": name, "valueFrom": {"secretKeyRef": {"name": secret_name, "key": key}}}
        for key, name in {**profile.admin_credential_env_vars, **mqtt}.items()
    ]


def get_referenced_secret_name(profile: Profile, template: Object) -> str:
    """Return the name of the Secret from which a pod template reads the administrator credentials.

    Return an empty string if the template references no such Secret.
    """
    return next((str(key_ref.get("name", "")) for key_ref in _list_secret_key_refs(profile, template)), "")


def set_referenced_secret_name(profile: Profile, template: Object, name: str) -> None:
    """Change a pod template in place so that it reads the credentials from the Secret ``name``."""
    for key_ref in _list_secret_key_refs(profile, template):
        key_ref["name"] = name


def keep_current_credentials(profile: Profile, earlier: Object, current: Object) -> Object:
    """Return an earlier pod template that reads the credentials from the Secret of the current template.

    A password is usually replaced because it has leaked, so no return to an earlier revision may undo that.
    """
    result = copy.deepcopy(earlier)
    name_by_key = {each["key"]: each["name"] for each in _list_secret_key_refs(profile, current)}
    for key_ref in _list_secret_key_refs(profile, result):
        key_ref["name"] = name_by_key.get(key_ref["key"], key_ref["name"])
    return result


def _list_secret_key_refs(profile: Profile, template: Object) -> list[Object]:
    """Return the ``secretKeyRef`` of each credential variable in a pod template."""
    env_names = set(profile.admin_credential_env_vars.values())
    key_refs = []
    for container in template["spec"]["containers"]:
        for env_var in container.get("env") or []:
            key_ref = (env_var.get("valueFrom") or {}).get("secretKeyRef")
            if key_ref and (env_var["name"] in env_names or is_mqtt_password_variable(env_var)):
                key_refs.append(key_ref)
    return key_refs


# Helpers for the deploy playbook

# Shown in check mode instead of the hash, which depends on values that have not been generated yet.
HASH_PLACEHOLDER = "<hash>"


def build_required_secrets(
    cluster: ClusterSpec, admin_secret: AdminSecret | None, files: Mapping[str, str]
) -> list[Object]:
    """Return the Secrets to create so that the members get their administrator credentials.

    The list has the administrator Secret, if it does not exist yet, followed by its immutable copy. The list
    is empty if the configuration files do not use these credentials.

    :raises Refused: the administrator Secret is unusable. The message names the missing or invalid key.
    """
    if admin_secret is None or not reads_credentials_from_env(cluster.profile, files):
        return []
    secret_copy = build_immutable_secret_copy(cluster, parse_credentials(admin_secret.secret))
    return [admin_secret.secret, secret_copy] if admin_secret.needs_creation else [secret_copy]


def get_secret_name_for_template(
    cluster: ClusterSpec, admin_secret: AdminSecret | None, files: Mapping[str, str]
) -> str:
    """Return the name of the immutable credentials Secret that the pod template must reference.

    Return an empty string if the members need no administrator credentials.
    """
    required_secrets = build_required_secrets(cluster, admin_secret, files)
    return str(required_secrets[-1]["metadata"]["name"]) if required_secrets else ""


def make_secret_hash_redactor(
    cluster: ClusterSpec, admin_secret: AdminSecret | None, check_mode: bool
) -> Callable[[str], str]:
    """Return a function that hides the hash in the immutable Secret's name, for check mode output.

    Newly generated credentials are random, so their hash would differ in every check mode run. The function
    replaces that hash with a placeholder. Outside check mode, or with existing credentials, it changes
    nothing.
    """
    if admin_secret is None or admin_secret.is_recovered or not (admin_secret.needs_creation and check_mode):
        return lambda text: text
    name = build_immutable_secret_name(cluster, parse_credentials(admin_secret.secret))
    return lambda text: text.replace(name, f"{cluster.name}-admin-{HASH_PLACEHOLDER}")


def build_admin_secret_summary(admin_secret: AdminSecret | None, kinds: Container[str]) -> Object:
    """Return the ``admin_secret`` entry of the module result.

    The entry has the Secret's name and says whether the credentials were newly generated. It is empty if this
    deployment gives the members no credentials.

    :param kinds: the kinds of the objects in this deployment.
    """
    if admin_secret is None or "Secret" not in kinds:
        return {}
    return {"name": admin_secret.name, "made": admin_secret.needs_creation and not admin_secret.is_recovered}
