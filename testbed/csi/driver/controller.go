// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// ControllerGetCapabilities lists what the controller service can do.
func (d *driver) ControllerGetCapabilities(context.Context, *csi.ControllerGetCapabilitiesRequest) (*csi.ControllerGetCapabilitiesResponse, error) {
	resp := &csi.ControllerGetCapabilitiesResponse{}
	offered := []csi.ControllerServiceCapability_RPC_Type{
		csi.ControllerServiceCapability_RPC_CREATE_DELETE_VOLUME,
		csi.ControllerServiceCapability_RPC_EXPAND_VOLUME,
		csi.ControllerServiceCapability_RPC_CREATE_DELETE_SNAPSHOT,
		csi.ControllerServiceCapability_RPC_LIST_SNAPSHOTS,
		csi.ControllerServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER,
	}
	if d.multiNode {
		offered = append(offered, csi.ControllerServiceCapability_RPC_PUBLISH_UNPUBLISH_VOLUME)
	}
	for _, rpc := range offered {
		resp.Capabilities = append(resp.Capabilities, &csi.ControllerServiceCapability{
			Type: &csi.ControllerServiceCapability_Rpc{Rpc: &csi.ControllerServiceCapability_RPC{Type: rpc}},
		})
	}
	return resp, nil
}

// CreateVolume creates an empty volume or restores one from a snapshot. If a matching volume with
// that name exists, CreateVolume returns it.
func (d *driver) CreateVolume(ctx context.Context, req *csi.CreateVolumeRequest) (*csi.CreateVolumeResponse, error) {
	if err := checkCreateRequest(req); err != nil {
		return nil, err
	}
	if err := d.waitForCreation(ctx, req); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	source, err := d.findSourceSnapshot(req.GetVolumeContentSource())
	if err != nil {
		return nil, err
	}
	desired, err := d.volumeFromRequest(req, source)
	if err != nil {
		return nil, err
	}
	existing := &volume{}
	err = d.volumes.find(desired.ID, existing)
	switch {
	case err == nil:
		if !existing.equals(desired) {
			return nil, status.Errorf(codes.AlreadyExists, "volume %q exists with %d bytes and parameters %v", existing.Name, existing.CapacityBytes, existing.Parameters)
		}
		desired = existing
	case errors.Is(err, fs.ErrNotExist):
		if err := d.checkRestore(source, desired, req.GetAccessibilityRequirements()); err != nil {
			return nil, err
		}
		if err := d.createVolumeImage(ctx, desired); err != nil {
			return nil, internalError(err)
		}
		if err := d.volumes.save(desired); err != nil {
			return nil, internalError(err)
		}
	default:
		return nil, internalError(err)
	}
	return &csi.CreateVolumeResponse{Volume: &csi.Volume{
		VolumeId: desired.ID, CapacityBytes: desired.CapacityBytes, ContentSource: req.GetVolumeContentSource(),
		AccessibleTopology: desired.topology(),
	}}, nil
}

// waitForCreation blocks for the createDelay of the StorageClass, unless the volume exists.
func (d *driver) waitForCreation(ctx context.Context, req *csi.CreateVolumeRequest) error {
	id := d.volumes.idOf(req.GetName())
	if _, err := d.requireVolume(id); err == nil {
		return nil
	}
	return d.delays.wait(ctx, createDelayParameter, id, req.GetParameters())
}

func (v *volume) equals(other *volume) bool {
	same := v.CapacityBytes == other.CapacityBytes && v.FsType == other.FsType && v.SnapshotID == other.SnapshotID
	return same && maps.Equal(v.Parameters, other.Parameters)
}

// createVolumeImage creates the volume's image file, either empty or from a snapshot.
func (d *driver) createVolumeImage(ctx context.Context, v *volume) error {
	image := d.volumes.imagePath(v.ID)
	if v.SnapshotID == "" {
		return createEmptyImage(ctx, image, v.FsType, v.CapacityBytes)
	}
	return restoreImage(ctx, d.snapshots.imagePath(v.SnapshotID), image, v.FsType, v.CapacityBytes)
}

func checkCreateRequest(req *csi.CreateVolumeRequest) error {
	if err := requireFields([2]string{"name", req.GetName()}); err != nil {
		return err
	}
	if err := checkCapabilities(req.GetVolumeCapabilities()...); err != nil {
		return err
	}
	if err := checkParameters(req.GetParameters()); err != nil {
		return err
	}
	return checkParameters(req.GetMutableParameters())
}

