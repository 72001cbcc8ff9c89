//! The page of `fit`: the values that were found, how sure they are, and the figures with them.

use crate::validation;
use media::document::{Document, Role, Table};
use media::page::Page;
use media::style::{Style, Tone};
use study::fit::{Fit, FittedValue};

/// The values, and how the figures agree with them.
pub fn document(fit: &Fit) -> Document {
    let values = match fit.found.len() {
        1 => "one value".to_owned(),
        n => format!("{n} values"),
    };
    let title = match (&fit.stopped, fit.tried) {
        (Some(_), _) => "stopped: these are the best values so far, without intervals".to_owned(),
        (_, tried) if fit.fits => format!("found {values} after trying {tried} models"),
        (_, tried) => format!("no value fits: these are the closest of the {tried} models tried"),
    };
    let table = Table::of(&fit.found)
        .column("value", |found| found.path.clone())
        .column("best", |found| found.best.clone())
        .column("95 % interval", |found| {
            (fit.stopped.is_none() && fit.fits).then(|| interval(found))
        });
    Document::write(|doc| {
        doc.text(Role::Title, Tone::Plain, 0, &title);
        doc.gap();
        table.write(doc);
        doc.gap();
        validation::write(&fit.comparisons, doc);
        doc.warnings(fit.stopped.as_slice());
    })
}

/// A few lines: values that were fitted in passing, and whether the model is good with them, if that is known.
pub fn summary(
    title: &str,
    is_good: Option<bool>,
    values: &[FittedValue],
    lines: &[String],
    style: &Style,
) -> String {
    let tone = match is_good {
        Some(true) => Tone::Good,
        Some(false) => Tone::Bad,
        None => Tone::Warning,
    };
    Page::write(style, |page| {
        page.item(tone, 0, &format!("{} {title}", tone.sign()));
        for value in values {
            page.line(
                Tone::Plain,
                4,
                &format!("{}={} ({})", value.path, value.best, interval(value)),
            );
        }
        for line in lines {
            page.item(Tone::Plain, 2, line);
        }
    })
}

fn interval(found: &FittedValue) -> String {
    let [lowest, highest] = &found.range;
    match &found.possible[..] {
        [] => {}
        [only] => return format!("only {only}"),
        some if found.is_limited() => return some.join(" or "),
        all => return format!("cannot tell: {}", all.join(" or ")),
    }
    match (&found.low, &found.high) {
        (Some(low), Some(high)) if low == high => format!("only {low}"),
        (Some(low), Some(high)) => format!("{low} to {high}"),
        (Some(low), None) => format!("{low} or more"),
        (None, Some(high)) => format!("{high} or less"),
        (None, None) => format!("cannot tell: {lowest} to {highest} all agree"),
    }
}
