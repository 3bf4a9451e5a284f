// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"maps"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestAVolumeIsReachedAsFarAsItsClassSays(t *testing.T) {
	first := &csi.Topology{Segments: map[string]string{hostLabel: "n", zoneLabel: "z"}}
	for asked, wanted := range map[string]map[string]string{"": {zoneLabel: "z"}, "node": {hostLabel: "n"}, "all": nil} {
		req := createRequest("v", size)
		req.Parameters[reach] = asked
		req.AccessibilityRequirements = &csi.TopologyRequirement{Preferred: []*csi.Topology{first}}
		if place, err := choosePlace(req); err != nil || !maps.Equal(place, wanted) {
			t.Errorf("reach %q: %v, %v", asked, place, err)
		}
	}
}

func TestAVolumeIsAttachedToOneNodeAtATime(t *testing.T) {
	d, _ := newTestDriver(t)
	id := create(t, d, "v")
	attach := func(node string, wanted codes.Code) {
		t.Helper()
		_, err := d.ControllerPublishVolume(t.Context(), &csi.ControllerPublishVolumeRequest{VolumeId: id, NodeId: node})
		if status.Code(err) != wanted {
			t.Fatalf("%s: %v", node, err)
		}
	}

	attach("one", codes.OK)
	attach("one", codes.OK)
	attach("two", codes.FailedPrecondition)
	if _, err := d.ControllerUnpublishVolume(t.Context(), &csi.ControllerUnpublishVolumeRequest{VolumeId: id, NodeId: "one"}); err != nil {
		t.Fatal(err)
	}
	attach("two", codes.OK)
}
