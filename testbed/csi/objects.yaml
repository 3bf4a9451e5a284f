# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The CSIDriver object of one driver. @NAME@ is replaced with the driver's name.
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: "@NAME@"
spec:
  attachRequired: false  # true with several nodes
  podInfoOnMount: false
  fsGroupPolicy: File
  storageCapacity: false
  volumeLifecycleModes: [Persistent]
