//! A difference in words, in the units that people use for it. The verdict itself comes from the record.

use itertools::Itertools;
use media::units::NOTHING;
use media::units::amount::Amount;
use media::words::metric::{before_and_after, metric};
use study::compare::{Comparison, Difference, Verdict};
use study::{Better, Figure, Kind, MetricKey, Unit};

/// Only a result of another version can have a metric that is unknown here. It counts as a detail of a service.
pub(super) fn key(d: &Difference) -> MetricKey<'_> {
    MetricKey::parse(&d.metric).unwrap_or(Kind::Service.key(&d.metric, Figure::Other("unknown")))
}

/// The differences of the same setting and component, each with its figure.
pub(super) fn beside<'r>(
    record: &'r Comparison,
    d: &'r Difference,
) -> impl Iterator<Item = (Figure, &'r Difference)> {
    let (own, all) = (key(d), record.differences.iter());
    all.filter(|other| other.setting == d.setting)
        .filter_map(move |other| {
            let key = key(other);
            (key.with(own.figure) == own).then_some((key.figure, other))
        })
}

/// Whether a metric shows what the protocol of a transaction costs in consistency.
pub(super) fn is_consistency(figure: Figure) -> bool {
    matches!(
        figure,
        Figure::Anomalies
            | Figure::Compensations
            | Figure::LeftHalfDone
            | Figure::LeftInDoubt
            | Figure::LongestHalfDone
            | Figure::LongestInDoubt
    )
}

/// Whether lost work or degraded responses only repeat what the sentence on the availability says.
pub(super) fn is_implied(record: &Comparison, d: &Difference) -> bool {
    beside(record, d).any(|(figure, other)| {
        figure == Figure::Availability
            && match key(d).figure {
                Figure::LostWork => other.verdict == d.verdict,
                Figure::Degraded => is_significant(other) && !degraded_part(other).is_empty(),
                _ => false,
            }
    })
}

/// Whether the metrics are of more than one workload, or more than one transaction step.
pub(crate) fn several(record: &Comparison) -> bool {
    let keys = Vec::from_iter(record.differences.iter().unique_by(|d| &d.metric).map(key));
    [Kind::Workload, Kind::Transaction].into_iter().any(|kind| {
        !keys
            .iter()
            .filter(|key| key.kind == kind)
            .map(|key| key.component)
            .all_equal()
    })
}

/// Whether a difference is more than chance.
pub(crate) fn is_significant(d: &Difference) -> bool {
    matches!(
        d.verdict,
        Verdict::Better | Verdict::Worse | Verdict::More | Verdict::Less
    )
}

/// Whether a difference is significant, and at least about 10 % of the value. Smaller ones would only fill the table.
pub(super) fn is_noticed(d: &Difference) -> bool {
    is_significant(d) && effect_size(d) >= 0.1
}

/// The call whose attempts a metric counts: `shop->bank.pay`.
pub(crate) fn repeated_call(metric: &str) -> Option<&str> {
    let key = MetricKey::parse(metric)?;
    ((key.kind, key.figure) == (Kind::Call, Figure::Amplification)).then_some(key.component)
}

/// Whether a verdict is not what it seems: a gain in availability that only degraded answers make, or a latency that
/// changes with the requests that succeed.
pub(crate) fn is_doubtful(record: &Comparison, d: &Difference) -> bool {
    d.verdict == Verdict::Better && (is_only_degraded(d) || has_fewer_successes(record, d))
}

/// Whether a throughput differs only as more or fewer requests are sent: availability and latency do not go with it.
pub(super) fn is_load(record: &Comparison, d: &Difference) -> bool {
    let relative = |d: &Difference| Some(d.mean? / d.baseline?);
    let is_slight = |other| {
        relative(other)
            .zip(relative(d))
            .is_some_and(|(part, all)| part / all < 0.1)
    };
    key(d).figure == Figure::Throughput
        && beside(record, d)
            .any(|(figure, other)| figure == Figure::Availability && is_slight(other))
        && !beside(record, d).any(|(figure, other)| {
            matches!(figure, Figure::Latency(_)) && other.verdict == d.verdict
        })
}

/// Whether a latency, or the peak load of a cascade, is that of a setting in which more requests fail.
fn has_fewer_successes(record: &Comparison, d: &Difference) -> bool {
    let own = key(d);
    let is_peak = (own.kind, own.figure) == (Kind::Cascade, Figure::Amplification);
    record.differences.iter().any(|other| {
        (&other.setting, key(other).figure, other.verdict)
            == (&d.setting, Figure::Availability, Verdict::Worse)
            && (is_peak || own.is_latency() && own.component == key(other).component)
    })
}

/// The verdict on one difference of a comparison, and what has to be known about it.
pub(crate) fn verdict(record: &Comparison, d: &Difference, several: bool) -> String {
    let is_time = (d.unit, d.better) == (Unit::Milliseconds, Better::Less);
    let caveat = match d.verdict {
        Verdict::Better if is_load(record, d) => ", as more requests are sent",
        Verdict::Worse if is_load(record, d) => ", as fewer requests are sent",
        Verdict::More if is_time => ", but serves requests that failed before",
        Verdict::Less if is_time => ", but fewer requests succeed",
        Verdict::Better if has_fewer_successes(record, d) => ", but fewer requests succeed",
        _ => "",
    };
    sentence(d, several) + caveat
}

/// The verdict on one difference alone: `availability 99.9 % → 99.6 %`.
pub fn sentence(d: &Difference, several: bool) -> String {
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
        Verdict::Same => format!("{what} equals the baseline's in every run"),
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

/// How large a difference is, on one scale for all units: the logarithm of the factor by which the metric changes. For
/// a share, that is the factor by which its odds change: 99 % to 99.9 % is about as large as 10 % to 50 %.
pub fn effect_size(d: &Difference) -> f64 {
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
