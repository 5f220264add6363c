#!/usr/bin/env bash
# A release of CometBFT need not know its own number. `cometbft version` and the RPC's `status` print a constant of the source, which
# some releases did not raise. Whoever checks an upgrade by what a node reports sees an earlier release, even of another minor version.
#
# Seen with the modules v0.38.27 and v0.40.1, built by Go 1.26: they call themselves 0.38.26 and 0.39.0.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
seen=$(for release in v0.38.27 v0.40.1; do
  mkdir "$folder/$release" && cd "$folder/$release"
  printf 'module probe\n\ngo 1.27.0\n\ntool github.com/cometbft/cometbft/cmd/cometbft\n\nrequire github.com/cometbft/cometbft %s\n' "$release" >go.mod
  go mod tidy 2>/dev/null
  CGO_ENABLED=0 go build -trimpath -o . tool
  echo "$release=$(./cometbft version --home "$PWD/home")"
done | paste -sd' ' -)
echo "$seen"
expected='v0.38.27=0.38.26 v0.40.1=0.39.0'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
