//! The figures of a review in words. They have few digits, because a meeting needs no more.

use itertools::Itertools;
use media::style::Tone;
use media::units::{amount, plural, seconds, series, significant, three_digits};
use study::capacity::{Bottleneck, Limit, Resource};
use study::is_short;
use study::objectives::{Harm, Objective, Verdict};
use study::review::{
    CapacityAfterLoss, Case, Cell, Concern, Effect, Fill, Footprint, Measurements, NodesAtPeak,
    NotRecommended, Overload, Recommendation, Rejection, Retries, Review, SURGE,
};
use study::size::Trial;

/// A smaller share of requests is noise, and so is a smaller factor of a latency.
pub(super) const MIN_SHARE: f64 = 0.01;
const MIN_SLOWER: f64 = 1.5;
/// From this many attempts per call on, retries add to an overload.
const AMPLIFIED: f64 = 1.1;

/// A capacity that changes by less than this share is the same, within the noise.
const SAME_CAPACITY: f64 = 0.05;

/// An uncertain verdict is borderline within this share of what its SLO allows. Further away, its mean decides.
const CLOSE_MARGIN: f64 = 0.1;
/// From this utilization on, a resource is called overloaded.
const FULL_UTILIZATION: f64 = 0.95;

/// A slide has one font, so names lose their backquotes. What XML cannot contain becomes a space.
pub(crate) fn plain(text: &str) -> String {
    text.replace('`', "")
        .replace(paint::image::is_unprintable, " ")
}

/// `` `a`, `b` and `c` ``.
pub(crate) fn names<'a>(names: impl IntoIterator<Item = &'a String>) -> String {
    let all = Vec::from_iter(names.into_iter().map(|name| format!("`{name}`")));
    series(&all, "and")
}

/// The same, or `12 services` if they are too many to read.
pub(crate) fn names_or_count(all: &[&String], noun: &str) -> String {
    match all.len() {
        ..=4 => names(all.iter().copied()),
        count => plural(count as u64, noun),
    }
}

pub fn load(per_second: f64) -> String {
    format!("{} req/s", three_digits(per_second))
}

/// `2.3×`.
pub(crate) fn times(factor: f64) -> String {
    format!(
        "{}×",
        significant(
            factor,
            if (0.995..1.05).contains(&factor) {
                3
            } else {
                2
            }
        )
    )
}

pub(crate) fn minutes(minutes: f64) -> String {
    if minutes > 0.0 && minutes < 0.1 {
        "<0.1".to_owned()
    } else {
        significant(minutes, if minutes < 100.0 { 2 } else { 3 })
    }
}

pub fn whole_percent(share: f64) -> String {
    format!(
        "{} %",
        significant(100.0 * share, if share < 0.995 { 2 } else { 3 })
    )
}

/// ``one `db` instance lost`` for `instance:db-1`, and ``zone `a` lost`` for `zone:a`.
pub(crate) fn lost(without: &str) -> String {
    let (kind, name) = without.split_once(':').unwrap_or(("", without));
    match name.rsplit_once('-') {
        Some((service, _)) if kind == "instance" => format!("one `{service}` instance lost"),
        _ => format!("{kind} `{name}` lost"),
    }
}

/// `one zone lost`.
pub(crate) fn any_lost(kind: &str) -> String {
    format!("one {kind} lost")
}

/// ` with one zone lost`, if the plan is for a loss.
pub(crate) fn planned_loss(record: &Review) -> String {
    let loss = record.plan.as_ref().and_then(|plan| plan.survives);
    loss.map_or(String::new(), |loss| {
        format!(" with {}", any_lost(loss.name()))
    })
}

/// The single points of failure that still have one instance at the horizon.
pub(super) fn single_points_left(record: &Review) -> impl Iterator<Item = &String> {
    record.single_points_of_failure.iter().filter(|name| {
        !record
            .needs
            .iter()
            .any(|need| need.name == **name && need.horizon.count > need.today.count)
    })
}

