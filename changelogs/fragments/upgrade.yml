# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
release_summary: |
  The defaults now protect your data: volumes outlive their PVCs, ``deploy`` tests the NetworkPolicy, and an exposed broker has only TLS. An *agent*
  in each RobustMQ 0.4 pod keeps the messages of crashed subscribers, and stops the broker before its volume is full. Nightly backups need no image of
  your own.

  **Upgrade from 0.6.0**

  On RobustMQ 0.4, the members restart one at a time, and the broker restarts once. ``cluster.yml`` stands for your cluster's variables. It must have
  all of them, because ``deploy`` resets a setting that you omit.

  1. Let running operations finish, above all a restore. Run ``wake`` if the cluster is hibernated, ``fence`` with ``pc_fence=false`` if a member is
     fenced, and ``pause`` with ``pc_paused=false`` if updates are paused.

  2. Install this release on every Ansible controller, because 0.6.0 cannot read the new backups. In place of the archive, you can give the path of a
     clone. Every playbook now needs the Python package ``kubernetes`` and the collection ``kubernetes.core``, which ``ansible-galaxy`` downloads if
     it is missing::

         pip install kubernetes
         ansible-galaxy collection install --force robustmq-placement_center-0.7.0.tar.gz
         tar -xzf robustmq-placement_center-0.7.0.tar.gz docs

     For AWX, rebuild the execution environment, and import the new ``docs/awx/assets.yml`` with your settings and the new ``image`` and ``revision``.

  3. Unless your accounts are cluster administrators, apply one file of ``docs/permissions`` for each account, and bind its roles as the file's
     comment says. Choose the first line that fits the account's earlier files. Each new file includes ``api-server.yml``:

     - ``admin.yml`` replaces ``drain.yml``, ``drill-anywhere.yml``, ``node-statistics.yml``, ``protect.yml``, ``restore-lost.yml`` and
       ``schedule.yml``. Delete the groups of rules that the account does not need.
     - ``operator.yml`` replaces every file of roles that the other lines do not name.
     - ``backup.yml`` replaces ``backup.yml`` and ``drill.yml``. Put your object names into the file again, including that of the broker's TLS Secret.
     - ``observer.yml`` replaces ``observe.yml``, ``backup-status.yml``, ``placement.yml``, ``port-forward.yml`` and ``report.yml``.

     Then delete the earlier files' roles and their bindings, except ``placement-center-backup``, which the new ``backup.yml`` has too. The admission
     policy of ``fence.yml`` and the roles of the scheduled Jobs stay.

  4. Prepare the Kubernetes cluster:

     - Turn on your network plugin's enforcement of NetworkPolicies, and exclude the members and the broker from any policy that admits all pods. To
       accept an open network instead, set ``pc_network_policy: false``.
     - On RobustMQ 0.4, the agent needs the image ``docker.io/library/python:3.12.15-slim-trixie``. If the nodes cannot pull it, copy it to your
       registry and set ``pc_agent_image``. The nodes must not mount emptyDir volumes with ``noexec``.
     - A ResourceQuota must allow one more small pod, two more NetworkPolicies and, for the broker, two more Services. With ``schedule``, it must also
       allow six more ConfigMaps.

  5. Edit ``cluster.yml``:

     - Remove ``pc_pause_writes``. In your own plays, remove the roles' ``*_pause_writes`` and the module option ``pause_writes``.
     - If you exclude the members' ports from a service mesh, add the agent's port 1229.
     - A NodePort or LoadBalancer Service loses its listeners without TLS. If devices need plaintext, or your load balancer terminates TLS, list every
       listener that you use: ``pc_broker_expose: {listeners: {mqtt: {}, mqtts: {}}}``.
     - The broker's Kafka and NATS ports get a login. To use them without one, set ``kafka_runtime.sasl.enabled`` or ``nats_runtime.auth_required`` to
       false in ``pc_broker_config``.
     - Volumes get the reclaim policy ``Retain``. To keep their policy, set ``pc_storage_reclaim_policy: Delete``.
     - Every backup gets the broker's certificate and key, and a restic backup also the administrator credentials. To keep them out, set
       ``pc_backup_include_secrets: false``.
     - ``pc_backup_repository`` now selects restic. To keep taking snapshots, set ``pc_backup_method: snapshot``. Otherwise delete the earlier
       snapshots with ``pc_delete_kept`` when you no longer need them, because retention does not.
     - Without a retention rule, new scheduled backups expire, except the last 7 and one for each of the last 7 days and 4 weeks. To keep all of them,
       as an append-only repository requires, set ``pc_keep_last: 0``.
     - Remove ``pc_schedule_image``, so that the Jobs run in ``quay.io/operator-framework/ansible-operator:v1.42.3``. Keep your own image if the nodes
       cannot pull that one, or if you use ``pc_status_probe`` or ``pc_checks``.
     - ``report`` checks the backups' signatures only if you set ``pc_backup_signing_key_file``.

  6. Adapt your clients and scripts:

     - Add ``--delete-emptydir-data`` to ``kubectl drain``, because the pods of RobustMQ 0.4 get an emptyDir volume.
     - MQTT clients and connectors lose access to the broker's internal topics, including ``$SYS/events`` and ``$SYS/brokers``. For the broker's
       statistics, read the metrics of ``status`` instead. ``$share`` subscriptions keep working.
     - Stop matching the reason codes ``member_held``, ``pause_exceeded`` and ``pause_required``, and the step ``pause`` of ``replace_member``.
     - A task that calls ``pc_apply`` without ``stage`` cannot convert a RobustMQ 0.4 cluster. Use ``deploy`` for step 8.
     - Roles read the ``pc_`` variables, including ``pc_kubeconfig`` and ``pc_context``, where the role's own variable and ``module_defaults`` set no
       value. Set the role's own variables in a play that runs a role on another cluster or with other settings.
     - A program that reads a backup's ``manifest.json`` must test for the keys ``others``, ``broker``, ``unlisted`` and ``difference`` instead of
       comparing ``schema``, which is now always 6. An optional key that is empty, false or null is left out.

  7. Check the cluster, and preview its conversion. The warning ``layout_outdated`` is expected. If the members run different images, set
     ``pc_image``, because the conversion also finishes a canary update::

         ansible-playbook robustmq.placement_center.status -e @cluster.yml
         ansible-playbook robustmq.placement_center.deploy -e @cluster.yml --check --diff

     If ``status`` warns with ``undersized``, put the memory limit or setting that it prints into ``cluster.yml``, and grow a small volume with
     ``expand``. If the plan says that the MQTT user ``admin`` loses its publicly known password, first give the clients that use the password
     ``robustmq`` their own users. The new password will be in the Secret ``NAME-mqtt``.

  8. Convert the cluster. If the run is interrupted, repeat it. ``rollback`` returns the members to their earlier pod template::

         ansible-playbook robustmq.placement_center.deploy -e @cluster.yml

  9. If you use the managed broker, run ``broker`` at a time when **all clients may be disconnected**::

         ansible-playbook robustmq.placement_center.broker -e @cluster.yml --check --diff
         ansible-playbook robustmq.placement_center.broker -e @cluster.yml

     If the Service ``broker`` loses a listener without TLS (step 5), the result depends on the Service's type:

     - NodePort: the other node ports move to the Service ``broker-external`` and keep their numbers. Scripts must read them there.
     - LoadBalancer: the Service keeps its address but loses port 1883, so point the pods that use that port at ``broker-internal``.

  10. If you use ``schedule`` or ``monitoring``, run them again. The scheduled Jobs then run this release with fewer permissions, and you get the new
      alerts. ``pc_schedules`` must be set, and list every schedule that you want to keep::

          ansible-playbook robustmq.placement_center.schedule -e @cluster.yml
          ansible-playbook robustmq.placement_center.monitoring -e @cluster.yml

      Scheduling ``backup`` or ``drill`` now needs Kubernetes 1.30. On 1.29, first remove both from ``pc_schedules``, and use AWX or cron.
      ``PlacementCenterMonitoringSilent`` now also fires if the metrics of ``status``, the kubelets or cAdvisor never arrive. Provide them, or silence
      the alert by its label ``source``.

  11. Take a backup, test it, and follow the remaining warnings of ``status``::

          ansible-playbook robustmq.placement_center.backup -e @cluster.yml
          ansible-playbook robustmq.placement_center.drill -e @cluster.yml
          ansible-playbook robustmq.placement_center.status -e @cluster.yml

  Earlier backups stay restorable. If such a restore recreates the StatefulSet, repeat steps 7 to 9.

  **Upgrade from 0.5.0 or earlier**

  You need not install the releases in between. Before step 7, read "Breaking Changes / Porting Guide" in ``CHANGELOG.rst`` for every release after
  yours, and take those steps too.

  For a RobustMQ 0.4 cluster from 0.3.0 or earlier, step 8 restarts the broker too. It also turns on the probes ``raft``, ``pc_log_hold``,
  ``pc_messages_on_broker`` and ``pc_member_services``, unless ``cluster.yml`` sets ``pc_probes`` or those variables.
