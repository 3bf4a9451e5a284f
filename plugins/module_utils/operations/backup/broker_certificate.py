# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring the members' copy of the broker's certificate up to date before their volumes are copied."""

from __future__ import annotations

import typing as t

from ...base.aliases import Object
from ...base.errors import Forbidden, PcError, end_sentence
from ...base.reasons import get_rule
from ...broker.listeners import certificate_copy
from ...cluster.broker import certificate
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.model import Reason
from ...server.mqtt_calls import MqttClient
from ...server.shards import has_message_storage


class CertificateState(t.NamedTuple):
    """What a backup of the members' data will contain."""

    is_wanted: bool  # the user has not turned off the storing of Secrets
    fingerprint: str = ""  # of the stored certificate; empty if there is none
    problem: str = ""  # why the broker's current certificate may be missing

    def list_warnings(self) -> list[Reason]:
        """Return the warning about the problem, if there is one."""
        what = "has only the certificate of an earlier run" if self.fingerprint else "lacks the certificate"
        text = f"The backup {what}, so devices may reject the broker after a total loss. {self.problem}"
        return [Reason("secrets_omitted", text)] if self.problem and self.is_wanted else []


def refresh_certificate_copy(mqtt: MqttClient, cluster_name: str, is_wanted: bool | None) -> CertificateState:
    """Store the broker's current certificate, which may have been renewed. No failure here ends the backup.

    :param is_wanted: the option ``include_secrets``; None follows the broker playbook's last choice.
    """
    state = CertificateState(is_wanted is not False)
    if not has_message_storage(mqtt.profile):
        return state
    try:
        stored = certificate_copy.read_copy(mqtt)
        state = CertificateState(
            not stored.update(None, is_wanted).is_declined, certificate.compute_fingerprint(stored.data)
        )
        secret, problem = _read_tls_secret(mqtt, cluster_name)
        desired = stored.update(secret, is_wanted)
        if is_wanted is False:  # one such backup must not cost all later ones their certificate
            desired = certificate_copy.CertificateCopy(is_declined=stored.is_declined)
        certificate_copy.replace_copy(mqtt, stored, desired)
    except PcError as error:
        if get_rule(error.reason).control_lost:
            raise
        return state._replace(problem=end_sentence(str(error)))
    return state._replace(fingerprint=certificate.compute_fingerprint(desired.data), problem=problem)


def _read_tls_secret(mqtt: MqttClient, cluster_name: str) -> tuple[Object | None, str]:
    """Return the managed broker's TLS Secret, or why it is unusable. Without a broker, return neither."""
    broker = find_managed_broker(mqtt.kube, mqtt.namespace, cluster_name)
    if broker is None or not broker.tls_secret:
        return None, ""
    try:
        secret = mqtt.kube.get("Secret", broker.tls_secret, mqtt.namespace)
    except Forbidden:
        return None, (
            f"This account may not read Secret {broker.tls_secret} to check for a renewal. Add that name to"
            " the Role from docs/permissions/backup.yml. For a scheduled backup, run the schedule playbook"
            " again."
        )
    if not certificate.extract_key_pair((secret or {}).get("data")):
        return None, f"Secret {broker.tls_secret} is missing, or has no certificate with its key."
    return secret, ""
