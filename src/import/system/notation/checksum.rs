//! Checksums, by which an export knows what has changed since the import.

/// The checksum of a file, whatever ends its lines.
pub fn of_file(text: &str) -> String {
    letters(&text.replace('\r', ""), 7)
}

/// The first bits of FNV-1a, in letters that spell no word.
pub fn letters(text: &str, count: usize) -> String {
    const DIGITS: &[u8; 32] = b"bcdfghjklmnpqrstvwxzBCDFGHJKLMNP";
    let step = |sum: u64, byte: u8| (sum ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    let sum = text.bytes().fold(0xcbf2_9ce4_8422_2325, step);
    // The last bytes have not reached the high bits yet.
    let sum = (sum ^ sum >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let digit = |at: usize| char::from(DIGITS[(sum >> (59 - 5 * at)) as usize % 32]);
    (0..count).map(digit).collect()
}
