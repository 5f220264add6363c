//! The lanes against big integers and against dalek, on the values where limbs and carries end.

use super::field::{Field, LOW_51};
use super::field_25::Field25;
use super::field_51::Field51;
use super::vector::{self, Ifma, Vector, EACH_ITS_OWN, LANES_MAX};
use super::*;
use crate::curve::Dalek;
use curve25519_dalek::constants::EIGHT_TORSION;
use num_bigint::BigUint;
use sha2::{Digest, Sha512};

/// IFMA as Intel's manual defines it, so that its field is tested on processors without it.
impl Ifma for vector::Avx2 {
    fn add_low(self, a: Self, b: Self) -> Self {
        self.add(half_of_product(a, b, 0))
    }

    fn add_high(self, a: Self, b: Self) -> Self {
        self.add(half_of_product(a, b, 52))
    }
}

fn half_of_product<V: Vector>(a: V, b: V, from_bit: u32) -> V {
    const LOW_52: u64 = (1 << 52) - 1;
    let mut table = [[0; 2]; LANES_MAX];
    V::store(&[a, b], &mut table, &EACH_ITS_OWN);
    let halves = table.map(|[a, b]| [((u128::from(a & LOW_52) * u128::from(b & LOW_52)) >> from_bit) as u64 & LOW_52, 0]);
    V::load(&halves, &EACH_ITS_OWN)[0]
}

macro_rules! test_field {
    ($name:ident, $field:ty, $is_supported:expr) => {
        #[test]
        fn $name() {
            if !$is_supported {
                return eprintln!("not run: this processor lacks the instructions");
            }
            field_is_like_integers::<$field>();
            decompression_is_like_daleks::<$field>();
            sums_are_like_daleks::<$field>();
            hashes_are_like_sha2s::<$field>();
        }
    };
}

test_field!(avx2, Field25<vector::Avx2>, has_avx2());
test_field!(avx512, Field25<vector::Avx512<false>>, has_avx512());
test_field!(avx512_ifma, Field51<vector::Avx512<true>>, has_avx512_ifma());
test_field!(ifma_emulated, Field51<vector::Avx2>, has_avx2());

/// Bytes that look random and are the same in every run.
fn noise(seed: usize) -> [u8; 64] {
    Sha512::digest(seed.to_le_bytes()).into()
}

fn prime() -> BigUint {
    (BigUint::from(1u8) << 255) - 19u8
}

fn integer(words: &[u64]) -> BigUint {
    words.iter().rev().fold(BigUint::ZERO, |sum, &word| (sum << 51) + word)
}

/// Words at the ends of limbs and of the bound of `from_words`; all words alike, around p, and mixed.
fn edge_words() -> Vec<[u64; 6]> {
    let ends = [0, 1, 19, (1 << 26) - 1, 1 << 26, LOW_51 - 19, LOW_51 - 18, LOW_51, 1 << 51, LOW_51 + (1 << 44)];
    let alike = ends.map(|word| [word; 6]);
    let around_p = (0..40).map(|less| [LOW_51 - less, LOW_51, LOW_51, LOW_51, LOW_51, 0]);
    let mixed = (0..206).map(|seed| {
        let bytes = noise(seed);
        let words = bytes.as_chunks().0;
        core::array::from_fn(|at| *ends.get(bytes[63 - at] as usize % 13).unwrap_or(&(u64::from_le_bytes(words[at]) & LOW_51)))
    });
    alike.into_iter().chain(around_p).chain(mixed).collect()
}

fn field_is_like_integers<F: Field>() {
    let (p, edges) = (prime(), edge_words());
    for (first, lefts) in edges.chunks_exact(F::Vector::LANES).enumerate() {
        let a = F::from_words(&F::Vector::load(lefts, &EACH_ITS_OWN));
        for right in &edges {
            let b = F::splat(right);
            let assert_is = |name: &str, found: F, expected: &dyn Fn(BigUint, BigUint) -> BigUint| {
                let ([v, w, x, y, z], mut table) = (found.canonical(), [[0; 6]; LANES_MAX]);
                F::Vector::store(&[v, w, x, y, z, z], &mut table, &EACH_ITS_OWN);
                for (lane, left) in lefts.iter().enumerate() {
                    let expected = expected(integer(&left[..5]), integer(&right[..5])) % &p;
                    assert_eq!(integer(&table[lane][..5]), expected, "{name} of {left:?} and {right:?}");
                    assert_eq!(found.zero_lanes() >> lane & 1 == 1, expected == BigUint::ZERO);
                }
            };
            let (heavy_a, heavy_b) = (a.add(&a).add(&a), b.add(&b).add(&b));
            assert_is("sum", a.add(&b), &|a, b| a + b);
            assert_is("difference", a.sub(&b), &|a, b| a + 2u8 * &p - b);
            assert_is("product", a.mul(&b), &|a, b| a * b);
            let heaviest = heavy_a.add(&a).add(&a).mul(&heavy_b);
            assert_is("product of weights 5 and 3", heaviest, &|a, b| 15u8 * a * b);
            let stored = F::from_words(&heaviest.words());
            assert_is("negative of its words", stored.negated(), &|a, b| 15u8 * a * (2u8 * &p - b));
            assert_is("square of weight 3", a.add(&b).add(&b).square(), &|a, b| (a + 2u8 * b).pow(2));
            assert_is("square of a difference", a.sub(&b).square(), &|a, b| (a + 2u8 * &p - b).pow(2));
            if right == &edges[first] {
                assert_is("inverse", heavy_a.inverse(), &|a, _| (3u8 * a).modpow(&(&p - 2u8), &p));
            }
        }
    }
}

