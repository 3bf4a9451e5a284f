# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One recovery: finds out what is left, says it, and with the operator's word does its own part.

Where another playbook has the rest, the result names it as ``then``.
"""

from __future__ import annotations

import functools
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..backup import catalog
from ..backup.manifests import SURVIVOR_KEY
from ..backup.plan import BackupOptions
from ..backup.run import build_backup_run
from ..backup.store import BackupStore
from ..cluster import names, shard_loss
from ..cluster.model import Reason
from ..cluster.shard_survey import survey_shards
from ..context import ModuleContext
from ..copies.seed_options import parse_discard_messages
from ..deploy import leftover_volumes, settings
from ..deploy.active_config import has_shard_failover
from ..errors import Refused, raise_first, report_changed_on_error
from ..expand import decide
from ..k8s import option_validation
from ..k8s.quantities import parse_quantity
from ..k8s.volume_commands import format_unbind_pv_command
from ..k8s.volume_specs import build_reserve_for_pvc_patch
from ..k8s.volumes import ClaimRef, make_claim_ref_matcher, patch_owned_pv
from ..membership import peers
from ..membership.gather_run import run_with_gather_if_needed
from ..operation.lease import check_for_unfinished_restore
from ..operation.steps import PV_KIND, PVC_KIND, Action, StepState
from ..operation.stepwise import StepwiseOperation, is_confirmed
from ..replace.run import build_replace_options, replace_member
from ..replace.seed import FILL_AUTO
from ..server.shards import stores_messages
from ..volumes import data_annotations
from ..volumes.observe import StorageObserver
from . import diagnosis, survivors
from .diagnosis import VolumeDamage
from .examine import SurvivorExaminer

SURVIVOR_BACKUP_OPTIONS = BackupOptions(
    "snapshot", "snapshot", allow_grade_c=False, ordinal=None, allow_small=True
)
RESULT_DEFAULTS: Object = {"then": [], "id": "", "entries": []}


def recover_cluster(job: ModuleContext) -> Object:
    """The result of ``pc_recover``. :raises PcError: it is refused, or holds."""
    if job.params["replicas"] is not None:
        settings.require_odd_replicas(job.params["replicas"])

    parse_discard_messages(job)  # a wrong name fails before anything is changed

    # Without the word it is a plan, for which copies may be opened.
    looking = replace(job, check_mode=not is_confirmed(job) or job.check_mode)
    if backup := _find_unfinished_survivor_restore(looking):
        done = _report_plan_and_next_playbooks(
            looking, [f"the restore of a survivor's copy, {backup}, goes on"], "restore", id=backup
        )
    elif not looking.kube.exists("StatefulSet", job.name, job.namespace):
        done = _recover_without_statefulset(looking)
    else:
        done = Recovery(looking).recover(may_copy=not job.check_mode)

    if looking.check_mode and done["plan"]:
        summary = f"nothing was changed; to do it, type pc_confirm={job.name}"
        job.progress.log(summary)
        done |= {"changed": job.check_mode, "state": "planned", "summary": summary, "then": []}
    return {**RESULT_DEFAULTS, **done}


def _report_plan_and_next_playbooks(
    job: ModuleContext, plan: list[str], *then: str, **facts: t.Any
) -> Object:
    job.progress.log_changes([f"plan: {line}" for line in plan])
    return {"changed": False, "state": "done", "summary": plan[0], "plan": plan, "then": list(then), **facts}


def _find_unfinished_survivor_restore(job: ModuleContext) -> str:
    """The survivor's copy whose restore has not ended. :raises Refused: that of another backup has not."""
    backup = names.get_unfinished_restore_backup(
        job.kube.get("ConfigMap", names.restore_config_map_name(job.name), job.namespace)
    )
    papers = BackupStore(job.kube, job.namespace, job.name).list_configmap_backups() if backup else []
    if backup and not any(each.id == backup and SURVIVOR_KEY in each.manifest for each in papers):
        raise_first(check_for_unfinished_restore(job.kube, job.namespace, job.name))
    return backup


