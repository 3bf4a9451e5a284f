# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""As much of AWX's API as its own client needs for an import, in memory, and as strict where it matters:
every key must resolve, what is required must be sent, a playbook must be in the project, and a schedule
answers only what a survey asks. A PUT sets each field that is not sent to its default."""

from __future__ import annotations

import copy
import datetime
import json
import re
import typing as t

import requests

Object = dict[str, t.Any]
BASE = "/api/v2/"

# Kind as addresses have it: its type, the keys of others that it has, and its lists: "new" for things of its
# own (and their kind), "link" for others.
KINDS: dict[str, tuple[str, tuple[str, ...], dict[str, tuple[str, str]]]] = {
    "organizations": ("organization", (), {}),
    "execution_environments": ("execution_environment", ("organization",), {}),
    "credential_types": ("credential_type", (), {}),
    "credentials": ("credential", ("organization", "credential_type"), {}),
    "projects": ("project", ("organization", "default_environment"), {}),
    "inventories": ("inventory", ("organization",), {"hosts": ("new", "hosts")}),
    "hosts": ("host", ("inventory",), {}),
    "job_templates": (
        "job_template",
        ("inventory", "project", "execution_environment"),
        {
            "credentials": ("link", "credentials"),
            "survey_spec": ("blob", ""),
            "schedules": ("new", "schedules"),
        },
    ),
    "schedules": ("schedule", ("unified_job_template",), {}),
    "workflow_job_templates": (
        "workflow_job_template",
        ("organization", "inventory"),
        {"survey_spec": ("blob", ""), "workflow_nodes": ("new", "workflow_job_template_nodes")},
    ),
    "workflow_job_template_nodes": (
        "workflow_job_template_node",
        ("workflow_job_template", "unified_job_template"),
        {
            **{
                f"{when}_nodes": ("link", "workflow_job_template_nodes")
                for when in ("success", "failure", "always")
            },
            "create_approval_template": ("blob", ""),
        },
    ),
}
UNUSED_KINDS = (
    "users",
    "teams",
    "notification_templates",
    "inventory_sources",
    "applications",
    "system_job_templates",
)
REQUIRED = object()
# What can be written of each kind, and the value of what is not sent. Of the keys of others those that a PUT
# must send, too; the rest stay as they are.
FIELDS: dict[str, Object] = {
    "execution_environments": {"name": REQUIRED, "description": "", "image": REQUIRED, "pull": ""},
    "credential_types": {
        "name": REQUIRED,
        "description": "",
        "kind": REQUIRED,
        "inputs": {},
        "injectors": {},
    },
    "credentials": {"name": REQUIRED, "description": "", "credential_type": REQUIRED, "inputs": {}},
    "projects": {
        "name": REQUIRED,
        "description": "",
        "scm_type": "",
        "scm_url": "",
        "scm_branch": "",
        "scm_update_on_launch": False,
        "timeout": 0,
    },
    "inventories": {"name": REQUIRED, "description": "", "kind": "", "variables": ""},
    "hosts": {"name": REQUIRED, "description": "", "enabled": True, "variables": ""},
    "job_templates": {
        "name": REQUIRED,
        "description": "",
        "job_type": "run",
        "playbook": "",
        "extra_vars": "",
        "limit": "",
        "verbosity": 0,
        "timeout": 0,
        "allow_simultaneous": False,
        "ask_job_type_on_launch": False,
        "ask_diff_mode_on_launch": False,
        "survey_enabled": False,
    },
    "schedules": {
        "name": REQUIRED,
        "description": "",
        "rrule": REQUIRED,
        "enabled": True,
        "extra_data": {},
        "unified_job_template": REQUIRED,
    },
    "workflow_job_templates": {
        "name": REQUIRED,
        "description": "",
        "extra_vars": "",
        "allow_simultaneous": False,
        "survey_enabled": False,
    },
    "workflow_job_template_nodes": {
        "identifier": "",
        "extra_data": {},
        "all_parents_must_converge": False,
    },
}
PARENTS = {
    "hosts": "inventory",
    "schedules": "unified_job_template",
    "workflow_job_template_nodes": "workflow_job_template",
}


class FakeAwx:
    """What the client calls a connection; ``refused`` has whatever a real one would have refused."""

    server = "http://awx.invalid"

    def __init__(self, playbooks: t.Collection[str], *there: tuple[str, Object]) -> None:
        self.playbooks, self.validation_errors = playbooks, list[str]()
        self.objects: dict[str, list[Object]] = {kind: [] for kind in (*KINDS, *UNUSED_KINDS)}
        self.related_lists: dict[
            str, list[t.Any]
        ] = {}  # address of a list of another object: ids, or what was sent
        for kind, fields in there:
            self._store(kind, fields)

    def find_by_name(self, kind: str, name: str) -> Object:
        """What is there under this name or identifier."""
        (found,) = (o for o in self.objects[kind] if name in (o.get("name"), o.get("identifier")))
        return found

    def list_related(self, kind: str, name: str, which: str) -> list[t.Any]:
        """What a list of it holds; things by name."""
        kept = self.related_lists.get(f"{self.find_by_name(kind, name)['url']}{which}/", [])
        if KINDS[kind][2][which][0] == "blob":
            return kept
        others = self.objects[KINDS[kind][2][which][1]]
        return [str(o.get("identifier") or o.get("name")) for o in others if o["id"] in kept]

    # The client's verbs

    def get(self, address: str, query_parameters: t.Any = None, headers: t.Any = None) -> requests.Response:
        return _build_response("GET", address, 200, self._read(address))

    def options(self, address: str) -> requests.Response:
        kind = _parse_kind(address)
        keys = KINDS.get(kind, ("", (), {}))[1]
        fields = {name: {"type": "string"} for name in FIELDS.get(kind, {})}
        fields |= {key: {"type": "id"} for key in keys}
        return _build_response("OPTIONS", address, 200, {"actions": {"POST": fields}})

    def post(
        self, address: str, json: Object, data: t.Any = None, headers: t.Any = None
    ) -> requests.Response:
        kind, owner, which = (
            _parse_kind(address),
            _parse_owner_url(address),
            address.rstrip("/").rpartition("/")[2],
        )
        if not owner:
            return _build_response("POST", address, *self._validate_and_create(kind, json))
        how, of = KINDS[_parse_kind(owner)][2][which]
        kept = self.related_lists.setdefault(address, [])
        if how == "new":
            code, made = self._validate_and_create(
                of, {**json, PARENTS[of]: int(owner.rstrip("/").rpartition("/")[2])}
            )
            kept += [made["id"]] if code == 201 else []
            return _build_response("POST", address, code, made)
        kept.append(json["id"] if how == "link" else json)
        return _build_response("POST", address, 204 if how == "link" else 200, {})

    def put(self, address: str, json: Object) -> requests.Response:
        kind, found = _parse_kind(address), self._read(address)
        fields = {**found, **_build_defaults(kind), **json}
        wrong = self._validate(kind, json, fields)
        if wrong:
            return _build_response("PUT", address, 400, wrong)
        found.update(fields)
        return _build_response("PUT", address, 200, found)

    # What is behind them

    def _read(self, address: str) -> Object:
        owner, number = _parse_owner_url(address), re.fullmatch(rf"{BASE}(\w+)/(\d+)/", address)
        if number:
            return next(o for o in self.objects[number[1]] if o["id"] == int(number[2]))
        kept = self.objects[_parse_kind(address)]
        mine = [o for o in kept if not owner or o["id"] in self.related_lists.get(address, [])]
        return {"count": len(mine), "next": None, "previous": None, "results": mine}

    def _validate_and_create(self, kind: str, sent: Object) -> tuple[int, Object]:
        fields = {**_build_defaults(kind), **sent}
        wrong = self._validate(kind, sent, fields)
        return (400, wrong) if wrong else (201, self._store(kind, fields))

    def _store(self, kind: str, fields: Object) -> Object:
        name, keys, lists = KINDS[kind]
        if kind == "job_templates":
            project = next(p for p in self.objects["projects"] if p["id"] == fields["project"])
            fields, keys = {**fields, "organization": project["organization"]}, (*keys, "organization")
        number = sum(map(len, self.objects.values())) + 1
        url = f"{BASE}{kind}/{number}/"
        related = {which: f"{url}{which}/" for which in lists}
        related |= {
            key: f"{BASE}{self._find_kind_by_id(key, fields[key])}/{fields[key]}/"
            for key in keys
            if fields.get(key) is not None
        }
        made = {
            **fields,
            "id": number,
            "type": name,
            "url": url,
            "related": related,
            "status": "successful",
            "created": "2026-01-01T00:00:00.000000Z",
        }
        self.objects[kind].append(made)
        return made

    def _find_kind_by_id(self, key: str, number: int) -> str:
        return next(kind for kind, kept in self.objects.items() for o in kept if o["id"] == number)

    def _validate(self, kind: str, sent: Object, fields: Object) -> Object:
        """What is wrong, by field, in AWX's words where it has some. :param fields: as they would be."""
        needed = [name for name, default in FIELDS[kind].items() if default is REQUIRED]
        wrong = {key: "names nothing" for key in KINDS[kind][1] if key in sent and sent[key] is None}
        wrong |= {name: "This field is required." for name in needed if sent.get(name) in (None, "")}

        if kind == "job_templates":
            wrong |= self._validate_playbook(fields)

        unasked = self._list_unknown_answers(fields) if fields.get("extra_data") and not wrong else []
        if unasked:
            wrong["extra_data"] = f"nobody asks for {', '.join(unasked)}"

        what = fields.get("name") or fields.get("identifier")
        self.validation_errors += [f"{kind} {what}: {name}: {words}" for name, words in wrong.items()]
        return {name: [words] for name, words in wrong.items()}

    def _validate_playbook(self, fields: Object) -> Object:
        if not fields.get("project"):
            return {"project": "This field is required."}
        if not fields["playbook"]:
            return {"playbook": "Must select playbook for project."}
        if fields["playbook"] not in self.playbooks:
            return {"playbook": "Playbook not found for project."}
        return {}

    def _list_unknown_answers(self, fields: Object) -> list[str]:
        """Answers to what the survey of its template does not ask."""
        number = fields["unified_job_template"]
        address = f"{BASE}{self._find_kind_by_id('', number)}/{number}/survey_spec/"
        survey = self.related_lists.get(address, [{"spec": []}])[-1]
        return sorted(fields["extra_data"].keys() - {q["variable"] for q in survey["spec"]})


def _build_defaults(kind: str) -> Object:
    return {name: copy.copy(value) for name, value in FIELDS[kind].items() if value is not REQUIRED}


def _parse_owner_url(address: str) -> str:
    """Whose list it is; empty for a list of all."""
    found = re.fullmatch(rf"({BASE}\w+/\d+/)\w+/", address)
    return found[1] if found else ""


def _parse_kind(address: str) -> str:
    owner, parts = _parse_owner_url(address), address.removeprefix(BASE).split("/")
    return KINDS[parts[0]][2][parts[2]][1] if owner else parts[0]


def _build_response(method: str, address: str, code: int, body: Object) -> requests.Response:
    made = requests.Response()
    made.status_code, made._content, made.elapsed = code, json.dumps(body).encode(), datetime.timedelta(0)
    made.headers["Allow"] = "GET, POST"
    made.request = requests.Request(method, FakeAwx.server + address).prepare()
    return made
