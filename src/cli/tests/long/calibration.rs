//! How often a verdict is wrong and an interval misses, on hard models whose true values are known.
//!
//! The comments at the top of each model name a metric, the range in which its true value lies, and its right verdict.

use crate::support::{folder, stormglass};
use serde_json::Value;
use std::iter::Sum;
use std::ops::RangeInclusive;
use std::{env, fs};

const MODELS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/long/calibration");

/// What the runs with several seeds have said.
#[derive(Debug, Default)]
struct Score {
    seeds: u32,
    false_verdicts: u32,
    unclear_verdicts: u32,
    intervals: u32,
    true_intervals: u32,
}

impl Score {
    fn of_run(model: &str, seed: u32) -> Self {
        let stated = |key: &str| model.lines().find_map(|line| line.strip_prefix(key));
        let metric = stated("# metric: ").unwrap();
        let (least, most) = stated("# between: ").unwrap().split_once(' ').unwrap();
        let [least, most] = [least, most].map(|end| end.parse::<f64>().unwrap());

        let args = format!("run m.yaml --format json --seed {seed}");
        let (json, _) = stormglass(folder(&[("m.yaml", model)]).path(), &*args, 0);
        let run: Value = serde_json::from_str(&json).unwrap();
        let within = &run["within_run"]["metrics"][metric];
        let estimate = match within["reliable"].as_bool() {
            Some(true) => within,
            _ => &run["metrics"][metric],
        };
        let interval = estimate["low"].as_f64().zip(estimate["high"].as_f64());
        let verdict = run["slo"][0]["verdict"].as_str();
        let is_unclear = verdict == Some("unclear");
        let is_false = stated("# verdict: ").is_some_and(|right| verdict != Some(right));
        Self {
            seeds: 1,
            false_verdicts: (is_false && !is_unclear).into(),
            unclear_verdicts: is_unclear.into(),
            intervals: interval.is_some().into(),
            true_intervals: (interval.is_some_and(|(low, high)| low <= most && least <= high))
                .into(),
        }
    }

    /// At most 5 % of the verdicts are false, and at least 90 % of the intervals hold the true value.
    fn is_good(&self) -> bool {
        20 * self.false_verdicts <= self.seeds && 10 * self.true_intervals >= 9 * self.intervals
    }
}

impl Sum for Score {
    fn sum<I: Iterator<Item = Self>>(scores: I) -> Self {
        scores.fold(Self::default(), |sum, one| Self {
            seeds: sum.seeds + one.seeds,
            false_verdicts: sum.false_verdicts + one.false_verdicts,
            unclear_verdicts: sum.unclear_verdicts + one.unclear_verdicts,
            intervals: sum.intervals + one.intervals,
            true_intervals: sum.true_intervals + one.true_intervals,
        })
    }
}

/// Prints the score of each model, and returns them.
fn scores(seeds: RangeInclusive<u32>) -> Vec<Score> {
    let mut files = Vec::from_iter(fs::read_dir(MODELS).unwrap().map(|it| it.unwrap().path()));
    files.sort();
    assert!(files.len() >= 20, "{files:?}");
    Vec::from_iter(files.iter().map(|file| {
        let model = fs::read_to_string(file).unwrap();
        let score = seeds.clone().map(|seed| Score::of_run(&model, seed)).sum();
        println!("{:28} {score:?}", file.file_stem().unwrap().display());
        score
    }))
}

/// `CALIBRATION_SEEDS=40` gives the figures of docs/accuracy.md.
#[test]
fn verdicts_and_intervals_are_true() {
    let seeds = env::var("CALIBRATION_SEEDS").map_or(2, |count| count.parse().unwrap());
    let scores = scores(1..=seeds);
    // With fewer seeds, the 5 % of a single model are no whole number of verdicts.
    assert!(
        seeds < 20 || scores.iter().all(Score::is_good),
        "{scores:?}"
    );
    let all: Score = scores.into_iter().sum();
    assert!(all.is_good(), "{all:?}");
    // Saying nothing would be true, too.
    assert!(2 * all.intervals > all.seeds, "{all:?}");
}
