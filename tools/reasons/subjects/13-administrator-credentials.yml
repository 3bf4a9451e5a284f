---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Administrator credentials
introduction: |
  The server's administrator credentials are stored in a Secret (see :doc:`security`). The playbooks check that Secret before they change the cluster.
codes:
  admin_secret_missing:
    meaning: |
      The Secret in ``pc_admin_secret`` does not exist in the cluster's namespace.

      *To confirm:* Run ``kubectl get secret SECRET``.
    hint: >-
      Create the Secret with the keys username, password and jwt_secret. Or unset ``pc_admin_secret``, so that the collection generates the administrator
      credentials.
  admin_secret_incomplete:
    meaning: |
      The administrator's Secret is missing a required key. The message lists the missing keys and the existing keys.

      *To confirm:* Run ``kubectl describe secret SECRET``.
    hint: >-
      Add the missing keys to the administrator's Secret. It needs username, password and jwt_secret.
  admin_secret_invalid:
    meaning: |
      A value in the administrator's Secret is empty, is too long, is not UTF-8 or contains a control character. The message names the key.

      *To confirm:* Run ``kubectl get secret SECRET -o jsonpath='{.data.KEY}' | base64 -d | od -c``.
    hint: >-
      Change the value in the administrator's Secret to printable UTF-8 text of 1 to 4096 bytes.
  secret_line_end:
    meaning: |
      A value in a Secret ends with a newline, which would become part of the credential. ``echo VALUE | base64`` adds such a newline. The code applies
      to the administrator's Secret, and to a backup Secret whose credentials the repository has rejected.

      *To confirm:* Run ``kubectl get secret SECRET -o jsonpath='{.data.KEY}' | base64 -d | od -c | tail``.
    hint: >-
      Write the value again without the trailing newline: ``kubectl patch secret NAME -n NAMESPACE -p '{"stringData":{"KEY":"VALUE"}}'``. If you
      base64-encode values yourself, use ``printf %s`` instead of ``echo``.
  admin_published:
    meaning: |
      The password or ``jwt_secret`` in the administrator's Secret is the publicly known default from RobustMQ's ``server.toml.template``.
    hint: >-
      Replace the publicly known value in the administrator's Secret with a random one, for example from ``openssl rand -base64 48``.
  jwt_secret_weak:
    meaning: |
      ``jwt_secret`` is shorter than 32 bytes or has fewer than eight different characters. The server signs its tokens with this value, so an attacker
      who guesses it needs no password.
    hint: >-
      Set jwt_secret in the administrator's Secret to a random value, for example from ``openssl rand -base64 48``.
  admin_copy_differs:
    meaning: |
      The members read the administrator credentials from an immutable copy of the Secret, whose name contains a hash of its content. A Secret with that
      name exists but has different content, so another user or tool created or replaced it.

      *To confirm:* ``kubectl get secret SECRET -o yaml --show-managed-fields`` shows when and by which client it was written.
    hint: >-
      Delete the altered copy of the administrator's Secret with ``kubectl delete secret NAME -n NAMESPACE``, then run the playbook again.
  admin_unknown:
    meaning: |
      ``pc_admin_secret`` cannot be used, for one of two reasons:

      - The server has no administrator account.
      - The variable names the wrong Secret. The collection creates an immutable copy of the administrator's Secret for the members to read, and the
        variable names that copy instead of the original.
    hint: >-
      Unset ``pc_admin_secret``, or set it to the original Secret with the administrator credentials, not to the immutable copy that this collection
      creates. If the error says that the server has no administrator account, check that ``pc_profile`` matches your RobustMQ version.
  admin_secret_in_config:
    meaning: |
      An administrator credential is set in ``pc_config`` or ``pc_env``. Every account that can read ConfigMaps or pods could read it there. The message
      names the key, never the value.
    hint: >-
      Move the credentials to a Secret, and set ``pc_admin_secret`` to that Secret's name.
