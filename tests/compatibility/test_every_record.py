# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every record in every release's recording loads, and loses nothing when today's code stores it again."""

import functools
import json
import re

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import parse_record
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.records import (
    annotations,
    formats,
    journal,
    manifest_schemas,
    receipts,
    recreation,
    signed_manifest,
    state_annotations,
)

from tests.compatibility.recordings import read_keys
from tests.integration.support.playbooks.releases import RELEASES

ALL_RELEASES = sorted(folder.name for folder in RELEASES.iterdir())
each_release = pytest.mark.parametrize("release", ALL_RELEASES)
TYPES_BY_ANNOTATION = {
    "asleep": state_annotations.HibernationRecord,
    "broker-stopped": annotations.BrokerStop,
    "claims": annotations.PvcBindings,
    "closed": annotations.SavedPdbLimit,
    "data": annotations.DataAnnotation,
    "declared-fields": annotations.FieldNames,
    "fenced": state_annotations.StoppedMemberRecord,
    "ingress": annotations.SavedIngress,
    "kept": annotations.RetainedVolume,
    "last-backup": annotations.LastRun,
    "last-drill": annotations.LastRun,
    "replacing": state_annotations.ReplacementRecord,
    "scaling": state_annotations.ScalingRecord,
    "settings": annotations.PreservedSettings,
    "trial": annotations.TrialRecord,
}
UNUSED_ANNOTATIONS = ("measured-snapshot-copy",)


@functools.cache
def load_objects(release):
    return [obj for path in sorted((RELEASES / release).rglob("*.json")) for obj in _load_list(path)]


def _load_list(path):
    content = json.loads(path.read_text())
    return content if isinstance(content, list) else []  # key_files.json has no objects


def list_data(release, key):
    found = [obj["data"] for obj in load_objects(release) if key in (obj.get("data") or {})]
    return list({data[key]: data for data in found}.values())


def list_lost_values(stored, written, path=""):
    """Return the places at which the two JSON values differ. An empty value equals a missing one."""
    if isinstance(stored, dict) and isinstance(written, dict):
        return [
            lost
            for key in stored
            for lost in list_lost_values(stored[key], written.get(key), f"{path}.{key}")
        ]
    if isinstance(stored, list) and isinstance(written, list) and len(stored) == len(written):
        return [lost for pair in zip(stored, written) for lost in list_lost_values(*pair, path)]
    return [path] if stored != written and (stored or written) else []


@each_release
def test_every_manifest_is_signed_and_converts_to_todays_schema_without_loss(release):
    assert list_data(release, "manifest.json")
    for files in list_data(release, "manifest.json"):
        stored = signed_manifest.parse_manifest_files(files)
        assert stored.find_problem(read_keys(release)) == "" and stored.text == files["manifest.json"]
        rewritten = signed_manifest.sign_manifest(stored.content, b"another key")
        assert rewritten.content == stored.content and rewritten.header.schema == manifest_schemas.SCHEMA
        changed = [] if stored.header.schema == manifest_schemas.SCHEMA else [".schema"]
        assert list_lost_values(stored.fields, rewritten.fields) == changed


def test_recordings_have_every_earlier_schema():
    texts = (files["manifest.json"] for each in ALL_RELEASES for files in list_data(each, "manifest.json"))
    assert {json.loads(text)["schema"] for text in texts} >= set(range(1, manifest_schemas.SCHEMA))


@each_release
def test_every_journal_loads_without_loss(release):
    assert list_data(release, journal.JOURNAL_KEY)
    for data in list_data(release, journal.JOURNAL_KEY):
        written = journal.serialize_journal(journal.parse_journal({"data": data}))
        assert not list_lost_values(*(json.loads(each[journal.JOURNAL_KEY]) for each in (data, written)))


@each_release
def test_every_receipt_loads_with_all_of_its_steps(release):
    config_maps = [obj for obj in load_objects(release) if obj["metadata"]["name"].endswith("-receipts")]
    texts = {text for config_map in config_maps for text in config_map["data"].values()}
    assert texts
    for text in texts:
        stored, receipt = json.loads(text), receipts.parse_stored_receipt(text)
        assert (receipt.operation, receipt.state, receipt.ended) == (
            stored["operation"],
            stored["state"],
            stored["ended"],
        )
        assert [(step.away_ms, step.reached, len(step.lag), len(step.leaders)) for step in receipt.steps] == [
            (step["away_ms"], step["reached"], len(step["lag"]), len(step["leaders"]))
            for step in stored["steps"]
        ]


@each_release
def test_every_json_annotation_and_saved_statefulset_loads_without_loss(release):
    stored = {
        (re.sub(r"^trial-.*", "trial", key.removeprefix(names.KEY_PREFIX)), text)
        for obj in load_objects(release)
        for key, text in (obj["metadata"].get("annotations") or {}).items()
        if key.startswith(names.KEY_PREFIX) and text.startswith(("{", "["))
    }
    assert stored
    for name, text in stored:
        if name not in UNUSED_ANNOTATIONS:
            written = formats.to_json_value(parse_record(TYPES_BY_ANNOTATION[name], text))
            assert list_lost_values(json.loads(text), written) in ([], [".version"]), name
    for data in list_data(release, "managers"):
        assert recreation.parse_recreation(data).statefulset == json.loads(data["set"])
