//! Results as JSON, and their JSON Schema.
//!
//! Functions like these, which are large and run once, are generic or `#[inline]`. They are then compiled in the
//! calling crate, which is faster because that crate is hardly optimised.

use crate::figures::kinds;
use record::{Estimate, RunRecord};
use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde::Serialize;
use std::io;

/// A result as indented JSON, without a newline at the end. The same result gives the same bytes; `wall_s` is the
/// only figure that differs between equal runs.
pub fn to_json(result: &impl Serialize) -> String {
    serde_json::to_string_pretty(result).expect("the maps of results have names as keys")
}

/// Writes the same, in pieces of whole characters.
///
/// # Errors
/// Those of the writer.
pub fn write_json(record: &RunRecord, to: &mut dyn io::Write) -> io::Result<()> {
    Ok(serde_json::to_writer_pretty(to, record)?)
}

/// The JSON Schema (2020-12) of the record of a run.
#[inline]
pub fn results_schema() -> String {
    let settings = SchemaSettings::draft2020_12().for_serialize();
    let mut generator = settings.into_generator();
    let estimate = generator.subschema_for::<Estimate>().to_value();
    let mut schema = generator.into_root_schema_for::<RunRecord>().to_value();
    for kind in kinds() {
        let mut place = &mut schema["properties"][kind.key];
        // A map by name, a list, or a single one.
        for inside in ["additionalProperties", "items"] {
            if place.get(inside).is_some() {
                place = &mut place[inside];
            }
        }
        *place = kind.schema(&estimate);
    }
    format!("{schema:#}")
}

/// The JSON Schema (2020-12) of any other result.
pub fn schema_of<T: JsonSchema>() -> String {
    let settings = SchemaSettings::draft2020_12().for_serialize();
    let schema = settings.into_generator().into_root_schema_for::<T>();
    to_json(&schema)
}