pub(super) fn has_autoscalers(record: &Review) -> bool {
    record.needs.iter().any(|need| need.today.min.is_some())
}

/// The load at which faults and fixes were studied.
pub(super) fn studied(record: &Review) -> String {
    record.studied_at.map_or("at its peak".to_owned(), |rate| {
        format!("at {}, since the peak overloads it", load(rate))
    })
}

/// A share as [`whole_percent`] shows it, so that equal figures get equal colours.
pub(super) fn rounded(share: f64) -> f64 {
    (100.0 * share).round() / 100.0
}

/// The worst loss that leaves some capacity, of the kind that was asked for or else of an instance; and its name.
pub(crate) fn main_loss(record: &Review) -> Option<(&CapacityAfterLoss, String)> {
    let kind = record
        .survive
        .map_or(Case::Instance.name(), |asked| asked.name());
    let losses = record.headroom.as_ref()?.after_loss.iter();
    let (worse, loss) = losses
        .filter(|loss| loss.case.name() == kind)
        .find_position(|loss| loss.capacity > 0.0)?;
    Some((
        loss,
        if worse == 0 {
            any_lost(kind)
        } else {
            format!("a redundant {kind} lost")
        },
    ))
}

/// The size of a service as the model is.
pub(crate) fn today<'a>(record: &'a Review, service: &str) -> Option<&'a Footprint> {
    let own = record
        .needs
        .iter()
        .find(|need| need.name == service && !need.is_zone);
    own.map(|need| &need.today)
}

/// The share of a service's fullest resource that the peak needs.
pub(crate) fn utilization(record: &Review, service: &str) -> Option<f64> {
    let mut all = record.headroom.as_ref()?.fills.iter();
    let own = all.find(|fill| resource(&fill.used).0 == service);
    Some(own.map_or(0.0, |fill| busy_today(record, fill)))
}

/// The utilization of a resource at today's peak, as a dashboard shows it. It was measured with autoscalers at their maximum.
pub(super) fn busy_today(record: &Review, fill: &Fill) -> f64 {
    let (owner, used) = (resource(&fill.used).0, &fill.used);
    if used.node.is_some() && has_autoscalers(record) {
        return record
            .nodes
            .iter()
            .filter_map(|nodes| nodes.busiest)
            .reduce(f64::max)
            .unwrap_or(used.busy);
    }
    let running = today(record, &owner).and_then(|size| size.min.and(size.running));
    let counts = fill
        .instances
        .zip(running)
        .filter(|_| owner == used.service && used.resource != Resource::Locks);
    counts.map_or(used.busy, |(most, running)| {
        used.busy * f64::from(most) / f64::from(running)
    })
}

/// `12 instances and 3 nodes`, of numbers that each say whether they count nodes.
pub(super) fn counts(all: impl Iterator<Item = (bool, u32)> + Clone) -> String {
    let kinds = [(false, "instance"), (true, "node")].into_iter();
    let mut counts = kinds.filter_map(|(is_zone, noun)| {
        let own = all.clone().filter(|(own, _)| *own == is_zone);
        let count: u32 = own.map(|(_, count)| count).sum();
        (count > 0).then(|| plural(count.into(), noun))
    });
    counts.join(" and ")
}

/// For shares of which less than 1 % does not matter.
pub(crate) fn rough_percent(share: f64) -> String {
    match share {
        ..MIN_SHARE => "<1 %".to_owned(),
        _ => whole_percent(share),
    }
}

pub(crate) fn verdict(cell: &Cell) -> (&'static str, Tone) {
    match cell.trial.verdict {
        Verdict::Unclear if cell.margin.abs() < CLOSE_MARGIN => ("borderline", Tone::Warning),
        Verdict::Unclear if cell.trial.holds => ("likely", Tone::Warning),
        _ if cell.trial.holds => ("met", Tone::Good),
        _ => ("missed", Tone::Bad),
    }
}

