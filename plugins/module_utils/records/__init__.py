# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One typed value for each format that the collection stores. Pure.

``untrusted.read_record`` reads them all, and ``formats.to_json_value`` is its inverse. A field that an
earlier release did not write has a default, so code outside this package sees only today's form.
"""
