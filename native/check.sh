#!/bin/sh
# Builds the kernel and the EVM anew and fails when their bytes are not those of the committed artefacts; then tests the
# addon's arithmetic. `--install` as in the three build scripts.
set -eu

native=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
fresh=$(mktemp -d)
trap 'rm -rf "$fresh"' EXIT
trap 'exit 130' INT TERM

mkdir "$fresh/addon"
"$native/build.sh" "$@" "$fresh/kernel.wasm"
"$native/build-addon.sh" "$@" "$fresh/addon"
"$native/build-evm.sh" "$@" "$fresh"
# The names of both sides: an artefact that no recipe makes fails too.
for artefact in $(for side in "$fresh" "$native"; do (cd "$side" && ls -- *.wasm addon/*.node); done | sort -u); do
  if ! cmp "$fresh/$artefact" "$native/$artefact"; then
    echo "native/$artefact is not what its source makes: run its build script (see native/README.md), and commit" >&2
    exit 1
  fi
  echo "native/$artefact is what its source makes: sha256 $(sha256sum <"$fresh/$artefact" | cut -d' ' -f1)"
done
"$native/build-addon.sh" --test
