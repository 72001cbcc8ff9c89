//! A difference in words, in the units that people use for it. The verdict itself comes from the record.

use crate::units::{NOTHING, figure};
use itertools::Itertools;
use study::compare::{Comparison, Difference, Verdict};
use study::objectives::Harm;
use study::{Better, Unit, is_of_workload};

/// A difference as people write it: `0.31 ± 0.04` `points`.
pub(crate) struct Amount {
    /// Both rounded to the precision of the half-width, in the unit below.
    difference: String,
    half: Option<String>,
    pub(crate) unit: &'static str,
}

/// The factor from a record's unit to the one that suits a difference of this size, and that unit's name.
pub(crate) fn scale(unit: Unit, size: f64) -> (f64, &'static str) {
    match unit {
        Unit::Ratio => (100.0, "points"),
        Unit::PerSecond => (1.0, "/s"),
        Unit::Count => (1.0, ""),
        Unit::Milliseconds if size >= 1000.0 => (1e-3, "s"),
        Unit::Milliseconds if size > 0.0 && size < 0.1 => (1e3, "µs"),
        Unit::Milliseconds => (1.0, "ms"),
    }
}

impl Amount {
    /// An amount from a difference and its half-width.
    pub(crate) fn of(unit: Unit, difference: f64, half: Option<f64>) -> Self {
        let half = half.filter(|half| half.is_finite());
        let (scale, unit) = scale(unit, difference.abs().max(half.unwrap_or(0.0)));
        let difference = difference * scale;
        let half = half.map(|half| half * scale);
        let places = match half.filter(|half| *half > 0.0) {
            Some(half) => decimals(half, difference.abs() < 2.0 * half),
            None => decimals(difference / 10.0, false),
        };
        let rounded = format!("{difference:.places$}");

        Self {
            // A difference that is rounded to zero has no direction.
            difference: if is_zero(&rounded) {
                rounded.trim_start_matches('-').to_owned()
            } else {
                rounded
            },
            half: half.map(|half| format!("{half:.places$}")),
            unit,
        }
    }

    /// `0.31 ± 0.04 points`, without a sign, for sentences that state the direction.
    pub(crate) fn size(&self) -> String {
        let size = self.difference.trim_start_matches('-');
        self.with_unit(size)
    }

    /// `+0.31 ± 0.04 points`.
    pub(crate) fn signed(&self) -> String {
        if self.difference.starts_with('-') || is_zero(&self.difference) {
            self.with_unit(&self.difference)
        } else {
            format!("+{}", self.size())
        }
    }

    fn with_unit(&self, number: &str) -> String {
        let half = self.half.as_ref();
        let half = half.map_or_else(String::new, |half| format!(" ± {half}"));
        with_unit(&format!("{number}{half}"), self.unit)
    }
}

fn is_zero(number: &str) -> bool {
    number.chars().all(|letter| "-0.".contains(letter))
}

/// `3 ms`, `3/s`.
pub(crate) fn with_unit(number: &str, unit: &str) -> String {
    let gap = if matches!(unit, "" | "/s") { "" } else { " " };
    format!("{number}{gap}{unit}")
}

/// The number of decimals that shows one digit of a half-width; two digits if the first is 1 or 2, or if `close`
/// is set: a digit then decides on which side of zero the interval ends.
fn decimals(half: f64, close: bool) -> usize {
    let half = half.abs();
    if half == 0.0 {
        return 0;
    }
    let magnitude = half.log10().floor();
    let lead = half / 10f64.powf(magnitude);
    let digits = if lead < 2.95 || close { 1.0 } else { 0.0 };
    (digits - magnitude).clamp(0.0, 6.0) as usize
}

/// A metric in words: `availability`, `p99`, or `p99 of admins` if there are several workloads. Other metrics
/// keep their names.
pub(crate) fn metric(name: &str, several: bool) -> String {
    if let Some(call) = repeated_call(name) {
        return format!("attempts per call {call}");
    }
    if let Some(words) = harm(name).or_else(|| cascade(name, several)) {
        return words;
    }
    if let Some((what, step)) = consistency(name) {
        return if several {
            format!("{what} of {step}")
        } else {
            what.to_owned()
        };
    }
    if let Some((queue, statistic)) = name
        .strip_prefix("queues.")
        .and_then(|rest| rest.split_once(".delay."))
    {
        return format!("{} delay of {queue}", statistic.replace('_', "."));
    }
    if let Some(statistic) = name.strip_prefix("orders.completion.") {
        return format!("{} order completion", statistic.replace('_', "."));
    }
    if !is_of_workload(name) {
        return name.to_owned();
    }
    const LATENCIES: [(&str, &str); 3] = [
        (".latency.mean", "mean latency"),
        (".latency.max", "longest latency"),
        (".latency.p99_9", "p99.9"),
    ];
    const OTHERS: [&str; 4] = [".availability", ".goodput", ".throughput", ".degraded"];
    let (workload, what) = if let Some((end, what)) = LATENCIES.iter().find(|l| name.ends_with(l.0))
    {
        (name.strip_suffix(end), (*what).to_owned())
    } else if let Some((workload, quantile)) = name.rsplit_once(".latency.") {
        (Some(workload), quantile.to_owned())
    } else if let Some((workload, kind)) = name.rsplit_once(".failed.") {
        (Some(workload), format!("failures by {kind}"))
    } else if let Some(end) = OTHERS.iter().find(|end| name.ends_with(**end)) {
        let what = match *end {
            ".degraded" => "degraded responses",
            other => &other[1..],
        };
        (name.strip_suffix(end), what.to_owned())
    } else {
        (None, name.to_owned())
    };
    match workload {
        Some(workload) if several => format!("{what} of {workload}"),
        _ => what,
    }
}

