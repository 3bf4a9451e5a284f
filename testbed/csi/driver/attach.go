// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"cmp"
	"context"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	hostLabel = "kubernetes.io/hostname"
	zoneLabel = "topology.kubernetes.io/zone"

	// Parameters of a class: which nodes reach a volume, and how long it takes to leave one.
	reach       = "reach"
	detachDelay = "detachDelay"
)

// placeLabels has, for each value of reach, the label that such nodes share.
var placeLabels = map[string]string{"node": hostLabel, "zone": zoneLabel, "all": ""}

// choosePlace puts a new volume where its first user is.
func choosePlace(req *csi.CreateVolumeRequest) (map[string]string, error) {
	wanted := cmp.Or(req.GetParameters()[reach], "zone")
	label, known := placeLabels[wanted]
	if !known {
		return nil, status.Errorf(codes.InvalidArgument, "reach is node, zone or all, not %q", wanted)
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

// ControllerPublishVolume attaches a volume to one node, and to no second.
func (d *driver) ControllerPublishVolume(_ context.Context, req *csi.ControllerPublishVolumeRequest) (*csi.ControllerPublishVolumeResponse, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	found, err := d.existing(req.GetVolumeId())
	if err != nil {
		return nil, err
	}
	if found.Node != "" && found.Node != req.GetNodeId() {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s is attached to %s", found.ID, found.Node)
	}
	found.Node = req.GetNodeId()
	return &csi.ControllerPublishVolumeResponse{}, d.volumes.save(found)
}

// ControllerUnpublishVolume detaches a volume after its class's delay; never from a node that has it mounted.
func (d *driver) ControllerUnpublishVolume(_ context.Context, req *csi.ControllerUnpublishVolumeRequest) (*csi.ControllerUnpublishVolumeResponse, error) {
	if found, err := d.existing(req.GetVolumeId()); err == nil {
		delay, _ := time.ParseDuration(found.Parameters[detachDelay])
		time.Sleep(delay)
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	found, err := d.existing(req.GetVolumeId())
	if status.Code(err) == codes.NotFound || err == nil && found.Node != req.GetNodeId() {
		return &csi.ControllerUnpublishVolumeResponse{}, nil
	}
	if err != nil {
		return nil, err
	}
	used, err := isAttached(d.volumes.imagePath(found.ID))
	if err != nil {
		return nil, internal(err)
	}
	if used {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s is still mounted on %s", found.ID, found.Node)
	}
	found.Node = ""
	return &csi.ControllerUnpublishVolumeResponse{}, d.volumes.save(found)
}
