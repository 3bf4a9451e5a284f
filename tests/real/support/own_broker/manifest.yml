# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The broker that the manual of release 0.2.0 had users create. Such brokers must keep working.
---
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: broker
    data:
      server.toml: |
        # An environment variable replaces only a key that is in this file. Such keys are false here,
        # so a broker without its variables exits and never uses a default id or password.
        cluster_name = "placement-center"
        broker_id = false
        broker_ip = false
        roles = ["broker", "engine"]
        grpc_port = 1228
        http_port = 58080
        data_path = "/robustmq/data"

        [meta_addrs]
        1 = "placement-center-1.placement-center-headless:1228"
        2 = "placement-center-2.placement-center-headless:1228"
        3 = "placement-center-3.placement-center-headless:1228"

        [log]
        log_config = "/robustmq/config/logger.toml"
        log_path = "/robustmq/data/logs"

        [runtime]
        server_worker_threads = 16
        default_topic_partition_num = 1
        default_topic_replica_num = 1

        [storage_runtime]
        tcp_port = 1778
        data_path = ["/robustmq/data/engine"]

        [broker_network]
        tls_cert = "/robustmq/tls/tls.crt"
        tls_key = "/robustmq/tls/tls.key"

        [admin]
        username = "admin"
        password = false
        jwt_secret = false

        [mqtt_runtime]
        broker_worker_threads = 16

        [mqtt_runtime.auth]
        default_user = "mqtt-admin"
        default_password = false
        durable_sessions_enable = true
      logger.toml: |
        # At the level info, broker_server::common prints the whole configuration, passwords included.
        [stdout]
        kind = "console"
        targets = [{ path = "", level = "info" }, { path = "broker_server::common", level = "error" }]
  - apiVersion: v1
    kind: Service
    metadata:
      name: broker
    spec:
      selector: {app: robustmq, component: broker}
      ports:
        - {name: mqtt, port: 1883}
        - {name: mqtts, port: 1885}
  - apiVersion: v1
    kind: Service
    metadata:
      name: broker-headless
    spec:
      clusterIP: None
      publishNotReadyAddresses: true
      selector: {app: robustmq, component: broker}
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      name: broker
    spec:
      podSelector:
        matchLabels: {app: robustmq, component: broker}
      policyTypes: [Ingress]
      ingress:
        # MQTT, from everywhere. Remove port 1883 to allow only TLS.
        - ports: [{port: 1883}, {port: 1885}]
        # Members and other brokers call the gRPC and engine ports, which have no authentication.
        - from: [{podSelector: {matchLabels: {app: robustmq}}}]
          ports: [{port: 1228}, {port: 1778}]
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: broker
    spec:
      serviceName: broker-headless
      replicas: 1
      ordinals: {start: 101}
      selector:
        matchLabels: {app: robustmq, component: broker}
      template:
        metadata:
          labels: {app: robustmq, component: broker}
        spec:
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: broker
              image: ghcr.io/robustmq/robustmq:v0.4.11
              command: [/robustmq/libs/broker-server, --conf=/robustmq/config/server.toml]
              env:
                - name: ROBUST_MQ_SERVER_BROKER_ID
                  valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
                - name: NAMESPACE
                  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
                - name: MQTT_PASSWORD
                  valueFrom: {secretKeyRef: {name: broker-credentials, key: mqtt-password}}
                - name: ADMIN_PASSWORD
                  valueFrom: {secretKeyRef: {name: broker-credentials, key: admin-password}}
                - name: JWT_SECRET
                  valueFrom: {secretKeyRef: {name: broker-credentials, key: jwt-secret}}
                # The server needs TOML strings, so the values get quotes here.
                - name: ROBUST_MQ_SERVER_BROKER_IP
                  value: "'broker-$(ROBUST_MQ_SERVER_BROKER_ID).broker-headless.$(NAMESPACE).svc'"
                - {name: ROBUST_MQ_SERVER_MQTT_RUNTIME_AUTH_DEFAULT_PASSWORD, value: "'$(MQTT_PASSWORD)'"}
                - {name: ROBUST_MQ_SERVER_ADMIN_PASSWORD, value: "'$(ADMIN_PASSWORD)'"}
                - {name: ROBUST_MQ_SERVER_ADMIN_JWT_SECRET, value: "'$(JWT_SECRET)'"}
              ports:
                - {name: mqtt, containerPort: 1883}
                - {name: mqtts, containerPort: 1885}
              readinessProbe:
                tcpSocket: {port: mqtt}
                periodSeconds: 5
              resources:
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 2Gi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: config, mountPath: /robustmq/config}
                - {name: tls, mountPath: /robustmq/tls}
                - {name: data, mountPath: /robustmq/data}
          volumes:
            - {name: config, configMap: {name: broker}}
            - {name: tls, secret: {secretName: broker-tls}}
      volumeClaimTemplates:
        - metadata:
            name: data
          spec:
            accessModes: [ReadWriteOnce]
            storageClassName: ssd
            resources:
              requests: {storage: 10Gi}
