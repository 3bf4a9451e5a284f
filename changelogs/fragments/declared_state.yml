# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    storage - the first release wrote ``encrypted: true`` as ``"True"``, so the volumes of such a StorageClass are not encrypted. The role, and
    ``deploy`` for a new cluster, fail with ``class_differs`` and say so. ``deploy`` for an existing cluster warns.
minor_changes:
  - >-
    upgrade - ``pc_labels``, ``pc_annotations``, ``pc_node_selector``, ``pc_tolerations``, ``pc_priority_class`` and ``pc_pull_secrets`` now reach the
    members (role variable ``upgrade_member_settings``, option ``member_settings`` of ``pc_stage``).
  - Playbooks warn about a variable on the command line that they do not use. ``deploy`` also warns about a variable that another one turns off.
  - >-
    pc_apply - ``statefulset.storage_size`` no longer has the default ``20Gi``. If it is unset, an existing cluster keeps its size, and a new cluster
    gets 20Gi.
  - storage - EKS Auto Mode's driver is selected if it is the only EBS driver, and gets the default EBS parameters.
bugfixes:
  - >-
    deploy - a label, annotation, environment variable, scheduling setting or other optional field that a later ``deploy`` or an ``upgrade`` added is
    removed by a ``deploy`` without it. Fields that earlier releases left behind are reported, and go with the next change to the pod template.
  - deploy - ``pc_network_policy=false`` deletes the NetworkPolicy of an earlier run, and ``statefulset_disruption_budget=false`` its PodDisruptionBudget.
  - deploy - ``pc_labels`` and ``pc_annotations`` no longer go onto the StorageClass, which clusters share. The next ``deploy`` removes those that did.
  - >-
    deploy - ``pc_allow_downgrade``, ``pc_allow_unknown_version``, ``pc_bring_image``, ``pc_image_timeout`` and ``pc_max_lag`` apply when it stages a
    changed pod template. ``pc_log_level`` and the startup probe in ``pc_probes`` take effect on a cluster of the first release.
  - deploy - names of up to 52 characters work in a namespace that does not exist yet.
  - upgrade - an unchanged ``pc_env``, ``pc_config`` or ``pc_log_level`` no longer restarts the members.
  - >-
    storage - EBS parameters are accepted in any case, and so are the driver's newer parameters such as ``volumeInitializationRate``. ``iops`` together
    with ``iopsPerGB`` is rejected.
