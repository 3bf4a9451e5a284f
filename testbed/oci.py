# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build reproducible OCI images: the same input always produces the same bytes."""

import io
import json
import tarfile
import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from hashlib import sha256

_MANIFEST_MEDIA_TYPE = "application/vnd.oci.image.manifest.v1+json"
_CONFIG_MEDIA_TYPE = "application/vnd.oci.image.config.v1+json"
_LAYER_MEDIA_TYPE = "application/vnd.oci.image.layer.v1.tar"
_INDEX_MEDIA_TYPE = "application/vnd.oci.image.index.v1+json"


@dataclass(frozen=True)
class ImageSpec:
    """A container image: its full name, its layers and its runtime settings."""

    name: str
    layer: bytes
    entrypoint: tuple[str, ...]
    env: Mapping[str, str] = field(default_factory=dict)
    user: str = ""
    working_dir: str = ""
    # The layers below ``layer``, lowest first. Images can share them.
    base_layers: tuple[bytes, ...] = ()

    @property
    def layers(self) -> tuple[bytes, ...]:
        """All layers, lowest first."""
        return (*self.base_layers, self.layer)


def _build_tar_header(
    name: str, kind: bytes = tarfile.REGTYPE, mode: int = 0o755, owner: int = 0
) -> tarfile.TarInfo:
    """Return a reproducible tar header, which has no timestamp or other varying field."""
    info = tarfile.TarInfo(name)
    info.type, info.mode = kind, mode
    info.uid = info.gid = owner
    return info


def _add_file(archive: tarfile.TarFile, name: str, content: bytes, mode: int = 0o644) -> None:
    info = _build_tar_header(name, mode=mode)
    info.size = len(content)
    archive.addfile(info, io.BytesIO(content))


def pack_layer(
    files: Mapping[str, bytes], links: Mapping[str, str], owners: Mapping[str, int] | None = None
) -> bytes:
    """Return a tar layer that contains the files, the symlinks and a world-writable /tmp.

    Files under etc/ get mode 0644. All other files are executable.

    :param owners: the owner's UID by directory. Other directories belong to root.
    """
    owners = owners or {}
    folders = {"tmp", *owners}
    for name in (*files, *links):
        parts = name.split("/")[:-1]
        folders.update("/".join(parts[: depth + 1]) for depth in range(len(parts)))
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for folder in sorted(folders):
            archive.addfile(
                _build_tar_header(
                    folder, tarfile.DIRTYPE, 0o1777 if folder == "tmp" else 0o755, owners.get(folder, 0)
                )
            )
        for name, content in sorted(files.items()):
            _add_file(archive, name, content, 0o644 if name.startswith("etc/") else 0o755)
        for name, target in sorted(links.items()):
            info = _build_tar_header(name, tarfile.SYMTYPE)
            info.linkname = target
            archive.addfile(info)
    return buffer.getvalue()


@lru_cache(maxsize=16)  # most images share one large layer
def _compute_digest(content: bytes) -> str:
    return f"sha256:{sha256(content).hexdigest()}"


def _encode_json(value: t.Any) -> bytes:
    return json.dumps(value, sort_keys=True, separators=(",", ":")).encode()


def _build_descriptor(media_type: str, content: bytes) -> dict[str, t.Any]:
    return {"mediaType": media_type, "digest": _compute_digest(content), "size": len(content)}


def _build_image_config(spec: ImageSpec) -> bytes:
    runtime: dict[str, t.Any] = {
        "Entrypoint": list(spec.entrypoint),
        "Env": [f"{k}={v}" for k, v in sorted(spec.env.items())],
    }
    if spec.user:
        runtime["User"] = spec.user
    if spec.working_dir:
        runtime["WorkingDir"] = spec.working_dir
    rootfs = {"type": "layers", "diff_ids": [_compute_digest(layer) for layer in spec.layers]}
    return _encode_json({"architecture": "amd64", "os": "linux", "config": runtime, "rootfs": rootfs})


def build_manifest(spec: ImageSpec) -> bytes:
    """Return the image manifest, whose digest identifies the image."""
    return _encode_json(
        {
            "schemaVersion": 2,
            "mediaType": _MANIFEST_MEDIA_TYPE,
            "config": _build_descriptor(_CONFIG_MEDIA_TYPE, _build_image_config(spec)),
            "layers": [_build_descriptor(_LAYER_MEDIA_TYPE, layer) for layer in spec.layers],
        }
    )


def compute_image_digest(spec: ImageSpec) -> str:
    """Return the digest that a container runtime reports for the image."""
    return _compute_digest(build_manifest(spec))


def pack_archive(specs: list[ImageSpec]) -> bytes:
    """Return one OCI archive of the images. A shared layer is stored once."""
    blobs: dict[str, bytes] = {}
    entries = []
    for spec in specs:
        manifest = build_manifest(spec)
        for content in (*spec.layers, _build_image_config(spec), manifest):
            blobs[_compute_digest(content).replace(":", "/")] = content
        labels = {"io.containerd.image.name": spec.name, "org.opencontainers.image.ref.name": spec.name}
        entries.append({**_build_descriptor(_MANIFEST_MEDIA_TYPE, manifest), "annotations": labels})
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        _add_file(archive, "oci-layout", _encode_json({"imageLayoutVersion": "1.0.0"}))
        _add_file(
            archive,
            "index.json",
            _encode_json({"schemaVersion": 2, "mediaType": _INDEX_MEDIA_TYPE, "manifests": entries}),
        )
        for name, content in sorted(blobs.items()):
            _add_file(archive, f"blobs/{name}", content)
    return buffer.getvalue()
