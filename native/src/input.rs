//! The one buffer that the host fills for a check. Its layout follows from three lengths.

use crate::cofactored::Search;
use crate::kernel::{Job, Refusal};
use crate::rows::ROW_BYTES;

const SEED_BYTES: usize = 32;

/// The job in seed (32) ‖ rows (16 each) ‖ verdicts (1 each) ‖ prefix ‖ arena, and the place of its verdicts.
/// With `all_or_none` other than 0 one wrong row refuses every row, and nothing is spent on finding it.
pub fn read_job(
    input: &mut [u8],
    [all_or_none, row_count, prefix_bytes, arena_bytes]: [u32; 4],
) -> Result<(Job<'_>, &mut [u8]), Refusal> {
    let rows_bytes = u64::from(row_count) * (ROW_BYTES as u64 + 1);
    let needed = SEED_BYTES as u64 + rows_bytes + u64::from(prefix_bytes) + u64::from(arena_bytes);
    if needed > input.len() as u64 {
        return Err(Refusal::InputTooShort);
    }
    let (seed, rest) = input.split_at_mut(SEED_BYTES);
    let (rows, rest) = rest.split_at_mut(row_count as usize * ROW_BYTES);
    let (verdicts, rest) = rest.split_at_mut(row_count as usize);
    let (prefix, rest) = rest.split_at_mut(prefix_bytes as usize);
    let arena = &rest[..arena_bytes as usize];
    let search = if all_or_none == 0 { Search::Each } else { Search::None };
    let mut fresh_seed = [0; SEED_BYTES];
    fresh_seed.copy_from_slice(seed);
    Ok((Job { search, seed: fresh_seed, prefix, arena, rows }, verdicts))
}
