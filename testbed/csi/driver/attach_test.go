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

func TestReachParameterSetsVolumeTopology(t *testing.T) {
	first := &csi.Topology{Segments: map[string]string{hostLabel: "n", zoneLabel: "z"}}
	for reachValue, want := range map[string]map[string]string{"": {zoneLabel: "z"}, "node": {hostLabel: "n"}, "all": nil} {
		req := createRequest("v", size)
		req.Parameters[reachParameter] = reachValue
		req.AccessibilityRequirements = &csi.TopologyRequirement{Preferred: []*csi.Topology{first}}
		if topology, err := chooseTopology(req); err != nil || !maps.Equal(topology, want) {
			t.Errorf("reach %q: %v, %v", reachValue, topology, err)
		}
	}
}

func TestAVolumeIsAttachedToOneNodeAtATime(t *testing.T) {
	d, _ := newTestDriver(t)
	id := create(t, d, "v")
	attach := func(node string, want codes.Code) {
		t.Helper()
		_, err := d.ControllerPublishVolume(t.Context(), &csi.ControllerPublishVolumeRequest{VolumeId: id, NodeId: node})
		if status.Code(err) != want {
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
