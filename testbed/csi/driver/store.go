// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// volume is the record of a volume. It is stored as JSON next to the volume's image.
type volume struct {
	ID            string            `json:"id"`
	Name          string            `json:"name"`
	CapacityBytes int64             `json:"capacityBytes"`
	FsType        string            `json:"fsType"`
	Parameters    map[string]string `json:"parameters"`
	// SnapshotID is the snapshot that the volume was restored from, or "" if it was created empty.
	SnapshotID string `json:"snapshotID,omitempty"`
	// Place contains the labels of the nodes that can access the volume. It is empty if all nodes can.
	Place map[string]string `json:"place,omitempty"`
	// Node is the node that the volume is attached to, or "" if it is detached.
	Node string `json:"node,omitempty"`
}

// snapshot is the record of a snapshot.
type snapshot struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	VolumeID  string    `json:"volumeID"`
	SizeBytes int64     `json:"sizeBytes"`
	FsType    string    `json:"fsType"`
	Created   time.Time `json:"created"`
	// Delay is the time from Created until the snapshot is ready to use.
	Delay time.Duration `json:"delay,omitempty"`
	// Parameters are those of the source volume.
	Parameters map[string]string `json:"parameters,omitempty"`
	// Place contains the label of the only node that can restore the snapshot. It is empty if all can.
	Place map[string]string `json:"place,omitempty"`
}

func (v *volume) id() string   { return v.ID }
func (s *snapshot) id() string { return s.ID }

type record interface{ id() string }

// store is a directory of images and their JSON records. The driver has no other state. A volume or
// snapshot exists if its record exists, so the record is written last and removed last.
type store struct {
	dir    string
	prefix string
}

func openStore(stateDir, name, prefix string) (*store, error) {
	dir, err := filepath.Abs(filepath.Join(stateDir, name))
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	// The kernel reports images by their real path.
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	return &store{dir: dir, prefix: prefix}, nil
}

var validID = regexp.MustCompile(`^[a-z]+-[0-9a-f]{17}$`)

// idOf derives the ID from the name, so that a repeated create call finds the result of the first
// call, even after a crash. The ID has the format of an EBS ID.
func (s *store) idOf(name string) string {
	sum := sha256.Sum256([]byte(name))
	return s.prefix + "-" + hex.EncodeToString(sum[:])[:17]
}

func (s *store) imagePath(id string) string  { return filepath.Join(s.dir, id+".img") }
func (s *store) recordPath(id string) string { return filepath.Join(s.dir, id+".json") }

// find reads a record, or returns fs.ErrNotExist. A malformed ID also returns fs.ErrNotExist and is
// never used in a path.
func (s *store) find(id string, into record) error {
	if !validID.MatchString(id) {
		return fs.ErrNotExist
	}
	text, err := os.ReadFile(s.recordPath(id))
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// save writes the record atomically.
func (s *store) save(r record) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	tempPath := s.recordPath(r.id()) + ".tmp"
	if err := writeSynced(tempPath, append(text, '\n')); err != nil {
		return err
	}
	if err := os.Rename(tempPath, s.recordPath(r.id())); err != nil {
		return err
	}
	return syncFile(s.dir)
}

// remove deletes the image and then the record. After a crash between the two steps, the record can
// still be found, so the deletion can be repeated.
func (s *store) remove(id string) error {
	for _, path := range []string{s.imagePath(id), s.recordPath(id)} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return syncFile(s.dir)
}

// listIDs returns the IDs of all records, sorted.
func (s *store) listIDs() ([]string, error) {
	records, err := filepath.Glob(s.recordPath("*"))
	for i, path := range records {
		records[i] = strings.TrimSuffix(filepath.Base(path), ".json")
	}
	return records, err
}

func writeSynced(path string, text []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.Write(text); err != nil {
		return err
	}
	return f.Sync()
}
