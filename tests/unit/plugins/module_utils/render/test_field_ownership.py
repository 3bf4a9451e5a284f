# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which fields a deployment or an upgrade removes, adds or leaves alone."""

from __future__ import annotations

import copy
import json
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import object_defaults
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.sizing import MEMBER
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    DECLARED_FIELDS_ANNOTATION,
    LEFTOVER_FIELDS_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import (
    config_plan,
    convergence,
    existing_objects,
    plan,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import changes
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    config,
    config_update,
    field_ownership,
    render,
    settings,
    template_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.changes import ObjectChange
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.pod_template import (
    render_pod_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.preserved_settings import (
    ActiveConfigs,
    MemberConfig,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

Object = dict[str, t.Any]
CLUSTER = settings.ClusterSpec("n", "pc", 3, "cluster.local", PROFILES["v0_4"])
OPTIONS: Object = {
    **{name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()},
    "image": "ghcr.io/robustmq/robustmq:v0.4.12",
}
FACTS = render.TemplateFacts(duties=["volume-guard"])
OWNS_SELECTOR = {"f:spec": {"f:selector": {}}}
ENV_X = {"f:env": {'k:{"name":"X"}': {".": {}, "f:name": {}, "f:value": {}}}}


def build_statefulset(**options: t.Any) -> Object:
    statefulset = render.build_statefulset(CLUSTER, {**OPTIONS, **options}, "pc-config", {}, FACTS)
    statefulset["metadata"]["managedFields"] = [
        {"manager": FIELD_MANAGER, "operation": "Apply", "fieldsV1": OWNS_SELECTOR}
    ]
    return statefulset


def build_reference_statefulset(**options: t.Any) -> Object:
    """Return a StatefulSet as release 0.1.0 wrote it: no startup probe, and capitalized booleans."""
    env = {name: str(value) for name, value in options.get("env", {}).items()}
    statefulset = build_statefulset(**{**options, "env": env})
    template_fields.set_field(get_template(statefulset), ("startupProbe",), None)
    return statefulset


def get_template(statefulset: Object) -> Object:
    return t.cast(Object, statefulset["spec"]["template"])


def add_owner(statefulset: Object, manager: str, template_entry: Object) -> Object:
    entry = {
        "manager": manager,
        "operation": "Update",
        "fieldsV1": {"f:spec": {"f:template": template_entry}},
    }
    statefulset["metadata"]["managedFields"].append(entry)
    return statefulset


def in_container(fields: Object) -> Object:
    return {"f:spec": {"f:containers": {'k:{"name":"placement-center"}': fields}}}


def plan_template_change(current: Object, **options: t.Any) -> tuple[bool, list[str]]:
    """Return whether a deployment with these options changes the pod template, and the leftovers."""
    facts = FACTS._replace(running_spec=get_template(current)["spec"])
    desired = render.build_statefulset(CLUSTER, {**OPTIONS, **options}, "pc-config", {}, facts)
    change, leftovers = convergence.keep_template_unless_change_is_requested(
        CLUSTER.profile, ObjectChange(desired, current, desired), get_template(desired)
    )
    return plan.find_pod_template_change([change]) is not None, leftovers


HARD_SPREAD = 'k:{"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"DoNotSchedule"}'
OPTIONAL_FIELDS = {
    "annotations.a.b/c": (
        {"annotations": {"a.b/c": "1"}},
        {"f:metadata": {"f:annotations": {"f:a.b/c": {}}}},
    ),
    "env.X": ({"env": {"X": "1"}}, in_container(ENV_X)),
    "tolerations": ({"tolerations": [{"key": "a"}]}, {"f:spec": {"f:tolerations": {}}}),
    "nodeSelector": ({"node_selector": {"a": "b"}}, {"f:spec": {"f:nodeSelector": {}}}),
    "priorityClassName": ({"priority_class": "high"}, {"f:spec": {"f:priorityClassName": {}}}),
    "imagePullSecrets.a": (
        {"pull_secrets": ["a"]},
        {"f:spec": {"f:imagePullSecrets": {'k:{"name":"a"}': {}}}},
    ),
    "lifecycle.preStop": (
        {"pre_stop": {"sleep": {"seconds": 1}}},
        in_container({"f:lifecycle": {"f:preStop": {"f:sleep": {}}}}),
    ),
    "resources.limits.x": (
        {
            "resources": {
                **MEMBER.resources,
                "limits": {**MEMBER.resources["limits"], "x": "1"},
            }
        },
        in_container({"f:resources": {"f:limits": {"f:x": {}}}}),
    ),
}


@pytest.mark.parametrize("name", OPTIONAL_FIELDS)
def test_omitting_a_pod_template_option_restarts_members_only_if_its_field_is_recorded_as_declared(
    name: str,
) -> None:
    options, owned = OPTIONAL_FIELDS[name]
    current = add_owner(build_statefulset(**options), FIELD_MANAGER, owned)
    assert plan_template_change(current) == (False, [name])
    assert plan_template_change(current, grace_period=5) == (True, [name])
    assert plan_template_change(current, **options) == (False, [])
    assert plan_template_change(field_ownership.record_declared_fields(current, None, "auto")) == (True, [])


@pytest.mark.parametrize("name", OPTIONAL_FIELDS)
def test_omitted_pod_template_field_is_not_listed_for_removal_if_another_field_manager_owns_it_too(
    name: str,
) -> None:
    options, owned = OPTIONAL_FIELDS[name]
    current = add_owner(add_owner(build_statefulset(**options), FIELD_MANAGER, owned), "kubectl-edit", owned)
    assert field_ownership.find_undeclared_fields(current, get_template(build_statefulset())) == []


def test_omitting_the_spread_option_relaxes_a_hard_constraint_only_if_the_user_had_requested_it() -> None:
    hard = build_statefulset(spread="DoNotSchedule")
    for option, expected in (("DoNotSchedule", "ScheduleAnyway"), ("auto", "DoNotSchedule")):
        facts = plan.DeployFacts({}, field_ownership.record_declared_fields(hard, None, option), None, None)
        (constraint,) = plan.choose_spread_constraints(CLUSTER, hard, None, facts)
        assert constraint["whenUnsatisfiable"] == expected

    add_owner(hard, FIELD_MANAGER, {"f:spec": {"f:topologySpreadConstraints": {HARD_SPREAD: {}}}})
    assert field_ownership.find_undeclared_fields(hard, get_template(build_statefulset())) == [
        ("topologySpreadConstraints", "kubernetes.io/hostname/DoNotSchedule")
    ]


@pytest.mark.parametrize("text", ["", "{}", "[1, []]", "[" * 5000])
def test_damaged_annotation_that_lists_the_declared_pod_template_fields_is_read_as_an_empty_list(
    text: str,
) -> None:
    statefulset = {"metadata": {"annotations": {DECLARED_FIELDS_ANNOTATION: text}}}
    assert field_ownership.read_field_names(statefulset, DECLARED_FIELDS_ANNOTATION) == set()


def test_deploy_keeps_a_pod_template_whose_boolean_env_vars_differ_only_in_capitalization() -> None:
    env = {"A": True, "B": True}
    current = build_reference_statefulset(env=env)
    assert plan_template_change(current, env=env) == (False, [])

    variables = get_template(current)["spec"]["containers"][0]["env"]
    variables.remove({"name": "A", "value": "True"})
    variables.append({"name": "A", "value": "true"})  # as an upgrade rewrites a variable
    assert plan_template_change(current, env=env) == (False, [])
    assert plan_template_change(current, env={"A": True, "B": False}) == (True, [])


def test_deploy_with_different_probe_options_counts_as_a_pod_template_change() -> None:
    assert plan_template_change(build_reference_statefulset(), probes={"startup": {"periodSeconds": 2}})[0]
    assert plan_template_change(build_statefulset(probes="tcp"), probes="basic")[0]


def test_env_var_order_makes_pod_templates_differ_only_if_one_variable_refers_to_another() -> None:
    for value, expected in (("1", True), ("$(A)", False)):
        first, second = (
            get_template(build_statefulset(env=env))
            for env in ({"A": "1", "B": value}, {"B": value, "A": "1"})
        )
        assert template_fields.is_equivalent(first, second) is expected


@pytest.mark.parametrize("build", [build_reference_statefulset, build_statefulset])
def test_an_upgrade_with_the_deployed_options_changes_nothing(build: Callable[..., Object]) -> None:
    options = {"env": {"DEBUG": True, "N": 1}, "probes": "basic", "image": OPTIONS["image"]}
    current = build(**options)
    assert complete_upgrade_template(current, **options) == (get_template(current), [])

    resized, _warnings = complete_upgrade_template(
        current, **options, resources={"limits": {"memory": "2Gi"}}
    )
    assert template_fields.copy_fields(resized, get_template(current), [("resources",)]) == get_template(
        current
    )
    restarted, _warnings = complete_upgrade_template(current, **options, grace_period=5)
    assert template_fields.get_field(restarted, ("startupProbe",))

    values = {"runtime": {"server_worker_threads": 8}}
    files = config.render_config_files(CLUSTER, values, "", None)
    assert config_update.has_config_values(CLUSTER, files, values, "", None)
    assert not config_update.has_config_values(
        CLUSTER, files, {"runtime": {"server_worker_threads": 9}}, "", None
    )
    assert not config_update.has_config_values(CLUSTER, files, values, "debug", None)


def plan_config(files: Object, values: Object, level: str) -> Object:
    mounted = MemberConfig(render.build_versioned_config_map_name(CLUSTER, files), files, OPTIONS["image"])
    facts = plan.DeployFacts(
        {}, build_statefulset(), None, {"data": files}, active_configs=ActiveConfigs((mounted,))
    )
    options = {"values": values, "log_level": level, "versioned": True, "admin_secret": ""}
    params = {"config": options, "statefulset": OPTIONS}
    return t.cast(
        Object,
        config_plan.build_desired_config_maps(CLUSTER, ModuleOptions.from_params(params), facts)[-1]["data"],
    )


@pytest.mark.parametrize("level", ["", "debug"])
def test_deploy_keeps_config_files_that_an_upgrade_changed_with_the_same_options(
    level: str,
) -> None:
    values = {"runtime": {"server_worker_threads": 8}}
    first = config.render_config_files(CLUSTER, {}, "", None)
    upgraded = config_update.build_config_maps(CLUSTER, first, values, level, None)[-1]["data"]
    assert plan_config(upgraded, values, level) == upgraded


SETTINGS: Object = {
    "labels": {"team": "blue"},
    "annotations": {"note": True},
    "node_selector": {"disk": "ssd"},
    "tolerations": [{"key": "spot", "operator": "Exists", "effect": ""}],
    "priority_class": "high",
    "pull_secrets": ["registry"],
}


def complete_upgrade_template(
    statefulset: Object, image: str = "", **params: t.Any
) -> tuple[Object, list[str]]:
    names = (
        "template",
        "config",
        "resources",
        "probes",
        "env",
        "grace_period",
        "pre_stop",
        "member_settings",
    )
    parsed = changes.parse_changes(
        CLUSTER.profile,
        ModuleOptions.from_params({**dict.fromkeys(names), "image": image, "log_level": "", **params}),
    )
    options, warnings = changes.limit_member_settings(CLUSTER, statefulset, parsed.options)
    current = get_template(statefulset)
    requested = render_pod_template(CLUSTER, options, current, current["spec"])
    return changes.choose_template(CLUSTER, statefulset, options, requested), warnings


def test_upgrade_adds_pod_labels_and_scheduling_settings_once_and_records_them_in_an_annotation() -> None:
    current = field_ownership.record_declared_fields(build_statefulset(), None, "auto")
    template, warnings = complete_upgrade_template(current, member_settings=SETTINGS)
    patch = field_ownership.build_annotation_patch_for_update(current, template)
    added = set(json.loads(patch[DECLARED_FIELDS_ANNOTATION] or "")) - field_ownership.read_field_names(
        current, DECLARED_FIELDS_ANNOTATION
    )
    assert not warnings and added == {
        *("labels.team", "annotations.note", "nodeSelector", "tolerations"),
        *("priorityClassName", "imagePullSecrets.registry"),
    }
    current["spec"]["template"] = template
    assert complete_upgrade_template(current, member_settings=SETTINGS) == (template, [])
    with pytest.raises(BadInput):
        complete_upgrade_template(current, member_settings={"labels": {"app": "other"}})


def test_upgrade_warns_and_adds_no_pod_labels_or_scheduling_settings_to_a_statefulset_from_helm() -> None:
    adopted = build_statefulset()
    adopted["metadata"]["managedFields"].append({"manager": "helm", "fieldsV1": OWNS_SELECTOR})
    template, (warning,) = complete_upgrade_template(adopted, member_settings=SETTINGS)
    assert template == get_template(adopted) and "nodeSelector" in warning


def test_upgrade_removes_a_leftover_env_var_only_with_an_image_change_that_does_not_set_it_again() -> None:
    current = add_owner(build_statefulset(env={"X": "1"}), FIELD_MANAGER, in_container(ENV_X))
    current["metadata"]["annotations"][LEFTOVER_FIELDS_ANNOTATION] = '["env.X"]'

    def keeps_leftover(image: str = "", **params: t.Any) -> bool:
        return (
            template_fields.get_field(complete_upgrade_template(current, image, **params)[0], ("env", "X"))
            is not None
        )

    assert keeps_leftover()
    assert keeps_leftover(resources={"limits": {"memory": "2Gi"}})
    assert keeps_leftover("robustmq:v0.4.13", env={"X": "1"})
    assert not keeps_leftover("robustmq:v0.4.13")
    changed, _warnings = complete_upgrade_template(current, env={"X": "2"})
    assert template_fields.get_field(changed, ("env", "X"))["value"] == "2"
    patch = field_ownership.build_annotation_patch_for_update(
        current, complete_upgrade_template(current, "robustmq:v0.4.13")[0]
    )
    assert patch == {LEFTOVER_FIELDS_ANNOTATION: None}


def test_undeclared_labels_are_removed_unless_another_manager_owns_them() -> None:
    def build_owner_entry(manager: str, *keys: str) -> Object:
        return {
            "manager": manager,
            "fieldsV1": {"f:metadata": {"f:labels": {f"f:{key}": {} for key in keys}}},
        }

    owners = [
        build_owner_entry(FIELD_MANAGER, "ours", "shared", "app"),
        build_owner_entry("argocd", "shared"),
    ]
    service = {"metadata": {"labels": dict.fromkeys(("ours", "shared", "app"), "1"), "managedFields": owners}}
    cleaned = field_ownership.remove_undeclared_metadata(service, service, {"labels.ours", "labels.shared"})
    assert sorted(cleaned["metadata"]["labels"]) == ["app", "shared"]


def test_default_labels_and_annotations_are_not_added_to_a_storage_class() -> None:
    storage_class = {"kind": "StorageClass", "metadata": {"name": "ssd"}}
    defaults = object_defaults.parse_object_default_options(SETTINGS)
    assert object_defaults.apply_defaults(copy.deepcopy(storage_class), defaults, "n") == storage_class


def test_an_omitted_size_comes_from_the_statefulset_or_else_the_smallest_pvc() -> None:
    pvcs = [{"spec": {"resources": {"requests": {"storage": size}}}} for size in ("10Gi", "2Gi")]
    for given, statefulset, existing, expected in (
        (None, build_statefulset(storage_size="1Gi"), pvcs, "1Gi"),
        (None, None, pvcs, "2Gi"),
        (None, None, [], None),
        ("5Gi", build_statefulset(), pvcs, "5Gi"),
    ):
        options = existing_objects.keep_current_storage_size({"storage_size": given}, statefulset, existing)
        assert options["storage_size"] == expected
