//! Tipping points in words, and as a table.

use media::data::DataTable;
use media::document::{Document, Role};
use media::style::Tone;
use media::units::{count, listed, only_if, percent, plural, seconds, significant};
use media::words::slo;
use media::{Error, File};
use study::advice::Fix;
use study::objectives::Verdict;
use study::weakest::{Tipping, TippingEffect, TippingPoint};
use study::{AsWritten, Kind};

const NO_CAUSE: &str = "no single cause stands out";

/// A root cause of up to one line is followed by what made it worse.
const MAX_SHORT_CAUSE: usize = 66;

/// The first so many different tipping points are `detailed`, and so many are `named`.
#[derive(Clone, Copy)]
pub(super) struct Extent {
    pub(super) detailed: usize,
    pub(super) named: usize,
}

impl Extent {
    pub(super) const ALL: Self = Self {
        detailed: usize::MAX,
        named: usize::MAX,
    };
}

/// The diagnosis of a model that already fails.
pub(super) fn as_written(
    AsWritten {
        objective,
        has_faults,
        root_cause,
        location,
        ..
    }: &AsWritten,
    doc: &mut Document,
) {
    let when = if *has_faults {
        "With the model's own faults"
    } else {
        "Even without a fault"
    };
    let misses = if objective.verdict == Verdict::Missed {
        "misses"
    } else {
        "may miss"
    };
    doc.verdict(
        (
            Tone::Bad,
            format!(
                "{when}, {} {misses} its {} SLO: {} (SLO {})",
                objective.workload,
                slo::name(objective),
                slo::measured(objective),
                slo::target(objective)
            ),
        ),
        &[],
    );
    doc.items(
        4,
        &[format!(
            "Cause: {}. `stormglass explain` finds fixes.",
            with_note(root_cause.as_deref().unwrap_or(NO_CAUSE), location)
        )],
    );
}

pub(super) fn write(tipping: &Tipping, (extent, has_doubts): (Extent, bool), doc: &mut Document) {
    let is_whole = extent.named == usize::MAX;
    let distinct = Vec::from_iter(
        tipping
            .points
            .iter()
            .enumerate()
            .filter(|(_, point)| point.like.is_none()),
    );
    if distinct.is_empty() {
        let is_sure =
            !has_doubts && tipping.unconfirmed.is_empty() && tipping.tried == tipping.faults;
        let text = format!(
            "No tipping point was found among {}, with faults of up to {}.",
            plural(tipping.tried.into(), "trigger"),
            seconds(tipping.longest_s)
        );
        doc.verdict(
            (if is_sure { Tone::Good } else { Tone::Warning }, text),
            &[],
        );
    }
    for (number, &(position, point)) in distinct.iter().enumerate().take(extent.named) {
        let tone = if matches!(
            point.effect,
            TippingEffect::NoRecovery | TippingEffect::LosesMessages
        ) {
            Tone::Bad
        } else {
            Tone::Warning
        };
        let more = only_if(
            !point.has_no_size,
            if point.at_any_size {
                " or even less"
            } else {
                " or more"
            },
        );
        let is_timed = point.factor.or(point.ratio).is_some() && !point.faults.is_empty();
        let length = only_if(is_timed, format!(" for {}", seconds(point.duration_s)));
        doc.text(
            Role::Verdict(tone.sign()),
            tone,
            2,
            &format!(
                "If {}{more}{length}, {}.",
                trigger(point),
                effect(tipping, point)
            ),
        );
        if number < extent.detailed {
            let alike = tipping
                .points
                .iter()
                .filter(|other| other.like == Some(position));
            let alike = listed(alike.map(trigger), usize::MAX, ", ").filter(|_| is_whole);
            let lines = [
                ("Cause:", Some(cause(point, is_whole))),
                ("It also happens if", alike),
                ("Fix:", fix(point, number + 1)),
            ];
            doc.items(
                4,
                &Vec::from_iter(
                    lines
                        .into_iter()
                        .filter_map(|(start, text)| Some(format!("{start} {}.", text?))),
                ),
            );
        }
        if is_whole {
            doc.command(&point.command);
        }
    }
    if distinct
        .iter()
        .take(extent.named)
        .any(|(_, point)| point.avoidable.or(point.lost).is_some())
    {
        doc.note("A needless loss is what exceeds the cost of the fault itself. No fix removes that cost, which may miss an SLO.");
    }
    let open = [
        (
            distinct.len().saturating_sub(extent.named),
            "more under `--verbose`",
        ),
        (tipping.unconfirmed.len(), "not confirmed"),
        (
            (tipping.faults.saturating_sub(tipping.tried) as usize)
                .saturating_sub(tipping.unmeasured.len()),
            "not tried (see `--effort`)",
        ),
    ];
    let open = listed(
        open.iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| format!("{count} {what}")),
        usize::MAX,
        ", ",
    );
    doc.note(
        &open
            .map(|open| format!("Of {}: {open}.", plural(tipping.faults.into(), "trigger")))
            .unwrap_or_default(),
    );
    if let Some(names) = listed(&tipping.unconfirmed, usize::MAX, ", ").filter(|_| is_whole) {
        doc.note(&format!("Not confirmed: {names}."));
    }
    if let Some(names) = listed(&tipping.unmeasured, extent.detailed, ", ") {
        doc.note(&format!(
            "Not measured, because the run is invalid or explodes: {names}."
        ));
    }
}

