//! Sweeps made by hand, for this crate's tests.

use study::Unit;
use study::objectives::{Compliance, Objective, ObjectiveVerdict, Verdict};
use study::sweep::{
    AxisOutline, Cell, CellResult, Figure, Outline, Program, ReplicationRange, Source, SweepRecord,
    ValueType,
};

/// A path, the kind of its values, and the values.
pub(crate) type Axis<'a> = (&'a str, ValueType, &'a [&'a str]);

/// A sweep over these cells. The more the values' indices add up to, the lower the availability and the higher
/// the latency.
pub(crate) fn swept(axes: &[Axis<'_>], cells: &[Vec<usize>]) -> (Outline, SweepRecord) {
    let source = || Source {
        file: "x.yaml".into(),
        sha256: String::new(),
    };
    let figures = vec![
        Figure {
            name: "users.availability".into(),
            unit: Unit::Ratio,
        },
        Figure {
            name: "calls.a->b.c.amplification".into(),
            unit: Unit::Count,
        },
        Figure {
            name: "users.latency.p99".into(),
            unit: Unit::Milliseconds,
        },
    ];
    let values = |cell: &[usize]| -> Vec<String> {
        let places = axes.iter().zip(cell);
        places.map(|((.., all), at)| all[*at].to_owned()).collect()
    };
    let results = cells.iter().map(|cell| {
        let sum = cell.iter().sum::<usize>() as f64;
        let of = |noise: f64| {
            let availability = 1.0 - 0.02 * sum - 0.001 * noise;
            let latency = 20.0 * 1.7_f64.powf(sum) + noise;
            vec![Some(availability), None, Some(latency)]
        };
        CellResult {
            estimates: Default::default(),
            weights: Default::default(),
            key: String::new(),
            figures: figures.clone(),
            values: vec![of(0.0), of(1.0), of(2.0)],
            events: 1,
            fingerprint: String::new(),
            precise: None,
            warnings: Vec::new(),
            violations: 0,
            within: None,
            compliance: None,
        }
    });
    let results: Vec<CellResult> = results.collect();
    let outline = Outline {
        name: "<b>storm</b>".into(),
        plan: String::new(),
        design: Default::default(),
        program: Program {
            version: String::new(),
            hash: String::new(),
        },
        experiment: source(),
        model: source(),
        replications: ReplicationRange {
            min: 3,
            max: 3,
            until: None,
        },
        metrics: Vec::new(),
        set: Vec::new(),
        axes: axes
            .iter()
            .map(|(path, kind, _)| AxisOutline {
                path: (*path).to_owned(),
                kind: *kind,
            })
            .collect(),
        cells: cells
            .iter()
            .enumerate()
            .map(|(index, cell)| Cell {
                index,
                key: String::new(),
                seed: 1,
                values: values(cell),
                labels: values(cell),
            })
            .collect(),
        stopped: None,
    };
    let record = SweepRecord::new(&outline, results);
    (outline, record)
}

/// All combinations.
pub(crate) fn grid(axes: &[Axis<'_>]) -> (Outline, SweepRecord) {
    let mut cells: Vec<Vec<usize>> = vec![Vec::new()];
    for (.., values) in axes {
        let longer = cells.iter().flat_map(|cell| {
            (0..values.len()).map(move |at| {
                let mut cell = cell.clone();
                cell.push(at);
                cell
            })
        });
        cells = longer.collect();
    }
    swept(axes, &cells)
}

/// Gives all cells these objectives, each a metric and its target, and judges them by their intervals.
pub(crate) fn judged(record: &mut SweepRecord, targets: &[(&str, f64)]) {
    for result in &mut record.results {
        let objectives = Vec::from_iter(targets.iter().map(|&(metric, target)| {
            let at = result
                .figures
                .iter()
                .position(|figure| figure.name == metric)
                .unwrap();
            let (workload, name) = metric.split_once('.').unwrap();
            let objective = Objective {
                objective: name.into(),
                workload: workload.into(),
                target,
                unit: result.figures[at].unit,
                period_s: None,
            };
            let value = result.estimate(at);
            let verdict = match [value.low, value.high].map(|end| objective.is_met_by(end.unwrap()))
            {
                [true, true] => Verdict::Met,
                [false, false] => Verdict::Missed,
                _ => Verdict::Unclear,
            };
            ObjectiveVerdict {
                doubt: None,
                objective,
                value,
                verdict,
            }
        }));
        let any = |verdict: &Verdict| objectives.iter().any(|one| one.verdict == *verdict);
        let verdict = [Verdict::Missed, Verdict::Unclear].into_iter().find(any);
        result.compliance = Some(Compliance {
            verdict: verdict.unwrap_or(Verdict::Met),
            sure: true,
            objectives,
        });
    }
}

/// Circuit breakers, with figures like those of `experiments/which_breaker.yaml`. Only the fourth and the fifth meet the
/// objectives. The fifth gives users a little more, and bystanders much less.
pub(crate) fn breakers() -> (Outline, SweepRecord) {
    let cells = [
        (
            "{window: {consecutive: 1000000}}",
            [0.713, 125.0, 0.938, 893.0, 0.515, 0.555],
        ),
        (
            "{preset: resilience4j}",
            [0.547, 104.0, 0.999_907, 26.3, 0.209, 0.144],
        ),
        (
            "{preset: polly}",
            [0.734, 108.0, 0.994, 550.0, 0.424, 0.417],
        ),
        (
            "{window: {consecutive: 5}, open_for: 5s, half_open_calls: 1}",
            [0.730, 113.0, 1.0, 35.3, 0.332, 0.224],
        ),
        (
            "{window: {consecutive: 5}, open_for: 5s, implementation: failsafe}",
            [0.732, 112.0, 1.0, 90.0, 0.387, 0.332],
        ),
        (
            "{window: {time: 10s}, minimum_calls: 20, open_for: 5s, half_open_calls: 1}",
            [0.729, 107.0, 0.9935, 592.0, 0.392, 0.371],
        ),
    ];
    let figures = [
        ("users.availability", Unit::Ratio),
        ("users.latency.p99", Unit::Milliseconds),
        ("bystanders.availability", Unit::Ratio),
        ("bystanders.latency.p99", Unit::Milliseconds),
        ("services.callee.utilization", Unit::Ratio),
        ("services.callee.wasted", Unit::Ratio),
    ];
    let values = cells.map(|(value, _)| value);
    let (mut outline, record) =
        grid(&[("policies.guarded.circuit_breaker", ValueType::Text, &values)]);
    outline.metrics = figures.map(|(name, _)| name.to_owned()).into();
    let results = record
        .results
        .into_iter()
        .zip(cells)
        .map(|(result, (_, means))| CellResult {
            figures: figures
                .map(|(name, unit)| Figure {
                    name: name.into(),
                    unit,
                })
                .into(),
            values: vec![means.map(Some).into(); 3],
            ..result
        });
    let mut record = SweepRecord::new(&outline, results.collect());
    judged(
        &mut record,
        &[
            ("users.availability", 0.72),
            ("users.latency.p99", 200.0),
            ("bystanders.latency.p99", 200.0),
        ],
    );
    (outline, record)
}
