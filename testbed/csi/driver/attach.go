// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"cmp"
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	hostLabel = "kubernetes.io/hostname"
	zoneLabel = "topology.kubernetes.io/zone"

	// reachParameter is the StorageClass parameter that selects which nodes can access a volume.
	reachParameter = "reach"
)

// topologyLabels maps each value of the reach parameter to the node label that limits access.
var topologyLabels = map[string]string{"node": hostLabel, "zone": zoneLabel, "all": ""}

// chooseTopology returns the labels that pin a new volume to the node or zone of its first
// consumer. It returns nil if every node can access the volume.
func chooseTopology(req *csi.CreateVolumeRequest) (map[string]string, error) {
	reachValue := cmp.Or(req.GetParameters()[reachParameter], "zone")
	label, known := topologyLabels[reachValue]
	if !known {
		return nil, status.Errorf(codes.InvalidArgument, "reach is node, zone or all, not %q", reachValue)
	}
	preferred := req.GetAccessibilityRequirements().GetPreferred()
	if label == "" || len(preferred) == 0 {
		return nil, nil
	}
	return map[string]string{label: preferred[0].GetSegments()[label]}, nil
}

func (v *volume) topology() []*csi.Topology {
	if len(v.Place) == 0 {
		return nil
	}
	return []*csi.Topology{{Segments: v.Place}}
}

// ControllerPublishVolume attaches a volume to a node after the attachDelay of its StorageClass. It
// fails if the volume is attached to another node.
func (d *driver) ControllerPublishVolume(ctx context.Context, req *csi.ControllerPublishVolumeRequest) (*csi.ControllerPublishVolumeResponse, error) {
	if vol, err := d.requireVolume(req.GetVolumeId()); err == nil && vol.Node == "" {
		if err := d.delays.wait(ctx, attachDelayParameter, vol.ID, vol.Parameters); err != nil {
			return nil, err
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	vol, err := d.requireVolume(req.GetVolumeId())
	if err != nil {
		return nil, err
	}
	if vol.Node != "" && vol.Node != req.GetNodeId() {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s is attached to %s", vol.ID, vol.Node)
	}
	vol.Node = req.GetNodeId()
	return &csi.ControllerPublishVolumeResponse{}, d.volumes.save(vol)
}

// ControllerUnpublishVolume detaches a volume after the detachDelay of its StorageClass. It fails
// while the volume is still mounted.
func (d *driver) ControllerUnpublishVolume(ctx context.Context, req *csi.ControllerUnpublishVolumeRequest) (*csi.ControllerUnpublishVolumeResponse, error) {
	if vol, err := d.requireVolume(req.GetVolumeId()); err == nil && vol.Node == req.GetNodeId() {
		if err := d.delays.wait(ctx, detachDelayParameter, vol.ID, vol.Parameters); err != nil {
			return nil, err
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	vol, err := d.requireVolume(req.GetVolumeId())
	if status.Code(err) == codes.NotFound || err == nil && vol.Node != req.GetNodeId() {
		return &csi.ControllerUnpublishVolumeResponse{}, nil
	}
	if err != nil {
		return nil, err
	}
	inUse, err := isAttached(d.volumes.imagePath(vol.ID))
	if err != nil {
		return nil, internalError(err)
	}
	if inUse {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s is still mounted on %s", vol.ID, vol.Node)
	}
	vol.Node = ""
	return &csi.ControllerUnpublishVolumeResponse{}, d.volumes.save(vol)
}
