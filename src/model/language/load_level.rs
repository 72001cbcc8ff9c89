//! `run.load`: all workloads scaled by one factor, given as such or by the rate that they have together.
//!
//! A profile keeps its shape. The random draws stay the same: the gaps between requests are stretched, and the n-th
//! request has the same demands under any load.

use crate::language::defs::{Defs, parsed};
use crate::language::reader::{Reader, Spanned, Value};
use crate::syntax::quantity::{MAX_RATE, parse_factor, parse_rate};
use crate::syntax::report::Diagnostic;
use crate::syntax::tree::Node;
use crate::types::{Loaded, Source, Workload};
use serde_json::Value as Json;
use std::str::FromStr;

/// The largest factor by which a load is multiplied or divided.
const MAX_FACTOR: f64 = 1e6;
/// The most users of a workload, or requests of a batch.
const MAX_USERS: u32 = 10_000_000;

/// How much load there is.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum LoadLevel {
    /// This many times that of the workloads: `3x`.
    Times(f64),
    /// This many requests per second, of all workloads with a rate together: `300/s`.
    Rate(f64),
}

impl LoadLevel {
    /// Requests per second, where the workloads have the rate `own`.
    pub fn rate(self, own: f64) -> f64 {
        match self {
            Self::Times(factor) => factor * own,
            Self::Rate(rate) => rate,
        }
    }
}

impl FromStr for LoadLevel {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let factor = parse_factor(text).map(Self::Times);
        let level = factor.or_else(|| parse_rate(text).ok().map(Self::Rate));
        level.filter(|level| level.rate(1.0) > 0.0).ok_or_else(|| {
            "write a factor above 0, such as `3x`, or a rate, such as `300/s`".to_owned()
        })
    }
}

impl Value for LoadLevel {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let level = node.text().parse::<Self>();
        if let Err(advice) = &level {
            cx.expected("a load", node).help(advice);
        }
        level.ok()
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(
            r#"{"type": "string", "pattern": "^[0-9]+(\\.[0-9]+)?(x|/s|/min|/h)$", "examples": ["3x", "300/s"]}"#,
        )
    }
}

/// Scales the workloads that can be scaled.
pub(crate) fn apply(level: &Spanned<LoadLevel>, workloads: &mut [Workload], cx: &mut Reader<'_>) {
    let factor = match level.value {
        LoadLevel::Times(factor) => factor,
        LoadLevel::Rate(rate) => {
            let rates = workloads.iter().filter_map(|one| one.source.rate());
            rate / rates.sum::<f64>()
        }
    };
    let fixed = |workload: &Workload| why_fixed(workload, level.value);
    if let Some(all) = workloads.iter().map(fixed).collect::<Option<Vec<_>>>()
        && let Some((why, help)) = all.into_iter().next()
    {
        let message = format!("no workload can be scaled to this load: {why}");
        cx.problem(level.span, message).help(help);
        return;
    }
    let mut is_allowed = (1.0 / MAX_FACTOR..=MAX_FACTOR).contains(&factor);
    for workload in workloads.iter_mut().filter(|one| fixed(one).is_none()) {
        let source = &mut workload.source;
        match (source.rate(), level.value) {
            (Some(own), LoadLevel::Rate(rate)) if rate / own == factor => source.set_rate(rate),
            _ => source.scale(factor),
        }
        is_allowed &= match *source {
            Source::Closed { users: count, .. } | Source::Batch { size: count, .. } => {
                count <= MAX_USERS
            }
            Source::Renewal(_) => source.rate().is_some_and(|rate| rate <= MAX_RATE),
            _ => source.rate().is_none_or(|rate| rate <= MAX_RATE),
        };
    }
    if !is_allowed {
        cx.invalid_value(level.span, "this load is out of range").help(
            "the factor is 0.000001 to 1000000, and a workload has at most 1000000000/s or 10000000 users",
        );
    }
}

/// Why a workload stays as it is, and what to do; `None` if it is scaled.
fn why_fixed(workload: &Workload, level: LoadLevel) -> Option<(String, &'static str)> {
    let help = match (&workload.source, level) {
        (Source::Times(_), _) => "use `scale` of its `trace`, which shortens the recording",
        (_, LoadLevel::Times(_)) => return None,
        (Source::Closed { .. } | Source::Batch { .. }, _) => "use a factor, such as `3x`",
        (source, _) if source.rate().is_none() => "give it a rate above 0",
        _ => return None,
    };
    let (name, how) = (&workload.name, workload.source.why_no_rate());
    Some((format!("the requests of `{name}` {how}"), help))
}

/// Warnings about the workloads that `run.load` has left as they are.
pub fn unscaled_load_warnings(loaded: &Loaded) -> Vec<Diagnostic> {
    let sources = &loaded.sources;
    let run = sources.tree.as_ref().and_then(|tree| tree.get("run"));
    let Some(level) = run.and_then(|run| run.get("load")?.text().parse().ok()) else {
        return Vec::new();
    };
    let warning = |workload: &Workload| {
        let (why, help) = why_fixed(workload, level)?;
        let path = format!("workloads.{}", workload.name);
        let message = format!("this workload is not scaled to the load: {why}");
        Some(sources.warning(&path, message, Some(help.to_owned())))
    };
    loaded.model.workloads.iter().filter_map(warning).collect()
}
