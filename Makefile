# "make help" lists the tasks. Building, the demo and the tests need Go and bash; other tasks say what else they need.

.DEFAULT_GOAL := build
GO ?= go
VERSION ?= $(shell scripts/version)
REVISION = $(shell scripts/version --revision)
# The settings of a release, so that tests, lint and packages share compiled code. Leaving out debugging data makes
# the compiler faster. In a source archive, Go would stamp the program with the commit of an enclosing repository.
export CGO_ENABLED ?= 0
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -gcflags=all=-dwarf=false $(if $(wildcard .git),,-buildvcs=false)

.PHONY: help build install recount-page test test-long cover quick lint docs race race-core race-build package release-check bench compare soak fuzz demo demo-election belenios demo-charity demo-resources interop releases natlab platforms browser pictures genservice instservice

help: ## list the tasks
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-15s %s\n", $$1, $$2 }' $(firstword $(MAKEFILE_LIST))

PROGRAM = -tags recountpage -ldflags "-s -w -X main.version=$(VERSION) -X main.revision=$(REVISION)" ./cmd/pyvnode

build: recount-page ## build bin/pyvnode
	GOGC=400 $(GO) build -o bin/pyvnode $(PROGRAM)

install: recount-page ## install pyvnode into Go's bin directory, or into GOBIN
	GOGC=400 $(GO) install $(PROGRAM)

# The generator runs on this machine, even if the program is built for another.
recount-page: ## build cmd/pyvnode/recount.html, the page that recounts in a browser
	GOGC=400 GOOS= GOARCH= $(GO) run ./node/frontend/web/recountpage cmd/pyvnode/recount.html

# "make lint" runs vet.
GO_TEST = GOGC=400 scripts/test $(GO) test -p 4 -vet=off -shuffle=on -timeout 30m

test: ## run the Go tests of every package, without the long ones
	$(GO_TEST) -short ./...
	@printf '\n"make test-long" adds the long tests: simulations, walkthroughs, demos and exhaustive comparisons.\n'

# Linking the other packages' tests again would add minutes to CI.
HAVE_LONG_TESTS = $(sort $(dir $(shell grep -rlF --include='*_test.go' 'testing.Short()' .)))

# p2p starts first, because its tests mostly wait. SKIP names tests to leave out, as in "TestA|TestB".
test-long: ## run the long tests: simulations, walkthroughs, demos and exhaustive comparisons
	tests=$$(scripts/long-tests $(HAVE_LONG_TESTS)) && $(GO_TEST) -run "$$tests" $(if $(SKIP),-skip '^($(SKIP))$$') ./p2p $(HAVE_LONG_TESTS)

cover: ## run the short tests and all command scripts, print each package's coverage, and write bin/cover.out
	scripts/cover bin/cover.out env $(GO_TEST)

# Shuffling would disable Go's test cache. Three packages are left out, because the cache cannot see which files their
# child processes read.
quick: ## rerun only the tests that a change affects, without the end-to-end tests, the simulation and repocheck
	GOGC=400 $(GO) test -p 4 -vet=off -short $$($(GO) list ./... | grep -vE '/(e2e|simulation|repocheck)$$')

# The race detector makes tests ten times slower, so packages without concurrency are left out. Of the command line's
# tests, only one has concurrent writers. Exhaustive tests try fewer cases: see ledger/ledgertest/race.go.
UNRACED = cmd/pyvnode cmd/pyvnode/% ledger/book/report ledger/count \
	ledger/election ledger/election/ranked ledger/handover ledger/proof ledger/sealed/ceremony ledger/store/raw \
	legacy/chainfile legacy/client legacy/dataroot legacy/wire node/apps/ballots/cards \
	node/apps/ballots/roll node/apps/books/bank node/apps/books/treasury/% node/services/logo node/core/operations node/apps/ballots/ballotops node/core/original/desktop node/base/settings node/base/text/% scripts/%
