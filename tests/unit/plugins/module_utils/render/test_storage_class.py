# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""EBS parameters, StorageClasses of earlier releases, and the hint for a missing driver."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.migrate.storage_class import (
    keep_existing_parameters,
    list_parameter_warnings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    render,
    settings,
    storage_class,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.ebs_parameters import (
    AUTO_MODE_DRIVER,
    DEFAULT_PARAMETERS,
    EBS_DRIVER,
    IN_TREE_PROVISIONER,
)

Object = dict[str, t.Any]
OPTIONS = {name: spec.get("default") for name, spec in settings.STORAGE_SPEC.items()}


@pytest.mark.parametrize("driver", [EBS_DRIVER, AUTO_MODE_DRIVER])
@pytest.mark.parametrize(
    "parameters",
    [
        {"volumeInitializationRate": "100", "allowAutoIOPSIncreaseOnModify": "true", "ext4BigAlloc": "true"},
        {"Type": "io2", "iopsPerGb": "50", "kmskeyid": "arn", "ENCRYPTED": "true"},
        {"tagSpecification_1": "a=b", "csi.storage.k8s.io/fstype": "xfs"},
    ],
)
def test_valid_ebs_parameters_are_written_as_given(driver: str, parameters: Object) -> None:
    assert storage_class.parse_parameters(driver, parameters) == parameters


@pytest.mark.parametrize("driver", [EBS_DRIVER, AUTO_MODE_DRIVER])
@pytest.mark.parametrize(
    "parameters",
    [
        {"iops": 3000, "iopspergb": 10},
        {"iopsPerGB": "ten"},
        {"Encrypted": "yes"},
        {"TYPE": "gp2", "Throughput": 125},
        {"type": "gp3", "Type": "gp2"},
        {"csi.storage.k8s.io/fsType": "xfs"},
        {"zone": "eu-central-1a"},
    ],
)
def test_storage_class_parameters_that_the_ebs_driver_would_reject_or_misread_are_rejected(
    driver: str, parameters: Object
) -> None:
    with pytest.raises(BadInput) as error:
        storage_class.parse_parameters(driver, parameters)
    assert error.value.reason == "class_parameter"


@pytest.mark.parametrize(
    "drivers, expected",
    [
        ({AUTO_MODE_DRIVER}, AUTO_MODE_DRIVER),
        ({AUTO_MODE_DRIVER, EBS_DRIVER}, EBS_DRIVER),
        (set(), EBS_DRIVER),
    ],
)
def test_storage_class_uses_the_eks_auto_mode_driver_only_if_it_is_the_only_ebs_driver_installed(
    drivers: set[str], expected: str
) -> None:
    facts = plan.DeployFacts(None, None, None, None, frozenset(drivers))
    built = render.build_storage_class(OPTIONS, plan.choose_provisioner("", facts))
    assert (built["provisioner"], built["parameters"]) == (expected, DEFAULT_PARAMETERS)


@pytest.mark.parametrize(
    "driver, given, existing, expected",
    [
        (EBS_DRIVER, None, None, {**DEFAULT_PARAMETERS, "encrypted": "true"}),
        (AUTO_MODE_DRIVER, {"type": "gp2"}, None, {"type": "gp2", "encrypted": "true"}),
        (EBS_DRIVER, {"Encrypted": False}, None, {"Encrypted": "false"}),
        (EBS_DRIVER, None, DEFAULT_PARAMETERS, DEFAULT_PARAMETERS),
        (EBS_DRIVER, {}, {"encrypted": "true"}, {"encrypted": "true"}),
        ("example.com", {"thin": "yes"}, None, {"thin": "yes"}),
    ],
)
def test_only_a_new_ebs_storage_class_is_encrypted_by_default(driver, given, existing, expected):
    desired = render.build_storage_class({**OPTIONS, "parameters": given}, driver)
    current = existing and {**desired, "parameters": existing}
    assert storage_class.encrypt_by_default(desired, current)["parameters"] == expected


def check_existing(driver: str, existing: Object, given: Object | None, is_in_use: bool) -> list[Refused]:
    options = {**OPTIONS, "parameters": given}
    desired = render.build_storage_class(options, driver)
    current = {**desired, "parameters": existing}
    try:
        kept = keep_existing_parameters(desired, current, options, is_in_use)
    except Refused as error:
        return [error]
    return list(storage_class.check_storage_class(kept, current, None))


@pytest.mark.parametrize(
    "driver, existing, given",
    [
        (EBS_DRIVER, {"encrypted": "False"}, {"encrypted": False}),
        (EBS_DRIVER, {"kmskeyid": "a"}, {"kmsKeyId": "a"}),
        ("example.com", {"thin": "True"}, {"thin": True}),
        (AUTO_MODE_DRIVER, {}, None),
    ],
)
def test_storage_class_that_an_earlier_release_created_from_the_same_options_is_accepted(
    driver: str, existing: Object, given: Object | None
) -> None:
    assert check_existing(driver, existing, given, is_in_use=False) == []


def test_unencrypted_storage_class_is_refused_for_a_new_cluster_and_reported_for_a_running_one() -> None:
    existing, given = {"encrypted": "True"}, {"encrypted": True}
    (refusal,) = check_existing(EBS_DRIVER, existing, given, is_in_use=False)
    assert refusal.reason == "class_differs" and "not encrypted" in str(refusal)
    assert "kubectl delete storageclass ssd" in refusal.hint

    assert check_existing(EBS_DRIVER, existing, given, is_in_use=True) == []
    current = {**render.build_storage_class(OPTIONS, EBS_DRIVER), "parameters": existing}
    (warning,) = list_parameter_warnings(current)
    assert "not encrypted" in warning


def test_the_hint_for_a_missing_ebs_driver_offers_nothing_that_needs_that_driver() -> None:
    classes = [
        {"metadata": {"name": "gp2"}, "provisioner": IN_TREE_PROVISIONER},
        {"metadata": {"name": "local-path"}, "provisioner": "rancher.io/local-path"},
    ]
    desired = render.build_storage_class(OPTIONS, EBS_DRIVER)
    (refusal,) = storage_class.check_storage_class(desired, None, (), classes)
    assert "pc_storage_class=local-path" in refusal.hint
    assert "gp2" not in refusal.hint and "pc_storage_require_driver" not in refusal.hint
