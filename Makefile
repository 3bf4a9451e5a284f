# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Every target creates what it needs: Debian packages, the Python environment, the testbed's binaries and the test cluster.

PYTHON ?= python3
INSIDE := $(PYTHON) -m tools.environment run
# Integration tests use the oldest supported Python and ansible-core, and molecule the newest, so both run against a cluster.
OLDEST := $(PYTHON) -m tools.environment oldest
TESTBED := $(PYTHON) -m testbed
SCENARIOS ?= $(if $(CORE),default)
ONLY_CORE := $(if $(CORE),-m core)

.DEFAULT_GOAL := help
.PHONY: help demo test test-changed test-all lint unit sanity package release docs reference matrix testbed-lint testbed-checks build up down integration molecule nodes total-loss kubernetes vm bench bench-drain bench-unattended bench-outages bench-aged bench-next bench-offline chaos real env pins clean

help:  ## Show this list
	@$(PYTHON) -m tools.make_help $(firstword $(MAKEFILE_LIST))

demo:  ## Deploy, upgrade under a writer, back up, lose everything, restore and compare; runs the reference member
	@$(PYTHON) -m tools.demo_start

test:  ## Run the gate (the checks that every change must pass); logs are in tests/output
	@$(PYTHON) -m tools.suites.gate

test-changed:  ## Run the cluster tests of what has changed SINCE=COMMIT; LIST=1 only prints the commands
	@$(PYTHON) -m tools.suites.test_changed $(if $(LIST),--list) -- "$(SINCE)"

test-all:  ## Run every check (takes hours); repeat to resume, with KEEP=1 after an edit; PARTS="NAME ..." selects parts
	@$(PYTHON) -m tools.suites.test_all $(PARTS)

lint:  ## Run ruff, mypy, yamllint, ansible-lint, reuse and antsibull-changelog
	@$(INSIDE) python -m tools.checks.lint

unit:  ## Run the unit tests of the collection, the testbed and the tools; needs no root, Go or Rust
	@$(INSIDE) pytest -n auto --dist loadfile -q tests/unit tests/field tests/compatibility

# The ansible-test of ansible-core 2.22 installs an unreleased dill from GitHub, and the gate needs only package registries.
sanity:  ## Run ansible-test sanity on the files that the collection ships
	@$(OLDEST) python -m tools.checks.sanity

package:  ## Build the archive, check it with galaxy-importer, and test an installation in an empty folder
	@$(INSIDE) python -m tools.release.package

release:  ## Build a reproducible archive of the current commit, with its checksum and SBOM, in build/release
	@$(INSIDE) python -m tools.release

docs:  ## Check the documentation and build its site in build/docs/html
	@$(INSIDE) python -m tools.manual.docs

reference:  ## Regenerate the reference tables from the code, without building the site
	@$(INSIDE) python -m tools.manual.docs --tables

matrix: up  ## Test the archive with every supported ansible-core and old and new dependencies; GATE=1 runs the gate's tests on the oldest
	@$(INSIDE) python -m tools.checks.matrix $(if $(GATE),--gate)

testbed-lint:  ## Run the format checks and linters of the CSI driver (Go) and the reference member (Rust)
	@$(PYTHON) -m tools.checks.testbed_checks lint

testbed-checks:  ## Run the tests of the CSI driver and the reference member
	@$(PYTHON) -m tools.checks.testbed_checks test

build:  ## Build what the cluster tests need, at a low priority, without starting the cluster
	@nice $(TESTBED) build
	@nice $(OLDEST) true

up:  ## Start the test cluster, or repair it
	@$(TESTBED) up

down:  ## Remove the test cluster; the built binaries stay cached
	@$(TESTBED) down

integration: up  ## Test each module against the cluster; TESTS=PATH selects tests, GATE=1 those of the gate, CORE=1 one per mechanism
	@$(OLDEST) pytest -q -n $(if $(GATE)$(CORE),4,3) --maxschedchunk 1 $(if $(GATE),-m gate,$(ONLY_CORE)) $(or $(TESTS),tests/integration)

