//! The part of Thrift's compact protocol in which Parquet describes pages and files.

/// What a field or a list can contain.
pub(super) trait Value {
    /// The number of the type in the protocol.
    const TYPE: u8;

    fn write(&self, to: &mut Vec<u8>);
}

/// A struct; its fields are added by their numbers, in ascending order.
#[derive(Default)]
pub(super) struct Struct {
    fields: Vec<u8>,
    last: u8,
}

impl Struct {
    pub(super) fn with<V: Value>(mut self, number: u8, value: V) -> Self {
        let step = number - self.last;
        assert!(
            (1..16).contains(&step),
            "field {number} after {}",
            self.last
        );
        self.fields.push(step << 4 | V::TYPE);
        self.last = number;
        value.write(&mut self.fields);
        self
    }
}

impl Value for Struct {
    const TYPE: u8 = 12;

    fn write(&self, to: &mut Vec<u8>) {
        to.extend(&self.fields);
        to.push(0);
    }
}

impl Value for i32 {
    const TYPE: u8 = 5;

    fn write(&self, to: &mut Vec<u8>) {
        i64::from(*self).write(to);
    }
}

impl Value for i64 {
    const TYPE: u8 = 6;

    fn write(&self, to: &mut Vec<u8>) {
        // Zigzag: numbers near zero are short, also negative ones.
        varint((self << 1 ^ self >> 63) as u64, to);
    }
}

impl Value for &str {
    const TYPE: u8 = 8;

    fn write(&self, to: &mut Vec<u8>) {
        varint(self.len() as u64, to);
        to.extend(self.as_bytes());
    }
}

impl<V: Value> Value for Vec<V> {
    const TYPE: u8 = 9;

    fn write(&self, to: &mut Vec<u8>) {
        match self.len() {
            short @ 0..15 => to.push((short as u8) << 4 | V::TYPE),
            long => {
                to.push(15 << 4 | V::TYPE);
                varint(long as u64, to);
            }
        }
        for value in self {
            value.write(to);
        }
    }
}

/// Seven bits a byte, the lowest first; the highest bit says that more follow.
pub(super) fn varint(mut number: u64, to: &mut Vec<u8>) {
    while number >= 0x80 {
        to.push(number as u8 | 0x80);
        number >>= 7;
    }
    to.push(number as u8);
}
