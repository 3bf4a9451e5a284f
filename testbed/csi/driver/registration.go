// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

package main

import (
	"context"
	"log/slog"

	"google.golang.org/grpc"
	registerapi "k8s.io/kubelet/pkg/apis/pluginregistration/v1"
)

// registration implements the kubelet's plugin registration service.
type registration struct {
	registerapi.UnimplementedRegistrationServer
	name   string
	socket string
}

func registerWithKubelet(s *grpc.Server, name, socket string) {
	registerapi.RegisterRegistrationServer(s, &registration{name: name, socket: socket})
}

// GetInfo returns the driver's name and endpoint. The kubelet calls it when it finds the
// registration socket.
func (r *registration) GetInfo(context.Context, *registerapi.InfoRequest) (*registerapi.PluginInfo, error) {
	return &registerapi.PluginInfo{
		Type:              registerapi.CSIPlugin,
		Name:              r.name,
		Endpoint:          r.socket,
		SupportedVersions: []string{"1.0.0"},
	}, nil
}

// NotifyRegistrationStatus logs the result of the registration. The kubelet retries a failed
// registration by itself.
func (r *registration) NotifyRegistrationStatus(_ context.Context, result *registerapi.RegistrationStatus) (*registerapi.RegistrationStatusResponse, error) {
	if result.GetPluginRegistered() {
		slog.Info("registered with kubelet", "driver", r.name)
	} else {
		slog.Error("kubelet refused the driver", "driver", r.name, "error", result.GetError())
	}
	return &registerapi.RegistrationStatusResponse{}, nil
}
