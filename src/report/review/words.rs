//! The figures of a review in words. They have few digits, because a meeting needs no more.

use crate::units::{amount, plural, seconds, significant, three_digits};
use itertools::Itertools;
use study::capacity::{Bottleneck, Limit, Resource};
use study::review::{
    CapacityAfterLoss, Case, Concern, Dependency, Effect, Footprint, Headroom, Level, LoadRow,
    Need, NodesAtPeak, NotRecommended, Overload, Recommendation, Rejection, Retries, Review,
    Together,
};

/// A smaller share of requests is noise, and so is a smaller factor of a latency.
const MIN_SHARE: f64 = 0.01;
const MIN_SLOWER: f64 = 1.5;
/// From this many attempts per call on, retries add to an overload.
const AMPLIFIED: f64 = 1.1;

/// A capacity that changes by less than this share is the same, within the noise.
const SAME_CAPACITY: f64 = 0.05;

pub(crate) fn load(per_second: f64) -> String {
    format!("{} req/s", three_digits(per_second))
}

/// `2.3×`.
pub(crate) fn times(factor: f64) -> String {
    format!(
        "{}×",
        significant(factor, if (0.95..1.05).contains(&factor) { 3 } else { 2 })
    )
}

pub(crate) fn minutes(minutes: f64) -> String {
    if minutes > 0.0 && minutes < 0.1 {
        "<0.1".to_owned()
    } else {
        significant(minutes, 2)
    }
}

pub(crate) fn whole_percent(share: f64) -> String {
    format!(
        "{} %",
        significant(100.0 * share, if share < 0.995 { 2 } else { 3 })
    )
}

/// `in 14 months`.
pub(crate) fn months(months: f64) -> String {
    match months {
        ..=0.0 => "now".to_owned(),
        ..1.0 => "within a month".to_owned(),
        ..60.0 => format!("in {}", plural(months as u64, "month")),
        _ => "in over 5 years".to_owned(),
    }
}

/// When the capacity runs out. If no limit was found, the highest load that was tried is only a lower bound.
pub(crate) fn capacity_months(headroom: &Headroom, left: f64) -> String {
    match months(left) {
        _ if headroom.is_open() && left < 60.0 => {
            format!("in over {}", plural(left as u64, "month"))
        }
        text => text,
    }
}

/// The factor by which the load grows in a month.
pub(crate) fn monthly_growth(record: &Review) -> Option<f64> {
    let grown = record.loads.iter().find(|row| row.level == Level::Grown)?;
    Some((grown.load? / record.peak()?.load?).powf(1.0 / 12.0))
}

/// The months until the growth reaches a load.
pub(crate) fn months_until(record: &Review, rate: f64) -> Option<f64> {
    let monthly = monthly_growth(record).filter(|factor| *factor > 1.0)?;
    Some((rate / record.peak()?.load?).max(1.0).log(monthly))
}

/// When the last load of a review applies.
pub(crate) fn horizon(last: &LoadRow) -> &'static str {
    match last.level {
        Level::Grown => "in a year",
        Level::More => "at +50 %",
        _ => "today",
    }
}

/// ``one `db` instance lost`` for `instance:db-1`, and ``zone `a` lost`` for `zone:a`.
pub(crate) fn lost(without: &str) -> String {
    let (kind, name) = without.split_once(':').unwrap_or(("", without));
    match name.rsplit_once('-') {
        Some((service, _)) if kind == "instance" => format!("one `{service}` instance lost"),
        _ => format!("{kind} `{name}` lost"),
    }
}

/// When the capacity runs out after the first loss that leaves some; `None` if it has run out even without a loss.
pub(crate) fn runway_after_loss(headroom: &Headroom) -> Option<String> {
    headroom.months.filter(|left| *left > 0.0)?;
    let loss = headroom
        .after_loss
        .iter()
        .find(|loss| loss.capacity > 0.0)?;
    let lost = lost(&loss.without);
    Some(match loss.months? {
        ..=0.0 => format!("with {lost}, the SLOs would be missed today"),
        left => format!("with {lost}, it would run out {}", months(left)),
    })
}

