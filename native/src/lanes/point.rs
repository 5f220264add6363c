//! Points of the curve, one in each lane. The formulas are those of Hisil, Wong, Carter and Dawson
//! (2008) for a = −1. They are complete: they hold for equal points and points of small order too.
//! Numbers in brackets are weights (field.rs).

use super::field::{Field, ONE, ZERO};
use super::vector::{Mask, Rows, Vector};

/// Twice the curve's d = −121665 / 121666.
pub const TWICE_D: [u64; 5] = [1859910466990425, 932731440258426, 1072319116312658, 1815898335770999, 633789495995903];

/// The words of X, Y, Z and T of one point.
pub type Stored = [u64; 20];

pub const IDENTITY: Stored = [0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0];

/// The words of y + x, y − x and 2dxy of one point, and one that is not used: the cheapest form to add.
pub type Addend = [u64; 16];

/// Extended coordinates of weight 1: x = X / Z, y = Y / Z, xy = T / Z.
#[derive(Clone, Copy)]
pub struct Points<F> {
    pub x: F,
    pub y: F,
    pub z: F,
    t: F,
}

impl<F: Field> Points<F> {
    #[inline(always)]
    pub fn identity() -> Self {
        Self { x: F::splat(&ZERO), y: F::splat(&ONE), z: F::splat(&ONE), t: F::splat(&ZERO) }
    }

    #[inline(always)]
    pub fn load(table: &[Stored], rows: &Rows) -> Self {
        let words = F::Vector::load(table, rows);
        Self {
            x: F::from_words(&words),
            y: F::from_words(&words[5..]),
            z: F::from_words(&words[10..]),
            t: F::from_words(&words[15..]),
        }
    }

    #[inline(always)]
    pub fn store(&self, table: &mut [Stored], rows: &Rows) {
        let mut words = [F::Vector::splat(0); 20];
        words[..5].copy_from_slice(&self.x.words());
        words[5..10].copy_from_slice(&self.y.words());
        words[10..15].copy_from_slice(&self.z.words());
        words[15..].copy_from_slice(&self.t.words());
        F::Vector::store(&words, table, rows);
    }

    /// Adds one point to every lane, or subtracts it in the lanes of the mask.
    #[inline(always)]
    pub fn add_signed(&self, addend: &Addend, negative: Mask) -> Self {
        let (sum, difference, product) = (F::splat(addend), F::splat(&addend[5..]), F::splat(&addend[10..]));
        let a = self.y.sub(&self.x).mul(&difference.blend(negative, &sum));
        let b = self.y.add(&self.x).mul(&sum.blend(negative, &difference));
        let c = self.t.mul(&product.blend(negative, &product.negated()));
        Self::finish_sum(&a, &b, &c, &self.z)
    }

    #[inline(always)]
    pub fn add(&self, other: &Self) -> Self {
        F::Vector::run(#[inline(always)] || {
            let a = self.y.sub(&self.x).mul(&other.y.sub(&other.x));
            let b = self.y.add(&self.x).mul(&other.y.add(&other.x));
            let c = self.t.mul(&other.t).mul(&F::splat(&TWICE_D));
            Self::finish_sum(&a, &b, &c, &self.z.mul(&other.z))
        })
    }

    #[inline(always)]
    fn finish_sum(a: &F, b: &F, c: &F, z: &F) -> Self {
        let d = z.add(z);
        // [3], [4], [3], [2]
        let (e, f, g, h) = (b.sub(a), d.sub(c), d.add(c), b.add(a));
        Self { x: f.mul(&e), y: g.mul(&h), z: f.mul(&g), t: e.mul(&h) }
    }

    /// 2^doublings times a point that is the same in every lane. So lanes are free to take the four
    /// squares of a doubling at once, and then its four products.
    #[inline(always)]
    pub fn doubled(mut self, doublings: usize) -> Self {
        for _ in 0..doublings {
            let roots = self.x.blend(0b0010, &self.y).blend(0b0100, &self.z).blend(0b1000, &self.x.add(&self.y));
            let squares = roots.square();
            let (xx, yy, zz) = (squares.spread(0), squares.spread(1), squares.spread(2));
            // [5], [1], [3], [2]
            let e = squares.spread(3).sub(&xx).sub(&yy);
            let f = zz.add(&zz).add(&xx).sub(&yy).carried();
            let (g, h) = (yy.sub(&xx), yy.add(&xx));
            let products = e.blend(0b0110, &g).mul(&f.blend(0b1010, &h));
            self = Self { x: products.spread(0), y: products.spread(1), z: products.spread(2), t: products.spread(3) };
        }
        self
    }
}
