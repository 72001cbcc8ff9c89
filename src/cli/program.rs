//! Identifies the build, so that results of one build are not continued by another.

use crate::Host;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use study::sweep::Program;

/// The executable has a checksum for each of this many parts; together they are unlikely to collide.
const PARTS: u64 = 4;

/// The build that is running, with its plugins.
pub(crate) fn program() -> Program {
    let mut program = match Host::get() {
        Some(host) => host.program.clone(),
        None => program_in(&std::env::current_exe().unwrap_or_default()),
    };
    for version in crate::plugins::versions() {
        program.hash += &format!(" + {version}");
    }
    program
}

/// The version, and a checksum of the executable or the shared library that has the code.
pub fn program_in(file: &Path) -> Program {
    let version = env!("CARGO_PKG_VERSION");
    let hash = File::open(file).and_then(checksum);
    Program {
        version: version.to_owned(),
        hash: hash.unwrap_or_else(|_| version.to_owned()),
    }
}

/// CRC-32, because it is fast and only has to tell builds apart. Reads small pieces: the memory for a whole executable
/// would take longer than its checksum.
fn checksum(mut file: File) -> io::Result<String> {
    let part = file.metadata()?.len().div_ceil(PARTS).max(1);
    let mut piece = vec![0; 64 * 1024];
    let mut sums = String::new();
    loop {
        let mut rest = (&mut file).take(part);
        let mut hasher = crc32fast::Hasher::new();
        loop {
            match rest.read(&mut piece)? {
                0 => break,
                length => hasher.update(&piece[..length]),
            }
        }
        if rest.limit() == part {
            return Ok(sums);
        }
        sums.push_str(&format!("{:08x}", hasher.finalize()));
    }
}
