# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first lines of a generated Python file."""

from pathlib import Path

LICENSE_HEADER = "".join(Path(__file__).read_text().splitlines(keepends=True)[:2])
