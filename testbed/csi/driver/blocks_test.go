// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
)

// writeEnv makes the test binary act like a container: it mounts the staged volume at another path
// only, and writes to it until it is killed.
const writeEnv = "TEST_WRITE"

func contentOf(name string) string { return strings.Repeat(name, 1000) }

// writeLikeContainer writes synced files in a loop and prints the number of each finished file.
func writeLikeContainer(staging string) error {
	containerPath := staging + "-inside"
	if err := errors.Join(os.MkdirAll(containerPath, 0o700), bindMount(staging, containerPath, false), unmount(staging)); err != nil {
		return err
	}
	for number := 0; ; number++ {
		name := fmt.Sprint("file-", number)
		if err := writeSynced(filepath.Join(containerPath, name), []byte(contentOf(name))); err != nil {
			return err
		}
		fmt.Println(number)
		time.Sleep(time.Millisecond) // the volume is small
	}
}

// startWriter starts a writer process and returns it with a counter of its finished files.
func startWriter(t *testing.T, staging string) (writer *exec.Cmd, finished *atomic.Int64) {
	t.Helper()
	writer = exec.Command(os.Args[0])
	writer.Env = append(os.Environ(), writeEnv+"="+staging)
	writer.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	stdout, err := writer.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := writer.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = writer.Process.Kill()
		_ = writer.Wait()
	})
	finished = &atomic.Int64{}
	go func() {
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			if number, err := strconv.ParseInt(lines.Text(), 10, 64); err == nil {
				finished.Store(number + 1)
			} else {
				t.Log(lines.Text())
			}
		}
	}()
	return writer, finished
}

func waitForMoreFilesThan(t *testing.T, finished *atomic.Int64, threshold int64) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); finished.Load() <= threshold; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("the writer is stuck after %d files", finished.Load())
		}
	}
}

func takeSnapshotWithFreezeParameter(ctx context.Context, d *driver, name, volumeID, freeze string) (string, error) {
	resp, err := d.CreateSnapshot(ctx, &csi.CreateSnapshotRequest{
		Name: name, SourceVolumeId: volumeID, Parameters: map[string]string{freezeParameter: freeze},
	})
	return resp.GetSnapshot().GetSnapshotId(), err
}

// stageRestoredVolume creates a volume from a snapshot, stages it and returns the staging path.
func stageRestoredVolume(t *testing.T, d *driver, dir, snapshotID string, size int64) string {
	t.Helper()
	id, err := restore(t.Context(), d, "of-"+snapshotID, snapshotID, size)
	wantCode(t, err, codes.OK)
	path := filepath.Join(dir, id)
	wantCode(t, stage(t.Context(), d, id, path), codes.OK)
	return path
}

// A snapshot contains unsynced writes only if the filesystem was frozen for the snapshot.
func TestSnapshotHasUnsyncedDataOnlyWithFreeze(t *testing.T) {
	for fsType, size := range map[string]int64{ext4: size, xfs: 300 * mib} {
		t.Run(fsType, func(t *testing.T) {
			d, dir := newTestDriver(t)
			d.fsType = fsType
			id, staging := createVolumeOfSize(t, d, size), filepath.Join(dir, "staging")
			wantCode(t, stage(t.Context(), d, id, staging), codes.OK)
			if err := writeSynced(filepath.Join(staging, "synced"), []byte("kept")); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(staging, "waits"), []byte("in memory"), 0o600); err != nil {
				t.Fatal(err)
			}
			for _, c := range []struct{ freeze, unsynced string }{{"false", ""}, {"true", "in memory"}} {
				snapshotID, err := takeSnapshotWithFreezeParameter(t.Context(), d, "freeze-"+c.freeze, id, c.freeze)
				wantCode(t, err, codes.OK)
				path := stageRestoredVolume(t, d, dir, snapshotID, size)
				synced, err := os.ReadFile(filepath.Join(path, "synced"))
				unsynced, _ := os.ReadFile(filepath.Join(path, "waits"))
				if err != nil || string(synced) != "kept" || string(unsynced) != c.unsynced {
					t.Fatalf("freeze=%s: %q and %q, %v", c.freeze, synced, unsynced, err)
				}
			}
		})
	}
}

// With a continuous writer, each snapshot is crash-consistent and contains everything that was
// synced before it. Replaying the journal is enough to mount it.
func TestSnapshotWithoutFreezeIsCrashConsistent(t *testing.T) {
	for fsType, size := range map[string]int64{ext4: 4 * size, xfs: 300 * mib} {
		t.Run(fsType, func(t *testing.T) {
			d, dir := newTestDriver(t)
			d.fsType = fsType
			id, staging := createVolumeOfSize(t, d, size), filepath.Join(dir, "staging")
			wantCode(t, stage(t.Context(), d, id, staging), codes.OK)
			_, finished := startWriter(t, staging)
			for round := range 3 {
				waitForMoreFilesThan(t, finished, finished.Load()+10)
				before := finished.Load()
				snapshotID, err := takeSnapshotWithFreezeParameter(t.Context(), d, fmt.Sprint("round-", round), id, "false")
				wantCode(t, err, codes.OK)
				waitForMoreFilesThan(t, finished, finished.Load()+1)
				path := stageRestoredVolume(t, d, dir, snapshotID, size)
				for number := range before {
					name := fmt.Sprint("file-", number)
					if content, err := os.ReadFile(filepath.Join(path, name)); err != nil || string(content) != contentOf(name) {
						t.Fatalf("%s of %d has %d bytes: %v", name, before, len(content), err)
					}
				}
			}
		})
	}
}

// Taking a snapshot does not resume a process that another program stopped.
func TestSnapshotDoesNotResumeStoppedProcess(t *testing.T) {
	d, dir := newTestDriver(t)
	id, staging := create(t, d, "used"), filepath.Join(dir, "staging")
	wantCode(t, stage(t.Context(), d, id, staging), codes.OK)
	writer, finished := startWriter(t, staging)
	waitForMoreFilesThan(t, finished, 0)
	if err := writer.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(5 * time.Second); !isStopped(writer.Process.Pid) && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
	_, err := takeSnapshotWithFreezeParameter(t.Context(), d, "stopped", id, "false")
	wantCode(t, err, codes.OK)
	if !isStopped(writer.Process.Pid) {
		t.Error("the snapshot resumed the stopped writer")
	}
	_, err = takeSnapshotWithFreezeParameter(t.Context(), d, "unknown", id, "perhaps")
	wantCode(t, err, codes.InvalidArgument)
}
