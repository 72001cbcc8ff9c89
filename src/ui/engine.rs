//! The engine as compressed WebAssembly, which `src/wasm/build` makes.

use crate::Error;
use std::borrow::Cow;
use std::path::Path;

/// Empty unless `STORMGLASS_ENGINE` was set for the build.
static CARRIED: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/engine.wasm.gz"));

/// The file that `STORMGLASS_ENGINE` names now, or else the one that the build carries.
pub(crate) fn engine() -> Result<Cow<'static, [u8]>, Error> {
    let Some(path) = std::env::var_os("STORMGLASS_ENGINE").filter(|path| !path.is_empty()) else {
        return (!CARRIED.is_empty())
            .then_some(CARRIED.into())
            .ok_or(Error::NoEngine);
    };
    let why = match std::fs::read(&path) {
        Ok(bytes) if bytes.starts_with(b"\x1f\x8b") => return Ok(bytes.into()),
        Ok(_) => "it is not compressed with gzip".to_owned(),
        Err(error) => error.to_string(),
    };
    Err(Error::Input(format!(
        "cannot use `{}`: {why}; STORMGLASS_ENGINE must name the engine.wasm.gz that `src/wasm/build` makes",
        Path::new(&path).display()
    )))
}

/// Bytes as text for a `<script>`, a seventh longer where Base64 would add a third. Each character has seven bits. One
/// that HTML would change or act on is joined with the next seven bits into a character of two bytes. `bytes.js` reads it.
pub(crate) fn as_text(bytes: &[u8]) -> String {
    let byte = |at: usize| bytes.get(at).copied().unwrap_or(0);
    let seven = |bit: usize| {
        u32::from(u16::from_be_bytes([byte(bit / 8), byte(bit / 8 + 1)]) >> (9 - bit % 8)) & 127
    };
    let mut groups = (0..8 * bytes.len()).step_by(7).map(seven);
    let mut text = String::new();
    while let Some(group) = groups.next() {
        let code = match b"\0\n\r<"
            .iter()
            .position(|special| u32::from(*special) == group)
        {
            Some(at) => ((at as u32 + 2) << 7) | groups.next().unwrap_or(0),
            None => group,
        };
        text.extend(char::from_u32(code));
    }
    text
}
