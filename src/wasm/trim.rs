//! Copies a WebAssembly module from standard input to standard output, without what libraries add for wasm-bindgen:
//! custom sections, and exports whose names begin with `__`. They are a twentieth of the compressed engine.

use std::io::{Read, Result, Write, stdin, stdout};

const HEADER: usize = 8;
const CUSTOM: u8 = 0;
const EXPORTS: u8 = 7;

fn main() -> Result<()> {
    let mut module = Vec::new();
    stdin().read_to_end(&mut module)?;
    let (mut out, mut rest) = (module[..HEADER].to_vec(), &module[HEADER..]);
    while let Some(&id) = rest.split_off_first() {
        let section = match (id, read_bytes(&mut rest)) {
            (CUSTOM, _) => continue,
            (EXPORTS, all) => &own_exports(all),
            (_, section) => section,
        };
        out.push(id);
        out.extend(leb128(section.len()));
        out.extend(section);
    }
    stdout().write_all(&out)
}

/// An export is a name, the byte of its kind, and an index.
fn own_exports(mut rest: &[u8]) -> Vec<u8> {
    let mut kept = Vec::new();
    for _ in 0..read_number(&mut rest) {
        let start = rest;
        let name = read_bytes(&mut rest);
        rest = &rest[1..];
        read_number(&mut rest);
        if !name.starts_with(b"__") {
            kept.push(&start[..start.len() - rest.len()]);
        }
    }
    [leb128(kept.len()), kept.concat()].concat()
}

/// A length, and so many bytes.
fn read_bytes<'a>(rest: &mut &'a [u8]) -> &'a [u8] {
    let length = read_number(rest);
    rest.split_off(..length).expect("the module is whole")
}

fn read_number(rest: &mut &[u8]) -> usize {
    let last = rest.iter().position(|byte| *byte < 0x80);
    let bytes = last.and_then(|last| rest.split_off(..=last));
    let digits = bytes.expect("the module is whole").iter().rev();
    digits.fold(0, |number, byte| number << 7 | usize::from(byte & 0x7f))
}

fn leb128(number: usize) -> Vec<u8> {
    match u8::try_from(number) {
        Ok(byte @ ..0x80) => vec![byte],
        _ => [vec![number as u8 | 0x80], leb128(number >> 7)].concat(),
    }
}
