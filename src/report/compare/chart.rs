//! The differences of a comparison, with their intervals. Each metric has its own scale, as milliseconds and
//! percentage points cannot share one; zero is in the middle of each.

use super::changes;
use super::sentences::{effect_size, is_doubtful, is_noticed, is_significant, key, several};
use itertools::Itertools;
use media::Error;
use media::chart::picture::{Body, Column, Interval, Picture};
use media::chart::plot::{Axis, Color, measure};
use media::chart::round::{decimals, multiples, round_step};
use media::chart::{Chart, slide};
use media::units::amount::{Amount, scale, with_unit};
use media::units::{listed, only_if};
use media::words::metric::metric;
use media::words::slo::missing;
use sorted::Ordered;
use study::compare::{Comparison, Difference, SettingRecord, Verdict};
use study::{Kind, Unit};

/// Of more metrics, those with the largest differences are drawn, and those of users first.
const MAX_METRICS: usize = 6;

pub fn picture(record: &Comparison) -> Picture {
    let names: Vec<&str> = record.settings.iter().map(|s| s.name.as_str()).collect();
    let (first, rest) = names.split_first().unwrap_or((&"", &[]));
    let rows = Vec::from_iter(record.settings.iter().skip(1).map(|one| label(record, one)));
    let title = match &rows[..] {
        [one] => format!("{one} against {first}"),
        all => format!("{} settings against {first}", all.len()),
    };
    let what = match record.family {
        0 | 1 => "difference and its 95 % interval".to_owned(),
        n => format!("differences with simultaneous 95 % intervals ({n} of them)"),
    };
    // Of many metrics, those that hardly differ would only take the room of the others.
    let all = || record.differences.iter();
    let is_crowded = all().map(|d| &d.metric).unique().count() > MAX_METRICS;
    let size = |d: &Difference| only_if(is_crowded && is_significant(d), effect_size(d));
    let has_main = is_crowded && all().any(is_noticed);
    let shown = all().filter(|d| !has_main || is_noticed(d));
    let by_size = shown.ordered_by(|a, b| {
        (key(a).kind != Kind::Workload && is_crowded)
            .cmp(&(key(b).kind != Kind::Workload && is_crowded))
            .then(size(b).total_cmp(&size(a)))
    });
    let metrics = by_size.map(|it| &*it.metric).unique().take(MAX_METRICS);
    let several = several(record);
    let columns = metrics.map(|name| {
        let of = |setting: &&str| {
            let mut all = record.differences.iter();
            all.find(|d| d.metric == name && d.setting == **setting)
        };
        let differences: Vec<Option<&Difference>> = rest.iter().map(of).collect();
        Column {
            name: metric(name, several),
            axis: axis(&differences),
            target: None,
            cells: Vec::from_iter(differences.into_iter().map(|d| interval(record, d?))),
        }
    });
    let mut about = format!("{what} · green: better, orange: worse");
    let is_neither = |it: &Difference| matches!(it.verdict, Verdict::More | Verdict::Less);
    if record.differences.iter().any(is_neither) {
        about += ", blue: neither";
    }
    if record.differences.iter().any(|it| is_doubtful(record, it)) {
        about += ", grey: only by degraded or missing responses";
    }
    about += ", hollow: not significant";
    about += only_if(is_crowded, " · differences.csv has all metrics");
    let others = record.settings.iter().skip(1);
    let verdicts = others.map(|setting| Some(setting.objectives.as_ref()?.verdict));
    let body = Body::intervals(rows.into_iter().zip(verdicts), columns.collect());
    Picture::new("differences", &title, &about, body)
}

/// The name of a setting. One that has only a letter gets its changes, too: `B (timeout=50ms)`.
fn label(record: &Comparison, setting: &SettingRecord) -> String {
    let changes = changes(setting, &record.settings[0])
        .into_iter()
        .filter_map(|change| {
            let (path, value) = change.split_once('=')?;
            Some(format!("{}={value}", path.rsplit('.').next()?))
        });
    match listed(changes, 2, ", ").filter(|_| setting.name.len() == 1) {
        Some(changes) => format!("{} ({changes})", setting.name),
        None => setting.name.clone(),
    }
}

fn interval(record: &Comparison, d: &Difference) -> Option<Interval> {
    let mean = d.mean?;
    Some(Interval {
        mean,
        low: d.low.unwrap_or(mean),
        high: d.high.unwrap_or(mean),
        text: Amount::of(d.unit, mean, d.half_width).signed(),
        color: match d.verdict {
            Verdict::Better if is_doubtful(record, d) => Color::Grey,
            Verdict::Better => measure::SUCCEEDED.color,
            Verdict::Worse => measure::FAILED.color,
            Verdict::More | Verdict::Less => Color::Blue,
            Verdict::Indistinguishable | Verdict::Same | Verdict::Unknown => Color::Grey,
        },
        is_hollow: matches!(d.verdict, Verdict::Indistinguishable | Verdict::Same),
    })
}

/// An axis that includes all intervals.
fn axis(differences: &[Option<&Difference>]) -> Axis {
    let known = || differences.iter().flatten();
    let ends = known().flat_map(|d| [d.mean, d.low, d.high]).flatten();
    let ends = ends.filter(|end| end.is_finite());
    let far = ends.fold(0.0, |far: f64, end| far.max(end.abs()));
    around_zero(known().next().map_or(Unit::Count, |d| d.unit), far)
}

/// An axis that reaches so `far` to both sides of zero, with marks in the unit of a difference.
pub(crate) fn around_zero(unit: Unit, far: f64) -> Axis {
    let (factor, unit_name) = scale(unit, far);
    if far == 0.0 {
        return Axis::linear(unit.into(), -1.0, 1.0).marked(vec![(0.0, "0".to_owned())]);
    }
    let (low, high) = (-1.08 * far, 1.08 * far);
    // At least one mark on each side, and at most three.
    let step = round_step(far * factor, 2.8);
    let places = decimals(step);
    let ticks = multiples(low * factor, high * factor, step).into_iter();
    let ticks = ticks.map(|tick| match tick {
        0.0 => (0.0, "0".to_owned()),
        _ => (
            tick / factor,
            with_unit(&format!("{tick:+.places$}"), unit_name),
        ),
    });
    Axis::linear(unit.into(), low, high).marked(ticks.collect())
}

/// The chart of a comparison, `differences`: each difference with its interval.
///
/// # Errors
/// When it cannot be drawn, which is a defect of this crate.
pub(crate) fn draw(record: &Comparison) -> Result<Chart, Error> {
    slide::draw(&picture(record), &alarm(record))
}

/// The settings that miss their objectives: one that is better than the first may still be not good enough.
pub fn alarm(record: &Comparison) -> String {
    let settings = record.settings.iter();
    let missed = settings.filter(|one| {
        one.objectives
            .as_ref()
            .is_some_and(|of| of.verdict == study::objectives::Verdict::Missed)
    });
    match Vec::from_iter(missed.map(|one| &*one.name))[..] {
        [] => String::new(),
        [one] => format!("{one} misses an SLO"),
        ref many => missing(many.len(), record.settings.len(), "settings"),
    }
}
