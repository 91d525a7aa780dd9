# `make` lists the targets. Only Go is needed; .github/CONTRIBUTING.md says which targets use other programs too.

GO ?= go
FUZZTIME ?= 5s
MUTANTS ?= 100000
LIVES ?= 1h
SEED ?= 1

# The programs say their version: make build VERSION=v0.3.0. The commit is part of it.
VERSION ?=
COMMIT = $(shell git describe --always --dirty --exclude '*' 2>/dev/null)
LDFLAGS = -s -w -X redislab/node/base/product.Stamp=$(if $(VERSION),$(VERSION)+)$(COMMIT)

# Images get this tag beside latest. What stands before their names: make image IMAGE_PREFIX=registry.example.com/team/
IMAGE_TAG = $(subst +,-,$(or $(VERSION),$(COMMIT),devel))
IMAGE_PREFIX ?=
# What the images are built on, instead of Debian's slim image: make image BASE=ubuntu:24.04
BASE ?=

# Systems other than Linux that the code is made for.
SYSTEMS ?= windows darwin

# Nothing here needs C or debug information, and every target shares one build cache. Packages are compiled side by side, so each gets one
# thread. Inlining takes a third of the compiler's time, so of the modules on HOSTS, only the packages in HOT get it: they serve
# commands, simulate and draw. The standard library gets it as the default, because Go doesn't apply the pattern std to a package that
# only a test imports. With that pattern, many tests would compile the library and everything above it again.
# Keep go-redis out: since 9.23, its generic fields make the compiler write 2,900 methods again for each package that sees a client.
HOSTS = redislab github.com golang.org dario.cat go.opentelemetry.io go.uber.org go.yaml.in mvdan.cc honnef.co
HOT = golang.org/x/crypto/... github.com/yuin/gopher-lua/... github.com/zeebo/... github.com/charmbracelet/x/ansi/... \
	github.com/clipperhouse/... github.com/rivo/... github.com/mattn/go-runewidth redislab/node/... redislab/lab/... redislab/tui/internal/ui/widget
# These are within HOT, but only direct or test the others.
COLD = redislab/lab/twin/... redislab/lab/control/... redislab/lab/backend/conformance redislab/lab/internal/tests/... \
	redislab/lab redislab/lab/inproc redislab/lab/proc redislab/lab/explore redislab/lab/sweep redislab/lab/commands \
	redislab/lab/examples redislab/lab/miniredis/... redislab/lab/internal/faults/slotproxy \
	$(addprefix redislab/lab/internal/part/,binding clients faults launch moments reshape) \
	$(addprefix redislab/lab/internal/clients/,adopt goredis load) \
	redislab/node/client/cli redislab/node/internal/part/debugcmd redislab/node/internal/wiretest \
	redislab/node/internal/nodetest redislab/node/engine/command/gen
export CGO_ENABLED ?= 0
ifeq ($(MAKELEVEL),0)
inline = $(foreach p,$1,'-gcflags=$p=-dwarf=false -c=1')
no-inline = $(foreach p,$1,'-gcflags=$p=-dwarf=false -c=1 -l')
export GOFLAGS := $(call inline,all) $(call no-inline,$(HOSTS:=/...)) $(call inline,$(HOT)) $(call no-inline,$(COLD)) $(shell $(GO) env GOFLAGS)
endif
# The compiler and most tests are short-lived, and need not collect garbage often.
FEWER_COLLECTIONS = GOGC=200
# The cores are busy with other packages, so a second thread for a compiler's garbage collector only costs CPU time.
ONE_THREAD_EACH = -toolexec 'env GOMAXPROCS=1'
# Linux takes freed memory back only when it needs it, so the next test gets that memory without page faults.
KEEP_PAGES = GODEBUG=madvdontneed=0,$(GODEBUG)

# Tests of several packages run side by side, since many of them wait for servers. The time limit is far above what all take on a
# busy machine: it is there for a test that hangs. make check vets the code.
TESTLIMITS = -p 5 -timeout 40m -vet=off
# The tests of make test seldom wait. On two cores, five packages at once only take turns, which costs a tenth more CPU time than three.
FEWER_PACKAGES = $(if $(filter 1 2,$(shell getconf _NPROCESSORS_ONLN 2>/dev/null)),-p 3)
TEST = $(FEWER_COLLECTIONS) $(GO) test $(ONE_THREAD_EACH) $(TESTLIMITS)
# $(call run-tests,PACKAGES) is like TEST, but shows its progress and counts the results.
run-tests = $(FEWER_COLLECTIONS) GO='$(GO)' $(GO) run ./.ci/runtests $1 $(ONE_THREAD_EACH) $(TESTLIMITS)

# Flags of go test, and of the program that `make lab` or `make bench` runs: make lab ARGS='--lang zh'
TESTFLAGS ?=
ARGS ?=

