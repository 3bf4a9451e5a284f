// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// thawScript thaws the filesystem when its stdin closes. That happens when the driver closes the
// pipe, and also when the driver is killed.
const thawScript = `read -r _; exec fsfreeze --unfreeze "$0"`

// whileFrozen runs work while the filesystem mounted at path is frozen. A separate helper process
// thaws the filesystem afterwards, even if the driver is killed.
func whileFrozen(ctx context.Context, path string, work func() error) (err error) {
	// Sync first to keep the freeze short.
	if err := runCommand(ctx, "sync", "--file-system", path); err != nil {
		return err
	}
	thaw, err := startThawHelper(path)
	if err != nil {
		return err
	}
	start := time.Now()
	defer func() {
		err = errors.Join(err, thaw())
		slog.Info("thawed", "path", path, "frozen", time.Since(start).Round(time.Millisecond))
	}()
	if err := runCommand(ctx, "fsfreeze", "--freeze", path); err != nil {
		return err
	}
	return work()
}

// startThawHelper starts the helper process and returns a function that thaws the filesystem. An
// error from that function means that another process thawed the filesystem too early.
func startThawHelper(path string) (thaw func() error, err error) {
	helper := exec.Command("/bin/sh", "-c", thawScript, path)
	// Use a new session so that signals to the driver's process group do not reach the helper.
	helper.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	var stderr strings.Builder
	helper.Stderr = &stderr
	input, err := helper.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := helper.Start(); err != nil {
		return nil, err
	}
	return func() error {
		err := errors.Join(input.Close(), helper.Wait())
		if err == nil {
			return nil
		}
		// The helper may have been killed, so thaw directly.
		retryErr := runCommand(context.Background(), "fsfreeze", "--unfreeze", path)
		return fmt.Errorf("thaw: %w: %s (again: %v)", err, strings.TrimSpace(stderr.String()), retryErr)
	}, nil
}

// thawAll thaws the filesystems that a killed driver may have left frozen. Thawing a filesystem
// that is not frozen fails harmlessly.
func thawAll(ctx context.Context, dir string) error {
	images, err := listAttachedImages()
	if err != nil {
		return err
	}
	all, err := listMounts()
	if err != nil {
		return err
	}
	for _, m := range all {
		image := strings.TrimSuffix(images[m.device], " (deleted)")
		if image == "" || filepath.Dir(image) != dir {
			continue
		}
		if err := runCommand(ctx, "fsfreeze", "--unfreeze", m.path); err == nil {
			slog.Warn("thawed what a killed driver left frozen", "path", m.path)
		}
	}
	return nil
}

// findMountPath returns a path where the image is mounted, or "" if it is not mounted.
func findMountPath(image string) (string, error) {
	images, err := listAttachedImages()
	if err != nil {
		return "", err
	}
	all, err := listMounts()
	if err != nil {
		return "", err
	}
	for _, m := range all {
		if images[m.device] == image {
			return m.path, nil
		}
	}
	return "", nil
}
