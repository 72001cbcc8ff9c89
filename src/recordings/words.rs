//! Lists of words by which names are recognised.

/// Words with spaces between them.
#[derive(Clone, Copy)]
pub struct Words(pub &'static str);

impl Words {
    pub fn iter(self) -> impl Iterator<Item = &'static str> {
        self.0.split_ascii_whitespace()
    }

    pub fn is_empty(self) -> bool {
        self.0.is_empty()
    }

    /// Whether this is one of them.
    pub fn has(self, word: &str) -> bool {
        self.iter().any(|own| own == word)
    }

    /// Whether one of them is a part of a text.
    pub fn occur_in(self, text: &str) -> bool {
        self.iter().any(|own| text.contains(own))
    }

    /// Whether a text begins with one of them.
    pub fn begin(self, text: &str) -> bool {
        self.iter().any(|own| text.starts_with(own))
    }

    /// Whether a text ends with one of them.
    pub fn end(self, text: &str) -> bool {
        self.iter().any(|own| text.ends_with(own))
    }
}
