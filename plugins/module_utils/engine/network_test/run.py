# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests with a pod that the NetworkPolicies keep other pods away from ports without authentication.

The pod must connect while a temporary policy admits it, and must be blocked once that policy is deleted. Only
the admission changes in between, so neither a closed port nor a pod without a network can pass the test.

A pass is recorded on the StatefulSet, so the test runs again only after a rule for these ports has changed.
Like any other check, a test does not count as a change.
"""

from __future__ import annotations

import contextlib
import secrets
import threading
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace

from ...base.aliases import Object
from ...base.errors import Forbidden, InvalidObject, PcError, Refused, TimedOut, end_sentence
from ...base.reasons import get_rule
from ...base.run_guard import cleaning_up
from ...base.wait import StuckDetector, Waiter, describe_wait
from ...cluster import names, views
from ...cluster.broker.broker_names import get_pod_name
from ...cluster.health.server_exit import explain_exit
from ...cluster.nodes import node_search
from ...k8s.client import require_statefulset
from ...k8s.objects import get_container_status, get_exit_code
from ...k8s.statefulset_patch import set_annotations
from ...render import pod_specs
from ...server.profiles import Profile
from ..context import ModuleContext
from ..pods import helper_pods
from ..pods.pending_pods import has_ended
from . import objects, platforms, rules
from .rules import GuardedPorts

POLL_SECONDS = 0.2
CONNECT_SECONDS = 90  # for a server to open its port, and for the network plugin to admit the client
BLOCK_SECONDS = 30  # for the network plugin to apply a change
ACCEPT_HINT = (
    "To accept that every pod can reach these ports, set ``pc_network_policy`` to false and run the"
    " ``robustmq.placement_center.deploy`` playbook."
)


def read_member_ports(ctx: ModuleContext, profile: Profile, members: Object) -> GuardedPorts:
    """Read the NetworkPolicies, and return the members' ports. ``members`` is their StatefulSet."""
    return rules.find_member_ports(
        profile, members, ctx.kube.list_objects("NetworkPolicy", ctx.namespace).items
    )


def check_before_first_start(ctx: ModuleContext, profile: Profile, members: Object) -> str:
    """Test the members' ports on an empty server, and return the value for ``record``.

    :param members: the StatefulSet that is to be written.
    :raises Refused: the ports are open, or the test could not run.
    """
    guarded = read_member_ports(ctx, profile, members)
    _Test(ctx, profile, members, guarded).run(use_stand_in=True)
    return guarded.digest


def check_members(ctx: ModuleContext, profile: Profile, members: Object) -> list[str]:
    """Test the running members' ports if that is due, and return the lines for the plan.

    :raises Refused: the ports are open, or the test could not run.
    """
    return _check_running_pods(ctx, profile, members, read_member_ports(ctx, profile, members))


def check_broker(
    ctx: ModuleContext, profile: Profile, members: Object, name: str, ports: tuple[int, ...]
) -> list[str]:
    """Do the same as ``check_members`` for the broker with this name."""
    if rules.get_record(members) == rules.OPEN_NETWORK:
        return []
    broker = ctx.kube.get("StatefulSet", name, ctx.namespace)
    if broker is None:  # only in check mode
        return [describe_test(name)]
    policies = ctx.kube.list_objects("NetworkPolicy", ctx.namespace).items
    return _check_running_pods(ctx, profile, members, GuardedPorts(broker, ports, policies))


@contextlib.contextmanager
def check_broker_during_start(
    ctx: ModuleContext,
    profile: Profile,
    members: Object,
    name: str,
    read_ports: Callable[[], tuple[int, ...]],
) -> Iterator[None]:
    """Test the ports of the first broker while the block starts it, and record a pass.

    After any other outcome ``check_broker`` is still due, and reports the problem.
    """
    has_failed = threading.Event()

    def raise_if_start_failed() -> None:
        if has_failed.is_set():
            raise TimedOut("The broker did not start.")

    def test() -> str:
        for _attempt in Waiter(CONNECT_SECONDS, raise_if_start_failed).poll(POLL_SECONDS):
            describe_wait(f"The test of NetworkPolicy {name} needs the broker's pod.")
            pod = ctx.kube.get("Pod", get_pod_name(name), ctx.namespace)
            if pod and pod["status"].get("podIP") and _list_container_ids(pod):
                policies = ctx.kube.list_objects("NetworkPolicy", ctx.namespace).items
                guarded = GuardedPorts(
                    require_statefulset(ctx.kube, ctx.namespace, name), read_ports(), policies
                )
                _Test(ctx, profile, members, guarded, [pod], raise_if_start_failed).run(use_stand_in=False)
                return guarded.digest
        return ""

    with ThreadPoolExecutor(1) as pool:
        is_due = rules.get_record(members) != rules.OPEN_NETWORK
        future = pool.submit(test) if is_due else None
        try:
            yield
        except BaseException:
            has_failed.set()
            raise
    with contextlib.suppress(PcError):
        if future and (digest := future.result()):
            record(ctx, name, digest)


