//! Ratios: `0.2` or `20%`.

use crate::language::defs::{Defs, parsed};
use crate::language::reader::{Reader, Value};
use crate::syntax::quantity::{parse_number, parse_or_advise, parse_percent};
use crate::syntax::tree::Node;
use serde_json::Value as Json;

const ALLOWED: &str = "a ratio is 0 to 1, or 0% to 100%, such as `0.2` or `20%`";

/// 0..=1, written as a number or in per cent.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Ratio(pub f64);

/// A ratio of at least 1, in whole per cent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct OverprovisioningFactor(pub(crate) u32);

impl Value for OverprovisioningFactor {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let (text, plain) = node.scalar().unwrap_or_default();
        let ratio = parse_percent(text).or_else(|| parse_number(text).filter(|_| plain));
        let percent = ratio.map(|ratio| (100.0 * ratio).round());
        let Some(percent) = percent.filter(|percent| (100.0..=10_000.0).contains(percent)) else {
            cx.expected("a ratio from 1 to 100, such as `1.4` or `140%`", node);
            return None;
        };
        Some(Self(percent as u32))
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(
            r#"{
                "oneOf": [
                    {"type": "number", "minimum": 1, "maximum": 100},
                    {"type": "string", "pattern": "^[1-9][0-9]{2,4}(\\.[0-9]+)?%$"}
                ]
            }"#,
        )
    }
}

impl Value for Ratio {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let advice = match node.scalar() {
            Some((text, plain)) => {
                match parse_or_advise(text, ALLOWED, |text| parse_ratio(text, plain)) {
                    Ok(ratio) => return Some(Self(ratio)),
                    Err(advice) => advice,
                }
            }
            None => ALLOWED.to_owned(),
        };
        cx.expected("a ratio", node).help(advice);
        None
    }

    fn schema(defs: &mut Defs) -> Json {
        let text = r#"{
            "description": "A ratio: 0 to 1, or 0% to 100%.",
            "oneOf": [
                {"type": "number", "minimum": 0, "maximum": 1},
                {"type": "string", "pattern": "^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)%$"}
            ],
            "examples": [0.2, "20%"]
        }"#;
        defs.literal("Ratio", text)
    }
}

fn parse_ratio(text: &str, plain: bool) -> Result<f64, String> {
    let ratio = match parse_percent(text) {
        None if plain => parse_number(text),
        percent => percent,
    };
    match ratio {
        Some(ratio) if (0.0..=1.0).contains(&ratio) => Ok(ratio),
        Some(ratio) if (1.0..=100.0).contains(&ratio) && !text.ends_with('%') => {
            Err(format!("write `{text}%`: {ALLOWED}"))
        }
        _ => Err(ALLOWED.to_owned()),
    }
}