molecule: up  ## Test each role separately against the cluster; SCENARIOS="NAME ..." selects scenarios, CORE=1 that of the gate
	@$(INSIDE) molecule test $(if $(SCENARIOS),$(addprefix --scenario-name=,$(SCENARIOS)),--all --workers 4)

nodes:  ## Test drains, dead nodes and enforced policies on four nodes; SERVER=PATH adds a real broker, TESTS=PATH or CORE=1 selects tests
	@$(TESTBED) up --nodes 4
	@$(INSIDE) pytest -v -rP $(ONLY_CORE) $(if $(SERVER),,--ignore tests/nodes/test_broker.py) $(or $(TESTS),tests/nodes)

total-loss:  ## Back up, destroy the test cluster, start a new one and follow the disaster runbook; SERVER=PATH uses a real server
	@$(INSIDE) pytest -v -rP tests/total_loss

kubernetes:  ## Test the main operations on older Kubernetes versions
	@$(INSIDE) python -m tools.checks.kubernetes_versions

vm:  ## Test the testbed on stock Debian 12 in a virtual machine; STEPS="NAME ..." selects steps, KEEP=1 keeps the guest
	@$(PYTHON) -m tools.vm $(STEPS)

bench: up  ## Measure the time and memory that the collection's operations need; PARTS="NAME ..." selects benchmarks
	@$(INSIDE) python -m tests.bench $(PARTS)

bench-drain:  ## Compare the drain playbook with kubectl drain on four nodes; MOVE_SECONDS=N sets the storage's speed
	@$(TESTBED) up --nodes 4
	@$(INSIDE) python -m tests.bench.drain

bench-unattended:  ## Measure what MQTT clients see of evictions and crashes, on four nodes; takes SERVER=PATH and OPTIONS="..."
	@$(TESTBED) up --nodes 4
	@$(INSIDE) python -m tests.bench.unattended $(OPTIONS)

bench-outages:  ## Measure what MQTT clients see while a member is down, on four nodes; takes SERVER=PATH and OPTIONS="..."
	@$(TESTBED) up --nodes 4
	@$(INSIDE) python -m tests.bench.outages $(OPTIONS)

bench-aged:  ## Age a real cluster on four nodes, run operations on it, and plot its memory and volume use; takes SERVER=PATH and OPTIONS="..."
	@$(TESTBED) up --nodes 4
	@$(INSIDE) python -m tests.bench.aged $(OPTIONS)

bench-next:  ## Measure an upgrade to an unknown release on four nodes; takes SERVER=PATH, NEXT=PATH and OPTIONS="..."
	@$(TESTBED) up --nodes 4
	@$(INSIDE) python -m tests.bench.next_release $(OPTIONS)

bench-offline: up  ## Measure an upgrade to a release that cannot run beside the current one; takes SERVER=PATH and NEXT=PATH
	@$(INSIDE) python -m tests.bench.offline_upgrade

chaos: up  ## Test with damaged input, then inject random faults and check for lost writes, lost messages and false alarms
	@INPUTS=100000 $(INSIDE) pytest -n 2 -q -k corrupted_documents tests/unit/plugins/module_utils/base/test_untrusted.py
	@$(INSIDE) python -m tests.bench.chaos

real:  ## Test a real RobustMQ server: SERVER=PATH [NEXT=PATH] are binaries or image archives; CORE=1 runs only the core tests
	@SERVER="$(SERVER)" NEXT="$(NEXT)" $(INSIDE) python -m tests.scripts.real $(if $(CORE),--core)

env:  ## Print the environment variables for a shell: eval "$$(make -s env)"
	@$(PYTHON) -m tools.environment exports

pins:  ## Regenerate the pinned requirements from requirements/*.in; LISTS="NAME ..." selects lists
	@$(INSIDE) python -m tools.pin $(LISTS)

clean:  ## Remove build output, logs and tool caches from the checkout; keep the cluster and the user's cache
	@$(PYTHON) -m tools.clean
