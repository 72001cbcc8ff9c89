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
    } else if !fit.fits {
        text = format!(
            "no value fits: these are the least wrong of {} models\n\n",
            fit.tried
        );
    }
    let table = Table::of(&fit.found)
        .column("value", |found| found.path.clone())
        .column("best", |found| found.best.clone())
        .column("95 % interval", |found| {
            (fit.stopped.is_none() && fit.fits).then(|| interval(found))
        });
    text += &Page::write(style, |page| table.write(page));
    text + "\n" + &validation::page(&fit.comparisons, style)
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
