//! The text of a file: UTF-8, or UTF-16 with a byte order mark. A file in a code page does not say which one it has.

use std::fmt;

/// Why a file is not a text. It quotes nothing, as the file may have secrets.
#[derive(Debug)]
pub struct NotText {
    /// The text before the first invalid character.
    pub before: String,
}

impl fmt::Display for NotText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.before.starts_with("PK\x03\x04") {
            return f.write_str("it is a workbook or an archive; save the sheet as CSV (UTF-8)");
        } else if self.before == "\x1f" {
            return f.write_str("it is compressed; unpack it first");
        }
        let line = self.before.split('\n').count();
        write!(f, "it is not UTF-8 (line {line}); save it as UTF-8")
    }
}

impl std::error::Error for NotText {}

/// The text without a byte order mark. A carriage return that ends a line alone becomes a line feed.
///
/// # Errors
/// The file has another encoding, or is no text.
pub fn decode(bytes: &[u8]) -> Result<String, NotText> {
    let (text, _, is_damaged) = encoding_rs::UTF_8.decode(bytes);
    let invalid = text.find('\u{fffd}').filter(|_| is_damaged);
    if let Some(end) = invalid.into_iter().chain(text.find('\0')).min() {
        let before = text[..end].to_owned();
        return Err(NotText { before });
    }
    let lines = text.split("\r\n").map(|line| line.replace('\r', "\n"));
    Ok(Vec::from_iter(lines).join("\r\n"))
}

#[cfg(test)]
mod tests {
    use super::decode;

    #[test]
    fn a_byte_order_mark_names_the_encoding() {
        let text = "name: Café 🛒\n";
        let units = |to: fn(u16) -> [u8; 2]| Vec::from_iter(text.encode_utf16().flat_map(to));
        for bytes in [
            text.as_bytes().to_vec(),
            [b"\xef\xbb\xbf", text.as_bytes()].concat(),
            [b"\xff\xfe", &units(u16::to_le_bytes)[..]].concat(),
            [b"\xfe\xff", &units(u16::to_be_bytes)[..]].concat(),
        ] {
            assert_eq!(decode(&bytes).unwrap(), text, "{bytes:x?}");
        }
        assert_eq!(decode(b"").unwrap(), "");
        assert_eq!(decode(b"a\rb\r\nc\r").unwrap(), "a\nb\r\nc\n");
    }

    #[test]
    fn other_files_are_refused_with_advice() {
        for (bytes, advice) in [
            (&b"a: 1\nname: Caf\xe9\n"[..], "(line 2); save it as UTF-8"),
            (b"PK\x03\x04\x14\0", "save the sheet as CSV"),
            (b"\x1f\x8b\x08", "unpack it first"),
            (b"\xff\xfe\0\0a\0\0\0", "save it as UTF-8"),
            (b"a\0:\0", "save it as UTF-8"),
            (b"\xff\xfea\0b", "save it as UTF-8"),
            (b"\xff\xfe\0\xd8a\0", "save it as UTF-8"),
        ] {
            let why = decode(bytes).expect_err(advice).to_string();
            assert!(why.contains(advice), "{why}");
        }
    }
}
