#!/bin/sh
# Builds the Node addon for Linux on x86-64, with the Rust of toolchain.sh and its linker (see README.md).
#   build-addon.sh             writes addon/linux-x64.node
#   build-addon.sh FOLDER      writes linux-x64.node there
#   build-addon.sh --test      runs the tests of the arithmetic instead
#   build-addon.sh --install   gets the toolchain first (needs rustup); may stand before the others
set -eu

native=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
target=x86_64-unknown-linux-gnu
crate=addon
. "$native/toolchain.sh"

if [ "${1:-}" = --test ]; then
  vendored test --lib
  exit
fi

# Node-API and the C library are found in the process that loads the addon.
set_flags -Clinker=rust-lld -Clinker-flavor=ld.lld -Clink-arg=--strip-all -Clink-arg=-znow -Clink-arg=--threads=1
vendored build --release --target "$target"
install -m 644 "$work/target/$target/release/libkernel.so" "${1:-$native/addon}/linux-x64.node"