# Where Go code is, and its packages: ./... leaves out folders that begin with a dot.
CODE = $(wildcard lab node exercises tui docker .ci)
PACKAGES = ./... ./.ci/dist ./.ci/longtests ./.ci/promise ./.ci/repo ./.ci/runtests ./.ci/testmodule

# The packages that the test targets take instead of all: make test PKG=./node/redis/slot. Plain go test works too, but it lacks the flags above,
# and so compiles everything again.
PKG ?=
TESTED = $(or $(PKG),$(PACKAGES))

# What runs more than one goroutine on the same data. Short runs do without real Redis, in which no race can be found, and
# take a part of the lessons, in simulated time only.
RACE_PACKAGES = ./exercises/... ./node/internal/wiretest ./node/io/host ./node/io/link ./node/io/transport ./node/engine/persist ./lab/... \
	./tui/internal/lesson/session ./tui/internal/lesson/headless ./tui/internal/class/roster ./tui/internal/class/teacher ./tui/internal/lesson/savedtest ./tui/internal/lesson/assertions
# The sample leaves out what only computes or plays more of the same on those nodes, such as evidence, twin and the lessons.
RACE_SAMPLE = $(filter ./node/%,$(RACE_PACKAGES)) ./lab/inproc ./lab ./exercises/kit \
	./lab/internal/part/clients ./lab/internal/part/faults ./lab/internal/part/fleet ./lab/internal/part/moments \
	./lab/base/clock ./lab/control ./lab/miniredis ./lab/backend/netfault ./lab/proc \
	./lab/internal/faults/balancer ./lab/internal/nodes/eventlog ./lab/internal/sockets/forward ./lab/internal/clients/gateway ./lab/internal/clients/ledger \
	./lab/internal/runtime/lifetime ./lab/internal/clients/load ./lab/internal/clients/tap ./lab/internal/clients/traffic

.PHONY: help lab practice containers generate test test-all test-long test-release one-address findings picture screens lint check manifests race race-sample bench compat lives explore fuzz mutants program build image systems dist module export test-module release
.DEFAULT_GOAL := help

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-18s %s\n", $$1, $$2 }' Makefile

lab: build ## build the programs in bin, and open the lab in the terminal
	@./bin/redislab $(ARGS)

practice: program ## write a Go client that survives: exercises that you solve in ~/redislab-practice (ARGS=--help)
	@./bin/redislab practice --source . $(ARGS)

# The lesson that walks through each topology.
TOPOLOGY ?= cluster
LESSON_single = single/first-node
LESSON_one-to-one = replication/read-only
LESSON_replicated = $(LESSON_one-to-one)
LESSON_one-to-many = replication/first-write
LESSON_master-replica = $(LESSON_one-to-many)
LESSON_master-slave = $(LESSON_one-to-many)
LESSON_sentinel = sentinel/failover
LESSON_cluster = cluster/tour
TOPOLOGY_LESSON = $(or $(LESSON_$(TOPOLOGY)), \
	$(error TOPOLOGY must be one of: $(sort $(patsubst LESSON_%,%,$(filter LESSON_%,$(.VARIABLES))))))
# The number of a document whose main route is played instead.
DOCUMENT =
WALKTHROUGH = $(if $(DOCUMENT),document-$(DOCUMENT:document-%=%),$(TOPOLOGY_LESSON))
# The image whose server the nodes run, instead of the lab's. Only the command line sets it, since many CI jobs export an IMAGE.
IMAGE =
CONTAINER_BACKEND = --backend $(if $(IMAGE),docker-redis --server $(IMAGE),docker)

containers: build ## in containers, a walkthrough (DOCUMENT=1 to 5) or a lesson (TOPOLOGY=single, replicated, master-replica, sentinel or cluster); IMAGE=redis:8
	@./bin/redislab run $(CONTAINER_BACKEND) $(ARGS) $(if $(DOCUMENT),--main-route )$(WALKTHROUGH)
	@echo
	@echo "The lab has removed its containers. To take the steps yourself:"
	@echo "  bin/redislab $(CONTAINER_BACKEND) $(WALKTHROUGH)"
ifeq ($(DOCUMENT),)
	@echo "To keep the nodes running:"
	@echo "  bin/redislab up $(TOPOLOGY) $(CONTAINER_BACKEND)"
endif

# `go doc ./node/testkit/testset` says how a test names its set.
test: ## run the tests that need only Go, with the lessons in simulated time (PKG=./lab TESTFLAGS=-v)
	@REDISLAB_TESTS= $(KEEP_PAGES) $(call run-tests,$(TESTED)) $(FEWER_PACKAGES) $(TESTFLAGS)

test-all: ## also the long tests, and those with real Redis, Chromium and Docker
	@REDISLAB_TESTS=all $(KEEP_PAGES) $(call run-tests,$(TESTED)) $(TESTFLAGS)
	@$(if $(PKG),,$(MAKE) --no-print-directory -j3 one-address module manifests findings)

