---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Server configuration
codes:
  config_unknown_key:
    meaning: |
      ``pc_config`` contains a key that the server of this profile does not have. The server would silently ignore the key.
    hint: >-
      Use the key that the message suggests. If the key belongs to a different server version, check ``pc_profile``.
  config_other_version:
    meaning: |
      The configuration contains a key that exists in other releases of the server, but not in the release of this image. The server would silently
      ignore the key. The message names the key.
    hint: >-
      Remove the key from ``pc_config``, use the key that replaces it in this server release, or choose an image that supports the key.
  config_invalid:
    meaning: |
      A value in the server configuration has the wrong type or cannot be written as TOML, or the members' ConfigMap does not contain valid TOML. The
      code is also reported for a heartbeat timeout with which a restart could lose messages (see :doc:`architecture`), and for broker settings that
      fail on the :doc:`trial server <broker>`.
    hint: >-
      Correct the value as the message describes. Do not quote numbers and booleans, but do quote a string that looks like one.
  config_owned:
    meaning: |
      ``pc_config`` or ``pc_env`` overrides a setting that the collection manages, such as a member's raft ID, ports, peers or data directory. The code
      is also reported if ``roles`` omits ``meta``, because a server without that role is not a member.
    hint: >-
      Remove the setting, because the collection manages it. Its value is derived from the cluster's name, number of members and server profile.
  raft_groups_changed:
    meaning: |
      A new cluster would have more than one raft group of a kind. Or the configuration changes
      ``meta_runtime.offset_raft_group_num`` or ``meta_runtime.data_raft_group_num`` of a cluster that has data. The server
      creates its raft groups only at the first start, so a new group would never get a leader. Nothing was changed.
    hint: >-
      Remove the key from ``pc_config``, so that the cluster keeps its number of raft groups. A different number needs a new cluster.
  log_level_invalid:
    meaning: |
      ``pc_log_level`` is not one of the server's log levels.
    hint: >-
      Set ``pc_log_level`` to one of the levels that the message lists, or leave it empty.
  brokers_several:
    meaning: |
      More than one broker is registered, or the ``broker`` playbook would add a second one. With two brokers, clients receive other clients' messages.
    hint: >-
      Only one broker may run, so stop all the others, for example by scaling their StatefulSet to one replica. Then unregister the stopped brokers: run the
      ``broker`` playbook with ``pc_broker_action=remove``. It lists the topics that each broker stores, and asks you which brokers to unregister.
  share_groups_at_risk:
    meaning: |
      A :doc:`shared subscription <devices>` is not assigned to the managed broker and gets no messages, or the broker is reserved for fewer
      than 50 new ones.
    hint: >-
      Run the ``broker`` playbook while all members are healthy. The playbook assigns the shared subscriptions to the broker, which needs no restart.
  acl_ineffective:
    meaning: |
      A stored MQTT access rule has no effect (:doc:`devices`).
    hint: >-
      Give devices that must not see each other's messages separate clusters. No access rule isolates them, because any client that can log in can bypass
      every rule. Delete the rules with the broker's HTTP API.
  broker_outdated:
    meaning: |
      The managed broker is not ready, has restarted without its subscriptions, or no longer matches the members' image or number.
      The code also means that a client may still be connected as a removed MQTT user, or with a replaced password.
    hint: >-
      Run the ``broker`` playbook to update the broker. The playbook's plan shows whether the broker will restart. A restart disconnects all MQTT clients.
  tls_secret_invalid:
    meaning: |
      The broker's TLS Secret is missing, or has no matching certificate and key. In a restore, this is a warning.
      The code is also reported for a certificate that has expired or is not valid yet, and for a key that the server cannot load.
    hint: >-
      Put a PEM certificate and its unencrypted key into the keys tls.crt and tls.key of a Secret. Set ``pc_broker_tls_secret`` to the Secret's name. The
      broker loads the certificate the next time you run ``robustmq.placement_center.broker``.
  certificate_outdated:
    meaning: |
      The certificate that the broker serves is about to expire, or differs from its Secret. If the certificate has expired, the cluster is unhealthy.
    hint: >-
      Make sure that the broker's TLS Secret has a renewed certificate. The agent loads it within minutes, and the ``broker`` playbook at once. Either
      restarts the broker, which disconnects all MQTT clients.
  plaintext_exposed:
    meaning: |
      A warning: the broker's NodePort or LoadBalancer Service exposes a listener without TLS, because ``pc_broker_expose`` has listed it.
    hint: >-
      Set ``pc_broker_expose`` to {listeners: {mqtt: {internal: true}, mqtts: {}}}, and run the ``broker`` playbook. If your load balancer terminates TLS,
      you can ignore this warning.
  service_not_restored:
    meaning: |
      A warning: ``restore`` could not recreate the broker's NodePort or LoadBalancer Service, so only pods can connect.
    hint: >-
      Put the Service's listeners, annotations and source ranges into ``pc_broker_expose``. Then set ``pc_broker_service_type``, and run the ``broker``
      playbook.
  mqtt_published:
    meaning: |
      The MQTT user ``admin`` has RobustMQ's published password. As an error, the code means that ``pc_config`` or the Secret ``NAME-mqtt`` would set that
      password, or that the run would replace it unasked.
    hint: >-
      Run the ``broker`` playbook with ``pc_broker_action=replace_password``, which also works with a broker that you deployed yourself. Clients that use
      the publicly known password then need other credentials.
