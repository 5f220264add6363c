#!/bin/sh
# Builds the Node addon for every platform by the one recipe: Rust 1.94.0 of conda-forge and its linker (see README.md).
#   build-addon.sh             writes the artefacts into addon/
#   build-addon.sh FOLDER      writes them there; a platform after it, such as linux-x64, is the only one built
#   build-addon.sh --test      runs the tests of the arithmetic instead
#   build-addon.sh --install   gets the toolchain first (needs micromamba); may stand before the others
set -eu

native=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
version=1.94.0
toolchain=${XDG_CACHE_HOME:-$HOME/.cache}/shardnet/rust-$version
# As Node names a platform, and as Rust does.
platforms='linux-x64:x86_64-unknown-linux-gnu linux-arm64:aarch64-unknown-linux-gnu
  darwin-x64:x86_64-apple-darwin darwin-arm64:aarch64-apple-darwin'

is_installed() {
  "$toolchain/bin/rustc" --version 2>/dev/null | grep -q "^rustc $version " || return 1
  for platform in $platforms; do [ -d "$toolchain/lib/rustlib/${platform#*:}/lib" ] || return 1; done
}

if [ "${1:-}" = --install ]; then
  shift
  if ! is_installed && command -v micromamba >/dev/null; then
    packages="rust=$version"
    for platform in $platforms; do packages="$packages rust-std-${platform#*:}=$version"; done
    rm -rf "$toolchain"
    # Its dependencies are a C compiler and its libraries: the system's serve for build scripts.
    micromamba create --quiet --yes --no-deps --override-channels -c conda-forge -p "$toolchain" $packages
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
unset MACOSX_DEPLOYMENT_TARGET
# All of the SDK of macOS that the linker needs is libSystem.tbd.
export SDKROOT="$native/addon"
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

folder=${1:-$native/addon}
for platform in $platforms; do
  case ${2:-} in '' | "${platform%:*}") ;; *) continue ;; esac
  target=${platform#*:}
  # Node-API and the C library are found in the process that loads the addon.
  case $target in
    *-linux-*) library=libkernel.so flavor=ld.lld link='--strip-all|-znow' ;;
    *) library=libkernel.dylib flavor=ld64.lld link="-L$native/addon|-lSystem|-undefined|dynamic_lookup|-install_name|kernel.node|-x|-S" ;;
  esac
  # Paths of this machine are replaced, so that every checkout gives the same bytes.
  flags="-Clinker=rust-lld|-Clinker-flavor=$flavor$(printf %s "|$link|--threads=1" | sed 's/|/|-Clink-arg=/g')"
  flags="$flags|--remap-path-prefix=$native=/native|--remap-path-prefix=$vendor=/vendor"
  CARGO_ENCODED_RUSTFLAGS=$(printf %s "$flags" | tr '|' '\037')
  export CARGO_ENCODED_RUSTFLAGS
  vendored build --release --target "$target"
  install -m 644 "$work/target/$target/release/$library" "$folder/${platform%:*}.node"
done
