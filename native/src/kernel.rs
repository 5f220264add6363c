//! From rows to verdicts. Shared by every build.

use crate::coefficients::Coefficients;
use crate::cofactored::{Equation, Search, Term};
use crate::curve::{Curve, Message};
use crate::key_cache::KeyCache;
use crate::rows::{read_row, Row, ROW_BYTES};
use alloc::{collections::BTreeMap, vec::Vec};
use curve25519_dalek::constants::ED25519_BASEPOINT_COMPRESSED;
use curve25519_dalek::scalar::Scalar;

/// Rows of one equation: a larger one gains little and needs more memory.
const EQUATION_ROWS_MAX: usize = 4_096;

/// Verdict of a row that holds the rule; any other row has 0.
const ACCEPTED: u8 = 1;

/// Why a whole call was refused: a mistake of the host or the kernel, never of a peer. The verdicts are void.
#[derive(Clone, Copy)]
#[repr(u32)]
pub enum Refusal {
    InputTooShort = 1,
    RowOutOfArena = 2,
    /// A point that is none, or a missing result. The host asks dalek instead.
    BrokenArithmetic = 3,
}

/// What a call is about.
pub struct Job<'input> {
    pub search: Search,
    /// Fresh for each call and unknown to every peer: batched checks are only as good as it is.
    pub seed: [u8; 32],
    /// Signed before every message.
    pub prefix: &'input [u8],
    pub arena: &'input [u8],
    pub rows: &'input [u8],
}

/// What outlives a call: the cache of keys, and nothing that a verdict depends on.
pub struct Kernel<C: Curve> {
    /// Nothing only if the arithmetic is broken.
    base: Option<C::Point>,
    cache: KeyCache<C::Point>,
    /// Rows checked alone since the start, wrapping: what forgeries cost, to be watched.
    pub single_checks: u32,
}

impl<C: Curve> Kernel<C> {
    pub fn new() -> Self {
        let base = C::decompress(&[ED25519_BASEPOINT_COMPRESSED.as_bytes()]).pop().flatten();
        Self { base, cache: KeyCache::new(), single_checks: 0 }
    }

    /// Writes one verdict for each row; without a search, one wrong row refuses all.
    pub fn verify_rows(&mut self, job: &Job, verdicts: &mut [u8]) -> Result<(), Refusal> {
        let mut coefficients = Coefficients::new(job.seed);
        verdicts.fill(0);
        let parts = job.rows.chunks(EQUATION_ROWS_MAX * ROW_BYTES).zip(verdicts.chunks_mut(EQUATION_ROWS_MAX));
        for (rows, verdicts) in parts {
            let rows: Option<Vec<Row>> = rows.chunks_exact(ROW_BYTES).map(|row| read_row(row, job.arena)).collect();
            let rows = rows.ok_or(Refusal::RowOutOfArena)?;
            self.verify_part(job, &rows, &mut coefficients, verdicts).ok_or(Refusal::BrokenArithmetic)?;
            if job.search == Search::None && verdicts.contains(&0) {
                break;
            }
        }
        if job.search == Search::None && verdicts.contains(&0) {
            verdicts.fill(0);
        }
        Ok(())
    }

    /// Nothing when the arithmetic is broken.
    fn verify_part(&mut self, job: &Job, rows: &[Row], coefficients: &mut Coefficients, verdicts: &mut [u8]) -> Option<()> {
        let (distinct, key_indices) = distinct_keys(rows);
        let keys = self.decompress_keys(&distinct)?;
        let commitments = C::decompress(&rows.iter().map(|row| row.commitment).collect::<Vec<_>>());
        let messages: Vec<Message> = rows.iter().map(|row| [row.commitment, row.key, job.prefix, row.message]).collect();
        let hashes = C::hashes(&messages);
        if commitments.len() != rows.len() || hashes.len() != rows.len() {
            return None;
        }
        let mut terms = Vec::with_capacity(rows.len());
        for (verdict, (row, key)) in rows.iter().zip(key_indices).enumerate() {
            let parts = (canonical_scalar(row.response), &keys[key], &commitments[verdict]);
            if let (Some(response), Some(_), Some(commitment)) = parts {
                let challenge = Scalar::from_bytes_mod_order_wide(&hashes[verdict]);
                let coefficient = coefficients.next();
                terms.push(Term::<C> { verdict, key, commitment, response, challenge, coefficient });
            } else if job.search == Search::None {
                return Some(());
            }
        }
        let mut equation = Equation::new(self.base.as_ref()?, &keys);
        equation.judge(&terms, job.search, &mut |verdict| verdicts[verdict] = ACCEPTED)?;
        self.single_checks = self.single_checks.wrapping_add(equation.single_checks);
        Some(())
    }

    /// The point of each key, or nothing when its bytes are no point (those are not remembered).
    fn decompress_keys(&mut self, keys: &[&[u8; 32]]) -> Option<Vec<Option<C::Point>>> {
        let mut points: Vec<_> = keys.iter().map(|key| self.cache.get(key)).collect();
        let unknown: Vec<usize> = (0..keys.len()).filter(|&at| points[at].is_none()).collect();
        let found = C::decompress(&unknown.iter().map(|&at| keys[at]).collect::<Vec<_>>());
        if found.len() != unknown.len() {
            return None;
        }
        for (at, point) in unknown.into_iter().zip(found) {
            if let Some(point) = point {
                self.cache.insert(keys[at], point);
                points[at] = Some(point);
            }
        }
        Some(points)
    }
}

/// The distinct keys of one equation, and for each row the index of its key among them.
fn distinct_keys<'arena>(rows: &[Row<'arena>]) -> (Vec<&'arena [u8; 32]>, Vec<usize>) {
    // An ordered map: no peer can choose keys that make it slow. A number decides most comparisons.
    let mut indices = BTreeMap::new();
    let mut keys = Vec::with_capacity(rows.len());
    let index_of = |&Row { key, .. }: &Row<'arena>| {
        let head = u32::from_le_bytes([key[0], key[1], key[2], key[3]]);
        *indices.entry((head, key)).or_insert_with(|| {
            keys.push(key);
            keys.len() - 1
        })
    };
    let key_indices = rows.iter().map(index_of).collect();
    (keys, key_indices)
}

/// ZIP-215 keeps one strict rule of encodings: s must be below the group order.
fn canonical_scalar(bytes: &[u8; 32]) -> Option<Scalar> {
    Option::from(Scalar::from_canonical_bytes(*bytes))
}
