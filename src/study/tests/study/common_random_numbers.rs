//! Two settings of a policy get the same arrivals and demands, so that their difference is known much more
//! precisely than with independent runs. Measured with the model that the README shows.

use std::path::Path;
use stormglass_study::compare::{ComparePlan, Correction, Setting};
use stormglass_study::{PlannedRow, Progress, RowRole, ScenarioTable};

fn setting(name: &str, sets: &[&str]) -> Setting {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let file = root.join("models/checkout.yaml");
    let sets: Vec<model::Set> = sets.iter().map(|set| set.parse().unwrap()).collect();
    Setting {
        name: name.to_owned(),
        file: "checkout.yaml".to_owned(),
        sets: sets.iter().map(ToString::to_string).collect(),
        model: model::load(&file, &sets).ok().unwrap().model,
    }
}

/// The whole model, including the slow payment and the lost node, with another timeout for reservations.
/// Independent runs would have a ratio of 1; with 10 pairs, a ratio of 5 cannot be chance.
#[test]
fn pairs_cut_the_variance_of_the_difference_at_least_five_times() {
    let settings = [
        setting("checkout", &[]),
        setting("hasty", &["policies.reserve.timeout=25ms"]),
    ];
    let names = ["availability", "latency.mean", "latency.p50", "latency.p99"];
    let plan = ComparePlan {
        seed: None,
        replications: 10,
        precision: None,
        most: 10,
        metrics: names.map(|name| format!("shoppers.{name}")).to_vec(),
        correction: Correction::Holm,
    };
    let row = PlannedRow {
        name: String::new(),
        explain: String::new(),
        settings: settings.into(),
        role: RowRole::Usual,
    };
    let (table, _) = ScenarioTable::of(&[row], &plan, false, &Progress::new(), &|_, _| {}).unwrap();
    let record = &table.scenarios[0].comparison;
    let ratios = record.differences.iter().filter_map(|d| d.variance_ratio);
    let ratios: Vec<f64> = ratios.collect();
    // A figure that is the same in every pair, as the median can be, has no variance to compare.
    assert!(ratios.len() >= 3, "{ratios:?}");
    assert!(ratios.iter().all(|ratio| *ratio >= 5.0), "{ratios:?}");
}
