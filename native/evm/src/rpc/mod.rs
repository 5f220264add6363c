//! What only an RPC node runs: calls, traces and access lists. None of it is in `evm.wasm`.
mod budget;
pub mod call;
mod observer;
pub mod replay;

use crate::machine::Environment;
use crate::wire::Reader;

fn read_environment(request: &mut Reader) -> Environment {
    let (chain, number, timestamp, random) = (request.u8(), request.u64(), request.u64(), request.hash());
    Environment { chain, number, timestamp, random, closed_chains: 0 }
}