def _recover_without_statefulset(job: ModuleContext) -> Object:
    """Volumes whose claims are gone wait for new ones, and a deployment meets them."""
    kube = job.kube
    claims = {each["metadata"]["name"]: each for each in kube.list_objects(PVC_KIND, job.namespace).items}
    count = job.params["replicas"] or data_annotations.infer_member_count(job.name, None, claims.values())
    where = settings.ClusterSpec(job.namespace, job.name, count or settings.DEFAULT_REPLICAS, "", job.profile)
    volumes = kube.list_objects(PV_KIND).items
    left = leftover_volumes.find_leftover_volumes(where, claims, volumes)
    raise_first(list(_check_for_ambiguous_volumes(where, claims, volumes, is_member_count_known=bool(count))))

    waiting = {claim: each._replace(awaits_new_pvc=True) for claim, each in left.items()}
    if not any(
        each["spec"].get("volumeName") for each in leftover_volumes.list_reusable_pvcs(where, claims, waiting)
    ):
        raise Refused("no_survivor", f"{job.namespace}/{job.name} has no StatefulSet, and no volume is left")
    raise_first(leftover_volumes.check_leftover_storage(where, claims, waiting))

    freed = {claim: each.pv_name for claim, each in left.items() if not each.awaits_new_pvc}
    plan = ["the StatefulSet is gone: it is deployed on the volumes that are left"]
    plan += [f"{claim} gets its volume {volume} back" for claim, volume in freed.items()]
    bound = {
        c["metadata"]["name"]
        for c in leftover_volumes.list_reusable_pvcs(where, claims, waiting)
        if c["spec"].get("volumeName")
    }
    lost = [job.profile.first_ordinal + index for index, name in enumerate(where.pvcs) if name not in bound]
    if lost and stores_messages(job.profile):
        plan += shard_loss.format_plan_lines(shard_loss.MessageLoss(tuple(lost), unknown=True), job.name)
    for claim, volume in freed.items():
        patch = {"spec": build_reserve_for_pvc_patch("", job.namespace, claim)["spec"]}
        patch_owned_pv(
            kube, volume, patch, make_claim_ref_matcher(ClaimRef(job.namespace, claim)), job.check_mode
        )
    return _report_plan_and_next_playbooks(job, plan, "deploy", changed=bool(freed))


def _check_for_ambiguous_volumes(
    where: settings.ClusterSpec,
    claims: t.Container[str],
    volumes: t.Sequence[Object],
    is_member_count_known: bool,
) -> t.Iterator[Refused]:
    """Without a set nothing records which volumes the members had last, or how many members there were."""
    newest = leftover_volumes.find_leftover_volumes(where, claims, volumes)
    taken = {each.pv_name for each in newest.values()}
    others = [each for each in volumes if each["metadata"]["name"] not in taken]
    one_more = replace(where, replicas=where.replicas + (not is_member_count_known))

    for claim, older in leftover_volumes.find_leftover_volumes(one_more, claims, others).items():
        if claim not in newest:
            yield Refused(
                "replicas_changed", f"{claim} has left a volume too", "say how many: ``pc_replicas``"
            )
        elif not newest[claim].awaits_new_pvc:
            text = f"{claim} has had {older.pv_name}, and later {newest[claim].pv_name}"
            hint = f"choose the one with its data, and run again: ``{format_unbind_pv_command([newest[claim].pv_name])}``"
            yield Refused("volumes_left", text, hint)


