# Sourced by build-addon.sh and build-evm.sh, which set $native, $version, $target and $crate. It takes a leading
# `--install` from their arguments, and defines `vendored`, which runs cargo of that version on the locked crates.
toolchain=${XDG_CACHE_HOME:-$HOME/.cache}/shardnet/rust-$version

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
      "rust=$version" "rust-std-x86_64-unknown-linux-gnu=$version" "rust-std-$target=$version"
  fi
fi
if ! is_installed; then
  echo "$0 needs Rust $version of conda-forge: run it with --install, with micromamba on the PATH" >&2
  exit 3
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

# Nothing of the caller's own Rust set-up may reach the build; only where crates are cached is his.
unset RUSTFLAGS RUSTC_WRAPPER RUSTC_WORKSPACE_WRAPPER CARGO_BUILD_TARGET CARGO_ENCODED_RUSTFLAGS
export RUSTC="$toolchain/bin/rustc" CARGO_TARGET_DIR="$work/target"

cargo() {
  (cd "$native/$crate" && "$toolchain/bin/cargo" --locked --quiet "$@")
}

# The crates of Cargo.lock, with its checksums.
vendor=$work/vendor
cargo vendor --versioned-dirs "$vendor" >/dev/null
vendored() {
  cargo --offline \
    --config 'source.crates-io.replace-with = "vendored"' --config "source.vendored.directory = \"$vendor\"" "$@"
}
