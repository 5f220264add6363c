//! The curve on x86-64, four or eight points at a time: one in each lane of a vector.
//!
//! Hashes, square roots and the sum of a batch are nearly all of a check, and each is many
//! independent operations of one kind. Scalars, single checks and the cofactor stay dalek's.

/// The body once for each index, which is then a constant: limbs stay in registers.
macro_rules! unrolled {
    ($index:ident in [$($value:literal)*] $body:block) => {
        $({ let $index: usize = $value; $body })*
    };
}

mod encoding;
mod field;
mod field_25;
mod field_51;
mod point;
mod sha512;
mod sum;
#[cfg(test)]
mod tests;
mod vector;

use crate::curve::{Curve, Message};
use alloc::vec::Vec;
use core::marker::PhantomData;
use curve25519_dalek::constants::{ED25519_BASEPOINT_COMPRESSED, ED25519_BASEPOINT_POINT};
use curve25519_dalek::edwards::{CompressedEdwardsY, EdwardsPoint};
use curve25519_dalek::scalar::Scalar;
use field::Field;
use vector::Vector;

cpufeatures::new!(avx2, "avx2");
cpufeatures::new!(avx512, "avx2", "avx512f");
cpufeatures::new!(avx512_ifma, "avx2", "avx512f", "avx512ifma");

/// Whether processor and operating system support the instructions of each curve below.
pub use {avx2::get as has_avx2, avx512::get as has_avx512, avx512_ifma::get as has_avx512_ifma};

pub type Avx2 = Lanes<field_25::Field25<vector::Avx2>>;
pub type Avx512 = Lanes<field_25::Field25<vector::Avx512<false>>>;
pub type Avx512Ifma = Lanes<field_51::Field51<vector::Avx512<true>>>;

/// Only for a processor that has the instructions of the field's vector.
pub struct Lanes<F>(PhantomData<F>);

#[derive(Clone, Copy)]
pub struct Point {
    addend: point::Addend,
    /// The way to dalek's point, whose coordinates are private.
    encoding: [u8; 32],
}

impl<F: Field> Lanes<F> {
    /// Whether −B comes out right.
    pub fn works() -> bool {
        Self::decompress(&[ED25519_BASEPOINT_COMPRESSED.as_bytes()]).pop().flatten().is_some_and(|base| {
            Self::sum_by_windows(&[(-Scalar::ONE, &base)], 4) == Some(-ED25519_BASEPOINT_POINT)
        })
    }

    /// Nothing only if the arithmetic is broken.
    fn sum_by_windows(terms: &[(Scalar, &Point)], width: usize) -> Option<EdwardsPoint> {
        let encoding = F::Vector::run(#[inline(always)] || encoding::compress(&sum::sum::<F>(terms, width)));
        CompressedEdwardsY(encoding?).decompress()
    }
}

impl<F: Field> Curve for Lanes<F> {
    type Point = Point;

    fn decompress(encodings: &[&[u8; 32]]) -> Vec<Option<Point>> {
        let mut points = Vec::with_capacity(encodings.len());
        for encodings in encodings.chunks(F::Vector::LANES) {
            F::Vector::run(#[inline(always)] || encoding::decompress::<F>(encodings, &mut points));
        }
        points
    }

    fn sum(terms: &[(Scalar, &Point)]) -> Option<EdwardsPoint> {
        Self::sum_by_windows(terms, sum::best_width(terms, F::Vector::LANES))
    }

    fn edwards(point: &Point) -> Option<EdwardsPoint> {
        CompressedEdwardsY(point.encoding).decompress()
    }

    fn hashes(messages: &[Message]) -> Vec<[u8; 64]> {
        let mut hashes = Vec::with_capacity(messages.len());
        for messages in messages.chunks(F::Vector::LANES) {
            F::Vector::run(#[inline(always)] || sha512::hash::<F::Vector>(messages, &mut hashes));
        }
        hashes
    }
}
