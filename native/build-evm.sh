#!/bin/sh
# Builds evm.wasm and evm-rpc.wasm with the Rust of toolchain.sh, on Linux x86-64 (see README.md).
#   build-evm.sh             writes the artefacts beside this file
#   build-evm.sh FOLDER      writes them into FOLDER
#   build-evm.sh --install   gets the toolchain first (needs micromamba); may stand before FOLDER
set -eu

native=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
target=wasm32-unknown-unknown
crate=evm
. "$native/toolchain.sh"

set_flags
folder=${1:-$native}

build() {
  # With at most 2 GiB of memory, JavaScript sees every address as a positive number.
  vendored rustc --release --target "$target" --features "$2" -- -Clink-arg=--max-memory=2147483648
  install -m 644 "$work/target/$target/release/evm.wasm" "$folder/$1"
}
build evm.wasm ''
build evm-rpc.wasm rpc
