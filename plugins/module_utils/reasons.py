# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One table of reason codes: what to do next about each, and every property by which a decision asks. Pure.

``make reference`` writes the next steps into the page of all codes; ``"CODE"`` finds where one is decided.
"""

from __future__ import annotations

import typing as t

DEFAULT_HINT = "the page of reason codes says what to do"


class Rule(t.NamedTuple):
    """What a code means to whoever decides. A property that is not given does not hold."""

    next: str = ""  # what to do, one sentence; empty where only the page and the place itself say it
    sort_rank: int = (
        50  # told first where lower: what may be losing data, then what keeps writes from happening
    )
    # A new pod may mend it. Never where a member's data or identity is in doubt, or its node is.
    fixable_by_new_pod: bool = False
    is_side_effect: bool = False  # said of the whole when one member is away: it speaks against nobody else
    is_stuck: bool = False  # seldom mends by itself: a wait need not last to its end
    blocks_backup: bool = False  # keeps a copy of a caught-up voter from being whole
    is_transient: bool = False  # an election or a join brings it about, and takes it away again
    needs_intervention: bool = False  # only another operation, or somebody's decision, puts it right
    unsafe_for_writes: bool = (
        False  # the member answers well until its next write: nobody else is to rely on it
    )
    volume_intact: bool = False  # explains why a member is silent, without its volume being lost
    fixed_by_expansion: bool = False  # what the growth of the volumes itself goes on with
    control_lost: bool = False  # another may act now: this run neither goes on nor undoes
    manifest_untrusted: bool = False  # of a backup: nothing that its manifest says is believed
    retry_in_new_pod: bool = False  # of a copy: another pod may end otherwise
    never_retry: bool = False  # of a copy: to repeat the same request never helps
    silent_in_operations: tuple[
        str, ...
    ] = ()  # operations that do not say that they wait for it: other lines do


RULES: t.Mapping[str, Rule] = {
    "variable_unknown": Rule("Correct its name; one of your own goes into the list ``pc_own_variables``."),
    "config_owned": Rule("Leave the key away: it is derived from the cluster's name, size and profile."),
    "config_other_version": Rule("Leave the key away, give its new place, or name an image that has it."),
    "raft_groups_changed": Rule(
        "Remove the key from ``pc_config``: the cluster then keeps its number. Another number needs a new"
        " cluster."
    ),
    "log_level_invalid": Rule("Name one of those levels, or leave it empty."),
    "line_end": Rule("Run ``dos2unix FILE`` or ``sed -i 's/\\r$//' FILE`` on the file that it comes from."),
    "forbidden": Rule("Grant it."),
    "secret_line_end": Rule(
        "Write it anew, without: ``kubectl patch secret NAME -n NAMESPACE -p"
        """ '{"stringData":{"KEY":"VALUE"}}'``; what is encoded by hand, by ``printf %s``, not ``echo``."""
    ),
    "admin_secret_missing": Rule(
        "Make it, with the keys username, password and jwt_secret; or leave ``admin_secret``"
        " (``pc_admin_secret``) away, and one is made."
    ),
    "admin_secret_incomplete": Rule("Give it the keys username, password and jwt_secret."),
    "admin_secret_invalid": Rule("Take printable UTF-8 text."),
    "admin_published": Rule("Take another value: ``openssl rand -base64 48`` makes one."),
    "jwt_secret_weak": Rule("Take a random one: ``openssl rand -base64 48`` makes one."),
    "admin_copy_differs": Rule("Delete it and run again: ``kubectl delete secret NAME -n NAMESPACE``."),
    "named_missing": Rule(
        "Put it back. ``deploy`` makes the members' configuration again, and the copy of an administrator's"
        " login from a Secret with the values that it had."
    ),
    "receipt_missing": Rule("Name one of those, or the receipt's file: ``files`` (``pc_receipt_files``)."),
    "receipt_unreadable": Rule("Name the file that the operation left."),
    "unreachable": Rule("Correct the kubeconfig or the address."),
    "api_failing": Rule("Mend what its words name, as a webhook's service or a full etcd; then run again."),
    "unauthorized": Rule("Log in again, or fetch the kubeconfig anew; then run again, which goes on."),
    "login_ends": Rule("Get another before that; one by ``exec`` or ``tokenFile`` is renewed by itself."),
    "set_missing": Rule("Deploy, or correct the name or namespace.", blocks_backup=True),
    "service_missing": Rule("``deploy`` makes it again.", is_stuck=True),
    "set_foreign": Rule(
        "Say ``adopt: true`` (``pc_adopt=true``) to take it over as it runs; nothing is restarted. All but"
        " ``deploy`` works without that."
    ),
    "set_controlled": Rule(
        "Change the owning resource instead. To use this collection, stop that controller and remove the"
        " StatefulSet's ownerReference."
    ),
    "bootstrap_unfinished": Rule("Run ``deploy`` again; it starts the remaining members."),
    "profile_differs": Rule("Leave ``profile`` (``pc_profile``) away, or take a wrong annotation away."),
    "profile_unknown": Rule("Use the release of this collection that wrote it, or take the annotation away."),
    "set_not_observed": Rule(
        "Wait; if it lasts, the controllers are down.", blocks_backup=True, is_transient=True
    ),
    "replacement_unfinished": Rule("Run ``replace_member`` for the member that it names; it goes on."),
    "nothing_unfinished": Rule(
        "Nothing. To go back from an update that has come to its end, leave ``pc_unfinished_only`` away."
    ),
    "nothing_to_replace": Rule("Leave it; to give its volume up, type its pod's name: ``pc_discard``."),
    "messages_at_risk": Rule(
        "If a replica is catching up, wait and run again. Otherwise read the messages that you need, then set"
        " ``pc_discard_messages`` to the pods that the error names."
    ),
    "single_copy_topics": Rule(
        "Run ``backup`` regularly. Have the brokers create new topics with two or more"
        " replicas; existing topics keep their number of replicas."
    ),
    "restart_unsafe": Rule(
        "Set meta_runtime.heartbeat_timeout_ms to 1000000000000 in ``pc_config``. Run ``deploy`` and"
        " ``restart``, then restart the brokers. This turns off the failover of shards; see the page"
        ' "Node addresses".'
    ),
    "ordinal_unknown": Rule("Set ``pc_ordinal`` to one that the message names."),
    "log_window": Rule("Allow the pause, where one is named; else slow the writers, or take a quieter hour."),
    "member_held": Rule(
        "If no replacement runs, run ``replace_member`` for the other member now.", sort_rank=5
    ),
    "pause_exceeded": Rule("Run again with more seconds in ``pc_pause_writes``."),
    "pause_impossible": Rule("Mend what it names and run again; or slow the writers, and allow no pause."),
    "begun_anew": Rule("Find out why it does not join, then run again, which waits for it."),
    "no_progress": Rule("Find out who takes its writes back (GitOps, an autoscaler), then run again."),
    "leave_refused": Rule("See what the leader says; then run again, which asks again."),
    "would_break_quorum": Rule("Bring the other members back first."),
    "nowhere_to_go": Rule("Let whoever works on the nodes end, or open one: ``kubectl uncordon NODE``."),
    "node_missing": Rule("Set ``pc_node`` to names that Kubernetes has."),
    "node_alive": Rule("Mend it, or switch it off and wait a minute; ``drain`` frees one that works."),
    "not_its_node": Rule(
        "Type the one that ``status`` names; where that was deleted, leave ``pc_node_off`` out."
    ),
    "node_open": Rule("Cordon it first, or say ``cordon: true`` (``pc_cordon=true``)."),
    "node_without_member": Rule("Nothing: it is free of members."),
    "foreign_pod": Rule("Usually a scale-in that is still going on."),
    "no_members": Rule("``deploy`` brings them back, with the number that there were."),
    "pod_missing": Rule("In an ordered start it waits for the one before."),
    "pod_cannot_be_created": Rule("Often a quota or an admission policy.", is_stuck=True),
    "pod_unschedulable": Rule(
        "Free room, add a node, or loosen what it names; ``replace_member`` where its volume's node is gone.",
        fixable_by_new_pod=True,
        is_stuck=True,
    ),
    "pod_image": Rule(
        "Correct the name or the pull secret.", fixable_by_new_pod=True, is_stuck=True, volume_intact=True
    ),
    "pod_config": Rule(
        "Often a ConfigMap or Secret that is missing.",
        fixable_by_new_pod=True,
        is_stuck=True,
        volume_intact=True,
    ),
    "pod_crashing": Rule("Read why it exits before anything else.", fixable_by_new_pod=True, is_stuck=True),
    "pod_terminating": Rule("Wait; if it lasts, look at its node."),
    "pod_not_ready": Rule("See the member's own reason beside it.", fixable_by_new_pod=True),
    "not_started": Rule("See the pod's own reason beside it.", fixable_by_new_pod=True),
    "not_stable": Rule(
        "Look for a member that comes and goes.", silent_in_operations=("expand", "replace", "upgrade")
    ),
    "starting": Rule("Wait; its log says what it is doing.", fixable_by_new_pod=True, volume_intact=True),
    "port_closed": Rule("Wait while it starts; read its log if it stays so.", fixable_by_new_pod=True),
    "no_answer": Rule(
        "If Kubernetes says Ready, suspect the network first, and its policy: where the API server has a"
        " tunnel to pods, as in GKE and AKS, ``pc_api_server_cidrs`` names its end. A hung member is"
        " restarted by its liveness probe where the profile has one (``contract``), by nobody elsewhere:"
        " keep its log, and delete its pod once ``restart_safe`` of ``pc_health`` names it.",
        fixable_by_new_pod=True,
    ),
    "connection_cut": Rule("Read its log; a mesh with strict mTLS cuts us off too.", fixable_by_new_pod=True),
    "garbled": Rule("Check the profile; something else may listen there.", fixable_by_new_pod=True),
    "raft_not_ready": Rule("Look at the raft reasons beside it.", fixable_by_new_pod=True),
    "cluster_disconnected": Rule(
        "Check DNS of the headless service and the network policy.", fixable_by_new_pod=True
    ),
    "storage_error": Rule("Grow the claim, or look at the node's disk.", fixable_by_new_pod=True),
    "process_unresponsive": Rule("The liveness probe restarts it; keep the log.", fixable_by_new_pod=True),
    "critical_threads_dead": Rule("The liveness probe restarts it; keep the log.", fixable_by_new_pod=True),
    "no_leader": Rule(
        "An election ends it while a majority lives; else ``recover`` says what is left. Restart nothing.",
        sort_rank=7,
        blocks_backup=True,
        is_transient=True,
    ),
    "member_empty": Rule("It joins now, or its volume is empty: look at its claim before any restart."),
    "two_of_one_id": Rule("Stop the newer one before both vote, and look at their claims.", sort_rank=3),
    "split_brain": Rule(
        "Restart nothing and write nothing. ``recover`` stops who stands alone, and keeps its volume.",
        sort_rank=1,
        blocks_backup=True,
        needs_intervention=True,
    ),
    "founded_apart": Rule(
        "Correct what keeps them apart: ``pc_cluster_domain``, or a network policy. Then found it anew:"
        " ``destroy`` with ``pc_destroy_claims: true``, and ``deploy``.",
        sort_rank=0,
        is_stuck=True,
        blocks_backup=True,
        needs_intervention=True,
    ),
    "leader_deposed": Rule(
        "It is cut off, or was frozen; mend its network. It follows by itself once it hears the others.",
        sort_rank=9,
        blocks_backup=True,
        is_transient=True,
    ),
    "leaders_differ": Rule(
        "Passes after an election; if it lasts, that member is cut off.", fixable_by_new_pod=True
    ),
    "term_behind": Rule(
        "Passes when it hears the leader; else it is cut off or half joined.", fixable_by_new_pod=True
    ),
    "not_voter": Rule("It is catching up, or its join stopped halfway."),
    "lagging": Rule("Wait; if it grows, look at its disk and network.", fixable_by_new_pod=True),
    "not_caught_up": Rule(silent_in_operations=("replace",)),
    "lag_unknown": Rule("It has applied nothing yet, or gave no index.", fixable_by_new_pod=True),
    "membership_differs": Rule(
        "Finish the join or leave that stopped halfway: ``replace_member`` for the member that only some"
        " groups know.",
        blocks_backup=True,
        is_transient=True,
    ),
    "membership_changing": Rule(
        "Passes in moments; if it lasts, a majority of one of them is missing.",
        blocks_backup=True,
        is_transient=True,
    ),
    "voter_missing": Rule(
        "It has not joined yet; if its volume was lost, the playbook ``replace_member`` gives it a new one."
    ),
    "voter_unexpected": Rule("A member left without leaving raft."),
    "join_blocked": Rule(
        "Have the leaders gathered first: ``pc_gather=true``. A replacement by a copy needs none of this.",
        is_side_effect=True,
        needs_intervention=True,
    ),
    "content_missing": Rule(
        "Run ``replace_member``, which gives the member a copy of a healthy member's volume. On 0.4 no repair"
        " keeps message shards that only this member stores; ``replace_member`` names them and asks first.",
        sort_rank=10,
        is_stuck=True,
        unsafe_for_writes=True,
    ),
    "content_surplus": Rule(
        "On 0.1 ``replace_member``; on 0.4 ``backup`` the right member (``pc_ordinal``), and ``restore`` it.",
        sort_rank=11,
        is_stuck=True,
        unsafe_for_writes=True,
    ),
    "content_stale": Rule("As for ``content_missing``.", sort_rank=12, is_stuck=True, unsafe_for_writes=True),
    "filled_by_snapshot": Rule(
        "As for ``content_missing``.", sort_rank=13, is_stuck=True, unsafe_for_writes=True
    ),
    "claim_unknown": Rule(
        "``deploy`` accepts it, or says what is wrong.", sort_rank=14, is_stuck=True, unsafe_for_writes=True
    ),
    "snapshot_unfinished": Rule("As for ``content_missing``, if it stays so.", sort_rank=15, is_stuck=True),
    "leaders_apart": Rule(
        "Nothing, while all serve: writes go on. In a quiet hour, the playbook ``gather``."
    ),
    "member_leads": Rule(
        "What leads has its data. If it is to go all the same, let another lead first: ``pc_gather=true``.",
        needs_intervention=True,
    ),
    "too_few_voters": Rule("Bring the missing voters back first.", needs_intervention=True),
    "group_missing": Rule("Its version differs, or its join stopped halfway."),
    "quorum_stale": Rule(
        "Look at the followers and their network.", sort_rank=8, blocks_backup=True, is_transient=True
    ),
    "raft_stopped": Rule("Keep the log; restart that member once it is safe.", fixable_by_new_pod=True),
    "wrong_id": Rule(
        "Stop it before it votes as another, and look at its claim.", sort_rank=4, blocks_backup=True
    ),
    "unknown_fact": Rule("Run again; what is not known is not healthy.", silent_in_operations=("restore",)),
    "node_not_ready": Rule(
        "Look after the node; a member there may be gone without anybody knowing.", sort_rank=16
    ),
    "node_pressure": Rule("Free what the node is short of."),
    "not_in_service": Rule(
        "Passes in a moment after a start; else compare the service's selector with the pod's labels.",
        fixable_by_new_pod=True,
    ),
    "claim_shared": Rule("Delete that pod at once.", sort_rank=2),
    "claim_missing": Rule(
        "If a claim was deleted under a running pod, take a backup before that pod goes.",
        unsafe_for_writes=True,
    ),
    "claim_pending": Rule(
        "Mend what its provisioner says (``pc_pvc_check`` tells it too); it tries again by itself.",
        unsafe_for_writes=True,
        silent_in_operations=("restore",),
    ),
    "claim_terminating": Rule(
        "Keep the pod, set the volume's reclaim policy to ``Retain`` and take a backup. Where the pod is gone"
        " and the claim's guard keeps it: ``replace_member`` while a majority lives, ``restore`` where none"
        " does; the guard stays until then.",
        silent_in_operations=("restore",),
    ),
    "claim_resizing": Rule("Wait; if it lasts, ``pc_pvc_check`` tells the driver's own words."),
    "claim_lost": Rule(
        "Restart nothing: the other members have the data. Restore the volume, or give the member a new one:"
        " ``replace_member``.",
        sort_rank=6,
        unsafe_for_writes=True,
    ),
    "free_space_unknown": Rule(
        "Grant get on nodes/proxy (see the page of permissions), or switch the gate off with"
        " ``min_free_percent: 0`` (``pc_min_free_percent=0``).",
        unsafe_for_writes=True,
    ),
    "space_unread": Rule("Watch their metrics, or grant ``docs/permissions/node-statistics.yml``."),
    "space_unmeasurable": Rule("Watch it by other means: of a folder, the free space of its node."),
    "volume_full": Rule("Grow the claims before the members stop writing.", unsafe_for_writes=True),
    "check_failed": Rule("What the message says."),
    "budget_missing": Rule("Deploy, which makes one."),
    "budget_exhausted": Rule("Let one budget alone cover them, one member at a time.", is_side_effect=True),
    "budget_closed": Rule("Wait for that operation; if it was killed, run it again, or ``deploy``."),
    "voters_together": Rule(
        "Once there is another place, ``restart`` one (``pc_ordinal``); ``replace_member`` with"
        " ``pc_discard`` where its volume cannot move."
    ),
    "spread_possible": Rule("``deploy`` with ``pc_spread=DoNotSchedule``, which updates them one by one."),
    "policies_unenforced": Rule(
        "Have the network plugin enforce them; nothing, if yours does under another name."
    ),
    "revisions_differ": Rule("Finish the update, or roll it back."),
    "restarted": Rule("Read why it ended."),
    "live_copy_refused": Rule("Take ``snapshot`` or ``cold``, or ``grade_c: true`` (``pc_grade_c=true``)."),
    "voter_not_fit": Rule("Leave ``ordinal`` (``pc_ordinal``) out, or wait until it has caught up."),
    "no_voter_fit": Rule("Bring the members back, or wait until one has caught up; then run again."),
    "not_safe_to_stop": Rule("Bring the others back first, or copy from a snapshot, which stops nobody."),
    "backup_too_old": Rule("Run the playbook ``backup`` first; then this again."),
    "proof_too_old": Rule("Run the playbook ``drill`` first; then this again."),
    "write_refused": Rule("Bring the members back, and see that their volumes have room; then run again."),
    "fence_not_reached": Rule("Wait; if it does not get there, look at that member's disk and network."),
    "bracket_broken": Rule("Find out why the cluster elects so often, then run again."),
    "snapshot_failed": Rule("Mend what the driver names, then run again; what was left is removed."),
    "snapshot_gone": Rule("Find out who deletes them; then make another backup, or restore another one."),
    "source_empty": Rule("Find out where that member keeps its data; an empty copy is never a backup."),
    "source_small": Rule("If that is right, say ``allow_small: true`` (``pc_allow_small=true``)."),
    "listing_incomplete": Rule("Run again; if it stays so, let the kubelet keep longer logs."),
    "copy_does_not_open": Rule(
        "Keep the older backups, and copy it while nobody writes or it is stopped; if that does not open"
        " either, this member's volume is damaged."
    ),
    "copy_short": Rule("Make another; if it is short again, the storage's snapshots cannot be trusted."),
    "not_opened": Rule("Make room for one more member, or see what the message names."),
    "copies_inconsistent": Rule(
        "Make every member healthy, run ``gather`` if raft leaders are on different members, and back up."
    ),
    "messages_not_covered": Rule(
        "Back up the brokers' volumes with another tool. For messages on members, use a complete backup."
    ),
    "clock_off": Rule("Set that host's clock."),
    "mover_stuck": Rule("Correct what the message names: often an image, a Secret, a quota or room."),
    "mover_killed": Rule(
        "Find out who takes them: eviction, memory or a person; ``mover_resources`` (``pc_mover_resources``)"
        " gives them more memory.",
        retry_in_new_pod=True,
    ),
    "mover_failed": Rule("Mend what the message names, then run again.", retry_in_new_pod=True),
    "repository_missing": Rule(
        "Name the repository as the backup did, as ``s3:https://host/bucket`` or ``pvc:CLAIM/folder``.",
        never_retry=True,
    ),
    "repository_password": Rule("Put the password with which the repository was made into the Secret."),
    "repository_locked": Rule(
        "Wait until the other has ended. A lock that is left is given up half an hour after it was last"
        " renewed; run again then.",
        retry_in_new_pod=True,
    ),
    "repository_forbidden": Rule(
        "Correct the Secret's keys or rights; set the nodes' clocks.", never_retry=True
    ),
    "repository_untrusted": Rule("Give its CA's certificate: ``ca``, ``pc_backup_ca``.", never_retry=True),
    "repository_unreachable": Rule("Correct the address, or let the Jobs' pods out to it; then run again."),
    "repository_full": Rule("Make room there, or grow it; then run again."),
    "backup_incomplete": Rule(
        "See who may read it: movers run as the members' user. What restic stored of this run is no backup."
    ),
    "data_damaged": Rule(
        "Believe no backup in that repository before ``restic check`` does; make a new one elsewhere, and"
        " look for what damages it."
    ),
    "backup_unfinished": Rule("Run the playbook ``backup`` again."),
    "backup_unverified": Rule("Make one with ``verify: true`` (``pc_backup_verify=true``)."),
    "manifest_damaged": Rule(
        "Do not restore from it. Where the manifest lies beside the data too, delete the ConfigMap and ask"
        " again; else take another backup.",
        manifest_untrusted=True,
    ),
    "manifest_unknown_schema": Rule(
        "Use the version that wrote it, or a newer one.", manifest_untrusted=True
    ),
    "signature_unknown": Rule("Give the kept copy: ``signing_key_file`` (``pc_backup_signing_key_file``)."),
    "signature_bad": Rule(
        "Give the key that was used then with ``signing_key_file`` (``pc_backup_signing_key_file``); if you"
        " did, somebody has written that manifest: do not restore from it."
    ),
    "manifest_too_large": Rule(
        "Find out why the member keeps so many files. Some 4,000 fit beside a snapshot, and 6,000 beside a"
        " repository."
    ),
    "retention_failed": Rule("Mend what it names; the next backup tries again."),
    "backup_missing": Rule(
        "Name one of those, or the repository, or the key with ``signing_key_file``"
        " (``pc_backup_signing_key_file``)."
    ),
    "other_names": Rule("Restore into the namespace and under the name that it was made of."),
    "other_cluster": Rule(
        "Where a copy of that cluster is meant, and it does not run any more under the same addresses, say"
        " ``clone: true`` (``pc_restore_clone=true``)."
    ),
    "other_profile": Rule("Leave ``pc_profile`` away; or ``destroy`` the set, and restore makes it again."),
    "replicas_differ": Rule(
        "Take a backup of that many members; or ``destroy`` the set and restore, which makes it as it was."
    ),
    "driver_differs": Rule("Restore a backup of method ``restic``, or give the class back its driver."),
    "secret_missing": Rule(
        "Make it, in a namespace that you have made; or name another with ``secret`` (``pc_backup_secret``)."
    ),
    "restore_unfinished": Rule(
        "Run the playbook ``restore`` again with its backup's id, or with ``pc_restore_rollback: true``."
    ),
    "rollback_unfinished": Rule("Run the playbook ``restore`` again with ``pc_restore_rollback: true``."),
    "restore_opened": Rule(
        "The volumes of before are kept. To go back all the same, first back up what is there; ask for help."
    ),
    "drill_failed": Rule("Trust another backup until it is explained; make a new one and drill that."),
    "drill_impossible": Rule(
        "Give the members DNS names as peers; until then prove backups by a restore in another Kubernetes"
        " cluster."
    ),
    "nothing_to_roll_back": Rule("Nothing."),
    "journal_damaged": Rule(
        "Put it back as it was; without it the claims and volumes have to be brought together by hand."
    ),
    "volume_foreign": Rule("Find out what names it, a claim, a journal or a manifest, and who wrote that."),
    "identity_unknown": Rule("Report it with that file; nothing was stopped."),
    "claim_mounted": Rule("Stop that pod."),
    "volume_attached": Rule("Wait; if it lasts, look at the driver and that node."),
    "volume_gone": Rule("Undo the restore with ``pc_restore_rollback: true``, and begin again."),
    "claim_unexpected": Rule(
        "Find out whose it is; delete that claim (its volume stays with ``Retain``) and run again."
    ),
    "scaled_back": Rule("Keep whoever does that (an autoscaler, GitOps) from the set, and run again."),
    "index_behind": Rule("Undo the restore with ``pc_restore_rollback: true``, and restore another backup."),
    "content_lost": Rule("Undo the restore with ``pc_restore_rollback: true``, and restore another backup."),
    "canary_missing": Rule(
        "Wait; if it lasts, undo the restore with ``pc_restore_rollback: true``, and restore another backup."
    ),
    "clients_not_kept_away": Rule(
        "Grant ``docs/permissions/api-server.yml``, say ``pc_network_policy: true``, or stop whom it names."
    ),
    "paper_not_kept": Rule("Nothing, as long as it lies beside the data."),
    "claim_size": Rule(fixed_by_expansion=True),
    "resize_pending": Rule(
        "Wait. Some file systems grow only once the pod is restarted; ``FileSystemResizePending`` says so.",
        fixed_by_expansion=True,
        silent_in_operations=("expand",),
    ),
    "resize_failed": Rule(
        "Ask for a size that the driver can give; Kubernetes lets a failed growth be reduced to any size"
        " above the present one.",
        fixed_by_expansion=True,
        silent_in_operations=("expand",),
    ),
    "no_snapshot_class": Rule(
        "Install the snapshot controller and a class, if the driver knows snapshots; else back up by another"
        " method, or allow a replacement the pause that it names."
    ),
    "retention_delete": Rule("Set both of its fields to ``Retain``."),
    "asleep": Rule(
        "Run the playbook ``wake``; where a member does not, ``recover`` with its ordinal in ``pc_lost``.",
        sort_rank=17,
        is_stuck=True,
        blocks_backup=True,
    ),
    "scale_unfinished": Rule(
        "Run ``scale`` again with the number that is wanted (``pc_replicas``); it goes on, or back."
        " Without a leader for good, ``restore`` a backup.",
        is_stuck=True,
        blocks_backup=True,
    ),
    "member_fenced": Rule(
        "Run ``fence`` with its ordinal and ``pc_fence=false``; or ``replace_member``, to give its volume"
        " up.",
        sort_rank=18,
        is_stuck=True,
    ),
    "note_damaged": Rule("Put it back as it was; or take it away, and see what ``status`` says."),
    "replicas_too_few": Rule("Keep three: ``pc_replicas=3``."),
    "peers_unknown": Rule("Let ``deploy`` give the members a configuration of its own first."),
    "volume_left": Rule(
        "``scale`` to the number of before where a change was begun; else keep its volume, and delete"
        " that claim."
    ),
    "volume_changed": Rule("Run the playbook ``recover``."),
    "woke_behind": Rule("``restore`` the backup that was made before it stopped.", needs_intervention=True),
    "writes_would_stop": Rule(
        "Type the cluster's name as the message has it; or let ``replace_member`` make a copy, which"
        " stops nothing."
    ),
    "not_gathered": Rule("Run again."),
    "nothing_to_recover": Rule(
        "Do what ``status`` says; where volumes are damaged for sure, name their ordinals in ``pc_lost``."
    ),
    "no_survivor": Rule("``restore`` a backup: ``pc_backup_id=latest``."),
    "quorum_lives": Rule(
        "Give who lacks one a whole volume by ``replace_member``; or scale the set to zero, and run again."
    ),
    "survivor_foreign": Rule("Name its ordinal in ``pc_lost``; or ``restore`` a backup."),
    "two_histories": Rule("Say from which the cluster goes on: ``pc_survivor``."),
    "survivor_lacks": Rule("``restore`` the backup; or take the survivor all the same: ``pc_survivor``."),
    "not_resized": Rule(
        "Make room and run again; or have the members restart, wherever they fit: ``pc_in_place=false``."
    ),
    "resize_offline": Rule("Let ``expand`` restart that member: ``pc_expand_restart=true``."),
    "changed_meanwhile": Rule("Run again."),
    "lease_lost": Rule("Let the other operation end, then run again: it goes on.", control_lost=True),
    "abandoned": Rule("Run again; it goes on from what it finds.", control_lost=True),
}
DEFAULT_RULE = Rule()


def get_rule(code: str) -> Rule:
    """The row of a code; one without properties where the table has none."""
    return RULES.get(code, DEFAULT_RULE)


def get_hint(code: str) -> str:
    """What to do next, in one sentence; where the table has none, where to read it."""
    return get_rule(code).next or DEFAULT_HINT
