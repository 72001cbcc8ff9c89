//! Estimates the duration of a sweep, by short pilots of a few of its cells.

use super::outline::Cell;
use super::plan::SweepPlan;
use measure::observed::per;
use measure::wanted::Wanted;
use trials::bench::Bench;
use trials::effort::Effort;
use trials::progress::Progress;
use trials::run::Options;

/// The number of cells that are tried, spread over the plan.
const PILOTS: usize = 5;
/// The maximum seconds for each of them; an unfinished one is assumed to continue at the same speed.
const PATIENCE_S: f64 = 0.4;

/// Seconds of one core, for all remaining cells.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Forecast {
    /// If every cell stops after its minimum number of replications.
    pub least_s: f64,
    /// If every cell runs its maximum number of replications.
    pub most_s: f64,
}

/// Runs parts of a few of the cells, for at most two seconds by the clock of `progress`. `None` without a clock or
/// cells, or if they are so slow that nothing was measured.
pub fn forecast(
    plan: &SweepPlan,
    cells: &[&Cell],
    options: &Options,
    progress: &Progress,
) -> Option<Forecast> {
    let pilots = cells.len().min(PILOTS);
    // The middles of equal parts of the plan.
    let places = (0..pilots).map(|i| (2 * i + 1) * cells.len() / (2 * pilots));
    // Core seconds per simulated second.
    let speeds = Vec::from_iter(places.filter_map(|place| {
        let model = plan.model(cells[place]);
        let speed = progress.speed_of(PATIENCE_S, |progress| {
            let mut bench = Bench::for_models(None, progress).measuring(Wanted::ALL);
            bench.options = *options;
            // Only how far it comes matters.
            let _ = bench.test_as_is(model, Effort::ONCE);
        });
        speed.map(f64::recip)
    }));
    let speed = per(speeds.iter().sum(), speeds.len() as f64)?;
    let total = |replications: u32| {
        let of_cell = |cell: &&Cell| {
            let length = plan.length(cell);
            let extra = u32::from(length.is_searched);
            length.duration.as_secs_f64() * f64::from(replications + extra)
        };
        cells.iter().map(of_cell).sum::<f64>() * speed
    };
    Some(Forecast {
        least_s: total(plan.replications.min),
        most_s: total(plan.replications.max),
    })
}
