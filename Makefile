# Tasks for contributors. To list them: make help
.DEFAULT_GOAL := help
MVN = ./mvnw -B
# Tests are selected by tags, and then by name.
ALL = -Dgroups='!containers'
ONLY_ITS = -Dtest=NoUnitTest -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
# Some modules compile against the shaded client, which exists only after the phase package.
UNIT_TESTS = -Denforcer.skip -Dforbiddenapis.skip -Dmaven.deploy.skip package
FORMER_CLIENTS = -Dmaven.test.skip -Dspotless.check.skip -Djapicmp.skip $(UNIT_TESTS)
MODULE ?=
# These two modules have their tests in a module of their own.
TESTS_OF_MODULE = $(MODULE)$(if $(filter lease-raft lease-server,$(MODULE)),/tests)
SEED ?=
RUNS ?= 10000
VARIANT ?=
# With SEED, simulate one run unless RUNS is set explicitly.
SIM_RUNS = $(if $(SEED),$(if $(filter file,$(origin RUNS)),1,$(RUNS)),$(RUNS))
SERVERS ?= LEASEHOLD,ETCD
NODES ?= 3
HOURS ?= 1
ARGS ?=
SHA256 = $(if $(shell command -v sha256sum),sha256sum,shasum -a 256)
PYTHON = . ../examples/python ../../tests/deploy/src/test/python

##@ Start here

.PHONY: up
up: ## Start a local cluster; NODES=1, 3 or 5.
	./leasehold up --nodes $(NODES)

.PHONY: down
down: ## Stop the local cluster.
	./leasehold down

.PHONY: test
test: ## Run the unit tests, the simulation and the layering rules; starts no clusters.
	$(MVN) $(UNIT_TESTS)

.PHONY: verify
verify: ## Run the unit tests, the simulations, and real members for leases, locks and failover.
	$(MVN) verify

.PHONY: verify-cluster
verify-cluster: ## Test the rest of the cluster: keys, watches, member changes, damaged files.
	$(MVN) -Dgroups='cluster & !tools & !long & !containers' -P '!tagged-modules' $(ARGS) verify

.PHONY: fmt
fmt: ## Format all sources; fixes a failed format check.
	$(MVN) -q $(ALL) -pl '!libs/bom' spotless:apply

.PHONY: jepsen
jepsen: jepsen-build ## Renew leases and take locks for two minutes, kill leaders, check the trace; SEED=n, ARGS="--faults mixed".
	./jepsen-style-tests/jepsen run --seconds 120 $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: bench
bench: bench-build ## Run benchmarks, ARGS="renew-leader grant-256 --target etcd"; ARGS=list lists them.
	./tests/bench/bench $(if $(filter list ceiling help,$(firstword $(ARGS))),,run) $(ARGS)

.PHONY: dist
dist: ## Build a release in dist/target, with checksums, an SBOM and a Maven repository.
	rm -rf dist/target
	$(MVN) -P dist deploy -DskipTests -Dmaven.install.skip "-DaltDeploymentRepository=staged::file://$(CURDIR)/dist/target/maven"
	cd dist/target && $(SHA256) leasehold[-_]* sbom.* $$(find maven -name '*.jar' -o -name '*.pom' | sort) >SHA256SUMS

##@ Other tasks

.PHONY: check
check: ## Run all static checks without tests: the format, and Error Prone and NullAway on JDK 21 or newer.
	$(MVN) $(ALL) -P format -DskipTests package

.PHONY: verify-tools
verify-tools: ## Test clients, scripts, the console, the integrations and the tools against real members.
	./tools/former-release
	$(MVN) -T1 -Dgroups='tools & !long & !containers' -pl '!clients/integrations/tests/boot-3' verify

.PHONY: verify-long
verify-long: ## Run the long tests, and those of verify-tools.
	./tools/former-release
	$(MVN) -T1 -Dgroups='(tools | long) & !containers' -Dtest.forks=1 -Dtest.jit=-XX:TieredStopAtLevel=4 -Dit.jdk=newest verify

.PHONY: coverage
coverage: ## Write a JaCoCo report of each module's unit tests; MODULE=lease-core selects one.
	find . -name jacoco.exec -delete
	$(MVN) -P 'coverage,!tagged-modules' -Dgroups='!tools & !long & !containers' $(if $(MODULE),-pl $(TESTS_OF_MODULE) -am) $(UNIT_TESTS)
	@find $(or $(MODULE),.) -path '*/target/site/jacoco/index.html'

