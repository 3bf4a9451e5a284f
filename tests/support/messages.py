# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks on messages that still hold after the messages are reworded.

A test asserts on the reason code and on structured fields first. Of the text, it checks the facts that the
reader needs: names, numbers, variables, commands, and what another program reported. Only tests named
``test_screen_layout_*`` may repeat the collection's own sentences. A cluster test that can only check the
wording of a message takes that wording from ``phrases.py``.
"""

from __future__ import annotations

import re


def mentions(message: object, *facts: object) -> bool:
    """Return whether the message contains every fact, in any order, and not as part of a longer name.

    ``3`` is not found in ``pc-3``, ``30`` or ``3.5``, and ``pc-1`` is not found in ``data-pc-1``. A unit may
    follow a number.
    """
    return all(re.search(_build_pattern(str(fact)), str(message)) for fact in facts)


def _build_pattern(fact: str) -> str:
    if not fact:
        raise ValueError("Every message contains the empty string. Pass no fact instead.")
    start = r"(?<!\w)(?<!\w[.-])" if fact[0].isalnum() else ""
    end = r"(?!\w|[.-]\w)" if fact[-1].isalnum() else ""
    if fact[-1].isdigit():
        end = r"(?!\d|[.-]\w)"
    return f"{start}{re.escape(fact)}{end}"


def are_distinct(*messages: object) -> bool:
    """Return whether no message is empty and no two are equal.

    Use this where only the wording distinguishes several causes.
    """
    texts = {str(message) for message in messages if message}
    return len(texts) == len(messages) > 1
