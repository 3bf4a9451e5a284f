---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# When AWX checks the cluster, backs it up and tests the backups: `awx import -f yaml < schedules.yml`, once, after assets.yml.
# The schedules run on the host localhost. For other hosts, add pc_hosts to extra_data.
# Afterwards, change or disable the schedules in AWX. Importing this file again resets them to the values below.
shared:  # YAML anchors for the rest of the file; the client ignores this key
  organization: &organization {name: Default, type: organization}  # your organization, as in assets.yml
  backup: &backup {organization: *organization, name: placement-center backup, type: job_template}
  drill: &drill {organization: *organization, name: placement-center drill, type: job_template}
  status: &status {organization: *organization, name: placement-center status, type: job_template}

schedules:  # times are UTC
  - name: placement-center backup every night
    unified_job_template: *backup
    rrule: "DTSTART:20260101T013000Z RRULE:FREQ=DAILY;INTERVAL=1"
    enabled: true
    extra_data: {pc_keep_daily: 7, pc_keep_weekly: 4}
    natural_key: {unified_job_template: *backup, name: placement-center backup every night, type: schedule}
  - name: placement-center drill every Sunday
    unified_job_template: *drill
    rrule: "DTSTART:20260101T040000Z RRULE:FREQ=WEEKLY;INTERVAL=1;BYDAY=SU"
    enabled: true
    extra_data: {}
    natural_key: {unified_job_template: *drill, name: placement-center drill every Sunday, type: schedule}
  - name: placement-center status every hour
    unified_job_template: *status
    rrule: "DTSTART:20260101T005000Z RRULE:FREQ=HOURLY;INTERVAL=1"
    enabled: true
    extra_data: {pc_must_pass: "true"}  # an unhealthy cluster fails the job, and AWX notifies; a survey's choice is a string
    natural_key: {unified_job_template: *status, name: placement-center status every hour, type: schedule}