RACE_GO = GOGC=400 CGO_ENABLED=1 $(GO)
race: ## run the tests of concurrent code with the race detector; needs a C compiler
	$(RACE_GO) test -race -vet=off -p 3 -shuffle=on -timeout 1h ./p2p $(filter-out $(addprefix $(shell $(GO) list -m)/,$(UNRACED)),$(shell $(GO) list ./...))
	$(RACE_GO) test -race -vet=off -run '^TestNodesKilled$$' ./cmd/pyvnode/e2e

# CI races only the packages in which most goroutines meet, and compiles them ahead while other tests wait.
RACE_CORE = ./p2p ./p2p/relay ./node ./node/core ./ledger/store ./ledger/store/pebbledb ./ledger/count/livecount ./legacy ./node/core/records/intake \
	./node/apps/ballots/casting ./node/core/tlog/cosign ./node/frontend/console/feed
race-core: ## run the race detector on the most concurrent packages only, as CI does
	$(RACE_GO) test -race -vet=off -p 3 -shuffle=on -timeout 30m -short $(RACE_CORE)

race-build:
	$(RACE_GO) build -race $(RACE_CORE)

lint: ## run the linters and the API check; needs git, curl, Node.js, Python and shellcheck
	GOGC=400 scripts/lint

docs: ## regenerate the command reference, openapi.json and the tables of verdicts and stores
	$(GO) test -run '^TestManual$$' ./cmd/pyvnode/rootcmd -update
	$(GO) test -run '^TestOpenAPI$$' ./node/frontend/console/api -update
	$(GO) test -run '^TestStoreTable$$' ./node -update-docs
	$(GO) test -run '^TestVerdictTable$$' ./ledger/election ./ledger/book -update-docs

package: ## build archives, Debian packages and container images in dist/; needs git, dpkg-deb and zip
	GOGC=400 scripts/package

release-check: build ## run the checks that CI leaves for a release: all packages, platforms, releases, routers and races; needs root
	scripts/release-check

demo: build ## run nodes that sync, recover from an outage and catch a cheat
	scripts/demo bin/pyvnode

demo-election: build ## hold an election of 300 members on five nodes
	scripts/demo-election bin/pyvnode

belenios: build ## hold a secret ballot on four nodes, and check its archive with belenios-tool
	work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && scripts/demo-secret bin/pyvnode "$$work" && scripts/belenios "$$work"/*.bel

demo-charity: build ## keep a charity's books for a month on four nodes
	scripts/demo-charity bin/pyvnode

demo-resources: build ## allocate and use the hours of a shared machine
	scripts/demo-resources bin/pyvnode

interop: build ## test the original server's programs against nodes; needs Python
	scripts/interop bin/pyvnode

releases: build ## test a network with the latest release, and upgrades from every release; needs git
	scripts/releases bin/pyvnode

natlab: build ## test nodes behind simulated routers; needs root, iproute2 and nftables
	scripts/natlab bin/pyvnode

platforms: ## test the arm64 and Windows builds in emulators; needs qemu-user, and Wine or root and debootstrap
	scripts/platforms

browser: build ## test the pages in a browser; needs Node.js and Chromium
	scripts/browser bin/pyvnode

genservice: ## print the systemd unit
	@$(GO) run ./cmd/pyvnode service print

instservice: ## install the program and its systemd service; run it as root, after "make build"
	install -m 755 bin/pyvnode /usr/local/bin/pyvnode
	/usr/local/bin/pyvnode service install

pictures: build ## run the browser tests and update docs/images
	scripts/browser bin/pyvnode --pictures

bench: build ## run all benchmarks, those of docs/design/benchmarks.md first; over four hours and about 7 GB of disk
	scripts/bench bin/pyvnode

compare: build ## compare the speed of a node and the original server; needs Python
	scripts/compare bin/pyvnode

soak: build ## run long tests with kills, corruption, large ledgers and fuzzing; about three hours
	scripts/soak

fuzz: ## run each fuzz target for FUZZTIME (default 30s)
	scripts/fuzz
