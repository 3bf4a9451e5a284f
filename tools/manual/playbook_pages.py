# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's page for each playbook, and what the playbook changes."""

from typing import NamedTuple


class Playbook(NamedTuple):
    """The page that shows how to run a playbook, and what the playbook changes in the cluster."""

    page: str
    effect: str


PLAYBOOKS_BY_HEADING = {
    "Deploy": {
        "deploy": Playbook("deploy", "Yes. A changed pod template restarts the members one at a time."),
    },
    "Watch": {
        "status": Playbook("status", "No."),
        "fleet": Playbook("automation", "No."),
        "history": Playbook("status", "No."),
        "report": Playbook("status", "No."),
        "evidence": Playbook("troubleshooting", "No."),
        "monitoring": Playbook("alerts", "Creates monitoring objects. No member restarts."),
    },
    "Change": {
        "upgrade": Playbook("upgrade", "Yes. Members restart one at a time."),
        "rollback": Playbook("upgrade", "Yes. Members restart one at a time."),
        "restart": Playbook("upgrade", "Yes. Members restart one at a time."),
        "pause": Playbook("upgrade", "Only annotations on the StatefulSet."),
        "scale": Playbook("scale", "Yes. Members join or leave."),
        "expand": Playbook(
            "scale",
            "Yes. A member restarts only if its file system cannot grow while mounted. The broker can "
            "restart too, which disconnects all MQTT clients.",
        ),
        "drain": Playbook(
            "nodes", "Yes. Members restart one at a time. Moving the broker disconnects all MQTT clients."
        ),
        "broker": Playbook("broker", "Yes. A restart of the broker disconnects all MQTT clients."),
        "gather": Playbook("scale", "Yes. Writes stop during an election."),
        "hibernate": Playbook("scale", "Yes. **The broker and all members stop.**"),
        "wake": Playbook("scale", "Yes. All members and the broker start."),
        "destroy": Playbook("deploy", "Yes. **The cluster is deleted.** You must confirm its name."),
    },
    "Back up and repair": {
        "backup": Playbook(
            "backup",
            "Stores a backup, and deletes old backups according to the retention rules. A member stops only"
            " with the backup source ``cold``, which copies the volume of a stopped member.",
        ),
        "drill": Playbook(
            "backup", "Creates a test cluster and deletes it again. The members are not affected."
        ),
        "schedule": Playbook("backup", "Creates CronJobs and their accounts. No member restarts."),
        "restore": Playbook(
            "restore",
            "Yes. **The broker and all members stop, and data written after the backup is lost.** You must "
            "confirm the cluster's name and the backup ID.",
        ),
        "replace_member": Playbook("repair", "Yes. One member gets a new volume."),
        "recover": Playbook("repair", "Yes. **Data can be lost.** You must confirm the cluster's name."),
        "fence": Playbook("repair", "Yes. One member stops."),
    },
}
PAGE_BY_PLAYBOOK = {
    name: playbook.page for playbooks in PLAYBOOKS_BY_HEADING.values() for name, playbook in playbooks.items()
}
