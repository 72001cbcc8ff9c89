//! The requests of workloads, as their clients see them.

use super::call::CallCounts;
use super::times::{AboveSlo, Statistic, Times};
use super::{ComponentKind, Table, named, tenants};
use crate::measure::key::Figure;
use crate::measure::lost_work::tail_limit;
use crate::measure::metrics::Better::{Less, More, Neither};
use crate::measure::metrics::Unit::{PerSecond, Ratio};
use crate::measure::observed::per;
use crate::measure::sample::RestOfPeriod;
use model::{Model, Source};

/// A workload in one replication, or in a part of it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Workload {
    /// Its requests are the calls of its own edge.
    pub(crate) requests: CallCounts,
    /// The requests in flight at the end that count as failed.
    pub(crate) unanswered: u64,
    /// Not counted in a part of a replication.
    pub(crate) overdue: Overdue,
    /// The latencies of successful requests, with the ages of the unanswered ones.
    pub(crate) latency: Option<Times>,
    pub(crate) above_slo: AboveSlo,
    /// With `slo.period`: the rest of that period, if it differs from the run.
    pub(crate) rest: Option<RestOfPeriod>,
    pub(crate) growth: f64,
    /// Only for users who wait for their answers.
    pub(crate) hanging: Option<f64>,
    pub(crate) seconds: f64,
}

/// The requests that are too late to count as served.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Overdue {
    pub(crate) succeeded: u64,
    /// Those that are in flight at the end.
    pub(crate) waiting: u64,
}

impl Workload {
    /// The requests that were not served in time, and all of which that is known.
    fn lost_work(&self) -> (u64, u64) {
        // Both are the oldest requests in flight, so the larger number includes the other.
        let all = self.requests.all_ended() + self.unanswered.max(self.overdue.waiting);
        (
            all - self.requests.succeeded() + self.overdue.succeeded,
            all,
        )
    }

    /// The requests that count for the availability.
    pub(crate) fn judged(&self) -> u64 {
        self.requests.all_ended() + self.unanswered
    }

    fn availability(&self) -> Option<f64> {
        per(self.requests.succeeded() as f64, self.judged() as f64)
    }

    fn degraded(&self) -> Option<f64> {
        let requests = &self.requests;
        per(requests.degraded() as f64, requests.all_ended() as f64)
    }
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Workload>::new(|observed, w| observed.workloads.get(w));
    t.sum("issued", Neither, |w| w.requests.calls)
        .help("Requests made");
    t.sum("succeeded", More, |w| w.requests.succeeded())
        .help("Requests that succeeded before their client gave up, including degraded responses");
    t.share("degraded", Less, |w| {
        (w.requests.degraded(), w.requests.all_ended())
    })
    .help("Responses with a missing part or a fallback value");
    t.sum("in_flight", Neither, |w| w.requests.in_flight())
        .help("Requests unfinished at the end of the run");
    t.sum("unanswered", Less, |w| w.unanswered)
        .help("Unfinished requests that have waited so long that they count as failed");
    t.failures("failed", |w| &w.requests.ended)
        .help("Requests that failed, by kind; kinds that did not occur are absent");
    t.mean("availability", Ratio, More, Workload::availability)
    .help(
        "Succeeded ÷ (succeeded + failed + unanswered). Unanswered are requests in flight at the end that \
         have waited for twice as long as any response took, or longer than the mean latency where requests pile up",
    );
    t.share("lost_work", Less, Workload::lost_work)
        .help("The share of requests that are not served in time: failed, unanswered or late. Late is above the highest latency SLO beyond the median; without one, above 20 times the time on an idle system, and at least 1 s")
        .estimated()
        .total();
    t.mean("throughput", PerSecond, More, |w| {
        per(w.requests.succeeded() as f64, w.seconds)
    })
    .help("Succeeded per second");
    t.mean("goodput", PerSecond, More, |w| {
        per(
            w.requests.succeeded().saturating_sub(w.overdue.succeeded) as f64,
            w.seconds,
        )
    })
    .help("Successes per second that are not late, by the limit of `lost_work`")
    .total();
    t.times("latency_ms", &Statistic::ALL, |w| w.latency).help(
        "Latency of succeeded requests as the client sees it, retries and back-off included; \
             unanswered requests count with their age, unless most requests that took as long have failed",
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
        .help("The share of users who at the end have waited for twice as long as any response took, and a tenth of the run")
        .only("with `closed`", |parts, w| matches!(parts.model.workloads[w].source, Source::Closed { .. }))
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

/// What the page reports as "this run used …" of the error budget of a period, and the shares over that period.
fn error_budgets(t: &mut Table<Workload>) {
    let first = t.len();
    t.time("error_budget_used_ms", |w| {
        Some((1.0 - w.availability()?) * w.seconds * 1e3)
    })
    .help("Error budget used, as time of complete outage: (1 − availability) × measured time");
    t.mean("availability_over_period", Ratio, More, |w| {
        let run = w.availability()?;
        Some(
            w.rest
                .map_or(run, |rest| rest.mixed(run, rest.availability)),
        )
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
        Some(w.degraded()? * w.seconds * 1e3)
    })
    .help("Error budget used by degraded responses: their share × measured time");
    t.mean("degraded_over_period", Ratio, Less, |w| {
        let run = w.degraded()?;
        Some(w.rest.map_or(run, |rest| rest.mixed(run, rest.degraded)))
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

#[cfg(test)]
mod tests {
    use crate::{Options, Progress, run, testing};

    #[test]
    fn the_spread_of_latencies_is_their_standard_deviation() {
        let model = testing::model(
            "
name: spread
run: {duration: 1s}
services: {s: {workers: 1, endpoints: {e: [{compute: 10ms}]}}}
workloads: {w: {target: s.e, batch: {size: 2, at: 100ms}}}
",
        );
        let record = run(&model, &Options::default(), &Progress::new()).unwrap();
        // One waits for the other: 10 and 20 ms, each 5 away from the mean. Buckets are 0.1 % wide.
        let spread = record.workloads["w"].mean("latency_ms.sd").unwrap();
        assert!((spread - 5.0).abs() < 0.02, "{spread}");
    }

    /// 6,000 requests in 60 s, of which 20 % fail: as much as 12 s of outage. The standard error of the share is
    /// √(0.2 × 0.8 ÷ 6,000) = 0.005, or 0.31 s. With `optional`, the same requests get a degraded answer.
    #[test]
    fn the_used_error_budget_is_a_metric() {
        for (optional, at, name) in [
            (false, 0, "u.error_budget_used"),
            (true, 1, "u.degraded_budget_used"),
        ] {
            let model = testing::model(&format!(
                "
run: {{duration: 60s, warmup: 0s, replications: 1}}
slo: {{availability: 99%, degraded: 1%, period: 24h}}
services:
  app: {{workers: 9, endpoints: {{get: [{{call: db.get, optional: {optional}}}]}}}}
  db: {{workers: 9, endpoints: {{get: [{{fail: 20%}}]}}}}
workloads: {{u: {{target: app.get, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
"
            ));
            let record = run(&model, &Options::default(), &Progress::new()).unwrap();
            let used_s = record.metrics[name].mean.unwrap() / 1e3;
            assert!((used_s - 12.0).abs() < 4.0 * 0.31, "{name}: {used_s}");
            assert!((record.slo[at].budget.unwrap().used_s - used_s).abs() < 1e-9);
            // A section of the run uses less than the whole run.
            assert!(!record.within_run.unwrap().metrics.contains_key(name));
        }
    }
}
