name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # .ci/run installs Debian's packages, and its tests create network namespaces.
      image: golang:1.27-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # earlier releases are built from history
          persist-credentials: false
      - run: git config --system --add safe.directory '*'
      - uses: actions/cache@v4
        with:
          path: |
            /go/pkg/mod
            ~/.cache/go-build
            ~/.cache/pyvnode
          key: linux-${{ hashFiles('go.sum', '.ci/run') }}
          restore-keys: linux-
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: .ci/run

  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27' # go.mod would select 1.27.0, without its later fixes
          check-latest: true
      # With CI set, a test fails instead of skipping if an optional program is missing.
      - run: env -u CI make test
