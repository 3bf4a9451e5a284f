# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    Connection - kubeconfigs with several YAML documents, in UTF-16, or with an empty file in ``KUBECONFIG`` are read as kubectl reads them.
    Proxies, impersonation and a pod's service account no longer need kubernetes.core; only credential plugins do.
  - >-
    Connection - lists are read in compressed pages. ``status``, ``upgrade`` and ``drain`` stop listing nodes once they have the answer.
    On a cluster with more than 500 nodes, ``moves[].to`` may name only some of the possible nodes.
  - >-
    Playbooks - ``pc_request_timeout`` sets the timeout of each API request.
  - >-
    pc_evidence - accepts the options ``username``, ``password`` and ``proxy``.
security_fixes:
  - >-
    Connection - a token with a line end was printed in an error. White space around a token is now removed, and no error shows the token.
    An unexpected exception fails the task with the reason code ``internal``.
  - >-
    Connection - a kubeconfig's ``as``, ``as-groups``, ``as-uid`` and ``as-user-extra`` were ignored, so requests had the full rights of the
    credentials.
  - >-
    Connection - ``insecure-skip-tls-verify: "false"`` turned certificate verification off. Like kubectl, the modules now reject a quoted
    boolean, and two contexts, clusters or users of the selected name in one file.
bugfixes:
  - >-
    Connection - in a pod, ``KUBECONFIG`` and ``~/.kube/config`` were ignored in favour of the pod's own cluster. If they lead to another API
    server, the run now stops with ``bad_input``. Set ``pc_kubeconfig`` to use the file, or ``KUBECONFIG=/dev/null`` to use the pod's account.
  - >-
    Connection - ``api_key`` replaces a kubeconfig's token or credential plugin, a ``tokenFile`` takes precedence over a ``token``, and
    ``impersonate_groups`` no longer crashes.
  - >-
    Connection - the certificate authorities of older EKS and GKE clusters are accepted on Python 3.13.
  - >-
    Connection - ``proxy-url`` works with every version of the Kubernetes client, also with a password in the URL.
  - >-
    Connection - HTTP 429 with ``Retry-After`` is retried on the pod proxy too, instead of being reported as a member's garbled reply.
  - >-
    Annotations and environment variables can contain emoji.
  - >-
    Health checks - a list of records that was cut off between two records was taken for complete.
