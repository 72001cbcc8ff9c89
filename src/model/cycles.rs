//! Calls that never end: endpoints that call each other in a circle, without a `choose` or a `fail` that
//! leaves it.

use crate::problem::Span;
use crate::reader::{Named, Reader};
use crate::services::{ServiceShape, Steps};
use crate::steps;
use crate::transactions;
use crate::types::{Model, Step, Target};
use policy::Outcome;
use policy::config::LayerConfig;

/// The places of the calls, by service and endpoint, in the order of the file.
pub(crate) type Calls = Vec<Vec<Vec<Span>>>;

/// The places of the calls of the services that could be read.
pub(crate) fn calls<const MIN: usize>(services: &Named<ServiceShape, MIN>) -> Calls {
    let of_endpoint = |steps: &Option<Steps>| match steps {
        Some(steps) => steps::calls(&steps.0),
        None => Vec::new(),
    };
    let of_service = |service: &ServiceShape| {
        let endpoints = service.endpoints.iter().flat_map(|endpoints| &endpoints.0);
        endpoints.map(|(_, steps)| of_endpoint(steps)).collect()
    };
    services
        .0
        .iter()
        .filter_map(|(_, service)| service.as_ref().map(of_service))
        .collect()
}

/// Whether a handler, or a part of one, can succeed and can fail. If neither, it never ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Ends {
    succeeds: bool,
    fails: bool,
}

impl Ends {
    const SUCCEEDS: Self = Self {
        succeeds: true,
        fails: false,
    };
    const NEVER: Self = Self {
        succeeds: false,
        fails: false,
    };

    fn can_end(self) -> bool {
        self.succeeds || self.fails
    }
}

/// Reports every circle of calls that nothing leaves.
pub(crate) fn check(model: &Model, calls: &Calls, cx: &mut Reader<'_>) {
    let ends = fixpoint(model);
    let stuck = |target: Target| !ends[target.service][target.endpoint].can_end();
    let mut seen: Vec<Target> = Vec::new();
    for (service, endpoints) in model.services.iter().enumerate() {
        for endpoint in 0..endpoints.endpoints.len() {
            let start = Target { service, endpoint };
            if !stuck(start) || seen.contains(&start) {
                continue;
            }
            // Every stuck endpoint calls a stuck one, so following them leads into a circle.
            let mut path: Vec<(Target, usize)> = Vec::new();
            let mut at = start;
            loop {
                if let Some(begin) = path.iter().position(|(target, _)| *target == at) {
                    report(model, &path[begin..], calls, cx);
                    break;
                }
                if seen.contains(&at) {
                    break;
                }
                seen.push(at);
                let steps = &model.services[at.service].endpoints[at.endpoint].steps;
                let mut targets = Vec::new();
                targets_of(steps, &mut targets);
                let Some(call) = targets.iter().position(|target| stuck(*target)) else {
                    break;
                };
                path.push((at, call));
                at = targets[call];
            }
        }
    }
}

fn report(model: &Model, circle: &[(Target, usize)], calls: &Calls, cx: &mut Reader<'_>) {
    let (target, call) = circle[circle.len() - 1];
    let mut names: Vec<_> = circle
        .iter()
        .map(|(target, _)| model.target_name(*target))
        .collect();
    names.push(model.target_name(circle[0].0));
    let at = calls[target.service][target.endpoint][call];
    cx.problem(at, format!("this call never ends: {}", names.join(" → ")))
        .help("add a `choose` or a `fail` that ends the cycle");
}

/// What can end by a chain of calls that ends: repeated until nothing changes.
fn fixpoint(model: &Model) -> Vec<Vec<Ends>> {
    let mut ends: Vec<Vec<Ends>> = model
        .services
        .iter()
        .map(|service| vec![Ends::NEVER; service.endpoints.len()])
        .collect();
    // Backwards and forwards by turns: a chain of calls in the order of the file, or against it, takes two rounds.
    let mut order: Vec<usize> = (0..model.services.len()).rev().collect();
    loop {
        let mut changed = false;
        for &index in &order {
            for (number, endpoint) in model.services[index].endpoints.iter().enumerate() {
                let now = sequence(&endpoint.steps, model, &ends);
                changed |= ends[index][number] != now;
                ends[index][number] = now;
            }
        }
        if !changed {
            return ends;
        }
        order.reverse();
    }
}

