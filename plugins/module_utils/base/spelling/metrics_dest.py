# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks ``pc_metrics_dest``, which is a path or the URL of a Pushgateway. Pure."""

from __future__ import annotations

import re
import urllib.parse

from ..errors import BadInput

HINT = (
    "Set ``pc_metrics_dest`` to a file in a writable folder, or to the URL of a Pushgateway, starting with"
    " http:// or https://."
)
# The playbooks have already put the current directory in front of a value without "://".
_INCOMPLETE_URL = re.compile(r"(?i)[\w\]]:\d{2,5}(/|/metrics(/|/job/.*)?)?([?#].*)?$|(^|/)https?(:|//)")


def parse_pushgateway_url(dest: str, option: str = "metrics_dest") -> urllib.parse.SplitResult | None:
    """Return the parts of a Pushgateway's URL, or None if the destination is a path.

    :raises BadInput: the URL is incomplete or invalid, or has a query. The error does not show the value,
        because the credentials in a malformed URL cannot be found reliably.
    """
    dest = dest.strip()
    if "://" not in dest:
        if _INCOMPLETE_URL.search(dest):
            raise BadInput(option, "...", "it is a network address without http:// or https://.", HINT)
        return None
    try:
        url = urllib.parse.urlsplit(dest)
        is_valid = url.scheme in ("http", "https") and bool(url.hostname) and url.port != 0
    except ValueError:
        is_valid = False
    if not is_valid:
        raise BadInput(option, "...", "it is not a valid http or https URL.", HINT)
    if "?" in dest:
        hint = "Remove the question mark and the text after it from ``pc_metrics_dest``."
        raise BadInput(option, "...", "the URL has a query, which a Pushgateway does not use.", hint)
    return url
