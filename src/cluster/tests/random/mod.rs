//! Random small models with all features of the language, run with every checker.

mod check;
mod effects;
mod ends;
mod figures;
mod found;
mod generator;
mod hiding;
mod history;
mod idle;
mod inert;
mod keys;
mod laws;
mod ledger;
mod outside;
mod partitions;
mod rewritings;
mod schema;
mod seeds;
mod simple;
mod spans;
mod templates;
mod tree;

use check::{check, read};
use proptest::prelude::*;
use proptest::test_runner::TestCaseError;
use stormglass_cluster::Limits;

/// Enough for most of the models, which last for two seconds at most.
const LIMITS: Limits = Limits {
    in_flight: 2_000,
    steps_at_one_instant: 20_000,
    events: 50_000,
};

fn holds(bytes: &[u8], limits: &Limits) -> Result<(), TestCaseError> {
    holds_for(&generator::model(bytes), limits)
}

fn holds_for(text: &str, limits: &Limits) -> Result<(), TestCaseError> {
    let loaded = read(text).map_err(TestCaseError::fail)?;
    // A panic is reported with its model, too.
    let checked = std::panic::catch_unwind(|| check(&loaded.model, limits));
    let wrong = match checked {
        Ok(Ok(_)) => return Ok(()),
        Ok(Err(wrong)) => wrong,
        Err(_) => "it panicked".into(),
    };
    Err(TestCaseError::fail(format!("{wrong}\n{text}")))
}

proptest! {
    #![proptest_config(seeds::proptest_config(40))]

    #[test]
    fn calls_end_once_and_all_counts_agree(bytes in prop::collection::vec(any::<u8>(), 0..500)) {
        holds(&bytes, &LIMITS)?;
    }

    #[test]
    fn limits_stop_a_run_wherever_it_is(
        bytes in prop::collection::vec(any::<u8>(), 0..300),
        in_flight in 1usize..60,
        steps_at_one_instant in 1u64..200,
        events in 1u64..2_000,
    ) {
        holds(&bytes, &Limits { in_flight, steps_at_one_instant, events })?;
    }
}

/// The inputs above are too short to reach most options of the generator.
#[test]
fn calls_end_once_and_all_counts_agree_with_every_key() {
    seeds::for_each_model(|text, _| Some(holds_for(text, &LIMITS).map_err(|it| it.to_string())));
}

#[test]
fn no_bytes_make_the_smallest_model() {
    let model = read(&generator::model(&[])).expect("it is valid").model;
    assert_eq!((model.services.len(), model.workloads.len()), (1, 1));
    assert!(model.policies.is_empty() && model.faults.is_empty());
    holds(&[], &LIMITS).expect("the smallest model runs");
}
