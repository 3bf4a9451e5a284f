---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - playbooks and roles - each run ends with a summary of its result, cost, warnings and next step, also after a failure and in check mode.
  - playbooks and roles - a failure prints its message once, with the reason code and a command to paste. Use ``-v`` to print the full result.
  - playbooks and roles - optional steps no longer print ``skipping`` in an ordinary run.
  - all messages, hints, task names and option descriptions were reworded. Reason codes and return keys are the same; match on those, not on text.
  - modules - messages no longer contain reStructuredText backticks. A failure lists the quoted parts of its hint in ``hint_literals``.
bugfixes:
  - playbooks - ``ansible-playbook`` no longer hangs when the program that reads its output exits, as ``grep -q`` and ``head`` do.
  - playbooks - progress lines now appear while a task runs when the output goes to a pipe or a file, as in a CI log. Before, they appeared only after the task.
