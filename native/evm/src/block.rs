//! Makes Ethereum blocks of the candidates that one block of a shard ordered.
use crate::cells::{Cells, Head};
use crate::gateway::{self, Attempt, Delivery, SYSTEM_SENDER};
use crate::host::CANDIDATE;
use crate::machine::{Environment, Machine, Outcome, Rules};
use crate::transaction;
use crate::wire::{Reader, Writer};
use alloy_consensus::proofs::ordered_trie_root_with_encoder;
use alloy_consensus::{Header, Receipt, ReceiptEnvelope, Transaction, TxEnvelope, EMPTY_ROOT_HASH};
use alloy_eips::{eip2718::Encodable2718, eip7685::EMPTY_REQUESTS_HASH};
use revm::context::result::InvalidTransaction;
use revm::primitives::{alloy_primitives::Bloom, keccak256, Address, B256};
use revm::Database;
use std::borrow::Cow;

/// The values of `resultCode` in `protocol/src/wire/result-code.ts`.
enum ResultCode {
    Ok = 0,
    Stale = 2,
    Ahead = 3,
    Reverted = 12,
    Deferred = 13,
    Unpayable = 14,
    Aborted = 15,
    ChainFull = 16,
}

/// A chain's next block while it is made.
struct Block<'a> {
    environment: Environment,
    cells: Cells,
    /// The deliveries, which are owned, and then the candidates.
    transactions: Vec<Cow<'a, [u8]>>,
    senders: Vec<u8>,
    receipts: Vec<Vec<u8>>,
    bloom: Bloom,
    gas_used: u64,
}

/// What the chains of a shard share in one of its blocks.
struct Pass {
    rules: Rules,
    /// Made for the first candidate, so that empty blocks are cheap.
    machine: Option<Machine>,
    work: u64,
    /// Source, destination and message of each post so far.
    posts: Vec<(u8, u8, Vec<u8>)>,
}

/// Makes block 0 of a chain from the cells of its accounts.
pub fn genesis(request: &mut Reader, answer: &mut Writer) {
    let (rules, chain) = (Rules::read(request), request.u8());
    let cells = Cells::of_genesis(chain, request.list(|cell| (cell.array(), cell.sized())));
    let environment = Environment { chain, number: 0, timestamp: 0, random: B256::ZERO, closed_chains: 0 };
    Block::new(environment, cells).seal(&rules, answer);
}

/// Answers with the number of deliveries that were taken, the result of each candidate, the work,
/// the posts, and the new blocks.
pub fn execute(request: &mut Reader, answer: &mut Writer) {
    let mut pass = Pass { rules: Rules::read(request), machine: None, work: 0, posts: vec![] };
    let (timestamp, closed_chains) = (request.u64(), request.u32());
    let mut blocks = request.list(|request| {
        let (chain, random) = (request.u8(), request.hash());
        let cells = Cells::open(chain);
        let (number, timestamp) = (cells.parent.number + 1, timestamp.max(cells.parent.timestamp));
        Block::new(Environment { chain, number, timestamp, random, closed_chains }, cells)
    });
    let (deliveries, mut taken) = (request.u32() as usize, 0);
    for index in 0..deliveries {
        let (chain, source, panics) = (request.u8(), request.u8(), request.u8());
        let delivery = Delivery { chain, source, message: request.sized() };
        if pass.work < pass.rules.gas_limit / 2 {
            CANDIDATE.set(Some(index));
            pass.deliver(block_of(&mut blocks, chain), &delivery, panics);
            taken += 1;
        }
    }
    answer.u32(taken);
    for index in 0..request.u32() as usize {
        let (chain, sender, raw) = (request.u8(), request.address(), request.sized());
        CANDIDATE.set(Some(deliveries + index));
        answer.u8(pass.apply(block_of(&mut blocks, chain), sender, raw) as u8);
    }
    CANDIDATE.set(None);
    blocks.retain(|block| !block.receipts.is_empty() || timestamp > block.cells.parent.timestamp);
    answer.u64(pass.work).u32(pass.posts.len());
    for (source, destination, message) in &pass.posts {
        answer.u8(*source).u8(*destination).sized(message);
    }
    answer.u32(blocks.len());
    blocks.into_iter().for_each(|block| block.seal(&pass.rules, answer));
}

fn block_of<'a, 'b>(blocks: &'a mut [Block<'b>], chain: u8) -> &'a mut Block<'b> {
    let block = blocks.iter_mut().find(|block| block.environment.chain == chain);
    block.expect("a transaction is of a chain that makes no block")
}

/// The root of Ethereum's trie of encoded transactions or receipts.
pub fn trie_root_of(items: &[impl AsRef<[u8]>]) -> B256 {
    ordered_trie_root_with_encoder(items, |item, bytes| bytes.extend_from_slice(item.as_ref()))
}

