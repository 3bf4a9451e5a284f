// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"cmp"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	mib = int64(1) << 20

	// ext4's own limit for a file with 4 KiB blocks.
	maxCapacity     = 16 << 20 * mib
	defaultCapacity = 1 << 10 * mib
)

// minCapacity is the smallest size that fits each filesystem and its journal.
var minCapacity = map[string]int64{ext4: 16 * mib, xfs: 300 * mib}

// ignoredParameters are accepted but have no effect. They are the EBS type and speed parameters,
// which do not apply to a file, and the names that the sidecars add with --extra-create-metadata.
var ignoredParameters = []string{
	"type", "iops", "throughput", "encrypted",
	"csi.storage.k8s.io/pvc/name", "csi.storage.k8s.io/pvc/namespace", "csi.storage.k8s.io/pv/name",
	"csi.storage.k8s.io/volumesnapshot/name", "csi.storage.k8s.io/volumesnapshot/namespace", "csi.storage.k8s.io/volumesnapshotcontent/name",
}

var writerModes = []csi.VolumeCapability_AccessMode_Mode{
	csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER,
	csi.VolumeCapability_AccessMode_SINGLE_NODE_SINGLE_WRITER,
	csi.VolumeCapability_AccessMode_SINGLE_NODE_MULTI_WRITER,
}

// requireFields returns an error for the first (name, value) pair whose value is empty.
func requireFields(pairs ...[2]string) error {
	for _, pair := range pairs {
		if pair[1] == "" {
			return status.Errorf(codes.InvalidArgument, "%s is missing", pair[0])
		}
	}
	return nil
}

// checkCapabilities accepts only a mounted ext4 or xfs filesystem with a single-node writer mode.
func checkCapabilities(capabilities ...*csi.VolumeCapability) error {
	if len(capabilities) == 0 {
		return status.Error(codes.InvalidArgument, "volume capability is missing")
	}
	for _, c := range capabilities {
		fsType := c.GetMount().GetFsType()
		switch {
		case c == nil:
			return status.Error(codes.InvalidArgument, "volume capability is missing")
		case c.GetMount() == nil:
			return status.Error(codes.InvalidArgument, "only mounted volumes are offered, no block devices")
		case fsType != "" && mkfsArgs[fsType] == nil:
			return status.Errorf(codes.InvalidArgument, "filesystem %q is not offered, only ext4 and xfs", fsType)
		case !slices.Contains(writerModes, c.GetAccessMode().GetMode()):
			return status.Errorf(codes.InvalidArgument, "access mode %s is not offered, only one node may write", c.GetAccessMode().GetMode())
		}
	}
	return nil
}

func checkParameters(parameters map[string]string) error {
	known := slices.Concat(ignoredParameters, delayParameters, []string{reachParameter, growthParameter, snapshotErrorParameter})
	for name := range parameters {
		if !slices.Contains(known, name) && ruleValues[name] == nil {
			return status.Errorf(codes.InvalidArgument, "unknown parameter %q", name)
		}
	}
	return cmp.Or(checkDelays(parameters), checkRules(parameters))
}

// chooseCapacity returns the volume size in bytes: exactly the required size, but at least
// minBytes.
func chooseCapacity(r *csi.CapacityRange, minBytes int64) (int64, error) {
	requestedBytes, limit := r.GetRequiredBytes(), r.GetLimitBytes()
	if limit == 0 {
		limit = maxCapacity
	}
	switch {
	case requestedBytes < 0 || limit < 0 || requestedBytes > limit && r.GetLimitBytes() != 0:
		return 0, status.Errorf(codes.InvalidArgument, "capacity range %d to %d is impossible", requestedBytes, limit)
	case requestedBytes == 0:
		requestedBytes = min(defaultCapacity, limit)
	}
	size := max(requestedBytes, minBytes)
	if size > min(limit, maxCapacity) {
		return 0, status.Errorf(codes.OutOfRange, "capacity %d to %d is outside of what is offered, %d to %d", requestedBytes, limit, minBytes, maxCapacity)
	}
	return size, nil
}
