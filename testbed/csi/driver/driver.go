// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"sync"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
)

// driver implements the CSI identity, controller and node services. Each service has its own file.
type driver struct {
	csi.UnimplementedIdentityServer
	csi.UnimplementedControllerServer
	csi.UnimplementedNodeServer

	name      string
	nodeID    string
	volumes   *store
	snapshots *store

	// multiNode is true if the drivers of other nodes share the state directory. zone is this node's
	// zone.
	multiNode bool
	zone      string

	// fsType is the filesystem for volumes that do not request one.
	fsType string

	// mu serializes changes, because the caller may repeat a call while the first one is still
	// running. A change takes milliseconds, except for a copy, which depends on the disk's speed.
	mu sync.Mutex

	delays delays
}

func newDriver(name, nodeID, stateDir string) (*driver, error) {
	volumes, err := openStore(stateDir, "volumes", "vol")
	if err != nil {
		return nil, err
	}
	snapshots, err := openStore(stateDir, "snapshots", "snap")
	if err != nil {
		return nil, err
	}
	return &driver{name: name, nodeID: nodeID, volumes: volumes, snapshots: snapshots, fsType: ext4}, nil
}

func (d *driver) register(s *grpc.Server) {
	csi.RegisterIdentityServer(s, d)
	csi.RegisterControllerServer(s, d)
	csi.RegisterNodeServer(s, d)
}
