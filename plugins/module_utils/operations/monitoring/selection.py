# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the labels by which the Prometheus Operator selects the rule and the PodMonitors. Pure."""

from __future__ import annotations

import json
import re
import typing as t
from collections.abc import Iterable, Mapping, Sequence

from ...base.aliases import Object
from ...cluster.names import DEFAULT_SCRAPER_PEER, KEY_PREFIX, OPENSHIFT_SCRAPER_PEER
from ...k8s.selectors import matches_selector
from .render import list_peers

Labels = Mapping[str, str]

# Lists the keys of the labels that were configured or detected. Without it, the labels were never checked.
KEYS_ANNOTATION = f"{KEY_PREFIX}selector-labels"
SERVER_KINDS = ("Prometheus", "PrometheusAgent", "ThanosRuler")
_FIELD_PREFIX_BY_KIND = {"PrometheusRule": "rule", "PodMonitor": "podMonitor"}
_DNS_WORD = "[a-z0-9]([-a-z0-9]*[a-z0-9])?"
_LABEL_WORD = "[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?"


class Server(t.NamedTuple):
    """A Prometheus, PrometheusAgent or ThanosRuler that watches the cluster's namespace for one kind."""

    title: str
    namespace: str
    selector: Object


def list_watching_servers(objects: Iterable[Object], kind: str, namespace: Object) -> list[Server]:
    """Return the servers that load objects of this kind from the namespace, if the labels match."""
    prefix, servers = _FIELD_PREFIX_BY_KIND[kind], []
    for obj in objects:
        meta, spec = obj["metadata"], obj.get("spec") or {}
        selector, namespace_selector = spec.get(f"{prefix}Selector"), spec.get(f"{prefix}NamespaceSelector")
        if namespace_selector is None:
            is_watching = meta["namespace"] == namespace["metadata"]["name"]
        else:
            is_watching = _matches(namespace_selector, namespace["metadata"].get("labels") or {})
        if is_watching and selector is not None:
            title = f"{obj['kind']} {meta['namespace']}/{meta['name']}"
            servers.append(Server(title, meta["namespace"], selector))
    return servers


def list_selecting_servers(servers: Iterable[Server], labels: Labels) -> list[Server]:
    """Return the servers that load an object with these labels."""
    return [server for server in servers if _matches(server.selector, labels)]


def choose_metadata(
    desired: Object, existing: Object, configured: Labels | None, servers: Sequence[Server] | None
) -> Object:
    """Return an object's metadata with the configured labels, or else with the kept and the detected ones.

    :param existing: the stored object's metadata; empty if there is no such object.
    :param configured: None keeps the stored labels. An empty dictionary discards them.
    :param servers: None if the account cannot read them.
    """
    stored = existing if configured is None else {}
    kept = stored.get("labels") or {}
    recorded = (stored.get("annotations") or {}).get(KEYS_ANNOTATION)
    chosen = dict(configured or {key: kept[key] for key in (recorded or "").split(",") if key in kept})
    labels = {**kept, **desired["labels"], **chosen}
    if servers and not configured and not list_selecting_servers(servers, labels):
        options = [found for server in servers if (found := _find_missing_labels(server.selector, labels))]
        is_unambiguous = options and all(option == options[0] for option in options)
        if is_unambiguous and not options[0].keys() & chosen.keys():
            chosen |= options[0]
            labels |= options[0]

    metadata = {**desired, "labels": labels}
    if configured is not None or recorded is not None or list_selecting_servers(servers or (), labels):
        metadata["annotations"] = {
            **desired.get("annotations", {}),
            KEYS_ANNOTATION: ",".join(sorted(chosen)),
        }
    return metadata


def describe_selection_problem(kind: str, metadata: Object, servers: Sequence[Server] | None) -> str:
    """Return a warning if the object may not be loaded, and an empty string otherwise."""
    if servers is None or list_selecting_servers(servers, metadata["labels"]):
        return ""
    problem = f"No Prometheus loads this cluster's {kind} objects, so alerts cannot fire."
    if not servers:
        prefix = _FIELD_PREFIX_BY_KIND[kind]
        return (
            f"{problem} Give a Prometheus object a {prefix}Selector, and a {prefix}NamespaceSelector that"
            f" matches the namespace {metadata['namespace']}. Then run the ``monitoring`` playbook again."
        )
    selectors = "; ".join(f"{server.title} selects {json.dumps(server.selector)}" for server in servers)
    return f"{problem} Set ``pc_monitoring_labels`` to labels that match a selector: {selectors}."


def warn_about_blocked_scrapers(scrapers: Sequence[Server], policies: Iterable[Object]) -> list[str]:
    """Return a warning for each NetworkPolicy whose default peers admit none of the scrapers.

    Scrapers are not admitted automatically. Any tenant may be able to create a Prometheus object, and the
    members' metrics port also serves the admin API.
    """
    default_peers = (DEFAULT_SCRAPER_PEER, OPENSHIFT_SCRAPER_PEER)
    warnings = []
    for policy in policies if scrapers else ():
        peers = [peer for peer in list_peers(policy) if peer in default_peers]
        admitted = {name for peer in peers for name in peer["namespaceSelector"]["matchLabels"].values()}
        if admitted and not any(server.namespace in admitted for server in scrapers):
            warnings.append(
                f"NetworkPolicy {policy['metadata']['name']} does not admit {scrapers[0].title}, so metrics"
                " may be missing. Set ``pc_http_clients`` to the Prometheus pods in the namespace"
                f" {scrapers[0].namespace}, and run the ``monitoring`` playbook again."
            )
    return warnings


def is_allowed_label(key: str, value: str) -> bool:
    """Return whether a label has a valid form, and is not reserved for this collection."""
    pattern = rf"(?=[^/]{{1,253}}[/=])(({_DNS_WORD}\.)*{_DNS_WORD}/)?{_LABEL_WORD}=({_LABEL_WORD})?"
    return bool(re.fullmatch(pattern, f"{key}={value}")) and not key.startswith(KEY_PREFIX)


def _find_missing_labels(selector: Object, labels: Labels) -> dict[str, str]:
    """Return the labels to set so that the selector matches; empty if no labels can achieve that."""
    required = dict(selector.get("matchLabels") or {})
    for rule in selector.get("matchExpressions") or ():
        if rule["operator"] in ("In", "Exists") and not _matches({"matchExpressions": [rule]}, labels):
            required.setdefault(rule["key"], (rule.get("values") or ["true"])[0])
    missing = {key: value for key, value in required.items() if labels.get(key) != value}
    are_allowed = all(is_allowed_label(key, value) for key, value in missing.items())
    return missing if are_allowed and _matches(selector, {**labels, **missing}) else {}


def _matches(selector: Object, labels: Labels) -> bool:
    try:
        return matches_selector(selector, labels)
    except KeyError:  # the CRDs accept any text as an operator
        return False
