# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for `make real`: identifying server files, rejecting unusable ones, and selecting servers in CI."""

import gzip
import io
import json
import shutil
import stat
import tarfile
from pathlib import Path

import pytest

from testbed import oci, paths
from testbed.progress import CommandError
from tests.real.support import table
from tests.scripts import real, real_core
from tools.servers import image_archive, real_images

BROKER, CENTER = real_images.GENERATIONS
BINARIES = [BROKER.binary, CENTER.binary]


@pytest.fixture(autouse=True)
def _use_temporary_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(paths, "CACHE_DIR", tmp_path / "cache")


@pytest.mark.parametrize(
    ("path", "release"),
    [
        ("/a/broker-server-v0.4.11", "v0.4.11"),
        ("/a/broker-server-0.4.11.xz", "v0.4.11"),
        ("/a/robustmq-v0.4.12-linux/broker-server", "v0.4.12"),
        ("/a/v0.4.11/broker-server-next", "v0.4.11"),
        ("/v0.4.11/a/broker-server", ""),
        ("/a/broker-server-next", ""),
    ],
)
def test_release_is_parsed_from_the_file_or_folder_name(path: str, release: str) -> None:
    assert real_images.parse_release(Path(path)) == release


def test_server_build_without_a_version_is_named_as_the_next_patch_release() -> None:
    assert real_images.format_next_release("v0.4.11") == "v0.4.12-next"


def write_oci_archive(tmp_path: Path, *files: str, name: str = "ghcr.io/robustmq/robustmq:v0.4.11") -> Path:
    """Write an OCI image archive that contains these files, and return its path."""
    path = tmp_path / "image.tar"
    path.write_bytes(
        oci.pack_archive([oci.ImageSpec(name, oci.pack_layer(dict.fromkeys(files, b"it"), {}), ("./it",))])
    )
    return path


def write_docker_archive(tmp_path: Path, *files: str) -> Path:
    """Write a ``docker save`` archive with these files in a compressed layer, and return its path."""
    path = tmp_path / "docker.tar"
    with tarfile.open(path, "w") as archive:
        entry = [{"Config": "c.json", "RepoTags": ["robustmq:v0.4.12"], "Layers": ["l/layer.tar"]}]
        for member, content in (
            ("manifest.json", json.dumps(entry).encode()),
            ("c.json", b"{}"),
            ("l/layer.tar", gzip.compress(oci.pack_layer(dict.fromkeys(files, b"it"), {}))),
        ):
            info = tarfile.TarInfo(member)
            info.size = len(content)
            archive.addfile(info, io.BytesIO(content))
    return path


def test_robustmq_generation_of_an_image_archive_is_detected_from_the_server_binary_in_it(
    tmp_path: Path,
) -> None:
    server = real_images.inspect_server_file(write_oci_archive(tmp_path, BROKER.binary))
    assert (server.generation, server.release, server.is_archive) == (BROKER, "v0.4.11", True)
    server = real_images.inspect_server_file(write_docker_archive(tmp_path, CENTER.binary))
    assert (server.generation, server.release) == (CENTER, "v0.4.12")


def test_copied_archive_has_the_new_image_name_and_the_same_digest(tmp_path: Path) -> None:
    original = write_oci_archive(tmp_path, BROKER.binary)
    renamed = tmp_path / "renamed.tar"
    digest = image_archive.copy_with_image_name(original, renamed, "real.testbed/broker-server:v0.4.11")
    with tarfile.open(original) as original_tar, tarfile.open(renamed) as renamed_tar:
        before, after = (
            json.load(tar.extractfile("index.json"))["manifests"][0] for tar in (original_tar, renamed_tar)
        )  # type: ignore[arg-type]
    assert digest == before["digest"] == after["digest"]
    assert set(after["annotations"].values()) == {"real.testbed/broker-server:v0.4.11"}
    saved = write_docker_archive(tmp_path, CENTER.binary)
    image_archive.copy_with_image_name(saved, renamed, "real.testbed/placement-center:v0.1.28")
    with tarfile.open(renamed) as tar:
        assert json.load(tar.extractfile("manifest.json"))[0]["RepoTags"] == [
            "real.testbed/placement-center:v0.1.28"
        ]  # type: ignore[arg-type]
    assert image_archive.inspect_archive(renamed, BINARIES).binary == CENTER.binary


def write_executable(tmp_path: Path, content: bytes) -> Path:
    """Write an executable file with this content, and return its path."""
    path = tmp_path / "broker-server"
    path.write_bytes(content)
    path.chmod(stat.S_IRWXU)
    return path


def test_image_has_a_library_from_another_folder_where_its_loader_searches(tmp_path, monkeypatch):
    binary = Path(shutil.copy("/bin/ls", tmp_path))
    library = next(each for each in real_images.list_libraries(binary) if each.name.startswith("libc."))
    shutil.copy(library, tmp_path)
    monkeypatch.setenv("LD_LIBRARY_PATH", str(tmp_path))
    assert tmp_path / library.name in real_images.list_libraries(binary)
    layers = []
    monkeypatch.setattr(oci, "pack_layer", lambda files, _links: layers.append(files) or b"")
    real_images.build_cached_archive(real_images.ServerFile(binary, BROKER, "v0.4.11", False), "server:1")
    assert f"lib/x86_64-linux-gnu/{library.name}" in layers[0]
    assert not [name for name in layers[0] if tmp_path.name in name]


