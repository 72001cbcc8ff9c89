//! How a result depends on the assumptions of its model, in words: for the terminal and for reports.

use maud::Html;
use media::document::{Document, Media, Role};
use media::style::{Style, Tone};
use media::units::amount::Amount;
use media::units::{NOTHING, figure, listed, load, only_if, plural};
use media::words::metric::metric;
use study::assumptions::{AssumedValue, Dependence, FigureRange, Ranges, Subject, Threshold};
use study::capacity::{Capacity, Case};
use study::compare::{Comparison, Difference};
use study::{BOTTLENECK, CAPACITY, WIDE_RANGE};

/// So many verdicts, figures and values are shown; the JSON has all.
const MAX_VERDICTS: usize = 6;
const MAX_FIGURES: usize = 8;
const MAX_VALUES: usize = 4;
/// The largest number of other values that a sentence names.
const MAX_NAMED: usize = 3;

/// A line: its tone, its depth, its text.
type Line = (Tone, usize, String);

/// Up to `most` assumptions that matter, each with its largest effect and where to look it up; one line if none does.
pub fn ranking(ranges: &Ranges, most: usize, style: &Style) -> String {
    let mut lines = values(ranges, most, &mut Vec::new());
    if lines.is_empty() {
        lines.push((Tone::Plain, 0, summary(ranges)));
    }
    Document::write(|doc| items(&lines, doc)).page(style)
}

/// Whether the verdict on a difference depends on assumptions.
pub(crate) fn depends(record: &Comparison, of: &Difference) -> bool {
    let mut all = record.assumptions.iter().flat_map(|ranges| &ranges.depends);
    all.any(|Dependence { subject, .. }| {
        subject.is_difference
            && subject.metric == of.metric
            && subject.setting.as_ref() == Some(&of.setting)
    })
}

/// The range of the capacity with everything up, if it is so wide that a result leads with it.
pub fn wide_capacity(ranges: Option<&Ranges>) -> Option<String> {
    let mut all = ranges?.figures.iter();
    let range =
        all.find(|range| range.subject.metric == CAPACITY && range.subject.setting.is_none())?;
    let (low, high) = range.low.zip(range.high)?;
    (high > WIDE_RANGE * low).then(|| {
        format!(
            "the capacity is anywhere from {} to {}",
            load(low),
            load(high)
        )
    })
}

/// Why no hardware is advised, if the bottleneck changes over that range.
pub(crate) fn open_bottleneck(ranges: Option<&Ranges>) -> Option<String> {
    let mut all = ranges?.depends.iter();
    let Dependence {
        as_assumed,
        otherwise,
        ..
    } = all.find(|verdict| verdict.subject.metric == BOTTLENECK)?;
    Some(format!(
        "buy no hardware yet: the bottleneck is {as_assumed} as assumed, but may be {otherwise}"
    ))
}

/// What follows a capacity whose range matters: that range, unless the result leads with it.
pub(crate) fn of_capacity(record: &Capacity, case: &Case) -> Option<String> {
    let mut all = record.assumptions.iter().flat_map(|ranges| &ranges.figures);
    let own = all
        .find(|one| one.matters && one.subject.setting.as_deref().unwrap_or("") == case.without)?;
    if case.without.is_empty() && wide_capacity(record.assumptions.as_ref()).is_some() {
        return Some("as assumed".to_owned());
    }
    Some(format!(
        "as assumed; {} to {} over the assumptions",
        load(own.low?),
        load(own.high?)
    ))
}

/// Leads a result with a wide range of its capacity. Returns whether it has one.
pub(crate) fn lead(ranges: Option<&Ranges>, doc: &mut Document) -> bool {
    let Some(range) = wide_capacity(ranges) else {
        return false;
    };
    doc.verdict((Tone::Warning, range), open_bottleneck(ranges).as_slice());
    true
}

/// The section on assumptions; a single line if none matters.
pub(crate) fn write(ranges: Option<&Ranges>, doc: &mut Document) {
    let Some(ranges) = ranges else { return };
    let lines = lines(ranges);
    if lines.is_empty() {
        let tone = ranges
            .incomplete
            .as_ref()
            .map_or(Tone::Faint, |_| Tone::Warning);
        return doc.text(Role::Note, tone, 2, &format!("· {}", summary(ranges)));
    }
    let name = "Assumptions";
    doc.only(Media::SUMMARY, |doc| doc.heading(name));
    doc.only(Media::HTML, |doc| {
        doc.verdict((Tone::Plain, name.to_owned()), &[])
    });
    items(&lines, doc);
    doc.note(&summary(ranges));
}

