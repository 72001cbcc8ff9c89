//! Makes the table of consequences from what was measured of each setting.

pub mod budget;
mod readings;

pub use readings::{Reading, Results};

use super::difference::paired;
use super::ranking::{Evidence, UNNOTICED};
use itertools::Itertools;
use measure::key::{Figure, Kind, MetricKey};
use record::Verdict;
use record::consequences::{
    Advantage, Choice, Consequence, Consequences, Effect, RunCount, Subject, TableColumn, WorstRuns,
};
use sorted::Order;
use std::collections::BTreeMap;

/// A table has dozens of rows, of which few may differ by chance.
const ROW_CONFIDENCE: f64 = 0.99;

/// Where no SLO is at stake and the user has not asked, a difference matters from this share of the smaller value on.
const NOTABLE_SHARE: f64 = 0.1;

/// A run has collapsed if it loses so many times as much as the best one, and this share of its requests on top.
const COLLAPSE_FACTOR: f64 = 3.0;
const COLLAPSE_SHARE: f64 = 0.1;

/// A setting, with its readings in all scenarios.
#[derive(Clone)]
pub struct Column {
    pub heading: TableColumn,
    pub is_baseline: bool,
    pub readings: Vec<Reading>,
}

/// Of one setting or more, the best first. The row that is `deciding` in their ranking is always shown.
pub fn consequences_of(
    columns: &[Column],
    scenarios: Vec<String>,
    deciding: Option<&Evidence>,
    is_fair: bool,
) -> Consequences {
    let mut all: Vec<_> = aligned(columns)
        .iter()
        .map(|cells| Candidate::of(cells, deciding))
        .collect();
    let has_slos = all.iter().any(|it| it.row.subject == Subject::Slo);
    let keys = all.iter().filter_map(|it| MetricKey::parse(&it.row.metric));
    let has_several_workloads = !keys
        .filter(|key| key.kind == Kind::Workload)
        .map(|key| key.component)
        .all_equal();
    // A table without a row would not show what the settings have in common.
    if columns.len() == 1 || !all.iter().any(|it| it.is_shown) {
        all.iter_mut().for_each(|it| it.is_shown |= it.is_main);
    }
    let mut rows = Vec::from_iter(all.into_iter().filter(|it| it.is_shown).map(|it| it.row));
    rows.order_by_key(|row| {
        (
            row.scenario.is_none(),
            row.scenario,
            row.subject != Subject::Slo,
            row.subject,
        )
    });
    let mut table = Consequences {
        choice: Choice::None,
        settings: columns.iter().map(|it| it.heading.clone()).collect(),
        baseline: columns.iter().position(|it| it.is_baseline),
        scenarios,
        has_slos,
        has_several_workloads,
        rows,
    };
    if is_fair {
        table.choice = table.fair_choice();
    }
    table
}

/// The same for a search among many settings. It keeps the first two, the baseline, and the best rival that objects.
pub fn consequences_of_nearest_rivals(
    columns: Vec<Column>,
    scenarios: Vec<String>,
    deciding: Option<&Evidence>,
) -> Consequences {
    let all = consequences_of(&columns, scenarios, deciding, true);
    let objector = all.objections().iter().map(|it| it.rival).min();
    let kept = columns
        .into_iter()
        .enumerate()
        .filter(|(at, it)| *at < 2 || it.is_baseline || Some(*at) == objector);
    consequences_of(
        &Vec::from_iter(kept.map(|(_, it)| it)),
        all.scenarios,
        deciding,
        true,
    )
}

/// For each metric in each scenario: its reading in each setting that has one.
fn aligned(columns: &[Column]) -> Vec<Vec<Option<&Reading>>> {
    let (mut rows, mut positions) = (Vec::new(), BTreeMap::new());
    for (at, column) in columns.iter().enumerate() {
        for reading in &column.readings {
            let row = *positions
                .entry((reading.scenario, &reading.metric))
                .or_insert(rows.len());
            if row == rows.len() {
                rows.push(vec![None; columns.len()]);
            }
            rows[row][at] = Some(reading);
        }
    }
    rows
}

struct Candidate {
    row: Consequence,
    is_shown: bool,
    /// Whether it is an SLO, or stands in for one.
    is_main: bool,
}

