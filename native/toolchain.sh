# Sourced by the build scripts, which set $native, $target and $crate. It takes a leading `--install` from their
# arguments, and defines `vendored`, which runs the pinned cargo of that target on the locked crates.

if [ "$target" = wasm32-unknown-unknown ]; then
  # The newest Rust of which conda-forge has the library for WebAssembly.
  version=1.96.0
  installer=micromamba
  find_toolchain() {
    echo "${XDG_CACHE_HOME:-$HOME/.cache}/shardnet/rust-$version"
  }
  install_toolchain() {
    rm -rf "$(find_toolchain)"
    # Its dependencies are a C compiler and its libraries: the system's serve for build scripts.
    micromamba create --quiet --yes --no-deps --override-channels -c conda-forge -p "$(find_toolchain)" \
      "rust=$version" "rust-std-x86_64-unknown-linux-gnu=$version" "rust-std-$target=$version"
  }
else
  version=1.100.1
  installer=rustup
  find_toolchain() {
    RUSTUP_AUTO_INSTALL=0 rustup run "$version" rustc --print sysroot 2>/dev/null
  }
  install_toolchain() {
    rustup toolchain install --no-self-update --profile minimal --target "$target" "$version"
  }
fi

is_installed() {
  toolchain=$(find_toolchain) || return 1
  "$toolchain/bin/rustc" --version 2>/dev/null | grep -q "^rustc $version " || return 1
  [ -d "$toolchain/lib/rustlib/$target/lib" ]
}

if [ "${1:-}" = --install ]; then
  shift
  if ! is_installed && command -v "$installer" >/dev/null; then
    install_toolchain
  fi
fi
if ! is_installed; then
  echo "$0 needs Rust $version: run it with --install, with $installer on the PATH" >&2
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

# Sets the compiler's flags. Paths of this machine are replaced, so that every checkout gives the same bytes;
# those of the standard library appear where its source is installed.
set_flags() {
  commit=$("$RUSTC" --version --verbose | sed -n 's/^commit-hash: //p')
  CARGO_ENCODED_RUSTFLAGS=$(printf '%s\037' "$@" "--remap-path-prefix=$native=/native" "--remap-path-prefix=$vendor=/vendor")
  export CARGO_ENCODED_RUSTFLAGS="$CARGO_ENCODED_RUSTFLAGS--remap-path-prefix=$toolchain/lib/rustlib/src/rust=/rustc/$commit"
}