/// A sentence for each loss after which no load meets the SLOs, with the reason if it is known.
pub(crate) fn fatal_losses(record: &Review) -> Vec<String> {
    let reason = |loss: &CapacityAfterLoss| {
        let cells = record.loads.iter().flat_map(|row| &row.cells);
        let mut missed = cells.map(|cell| &cell.trial).filter(|trial| !trial.holds);
        match missed.find(|trial| trial.without.as_ref() == Some(&loss.without)) {
            Some(trial) => crate::size::cause(trial),
            None => {
                (!loss.unaware.is_empty()).then(|| "callers keep sending requests to it".to_owned())
            }
        }
    };
    let losses = record
        .headroom
        .iter()
        .flat_map(|headroom| &headroom.after_loss);
    let sentences = losses.filter(|loss| loss.capacity <= 0.0).map(|loss| {
        let reason = reason(loss).map(|reason| format!(": {reason}"));
        format!(
            "With {}, the SLOs would be missed at any load{}.",
            lost(&loss.without),
            reason.unwrap_or_default()
        )
    });
    sentences.collect()
}

/// `peak, 36 req/s`.
pub(crate) fn level(record: &Review, row: &LoadRow) -> String {
    let name = match row.level {
        Level::Today => "today",
        Level::Mean => "mean",
        Level::Peak => "peak",
        Level::Grown => "in a year",
        Level::More if record.peak().is_some_and(|it| it.level == Level::Peak) => "peak + 50 %",
        Level::More => "50 % more",
    };
    row.load
        .map_or(name.to_owned(), |it| format!("{name}, {}", load(it)))
}

pub(crate) fn case(case: Case) -> &'static str {
    match case {
        Case::AllUp => "no faults",
        Case::Instance => "instance loss",
        Case::Node => "node loss",
        Case::Zone => "zone loss",
        Case::Deployment => "deployment",
    }
}

/// The names of a bottleneck's owner and of its resource, such as `catalog` and `workers`.
pub(crate) fn resource(used: &Bottleneck) -> (String, String) {
    let (service, queue) = (&used.service, used.queue.as_ref().unwrap_or(&used.service));
    let (owner, kind) = match (used.resource, &used.pool) {
        _ if let Some(node) = &used.node => return (format!("node {node}"), "CPU".to_owned()),
        _ if used.limit == Some(Limit::RateLimit) => (service, "rate limit"),
        _ if used.limit == Some(Limit::Contention) => (service, "throughput"),
        (Resource::Workers, _) => (service, "workers"),
        (Resource::Cores, _) => (service, "CPU"),
        (Resource::Connections, Some(pool)) => {
            return (service.clone(), format!("`{pool}` connections"));
        }
        (Resource::Connections, None) if used.call.is_none() => (service, "concurrency slots"),
        (Resource::Connections, None) => (service, "bulkhead slots"),
        (Resource::Partition, _) => (queue, "partitions"),
        (Resource::Prefetch, _) => (queue, "prefetch slots"),
        (Resource::Locks, _) => (used.transaction.as_ref().unwrap_or(service), "locks"),
    };
    (owner.clone(), kind.to_owned())
}

/// How bad an effect is, from 0 for none to 3, and what it is.
pub(crate) fn effect(it: &Effect) -> (usize, String) {
    let slower = it.slower.filter(|times| *times >= MIN_SLOWER);
    if it.failed >= MIN_SHARE {
        (
            if it.failed >= 0.5 { 3 } else { 2 },
            format!("{} fail", whole_percent(it.failed)),
        )
    } else if let Some(times) = slower {
        (1, format!("{}× slower", significant(times, 2)))
    } else if it.degraded >= MIN_SHARE {
        (1, "degraded".to_owned())
    } else {
        (0, "no effect".to_owned())
    }
}

/// Whether its loss fails most requests of a workload.
pub(crate) fn is_fatal(dependency: &Dependency) -> bool {
    dependency.effects.iter().any(|it| it.failed >= 0.5)
}

/// The retries that add to an overload.
pub(crate) fn amplified(it: &Overload) -> impl Iterator<Item = &Retries> {
    it.retries.iter().filter(|it| it.attempts >= AMPLIFIED)
}

