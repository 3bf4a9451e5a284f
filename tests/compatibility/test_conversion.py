# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the conversion does with the StatefulSet that each release has stored."""

from __future__ import annotations

import copy
import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import layout, names
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.migrate import (
    conversion,
    layout_1,
    stamp,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.plan import (
    export_object,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    manifest_objects,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.pod_template import (
    TemplateOptions,
    render_pod_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import (
    STATEFULSET_SPEC,
    ClusterSpec,
)

from tests.compatibility.recordings import NAME, load
from tests.integration.support.playbooks.releases import (
    EIGHTH,
    FIFTH,
    FIRST,
    FOURTH,
    NINTH,
    SECOND,
    SEVENTH,
    SIXTH,
    THIRD,
)
from tests.support.manifests import build_manifest

OMITTED = dict.fromkeys(STATEFULSET_SPEC)
CONTRACT = [FIRST, SECOND, THIRD, FOURTH]
UNPROTECTED = [f"{each}/v0_4" for each in (THIRD, FOURTH)]
PROTECTED = [f"{each}/v0_4" for each in (FIFTH, SIXTH, SEVENTH)]
each_release = pytest.mark.parametrize("release", [*CONTRACT, *UNPROTECTED, *PROTECTED])


def load_statefulset(release, step="rollback", manager=FIELD_MANAGER):
    """Return a recorded StatefulSet with the owner of its selector, which the recordings omit."""
    statefulset = load(release, step, "StatefulSet", NAME)[-1]
    owner = {"manager": manager, "operation": "Apply", "fieldsV1": {"f:spec": {"f:selector": {}}}}
    statefulset["metadata"]["managedFields"] = [owner]
    return statefulset


def annotate(statefulset, annotations):
    result = copy.deepcopy(statefulset)
    result["metadata"]["annotations"] |= {key: value for key, value in annotations.items() if value}
    return result


def get_cluster(statefulset):
    return ClusterSpec("n", NAME, 3, "cluster.local", names.choose_profile(statefulset, names.AUTO_PROFILE))


@each_release
def test_cluster_and_its_backup_are_outdated_until_the_layout_is_recorded(release):
    statefulset = load_statefulset(release)
    assert [reason.code for reason in stamp.check_layout(statefulset)] == ["layout_outdated"]
    converted = annotate(statefulset, stamp.FINISHED_ANNOTATIONS)
    assert not stamp.check_layout(converted) and not stamp.build_start_annotations(converted)
    assert layout.get_layout(export_object(converted, "StatefulSet", "apps/v1")) == layout.LAYOUT


@pytest.mark.parametrize("release", [EIGHTH, f"{EIGHTH}/v0_4", NINTH, f"{NINTH}/v0_4"])
def test_cluster_of_release_0_7_0_or_later_has_the_first_recorded_layout(release):
    assert layout.get_layout(load_statefulset(release)) == 1


def test_statefulset_whose_template_another_tool_wrote_needs_no_conversion():
    assert not stamp.is_outdated(load_statefulset(FIRST, manager="helm"))


@each_release
def test_only_robustmq_0_4_of_release_0_3_0_or_earlier_gets_the_protections_that_are_omitted(release):
    statefulset = load_statefulset(release)
    profile, spec = get_cluster(statefulset).profile, statefulset["spec"]["template"]["spec"]
    expected = layout_1.PROTECTIONS if release in UNPROTECTED else {}
    assert layout_1.choose_protections(profile, spec, OMITTED) == expected
    assert "log_hold" not in layout_1.choose_protections(profile, spec, {**OMITTED, "log_hold": False})


@each_release
def test_upgrade_to_the_running_image_renders_the_stored_template(release):
    statefulset = load_statefulset(release)
    cluster, template = get_cluster(statefulset), statefulset["spec"]["template"]
    options = TemplateOptions(image=cluster.profile.find_container(template["spec"])["image"], env={})
    assert render_pod_template(cluster, options, template, template["spec"]) == template


@pytest.mark.parametrize("release", CONTRACT)
def test_conversion_continues_its_own_rolling_update_but_not_a_canary_update(release):
    def plan(statefulset):
        ctx = types.SimpleNamespace()  # this profile needs no request
        return conversion.plan_conversion(ctx, get_cluster(statefulset), statefulset, OMITTED, False)

    canary = load_statefulset(release, "canary")
    assert plan(canary).is_due and plan(canary).list_later_steps(changes_template=False) == []
    killed = plan(annotate(canary, stamp.build_start_annotations(canary)))
    assert killed.list_later_steps(changes_template=False) == [conversion.RECORD_LAYOUT]

    paused = plan(load_statefulset(release, "pause"))
    assert paused.check(changes_template=False) == []
    assert [error.reason for error in paused.check(changes_template=True)] == ["paused"]


@pytest.mark.parametrize("value, codes", [("1", []), ("2", ["format_newer"]), ("x", []), ("-1", [])])
def test_newer_layout_is_refused_in_a_cluster_and_in_a_backup(value, codes):
    statefulset = annotate(load_statefulset(PROTECTED[-1]), {layout.LAYOUT_ANNOTATION: value})
    assert [error.reason for error in layout.check_layout_is_known(statefulset)] == codes
    manifest = build_manifest(objects=[export_object(statefulset, "StatefulSet", "apps/v1")])
    assert [error.reason for error in manifest_objects.check_for_unexpected_objects(manifest, NAME)] == codes