// volumeFromRequest returns the volume that a request describes. It rejects a request that the
// driver cannot satisfy exactly.
func (d *driver) volumeFromRequest(req *csi.CreateVolumeRequest, source *snapshot) (*volume, error) {
	fsType := ""
	for _, c := range req.GetVolumeCapabilities() {
		fsType = cmp.Or(c.GetMount().GetFsType(), fsType)
	}
	fsType = cmp.Or(fsType, source.FsType, d.fsType)
	if source.ID != "" && source.FsType != fsType {
		return nil, status.Errorf(codes.InvalidArgument, "snapshot %s holds the filesystem %s, not %s", source.ID, source.FsType, fsType)
	}
	if requestedBytes := req.GetCapacityRange().GetRequiredBytes(); requestedBytes != 0 && requestedBytes < source.SizeBytes {
		return nil, status.Errorf(codes.OutOfRange, "snapshot %s has %d bytes, more than %d", source.ID, source.SizeBytes, requestedBytes)
	}
	size, err := chooseCapacity(req.GetCapacityRange(), max(minCapacity[fsType], source.SizeBytes))
	if err != nil {
		return nil, err
	}
	topology, err := chooseTopology(req)
	if err != nil {
		return nil, err
	}
	if source.Place != nil {
		// TopoLVM and OpenEBS ZFS ignore the node that the scheduler has chosen.
		topology = source.Place
	}
	name := req.GetName()
	return &volume{
		ID: d.volumes.idOf(name), Name: name, CapacityBytes: size, FsType: fsType, Parameters: req.GetParameters(), SnapshotID: source.ID, Place: topology,
	}, nil
}

// findSourceSnapshot returns the snapshot to restore from, or a zero snapshot if source is nil.
func (d *driver) findSourceSnapshot(source *csi.VolumeContentSource) (*snapshot, error) {
	snap := &snapshot{}
	if source == nil {
		return snap, nil
	}
	if source.GetSnapshot() == nil {
		return nil, status.Error(codes.InvalidArgument, "volumes are made empty or from a snapshot, not from another volume")
	}
	id := source.GetSnapshot().GetSnapshotId()
	err := d.snapshots.find(parseHandle(id), snap)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, status.Errorf(codes.NotFound, "snapshot %q does not exist", id)
	}
	if err != nil {
		return nil, internalError(err)
	}
	if !snap.isReady() {
		return nil, status.Errorf(codes.Unavailable, "snapshot %s is not ready to use", id)
	}
	return snap, nil
}

// DeleteVolume removes the volume's image and record. It succeeds if the volume does not exist.
func (d *driver) DeleteVolume(_ context.Context, req *csi.DeleteVolumeRequest) (*csi.DeleteVolumeResponse, error) {
	if err := requireFields([2]string{"volume id", req.GetVolumeId()}); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	vol := &volume{}
	err := d.volumes.find(req.GetVolumeId(), vol)
	if errors.Is(err, fs.ErrNotExist) {
		return &csi.DeleteVolumeResponse{}, nil
	}
	if err != nil {
		return nil, internalError(err)
	}
	inUse, err := isAttached(d.volumes.imagePath(vol.ID))
	if err != nil {
		return nil, internalError(err)
	}
	if inUse {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s is still mounted", vol.ID)
	}
	if err := d.deleteDependentImages(vol); err != nil {
		return nil, internalError(err)
	}
	if err := d.volumes.remove(vol.ID); err != nil {
		return nil, internalError(err)
	}
	return &csi.DeleteVolumeResponse{}, nil
}

// ValidateVolumeCapabilities confirms what CreateVolume would have accepted.
func (d *driver) ValidateVolumeCapabilities(_ context.Context, req *csi.ValidateVolumeCapabilitiesRequest) (*csi.ValidateVolumeCapabilitiesResponse, error) {
	if err := requireFields([2]string{"volume id", req.GetVolumeId()}); err != nil {
		return nil, err
	}
	if len(req.GetVolumeCapabilities()) == 0 {
		return nil, status.Error(codes.InvalidArgument, "volume capability is missing")
	}
	if _, err := d.requireVolume(req.GetVolumeId()); err != nil {
		return nil, err
	}
	if err := checkCapabilities(req.GetVolumeCapabilities()...); err != nil {
		return &csi.ValidateVolumeCapabilitiesResponse{Message: status.Convert(err).Message()}, nil
	}
	return &csi.ValidateVolumeCapabilitiesResponse{
		Confirmed: &csi.ValidateVolumeCapabilitiesResponse_Confirmed{
			VolumeCapabilities: req.GetVolumeCapabilities(),
			VolumeContext:      req.GetVolumeContext(),
			Parameters:         req.GetParameters(),
		},
	}, nil
}

// requireVolume returns the volume with this ID, or a NotFound error.
func (d *driver) requireVolume(id string) (*volume, error) {
	vol := &volume{}
	err := d.volumes.find(id, vol)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, status.Errorf(codes.NotFound, "volume %q does not exist", id)
	}
	if err != nil {
		return nil, internalError(err)
	}
	return vol, nil
}

func internalError(err error) error {
	return status.Error(codes.Internal, err.Error())
}
