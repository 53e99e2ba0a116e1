name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    name: scripts/test ${{ matrix.tier }}
    strategy:
      fail-fast: false
      matrix:
        tier: ["", all, release]
    runs-on: ubuntu-latest
    # The tests install Debian packages, and create namespaces, mounts and cgroups.
    container:
      image: node:20-bookworm
      options: --privileged --cgroupns=host
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade test builds releases from the history
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --system safe.directory '*' && scripts/test ${{ matrix.tier }}