.PHONY: mutations
mutations: ## List the changes to the lessor and the lock table that no unit test notices; ARGS=-DtargetClasses=Name.
	$(MVN) -pl lease-core -P mutations test-compile pitest:mutationCoverage $(ARGS)
	@echo lease-core/target/pit-reports/index.html

.PHONY: sim
sim: ## Run the simulation; SEED=n traces one run, RUNS=n sets the count, VARIANT=name injects a bug.
	$(MVN) -q -pl lease-core -am test-compile
	java -cp lease-core/target/classes:lease-core/target/test-classes \
	  io.leasehold.core.sim.SimulationMain $(or $(SEED),1) $(SIM_RUNS) $(or $(VARIANT),CORRECT)

.PHONY: it
it: ## Run the cluster tests (members, kills, snapshots, clients); TEST=Name runs one, SEED=n replays.
	$(MVN) -T1 $(ALL) -pl tests/cluster,tests/client -am verify $(ONLY_ITS) -Dleasehold.servers=$(SERVERS) $(if $(TEST),-Dit.test=$(TEST)) $(if $(SEED),-Dseed=$(SEED))

.PHONY: conformance
conformance: ## Test the clients for Java, Python and Node against the same rules; ADAPTER=command adds another.
	$(MVN) -T1 $(ALL) -pl tests/client -am verify $(ONLY_ITS) -Dit.test='*ConformanceIT' $(if $(ADAPTER),-Dadapter="$(ADAPTER)")

.PHONY: lint-clients
lint-clients: ## Check the format, style and types of the Python and Node clients; needs ruff, mypy and npm.
	cd clients/python && ruff format --config pyproject.toml --check $(PYTHON) && ruff check --config pyproject.toml $(PYTHON) && mypy
	cd clients/node && npm install --no-audit --no-fund && npm run check

