//! The root of the Node addon. It needs nothing of the system but memory from the C library.

#![cfg_attr(not(test), no_std)]
// Tests run without Node, and so without what only Node calls.
#![cfg_attr(test, allow(dead_code))]

extern crate alloc;

mod coefficients;
mod cofactored;
mod curve;
mod derivation;
mod input;
mod kernel;
mod key_cache;
#[cfg(target_arch = "x86_64")]
mod lanes;
#[cfg(not(test))]
mod node_api;
mod rows;
#[cfg(not(test))]
mod runtime;

use alloc::boxed::Box;
use curve::{Curve, Dalek};
use kernel::{Kernel, Refusal};

/// Checks the input of `input::read_job`, and answers the rows checked alone so far.
type Verifier = Box<dyn FnMut(&mut [u8], [u32; 4]) -> Result<u32, Refusal>>;

/// A kernel with a cache of its own; nothing for an arithmetic that this processor cannot run.
/// The numbers are those of node/src/host/crypto/addon-instance.ts.
fn open(arithmetic: u32) -> Option<Verifier> {
    match arithmetic {
        0 => Some(verifier::<Dalek>()),
        #[cfg(target_arch = "x86_64")]
        1 if lanes::has_avx2() && lanes::Avx2::works() => Some(verifier::<lanes::Avx2>()),
        #[cfg(target_arch = "x86_64")]
        2 if lanes::has_avx512() && lanes::Avx512::works() => Some(verifier::<lanes::Avx512>()),
        #[cfg(target_arch = "x86_64")]
        3 if lanes::has_avx512_ifma() && lanes::Avx512Ifma::works() => Some(verifier::<lanes::Avx512Ifma>()),
        _ => None,
    }
}

fn verifier<C: Curve + 'static>() -> Verifier {
    let mut kernel = Kernel::<C>::new();
    Box::new(move |input, lengths| {
        let (job, verdicts) = input::read_job(input, lengths)?;
        kernel.verify_rows(&job, verdicts)?;
        Ok(kernel.single_checks)
    })
}
