# Jobs for GitHub Actions that break a chain in every pull request, and compare it with its base,
# and one that judges it every night against the nights before.
# Copy this file into .github/workflows.
name: chain
on:
  pull_request:
  schedule: [{ cron: 17 2 * * * }]
permissions: { contents: read }
env:
  # The address of shardnet's git repository. Add #TAG to stay with one release.
  SHARDNET_REPOSITORY: ${{ vars.SHARDNET_REPOSITORY }}
jobs:
  faults:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - uses: actions/setup-go@v6
        with: { go-version: stable }
      - name: Build the chain
        run: go install github.com/cometbft/cometbft/cmd/cometbft@v0.40.1
      - name: Install shardnet
        run: |
          npm install --global "git+$SHARDNET_REPOSITORY"
          # Partitions need network namespaces.
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Run it under random faults
        run: shardnet start chain.yaml --duration 2m --random-faults 15s --seed "$GITHUB_RUN_NUMBER" --out run
      - name: Show the summary
        if: ${{ !cancelled() }}
        run: cat run/summary.md >> "$GITHUB_STEP_SUMMARY"
      - name: Keep the report and the logs
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with: { name: run, path: run }
  compare:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/checkout@v5
        with: { ref: '${{ github.event.pull_request.base.sha }}', path: base }
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - uses: actions/setup-go@v6
        with: { go-version: stable }
      - name: Build the chain
        run: go install github.com/cometbft/cometbft/cmd/cometbft@v0.40.1
      - name: Install shardnet
        run: npm install --global "git+$SHARDNET_REPOSITORY"
      - name: Compare the two commits
        # The job passes if the change is shown to cost less than the tolerance.
        run: |
          shardnet sweep chain.yaml --vary 'program.env.APP=base/app.js as base,app.js as this change' \
            --baseline base --tolerance 20% --set faults= --duration 1m --out compared
      - name: Show the table
        if: ${{ !cancelled() }}
        run: cat compared/sweep.md >> "$GITHUB_STEP_SUMMARY"
      - name: Keep the plots and the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with: { name: compared, path: compared }
  nightly:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 20
    env:
      TONIGHT: nights/${{ github.run_id }}-${{ github.run_attempt }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - uses: actions/setup-go@v6
        with: { go-version: stable }
      - name: Build the chain
        run: go install github.com/cometbft/cometbft/cmd/cometbft@v0.40.1
      - name: Install shardnet
        run: npm install --global "git+$SHARDNET_REPOSITORY"
      - name: Get the earlier nights
        # The cache is saved only if the job passes, so a bad night does not become the norm. To
        # accept a change, begin a new history with another prefix.
        uses: actions/cache@v4
        with:
          path: nights/*/result.json
          key: nights-1-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nights-1-
      - name: Run it
        run: shardnet start chain.yaml --set faults= --duration 5m --out "$TONIGHT"
      - name: Judge it against the last 30 nights
        run: |
          ls -d nights/* | head -n -31 | xargs -r rm -r
          # The first night has nothing to be judged against.
          [ "$(echo nights/*)" = "$TONIGHT" ] || shardnet report diff 'nights/*' "$TONIGHT"
      - name: Keep the report and the logs
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with: { name: night, path: '${{ env.TONIGHT }}' }
