# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An in-memory fake of the part of AWX's API that awxkit needs to import assets.

It validates requests as AWX does:

- Every foreign key must resolve, and every required field must be sent.
- A job template's playbook must be in the project.
- A schedule may only set variables that the survey asks for.

A PUT resets each field that is not sent to its default.
"""

from __future__ import annotations

import contextlib
import copy
import datetime
import json
import re
import threading
import typing as t
import urllib.parse
from collections.abc import Collection, Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer

import requests

Object = dict[str, t.Any]
BASE = "/api/v2/"

# For each kind, as spelled in URLs: its type name, its foreign keys, and its related lists. A list has a mode
# and a kind: "new" creates child objects, "link" refers to existing objects, and "blob" stores a document.
KINDS: dict[str, tuple[str, tuple[str, ...], dict[str, tuple[str, str]]]] = {
    "organizations": ("organization", (), {}),
    "execution_environments": ("execution_environment", ("organization",), {}),
    "credential_types": ("credential_type", (), {}),
    "credentials": ("credential", ("organization", "credential_type"), {}),
    "notification_templates": ("notification_template", ("organization",), {}),
    "projects": ("project", ("organization", "default_environment"), {}),
    "inventories": ("inventory", ("organization",), {"hosts": ("new", "hosts")}),
    "hosts": ("host", ("inventory",), {}),
    "job_templates": (
        "job_template",
        ("inventory", "project", "execution_environment"),
        {
            "credentials": ("link", "credentials"),
            "notification_templates_error": ("link", "notification_templates"),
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
    "inventory_sources",
    "applications",
    "system_job_templates",
)
ENDPOINTS = {kind.replace("inventories", "inventory"): f"{BASE}{kind}/" for kind in (*KINDS, *UNUSED_KINDS)}
REQUIRED = object()
# The writable fields of each kind, with their defaults. Foreign keys are listed only if a PUT must send them;
# the other foreign keys keep their values.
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
    "notification_templates": {
        "name": REQUIRED,
        "organization": REQUIRED,
        "notification_type": REQUIRED,
        "notification_configuration": {},
    },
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
    """Replaces awxkit's connection. ``validation_errors`` lists what a real AWX would have rejected."""

    server = "http://awx.invalid"

    def __init__(self, playbooks: Collection[str], *existing: tuple[str, Object]) -> None:
        self.playbooks, self.validation_errors = playbooks, list[str]()
        self.objects: dict[str, list[Object]] = {kind: [] for kind in (*KINDS, *UNUSED_KINDS)}
        self.related_lists: dict[str, list[t.Any]] = {}  # by URL: object IDs, or the posted documents
        for kind, fields in existing:
            self._store(kind, fields)

    def find_by_name(self, kind: str, name: str) -> Object:
        """Return the only object of this kind that has this name or identifier."""
        (match,) = (o for o in self.objects[kind] if name in (o.get("name"), o.get("identifier")))
        return match

    def list_related(self, kind: str, name: str, relation: str) -> list[t.Any]:
        """Return the names of the objects in a related list, or the posted documents if it is a "blob"."""
        entries = self.related_lists.get(f"{self.find_by_name(kind, name)['url']}{relation}/", [])
        if KINDS[kind][2][relation][0] == "blob":
            return entries
        candidates = self.objects[KINDS[kind][2][relation][1]]
        return [str(o.get("identifier") or o.get("name")) for o in candidates if o["id"] in entries]

    # The HTTP methods that awxkit calls

    def get(self, address: str, query_parameters: t.Any = None, headers: t.Any = None) -> requests.Response:
        return _build_response("GET", address, 200, self._read(address))

    def options(self, address: str) -> requests.Response:
        kind = _parse_kind(address)
        keys = KINDS.get(kind, ("", (), {}))[1]
        fields = {
            name: {"type": "json" if default == {} else "string"}
            for name, default in FIELDS.get(kind, {}).items()
        }
        fields |= {key: {"type": "id"} for key in keys}
        return _build_response("OPTIONS", address, 200, {"actions": {"POST": fields}})

    def post(
        self, address: str, json: Object, data: t.Any = None, headers: t.Any = None
    ) -> requests.Response:
        kind, owner, relation = (
            _parse_kind(address),
            _parse_owner_url(address),
            address.rstrip("/").rpartition("/")[2],
        )
        if not owner:
            return _build_response("POST", address, *self._validate_and_create(kind, json))
        relation_type, child_kind = KINDS[_parse_kind(owner)][2][relation]
        entries = self.related_lists.setdefault(address, [])
        if relation_type == "new":
            code, created = self._validate_and_create(
                child_kind, {**json, PARENTS[child_kind]: int(owner.rstrip("/").rpartition("/")[2])}
            )
            entries += [created["id"]] if code == 201 else []
            return _build_response("POST", address, code, created)
        entries.append(json["id"] if relation_type == "link" else json)
        return _build_response("POST", address, 204 if relation_type == "link" else 200, {})

    def put(self, address: str, json: Object) -> requests.Response:
        kind, stored = _parse_kind(address), self._read(address)
        fields = {**stored, **_build_defaults(kind), **json}
        errors = self._validate(kind, json, fields)
        if errors:
            return _build_response("PUT", address, 400, errors)
        stored.update(fields)
        return _build_response("PUT", address, 200, stored)

    # Storage and validation

    def _read(self, address: str) -> Object:
        address, _separator, query = address.partition("?")
        if address == "/api/":
            return {"available_versions": {"v2": BASE}}
        if address == BASE:
            return dict(ENDPOINTS)
        owner, match = _parse_owner_url(address), re.fullmatch(rf"{BASE}(\w+)/(\d+)/", address)
        if match:
            return next(o for o in self.objects[match[1]] if o["id"] == int(match[2]))
        objects = self.objects[_parse_kind(address)]
        results = [o for o in objects if not owner or o["id"] in self.related_lists.get(address, [])]
        if names := urllib.parse.parse_qs(query).get("name"):
            results = [o for o in results if o["name"] in names]
        return {"count": len(results), "next": None, "previous": None, "results": results}

    def _validate_and_create(self, kind: str, sent: Object) -> tuple[int, Object]:
        fields = {**_build_defaults(kind), **sent}
        errors = self._validate(kind, sent, fields)
        return (400, errors) if errors else (201, self._store(kind, fields))

    def _store(self, kind: str, fields: Object) -> Object:
        name, keys, lists = KINDS[kind]
        if kind == "job_templates":
            project = next(p for p in self.objects["projects"] if p["id"] == fields["project"])
            fields, keys = {**fields, "organization": project["organization"]}, (*keys, "organization")
        object_id = sum(map(len, self.objects.values())) + 1
        url = f"{BASE}{kind}/{object_id}/"
        related = {relation: f"{url}{relation}/" for relation in lists}
        related |= {
            key: f"{BASE}{self._find_kind_by_id(key, fields[key])}/{fields[key]}/"
            for key in keys
            if fields.get(key) is not None
        }
        obj = {
            **fields,
            "id": object_id,
            "type": name,
            "url": url,
            "related": related,
            "status": "successful",
            "created": "2026-01-01T00:00:00.000000Z",
        }
        self.objects[kind].append(obj)
        return obj

    def _find_kind_by_id(self, key: str, object_id: int) -> str:
        return next(kind for kind, objects in self.objects.items() for o in objects if o["id"] == object_id)

    def _validate(self, kind: str, sent: Object, fields: Object) -> Object:
        """Record and return the validation errors by field, in AWX's wording where AWX has one.

        :param fields: the object's fields as they would be after the request.
        """
        required = [name for name, default in FIELDS[kind].items() if default is REQUIRED]
        errors = {
            key: "This key refers to no object."
            for key in KINDS[kind][1]
            if key in sent and sent[key] is None
        }
        errors |= {name: "This field is required." for name in required if sent.get(name) in (None, "")}

        if kind == "job_templates":
            errors |= self._validate_playbook(fields)

        unknown = self._list_unknown_answers(fields) if fields.get("extra_data") and not errors else []
        if unknown:
            errors["extra_data"] = f"The survey does not ask for {', '.join(unknown)}"

        object_name = fields.get("name") or fields.get("identifier")
        self.validation_errors += [
            f"{kind} {object_name}: {name}: {message}" for name, message in errors.items()
        ]
        return {name: [message] for name, message in errors.items()}

    def _validate_playbook(self, fields: Object) -> Object:
        if not fields.get("project"):
            return {"project": "This field is required."}
        if not fields["playbook"]:
            return {"playbook": "Must select playbook for project."}
        if fields["playbook"] not in self.playbooks:
            return {"playbook": "Playbook not found for project."}
        return {}

    def _list_unknown_answers(self, fields: Object) -> list[str]:
        """Return the variables in ``extra_data`` that the template's survey does not ask for."""
        object_id = fields["unified_job_template"]
        address = f"{BASE}{self._find_kind_by_id('', object_id)}/{object_id}/survey_spec/"
        survey = self.related_lists.get(address, [{"spec": []}])[-1]
        return sorted(fields["extra_data"].keys() - {q["variable"] for q in survey["spec"]})