/// The workload or queue that an SLO is about.
pub(super) fn subject(slo: &Objective) -> String {
    slo.workload
        .strip_prefix("queues.")
        .map_or(format!("`{}`", slo.workload), |queue| {
            format!("queue `{queue}`")
        })
}

pub(super) fn metric(slo: &Objective) -> String {
    format!(
        "{} {}",
        subject(slo),
        media::units::objective_name(&slo.objective)
    )
}

/// Why a trial misses its SLOs. It has no figure, since those of a failing system depend on the length of the run.
pub(crate) fn cause(trial: &Trial) -> String {
    let short = trial.bottleneck.as_ref().filter(|used| is_short(used));
    let full = short.filter(|used| used.is_full || used.busy >= FULL_UTILIZATION);
    let named = |all: &[String]| media::units::quoted(all, 2);
    match trial.objectives.first().map(|slo| &slo.objective) {
        _ if let Some(names) = named(&trial.no_room) => {
            format!("the nodes have no room for {names}")
        }
        _ if let Some(text) = single_points(&Vec::from_iter(&trial.lost)) => text,
        _ if let Some(names) = named(&trial.no_majority) => format!("{names} loses its majority"),
        _ if let Some(used) = full => format!("`{}` is overloaded", resource(used).0),
        _ if let Some(names) = named(&trial.unaware) => {
            format!("callers do not notice lost instances of {names}")
        }
        _ if let Some((owner, kind)) = short.map(resource) => {
            format!("`{owner}` runs short of {kind}")
        }
        Some(slo) if slo.harm() == Some(Harm::Growth) => {
            format!("the backlog of {} keeps growing", subject(slo))
        }
        Some(slo) if trial.cut.is_none() => {
            format!("{} misses its target", metric(slo))
        }
        _ => "the simulation reached a limit".to_owned(),
    }
}

/// `` `db` is a single point of failure ``.
pub(crate) fn single_points(services: &[&String]) -> Option<String> {
    match services {
        [] => None,
        [one] => Some(format!("`{one}` is a single point of failure")),
        many => Some(format!(
            "{} are single points of failure",
            names_or_count(many, "service")
        )),
    }
}

/// `autoscaling keeps up`.
pub(crate) fn keeps_up(ramp: &study::review::Ramp) -> String {
    match (ramp.keeps_up, &ramp.lagging) {
        (Some(true), _) => "autoscaling keeps up".to_owned(),
        (Some(false), Some(service)) => format!("the autoscaler of `{service}` does not keep up"),
        (Some(false), None) => "autoscaling does not keep up".to_owned(),
        (None, _) => "it is unclear whether autoscaling keeps up".to_owned(),
    }
}

/// The share of the requests that fail or are slow in the second half of a surge.
pub(crate) fn lost_in_surge(surge: &Overload) -> f64 {
    surge
        .lost_in_surge
        .unwrap_or(1.0 - surge.goodput / (SURGE * surge.load))
        .max(0.0)
}

pub(crate) fn agreement(found: &Measurements) -> String {
    let agreeing = found.figures.iter().filter(|figure| figure.agrees).count();
    let error = found
        .median_error
        .map(|error| format!("; the median error is {}", whole_percent(error)));
    format!(
        "{agreeing} of {} metrics agree with the traces{}",
        found.figures.len(),
        error.unwrap_or_default()
    )
}

/// The line at the foot of each slide.
pub(crate) fn footer(record: &Review) -> String {
    let month = record.start.map(|start| start.name()).unwrap_or_default();
    media::units::joined(
        &[&super::summary::title(record), &month, "simulated"],
        " · ",
    )
}

