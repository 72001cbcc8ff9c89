//! Copies a WebAssembly module from standard input to standard output, without what libraries add for wasm-bindgen:
//! custom sections, and exports whose names begin with `__`. They are a twentieth of the compressed engine.
//!
//! With `--for-binaryen`, the functions get names by which Binaryen puts them in an order that compresses better.

use std::io::{Read, Result, Write, stdin, stdout};

const HEADER: usize = 8;
const CUSTOM: u8 = 0;
const IMPORTS: u8 = 2;
const EXPORTS: u8 = 7;
const CODE: u8 = 10;
/// A part of the custom section `name`.
const FUNCTION_NAMES: u8 = 1;

fn main() -> Result<()> {
    let mut module = Vec::new();
    stdin().read_to_end(&mut module)?;
    let (mut out, mut rest) = (module[..HEADER].to_vec(), &module[HEADER..]);
    let mut imported = 0;
    let mut code = Vec::new();
    while let Some(&id) = rest.split_off_first() {
        let mut section = read_bytes(&mut rest).to_vec();
        match id {
            CUSTOM => continue,
            // The engine imports only functions.
            IMPORTS => imported = read_number(&mut &section[..]),
            EXPORTS => section = own_exports(&section),
            CODE => code = section.clone(),
            _ => {}
        }
        out.push(id);
        out.extend(with_length(&section));
    }
    if std::env::args().any(|argument| argument == "--for-binaryen") {
        out.push(CUSTOM);
        out.extend(with_length(&name_section(&code, imported)));
    }
    stdout().write_all(&out)
}

/// Gives similar functions similar names. `wasm-opt --reorder-functions` sorts those with equally many uses by name, and then
/// drops the names. So the copies of a generic function come within the 32 KiB in which gzip finds repetitions.
fn name_section(mut code: &[u8], imported: usize) -> Vec<u8> {
    let count = read_number(&mut code);
    let bodies = Vec::from_iter((0..count).map(|_| read_bytes(&mut code)));
    // Sorted by their ends, the bodies compress better than by their beginnings or their lengths.
    let mut order = Vec::from_iter(0..count);
    order.sort_by(|a, b| bodies[*a].iter().rev().cmp(bodies[*b].iter().rev()));
    let mut ranks = Vec::from_iter(order.into_iter().zip(0..));
    ranks.sort();
    let mut names = leb128(count);
    for (function, rank) in ranks {
        names.extend(leb128(imported + function));
        names.extend(with_length(format!("f{rank:07}").as_bytes()));
    }
    [
        with_length(b"name"),
        vec![FUNCTION_NAMES],
        with_length(&names),
    ]
    .concat()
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

fn with_length(bytes: &[u8]) -> Vec<u8> {
    [&leb128(bytes.len()), bytes].concat()
}

fn leb128(number: usize) -> Vec<u8> {
    match u8::try_from(number) {
        Ok(byte @ ..0x80) => vec![byte],
        _ => [vec![number as u8 | 0x80], leb128(number >> 7)].concat(),
    }
}