# These packages take longest, so they start first.
SLOWEST = ./tui/internal/cli ./docker ./.ci/repo ./node/internal/wiretest ./lab/twin ./tui/internal/page/lesson ./tui/internal/lesson/diagnosis

test-long: # only what test-all adds to test
	@long=$$($(GO) run ./.ci/longtests $(SLOWEST) $(PACKAGES)) && \
		REDISLAB_TESTS=all $(KEEP_PAGES) $(call run-tests,$$long) $(TESTFLAGS)

test-release: image ## also every seed, every lesson on every backend, make race, and Windows under Wine (hours)
	@REDISLAB_TESTS=release $(call run-tests,$(TESTED)) -timeout 4h $(TESTFLAGS)
	@$(if $(PKG),,$(MAKE) --no-print-directory one-address module manifests systems race explore lives LIVES=5m)
	@$(if $(PKG),,[ "$$(uname)" != Linux ] || .ci/like-mac $(MAKE) --no-print-directory test)

generate: ## write anew what comes from our own code: screens, answers, tables and the manual's output (PKG=./lab)
	@GO='$(GO)' .ci/generate '$(TESTED)' env $(TEST)
	@$(if $(PKG),,$(MAKE) --no-print-directory manifests TESTFLAGS=-update)

one-address: build ## take the first path on a machine that has only the loopback address 127.0.0.1, as macOS does
	@.ci/one-address bin/redislab run --mode do --backend inproc first-path

findings: # the parts of make explore that CI runs: the reports' causes and advice, and a sample of simulated against real time
	cd lab/explore/libraries && $(GO) test -vet=off -run TestFindingsAreExplained/go-redis .
	cd lab/explore/libraries && REDISLAB_TESTS=all $(GO) test -vet=off -count=1 -parallel 3 -run AgreesWithRedis .

lint: # the linters alone
	@GO='$(GO)' .ci/lint $(TESTED)

check: lint ## gofmt, go mod tidy, and golangci-lint with go vet and staticcheck
	@bad=$$(gofmt -l $(CODE)); test -z "$$bad" || { echo "gofmt -w needed:"; echo "$$bad"; exit 1; }
	$(GO) mod tidy -diff
	cd lab/explore/libraries && $(GO) vet . && $(GO) mod tidy -diff
	cd lab/miniredis/compare && $(GO) vet . && $(GO) mod tidy -diff

manifests: ## check docker/kubernetes against the types of Kubernetes (a Go module of its own)
	cd docker/kubernetes && $(GO) vet . && $(GO) test -vet=off -count=1 $(TESTFLAGS) .

# GOMAXPROCS keeps package testset from giving these tests only one thread.
race: ## run the tests of what is concurrent under the race detector
	@REDISLAB_TESTS=all GOMAXPROCS=2 CGO_ENABLED=1 $(call run-tests,$(RACE_PACKAGES)) -race -short -p 3 $(TESTFLAGS)

race-sample: ## the part of make race that CI runs: the tests of make test, in fewer packages
	@REDISLAB_TESTS= GOMAXPROCS=2 CGO_ENABLED=1 $(KEEP_PAGES) $(call run-tests,$(RACE_SAMPLE)) -race -short -p 3 $(TESTFLAGS)

picture: ## film the tour for the README's animated picture (two minutes)
	$(GO) test ./tui/internal/cli -count=1 -run TestPicture -picture ../../screen.svg

screens: ## write screenshots of an election, a split brain, a reshard and hash tags to bin/screens (ten minutes)
	mkdir -p bin/screens
	$(GO) test ./tui/internal/cli -count=1 -timeout 30m -run TestScreenshots -screens ../../../bin/screens

bench: ## measure against redis-server in one interleaved run (ARGS=--help)
	@$(GO) run ./node/cmd/bench $(ARGS)

compat: ## compare the server with real Redis; no test may be skipped because Redis is missing
	@REDISLAB_TESTS=all CI=true $(call run-tests,./node/... ./lab/proc ./lab/internal/tests/lives ./tui/internal/lesson/console) -count=1 $(TESTFLAGS)

lives: ## run three soak tests, each for LIVES (1h): with processes, in simulated time, and on clusters (ARGS='-lives.seed 100')
	REDISLAB_TESTS=all $(TEST) -count=1 -v -timeout 0 $(TESTFLAGS) -run 'Lives$$' ./lab/internal/tests/lives -args -lives.for $(LIVES) $(ARGS)

