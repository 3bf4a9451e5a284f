---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - >-
    A variable that refers to an undefined variable, at any depth, now stops every playbook and role that reads it, before any change. It used to
    count as unset, so ``broker`` could report success without creating the declared users. Give an optional inner variable a ``default``.
  - >-
    Inline vault values and dates work again in module options on ansible-core 2.16 to 2.18. Inline vault values also work in variables that are
    paths, lists or dictionaries.
  - A playbook variable that is ``omit`` counts as unset on ansible-core 2.19 and newer too.
  - Jobs no longer hang with ansible-runner 2.4.0 and ansible-core 2.16 to 2.18.
  - Ignored ``group_vars`` and ``host_vars`` are also reported next to a playbook that imports one of the collection's, and in JSON and vault files.
security_fixes:
  - >-
    Errors no longer print passwords. An invalid template in one password could print all of ``pc_broker_users``, and an unquoted number with a
    leading zero was printed from role variables.
  - Verbose output no longer prints secret settings in ``pc_broker_config``, ``pc_config`` and ``pc_env``, or a URL's password with a space or a quote.
