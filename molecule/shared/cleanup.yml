---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Delete the namespace, the retained volumes and snapshots, and the local files
  hosts: localhost
  gather_facts: false
  tasks:
    - name: List the volumes
      kubernetes.core.k8s_info: {kind: PersistentVolume}
      register: volumes

    - name: Set the namespace's volumes to be deleted with their PVCs
      kubernetes.core.k8s:
        kind: PersistentVolume
        name: "{{ item.metadata.name }}"
        definition: {spec: {persistentVolumeReclaimPolicy: Delete}}
      loop: "{{ volumes.resources | selectattr('spec.claimRef.namespace', 'equalto', scenario_namespace) }}"
      loop_control: {label: "{{ item.metadata.name }}"}

    - name: List the snapshots
      kubernetes.core.k8s_info: {api_version: snapshot.storage.k8s.io/v1, kind: VolumeSnapshotContent}
      register: snapshots

    - name: Set the namespace's snapshot contents to be deleted
      kubernetes.core.k8s:
        api_version: snapshot.storage.k8s.io/v1
        kind: VolumeSnapshotContent
        name: "{{ item.metadata.name }}"
        definition: {spec: {deletionPolicy: Delete}}
      loop: "{{ snapshots.resources | selectattr('spec.volumeSnapshotRef.namespace', 'equalto', scenario_namespace) }}"
      loop_control: {label: "{{ item.metadata.name }}"}

    - name: Remove the namespace
      kubernetes.core.k8s: {kind: Namespace, name: "{{ scenario_namespace }}", state: absent, wait: true, wait_timeout: 120}

    - name: Remove receipts and archives
      ansible.builtin.file: {path: "{{ scenario_state }}", state: absent}
