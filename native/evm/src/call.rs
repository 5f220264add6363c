//! Simulates an unsigned transaction, as for `eth_call`. Reasons are in geth's words.
use crate::cells::Cells;
use crate::host::CANDIDATE;
use crate::machine::{gas_spent_of, Environment, Machine, Outcome, Rules};
use crate::transaction;
use crate::wire::{Reader, Writer};
use alloy_eips::{eip2930::AccessListItem, eip7702::SignedAuthorization};
use revm::context::result::{ExecutionResult, HaltReason, InvalidTransaction, OutOfGasError};
use revm::context::TxEnv;
use revm::context_interface::either::Either;
use revm::primitives::{eip7825::TX_GAS_LIMIT_CAP, Address, Bytes};

/// The first byte of the answer, in the order of `CALL_KINDS` in `node/src/evm/engine.ts`.
enum Kind {
    Returned,
    Reverted,
    Halted,
    Invalid,
    Aborted,
    ChainFull,
}

/// Answers with the kind, the output or reason, the gas used and the gas spent.
pub fn simulate(request: &mut Reader, answer: &mut Writer) {
    let (kind, bytes, (used, spent)) =
        run(request).unwrap_or_else(|reason| (Kind::Invalid, reason.into_bytes().into(), (0, 0)));
    answer.u8(kind as u8).sized(bytes).u64(used).u64(spent);
}

fn run(request: &mut Reader) -> Result<(Kind, Bytes, (u64, u64)), String> {
    let mut rules = Rules::read(request);
    let (chain, number, timestamp, random) = (request.u8(), request.u64(), request.u64(), request.hash());
    let call = read_call(request, &rules, chain)?;
    if call.gas_price == 0 {
        rules.base_fee = 0;
    }
    transaction::check(&rules, &call)?;
    let (from, block) = (call.caller, Environment { chain, number, timestamp, random, closed_chains: 0 });
    let mut cells = Cells::open(chain);
    CANDIDATE.set(Some(0));
    let (outcome, _) = Machine::for_calls(rules).transact(&mut cells, &block, call);
    CANDIDATE.set(None);
    let result = match outcome {
        Outcome::Ran(result) => result,
        Outcome::Invalid(invalid) => return Err(refusal_of(invalid, from)),
        Outcome::Aborted => return Ok((Kind::Aborted, Bytes::new(), (0, 0))),
        Outcome::ChainFull => return Ok((Kind::ChainFull, Bytes::new(), (0, 0))),
    };
    let gas = (result.tx_gas_used(), gas_spent_of(&result));
    Ok(match result {
        ExecutionResult::Success { output, .. } => (Kind::Returned, output.into_data(), gas),
        ExecutionResult::Revert { output, .. } => (Kind::Reverted, output, gas),
        ExecutionResult::Halt { reason, .. } => (Kind::Halted, text_of(reason).into(), gas),
    })
}

fn read_call(request: &mut Reader, rules: &Rules, chain: u8) -> Result<TxEnv, String> {
    let mut call = TxEnv {
        tx_type: 2,
        chain_id: Some(rules.chain_id_of(chain)),
        caller: request.address(),
        kind: request.optional(Reader::address).into(),
        gas_limit: request.u64().min(rules.gas_limit).min(TX_GAS_LIMIT_CAP),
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
