//! `stormglass schema`: the JSON Schemas of what stormglass reads and writes.

use crate::exit::Exit;
use crate::{check, terminal};
use clap::builder::{PossibleValue, PossibleValuesParser};
use study::sweep::{manifest_schema, plan_schema};
use study::trace::record::Traces;
use study::{results_schema, schema_of};

/// A name with its help, and the function that gives the schema.
type Schema = (PossibleValue, fn() -> String);

fn all() -> Vec<Schema> {
    let named = |name, help: &str, schema: fn() -> String| {
        (PossibleValue::new(name).help(help.to_owned()), schema)
    };
    let output = |name, command: &str, schema: fn() -> String| {
        named(
            name,
            &format!("Output of `{command} --format json`"),
            schema,
        )
    };
    let message = "A JSON message to the library, with all requests";
    vec![
        named("model", "Model files", model::schema),
        named("experiment", "Experiment files", model::experiment_schema),
        output("results", "run", results_schema),
        output("comparison", "compare", schema_of::<api::RankedComparison>),
        output(
            "change",
            "compare --under-faults",
            schema_of::<study::change::Change>,
        ),
        output("capacity", "capacity", schema_of::<api::CapacityResult>),
        output("size", "size", schema_of::<study::size::Size>),
        output("tune", "tune", schema_of::<study::tune::Tune>),
        output("weakest", "weakest", schema_of::<study::weakest::Weakest>),
        output("review", "review", schema_of::<study::review::Review>),
        output(
            "stability",
            "stability",
            schema_of::<study::stability::Stability>,
        ),
        output("trace", "trace", schema_of::<Traces>),
        output("fit", "fit", schema_of::<study::fit::Fit>),
        output("explanation", "explain", schema_of::<api::ExplainResult>),
        output("plan", "sweep --dry-run", plan_schema),
        named(
            "manifest",
            "The `manifest.json` of a sweep",
            manifest_schema,
        ),
        output("check", "check", schema_of::<check::Checked>),
        output("validation", "validate", schema_of::<api::Agreement>),
        named("message", message, api::message_schema),
        named("reply", "The library's reply to it", api::reply_schema),
    ]
}

/// Accepts the name of a schema.
pub(crate) fn names() -> PossibleValuesParser {
    PossibleValuesParser::new(all().into_iter().map(|(name, _)| name))
}

/// Prints the schema with one of these [`names`].
pub(crate) fn print(name: &str) -> Result<Exit, Exit> {
    let found = all().into_iter().find(|(it, _)| it.get_name() == name);
    let (_, schema) = found.expect("the name was accepted");
    terminal::print_json(schema().trim_end());
    Ok(Exit::Done)
}
