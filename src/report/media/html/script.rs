//! Data for the page's script, inside the page: JSON in which no name can end the script.

use serde::{Serialize, Serializer};

/// JSON without any characters that could end a `<script>`, begin a comment, or count as the end of a line.
pub fn json(value: &impl Serialize) -> String {
    // Plain data with text keys; numbers that are not finite become null.
    let plain = serde_json::to_string(value).unwrap_or_else(|_| "null".to_owned());
    let mut safe = String::with_capacity(plain.len());
    for letter in plain.chars() {
        // In JSON, these characters occur only within strings, where they can be escaped.
        match letter {
            '<' | '>' | '&' | '\u{2028}' | '\u{2029}' => {
                safe.push_str(&format!("\\u{:04x}", letter as u32));
            }
            other => safe.push(other),
        }
    }
    safe
}

/// Numbers with five digits, which are enough for a chart; whole ones without a point; null if nothing was
/// measured.
pub fn short<S: Serializer>(values: &[f64], to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(values.iter().map(|value| Short(*value)))
}

struct Short(f64);

impl Serialize for Short {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        if !self.0.is_finite() {
            return to.serialize_none();
        }
        // Most are small counts, which need no rounding.
        if self.0.abs() < 1e5 && self.0 == (self.0 as i64) as f64 {
            return to.serialize_i64(self.0 as i64);
        }
        let rounded: f64 = format!("{:.4e}", self.0).parse().unwrap_or(self.0);
        if rounded.fract() == 0.0 && rounded.abs() < 1e15 {
            to.serialize_i64(rounded as i64)
        } else {
            to.serialize_f64(rounded)
        }
    }
}
