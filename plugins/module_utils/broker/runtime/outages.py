# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the outage of each restart of the broker, and stores its receipt.

The stop is recorded on the broker's StatefulSet, because another operation or run may start the broker.
"""

from __future__ import annotations

from ...base.aliases import Object
from ...base.timestamps import parse_timestamp
from ...base.untrusted import try_parse_record
from ...cluster.broker.broker_names import CONTAINER, STOPPED_ANNOTATION, get_pod_name
from ...cluster.broker.managed_broker import Broker
from ...engine.context import ModuleContext
from ...engine.loop import Ending, save_receipt_and_event
from ...engine.receipts import receipts_and_events
from ...engine.receipts.receipt import Receipt
from ...k8s.objects import get_condition
from ...records.annotations import BrokerStop
from ...records.formats import serialize_record
from ...server.profiles import find_server_container

NEW_IMAGE, OFFLINE_UPGRADE = "new image", "offline upgrade"  # the causes that decisions depend on
USUAL_IMAGE_CHANGE_SECONDS = 10.0


def build_stop_annotation(broker: Broker, cause: str, now: float) -> dict[str, str]:
    """Return the annotation for a broker that is about to stop. An outage in progress keeps its record."""
    earlier = _read_stop(broker)
    is_serving = broker.is_ready and not broker.has_closed_ports
    if earlier and (not is_serving or earlier.process == broker.process_id):
        return {STOPPED_ANNOTATION: serialize_record(earlier)}
    if not broker.has_run:
        return {}
    down_since = None if is_serving else _read_last_readiness_change(broker)
    image = find_server_container((broker.pod or broker.template)["spec"], CONTAINER)["image"]
    return {
        STOPPED_ANNOTATION: serialize_record(BrokerStop(down_since or now, image, cause, broker.process_id))
    }


def describe_running_operation(ctx: ModuleContext) -> str:
    """Return the cause of a restart that a step of the module's operation needs."""
    return " ".join(filter(None, (ctx.locks[0].operation, ctx.options.action)))


def is_stopped_for_offline_upgrade(broker: Broker) -> bool:
    """Return whether an offline upgrade has stopped the broker, and has yet to let clients in."""
    stop = _read_stop(broker)
    return stop is not None and stop.cause == OFFLINE_UPGRADE and broker.is_restart_due


def record_end(ctx: ModuleContext, broker: Broker, failure_code: str = "") -> None:
    """Store the receipt of a broker that serves again. The caller then removes the annotation.

    :param failure_code: why the broker has returned to its last working settings.
    """
    stop = _read_stop(broker)
    if stop is None or stop.process == broker.process_id:
        return
    ready_at = _read_last_readiness_change(broker)
    ended_at = max(stop.at, ready_at) if ready_at else ctx.kube.now()
    figures: Object = {
        "outage_seconds": round(ended_at - stop.at, 1),
        "image_before": stop.image,
        "image": broker.container["image"],
        "cause": stop.cause,
    }
    receipt = Receipt(
        "broker",
        ctx.name,
        ctx.namespace,
        stop.at,
        ended_at,
        "rolled_back" if failure_code else "done",
        failure_code,
        facts={"member": get_pod_name(broker.name)},
        broker=figures,
        user=ctx.username,
    )
    summary = f"The broker serves again after {figures['outage_seconds']} s. Cause of its stop: {stop.cause}."
    ending = Ending(receipt.state, summary, failure_code, event_reason="broker_restarted")
    path, concerns = save_receipt_and_event(ctx, receipt, ending)
    ctx.warnings.extend(f"{each.code}: {each.message}" for each in concerns)
    ctx.broker_restarts.append({**figures, "receipt_path": path})


def forecast_image_change_seconds(ctx: ModuleContext) -> float:
    """Return the outage of the broker's last change of image, or else a usual one."""
    receipts = receipts_and_events.list_stored_receipts(ctx.kube, ctx.namespace, ctx.name)
    earlier = (each.broker.outage_seconds for each in receipts if each.broker.cause == NEW_IMAGE)
    return next(filter(None, earlier), USUAL_IMAGE_CHANGE_SECONDS)


def _read_stop(broker: Broker) -> BrokerStop | None:
    return try_parse_record(BrokerStop, broker.annotations.get(STOPPED_ANNOTATION))


def _read_last_readiness_change(broker: Broker) -> float | None:
    at = parse_timestamp(get_condition(broker.pod or {}, "Ready").get("lastTransitionTime", ""))
    return at and at + 0.5  # Kubernetes drops the fraction of a second