fn sequence(steps: &[Step], model: &Model, ends: &[Vec<Ends>]) -> Ends {
    let mut fails = false;
    for step in steps {
        let step = one(step, model, ends);
        fails |= step.fails;
        if !step.succeeds {
            return Ends {
                succeeds: false,
                fails,
            };
        }
    }
    Ends {
        succeeds: true,
        fails,
    }
}

fn one(step: &Step, model: &Model, ends: &[Vec<Ends>]) -> Ends {
    match step {
        Step::Compute(_) | Step::Wait(_) | Step::Read { .. } | Step::Replicate(_) => Ends::SUCCEEDS,
        // The queue answers, or the producer's timeout ends the step.
        Step::Publish(_) => Ends {
            succeeds: true,
            fails: true,
        },
        Step::Cache(cache) => {
            let miss = sequence(&cache.miss, model, ends);
            Ends {
                succeeds: true,
                fails: miss.fails,
            }
        }
        Step::Write { if_unchanged, .. } => Ends {
            succeeds: true,
            fails: *if_unchanged,
        },
        Step::Fail(ratio) => Ends {
            succeeds: *ratio < 1.0,
            fails: *ratio > 0.0,
        },
        Step::Call {
            target,
            policy,
            optional,
        } => {
            let callee = ends[target.service][target.endpoint];
            // A handler that fails is an error for its caller.
            let replaced = policy.is_some_and(|policy| {
                let layers = &model.policies[policy].config.layers;
                layers.iter().any(|layer| match layer {
                    LayerConfig::Fallback(fallback) => fallback.on.contains(Outcome::Error),
                    _ => false,
                })
            });
            let replaced = replaced || *optional;
            // A custom layer may turn a failure into a success.
            let may_replace = policy.is_some_and(|policy| {
                let layers = &model.policies[policy].config.layers;
                layers
                    .iter()
                    .any(|layer| matches!(layer, LayerConfig::Custom(_)))
            });
            Ends {
                succeeds: callee.succeeds || callee.fails && (replaced || may_replace),
                fails: callee.fails && !replaced,
            }
        }
        Step::Parallel { branches, require } => {
            // Branches go on when the step is decided, so each must end.
            let branches: Vec<_> = branches
                .iter()
                .map(|branch| sequence(branch, model, ends))
                .collect();
            if !branches.iter().all(|branch| branch.can_end()) {
                return Ends::NEVER;
            }
            let require = *require as usize;
            let succeeds = branches.iter().filter(|branch| branch.succeeds).count() >= require;
            let fails =
                branches.iter().filter(|branch| branch.fails).count() + require > branches.len();
            Ends { succeeds, fails }
        }
        Step::Choose(alternatives) => {
            let possible = alternatives.iter().filter(|(weight, _)| *weight > 0.0);
            possible
                .map(|(_, steps)| sequence(steps, model, ends))
                .fold(Ends::NEVER, |a, b| Ends {
                    succeeds: a.succeeds || b.succeeds,
                    fails: a.fails || b.fails,
                })
        }
        Step::Repeat { times: 0, .. } => Ends::SUCCEEDS,
        Step::Repeat { steps, .. } | Step::Hold { steps, .. } => sequence(steps, model, ends),
        Step::Transaction(transaction) => {
            let ends_of = |target: Target| ends[target.service][target.endpoint];
            // A timeout ends the transaction, but not the work of its participants.
            if !transactions::targets(transaction).all(|target| ends_of(target).can_end()) {
                return Ends::NEVER;
            }
            let mut parts = transaction.participants.iter();
            Ends {
                succeeds: parts.all(|part| ends_of(part.work).succeeds),
                fails: true,
            }
        }
    }
}

/// The targets of calls, in the order of the file.
fn targets_of(steps: &[Step], found: &mut Vec<Target>) {
    Step::walk(steps, &mut |step| match step {
        Step::Call { target, .. } => found.push(*target),
        Step::Transaction(transaction) => found.extend(transactions::targets(transaction)),
        _ => {}
    });
}
