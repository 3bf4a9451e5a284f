// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
)

type parameters = map[string]string

// ruledRequest returns a request with these parameters. The first of the nodes is the scheduler's
// choice, and the others are allowed too.
func ruledRequest(name string, rules parameters, nodes ...string) *csi.CreateVolumeRequest {
	req := createRequest(name, size)
	maps.Copy(req.Parameters, rules)
	var all []*csi.Topology
	for _, node := range nodes {
		all = append(all, &csi.Topology{Segments: map[string]string{hostLabel: node, zoneLabel: "z"}})
	}
	req.AccessibilityRequirements = &csi.TopologyRequirement{Requisite: all, Preferred: all}
	return req
}

func createWithSnapshot(t *testing.T, d *driver, req *csi.CreateVolumeRequest) (id, handle string) {
	t.Helper()
	resp, err := d.CreateVolume(t.Context(), req)
	wantCode(t, err, codes.OK)
	snap, err := takeSnapshot(t.Context(), d, "of-"+req.GetName(), resp.GetVolume().GetVolumeId())
	wantCode(t, err, codes.OK)
	return snap.GetSourceVolumeId(), snap.GetSnapshotId()
}

func countSnapshots(t *testing.T, d *driver, handle string) int {
	t.Helper()
	resp, err := d.ListSnapshots(t.Context(), &csi.ListSnapshotsRequest{SnapshotId: handle})
	wantCode(t, err, codes.OK)
	return len(resp.GetEntries())
}

