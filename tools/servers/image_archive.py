# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inspect and rename ``docker save`` and OCI image archives without loading them into a container runtime."""

import io
import json
import tarfile
import typing as t
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from testbed.progress import CommandError

_NAME_ANNOTATION = "io.containerd.image.name"
_TAG_ANNOTATION = "org.opencontainers.image.ref.name"
Object = dict[str, t.Any]


@dataclass(frozen=True)
class ArchiveContents:
    """The server binary that was found in an image archive, and the image's tag."""

    binary: str
    tag: str


def inspect_archive(archive: Path, binaries: Sequence[str]) -> ArchiveContents:
    """Return the first of these binaries that the archive's image contains, and the image's tag.

    :raises Failure: the file is not an image archive, or the image contains none of the binaries.
    """
    try:
        with tarfile.open(archive) as tar:
            name, layers = _read_name_and_layers(tar, archive)
            file_paths = {path for layer in layers for path in _list_layer_paths(tar, layer, archive)}
    except (tarfile.TarError, KeyError, ValueError):
        raise CommandError(f"{archive} is neither a Linux binary nor a complete image archive.") from None
    for binary in binaries:
        if binary in file_paths:
            return ArchiveContents(binary, name.rpartition(":")[2])
    raise CommandError(
        f"The image in {archive} contains none of {', '.join(f'/{binary}' for binary in binaries)}."
    )


def _read_name_and_layers(tar: tarfile.TarFile, archive: Path) -> tuple[str, list[str]]:
    """Return the image's name and the archive paths of its layers, lowest layer first."""
    names = set(tar.getnames())
    if "index.json" in names:
        entry = _require_single_image(_read_json(tar, "index.json")["manifests"], archive)
        annotations = entry.get("annotations", {})
        manifest = _read_manifest(tar, entry)
        return annotations.get(_NAME_ANNOTATION) or annotations.get(_TAG_ANNOTATION, ""), [
            _format_blob_path(layer) for layer in manifest["layers"]
        ]
    if "manifest.json" in names:
        entry = _require_single_image(_read_json(tar, "manifest.json"), archive)
        return (entry.get("RepoTags") or [""])[0], entry["Layers"]
    raise CommandError(f"{archive} is not an image archive: it has neither index.json nor manifest.json.")


def _require_single_image(entries: t.Any, archive: Path) -> Object:
    if len(entries) != 1:
        raise CommandError(
            f"{archive} contains {len(entries)} images. Use an archive with exactly one image."
        )
    return t.cast(Object, entries[0])


def _read_manifest(tar: tarfile.TarFile, entry: Object) -> Object:
    """Return the manifest of an index entry. For a multi-platform image, return the amd64 manifest."""
    document = _read_json(tar, _format_blob_path(entry))
    if "manifests" not in document:
        return document
    amd64_entries = [
        child for child in document["manifests"] if child.get("platform", {}).get("architecture") == "amd64"
    ]
    return _read_json(tar, _format_blob_path(amd64_entries[0])) if amd64_entries else {"layers": []}


def _format_blob_path(descriptor: Object) -> str:
    return f"blobs/{descriptor['digest'].replace(':', '/')}"


def _read_json(tar: tarfile.TarFile, name: str) -> t.Any:
    file = tar.extractfile(name)
    assert file is not None
    return json.load(file)


def _list_layer_paths(tar: tarfile.TarFile, layer: str, archive: Path) -> Iterator[str]:
    """Yield the file paths in a layer, which may be compressed with gzip, bzip2 or xz."""
    layer_file = tar.extractfile(layer)
    assert layer_file is not None
    try:
        with tarfile.open(fileobj=layer_file) as files:
            for member in files:
                yield member.name.removeprefix("./").lstrip("/")
    except tarfile.ReadError:
        raise CommandError(f"A layer in {archive} uses an unsupported compression. Use gzip.") from None


def copy_with_image_name(archive: Path, destination: Path, name: str) -> str:
    """Copy a single-image archive, and give the image a new name.

    Return the image's digest, or an empty string if the archive does not record one.
    """
    digest = ""
    with tarfile.open(archive) as tar, tarfile.open(destination, "w") as out:
        is_oci = "index.json" in tar.getnames()
        for member in tar:
            content: t.IO[bytes] | None = tar.extractfile(member) if member.isfile() else None
            if member.name == "index.json":
                index = _read_json(tar, "index.json")
                digest = index["manifests"][0]["digest"]
                index["manifests"][0]["annotations"] = {_NAME_ANNOTATION: name, _TAG_ANNOTATION: name}
                content = _replace_json_content(member, index)
            elif member.name == "manifest.json" and is_oci:
                continue  # omit this file, because it contains the old name
            elif member.name == "manifest.json":
                entries = _read_json(tar, "manifest.json")
                entries[0]["RepoTags"] = [name]
                content = _replace_json_content(member, entries)
            out.addfile(member, content)
    return str(digest)


def _replace_json_content(member: tarfile.TarInfo, value: t.Any) -> t.IO[bytes]:
    text = json.dumps(value).encode()
    member.size = len(text)
    return io.BytesIO(text)
