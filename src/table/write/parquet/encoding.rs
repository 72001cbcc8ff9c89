//! How the values of a page are encoded.

use super::thrift::varint;

/// Numbers below 2^`width`: eight or more equal ones as a run, others packed.
pub(super) fn hybrid(numbers: &[u32], width: usize, to: &mut Vec<u8>) {
    let same = |from: usize, limit: usize| {
        let rest = numbers[from..].iter().take(limit);
        rest.take_while(|n| **n == numbers[from]).count()
    };
    let mut at = 0;
    while at < numbers.len() {
        if same(at, 8) == 8 {
            let run = same(at, usize::MAX);
            varint((run as u64) << 1, to);
            to.extend(&numbers[at].to_le_bytes()[..width.div_ceil(8)]);
            at += run;
            continue;
        }
        // Groups of eight up to the next run; the last group of all may have fewer.
        let mut end = at + 8;
        while end < numbers.len() && same(end, 8) < 8 {
            end += 8;
        }
        varint(((end - at) as u64 / 8) << 1 | 1, to);
        let groups = &numbers[at..end.min(numbers.len())];
        for group in groups.chunks(8) {
            let start = to.len();
            packed(group.iter().copied(), width, to);
            to.resize(start + width, 0);
        }
        at = end;
    }
}

/// Numbers below 2^`width`, which is at most 32, without gaps, from the lowest bit of each byte.
pub(super) fn packed(numbers: impl Iterator<Item = u32>, width: usize, to: &mut Vec<u8>) {
    let (mut bits, mut count) = (0_u64, 0);
    for number in numbers {
        bits |= u64::from(number) << count;
        count += width;
        while count >= 8 {
            to.push(bits as u8);
            bits >>= 8;
            count -= 8;
        }
    }
    if count > 0 {
        to.push(bits as u8);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example of the specification: 1 to 7, three bits each.
    #[test]
    fn numbers_are_packed_from_the_lowest_bit() {
        let mut bytes = Vec::new();
        packed(0..8, 3, &mut bytes);
        assert_eq!(bytes, [0b1000_1000, 0b1100_0110, 0b1111_1010]);
    }

    /// One group of eight with three missing, then ten equal numbers of nine bits.
    #[test]
    fn equal_numbers_are_a_run() {
        let mut bytes = Vec::new();
        hybrid(&[1, 0, 1, 1, 0], 1, &mut bytes);
        assert_eq!(bytes, [1 << 1 | 1, 0b0000_1101]);
        bytes.clear();
        hybrid(&[300; 10], 9, &mut bytes);
        assert_eq!(bytes, [10 << 1, 300_u32 as u8, 1]);
    }
}
