//! Why a verdict is unclear, and what would settle it.

use super::{Criterion, Objective};
use crate::key::Figure;
use crate::metrics::{Basis, Unit};
use crate::observed::per;
use crate::sample::{Bounds, ENOUGH_STRIKES, ERROR, Recurring, Sample, Tally};
use record::{Doubt, Withheld};
use stats::student_t_quantile;

/// Advice asks for this many times the least that could do, so that chance does not spoil it.
const RESERVE: f64 = 1.5;
/// More than this many times the effort is not advised.
const HOPELESS: f64 = 100.0;
/// The fewest replications that are advised.
const MIN_REPLICATIONS: f64 = 5.0;

pub(super) const UNFINISHED: &str = "the run did not finish";
pub(super) const NO_REQUESTS: &str = "no request was made in the measured time";
pub(super) const NO_MESSAGES: &str = "no message was published in the measured time";
pub(super) const AFTERMATH: &str = "the run cannot tell how many failures go on outside of its incidents; try a longer `run.duration` or more runs";
pub const NOT_STEADY: &str = "a longer run may be worse";

/// For an objective whose bounds are on both sides of its limit, or that a fault has not put to the test.
pub(super) fn doubt(criterion: &Criterion, sample: &Sample<'_>, bounds: &Bounds) -> String {
    let (tally, objective) = (sample.tally, &criterion.objective);
    let rarest = tally
        .seldom()
        .max_by(|a, b| a.cycle_s.total_cmp(&b.cycle_s));
    if let Some(fault) = rarest {
        return seldom(fault, tally);
    }
    if bounds.withheld == Some(Withheld::Unsent) {
        return "closed users stopped sending while they waited, so most slow requests are missing; shorten the waits, or state the load as `arrivals`".to_owned();
    }
    if tally.collapses > 0 && criterion.is_met(bounds.value) {
        return collapse(objective, tally);
    }
    let measured = tally.seconds() * f64::from(tally.replications);
    if let Some(bursts) = tally.seldom_bursts().next() {
        let remedy = remedy(tally, bursts.needed_s / measured);
        return format!("the run has too few traffic bursts; {remedy}");
    }
    let spell = match sample.metrics[criterion.at].basis() {
        Basis::Share(of) => tally.spell(of),
        Basis::Time(of, _) => tally.spell(Some(of)),
        _ => 0.0,
    };
    if spell > 0.0 {
        let (spell, count) = (duration(spell), (measured / spell).ceil());
        return format!(
            "slower requests can take all its slots for about {spell}, and the runs cover only {count} such periods; {}",
            remedy(tally, 10.0 / RESERVE)
        );
    }
    if let (Some(Withheld::FewRequests), Basis::Time(of, statistic)) =
        (bounds.withheld, sample.metrics[criterion.at].basis())
    {
        let count = tally.times(of).map_or(0, |times| times.count());
        let needed = -libm::log(ERROR) / statistic.tail();
        let remedy = remedy(tally, needed / count.max(1) as f64);
        return format!("{count} values are too few for this percentile; {remedy}");
    }
    let is_good = criterion.is_met(bounds.value);
    let end = if is_good == objective.is_least() {
        bounds.low
    } else {
        bounds.high
    };
    let ratio = ((end - bounds.value) / (objective.target - bounds.value)).abs();
    if objective.unit == Unit::Ratio && objective.bad_share(bounds.value) == 0.0 {
        let what = match objective.key().figure {
            Figure::Lost => "messages was lost",
            Figure::LostWrites => "writes was lost",
            Figure::Wrong => "orders went wrong",
            Figure::Degraded => "requests was degraded",
            Figure::Availability => "requests failed",
            _ => "cases went wrong",
        };
        let none = format!("none of {} {what}", tally.trials(criterion.at));
        if objective.bad_share(objective.target) <= 0.0 {
            return format!("{none}, but no run can show that none ever will; allow a small share");
        }
        let allowed = objective.bad_share(objective.target) * tally.trials(criterion.at) as f64;
        let why = if allowed < -libm::log(ERROR) {
            "they are too few"
        } else {
            "a rare incident is not ruled out"
        };
        let times = ratio.max(-libm::log(ERROR) / allowed);
        return format!("{none}, but {why}; {}", remedy(tally, times));
    }
    if !bounds.is_sure {
        let remedy = remedy(tally, 1.0);
        // A percentile may be far from its limit, while the share of requests above that limit is close to the allowed one.
        return match sample.metrics[criterion.at].basis() {
            Basis::Time(_, statistic) => {
                let allowed = (1e3 * statistic.tail()).round() / 10.0;
                format!(
                    "one run cannot tell whether over {allowed} % are slower than the SLO; {remedy}"
                )
            }
            _ => no_interval(),
        };
    }
    // Student's factor shrinks with more replications, too.
    let t = |replications: f64| student_t_quantile(1.0 - ERROR, replications - 1.0);
    let shrinks = match f64::from(tally.replications) {
        few @ 2.0..MIN_REPLICATIONS => t(MIN_REPLICATIONS) / t(few),
        _ => 1.0,
    };
    let times = (ratio * shrinks).powi(2);
    if times > HOPELESS {
        let remedy = remedy(tally, 9.0 / RESERVE);
        return format!(
            "the interval is much wider than the distance to the SLO; {remedy} to make it a third as wide"
        );
    }
    format!(
        "the 95 % interval includes the SLO; {}",
        remedy(tally, times)
    )
}

