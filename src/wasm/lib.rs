//! [`Project::ask_page_json`] as WebAssembly. `src/ui/page/worker.js` is its host.
//! This crate is a part of the program, and not meant for other programs: use `stormglass-api`.
//!
//! The host writes a message at `reserve(length)`, and reads `length()` bytes of the reply at `ask()`. Both are UTF-8.

#![cfg(target_family = "wasm")]
#![allow(
    unsafe_code,
    reason = "only to name exports and imports; there is no unsafe block"
)]

use api::study::ReplicationCache;
use api::{Progress, Project};
use std::cell::RefCell;

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// The share of the work that is done, and lines with what is known so far.
    safe fn progress(fraction: f64, so_far: *const u8, length: usize);
    /// The time since any fixed moment.
    safe fn seconds() -> f64;
    /// The message of a panic. A trap without one means that the memory is full.
    safe fn panicked(text: *const u8, length: usize);
}

thread_local! {
    /// The message, and then its reply.
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static CACHE: ReplicationCache = ReplicationCache::default();
}

/// Makes room for a message.
#[unsafe(no_mangle)]
pub extern "C" fn reserve(length: usize) -> *mut u8 {
    BUFFER.set(vec![0; length]);
    BUFFER.with_borrow_mut(Vec::as_mut_ptr)
}

/// Answers the message.
#[unsafe(no_mangle)]
pub extern "C" fn ask() -> *const u8 {
    std::panic::set_hook(Box::new(|panic| {
        let text = panic.to_string();
        panicked(text.as_ptr(), text.len());
    }));
    let message = String::from_utf8(BUFFER.take()).unwrap_or_default();
    let watched = CACHE
        .with(|cache| Progress::new().with_cache(cache))
        .with_clock(|| seconds())
        .with_callback(|own| {
            let so_far = own.so_far().join("\n");
            progress(own.fraction(), so_far.as_ptr(), so_far.len());
        });
    BUFFER.set(Project::default().ask_page_json(&message, &watched).into());
    BUFFER.with_borrow(Vec::as_ptr)
}

/// The bytes of the reply.
#[unsafe(no_mangle)]
pub extern "C" fn length() -> usize {
    BUFFER.with_borrow(Vec::len)
}

/// raft-rs seeds a generator whose numbers reach no result.
fn ones(bytes: &mut [u8]) -> Result<(), getrandom::Error> {
    bytes.fill(1);
    Ok(())
}

getrandom::register_custom_getrandom!(ones);