def describe_test(name: str) -> str:
    """Return the plan's line for the test of a NetworkPolicy."""
    return f"test that NetworkPolicy {name} blocks other pods"


def record(ctx: ModuleContext, name: str, value: str | None) -> bool:
    """Set or remove the result of the test on a StatefulSet. Return whether that is a change."""
    annotations = {names.NETWORK_TEST_ANNOTATION: value}
    return set_annotations(ctx.kube, ctx.namespace, name, annotations, ctx.check_mode)


def delete_leftovers(ctx: ModuleContext) -> None:
    """Delete the pods and NetworkPolicies of a killed test."""
    selector = pod_specs.build_helper_selector(ctx.name, rules.CLIENT_ROLE, rules.TARGET_ROLE)
    for kind in ("NetworkPolicy", "Pod"):
        for obj in ctx.kube.list_objects(kind, ctx.namespace, selector).items:
            ctx.kube.delete({**obj, "kind": kind}, force=True)


@contextlib.contextmanager
def only_warn(ctx: ModuleContext, is_repair: bool) -> Iterator[None]:
    """Turn a failed test in the block into a warning if the run is a repair."""
    try:
        yield
    except Refused as error:
        if not is_repair:
            raise
        ctx.warnings.append(f"{error.reason}: {error.full_message}")


def _check_running_pods(
    ctx: ModuleContext, profile: Profile, members: Object, guarded: GuardedPorts
) -> list[str]:
    if not guarded.is_test_due:
        return []
    if not ctx.check_mode:
        _Test(ctx, profile, members, guarded).run(use_stand_in=False)
        record(ctx, guarded.name, guarded.digest)
    return [describe_test(guarded.name)]


