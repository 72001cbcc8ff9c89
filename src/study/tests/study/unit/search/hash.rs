//! Tests of `search::hash`.

use search::hash::*;

/// FIPS 180-4, appendix B.1.
#[test]
fn the_hash_of_abc() {
    let abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    assert_eq!(sha256(b"abc"), abc);
    assert_eq!(digest(b"abc"), abc[..32]);
}
