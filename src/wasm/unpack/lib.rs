//! A small module that carries the engine, and unpacks it. `unpackEngine` in `src/ui/page/bytes.js` is its host.
//!
//! Chromium unpacks nothing better than gzip, with which a live report would be a third larger than with LZMA.

#![cfg(target_family = "wasm")]
#![allow(
    unsafe_code,
    reason = "only to name exports and imports; there is no unsafe block"
)]

use lzma_rust2::LzmaReader;
use std::io::Read;

/// `src/wasm/build` names the file.
static PACKED: &[u8] = include_bytes!(env!("STORMGLASS_PACKED"));

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// The bytes of the engine, which are valid until this returns.
    safe fn unpacked(engine: *const u8, length: usize);
}

/// Hands the engine to the host.
#[unsafe(no_mangle)]
pub extern "C" fn unpack() {
    let mut engine = Vec::new();
    LzmaReader::new_mem_limit(PACKED, u32::MAX, None)
        .and_then(|mut reader| reader.read_to_end(&mut engine))
        .expect("the build has packed it");
    unpacked(engine.as_ptr(), engine.len());
}
