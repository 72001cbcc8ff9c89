//! Traces as steps: those of several loads, or the one load beside a load test.

use super::log::{Log, Outcome, Request};
use sorted::Order;
use system::{LoadStep, System};

/// Traces are of several loads if two steps with so many requests differ by this factor.
const REQUESTS: f64 = 100.0;
const FACTOR: f64 = 2.0;

/// Adds the steps of the traces, if their load varies or there are other steps.
pub fn add_traced(system: &mut System) {
    let mut log = Log::default();
    let traced = std::mem::take(&mut system.traced);
    for (kind, (measured, starts)) in (0..u16::MAX).zip(system.measured.iter().zip(&traced.starts))
    {
        log.kinds
            .insert(format!("{kind} {}", measured.target), kind);
        let mut times = measured.latency_ms.iter();
        for (start, is_ok) in starts {
            let ms = is_ok.then(|| times.next()).flatten();
            log.requests.push(Request {
                start: *start,
                ms: ms.map_or(0.0, |ms| *ms as f32),
                kind,
                outcome: Outcome::of(ms.is_some(), None),
            });
        }
    }
    log.requests.order_by(|a, b| a.start.total_cmp(&b.start));
    let whole = log.step(&log.requests, traced.seconds, &|_| None);
    let mut steps = log.steps().map(|found| found.steps).unwrap_or_default();
    steps.retain(|step| step.rate() * step.seconds >= REQUESTS);
    let rates = steps.iter().map(LoadStep::rate);
    if rates.clone().fold(0.0, f64::max) < FACTOR * rates.fold(f64::MAX, f64::min) {
        steps =
            Vec::from_iter((!system.steps.is_empty() && whole.rate().is_normal()).then_some(whole));
    }
    for mut step in steps {
        for kind in &mut step.requests {
            kind.target = kind
                .name
                .split_once(' ')
                .map(|(_, target)| target.to_owned());
            kind.name = kind.target.clone().unwrap_or_default();
            // They may be a sample.
            kind.starts_s.clear();
        }
        system.steps.push(LoadStep {
            source: "the traces".into(),
            // So that the rate is that of all requests.
            seconds: step.seconds * traced.share,
            is_at_server: true,
            is_traced: true,
            ..step
        });
    }
}
