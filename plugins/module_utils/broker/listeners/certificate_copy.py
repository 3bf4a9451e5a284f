# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The copy of the broker's certificate and key in the members' raft data.

The MQTT superuser's password is in the same data and behind the same port, so the copy has no further reader.
Every backup method and every retained volume has the copy, which therefore outlives the namespace's Secrets.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from ...base.aliases import Object
from ...base.errors import Refused, Unreachable, end_sentence
from ...base.redact import Redactor
from ...base.untrusted import try_parse_record
from ...cluster.broker import certificate
from ...records.formats import serialize_record
from ...records.mqtt import StoredCertificate
from ...server.calls import KeyValueClient
from ...server.mqtt_calls import MqttClient
from ...server.protocol import MalformedReply

KEY = "placement-center-tls"


@dataclass(frozen=True)
class CertificateCopy:
    """The value of the raft key."""

    data: dict[str, str] = field(default_factory=dict, repr=False)  # as in a TLS Secret; empty if none
    is_declined: bool = False  # the user wants no copy

    def update(self, secret: Object | None, is_wanted: bool | None = None) -> CertificateCopy:
        """Return what the members should store. An unusable Secret leaves the last good copy.

        :param is_wanted: the option ``include_secrets``; None keeps the user's last choice.
        """
        if is_wanted is False or (is_wanted is None and self.is_declined):
            return CertificateCopy(is_declined=True)
        return CertificateCopy(certificate.extract_key_pair((secret or {}).get("data")) or self.data)

    def describe_write(self, stored: CertificateCopy) -> list[str]:
        """Return the plan line for replacing the stored value with this one; empty if they are equal."""
        if self == stored:
            return []
        if self.data:
            return ["store the broker's certificate and key in the members' data, for backups"]
        return [f"{'keep' if self.is_declined else 'stop keeping'} the broker's key out of the members' data"]


def parse_copy(value: str) -> CertificateCopy:
    """Return the copy in a raft value. A missing or damaged value has no data."""
    stored = try_parse_record(StoredCertificate, value, skips_damage=True) or StoredCertificate()
    return CertificateCopy(certificate.extract_key_pair(stored.data), stored.declined)


def read_copy(mqtt: MqttClient) -> CertificateCopy:
    """Return the copy of the first member that answers.

    :raises Refused: no member answers.
    """
    cause = "no member answers"
    for pod in mqtt.pods:
        try:
            return parse_copy(_connect(mqtt).get(pod, KEY))
        except Unreachable as error:
            cause = str(error)
        except MalformedReply:  # its text may quote the value
            cause = f"the reply of pod {pod} is malformed"
    raise Refused("unknown_fact", end_sentence(f"Cannot read the members' copy of the certificate: {cause}"))


def replace_copy(mqtt: MqttClient, stored: CertificateCopy, copy: CertificateCopy) -> None:
    """Write the copy, unless it equals the stored one.

    :raises Refused: no member accepts the write.
    """
    if copy == stored:
        return
    try:
        _connect(mqtt).put(mqtt.pods, KEY, serialize_record(StoredCertificate(copy.data, copy.is_declined)))
    except Refused as error:
        raise Refused(error.reason, Redactor(copy.data.values()).redact_known_secrets(str(error))) from None


def _connect(mqtt: MqttClient) -> KeyValueClient:
    return KeyValueClient(mqtt.kube, mqtt.namespace, mqtt.profile)
