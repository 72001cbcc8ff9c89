//! What went wrong: each incident with its trigger and its root cause, and then the details of each incident.

use super::details::{ended, name, onset, origins, remarks, title, worst};
use super::diagnosis::{besides, in_order, other_problems, tail_table};
use super::incident::{heading, reruns, tail, told};
use super::rows::{Rows, table};
use maud::{Html, html};
use media::chart::plot::value_format::ValueFormat;
use media::document::{Cell, Table};
use media::html::prose;
use media::style::Tone;
use media::units::{clock, count};
use media::words::capital;
use study::explain::{Burst, Explanation};
use study::record::RunRecord;
use study::{Diagnosis, explain_and_diagnose};

/// If there are more chains than this, the others are folded.
const MAX_CHAINS: usize = 5;

/// The explanation of a run, and where to get its cures.
pub(crate) fn draw(record: &RunRecord) -> Option<Html> {
    let hint = "`stormglass explain` tests fixes, and shows those that help.";
    let (explanation, diagnosis) = explain_and_diagnose(record);
    Some(html! { (of(&explanation, &diagnosis)?) p.about { (prose(hint)) } })
}

/// `None` if every request got a full answer, and nothing else is wrong.
pub(crate) fn of(it: &Explanation, diagnosis: &Diagnosis) -> Option<Html> {
    if diagnosis.incidents.is_empty()
        && it.background.failed == 0
        && it.degraded.is_none()
        && it.findings.is_empty()
    {
        return None;
    }
    let remarks =
        html! { @for (tone, text) in remarks(it) { p.about[tone == Tone::Faint] { (text) } } };
    let stories = in_order(diagnosis, usize::MAX);
    let rows = Rows::of(&stories, it.replications);
    let paragraph = |text: String| html! { @if !text.is_empty() { p { (prose(&text)) } } };
    Some(html! {
        @for (number, story) in stories.iter().enumerate() {
            h3 { (heading(story)) }
            (paragraph(told(diagnosis, story)))
            @if !story.rows.is_empty() { (table(&rows.headings, &rows.of_story(story)).id(&format!("incident-{number}")).markup()) }
            (paragraph(reruns(diagnosis, story, it.replications)))
            @if let Some(tail) = tail(diagnosis, story) { (tail_table(tail).id(&format!("tail-{number}")).markup()) }
        }
        (paragraph(besides(diagnosis, it.replications, true)))
        @for words in other_problems(it, diagnosis) { p { (prose(&capital(words))) "." } }
        @if !it.bursts.is_empty() {
            details {
                summary { "The chains of causes of each incident" }
                @for (at, burst) in it.bursts.iter().enumerate() { (self::burst(burst, at, &origins(it, at))) }
                (remarks)
            }
        } @else if diagnosis.incidents.is_empty() { (remarks) }
    })
}

fn burst(burst: &Burst, at: usize, origins: &[(&str, String)]) -> Html {
    html! {
        h3 { (title(burst)) }
        dl.why {
            @for (at, (key, text)) in origins.iter().enumerate() {
                dt { (key) } dd { @if at == 0 { b { (text) } } @else { (text) } }
            }
            @if let Some(after) = burst.root_to_user_s {
                dt { "onset" } dd { (onset(after)) }
            }
            @if !burst.path.is_empty() {
                dt { "path" }
                dd { ol.way {
                    @if let Some(root) = burst.roots.first() { li { b { (name(root)) } } }
                    @for step in &burst.path {
                        li { (step.words) " " span.soft { "· " (count(step.failed)) " failed requests" }
                            @if let Some(note) = &step.note { div.soft { (note) } } }
                    }
                } }
            }
            dt { "peak" } dd { (worst(&burst.peak)) }
            dt { "end" } dd { (ended(burst)) }

        }
        (impact(burst, at))
        (chains(burst, at))
    }
}

/// The affected services and workloads, in order of time.
fn impact(burst: &Burst, at: usize) -> Html {
    let kind = |is_workload| if is_workload { "workload" } else { "service" };
    Table::of(&burst.impact)
        .id(&format!("blast-{at}"))
        .column("affected", |hit| &*hit.name)
        .column("kind", |hit| kind(hit.workload))
        .column("since", |hit| Cell::number(clock, hit.from_s))
        .about("first window in which over 5 % failed")
        .column("worst window", |hit| {
            Cell::of(ValueFormat::Share, hit.worst)
        })
        .about("share of its requests that failed")
        .markup()
}

fn chains(burst: &Burst, at: usize) -> Html {
    let table = Table::of(&burst.chains)
        .id(&format!("chains-{at}"))
        .column("failed", |chain| Cell::count(chain.failed))
        .about("requests")
        .column("workload", |chain| &*chain.workload)
        .column("chain of causes, from the user down", |chain| &*chain.words)
        .markup();
    match burst.chains.len() {
        ..=MAX_CHAINS => table,
        all => html! { details { summary { "all " (all) " chains of causes" } (table) } },
    }
}
