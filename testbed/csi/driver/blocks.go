// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// resumeScript reads one process ID per line and sends SIGCONT to all of them when its stdin
// closes. That happens when the driver closes the pipe, and also when the driver is killed.
const resumeScript = `while read -r pid; do set -- "$@" "$pid"; done; [ $# -eq 0 ] || kill -CONT "$@" 2>&-; :`

// maxCopyAttempts is how many times the driver tries to copy a device that keeps receiving writes.
const maxCopyAttempts = 50

// whileWritersPaused runs work while the device of the filesystem mounted at path receives no
// writes. It repeats work if a write happened anyway. Nothing is synced, so the device contains
// what it would contain after a power failure.
//
// Copying takes time. Copying a device during writes would mix blocks from different points in
// time, which a real disk snapshot never does. All processes that use the volume are therefore
// stopped. Only the kernel can still write, and the device's I/O counters reveal such writes.
func whileWritersPaused(ctx context.Context, path string, work func() error) (err error) {
	staged, err := findMountAt(path)
	if err != nil {
		return err
	}
	if staged == nil {
		return fmt.Errorf("nothing is mounted at %s any more", path)
	}
	resume, err := pauseVolumeUsers(staged)
	defer func() { err = errors.Join(err, resume()) }()
	if err != nil {
		return err
	}
	for range maxCopyAttempts {
		before, idle, err := readWriteCounters(staged.device)
		if err != nil {
			return err
		}
		if idle {
			if err := work(); err != nil {
				return err
			}
			after, idle, err := readWriteCounters(staged.device)
			if err != nil || idle && after == before {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
	return fmt.Errorf("the device of %s takes writes all the time, though nobody uses it", path)
}

// readWriteCounters returns the device's counts of completed writes and discards, and whether no
// request is in flight.
func readWriteCounters(device string) (finished string, idle bool, err error) {
	text, err := os.ReadFile(filepath.Join("/sys/dev/block", device, "stat"))
	if err != nil {
		return "", false, err
	}
	// Reads, writes and discards have four fields each, starting with the completed count. The field
	// after the write fields is the number of requests in flight.
	fields := strings.Fields(string(text))
	if len(fields) < 12 {
		return "", false, fmt.Errorf("device %s tells no discards: %q", device, text)
	}
	return fields[4] + " " + fields[11], fields[8] == "0", nil
}

// pauseVolumeUsers stops every process that uses the volume and returns a function that resumes
// them. The function is never nil, even when an error is returned.
func pauseVolumeUsers(staged *mount) (resume func() error, err error) {
	resumer := exec.Command("/bin/sh", "-c", resumeScript)
	// Use a new session so that signals to the driver's process group do not reach the helper.
	resumer.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	input, err := resumer.StdinPipe()
	if err != nil {
		return func() error { return nil }, err
	}
	if err := resumer.Start(); err != nil {
		return func() error { return nil }, err
	}
	start, paused := time.Now(), []int{}
	resume = func() error {
		err := errors.Join(input.Close(), resumer.Wait())
		if err != nil { // the helper may have been killed
			for _, pid := range paused {
				_ = syscall.Kill(pid, syscall.SIGCONT)
			}
		}
		slog.Info("resumed", "path", staged.path, "processes", len(paused), "paused", time.Since(start).Round(time.Millisecond))
		return err
	}
	// Repeat until no process is left: a process may have forked before it was stopped.
	for {
		users, err := listVolumeUsers(staged)
		if err != nil {
			return resume, err
		}
		users = slices.DeleteFunc(users, func(pid int) bool { return slices.Contains(paused, pid) || isStopped(pid) })
		if len(users) == 0 {
			return resume, nil
		}
		for _, pid := range users {
			if err := pauseProcess(pid, input); err != nil {
				return resume, err
			}
		}
		paused = append(paused, users...)
	}
}

// pauseProcess sends the PID to the resume helper first, and then stops the process.
func pauseProcess(pid int, resumer io.Writer) error {
	if _, err := fmt.Fprintln(resumer, pid); err != nil {
		return err
	}
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil && !errors.Is(err, syscall.ESRCH) {
		return os.NewSyscallError("stop", err)
	}
	return nil
}

// listVolumeUsers returns the PIDs of the container processes that use the volume. Their mount
// namespace has the volume's device mounted, but not at the staging path.
func listVolumeUsers(staged *mount) ([]int, error) {
	folders, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		return nil, err
	}
	var users []int
	usesVolume := map[string]bool{} // by mount namespace
	for _, folder := range folders {
		namespace, err := os.Readlink(filepath.Join(folder, "ns", "mnt"))
		if err != nil {
			continue // the process has exited since the listing
		}
		if _, known := usesVolume[namespace]; !known {
			text, err := os.ReadFile(filepath.Join(folder, "mountinfo"))
			if err != nil {
				continue
			}
			usesVolume[namespace] = isMountedOnlyOutsideStaging(parseMounts(string(text)), staged)
		}
		if pid, err := strconv.Atoi(filepath.Base(folder)); err == nil && usesVolume[namespace] {
			users = append(users, pid)
		}
	}
	return users, nil
}

func isMountedOnlyOutsideStaging(all []mount, staged *mount) bool {
	mounted := false
	for _, m := range all {
		if m.device == staged.device && m.path == staged.path {
			return false
		}
		mounted = mounted || m.device == staged.device
	}
	return mounted
}

// isStopped reports whether a process has exited or is already stopped. The driver must not resume
// a process that another program stopped.
func isStopped(pid int) bool {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return true
	}
	// The state follows the command name, which can contain any character.
	_, rest, _ := strings.Cut(string(text[max(0, strings.LastIndexByte(string(text), ')')):]), " ")
	return strings.HasPrefix(rest, "T") || strings.HasPrefix(rest, "Z")
}
