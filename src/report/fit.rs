//! The page of `fit`: the values that were found, how sure they are, and the figures with them.

use crate::style::{Ink, Style};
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
    let mut table = Table::new(&["value", "best", "95 % interval"]);
    for found in &fit.found {
        let interval = if fit.stopped.is_some() {
            String::new()
        } else {
            interval(found)
        };
        table.row(vec![
            (found.path.clone(), Ink::Plain),
            (found.best.clone(), Ink::Plain),
            (interval, Ink::Plain),
        ]);
    }
    table.render(style, &mut text);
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
