# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Print each Makefile target with the help text that follows its ``##``."""

import re
import sys
from pathlib import Path


def parse_targets(makefile: str) -> list[tuple[str, str]]:
    """Return each documented target and what it does, in the file's order."""
    matches = re.findall(r"^([a-z-]+):[^#\n]*## (.+)$", makefile, flags=re.MULTILINE)
    return [(name, text.replace("$$", "$")) for name, text in matches]


if __name__ == "__main__":
    for name, text in parse_targets(Path(sys.argv[1]).read_text()):
        print(f"  make {name:<15} {text}")
