# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the testbed's parsers of command output and files, and for its DNS query."""

import base64
from pathlib import Path

import pytest

from testbed.api import decode_kubeconfig_field
from testbed.cleanup import parse_mounts
from testbed.dns import build_dns_query
from testbed.images import parse_image_digests
from testbed.packages import parse_package_list
from testbed.progress import CommandError
from testbed.volumes import parse_crds

MOUNTS = """\
/dev/vda / ext4 rw 0 0
overlay /state/run/rootfs overlay rw 0 0
/dev/loop0 /state/a\\040b ext4 rw 0 0
tmpfs /state-of-another tmpfs rw 0 0
"""


def test_mounts_below_a_directory_are_listed_newest_first() -> None:
    assert parse_mounts(MOUNTS, Path("/state")) == ["/state/a b", "/state/run/rootfs"]


def test_mounts_can_be_filtered_by_device_prefix() -> None:
    assert parse_mounts(MOUNTS, Path("/state"), "/dev/loop") == ["/state/a b"]


def test_crd_file_is_split_into_documents_by_name() -> None:
    one, two = (
        f"kind: CustomResourceDefinition\nmetadata:\n  name: {name}\nspec:\n  names:\n    kind: A\n"
        for name in ("a.b", "c.d")
    )
    assert parse_crds(f"---\n{one}\n---\n{two}") == {"a.b": f"\n{one}\n", "c.d": f"\n{two}"}


def test_ctr_image_listing_is_parsed_into_digests_by_name() -> None:
    text = "REF TYPE DIGEST SIZE\ndocker.io/a:1 application/x sha256:aa 1.0 MiB linux/amd64 -\n"
    assert parse_image_digests(text) == {"docker.io/a:1": "sha256:aa"}


def test_package_list_parser_ignores_comments() -> None:
    assert parse_package_list("# why\nrunc  runc # a\n\n") == {"runc": "runc"}


def test_kubeconfig_field_is_decoded_and_a_missing_field_fails() -> None:
    text = f"users:\n- user:\n    client-key-data: {base64.b64encode(b'key').decode()}\n"
    assert decode_kubeconfig_field(text, "client-key-data") == b"key"
    with pytest.raises(CommandError, match="client-certificate-data"):
        decode_kubeconfig_field(text, "client-certificate-data")


def test_dns_query_requests_an_a_record() -> None:
    assert build_dns_query("a.bc") == bytes.fromhex("00010100000100000000000001610262630000010001")
