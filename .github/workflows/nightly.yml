name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - id: list
        shell: bash
        run: |
          suites=$(.ci/run --all --list | jq --raw-input --null-input --compact-output '[inputs | split("\t")[0]]')
          echo "suites=$suites" >>"$GITHUB_OUTPUT"

  suite:
    needs: list
    name: ${{ matrix.suite }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    env:
      # One step with its options, such as "pods:testnet --kubernetes newest".
      SUITE: ${{ matrix.suite }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0 # pods:release builds the previous release
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: sudo modprobe br_netfilter
      - if: matrix.suite != 'proof' && matrix.suite != 'release:files'
        run: |
          read -ra words <<<"$SUITE"
          sudo env "PATH=$PATH" .ci/run --exhaustive "${words[@]}"
      # These need Debian 12: its version of Coq, and its libraries for arm64.
      - if: matrix.suite == 'proof' || matrix.suite == 'release:files'
        run: |
          docker run --rm --init --volume "$PWD:/shardnet" --volume "$MAMBA_EXE:/usr/local/bin/micromamba" \
            --workdir /shardnet node:26-bookworm \
            sh -c "git config --global safe.directory /shardnet && .ci/run --exhaustive $SUITE"