/// At `most` so many verdicts that depend on assumptions, or else the first range that matters; and how many values are assumed.
pub(crate) fn write_brief(ranges: Option<&Ranges>, most: usize, doc: &mut Document) {
    let Some(own) = ranges.filter(|own| !lines(own).is_empty()) else {
        return write(ranges, doc);
    };
    let verdicts = Vec::from_iter(
        own.depends
            .iter()
            .filter(|one| one.subject.metric != BOTTLENECK),
    );
    for one in verdicts.iter().take(most) {
        let first = one
            .depends_on
            .first()
            .map(|on| threshold(on, &one.otherwise));
        doc.item(
            Tone::Warning,
            2,
            &format!(
                "? {} {}",
                verdict(one),
                first.unwrap_or("several values".to_owned())
            ),
        );
    }
    doc.more(
        verdicts.len(),
        most,
        "verdicts that depend on assumed values",
    );
    let all = plural(own.values.len() as u64, "assumed value");
    let widest = own
        .figures
        .iter()
        .find(|one| one.matters)
        .map(|one| format!("; over their ranges, {}", range(one)));
    doc.warning(&format!(
        "this rests on {all}{} (see --verbose)",
        widest.unwrap_or_default()
    ));
}

/// The section on assumptions for a report that has its own layout.
pub(crate) fn draw(ranges: Option<&Ranges>) -> Html {
    Document::write(|doc| write(ranges, doc)).markup()
}

fn items(lines: &[Line], doc: &mut Document) {
    for (tone, depth, text) in lines {
        doc.item(*tone, 2 + 2 * depth, text);
    }
}

/// How many values are assumed, and how they were tried.
fn summary(ranges: &Ranges) -> String {
    let all = plural(ranges.values.len() as u64, "assumed value");
    let matter = !ranges.depends.is_empty() || ranges.figures.iter().any(|one| one.matters);
    let open = ranges.values.iter().filter(|value| !value.tried).count();
    let tried = format!(
        "{all}, tried in {} of up to {}",
        plural(ranges.models.into(), "combination"),
        plural(ranges.replications.into(), "replication")
    );
    let text = match &ranges.incomplete {
        Some(why) if ranges.models == 0 => return format!("this rests on {all}: {why}"),
        Some(why) => format!("{tried}, but {why}"),
        None if matter || open > 0 => {
            format!("{tried}; all other metrics use the values as assumed")
        }
        None if ranges.values.len() == 1 => {
            return format!("{all}, whose range does not change this result");
        }
        None => return format!("{all}, whose ranges do not change this result"),
    };
    match open {
        0 => text,
        open => format!("{text}; {open} could not be tried alone"),
    }
}

fn lines(ranges: &Ranges) -> Vec<Line> {
    let mut lines = Vec::new();
    // Where to look a value up is said once.
    let mut told = Vec::new();
    let more = |all: usize, most: usize, what: &str| {
        (all > most).then(|| (Tone::Faint, 1, format!("… and {} more {what}", all - most)))
    };
    let verdicts = ranges
        .depends
        .iter()
        .filter(|verdict| verdict.subject.metric != BOTTLENECK);
    for one in verdicts.clone().take(MAX_VERDICTS) {
        lines.push((Tone::Warning, 0, format!("? {}", verdict(one))));
        for on in &one.depends_on {
            let see = see(&on.path, on.see.as_deref(), &mut told);
            lines.push((Tone::Plain, 1, threshold(on, &one.otherwise) + &see));
        }
        lines.extend(more(one.more as usize, 0, "values"));
    }
    lines.extend(more(
        verdicts.count(),
        MAX_VERDICTS,
        "verdicts that depend on assumed values",
    ));
    let figures = Vec::from_iter(ranges.figures.iter().filter(|one| one.matters));
    if !figures.is_empty() {
        lines.push((
            Tone::Plain,
            0,
            "over the ranges of the assumed values:".to_owned(),
        ));
        let shown = figures.iter().take(MAX_FIGURES);
        lines.extend(shown.map(|one| (Tone::Plain, 1, range(one))));
        lines.extend(more(figures.len(), MAX_FIGURES, "metrics"));
    }
    let values = values(ranges, MAX_VALUES, &mut told);
    if !values.is_empty() {
        lines.push((Tone::Plain, 0, "what matters most:".to_owned()));
        lines.extend(values.into_iter().map(|(tone, _, text)| (tone, 1, text)));
    }
    lines
}

