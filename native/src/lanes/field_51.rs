//! The field in five limbs of 51 bits, for vectors that multiply 52 bits by 52.
//!
//! A factor has one spare bit only, so every operation carries: all elements have weight 1.

use super::field::{Field, LOW_51};
use super::vector::{Ifma, Mask};

#[derive(Clone, Copy)]
pub struct Field51<V>([V; 5]);

/// All carries at once; a limb ends below 2^51 + 2^18.
#[inline(always)]
fn carry<V: Ifma>(limbs: [V; 5]) -> Field51<V> {
    let mut carried = limbs;
    carried[0] = limbs[0].and(LOW_51).add_low(limbs[4].shr(51), V::splat(19));
    unrolled!(at in [1 2 3 4] { carried[at] = limbs[at].and(LOW_51).add(limbs[at - 1].shr(51)) });
    Field51(carried)
}

/// Columns below 2^56 each; 2^255 is 19.
#[inline(always)]
fn reduce<V: Ifma>(columns: [V; 10]) -> Field51<V> {
    let mut limbs = [V::splat(0); 5];
    unrolled!(at in [0 1 2 3 4] { limbs[at] = columns[at].add(columns[at + 5].times_19()) });
    carry(limbs)
}

impl<V: Ifma> Field for Field51<V> {
    type Vector = V;

    #[inline(always)]
    fn from_words(words: &[V]) -> Self {
        Self([words[0], words[1], words[2], words[3], words[4]])
    }

    #[inline(always)]
    fn words(&self) -> [V; 5] {
        self.0
    }

    #[inline(always)]
    fn add(&self, other: &Self) -> Self {
        let mut limbs = self.0;
        unrolled!(at in [0 1 2 3 4] { limbs[at] = limbs[at].add(other.0[at]) });
        carry(limbs)
    }

    #[inline(always)]
    fn sub(&self, other: &Self) -> Self {
        let mut limbs = self.0;
        unrolled!(at in [0 1 2 3 4] {
            let twice_p = 2 * (LOW_51 - if at == 0 { 18 } else { 0 });
            limbs[at] = limbs[at].add(V::splat(twice_p)).sub(other.0[at]);
        });
        carry(limbs)
    }

    #[inline(always)]
    fn mul(&self, other: &Self) -> Self {
        let (a, b) = (&self.0, &other.0);
        let (mut low, mut high) = ([V::splat(0); 10], [V::splat(0); 10]);
        unrolled!(i in [0 1 2 3 4] {
            unrolled!(j in [0 1 2 3 4] {
                low[i + j] = low[i + j].add_low(a[i], b[j]);
                high[i + j + 1] = high[i + j + 1].add_high(a[i], b[j]);
            });
        });
        // The high half of a product begins at bit 52, one above the next column.
        unrolled!(at in [1 2 3 4 5 6 7 8 9] { low[at] = low[at].add(high[at].shl(1)) });
        reduce(low)
    }

    #[inline(always)]
    fn square(&self) -> Self {
        let a = &self.0;
        // Halves that count once, twice and four times.
        let [mut once, mut twice, mut fourfold] = [[V::splat(0); 10]; 3];
        unrolled!(i in [0 1 2 3 4] {
            unrolled!(j in [0 1 2 3 4] {
                if i == j {
                    once[i + j] = once[i + j].add_low(a[i], a[j]);
                    twice[i + j + 1] = twice[i + j + 1].add_high(a[i], a[j]);
                } else if i < j {
                    twice[i + j] = twice[i + j].add_low(a[i], a[j]);
                    fourfold[i + j + 1] = fourfold[i + j + 1].add_high(a[i], a[j]);
                }
            });
        });
        unrolled!(at in [1 2 3 4 5 6 7 8 9] { once[at] = once[at].add(twice[at].shl(1)).add(fourfold[at].shl(2)) });
        reduce(once)
    }

    #[inline(always)]
    fn carried(&self) -> Self {
        *self
    }

    #[inline(always)]
    fn spread(&self, lane: u64) -> Self {
        let mut limbs = self.0;
        unrolled!(at in [0 1 2 3 4] { limbs[at] = limbs[at].spread(lane) });
        Self(limbs)
    }

    #[inline(always)]
    fn blend(&self, mask: Mask, other: &Self) -> Self {
        let mut limbs = self.0;
        unrolled!(at in [0 1 2 3 4] { limbs[at] = limbs[at].blend(mask, other.0[at]) });
        Self(limbs)
    }
}
