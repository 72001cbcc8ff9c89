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
