//! What Rust's standard library would bring. Without it one linker builds for every platform.

use core::alloc::{GlobalAlloc, Layout};
use core::ffi::c_void;

unsafe extern "C" {
    safe fn abort() -> !;
    fn free(memory: *mut c_void);
    fn posix_memalign(memory: *mut *mut c_void, alignment: usize, bytes: usize) -> i32;
    fn write(file: i32, bytes: *const c_void, length: usize) -> isize;
}

struct Malloc;

#[global_allocator]
static MALLOC: Malloc = Malloc;

// SAFETY: posix_memalign gives the size and alignment that it is asked for, or fails.
unsafe impl GlobalAlloc for Malloc {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        let mut memory = core::ptr::null_mut();
        // SAFETY: the alignment is a power of two, and at least that of a pointer.
        match unsafe { posix_memalign(&mut memory, layout.align().max(size_of::<usize>()), layout.size()) } {
            0 => memory.cast(),
            _ => core::ptr::null_mut(),
        }
    }

    unsafe fn dealloc(&self, memory: *mut u8, _: Layout) {
        // SAFETY: the memory is from `alloc`.
        unsafe { free(memory.cast()) }
    }
}

/// A defect of the kernel, or no memory: a verdict cannot be trusted, and the process stops.
#[panic_handler]
fn stop(panic: &core::panic::PanicInfo) -> ! {
    for text in ["the signature kernel stopped in ", panic.location().map_or("", |place| place.file()), "\n"] {
        // SAFETY: the text is that long.
        unsafe { write(2, text.as_ptr().cast(), text.len()) };
    }
    abort()
}
