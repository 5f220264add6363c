//! The meter charges a surcharge for work that gas underprices. It changes no gas: a transaction
//! either has exactly Ethereum's result, or is aborted. The weights are part of version 1.
use crate::machine::Context;
use revm::context_interface::ContextTr;
use revm::handler::{precompile_output_to_interpreter_result, EthPrecompiles, PrecompileProvider};
use revm::interpreter::{CallInputs, InterpreterResult};
use revm::primitives::{hardfork::SpecId, Address, AddressSet};

/// The highest surcharge of one transaction.
const SURCHARGE_MAX: u64 = 4_000_000;
/// The surcharge for an authorization of EIP-7702, whose recovery takes twice the time of ecrecover.
pub const AUTHORIZATION_SURCHARGE: u64 = 25_000;
/// revm recovers them all before the meter can stop it, so a longer list is refused when it is sent.
pub const AUTHORIZATIONS_MAX: usize = 128;

/// The surcharge for each gas of the precompile at an address.
fn weight_of(precompile: &Address) -> u64 {
    match u16::from_be_bytes([precompile[18], precompile[19]]) {
        // ecrecover, KZG point evaluation and P-256
        0x01 | 0x0a | 0x100 => 12,
        // The multi-scalar multiplications of BLS12-381
        0x0c | 0x0e => 6,
        // bn254 and the rest of BLS12-381
        0x06..=0x08 | 0x0b..=0x11 => 4,
        _ => 1,
    }
}

/// The surcharge of one transaction.
pub struct Meter {
    pub surcharge: u64,
    /// Only the budget of a call changes it.
    pub surcharge_max: u64,
    pub is_exceeded: bool,
}

impl Default for Meter {
    fn default() -> Self {
        Self { surcharge: 0, surcharge_max: SURCHARGE_MAX, is_exceeded: false }
    }
}

impl Meter {
    fn room(&self) -> u64 {
        self.surcharge_max - self.surcharge
    }

    fn charge(&mut self, units: u64) -> Result<(), Aborted> {
        if units > self.room() {
            return Err(self.abort());
        }
        self.surcharge += units;
        Ok(())
    }

    pub fn abort(&mut self) -> Aborted {
        self.is_exceeded = true;
        Aborted
    }

    /// Charges for loading an account's code, which revm does once in a transaction.
    pub fn charge_code(&mut self, bytes: usize) -> Result<(), Aborted> {
        self.charge(bytes as u64)
    }
}

/// The error with which the meter makes revm give up a transaction.
#[derive(Debug)]
pub struct Aborted;

impl core::fmt::Display for Aborted {
    fn fmt(&self, formatter: &mut core::fmt::Formatter) -> core::fmt::Result {
        formatter.write_str("aborted by the meter")
    }
}
impl core::error::Error for Aborted {}
impl revm::database_interface::DBErrorMarker for Aborted {}

/// Ethereum's precompiles under the meter.
pub struct MeteredPrecompiles {
    pub all: EthPrecompiles,
    /// The addresses at which the overrides of a call put another precompile, or none.
    pub overridden: Vec<(Address, Option<Address>)>,
}

impl PrecompileProvider<Context> for MeteredPrecompiles {
    type Output = InterpreterResult;

    fn set_spec(&mut self, spec: SpecId) -> bool {
        PrecompileProvider::<Context>::set_spec(&mut self.all, spec)
    }

    /// A precompile compares its price with its gas before it works. So it gets no more gas than
    /// the remaining surcharge covers, and a call that is too dear costs no time.
    fn run(&mut self, context: &mut Context, inputs: &CallInputs) -> Result<Option<InterpreterResult>, String> {
        let address = match self.overridden.iter().find(|(address, _)| *address == inputs.bytecode_address) {
            None => &inputs.bytecode_address,
            Some((_, Some(moved))) => moved,
            Some((_, None)) => return Ok(None),
        };
        let Some(precompile) = self.all.precompiles.get(address) else {
            return Ok(None);
        };
        let weight = weight_of(address);
        let gas = inputs.gas_limit.min(context.db().meter.room() / weight);
        let output = precompile.execute(&inputs.input.as_bytes(context), gas, inputs.reservoir);
        let output = output.map_err(|error| error.to_string())?;
        let meter = &mut context.db_mut().meter;
        let charged = match output.halt_reason() {
            Some(reason) if reason.is_oog() && gas < inputs.gas_limit => Err(meter.abort()),
            // A precompile that fails does not tell its price.
            Some(_) => meter.charge(gas * weight),
            None => meter.charge(output.gas_used * weight),
        };
        charged.map_err(|error| error.to_string())?;
        Ok(Some(precompile_output_to_interpreter_result(output, inputs.gas_limit)))
    }

    fn warm_addresses(&self) -> &AddressSet {
        self.all.warm_addresses()
    }
}
