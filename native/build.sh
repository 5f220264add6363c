#!/bin/sh
# Builds kernel.wasm with the Rust of toolchain.sh, on Linux x86-64 (see README.md).
#   build.sh             writes the artefact beside this file
#   build.sh FILE        writes it to FILE
#   build.sh --install   gets the toolchain first (needs micromamba); may stand before FILE
set -eu

native=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
target=wasm32-unknown-unknown
crate=webassembly
. "$native/toolchain.sh"

set_flags -Ctarget-feature=+simd128 -Clink-arg=--max-memory=67108864
vendored build --release --target "$target"
install -m 644 "$work/target/$target/release/kernel.wasm" "${1:-$native/kernel.wasm}"
