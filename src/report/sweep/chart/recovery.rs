//! A map of the cells in which the system recovers from its faults.

use super::design::Design;
use super::heatmap::{NOT_MEASURED, maps};
use crate::sections::recovery::{NEVER, SOMETIMES, shade};
use media::chart::picture::{Cell, Picture};
use media::units::{NOTHING, recovered_of, significant};
use study::sweep::CellResult;

/// `None` if no cell has measured a recovery.
pub(super) fn picture(design: &Design<'_>) -> Option<Picture> {
    let cells = Vec::from_iter(design.record.results.iter().map(times_ms));
    let longest = cells
        .iter()
        .flatten()
        .copied()
        .filter(|ms| ms.is_finite())
        .fold(1.0, f64::max);
    let cell = |number: usize| {
        let (all, times) = (
            cells[number].len(),
            cells[number].iter().filter(|ms| ms.is_finite()),
        );
        let (text, color) = match times.clone().count() {
            _ if all == 0 => (NOTHING.to_owned(), NOT_MEASURED),
            0 => ("never".to_owned(), NEVER),
            some if some < all => (format!("{some} of {all}"), SOMETIMES),
            _ => {
                let mean = times.sum::<f64>() / all as f64;
                (
                    format!("{} s", significant((mean / 100.0).round() / 10.0, 2)),
                    shade(mean / longest),
                )
            }
        };
        Cell::new(text, None, color)
    };
    let words = [
        "recovery",
        "mean time to recover, or the replications that do; never: not by the end of the run",
    ];
    cells
        .iter()
        .any(|times| !times.is_empty())
        .then(|| maps(design, words, "recovery", None, &cell))
}

/// For each replication that can tell: the time until all workloads and queues have recovered; infinite if one does not.
fn times_ms(result: &CellResult) -> Vec<f64> {
    let subjects = Vec::from_iter(result.figures.iter().enumerate().filter_map(
        |(time, figure)| {
            let name = recovered_of(&figure.name)?;
            Some((
                time,
                result.figures.iter().position(|other| other.name == name)?,
            ))
        },
    ));
    let longest = |values: &Vec<Option<f64>>| {
        let each = subjects.iter().map(|&(time, recovered)| {
            values[recovered].map(|_| values[time].unwrap_or(f64::INFINITY))
        });
        each.collect::<Option<Vec<_>>>()?
            .into_iter()
            .reduce(f64::max)
    };
    result.values.iter().filter_map(longest).collect()
}
