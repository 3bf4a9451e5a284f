---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - monitoring - finds the labels by which Prometheus selects rules and PodMonitors, or warns. The new variable ``pc_monitoring_labels`` sets them without
    restarting a member, and later runs keep them.
  - monitoring - the dashboard's health panels have colours, show the Ready members in percent, and show "never" for a cluster without a backup.
bugfixes:
  - monitoring - the alerts and the dashboard use only the newest ``status`` or ``fleet`` run. An old run could silence an alert or keep it firing.
  - monitoring - the rules work without the metrics that OpenShift drops, and the default scrapers include OpenShift's Prometheus.
  - monitoring - ``pc_http_clients`` also admits the scrapers to the Pushgateway.
  - Clusters with the same namespace and name no longer overwrite each other's metrics, reports, support bundles and receipts.
  - status, fleet - ``pc_metrics_dest`` rejects ``HOST:PORT`` and a URL with a query, and treats a path with a final slash as a folder.
  - fleet - reports an impossible namespace or name as ``bad_input``, instead of as a cluster that is down.