explore: export REDISLAB_TESTS = release
explore: ## run the fault search at length, and measure the figures in lab/docs/MEASUREMENTS.md (SEED=1)
	$(TEST) -count=1 -v -timeout 0 -run Trial ./lab/explore
	REDISLAB_SEED=$(SEED) $(TEST) -count=1 -v -run TestFlawsAreFound ./lab/explore
	REDISLAB_SCHEDULES=10000 $(TEST) -count=1 -v -timeout 0 -run CorrectedServices ./lab/explore
	cd lab/explore/libraries && $(GO) test -count=1 -v -timeout 40m .

fuzz: ## run every fuzz target for FUZZTIME (5s)
	@set -e; for f in $$(grep -rl --include='*_test.go' '^func Fuzz' $(CODE)); do \
		for t in $$(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' $$f); do \
			echo "$$t in $$(dirname $$f)"; \
			REDISLAB_TESTS=all $(GO) test -run '^$$' -fuzz "^$$t\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 10x ./$$(dirname $$f); \
		done; done

mutants: ## run every fuzz target on damaged copies of the inputs it begins with, MUTANTS (100000) of each: ten times as fast
	REDISLAB_TESTS=all $(GO) test -run '^Fuzz' -timeout 0 -v $(sort $(dir $(shell grep -rl --include='*_test.go' 'mutate[.]Fuzz' $(CODE) | sed 's|^|./|'))) -args -mutants $(MUTANTS)

program: # bin/redislab alone
	@CGO_ENABLED=0 $(FEWER_COLLECTIONS) GO='$(GO)' .ci/build-program ./tui/redislab $(ONE_THREAD_EACH) -ldflags '$(LDFLAGS)' -o bin/redislab

build: program ## build bin/redislab, bin/redislab-node, and for containers bin/redislab-relay
	@CGO_ENABLED=0 $(FEWER_COLLECTIONS) $(GO) build -ldflags '$(LDFLAGS)' -o bin/redislab-node ./node/cmd/redislab-node
	@CGO_ENABLED=0 GOOS=linux $(GO) build -ldflags '$(LDFLAGS)' -o bin/redislab-relay ./docker/relay/redislab-relay
	@cp docker/docker-entrypoint.sh bin/

# $(call build-image,STAGE,NAME)
build-image = docker build --target $1 -t $(IMAGE_PREFIX)$2 -t $(IMAGE_PREFIX)$2:$(IMAGE_TAG) -f docker/Dockerfile --build-arg BASE=$$base \
	$(addprefix --label org.opencontainers.image.,title=$2 version=$(IMAGE_TAG) revision=$(COMMIT)) bin

# Containers run programs for Linux, whatever this machine runs.
image: export GOOS = linux
image: build ## build the Docker images redislab, redislab-node and redislab-redis: make image VERSION=v0.3.0
	env -u GOOS $(GO) run ./.ci/dist -licences bin
	base=$$(docker/base-image $(BASE)) && $(call build-image,node,redislab-node) && \
		$(call build-image,redis,redislab-redis) && $(call build-image,redislab,redislab)
	@[ "$$(env -u GOOS $(GO) env GOOS)" = linux ] || env -u GOOS $(MAKE) --no-print-directory build

systems: ## run go vet for Windows and macOS
	@for system in $(SYSTEMS); do echo "go vet for $$system"; GOOS=$$system $(GO) vet ./... || exit 1; done

dist: ## make archives and packages for all systems in bin/dist: make dist VERSION=v0.3.0
	$(GO) run ./.ci/dist -version $(or $(VERSION),$(COMMIT),devel) -ldflags '$(LDFLAGS)' $(DISTFLAGS) bin/dist
	@ls -l bin/dist

module: ## test the module that other projects add, with the oldest versions that it allows, and compare with miniredis
	@.ci/harness/check $(TESTFLAGS)
	cd lab/miniredis/compare && $(GO) test -vet=off $(TESTFLAGS) .

# What that module has besides the lab, and its path if that isn't redislab. Only the command line sets them.
WITH =
MODULE =
EXPORT = .ci/harness/export $(addprefix --with ,$(WITH)) $(if $(MODULE),--module '$(MODULE)')

export: ## write that module to a new folder: make export DIR=PATH (WITH=docker adds containers; MODULE= renames it)
	@$(EXPORT) "$(or $(DIR),$(error name a new folder: make export DIR=PATH))"

# With make -C, PWD is still the caller's folder.
test-module: ## make a folder in your module a test module with that copy: make test-module DIR=PATH (WITH= and MODULE= too)
	@dir="$(or $(DIR),$(error name a folder in your module: make test-module DIR=PATH))"; \
		case $$dir in /*) ;; *) dir="$(PWD)/$$dir" ;; esac; \
		GOWORK=off $(GO) run ./.ci/testmodule -lab '$(or $(MODULE),redislab)' "$$dir" $(EXPORT)

release: ## tag that module, for go get: make release VERSION=v0.3.0 MODULE=git.example.com/tools/redislab.git (WITH=docker)
	@$(EXPORT) --tag $(VERSION)
