# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated from the modules' argument specs by ``make reference``. Do not edit."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from .aliases import Object

# fmt: off


class StatefulSetOptions(t.TypedDict):
    """The option ``statefulset`` of ``pc_apply``."""

    image: str | None
    storage_class: str
    storage_size: str | None
    reclaim_policy: str
    probes: t.Any
    resources: Object | None
    config_versioned: bool
    user: int | None
    grace_period: int | None
    pre_stop: Object | None
    spread: str
    disruption_budget: bool
    agent_image: str | None
    log_hold: bool | None
    messages_on_broker: bool | None
    member_services: bool | None
    network_policy: bool
    clients: Sequence[Object]
    http_clients: Sequence[Object]
    admin_secret: str
    api_server_cidrs: Sequence[t.Any] | None
    discard_messages: Sequence[str]
    guard_claims: bool
    env: Object
    annotations: Object
    node_selector: Object
    tolerations: Sequence[Object]
    priority_class: str
    pull_secrets: Sequence[str]


class StorageOptions(t.TypedDict):
    """The option ``storage`` of ``pc_apply``."""

    name: str
    provisioner: str
    parameters: Object | None
    expandable: bool
    reclaim_policy: str
    binding_mode: str
    require_driver: bool


@dataclass(frozen=True, kw_only=True, repr=False, eq=False)  # a repr would show credentials
class ModuleOptions:
    """A module's validated options. One that the module lacks has the other modules' default, or is off."""

    @classmethod
    def from_params(cls, params: Mapping[str, t.Any]) -> ModuleOptions:
        """Return the options in Ansible's parameters, which also contain the aliases that the user gave."""
        return cls(**{name: params[name] for name in params.keys() & cls.__dataclass_fields__})

    def select(self, names: Iterable[str]) -> dict[str, t.Any]:
        """Return some of the options by name."""
        return {name: getattr(self, name) for name in names}

    @property
    def members(self) -> StatefulSetOptions:
        """The option ``statefulset``, for code that runs only if it is set."""
        return t.cast(StatefulSetOptions, self.statefulset)

    accept_unsigned: bool = False
    action: str | None = None
    admin_secret: str = ""
    adopt: bool = False
    again: bool = False
    agent_image: str | None = None
    allow_downgrade: bool = False
    allow_small: bool = False
    allow_unknown_version: bool = False
    annotations: Object = field(default_factory=dict)
    api_key: str | None = None
    apply: bool = False
    assume_stable: bool = False
    backup_id: str = "latest"
    backup_max_age: int = 0
    backups: Sequence[Object] | None = None
    backups_unknown: str = ""
    bring_image: bool = True
    broker_size: str | None = None
    ca: str | None = None
    ca_cert: str | None = None
    canary: bool = False
    checks: Sequence[Object] = ()
    client: str | None = None
    client_cert: str | None = None
    client_key: str | None = None
    clone: bool = False
    cluster_domain: str = "cluster.local"
    clusters: t.Any = None
    config: Object | None = None
    confirm: str = ""
    confirm_id: str = ""
    confirm_name: str = ""
    content: str = "auto"
    context: str | None = None
    cordon: bool = False
    count_ready_time: bool = False
    create_namespace: bool = True
    defer_offline: bool = False
    delete_claims: bool = False
    delete_kept: Sequence[str] = ()
    dest: str | None = None
    discard: str = ""
    discard_messages: Sequence[str] = ()
    enabled: bool = True
    env: Object | None = None
    expose: Object | None = None
    fenced: bool = True
    files: Sequence[str] = ()
    fill: str = "auto"
    final_stable_seconds: int | None = None
    finish_conversion: bool = False
    force: bool = False
    format: str = "screen"
    gather: bool = False
    grace_period: int | None = None
    grade_c: bool = False
    host: str | None = None
    http_clients: Sequence[Object] = ()
    image: str | None = None
    image_timeout: int = 300
    impersonate_groups: Sequence[str] | None = None
    impersonate_user: str | None = None
    in_place: bool | None = None
    include_secrets: bool | None = None
    inventory_host: str | None = None
    item_timeout: int = 30
    keep_daily: int | None = None
    keep_last: int | None = None
    keep_lease: bool = False
    keep_weekly: int | None = None
    kubeconfig: t.Any = None
    labels: Object | None = None
    last_backup: str = ""
    lease_holder: str = ""
    list_kept: bool = False
    log_level: str = ""
    lost: Sequence[int] = ()
    max_lag: int = 100
    max_write_gap_ms: int = 0
    measure: bool = True
    measure_timeout: int = 0
    member_settings: Object | None = None
    message_retention: str | None = None
    method: str | None = None
    metrics_dest: str | None = None
    min_free_percent: int | None = 0
    mover_resources: Object = field(default_factory=dict)
    mqtt_secret: str = ""
    must_pass: bool = False
    name: str = "placement-center"
    namespace: str = "robustmq"
    network_policy: bool = True
    next_image: str | None = None
    no_proxy: str | None = None
    node_off: str | None = ""
    node_selector: Object = field(default_factory=dict)
    nodes: Sequence[str] | None = None
    on_failure: str = "hold"
    open_storage: bool = False
    order: str = "ordinal"
    ordinal: int | None = None
    password: str | None = None
    paused: bool = True
    persist_config: bool | None = None
    planned_image: str = ""
    pre_stop: Object | None = None
    previous: Object = field(default_factory=dict)
    priority_class: str = ""
    probe: bool = False
    probes: t.Any = None
    profile: str = "auto"
    progress_file: str | None = None
    proof_max_age: int | None = 0
    protection: bool = False
    proxy: str | None = None
    proxy_headers: Object | None = None
    pull_secrets: Sequence[str] = ()
    purge: bool = False
    pushgateway_image: str = "docker.io/prom/pushgateway:v1.11.5"
    rclone_image: str = "docker.io/rclone/rclone:1.76.1"
    read_key_secret: bool = True
    receipt_dest: str | None = ""
    receipts: Sequence[str] = ()
    record_claims: bool = False
    recovery: bool = False
    replicas: int | None = None
    repository: str | None = None
    request_timeout: int = 5
    resources: Object | None = None
    rest_partition: int = 0
    restart: bool = True
    restic_image: str = "docker.io/restic/restic:0.20.0"
    revision: str | None = None
    rollback: bool = False
    rotate_password: bool = False
    runbook_url: str | None = None
    schedules: Object | None = None
    scratch: str = ""
    secret: str | None = None
    seed_from: int | None = None
    selector_labels: Object | None = None
    service_account: str | None = None
    service_type: str | None = None
    show: bool = False
    signing_key_file: str | None = None
    size: str | None = None
    snapshot_class: str = ""
    source: str = "auto"
    stable_seconds: int = 10
    stage: bool = False
    state: str = "asleep"
    statefulset: StatefulSetOptions | None = None
    step_timeout: int = 900
    storage: StorageOptions | None = None
    storage_class: str = ""
    storage_size: str | None = None
    survivor: int | None = None
    tail: int = 5000
    template: Object | None = None
    time_zone: str = "Etc/UTC"
    tls_secret: str | None = None
    to: str = "next"
    tolerations: Sequence[Object] = ()
    unfinished_only: bool = False
    update_broker: bool = False
    username: str | None = None
    users: t.Any = ()
    validate_certs: bool | None = None
    variables: Object = field(default_factory=dict)
    verify: bool = True
    volumes: Sequence[str] = ()
    wait_patience: int = 15
    wait_timeout: int = 900
    what_if: Sequence[str] = ()
    write_probe: bool = True