.PHONY: lint-scripts
lint-scripts: ## Check the shell scripts and the workflow; needs shellcheck and actionlint.
	git grep -lE '^#!.*(ba|/)sh$$' | xargs shellcheck --external-sources --source-path=deploy/scripts:deploy
	shellcheck --shell=sh clients/leasectl/src/main/resources/io/leasehold/cli/*.sh
	actionlint

.PHONY: it-services
it-services: ## Test the integrations on Spring Boot 3.5, 4.0 and the newest, and the examples; TEST=Name runs one.
	$(MVN) $(ALL) -pl clients/integrations/tests/boot-3,clients/integrations/tests/boot-4,clients/integrations/tests/boot-newest -am verify $(ONLY_ITS) $(if $(TEST),-Dit.test=$(TEST))
	$(if $(TEST),,./clients/examples/check)

.PHONY: jepsen-build
jepsen-build: ## Build the server and the fault-injection tests.
	$(MVN) -q -pl lease-server,jepsen-style-tests -am package -DskipTests

.PHONY: jepsen-matrix
jepsen-matrix: jepsen-build ## Run every workload under every fault group and print a table; SEED=n.
	./jepsen-style-tests/jepsen matrix $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: soak
soak: jepsen-build ## Run fault-injection tests of all kinds for HOURS=h hours and print a table; SEED=n.
	./jepsen-style-tests/jepsen soak --hours $(HOURS) $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: soak-megabytes
soak-megabytes: jepsen-build ## Write values of 500 kB for an hour at the chart's sizes; disk and memory must level off; MINUTES=n.
	./jepsen-style-tests/jepsen run --sizes chart --workload lease-steady-100 --faults leader-kill --checkpoint-seconds 60 \
	  --snapshot-count 100000 --seconds $$((60 * $(or $(MINUTES),60))) $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: jepsen-life
jepsen-life: jepsen-build ## Run life-cycle runs with fresh seeds; ARGS="--hours 2", ARGS=--processes, SEED=n.
	./tools/former-release
	./jepsen-style-tests/jepsen life $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: jepsen-renewals
jepsen-renewals: jepsen-build ## Renew thousands of leases with faults on one member; no lease may be lost; SEED=n.
	./jepsen-style-tests/jepsen renewals $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: jepsen-losses
jepsen-losses: jepsen-build ## Inject power loss and torn writes on all members, bit flips and lost files; nothing acknowledged may be lost; SEED=n.
	./jepsen-style-tests/jepsen losses $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: jepsen-bank
jepsen-bank: ## Move money and run a schedule from Java, Python and Node under faults; SEED=n, ARGS=-Dfaults=40.
	cd clients/node && npm install --no-audit --no-fund
	$(MVN) -T1 $(ALL) -pl tests/client -am verify $(ONLY_ITS) -Dit.test=BankIT $(if $(SEED),-Dseed=$(SEED)) $(ARGS)

.PHONY: jepsen-deploys
jepsen-deploys: ## Stop, pause and cut off services in Java, Spring, Python and Node; SEEDS=n fresh seeds, or SEED=n.
	cd clients/node && npm install --no-audit --no-fund
	$(MVN) -T1 $(ALL) -pl tests/client -am verify $(ONLY_ITS) -Dit.test=DeploysIT $(if $(SEED),-Dseed=$(SEED),-Dseeds=$(or $(SEEDS),1)) $(ARGS)

.PHONY: jepsen-compare
jepsen-compare: jepsen-build ## Run the lease workloads on Leasehold and on Debian's etcd, and compare; SEED=n.
	./jepsen-style-tests/jepsen compare $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: jepsen-bugs
jepsen-bugs: jepsen-build ## Run members with known bugs, each of which must be caught; ARGS="--bug NAME".
	./jepsen-style-tests/jepsen bugs $(ARGS)

.PHONY: bench-locks
bench-locks: bench-build ## Benchmark locks with jetcd and with our client; ARGS="10 ETCD" runs against etcd.
	./tests/bench/bench client-locks $(ARGS)

.PHONY: bench-build
bench-build: ## Build the load generator and the members it starts.
	$(MVN) -q -pl tests/bench -am package -DskipTests

.PHONY: figures
figures: bench-build ## Measure and write the tables of performance.md; ARGS="etcd curator journalled" selects some.
	./tools/former-release
	$(if $(filter etcd,$(or $(ARGS),etcd)),npm install --no-audit --no-fund --prefix tests/bench/target etcd3@1.1.2)
	./tests/bench/bench figures $(ARGS)

.PHONY: bench-wide
bench-wide: bench-build ## Measure each feature through each interface; ARGS="lock node" selects, ARGS="--target former".
	npm install --no-audit --no-fund --prefix tests/bench/target redlock@5.0.0-beta.2 ioredis@5.4.1
	$(if $(findstring former,$(ARGS)),./tools/former-release && cd target/former-release && $(MVN) -q -pl :lease-spring-boot -am $(FORMER_CLIENTS))
	./tests/bench/bench wide $(ARGS)

.PHONY: bench-compare
bench-compare: bench-build ## Benchmark Leasehold and Debian's etcd alternately, ARGS="renew-leader --rounds 3".
	./tests/bench/bench compare $(ARGS)

.PHONY: bench-jmh
bench-jmh: bench-build ## Run micro-benchmarks, ARGS="LessorBenchmark -p leases=1000000"; ARGS=-l lists them.
	java -cp "tests/bench/target/classes:tests/bench/target/lib/*" org.openjdk.jmh.Main $(ARGS)

.PHONY: bench-client
bench-client: bench-build ## Benchmark one Java client that renews 100 000 leases; ARGS="10000 10 kill" kills members.
	./tests/bench/bench client-leases $(ARGS)

.PHONY: image
image: ## Build the image leasehold:local; without a registry, base images are built from Debian packages.
	./deploy/build-image

.PHONY: it-containers
it-containers: ## Run the container tests on the existing image; TEST=Name runs one.
	$(MVN) -T1 -Dgroups=containers -pl tests/deploy,jepsen-style-tests,clients/integrations/tests/boot-4 -am verify $(ONLY_ITS) $(if $(TEST),-Dit.test=$(TEST))

.PHONY: run-local
run-local: up ## Alias for up.

.PHONY: clean
clean: ## Remove build output; keeps the local cluster's data.
	$(MVN) -q clean

.PHONY: help
help: ## Show this list.
	@awk -F ':.*## ' '/^##@ / { print gap substr($$0, 5); gap = "\n" } /^[a-z-]+:.*## / { printf "  %-16s %s\n", $$1, $$2 }' Makefile
