# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Every target makes what it needs: the Python environment, the testbed's programs, the cluster.

PYTHON ?= python3
INSIDE := $(PYTHON) -m tools.environment run
# The newest runs molecule, so that both ends of what is supported meet a cluster.
OLDEST := $(PYTHON) -m tools.environment oldest
TESTBED := $(PYTHON) -m testbed
ONLY_CORE := $(if $(CORE),-m core)

.DEFAULT_GOAL := help
.PHONY: help demo test test-all lint unit sanity package docs reference matrix testbed-checks up down integration molecule nodes kubernetes bench chaos real env pins clean

help:  ## Show this list
	@$(PYTHON) -m tools.make_help $(firstword $(MAKEFILE_LIST))

demo:  ## Deploy three members on a real cluster and prove that they are healthy
	@$(INSIDE) python -m tools.demo

test:  ## The gate: what every change must pass; logs are in tests/output
	@$(PYTHON) -m tools.gate

test-all:  ## Every check, for hours; repeat it to resume, with KEEP=1 after an edit; PARTS="NAME ..." for some
	@$(PYTHON) -m tools.test_all $(PARTS)

lint:  ## ruff, mypy, yamllint, ansible-lint, reuse, antsibull-changelog
	@$(INSIDE) python -m tools.lint

unit:  ## Unit tests of the collection, the testbed and the tools
	@$(INSIDE) pytest -n auto -q tests/unit tests/field tests/compatibility

sanity:  ## ansible-test sanity, on what the collection ships
	@$(INSIDE) python -m tools.sanity

package:  ## Build the archive, have galaxy-importer judge it, and use it from an empty folder
	@$(INSIDE) python -m tools.package

docs:  ## Check the documentation and build its site in build/docs/html
	@$(INSIDE) python -m tools.docs

reference:  ## Write the tables that are made from the code, without the site
	@$(INSIDE) python -m tools.docs --tables

matrix:  ## The archive under every supported ansible-core, with the oldest and newest kubernetes.core and client
	@$(INSIDE) python -m tools.matrix

testbed-checks:  ## Format, lints and tests of the CSI driver (Go) and the reference member (Rust)
	@$(PYTHON) -m tools.testbed_checks

up:  ## Bring the cluster up, or repair it
	@$(TESTBED) up

down:  ## Remove the cluster; the built programs stay cached
	@$(TESTBED) down

integration: up  ## Each module against the cluster; TESTS=PATH for some, CORE=1 for those of the gate
	@$(OLDEST) pytest -q -n $(if $(CORE),4,6) --maxschedchunk 1 $(ONLY_CORE) $(or $(TESTS),tests/integration)

molecule: up  ## Each role alone against the cluster; CORE=1 for the scenario of the gate
	@$(INSIDE) molecule test $(if $(CORE),--scenario-name default,--all --workers 4)

nodes:  ## Drains, dead nodes and enforced policies on four nodes; SERVER=PATH adds a real broker, CORE=1 as in the gate
	@$(TESTBED) up --nodes 4
	@$(INSIDE) pytest -v -rP $(ONLY_CORE) $(if $(SERVER),,--ignore tests/nodes/test_broker.py) tests/nodes

kubernetes:  ## The main operations on older Kubernetes versions; needs micromamba
	@$(INSIDE) python -m tools.kubernetes_versions

bench: up  ## Measure what the collection's operations cost
	@$(INSIDE) python -m tools.bench

chaos: up  ## Damaged input, then the cluster broken at random while the gates hold
	@INPUTS=100000 $(INSIDE) pytest -n 2 -q -k damaged_documents tests/unit/plugins/module_utils/test_untrusted.py
	@$(INSIDE) python -m tools.bench.chaos

real:  ## The tests on a real server: SERVER=PATH [NEXT=PATH], programs or archives of images; CORE=1 for the core of them
	@SERVER="$(SERVER)" NEXT="$(NEXT)" $(INSIDE) python -m tools.real $(if $(CORE),--core)

env:  ## Print exports: eval "$$(make -s env)"
	@$(PYTHON) -m tools.environment exports

pins:  ## Resolve requirements/*.in anew
	@$(PYTHON) -m tools.pin

clean:  ## Remove what checks left in this folder; the cluster and the cache stay
	@$(PYTHON) -m tools.clean
