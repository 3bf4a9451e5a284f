# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the trials that an image needs, unless their results are recorded."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from ...base.aliases import Object
from ...base.errors import InvalidObject, Refused, end_sentence
from ...base.wait import Waiter
from ...cluster.image_facts import TOGETHER, UPGRADE, ImageFacts
from ...engine.context import ModuleContext
from ...engine.new_pods.image_digests import inspect_image
from ...engine.pods import helper_pods
from ...records.annotations import TrialRecord
from ...render import agent_code
from ...server.duties import BROKER_DUTIES, LOG_HOLD, LOST_WRITES, MEMBER_DUTIES
from . import data_checks, duty_checks, rules, samples
from .servers import CheckFailed, Servers, TrialBlocked, choose_other_name

IMAGE_TIMEOUT_SECONDS = 300
ALL_DUTIES = frozenset((*MEMBER_DUTIES, *BROKER_DUTIES))


@dataclass
class ImageTrial:
    """The trial of one image. ``facts`` gets its results."""

    ctx: ModuleContext
    facts: ImageFacts
    statefulset: Object  # the members', with the settings for the trial's pods
    image: str
    running_images: Mapping[str, str] = field(default_factory=dict)  # from ``list_running_images``

    def carry_out(self, is_required: bool) -> list[str]:
        """Test the image, and return the lines for the plan. Check mode assumes that the image passes.

        :param is_required: raise Refused if anything keeps the trial from finishing.
        """
        ctx, image = self.ctx, self.image
        if not self.facts.list_trials(image, self.running_images):
            return []
        self._warn_about_damaged_records()
        if ctx.check_mode:
            known, self.facts = self.facts, self._assume_passed()
            return [] if known == self.facts else [f"test image {image} in a trial, on temporary pods"]
        try:
            self._run_missing_trials()
            return []
        except CheckFailed as error:
            cause = f"In a new test cluster, {error}"
            code, hint = (
                "pod_crashing",
                "Use a RobustMQ 0.4 image that starts with the default configuration.",
            )
        except (TrialBlocked, InvalidObject) as error:
            cause = str(error)
            code, hint = "version_unknown", "Remove that obstacle, and run the playbook again."
        if is_required:
            text = end_sentence(f"Cannot finish the trial of image {image}. {cause}")
            raise Refused(code, text, f"{hint} To use the image untested, {rules.ALLOW_UNKNOWN}.")
        return self._warn_unless_recorded(cause)

    @property
    def _timeout_seconds(self) -> int:
        return int(self.ctx.options.image_timeout or IMAGE_TIMEOUT_SECONDS)

    def _assume_passed(self) -> ImageFacts:
        return self.facts.assume_passed(self.image, self.running_images.keys() - {self.image})

    def _warn_unless_recorded(self, cause: str) -> list[str]:
        if self._assume_passed() != self.facts:
            warning = rules.format_untried_warning(self.facts, self.image, self.running_images, cause)
            self.ctx.warnings.append(warning)
        return []

    def _warn_about_damaged_records(self) -> None:
        patch = self.facts.build_annotation_patch(self.statefulset)
        if keys := sorted(key for key, text in patch.items() if text is None):
            self.ctx.log(  # a run that fails returns no warnings
                f"warning: note_damaged: These annotations of StatefulSet {self.ctx.name} are ignored,"
                f" because they are not intact records of a trial: {', '.join(keys)}."
            )

    def _run_missing_trials(self) -> None:
        new = inspect_image(self.ctx, self.facts.profile, self.statefulset, self.image, self._timeout_seconds)
        if new.is_missing and self.image not in self.running_images:
            code = "image_unavailable" if self.running_images else "pod_image"
            raise Refused(code, end_sentence(f"Cannot pull image {self.image}: {new.obstacle}"))
        if not new.reference:
            raise TrialBlocked(new.obstacle or "The container runtime reports no digest")
        for old_image in self.facts.list_trials(self.image, self.running_images):
            old = self.running_images.get(old_image, "")
            source = _get_digest(old) if old_image else agent_code.compute_digest(ALL_DUTIES)
            inputs = f"{source} {_get_digest(new.reference)}"
            failures = next((each.failures for each in self.facts.records if each.inputs == inputs), None)
            # Release 0.7.0 recorded a failed rolling update as lost data, and tried no offline upgrade.
            if failures is None or (UPGRADE in failures and TOGETHER not in failures):
                failures = (
                    self._test_data(old, new.reference) if old_image else self._test_duties(new.reference)
                )
            self.facts = self.facts.add(TrialRecord(old_image, self.image, inputs, failures))
            if UPGRADE in failures:
                return

    def _test_data(self, old: str, new: str) -> dict[str, str]:
        if _get_digest(old) == _get_digest(new):
            return {}

        data_test = data_checks.DataTest(old, new)

        def test() -> dict[str, str]:
            with self._create_servers("upgrading and rolling back a test cluster") as servers:
                return data_test.find_failures(servers)

        failures = rules.confirm_failures(test, self._log_repeat, lambda: data_test.certain)
        self._log_if_passed(failures, "the upgrade and the rollback kept the test data")
        if TOGETHER in failures and UPGRADE not in failures:
            self.ctx.log(
                f"trial of image {self.image}: only an offline upgrade works, and it kept the test data"
            )
        if UPGRADE in failures:  # an image that fails without data says nothing about the data
            with self._create_servers("starting a server on an empty folder") as servers:
                servers.add(1, new)
                samples.store_user(servers)
        return failures

    def _test_duties(self, new: str) -> dict[str, str]:
        other_name = choose_other_name(new)

        def test_without(failures: dict[str, str]) -> dict[str, str]:
            duties = ALL_DUTIES - failures.keys()
            with self._create_servers("checking the agent's duties in a test cluster") as servers:
                failures = failures | duty_checks.find_failures(servers, new, other_name, duties)
            self._log_if_passed(failures, "all duties work")
            return failures

        def test() -> dict[str, str]:
            failures: dict[str, str] = {}
            while True:
                try:
                    return test_without(failures)
                except CheckFailed as error:  # only these two duties can block a server
                    duty = LOST_WRITES if isinstance(error, duty_checks.BrokerBlocked) else LOG_HOLD
                    if duty in failures:
                        raise
                    failures[duty] = f"with {rules.PROTECTIONS[duty].name}, {error}"

        return rules.confirm_failures(test, self._log_repeat)

    def _log_repeat(self, failure: str) -> None:
        self.ctx.log(f"trial of image {self.image}: repeating the test on new pods, because {failure}")

    def _log_if_passed(self, failures: Mapping[str, str], result: str) -> None:
        if not failures:
            self.ctx.log(f"trial of image {self.image}: passed, {result}")

    @contextlib.contextmanager
    def _create_servers(self, purpose: str) -> Iterator[Servers]:
        """Yield a test cluster without servers, and delete its pods afterwards."""
        ctx = self.ctx
        self.ctx.log(f"trial of image {self.image}: {purpose}")
        waiter = Waiter(self._timeout_seconds)
        try:
            yield Servers(ctx.kube, self.facts.profile, self.statefulset, waiter)
        finally:
            helper_pods.delete_trial_pods(ctx.kube, ctx.namespace, ctx.name)


def _get_digest(reference: str) -> str:
    return reference.rpartition("@")[2]
