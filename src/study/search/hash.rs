//! Hashes that identify models, experiments, cells and written files.

use sha2::{Digest as _, Sha256};

/// SHA-256, as `sha256sum` prints it.
pub(crate) fn sha256(bytes: &[u8]) -> String {
    hex(&Sha256::digest(bytes))
}

/// The SHA-256 of all that can be read.
#[cfg(feature = "files")]
pub(crate) fn sha256_of(from: &mut dyn std::io::Read) -> std::io::Result<String> {
    let (mut hash, mut piece) = (Sha256::new(), vec![0; 1 << 16]);
    loop {
        match from.read(&mut piece)? {
            0 => return Ok(hex(&hash.finalize())),
            length => hash.update(&piece[..length]),
        }
    }
}

fn hex(hash: &[u8]) -> String {
    hash.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Half of it, which is enough to distinguish texts.
pub(crate) fn digest(bytes: &[u8]) -> String {
    let mut hash = sha256(bytes);
    hash.truncate(32);
    hash
}

#[cfg(test)]
mod tests {
    use super::*;

    /// FIPS 180-4, appendix B.1.
    #[test]
    fn the_hash_of_abc() {
        let abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        assert_eq!(sha256(b"abc"), abc);
        assert_eq!(digest(b"abc"), abc[..32]);
    }
}