impl Pass {
    /// Gives a message its one turn. If calling the recipient leaves no trace, the gateway declines
    /// the message. Each earlier panic at this message skips one of these two attempts.
    fn deliver(&mut self, block: &mut Block, delivery: &Delivery, panics: u8) {
        let is_full = block.cells.count >= self.rules.cells_max;
        let decline = if is_full { Attempt::DeclineForGood } else { Attempt::Decline };
        let nonce = block.cells.basic(SYSTEM_SENDER).ok().flatten().expect("the system sender exists").nonce;
        for attempt in [Attempt::Call, decline].into_iter().skip(panics.into()) {
            let raw = delivery.transaction(&self.rules, attempt, nonce);
            let signed = transaction::decode(&raw).unwrap();
            if let ResultCode::Ok | ResultCode::Reverted = self.run(block, SYSTEM_SENDER, &signed, raw.into()) {
                return;
            }
        }
    }

    fn apply<'a>(&mut self, block: &mut Block<'a>, sender: Address, raw: &'a [u8]) -> ResultCode {
        let Ok(signed) = transaction::decode(raw) else {
            return ResultCode::Unpayable;
        };
        if signed.gas_limit() > self.rules.gas_limit.saturating_sub(self.work) {
            return ResultCode::Deferred;
        }
        self.run(block, sender, &signed, raw.into())
    }

    fn run<'a>(
        &mut self,
        block: &mut Block<'a>,
        sender: Address,
        signed: &TxEnvelope,
        raw: Cow<'a, [u8]>,
    ) -> ResultCode {
        let machine = self.machine.get_or_insert_with(|| Machine::new(self.rules));
        let unsigned = transaction::unsigned_of(signed, sender);
        let (outcome, work) = machine.transact(&mut block.cells, &block.environment, unsigned);
        self.work += work;
        let result = match outcome {
            Outcome::Ran(result) => result,
            Outcome::Invalid(InvalidTransaction::NonceTooLow { .. }) => return ResultCode::Stale,
            Outcome::Invalid(InvalidTransaction::NonceTooHigh { .. }) => return ResultCode::Ahead,
            Outcome::Invalid(_) => return ResultCode::Unpayable,
            Outcome::Aborted => return ResultCode::Aborted,
            Outcome::ChainFull => return ResultCode::ChainFull,
        };
        let is_success = result.is_success();
        block.gas_used += result.tx_gas_used();
        let logs = if is_success { result.into_logs() } else { vec![] };
        let posts = gateway::posts_in(&self.rules, &logs);
        self.posts.extend(posts.map(|(destination, message)| (block.environment.chain, destination, message.to_vec())));
        let receipt = Receipt { status: is_success.into(), cumulative_gas_used: block.gas_used, logs }.with_bloom();
        block.bloom |= receipt.logs_bloom;
        block.receipts.push(ReceiptEnvelope::from_typed(signed.tx_type(), receipt).encoded_2718());
        block.transactions.push(raw);
        block.senders.extend_from_slice(&sender[..]);
        if is_success {
            ResultCode::Ok
        } else {
            ResultCode::Reverted
        }
    }
}

impl Block<'_> {
    fn new(environment: Environment, cells: Cells) -> Self {
        let (transactions, senders, receipts, bloom, gas_used) = Default::default();
        Self { environment, cells, transactions, senders, receipts, bloom, gas_used }
    }

    /// Makes the header, and writes the block with its deliveries, receipts and changed cells.
    fn seal(mut self, rules: &Rules, answer: &mut Writer) {
        let Environment { chain, number, timestamp, random, .. } = self.environment;
        let digest = self.cells.digest();
        let header = alloy_rlp::encode(Header {
            parent_hash: self.cells.parent.hash,
            beneficiary: rules.beneficiary,
            state_root: digest,
            transactions_root: trie_root_of(&self.transactions),
            receipts_root: trie_root_of(&self.receipts),
            logs_bloom: self.bloom,
            number,
            gas_limit: rules.gas_limit,
            gas_used: self.gas_used,
            timestamp,
            extra_data: keccak256(&self.senders).into(),
            mix_hash: random,
            base_fee_per_gas: Some(rules.base_fee),
            withdrawals_root: Some(EMPTY_ROOT_HASH),
            blob_gas_used: Some(0),
            excess_blob_gas: Some(0),
            parent_beacon_block_root: Some(B256::ZERO),
            requests_hash: Some(EMPTY_REQUESTS_HASH),
            ..Header::default()
        });
        let hash = keccak256(&header);
        self.cells.write_head(Head { number, hash, timestamp, digest });
        answer.u8(chain).u64(number).raw(hash).sized(header).u64(timestamp).u64(self.gas_used);
        let deliveries = self.transactions.iter().take_while(|raw| matches!(raw, Cow::Owned(_)));
        answer.u32(deliveries.clone().count());
        deliveries.for_each(|raw| _ = answer.sized(raw));
        answer.u32(self.cells.count).u32(self.receipts.len());
        for receipt in self.receipts {
            answer.sized(receipt);
        }
        answer.u32(self.cells.changes().count());
        for (key, value) in self.cells.changes() {
            answer.raw(key).sized(value);
        }
    }
}