@dataclass(frozen=True)
class _Test:
    ctx: ModuleContext
    profile: Profile
    members: Object  # their StatefulSet, from which the test's pods get their image and settings
    guarded: GuardedPorts
    starting_pods: Sequence[Object] = ()  # are tested instead of the Ready pods
    check: Callable[[], None] = lambda: None  # raises to end the test

    def run(self, use_stand_in: bool) -> None:
        ctx, guarded = self.ctx, self.guarded
        if guarded.own_policy is None:
            hint = f"Run the ``deploy`` playbook, which creates it. {ACCEPT_HINT}"
            raise Refused("policies_unenforced", f"NetworkPolicy {guarded.name} does not exist.", hint)
        run_id, ports = secrets.token_hex(8), guarded.ports
        example = ctx.kube.inject_defaults(
            objects.build_client(guarded.own_policy, self.members, self.profile, run_id, (), ())
        )
        if guarded.statefulset is self.members:
            ports = rules.choose_member_ports_to_test(self.profile, guarded, example)
        if not ports:
            return

        ctx.progress.log(f"testing that NetworkPolicy {guarded.name} blocks other pods")
        delete_leftovers(ctx)
        with contextlib.ExitStack() as cleanup:
            policy = guarded.own_policy
            servers = [self._start_stand_in(cleanup, policy, ports)] if use_stand_in else self._read_servers()
            hosts = [rules.get_ipv4_address(pod) for pod in servers]
            client = objects.build_client(policy, self.members, self.profile, run_id, hosts, ports)
            client, is_blocked = self._connect_and_block(cleanup, self._create(cleanup, client), servers)
            tested = replace(guarded, ports=ports)
            in_block = tested.find_pod_in_ip_block([client])
            if not is_blocked and not in_block:
                raise self._build_open_error(tested, example, servers[0])
            # A blocked pod in such a range shows that the network plugin applies no ipBlock to pods.
            if not (is_blocked and in_block) and (exposed := in_block or self._find_pod_in_ip_block()):
                raise self._build_ip_block_error(exposed)

    def _find_pod_in_ip_block(self) -> rules.PodInIpBlock | None:
        """Search the namespace's pods, and then those of some nodes if this account may list them."""
        kube, guarded = self.ctx.kube, self.guarded
        if not guarded.list_ip_blocks():
            return None
        if found := guarded.find_pod_in_ip_block(kube.list_objects("Pod", self.ctx.namespace).items):
            return found
        with contextlib.suppress(Forbidden):
            for node in next(node_search.iter_node_pages(kube, first_page_size=node_search.SMALL_PAGE_SIZE)):
                if found := guarded.find_pod_in_ip_block(kube.list_pods_on_node(node["metadata"]["name"])):
                    return found
        return None

    def _connect_and_block(
        self, cleanup: contextlib.ExitStack, client: Object, servers: list[Object]
    ) -> tuple[Object, bool]:
        """Return the started client, and whether it is blocked once no policy admits it."""
        policies = objects.build_policies(client, self.guarded.statefulset)
        _egress, admission = [self._create(cleanup, each) for each in policies]
        self._wait_for_start(client, objects.CONNECTS)
        if not self._wait_for_success(client, objects.CONNECTS, CONNECT_SECONDS, servers):
            raise self._build_untested_error(
                f"the test pod could not connect within {CONNECT_SECONDS} s, although a policy admitted it",
                "Check whether a cluster-wide network policy blocks traffic between the namespace's pods.",
            )
        self.ctx.kube.delete(admission)
        client = self._wait_for_start(client, objects.BLOCKED)
        return client, self._wait_for_success(client, objects.BLOCKED, BLOCK_SECONDS, servers)

    def _read_servers(self) -> list[Object]:
        if self.starting_pods:
            return list(self.starting_pods)
        pods = self.ctx.kube.list_objects("Pod", self.ctx.namespace).items
        statefulset = require_statefulset(self.ctx.kube, self.ctx.namespace, self.guarded.name)
        owned = views.find_owned_pods(pods, statefulset).values()
        if ready := [pod for pod in owned if views.parse_pod(pod, self.profile.container_name).ready]:
            return ready
        raise self._build_untested_error(f"no pod of StatefulSet {self.guarded.name} is Ready")

    def _start_stand_in(
        self, cleanup: contextlib.ExitStack, policy: Object, ports: tuple[int, ...]
    ) -> Object:
        pod = self._create(cleanup, objects.build_target(policy, self.members, self.profile, ports))
        return self._wait_for_start(pod, self.profile.container_name)

    def _create(self, cleanup: contextlib.ExitStack, obj: Object) -> Object:
        try:
            created = self.ctx.kube.create(obj)
        except InvalidObject as error:
            hint = (
                "The namespace's quotas and admission policies must allow the test's temporary pods and two"
                " NetworkPolicies."
            )
            raise self._build_untested_error(str(error), hint) from None
        cleanup.callback(self._delete, created)
        return created

    @cleaning_up()
    def _delete(self, obj: Object) -> None:
        with contextlib.suppress(PcError):  # the pods have a deadline, and the next test deletes them
            self.ctx.kube.delete(obj, force=True)

    def _poll(self, pod: Object, seconds: float) -> Iterator[tuple[Object, dict[str, Object]]]:
        """Yield the pod's current state, and all pods of the namespace by UID."""
        waiter = Waiter(seconds, self.check)
        attempts = waiter.poll(POLL_SECONDS)
        for listed in helper_pods.poll_pods(self.ctx.kube, self.ctx.namespace, attempts, retry=waiter.retry):
            describe_wait(f"Pod {pod['metadata']['name']} tests the NetworkPolicy.", self.ctx.namespace)
            pods = {each["metadata"]["uid"]: each for each in listed}
            if pod["metadata"]["uid"] not in pods:
                raise self._build_untested_error(f"pod {pod['metadata']['name']} was deleted")
            yield pods[pod["metadata"]["uid"]], pods

    def _wait_for_start(self, pod: Object, container: str) -> Object:
        """Return the pod once the container has been started."""
        params, problem = self.ctx.options, ""
        is_stuck = StuckDetector[str](params.wait_patience, lambda code: code)
        for current, _pods in self._poll(pod, params.step_timeout):
            pod, state = current, get_container_status(current, container).get("state", {})
            if state.keys() & {"running", "terminated"} and pod["status"].get("podIP"):
                return pod
            problem = helper_pods.diagnose_pod(self.ctx.kube, pod, container).problem_code
            if has_ended(pod) or is_stuck(problem if get_rule(problem).is_stuck else "", self.ctx.kube.now()):
                break
        self._raise_if_server_ended(pod)
        cause = (
            f"pod {pod['metadata']['name']} did not start: {helper_pods.explain_failure(self.ctx.kube, pod)}"
        )
        if get_rule(problem).is_stuck:  # a member's pod would have the same problem
            raise Refused(problem, end_sentence(f"Cannot test NetworkPolicy {self.guarded.name}: {cause}"))
        raise self._build_untested_error(cause)

    def _wait_for_success(
        self, client: Object, container: str, seconds: float, servers: list[Object]
    ) -> bool:
        """Return whether the client's container has ended in time, while the servers kept running."""
        for pod, pods in self._poll(client, seconds):
            for server in servers:
                current = pods.get(server["metadata"]["uid"], {})
                self._raise_if_server_ended(current)
                if not current or _list_container_ids(current) != _list_container_ids(server):
                    raise self._build_untested_error(f"pod {server['metadata']['name']} was restarted")
            if get_exit_code(pod, container) == 0:
                return True
            if has_ended(pod):
                image = pod["spec"]["containers"][0]["image"]
                raise self._build_untested_error(
                    f"the test's Bash script failed in image {image}", "Use an image that has Bash and sleep."
                )
        return False

    def _raise_if_server_ended(self, pod: Object) -> None:
        if rules.has_target_ended(pod, self.profile):
            cause = explain_exit(pod, self.profile.container_name) or "its pod was stopped"
            text = f"Cannot test NetworkPolicy {self.guarded.name} on an empty server: {cause}."
            raise Refused("pod_crashing", text, "Check ``pc_image`` and ``pc_resources``.")

    def _build_untested_error(self, cause: str, hint: str = "Run the playbook again.") -> Refused:
        text = f"Cannot test whether NetworkPolicy {self.guarded.name} blocks other pods: {cause}"
        return Refused("policy_untested", end_sentence(text), f"{hint} {ACCEPT_HINT}")

    def _build_ip_block_error(self, exposed: rules.PodInIpBlock) -> Refused:
        text = (
            f"The pods of StatefulSet {self.guarded.name} are not protected: NetworkPolicy"
            f" {exposed.policy_name} admits the addresses {exposed.cidr}, which include that of pod"
            f" {exposed.pod_name}. Every pod in that range can read and change all data without a password."
        )
        hint = (
            "Remove that range from ``pc_api_server_cidrs``, ``pc_clients`` or your own policy, and run the"
            " ``deploy`` playbook. Admit pods by their labels. The playbooks need no range if they may use"
            " pods/portforward."
        )
        return Refused("policies_unenforced", text, f"{hint} {ACCEPT_HINT}")

    def _build_open_error(self, tested: GuardedPorts, client: Object, server: Object) -> Refused:
        ports = " or ".join(map(str, tested.ports))
        text = (
            f"The pods of StatefulSet {tested.name} are not protected: a pod that is not a client connected"
            f" to port {ports}. RobustMQ asks for no password there, so such a pod can read and change all"
            " data."
        )
        if admitting := ", ".join(tested.list_admitting_policies(client)):
            advice = f"NetworkPolicy {admitting} admits that pod. Exclude these ports or these pods there."
        else:
            advice = platforms.advise_on_enforcement(
                self.ctx.kube.get("Node", server["spec"]["nodeName"]) or {}
            )
        return Refused("policies_unenforced", text, f"{advice} {ACCEPT_HINT}")


def _list_container_ids(pod: Object) -> list[str]:
    """Return the IDs of the pod's running containers."""
    statuses = pod["status"].get("containerStatuses") or ()
    return [each["containerID"] for each in statuses if "running" in each.get("state", {})]
