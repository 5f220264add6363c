//! The ZIP-215 rule: [8][s]B = [8]R + [8][k]A, alone or for many rows at once.

use crate::curve::Curve;
use alloc::{vec, vec::Vec};
use curve25519_dalek::edwards::EdwardsPoint;
use curve25519_dalek::scalar::Scalar;
use curve25519_dalek::traits::IsIdentity;

/// From this size on an equation is cheaper than its rows alone.
const EQUATION_ROWS_MIN: usize = 3;

/// At this size and below the rows of a failed equation are checked one by one.
const SEARCH_ROWS_MIN: usize = 4;

/// One row whose encodings are all right: what is left is the equation.
pub struct Term<'points, C: Curve> {
    /// Where its verdict goes.
    pub verdict: usize,
    /// Index of its key among the distinct keys.
    pub key: usize,
    pub commitment: &'points C::Point,
    pub response: Scalar,
    pub challenge: Scalar,
    pub coefficient: Scalar,
}

/// What to do when an equation fails.
#[derive(Clone, Copy, PartialEq)]
pub enum Search {
    /// Find exactly the rows that are wrong.
    Each,
    /// Accept none: one wrong row spoils all, so which one is not worth the search.
    None,
}

/// Rows under one set of distinct keys, with scratch space that is reused from part to part.
/// Its methods answer nothing when the arithmetic is broken; what was accepted until then is void.
pub struct Equation<'points, C: Curve> {
    base: &'points C::Point,
    /// Terms name only keys that are points.
    keys: &'points [Option<C::Point>],
    sums: Vec<Option<Scalar>>,
    /// Rows that were checked alone so far: none, unless the rows are very few or one is wrong.
    pub single_checks: u32,
}

impl<'points, C: Curve> Equation<'points, C> {
    pub fn new(base: &'points C::Point, keys: &'points [Option<C::Point>]) -> Self {
        Self { base, keys, sums: vec![None; keys.len()], single_checks: 0 }
    }

    /// Accepts exactly the terms that hold the rule; without a search, all of them or none.
    pub fn judge(&mut self, terms: &[Term<C>], search: Search, accept: &mut impl FnMut(usize)) -> Option<()> {
        if terms.len() < EQUATION_ROWS_MIN {
            return self.judge_singly(terms, accept);
        }
        let error = self.error(terms)?;
        if search == Search::Each || is_small(&error) {
            self.judge_with_error(terms, error, accept)?;
        }
        Some(())
    }

    /// The error of a whole is the sum of the errors of its halves, so each level of the search pays for one half only.
    fn judge_with_error(&mut self, terms: &[Term<C>], error: EdwardsPoint, accept: &mut impl FnMut(usize)) -> Option<()> {
        if is_small(&error) {
            terms.iter().for_each(|term| accept(term.verdict));
            return Some(());
        }
        if terms.len() <= SEARCH_ROWS_MIN {
            return self.judge_singly(terms, accept);
        }
        let (left, right) = terms.split_at(terms.len() / 2);
        let left_error = self.error(left)?;
        self.judge_with_error(left, left_error, accept)?;
        self.judge_with_error(right, error - left_error, accept)
    }

    fn judge_singly(&mut self, terms: &[Term<C>], accept: &mut impl FnMut(usize)) -> Option<()> {
        self.single_checks = self.single_checks.wrapping_add(terms.len() as u32);
        for term in terms {
            let key = C::edwards(self.keys[term.key].as_ref()?)?;
            let commitment =
                EdwardsPoint::vartime_double_scalar_mul_basepoint(&-term.challenge, &key, &term.response);
            if is_small(&(commitment - C::edwards(term.commitment)?)) {
                accept(term.verdict);
            }
        }
        Some(())
    }

    /// Σ z(R + kA − sB): of small order when all rows hold; otherwise it is not, but with probability 2^-127.
    fn error(&mut self, terms: &[Term<C>]) -> Option<EdwardsPoint> {
        let mut products = Vec::with_capacity(2 * terms.len() + 1);
        let mut base = Scalar::ZERO;
        for term in terms {
            base -= term.coefficient * term.response;
            let product = term.coefficient * term.challenge;
            let sum = &mut self.sums[term.key];
            *sum = Some(sum.map_or(product, |sum| sum + product));
            products.push((term.coefficient, term.commitment));
        }
        for term in terms {
            // Taking the sum leaves nothing for a later row of the same key, and the scratch space empty.
            if let Some(sum) = self.sums[term.key].take() {
                products.push((sum, self.keys[term.key].as_ref()?));
            }
        }
        products.push((base, self.base));
        C::sum(&products)
    }
}

/// The cofactor of the rule: a difference of small order is none.
fn is_small(difference: &EdwardsPoint) -> bool {
    difference.mul_by_cofactor().is_identity()
}
