#!/bin/sh
# Builds the Node addon for Linux on x86-64, with Rust 1.94.0 of conda-forge and its linker (see README.md).
#   build-addon.sh             writes addon/linux-x64.node
#   build-addon.sh FOLDER      writes linux-x64.node there
#   build-addon.sh --test      runs the tests of the arithmetic instead
#   build-addon.sh --install   gets the toolchain first (needs micromamba); may stand before the others
set -eu

native=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
version=1.94.0
target=x86_64-unknown-linux-gnu
crate=addon
. "$native/conda-rust.sh"

if [ "${1:-}" = --test ]; then
  vendored test --lib
  exit
fi

# Node-API and the C library are found in the process that loads the addon.
flags='-Clinker=rust-lld|-Clinker-flavor=ld.lld|-Clink-arg=--strip-all|-Clink-arg=-znow|-Clink-arg=--threads=1'
# Paths of this machine are replaced, so that every checkout gives the same bytes.
flags="$flags|--remap-path-prefix=$native=/native|--remap-path-prefix=$vendor=/vendor"
CARGO_ENCODED_RUSTFLAGS=$(printf %s "$flags" | tr '|' '\037')
export CARGO_ENCODED_RUSTFLAGS
vendored build --release --target "$target"
install -m 644 "$work/target/$target/release/libkernel.so" "${1:-$native/addon}/linux-x64.node"
