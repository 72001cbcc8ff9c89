//! The pairs of settings that differ in a real application, and in the `compare` of its model.

use crate::support::table;
use itertools::{Itertools, iproduct};
use serde_json::Value;
use std::collections::BTreeMap;
use tempfile::TempDir;

/// In points of failures: the least difference that counts in the measurement, and in the model.
const MIN_REAL_GAP: f64 = 2.0;
const MIN_MODEL_GAP: f64 = 0.5;
/// A gap of so many points in the model must be real.
const MAX_UNREAL_GAP: f64 = 5.0;

/// A scenario, the setting that fails less in it, and the other.
type Pair = [String; 3];

#[derive(Debug, Default)]
pub(super) struct Pairs {
    /// Of those that really differ: the pairs that the model orders rightly, and the others.
    pub(super) right: Vec<Pair>,
    pub(super) wrong: Vec<Pair>,
    /// Those that differ widely, but only in the model.
    pub(super) unreal: Vec<Pair>,
    /// The settings of the model's first rank.
    pub(super) first: Vec<String>,
}

impl Pairs {
    /// `dir` has the result of `compare` in `out`, and `measured` is a `measured.json`.
    pub(super) fn of(dir: &TempDir, measured: &[u8]) -> Self {
        let mut rows = table(dir, "out/scenarios.csv");
        rows.retain(|row| row["metric"].ends_with(".availability"));
        let fails = BTreeMap::from_iter(rows.iter().map(|row| {
            let scenario = row["scenario"].replace("no fault", "calm");
            let available: f64 = row["mean"].parse().unwrap();
            (
                (scenario, row["setting"].clone()),
                100.0 * (1.0 - available),
            )
        }));
        let measured: Value = serde_json::from_slice(measured).unwrap();
        let runs = measured["runs"].as_array().unwrap();
        let first = rows.iter().filter(|row| row["rank"] == "1");
        let mut pairs = Self {
            first: first.map(|row| row["setting"].clone()).unique().collect(),
            ..Self::default()
        };
        for (((scenario, own), less), ((place, other), more)) in iproduct!(&fails, &fails) {
            if scenario != place {
                continue;
            }
            let list = match (is_better(runs, scenario, [own, other]), more - less) {
                (true, MIN_MODEL_GAP..) => &mut pairs.right,
                (true, _) => &mut pairs.wrong,
                (false, MAX_UNREAL_GAP..) => &mut pairs.unreal,
                (false, _) => continue,
            };
            list.push([scenario, own, other].map(String::clone));
        }
        pairs
    }
}

/// Whether a setting failed less than another in each repeat, and on average by two points and two binomial standard errors.
fn is_better(runs: &[Value], scenario: &str, pair: [&str; 2]) -> bool {
    let [own, other] = pair.map(|setting| {
        let own = runs
            .iter()
            .filter(|it| it["scenario"] == scenario && it["setting"] == setting);
        let repeats = own.sorted_by_key(|it| it["repeat"].as_u64());
        Vec::from_iter(repeats.map(|it| ["fails", "requests"].map(|key| it[key].as_f64().unwrap())))
    });
    let mean = |all: &[[f64; 2]]| all.iter().map(|it| it[0]).sum::<f64>() / all.len() as f64;
    let variance = |all: &[[f64; 2]]| {
        mean(all) * (100.0 - mean(all)) / all.iter().map(|it| it[1]).sum::<f64>()
    };
    let error = (variance(&own) + variance(&other)).sqrt();
    own.iter().zip(&other).all(|(own, other)| own[0] < other[0])
        && mean(&other) - mean(&own) >= MIN_REAL_GAP.max(2.0 * error)
}