/// `recovers in 12 s`.
pub(crate) fn recovery(surge: &Overload) -> String {
    let watched = seconds(surge.watched_s);
    let recovery = match surge.recovery_s {
        Some(..=0.0) if surge.comes_back() && surge.lost < MIN_SHARE && surge.harm.is_none() => {
            "is unharmed".to_owned()
        }
        Some(..=0.0) if surge.comes_back() => "recovers at once".to_owned(),
        Some(s) if surge.comes_back() => format!("recovers in {}", seconds(s.ceil())),
        Some(_) => format!(
            "recovers in only {} of {} runs",
            surge.recovered, surge.replications
        ),
        None => format!("is still down after {watched}"),
    };
    let harm = surge.harm.iter().map(crate::size::measured);
    [recovery].into_iter().chain(harm).join(", with ")
}

/// The unit of downtime in `recommendations.csv`, as it was released.
pub(crate) fn downtime_unit(record: &Review) -> &'static str {
    if is_estimate(record) {
        "bad minutes a year at guessed rates"
    } else {
        "bad minutes a year"
    }
}

/// Whether the downtime rests on default failure rates.
pub(crate) fn is_estimate(record: &Review) -> bool {
    record
        .risks
        .as_ref()
        .is_some_and(crate::weakest::has_assumed_rates)
}

/// `halves capacity (182 → 90 req/s)`.
pub(crate) fn capacity_change(before: f64, after: f64) -> String {
    let verb = match after / before {
        ratio if (ratio - 1.0).abs() < SAME_CAPACITY => "hardly changes capacity".to_owned(),
        0.45..0.55 => "halves capacity".to_owned(),
        ratio @ ..1.0 => format!("lowers capacity by {}", whole_percent(1.0 - ratio)),
        _ => "raises capacity".to_owned(),
    };
    format!("{verb} ({} → {})", three_digits(before), load(after))
}

/// What a change does to the metric of a concern.
fn change(record: &Review, against: Concern, before: f64, after: f64) -> String {
    let during = match against {
        Concern::Capacity => return capacity_change(before, after),
        Concern::Outages if after < before => {
            let about = if is_estimate(record) {
                "an estimated "
            } else {
                ""
            };
            return format!(
                "saves {about}{} minutes of downtime a year",
                minutes(before - after)
            );
        }
        Concern::Outages => return "saves no downtime".to_owned(),
        Concern::Overload => "over a run with a surge",
        Concern::OwnFaults if record.own_faults.is_none() => "without faults",
        Concern::OwnFaults => "under the model's own faults",
        Concern::Deployments => "during deployments",
    };
    let [before, after] = [before, after].map(whole_percent);
    format!("{during}, {after} of requests fail or are slow instead of {before}")
}

/// What a recommendation achieves. What was simulated is preferred to an estimate of downtime.
pub(crate) fn benefit(record: &Review, fix: &Recommendation) -> String {
    let is_doubled = |service: &&String| {
        let keys = ["instances", "standby"].map(|key| format!("services.{service}.{key}"));
        keys.iter()
            .any(|path| fix.advice.settings.contains_key(path))
    };
    let doubled = record
        .single_points_of_failure
        .iter()
        .filter(is_doubled)
        .count();
    let lost = |surge: &Overload| {
        whole_percent((1.0 - surge.goodput / (study::review::SURGE * surge.load)).max(0.0))
    };
    let text = match fix.overload.as_ref().zip(record.overloads.last()) {
        Some((after, before)) if after.goodput > before.goodput => format!(
            "in a surge, {} of requests fail or are slow instead of {}",
            lost(after),
            lost(before)
        ),
        _ => change(record, fix.against, fix.before, fix.after),
    };
    let was_stuck = record
        .overloads
        .last()
        .is_some_and(|surge| !surge.comes_back());
    match (&fix.overload, fix.against) {
        (_, Concern::Outages) if doubled == 1 => "removes a single point of failure".to_owned(),
        (_, Concern::Outages) if doubled > 1 => {
            format!("removes {doubled} single points of failure")
        }
        (Some(after), _) if was_stuck && after.comes_back() => {
            format!("{text}, and the system recovers")
        }
        (Some(_), _) if was_stuck => format!("{text}, but the system still does not recover"),
        _ => text,
    }
}

