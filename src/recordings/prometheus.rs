//! Decodes the responses of Prometheus' HTTP API v1.

use serde::Deserialize;
use serde::de::{self, Deserializer, IgnoredAny};
use std::collections::BTreeMap;
use std::io::BufRead;

#[derive(Deserialize, Default)]
#[serde(default, rename_all = "camelCase")]
pub struct Answer {
    pub data: Data,
    pub error_type: Option<IgnoredAny>,
    pub warnings: Vec<String>,
    /// VictoriaMetrics says so that some of its stores have not answered.
    pub is_partial: bool,
    /// No keys of Prometheus: people add them.
    pub query: String,
    pub start: Option<IgnoredAny>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
pub struct Data {
    pub result: Vec<Values>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
pub struct Values {
    pub metric: BTreeMap<String, String>,
    pub values: Vec<(Number, Number)>,
    pub value: Option<(Number, Number)>,
    pub histograms: Vec<(Number, Native)>,
    pub histogram: Option<(Number, Native)>,
}

/// A native histogram. A bucket is a rule for its bounds, the bounds, and what is between them.
#[derive(Deserialize)]
pub struct Native {
    pub count: Number,
    pub sum: Number,
    #[serde(default)]
    pub buckets: Vec<(IgnoredAny, Number, Number, Number)>,
}

/// Times are numbers, and values are texts, which may be `NaN`.
#[derive(Clone, Copy)]
pub struct Number(pub f64);

impl<'de> Deserialize<'de> for Number {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Any;
        impl de::Visitor<'_> for Any {
            type Value = f64;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("a number")
            }
            fn visit_f64<E>(self, number: f64) -> Result<f64, E> {
                Ok(number)
            }
            fn visit_u64<E>(self, number: u64) -> Result<f64, E> {
                Ok(number as f64)
            }
            fn visit_i64<E>(self, number: i64) -> Result<f64, E> {
                Ok(number as f64)
            }
            fn visit_str<E>(self, text: &str) -> Result<f64, E> {
                Ok(text.parse().unwrap_or(f64::NAN))
            }
            fn visit_unit<E>(self) -> Result<f64, E> {
                Ok(f64::NAN)
            }
        }
        from.deserialize_any(Any).map(Self)
    }
}

/// Reads one or several consecutive responses.
pub fn parse(content: &mut dyn BufRead) -> serde_json::Result<Vec<Answer>> {
    // The reader of JSON takes one byte at a time, which is quick only from this type.
    let content = std::io::BufReader::with_capacity(64 << 10, content);
    serde_json::Deserializer::from_reader(content)
        .into_iter()
        .collect()
}
