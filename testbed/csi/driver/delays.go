// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Class parameters that make the driver as slow as a cloud's block storage. Each is a duration.
const (
	createDelayParameter   = "createDelay"
	attachDelayParameter   = "attachDelay"
	detachDelayParameter   = "detachDelay"
	snapshotDelayParameter = "snapshotDelay"
)

var delayParameters = []string{createDelayParameter, attachDelayParameter, detachDelayParameter, snapshotDelayParameter}

// checkDelays rejects a delay parameter whose value is negative or is not a duration.
func checkDelays(parameters map[string]string) error {
	for _, name := range delayParameters {
		if value, isSet := parameters[name]; isSet {
			if delay, err := time.ParseDuration(value); err != nil || delay < 0 {
				return status.Errorf(codes.InvalidArgument, "%s must be a duration such as 2s, not %q", name, value)
			}
		}
	}
	return nil
}

// delays tracks when each slow operation that is in progress will end.
type delays struct {
	ends sync.Map // parameter name and volume ID -> time.Time
}

// wait blocks for the delay that the named parameter sets. The caller must not hold the driver's
// lock. If the call times out, the operation keeps running as it would in a cloud: the repeated
// call waits only for the remaining time.
func (s *delays) wait(ctx context.Context, name, volumeID string, parameters map[string]string) error {
	delay, _ := time.ParseDuration(parameters[name])
	if delay <= 0 {
		return nil
	}
	key := [2]string{name, volumeID}
	end, _ := s.ends.LoadOrStore(key, time.Now().Add(delay))
	select {
	case <-time.After(time.Until(end.(time.Time))):
		s.ends.Delete(key)
		return nil
	case <-ctx.Done():
		return status.FromContextError(ctx.Err()).Err()
	}
}
