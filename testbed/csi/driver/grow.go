// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Suffixes of the fault injection files that make expansion fail. The files are next to the image.
const (
	controllerFault = "controller-fault"
	nodeFault       = "node-fault"
)

// ControllerExpandVolume enlarges the volume's image. It leaves an image unchanged that is large
// enough.
func (d *driver) ControllerExpandVolume(_ context.Context, req *csi.ControllerExpandVolumeRequest) (*csi.ControllerExpandVolumeResponse, error) {
	if err := requireFields([2]string{"volume id", req.GetVolumeId()}); err != nil {
		return nil, err
	}
	if req.GetCapacityRange() == nil {
		return nil, status.Error(codes.InvalidArgument, "capacity range is missing")
	}
	if req.GetVolumeCapability() != nil {
		if err := checkCapabilities(req.GetVolumeCapability()); err != nil {
			return nil, err
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	vol, err := d.requireVolume(req.GetVolumeId())
	if err != nil {
		return nil, err
	}
	requestedBytes, err := chooseCapacity(req.GetCapacityRange(), minCapacity[vol.FsType])
	if err != nil {
		return nil, err
	}
	if limit := req.GetCapacityRange().GetLimitBytes(); limit != 0 && vol.CapacityBytes > limit {
		return nil, status.Errorf(codes.OutOfRange, "volume %s has %d bytes already, and never gets smaller", vol.ID, vol.CapacityBytes)
	}
	if requestedBytes > vol.CapacityBytes {
		if err := d.volumes.grow(vol, requestedBytes); err != nil {
			return nil, err
		}
	}
	return &csi.ControllerExpandVolumeResponse{CapacityBytes: vol.CapacityBytes, NodeExpansionRequired: true}, nil
}

// grow extends the image and then updates the record. After a crash between the two steps, the
// caller repeats the call.
func (s *store) grow(v *volume, size int64) error {
	if err := s.injectedFault(v.ID, controllerFault); err != nil {
		return err
	}
	info, err := os.Stat(s.imagePath(v.ID))
	if err != nil {
		return internalError(err)
	}
	if info.Size() < size {
		if err := os.Truncate(s.imagePath(v.ID), size); err != nil {
			return internalError(err)
		}
	}
	v.CapacityBytes = size
	if err := s.save(v); err != nil {
		return internalError(err)
	}
	return nil
}

// NodeExpandVolume grows the loop device and the filesystem to the image's size while the volume is
// in use.
func (d *driver) NodeExpandVolume(ctx context.Context, req *csi.NodeExpandVolumeRequest) (*csi.NodeExpandVolumeResponse, error) {
	path := req.GetVolumePath()
	if err := requireFields([2]string{"volume id", req.GetVolumeId()}, [2]string{"volume path", path}); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()

	vol, err := d.requireVolume(req.GetVolumeId())
	if err != nil {
		return nil, err
	}
	if requestedBytes := req.GetCapacityRange().GetRequiredBytes(); requestedBytes > vol.CapacityBytes {
		return nil, status.Errorf(codes.OutOfRange, "volume %s has %d bytes, not yet %d", vol.ID, vol.CapacityBytes, requestedBytes)
	}
	device, err := findLoopDevice(path, d.volumes.imagePath(vol.ID))
	if err != nil {
		return nil, err
	}
	if err := d.volumes.injectedFault(vol.ID, nodeFault); err != nil {
		return nil, err
	}
	if vol.Parameters[growthParameter] == "offline" && isDeviceSmallerThan(device, vol.CapacityBytes) {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s does not grow while it is in use", vol.ID)
	}
	if err := growFilesystem(ctx, vol.FsType, device, path); err != nil {
		return nil, internalError(err)
	}
	return &csi.NodeExpandVolumeResponse{CapacityBytes: vol.CapacityBytes}, nil
}

// growthParameter is a StorageClass parameter. If it is "offline", a filesystem grows only after
// its volume has been staged again.
const growthParameter = "growth"

// isDeviceSmallerThan reports whether the loop device is smaller than size, which means that it was
// set up before the image grew. It also returns true if the device cannot be read.
func isDeviceSmallerThan(device string, size int64) bool {
	file, err := os.Open(device)
	if err != nil {
		return true
	}
	defer file.Close()
	end, err := file.Seek(0, io.SeekEnd)
	return err != nil || end < size
}

// findLoopDevice returns the loop device through which the image is mounted at path.
func findLoopDevice(path, image string) (string, error) {
	current, err := findMountAt(path)
	if err != nil {
		return "", internalError(err)
	}
	images, err := listAttachedImages()
	if err != nil {
		return "", internalError(err)
	}
	if current == nil || images[current.device] != image {
		return "", status.Errorf(codes.NotFound, "the volume is not mounted at %s", path)
	}
	sysPath, err := filepath.EvalSymlinks("/sys/dev/block/" + current.device)
	if err != nil {
		return "", internalError(err)
	}
	return "/dev/" + filepath.Base(sysPath), nil
}

// growFilesystem grows the loop device and its filesystem, unless both are already at full size.
// Growing a mounted ext4 filesystem requires CAP_SYS_RESOURCE.
func growFilesystem(ctx context.Context, fsType, device, path string) error {
	if err := runCommand(ctx, "losetup", "--set-capacity", device); err != nil {
		return err
	}
	if fsType == xfs {
		return runCommand(ctx, "xfs_growfs", path)
	}
	return runCommand(ctx, "resize2fs", device)
}

// injectedFault returns the error that a test put in the volume's fault file, or nil if there is no
// such file. The file contains the name of a gRPC code, followed by the message.
func (s *store) injectedFault(id, suffix string) error {
	text, err := os.ReadFile(filepath.Join(s.dir, id+"."+suffix))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return internalError(err)
	}
	name, message, _ := strings.Cut(strings.TrimSpace(string(text)), " ")
	var code codes.Code
	if err := code.UnmarshalJSON([]byte(`"` + name + `"`)); err != nil {
		return internalError(err)
	}
	return status.Error(code, message)
}
