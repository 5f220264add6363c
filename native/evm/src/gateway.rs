//! The transactions that deliver messages to the gateway, and the messages that it posts. The
//! other side is `contracts/src/gateway.sol`.
use crate::machine::Rules;
use crate::wire::Writer;
use alloy_consensus::{SignableTransaction, TxEip1559, TxEnvelope};
use alloy_eips::eip2718::Encodable2718;
use revm::primitives::alloy_primitives::Signature;
use revm::primitives::{address, b256, Address, Log, B256, U256};

const GATEWAY: Address = address!("7786000000000000000000000000000000000000");
/// The keyless sender of all deliveries.
pub const SYSTEM_SENDER: Address = address!("7786000000000000000000000000000000000001");
/// The topic of `Posted(uint256,bytes32,bytes)`.
const POSTED: B256 = b256!("35a4887e82a620c33daa9b8a1d4cdb9dd43031aeb885128ff8124241469f4d19");
/// The selector of `deliver(uint256,bytes,uint8)`.
const DELIVER: [u8; 4] = 0xf015b8fc_u32.to_be_bytes();

/// The most gas that a recipient gets, beside the limit of a sixth of a block.
const RECIPIENT_GAS_MAX: u64 = 8_000_000;
/// The gas for the gateway's own part of a delivery, and for each byte of its message.
const GATEWAY_GAS: u64 = 150_000;
const BYTE_GAS: u64 = 64;

/// The gateway's `Attempt`.
#[derive(Clone, Copy, PartialEq)]
pub enum Attempt {
    Call,
    Decline,
    DeclineForGood,
}

/// A whole message from another chain.
pub struct Delivery<'a> {
    pub chain: u8,
    pub source: u8,
    pub message: &'a [u8],
}

impl Delivery<'_> {
    /// The transaction that hands the message to the gateway, in the encoding of EIP-2718.
    pub fn transaction(&self, rules: &Rules, attempt: Attempt, nonce: u64) -> Vec<u8> {
        let length = self.message.len();
        let asked = u32::from_be_bytes(self.message[1..5].try_into().unwrap());
        let allowed = u64::from(asked).min(rules.gas_limit / 6).min(RECIPIENT_GAS_MAX);
        // A call passes on at most 63/64 of the gas that is left.
        let recipient_gas = if attempt == Attempt::Call { allowed * 64 / 63 } else { 0 };
        let mut input = Writer(DELIVER.to_vec());
        for word in [rules.chain_id_of(self.source), 96, attempt as u64, length as u64] {
            input.word(U256::from(word));
        }
        input.raw(self.message).raw(vec![0; length.next_multiple_of(32) - length]);
        let unsigned = TxEip1559 {
            chain_id: rules.chain_id_of(self.chain),
            nonce,
            gas_limit: recipient_gas + GATEWAY_GAS + BYTE_GAS * length as u64,
            max_fee_per_gas: rules.base_fee.into(),
            to: GATEWAY.into(),
            input: input.0.into(),
            ..TxEip1559::default()
        };
        TxEnvelope::from(unsigned.into_signed(Signature::new(U256::ONE, U256::ONE, false))).encoded_2718()
    }
}

/// The destination chain and the message of each `Posted` among these logs.
pub fn posts_in<'a>(rules: &'a Rules, logs: &'a [Log]) -> impl Iterator<Item = (u8, &'a [u8])> {
    logs.iter().filter(|log| log.address == GATEWAY && log.topics().first() == Some(&POSTED)).map(|log| {
        let destination = U256::from_be_bytes(log.topics()[1].0).to::<u64>() - rules.chain_id_of(0);
        let length = U256::from_be_slice(&log.data.data[32..64]).to::<usize>();
        (destination as u8, &log.data.data[64..][..length])
    })
}
