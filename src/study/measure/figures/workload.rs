//! The requests of workloads, as their clients see them.

use super::call::CallCounts;
use super::times::{AboveSlo, Statistic, Times};
use super::{ComponentKind, ModelParts, Table, named, tenants};
use crate::key::Figure;
use crate::lost_work::tail_limit;
use crate::metrics::Better::{Less, More, Neither};
use crate::metrics::Unit::{PerSecond, Ratio};
use crate::observed::per;
use crate::sample::RestOfPeriod;
use crate::unsent::Unsent;
use model::{Model, Source};

/// A workload in one replication, or in a part of it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Workload {
    pub fates: Fates,
    /// The latencies of successful requests, with the ages of the unanswered ones.
    pub latency: Option<Times>,
    pub(crate) above_slo: AboveSlo,
    /// With `slo.period`: the rest of that period, if it differs from the run.
    pub(crate) rest: Option<RestOfPeriod>,
    pub growth: f64,
    /// Only for users who wait for their answers.
    pub(crate) hanging: Option<f64>,
    pub(crate) seconds: f64,
}

/// What has become of the requests of a workload.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Fates {
    /// They are the calls of its own edge.
    pub(crate) requests: CallCounts,
    /// Those that were in flight at the end of the run.
    pub(crate) followed: u64,
    /// Those that have not ended while they were followed.
    pub unanswered: u64,
    /// The same including those of the warm-up.
    pub(crate) hanging: u64,
    /// The successes that are too late to count as served. They are not counted in a part of a replication.
    pub(crate) late: u64,
    /// The successes until the end of the run, and the late ones among them.
    pub(crate) succeeded_by_end: u64,
    pub(crate) late_by_end: u64,
    pub(crate) unsent: Unsent,
}

impl Fates {
    /// The requests that count for the availability.
    pub(crate) fn judged(&self) -> u64 {
        self.requests.all_ended() + self.unanswered + self.unsent.failed
    }

    /// The requests that were not served in time, and all requests.
    pub fn lost_work(&self) -> (u64, u64) {
        let all = self.judged() + self.unsent.late;
        (all - self.requests.succeeded() + self.late, all)
    }

    fn availability(&self) -> Option<f64> {
        per(self.requests.succeeded() as f64, self.judged() as f64)
    }

    fn degraded(&self) -> Option<f64> {
        per(
            self.requests.degraded() as f64,
            self.requests.all_ended() as f64,
        )
    }
}

impl Workload {
    /// A share over `slo.period`, and the requests of that period.
    fn over_period(&self, run: f64, rest: fn(RestOfPeriod) -> f64) -> (f64, u64) {
        let requests = self.fates.judged();
        self.rest.map_or((run, requests), |period| {
            (
                period.mixed(run, rest(period)),
                (requests as f64 / period.run_share) as u64,
            )
        })
    }

