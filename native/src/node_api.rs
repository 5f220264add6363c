//! The addon's two exports, through Node-API (version 5). No state is shared between threads.
//!
//! - `open(arithmetic)` answers `verify(input, all_or_none, rows, prefix_bytes, arena_bytes)`, which
//!   answers the rows checked alone so far, or the negative of a refusal.
//! - `derivePublicKeys(seeds)` overwrites each whole seed with its key.
//!
//! Arguments of another type get `undefined`. The host passes no shared memory.

// Nearly every line calls Node-API, on one condition: `env` and the values are those of the running call.
#![allow(unsafe_op_in_unsafe_fn)]

use crate::{derivation, Verifier};
use alloc::boxed::Box;
use core::ffi::{c_char, c_void, CStr};
use core::ptr::null_mut;

type Env = *mut c_void;
type Value = *mut c_void;
type Data = *mut c_void;
type Callback = unsafe extern "C" fn(Env, *mut c_void) -> Value;
type Finalizer = unsafe extern "C" fn(Env, Data, Data);

const UNDEFINED: Value = null_mut();
const UINT8_ARRAY: i32 = 1;

unsafe extern "C" {
    fn napi_add_finalizer(env: Env, object: Value, data: Data, run: Finalizer, hint: Data, reference: Data) -> i32;
    fn napi_create_function(env: Env, name: *const c_char, bytes: usize, run: Callback, data: Data, made: *mut Value) -> i32;
    fn napi_create_int64(env: Env, number: i64, made: *mut Value) -> i32;
    fn napi_get_cb_info(env: Env, call: *mut c_void, count: *mut usize, values: *mut Value, this: *mut Value, data: *mut Data) -> i32;
    fn napi_get_typedarray_info(env: Env, array: Value, kind: *mut i32, length: *mut usize, data: *mut Data, buffer: *mut Value, offset: *mut usize) -> i32;
    fn napi_get_value_uint32(env: Env, value: Value, number: *mut u32) -> i32;
    fn napi_set_named_property(env: Env, object: Value, name: *const c_char, value: Value) -> i32;
}

/// Node calls this each time that a thread loads the file.
#[unsafe(no_mangle)]
unsafe extern "C" fn napi_register_module_v1(env: Env, exports: Value) -> Value {
    for (name, run) in [(c"open", open as Callback), (c"derivePublicKeys", derive_public_keys)] {
        if let Some(function) = function(env, name, run, null_mut()) {
            napi_set_named_property(env, exports, name.as_ptr(), function);
        }
    }
    exports
}

unsafe extern "C" fn open(env: Env, call: *mut c_void) -> Value {
    let ([arithmetic], _) = arguments(env, call);
    let Some(verifier) = number(env, arithmetic).and_then(crate::open) else { return UNDEFINED };
    // The function owns the verifier: Node calls `close` when nobody can call the function any more.
    let data: Data = Box::into_raw(Box::new(verifier)).cast();
    match function(env, c"verify", verify, data) {
        Some(function) if napi_add_finalizer(env, function, data, close, null_mut(), null_mut()) == 0 => function,
        _ => {
            close(env, data, null_mut());
            UNDEFINED
        }
    }
}

unsafe extern "C" fn close(_: Env, data: Data, _: Data) {
    drop(Box::from_raw(data.cast::<Verifier>()));
}

unsafe extern "C" fn verify(env: Env, call: *mut c_void) -> Value {
    let ([input, lengths @ ..], data) = arguments::<5>(env, call);
    let [Some(a), Some(b), Some(c), Some(d)] = lengths.map(|length| number(env, length)) else { return UNDEFINED };
    let (Some(input), Some(verifier)) = (bytes(env, input), data.cast::<Verifier>().as_mut()) else { return UNDEFINED };
    let answer = verifier(input, [a, b, c, d]).map_or_else(|refusal| -(refusal as i64), i64::from);
    let mut made = UNDEFINED;
    napi_create_int64(env, answer, &mut made);
    made
}

unsafe extern "C" fn derive_public_keys(env: Env, call: *mut c_void) -> Value {
    let ([array], _) = arguments(env, call);
    let Some(seeds) = bytes(env, array) else { return UNDEFINED };
    derivation::derive_in_place(seeds);
    array
}

unsafe fn function(env: Env, name: &CStr, run: Callback, data: Data) -> Option<Value> {
    let mut made = UNDEFINED;
    (napi_create_function(env, name.as_ptr(), name.count_bytes(), run, data, &mut made) == 0).then_some(made)
}

/// Node fills up with `undefined`, and leaves out what is too much.
unsafe fn arguments<const N: usize>(env: Env, call: *mut c_void) -> ([Value; N], Data) {
    let (mut count, mut values, mut data) = (N, [UNDEFINED; N], null_mut());
    napi_get_cb_info(env, call, &mut count, values.as_mut_ptr(), null_mut(), &mut data);
    (values, data)
}

unsafe fn number(env: Env, value: Value) -> Option<u32> {
    let mut number = 0;
    (napi_get_value_uint32(env, value, &mut number) == 0).then_some(number)
}

/// The bytes of a Uint8Array, until the call returns: no JavaScript of this thread runs meanwhile.
unsafe fn bytes<'call>(env: Env, array: Value) -> Option<&'call mut [u8]> {
    let (mut kind, mut length, mut data) = (0, 0, null_mut());
    let status = napi_get_typedarray_info(env, array, &mut kind, &mut length, &mut data, null_mut(), null_mut());
    if status != 0 || kind != UINT8_ARRAY {
        return None;
    }
    // An empty or detached array has no address.
    Some(if data.is_null() { &mut [] } else { core::slice::from_raw_parts_mut(data.cast(), length) })
}
