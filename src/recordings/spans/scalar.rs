//! Values of trace files that each format writes differently: identifiers, times, simple values.

use serde::de::{Deserialize, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::fmt::{Formatter, Result as Formatted};

/// An identifier: hexadecimal, base64 (protobuf's JSON) or a number. For 128 bits, the lower 64.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Id(pub(crate) u64);

impl Id {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let hexadecimal = text.len() <= 32 && text.bytes().all(|b| b.is_ascii_hexdigit());
        if text.is_empty() {
            return Some(Self(0));
        }
        if hexadecimal {
            return u128::from_str_radix(text, 16)
                .ok()
                .map(|id| Self(id as u64));
        }
        // Eight or sixteen bytes, the lower ones last.
        let mut bits: u128 = 0;
        let digits = text.trim_end_matches('=');
        if !matches!(digits.len(), 11 | 22) {
            return None;
        }
        for byte in digits.bytes() {
            let digit = match byte {
                b'A'..=b'Z' => byte - b'A',
                b'a'..=b'z' => byte - b'a' + 26,
                b'0'..=b'9' => byte - b'0' + 52,
                b'+' | b'-' => 62,
                b'/' | b'_' => 63,
                _ => return None,
            };
            bits = bits << 6 | u128::from(digit);
        }
        // 11 digits hold 66 bits for 64, 22 digits 132 for 128.
        let spare = if digits.len() == 11 { 2 } else { 4 };
        Some(Self((bits >> spare) as u64))
    }
}

impl<'de> Deserialize<'de> for Id {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        let text = Scalar::deserialize(source)?.text().unwrap_or_default();
        let why = "the ID of a span or a trace is neither hexadecimal nor base64";
        Self::parse(&text).ok_or_else(|| serde::de::Error::custom(why))
    }
}

/// A whole number, as a number or in quotes; fractions are cut.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Integer(pub(crate) u64);

impl<'de> Deserialize<'de> for Integer {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        let text = match Scalar::deserialize(source)? {
            Scalar::Number(number) => return Ok(Self(number)),
            other => other.text().unwrap_or_default(),
        };
        let number = text.parse::<u64>().ok().or_else(|| {
            let number = text.parse::<f64>().ok()?;
            number.is_finite().then_some(number.max(0.0) as u64)
        });
        let why = "a time of a span is not a number: correct it, or remove the span";
        number
            .map(Self)
            .ok_or_else(|| serde::de::Error::custom(why))
    }
}

/// A simple value; for OTLP's `{"stringValue": "x"}` the inner value. Lists and `null` are nothing.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) enum Scalar {
    #[default]
    Nothing,
    Number(u64),
    Text(String),
}

impl Scalar {
    pub(crate) fn text(self) -> Option<String> {
        match self {
            Self::Nothing => None,
            Self::Number(number) => Some(number.to_string()),
            Self::Text(text) => Some(text),
        }
    }
}

struct ScalarVisitor;

impl<'de> Visitor<'de> for ScalarVisitor {
    type Value = Scalar;

    fn expecting(&self, f: &mut Formatter<'_>) -> Formatted {
        f.write_str("a string, a number or a boolean")
    }

    fn visit_str<E>(self, text: &str) -> Result<Scalar, E> {
        Ok(Scalar::Text(text.to_owned()))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Scalar, E> {
        Ok(Scalar::Number(number))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Scalar, E> {
        Ok(Scalar::Text(number.to_string()))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Scalar, E> {
        Ok(Scalar::Text(number.to_string()))
    }

    fn visit_bool<E>(self, truth: bool) -> Result<Scalar, E> {
        Ok(Scalar::Text(truth.to_string()))
    }

    fn visit_unit<E>(self) -> Result<Scalar, E> {
        Ok(Scalar::Nothing)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Scalar, A::Error> {
        while list.next_element::<IgnoredAny>()?.is_some() {}
        Ok(Scalar::Nothing)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Scalar, A::Error> {
        let mut inside = Scalar::Nothing;
        while let Some((_, value)) = map.next_entry::<IgnoredAny, Scalar>()? {
            inside = value;
        }
        Ok(inside)
    }
}

impl<'de> Deserialize<'de> for Scalar {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        source.deserialize_any(ScalarVisitor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn identifiers_are_hexadecimal_or_base64() {
        assert_eq!(
            Id::parse("151e8ea44a5cf41c"),
            Some(Id(0x151e_8ea4_4a5c_f41c))
        );
        let long = "01db723f5de73f1e8954a6d76d02e140";
        assert_eq!(Id::parse(long), Some(Id(0x8954_a6d7_6d02_e140)));
        // The eight bytes 49 cd 77 d1 f9 dc d9 36.
        assert_eq!(Id::parse("Sc130fnc2TY="), Some(Id(0x49cd_77d1_f9dc_d936)));
        // The low half of sixteen bytes.
        let long = "O6VWCcPN5JZJzXfR+dzZNg==";
        assert_eq!(Id::parse(long), Some(Id(0x49cd_77d1_f9dc_d936)));
        assert_eq!(Id::parse(""), Some(Id(0)));
        assert_eq!(Id::parse("not an id"), None);
    }
}
