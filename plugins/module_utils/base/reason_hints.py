# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated from ``tools/reasons/subjects`` by ``make reference``. Do not edit."""

from __future__ import annotations

# fmt: off
HINT_BY_CODE = {
    "no_leader": (
        "Do not restart any member. If a majority of the members is running, they will elect a leader. If"
        " members crash, follow the advice for their pods. If a majority cannot be started, run the "
        "``recover`` playbook, which reports what data is left."
    ),
    "quorum_stale": (
        "Check that the followers are running and can reach the leader over the network."
    ),
    "split_brain": (
        "Do not restart any member, and stop all writes. Run the ``recover`` playbook. It stops the "
        "member that has formed a separate raft cluster, and keeps that member's volume."
    ),
    "founded_apart": (
        "The members started as separate clusters because they could not reach each other. Fix the cause:"
        " a wrong ``pc_cluster_domain`` or a NetworkPolicy. Then start over: run the ``destroy`` playbook"
        " with ``pc_destroy_claims=true``, which deletes the PVCs, and then the ``deploy`` playbook."
    ),
    "leader_deposed": (
        "Wait: the former leader was frozen or cut off, and becomes a follower once it reaches the other "
        "members. If that does not happen, check the network between its pod and theirs."
    ),
    "leaders_differ": (
        "Members can briefly disagree about the leader after an election. If this persists, the member is"
        " cut off from the others, so check its network."
    ),
    "leaders_apart": (
        "Run the ``gather`` playbook soon, which moves all raft leaders to one member. Until then, topics"
        " that members store can fail to deliver messages, and a backup can omit those messages."
    ),
    "raft_stopped": (
        "Save the member's log. Unless its liveness probe restarts the member, restart it once the other "
        "members can keep a majority without it."
    ),
    "two_of_one_id": (
        "Two members have the same raft ID. Stop the one whose pod started last, before both of them "
        "vote. Then check which volumes their PVCs are bound to."
    ),
    "wrong_id": (
        "Stop the member before it votes with another member's raft ID. Then check which volume its PVC "
        "is bound to."
    ),
    "lagging": (
        "Wait for the member to catch up. If its lag grows, check its disk and network."
    ),
    "lag_unknown": (
        "Check again shortly. The member's lag cannot be measured until the member has applied a raft log"
        " entry and reports its log position."
    ),
    "term_behind": (
        "Wait: the member's raft term catches up when the member hears from the leader. If the term stays"
        " behind, check whether the member is cut off from the others, or did not finish joining the "
        "cluster."
    ),
    "not_caught_up": (
        "Wait for the member to catch up. If its lag does not shrink, check its disk and network."
    ),
    "snapshot_unfinished": (
        "If the member does not catch up, run the ``replace_member`` playbook with "
        "``pc_ordinal=ORDINAL``, to give it a copy of a healthy member's volume."
    ),
    "member_empty": (
        "Before you restart any member, check whether this member's PVC was recreated or is bound to a "
        "different volume. The member has no raft data: either it is still joining, or its volume is "
        "empty."
    ),
    "not_voter": (
        "Wait for the member to catch up. If it still does not become a raft voter, its join was "
        "interrupted. In that case, run the playbook that was adding or replacing the member again."
    ),
    "voter_missing": (
        "Wait for the member to join. If its volume was lost, give it a new one with the "
        "``robustmq.placement_center.replace_member`` playbook."
    ),
    "voter_unexpected": (
        "A member was removed from the StatefulSet but not from raft, so raft still counts it towards a "
        "majority. Run ``robustmq.placement_center.scale`` with ``pc_replicas`` set to the number of "
        "members that you want."
    ),
    "membership_differs": (
        "A member is a voter in only some raft groups, because its join or removal was interrupted. To "
        "finish that change, run the ``replace_member`` playbook for that member, with "
        "``pc_ordinal=ORDINAL``."
    ),
    "membership_changing": (
        "Wait: a raft membership change normally ends within moments. The change needs a majority of the "
        "old voters and a majority of the new voters. If it does not end, get the voters that are down "
        "running again."
    ),
    "group_missing": (
        "Check whether the member runs a different server version than the others, or whether its join "
        "was interrupted."
    ),
    "join_blocked": (
        "Set ``pc_gather=true`` to move all raft leaders to one member first. This is not needed if the "
        "member is replaced with a copy of a healthy member's volume."
    ),
    "member_leads": (
        "Check that you chose the right member: this one is a raft leader, so it has not lost its data. "
        "To remove or replace it anyway, set ``pc_gather=true``, which first moves leadership to another "
        "member."
    ),
    "too_few_voters": (
        "Bring the missing raft voters back into the cluster first."
    ),
    "pod_missing": (
        "Check the StatefulSet's events. During an ordered start, a pod is created only after the "
        "previous pod is Ready."
    ),
    "pod_cannot_be_created": (
        "Fix what prevents the pod from being created. This is often a ResourceQuota or an admission "
        "policy."
    ),
    "pod_unschedulable": (
        "Free up node capacity, add a node, or relax the constraint that the scheduler reports. If the "
        "member's volume is in a zone, add the node in that zone, or let a node autoscaler add it. Use "
        "the ``robustmq.placement_center.replace_member`` playbook only if the volume was a local disk of"
        " a node that is gone."
    ),
    "pod_image": (
        "Correct the image name or the image pull secret."
    ),
    "pod_config": (
        "Check the pod's events. Often a ConfigMap or Secret that the pod needs is missing."
    ),
    "pod_crashing": (
        "Before you change anything, read the crashed container's log to find out why it exits. If the "
        "container was OOMKilled, raise the memory limit in ``pc_resources``. If the configuration is "
        "wrong, correct ``pc_config`` or ``pc_env``. Apply the change with "
        "``robustmq.placement_center.upgrade`` or ``robustmq.placement_center.deploy``. Both playbooks "
        "update the members that are down first, and work without a quorum. If only this member crashes "
        "and its data is damaged, give it a new volume with the "
        "``robustmq.placement_center.replace_member`` playbook."
    ),
    "pod_terminating": (
        "Wait for the pod to be deleted. If it stays in Terminating, check its node."
    ),
    "pod_not_ready": (
        "To find out why the pod is not Ready, see the other problems that are reported for this member."
    ),
    "not_started": (
        "To find out why the container is not running, see the problem that is reported for the member's "
        "pod."
    ),
    "undersized": (
        "Raise the memory limit in ``pc_resources`` or ``pc_broker_resources``, or the volume size in "
        "``pc_storage_size`` or ``pc_broker_storage_size``. Timer queues are set in ``pc_config``. The "
        "warning has the line to add."
    ),
    "restarted": (
        "Read the previous container's log to find out why it exited."
    ),
    "duty_failed": (
        "Correct the cause that the warning or the pod's log names. Most duties then resume by "
        "themselves. If the warning stays, restart the members with "
        "``robustmq.placement_center.restart``. For the broker, set ``pc_broker_action`` to restart and "
        "run ``robustmq.placement_center.broker``, which disconnects all MQTT clients."
    ),
    "foreign_pod": (
        "An extra pod usually means that the StatefulSet is still scaling down. Wait for that pod to be "
        "deleted."
    ),
    "starting": (
        "Wait for the member to start. Its log shows what it is doing."
    ),
    "port_closed": (
        "Wait if the member is still starting. If its port stays closed, read its log. If the pod is "
        "Ready, check that the NetworkPolicy admits the API server."
    ),
    "no_answer": (
        "If the pod is Ready, check its node's network, and that the NetworkPolicy admits the API server."
        " Kubernetes restarts a hung member only if it has a liveness probe. If there is no such probe, "
        "save the member's log, and run the ``restart`` playbook with ``pc_ordinal=ORDINAL``."
    ),
    "proxy_blocked": (
        "To let the API server's pod proxy reach the members, run the "
        "``robustmq.placement_center.deploy`` playbook with the cluster's usual variables. It updates the"
        " API server's addresses in the NetworkPolicy. If that does not help, also set "
        "``pc_api_server_cidrs`` to the API server's source addresses or NetworkPolicy peers. Never use "
        "the range of all pods. Meanwhile, playbooks can use port-forward, which no NetworkPolicy "
        "affects. For that, this account needs the RBAC verbs get and create on pods/portforward."
    ),
    "policy_stale": (
        "Run the ``robustmq.placement_center.deploy`` playbook with the cluster's usual variables. It "
        "renews the API server's addresses in the NetworkPolicy and restarts no member. If the addresses "
        "change regularly, as on EKS, grant your account the RBAC verbs get and create on "
        "pods/portforward. The playbooks can then reach the members by port-forward, which no "
        "NetworkPolicy affects."
    ),
    "connection_cut": (
        "Read the member's log. If you use a service mesh, check whether it enforces strict mTLS, which "
        "also causes closed connections."
    ),
    "garbled": (
        "Check that the server profile (``pc_profile``) matches the RobustMQ version in the image, and "
        "that no other program listens on the member's port."
    ),
    "raft_not_ready": (
        "To find out why the member is not ready, see the other raft problems in this result."
    ),
    "cluster_disconnected": (
        "Check that the DNS names of the headless Service resolve, and that the NetworkPolicy lets the "
        "members reach each other."
    ),
    "storage_error": (
        "If the member's volume is full, expand its PVC. Otherwise check the disk on its node."
    ),
    "process_unresponsive": (
        "Save the member's log. The liveness probe will restart its container."
    ),
    "critical_threads_dead": (
        "Save the member's log. The liveness probe will restart its container."
    ),
    "not_stable": (
        "The playbook waits until the cluster has stayed healthy for some time, and starts the wait again"
        " after every failed health check. If that keeps happening, look for a member that keeps "
        "switching between healthy and unhealthy."
    ),
    "check_failed": (
        "A custom check from ``pc_checks`` failed. See that check's own message for what to do."
    ),
    "content_missing": (
        "Nothing shows yet which members are wrong, so keep every volume as it is. Check whether the "
        "records that differ should exist. The steps are in docs/docsite/rst/status.rst."
    ),
    "content_surplus": (
        "Nothing shows yet which members are wrong, so keep every volume as it is. Check whether the "
        "records that differ should exist. The steps are in docs/docsite/rst/status.rst."
    ),
    "content_stale": (
        "Nothing shows yet which members are wrong, so keep every volume as it is. Check whether the "
        "records that differ should exist. The steps are in docs/docsite/rst/status.rst."
    ),
    "filled_by_snapshot": (
        "Run the ``replace_member`` playbook with ``pc_ordinal=ORDINAL``, to give that member a copy of a"
        " healthy member's volume. On RobustMQ 0.4, MQTT messages that are stored only on the affected "
        "member are lost, however you repair that member. The playbook lists what would be lost and asks "
        "for confirmation first."
    ),
    "content_unknown": (
        "If you turned off the comparison of the members' records with ``pc_content``, unset that "
        "variable. Otherwise run the playbook again. If a member still cannot list its records, read that"
        " member's log."
    ),
    "set_missing": (
        "Check ``pc_name`` and ``pc_namespace``. If both are correct, run the ``deploy`` playbook to "
        "create the StatefulSet."
    ),
    "no_members": (
        "Run the ``deploy`` playbook to scale the StatefulSet back to its previous number of members."
    ),
    "set_not_observed": (
        "Wait for the StatefulSet controller. If this persists, check that kube-controller-manager is "
        "running."
    ),
    "revisions_differ": (
        "If the rolling update is still running, wait for it. Otherwise finish it with the "
        "``robustmq.placement_center.upgrade`` playbook, or undo it with the "
        "``robustmq.placement_center.rollback`` playbook."
    ),
    "named_missing": (
        "Recreate the missing ConfigMap or Secret. The ``deploy`` playbook recreates the members' "
        "ConfigMap. It also recreates the members' copy of the administrator's Secret, but only if the "
        "values in the original Secret have not changed."
    ),
    "service_name_taken": (
        "Rename or delete the existing Service that has the name of a member's Service. To deploy without"
        " a Service for each member instead, set ``pc_member_services`` to false."
    ),
    "service_missing": (
        "Run the ``deploy`` playbook to recreate the Service."
    ),
    "not_in_service": (
        "A pod is briefly missing from the Service's endpoints after it starts. If this persists, compare"
        " the Service's selector with the pod's labels."
    ),
    "ip_family_unsupported": (
        "Use an IPv4 cluster, or a dual-stack cluster whose first address family is IPv4."
    ),
    "policies_unenforced": (
        "Turn on the enforcement of NetworkPolicies, and make sure that no other policy admits all pods "
        "to the members or the broker."
    ),
    "policy_untested": (
        "Run the ``deploy`` playbook, which tests the NetworkPolicy."
    ),
    "node_not_ready": (
        "Check the node. A member on a node that is not Ready may be down even if its pod still shows as "
        "Running. If the member's volume is in a zone, make sure that the zone has another node, so that "
        "the member can keep its volume."
    ),
    "node_pressure": (
        "Free up the resource that the node is short of: disk space, memory or process IDs."
    ),
    "nowhere_to_go": (
        "Wait until the node maintenance has ended, make a node schedulable with ``kubectl uncordon "
        "NODE``, or add a node. If the member's volume is in a zone, the node must be in that zone."
    ),
    "node_missing": (
        "Set ``pc_node`` to the names of existing Kubernetes nodes."
    ),
    "node_open": (
        "Cordon the node first, or set ``pc_cordon=true`` to have the playbook cordon it."
    ),
    "node_without_member": (
        "No action is needed, because no member runs on these nodes."
    ),
    "node_alive": (
        "Repair the node, or power it off and wait a minute for Kubernetes to notice. To move members off"
        " a node that still works, use the ``robustmq.placement_center.drain`` playbook."
    ),
    "not_its_node": (
        "Set ``pc_node_off`` to the node that the ``status`` playbook shows for the member or the broker."
        " If that node was deleted, unset ``pc_node_off``."
    ),
    "voters_together": (
        "Add a node, and move one of these members to it. If the new node can attach the member's volume,"
        " run the ``robustmq.placement_center.restart`` playbook with ``pc_ordinal`` set to the member's "
        "ordinal. A local disk cannot leave its node, and a zonal volume cannot leave its zone. Only in "
        "those cases, give the member a new volume: use the ``robustmq.placement_center.replace_member`` "
        "playbook, with ``pc_discard`` set to the member's pod name."
    ),
    "spread_possible": (
        "To keep the members on separate nodes, run the ``deploy`` playbook with "
        "``pc_spread=DoNotSchedule``. This restarts the members one at a time."
    ),
    "budget_missing": (
        "Run the ``deploy`` playbook to create the PodDisruptionBudget."
    ),
    "budget_exhausted": (
        "Make sure that exactly one PodDisruptionBudget selects the members, and that it allows one "
        "member to be evicted at a time."
    ),
    "budget_closed": (
        "Wait for the running operation to end; it blocks evictions until then. If the operation was "
        "killed, run it again or run the ``deploy`` playbook. Either one allows evictions again, but only"
        " once the cluster is healthy."
    ),
    "claim_missing": (
        "If the PVC was deleted while its pod is still running, take a backup before that pod stops."
    ),
    "claim_pending": (
        "Fix the error that the provisioner reports in the PVC's events; the ``pc_pvc_check`` module "
        "shows it too. The provisioner retries automatically."
    ),
    "claim_lost": (
        "Do not restart any member: the other members still have the data. Bring the lost volume back, or"
        " run the ``replace_member`` playbook with ``pc_ordinal=ORDINAL`` to give this member a new "
        "volume. If the member is still running, also set ``pc_discard`` to the name of its pod."
    ),
    "claim_terminating": (
        "If the deletion was a mistake, leave the member's pod in place, and run the ``recover`` playbook"
        " (\"A PVC was deleted by mistake\" in the disaster runbook). If a playbook is waiting for the "
        "deletion, find the pod or finalizer that blocks it."
    ),
    "claim_shared": (
        "Immediately delete the pod that mounts the member's PVC but is not a member."
    ),
    "volume_empty": (
        "Run the ``recover`` playbook. It gives the member its earlier volume if that still exists, and "
        "otherwise the other members' data. If a replacement or a scaling operation is unfinished, repeat"
        " that playbook instead."
    ),
    "claim_unknown": (
        "Run the ``deploy`` playbook. It checks the data on this member's volume against the other "
        "members. It then either records the volume as verified, or reports what is wrong."
    ),
    "volume_full": (
        "Expand the PVCs before the members can no longer write: run the ``expand`` playbook with a "
        "larger ``pc_storage_size``."
    ),
    "free_space_unknown": (
        "Grant your account the RBAC verb get on nodes/proxy (see ``docs/permissions/admin.yml``), or "
        "skip the free space check with ``pc_min_free_percent=0``."
    ),
    "space_unread": (
        "Monitor the volumes' free space with your own metrics, or grant the permissions in "
        "``docs/permissions/admin.yml``."
    ),
    "space_unmeasurable": (
        "Monitor the volume another way. If it is a directory on the node, monitor the node's free disk "
        "space."
    ),
    "claim_resizing": (
        "Wait for the PVC's expansion to finish. If it does not, the ``pc_pvc_check`` module shows the "
        "CSI driver's error."
    ),
    "resize_pending": (
        "Wait for the volume to expand. If the PVC has the condition ``FileSystemResizePending``, its "
        "file system may grow only after the pod is restarted."
    ),
    "resize_failed": (
        "Correct the cause that the CSI driver names, and repeat the expansion. If the size is the cause,"
        " set ``pc_storage_size`` to less, but to more than the PVC's capacity. To give the member a new "
        "volume of the earlier size instead, run ``robustmq.placement_center.replace_member`` with "
        "``pc_ordinal`` set to the member's ordinal and ``pc_discard`` set to its pod's name."
    ),
    "resize_offline": (
        "Run the ``expand`` playbook with ``pc_expand_restart=true``, which restarts the member so that "
        "its file system can grow."
    ),
    "not_expandable": (
        "If the CSI driver can expand volumes, set ``allowVolumeExpansion: true`` on the StorageClass."
    ),
    "claim_shrink": (
        "Set ``pc_storage_size`` to more than the current size. After a failed expansion you can request "
        "less than before, but it must be more than the PVC's capacity."
    ),
    "recreate_pending": (
        "Run the ``expand`` playbook again with the same ``pc_storage_size``. It recreates the "
        "StatefulSet from the saved definition."
    ),
    "nothing_to_recover": (
        "Run the ``status`` playbook and follow its advice. If you are sure that volumes are damaged, "
        "list their members' ordinals in ``pc_lost``."
    ),
    "no_survivor": (
        "Run the ``restore`` playbook with ``pc_backup_id=latest`` to rebuild the cluster from its newest"
        " backup. If the namespace was deleted, follow \"Only the backups are left\" in the disaster "
        "runbook instead, which first puts the Secrets back."
    ),
    "quorum_lives": (
        "The cluster still has a quorum, so replace only the lost volumes. Run the ``replace_member`` "
        "playbook with ``pc_ordinal=ORDINAL``, and then once for each other member that lost its volume. "
        "To rebuild the whole cluster from one member's volume anyway, scale the StatefulSet to zero and "
        "run the ``robustmq.placement_center.recover`` playbook again."
    ),
    "survivor_foreign": (
        "Add the member's ordinal to ``pc_lost`` so that its volume is not used, or restore a backup "
        "instead."
    ),
    "two_histories": (
        "Set ``pc_survivor`` to the ordinal of the member whose data the cluster should continue from."
    ),
    "survivor_lacks": (
        "Run the ``restore`` playbook with ``pc_backup_id=latest`` to use the newest backup. "
        "Alternatively, accept that data is missing and rebuild the cluster from a surviving member's "
        "volume: set ``pc_survivor`` to that member's ordinal."
    ),
    "volumes_left": (
        "To reuse the earlier cluster's volumes, run ``robustmq.placement_center.recover`` with the "
        "deployment's variables and the image that wrote the data. To start with empty volumes instead, "
        "run ``robustmq.placement_center.destroy`` with ``pc_destroy_claims`` set to true, and then "
        "deploy again. That option marks the old volumes as no longer wanted, so they do not block the "
        "deployment."
    ),
    "bad_input": (
        "Correct the value that the message names, and run the playbook again."
    ),
    "variable_unknown": (
        "Correct the variable's name. If the variable is your own, add its name to the list "
        "``pc_own_variables``."
    ),
    "variable_overruled": (
        "A role variable overrides a playbook variable. Remove the role variable from your extra "
        "variables and facts, and set the playbook variable instead. The error names both."
    ),
    "variable_unread": (
        "Pass the variable as an extra variable, for example with ``-e @FILE``. If Ansible ignores your "
        "directory of group or host variables, you can instead move that directory next to the inventory."
    ),
    "line_end": (
        "Convert the variables file to Unix line endings with ``dos2unix FILE`` or ``sed -i 's/\\r$//' "
        "FILE``."
    ),
    "name_invalid": (
        "Use lower-case letters, digits and dashes, and start and end with a letter or digit."
    ),
    "replicas_even": (
        "Set ``pc_replicas`` to an odd number, such as 1, 3, 5 or 7."
    ),
    "image_unpinned": (
        "Specify the image with a version tag or a complete digest."
    ),
    "size_invalid": (
        "Write the size with a unit, for example ``20Gi`` or ``512Mi``."
    ),
    "probes_invalid": (
        "Set ``pc_probes`` to one of the presets ``tcp``, ``basic``, ``tuned``, ``update``, ``quick`` and"
        " ``raft``, or to a dictionary with the keys preset, readiness, liveness and startup."
    ),
    "class_parameter": (
        "Correct or remove the parameter that the message names."
    ),
    "ordinal_unknown": (
        "Set ``pc_ordinal`` to the ordinal of an existing member. The ordinal is the number at the end of"
        " the pod's name."
    ),
    "not_confirmed": (
        "Set the confirmation variable that the error names. ``pc_confirm`` takes the cluster's name. "
        "``pc_discard`` takes the name of the member's pod. ``pc_discard_messages`` takes the pods whose "
        "MQTT messages may be lost. ``pc_confirm_backup`` takes the ID of the selected backup."
    ),
    "missing_library": (
        "Install the dependency that the message names on the host that runs the task. Or set "
        "``ansible_python_interpreter`` to a Python interpreter that has the package."
    ),
    "internal": (
        "Run the playbook again with ``-vvv``, and report the bug with that output."
    ),
    "config_unknown_key": (
        "Use the key that the message suggests. If the key belongs to a different server version, check "
        "``pc_profile``."
    ),
    "config_other_version": (
        "Remove the key from ``pc_config``, use the key that replaces it in this server release, or "
        "choose an image that supports the key."
    ),
    "config_invalid": (
        "Correct the value as the message describes. Do not quote numbers and booleans, but do quote a "
        "string that looks like one."
    ),
    "config_owned": (
        "Remove the setting, because the collection manages it. Its value is derived from the cluster's "
        "name, number of members and server profile."
    ),
    "raft_groups_changed": (
        "Remove the key from ``pc_config``, so that the cluster keeps its number of raft groups. A "
        "different number needs a new cluster."
    ),
    "log_level_invalid": (
        "Set ``pc_log_level`` to one of the levels that the message lists, or leave it empty."
    ),
    "brokers_several": (
        "Only one broker may run, so stop all the others, for example by scaling their StatefulSet to one"
        " replica. Then unregister the stopped brokers: run the ``broker`` playbook with "
        "``pc_broker_action=remove``. It lists the topics that each broker stores, and asks you which "
        "brokers to unregister."
    ),
    "share_groups_at_risk": (
        "Run the ``broker`` playbook while all members are healthy. The playbook assigns the shared "
        "subscriptions to the broker, which needs no restart."
    ),
    "acl_ineffective": (
        "Give devices that must not see each other's messages separate clusters. No access rule isolates "
        "them, because any client that can log in can bypass every rule. Delete the rules with the "
        "broker's HTTP API."
    ),
    "broker_outdated": (
        "Run the ``broker`` playbook to update the broker. The playbook's plan shows whether the broker "
        "will restart. A restart disconnects all MQTT clients."
    ),
    "tls_secret_invalid": (
        "Put a PEM certificate and its unencrypted key into the keys tls.crt and tls.key of a Secret. Set"
        " ``pc_broker_tls_secret`` to the Secret's name. The broker loads the certificate the next time "
        "you run ``robustmq.placement_center.broker``."
    ),
    "certificate_outdated": (
        "Make sure that the broker's TLS Secret has a renewed certificate. The agent loads it within "
        "minutes, and the ``broker`` playbook at once. Either restarts the broker, which disconnects all "
        "MQTT clients."
    ),
    "plaintext_exposed": (
        "Set ``pc_broker_expose`` to {listeners: {mqtt: {internal: true}, mqtts: {}}}, and run the "
        "``broker`` playbook. If your load balancer terminates TLS, you can ignore this warning."
    ),
    "service_not_restored": (
        "Put the Service's listeners, annotations and source ranges into ``pc_broker_expose``. Then set "
        "``pc_broker_service_type``, and run the ``broker`` playbook."
    ),
    "mqtt_published": (
        "Run the ``broker`` playbook with ``pc_broker_action=replace_password``, which also works with a "
        "broker that you deployed yourself. Clients that use the publicly known password then need other "
        "credentials."
    ),
    "admin_secret_missing": (
        "Create the Secret with the keys username, password and jwt_secret. Or unset ``pc_admin_secret``,"
        " so that the collection generates the administrator credentials."
    ),
    "admin_secret_incomplete": (
        "Add the missing keys to the administrator's Secret. It needs username, password and jwt_secret."
    ),
    "admin_secret_invalid": (
        "Change the value in the administrator's Secret to printable UTF-8 text of 1 to 4096 bytes."
    ),
    "secret_line_end": (
        "Write the value again without the trailing newline: ``kubectl patch secret NAME -n NAMESPACE -p "
        "'{\"stringData\":{\"KEY\":\"VALUE\"}}'``. If you base64-encode values yourself, use ``printf %s`` "
        "instead of ``echo``."
    ),
    "admin_published": (
        "Replace the publicly known value in the administrator's Secret with a random one, for example "
        "from ``openssl rand -base64 48``."
    ),
    "jwt_secret_weak": (
        "Set jwt_secret in the administrator's Secret to a random value, for example from ``openssl rand "
        "-base64 48``."
    ),
    "admin_copy_differs": (
        "Delete the altered copy of the administrator's Secret with ``kubectl delete secret NAME -n "
        "NAMESPACE``, then run the playbook again."
    ),
    "admin_unknown": (
        "Unset ``pc_admin_secret``, or set it to the original Secret with the administrator credentials, "
        "not to the immutable copy that this collection creates. If the error says that the server has no"
        " administrator account, check that ``pc_profile`` matches your RobustMQ version."
    ),
    "admin_secret_in_config": (
        "Move the credentials to a Secret, and set ``pc_admin_secret`` to that Secret's name."
    ),
    "unreachable": (
        "Check the kubeconfig and the address of the API server."
    ),
    "api_failing": (
        "Fix the cause that the API server reports, such as a webhook whose Service is down or a full "
        "etcd. Then run the playbook again."
    ),
    "unauthorized": (
        "Log in to Kubernetes again or fetch a new kubeconfig. Then run the playbook again; it resumes "
        "where it stopped."
    ),
    "login_ends": (
        "Renew the token or client certificate before it expires. Credentials that a kubeconfig provides "
        "through ``exec`` or ``tokenFile`` are renewed automatically."
    ),
    "forbidden": (
        "Grant your Kubernetes account the permission that the message names. The files in "
        "docs/permissions have the Roles: observer.yml for playbooks that only read, then backup.yml, "
        "operator.yml and admin.yml."
    ),
    "invalid_object": (
        "Correct the field or value that the message names."
    ),
    "field_conflict": (
        "If another tool (field manager) owns the field, keep that tool's value, or set ``pc_force`` to "
        "true to overwrite it. If an unrelated object has a name that the schedule needs for one of its "
        "own objects, delete or rename that object."
    ),
    "unknown_fact": (
        "Run the playbook again. The cluster does not count as healthy until this information can be "
        "read."
    ),
    "operation_running": (
        "Wait until the other operation has ended. To stop a rolling update before it restarts the next "
        "member, use ``robustmq.placement_center.pause``. If the other process was killed, its Lease "
        "expires within 15 seconds."
    ),
    "lease_lost": (
        "Wait until any other operation on this cluster has ended. Then run the playbook again; it "
        "resumes where it stopped."
    ),
    "abandoned": (
        "Run the playbook again; it resumes from the cluster's current state."
    ),
    "timeout": (
        "Check the object that the message names. To keep waiting, run the playbook again."
    ),
    "step_timeout": (
        "Run the ``status`` playbook, and fix what the operation was waiting for. Then repeat the "
        "operation; it resumes where it stopped. If the step is only slow, increase ``pc_step_timeout``."
    ),
    "no_progress": (
        "Find out what reverts this operation's changes, such as a GitOps tool or an autoscaler. Then run"
        " the playbook again."
    ),
    "changed_meanwhile": (
        "Run the playbook again, so that it starts from the cluster's current state."
    ),
    "foreign_change": (
        "Find out which user or tool changed the StatefulSet, and stop further changes. Then revert the "
        "change, or run the playbook again with the settings that you want. To undo an unfinished update,"
        " use ``robustmq.placement_center.rollback``."
    ),
    "scaled_back": (
        "Stop whatever scales the StatefulSet, such as an autoscaler or a GitOps tool. Then run the "
        "playbook again."
    ),
    "format_newer": (
        "Use the release of this collection that started the operation, or a newer release. Do not edit "
        "the saved state that the message names."
    ),
    "note_damaged": (
        "Put the annotation's original value back. Or remove the annotation and check the cluster with "
        "the ``status`` playbook."
    ),
    "namespace_terminating": (
        "If the namespace contained a cluster that you want back, run the ``recover`` playbook. Otherwise"
        " wait until the namespace is deleted, or set ``pc_namespace`` to another namespace. If the "
        "cluster was deployed with ``pc_guard_claims``, waiting does not help: a finalizer on the PVCs "
        "keeps the namespace in Terminating until you run ``recover``."
    ),
    "domain_differs": (
        "Set ``pc_cluster_domain`` to the domain that the message names. If that domain is "
        "``cluster.local``, you can unset the variable."
    ),
    "kubernetes_too_old": (
        "Upgrade Kubernetes to 1.30 or later, or deploy without deletion protection: "
        "``pc_protect=false``. Instead of CronJobs, use AWX or cron."
    ),
    "driver_missing": (
        "Install the CSI driver, or set another ``pc_storage_provisioner``. If that provisioner is not a "
        "CSI driver, also set ``pc_storage_require_driver`` to false. To use an existing StorageClass "
        "instead, name it in ``pc_storage_class`` and set ``pc_storage_class_managed`` to false."
    ),
    "class_differs": (
        "Choose another name with ``pc_storage_class``. Or set ``pc_storage_class_managed=false`` to use "
        "the existing StorageClass as it is."
    ),
    "class_missing": (
        "Set ``pc_storage_class`` to an existing StorageClass, or set ``pc_storage_class_managed`` to "
        "true so that a deployment creates the missing one. If the cluster's PVCs already use the "
        "StorageClass, recreate it with its original settings."
    ),
    "config_missing": (
        "Run the config role, which creates the members' ConfigMap, before the statefulset role. Set "
        "``statefulset_image`` in the play's variables, where both roles can read it."
    ),
    "quota_exceeded": (
        "Raise the ResourceQuota, or request fewer resources."
    ),
    "node_too_small": (
        "Lower the requests in ``pc_resources``, or add a larger node."
    ),
    "image_unnamed": (
        "Set ``pc_image`` to the image that wrote the PVCs' data. If an image update is unfinished, set "
        "it to the image that all members should run. To start again without the data, first run "
        "``robustmq.placement_center.destroy`` with ``pc_destroy_claims`` set to true."
    ),
    "members_orphaned": (
        "Deploy with the image and settings that the running pods have, so that the new StatefulSet "
        "adopts the pods. Make your changes in a later run. Alternatively, remove the pods with "
        "``robustmq.placement_center.destroy``, which keeps the PVCs, and deploy again."
    ),
    "claim_taken": (
        "To keep the data, set ``pc_storage_size`` and ``pc_storage_class`` to the values that the "
        "message recommends. If you no longer need the data, delete the PVC."
    ),
    "replicas_changed": (
        "Set ``pc_replicas`` to the cluster's number of members. If the StatefulSet was scaled by hand, "
        "scale it back to that number. To add or remove members, use ``robustmq.placement_center.scale``."
    ),
    "claim_template_changed": (
        "Set ``pc_storage_size`` and ``pc_storage_class`` to the current values. To enlarge the volumes, "
        "run the ``expand`` playbook. Volumes cannot shrink."
    ),
    "set_foreign": (
        "To let this collection manage the existing StatefulSet, run the ``deploy`` playbook with "
        "``pc_adopt=true``. That restarts no pod. The other playbooks also work on a StatefulSet that has"
        " not been adopted."
    ),
    "set_controlled": (
        "Make your change in the resource that owns the StatefulSet. To manage the StatefulSet with this "
        "collection instead, stop that resource's controller and remove the StatefulSet's ownerReference."
    ),
    "set_immutable": (
        "Keep the current value, or deploy a new cluster under another name. To take over a StatefulSet "
        "that another tool created and keep its pod template, set ``pc_adopt`` to true."
    ),
    "agent_outdated": (
        "Run the ``deploy`` playbook with the variables that the cluster has now. It restarts the members"
        " one at a time, if all are Ready and updates are not paused. Check mode shows the plan."
    ),
    "layout_outdated": (
        "Run the ``deploy`` playbook with the variables that the cluster has now, which converts the "
        "cluster. On RobustMQ 0.4, that restarts the members one at a time. Check mode shows the plan."
    ),
    "template_changed": (
        "If the StatefulSet is scaled down, scale it back up first. Then run the ``deploy`` playbook with"
        " all of the cluster's variables, which restarts the members one at a time."
    ),
    "bootstrap_unfinished": (
        "Run the ``deploy`` playbook again to start the remaining members."
    ),
    "profile_differs": (
        "Unset ``pc_profile``, so that the profile (the RobustMQ release series) is detected from the "
        "StatefulSet. If the StatefulSet's annotation placement-center.robustmq.io/profile is wrong, "
        "remove the annotation."
    ),
    "profile_unknown": (
        "Use the release of this collection that wrote the StatefulSet's annotation "
        "placement-center.robustmq.io/profile, or remove the annotation."
    ),
    "would_break_quorum": (
        "Make the other members healthy first, so that a majority remains while this member is down."
    ),
    "log_window": (
        "Reduce the write rate, for example by stopping the publishers, and run the playbook again. On "
        "RobustMQ 0.4, two features help a restarted member catch up at a higher write rate. Member "
        "Services give each member a fixed address. The log hold keeps the raft log while a member is "
        "down. See docs/docsite/rst/architecture.rst."
    ),
    "version_unknown": (
        "Use an image tag that contains a version. If you know that the versions are compatible, set "
        "``pc_allow_unknown_version=true``."
    ),
    "version_skew": (
        "Upgrade to each intermediate minor release first."
    ),
    "downgrade": (
        "To undo an upgrade, run ``robustmq.placement_center.rollback``. To downgrade anyway, set "
        "``pc_allow_downgrade=true``."
    ),
    "offline_upgrade_needed": (
        "Run the ``upgrade`` playbook with ``pc_image=IMAGE`` and ``pc_canary=false``. That run shows the"
        " outage, and changes nothing until you confirm."
    ),
    "upgrade_unfinished": (
        "Unless that run is still going, run the ``upgrade`` playbook with the same backup variables, "
        "which finishes it. To undo the upgrade instead, run ``robustmq.placement_center.rollback``."
    ),
    "storage_format_moved": (
        "Keep the current version, or deploy a new cluster and move the clients there."
    ),
    "backup_too_old": (
        "Run the ``backup`` playbook first, then run this playbook again."
    ),
    "proof_too_old": (
        "Run the ``drill`` playbook first to test a restore, then run this playbook again."
    ),
    "image_unavailable": (
        "Check the image name, the registry and the image pull secret."
    ),
    "image_not_brought": (
        "Increase ``pc_image_timeout``, or fix the node, ResourceQuota or admission policy that the "
        "message names. To skip pre-pulling the image, so that each member pulls it when it restarts, set"
        " ``pc_bring_image=false``."
    ),
    "paused": (
        "Run the ``pause`` playbook with ``pc_paused=false``. Then run the interrupted playbook again."
    ),
    "write_gap": (
        "Read the members' logs to find out why writes were blocked for so long, or increase "
        "``pc_max_write_gap_ms``. Then run the playbook again; it continues with the next member."
    ),
    "clients_stalled": (
        "Check the broker's pod and its log, then run the operation again. To continue although MQTT "
        "messages do not flow, set ``pc_write_probe`` to false. A rollback does not need a working "
        "broker."
    ),
    "clients_not_measured": (
        "To send MQTT test messages, the run needs a running broker, the Python package paho-mqtt, and "
        "the Role in ``docs/permissions/operator.yml`` in the broker's namespace. To use other MQTT "
        "credentials, set ``pc_mqtt_secret``."
    ),
    "write_lost": (
        "Stop all writes, keep every volume, and do not restart any member. Run the ``status`` playbook, "
        "and look for two leaders or a member that has lost data. Save the members' logs with the "
        "``evidence`` playbook."
    ),
    "write_unverified": (
        "Run the ``status`` playbook, and fix the problems that keep the cluster from accepting writes."
    ),
    "not_resized": (
        "Free up capacity on the member's node and run the playbook again. Or set ``pc_in_place=false`` "
        "to restart the members on any node that has capacity."
    ),
    "revision_missing": (
        "Set ``pc_revision`` to a revision that the ``history`` playbook lists."
    ),
    "nothing_unfinished": (
        "No action is needed. To roll back an upgrade that has finished, unset ``pc_unfinished_only``."
    ),
    "replacement_unfinished": (
        "Run the ``replace_member`` playbook again with ``pc_ordinal=ORDINAL``, the member that was being"
        " replaced. It resumes the replacement."
    ),
    "nothing_to_replace": (
        "To replace the member's volume although it still has its data, set ``pc_discard`` to the name of"
        " the member's pod, which confirms that the volume may be discarded. A member that still runs "
        "needs this confirmation even if its PVC is Lost or terminating."
    ),
    "leave_refused": (
        "Read the raft leader's error in the message and in its log. Then run the playbook again to retry"
        " removing the member."
    ),
    "pause_impossible": (
        "Fix the cause that the message names and run the playbook again."
    ),
    "begun_anew": (
        "Read the member's log to find out why it does not join the raft groups. Then run the playbook "
        "again; it waits for the member to join."
    ),
    "scale_unfinished": (
        "Run the ``scale`` playbook again with ``pc_replicas`` set to the number of members that you "
        "want; it finishes or reverses the change. If the cluster has permanently lost its leader, "
        "restore a backup."
    ),
    "replicas_too_few": (
        "Keep three members: set ``pc_replicas=3``."
    ),
    "peers_unknown": (
        "Run the ``deploy`` playbook first, so that the members get a configuration that lists them by "
        "pod name."
    ),
    "volume_left": (
        "A leftover PVC has the name that the new member needs. If scaling has already started, first "
        "scale back to the previous value of ``pc_replicas``. To keep the PVC's data, make sure that its "
        "PersistentVolume has the reclaim policy Retain. Then delete the PVC and scale up again."
    ),
    "asleep": (
        "Run the ``wake`` playbook. If a member does not wake, use the "
        "``robustmq.placement_center.recover`` playbook with that member's ordinal in ``pc_lost``."
    ),
    "broker_moved": (
        "To work on the moved cluster, select its kubeconfig context. If the move was interrupted, repeat"
        " its command. To cancel the move, make sure that no broker runs in the other Kubernetes cluster,"
        " and run the ``wake`` playbook with the cluster's name in ``pc_confirm``."
    ),
    "volume_changed": (
        "Run the ``recover`` playbook, because the member's volume is not the one that it had when the "
        "cluster was hibernated."
    ),
    "woke_behind": (
        "Run the ``restore`` playbook with ``pc_backup_id`` set to the backup that was taken before the "
        "cluster hibernated."
    ),
    "member_fenced": (
        "To let the member start again, run the ``fence`` playbook with ``pc_fence=false`` and "
        "``pc_ordinal=ORDINAL``. To discard its volume instead, use the "
        "``robustmq.placement_center.replace_member`` playbook."
    ),
    "writes_would_stop": (
        "To continue and accept that all writes stop during each leader election, set ``pc_confirm`` to "
        "the cluster's name. If a member is down because it lost its volume, you can avoid that outage: "
        "the ``robustmq.placement_center.replace_member`` playbook gives that member a copy of a healthy "
        "member's volume, and does not stop writes."
    ),
    "not_gathered": (
        "Run the playbook again. Raft elections are random, so another attempt may succeed."
    ),
    "messages_at_risk": (
        "If the MQTT messages are still being replicated to another member, wait and run the playbook "
        "again. Otherwise this operation will lose messages of the listed topics. In that case, first "
        "consume the messages that you need. Then accept the loss by setting ``pc_discard_messages`` to "
        "the pods that the error names."
    ),
    "single_copy_topics": (
        "Run the ``backup`` playbook regularly. Configuring more replicas per topic does not replace "
        "backups. Replicas do not protect MQTT retained messages, last-will messages or QoS 2 delivery "
        "state. A failover between replicas can also lose acknowledged messages."
    ),
    "log_held": (
        "Bring the absent or lagging member back soon. The other members are keeping the raft log entries"
        " that this member needs to catch up, but only until the log reaches a size limit. If all members"
        " are healthy and the log keeps growing, run the ``restart`` playbook."
    ),
    "log_not_held": (
        "Run the ``deploy`` playbook with ``pc_log_hold=true``, so that the cluster keeps the raft log "
        "entries that an absent member needs to catch up. This change restarts the members one at a time."
        " The requirements and the cost are in docs/docsite/rst/architecture.rst."
    ),
    "topic_unusable": (
        "Wait two minutes, in which the broker's pod repairs such a topic. If that fails, delete the "
        "topic as docs/docsite/rst/broker.rst describes."
    ),
    "sync_stalled": (
        "Check the free space and the speed of that pod's volume, and read the pod's log. Until the "
        "volume is synced again, a power loss can take more acknowledged writes than usual."
    ),
    "messages_on_members": (
        "To keep new topics off the members, use RobustMQ 0.4.10 or 0.4.11 with the managed broker, and "
        "set ``pc_messages_on_broker`` to true. The steps are in docs/docsite/rst/broker.rst."
    ),
    "broker_writes_failed": (
        "Writes fail while a member that stores topics is down, or while a volume is full. If the count "
        "still rises, check the members and the free space on the broker's volume. The count returns to 0"
        " when the broker restarts."
    ),
    "offsets_differ": (
        "No repair is needed. Within minutes, the broker saves the consumer offset (read position) of "
        "each connected MQTT subscriber again. Subscribers that are not connected may receive duplicate "
        "messages after a broker restarts."
    ),
    "restart_stalls_clients": (
        "Run the ``deploy`` playbook with ``pc_member_services=true``, to give each member a Service with"
        " a fixed address. This restarts the members one at a time. Brokers need no change."
    ),
    "restarts_unprotected": (
        "Run the ``deploy`` playbook with ``pc_probes=raft``. It restarts the members one at a time, and "
        "then the managed broker."
    ),
    "restart_unsafe": (
        "First set meta_runtime.heartbeat_timeout_ms to 1000000000000 in ``pc_config``. A timeout this "
        "long turns off failover, so a restarting member keeps the MQTT messages that it stores. Next, "
        "run the ``deploy`` playbook, which also makes the members register DNS names instead of pod IP "
        "addresses. Then run the ``restart`` playbook. Finally, restart the brokers."
    ),
    "live_copy_refused": (
        "Set ``pc_backup_source`` to ``snapshot`` (copies a volume snapshot) or ``cold`` (stops a member "
        "for the copy). A copy of a running member's files can be unreadable or miss writes. To accept "
        "that risk and copy the live files anyway, set ``pc_grade_c`` to true."
    ),
    "voter_not_fit": (
        "Unset ``pc_ordinal`` so that a suitable member is chosen for you, or wait until the requested "
        "member has caught up."
    ),
    "no_voter_fit": (
        "Make the members healthy, or wait until one of them has caught up. Then run the playbook again."
    ),
    "not_safe_to_stop": (
        "Repair the unhealthy member first; ``status`` says how. Or set ``pc_backup_source=snapshot`` to "
        "copy from a volume snapshot, which stops no member."
    ),
    "no_snapshot_class": (
        "If the CSI driver supports snapshots, install the snapshot controller and a VolumeSnapshotClass."
        " To back up without snapshots, set ``pc_backup_repository`` to a restic repository, and leave "
        "``pc_backup_method`` and ``pc_backup_source`` unset. That backup stops a member for the copy."
    ),
    "write_refused": (
        "Make the members healthy and check that their volumes have free space. Then run the playbook "
        "again."
    ),
    "clock_off": (
        "Correct the clock of the host that runs the module."
    ),
    "fence_not_reached": (
        "Wait for the member to catch up. If it does not, check its disk and network."
    ),
    "bracket_broken": (
        "Read the members' logs to find out why the raft groups hold elections so often, then run the "
        "playbook again."
    ),
    "snapshot_failed": (
        "Fix the error that the CSI driver reports, then run the playbook again. It removes what the "
        "failed run left behind. If the error was transient and the snapshot is only slow, increase "
        "``pc_step_timeout``."
    ),
    "snapshot_gone": (
        "Find out what deletes the snapshots. Then take a new backup, or restore a different one. A "
        "backup stays listed even after its snapshot is gone. To remove that backup, put its ID in "
        "``pc_delete_kept``."
    ),
    "source_empty": (
        "Check that the member's data directory is on its PVC. An empty copy is never accepted as a "
        "backup."
    ),
    "source_small": (
        "Check why the member has much less data than at the last verified backup. If that is expected, "
        "set ``pc_allow_small`` to true to back up the data anyway."
    ),
    "listing_incomplete": (
        "Run the playbook again. If the list of files is cut off again, increase the kubelet's "
        "containerLogMaxSize."
    ),
    "copy_does_not_open": (
        "Keep your older backups. Copy the member's volume again while no client writes, or while the "
        "member is stopped (for a backup, set ``pc_backup_source`` to cold). If the server cannot open "
        "that copy either, the member's volume is damaged."
    ),
    "copy_short": (
        "Run the playbook again to make a new copy. If that copy is also missing raft entries, do not "
        "rely on volume snapshots from this storage system."
    ),
    "not_opened": (
        "Verifying the copy needs a temporary server pod. Make sure that the cluster has capacity for one"
        " more member pod, or fix the cause that the message names."
    ),
    "copies_inconsistent": (
        "Make every member healthy. If the raft leaders are on different members, run the ``gather`` "
        "playbook. Then take a new backup."
    ),
    "messages_not_covered": (
        "To back up all MQTT messages, take a new backup while all members and the broker are healthy, so"
        " that it contains every volume. MQTT messages on a broker's own volume are backed up only if "
        "this collection manages that broker, and its StatefulSet and PVC exist."
    ),
    "mover_stuck": (
        "Fix what keeps the Job's pod from running. This is often its image, a Secret, a ResourceQuota or"
        " a lack of node capacity."
    ),
    "mover_killed": (
        "Find out whether the data mover pods (restic or rclone) were evicted, ran out of memory or were "
        "deleted by hand. To give them more memory, set ``pc_mover_resources``. Then run the playbook "
        "again."
    ),
    "mover_failed": (
        "Fix the error that the message reports, then run the playbook again."
    ),
    "repository_missing": (
        "Set ``pc_backup_repository`` to the repository that the backup was written to, such as "
        "``s3:https://host/bucket`` or ``pvc:CLAIM/folder``."
    ),
    "repository_password": (
        "Put the repository's current password into the key RESTIC_PASSWORD of the backup Secret "
        "(``pc_backup_secret``). To change the password, add the key RESTIC_NEW_PASSWORD, and run "
        "``robustmq.placement_center.backup`` with ``pc_rotate_password`` set to true."
    ),
    "repository_locked": (
        "Wait until the other program has released the repository's lock, then run the playbook again. A "
        "backup removes a lock that was not renewed for 30 minutes."
    ),
    "repository_forbidden": (
        "Correct the storage credentials in the backup Secret, or their permissions. Also check that the "
        "nodes' clocks are correct."
    ),
    "repository_untrusted": (
        "Set ``pc_backup_ca`` to the certificate of the CA that signed the storage's certificate."
    ),
    "repository_unreachable": (
        "Correct the address in ``pc_backup_repository``, or allow the data mover pods (restic or rclone)"
        " to connect to that address. Then run the playbook again."
    ),
    "repository_unsupported": (
        "Set ``pc_backup_repository`` to a repository that starts with s3:, rest:, azure:, gs:, b2:, "
        "swift: or pvc:. For any other repository, set ``pc_restic_image`` to your own image that can "
        "reach it."
    ),
    "repository_full": (
        "Free up space in the backup repository or enlarge its storage, then run the playbook again."
    ),
    "backup_incomplete": (
        "Check that the user ID of the members' pods can read every file on the volume, because restic "
        "runs as that user. The data that restic stored in this run is not a usable backup."
    ),
    "data_damaged": (
        "Set ``pc_backup_id`` to another backup, which may be intact. If the cluster still works, run the"
        " ``backup`` playbook, which stores the lost data again. Find out what damages the storage."
    ),
    "backup_unfinished": (
        "Run the ``backup`` playbook again to take a new backup."
    ),
    "members_differed": (
        "Use this backup only if no usable backup has the data that you need. Once the members agree "
        "again, take a new backup."
    ),
    "backup_unverified": (
        "Run the ``backup`` playbook with ``pc_backup_verify=true``, so that the new copy is read back "
        "and verified."
    ),
    "manifest_damaged": (
        "Do not restore from this backup manifest. A backup normally has two copies of its manifest: one "
        "in a ConfigMap and one with the backup's data. If the second copy exists, delete the backup's "
        "ConfigMap and run the playbook again to use that copy. Otherwise use a different backup."
    ),
    "manifest_unknown_schema": (
        "Use the version of this collection that wrote the backup, or a newer version. To use an older "
        "backup instead, set ``pc_backup_id`` to its ID."
    ),
    "manifest_too_large": (
        "Check for unusually large ConfigMaps of the members, and for many files or long file names on "
        "their volumes. The backup manifest contains those ConfigMaps and file names."
    ),
    "signature_unknown": (
        "Set ``pc_backup_signing_key_file`` to your saved copy of the backup signing key. If that key is "
        "lost, or a comment has signed the backup, a restore can use the backup unverified: set "
        "``pc_accept_unsigned`` to true."
    ),
    "signature_bad": (
        "Set ``pc_backup_signing_key_file`` to the key that was in use when the backup was taken. If you "
        "already did, the manifest was forged or altered: do not restore this backup."
    ),
    "signing_key_invalid": (
        "Restore the Secret from your copy of the backup signing key, or set "
        "``pc_backup_signing_key_file``. To replace the key, move the old key to another entry of the "
        "Secret, where it still verifies older backups. Then store a new key in the entry 'key'. If there"
        " are no backups yet, you can instead delete the Secret; the next backup creates a new key."
    ),
    "signing_key_legacy": (
        "Take a new backup, so that you have one that is signed with a strong key. Older backups may be "
        "signed with a key that an attacker could guess, such as a short key, or a comment or title line "
        "that was read as a key. Remove those lines from the signing key's file or Secret when you no "
        "longer need the older backups."
    ),
    "signing_key_new": (
        "Add your saved copy of the old key to the Secret NAME-backup-key, as an additional entry with "
        "any name. Without the old key, the existing backups cannot be verified."
    ),
    "repository_unused": (
        "To store backups in the repository, give your backups and schedules ``pc_backup_repository``, "
        "and unset ``pc_backup_method``. If you want only VolumeSnapshots, unset "
        "``pc_backup_repository``."
    ),
    "earlier_backups_kept": (
        "Check whether the cluster is missing data. If so, restore a backup from before the cluster was "
        "recreated or restored. The retention rules do not delete those earlier backups. When you no "
        "longer need them, list their IDs in ``pc_delete_kept`` to delete them."
    ),
    "retention_failed": (
        "Fix the error that the message reports. The next backup tries again to remove the old backups. "
        "If the repository is append-only, set ``pc_keep_last`` to 0, and unset ``pc_keep_daily`` and "
        "``pc_keep_weekly``."
    ),
    "backup_missing": (
        "Set ``pc_backup_id`` to a backup that the message lists. If the backup is stored elsewhere, set "
        "``pc_backup_repository``. If its signing key is missing, set ``pc_backup_signing_key_file``."
    ),
    "secret_missing": (
        "Create the Secret that contains the backup repository's password. If its namespace is missing, "
        "create the namespace first. Or set ``pc_backup_secret`` to an existing Secret."
    ),
    "secrets_omitted": (
        "Remove the cause that the message names, and repeat the backup or the restore's plan. Only a "
        "restic backup contains the administrator credentials."
    ),
    "other_names": (
        "Set ``pc_namespace`` and ``pc_name`` to the namespace and name of the cluster that was backed "
        "up."
    ),
    "other_cluster": (
        "To restore into a different Kubernetes cluster on purpose, set ``pc_restore_clone`` to true. The"
        " restored members keep the original members' addresses, so do this only if the original members "
        "no longer run at those addresses."
    ),
    "other_profile": (
        "Unset ``pc_profile``. If the existing StatefulSet has a different profile than the backup, "
        "delete it with the ``robustmq.placement_center.destroy`` playbook; the restore then recreates "
        "it."
    ),
    "replicas_differ": (
        "Choose a backup with as many members as the StatefulSet has. Or delete the StatefulSet with the "
        "``robustmq.placement_center.destroy`` playbook; the restore then recreates it as it was at the "
        "time of the backup."
    ),
    "driver_differs": (
        "Restore a backup that was taken with the ``restic`` method, or recreate the StorageClass with "
        "the CSI driver that took the snapshot."
    ),
    "object_foreign": (
        "Do not restore this backup, because its manifest was tampered with. Use a different backup."
    ),
    "pod_privileged": (
        "If the restored pods should have the privileges that the message lists, create the StatefulSet "
        "yourself, with those privileges and 0 replicas. Then run the playbook again. A restore accepts "
        "privileges that the existing StatefulSet already has."
    ),
    "folder_shared": (
        "Check that the unused PersistentVolume has the reclaim policy Retain. Then delete that "
        "PersistentVolume object, which keeps the folder."
    ),
    "snapshots_on_nodes": (
        "Back up to a restic repository outside these nodes: run ``robustmq.placement_center.backup`` "
        "with ``-e pc_backup_method=restic -e pc_backup_repository=s3:https://HOST/BUCKET``. The page "
        "docs/docsite/rst/backup.rst shows the Secret that it needs."
    ),
    "volume_foreign": (
        "Find out why this cluster refers to a volume or snapshot that is not its own. Search for the "
        "volume's or snapshot's name in the members' PVCs, the ConfigMap NAME-restore (the restore's "
        "saved progress) and the backup manifest. In the object that contains the name, "
        "metadata.managedFields shows which client wrote it."
    ),
    "restore_unfinished": (
        "Run the ``restore`` playbook again with ``pc_backup_id=BACKUP_ID``, the backup of the unfinished"
        " run. To undo that run instead, set ``pc_restore_rollback`` to true."
    ),
    "rollback_unfinished": (
        "Run the ``restore`` playbook again with ``pc_restore_rollback=true`` to finish rolling back."
    ),
    "restore_opened": (
        "The volumes from before the restore still exist. To list them, run the ``backup`` playbook with "
        "``pc_list_kept=true``. To switch back to those volumes, run "
        "``robustmq.placement_center.recover`` with their names in ``pc_volumes``. Everything written "
        "since the restore is then lost."
    ),
    "nothing_to_roll_back": (
        "No action is needed, because no restore is in progress."
    ),
    "journal_damaged": (
        "Put the original content back into the ConfigMap NAME-restore, where the restore saves its "
        "progress. If you cannot, you must bind the PVCs to their volumes by hand."
    ),
    "journal_foreign": (
        "A restore saves its progress in the ConfigMap NAME-restore, but that ConfigMap's content cannot "
        "be trusted. Check who can write ConfigMaps in this namespace. If no restore of this cluster is "
        "in progress, delete that ConfigMap."
    ),
    "journal_unproven": (
        "Set ``pc_backup_signing_key_file`` to the key with which the restore was started. That key "
        "verifies the restore's saved progress. If an earlier version of the collection started the "
        "restore, the saved progress is unsigned. In that case, set ``pc_accept_unsigned`` to true to "
        "continue without verification. Then read the plan, and confirm only if every volume in it is "
        "correct."
    ),
    "identity_unknown": (
        "Report this as a bug, and include the file that the message names. No member was stopped."
    ),
    "claim_mounted": (
        "Delete the pod that names the PVC, even if that pod has finished."
    ),
    "volume_attached": (
        "Wait for the volume to be detached. If it stays attached, check the CSI driver and the node."
    ),
    "volume_gone": (
        "Roll back by running the ``restore`` playbook with ``pc_restore_rollback=true``. Then start a "
        "new restore."
    ),
    "claim_unexpected": (
        "Find out what created the PVC. Then delete the PVC and run the playbook again. Its volume is "
        "kept if the reclaim policy is ``Retain``."
    ),
    "index_behind": (
        "Roll back by running the ``restore`` playbook with ``pc_restore_rollback=true``. Then try a "
        "different backup."
    ),
    "content_lost": (
        "Roll back by running the ``restore`` playbook with ``pc_restore_rollback=true``. Then try a "
        "different backup."
    ),
    "canary_missing": (
        "Wait for the member to catch up. If the member still does not receive the test record that was "
        "written to the restored cluster, roll back: run the ``restore`` playbook with "
        "``pc_restore_rollback=true``. Then try a different backup."
    ),
    "clients_not_kept_away": (
        "Before the next restore, make sure that clients cannot reach the members while it runs. Either "
        "stop the clients yourself, or fix the cause that this warning names."
    ),
    "paper_not_kept": (
        "No action is needed. The restore read the backup manifest from the copy that is stored with the "
        "backup's data, and later restores can do the same."
    ),
    "drill_failed": (
        "Rely on a different backup until you know why this restore test failed. Take a new backup and "
        "test that one."
    ),
    "drill_impossible": (
        "Configure the members to address each other by DNS name. A restore test works only with a backup"
        " that was taken with that configuration. Until then, test a backup by restoring it in another "
        "Kubernetes cluster that has no network route to the production members."
    ),
    "namespace_in_use": (
        "If the restore test's temporary namespace contains unrelated workloads, move them out, because "
        "the test deletes that namespace. To keep the namespace instead, remove the restore test's labels"
        " from it. If another cluster's restore test is using the namespace, wait for that test to end. "
        "If an unrelated object has a name that the test needs, set ``pc_drill_namespace`` to another "
        "namespace. Then run the playbook again."
    ),
    "no_claim_template": (
        "A volumeClaimTemplate cannot be added to an existing StatefulSet. Save the members' data, then "
        "deploy a new cluster with PVCs."
    ),
    "claim_unused": (
        "Save the members' data before any pod is deleted. Then mount the volume at the server's data "
        "directory."
    ),
    "claim_foreign": (
        "The PVC may contain another StatefulSet's data. Check its labels and ownerReferences before a "
        "member starts on it."
    ),
    "claim_size": (
        "Run the ``expand`` playbook with ``pc_storage_size=SIZE``, the size in the volumeClaimTemplate. "
        "The StorageClass must allow volume expansion."
    ),
    "claim_larger": (
        "Run the ``expand`` playbook with ``pc_storage_size`` set to the size of the largest PVC. It also"
        " updates the volumeClaimTemplate."
    ),
    "claim_class": (
        "When the other members are healthy, give the member a new PVC: run "
        "``robustmq.placement_center.replace_member`` with ``pc_ordinal`` set to the member's ordinal and"
        " ``pc_discard`` set to the name of its pod. The new PVC gets the settings of the "
        "volumeClaimTemplate, and deploying again cannot change that template."
    ),
    "claim_mode": (
        "When the other members are healthy, give the member a new PVC: run "
        "``robustmq.placement_center.replace_member`` with ``pc_ordinal`` set to the member's ordinal and"
        " ``pc_discard`` set to the name of its pod. The new PVC gets the settings of the "
        "volumeClaimTemplate, and deploying again cannot change that template."
    ),
    "orphan": (
        "Delete the PVC when you no longer need its data."
    ),
    "reclaim_delete": (
        "To keep the data if the PVC is deleted, run ``kubectl patch pv VOLUME -p "
        "'{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'``."
    ),
    "retention_delete": (
        "Set whenDeleted and whenScaled to ``Retain`` in the StatefulSet's "
        "persistentVolumeClaimRetentionPolicy."
    ),
    "crd_missing": (
        "Install the Prometheus Operator. If Prometheus runs without the Operator, set "
        "``pc_monitoring_dest`` to a directory for plain configuration files."
    ),
    "metrics_not_sent": (
        "Check that the Pushgateway runs and accepts connections from where the playbook runs, or correct"
        " ``pc_metrics_dest``."
    ),
    "last_run_failed": (
        "Fix the cause that the failed run's output names, and repeat that run. For a scheduled run, the "
        "output is in the Job's log. This warning disappears after the next successful run."
    ),
    "schedule_stopped": (
        "Check the CronJob's Events and that kube-controller-manager runs. "
        "``robustmq.placement_center.schedule`` shows the next run times."
    ),
    "schedule_failed": (
        "Fix the cause that the message names; the Job's log has the details. If the image, a ConfigMap, "
        "a variable or a permission is wrong, run the ``robustmq.placement_center.schedule`` playbook "
        "again, with the correct variables."
    ),
    "schedule_outdated": (
        "Run the ``robustmq.placement_center.schedule`` playbook again with your ``pc_schedules`` and "
        "your other variables. Running Jobs are not interrupted."
    ),
    "receipt_missing": (
        "Set ``pc_receipts`` to one of the receipts (operation records) that the message lists, or pass "
        "the receipt's file in ``pc_receipt_files``."
    ),
    "receipt_unreadable": (
        "Set ``pc_receipt_files`` to the JSON files of receipts (operation records) that this collection "
        "wrote."
    ),
    "receipt_not_stored": (
        "Fix the cause that the message quotes, such as a full quota for ConfigMaps. The receipt's file "
        "is not affected."
    ),
    "receipt_not_written": (
        "Set ``pc_receipt_dest`` to a directory that your user can write to, or free up disk space."
    ),
    "event_not_written": (
        "Fix the cause that the message quotes. Or do without Events, and read the playbook's output and "
        "the receipt (operation record) instead."
    ),
}
CODES_WITHOUT_PLAYBOOK = {
    "quorum_stale",
    "leader_deposed",
    "leaders_differ",
    "raft_stopped",
    "two_of_one_id",
    "wrong_id",
    "lagging",
    "lag_unknown",
    "term_behind",
    "not_caught_up",
    "member_empty",
    "membership_changing",
    "group_missing",
    "too_few_voters",
    "pod_missing",
    "pod_cannot_be_created",
    "pod_image",
    "pod_config",
    "pod_terminating",
    "pod_not_ready",
    "not_started",
    "restarted",
    "foreign_pod",
    "starting",
    "port_closed",
    "connection_cut",
    "raft_not_ready",
    "cluster_disconnected",
    "storage_error",
    "process_unresponsive",
    "critical_threads_dead",
    "content_missing",
    "content_surplus",
    "content_stale",
    "set_not_observed",
    "not_in_service",
    "ip_family_unsupported",
    "policies_unenforced",
    "node_not_ready",
    "node_pressure",
    "nowhere_to_go",
    "node_without_member",
    "budget_exhausted",
    "claim_missing",
    "claim_shared",
    "space_unread",
    "space_unmeasurable",
    "resize_pending",
    "not_expandable",
    "variable_unread",
    "line_end",
    "name_invalid",
    "image_unpinned",
    "size_invalid",
    "class_parameter",
    "config_invalid",
    "config_owned",
    "acl_ineffective",
    "admin_secret_incomplete",
    "admin_secret_invalid",
    "admin_published",
    "jwt_secret_weak",
    "unreachable",
    "invalid_object",
    "format_newer",
    "quota_exceeded",
    "set_controlled",
    "profile_unknown",
    "would_break_quorum",
    "version_skew",
    "storage_format_moved",
    "image_unavailable",
    "topic_unusable",
    "sync_stalled",
    "broker_writes_failed",
    "offsets_differ",
    "clock_off",
    "fence_not_reached",
    "source_empty",
    "not_opened",
    "messages_not_covered",
    "mover_stuck",
    "repository_forbidden",
    "backup_incomplete",
    "members_differed",
    "manifest_too_large",
    "signing_key_legacy",
    "signing_key_new",
    "secrets_omitted",
    "object_foreign",
    "folder_shared",
    "volume_foreign",
    "nothing_to_roll_back",
    "journal_damaged",
    "journal_foreign",
    "identity_unknown",
    "claim_mounted",
    "volume_attached",
    "clients_not_kept_away",
    "paper_not_kept",
    "drill_failed",
    "drill_impossible",
    "no_claim_template",
    "claim_unused",
    "claim_foreign",
    "orphan",
    "reclaim_delete",
    "retention_delete",
    "last_run_failed",
    "receipt_not_stored",
}
