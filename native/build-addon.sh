#!/bin/sh
# Builds the Node addon for Linux on x86-64, with Rust 1.94.0 of conda-forge and its linker (see README.md).
#   build-addon.sh             writes addon/linux-x64.node
#   build-addon.sh FOLDER      writes linux-x64.node there
#   build-addon.sh --test      runs the tests of the arithmetic instead
#   build-addon.sh --install   gets the toolchain first (needs micromamba); may stand before the others
set -eu

native=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
version=1.94.0
toolchain=${XDG_CACHE_HOME:-$HOME/.cache}/shardnet/rust-$version
target=x86_64-unknown-linux-gnu

is_installed() {
  "$toolchain/bin/rustc" --version 2>/dev/null | grep -q "^rustc $version " || return 1
  [ -d "$toolchain/lib/rustlib/$target/lib" ]
}

if [ "${1:-}" = --install ]; then
  shift
  if ! is_installed && command -v micromamba >/dev/null; then
    rm -rf "$toolchain"
    # Its dependencies are a C compiler and its libraries: the system's serve for build scripts.
    micromamba create --quiet --yes --no-deps --override-channels -c conda-forge -p "$toolchain" \
      "rust=$version" "rust-std-$target=$version"
  fi
fi
if ! is_installed; then
  echo "native/build-addon.sh needs Rust $version of conda-forge: run it with --install, with micromamba on the PATH" >&2
  exit 3
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

# Nothing of the caller's own Rust set-up may reach the build; only where crates are cached is his.
unset RUSTFLAGS RUSTC_WRAPPER RUSTC_WORKSPACE_WRAPPER CARGO_BUILD_TARGET CARGO_ENCODED_RUSTFLAGS
export RUSTC="$toolchain/bin/rustc" CARGO_TARGET_DIR="$work/target"

cargo() {
  (cd "$native/addon" && "$toolchain/bin/cargo" "$@" --locked --quiet)
}

# The crates of Cargo.lock, with its checksums.
vendor=$work/vendor
cargo vendor --versioned-dirs "$vendor" >/dev/null
vendored() {
  cargo "$@" --offline \
    --config 'source.crates-io.replace-with = "vendored"' --config "source.vendored.directory = \"$vendor\""
}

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
