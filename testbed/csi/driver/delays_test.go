// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
)

const testDelay = time.Second

func requestWithParameter(name, parameter, value string) *csi.CreateVolumeRequest {
	req := createRequest(name, size)
	req.Parameters[parameter] = value
	return req
}

func createWithParameter(t *testing.T, d *driver, parameter, value string) (id string) {
	t.Helper()
	resp, err := d.CreateVolume(t.Context(), requestWithParameter("slow", parameter, value))
	wantCode(t, err, codes.OK)
	return resp.GetVolume().GetVolumeId()
}

// wantDelayed checks that a call outlasts a short timeout, completes after the delay, and is
// immediate when repeated.
func wantDelayed(t *testing.T, call func(context.Context) error) {
	t.Helper()
	callWithTimeout := func() error {
		ctx, cancel := context.WithTimeout(t.Context(), testDelay/2)
		defer cancel()
		return call(ctx)
	}
	start := time.Now()
	wantCode(t, callWithTimeout(), codes.DeadlineExceeded)
	time.Sleep(time.Until(start.Add(testDelay)))
	wantCode(t, call(t.Context()), codes.OK)
	wantCode(t, callWithTimeout(), codes.OK)
}

func TestDelayMustBeADuration(t *testing.T) {
	d, _ := newTestDriver(t)
	for _, parameter := range delayParameters {
		for _, value := range []string{"", "3", "-1s", "slow"} {
			_, err := d.CreateVolume(t.Context(), requestWithParameter("v", parameter, value))
			wantCode(t, err, codes.InvalidArgument)
		}
	}
}

func TestDelayLongerThanTheCallTimeoutStillEnds(t *testing.T) {
	var pending delays
	for range 20 {
		ctx, cancel := context.WithTimeout(t.Context(), testDelay/4)
		err := pending.wait(ctx, attachDelayParameter, "v", map[string]string{attachDelayParameter: testDelay.String()})
		cancel()
		if err == nil {
			return
		}
	}
	t.Fatal("every repeated call started the delay again")
}

func TestDelayOfVolumeCreation(t *testing.T) {
	d, _ := newTestDriver(t)
	wantDelayed(t, func(ctx context.Context) error {
		_, err := d.CreateVolume(ctx, requestWithParameter("slow", createDelayParameter, testDelay.String()))
		return err
	})
}

func TestDelayDoesNotBlockOtherVolumes(t *testing.T) {
	d, _ := newTestDriver(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	slow := make(chan error)
	go func() {
		_, err := d.CreateVolume(ctx, requestWithParameter("slow", createDelayParameter, "1h"))
		slow <- err
	}()
	time.Sleep(testDelay / 10)
	create(t, d, "fast")
	cancel()
	wantCode(t, <-slow, codes.Canceled)
}

func TestDelayOfAttachAndDetach(t *testing.T) {
	d, _ := newTestDriver(t)
	req := requestWithParameter("slow", attachDelayParameter, testDelay.String())
	req.Parameters[detachDelayParameter] = testDelay.String()
	resp, err := d.CreateVolume(t.Context(), req)
	wantCode(t, err, codes.OK)
	id := resp.GetVolume().GetVolumeId()

	wantDelayed(t, func(ctx context.Context) error {
		_, err := d.ControllerPublishVolume(ctx, &csi.ControllerPublishVolumeRequest{VolumeId: id, NodeId: "one"})
		return err
	})
	wantDelayed(t, func(ctx context.Context) error {
		_, err := d.ControllerUnpublishVolume(ctx, &csi.ControllerUnpublishVolumeRequest{VolumeId: id, NodeId: "one"})
		return err
	})
}

func TestDelayOfAttachAppliesToStagingOnASingleNode(t *testing.T) {
	d, dir := newTestDriver(t)
	id := createWithParameter(t, d, attachDelayParameter, testDelay.String())
	wantDelayed(t, func(ctx context.Context) error { return stage(ctx, d, id, filepath.Join(dir, "staging")) })
}

func TestDelayedSnapshotContainsTheDataAtTheTimeOfTheRequest(t *testing.T) {
	d, dir := newTestDriver(t)
	id := createWithParameter(t, d, snapshotDelayParameter, (3 * testDelay).String())
	source, restored := filepath.Join(dir, "source"), filepath.Join(dir, "restored")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(source, "file"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	wantCode(t, stage(t.Context(), d, id, source), codes.OK)
	write("before")

	snap, err := takeSnapshot(t.Context(), d, "s", id)
	if err != nil || snap.GetReadyToUse() {
		t.Fatalf("want a snapshot that is not ready, got %v, %v", snap, err)
	}
	_, err = restore(t.Context(), d, "copy", snap.GetSnapshotId(), size)
	wantCode(t, err, codes.Unavailable)
	write("after")
	time.Sleep(3 * testDelay)
	if snap, err = takeSnapshot(t.Context(), d, "s", id); err != nil || !snap.GetReadyToUse() {
		t.Fatalf("want a ready snapshot, got %v, %v", snap, err)
	}

	copyID, err := restore(t.Context(), d, "copy", snap.GetSnapshotId(), size)
	wantCode(t, err, codes.OK)
	wantCode(t, stage(t.Context(), d, copyID, restored), codes.OK)
	if text, err := os.ReadFile(filepath.Join(restored, "file")); string(text) != "before" {
		t.Fatalf("the restored file contains %q, %v", text, err)
	}
}

func TestDelayedSnapshotReportsItsTransientErrorOnce(t *testing.T) {
	d, _ := newTestDriver(t)
	req := &csi.CreateSnapshotRequest{Name: "s", SourceVolumeId: create(t, d, "v"), Parameters: map[string]string{
		snapshotDelayParameter: "1h", snapshotErrorParameter: "rate exceeded",
	}}
	_, err := d.CreateSnapshot(t.Context(), req)
	wantCode(t, err, codes.Unavailable)
	if resp, err := d.CreateSnapshot(t.Context(), req); err != nil || resp.GetSnapshot().GetReadyToUse() {
		t.Fatalf("want a snapshot that is not ready, got %v, %v", resp, err)
	}
}
