//! Σ scalar · point by Pippenger's method, with one window of the scalars in each lane.
//!
//! A point goes into one bucket of every window. Windows have buckets of their own, so lanes never
//! meet, whatever the scalars are.

use super::encoding::words_of;
use super::field::Field;
use super::point::{Points, Stored, IDENTITY};
use super::vector::{Mask, Rows, Vector, EACH_ITS_OWN, LANES_MAX};
use super::Point;
use alloc::{vec, vec::Vec};
use curve25519_dalek::scalar::Scalar;

/// Bits of a scalar and of a coefficient, with one more for the carry of signed digits.
const LONG_BITS: usize = 254;
const SHORT_BITS: usize = 128;

type Terms<'points> = [(Scalar, &'points Point)];

/// The width of a window in bits that takes the fewest multiplications.
pub fn best_width(terms: &Terms, lanes: usize) -> usize {
    let short = terms.iter().filter(|(scalar, _)| is_short(scalar)).count();
    let multiplications = |&width: &usize| {
        let groups = |bits: usize| bits.div_ceil(width * lanes);
        let into_buckets = short * groups(SHORT_BITS) + (terms.len() - short) * groups(LONG_BITS);
        7 * into_buckets + 9 * groups(LONG_BITS) * ((1 << width) - 2)
    };
    (2..=8).min_by_key(multiplications).unwrap_or(8)
}

/// The sum, in every lane.
#[inline(always)]
pub fn sum<F: Field>(terms: &Terms, width: usize) -> Points<F> {
    let lanes = F::Vector::LANES;
    let windows = LONG_BITS.div_ceil(width);
    let stride = windows.next_multiple_of(lanes);
    let mut digits = vec![0; stride * terms.len()];
    for ((scalar, _), digits) in terms.iter().zip(digits.chunks_exact_mut(stride)) {
        let bits = if is_short(scalar) { SHORT_BITS } else { LONG_BITS };
        write_digits(scalar, width, &mut digits[..bits.div_ceil(width)]);
    }
    let mut buckets = Vec::new();
    let mut window_sums = [IDENTITY; LANES_MAX];
    let mut total = Points::<F>::identity();
    for first in (0..stride).step_by(lanes).rev() {
        buckets.clear();
        buckets.resize(((1 << (width - 1)) + 1) * lanes, IDENTITY);
        for ((_, point), digits) in terms.iter().zip(digits.chunks_exact(stride)) {
            let digits = &digits[first..first + lanes];
            if digits.iter().fold(0, |any, digit| any | digit) != 0 {
                add_to_buckets::<F>(&mut buckets, point, digits);
            }
        }
        weighted_sum::<F>(&buckets).store(&mut window_sums, &EACH_ITS_OWN);
        for lane in (0..lanes.min(windows - first)).rev() {
            total = total.doubled(width).add(&Points::load(&window_sums, &[lane; LANES_MAX]));
        }
    }
    total
}

fn is_short(scalar: &Scalar) -> bool {
    let [_, second, third, fourth] = words_of(scalar.as_bytes());
    second >> 63 | third | fourth == 0
}

/// Digits above −2^(width − 1) and up to 2^(width − 1), the lowest first.
fn write_digits(scalar: &Scalar, width: usize, digits: &mut [i16]) {
    let [a, b, c, d] = words_of(scalar.as_bytes());
    let words = [a, b, c, d, 0];
    let mut carry = 0;
    for (window, digit) in digits.iter_mut().enumerate() {
        let at = window * width;
        let pair = u128::from(words[at / 64 + 1]) << 64 | u128::from(words[at / 64]);
        let value = ((pair >> (at % 64)) as i16 & ((1 << width) - 1)) + carry;
        carry = i16::from(value > 1 << (width - 1));
        *digit = value - (carry << width);
    }
}

/// Bucket n of a lane is row n · lanes + lane. Bucket 0 takes what a digit 0 adds, and is not read.
#[inline(always)]
fn add_to_buckets<F: Field>(buckets: &mut [Stored], point: &Point, digits: &[i16]) {
    let mut rows: Rows = [0; LANES_MAX];
    let mut negative: Mask = 0;
    for lane in 0..F::Vector::LANES {
        rows[lane] = usize::from(digits[lane].unsigned_abs()) * F::Vector::LANES + lane;
        negative |= Mask::from(digits[lane] < 0) << lane;
    }
    Points::<F>::load(buckets, &rows).add_signed(&point.addend, negative).store(buckets, &rows);
}

/// Σ n · bucket n of each lane, as a sum of running sums.
#[inline(always)]
fn weighted_sum<F: Field>(buckets: &[Stored]) -> Points<F> {
    let (lower, highest) = buckets.split_at(buckets.len() - F::Vector::LANES);
    let mut running = Points::load(highest, &EACH_ITS_OWN);
    let mut sum = running;
    for bucket in lower.chunks_exact(F::Vector::LANES).skip(1).rev() {
        running = running.add(&Points::load(bucket, &EACH_ITS_OWN));
        sum = sum.add(&running);
    }
    sum
}
