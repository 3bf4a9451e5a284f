# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's configuration, certificate and key as one value. Pure."""

from __future__ import annotations

import base64
from dataclasses import dataclass, field

from ...base.aliases import Object
from .broker_names import CONFIG_FILE

TLS_DIR = "/robustmq/tls"


@dataclass(frozen=True)
class ServerFiles:
    """The files that the server reads at its start. An unknown file is empty."""

    config: str = ""
    certificate: str = ""  # in base64, as in a Secret
    key: str = field(default="", repr=False)  # in base64

    @classmethod
    def from_tls_secret(cls, config: str, secret: Object | None) -> ServerFiles:
        """Return a configuration together with the content of a TLS Secret."""
        data = (secret or {}).get("data") or {}
        return cls(config, data.get("tls.crt") or "", data.get("tls.key") or "")

    def to_secret_data(self) -> dict[str, str]:
        """Return the files as the field ``data`` of a Secret."""
        return {CONFIG_FILE: encode(self.config), "tls.crt": self.certificate, "tls.key": self.key}


def encode(text: str) -> str:
    """Return text as a value of a Secret."""
    return base64.b64encode(text.encode()).decode()
