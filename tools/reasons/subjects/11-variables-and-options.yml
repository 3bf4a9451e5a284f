---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Variables and options
introduction: |
  The playbooks check their input before they change anything. :doc:`variables` lists all variables and the accepted formats.
codes:
  bad_input:
    meaning: |
      A variable or module option has an invalid value. The message names the option and the value.
    hint: >-
      Correct the value that the message names, and run the playbook again.
  variable_unknown:
    meaning: |
      A variable starts with ``pc_``, but no playbook of this collection reads it. The message suggests the most similar known variable. It also names
      the file and line that set the variable, if Ansible knows them.
    hint: >-
      Correct the variable's name. If the variable is your own, add its name to the list ``pc_own_variables``.
  variable_overruled:
    meaning: |
      An extra variable or a fact has the name of a role variable, such as ``backup_keep_last``. The playbook normally sets that role variable from a
      ``pc_`` variable, here ``pc_keep_last``. Your extra variable or fact takes precedence, so the ``pc_`` variable would be ignored. Often the extra
      variable was meant for another AWX job, and the workflow passed it on.
    hint: >-
      A role variable overrides a playbook variable. Remove the role variable from your extra variables and facts, and set the playbook variable instead.
      The error names both.
  variable_unread:
    meaning: |
      A variable is set in a place where Ansible ignores it, so the playbook would have used the default. There are two cases:

      - The variable is in ``group_vars`` or ``host_vars`` of the current directory, and the inventory is somewhere else.
      - ``pc_hosts`` or ``pc_serial`` is set in an inventory. Ansible selects the hosts before it reads inventory variables.

      *To confirm:* ``ansible-inventory --host HOST`` shows which variables Ansible reads.
    hint: >-
      Pass the variable as an extra variable, for example with ``-e @FILE``. If Ansible ignores your directory of group or host variables, you can instead
      move that directory next to the inventory.
  line_end:
    meaning: |
      A variable's value contains a carriage return, because its file was saved with Windows line endings.

      *To confirm:* ``file FILE`` prints ``with CRLF line terminators``.
    hint: >-
      Convert the variables file to Unix line endings with ``dos2unix FILE`` or ``sed -i 's/\r$//' FILE``.
  name_invalid:
    meaning: |
      A name is not a valid Kubernetes name, or is too long. The message gives the rule that applies.
    hint: >-
      Use lower-case letters, digits and dashes, and start and end with a letter or digit.
  replicas_even:
    meaning: |
      The number of members is even or less than one. An even number of members tolerates no more failures than the odd number below it.
    hint: >-
      Set ``pc_replicas`` to an odd number, such as 1, 3, 5 or 7.
  image_unpinned:
    meaning: |
      The image has no tag, the tag ``latest`` or an incomplete digest. Such a name can refer to a different image at the next pull.
    hint: >-
      Specify the image with a version tag or a complete digest.
  size_invalid:
    meaning: |
      A size is invalid, ambiguous or less than 1Mi. In Kubernetes, ``20`` means 20 bytes and ``512m`` means about half a byte.
    hint: >-
      Write the size with a unit, for example ``20Gi`` or ``512Mi``.
  probes_invalid:
    meaning: |
      ``pc_probes`` is neither the name of a preset nor a dictionary with the keys ``preset``, ``readiness``, ``liveness`` and ``startup``.
    hint: >-
      Set ``pc_probes`` to one of the presets ``tcp``, ``basic``, ``tuned``, ``update``, ``quick`` and ``raft``, or to a dictionary with the keys preset,
      readiness, liveness and startup.
  class_parameter:
    meaning: |
      A StorageClass parameter is unknown to the EBS CSI driver, does not apply to the volume type, or contradicts another parameter.
    hint: >-
      Correct or remove the parameter that the message names.
  ordinal_unknown:
    meaning: |
      The StatefulSet has no member with the ordinal that you gave. Ordinals start at 1 in the profiles ``v0_1`` and ``v0_4``. The code is also reported
      in these cases:

      - ``pc_lost`` contains an unknown ordinal.
      - The member in ``pc_survivor`` has no volume.
      - ``pc_seed_from``, which selects the member to copy in a replacement, is not one of the other members.

      *To confirm:* Run ``kubectl get pods``.
    hint: >-
      Set ``pc_ordinal`` to the ordinal of an existing member. The ordinal is the number at the end of the pod's name.
  not_confirmed:
    meaning: |
      A value that confirms an irreversible step does not match the object that the step would affect.
    hint: >-
      Set the confirmation variable that the error names. ``pc_confirm`` takes the cluster's name. ``pc_discard`` takes the name of the member's pod.
      ``pc_discard_messages`` takes the pods whose MQTT messages may be lost. ``pc_confirm_backup`` takes the ID of the selected backup.
  missing_library:
    meaning: |
      A dependency is missing on the host that runs the task. It can be the collection ``kubernetes.core``, a Python package (``kubernetes``,
      ``jmespath``, ``openshift-client``, ``drawsvg``) or, for the ``evidence`` playbook, ``oc`` or ``kubectl``. See :doc:`start`.

      *To confirm:* Run ``ansible-galaxy collection list kubernetes.core``. For a package, run ``python -c 'import kubernetes'`` with the Python
      interpreter that the message names.
    hint: >-
      Install the dependency that the message names on the host that runs the task. Or set ``ansible_python_interpreter`` to a Python interpreter that has
      the package.
  internal:
    meaning: |
      The collection failed because of a bug.
    hint: >-
      Run the playbook again with ``-vvv``, and report the bug with that output.
