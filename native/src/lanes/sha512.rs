//! SHA-512 (FIPS 180-4) of one message in each lane.

use super::vector::{Mask, Vector, EACH_ITS_OWN, LANES_MAX};
use crate::curve::Message;
use alloc::vec::Vec;

const BLOCK_BYTES: usize = 128;

const START: [u64; 8] = [
    0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
    0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179,
];

const ROUND_CONSTANTS: [u64; 80] = [
    0x428a2f98d728ae22, 0x7137449123ef65cd, 0xb5c0fbcfec4d3b2f, 0xe9b5dba58189dbbc, 0x3956c25bf348b538,
    0x59f111f1b605d019, 0x923f82a4af194f9b, 0xab1c5ed5da6d8118, 0xd807aa98a3030242, 0x12835b0145706fbe,
    0x243185be4ee4b28c, 0x550c7dc3d5ffb4e2, 0x72be5d74f27b896f, 0x80deb1fe3b1696b1, 0x9bdc06a725c71235,
    0xc19bf174cf692694, 0xe49b69c19ef14ad2, 0xefbe4786384f25e3, 0x0fc19dc68b8cd5b5, 0x240ca1cc77ac9c65,
    0x2de92c6f592b0275, 0x4a7484aa6ea6e483, 0x5cb0a9dcbd41fbd4, 0x76f988da831153b5, 0x983e5152ee66dfab,
    0xa831c66d2db43210, 0xb00327c898fb213f, 0xbf597fc7beef0ee4, 0xc6e00bf33da88fc2, 0xd5a79147930aa725,
    0x06ca6351e003826f, 0x142929670a0e6e70, 0x27b70a8546d22ffc, 0x2e1b21385c26c926, 0x4d2c6dfc5ac42aed,
    0x53380d139d95b3df, 0x650a73548baf63de, 0x766a0abb3c77b2a8, 0x81c2c92e47edaee6, 0x92722c851482353b,
    0xa2bfe8a14cf10364, 0xa81a664bbc423001, 0xc24b8b70d0f89791, 0xc76c51a30654be30, 0xd192e819d6ef5218,
    0xd69906245565a910, 0xf40e35855771202a, 0x106aa07032bbd1b8, 0x19a4c116b8d2d0c8, 0x1e376c085141ab53,
    0x2748774cdf8eeb99, 0x34b0bcb5e19b48a8, 0x391c0cb3c5c95a63, 0x4ed8aa4ae3418acb, 0x5b9cca4f7763e373,
    0x682e6ff3d6b2b8a3, 0x748f82ee5defb2fc, 0x78a5636f43172f60, 0x84c87814a1f0ab72, 0x8cc702081a6439ec,
    0x90befffa23631e28, 0xa4506cebde82bde9, 0xbef9a3f7b2c67915, 0xc67178f2e372532b, 0xca273eceea26619c,
    0xd186b8c721c0c207, 0xeada7dd6cde0eb1e, 0xf57d4f7fee6ed178, 0x06f067aa72176fba, 0x0a637dc5a2c898a6,
    0x113f9804bef90dae, 0x1b710b35131c471b, 0x28db77f523047d84, 0x32caab7b40c72493, 0x3c9ebe0a15c9bebc,
    0x431d67c49c100d4c, 0x4cc5d4becb3e42b6, 0x597f299cfc657e2a, 0x5fcb6fab3ad6faec, 0x6c44198c4a475817,
];

/// Appends the hashes of at most as many messages as there are lanes.
#[inline(always)]
pub fn hash<V: Vector>(messages: &[Message], hashes: &mut Vec<[u8; 64]>) {
    let mut state = [V::splat(0); 8];
    unrolled!(at in [0 1 2 3 4 5 6 7] { state[at] = V::splat(START[at]) });
    let mut table = [[0; 16]; LANES_MAX];
    for index in 0.. {
        let mut unfinished: Mask = 0;
        for (lane, message) in messages.iter().enumerate() {
            if let Some(block) = padded_block(message, index) {
                table[lane] = core::array::from_fn(|at| u64::from_be_bytes(block.as_chunks().0[at]));
                unfinished |= 1 << lane;
            }
        }
        if unfinished == 0 {
            break;
        }
        let mixed = rounds(state, V::load(&table, &EACH_ITS_OWN));
        unrolled!(at in [0 1 2 3 4 5 6 7] { state[at] = state[at].blend(unfinished, state[at].add(mixed[at])) });
    }
    let mut table = [[0; 8]; LANES_MAX];
    V::store(&state, &mut table, &EACH_ITS_OWN);
    for words in &table[..messages.len()] {
        let mut hash = [0; 64];
        hash.copy_from_slice(words.map(u64::to_be_bytes).as_flattened());
        hashes.push(hash);
    }
}

/// A block of message ‖ 0x80 ‖ zeros ‖ length in bits (16 bytes); nothing beyond the last one.
fn padded_block(message: &Message, index: usize) -> Option<[u8; BLOCK_BYTES]> {
    let length: usize = message.iter().map(|part| part.len()).sum();
    let last = (length + 16) / BLOCK_BYTES;
    if index > last {
        return None;
    }
    let mut block = [0; BLOCK_BYTES];
    let (mut skipped, mut filled) = (index * BLOCK_BYTES, 0);
    for part in message.iter().chain([&&[0x80][..]]) {
        let rest = part.get(skipped..).unwrap_or(&[]);
        let taken = rest.len().min(BLOCK_BYTES - filled);
        block[filled..filled + taken].copy_from_slice(&rest[..taken]);
        (skipped, filled) = (skipped.saturating_sub(part.len()), filled + taken);
    }
    if index == last {
        block[BLOCK_BYTES - 16..].copy_from_slice(&(8 * length as u128).to_be_bytes());
    }
    Some(block)
}

#[inline(always)]
fn rounds<V: Vector>(mut state: [V; 8], mut words: [V; 16]) -> [V; 8] {
    for (turn, constants) in ROUND_CONSTANTS.as_chunks::<16>().0.iter().enumerate() {
        if turn > 0 {
            unrolled!(at in [0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15] {
                let (early, late) = (words[(at + 1) % 16], words[(at + 14) % 16]);
                let early = rotated(early, 1).xor(rotated(early, 8)).xor(early.shr(7));
                let late = rotated(late, 19).xor(rotated(late, 61)).xor(late.shr(6));
                words[at] = words[at].add(early).add(words[(at + 9) % 16]).add(late);
            });
        }
        unrolled!(at in [0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15] {
            let [a, b, c, d, e, f, g, h] = state;
            let choice = g.xor(e.both(f.xor(g)));
            let majority = a.both(b).xor(c.both(a.xor(b)));
            let of_e = rotated(e, 14).xor(rotated(e, 18)).xor(rotated(e, 41));
            let of_a = rotated(a, 28).xor(rotated(a, 34)).xor(rotated(a, 39));
            let first = h.add(V::splat(constants[at])).add(words[at]).add(choice).add(of_e);
            state = [first.add(of_a).add(majority), a, b, c, d.add(first), e, f, g];
        });
    }
    state
}

#[inline(always)]
fn rotated<V: Vector>(words: V, bits: u64) -> V {
    words.shr(bits).or(words.shl(64 - bits))
}
