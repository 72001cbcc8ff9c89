//! Runs a model under several loads, with and without its trigger, and finds where it stops recovering.

use super::trigger::{Triggered, without};
use super::{Boundary, Cell, Outcome, StabilityPlan, TriggerRecord, boundary};
use crate::bottleneck::most_utilized;
use crate::{FURTHEST_DOWN, FURTHEST_UP};
use clock::{Duration, Instant};
use measure::cascade::before_faults;
use measure::counters::{Counter, Ended, succeeded};
use measure::exhausted::SATURATED;
use measure::history::{History, all_recovered};
use measure::observed::per;
use measure::recovery::last_part;
use model::Model;
use record::Estimate;
use record::unit::Unit;
use sorted::Order;
use stats::Summary;
use std::ops::Range;
use trials::bench::ModelBench;
use trials::conditions::{Conditions, LoadLevel};
use trials::effort::Effort;
use trials::evaluate::each;
use trials::follow::Following;
use trials::threshold::{Scale, Steps, Threshold, side};

/// A boundary above this multiple of the highest given load is not searched.
const FAR: f64 = 4.0;
/// These utilizations give an estimate of the capacity. With a lower one, another limit may come long before, and a run at the
/// estimate would be costly. With a higher one, the system may be overloaded already.
const TELLING_UTILIZATION: Range<f64> = 0.1..SATURATED;
/// The first step from that estimate is a little narrower than the default interval, so that it often ends the search.
const STEP_FROM_ESTIMATE: f64 = 1.045;

/// What the runs of a study have in common.
pub struct MapRunner<'a> {
    pub workloads: &'a [usize],
    pub plan: &'a StabilityPlan,
    pub bench: ModelBench<'a>,
}

/// A setting without a trigger.
pub struct Baseline {
    /// The load of its model.
    own_load: f64,
    pub boundary: Boundary,
    pub cells: Vec<Cell>,
}

