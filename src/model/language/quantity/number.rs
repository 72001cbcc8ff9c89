//! Plain numbers, whole or not, in a range.

use crate::language::defs::{Defs, parsed};
use crate::language::reader::{Reader, Value};
use crate::syntax::quantity::{COMMAS, parse_number};
use crate::syntax::tree::Node;
use serde_json::Value as Json;

/// A whole number in a range.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Count<const MIN: u32, const MAX: u32>(pub u32);

impl<const MIN: u32, const MAX: u32> Value for Count<MIN, MAX> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        read_whole(node, u64::from(MIN), u64::from(MAX), cx).map(|number| Self(number as u32))
    }

    fn schema(_: &mut Defs) -> Json {
        whole_schema(u64::from(MIN), u64::from(MAX))
    }
}

impl Value for u64 {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        read_whole(node, 0, Self::MAX, cx)
    }

    fn schema(_: &mut Defs) -> Json {
        whole_schema(0, Self::MAX)
    }
}

fn whole_schema(min: u64, max: u64) -> Json {
    parsed(&format!(
        r#"{{"type": "integer", "minimum": {min}, "maximum": {max}}}"#
    ))
}

fn read_whole(node: &Node, min: u64, max: u64, cx: &mut Reader<'_>) -> Option<u64> {
    let (text, plain) = node.scalar().unwrap_or_default();
    let digits = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    let number = text.parse::<u64>().ok();
    let number = number.filter(|n| digits && (min..=max).contains(n));
    if plain && number.is_some() {
        return number;
    }
    let problem = cx.expected(&format!("a whole number from {min} to {max}"), node);
    if !plain && digits {
        problem.help("write it without quotes");
    } else if text.contains(',') {
        problem.help(COMMAS);
    }
    None
}

/// A number above 0.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct PositiveNumber(pub f64);

impl Value for PositiveNumber {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        read_number(node, "a number above 0", cx, |n| n > 0.0).map(Self)
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": "number", "exclusiveMinimum": 0}"#)
    }
}

/// A number of at least `MIN`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Number<const MIN: u32 = 0>(pub f64);

impl<const MIN: u32> Value for Number<MIN> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let what = format!("a number of at least {MIN}");
        read_number(node, &what, cx, |n| n >= f64::from(MIN)).map(Self)
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(&format!(r#"{{"type": "number", "minimum": {MIN}}}"#))
    }
}

/// A number of cores, in thousandths: Kubernetes' `500m` is 0.5.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct CoreCount(pub(crate) f64);

impl Value for CoreCount {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let what = "a number of cores from 0.001 to 1000000, with at most three decimals";
        let is_valid = |n: f64| {
            let parts = n * 1e3;
            (1.0..=1e9).contains(&parts.round()) && (parts - parts.round()).abs() < 1e-3
        };
        read_number(node, what, cx, is_valid).map(|n| Self((n * 1e3).round() / 1e3))
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": "number", "minimum": 0.001, "maximum": 1000000}"#)
    }
}

fn read_number(
    node: &Node,
    what: &str,
    cx: &mut Reader<'_>,
    is_valid: fn(f64) -> bool,
) -> Option<f64> {
    let (text, plain) = node.scalar().unwrap_or_default();
    let number = parse_number(text).filter(|n| plain && is_valid(*n));
    if number.is_none() {
        let problem = cx.expected(what, node);
        if text.contains(',') {
            problem.help(COMMAS);
        }
    }
    number
}