/// `db pauses for 1.3 s`, `payment slows down 3.5×`, `web is rolled out`.
fn trigger(point: &TippingPoint) -> String {
    let name = &point.name;
    match (point.factor, point.ratio) {
        _ if point.has_no_size => name.clone(),
        (Some(factor), _) => format!("{name} {}×", significant(factor, 3)),
        (_, Some(ratio)) => format!("{name} {} of its requests", percent(ratio)),
        _ => format!("{name} for {}", seconds(point.duration_s)),
    }
}

fn effect(tipping: &Tipping, point: &TippingPoint) -> String {
    let name = &point.workload;
    if let Some(lost) = point.lost.map(count) {
        return match (point.effect, name.strip_prefix("queues.")) {
            (TippingEffect::LosesMessages, _) => format!("{name} loses {lost} messages"),
            (_, Some(_)) => format!("{lost} messages of {name} are late needlessly"),
            _ => format!("{lost} requests of {name} fail or are late needlessly"),
        };
    }
    match (point.loss.map(percent), point.exposed, point.recovery_s) {
        (Some(loss), Some(exposed), _) if exposed > 0.0 => format!(
            "{loss} of {name} fails or is late, although at most {} needs it",
            percent(exposed)
        ),
        (Some(loss), ..) => format!("the damage spreads to {loss} of {name}"),
        (.., Some(time)) => format!("{name} takes {} to recover", seconds(time)),
        _ => format!(
            "{name} does not recover within {}",
            seconds(tipping.awaited_s)
        ),
    }
}

fn with_note(text: &str, note: &Option<String>) -> String {
    note.as_ref()
        .map_or(text.to_owned(), |note| format!("{text} ({note})"))
}

/// The root cause, and the setting to blame or else its place.
fn cause(point: &TippingPoint, is_whole: bool) -> String {
    let is_short = point
        .mechanism
        .first()
        .is_some_and(|root| root.len() <= MAX_SHORT_CAUSE)
        && point.setting.is_none();
    let factors = point.mechanism.iter().take(if is_whole {
        usize::MAX
    } else {
        1 + usize::from(is_short)
    });
    let words = listed(factors, usize::MAX, "; ").unwrap_or_else(|| NO_CAUSE.to_owned());
    match &point.setting {
        Some(setting) => with_note(
            &format!("{words}; `{}` is {}", setting.key, setting.value),
            &setting.location,
        ),
        None => with_note(&words, &point.location),
    }
}

/// The fix of the tipping point with this number, and what it leaves there.
fn fix(point: &TippingPoint, number: usize) -> Option<String> {
    let Some(Fix {
        change,
        advice,
        drawbacks,
    }) = point.offer()
    else {
        return point
            .is_fix_searched
            .then(|| "none of the settings that were tried ends it".to_owned());
    };
    let patch = advice.patch.as_ref().map(|_| format!("fix-{number}.patch"));
    let notes = listed(patch.iter().chain(drawbacks), usize::MAX, "; ");
    let work = match Kind::of_subject(&point.workload).0 {
        Kind::Queue => "messages",
        _ => "requests",
    };
    let left = point
        .avoidable
        .zip(point.avoidable_with_fix)
        .map(|(before, after)| {
            format!(
                ". With it, the {work} that fail or are late needlessly go from {} to {}",
                count(before),
                count(after)
            )
        });
    Some(with_note(change, &notes) + &left.unwrap_or_default())
}

/// The table, and a patch for each fix.
pub(super) fn files(tipping: &Tipping) -> Result<Vec<File>, Error> {
    let table = DataTable::of(&tipping.points)
        .text("fault", |point| &point.name)
        .number("duration_s", |point| Some(point.duration_s))
        .number("factor", |point| point.factor)
        .text("effect", |point| point.effect.name())
        .text("workload", |point| &point.workload)
        .number("recovery_s", |point| point.recovery_s)
        .number("loss", |point| point.loss)
        .text("fix", |point| {
            point.fix.as_ref().map_or("", |it| &it.fix.change)
        })
        .number("ratio", |point| point.ratio)
        .number("excess_s", |point| point.excess_s);
    let distinct = tipping
        .points
        .iter()
        .filter(|point| point.like.is_none())
        .zip(1..);
    let patches = distinct.filter_map(|(point, number)| {
        Some(File::new(
            &format!("fix-{number}.patch"),
            point.offer()?.advice.patch.clone()?.into_bytes(),
        ))
    });
    Ok([table.csv("tipping")?].into_iter().chain(patches).collect())
}
