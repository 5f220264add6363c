//! The engine of the Ethereum chains: revm over the cells of a ledger, as a WebAssembly module.
//!
//! Every operation is a pure function of its request and of the cells that the host gives it. The
//! other side of each request and answer is in `node/src/evm/engine.ts`.
mod block;
mod call;
mod cells;
mod gateway;
mod host;
mod machine;
mod meter;
mod transaction;
mod wire;

use wire::{Reader, Writer};

fn answer(request: &[u8]) -> Vec<u8> {
    let (request, mut answer) = (&mut Reader(request), Writer::default());
    match request.u8() {
        0 => block::genesis(request, &mut answer),
        1 => block::execute(request, &mut answer),
        2 => call::simulate(request, &mut answer),
        3 => transaction::parse(request, &mut answer),
        4 => transaction::recover(request, &mut answer),
        5 => _ = answer.raw(block::trie_root_of(&request.list(Reader::sized))),
        operation => panic!("there is no operation {operation}"),
    }
    answer.0
}
