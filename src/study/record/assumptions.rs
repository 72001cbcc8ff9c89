//! What was found about the assumptions of a model, as it is kept in results. Values of the model are YAML.

use super::unit::Unit;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The [`Subject`] of a capacity.
pub const CAPACITY: &str = "capacity";
/// The [`Subject`] of a bottleneck that is another one with other values.
pub const BOTTLENECK: &str = "bottleneck";
/// If the ends of a capacity's range differ by a larger factor, no usual headroom covers it, and results lead with it.
pub const WIDE_RANGE: f64 = 1.5;

/// What a result owes to the values that its model assumes. All its other figures are those of the assumed values.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Ranges {
    /// Why not everything was tried, so that ranges may be wider and more verdicts may depend; absent if it was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub incomplete: Option<String>,
    /// The number of combinations of values that were run.
    pub models: u32,
    /// The most replications of each.
    pub replications: u32,
    /// The verdicts that other values turn. All others hold for all values that were tried.
    pub depends: Vec<Dependence>,
    /// The ranges of the main metrics.
    pub figures: Vec<FigureRange>,
    /// The assumptions, the most influential first.
    pub values: Vec<AssumedValue>,
}

impl Ranges {
    /// The dependence of an SLO, by the name of its metric, in a run or in one setting of a comparison.
    pub fn of_objective(&self, setting: Option<&str>, metric: &str) -> Option<&Dependence> {
        self.depends.iter().find(|one| {
            let subject = &one.subject;
            one.is_objective() && subject.metric == metric && subject.setting.as_deref() == setting
        })
    }
}

/// The name of a figure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Subject {
    /// A metric, such as `shoppers.latency.p99`, or `capacity`.
    pub metric: String,
    /// The setting of a comparison, or the loss of a capacity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub setting: Option<String>,
    /// Whether it is the difference between that setting and the first one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_difference: bool,
    /// Its unit.
    pub unit: Unit,
}

/// The values that a figure has over the assumptions.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct FigureRange {
    /// The metric.
    #[serde(flatten)]
    pub subject: Subject,
    /// With the assumed values; null if nothing was measured.
    pub value: Option<f64>,
    /// The lowest that was found.
    pub low: Option<f64>,
    /// The highest that was found.
    pub high: Option<f64>,
    /// Whether the range is wide enough to matter.
    pub matters: bool,
}

/// A verdict that depends on assumptions.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Dependence {
    /// The metric that is judged.
    #[serde(flatten)]
    pub subject: Subject,
    /// With the assumed values: `met` or `missed`; the verdict on a difference; `enough` or `not enough` capacity for the
    /// model's own load.
    pub as_assumed: String,
    /// What it becomes, such as `missed` or `no longer better`.
    pub otherwise: String,
    /// The values that decide, the most influential first.
    pub depends_on: Vec<Threshold>,
    /// The number of further values that decide.
    pub more: u32,
}

impl Dependence {
    /// Whether it is about an SLO of the model.
    pub fn is_objective(&self) -> bool {
        matches!(&*self.as_assumed, "met" | "missed")
    }
}

/// Where a value turns a verdict.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Threshold {
    /// The assumption.
    pub path: String,
    /// The closest value that turned the verdict.
    pub turns_at: String,
    /// The verdict turns below this value; absent for alternatives, and if the search did not get that far.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub below: Option<String>,
    /// The verdict turns above this value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub above: Option<String>,
    /// Other values that it takes for that, as PATH=VALUE.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub with: Vec<String>,
    /// Where an owner looks the value up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub see: Option<String>,
}

/// An assumption, and how much it matters.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct AssumedValue {
    /// Where it stands in the model.
    pub path: String,
    /// The value with which the model ran.
    pub assumed: String,
    /// Its range.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub between: Option<[String; 2]>,
    /// Its alternatives.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub or: Vec<String>,
    /// Where an owner looks it up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub see: Option<String>,
    /// Whether its influence is known: it was tried alone, or with others that made no difference.
    pub tried: bool,
    /// For ranking: 0 if it changes nothing that matters; 1 for 10 points of a share, or a factor of 2.7.
    pub influence: f64,
    /// Its largest effect; absent if it has none that matters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub effect: Option<Effect>,
}

/// What another value does to a figure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Effect {
    /// The value.
    pub at: String,
    /// Other values that it takes for that, as PATH=VALUE.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub with: Vec<String>,
    /// The metric.
    #[serde(flatten)]
    pub subject: Subject,
    /// With the assumed values; null if nothing was measured.
    pub from: Option<f64>,
    /// With this value.
    pub to: Option<f64>,
}

impl Dependence {
    /// The doubt that it casts on a verdict.
    pub fn doubt(&self) -> super::Doubt {
        let paths: Vec<&str> = self.depends_on.iter().map(|on| on.path.as_str()).collect();
        super::Doubt::depends_on(&paths)
    }
}
