# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - A running cluster needs the upgrade steps in the release summary. The other entries of this section need no further step.
  - >-
    Every playbook that can change the cluster checks its account's permissions first, also in check mode. It fails with ``forbidden``, and names every missing
    permission and the file that grants it.
  - >-
    No operation pauses writes any more. If a playbook fails with ``log_window``, stop the publishers and run it again, or turn on ``pc_log_hold``. The reason
    codes ``member_held``, ``pause_exceeded`` and ``pause_required`` are gone.
  - >-
    deploy - a new cluster runs ``ghcr.io/robustmq/robustmq:v0.4.11`` by default, and the role ``config`` writes that server's configuration. An existing
    cluster keeps its image. For the earlier default, set ``pc_image=robustmq/placement-center:0.3.0``, or ``config_profile=contract`` in the role ``config``.
  - deploy - a new EBS StorageClass is encrypted. To turn that off, set ``encrypted`` to false in ``pc_storage_parameters``.
  - >-
    deploy - on RobustMQ 0.4, a member whose PVC was deleted no longer rejoins on an empty volume, and ``deploy`` fails with ``volume_empty``. Run ``recover``,
    which gives the member its earlier volume, or else the other members' data. A direct call of ``pc_apply`` needs ``stage`` to add this guard.
  - >-
    replace_member - the plan has no step ``pause``, and its step ``copy`` has no ``seconds``. If a CSI driver has no snapshots and cannot mount a volume twice,
    restore a backup instead of copying a volume.
  - upgrade - fails with ``layout_outdated`` if it would change the pod template of a cluster that ``deploy`` has not converted. All other playbooks work.
minor_changes:
  - Every playbook fails with ``format_newer``, before any write, on a cluster or backup that a later release has converted.
  - deploy - fails with ``operation_running`` if it has something to write while another operation runs.
  - destroy - ``pc_purge=true`` also deletes the volumes, the schedules, the alerts and the Secrets. Without it, the summary names every Secret that stays.
  - drain, replace_member, scale - no temporary volume is created to time the storage. A move is assumed to take 60 seconds, and a copy 20 seconds.
  - pc_apply - new option ``finish_conversion`` and return value ``conversion_steps``.
  - pc_partition_step, pc_rollback - a run that finds the update finished returns at once, without waiting for ``stable_seconds``.
  - pc_stage, pc_partition_step - the options ``keep_lease`` and ``lease_holder`` pass the Lease from the first task to the second.
  - replace_member, scale - without a VolumeSnapshotClass, the files of a running member are copied. ``pc_fill=files`` no longer stops that member.
security_fixes:
  - >-
    A missing permission no longer turns off the check for an unfinished restore, the lock of ``destroy``, the block on evictions, the check of quotas, the
    test of a backup on a server, or the search for other StatefulSets before ``drill`` deletes its namespace.
  - The temporary files with a credential plugin's certificate and key are deleted right after the login. They remained if the task was killed.
bugfixes:
  - A new or replaced member no longer forms a second raft cluster if the network plugin admits its pod late.
  - A variable or module option larger than 2 MiB fails at once with ``bad_input``. The limit is 32 MiB for MQTT users and for an inline kubeconfig.
  - The check that a member's new pod can be scheduled applies ``matchFields``.
  - deploy - rejects minikube's default StorageClass for a new cluster on several nodes, where a member that moves would not find its data.
  - deploy - no longer takes IBM's file storage as the default StorageClass, and no longer rejects a block volume because of its StorageClass's name.
  - deploy, backup - the hints for a folder that minikube's provisioner does not delete name the commands that remove it.
  - rollback - the summary says to undo the change in your variables too.
  - storage, config - the summary no longer advises connecting brokers before any member exists.
  - upgrade - a new value for a field that ``deploy`` had reported as a leftover was ignored if nothing else changed.
