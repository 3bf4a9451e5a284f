# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The collection supports ansible-core 2.16 and newer. On an older version, the playbooks stop with one clear error.
  - The playbooks run in a plain clone, as ``deploy.yml`` or ``playbooks/NAME.yml``, without installing the collection.
  - The ``status`` playbook shows that updates are paused.
bugfixes:
  - >-
    If the inventory describes clusters and a run names none, a playbook that writes is refused instead of using the default cluster. A playbook
    that only reads warns. The same applies if an empty extra variable hides a host's namespace, name, context or kubeconfig.
  - >-
    The playbooks reject an octal number in a vault file, settings under a key ``vars`` in a variables file, and a name such as ``PC_CONTEXT``
    that contradicts ``pc_context``.