@contextlib.contextmanager
def serve_over_http(awx: FakeAwx) -> Iterator[str]:
    """Serve the fake on a local port for the command-line client, and yield its URL."""

    class Handler(BaseHTTPRequestHandler):
        def respond(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            response = getattr(awx, self.command.lower())(self.path, *([json.loads(body)] if body else []))
            self.send_response_only(response.status_code)
            self.send_header("Allow", response.headers["Allow"])
            self.end_headers()
            if response.status_code != 204:
                self.wfile.write(response.content)

        do_GET = do_OPTIONS = do_POST = do_PUT = respond

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def _build_defaults(kind: str) -> Object:
    return {name: copy.copy(value) for name, value in FIELDS[kind].items() if value is not REQUIRED}


def _parse_owner_url(address: str) -> str:
    """Return the URL of the object that owns a related list, or "" for a top-level list."""
    match = re.fullmatch(rf"({BASE}\w+/\d+/)\w+/", address)
    return match[1] if match else ""


def _parse_kind(address: str) -> str:
    owner, parts = _parse_owner_url(address), address.removeprefix(BASE).split("/")
    return KINDS[parts[0]][2][parts[2]][1] if owner else parts[0]


def _build_response(method: str, address: str, code: int, body: Object) -> requests.Response:
    response = requests.Response()
    response.status_code, response._content, response.elapsed = (
        code,
        json.dumps(body).encode(),
        datetime.timedelta(0),
    )
    response.headers["Allow"] = "GET, POST"
    response.request = requests.Request(method, FakeAwx.server + address).prepare()
    return response
