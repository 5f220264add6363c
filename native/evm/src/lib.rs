//! The engine of the Ethereum chains: revm over the cells of a ledger, as a WebAssembly module.
//!
//! Every operation is a pure function of its request and of the cells that the host gives it. The
//! other side of each request and answer is in `node/src/evm/engine.ts`. The feature `rpc`
//! adds what only an RPC node needs, and makes a second module.
#![cfg_attr(not(feature = "rpc"), allow(dead_code))]
mod block;
mod cells;
mod gateway;
mod host;
mod machine;
mod meter;
#[cfg(feature = "rpc")]
mod rpc;
mod transaction;
mod wire;

use wire::{Reader, Writer};

fn answer(request: &[u8]) -> Vec<u8> {
    let (request, mut answer) = (&mut Reader(request), Writer::default());
    match request.u8() {
        0 => block::genesis(request, &mut answer),
        1 => block::execute(request, &mut answer),
        2 => transaction::parse(request, &mut answer),
        3 => transaction::recover(request, &mut answer),
        4 => _ = answer.raw(block::trie_root_of(&request.list(Reader::sized))),
        #[cfg(feature = "rpc")]
        5 => rpc::call::simulate(request, &mut answer),
        #[cfg(feature = "rpc")]
        6 => rpc::replay::replay(request, &mut answer),
        operation => panic!("there is no operation {operation}"),
    }
    answer.0
}
