---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Kubernetes API access
introduction: |
  See :doc:`start` and :doc:`security`.
codes:
  unreachable:
    meaning: |
      The API server gave no usable answer, or the connection settings are unusable. The message gives the cause, for example:

      - The kubeconfig does not exist, is not valid YAML or does not contain the context.
      - Nothing listens at the API server's address.
      - The kubeconfig's credential plugin is not installed.

      *To confirm:* Run ``kubectl version`` with the same kubeconfig.
    hint: >-
      Check the kubeconfig and the address of the API server.
  api_failing:
    meaning: |
      The API server answers but cannot complete the request, because a webhook or etcd is failing. The message quotes the API server's error. An
      operation retries for one minute and then stops, leaving the cluster as it is.

      *To confirm:* Run ``kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations``, and check the pods of the Service that the
      message names.
    hint: >-
      Fix the cause that the API server reports, such as a webhook whose Service is down or a full etcd. Then run the playbook again.
  unauthorized:
    meaning: |
      The API server rejects your credentials. Before it reports this code, the collection tries to get new credentials from the credential plugin,
      token file or kubeconfig, even in the middle of an operation. A running operation stops and leaves the cluster as it is.

      *To confirm:* Run ``kubectl auth whoami`` with the same kubeconfig.
    hint: >-
      Log in to Kubernetes again or fetch a new kubeconfig. Then run the playbook again; it resumes where it stopped.
  login_ends:
    meaning: |
      Warning. Your Kubernetes token or client certificate expires within 30 days and is not renewed automatically. The message gives the date.
    hint: >-
      Renew the token or client certificate before it expires. Credentials that a kubeconfig provides through ``exec`` or ``tokenFile`` are renewed
      automatically.
  forbidden:
    meaning: |
      The account is missing a permission. The message names each verb and resource.

      *To confirm:* Run ``kubectl auth can-i VERB RESOURCE``.
    hint: >-
      Grant your Kubernetes account the permission that the message names. The files in docs/permissions have the Roles: observer.yml for playbooks
      that only read, then backup.yml, operator.yml and admin.yml.
  invalid_object:
    meaning: |
      The API server rejected an object. The message quotes the API server's error.

      *To confirm:* Run the playbook with ``--check``. The server-side dry run fails with the same error.
    hint: >-
      Correct the field or value that the message names.
  field_conflict:
    meaning: |
      Another field manager has set a field of an object to a different value. The message names the field and the manager. The ``schedule`` playbook
      also reports this code if it must create an object whose name is already taken by an unrelated object.
    hint: >-
      If another tool (field manager) owns the field, keep that tool's value, or set ``pc_force`` to true to overwrite it. If an unrelated object has a name
      that the schedule needs for one of its own objects, delete or rename that object.
  unknown_fact:
    meaning: |
      A check could not read something that it needs, such as a node, a PVC or the consumer offsets.

      *To confirm:* If the message names a Kubernetes kind, run ``kubectl get`` for it.
    hint: >-
      Run the playbook again. The cluster does not count as healthy until this information can be read.
