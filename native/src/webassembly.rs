//! The WebAssembly door of the signature kernel: a few functions over linear memory, no imports.
//!
//! The host asks for one input buffer, writes it, calls, and reads the answer from the same buffer. The kernel computes
//! the layout from the lengths alone and checks it against the buffer, so no pointer of the host is ever trusted.

extern crate alloc;

mod cofactored;
mod coefficients;
mod curve;
mod derivation;
mod erasure;
mod input;
mod key_cache;
mod kernel;
mod rows;

use kernel::{Kernel, Refusal};
use std::cell::UnsafeCell;

/// Largest input buffer in bytes: linear memory stays below 64 MiB, which the linker sets.
const INPUT_BYTES_MAX: usize = 16 << 20;

struct Instance {
    input: Vec<u8>,
    kernel: Option<Kernel<curve::Dalek>>,
}

/// One instance for each WebAssembly instance.
struct SingleThread(UnsafeCell<Instance>);

// SAFETY: an instance of the module has its own memory and one thread, and no export calls another or is re-entered.
unsafe impl Sync for SingleThread {}

static INSTANCE: SingleThread = SingleThread(UnsafeCell::new(Instance {
    input: Vec::new(),
    kernel: None,
}));

fn instance() -> &'static mut Instance {
    // SAFETY: see `SingleThread`; every export calls this once.
    unsafe { &mut *INSTANCE.0.get() }
}

/// Version of this door: the binding refuses another.
#[unsafe(no_mangle)]
pub extern "C" fn door_version() -> u32 {
    1
}

/// Grows the input buffer to at least `bytes` and returns its address, or 0 when that is above the bound or memory ran out.
#[unsafe(no_mangle)]
pub extern "C" fn reserve_input(bytes: u32) -> u32 {
    let instance = instance();
    let bytes = bytes as usize;
    if bytes > INPUT_BYTES_MAX {
        return 0;
    }
    if bytes > instance.input.len() {
        // The old bytes are of no use, so they are given back first.
        instance.input = Vec::new();
        if instance.input.try_reserve_exact(bytes).is_err() {
            return 0;
        }
        instance.input.resize(bytes, 0);
    }
    instance.input.as_mut_ptr() as u32
}

/// Checks rows; the input is that of `input::read_job`. Returns a status.
#[unsafe(no_mangle)]
pub extern "C" fn verify_rows(all_or_none: u32, row_count: u32, prefix_bytes: u32, arena_bytes: u32) -> u32 {
    let instance = instance();
    let kernel = instance.kernel.get_or_insert_with(Kernel::new);
    let job = input::read_job(&mut instance.input, [all_or_none, row_count, prefix_bytes, arena_bytes]);
    match job.and_then(|(job, verdicts)| kernel.verify_rows(&job, verdicts)) {
        Ok(()) => 0,
        Err(refusal) => refusal as u32,
    }
}

/// Rows that were checked alone since the start, modulo 2^32.
#[unsafe(no_mangle)]
pub extern "C" fn single_checks() -> u32 {
    instance().kernel.as_ref().map_or(0, |kernel| kernel.single_checks)
}

/// Derives public keys. Input: seeds (32 each), each overwritten by its public key. Returns a status.
#[unsafe(no_mangle)]
pub extern "C" fn derive_public_keys(key_count: u32) -> u32 {
    let instance = instance();
    match instance.input.get_mut(..(key_count as usize).saturating_mul(32)) {
        Some(seeds) => {
            derivation::derive_in_place(seeds);
            0
        }
        None => Refusal::InputTooShort as u32,
    }
}

/// Computes chunks of the erasure code from others; `erasure::interpolate` has the layout. Returns a status.
#[unsafe(no_mangle)]
pub extern "C" fn interpolate_chunks(known: u32, wanted: u32, stride: u32) -> u32 {
    match erasure::interpolate(&mut instance().input, known as usize, wanted as usize, stride as usize) {
        Some(()) => 0,
        None => Refusal::InputTooShort as u32,
    }
}