    /// The milliseconds that the requests of the run would take at the mean rate of `slo.period`.
    fn budget_ms(&self) -> f64 {
        1e3 * self
            .rest
            .map_or(self.seconds, |rest| rest.run_share * rest.period_s)
    }
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Workload>::new(|observed, w| observed.workloads.get(w));
    t.sum("issued", Neither, |w| w.fates.requests.calls)
        .help("Requests made");
    t.sum("succeeded", More, |w| w.fates.requests.succeeded())
        .help("Requests that succeeded before their client gave up, including degraded responses");
    t.share("degraded", Less, |w| {
        (w.fates.requests.degraded(), w.fates.requests.all_ended())
    })
    .help("Responses with a missing part or a fallback value");
    t.sum("in_flight", Neither, |w| w.fates.requests.in_flight())
        .help("Requests without an outcome: the unanswered ones, and sessions that are still connected");
    t.sum("followed", Neither, |w| w.fates.followed)
        .help("Requests that were in flight at `run.duration`, and were followed from there");
    t.sum("unanswered", Less, |w| w.fates.unanswered)
        .help("Requests that had not ended at twice `run.duration`; they count as failed");
    t.sum("unsent", Less, |w| w.fates.unsent.failed)
        .help("Requests that users would have sent while they waited for one that failed; they count as failed")
        .only("with `closed`", is_closed);
    t.failures("failed", |w| &w.fates.requests.ended)
        .help("Requests that failed, by kind; kinds that did not occur are absent");
    t.ratio("availability", (Ratio, More), |w| {
        (w.fates.requests.succeeded(), w.fates.judged())
    })
    .help("Succeeded ÷ (succeeded + failed + unanswered + unsent)");
    t.share("lost_work", Less, |w| w.fates.lost_work())
        .help("The share of requests that are not served in time: failed, unanswered, late, or not sent by users who waited. Late is above the highest latency SLO beyond the median; without one, above 20 times the time on an idle system, and at least 1 s")
        .estimated()
        .total();
    t.mean("throughput", PerSecond, More, |w| {
        per(w.fates.succeeded_by_end as f64, w.seconds)
    })
    .help("Requests that succeeded before the end of the run, per second");
    t.mean("goodput", PerSecond, More, |w| {
        per(
            w.fates.succeeded_by_end.saturating_sub(w.fates.late_by_end) as f64,
            w.seconds,
        )
    })
    .help("The same without those that are late, by the limit of `lost_work`")
    .total();
    t.times("latency_ms", &Statistic::ALL, |w| w.latency).help(
        "Latency of succeeded requests as the client sees it, retries and back-off included; \
             unanswered requests count with their age",
    );
    t.above_slo(
        Figure::AboveSlo,
        |model, w| model.slo.of_workload(w).latency,
        |w| &w.above_slo,
    );
    error_budgets(&mut t);
    t.extend(tenants::of_workloads());
    t.mean("growth", Ratio, Less, |w| Some(w.growth))
        .help("The share of the last requests by which those in flight still grow at the end; 0 if they do not")
        .total();
    t.mean("hanging", Ratio, Less, |w| w.hanging)
        .help("The share of users whose request had not ended at twice `run.duration`")
        .only("with `closed`", is_closed)
        .total();
    t.extend(super::cascade::recovery(|observed, w| {
        observed.cascade.as_ref()?.workloads[w].as_ref()
    }));
    ComponentKind {
        key: "workloads",
        singular: "workload",
        about: "The requests of a workload that were issued after the warm-up",
        rows: t.finish(),
        names: |parts| named(parts.model.workloads.iter().map(|w| &w.name)),
    }
}

fn is_closed(parts: &ModelParts<'_>, workload: usize) -> bool {
    matches!(
        parts.model.workloads[workload].source,
        Source::Closed { .. }
    )
}

/// What the page reports as "this run used …" of the error budget of a period, and the shares over that period.
fn error_budgets(t: &mut Table<Workload>) {
    let first = t.len();
    t.time("error_budget_used_ms", |w| {
        Some((1.0 - w.fates.availability()?) * w.budget_ms())
    })
    .help("Error budget used, as the time of a complete outage in which as many requests fail");
    t.weighted("availability_over_period", (Ratio, More), |w| {
        Some(w.over_period(w.fates.availability()?, |rest| rest.availability))
    })
    .help(
        "The availability over the period, if the rest of it is like the run after its incidents",
    );
    t.from(first).total().only(
        "with `slo.period` and an SLO for `availability`",
        |parts, w| {
            let slo = &parts.model.slo;
            slo.period.is_some() && slo.of_workload(w).availability.is_some()
        },
    );
    let first = t.len();
    t.time("degraded_budget_used_ms", |w| {
        Some(w.fates.degraded()? * w.budget_ms())
    })
    .help("Error budget used by degraded responses, in the same way");
    t.weighted("degraded_over_period", (Ratio, Less), |w| {
        Some(w.over_period(w.fates.degraded()?, |rest| rest.degraded))
    })
    .help("The share of degraded responses over the period");
    t.from(first)
        .total()
        .only("with `slo.period` and an SLO for `degraded`", |parts, w| {
            let slo = &parts.model.slo;
            slo.period.is_some() && slo.of_workload(w).degraded.is_some()
        });
}

/// The latency above which a response misses its SLO.
pub(crate) fn late_ns(model: &Model, workload: usize) -> u64 {
    tail_limit(&model.slo.of_workload(workload).latency).map_or(u64::MAX, |limit| limit.as_nanos())
}
