# What can be done with a checkout. Go is all it takes; see README.md.

.DEFAULT_GOAL := build
GO ?= go
VERSION ?= $(shell scripts/version)
REVISION = $(shell git rev-parse HEAD 2>/dev/null)
# As in what we release, so that Go compiles a package once for tests, lint, demos and releases, in whichever clone.
export CGO_ENABLED ?= 0
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath

.PHONY: help build test lint docs race package bench compare soak fuzz demo demo-election belenios demo-charity demo-resources interop releases natlab platforms browser pictures genservice instservice

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-13s %s\n", $$1, $$2 }' $(firstword $(MAKEFILE_LIST))

build: ## bin/pyvnode
	$(GO) build -ldflags "-X main.version=$(VERSION) -X main.revision=$(REVISION)" -o bin/pyvnode ./cmd/pyvnode

test: ## all tests, about five minutes on two cores
	GOGC=400 $(GO) test -p 4 -vet=off -shuffle=on -timeout 20m ./cmd/pyvnode ./p2p ./... # those that take longest first, which often wait; make lint has vet

# Go 1.26 gives one race context to all timers of a synctest bubble. When two threads fire some of them at once, which they
# may, the detector itself crashes. Go 1.27 mended that (https://github.com/golang/go/issues/78156).
#
# Under the detector all takes about ten times as long, so it has no tests of packages that run nothing at once. The command
# line is one of them but for one test, in which real nodes are written to from several sides and killed; its other tests
# would mostly wait for processes to start. Tests that try one thing often do it less: see ledger/ledgertest/race.go.
UNRACED = cmd/pyvnode cmd/pyvnode/legacycmd cmd/pyvnode/terminal ledger/count ledger/election ledger/proof ledger/store/raw \
	legacy/chainfile legacy/client legacy/dataroot legacy/wire node/access/authority node/ballots/roll node/settings
race: ## tests of what runs at once, under the race detector; fetches a newer Go for it
	GOTOOLCHAIN=go1.27.3+auto CGO_ENABLED=1 $(GO) test -race -vet=off -shuffle=on -timeout 20m \
		$(filter-out $(UNRACED:%=$(shell $(GO) list -m)/%),$(shell $(GO) list ./...))
	GOTOOLCHAIN=go1.27.3+auto CGO_ENABLED=1 $(GO) test -race -vet=off -run '^TestNodesKilled$$' ./cmd/pyvnode

lint: ## format, vet, staticcheck, known vulnerabilities
	scripts/lint

docs: ## write into docs/ what it takes from the code: the help of commands, the tables of verdicts
	$(GO) test -run '^TestManual$$' ./cmd/pyvnode -update
	$(GO) test -run '^TestOpenAPI$$' ./node/web/console -update
	$(GO) test -run '^TestVerdictTable$$' ./ledger/election ./ledger/book -update-docs

package: ## dist/: archives for every system we support, and Debian packages; needs Debian's dpkg-deb and zip
	scripts/package

demo: build ## the main job on real records, each step checked
	scripts/demo bin/pyvnode

demo-election: build ## an election of 300 members on five real nodes, each step checked
	scripts/demo-election bin/pyvnode

belenios: build ## a secret ballot on four real nodes, whose archive programs of Belenios take, and refuse once it is tampered with
	work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && scripts/demo-secret bin/pyvnode "$$work" && scripts/belenios "$$work"/*.bel

demo-charity: build ## a charity's month on four real nodes, each step checked
	scripts/demo-charity bin/pyvnode

demo-resources: build ## hours of a machine, handed out and used, each step checked
	scripts/demo-resources bin/pyvnode

interop: build ## the original server's own programs against nodes; needs Python and, the first time, PyPI
	scripts/interop bin/pyvnode

releases: build ## nodes of released versions and today's in one network; builds them from history the first time
	scripts/releases bin/pyvnode

natlab: build ## real nodes behind simulated routers, in network namespaces; needs root, iproute2 and nftables
	scripts/natlab bin/pyvnode

platforms: ## the programs for linux/arm64 and Windows, under qemu-user and Wine; the first time it needs root and debootstrap
	scripts/platforms

browser: build ## the pages of real nodes in a real browser; needs Node.js, Chromium and, the first time, npm's packages
	scripts/browser bin/pyvnode

genservice: ## print the unit file with which systemd runs a node
	@$(GO) run ./cmd/pyvnode service print

instservice: ## as root, after "make build": install the program and its service
	install -m 755 bin/pyvnode /usr/local/bin/pyvnode
	/usr/local/bin/pyvnode service install

pictures: build ## the same, and the pictures of docs/images anew
	scripts/browser bin/pyvnode --pictures

bench: build ## the tables of docs/benchmarks.md: about 80 minutes, and 5 GB of disk
	scripts/bench bin/pyvnode

compare: build ## a node and the original server, asked by the same Python client: three minutes; needs Python and, the first time, PyPI
	scripts/compare bin/pyvnode

soak: build ## kills by the hundred, flips by the thousand, networks, a million records, fuzzing: about two hours
	scripts/soak

fuzz: ## every fuzz target for FUZZTIME (30s)
	scripts/fuzz
