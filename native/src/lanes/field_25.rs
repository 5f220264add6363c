//! The field in ten limbs of 26 and 25 bits by turns, for vectors that multiply 32 bits by 32.
//!
//! At weight w a limb is below 1.01 · w · 2^bits. So 19 times a limb of weight 3 fits into 32 bits,
//! and the largest column of a product, 124.5 · 2^52 times both weights, into 63.

use super::field::Field;
use super::vector::{Mask, Vector};

#[derive(Clone, Copy)]
pub struct Field25<V>([V; 10]);

const fn bits_of(limb: usize) -> u64 {
    26 - (limb as u64 & 1)
}

const fn mask_of(limb: usize) -> u64 {
    (1 << bits_of(limb)) - 1
}

/// Two chains of carries side by side; limbs 1 and 5 end at most 2^18 above their bits.
#[inline(always)]
fn carry<V: Vector>(mut limbs: [V; 10]) -> Field25<V> {
    unrolled!(at in [0 4 1 5 2 6 3 7 4 8 9 0] {
        let over = limbs[at].shr(bits_of(at));
        limbs[at] = limbs[at].and(mask_of(at));
        let next = (at + 1) % 10;
        limbs[next] = limbs[next].add(if next == 0 { over.times_19() } else { over });
    });
    Field25(limbs)
}

impl<V: Vector> Field for Field25<V> {
    type Vector = V;

    #[inline(always)]
    fn from_words(words: &[V]) -> Self {
        let mut limbs = [V::splat(0); 10];
        unrolled!(at in [0 1 2 3 4] {
            (limbs[2 * at], limbs[2 * at + 1]) = (words[at].and(mask_of(0)), words[at].shr(26));
        });
        Self(limbs)
    }

    #[inline(always)]
    fn words(&self) -> [V; 5] {
        let mut words = [V::splat(0); 5];
        unrolled!(at in [0 1 2 3 4] { words[at] = self.0[2 * at].add(self.0[2 * at + 1].shl(26)) });
        words
    }

    #[inline(always)]
    fn add(&self, other: &Self) -> Self {
        let mut limbs = self.0;
        unrolled!(at in [0 1 2 3 4 5 6 7 8 9] { limbs[at] = limbs[at].add(other.0[at]) });
        Self(limbs)
    }

    #[inline(always)]
    fn sub(&self, other: &Self) -> Self {
        let mut limbs = self.0;
        unrolled!(at in [0 1 2 3 4 5 6 7 8 9] {
            let twice_p = 2 * (mask_of(at) - if at == 0 { 18 } else { 0 });
            limbs[at] = limbs[at].add(V::splat(twice_p)).sub(other.0[at]);
        });
        Self(limbs)
    }

    #[inline(always)]
    fn mul(&self, other: &Self) -> Self {
        V::run(#[inline(always)] || {
            let (a, b) = (&self.0, &other.0);
            let mut columns = [V::splat(0); 10];
            unrolled!(j in [0 1 2 3 4 5 6 7 8 9] {
                // 2^255 is 19, and two odd limbs lie one bit above their column.
                let wrapped = b[j].mul32(V::splat(19));
                unrolled!(i in [0 1 2 3 4 5 6 7 8 9] {
                    let left = if i & j & 1 == 1 { a[i].add(a[i]) } else { a[i] };
                    let product = left.mul32(if i + j < 10 { b[j] } else { wrapped });
                    columns[(i + j) % 10] = columns[(i + j) % 10].add(product);
                });
            });
            carry(columns)
        })
    }

    #[inline(always)]
    fn square(&self) -> Self {
        let a = &self.0;
        let mut columns = [V::splat(0); 10];
        unrolled!(j in [0 1 2 3 4 5 6 7 8 9] {
            let wrapped = a[j].mul32(V::splat(19));
            unrolled!(i in [0 1 2 3 4 5 6 7 8 9] {
                if i <= j {
                    let left = a[i].shl(u64::from(i != j) + (i & j & 1) as u64);
                    let product = left.mul32(if i + j < 10 { a[j] } else { wrapped });
                    columns[(i + j) % 10] = columns[(i + j) % 10].add(product);
                }
            });
        });
        carry(columns)
    }

    #[inline(always)]
    fn carried(&self) -> Self {
        carry(self.0)
    }

    #[inline(always)]
    fn spread(&self, lane: u64) -> Self {
        let mut limbs = self.0;
        unrolled!(at in [0 1 2 3 4 5 6 7 8 9] { limbs[at] = limbs[at].spread(lane) });
        Self(limbs)
    }

    #[inline(always)]
    fn blend(&self, mask: Mask, other: &Self) -> Self {
        let mut limbs = self.0;
        unrolled!(at in [0 1 2 3 4 5 6 7 8 9] { limbs[at] = limbs[at].blend(mask, other.0[at]) });
        Self(limbs)
    }
}
