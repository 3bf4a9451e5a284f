---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Monitoring, schedules and receipts
introduction: |
  See :doc:`alerts`, :doc:`backup` and :doc:`status`. A *receipt* is the record of one operation. A failure to write a receipt or an Event does
  not affect the operation itself.
codes:
  crd_missing:
    meaning: |
      ``monitoring`` needs the CRDs PodMonitor and PrometheusRule, and at least one of them is not installed. Nothing was created.

      *To confirm:* Run ``kubectl api-resources --api-group=monitoring.coreos.com``.
    hint: >-
      Install the Prometheus Operator. If Prometheus runs without the Operator, set ``pc_monitoring_dest`` to a directory for plain configuration files.
  metrics_not_sent:
    meaning: |
      The Pushgateway in ``pc_metrics_dest`` did not accept the metrics from ``status``. The message has the HTTP status or the connection error.
    hint: >-
      Check that the Pushgateway runs and accepts connections from where the playbook runs, or correct ``pc_metrics_dest``.
  last_run_failed:
    meaning: |
      Warning. The last run of ``backup`` or ``drill`` failed or was killed. The message gives that run's reason code, and that run's output has the
      details. Earlier backups are not affected.
    hint: >-
      Fix the cause that the failed run's output names, and repeat that run. For a scheduled run, the output is in the Job's log. This warning disappears
      after the next successful run.
  schedule_stopped:
    meaning: |
      A schedule's CronJob is suspended, has a date that does not exist, or has not started a Job that was due more than two minutes ago.
    hint: >-
      Check the CronJob's Events and that kube-controller-manager runs. ``robustmq.placement_center.schedule`` shows the next run times.
  schedule_failed:
    meaning: |
      Warning. A CronJob from the ``schedule`` playbook has a problem: its last Job failed, or its current Job cannot start. The message gives
      the cause.

      *To confirm:* Run ``kubectl logs job/JOB`` and ``kubectl describe job JOB``.
    hint: >-
      Fix the cause that the message names; the Job's log has the details. If the image, a ConfigMap, a variable or a permission is wrong, run the
      ``robustmq.placement_center.schedule`` playbook again, with the correct variables.
  schedule_outdated:
    meaning: |
      Warning. The scheduled Jobs run an older release of the collection than this playbook. They lack the newer release's fixes, and may not understand
      what it has written.
    hint: >-
      Run the ``robustmq.placement_center.schedule`` playbook again with your ``pc_schedules`` and your other variables. Running Jobs are not interrupted.
  receipt_missing:
    meaning: |
      The cluster has no receipt with the requested name. Only the receipts of the last ten operations are kept.

      *To confirm:* Run ``kubectl get configmap NAME-receipts -o yaml``.
    hint: >-
      Set ``pc_receipts`` to one of the receipts (operation records) that the message lists, or pass the receipt's file in ``pc_receipt_files``.
  receipt_unreadable:
    meaning: |
      A file in ``pc_receipt_files`` is not a receipt from this collection. A receipt is a JSON object with the keys ``operation``, ``started`` and
      ``state``.
    hint: >-
      Set ``pc_receipt_files`` to the JSON files of receipts (operation records) that this collection wrote.
  receipt_not_stored:
    meaning: |
      The receipt could not be stored in the ConfigMap ``NAME-receipts``. The message quotes the error.
    hint: >-
      Fix the cause that the message quotes, such as a full quota for ConfigMaps. The receipt's file is not affected.
  receipt_not_written:
    meaning: |
      Warning. The receipt could not be written as a file on the host that ran the module. The copy in the ConfigMap ``NAME-receipts`` is not affected.
    hint: >-
      Set ``pc_receipt_dest`` to a directory that your user can write to, or free up disk space.
  event_not_written:
    meaning: |
      Warning. A Kubernetes Event about the operation could not be created.
    hint: >-
      Fix the cause that the message quotes. Or do without Events, and read the playbook's output and the receipt (operation record) instead.
