# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validate StorageClass parameters, and check that a StorageClass can be created or used. Does no I/O."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence

from ..base.aliases import Object, Options
from ..base.errors import Refused
from ..k8s.option_validation import stringify_values
from ..k8s.storage.locations import MINIKUBE_PROVISIONER
from . import ebs_parameters
from .ebs_parameters import ALL_EBS_PROVISIONERS, AUTO_MODE_DRIVER, EBS_DRIVER, IN_TREE_PROVISIONER

DEFAULT_CLASS_ANNOTATION = "storageclass.kubernetes.io/is-default-class"
BETA_DEFAULT_CLASS_ANNOTATION = (
    "storageclass.beta.kubernetes.io/is-default-class"  # Kubernetes still reads it
)
# Kubernetes does not record that a StorageClass is a shared file system, so these words must show it.
SHARED_FILE_SYSTEM_PATTERN = re.compile(
    r"\b(nfs\w*|smb|cifs|efs|fsx|filestore|nas|nasplugin|cephfs|glusterfs|lustre|beegfs|juicefs|seaweedfs"
    r"|manila|quobyte|gcsfuse|s3|azure-file|ibmc-file|(file|blob)\.csi\.azure)\b",
    re.IGNORECASE,
)
# The names of these drivers' StorageClasses do not count: MetaKube's for Cinder contains "quobyte".
BLOCK_PROVISIONERS = (
    *ALL_EBS_PROVISIONERS,
    *("cinder.csi.openstack.org", "kubernetes.io/cinder", "disk.csi.azure.com", "pd.csi.storage.gke.io"),
)
PROTOCOL_PARAMETERS = ("fstype", "csi.storage.k8s.io/fstype", "protocol", "backendtype")  # in lower case


def parse_parameters(provisioner: str, configured: Options | None) -> dict[str, str]:
    """Return the StorageClass parameters as strings. Parameters of the EBS drivers are also validated."""
    if provisioner not in ALL_EBS_PROVISIONERS:
        return stringify_values("storage.parameters", configured or {})
    parameters = stringify_values(
        "storage.parameters", ebs_parameters.DEFAULT_PARAMETERS if configured is None else configured
    )
    ebs_parameters.validate(provisioner, parameters)
    return parameters


def replace_parameters(storage_class: Object, parameters: Mapping[str, str]) -> Object:
    """Return the StorageClass with these parameters, or without that field if there are none.

    Kubernetes does not store an empty mapping. It rejects the next write of one as a change of the field.
    """
    other_fields = {key: value for key, value in storage_class.items() if key != "parameters"}
    return {**other_fields, "parameters": parameters} if parameters else other_fields


def get_csi_driver(provisioner: str) -> str:
    """Return the CSI driver that serves a provisioner."""
    return EBS_DRIVER if provisioner == IN_TREE_PROVISIONER else provisioner


def encrypt_by_default(desired: Object, current: Object | None) -> Object:
    """Return an EBS StorageClass with encryption, unless the user has decided or it exists without.

    :param current: the existing StorageClass, whose parameters are immutable.
    """
    key = ebs_parameters.ENCRYPTION_KEY
    if desired["provisioner"] not in ALL_EBS_PROVISIONERS or key in normalize_parameters(desired):
        return desired
    if current is not None and normalize_parameters(current).get(key) != "true":
        return desired
    return replace_parameters(desired, {**desired.get("parameters", {}), key: "true"})


def normalize_parameters(storage_class: Object) -> dict[str, str]:
    provisioner, parameters = storage_class["provisioner"], storage_class.get("parameters") or {}
    if provisioner in ALL_EBS_PROVISIONERS:
        parameters = ebs_parameters.normalize_keys(provisioner, parameters)
    return {key: value.lower() if value in ("True", "False") else value for key, value in parameters.items()}


def format_available_classes_hint(classes: Sequence[Object] | None) -> str:
    """Return a hint that lists the available StorageClasses and the variables that select one.

    :param classes: the cluster's StorageClasses; None if they are unknown.
    """
    ordered = sorted(
        classes or (),
        key=lambda storage_class: (not is_default_class(storage_class), storage_class["metadata"]["name"]),
    )
    name = ordered[0]["metadata"]["name"] if ordered else "NAME"
    variables = f"-e pc_storage_class={name} -e pc_storage_class_managed=false"
    if classes is None:
        return f"This account cannot list StorageClasses. To use an existing one, add ``{variables}``."
    if not ordered:
        return (
            "The Kubernetes cluster has no usable StorageClass. After you create one, select it with"
            f" ``{variables}``."
        )
    listing = ", ".join(
        f"{storage_class['metadata']['name']}"
        f" ({storage_class['provisioner']}{', default' * is_default_class(storage_class)})"
        for storage_class in ordered
    )
    return f"Available StorageClasses: {listing}. Select one with ``{variables}``."


