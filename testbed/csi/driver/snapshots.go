// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"strconv"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// snapshotFault is the suffix of the fault injection file that makes a volume's snapshots fail. The
// file is next to the volume's image.
const snapshotFault = "snapshot-fault"

// freezeParameter is a VolumeSnapshotClass parameter. If it is "false", snapshots are
// crash-consistent like those of a cloud disk: the filesystem is neither synced nor frozen.
const freezeParameter = "freeze"

// snapshotErrorParameter is a class parameter. If it is set, the first call for each snapshot fails
// with this message, although the snapshot has been started.
const snapshotErrorParameter = "snapshotError"

// CreateSnapshot creates a point-in-time copy of the volume's image. If that volume already has a
// snapshot with this name, CreateSnapshot returns it.
func (d *driver) CreateSnapshot(ctx context.Context, req *csi.CreateSnapshotRequest) (*csi.CreateSnapshotResponse, error) {
	if err := requireFields([2]string{"name", req.GetName()}, [2]string{"source volume id", req.GetSourceVolumeId()}); err != nil {
		return nil, err
	}
	quiesce, err := chooseQuiesceFunc(req.GetParameters())
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	id, existing := d.snapshots.idOf(req.GetName()), &snapshot{}
	err = d.snapshots.find(id, existing)
	switch {
	case err == nil && existing.VolumeID != req.GetSourceVolumeId():
		return nil, status.Errorf(codes.AlreadyExists, "snapshot %q exists, of the volume %s", existing.Name, existing.VolumeID)
	case err == nil:
		return &csi.CreateSnapshotResponse{Snapshot: existing.toCSI()}, nil
	case !errors.Is(err, fs.ErrNotExist):
		return nil, internalError(err)
	}
	source, err := d.requireVolume(req.GetSourceVolumeId())
	if err != nil {
		return nil, err
	}
	if err := d.volumes.injectedFault(source.ID, snapshotFault); err != nil {
		return nil, err
	}
	snap := &snapshot{ID: id, Name: req.GetName(), VolumeID: source.ID, SizeBytes: source.CapacityBytes, FsType: source.FsType}
	snap.Parameters = source.Parameters
	if source.Parameters[snapshotReachParameter] == "node" {
		snap.Place = source.Place
	}
	if err := d.checkNodeIsUp(snap.Place[hostLabel]); err != nil {
		return nil, err
	}
	// The VolumeSnapshotClass overrides the StorageClass of the source volume.
	parameter := func(name string) string { return cmp.Or(req.GetParameters()[name], source.Parameters[name]) }
	snap.Delay, _ = time.ParseDuration(parameter(snapshotDelayParameter))
	if err := d.takeSnapshot(ctx, snap, quiesce); err != nil {
		return nil, internalError(err)
	}
	if message := parameter(snapshotErrorParameter); message != "" {
		return nil, status.Error(codes.Unavailable, message)
	}
	return &csi.CreateSnapshotResponse{Snapshot: snap.toCSI()}, nil
}

// quiesceFunc runs work while the volume mounted at path receives no writes.
type quiesceFunc func(ctx context.Context, path string, work func() error) error

// chooseQuiesceFunc validates the VolumeSnapshotClass parameters and returns the method that they
// select for blocking writes.
func chooseQuiesceFunc(parameters map[string]string) (quiesceFunc, error) {
	others := maps.Clone(parameters)
	delete(others, freezeParameter)
	if err := checkParameters(others); err != nil {
		return nil, err
	}
	switch value := parameters[freezeParameter]; value {
	case "", "true":
		return whileFrozen, nil
	case "false":
		return whileWritersPaused, nil
	default:
		return nil, status.Errorf(codes.InvalidArgument, "%s is true or false, not %q", freezeParameter, value)
	}
}

// takeSnapshot copies the image, with writes blocked if it is mounted, and then writes the record.
// An interrupted snapshot has no record, so the repeated call creates it again.
func (d *driver) takeSnapshot(ctx context.Context, s *snapshot, quiesce quiesceFunc) error {
	image, snapshotImage := d.volumes.imagePath(s.VolumeID), d.snapshots.imagePath(s.ID)
	mountPath, err := findMountPath(image)
	if err != nil {
		return err
	}
	work := func() error {
		s.Created = time.Now().UTC()
		return copyImage(ctx, image, snapshotImage)
	}
	if mountPath == "" {
		err = work()
	} else {
		err = quiesce(ctx, mountPath, work)
	}
	if err != nil {
		return errors.Join(err, d.snapshots.remove(s.ID))
	}
	if err := syncFile(snapshotImage); err != nil {
		return err
	}
	return d.snapshots.save(s)
}

func (s *snapshot) isReady() bool {
	return s.Delay == 0 || time.Since(s.Created) >= s.Delay
}

func (s *snapshot) toCSI() *csi.Snapshot {
	return &csi.Snapshot{
		SnapshotId: s.handle(), SourceVolumeId: s.VolumeID, SizeBytes: s.SizeBytes,
		CreationTime: timestamppb.New(s.Created), ReadyToUse: s.isReady(),
	}
}

// DeleteSnapshot removes the snapshot's image and record. It succeeds if the snapshot does not
// exist.
func (d *driver) DeleteSnapshot(_ context.Context, req *csi.DeleteSnapshotRequest) (*csi.DeleteSnapshotResponse, error) {
	if err := requireFields([2]string{"snapshot id", req.GetSnapshotId()}); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	id := parseHandle(req.GetSnapshotId())
	err := d.snapshots.find(id, &snapshot{})
	if err == nil {
		err = d.snapshots.remove(id)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, internalError(err)
	}
	return &csi.DeleteSnapshotResponse{}, nil
}

// ListSnapshots returns one page of snapshots, optionally filtered by snapshot ID or source volume.
// A page token is the index of the page's first entry.
func (d *driver) ListSnapshots(_ context.Context, req *csi.ListSnapshotsRequest) (*csi.ListSnapshotsResponse, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	entries, err := d.listSnapshotEntries(req.GetSnapshotId(), req.GetSourceVolumeId())
	if err != nil {
		return nil, internalError(err)
	}
	first := 0
	if token := req.GetStartingToken(); token != "" {
		if first, err = strconv.Atoi(token); err != nil || first < 0 || first > len(entries) {
			return nil, status.Errorf(codes.Aborted, "the list has no page %q", token)
		}
	}
	resp, end := &csi.ListSnapshotsResponse{}, len(entries)
	if maxEntries := int(req.GetMaxEntries()); maxEntries > 0 && first+maxEntries < end {
		end = first + maxEntries
		resp.NextToken = strconv.Itoa(end)
	}
	resp.Entries = entries[first:end]
	return resp, nil
}

func (d *driver) listSnapshotEntries(id, volumeID string) ([]*csi.ListSnapshotsResponse_Entry, error) {
	ids, err := d.snapshots.listIDs()
	if err != nil {
		return nil, err
	}
	var entries []*csi.ListSnapshotsResponse_Entry
	for _, snapshotID := range ids {
		s := &snapshot{}
		if err := d.snapshots.find(snapshotID, s); err != nil {
			return nil, err
		}
		if (id == "" || id == s.handle()) && (volumeID == "" || volumeID == s.VolumeID) {
			entries = append(entries, &csi.ListSnapshotsResponse_Entry{Snapshot: s.toCSI()})
		}
	}
	return entries, nil
}