/// The 95 % interval of the metric with a change. Downtime gets none: the failure rates are far less certain.
pub(crate) fn interval(fix: &Recommendation) -> Option<String> {
    let (low, high) = fix.gain.low.zip(fix.gain.high)?;
    let [low, high] = match fix.against {
        Concern::Outages => return None,
        // It is that of the whole run, and the benefit is that of the surge.
        Concern::Overload => return None,
        Concern::Capacity => [low, high].map(|gain| load(fix.before + gain)),
        _ => [high, low].map(|gain| whole_percent((fix.before - gain).max(0.0))),
    };
    (low != high).then(|| format!("{low} to {high} with it"))
}

/// `2 more instances and 1 more core`.
pub(crate) fn hardware(instances: u32, nodes: u32, cores: f64) -> String {
    let counts = [
        (nodes.into(), "node"),
        (instances.into(), "instance"),
        (cores, "core"),
    ];
    let added = counts.iter().filter(|(count, _)| *count > 0.0);
    let mut added = added.map(|(count, noun)| {
        format!(
            "{} more {noun}{}",
            amount(*count),
            if *count == 1.0 { "" } else { "s" }
        )
    });
    Some(added.join(" and "))
        .filter(|text| !text.is_empty())
        .unwrap_or_else(|| "no hardware".to_owned())
}

/// The hardware of all changes. Their cores are not counted: a standby gets those of its primary, which no action shows.
pub(crate) fn total_hardware(all: &Together) -> String {
    let added = hardware(all.instances, all.nodes, 0.0);
    match all.instances + all.nodes {
        _ if all.cores <= 0.0 => added,
        0 => "larger machines".to_owned(),
        _ => format!("{added} and larger machines"),
    }
}

/// `+400`; `None` without prices, or if nothing is added.
pub(crate) fn extra_cost(cost: Option<f64>) -> Option<String> {
    cost.filter(|cost| *cost > 0.0)
        .map(|cost| format!("+{}", amount(cost)))
}

/// The cost of the whole system at a stage; `None` if a price is missing.
pub(crate) fn total_cost(record: &Review, stage: fn(&Need) -> &Footprint) -> Option<f64> {
    record.needs.first()?;
    record.needs.iter().map(|need| stage(need).cost).sum()
}

pub(crate) fn rejection(record: &Review, tried: &NotRecommended) -> String {
    let change = change(record, tried.against, tried.before, tried.after);
    let is_worse = match tried.against {
        Concern::Capacity => tried.after <= tried.before,
        _ => tried.after >= tried.before,
    };
    let why = match tried.why {
        Rejection::NoGain if is_worse => return change,
        Rejection::NoGain => "helps too little",
        Rejection::NotConfirmed => "not confirmed on fresh seeds",
        Rejection::Harmful => return "does harm even without faults".to_owned(),
        Rejection::Alternative => "an alternative",
        Rejection::Duplicate => "recommended above, and helps here too",
    };
    format!("{why}: {change}")
}

pub(crate) fn facts(record: &Review) -> String {
    format!(
        "simulated in {} · seed {}",
        plural(record.runs.into(), "run"),
        record.seed
    )
}

/// `6 nodes with 24 cores, at a cost of 720; 41 % utilized, the busiest 63 %`; `None` without nodes of a size.
pub(crate) fn nodes(record: &Review) -> Option<String> {
    let sum = |of: fn(&NodesAtPeak) -> Option<f64>| -> Option<f64> {
        let pools = record.nodes.iter();
        pools.map(|it| Some(of(it)? * f64::from(it.count))).sum()
    };
    let count = sum(|_| Some(1.0)).filter(|count| *count > 0.0)?;
    let mut text = plural(count as u64, "node");
    let cores = sum(|it| it.cores);
    text.extend(cores.map(|it| format!(" with {}", crate::size::cores(it))));
    text.extend(sum(|it| it.price).map(|it| format!(", at a cost of {}", amount(it))));
    let busy = sum(|it| Some(it.cores? * it.utilization?)).zip(cores);
    text.extend(busy.map(|(busy, all)| format!("; {} utilized", whole_percent(busy / all))));
    let busiest = record.nodes.iter().filter_map(|it| it.busiest);
    let busiest = busiest.reduce(f64::max).filter(|_| count > 1.0);
    text.extend(busiest.map(|it| format!(", the busiest {}", whole_percent(it))));
    Some(text)
}
