# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports what a benchmark has cost the devices that come and go."""

from tests.bench.report import check_strictly, report_result
from tests.real.support.devices import Devices
from tests.real.support.losses import Evidence


def report_devices(devices: Devices, evidence: Evidence) -> bool:
    """Print the devices' account. Return False after a loss outside the limits, or a misdelivery."""
    account = devices.account(evidence)
    lost = sorted({loss.reading.topic for loss in account.outside_limits})
    return report_result(
        f"devices: {account}{f', in {lost}' if lost else ''}; {devices.log}",
        check_strictly(not lost and not devices.log.wrong_topic),
    )