fn values<'r>(ranges: &'r Ranges, most: usize, told: &mut Vec<&'r str>) -> Vec<Line> {
    let mut all: Vec<(&AssumedValue, String)> = Vec::new();
    for value in &ranges.values {
        let Some(text) = effect(value) else { continue };
        // An effect of several values is told once.
        let partner = all.iter().find(|(other, _)| is_same_effect(value, other));
        let short =
            partner.map(|(other, _)| format!("{}: together with {}", value.path, other.path));
        all.push((value, short.unwrap_or(text)));
    }
    let more = all.len().saturating_sub(most);
    let shown = all.into_iter().take(most).map(|(value, text)| {
        let see = see(&value.path, value.see.as_deref(), told);
        (Tone::Plain, 0, text + &see)
    });
    let more = (more > 0).then(|| (Tone::Faint, 0, format!("… and {more} more values")));
    shown.chain(more).collect()
}

/// The largest effect of an assumed value, if it has any.
fn effect(value: &AssumedValue) -> Option<String> {
    let effect = value.effect.as_ref()?;
    let [from, to] = [effect.from, effect.to].map(|one| amount(&effect.subject, one));
    let to = effect.to.map_or("not measured", |_| &to);
    let (path, name) = (&value.path, name(&effect.subject));
    let (at, assumed, with) = (&effect.at, &value.assumed, with(&effect.with));
    Some(format!(
        "{path}: at {at} instead of {assumed}{with}, {name} is {to} instead of {from}"
    ))
}

/// Whether two values have their largest effect together.
fn is_same_effect(a: &AssumedValue, b: &AssumedValue) -> bool {
    let needs = |one: &AssumedValue, other: &AssumedValue| {
        let mut with = one.effect.iter().flat_map(|effect| &effect.with);
        with.any(|set| {
            set.split_once('=')
                .is_some_and(|(path, _)| path == other.path)
        })
    };
    needs(a, b) && needs(b, a)
}

/// `p99 of shoppers is met as assumed, but depends on`.
fn verdict(one: &Dependence) -> String {
    let (name, is) = (name(&one.subject), &one.as_assumed);
    let what = only_if(one.is_objective(), "the SLO for ");
    let is_capacity = one.subject.metric == CAPACITY;
    let load = only_if(is_capacity, " for the model's own load");
    format!("{what}{name} is {is}{load} as assumed, but depends on")
}

/// `services.web.workers: missed below 12`.
fn threshold(on: &Threshold, otherwise: &str) -> String {
    let place = side(&on.below, &on.above).unwrap_or_else(|| format!("with {}", on.turns_at));
    format!("{}: {otherwise} {place}{}", on.path, with(&on.with))
}

/// The values of an assumption that have another answer: `below 12`. `None` if they have no order.
pub(crate) fn side(below: &Option<String>, above: &Option<String>) -> Option<String> {
    let below = below.as_ref().map(|value| format!("below {value}"));
    below.or(above.as_ref().map(|value| format!("above {value}")))
}

fn with(others: &[String]) -> String {
    let named = listed(others, MAX_NAMED, " and ");
    named.map_or_else(String::new, |named| format!(" if {named}"))
}

fn see<'r>(path: &'r str, see: Option<&str>, told: &mut Vec<&'r str>) -> String {
    let see = see.filter(|_| !told.contains(&path));
    told.push(path);
    see.map_or_else(String::new, |see| format!(" (see {see})"))
}

/// `p99 of shoppers: 210 ms to 2.1 s (230 ms as assumed)`.
fn range(one: &FigureRange) -> String {
    let [low, high, value] = [one.low, one.high, one.value].map(|end| amount(&one.subject, end));
    let sign = match (one.low, one.high) {
        _ if !one.subject.is_difference => "",
        (Some(low), Some(high)) if low > 0.0 || high < 0.0 => "; always in the same direction",
        _ => "; the direction depends on them",
    };
    format!(
        "{}: {low} to {high} ({value} as assumed){sign}",
        name(&one.subject)
    )
}

fn name(subject: &Subject) -> String {
    let name = metric(&subject.metric, true);
    match &subject.setting {
        None => name,
        Some(loss) if subject.metric == CAPACITY => format!("capacity without {loss}"),
        Some(setting) if subject.is_difference => format!("the change in {name} with {setting}"),
        Some(setting) => format!("{name} in {setting}"),
    }
}

fn amount(subject: &Subject, value: Option<f64>) -> String {
    match value {
        None => NOTHING.to_owned(),
        Some(value) if subject.is_difference => Amount::of(subject.unit, value, None).signed(),
        Some(value) if subject.metric == CAPACITY => load(value),
        Some(value) => figure(value, subject.unit, None),
    }
}
