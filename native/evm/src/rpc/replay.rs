//! Runs one transaction of a block again. The host keeps the changes for the next one, and so can
//! pause between any two.
use super::{observer::Observer, read_environment};
use crate::cells::Cells;
use crate::host::CANDIDATE;
use crate::machine::{Machine, Outcome, Rules};
use crate::transaction;
use crate::wire::{Reader, Writer};

/// Answers whether the transaction ran, and with the report and the changed cells.
pub fn replay(request: &mut Reader, answer: &mut Writer) {
    // The transaction is in a block, so its chain had room.
    let rules = Rules { cells_max: usize::MAX, ..Rules::read(request) };
    let (block, sender) = (read_environment(request), request.address());
    let unsigned = transaction::unsigned_of(&transaction::decode(request.sized()).unwrap(), sender);
    let (observer, mut cells) = (Observer::read(request, &unsigned, None), Cells::open(block.chain));
    CANDIDATE.set(Some(0));
    let (outcome, report) = observer.run(Machine::new(rules), &mut cells, &block, unsigned);
    CANDIDATE.set(None);
    answer.u8(matches!(outcome, Outcome::Ran(_)).into()).sized(report).u32(cells.changes().count());
    for (key, value) in cells.changes() {
        answer.raw(key).sized(value);
    }
}
