#!/bin/sh
# Builds evm.wasm and evm-rpc.wasm with Rust 1.96.0 of conda-forge, on Linux x86-64 (see README.md).
#   build-evm.sh             writes the artefacts beside this file
#   build-evm.sh FOLDER      writes them into FOLDER
#   build-evm.sh --install   gets the toolchain first (needs micromamba); may stand before FOLDER
set -eu

native=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
version=1.96.0
target=wasm32-unknown-unknown
crate=evm
. "$native/conda-rust.sh"

# Paths of this machine are replaced, so that every checkout gives the same bytes.
CARGO_ENCODED_RUSTFLAGS=$(printf %s "--remap-path-prefix=$native=/native|--remap-path-prefix=$vendor=/vendor" | tr '|' '\037')
export CARGO_ENCODED_RUSTFLAGS
folder=${1:-$native}

build() {
  # With at most 2 GiB of memory, JavaScript sees every address as a positive number.
  vendored rustc --release --target "$target" --features "$2" -- -Clink-arg=--max-memory=2147483648
  install -m 644 "$work/target/$target/release/evm.wasm" "$folder/$1"
}
build evm.wasm ''
build evm-rpc.wasm rpc
