//! Simulates an unsigned transaction, as for `eth_call`. Reasons are in geth's words.
use super::{budget::Budget, observer::Observer, read_environment};
use crate::cells::Cells;
use crate::host::CANDIDATE;
use crate::machine::{gas_spent_of, Machine, Outcome, Rules};
use crate::meter::MeteredPrecompiles;
use crate::transaction;
use crate::wire::{Reader, Writer};
use alloy_eips::{eip2930::AccessListItem, eip7702::SignedAuthorization};
use revm::context::result::{ExecutionResult, HaltReason, InvalidTransaction, OutOfGasError};
use revm::context::TxEnv;
use revm::context_interface::either::Either;
use revm::primitives::{Address, Bytes};

/// The first byte of the answer, in the order of `CALL_KINDS` in `node/src/evm/engine.ts`.
enum Kind {
    Returned,
    Reverted,
    Halted,
    Invalid,
    Aborted,
    ChainFull,
}

/// A call that has ended.
struct Simulated {
    kind: Kind,
    /// The output or the reason.
    bytes: Bytes,
    gas_used: u64,
    gas_spent: u64,
    report: Vec<u8>,
}

impl Simulated {
    fn without_result(kind: Kind, reason: String) -> Self {
        Self { kind, bytes: reason.into_bytes().into(), gas_used: 0, gas_spent: 0, report: vec![] }
    }
}

/// Answers with the kind, the output or reason, the gas used, the gas spent and the report.
pub fn simulate(request: &mut Reader, answer: &mut Writer) {
    let ended = run(request).unwrap_or_else(|reason| Simulated::without_result(Kind::Invalid, reason));
    answer.u8(ended.kind as u8).sized(ended.bytes).u64(ended.gas_used).u64(ended.gas_spent).sized(ended.report);
}

fn run(request: &mut Reader) -> Result<Simulated, String> {
    let (mut rules, block) = (Rules::read(request), read_environment(request));
    override_block(request, &mut rules);
    let work_max = request.optional(Reader::u64);
    let mut call = read_call(request, &rules, block.chain)?;
    if call.gas_price == 0 {
        rules.base_fee = 0;
    }
    match work_max {
        Some(_) => rules.cells_max = usize::MAX,
        None => call.gas_limit = call.gas_limit.min(rules.gas_limit).min(rules.gas_cap),
    }
    transaction::check(&Rules { gas_limit: u64::MAX, gas_cap: u64::MAX, ..rules }, &call)?;
    let (mut machine, mut cells) = (machine_for_calls(rules), Cells::open(block.chain));
    override_accounts(request, &mut cells, &mut machine.evm.precompiles)?;
    let budget = work_max.map(|work_max| Budget::new(work_max, call.gas_limit, &mut cells.meter));
    let (from, observer) = (call.caller, Observer::read(request, &call, budget));
    CANDIDATE.set(Some(0));
    let (outcome, report) = observer.run(machine, &mut cells, &block, call);
    CANDIDATE.set(None);
    let result = match outcome {
        Outcome::Ran(result) => result,
        Outcome::Invalid(invalid) => return Err(refusal_of(invalid, from)),
        Outcome::Aborted => return Ok(Simulated::without_result(Kind::Aborted, String::new())),
        Outcome::ChainFull => return Ok(Simulated::without_result(Kind::ChainFull, String::new())),
    };
    let (gas_used, gas_spent) = (result.tx_gas_used(), gas_spent_of(&result));
    let (kind, bytes) = match result {
        ExecutionResult::Success { output, .. } => (Kind::Returned, output.into_data()),
        ExecutionResult::Revert { output, .. } => (Kind::Reverted, output),
        ExecutionResult::Halt { reason, .. } => (Kind::Halted, text_of(reason).into()),
    };
    Ok(Simulated { kind, bytes, gas_used, gas_spent, report })
}

/// A call needs no nonce, may come from a contract, and its gas is limited already.
fn machine_for_calls(rules: Rules) -> Machine<Observer> {
    let mut machine = Machine::new(rules);
    let settings = &mut machine.evm.ctx.cfg;
    settings.disable_nonce_check = true;
    settings.disable_eip3607 = true;
    settings.disable_block_gas_limit = true;
    settings.tx_gas_limit_cap = Some(u64::MAX);
    machine
}

