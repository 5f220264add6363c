//! Hands revm's events to a call's budget and to the inspectors of `revm-inspectors`, and bounds
//! what the tracer records. A report is their result in geth's JSON.
use super::budget::Budget;
use crate::cells::Cells;
use crate::machine::{Context, Environment, Machine, Outcome};
use crate::wire::Reader;
use revm::context::TxEnv;
use revm::interpreter::{CallInputs, CallOutcome, CreateInputs, CreateOutcome, Interpreter};
use revm::primitives::{Address, Log, U256};
use revm::{InspectEvm, Inspector};
use revm_inspectors::access_list::AccessListInspector;
use revm_inspectors::tracing::{TracingInspector, TracingInspectorConfig};

/// The most that a trace holds of input, output and logs. Its JSON is about twice as long.
const TRACE_BYTES_MAX: usize = 4 << 20;
/// What a frame or a log counts besides its data.
const ENTRY_BYTES: usize = 128;

#[derive(Default)]
pub struct Observer {
    budget: Option<Budget>,
    /// Gas bounds an access list.
    accesses: Option<AccessListInspector>,
    /// Dropped when the trace becomes too large.
    tracer: Option<TracingInspector>,
    only_top_call: bool,
    with_log: bool,
    traced_bytes: usize,
    /// The number of frames that have begun and not ended.
    depth: usize,
}

impl Observer {
    /// The other side is `writeInspection` in `node/src/evm/engine.ts`.
    pub fn read(request: &mut Reader, transaction: &TxEnv, budget: Option<Budget>) -> Self {
        let accesses = (request.u8() == 1).then(|| AccessListInspector::new(transaction.access_list.clone()));
        let options = request.optional(|options| (options.u8() == 1, options.u8() == 1));
        let (only_top_call, with_log) = options.unwrap_or_default();
        let config = TracingInspectorConfig::none().set_record_inputs(true).set_record_logs(with_log);
        let tracer = options.map(|_| TracingInspector::new(config));
        Self { budget, accesses, tracer, only_top_call, with_log, ..Self::default() }
    }

    /// Returns the outcome and the report, which is empty if there is none or it is too large.
    pub fn run(
        self,
        mut machine: Machine<Self>,
        cells: &mut Cells,
        block: &Environment,
        transaction: TxEnv,
    ) -> (Outcome, Vec<u8>) {
        if self.budget.is_none() && self.accesses.is_none() && self.tracer.is_none() {
            return (machine.transact(cells, block, transaction).0, vec![]);
        }
        let gas_limit = transaction.gas_limit;
        machine.evm.inspector = self;
        let (outcome, _) = machine.transact_by(InspectEvm::inspect_tx, cells, block, transaction);
        let report = match &outcome {
            Outcome::Ran(result) => machine.evm.inspector.into_report(gas_limit, result.tx_gas_used()),
            _ => vec![],
        };
        (outcome, report)
    }

    fn into_report(self, gas_limit: u64, gas_used: u64) -> Vec<u8> {
        let json = if let Some(tracer) = self.tracer {
            let options = serde_json::json!({ "onlyTopCall": self.only_top_call, "withLog": self.with_log });
            let builder = tracer.with_transaction_gas_limit(gas_limit).into_geth_builder();
            serde_json::to_vec(&builder.geth_call_traces(serde_json::from_value(options).unwrap(), gas_used))
        } else if let Some(accesses) = self.accesses {
            serde_json::to_vec(&accesses.into_access_list())
        } else {
            return vec![];
        };
        json.unwrap()
    }

    /// The tracer, if it is to record these bytes of the running frame.
    fn tracer_for(&mut self, bytes: usize) -> Option<&mut TracingInspector> {
        if self.tracer.is_none() || self.only_top_call && self.depth > 1 {
            return None;
        }
        self.traced_bytes += bytes;
        if self.traced_bytes > TRACE_BYTES_MAX {
            self.tracer = None;
        }
        self.tracer.as_mut()
    }

    fn begin_frame(&mut self, gas_limit: u64) {
        self.depth += 1;
        if let Some(budget) = &mut self.budget {
            budget.pass_on(gas_limit);
        }
    }
}

impl Inspector<Context> for Observer {
    #[inline]
    fn step(&mut self, interpreter: &mut Interpreter, context: &mut Context) {
        if let Some(budget) = &mut self.budget {
            budget.step(interpreter, context);
        }
        if let Some(accesses) = &mut self.accesses {
            accesses.step(interpreter, context);
        }
    }

    #[inline]
    fn step_end(&mut self, interpreter: &mut Interpreter, _: &mut Context) {
        if let Some(budget) = &mut self.budget {
            budget.step_end(interpreter);
        }
    }

    fn log(&mut self, context: &mut Context, log: Log) {
        if !self.with_log {
            return;
        }
        if let Some(tracer) = self.tracer_for(ENTRY_BYTES + 32 * log.topics().len() + log.data.data.len()) {
            tracer.log(context, log);
        }
    }

    fn call(&mut self, context: &mut Context, inputs: &mut CallInputs) -> Option<CallOutcome> {
        self.begin_frame(inputs.gas_limit);
        if let Some(accesses) = &mut self.accesses {
            accesses.call(context, inputs);
        }
        self.tracer_for(ENTRY_BYTES + inputs.input.len())?.call(context, inputs)
    }

    fn call_end(&mut self, context: &mut Context, inputs: &CallInputs, outcome: &mut CallOutcome) {
        if let Some(budget) = self.budget.as_mut().filter(|_| outcome.was_precompile_called && outcome.result.is_ok()) {
            budget.charge_precompile(outcome.result.gas.total_gas_spent());
        }
        if let Some(tracer) = self.tracer_for(outcome.result.output.len()) {
            tracer.call_end(context, inputs, outcome);
        }
        self.depth -= 1;
    }

    fn create(&mut self, context: &mut Context, inputs: &mut CreateInputs) -> Option<CreateOutcome> {
        self.begin_frame(inputs.gas_limit());
        if let Some(accesses) = &mut self.accesses {
            accesses.create(context, inputs);
        }
        self.tracer_for(ENTRY_BYTES + inputs.init_code().len())?.create(context, inputs)
    }

    fn create_end(&mut self, context: &mut Context, inputs: &CreateInputs, outcome: &mut CreateOutcome) {
        if let Some(tracer) = self.tracer_for(outcome.result.output.len()) {
            tracer.create_end(context, inputs, outcome);
        }
        self.depth -= 1;
    }

    fn selfdestruct(&mut self, contract: Address, target: Address, value: U256) {
        if let Some(tracer) = self.tracer_for(ENTRY_BYTES) {
            Inspector::<Context>::selfdestruct(tracer, contract, target, value);
        }
    }
}