/// Small order, y near 0 and around p, and noise, of which half is no point; each with both signs.
fn edge_encodings() -> Vec<[u8; 32]> {
    let small_order = EIGHT_TORSION.map(|point| point.compress().0);
    let low = (0..64).map(|y| core::array::from_fn(|at| if at == 0 { y } else { 0 }));
    let high = (0..64).map(|less| core::array::from_fn(|at| if at == 0 { 255 - less } else { 255 }));
    let random = (0..500).map(|seed| noise(seed).as_chunks().0[0]);
    let both_signs = |bytes: [u8; 32]| [0, 0x80].map(|sign| core::array::from_fn(|at| bytes[at] ^ if at == 31 { sign } else { 0 }));
    small_order.into_iter().chain(low).chain(high).chain(random).flat_map(both_signs).collect()
}

fn decompression_is_like_daleks<F: Field>() {
    let encodings = edge_encodings();
    // One less, so that the last vector is not full.
    let encodings: Vec<_> = encodings.iter().skip(1).collect();
    let found = Lanes::<F>::decompress(&encodings);
    assert_eq!(found.len(), encodings.len());
    for ((found, expected), encoding) in found.iter().zip(Dalek::decompress(&encodings)).zip(encodings) {
        assert_eq!(found.is_some(), expected.is_some(), "{encoding:?}");
        let compressed = found.and_then(|Point { addend, .. }| {
            F::Vector::run(#[inline(always)] || encoding::compress(&point::Points::<F>::identity().add_signed(&addend, 0)))
        });
        assert_eq!(compressed, expected.map(|point| point.compress().0), "{encoding:?}");
    }
}

/// Scalars whose digits are all 0, all at either end of their range, or carry into the last window.
fn edge_scalars() -> Vec<Scalar> {
    let repeated = [0, 1, 0x7f, 0x80, 0x81, 0x88, 0xaa, 0xff].into_iter().flat_map(|byte| {
        [(15, 0x7f), (15, 0xff), (31, 0x0f)].map(|(top, mask)| {
            Scalar::from_bytes_mod_order(core::array::from_fn(|at| if at < top { byte } else if at == top { byte & mask } else { 0 }))
        })
    });
    let powers = core::iter::successors(Some(Scalar::ONE), |power| Some(power + power)).take(253);
    let random = (0..60).map(|seed| Scalar::from_bytes_mod_order_wide(&noise(seed)));
    repeated.chain([-Scalar::ONE]).chain(powers).chain(random).collect()
}

fn sums_are_like_daleks<F: Field>() {
    let encodings = edge_encodings();
    let points: Vec<_> = Lanes::<F>::decompress(&encodings.iter().collect::<Vec<_>>()).into_iter().flatten().collect();
    let scalars = edge_scalars();
    let distinct: Vec<_> = scalars.iter().copied().zip(points.iter().rev()).collect();
    let edges: Vec<_> = scalars.iter().copied().cycle().zip(&points[..200]).collect();
    // Buckets that meet the point that they hold, and its negative.
    let (same, last) = (scalars[scalars.len() - 1], &points[points.len() - 2..]);
    let meeting = [(same, &last[0]), (same, &last[0]), (same, &last[1]), (same, &last[1])];
    let alone = distinct[..25].chunks(1);
    for terms in [&distinct[..], &edges, &meeting, &meeting[..2], &[]].into_iter().chain(alone) {
        let expected: EdwardsPoint = terms.iter().map(|(scalar, point)| scalar * Lanes::<F>::edwards(point).unwrap()).sum();
        assert_eq!(Lanes::<F>::sum(terms), Some(expected));
        for width in 2..=8 {
            assert_eq!(Lanes::<F>::sum_by_windows(terms, width), Some(expected), "windows of {width} bits");
        }
    }
    assert!(Lanes::<F>::works());
}

/// Every length up to five blocks, with neighbours of other lengths, and parts that end anywhere.
fn hashes_are_like_sha2s<F: Field>() {
    let bytes: Vec<u8> = (0..10).flat_map(noise).collect();
    let messages: Vec<Message> = (0..641)
        .map(|index| {
            let message = &bytes[..index * 97 % 641];
            let mut cuts = [3, 5, 64].map(|step| index * step % (message.len() + 1));
            cuts.sort();
            let [a, b, c] = cuts;
            [&message[..a], &message[a..b], &message[b..c], &message[c..]]
        })
        .collect();
    assert_eq!(Lanes::<F>::hashes(&messages), Dalek::hashes(&messages));
}
