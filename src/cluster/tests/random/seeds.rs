//! The seeded models on which the laws are checked.
//!
//! By default there are a few. `STORMGLASS_RANDOM_SEEDS=0..10000` runs more, `STORMGLASS_RANDOM_SEEDS=3,17` only those
//! two, and `STORMGLASS_RANDOM_SHRINK=1` shrinks each model that fails.

use super::check::read;
use super::generator;
use super::tree::{parse, shrunk, text_of};
use fastrand::Rng;
use proptest::test_runner::Config;
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex, OnceLock};

/// The seeds of a run without `STORMGLASS_RANDOM_SEEDS`.
const FEW_SEEDS: Range<u64> = 0..14;

/// So many seeds combine any two features, and use the whole language.
pub(crate) const MANY_SEEDS: Range<u64> = 0..150;

/// Seeds whose models have shown a fault. They join every range of seeds.
const ONCE_FAILED: [u64; 6] = [162, 846, 1157, 1245, 1382, 1402];

/// A law that applies to none of so many models checks nothing.
const MAX_TRIES: u64 = 200;

/// More than the generator reads for any model.
const BYTES: usize = 4_000;

/// Whether a law holds for a model, or what is wrong. `None` if it does not apply.
pub(crate) type Check = Option<Result<(), String>>;

/// Checks a law on one model for each seed. Where the law does not apply, it gets another model.
pub(crate) fn for_each_model(law: impl Fn(&str, &mut Rng) -> Check + Sync) {
    let seeds = seeds().into_par_iter();
    assert_none_fails(seeds.filter_map(|seed| failure(seed, &law)).collect());
}

/// The same for a law that draws its cases from a table. A few seeds do not draw every row, so each row is also checked
/// alone on one model.
pub(crate) fn for_each_model_and_row<Row: Sync>(
    table: &[Row],
    law: impl Fn(&str, &mut Rng, &[Row]) -> Check + Sync,
) {
    for_each_model(|text, rng| law(text, rng, table));
    let failures = table.par_chunks(1).enumerate().filter_map(|(at, row)| {
        // The models of these seeds have been generated already.
        let seed = at as u64 % FEW_SEEDS.end;
        let wrong = failure(seed, &|text, rng| law(text, rng, row))?;
        Some(format!("row {at} alone, {wrong}"))
    });
    assert_none_fails(failures.collect());
}

/// One of the models of a seed. All tests share them, because it takes as long to generate one as to run it.
pub(crate) fn model(seed: u64, number: u64) -> String {
    static MODELS: Mutex<BTreeMap<u64, Arc<OnceLock<String>>>> = Mutex::new(BTreeMap::new());
    let key = seed + (number << 32);
    let own = Arc::clone(MODELS.lock().unwrap().entry(key).or_default());
    let text = own.get_or_init(|| {
        let mut bytes = [0; BYTES];
        Rng::with_seed(key).fill(&mut bytes);
        generator::bounded_model(&bytes)
    });
    text.clone()
}

/// For laws whose models come from proptest: a case for each seed, and at least so many. `PROPTEST_CASES` overrides it.
pub(crate) fn proptest_config(min_cases: u32) -> Config {
    Config {
        cases: min_cases.max(seed_count()),
        failure_persistence: None,
        max_shrink_iters: 10_000,
        ..Config::default()
    }
}

pub(crate) fn seed_count() -> u32 {
    seeds().len() as u32
}

fn seeds() -> Vec<u64> {
    const USAGE: &str =
        "STORMGLASS_RANDOM_SEEDS is a range such as 0..10000, or a list such as 3,17";
    let number = |text: &str| text.parse::<u64>().expect(USAGE);
    let range = match std::env::var("STORMGLASS_RANDOM_SEEDS") {
        Ok(text) => match text.split_once("..") {
            Some((first, end)) => number(first)..number(end),
            None => return text.split(',').map(number).collect(),
        },
        Err(_) => FEW_SEEDS,
    };
    let beyond = ONCE_FAILED.into_iter().filter(|seed| !range.contains(seed));
    range.clone().chain(beyond).collect()
}

/// What is wrong with the first model of a seed to which a law applies.
fn failure(seed: u64, law: &dyn Fn(&str, &mut Rng) -> Check) -> Option<String> {
    let check = |text: &str, number: u64| {
        let rng = &mut Rng::with_seed(!(seed + (number << 32)));
        let result = catch_unwind(AssertUnwindSafe(|| law(text, rng)));
        result.unwrap_or_else(|_| Some(Err(format!("it panics\n{text}"))))
    };
    let (number, result) = (0..MAX_TRIES)
        .find_map(|number| Some((number, check(&model(seed, number), number)?)))
        .expect("the law applies to some model");
    let mut wrong = result.err()?;
    if std::env::var_os("STORMGLASS_RANDOM_SHRINK").is_some() {
        let panics = wrong.starts_with("it panics");
        let small = shrunk(parse(&model(seed, number)), |model| {
            let text = text_of(model);
            let wrong = check(&text, number).and_then(Result::err);
            wrong.is_some_and(|it| it.starts_with("it panics") == panics && read(&text).is_ok())
        });
        wrong = check(&text_of(&small), number)?.err()?;
    }
    Some(format!("seed {seed}: {wrong}--- end"))
}

fn assert_none_fails(failures: Vec<String>) {
    assert!(
        failures.is_empty(),
        "{} seeds fail:\n{}",
        failures.len(),
        failures.join("\n")
    );
}
