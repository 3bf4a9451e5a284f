# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that images are reproducible and that different images have different digests."""

import io
import json
import pathlib
import tarfile
from dataclasses import replace

from testbed import images, oci

FILES = {"robustmq/libs/placement-center": b"binary", "etc/passwd": b"root:x:0:0::/:\n"}
LAYER = oci.pack_layer(FILES, {"robustmq/libs/broker-server": "placement-center"})
SPEC = oci.ImageSpec(
    "docker.io/robustmq/placement-center:0.4.0", LAYER, ("/robustmq/libs/placement-center",), {"A": "1"}
)


def test_packing_an_image_layer_gives_the_same_bytes_in_any_file_order() -> None:
    reversed_layer = oci.pack_layer(
        dict(reversed(FILES.items())), {"robustmq/libs/broker-server": "placement-center"}
    )
    assert reversed_layer == LAYER
    assert oci.pack_archive([SPEC]) == oci.pack_archive([replace(SPEC)])


def test_layer_contains_directories_file_modes_and_symlinks() -> None:
    with tarfile.open(fileobj=io.BytesIO(LAYER)) as archive:
        entries = {member.name: (member.mode, member.linkname) for member in archive}
    assert entries["tmp"] == (0o1777, "")
    assert entries["robustmq/libs"] == (0o755, "")
    assert entries["robustmq/libs/placement-center"] == (0o755, "")
    assert entries["robustmq/libs/broker-server"][1] == "placement-center"
    assert entries["etc/passwd"] == (0o644, "")


def test_layer_sets_the_owner_of_only_the_given_directory() -> None:
    layer = oci.pack_layer(FILES, {}, {"robustmq": 999})
    with tarfile.open(fileobj=io.BytesIO(layer)) as archive:
        owners = {member.name: (member.uid, member.gid) for member in archive}
    assert owners["robustmq"] == (999, 999)
    assert owners["robustmq/libs"] == owners["robustmq/libs/placement-center"] == (0, 0)


def test_two_images_with_the_same_files_and_different_config_share_a_layer_but_have_different_digests() -> (
    None
):
    other = replace(SPEC, name="docker.io/robustmq/placement-center:0.4.1", env={"A": "2"})
    assert oci.compute_image_digest(other) != oci.compute_image_digest(SPEC)
    with tarfile.open(fileobj=io.BytesIO(oci.pack_archive([SPEC, other]))) as archive:
        blobs = [name for name in archive.getnames() if name.startswith("blobs/")]
        index = json.load(archive.extractfile("index.json"))  # type: ignore[arg-type]
    assert len(blobs) == 5
    assert [entry["digest"] for entry in index["manifests"]] == [
        oci.compute_image_digest(SPEC),
        oci.compute_image_digest(other),
    ]


def test_v0_4_image_has_the_layout_of_the_published_image(tmp_path: pathlib.Path) -> None:
    program = tmp_path / "reference-member"
    program.write_bytes(b"binary")
    (spec,) = [
        image for image in images.build_release_specs(program) if image.name.endswith("robustmq:v0.4.12")
    ]
    assert (spec.working_dir, spec.entrypoint, spec.user) == (
        "/robustmq",
        ("./libs/broker-server",),
        "robustmq",
    )
    with tarfile.open(fileobj=io.BytesIO(spec.layer)) as archive:
        names = set(archive.getnames())
        passwd = archive.extractfile("etc/passwd")
        assert passwd is not None and b"robustmq:x:999:" in passwd.read()
        assert archive.getmember("robustmq").uid == 999
    assert not names & {"robustmq/data", "robustmq/logs", "robustmq/config"}