/// `time to recover of users`, `collateral failures`; `None` for other metrics.
pub(super) fn cascade(metric: &str, several: bool) -> Option<String> {
    let (subject, figure) = metric.rsplit_once('.')?;
    let of = subject
        .strip_prefix("queues.")
        .or(several.then_some(subject))
        .map(|name| format!(" of {name}"))
        .unwrap_or_default();
    Some(match (subject, figure) {
        ("cascade", "collateral") => "collateral failures".to_owned(),
        ("cascade", "services") => "blast radius".to_owned(),
        ("cascade", "amplification") => "load amplification".to_owned(),
        (_, "time_to_recover") => format!("time to recover{of}"),
        (_, "recovered") => format!("recovered runs{of}"),
        _ => return None,
    })
}

/// `wrong orders`, `lost messages of mail`; `None` if the metric is no harm.
pub(super) fn harm(metric: &str) -> Option<String> {
    let (of, harm) = metric.rsplit_once('.')?;
    let (kind, name) = of.split_once('.').unwrap_or(("", of));
    Some(match (Harm::named(harm)?, kind) {
        (Harm::Wrong, _) => "wrong orders".to_owned(),
        (Harm::Lost, "queues") => format!("lost messages of {name}"),
        (Harm::Stuck, "transactions") => format!("stuck transactions of {name}"),
        (Harm::Hanging, _) => format!("hanging users of {name}"),
        (Harm::Growth, _) => format!("the growth of the backlog of {name}"),
        _ => return None,
    })
}

/// What a metric says about consistency, and the transaction step that it is of; `None` for other metrics.
pub(super) fn consistency(metric: &str) -> Option<(&str, &str)> {
    let (step, key) = metric.strip_prefix("transactions.")?.rsplit_once('.')?;
    let what = match key {
        "anomalies" | "compensations" => key,
        "longest_half_done" => "max time half done",
        "longest_in_doubt" => "max time in doubt",
        _ => return None,
    };
    Some((what, step))
}

/// Whether the metrics are of more than one workload, or more than one transaction step.
pub(crate) fn several(record: &Comparison) -> bool {
    let mut workloads: Vec<&str> = (record.differences.iter())
        .filter(|d| is_of_workload(&d.metric))
        .filter_map(|d| {
            let cut = [".latency.", ".failed."]
                .iter()
                .find_map(|p| d.metric.rsplit_once(p));
            cut.or_else(|| d.metric.rsplit_once('.'))
                .map(|(workload, _)| workload)
        })
        .collect();
    workloads.dedup();
    let steps = record
        .differences
        .iter()
        .filter_map(|difference| consistency(&difference.metric));
    workloads.len() > 1 || !steps.map(|(_, step)| step).all_equal()
}

/// Whether a difference is more than chance.
pub(crate) fn is_significant(d: &Difference) -> bool {
    matches!(
        d.verdict,
        Verdict::Better | Verdict::Worse | Verdict::More | Verdict::Less
    )
}

/// The call whose attempts a metric counts: `shop->bank.pay`.
pub(crate) fn repeated_call(metric: &str) -> Option<&str> {
    metric
        .strip_prefix("calls.")?
        .strip_suffix(".amplification")
}

/// Whether a verdict is not what it seems: a gain in availability that only degraded answers make, or a latency that
/// changes with the requests that succeed.
pub(crate) fn is_doubtful(record: &Comparison, d: &Difference) -> bool {
    d.verdict == Verdict::Better && (is_only_degraded(d) || has_fewer_successes(record, d))
}

/// Whether a throughput differs only as more or fewer requests are sent: availability and latency do not go with it.
pub(super) fn is_load(record: &Comparison, d: &Difference) -> bool {
    let Some(workload) = d.metric.strip_suffix("throughput") else {
        return false;
    };
    let own = |figure: &'static str| {
        record.differences.iter().filter(move |other| {
            let rest = other.metric.strip_prefix(workload);
            other.setting == d.setting && rest.is_some_and(|rest| rest.starts_with(figure))
        })
    };
    let relative = |d: &Difference| Some(d.mean? / d.baseline?);
    let by_failures = own("availability").find_map(|it| Some(relative(it)? / relative(d)?));
    by_failures.is_some_and(|part| part < 0.1) && own("latency.").all(|it| it.verdict != d.verdict)
}

