//! Keeps the guessed work of services without recordings within what load tests have shown. Calibration searches only
//! around a guess, and learns nothing from a model that is overloaded at all of its values.

use super::flow::Flow;
use system::notation::Distribution;
use system::{LoadStep, Origin, Service, Sourced, Step, System};

/// The guessed work leaves a service at most this busy at the highest load of a test.
const MAX_UTILIZATION: f64 = 0.5;
/// A step bounds the guesses if at most this share of its requests failed. It may still be an overload, which only
/// shortens the guess that calibration starts from.
const MAX_FAILING: f64 = 0.2;

pub(super) fn bound_guesses(system: &mut System) {
    let steps = Vec::from_iter(
        system
            .steps
            .iter()
            .filter(|step| has_mostly_succeeded(step)),
    );
    let Some(highest_rate) = steps.iter().map(|step| step.throughput()).reduce(f64::max) else {
        return;
    };
    let shortest_ns = steps.iter().filter_map(|step| mean_ns(step));
    let shortest_ns = shortest_ns.fold(f64::INFINITY, f64::min);
    let flow = Flow::new(system);
    // Only where all times are guesses does it follow that the guesses are too long.
    let is_all_guessed = system.measured.is_empty() && !system.is_timed;
    let time_factor = shortest_ns / flow.mean_latency(system);
    let load_factor = highest_rate / system.rate();
    for service in &mut system.services {
        if is_all_guessed && time_factor < 1.0 {
            shorten(service, time_factor);
        }
        let utilization = load_factor * guessed_utilization(service, &flow);
        if utilization > MAX_UTILIZATION {
            turn_into_waiting(service, MAX_UTILIZATION / utilization);
        }
    }
}

fn has_mostly_succeeded(step: &LoadStep) -> bool {
    let failed: f64 = step.requests.iter().map(|kind| kind.failed).sum();
    step.rate().is_normal() && failed <= MAX_FAILING * step.rate() * step.seconds
}

/// `None` if a kind of request has no time, or all took none.
fn mean_ns(step: &LoadStep) -> Option<f64> {
    let kinds = step.requests.iter();
    let total_ms: Option<f64> = kinds.map(|kind| Some(kind.count * kind.mean_ms?)).sum();
    Some(1e6 * total_ms? / (step.rate() * step.seconds)).filter(|ns| ns.is_normal())
}

/// The nanoseconds of a step, if it is guessed work.
fn guessed_work(step: &Step) -> Option<f64> {
    match step {
        Step::Compute(time) if time.origin.is_assumed() => Some(time.value.mean()),
        _ => None,
    }
}

/// The share of its cores that the guessed work of a service takes at the model's load; 0 if nothing limits them.
fn guessed_utilization(service: &Service, flow: &Flow) -> f64 {
    let limit = service.cores.as_ref().map(|cores| cores.value);
    let own = service.runtime.own_cores().map(f64::from);
    let Some(cores) = limit.into_iter().chain(own).reduce(f64::min) else {
        return 0.0;
    };
    let demands = service.endpoints.iter().map(|endpoint| {
        let work: f64 = endpoint.steps.iter().filter_map(guessed_work).sum();
        flow.rate(&service.name, &endpoint.name) * work / 1e9
    });
    demands.sum::<f64>() / (cores * f64::from(service.instance_count()))
}

fn origin() -> Origin {
    Origin::assumed("no trace shows this service; the load test rules out a much longer time")
}

fn shorten(service: &mut Service, factor: f64) {
    for endpoint in &mut service.endpoints {
        Step::replace(&mut endpoint.steps, &|step| match guessed_work(&step) {
            Some(ns) => vec![Step::work(factor * ns, origin())],
            None => vec![step],
        });
    }
}

/// Keeps a share of the guessed work. The rest of its time needs no CPU.
fn turn_into_waiting(service: &mut Service, kept: f64) {
    let why = "the time of a request that its cores leave no room to be work";
    for endpoint in &mut service.endpoints {
        Step::replace(&mut endpoint.steps, &|step| match guessed_work(&step) {
            Some(ns) => {
                let wait = Sourced::assumed(Distribution::Constant((1.0 - kept) * ns), why);
                vec![Step::work(kept * ns, origin()), Step::Wait(wait)]
            }
            None => vec![step],
        });
    }
}
