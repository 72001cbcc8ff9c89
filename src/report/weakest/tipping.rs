//! Tipping points in words, and as a table.

use crate::media::data::DataTable;
use crate::media::document::{Document, Role};
use crate::media::{Error, File};
use crate::style::Tone;
use crate::units::{listed, only_if, percent, plural, seconds, significant};
use study::weakest::{Tipping, TippingEffect, TippingPoint};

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

pub(super) fn write(tipping: &Tipping, extent: Extent, doc: &mut Document) {
    let is_whole = extent.named == usize::MAX;
    let distinct = Vec::from_iter(
        tipping
            .points
            .iter()
            .enumerate()
            .filter(|(_, point)| point.like.is_none()),
    );
    if distinct.is_empty() {
        let is_sure = tipping.unconfirmed.is_empty() && tipping.tried == tipping.faults;
        let text = format!(
            "none was found: {} of up to {} tried",
            plural(tipping.tried.into(), "fault"),
            seconds(tipping.longest_s)
        );
        doc.verdict(
            (if is_sure { Tone::Good } else { Tone::Warning }, text),
            &[],
        );
    }
    for (number, &(position, point)) in distinct.iter().enumerate().take(extent.named) {
        let tone = if point.effect == TippingEffect::NoRecovery {
            Tone::Bad
        } else {
            Tone::Warning
        };
        let more = if point.at_any_size {
            " or even less"
        } else {
            " or more"
        };
        let length = only_if(
            point.factor.is_some(),
            format!(" for {}", seconds(point.duration_s)),
        );
        doc.text(
            Role::Verdict(tone.sign()),
            tone,
            2,
            &format!(
                "{}{more}{length} → {}",
                fault(point),
                effect(tipping, point)
            ),
        );
        if number < extent.detailed {
            let most = if is_whole { usize::MAX } else { 2 };
            let alike = tipping
                .points
                .iter()
                .filter(|other| other.like == Some(position));
            let mechanism = Vec::from_iter(point.mechanism.iter().take(most).cloned()).join("; ");
            let alike =
                listed(alike.map(fault), most, ", ").map(|faults| format!("also when {faults}"));
            doc.items(4, &[mechanism, alike.unwrap_or_default(), fix(point)]);
        }
        if is_whole {
            doc.command(&point.command);
        }
    }
    let open = [
        (distinct.len().saturating_sub(extent.named), "more"),
        (tipping.unconfirmed.len(), "not confirmed"),
        (
            tipping.faults.saturating_sub(tipping.tried) as usize,
            "not tried (see --effort)",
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
            .map(|open| format!("of {}: {open}", plural(tipping.faults.into(), "fault")))
            .unwrap_or_default(),
    );
    if let Some(names) = listed(&tipping.unconfirmed, usize::MAX, ", ").filter(|_| is_whole) {
        doc.note(&format!("not confirmed: {names}"));
    }
}

/// `db pauses for 1.3 s`, `payment slows down ×3.5`.
fn fault(point: &TippingPoint) -> String {
    let size = size(point, point.factor.unwrap_or(point.duration_s));
    format!(
        "{} {}{size}",
        point.name,
        only_if(point.factor.is_none(), "for ")
    )
}

fn size(point: &TippingPoint, size: f64) -> String {
    point
        .factor
        .map_or_else(|| seconds(size), |_| format!("×{}", significant(size, 3)))
}

fn effect(tipping: &Tipping, point: &TippingPoint) -> String {
    let name = &point.workload;
    match (point.loss.map(percent), point.exposed, point.recovery_s) {
        (Some(loss), Some(exposed), _) if exposed > 0.0 => format!(
            "{loss} of {name} fails or is late, although at most {} needs it",
            percent(exposed)
        ),
        (Some(loss), ..) => {
            format!("{loss} of {name} fails or is late, although it does not need that")
        }
        (.., Some(time)) => format!("{name} takes {} to recover", seconds(time)),
        _ => format!(
            "{name} does not recover within {}",
            seconds(tipping.awaited_s)
        ),
    }
}

fn fix(point: &TippingPoint) -> String {
    let Some(fix) = &point.fix else {
        return only_if(
            point.is_fix_searched,
            "none of the settings that were tried ends it",
        )
        .to_owned();
    };
    let drawbacks = listed(&fix.drawbacks, usize::MAX, "; ").map(|all| format!(" ({all})"));
    format!(
        "Fix: {}; it then holds at {}{}{}",
        fix.change,
        size(point, fix.holds_at),
        only_if(fix.is_partial, ", but larger faults still cascade"),
        drawbacks.unwrap_or_default()
    )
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
            point.fix.as_ref().map_or("", |fix| &fix.change)
        });
    let distinct = tipping
        .points
        .iter()
        .filter(|point| point.like.is_none())
        .zip(1..);
    let patches = distinct.filter_map(|(point, number)| {
        Some(File::new(
            &format!("fix-{number}.patch"),
            point.fix.as_ref()?.advice.patch.clone()?.into_bytes(),
        ))
    });
    Ok([table.csv("tipping")?].into_iter().chain(patches).collect())
}