class Recovery(StepwiseOperation):
    """Of a cluster whose StatefulSet is there."""

    operation_name = "recover"
    required_permissions = (
        *((verb, kind) for verb in ("create", "delete") for kind in (PVC_KIND, "Pod")),
        *(("patch", kind) for kind in ("StatefulSet", PVC_KIND, PV_KIND)),
    )
    damage: VolumeDamage
    message_loss_lines: t.Sequence[str] = ()

    def recover(self, may_copy: bool) -> Object:
        """A module's. :param may_copy: copies may be made and opened, also for a plan."""
        want = self.ctx.params
        look = self.observe_initial_state()
        every = diagnosis.find_member_ordinals(look, want["replicas"])
        if unknown := sorted(set(want["lost"]) - set(every)):
            hint = f"name some of {list(every)} in ``pc_lost``"
            raise Refused("ordinal_unknown", f"there is no member {unknown[0]}", hint)

        found = self.damage = diagnosis.assess_damage(look, every, want["lost"])
        raise_first([Refused(r.code, r.message) for r in self.check_preconditions(look)])
        if (
            not found.lost_members
            and not found.released_volumes
            and (other := self._diagnose_without_volume_loss(look))
        ):
            return other

        if not found.has_majority and not self.describe_plan(look):
            with self.run_context:
                return self._recover_from_survivor(look, may_copy)

        if found.has_majority:
            self.message_loss_lines = self._describe_message_loss(
                look, found.lost_members, shards_can_fail_over=True
            )
        done = self.run(look, "every member has its volume, and serves")
        if self.ctx.check_mode:
            return done
        with report_changed_on_error(changed=done["changed"]):
            rest = (
                self._replace_lost_members() if found.has_majority else Recovery(self.ctx).recover(may_copy)
            )
        concerns = [*done["concerns"], *rest.get("concerns", ())]
        return {**done, **rest, "concerns": concerns, "changed": done["changed"] or bool(rest)}

    def _describe_message_loss(
        self, look: StepState, ordinals: t.Collection[int], shards_can_fail_over: bool
    ) -> list[str]:
        """Return the plan's line about the messages that are lost with these members' volumes, or nothing.

        This never refuses: ``pc_confirm`` confirms the whole plan, including a loss that is unknown.
        """
        if not ordinals:
            return []
        nodes = {look.profile.member_id(ordinal): ordinal for ordinal in ordinals}
        placement = survey_shards(self.observer, look.observation, nodes, distrusted=self.damage.lost_members)
        # A member that already runs on an empty volume may have made its followers truncate.
        stopped = not any(m.raft for m in look.observation.members if m.ordinal in ordinals)
        has_failover = has_shard_failover(self.ctx.kube, look.profile, self.ctx.namespace, self.ctx.name)
        loss = shard_loss.find_replacement_loss(
            placement, nodes, shards_can_fail_over and stopped and has_failover
        )
        return shard_loss.format_plan_lines(loss, self.ctx.name)

    def _diagnose_without_volume_loss(self, look: StepState) -> Object | None:
        """What is wrong where no volume is lost; None: nothing, or members have no pods."""
        job = self.ctx
        if diagnosis.has_unchecked_rollout(look) and look.observation.members:
            line = "a template was rolled out past the gates: the members go back to the one before"
            return _report_plan_and_next_playbooks(job, [line], "rollback")

        claims = StorageObserver(job.kube, job.namespace, job.name).observe()
        if (full := sorted(decide.find_ordinals_with_full_volumes(claims))) and (
            template := decide.find_data_pvc_template(claims)
        ):
            text = f"the volumes of members {full} are full"
            if parse_quantity(
                option_validation.validate_size("size", job.params["size"] or template.size)
            ) <= parse_quantity(template.size):
                raise Refused("volume_full", text, f"name more than {template.size}: ``pc_storage_size``")
            return _report_plan_and_next_playbooks(
                job, [f"{text}: all grow to {job.params['size']}"], "expand"
            )

        if look.health.reasons and not self.describe_plan(look):
            first = look.health.reasons[0]
            raise Refused(
                "nothing_to_recover", f"no volume is seen to be lost; {first.code}: {first.message}"
            )
        return None

    def _replace_lost_members(self) -> Object:
        """Each lost member's new volume; one that was begun first."""
        job, kept, concerns = self.ctx, list[Object](), list[str]()
        begun = names.read_unfinished_replacement(self.observe(None).sts.annotations)
        for ordinal in sorted(
            self.damage.lost_members, key=lambda each: not (begun and begun.ordinal == each)
        ):
            goal = replace(build_replace_options(job, ordinal, discard_volume=True), discard_messages=True)
            replaced = run_with_gather_if_needed(
                job, [ordinal], functools.partial(replace_member, job, goal, FILL_AUTO)
            )
            kept += replaced.get("kept", [])
            concerns += replaced.get("concerns", [])
        summary = "every member has a volume, and serves"
        return {"kept": kept, "concerns": concerns, "summary": summary} if self.damage.lost_members else {}

    def _recover_from_survivor(self, look: StepState, may_copy: bool) -> Object:
        """Too few volumes are left to elect."""
        job, found = self.ctx, self.damage
        left = self._list_candidate_survivors()
        store = BackupStore(job.kube, job.namespace, job.name)
        keys = store.read_signing_keys(job.params["signing_key_file"])
        maker = build_backup_run(self.run_context, SURVIVOR_BACKUP_OPTIONS, store, keys)
        examiner = SurvivorExaminer(maker, look, peers.read_configured_peers(look))
        for ordinal in left:
            examiner.dry_run(ordinal)

        plan = [
            f"{len(found.surviving_ordinals)} of {len(found.ordinals)} volumes are there: too few to elect"
        ]
        plan += [f"{look.get_pod_name(ordinal)}  {why}" for ordinal, why in found.lost_members.items()]
        way = "a survivor's copy is rehearsed apart, then goes to every member; volumes of before are kept"
        if not may_copy:
            overwritten = [each for each in found.ordinals if [each] != left]  # any survivor may be chosen
            plan += self._describe_message_loss(look, overwritten, shards_can_fail_over=False)
            return _report_plan_and_next_playbooks(
                job, [*plan, way, "without --check it opens copies, and tells what is lost"]
            )

        self.run_context.take_lease()
        maker.snapshots.delete_with_storage(store.list_leftover_objects(keys))
        backup = next(
            (
                b.manifest
                for b in store.list_backups(keys)
                if not catalog.find_problem_code(b, keys) and not b.is_data_lost
            ),
            None,
        )
        try:
            examined = {ordinal: examiner.snapshot_and_inspect(ordinal) for ordinal in left}
            all_of = [each.survivor for each in examined.values()]
            named = job.params["survivor"] is not None
            best = all_of[0] if named else survivors.choose_most_complete(all_of, backup, look.profile)
            plan += [
                *map(survivors.describe_survivor, all_of),
                *survivors.format_plan_lines(best, backup, look.profile),
                way,
            ]
            overwritten = [each for each in found.ordinals if each != best.ordinal]
            plan += self._describe_message_loss(look, overwritten, shards_can_fail_over=False)
            done = _report_plan_and_next_playbooks(
                job, plan, "drill", "restore", entries=survivors.summarize_log_indexes(best, backup)
            )
            if job.check_mode:
                return done
            return {
                **done,
                "changed": True,
                "id": examiner.save_as_backup(examined[best.ordinal], found.ordinals),
            }
        finally:
            maker.delete_temporary_objects()

    def _list_candidate_survivors(self) -> list[int]:
        """Whose volumes are opened. :raises Refused: one is named that has none."""
        left, named = self.damage.surviving_ordinals, self.ctx.params["survivor"]
        if named is not None and named not in left:
            raise Refused(
                "ordinal_unknown", f"member {named} is no survivor", f"name one of {left}: ``pc_survivor``"
            )
        return left if named is None else [named]

    def read_extra_objects(self, look: StepState) -> t.Iterator[Object | None]:
        """Every volume that a member has or had, the configuration, and the network policy."""
        kube, sts = self.ctx.kube, look.sts
        claims = names.filter_cluster_pvcs(look.pvcs, sts.name, look.statefulset, ())
        named = {
            *diagnosis.read_recorded_volumes(look).values(),
            *(each["spec"].get("volumeName") for each in claims),
        }
        yield from (kube.get(PV_KIND, name) for name in named if name)
        yield kube.get("NetworkPolicy", sts.name, self.ctx.namespace)
        if sts.config_map:
            yield kube.get("ConfigMap", sts.config_map, self.ctx.namespace)

    def check_preconditions(self, look: StepState) -> t.Iterable[Reason]:
        """See ``states``."""
        return diagnosis.check_preconditions(look, self.damage)

    def describe_plan(self, look: StepState) -> list[str]:
        """See ``states``."""
        return [*diagnosis.format_plan_lines(look, self.damage), *self.message_loss_lines]

    def choose_next_action(self, look: StepState) -> Action:
        """See ``states``."""
        return diagnosis.decide(look, self.damage, self.ctx.params["lost"])
