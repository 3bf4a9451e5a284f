---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    ``status`` prints each warning about the cluster once, with its hint, after the table of members. The summary counts those warnings.
    ``pc_summary`` has the new option ``screen_shown`` for that.
  - >-
    A suggested command no longer repeats a default namespace or name, or a namespace, name, kubeconfig or context from your variables files or
    static inventory, unless the command confirms a risk or you must add arguments. A command for another playbook also omits the ``-e``
    variables that only tune one run, such as ``pc_stable_seconds`` and ``pc_receipt_dest``.
  - Every summary has one ``Duration``, also after a failure. It covers the entire run, not only the main operation.
bugfixes:
  - In a backup, each progress line about a volume starts with the volume's member or with ``broker``.
