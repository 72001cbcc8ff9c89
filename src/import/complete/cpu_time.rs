//! The account of CPU time: the steps of a service add up to its CPU metrics, and no time counts twice. What a recording
//! leaves open about the amount of work becomes the range of `run.work`.

use system::notation::digits;
use system::{IDLE, Service, Sourced, Step, System};

/// CPU metrics that exceed the traced work by less than this share agree with it.
const NOISE: f64 = 0.05;
/// How far the speed of a processor drifts within an hour.
const DRIFT: f64 = 0.2;
/// At full load, a request may need only this share of the CPU time that it needs on an idle machine. Measured
/// applications needed 50 to 85 %.
const MIN_WORK_AT_FULL_LOAD: f64 = 0.5;
/// The largest factor between traced times and work that is put down to what the traces do not show.
const MAX_STRETCH: f64 = 3.0;

/// If metrics show more CPU time than a service's spans have, each of its requests gets a part of the rest.
pub(super) fn add(system: &mut System) {
    let rate = system.rate();
    for at in 0..system.services.len() {
        let service = &mut system.services[at];
        let Some(used) = &service.cpu_used else {
            continue;
        };
        let rest = used.value / rate - service.load.working;
        let time = 1e9 * rest / service.load.requests;
        let is_idle = used.value < IDLE * f64::from(service.instance_count());
        if !is_idle && rest > NOISE * service.load.working && time.is_finite() {
            let step = Step::work(time, used.origin.clone());
            for endpoint in &mut service.endpoints {
                endpoint.steps.insert(0, step.clone());
            }
            service.load.working += rest;
            service.load.serving += rest;
            let (name, callees) = (service.name.clone(), service.all_callees());
            let mut rest = take_from_links(&name, rest, system);
            for callee in callees {
                rest = take_from_callee(system.service(&callee), rest, rate);
            }
        }
    }
}

/// The seconds that each request from outside spends on the links between some callers and callees.
fn on_links(system: &System, is_meant: impl Fn(&str, &str) -> bool) -> f64 {
    let links = system
        .links
        .iter()
        .filter(|(from, to, _)| is_meant(from, to));
    let times = links.filter_map(|(from, to, latency)| {
        Some(system.find(from)?.load.calls.get(to)? * latency.value.mean())
    });
    times.sum::<f64>() / 1e9
}

/// Work outside of spans has looked like network latency. Returns the seconds that the links did not have.
fn take_from_links(service: &str, seconds: f64, system: &mut System) -> f64 {
    let is_own = |from: &str, to: &str| from == service || to == service;
    let all = on_links(system, is_own);
    let taken = seconds.min(all);
    for (from, to, latency) in &mut system.links {
        if taken > 0.0 && is_own(from, to) {
            latency.value = latency.value.scaled(1.0 - taken / all);
        }
    }
    seconds - taken
}

/// The time of a callee without spans includes the work of its callers' client. Returns the seconds that it did not
/// have beyond its own CPU time.
fn take_from_callee(callee: &mut Service, seconds: f64, rate: f64) -> f64 {
    let used = callee.cpu_used.as_ref().filter(|_| !callee.load.has_spans);
    let taken = used.map_or(0.0, |used| {
        seconds.min(callee.load.working - used.value / rate)
    });
    if taken <= 0.0 {
        return seconds;
    }
    let factor = 1.0 - taken / callee.load.working;
    for endpoint in &mut callee.endpoints {
        Step::walk(&mut endpoint.steps, &mut |step| {
            if let Step::Compute(time) = step {
                time.value = time.value.scaled(factor);
            }
        });
    }
    callee.load.working -= taken;
    callee.load.serving -= taken;
    seconds - taken
}

/// The share of its recorded work that a request may still need at full load. The busier the recording, the less is left
/// to fall: the steepest measured application kept 60 % from a utilization of 68 %, and 80 % from one of 91 %.
pub fn least_work(utilization: f64) -> f64 {
    (utilization * utilization).clamp(MIN_WORK_AT_FULL_LOAD, 1.0 - DRIFT)
}

/// `run.work` of a recorded system.
pub(crate) fn work(system: &System) -> Sourced<String> {
    let own = system
        .services
        .iter()
        .filter(|service| !service.is_third_party);
    let working: f64 = own.map(|service| service.load.working).sum();
    let mut low = least_work(super::machines::utilization(system));
    let mut why = "a processor's speed drifts, and CPU time per request may fall with load";
    // On one core, `n` requests at a time stretch each other `1 + n` times.
    let unstretched = 1.0 / (1.0 + working * system.rate()).min(MAX_STRETCH);
    if system.is_sampled
        && system
            .machines
            .iter()
            .any(|machine| machine.cores.is_none())
        && unstretched < low
    {
        low = unstretched;
        why = "shared cores may have stretched the traced times, which a sample does not show";
    }
    let lacks_metrics = |name: &str| {
        system
            .find(name)
            .is_some_and(|service| service.cpu_used.is_none())
    };
    let unexplained =
        on_links(system, |from, to| lacks_metrics(from) || lacks_metrics(to)) / working;
    let (high, also) = if unexplained > DRIFT {
        (
            (1.0 + unexplained).min(MAX_STRETCH),
            "; the latency of the links may be CPU time",
        )
    } else {
        (1.0 + DRIFT, "")
    };
    let text = format!(
        "{{assumed: 1, between: [{}, {}]}}",
        digits(low),
        digits(high)
    );
    Sourced::assumed(text, &format!("{why}{also}"))
}
