//! Derives the steps of endpoints from the recorded handlers.

use super::handler::{Handler, Stage, Variant};
use super::quota::Quota;
use super::requests::{EndpointId, Requests, Target};
use super::span::Name;
use super::statistics::Statistics;
use crate::distribution::Distribution;
use crate::names::{self, UsedNames};
use crate::sorted_map::SortedMap;
use crate::system::{Endpoint, Origin, Sourced, Step};

/// What the steps are derived from.
pub(super) struct StepBuilder<'a> {
    pub(super) requests: &'a Requests,
    pub(super) stats: &'a Statistics,
    /// The name of each service in the model.
    pub(super) services: &'a SortedMap<Name, String>,
    pub(super) queues: &'a SortedMap<Name, String>,
    /// The name of each endpoint.
    pub(super) endpoints: &'a [String],
    /// The CPU limits that stop services.
    pub(super) quotas: &'a SortedMap<Name, Quota>,
}

impl StepBuilder<'_> {
    /// The names of an endpoint's service and of itself in the model.
    pub(super) fn names_of(&self, id: EndpointId) -> (String, String) {
        let service = &self.services[&self.requests.service_of(id)];
        (service.clone(), self.endpoints[id as usize].clone())
    }

    /// One endpoint for each kind of request with the same name.
    pub(super) fn split(&self, id: EndpointId, handler: &Handler) -> Vec<Endpoint> {
        let mut all: Vec<Vec<Target>> = Vec::new();
        for variant in &handler.variants {
            let mut targets = Vec::new();
            for (target, _) in variant.stages.iter().flat_map(|stage| &stage.group) {
                if !targets.contains(target) {
                    targets.push(*target);
                }
            }
            all.push(targets);
        }
        let mut taken = UsedNames::default();
        let mut endpoints = Vec::new();
        for (variant, own) in handler.variants.iter().zip(&all) {
            // Named after the call that the fewest others make.
            let shared = |target: &Target| all.iter().filter(|all| all.contains(target)).count();
            let special = match own.iter().min_by_key(|target| (shared(target), **target)) {
                Some(Target::Endpoint(id)) => &self.endpoints[*id as usize],
                Some(Target::Queue(queue)) => &self.queues[queue],
                None => "alone",
            };
            let name = format!("{}_{special}", self.endpoints[id as usize]);
            endpoints.push(Endpoint {
                name: names::unused(&name, &mut taken),
                route: None,
                steps: self.of_variant(id, variant, handler),
            });
        }
        endpoints
    }

    /// One endpoint, whose requests may take different paths.
    pub(super) fn merged(&self, id: EndpointId, handler: &Handler) -> Endpoint {
        let mut ways: Vec<(u32, Vec<Step>)> = Vec::new();
        for variant in &handler.variants {
            let steps = self.of_variant(id, variant, handler);
            ways.push((variant.requests.len() as u32, steps));
        }
        Endpoint {
            name: self.endpoints[id as usize].clone(),
            route: None,
            steps: match ways.len() {
                0 | 1 => ways.pop().unwrap_or_default().1,
                _ => vec![Step::Choose(ways)],
            },
        }
    }

    /// A callee without its own spans: the time that its callers waited, minus the usual network time.
    pub(super) fn unrecorded(&self, id: EndpointId) -> Endpoint {
        let mut times = self.stats.waited[id as usize].clone();
        for waited in &mut times {
            *waited = waited
                .saturating_sub(self.stats.median_transit)
                .max(*waited / 2);
        }
        let compute = Distribution::fit(&mut times);
        let measured = Origin::Measured(times.len());
        let mut steps = vec![Step::Compute(Sourced::new(compute, measured.clone()))];
        let failed = self.stats.refused[id as usize];
        if failed > 0 {
            let share = failed as f64 / times.len() as f64;
            steps.push(Step::Fail(Sourced::new(share, measured)));
        }
        Endpoint {
            name: self.endpoints[id as usize].clone(),
            route: None,
            steps,
        }
    }

    fn of_variant(&self, id: EndpointId, variant: &Variant, handler: &Handler) -> Vec<Step> {
        let quota = self.quotas.get(&self.requests.service_of(id));
        let longest = quota.map_or(u64::MAX, Quota::longest_work);
        let mut computes = Vec::with_capacity(variant.requests.len());
        let mut failed = 0;
        for position in &variant.requests {
            let request = &self.requests.all[*position as usize];
            if request.compute < longest {
                computes.push(request.compute);
            }
            failed += u32::from(request.failed);
        }
        let measured = Origin::Measured(computes.len());
        let compute = Distribution::fit(&mut computes);
        let mut steps = vec![Step::Compute(Sourced::new(compute, measured.clone()))];
        if let Some(quota) = quota {
            let around = Distribution::Constant(quota.around as f64);
            let known = Sourced::new(around, Origin::Throttled(quota.calls));
            steps.insert(0, Step::Compute(known));
        }
        let mut rest = &*variant.stages;
        while let Some(first) = rest.first() {
            // Steps with the same number of repetitions belong to one loop.
            let repeated = first.times.iter().any(|(times, _)| *times != 1);
            let alike = |stage: &&Stage| repeated && stage.times == first.times;
            let alike = rest.iter().take_while(alike).count();
            let (body, behind) = rest.split_at(alike.max(1));
            let body = body
                .iter()
                .map(|stage| self.group(handler, stage))
                .collect();
            steps.extend(repeat(&first.times, body));
            rest = behind;
        }
        if failed > 0 {
            let share = f64::from(failed) / variant.requests.len() as f64;
            steps.push(Step::Fail(Sourced::new(share, measured)));
        }
        steps
    }

    /// A step with parallel calls.
    fn group(&self, handler: &Handler, stage: &Stage) -> Step {
        let mut branches: Vec<Vec<Step>> = Vec::new();
        for (target, times) in &stage.group {
            for calls in handler.branches(*target, *times) {
                branches.push(rounds(calls, vec![self.call(handler, *target)]));
            }
        }
        match branches.len() {
            1 => branches.remove(0).remove(0),
            _ => Step::Parallel(branches),
        }
    }

    fn call(&self, handler: &Handler, target: Target) -> Step {
        match target {
            Target::Queue(queue) => Step::Publish(self.queues[&queue].clone()),
            Target::Endpoint(id) => Step::Call {
                service: self.services[&self.requests.service_of(id)].clone(),
                endpoint: self.endpoints[id as usize].clone(),
                optional: handler.is_optional(target),
            },
        }
    }
}

/// Steps that are repeated: as many requests as counted have each number of repetitions.
fn repeat(times: &SortedMap<u32, u32>, body: Vec<Step>) -> Vec<Step> {
    /// The maximum number of alternatives, so that the model stays readable.
    const MAX: usize = 6;
    if let [(count, _)] = **times {
        return rounds(count, body);
    }
    if times.len() > MAX {
        let (mut sum, mut requests) = (0.0, 0.0);
        for (count, seen) in times.iter() {
            sum += f64::from(*count) * f64::from(*seen);
            requests += f64::from(*seen);
        }
        return rounds((sum / requests).round().max(1.0) as u32, body);
    }
    let mut ways = Vec::new();
    for (count, seen) in times.iter() {
        ways.push((*seen, rounds(*count, body.clone())));
    }
    vec![Step::Choose(ways)]
}

fn rounds(count: u32, body: Vec<Step>) -> Vec<Step> {
    match count {
        0 => Vec::new(),
        1 => body,
        _ => vec![Step::Repeat(count, body)],
    }
}
