//! The budget of a call: one limit for the sum of its gas and the meter's surcharge.
//!
//! A transaction has a limit for each of the two. Their sum can only be limited by looking at every
//! instruction, which validators do not spend the time for. Like the meter, it changes no gas.
use crate::machine::Context;
use crate::meter::Meter;
use revm::context_interface::{ContextError, ContextTr};
use revm::interpreter::Interpreter;

pub struct Budget {
    work_max: u64,
    /// The gas of all instructions and precompiles so far, and the intrinsic gas. What a failed
    /// frame forfeits takes no time, and does not count.
    gas: u64,
    gas_left_before_step: u64,
}

impl Budget {
    pub fn new(work_max: u64, gas_limit: u64, meter: &mut Meter) -> Self {
        meter.surcharge_max = work_max / 2;
        Self { work_max, gas: gas_limit, gas_left_before_step: 0 }
    }

    /// Aborts the call if it has exceeded the budget.
    pub fn step(&mut self, interpreter: &mut Interpreter, context: &mut Context) {
        self.gas_left_before_step = interpreter.gas.remaining();
        let meter = &mut context.db_mut().meter;
        match self.work_max.checked_sub(self.gas + meter.surcharge) {
            // The other half is for the gas of a precompile, which is at most its surcharge.
            Some(room) => meter.surcharge_max = meter.surcharge + room / 2,
            None => {
                *context.error() = Err(ContextError::Db(meter.abort()));
                interpreter.halt_fatal();
            }
        }
    }

    pub fn step_end(&mut self, interpreter: &Interpreter) {
        self.gas += self.gas_left_before_step.saturating_sub(interpreter.gas.remaining());
    }

    /// The gas that a frame gets is not spent yet.
    pub fn pass_on(&mut self, gas: u64) {
        self.gas = self.gas.saturating_sub(gas);
    }

    pub fn charge_precompile(&mut self, gas: u64) {
        self.gas += gas;
    }
}
