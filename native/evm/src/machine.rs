//! Runs one transaction in revm, under the meter and the limit of cells.
use crate::cells::Cells;
use crate::gateway;
use crate::meter::{Aborted, Meter, MeteredPrecompiles, AUTHORIZATION_SURCHARGE};
use crate::wire::Reader;
use revm::context::result::{EVMError, ExecutionResult, InvalidTransaction, ResultAndState};
use revm::context::{BlockEnv, CfgEnv, Evm, TxEnv};
use revm::context_interface::block::BlobExcessGasAndPrice;
use revm::handler::{instructions::EthInstructions, EthFrame, EthPrecompiles, MainnetContext};
use revm::interpreter::interpreter::EthInterpreter;
use revm::primitives::{eip7825::TX_GAS_LIMIT_CAP, hardfork::SpecId, Address, B256, U256};
use revm::ExecuteEvm;
use std::mem;

pub type Context = MainnetContext<Cells>;
type Instructions = EthInstructions<EthInterpreter, Context>;
type MeteredEvm<Inspector> = Evm<Context, Inspector, Instructions, MeteredPrecompiles, EthFrame<EthInterpreter>>;

/// What is the same for all blocks of a testnet's chains.
#[derive(Clone, Copy)]
pub struct Rules {
    pub fork: SpecId,
    pub base_fee: u64,
    pub blob_base_fee: u128,
    pub beneficiary: Address,
    pub first_chain_id: u64,
    pub gas_limit: u64,
    /// The most gas of one transaction.
    pub gas_cap: u64,
    pub cells_max: usize,
}

impl Rules {
    pub fn read(request: &mut Reader) -> Self {
        Self {
            // Ethereum's state tests are for Cancun.
            fork: [SpecId::OSAKA, SpecId::CANCUN][usize::from(request.u8())],
            base_fee: request.u64(),
            blob_base_fee: 1,
            beneficiary: request.address(),
            first_chain_id: request.u64(),
            gas_limit: request.u64(),
            gas_cap: TX_GAS_LIMIT_CAP,
            cells_max: request.u32() as usize,
        }
    }

    pub fn chain_id_of(&self, chain: u8) -> u64 {
        self.first_chain_id + u64::from(chain)
    }
}

/// The block in which a transaction runs.
pub struct Environment {
    pub chain: u8,
    pub number: u64,
    pub timestamp: u64,
    pub random: B256,
    /// A bit for each chain that takes no messages. A transaction that posts to one is aborted.
    pub closed_chains: u32,
}

/// What became of a transaction. Only `Ran` has changed the cells.
pub enum Outcome {
    Ran(ExecutionResult),
    Invalid(InvalidTransaction),
    Aborted,
    ChainFull,
}

pub struct Machine<Inspector = ()> {
    rules: Rules,
    pub evm: MeteredEvm<Inspector>,
}

impl<Inspector: Default> Machine<Inspector> {
    pub fn new(rules: Rules) -> Self {
        let context = Context::new(Cells::default(), rules.fork).with_cfg(CfgEnv::new_with_spec(rules.fork));
        let instructions = Instructions::new_mainnet_with_spec(rules.fork);
        let precompiles = MeteredPrecompiles { all: EthPrecompiles::new(rules.fork), overridden: vec![] };
        Self { rules, evm: Evm::new_with_inspector(context, Inspector::default(), instructions, precompiles) }
    }

    /// Returns the outcome and the work: the gas before refunds, plus the surcharge.
    pub fn transact(&mut self, cells: &mut Cells, block: &Environment, transaction: TxEnv) -> (Outcome, u64) {
        self.transact_by(MeteredEvm::transact, cells, block, transaction)
    }

    /// The same, with one of revm's ways to run a transaction.
    pub fn transact_by(
        &mut self,
        run: impl FnOnce(&mut MeteredEvm<Inspector>, TxEnv) -> Result<ResultAndState, EVMError<Aborted>>,
        cells: &mut Cells,
        block: &Environment,
        transaction: TxEnv,
    ) -> (Outcome, u64) {
        let is_closed = |chain: u8| block.closed_chains >> chain & 1 == 1;
        let gas_limit = transaction.gas_limit;
        self.evm.ctx.cfg.chain_id = self.rules.chain_id_of(block.chain);
        self.evm.ctx.block = BlockEnv {
            number: U256::from(block.number),
            timestamp: U256::from(block.timestamp),
            prevrandao: Some(block.random),
            gas_limit: self.rules.gas_limit,
            basefee: self.rules.base_fee,
            beneficiary: self.rules.beneficiary,
            blob_excess_gas_and_price: Some(BlobExcessGasAndPrice {
                excess_blob_gas: 0,
                blob_gasprice: self.rules.blob_base_fee,
            }),
            difficulty: U256::ZERO,
            slot_num: 0,
        };
        let for_authorizations = AUTHORIZATION_SURCHARGE * transaction.authorization_list.len() as u64;
        cells.meter.surcharge += for_authorizations;
        mem::swap(cells, &mut self.evm.ctx.journaled_state.database);
        let ran = run(&mut self.evm, transaction);
        mem::swap(cells, &mut self.evm.ctx.journaled_state.database);
        let Meter { surcharge, is_exceeded, .. } = mem::take(&mut cells.meter);
        let (outcome, gas) = match ran {
            _ if is_exceeded => {
                // revm stopped in the middle of a frame. Nothing of that may reach the next one.
                *self = Self::new(self.rules);
                (Outcome::Aborted, gas_limit)
            }
            Ok(ran) if gateway::posts_in(&self.rules, ran.result.logs()).any(|(chain, _)| is_closed(chain)) => {
                (Outcome::Aborted, gas_limit)
            }
            Ok(ran) => {
                let gas = gas_spent_of(&ran.result);
                let is_kept = cells.commit(ran.state, self.rules.cells_max);
                (if is_kept { Outcome::Ran(ran.result) } else { Outcome::ChainFull }, gas)
            }
            // It pays nothing, so it must not take a block's room for authorizations that nobody recovered.
            Err(EVMError::Transaction(invalid)) => return (Outcome::Invalid(invalid), surcharge - for_authorizations),
            Err(error) => panic!("{error}"),
        };
        (outcome, gas + surcharge)
    }
}

/// The gas before refunds, and at least the floor of EIP-7623.
pub fn gas_spent_of(result: &ExecutionResult) -> u64 {
    result.gas().total_gas_spent().max(result.tx_gas_used())
}
