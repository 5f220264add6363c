//! Numbers modulo p = 2^255 − 19, one in each lane of a vector.

use super::vector::{Mask, Vector};

pub const LOW_51: u64 = (1 << 51) - 1;

pub const ZERO: [u64; 5] = [0; 5];
pub const ONE: [u64; 5] = [1, 0, 0, 0, 0];

/// Carries are put off, so every element has a weight that bounds its limbs. `from_words`, `mul`,
/// `square` and `carried` give weight 1, and the weights of a sum add up.
pub trait Field: Copy {
    type Vector: Vector;

    /// Σ word · 2^(51 · index), each word below 2^51 + 2^44.
    fn from_words(words: &[Self::Vector]) -> Self;
    /// Such words, for weight 1.
    fn words(&self) -> [Self::Vector; 5];
    fn add(&self, other: &Self) -> Self;
    /// `other` has weight 1; the difference has 2 more than `self`.
    fn sub(&self, other: &Self) -> Self;
    /// `self` has weight 5 at most, `other` 3.
    fn mul(&self, other: &Self) -> Self;
    /// Weight 3 at most.
    fn square(&self) -> Self;
    fn carried(&self) -> Self;
    /// `other` in the lanes of the mask, else `self`.
    fn blend(&self, mask: Mask, other: &Self) -> Self;
    /// One of the first four lanes in every lane.
    fn spread(&self, lane: u64) -> Self;

    /// The same words in every lane.
    #[inline(always)]
    fn splat(words: &[u64]) -> Self {
        let mut vectors = [Self::Vector::splat(0); 5];
        unrolled!(at in [0 1 2 3 4] { vectors[at] = Self::Vector::splat(words[at]) });
        Self::from_words(&vectors)
    }

    /// For weight 1; gives weight 2.
    #[inline(always)]
    fn negated(&self) -> Self {
        Self::splat(&ZERO).sub(self)
    }

    /// The words of the one representative below p, each below 2^51.
    #[inline(always)]
    fn canonical(&self) -> [Self::Vector; 5] {
        let mut words = self.carried().words();
        // The number is below 2p, and at least p when 19 more reach 2^255.
        let mut carry = Self::Vector::splat(19);
        unrolled!(at in [0 1 2 3 4] { carry = words[at].add(carry).shr(51) });
        carry = carry.times_19();
        for word in &mut words {
            let sum = word.add(carry);
            (*word, carry) = (sum.and(LOW_51), sum.shr(51));
        }
        words
    }

    #[inline(always)]
    fn zero_lanes(&self) -> Mask {
        let [a, b, c, d, e] = self.canonical();
        a.or(b).or(c).or(d).or(e).zero_lanes()
    }

    /// To the power (p − 5) / 8 = 2^252 − 3. `ones_n` is the power 2^n − 1. Weight 3 at most.
    #[inline(always)]
    fn power_p58(&self) -> Self {
        let ones_2 = self.shifted(1, self);
        let ones_4 = ones_2.shifted(2, &ones_2);
        let ones_5 = ones_4.shifted(1, self);
        let ones_10 = ones_5.shifted(5, &ones_5);
        let ones_20 = ones_10.shifted(10, &ones_10);
        let ones_40 = ones_20.shifted(20, &ones_20);
        let ones_50 = ones_40.shifted(10, &ones_10);
        let ones_100 = ones_50.shifted(50, &ones_50);
        let ones_200 = ones_100.shifted(100, &ones_100);
        ones_200.shifted(50, &ones_50).shifted(2, self)
    }

    /// To the power p − 2: the inverse, and 0 for 0.
    #[inline(always)]
    fn inverse(&self) -> Self {
        self.power_p58().shifted(3, &self.shifted(1, self))
    }

    /// self^(2^squarings) · factor.
    #[inline(always)]
    fn shifted(&self, squarings: usize, factor: &Self) -> Self {
        Self::Vector::run(#[inline(always)] || {
            let mut power = *self;
            for _ in 0..squarings {
                power = power.square();
            }
            power.mul(factor)
        })
    }
}