def is_default_class(storage_class: Object) -> bool:
    """Return whether the StorageClass is marked as the Kubernetes cluster's default."""
    annotations = storage_class["metadata"].get("annotations") or {}
    return "true" in map(annotations.get, (DEFAULT_CLASS_ANNOTATION, BETA_DEFAULT_CLASS_ANNOTATION))


def is_shared_file_system(storage_class: Object) -> bool:
    """Return whether the name, the provisioner or the settings are those of NFS or a similar system."""
    if storage_class["provisioner"] in BLOCK_PROVISIONERS:
        return False
    parameters = storage_class.get("parameters") or {}
    texts = (
        storage_class["metadata"]["name"],
        storage_class["provisioner"],
        *(storage_class.get("mountOptions") or ()),
        *(value for key, value in parameters.items() if key.lower() in PROTOCOL_PARAMETERS),
    )
    return any(map(SHARED_FILE_SYSTEM_PATTERN.search, texts))


def check_class_fits_nodes(storage_class: Object | None, node_count: int) -> Iterator[Refused]:
    """Yield an error if a member that moves to another node would lose sight of its volume's data."""
    if storage_class and storage_class["provisioner"] == MINIKUBE_PROVISIONER and node_count > 1:
        text = (
            f"Cannot use StorageClass {storage_class['metadata']['name']} on {node_count} nodes: its volumes"
            " are folders without a node affinity, so a member on another node would not find its data."
        )
        hint = (
            "Run ``minikube addons enable csi-hostpath-driver``, and select its StorageClass with"
            " ``-e pc_storage_class=csi-hostpath-sc -e pc_storage_class_managed=false``."
        )
        yield Refused("bad_input", text, hint)


def check_storage_class(
    desired: Object,
    current: Object | None,
    drivers: Collection[str] | None,
    classes: Sequence[Object] | None = None,
    obstacle: str = "",
) -> Iterator[Refused]:
    """Yield the reasons why this StorageClass cannot be created or used.

    :param drivers: the installed CSI drivers; None if the StorageClass does not need one.
    :param classes: the cluster's StorageClasses; None if they are unknown.
    :param obstacle: why the default StorageClass cannot replace this one; empty if that was not considered.
    """
    name = desired["metadata"]["name"]
    driver = get_csi_driver(desired["provisioner"])
    # A different provisioner is reported below, as class_differs.
    provisioner_differs = current is not None and current["provisioner"] != desired["provisioner"]
    if drivers is not None and driver not in drivers and not provisioner_differs:
        yield Refused(
            "driver_missing",
            f"StorageClass {name} needs CSI driver {driver}, which is not installed. {obstacle}".rstrip(),
            _format_missing_driver_hint(driver, drivers, classes),
        )

    if current is None:
        return
    for key in ("provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"):
        if (current.get(key) or {}) != (desired.get(key) or {}):
            text = (
                f"Cannot change {key} of the existing StorageClass {name} from {current.get(key)!r} to"
                f" {desired.get(key)!r}."
            )
            hint = (
                "This field is immutable. Use the StorageClass as it is"
                " (``pc_storage_class_managed=false``), or choose another name (``pc_storage_class``)."
            )
            yield Refused("class_differs", text, hint)


def _format_missing_driver_hint(
    driver: str, installed: Collection[str], classes: Sequence[Object] | None
) -> str:
    missing = {driver, EBS_DRIVER, AUTO_MODE_DRIVER} - set(installed)
    usable = classes and [
        storage_class
        for storage_class in classes
        if get_csi_driver(storage_class["provisioner"]) not in missing
        and not is_shared_file_system(storage_class)
    ]
    hint = (
        f"{format_available_classes_hint(usable)} Alternatively, install the missing CSI driver, or choose"
        f" another driver with ``pc_storage_provisioner``. Installed CSI drivers:"
        f" {', '.join(sorted(installed)) or 'none'}."
    )
    if driver in ALL_EBS_PROVISIONERS:  # without the check, the PVCs of an EBS class would never bind
        return hint
    return f"{hint} If {driver} is not a CSI driver, set ``pc_storage_require_driver=false``."
