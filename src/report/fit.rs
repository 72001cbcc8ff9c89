//! The page of `fit`: the values that were found, how sure they are, and the figures with them.

use crate::page::Page;
use crate::style::Style;
use crate::table::Table;
use crate::validation;
use study::fit::{Fit, FittedValue};

/// The whole page.
pub fn page(fit: &Fit, style: &Style) -> String {
    let values = match fit.found.len() {
        1 => "one value".to_owned(),
        n => format!("{n} values"),
    };
    let mut text = format!("found {values} after trying {} models\n\n", fit.tried);
    if fit.stopped.is_some() {
        text = "stopped: these are the best values so far, without intervals\n\n".to_owned();
    }
    let table = Table::of(&fit.found)
        .column("value", |found| found.path.clone())
        .column("best", |found| found.best.clone())
        .column("95 % interval", |found| {
            fit.stopped.is_none().then(|| interval(found))
        });
    text += &Page::write(style, |page| table.write(page));
    text + "\n" + &validation::page(&fit.comparisons, style)
}

fn interval(found: &FittedValue) -> String {
    let [lowest, highest] = &found.range;
    match (&found.low, &found.high) {
        (Some(low), Some(high)) if low == high => format!("only {low}"),
        (Some(low), Some(high)) => format!("{low} to {high}"),
        (Some(low), None) => format!("{low} or more"),
        (None, Some(high)) => format!("{high} or less"),
        (None, None) => format!("unknown: {lowest} to {highest} all agree with the figures"),
    }
}
