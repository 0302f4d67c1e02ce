# Runs the linters and the README's tests. The tiers ci and full need the data sets, and are not run here.
name: checks

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: checks-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [lint, test]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      # A shallow clone is enough, because the basic tier builds no earlier release.
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-go@44694675825211faa026b3c33043df3e48a5fa00 # v6.0.0
        with:
          go-version: "1.27"
          check-latest: true
      # Nodes in tests raise an alarm unless 4 GiB remain free beside Go's caches.
      - name: Free disk space
        if: matrix.part == 'test'
        run: sudo rm -rf /usr/local/lib/android
      - run: .ci/check ${{ matrix.part }}
