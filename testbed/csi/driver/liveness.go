// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// lockNodeFile locks a node's file in the shared state directory until the file is closed. Each
// node's driver keeps its own file locked, and the kernel releases the lock when that driver dies.
func (d *driver) lockNodeFile(node string, how int) (*os.File, error) {
	path := filepath.Join(filepath.Dir(d.volumes.dir), filepath.Base(node)+".lock")
	file, err := os.OpenFile(path, os.O_RDONLY|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(file.Fd()), how); err != nil {
		file.Close()
		return nil, err
	}
	return file, nil
}

// checkNodeIsUp fails if the node's driver is not running, with the code of a TopoLVM call that has
// waited for the node in vain. An empty name passes.
func (d *driver) checkNodeIsUp(node string) error {
	if node == "" {
		return nil
	}
	file, err := d.lockNodeFile(node, unix.LOCK_SH|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		return nil
	}
	if err != nil {
		return internalError(err)
	}
	file.Close()
	return status.Errorf(codes.DeadlineExceeded, "the snapshot's node %s does not answer", node)
}
