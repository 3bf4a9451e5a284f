# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Run one MQTT broker for a RobustMQ 0.4 cluster
    version_added: 0.3.0
    description:
      - The broker gets generated credentials, TLS, and the members' image, StorageClass and scheduling settings.
      - If the role is interrupted, run it again to continue. The result is in the variable C(broker_result).
    options:
      broker_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      broker_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      broker_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      broker_adopt:
        description: Take over an existing broker that has the same object names. This restarts it.
        type: bool
      broker_agent_image:
        description: A copy of the official Python image for the agent in the broker's pod. By default, the broker gets the members'.
        type: str
        version_added: 0.7.0
      broker_step_timeout:
        description: Seconds to wait for the broker's pod.
        type: raw
      broker_in_place:
        description: >-
          Keep the pods where the change allows it. If only the image changes, the server restarts inside its pod. If only CPU
          and memory change and Kubernetes supports it, the pod is resized without a restart.
        type: bool
        default: true
      broker_allow_unknown_version:
        description: Allow an image without a known version, although it has not passed a trial.
        type: bool
        default: false
        version_added: 0.5.0
      broker_action:
        description: >-
          C(deploy) creates or updates the broker, C(restart) restarts it, C(remove) unregisters brokers, and C(replace_password)
          replaces the published MQTT password. C(move_topics) deletes the topics on the members that C(pc_discard_messages) names,
          so that they are created again on the broker.
        type: str
        default: deploy
      broker_tls_secret:
        description: >-
          Secret with the broker's C(tls.crt) and C(tls.key). If unset, the broker keeps its Secret, and a new broker gets a self-signed
          certificate.
        type: str
      broker_service_type:
        description: >-
          C(NodePort) and C(LoadBalancer) expose the broker with a further Service, which has only the TLS listeners unless you
          list another. If unset, the type stays, and a new broker has C(ClusterIP).
        type: str
      broker_users:
        description: >-
          The devices' MQTT users. Each has a C(name), and a C(password) or a C(secret) with an optional C(key). Other users are
          kept, unless you pass a dictionary with the list in C(declared) and with C(remove_undeclared) set to true.
        type: raw
        default: []
        version_added: 0.4.0
      broker_expose:
        description: >-
          The Service's C(listeners), C(annotations) and C(source_ranges). C(listeners) maps any of C(mqtt), C(mqtts), C(ws) and
          C(wss) to an optional C(port) and C(node_port), and closes the other listeners. A listener whose key C(internal) is true
          is only for pods. An unset key keeps its current value. A new broker has C(mqtt) for pods, and C(mqtts).
        type: dict
        version_added: 0.4.0
      broker_resources:
        description: >-
          Requests and limits of the broker's container. If unset, the broker keeps its values. A new broker requests 100m and
          1Gi, with a limit of 3Gi.
        type: dict
      broker_storage_size:
        description: >-
          Size of the broker's PVC, which grows but never shrinks. If unset, the broker keeps its size, and a new broker gets the
          members' size, or 100Gi if that is 20Gi.
        type: str
        version_added: 0.4.0
      broker_message_retention:
        description: >-
          How long the broker keeps messages, from C(10m) to C(7d), with a unit. A shorter time deletes older messages, but no
          retained messages or wills. If unset, the time stays, and a new cluster has C(7d).
        type: str
        version_added: 0.5.0
      broker_config:
        description: Server settings that are merged over the broker's current configuration. A null resets a setting.
        type: dict
      broker_include_secrets:
        description: >-
          Set this to C(false) to keep the broker's TLS key and the administrator credentials out of backups. Devices then reject
          the broker after a total loss, unless you have a copy of its Secret. If unset, the last choice of the broker playbook
          applies, which is C(true) at first.
        type: bool
        version_added: 0.7.0
      broker_signing_key_file:
        description: File with the key that signed the backups. Needed if the key is not in the Secret C(NAME-backup-key).
        type: path
        version_added: 0.5.0
      broker_discard_messages:
        description: >-
          The brokers that the action C(remove) removes, such as C(broker-102). Their messages are lost. Otherwise, C(broker-101)
          accepts the loss of the broker's volume.
        type: list
        elements: str
      broker_node_off:
        description: The name of the broker's node, as confirmation that the node is powered off. The broker then starts on another node.
        type: str
        version_added: 0.5.0
      broker_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: path
        version_added: 0.8.0