fn collapse(objective: &Objective, tally: &Tally) -> String {
    let times = tally.collapse_share() / objective.bad_requests().1.max(f64::MIN_POSITIVE);
    let replications = round_up(f64::from(tally.replications) * (RESERVE * times).clamp(2.0, 1e4))
        .max(MIN_REPLICATIONS);
    format!(
        "the system can collapse after a backlog a little larger than in these runs; limit its retries or its queues, or try `--replications {replications}`"
    )
}

/// For an objective that the only run has met, without an interval.
pub(super) fn no_interval() -> String {
    format!("one run cannot tell; try `--replications {MIN_REPLICATIONS}`")
}

/// Why a run misses an SLO whose error budget it has not used up by itself. `value` is the share over the whole period.
pub(super) fn overspent(objective: &Objective, sample: &Sample<'_>, value: f64) -> Option<String> {
    objective
        .period_s
        .filter(|period_s| *period_s > sample.tally.seconds())?;
    let times = per(
        objective.bad_share(value),
        objective.bad_share(objective.target),
    )?;
    Some(format!(
        "with what goes on after the run, the period takes {times:.1} times its error budget"
    ))
}

/// What is said of a limit that a search has set itself.
pub fn default_limit(limit: &Objective) -> Doubt {
    Doubt::default_limit(&limit.metric(), &format!("slo.{}", limit.objective))
}

/// `the fault "crash db" never struck; …`.
pub fn seldom(fault: &Recurring, tally: &Tally) -> String {
    let struck = match fault.strikes.count {
        0 => "never struck".to_owned(),
        1 => "struck only once".to_owned(),
        n => format!("struck only {n} times"),
    };
    let strikes = RESERVE * ENOUGH_STRIKES as f64 / f64::from(tally.replications.max(1));
    let warmup = tally.duration.as_secs_f64() - tally.seconds();
    format!(
        "the fault `{}` {struck}, and {ENOUGH_STRIKES} strikes are needed; try `run.duration: {}`",
        fault.label,
        duration(warmup + (strikes + 1.0) * fault.cycle_s)
    )
}

/// How to measure this many times as much.
fn remedy(tally: &Tally, times: f64) -> String {
    let times = (RESERVE * times).max(2.0);
    let replications = round_up(f64::from(tally.replications) * times).max(MIN_REPLICATIONS);
    if tally.is_steady && (tally.replications == 1 || replications > 100.0) {
        let seconds = tally.duration.as_secs_f64() + (times - 1.0) * tally.seconds();
        format!("try `run.duration: {}`", duration(seconds))
    } else {
        format!("try `--replications {replications}`")
    }
}

/// As a model has it, rounded up: `45s`, `20m`, `120h`.
fn duration(seconds: f64) -> String {
    match seconds {
        ..120.0 => format!("{}s", round_up(seconds)),
        ..7200.0 => format!("{}m", round_up(seconds / 60.0)),
        _ => format!("{}h", round_up(seconds / 3600.0)),
    }
}

/// To a whole number with two digits that count.
fn round_up(number: f64) -> f64 {
    let step = libm::exp10(libm::floor(libm::log10(number) - 1.0)).max(1.0);
    (number / step).ceil() * step.round()
}