// startNode runs the driver of a node until stop is called or the test ends.
func startNode(t *testing.T, dir, node string) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	socket, ended := filepath.Join(dir, node), make(chan struct{})
	go func() {
		defer close(ended)
		o := options{name: node, nodeID: node, endpoint: "unix://" + socket, multiNode: true}
		o.registrationDir, o.stateDir = dir, dir
		if err := run(ctx, o); err != nil {
			t.Error(err)
		}
	}()
	stop = func() { cancel(); <-ended }
	t.Cleanup(stop)
	for range 500 {
		if _, err := os.Stat(socket); err == nil {
			return stop
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Fatalf("the driver of %s did not start", node)
	return nil
}

func TestInvalidRulesAreRejected(t *testing.T) {
	for name := range ruleValues {
		wantCode(t, checkParameters(parameters{name: "yes"}), codes.InvalidArgument)
	}
	wantCode(t, checkParameters(parameters{snapshotReachParameter: "node"}), codes.InvalidArgument)
}

func TestSecondMount(t *testing.T) {
	for _, c := range []struct {
		rule                          string
		firstReadOnly, secondReadOnly bool
		wantMessage                   string
	}{
		{"", false, true, ""},
		{"never", false, true, "already mounted at"},
		{"never", false, false, "already mounted at"},
		{"sameMode", false, true, "already mounted on"},
		{"sameMode", true, false, "already mounted on"},
		{"sameMode", false, false, ""},
		{"sameMode", true, true, ""},
	} {
		d, dir := newTestDriver(t)
		ctx, req := t.Context(), createRequest("v", size)
		if c.rule != "" {
			req.Parameters[secondMountParameter] = c.rule
		}
		resp, err := d.CreateVolume(ctx, req)
		wantCode(t, err, codes.OK)
		id, staging, first, second := resp.GetVolume().GetVolumeId(), dir+"/staging", dir+"/a", dir+"/b"
		wantCode(t, stage(ctx, d, id, staging), codes.OK)
		for range 2 {
			wantCode(t, publish(ctx, d, id, staging, first, c.firstReadOnly), codes.OK)
		}
		if c.wantMessage != "" {
			err := publish(ctx, d, id, staging, second, c.secondReadOnly)
			wantCode(t, err, codes.Internal)
			if !strings.Contains(err.Error(), c.wantMessage) {
				t.Errorf("%+v: %v", c, err)
			}
			wantCode(t, unpublish(ctx, d, id, first), codes.OK)
		}
		wantCode(t, publish(ctx, d, id, staging, second, c.secondReadOnly), codes.OK)
	}
}

func TestRestoreSizeAfterExpansion(t *testing.T) {
	for rule, wantBytes := range map[string]int64{"snapshot": size, "source": 2 * size} {
		d, _ := newTestDriver(t)
		ctx := t.Context()
		id, handle := createWithSnapshot(t, d, ruledRequest("v", parameters{restoreSizeParameter: rule}))
		_, err := restore(ctx, d, "early", handle, size)
		wantCode(t, err, codes.OK)
		_, err = d.ControllerExpandVolume(ctx, &csi.ControllerExpandVolumeRequest{
			VolumeId: id, CapacityRange: &csi.CapacityRange{RequiredBytes: 2 * size},
		})
		wantCode(t, err, codes.OK)

		_, err = restore(ctx, d, "early", handle, size) // a repeated call still finds its volume
		wantCode(t, err, codes.OK)
		for _, bytes := range []int64{size, 2 * size, 3 * size} {
			if bytes != wantBytes {
				_, err = restore(ctx, d, "late", handle, bytes)
				wantCode(t, err, codes.Internal)
			}
		}
		_, err = restore(ctx, d, "late", handle, wantBytes)
		wantCode(t, err, codes.OK)
	}
}

func TestOnlyTheSourceSizeRuleGivesALonghornHandle(t *testing.T) {
	d, _ := newTestDriver(t)
	for _, rule := range ruleValues[restoreSizeParameter] {
		id, handle := createWithSnapshot(t, d, ruledRequest(rule, parameters{restoreSizeParameter: rule}))
		if strings.HasPrefix(handle, "snap://"+id+"/snap-") != (rule == "source") {
			t.Errorf("restoreSize %s gives the handle %s", rule, handle)
		}
		if countSnapshots(t, d, handle) != 1 {
			t.Errorf("%s is not listed", handle)
		}
		_, err := d.DeleteSnapshot(t.Context(), &csi.DeleteSnapshotRequest{SnapshotId: handle})
		wantCode(t, err, codes.OK)
		if countSnapshots(t, d, "") != 0 {
			t.Errorf("%s was not deleted", handle)
		}
	}
}

func TestNodeLocalSnapshot(t *testing.T) {
	d, dir := newTestDriver(t)
	stop := startNode(t, dir, "one")
	rules := parameters{reachParameter: "node", snapshotReachParameter: "node"}
	id, local := createWithSnapshot(t, d, ruledRequest("v", rules, "one", "two"))
	_, portable := createWithSnapshot(t, d, ruledRequest("w", parameters{reachParameter: "node"}, "one"))
	wantRestore := func(name, handle string, code codes.Code, wantNode string, nodes ...string) {
		t.Helper()
		req := ruledRequest(name, rules, nodes...)
		req.VolumeContentSource = fromSnapshot(handle)
		resp, err := d.CreateVolume(t.Context(), req)
		wantCode(t, err, code)
		got, want := resp.GetVolume().GetAccessibleTopology(), map[string]string{hostLabel: wantNode}
		if err == nil && (len(got) != 1 || !maps.Equal(got[0].GetSegments(), want)) {
			t.Errorf("%s has the topology %v, want %v", name, got, want)
		}
	}

	wantRestore("a", local, codes.OK, "one", "two", "one")
	wantRestore("b", local, codes.InvalidArgument, "", "two")
	stop()
	wantRestore("b", local, codes.DeadlineExceeded, "", "two", "one")
	wantRestore("c", portable, codes.OK, "two", "two", "one")
	_, err := takeSnapshot(t.Context(), d, "while-down", id)
	wantCode(t, err, codes.DeadlineExceeded)
	startNode(t, dir, "one")
	wantRestore("b", local, codes.OK, "one", "two", "one")
}

func TestSnapshotIsLostWithItsSourceButStaysListed(t *testing.T) {
	for _, sizeRule := range ruleValues[restoreSizeParameter] {
		d, _ := newTestDriver(t)
		ctx, rules := t.Context(), parameters{snapshotLifetimeParameter: "source"}
		rules[restoreSizeParameter] = sizeRule
		id, lost := createWithSnapshot(t, d, ruledRequest("v", rules))
		_, ofOtherVolume := createWithSnapshot(t, d, ruledRequest("other", rules))
		plainID, independent := createWithSnapshot(t, d, ruledRequest("plain", nil))
		wantCode(t, remove(ctx, d, id), codes.OK)
		wantCode(t, remove(ctx, d, plainID), codes.OK)

		want := map[string]codes.Code{lost: codes.Internal, ofOtherVolume: codes.OK, independent: codes.OK}
		for handle, code := range want {
			_, err := restore(ctx, d, "from-"+handle, handle, size)
			wantCode(t, err, code)
		}
		if _, err := os.Stat(d.snapshots.imagePath(parseHandle(lost))); !os.IsNotExist(err) {
			t.Errorf("the image of %s was not deleted: %v", lost, err)
		}
		if countSnapshots(t, d, lost) != 1 {
			t.Errorf("%s is not listed", lost)
		}
		_, err := d.DeleteSnapshot(ctx, &csi.DeleteSnapshotRequest{SnapshotId: lost})
		wantCode(t, err, codes.OK)
	}
}
