# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set up Ansible's plugin loader and Hypothesis before any test module is imported."""

import gc

from ansible.plugins.loader import init_plugin_loader

from tests.unit.examples import load_hypothesis_profile

init_plugin_loader([])
load_hypothesis_profile()
gc.set_threshold(100_000)  # each full collection would walk through all ten thousand collected tests