/// A sentence for each loss after which no load meets the SLOs, with the reason if it is known.
pub fn fatal_losses(record: &Review) -> Vec<String> {
    let reason = |loss: &CapacityAfterLoss| {
        let cells = record.loads.iter().flat_map(|row| &row.cells);
        let mut missed = cells
            .map(|cell| &cell.trial)
            .filter(|trial| !trial.lost.is_empty() || !trial.no_majority.is_empty());
        match missed.find(|trial| trial.without.as_ref() == Some(&loss.without)) {
            Some(trial) => Some(cause(trial)),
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
            "With {}, today's system would miss the SLOs at any load{}.",
            lost(&loss.without),
            reason.unwrap_or_default()
        )
    });
    sentences.collect()
}

pub(crate) fn case(case: Case) -> &'static str {
    match case {
        Case::AllUp => "everything up",
        Case::Instance => "instance loss",
        Case::Node => "node loss",
        Case::Zone => "zone loss",
        Case::Deployment => "deployment",
    }
}

/// The names of a bottleneck's owner and of its resource, such as `catalog` and `workers`.
pub fn resource(used: &Bottleneck) -> (String, String) {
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

/// What a workload loses; `None` if that is noise.
pub(crate) fn effect(effect: &Effect) -> Option<String> {
    if effect.failed >= MIN_SHARE {
        Some(format!("{} fail", whole_percent(effect.failed)))
    } else if let Some(factor) = effect.slower.filter(|factor| *factor >= MIN_SLOWER) {
        Some(format!("{} slower", times(factor)))
    } else {
        (effect.degraded >= MIN_SHARE).then(|| "degraded".to_owned())
    }
}

/// The retries that add to an overload.
pub(crate) fn amplified(it: &Overload) -> impl Iterator<Item = &Retries> {
    it.retries.iter().filter(|it| it.attempts >= AMPLIFIED)
}

/// `recovers in 12 s`.
pub(crate) fn recovery(surge: &Overload) -> String {
    let watched = seconds(surge.watched_s);
    let recovery = match surge.recovery_s {
        Some(..=0.0)
            if surge.comes_back()
                && lost_in_surge(surge).max(surge.lost) < MIN_SHARE
                && surge.harm.is_none() =>
        {
            format!("loses under {} of the requests", whole_percent(MIN_SHARE))
        }
        Some(..=0.0) if surge.comes_back() => "recovers at once".to_owned(),
        Some(s) if surge.comes_back() => format!("recovers in {}", seconds(s.ceil())),
        Some(_) => format!(
            "recovers in only {} of {} runs",
            surge.recovered, surge.replications
        ),
        None => format!("has not recovered after {watched}"),
    };
    let harm = surge.harm.iter().map(media::words::search::measured);
    [recovery].into_iter().chain(harm).join(", with ")
}

/// The unit of downtime in `recommendations.csv`.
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
pub fn capacity_change(before: f64, after: f64) -> String {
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
            .any(|path| fix.fix.advice.settings.contains_key(path))
    };
    let doubled = record
        .single_points_of_failure
        .iter()
        .filter(is_doubled)
        .count();
    let text = match fix.overload.as_ref().zip(record.overloads.last()) {
        Some((_, surge)) => format!(
            "cuts the work that fails or is late during and after a surge to {} from {} to {}",
            load(SURGE * surge.load),
            whole_percent(fix.before),
            whole_percent(fix.after)
        ),
        None => change(record, fix.against, fix.before, fix.after),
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
    text.extend(
        sum(|it| it.price).map(|it| format!(", at a cost of {}", super::costs::money(record, it))),
    );
    let busy = sum(|it| Some(it.cores? * it.utilization?)).zip(cores);
    text.extend(busy.map(|(busy, all)| format!("; {} utilized", whole_percent(busy / all))));
    let busiest = record.nodes.iter().filter_map(|it| it.busiest);
    let busiest = busiest.reduce(f64::max).filter(|_| count > 1.0);
    text.extend(busiest.map(|it| format!(", the busiest {}", whole_percent(it))));
    Some(text)
}
