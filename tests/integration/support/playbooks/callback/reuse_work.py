# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep Ansible from building a module for every run and from parsing a vars file for every task."""

import os

from ansible import constants
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.callback import CallbackBase

DOCUMENTATION = """
name: reuse_work
type: aggregate
short_description: Reuse built modules and parsed vars files
description: Links the module cache of this run to the folder in TEST_BUILT_MODULES. Ansible locks each entry.
"""

load_from_file = DataLoader.load_from_file


def load_once(loader, file_name, cache="all", **options):
    """Cache vars files too; Ansible caches only encrypted ones. No test changes one during a run."""
    return load_from_file(loader, file_name, "all" if cache == "vaulted" else cache, **options)


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "reuse_work"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook):
        DataLoader.load_from_file = load_once
        cache = os.path.join(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache")
        if not os.path.lexists(cache):
            os.symlink(os.environ["TEST_BUILT_MODULES"], cache)
