//! The generator writes the whole language, so the laws also hold for a key that is added later.

use super::schema::{vocabulary_of, vocabulary_without};
use super::seeds::{MANY_SEEDS, model};
use super::tree::parse;
use rayon::prelude::*;

/// The keys that the generator leaves out, with all that they contain.
const LEFT_OUT: [&str; 3] = [
    // They rank risks, and inject nothing into a run.
    "Root.failure_rates",
    // Each is another model, whose keys the generator writes directly.
    "Root.scenarios",
    "Root.decisions",
];

/// The rarest words need about three models for each seed.
const MAX_MODELS_PER_SEED: u64 = 20;

#[test]
fn the_generator_writes_every_key_and_every_word_of_the_schema() {
    let mut missing = vocabulary_without(&LEFT_OUT);
    for number in 0..MAX_MODELS_PER_SEED {
        let seeds = MANY_SEEDS.into_par_iter();
        let written = seeds.flat_map(|seed| vocabulary_of(&parse(&model(seed, number))));
        for used in written.collect::<Vec<_>>() {
            missing.remove(&used);
        }
        if missing.is_empty() {
            return;
        }
    }
    panic!("no model has these, so add them to generator/options.yaml: {missing:#?}");
}
