// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// StorageClass parameters that impose the rules of Longhorn, TopoLVM and OpenEBS. A snapshot
// follows the parameters of its source volume. The errors have the real drivers' gRPC codes.
const (
	secondMountParameter      = "secondMount"
	restoreSizeParameter      = "restoreSize"
	snapshotReachParameter    = "snapshotReach"
	snapshotLifetimeParameter = "snapshotLifetime"
)

var ruleValues = map[string][]string{
	secondMountParameter:      {"never", "sameMode"},
	restoreSizeParameter:      {"snapshot", "source"},
	snapshotReachParameter:    {"node"},
	snapshotLifetimeParameter: {"source"},
}

const longhornHandlePrefix = "snap://"

// checkRules rejects a rule parameter with an unknown value.
func checkRules(parameters map[string]string) error {
	for name, values := range ruleValues {
		if value, isSet := parameters[name]; isSet && !slices.Contains(values, value) {
			allowed := strings.Join(values, " or ")
			return status.Errorf(codes.InvalidArgument, "%s must be %s, not %q", name, allowed, value)
		}
	}
	if parameters[snapshotReachParameter] == "node" && parameters[reachParameter] != "node" {
		return status.Error(codes.InvalidArgument, "snapshotReach: node needs reach: node")
	}
	return nil
}

// checkSecondMount rejects a pod's mount if another pod has the volume and the secondMount
// parameter or the access mode forbids that.
func checkSecondMount(vol *volume, staged *mount, req *csi.NodePublishVolumeRequest) error {
	all, err := listMounts()
	if err != nil {
		return internalError(err)
	}
	rule, mode := vol.Parameters[secondMountParameter], req.GetVolumeCapability().GetAccessMode().GetMode()
	for _, m := range all {
		if m.device != staged.device || m.path == staged.path {
			continue
		}
		switch {
		case mode == csi.VolumeCapability_AccessMode_SINGLE_NODE_SINGLE_WRITER:
			return status.Errorf(codes.FailedPrecondition, "volume %s is in use at %s", vol.ID, m.path)
		case rule == "never":
			return status.Errorf(codes.Internal, "volume %s: device already mounted at [%s]", vol.ID, m.path)
		case rule == "sameMode" && m.readOnly != req.GetReadonly():
			return status.Errorf(codes.Internal, "mount failed: %s already mounted on %s", vol.ID, m.path)
		}
	}
	return nil
}

// handle returns the snapshot's ID as Kubernetes sees it. The ID has Longhorn's format if the
// snapshot follows Longhorn's size rule.
func (s *snapshot) handle() string {
	if s.Parameters[restoreSizeParameter] == "source" {
		return longhornHandlePrefix + s.VolumeID + "/" + s.ID
	}
	return s.ID
}

// parseHandle returns the ID of the record that a snapshot handle refers to.
func parseHandle(handle string) string {
	if strings.HasPrefix(handle, longhornHandlePrefix) {
		return path.Base(handle)
	}
	return handle
}

// checkRestore rejects a new volume that the rules of its snapshot forbid. A zero snapshot has no
// rules.
func (d *driver) checkRestore(s *snapshot, v *volume, topology *csi.TopologyRequirement) error {
	sizeRule, requiredBytes := s.Parameters[restoreSizeParameter], s.SizeBytes
	if sizeRule == "source" || s.Parameters[snapshotLifetimeParameter] == "source" {
		source, err := d.requireVolume(s.VolumeID)
		if err != nil {
			return status.Errorf(codes.Internal, "cannot restore %s: %s", s.ID, status.Convert(err).Message())
		}
		if sizeRule == "source" {
			requiredBytes = source.CapacityBytes
		}
	}
	if sizeRule != "" && v.CapacityBytes != requiredBytes {
		return status.Errorf(codes.Internal, "cannot restore %s: the size must be that of the %s, %d, not %d",
			s.ID, sizeRule, requiredBytes, v.CapacityBytes)
	}
	node, requisite := s.Place[hostLabel], topology.GetRequisite()
	isSnapshotNode := func(t *csi.Topology) bool { return t.GetSegments()[hostLabel] == node }
	if node != "" && len(requisite) > 0 && !slices.ContainsFunc(requisite, isSnapshotNode) {
		return status.Errorf(codes.InvalidArgument, "cannot restore %s: the request excludes %s", s.ID, node)
	}
	return d.checkNodeIsUp(node)
}

// deleteDependentImages deletes the images of the snapshots that live only as long as the volume.
// Their records stay, because the real drivers never tell Kubernetes that a snapshot is gone.
func (d *driver) deleteDependentImages(vol *volume) error {
	if vol.Parameters[snapshotLifetimeParameter] != "source" {
		return nil
	}
	entries, err := d.listSnapshotEntries("", vol.ID)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		image := d.snapshots.imagePath(parseHandle(entry.GetSnapshot().GetSnapshotId()))
		if err := os.Remove(image); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
