// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const (
	ext4 = "ext4"
	xfs  = "xfs"
)

// mkfsArgs contains the mkfs arguments for each filesystem. To make capacity predictable, ext4 has
// a fixed journal size, no blocks reserved for root, and the same block size and inode density at
// every volume size. A new sparse file reads as zeros, so nothing ever needs to be zeroed.
var mkfsArgs = map[string][]string{
	ext4: {"-q", "-b", "4096", "-i", "16384", "-m", "0", "-J", "size=4", "-E", "assume_storage_prezeroed=1"},
	xfs:  {"-q", "-f", "-K"},
}

// createEmptyImage creates a sparse file of exactly size bytes with an empty filesystem in it.
func createEmptyImage(ctx context.Context, path, fsType string, size int64) (err error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	defer func() {
		if err != nil {
			os.Remove(path)
		}
	}()
	if err := f.Truncate(size); err != nil {
		return err
	}
	if err := runCommand(ctx, "mkfs."+fsType, append(slices.Clone(mkfsArgs[fsType]), path)...); err != nil {
		return err
	}
	return f.Sync()
}

// copyImage copies a sparse file and preserves its holes.
func copyImage(ctx context.Context, from, to string) error {
	return runCommand(ctx, "cp", "--sparse=auto", "--reflink=auto", from, to)
}

// restoreImage creates an image from another image that is not in use. An ext4 filesystem is
// resized here, because growing it while mounted requires CAP_SYS_RESOURCE. An xfs filesystem can
// grow only while mounted, so it is resized when it is staged.
func restoreImage(ctx context.Context, from, to, fsType string, size int64) (err error) {
	defer func() {
		if err != nil {
			os.Remove(to)
		}
	}()
	if err := copyImage(ctx, from, to); err != nil {
		return err
	}
	if err := os.Truncate(to, size); err != nil {
		return err
	}
	if fsType == ext4 {
		// resize2fs requires a filesystem check first. e2fsck exits with 1 if it repaired something.
		var exitErr *exec.ExitError
		if err := runCommand(ctx, "e2fsck", "-f", "-p", to); err != nil && (!errors.As(err, &exitErr) || exitErr.ExitCode() != 1) {
			return err
		}
		if err := runCommand(ctx, "resize2fs", to); err != nil {
			return err
		}
	}
	return syncFile(to)
}

// syncFile flushes a file, or the entries of a directory, to disk.
func syncFile(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.Sync()
}

// mountImage loop-mounts the image. mount(8) makes the kernel free the loop device after the last
// unmount, so loop devices cannot leak.
func mountImage(ctx context.Context, image, fsType, target string, flags []string) error {
	options := []string{"loop"}
	if fsType == xfs {
		// A volume restored from a snapshot has the same UUID as its source volume.
		options = append(options, "nouuid")
	}
	return runCommand(ctx, "mount", "-t", fsType, "-o", strings.Join(append(options, flags...), ","), image, target)
}

// listAttachedImages maps the device number ("7:0") of each loop device in use to its backing file.
// The kernel appends " (deleted)" to the path of a deleted file.
func listAttachedImages() (map[string]string, error) {
	files, err := filepath.Glob("/sys/block/loop*/loop/backing_file")
	if err != nil {
		return nil, err
	}
	images := map[string]string{}
	for _, file := range files {
		image, err := os.ReadFile(file)
		if err != nil {
			continue // freed since the listing
		}
		number, err := os.ReadFile(filepath.Join(filepath.Dir(file), "..", "dev"))
		if err != nil {
			continue
		}
		images[strings.TrimSpace(string(number))] = strings.TrimSpace(string(image))
	}
	return images, nil
}

// isAttached reports whether the image backs a loop device.
func isAttached(image string) (bool, error) {
	images, err := listAttachedImages()
	for _, attached := range images {
		if attached == image {
			return true, err
		}
	}
	return false, err
}

// runCommand runs a command. If the command fails, the error includes its output.
func runCommand(ctx context.Context, name string, args ...string) error {
	out, err := exec.CommandContext(ctx, name, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, strings.TrimSpace(string(out)))
	}
	return nil
}
