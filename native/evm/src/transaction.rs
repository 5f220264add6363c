//! Decodes transactions, and checks what needs no state. Refusals are in geth's words.
use crate::machine::Rules;
use crate::meter::AUTHORIZATIONS_MAX;
use crate::wire::{Reader, Writer};
use alloy_consensus::crypto::{secp256k1::recover_signer, SECP256K1N_HALF};
use alloy_consensus::{Transaction, TxEnvelope};
use alloy_eips::eip2718::{Decodable2718, Encodable2718};
use alloy_eips::Typed2718;
use revm::context::TxEnv;
use revm::context_interface::{cfg::gas::calculate_initial_tx_gas_for_tx, either::Either};
use revm::primitives::alloy_primitives::Signature;
use revm::primitives::{eip3860::MAX_INITCODE_SIZE, keccak256, Address, U256};

/// The host adds a window of 64 to a nonce, and its numbers are exact below 2^53.
const NONCE_MAX: u64 = (1 << 53) - 65;

/// Decodes a transaction of type 0, 1, 2 or 4.
pub fn decode(raw: &[u8]) -> Result<TxEnvelope, String> {
    match raw {
        [] | [0..=0x7f] => Err("typed transaction too short".into()),
        [0 | 3 | 5..=0x7f, ..] => Err("transaction type not supported".into()),
        _ => TxEnvelope::decode_2718_exact(raw).map_err(|error| format!("rlp: {error}")),
    }
}

/// The transaction as revm takes it.
pub fn unsigned_of(signed: &TxEnvelope, sender: Address) -> TxEnv {
    let authorizations = signed.authorization_list().unwrap_or_default();
    TxEnv {
        tx_type: signed.ty(),
        caller: sender,
        gas_limit: signed.gas_limit(),
        gas_price: signed.max_fee_per_gas(),
        gas_priority_fee: signed.max_priority_fee_per_gas(),
        kind: signed.kind(),
        value: signed.value(),
        data: signed.input().clone(),
        nonce: signed.nonce(),
        chain_id: signed.chain_id(),
        access_list: signed.access_list().cloned().unwrap_or_default(),
        authorization_list: authorizations.iter().cloned().map(Either::Left).collect(),
        ..TxEnv::default()
    }
}

/// Answers with a refusal, or with an empty one and the fields from which the host recovers the
/// sender.
pub fn parse(request: &mut Reader, answer: &mut Writer) {
    let (rules, chain, raw) = (Rules::read(request), request.u8(), request.sized());
    let signed = match decode_and_check(&rules, chain, raw) {
        Ok(signed) => signed,
        Err(refusal) => {
            answer.sized(refusal);
            return;
        }
    };
    let signature = signed.signature();
    answer.sized("").raw(signed.signature_hash());
    answer.word(signature.r()).word(signature.s()).u8(signature.v().into());
    answer.raw(keccak256(raw)).u64(signed.nonce()).u64(signed.gas_limit());
    answer.word(U256::from(signed.max_fee_per_gas())).word(U256::from(signed.priority_fee_or_price()));
    answer.word(signed.value());
}

/// Answers with the address that signed a hash, or with nothing if the signature is invalid.
pub fn recover(request: &mut Reader, answer: &mut Writer) {
    let hash = request.hash();
    let signature = Signature::new(request.word(), request.word(), request.u8() == 1);
    if let Ok(sender) = recover_signer(&signature, hash) {
        answer.raw(sender);
    }
}

fn decode_and_check(rules: &Rules, chain: u8, raw: &[u8]) -> Result<TxEnvelope, String> {
    let signed = decode(raw)?;
    if signed.encoded_2718() != raw {
        return Err("rlp: non-canonical encoding".into());
    }
    let want = rules.chain_id_of(chain);
    if let Some(have) = signed.chain_id().filter(|have| *have != want) {
        return Err(format!("invalid sender: invalid chain id for signer: have {have} want {want}"));
    }
    if signed.signature().s() > SECP256K1N_HALF {
        return Err("invalid sender: invalid transaction v, r, s values".into());
    }
    check(rules, &unsigned_of(&signed, Address::ZERO))?;
    Ok(signed)
}

/// Checks the fields that a transaction and a simulated call have in common.
pub fn check(rules: &Rules, transaction: &TxEnv) -> Result<(), String> {
    let TxEnv { gas_limit: gas, gas_price: fee_cap, .. } = *transaction;
    let (size, base_fee) = (transaction.data.len(), rules.base_fee);
    let needed = calculate_initial_tx_gas_for_tx(transaction, rules.fork, None);
    let (intrinsic, floor) = (needed.initial_total_gas(), needed.floor_gas());
    Err(if transaction.kind.is_create() && size > MAX_INITCODE_SIZE {
        format!("max initcode size exceeded: code size {size} limit {MAX_INITCODE_SIZE}")
    } else if gas > rules.gas_cap {
        format!("transaction gas limit too high (cap: {}, tx: {gas})", rules.gas_cap)
    } else if gas > rules.gas_limit {
        "exceeds block gas limit".into()
    } else if transaction.gas_priority_fee.is_some_and(|tip_cap| tip_cap > fee_cap) {
        "max priority fee per gas higher than max fee per gas".into()
    } else if fee_cap < base_fee.into() {
        format!("max fee per gas less than block base fee: maxFeePerGas: {fee_cap}, baseFee: {base_fee}")
    } else if transaction.nonce > NONCE_MAX {
        "nonce has max value".into()
    } else if gas < intrinsic {
        format!("intrinsic gas too low: gas {gas}, minimum needed {intrinsic}")
    } else if gas < floor {
        format!("insufficient gas for floor data gas cost: gas {gas}, minimum needed {floor}")
    } else if transaction.tx_type == 4 && transaction.authorization_list.is_empty() {
        "EIP-7702 transaction with empty auth list".into()
    } else if transaction.authorization_list.len() > AUTHORIZATIONS_MAX {
        format!("too many authorizations: have {}, limit {AUTHORIZATIONS_MAX}", transaction.authorization_list.len())
    } else if transaction.tx_type == 4 && transaction.kind.is_create() {
        "EIP-7702 transaction cannot be used to create contract".into()
    } else {
        return Ok(());
    })
}
