#!/usr/bin/env bash
# The compressed V2 encoding is how HdrHistogram's libraries exchange histograms. The JavaScript library fills two fields of its header
# otherwise than the others expect: the normalizing index offset is 1 and not 0, and the conversion ratio is the integer 1 and not the double.
#
# Seen with hdr-histogram-js 3.0.1, for the values 1000, 2000 and 3000: the crate hdrhistogram 7.6.0 refuses the bytes with
# `UnsupportedFeature`, and hdrhistogram-c 0.11.9 iterates over 1001, 2001 and 3002. With the two fields rewritten, both read the values.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init --yes >/dev/null
npm install --silent --ignore-scripts --no-audit --no-fund hdr-histogram-js@3.0.1
cat >write.cjs <<'JS'
const { writeFileSync } = require('node:fs')
const { deflateSync, inflateSync } = require('node:zlib')
const hdr = require('hdr-histogram-js')
const histogram = hdr.build()
for (const value of [1000, 2000, 3000]) histogram.recordValue(value)
const bytes = Buffer.from(hdr.encodeIntoCompressedBase64(histogram), 'base64')
writeFileSync('written.hdr', bytes)
const plain = inflateSync(bytes.subarray(8))
plain.writeInt32BE(0, 8)
plain.writeDoubleBE(1, 32)
const packed = deflateSync(plain)
bytes.writeInt32BE(packed.length, 4)
writeFileSync('rewritten.hdr', Buffer.concat([bytes.subarray(0, 8), packed]))
JS
node write.cjs

mkdir -p rust/src
cat >rust/Cargo.toml <<'TOML'
[package]
name = "read"
version = "0.0.0"
edition = "2021"
[dependencies]
hdrhistogram = { version = "=7.6.0", default-features = false, features = ["serialization"] }
TOML
cat >rust/src/main.rs <<'RUST'
use hdrhistogram::{serialization::Deserializer, Histogram};
fn main() {
    let read: Result<Histogram<u64>, _> = Deserializer::new().deserialize(&mut std::io::stdin());
    match read {
        Ok(all) => all.iter_recorded().for_each(|one| print!("{} ", all.lowest_equivalent(one.value_iterated_to()))),
        Err(error) => print!("{error:?} "),
    }
}
RUST
cargo build --quiet --manifest-path rust/Cargo.toml --target-dir target

micromamba create --quiet --yes --prefix "$folder/c" --channel conda-forge hdrhistogram-c=0.11.9 >/dev/null
cat >read.c <<'C'
#include <stdio.h>
#include <string.h>
#include <hdr/hdr_histogram.h>
#include <hdr/hdr_histogram_log.h>
int main(void) {
    struct hdr_histogram *all = NULL;
    struct hdr_iter one;
    char text[1024];
    if (scanf("%1023s", text) != 1) return 1;
    if (hdr_log_decode(&all, text, strlen(text))) return 1;
    for (hdr_iter_recorded_init(&one, all); hdr_iter_next(&one);) printf("%lld ", (long long)one.lowest_equivalent_value);
}
C
cc read.c -o read -I c/include -L c/lib -Wl,-rpath,"$folder/c/lib" -lhdr_histogram

seen=''
for file in written rewritten; do
  seen+="$file: Rust $(target/debug/read <$file.hdr)C $(base64 -w0 $file.hdr | ./read)"
done
echo "$seen"
expected='written: Rust UnsupportedFeature C 1001 2001 3002 rewritten: Rust 1000 2000 3000 C 1000 2000 3000 '
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
