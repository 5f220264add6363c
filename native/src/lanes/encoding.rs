//! Between points and their 32 bytes (RFC 8032, sections 5.1.2 and 5.1.3, as lenient as ZIP-215).

use super::field::{Field, LOW_51, ONE};
use super::point::{Addend, Points, TWICE_D};
use super::vector::{Vector, EACH_ITS_OWN, LANES_MAX};
use super::Point;
use alloc::vec::Vec;

const D: [u64; 5] = [929955233495203, 466365720129213, 1662059464998953, 2033849074728123, 1442794654840575];
const ROOT_OF_MINUS_ONE: [u64; 5] =
    [1718705420411056, 234908883556509, 2233514472574048, 2117202627021982, 765476049583133];

/// Appends the points of at most as many encodings as there are lanes.
#[inline(always)]
pub fn decompress<F: Field>(encodings: &[&[u8; 32]], points: &mut Vec<Option<Point>>) {
    let mut table = [[0; 4]; LANES_MAX];
    for (row, encoding) in table.iter_mut().zip(encodings) {
        *row = words_of(encoding);
    }
    let [a, b, c, d] = F::Vector::load(&table, &EACH_ITS_OWN);
    let y = F::from_words(&[
        a.and(LOW_51),
        a.shr(51).or(b.shl(13)).and(LOW_51),
        b.shr(38).or(c.shl(26)).and(LOW_51),
        c.shr(25).or(d.shl(39)).and(LOW_51),
        d.shr(12).and(LOW_51),
    ]);
    // x² = u / v. If that has a root, it is u (uv)^((p − 5) / 8), or this times the root of −1.
    let (one, yy) = (F::splat(&ONE), y.square());
    let (u, v) = (yy.sub(&one).carried(), yy.mul(&F::splat(&D)).add(&one));
    let root = u.mul(&u.mul(&v).power_p58());
    let found = root.square().mul(&v);
    let (is_root, is_turned) = (found.sub(&u).zero_lanes(), found.add(&u).zero_lanes());
    let x = root.blend(is_turned, &root.mul(&F::splat(&ROOT_OF_MINUS_ONE)));
    let has_sign = x.canonical()[0].add(d.shr(63)).and(1).zero_lanes();
    let x = x.negated().blend(has_sign, &x).carried();

    let mut words = [F::Vector::splat(0); 16];
    words[..5].copy_from_slice(&y.add(&x).carried().words());
    words[5..10].copy_from_slice(&y.sub(&x).carried().words());
    words[10..15].copy_from_slice(&x.mul(&y).mul(&F::splat(&TWICE_D)).words());
    let mut addends: [Addend; LANES_MAX] = [[0; 16]; LANES_MAX];
    F::Vector::store(&words, &mut addends, &EACH_ITS_OWN);
    for (lane, &&encoding) in encodings.iter().enumerate() {
        let is_point = (is_root | is_turned) >> lane & 1 == 1;
        points.push(is_point.then_some(Point { addend: addends[lane], encoding }));
    }
}

/// The bytes of the point in the first lane; nothing for Z = 0, which no point has.
#[inline(always)]
pub fn compress<F: Field>(points: &Points<F>) -> Option<[u8; 32]> {
    if points.z.zero_lanes() & 1 == 1 {
        return None;
    }
    let inverse = points.z.inverse();
    let sign = points.x.mul(&inverse).canonical()[0].shl(63);
    let [a, b, c, d, e] = points.y.mul(&inverse).canonical();
    let words = [a.or(b.shl(51)), b.shr(13).or(c.shl(38)), c.shr(26).or(d.shl(25)), d.shr(39).or(e.shl(12)).or(sign)];
    let mut table = [[0; 4]; LANES_MAX];
    F::Vector::store(&words, &mut table, &EACH_ITS_OWN);
    Some(core::array::from_fn(|at| table[0][at / 8].to_le_bytes()[at % 8]))
}

/// Little end first.
pub fn words_of(bytes: &[u8; 32]) -> [u64; 4] {
    let (words, _) = bytes.as_chunks();
    core::array::from_fn(|at| u64::from_le_bytes(words[at]))
}