/// Whether a latency is that of a setting in which more requests fail.
fn has_fewer_successes(record: &Comparison, d: &Difference) -> bool {
    let Some((workload, _)) = d.metric.rsplit_once(".latency.") else {
        return false;
    };
    let availability = format!("{workload}.availability");
    record.differences.iter().any(|other| {
        other.setting == d.setting
            && other.metric == availability
            && other.verdict == Verdict::Worse
    })
}

/// The verdict on one difference of a comparison, and what has to be known about it.
pub(crate) fn verdict(record: &Comparison, d: &Difference, several: bool) -> String {
    let caveat = match d.verdict {
        Verdict::Better if is_load(record, d) => ", as more requests are sent",
        Verdict::Worse if is_load(record, d) => ", as fewer requests are sent",
        Verdict::More if d.better == Better::Less => ", but serves requests that failed before",
        Verdict::Less if d.better == Better::Less => ", but fewer requests succeed",
        Verdict::Better if has_fewer_successes(record, d) => ", but fewer requests succeed",
        _ => "",
    };
    sentence(d, several) + caveat
}

/// The verdict on one difference alone: `availability 99.9 % → 99.6 %`.
pub(super) fn sentence(d: &Difference, several: bool) -> String {
    let what = metric(&d.metric, several);
    match d.verdict {
        Verdict::Better | Verdict::Worse | Verdict::More | Verdict::Less => {
            let values = before_and_after(
                d.unit,
                d.baseline.unwrap_or_default(),
                d.value.unwrap_or_default(),
            );
            format!("{what} {}{}", values.join(" → "), degraded_part(d))
        }
        Verdict::Same => format!("{what} is the same in every replication"),
        Verdict::Unknown if d.pairs > 1 => format!("{what} is not judged: a run did not finish"),
        Verdict::Unknown => format!("{what} was measured in fewer than two pairs"),
        Verdict::Indistinguishable => {
            let seen = Amount::of(d.unit, d.detectable.unwrap_or_default(), None);
            format!(
                "{what} is not distinguishable (±{} would have been detected)",
                seen.size()
            )
        }
    }
}

/// Each has the digits that tell it from the other.
fn before_and_after(unit: Unit, old: f64, new: f64) -> [String; 2] {
    [figure(old, unit, Some(new)), figure(new, unit, Some(old))]
}

/// `availability rises from 83.4 % to 100 %`.
pub(crate) fn from_to(what: &str, unit: Unit, old: f64, new: f64) -> String {
    let verb = if new > old { "rises" } else { "falls" };
    let [from, to] = before_and_after(unit, old, new);
    format!("{what} {verb} from {from} to {to}")
}

/// How large a difference is, on one scale for all units: the logarithm of the factor by which the metric changes. For
/// a share, that is the factor by which its odds change: 99 % to 99.9 % is about as large as 10 % to 50 %.
pub(super) fn effect_size(d: &Difference) -> f64 {
    // Below these amounts, a factor means little to users.
    let negligible = match d.unit {
        Unit::Ratio => 1e-4,
        Unit::Milliseconds | Unit::PerSecond | Unit::Count => 1.0,
    };
    let amount = |value: f64| match d.unit {
        Unit::Ratio => (value.abs() + negligible) / ((1.0 - value).abs() + negligible),
        _ => value.abs() + negligible,
    };
    let both = d.baseline.zip(d.value);
    both.map_or(0.0, |(old, new)| (amount(new) / amount(old)).ln().abs())
}

/// Whether an availability is better, or worse, only because of degraded answers.
fn is_only_degraded(d: &Difference) -> bool {
    d.full.is_some_and(|full| match d.verdict {
        Verdict::Better => !full.is_gain(),
        Verdict::Worse => !full.is_loss(),
        _ => false,
    })
}

/// A p-value: `0.012`, `<0.001`.
pub(crate) fn p_value(p: f64) -> String {
    match p {
        p if p < 0.001 => "<0.001".to_owned(),
        p if p < 0.1 => format!("{p:.3}"),
        p => format!("{p:.2}"),
    }
}

/// How much of a gain or a loss is degraded answers, in words.
fn degraded_part(d: &Difference) -> String {
    let is_gain = d.verdict == Verdict::Better;
    let sign = if is_gain { 1.0 } else { -1.0 };
    let part = d.mean.zip(d.full).map(|(all, of)| sign * (all - of.mean));
    let part = part.filter(|part| *part > d.half_width.unwrap_or(0.0));
    let size = part.map(|part| Amount::of(d.unit, part, None).size());
    match (is_gain, size) {
        (true, _) if is_only_degraded(d) => ", but only by degraded responses".to_owned(),
        (true, Some(size)) => format!(", {size} of that by degraded responses"),
        (false, _) if is_only_degraded(d) => {
            ": these requests now fail, where they got a degraded response".to_owned()
        }
        (false, Some(size)) => {
            format!(": these requests now fail, and {size} of them got a degraded response before")
        }
        (_, None) => String::new(),
    }
}

/// A difference for a table: `+0.31 ± 0.04 points`.
pub(crate) fn signed(d: &Difference) -> String {
    let amount = d.mean.map(|mean| Amount::of(d.unit, mean, d.half_width));
    amount.map_or(NOTHING.into(), |amount| amount.signed())
}