impl MapRunner<'_> {
    /// An estimate of the total time, so that the progress bar does not stand at its end.
    pub(super) fn reserve(&self, model: &Model, rows: usize) {
        let searched = 3.0 + libm::log2(0.5 / self.plan.within).max(0.0);
        let loads = self.plan.loads.len().max(self.plan.points as usize) as f64;
        let cells = ((searched + loads) * (rows + 1) as f64) as u64;
        let runs = cells.saturating_mul(self.plan.replications.into());
        self.bench
            .progress
            .reserve(model.run.duration.saturating_mul(runs));
    }

    /// The steps of a search that doubles the load up to this multiple of its start. If loads are given, a boundary far above all of them is not searched.
    fn steps(&self, start: f64, furthest: f64) -> Steps {
        let given = self.plan.loads.iter().copied().reduce(f64::max);
        let far = given.map_or(f64::INFINITY, |highest| start.max(FAR * highest));
        Steps {
            start,
            lowest: start / FURTHEST_DOWN,
            highest: far.min(furthest * start),
            factor: 2.0,
            max_factor: 2.0,
        }
    }

    /// The highest load that is served without a trigger.
    ///
    /// The search begins where the busiest resource would be full, and runs one replication of each load. Only the two loads
    /// between which it ends get the others. If these disagree with the first, the search goes on.
    pub fn capacity(&self, model: &Model, own_load: f64) -> Baseline {
        let (model, all) = (&without(model), self.replications());
        let mut steps = self.steps(own_load, FURTHEST_UP);
        if let Some(busy) = self
            .utilization(model)
            .filter(|busy| TELLING_UTILIZATION.contains(busy))
        {
            (steps.start, steps.factor) = (own_load / busy, STEP_FROM_ESTIMATE);
        }
        let mut search = Threshold::new(Scale::Load(self.plan.within), steps);
        let mut tried: Vec<(f64, Vec<Ending>)> = Vec::new();
        loop {
            let (low, high) = search.bracket();
            let mut ends = tried
                .iter()
                .filter(|(load, _)| [low, high].contains(&Some(*load)));
            let unconfirmed = ends.find(|(_, runs)| runs.len() < all as usize);
            let (load, numbers) = match (search.next(), unconfirmed) {
                (Some(load), _) => (load, 0..1),
                (None, Some((load, _))) => (*load, 1..all),
                (None, None) => break,
            };
            let Some(more) = self.endings(model, load, Instant::ZERO, numbers) else {
                break;
            };
            let known = tried.extract_if(.., |(other, _)| *other == load);
            let runs = Vec::from_iter(known.flat_map(|(_, runs)| runs).chain(more));
            search.tell(load, margin(&cell(load, &runs)));
            tried.push((load, runs));
        }
        let cells = Vec::from_iter(tried.iter().map(|(load, runs)| cell(*load, runs)));
        // After a stop, the nearest loads may have only one replication.
        let mut confirmed = Threshold::new(Scale::Load(self.plan.within), steps);
        for cell in cells.iter().filter(|cell| cell.replications == all) {
            confirmed.tell(cell.load, margin(cell));
        }
        Baseline {
            own_load,
            cells,
            boundary: boundary(confirmed.bracket()),
        }
    }

    /// The utilization of the busiest resource in one run. `None` if none is used, or if only a part of the load grows.
    fn utilization(&self, model: &Model) -> Option<f64> {
        if self.workloads.len() < model.workloads.len() {
            return None;
        }
        let outcome = self.bench.test_as_is(model.clone(), Effort::ONCE).ok()?;
        Some(most_utilized(&outcome.variant)?.busy)
    }

    /// Whether loads of the map are served without a trigger, if that is not known yet.
    pub(super) fn measure_baseline(&self, model: &Model, loads: &[f64], baseline: &mut Baseline) {
        let Boundary { low, high, .. } = baseline.boundary;
        // Loads below one that is served are served, and loads above one that is not are not.
        let is_known =
            |load| low.is_some_and(|low| load <= low) || high.is_some_and(|high| load >= high);
        let open = Vec::from_iter(loads.iter().copied().filter(|load| !is_known(*load)));
        let cells = self.run(&without(model), &open, Instant::ZERO);
        baseline.cells.extend(cells);
    }

    /// The boundary for one trigger, and the cells of the map.
    pub(super) fn trigger(
        &self,
        Triggered { model, times }: &Triggered,
        baseline: &Baseline,
        loads: &[f64],
    ) -> TriggerRecord {
        let Boundary { low, high, .. } = baseline.boundary;
        let overloaded = |load: &f64| match baseline.cells.iter().find(|cell| cell.load == *load) {
            Some(cell) => cell.outcome != Outcome::Recovers,
            None => high.is_some_and(|high| *load >= high),
        };
        // Loads that were not tested without a trigger are not tested with it either.
        let start = low.unwrap_or(baseline.own_load);
        let steps = self.steps(start, high.map_or(1.0, |_| FURTHEST_UP));
        let mut search = Threshold::new(Scale::Load(self.plan.within), steps);
        let (too_high, open): (Vec<f64>, Vec<f64>) = loads.iter().copied().partition(overloaded);
        let mut cells = Vec::from_iter(too_high.into_iter().map(overloaded_cell));
        for cell in self.run(model, &open, times.ends) {
            search.tell(cell.load, margin(&cell));
            cells.push(cell);
        }
        while let Some(next) = search.next() {
            if overloaded(&next) {
                search.tell(next, Some(side(false)));
                continue;
            }
            let Some(mut cell) = self.run_load(model, next, times.ends) else {
                break;
            };
            search.tell(next, margin(&cell));
            cell.searched = true;
            cells.push(cell);
        }
        cells.order_by(|a, b| a.load.total_cmp(&b.load));
        TriggerRecord {
            lasts_s: times.ends.since(times.begins).as_secs_f64(),
            hidden_capacity: boundary(search.bracket()),
            cells,
        }
    }

    /// Runs all replications of some loads. They are healthy if they are so from some time after `from` on.
    /// Loads that a stop has interrupted are left out.
    fn run(&self, model: &Model, loads: &[f64], from: Instant) -> Vec<Cell> {
        let results = self
            .bench
            .progress
            .step(|| each(loads, |rate| self.run_load(model, *rate, from)));
        results.into_iter().flatten().flatten().collect()
    }

    fn replications(&self) -> u32 {
        self.plan.replications.max(1)
    }

    fn run_load(&self, model: &Model, rate: f64, from: Instant) -> Option<Cell> {
        let runs = self.endings(model, rate, from, 0..self.replications())?;
        Some(cell(rate, &runs))
    }

    /// How the replications with these numbers end; `None` after a stop.
    fn endings(
        &self,
        model: &Model,
        rate: f64,
        from: Instant,
        numbers: Range<u32>,
    ) -> Option<Vec<Ending>> {
        let conditions =
            Conditions::default().at(LoadLevel::Rate(self.plan.workload.clone(), rate));
        let effort = Effort::exactly(numbers.len() as u32).numbered_from(numbers.start);
        let read = |run: History<'_>| {
            let before = before_faults(run.model, run.schedule);
            let times = run.recoveries(&before, from, Some(self.plan.healthy));
            let time = all_recovered(self.workloads.iter().map(|at| times[*at]));
            let first_judged = run.schedule.window_of(last_part((from, run.schedule.end)));
            let rows = |at: &usize| run.windows.workloads[*at].iter().skip(first_judged);
            let ended = self.workloads.iter().flat_map(rows).map(|row| row.ended);
            (time, ended.fold(Ended::default(), Counter::plus))
        };
        let all = self.bench.follow(
            model.clone(),
            &conditions,
            effort,
            Following::default(),
            read,
        );
        all.ok()
    }
}

/// The time to recover of a replication that was healthy at the end, and how its last requests ended.
type Ending = (Option<Duration>, Ended);

fn cell(load: f64, runs: &[Ending]) -> Cell {
    let seconds = runs
        .iter()
        .filter_map(|(time, _)| time.map(Duration::as_secs_f64));
    let times: Summary = seconds.clone().collect();
    let ended = runs.iter().map(|(_, ended)| *ended);
    let ended = ended.fold(Ended::default(), Counter::plus);
    let degraded = ended[policy::Outcome::Degraded as usize];
    Cell {
        load,
        searched: false,
        outcome: match times.count() as usize {
            0 => Outcome::Metastable,
            recovered if recovered == runs.len() => Outcome::Recovers,
            _ => Outcome::Sometimes,
        },
        recovered: times.count() as u32,
        replications: runs.len() as u32,
        degraded: per(degraded as f64, succeeded(&ended) as f64),
        time_to_recover_s: Estimate::of(&times, Unit::Count),
        longest_s: seconds.reduce(f64::max),
    }
}

/// The side of the boundary that a cell is on; `None` if its replications disagree.
fn margin(cell: &Cell) -> Option<f64> {
    (cell.outcome != Outcome::Sometimes).then(|| side(cell.outcome == Outcome::Recovers))
}

/// A load that is not served even without a trigger.
fn overloaded_cell(load: f64) -> Cell {
    Cell {
        outcome: Outcome::Overloaded,
        ..cell(load, &[])
    }
}
