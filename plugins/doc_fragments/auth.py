# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options for connecting to the Kubernetes API, with the same names as in kubernetes.core."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``AUTH_SPEC``, which a test compares with the argument spec of kubernetes.core."""

    DOCUMENTATION = r"""
options:
  kubeconfig:
    description: Path of a kubeconfig file, or its content as a dictionary. If unset, the module uses
      E(K8S_AUTH_KUBECONFIG), E(KUBECONFIG) and C(~/.kube/config), in this order. In a pod that has none of
      these, the module uses the pod's service account.
    type: raw
  context:
    description: Name of the kubeconfig context to use. Can also be set with E(K8S_AUTH_CONTEXT).
    type: str
  host:
    description: URL of the Kubernetes API server. Can also be set with E(K8S_AUTH_HOST).
    type: str
  api_key:
    description: Bearer token for authenticating with the API server. It replaces a kubeconfig's token or
      credential plugin. Can also be set with E(K8S_AUTH_API_KEY).
    type: str
  username:
    description: User name for authenticating with the API server. Can also be set with E(K8S_AUTH_USERNAME).
    type: str
  password:
    description: Password for authenticating with the API server. Can also be set with E(K8S_AUTH_PASSWORD).
    type: str
  validate_certs:
    description: Whether to verify the API server's TLS certificate. Can also be set with
      E(K8S_AUTH_VERIFY_SSL).
    type: bool
    aliases: [verify_ssl]
  ca_cert:
    description: Path of the CA certificate for verifying the API server. Can also be set with
      E(K8S_AUTH_SSL_CA_CERT).
    type: path
    aliases: [ssl_ca_cert]
  client_cert:
    description: Path of the client certificate for authenticating with the API server. Can also be set with
      E(K8S_AUTH_CERT_FILE).
    type: path
    aliases: [cert_file]
  client_key:
    description: Path of the client certificate's private key. Can also be set with E(K8S_AUTH_KEY_FILE).
    type: path
    aliases: [key_file]
  proxy:
    description: URL of an HTTP or SOCKS proxy for the connection to the API server. Can also be set with
      E(K8S_AUTH_PROXY).
    type: str
  no_proxy:
    description: Comma-separated list of hosts to connect to without the proxy. Can also be set with
      E(K8S_AUTH_NO_PROXY).
    type: str
  proxy_headers:
    description: HTTP headers to send to the proxy.
    type: dict
    suboptions:
      proxy_basic_auth:
        description: Credentials for basic authentication with the proxy, as C(user:password). Can also be set
          with E(K8S_AUTH_PROXY_HEADERS_PROXY_BASIC_AUTH).
        type: str
      basic_auth:
        description: Credentials for basic authentication with the API server, as C(user:password). Can also
          be set with E(K8S_AUTH_PROXY_HEADERS_BASIC_AUTH).
        type: str
      user_agent:
        description: User agent to send to the proxy. Can also be set with
          E(K8S_AUTH_PROXY_HEADERS_USER_AGENT).
        type: str
  persist_config:
    description: Whether to save refreshed tokens to the kubeconfig file. Can also be set with
      E(K8S_AUTH_PERSIST_CONFIG).
    type: bool
  impersonate_user:
    description: User to impersonate in API requests. Can also be set with E(K8S_AUTH_IMPERSONATE_USER).
    type: str
  impersonate_groups:
    description: Groups to impersonate in API requests. Can also be set with E(K8S_AUTH_IMPERSONATE_GROUPS),
      as a comma-separated list. Requires O(impersonate_user), or C(as) in the kubeconfig.
    type: list
    elements: str
"""
