//! Reed-Solomon over GF(2^8), polynomial 0x11d, with WebAssembly's SIMD.
//!
//! Byte j of chunk x is the value at x of a polynomial of degree below k. So encoding and decoding are one operation:
//! from k known chunks to the wanted ones. Lagrange's factors form a Cauchy matrix with scaled rows and columns, and
//! nothing has to be inverted.

use core::arch::wasm32::{i8x16_swizzle, u16x8_shr, u8x16_splat, v128, v128_and, v128_load, v128_store, v128_xor};

/// Chunks lie a multiple of this apart.
const LANE_BYTES: usize = 16;
/// Bytes of each chunk that are worked on together, so that the known ones stay in the processor's cache.
const STRIPE_BYTES: usize = 4096;
/// Nonzero elements of the field.
const ORDER: usize = 255;

struct Field {
    powers: [u8; ORDER],
    logarithms: [u8; 256],
    /// By factor: its products with the 16 low nibbles, and with the 16 high ones.
    products: [[[u8; LANE_BYTES]; 2]; 256],
}

static FIELD: Field = field();

const fn field() -> Field {
    let mut field = Field { powers: [0; ORDER], logarithms: [0; 256], products: [[[0; LANE_BYTES]; 2]; 256] };
    let (mut power, mut i) = (1u16, 0);
    while i < ORDER {
        field.powers[i] = power as u8;
        field.logarithms[power as usize] = i as u8;
        power = (power << 1) ^ (if power < 0x80 { 0 } else { 0x11d });
        i += 1;
    }
    let mut factor = 1;
    while factor < 256 {
        let (logarithm, mut nibble) = (field.logarithms[factor] as usize, 1);
        while nibble < 16 {
            field.products[factor][0][nibble] = field.powers[(logarithm + field.logarithms[nibble] as usize) % ORDER];
            field.products[factor][1][nibble] = field.powers[(logarithm + field.logarithms[nibble << 4] as usize) % ORDER];
            nibble += 1;
        }
        factor += 1;
    }
    field
}

/// Input: known indices ‖ wanted indices ‖ known chunks ‖ wanted chunks (written), each chunk of `stride` bytes.
/// None when the input is too short, an index stands twice, nothing is known, or `stride` is no multiple of 16.
pub fn interpolate(input: &mut [u8], known: usize, wanted: usize, stride: usize) -> Option<()> {
    let count = known.checked_add(wanted)?;
    let input = input.get_mut(..count.checked_mul(stride.checked_add(1)?)?)?;
    let (indices, chunks) = input.split_at_mut(count);
    let mut is_taken = [false; 256];
    let is_repeated = indices.iter().any(|&index| core::mem::replace(&mut is_taken[index as usize], true));
    if is_repeated || known == 0 || stride % LANE_BYTES != 0 {
        return None;
    }
    let matrix = lagrange_matrix(&indices[..known], &indices[known..]);
    let (sources, targets) = chunks.split_at_mut(known * stride);
    targets.fill(0);
    for first in (0..stride).step_by(STRIPE_BYTES) {
        let end = stride.min(first + STRIPE_BYTES);
        for (target, factors) in targets.chunks_exact_mut(stride).zip(matrix.chunks_exact(known)) {
            for column in (0..known).step_by(4) {
                // Behind the last chunk stands that chunk again, with the factor 0.
                let terms = [0, 1, 2, 3].map(|i| {
                    let source = &sources[(column + i).min(known - 1) * stride..];
                    (factors.get(column + i).copied().unwrap_or(0), &source[first..end])
                });
                add_products(&mut target[first..end], terms);
            }
        }
    }
    Some(())
}

/// Row y, column x: the product of (y - z) / (x - z) over the other known indices z.
fn lagrange_matrix(known: &[u8], wanted: &[u8]) -> Vec<u8> {
    // The table has 0 for the logarithm of 0, which leaves z = x out.
    let logarithm = |a: u8| FIELD.logarithms[a as usize] as usize;
    let of_product = |x: u8| known.iter().map(|&z| logarithm(x ^ z)).sum::<usize>() % ORDER;
    let columns: Vec<usize> = known.iter().map(|&x| of_product(x)).collect();
    let mut matrix = Vec::with_capacity(known.len() * wanted.len());
    for &y in wanted {
        let row = of_product(y) + 2 * ORDER;
        matrix.extend(known.iter().zip(&columns).map(|(&x, column)| FIELD.powers[(row - column - logarithm(x ^ y)) % ORDER]));
    }
    matrix
}

/// Adds four products at a time, so that the sum is read and written once for them. Not inlined: an engine replaces
/// its first, slow code only between calls.
#[inline(never)]
fn add_products(sum: &mut [u8], terms: [(u8, &[u8]); 4]) {
    assert!(sum.len().is_multiple_of(LANE_BYTES) && terms.iter().all(|(_, bytes)| bytes.len() == sum.len()));
    // SAFETY: each table has 16 bytes, all slices have the length that `at` stays below, and loads need no alignment.
    unsafe {
        let load = |bytes: *const u8| v128_load(bytes as *const v128);
        let [a, b, c, d] = terms.map(|(factor, bytes)| {
            let [low, high] = &FIELD.products[factor as usize];
            (load(low.as_ptr()), load(high.as_ptr()), bytes.as_ptr())
        });
        let mut at = 0;
        while at < sum.len() {
            let product = |(low, high, bytes): (v128, v128, *const u8)| {
                let x = load(bytes.add(at));
                // x86 has no shift of bytes: engines make five instructions of one.
                let [x_low, x_high] = [x, u16x8_shr(x, 4)].map(|nibbles| v128_and(nibbles, u8x16_splat(15)));
                v128_xor(i8x16_swizzle(low, x_low), i8x16_swizzle(high, x_high))
            };
            let to = sum.as_mut_ptr().add(at);
            let added = v128_xor(v128_xor(product(a), product(b)), v128_xor(product(c), product(d)));
            v128_store(to as *mut v128, v128_xor(load(to), added));
            at += LANE_BYTES;
        }
    }
}