impl Candidate {
    fn of(readings: &[Option<&Reading>], deciding: Option<&Evidence>) -> Self {
        let any = readings
            .iter()
            .flatten()
            .next()
            .expect("a row has a reading");
        // A setting without the queue or the standby cannot do its harm, and one without a service does not pay for it.
        let none = matches!(any.subject, Subject::Harm | Subject::Cost).then(|| any.zeroed());
        let readings = Vec::from_iter(readings.iter().map(|it| it.or(none.as_ref())));
        let row = Consequence {
            scenario: any.scenario,
            subject: any.subject,
            metric: any.metric.clone(),
            unit: any.unit,
            target: any.target,
            period_s: any.period_s,
            cells: Vec::from_iter(readings.iter().map(|own| effect(*own, readings[0]))),
        };
        let differs = (1..readings.len()).any(|at| row.is_better(at) || row.is_worse(at));
        let has_miss = row
            .cells
            .iter()
            .any(|it| it.is_unrecovered() || it.verdict.is_some_and(|it| it != Verdict::Met));
        let decides = deciding
            .is_some_and(|it| (Some(it.condition), &it.metric) == (row.scenario, &row.metric));
        let is_measured = row.cells.iter().any(|it| it.value.is_some());
        let is_asked_for = any.is_named
            || readings.iter().flatten().any(|it| it.is_needed)
            || row.subject == Subject::Release && is_measured && !any.repeats_a_row;
        Self {
            is_shown: has_miss
                || decides
                || is_asked_for
                || differs && !readings.iter().flatten().all(|it| it.repeats_a_row),
            is_main: row.subject == Subject::Slo || any.stands_for_an_slo,
            row,
        }
    }
}

fn effect(own: Option<&Reading>, first: Option<&Reading>) -> Effect {
    own.map_or_else(Effect::default, |own| Effect {
        value: own.value.mean,
        count: own.count,
        recovered: own.recovered.as_ref().and_then(|it| it.value.mean),
        worst: worst_runs(own),
        collapses: collapses(own),
        verdict: own.verdict,
        advantage: first
            .filter(|first| !std::ptr::eq(*first, own))
            .and_then(|first| advantage(own, first)),
    })
}

fn worst_runs(own: &Reading) -> Option<WorstRuns> {
    Figure::of_metric(&own.metric)
        .filter(|it| matches!(it, Figure::LongestHalfDone | Figure::LongestInDoubt))?;
    let runs = own.runs.iter().flatten();
    let value = runs.clone().copied().reduce(f64::max)?;
    let count = runs.filter(|it| 2.0 * **it >= value).count();
    Some(WorstRuns {
        value,
        runs: RunCount {
            count,
            of: own.runs.len(),
        },
    })
}

fn collapses(own: &Reading) -> Option<RunCount> {
    Figure::of_metric(&own.metric).filter(|it| {
        own.subject != Subject::Budget && matches!(it, Figure::Availability | Figure::LostWork)
    })?;
    let losses = Vec::from_iter(own.losses().into_iter().flatten());
    let limit = COLLAPSE_FACTOR * losses.iter().copied().reduce(f64::min)? + COLLAPSE_SHARE;
    let count = losses.iter().filter(|it| **it > limit).count();
    (count > 0).then_some(RunCount {
        count,
        of: losses.len(),
    })
}

fn advantage(own: &Reading, first: &Reading) -> Option<Advantage> {
    if own.subject == Subject::Recovery
        && let Some((own, first)) = own.recovered.as_ref().zip(first.recovered.as_ref())
        && own.value.mean != first.value.mean
    {
        return advantage(own, first);
    }
    let losses = [own.loss(own.value.mean?), first.loss(first.value.mean?)];
    let is_at_stake = [own, first]
        .iter()
        .any(|it| it.is_named || it.verdict.is_some_and(|it| it != Verdict::Met));
    let share = if is_at_stake {
        UNNOTICED
    } else {
        NOTABLE_SHARE
    };
    let share = if own.subject == Subject::Cost {
        0.0
    } else {
        share
    };
    let tolerance =
        (share * losses[0].abs().min(losses[1].abs())).max(own.negligible.max(first.negligible));

    let pairs = paired(&own.losses(), &first.losses());
    let (mean, half_width) = match pairs
        .difference()
        .mean()
        .zip(pairs.difference().half_width(ROW_CONFIDENCE))
    {
        // The percentile of all runs together may differ in the other direction than the percentiles of the pairs.
        Some((mean, half)) => (
            mean,
            (mean * (losses[1] - losses[0]) >= 0.0).then_some(half),
        ),
        // Without pairs, two intervals that do not overlap show a difference.
        None => (
            losses[1] - losses[0],
            own.value
                .half_width()
                .zip(first.value.half_width())
                .map(|(a, b)| a + b),
        ),
    };
    // A short timeout looks fast, because its slow requests fail.
    let [better, worse] = if mean > 0.0 {
        [own, first]
    } else {
        [first, own]
    };
    let served = better.served.zip(worse.served);
    let is_by_failing = served.is_some_and(|(own, other)| other - own >= readings::NOTICED_SHARE);
    // The same harm is a smaller share of more work.
    let counts = better.count.zip(worse.count);
    let is_by_more_work = own.subject == Subject::Harm
        && counts.is_some_and(|(own, other)| other <= (1.0 + UNNOTICED) * own);
    Some(Advantage {
        mean,
        half_width: half_width.filter(|_| !is_by_failing && !is_by_more_work),
        tolerance,
    })
}
