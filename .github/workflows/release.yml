# Publishes a release for a tag that is "v" and the version. CONTRIBUTING.md describes the settings.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

concurrency:
  group: release

env:
  TAG: ${{ github.ref_name }}
  REGISTRY: ${{ vars.REGISTRY }}
  OWNER: ${{ vars.OWNER }}
  NPM_COMMAND: ${{ vars.NPM_COMMAND }}
  NPM_CLIENT: ${{ vars.NPM_CLIENT }}
  NPM_PULUMI: ${{ vars.NPM_PULUMI }}
  NPM_PUBLISH: ${{ vars.NPM_PUBLISH }}
  NPM_REGISTRY: ${{ vars.NPM_REGISTRY }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The image takes Debian's libraries, with their latest security updates.
      - run: |
          docker run --rm --volume "$PWD:/shardnet" --volume "$MAMBA_EXE:/usr/local/bin/micromamba" \
            --env TAG --env REGISTRY --env OWNER --env NPM_COMMAND --env NPM_CLIENT --env NPM_PULUMI \
            --env GITHUB_REPOSITORY --env GITHUB_SERVER_URL --workdir /shardnet node:26-bookworm \
            sh -ec "apt-get update && apt-get install --yes libc6 libgcc-s1 libstdc++6
              git config --global safe.directory /shardnet && .ci/release build dist"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: dist
          if-no-files-found: error
          compression-level: 0

  test:
    needs: build
    name: ${{ matrix.suite }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      matrix:
        suite: [ci, 'release:packages', 'release:files', 'pods:release']
    env:
      SUITE: ${{ matrix.suite }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0 # pods:release builds the previous release
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      # It compiles Prometheus, for the installed command's --monitor.
      - if: matrix.suite == 'release:packages'
        uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: dist
      - run: sudo modprobe br_netfilter
      - if: matrix.suite == 'ci'
        run: sudo env "PATH=$PATH" .ci/run
      - if: matrix.suite != 'ci'
        run: sudo env "PATH=$PATH" "SHARDNET_RELEASE=$PWD/dist" npm run suites -- "$SUITE"

  # One job for each place, so that each has only its own credentials. None installs a package: the runner has skopeo,
  # Helm, npm, jq and gh.
  registry:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: dist
      - run: .ci/release registry dist
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          # The job's token goes to no other registry than GitHub's.
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || ((vars.REGISTRY || 'ghcr.io') == 'ghcr.io' && github.token) || '' }}

  npm:
    needs: registry
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write # npm's trusted publishing
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Trusted publishing needs npm 11.5.1, which the runner's Node lacks.
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: dist
      - run: .ci/release npm dist
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}

  github:
    needs: npm
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: dist
      - run: .ci/release github dist
        env:
          GH_TOKEN: ${{ github.token }}