fn override_block(request: &mut Reader, rules: &mut Rules) {
    rules.gas_limit = request.optional(Reader::u64).unwrap_or(rules.gas_limit);
    rules.beneficiary = request.optional(Reader::address).unwrap_or(rules.beneficiary);
    rules.base_fee = request.optional(|fee| fee.word().saturating_to()).unwrap_or(rules.base_fee);
    rules.blob_base_fee = request.optional(|fee| fee.word().saturating_to()).unwrap_or(rules.blob_base_fee);
}

/// Applies what the host cannot express as cells. As in geth, an overridden account is no precompile.
fn override_accounts(
    request: &mut Reader,
    cells: &mut Cells,
    precompiles: &mut MeteredPrecompiles,
) -> Result<(), String> {
    for _ in 0..request.u32() {
        let (address, moved_to) = (request.address(), request.optional(Reader::address));
        if precompiles.all.contains(&address) {
            precompiles.overridden.push((address, None));
            precompiles.overridden.extend(moved_to.map(|to| (to, Some(address))));
        } else if moved_to.is_some() {
            return Err(format!("account {address} is not a precompile"));
        }
        if let Some(slots) = request.optional(|slots| slots.list(|slot| (slot.word(), slot.word()))) {
            cells.replaced_storage.insert(address, slots.into_iter().collect());
        }
    }
    Ok(())
}

fn read_call(request: &mut Reader, rules: &Rules, chain: u8) -> Result<TxEnv, String> {
    let mut call = TxEnv {
        tx_type: 2,
        chain_id: Some(rules.chain_id_of(chain)),
        caller: request.address(),
        kind: request.optional(Reader::address).into(),
        gas_limit: request.u64(),
        gas_price: request.word().saturating_to(),
        gas_priority_fee: Some(request.word().saturating_to()),
        value: request.word(),
        data: Bytes::copy_from_slice(request.sized()),
        access_list: request
            .list(|item| AccessListItem { address: item.address(), storage_keys: item.list(Reader::hash) })
            .into(),
        ..TxEnv::default()
    };
    if let Some(encoded) = request.optional(Reader::sized) {
        let list: Vec<SignedAuthorization> =
            alloy_rlp::decode_exact(encoded).map_err(|error| format!("rlp: {error}"))?;
        call.tx_type = 4;
        call.authorization_list = list.into_iter().map(Either::Left).collect();
    }
    Ok(call)
}

fn refusal_of(invalid: InvalidTransaction, from: Address) -> String {
    let lack = format!("insufficient funds for gas * price + value: address {from}");
    match invalid {
        InvalidTransaction::LackOfFundForMaxFee { fee, balance } => {
            format!("{lack} have {balance} want {fee}")
        }
        InvalidTransaction::OverflowPaymentInTransaction => lack,
        other => other.to_string(),
    }
}

fn text_of(reason: HaltReason) -> &'static str {
    use HaltReason::*;
    match reason {
        OutOfGas(OutOfGasError::InvalidOperand) => "gas uint64 overflow",
        OutOfGas(_) => "out of gas",
        InvalidFEOpcode => "invalid opcode: INVALID",
        OpcodeNotFound | NotActivated => "invalid opcode",
        InvalidJump => "invalid jump destination",
        StackUnderflow => "stack underflow",
        StackOverflow => "stack limit reached",
        OutOfOffset => "return data out of bounds",
        CreateCollision => "contract address collision",
        PrecompileError | PrecompileErrorWithContext(_) => "precompile failed",
        NonceOverflow => "nonce uint64 overflow",
        CreateContractSizeLimit => "max code size exceeded",
        CreateContractStartingWithEF => "invalid code: must not begin with 0xef",
        CreateInitCodeSizeLimit => "max initcode size exceeded",
        StateChangeDuringStaticCall | CallNotAllowedInsideStatic => "write protection",
        OutOfFunds | OverflowPayment => "insufficient balance for transfer",
        CallTooDeep => "max call depth exceeded",
    }
}
