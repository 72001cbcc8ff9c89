//! What the decision rests on: the warnings, the SLOs, the forecast of each workload, and the limits of the plan.

use super::{Cell, Column, Content, Row, Slide};
use crate::review::plan::Plan;
use crate::review::{conditions, summary, words};
use itertools::chain;
use media::style::Tone;
use media::units::{objective_name, only_if, required};
use media::words::{by_key, capital};
use study::review::Review;

const METHOD: &str = "A load meets the SLOs if all of these are met. A forecast gives the daily peak of each month. The \
    decision slide counts the warnings, but not those on resilience, which have no bearing on the plan.";

/// The subjects and their SLOs. Workloads and queues with the same SLOs stand together.
pub(super) fn slos(record: &Review) -> impl Iterator<Item = (String, String)> {
    let each = record.objectives.iter().map(|slo| {
        let text = format!("{} {}", objective_name(&slo.objective), required(slo));
        (words::subject(slo), text)
    });
    let by_subject = by_key(each).into_iter();
    let groups = by_key(by_subject.map(|(subject, slos)| (slos.join(", "), subject)));
    let default = only_if(!record.has_objectives, "Default ");
    groups
        .into_iter()
        .map(move |(slos, subjects)| (format!("{default}SLOs of {}", subjects.join(", ")), slos))
}

fn of_resilience(record: &Review) -> &[String] {
    record
        .timeline
        .as_ref()
        .map_or(&[], |it| &it.warnings_of_risks)
}

/// Those that could change the plan.
pub(super) fn warnings(record: &Review) -> Vec<String> {
    let own = record
        .warnings
        .iter()
        .filter(|text| !of_resilience(record).contains(text));
    chain(own.map(|text| capital(text) + "."), summary::doubts(record)).collect()
}

fn rows(topic: &str, tone: Tone, texts: impl IntoIterator<Item = String>) -> Vec<Row> {
    let each = texts.into_iter();
    each.map(|text| Row::of([Cell::new(topic, tone), Cell::plain(text)]))
        .collect()
}

pub(super) fn slide(record: &Review) -> Slide {
    let forecasts = Plan::of(record).as_ref().map(conditions::forecasts);
    let forecasts = forecasts
        .into_iter()
        .flatten()
        .map(|(name, text)| (format!("Demand of {name}"), capital(&text)));
    let inputs = chain(slos(record), forecasts)
        .flat_map(|(topic, text)| rows(&topic, Tone::Heading, [text]));
    let of_resilience = of_resilience(record).iter().map(|text| capital(text) + ".");
    let limits = Some(summary::limits(record).join("\n")).filter(|text| !text.is_empty());
    let all = chain!(
        rows("Warning", Tone::Warning, warnings(record)),
        inputs,
        rows("Capacity", Tone::Heading, summary::capacity_range(record)),
        rows("Result", Tone::Heading, summary::outcome(record)),
        rows("Limits", Tone::Heading, limits),
        rows(
            "Gaps",
            Tone::Heading,
            summary::lacks(record).map(|text| capital(&text) + ".")
        ),
        rows("Warning on resilience", Tone::Heading, of_resilience)
    );
    let table = Content::table(["topic", "detail"].map(Column::text), all);
    let about = "if an SLO or a forecast is wrong, the plan may be too";
    Slide::new("basis", "What this rests on".to_owned(), about, table).with_method(METHOD)
}