def get_rejection_message(path: Path) -> str:
    """Return the error for an unusable path, after checking that it is one line and names the path."""
    with pytest.raises(CommandError) as caught:
        real_images.inspect_server_file(path)
    assert "\n" not in str(caught.value) and str(path) in str(caught.value)
    return str(caught.value)


def test_unusable_server_file_is_rejected_with_a_one_line_error(tmp_path: Path) -> None:
    assert "does not exist" in get_rejection_message(tmp_path / "nothing")
    assert "Cannot run" in get_rejection_message(write_executable(tmp_path, b"\x7fELF and nothing more"))
    assert "neither a Linux binary" in get_rejection_message(write_executable(tmp_path, b"#!/bin/sh\necho\n"))
    assert "neither broker-server nor placement-center" in get_rejection_message(Path("/bin/ls"))
    assert f"contains none of /{BROKER.binary}" in get_rejection_message(
        write_oci_archive(tmp_path, "usr/bin/nothing")
    )
    (tmp_path / "tar").mkdir()
    with tarfile.open(tmp_path / "tar" / "other.tar", "w") as archive:
        archive.add("/bin/true", "true")
    assert "not an image archive" in get_rejection_message(tmp_path / "tar" / "other.tar")
    broken = tmp_path / "broker-server-v0.4.11.xz"
    broken.write_bytes(b"\xfd7zXZ\x00 cut short")
    assert "not a complete xz archive" in get_rejection_message(broken)


def test_make_real_rejects_an_upgrade_to_another_server_generation_or_another_build_of_the_same_release(
    tmp_path: Path,
) -> None:
    first = write_oci_archive(tmp_path, BROKER.binary)
    with pytest.raises(CommandError, match="profiles differ"):
        real.validate_servers(first, write_docker_archive(tmp_path, CENTER.binary))
    (tmp_path / "other").mkdir()
    other = write_oci_archive(tmp_path / "other", BROKER.binary, "more")
    with pytest.raises(CommandError, match=r"named as release v0\.4\.11"):
        real.validate_servers(first, other)
    assert real.validate_servers(first, first).next is None
    nameless = write_oci_archive(tmp_path / "other", BROKER.binary, "more", name="robustmq:latest")
    assert real.validate_servers(first, nameless).next_release == "v0.4.12-next"


def test_default_folder_for_real_server_binaries_is_the_servers_folder_of_the_projects_cache() -> None:
    assert real_core.SERVERS_FOLDER.parts[-2:] == ("robustmq-placement-center", "servers")


@pytest.mark.parametrize("name", ["", "absent"])
def test_empty_or_missing_folder_of_real_server_binaries_is_reported_with_its_path_and_expected_files(
    tmp_path: Path, name: str
) -> None:
    pairs, (line,) = real_core.select_servers(tmp_path / name, 0)
    assert pairs == [] and "LEFT OUT" in line and str(tmp_path / name) in line
    assert all(server in line for server in real_core.SERVERS)


def test_real_server_run_selects_the_server_binaries_that_exist_and_reports_the_missing_ones(
    tmp_path: Path,
) -> None:
    (server := tmp_path / "broker-server-v0.4.11").touch()
    pairs, (older, next_server) = real_core.select_servers(tmp_path, 0)
    assert pairs == [(server, None)]
    assert "placement-center-v0.1.28 LEFT OUT" in older and "broker-server-next" in next_server


def test_real_server_run_selects_all_server_binaries_or_none_if_the_ci_build_is_near_its_time_limit(
    tmp_path: Path,
) -> None:
    names = ["broker-server-v0.4.11.xz", "broker-server-next.tar", "placement-center-v0.1.28"]
    server, next_server, older = files = [tmp_path / name for name in names]
    for file in files:
        file.touch()
    assert real_core.select_servers(tmp_path, 56 * 60) == ([(server, next_server), (older, None)], [])
    pairs, (line,) = real_core.select_servers(tmp_path, 58 * 60)
    assert pairs == [] and "58 minutes" in line


def test_result_table_lists_each_test_with_its_measurements() -> None:
    rows = [
        table.ResultRow(
            table.format_test_title("tests/real/test_a.py::test_it_serves[x]"),
            "passed",
            75,
            ("gap: 2.2 s", "lost: 0"),
        ),
        table.ResultRow("b", "skipped", 0, ()),
    ]
    assert table.format_table("v0.4.11", rows) == [
        "v0.4.11",
        "story         result      took  measured",
        "it serves[x]  passed      1:15  gap: 2.2 s",
        "                                lost: 0",
        "b             skipped     0:00",
    ]
