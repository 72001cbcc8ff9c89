//! Durations, rates, ratios and counts as values of a model, each within its range.

mod bytes;
pub mod number;
pub mod ratio;

pub(crate) use bytes::Bytes;
pub(crate) use number::{CoreCount, Count, Number, PositiveNumber};
pub(crate) use ratio::{OverprovisioningFactor, Ratio};

use crate::language::defs::Defs;
use crate::language::reader::{Plain, Reader, Value};
use crate::syntax::quantity::{duration_pattern, parse_duration, parse_rate};
use crate::syntax::tree::Node;
use clock::Duration;
use serde_json::{Value as Json, json};

impl Value for Duration {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let advice = match node.scalar() {
            Some((text, _)) => match parse_duration(text) {
                Ok(duration) => return Some(duration),
                Err(advice) => advice,
            },
            None => "write it like `5ms` or `1.5s`".to_owned(),
        };
        cx.expected("a duration", node).help(advice);
        None
    }

    fn schema(defs: &mut Defs) -> Json {
        defs.named("Duration", &|_| {
            json!({
                "description": "A duration: numbers with their units, `ns`, `us`, `ms`, `s`, `m`, `h` or `d`.",
                "type": "string",
                "pattern": duration_pattern(),
                "examples": ["250us", "5ms", "1.5s", "2m30s", "1h"],
            })
        })
    }
}

/// Per second, at least 0.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Rate(pub f64);

impl Value for Rate {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let advice = match node.scalar().map(|(text, _)| parse_rate(text)) {
            Some(Ok(rate)) => return Some(Self(rate)),
            Some(Err(advice)) => advice,
            None => "write it like `200/s`".to_owned(),
        };
        cx.expected("a rate", node).help(advice);
        None
    }

    fn schema(defs: &mut Defs) -> Json {
        let text = r#"{
            "description": "A rate: a number per second, minute or hour.",
            "type": "string",
            "pattern": "^[0-9]+(\\.[0-9]+)?/(s|min|h)$",
            "examples": ["200/s", "30/min", "5/h"]
        }"#;
        defs.literal("Rate", text)
    }
}

/// Declares a quantity that is another one within a narrower range.
macro_rules! restricted {
    ($(#[$doc:meta])* $name:ident($plain:ty): $base:ty, $expected:literal, $is_valid:expr) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Debug)]
        pub struct $name(pub $plain);

        impl Value for $name {
            fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
                let value = Plain::plain(&<$base>::read(node, cx)?);
                if !$is_valid(value) {
                    cx.expected($expected, node);
                    return None;
                }
                Some(Self(value))
            }

            fn schema(defs: &mut Defs) -> Json {
                <$base>::schema(defs)
            }
        }
    };
}

restricted! {
    /// A duration above 0.
    PositiveDuration(Duration): Duration, "a duration above 0", |time| time > Duration::ZERO
}

restricted! {
    /// Per second, above 0.
    PositiveRate(f64): Rate, "a rate above 0", |rate| rate > 0.0
}

restricted! {
    /// A ratio above 0.
    PositiveRatio(f64): Ratio, "a ratio above 0", |ratio| ratio > 0.0
}

restricted! {
    /// A ratio above 0 and below 1.
    ExclusiveRatio(f64): Ratio, "a ratio above 0 and below 1", |ratio| ratio > 0.0 && ratio < 1.0
}

macro_rules! plain {
    ($($checked:ty => $value:ty),*) => {
        $(impl Plain for $checked {
            type Value = $value;
            fn plain(&self) -> $value { self.0 }
        })*
    };
}

plain!(PositiveDuration => Duration, PositiveNumber => f64, PositiveRatio => f64, Rate => f64, Ratio => f64);

impl<const MIN: u32, const MAX: u32> Plain for Count<MIN, MAX> {
    type Value = u32;

    fn plain(&self) -> u32 {
        self.0
    }
}
