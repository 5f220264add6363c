//! The module's imports and exports. The other side is `node/src/evm/instance.ts`.
use crate::cells::{Key, VALUE_BYTES_MAX};
use std::cell::{Cell, RefCell};

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// Writes the value of a cell and returns its length. The name is what the key is a hash of.
    fn read_cell(key: *const u8, value: *mut u8, name: *const u8, name_length: usize) -> usize;
    /// Announces that the coming trap is a panic. The candidate is -1 if none was running.
    fn report_panic(candidate: i32, message: *const u8, message_length: usize);
}

thread_local! {
    /// Holds the request, and then its answer.
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    /// The index of the running transaction among the deliveries and then the candidates.
    pub static CANDIDATE: Cell<Option<usize>> = const { Cell::new(None) };
}

/// The value of a cell; empty if there is none.
pub fn read(key: &Key, name: &[u8]) -> Vec<u8> {
    let mut value = [0; VALUE_BYTES_MAX];
    // SAFETY: the host writes at most `VALUE_BYTES_MAX` bytes, and keeps no pointer.
    let length = unsafe { read_cell(key.as_ptr(), value.as_mut_ptr(), name.as_ptr(), name.len()) };
    value[..length].to_vec()
}

/// Seeds the hash tables, whose order reaches no result, and installs the panic hook. Lack of
/// memory or stack traps without calling the hook.
#[unsafe(no_mangle)]
extern "C" fn start(first_seed: u64, second_seed: u64) {
    foldhash::seed(first_seed, second_seed);
    std::panic::set_hook(Box::new(|panic| {
        let message = panic.to_string();
        let candidate = CANDIDATE.get().map_or(-1, |index| index as i32);
        // SAFETY: the host only reads the message.
        unsafe { report_panic(candidate, message.as_ptr(), message.len()) }
    }));
}

/// Gives the buffer this length and returns its address.
#[unsafe(no_mangle)]
extern "C" fn resize_buffer(length: usize) -> *mut u8 {
    BUFFER.with_borrow_mut(|buffer| {
        buffer.resize(length, 0);
        buffer.as_mut_ptr()
    })
}

/// Replaces the request in the buffer by its answer, and returns the answer's length.
#[unsafe(no_mangle)]
extern "C" fn run() -> usize {
    BUFFER.with_borrow_mut(|buffer| {
        *buffer = crate::answer(buffer);
        buffer.len()
    })
}
