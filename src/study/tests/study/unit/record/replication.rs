//! Tests of `record::replication`.

use record::replication::*;

#[test]
fn the_fingerprint_of_a_chain_is_fnv() {
    // The hash of "foobar\0\0", computed byte by byte by the definition of FNV-1a.
    let word = u64::from_le_bytes(*b"foobar\0\0");
    let foobar = 0x8594_4171_f739_67e8_u64;
    let prime = 0x0000_0100_0000_01b3_u64;
    // 0x85944171f73967e8 is the published FNV-1a of "foobar"; two zero bytes multiply twice.
    let expected = foobar.wrapping_mul(prime).wrapping_mul(prime);
    assert_eq!(chain(0xcbf2_9ce4_8422_2325, word), expected);
}
