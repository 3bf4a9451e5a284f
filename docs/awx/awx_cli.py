# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run AWX's command-line client on current Python versions: ``python3 awx_cli.py ARGUMENTS``.

awxkit 24.6.1 overrides a private argparse method to hide the help options from its parser. That method has
another signature in current Python versions, so the ``awx`` command crashes. This script overrides the public
method instead.
"""

from __future__ import annotations

import argparse
import sys
import typing as t
from collections.abc import Sequence


def parse_without_help_options(
    parser: argparse.ArgumentParser, args: Sequence[str] | None = None, namespace: t.Any = None
) -> t.Any:
    """Parse the known arguments, except for the help options, which the client handles itself."""
    remaining = [arg for arg in (sys.argv[1:] if args is None else args) if arg not in ("-h", "--help")]
    return argparse.ArgumentParser.parse_known_args(parser, remaining, namespace)


def main() -> None:
    """Repair the client's parser, and run the client."""
    try:
        from awxkit import cli
    except ImportError as error:
        sys.exit(f'Cannot load the AWX client: {error}. Run: pip install awxkit==24.6.1 "setuptools<81"')

    parser_class = cli.utils.HelpfulArgumentParser
    if "_parse_known_args" in vars(parser_class):
        del parser_class._parse_known_args
        parser_class.parse_known_args = parse_without_help_options
    cli.run()


if __name__ == "__main__":
    main()
