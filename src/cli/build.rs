//! Makes the program of the `release` profile a quarter smaller on Linux. Its unoptimised crates have many equal functions, which
//! some linkers can merge, and many relocations, which some C libraries can read in a packed form.

use std::env::var;
use std::path::Path;
use std::process::Command;

const LINKER_FLAGS: [&str; 2] = ["-Wl,--icf=all", "-Wl,-z,pack-relative-relocs"];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let is = |name, value: &str| var(name).is_ok_and(|own| own == value);
    let is_for_this_machine = var("HOST") == var("TARGET") && is("CARGO_CFG_TARGET_OS", "linux");
    if is_for_this_machine && is("PROFILE", "release") && is("OPT_LEVEL", "0") {
        for flag in LINKER_FLAGS
            .into_iter()
            .filter(|flag| works(flag) == Some(true))
        {
            println!("cargo::rustc-link-arg-bins={flag}");
        }
    }
}

/// Whether an empty program links with this flag, without a warning, and then runs.
fn works(flag: &str) -> Option<bool> {
    let program = Path::new(&var("OUT_DIR").ok()?).join("empty");
    let source = program.with_extension("rs");
    std::fs::write(&source, "fn main() {}").ok()?;
    let mut rustc = Command::new(var("RUSTC").ok()?);
    rustc.args(
        var("CARGO_ENCODED_RUSTFLAGS")
            .ok()?
            .split_terminator('\x1f'),
    );
    rustc.args(var("RUSTC_LINKER").map(|linker| format!("-Clinker={linker}")));
    rustc.args([
        "-Clink-arg=-Wl,--fatal-warnings",
        &format!("-Clink-arg={flag}"),
    ]);
    let linked = rustc.arg(source).arg("-o").arg(&program).output().ok()?;
    Some(linked.status.success() && Command::new(program).output().ok()?.status.success())
}
