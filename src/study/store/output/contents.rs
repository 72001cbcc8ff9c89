//! The contents of a file that is to be written.

use std::io::{self, Write};

/// Writes contents, as often as it is called.
type Writer<'a> = dyn Fn(&mut dyn Write) -> io::Result<()> + 'a;

/// The bytes of a file, or what makes them.
#[allow(missing_debug_implementations)] // a closure
pub enum Contents<'a> {
    /// They are in memory.
    Bytes(Vec<u8>),
    /// They are made while they are written: the JSON of a large model is larger than its record.
    Streamed(Box<Writer<'a>>),
}

impl Contents<'_> {
    /// The bytes, if they are in memory.
    pub(crate) fn bytes(&self) -> Option<&[u8]> {
        match self {
            Self::Bytes(bytes) => Some(bytes),
            Self::Streamed(_) => None,
        }
    }

    pub fn write_to(&self, to: &mut dyn Write) -> io::Result<()> {
        match self {
            Self::Bytes(bytes) => to.write_all(bytes),
            Self::Streamed(write) => write(to),
        }
    }
}

impl From<String> for Contents<'_> {
    fn from(text: String) -> Self {
        Self::Bytes(text.into_bytes())
    }
}
