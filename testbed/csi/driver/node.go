// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// NodeGetInfo returns the node's ID and topology. It sets no limit on the number of volumes.
func (d *driver) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	info := &csi.NodeGetInfoResponse{NodeId: d.nodeID}
	if d.multiNode {
		info.AccessibleTopology = &csi.Topology{Segments: map[string]string{hostLabel: d.nodeID, zoneLabel: d.zone}}
	}
	return info, nil
}

// NodeGetCapabilities lists what the node service can do.
func (d *driver) NodeGetCapabilities(context.Context, *csi.NodeGetCapabilitiesRequest) (*csi.NodeGetCapabilitiesResponse, error) {
	resp := &csi.NodeGetCapabilitiesResponse{}
	for _, rpc := range []csi.NodeServiceCapability_RPC_Type{
		csi.NodeServiceCapability_RPC_STAGE_UNSTAGE_VOLUME,
		csi.NodeServiceCapability_RPC_EXPAND_VOLUME,
		csi.NodeServiceCapability_RPC_GET_VOLUME_STATS,
		csi.NodeServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER,
	} {
		resp.Capabilities = append(resp.Capabilities, &csi.NodeServiceCapability{
			Type: &csi.NodeServiceCapability_Rpc{Rpc: &csi.NodeServiceCapability_RPC{Type: rpc}},
		})
	}
	return resp, nil
}

// NodeStageVolume mounts the image at the staging path, once for all pods.
func (d *driver) NodeStageVolume(ctx context.Context, req *csi.NodeStageVolumeRequest) (*csi.NodeStageVolumeResponse, error) {
	staging := req.GetStagingTargetPath()
	if err := requireFields([2]string{"volume id", req.GetVolumeId()}, [2]string{"staging target path", staging}); err != nil {
		return nil, err
	}
	if err := checkCapabilities(req.GetVolumeCapability()); err != nil {
		return nil, err
	}
	if err := d.waitForSingleNodeAttach(ctx, req.GetVolumeId()); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	vol, err := d.requireVolume(req.GetVolumeId())
	if err != nil {
		return nil, err
	}
	if d.multiNode && vol.Node != d.nodeID {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s is not attached to %s", vol.ID, d.nodeID)
	}
	image := d.volumes.imagePath(vol.ID)
	staged, err := clearStaging(staging, image)
	if err != nil {
		return nil, internalError(err)
	}
	if !staged {
		if err := os.MkdirAll(staging, 0o750); err != nil {
			return nil, internalError(err)
		}
		if err := mountImage(ctx, image, vol.FsType, staging, req.GetVolumeCapability().GetMount().GetMountFlags()); err != nil {
			return nil, internalError(err)
		}
	}
	if vol.SnapshotID != "" && vol.FsType == xfs {
		// Grow the filesystem from the snapshot's size to the volume's size. Repeating this is harmless.
		if err := runCommand(ctx, "xfs_growfs", staging); err != nil {
			return nil, internalError(err)
		}
	}
	return &csi.NodeStageVolumeResponse{}, nil
}

// waitForSingleNodeAttach blocks for the attachDelay of a volume that is not mounted yet. A cluster
// with one node has no attach call, so the delay applies to staging there.
func (d *driver) waitForSingleNodeAttach(ctx context.Context, id string) error {
	vol, err := d.requireVolume(id)
	if err != nil || d.multiNode || vol.Parameters[attachDelayParameter] == "" {
		return err
	}
	if mounted, _ := isAttached(d.volumes.imagePath(id)); mounted {
		return nil
	}
	return d.delays.wait(ctx, attachDelayParameter, id, vol.Parameters)
}

// clearStaging reports whether the image is already mounted at staging. Any other mount at that
// path is stale and is unmounted.
func clearStaging(staging, image string) (staged bool, err error) {
	current, err := findMountAt(staging)
	if err != nil || current == nil {
		return false, err
	}
	images, err := listAttachedImages()
	if err != nil {
		return false, err
	}
	if images[current.device] == image {
		return true, nil
	}
	return false, unmount(staging)
}

// NodeUnstageVolume unmounts the image, which frees its loop device.
func (d *driver) NodeUnstageVolume(_ context.Context, req *csi.NodeUnstageVolumeRequest) (*csi.NodeUnstageVolumeResponse, error) {
	staging := req.GetStagingTargetPath()
	if err := requireFields([2]string{"volume id", req.GetVolumeId()}, [2]string{"staging target path", staging}); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	if err := unmount(staging); err != nil {
		return nil, internalError(err)
	}
	return &csi.NodeUnstageVolumeResponse{}, nil
}

// NodePublishVolume makes the staged volume available to one pod.
func (d *driver) NodePublishVolume(_ context.Context, req *csi.NodePublishVolumeRequest) (*csi.NodePublishVolumeResponse, error) {
	staging, target := req.GetStagingTargetPath(), req.GetTargetPath()
	if err := requireFields([2]string{"volume id", req.GetVolumeId()}, [2]string{"staging target path", staging}, [2]string{"target path", target}); err != nil {
		return nil, err
	}
	if err := checkCapabilities(req.GetVolumeCapability()); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	vol, err := d.requireVolume(req.GetVolumeId())
	if err != nil {
		return nil, err
	}
	staged, err := findMountAt(staging)
	if err != nil {
		return nil, internalError(err)
	}
	if staged == nil {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s is not staged at %s", req.GetVolumeId(), staging)
	}
	return vol.publish(staged, req)
}

// publish binds the staged mount to the target, unless that is done already.
func (v *volume) publish(
	staged *mount, req *csi.NodePublishVolumeRequest,
) (*csi.NodePublishVolumeResponse, error) {
	target, readOnly := req.GetTargetPath(), req.GetReadonly()
	current, err := findMountAt(target)
	if err != nil {
		return nil, internalError(err)
	}
	switch {
	case current != nil && current.device == staged.device && current.readOnly == readOnly:
		return &csi.NodePublishVolumeResponse{}, nil
	case current != nil && current.device == staged.device:
		return nil, status.Errorf(codes.AlreadyExists, "%s is published with readonly=%t", target, current.readOnly)
	case current != nil:
		// Remove the stale mount of another volume.
		if err := unmount(target); err != nil {
			return nil, internalError(err)
		}
	}
	if err := checkSecondMount(v, staged, req); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(target, 0o750); err != nil {
		return nil, internalError(err)
	}
	if err := bindMount(staged.path, target, readOnly); err != nil {
		return nil, internalError(err)
	}
	return &csi.NodePublishVolumeResponse{}, nil
}

// NodeUnpublishVolume unmounts the volume from one pod and removes the target directory.
func (d *driver) NodeUnpublishVolume(_ context.Context, req *csi.NodeUnpublishVolumeRequest) (*csi.NodeUnpublishVolumeResponse, error) {
	target := req.GetTargetPath()
	if err := requireFields([2]string{"volume id", req.GetVolumeId()}, [2]string{"target path", target}); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	if err := unmount(target); err != nil {
		return nil, internalError(err)
	}
	// Do not use RemoveAll: it would delete data if the volume were mounted here again.
	if err := os.Remove(target); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, internalError(err)
	}
	return &csi.NodeUnpublishVolumeResponse{}, nil
}
