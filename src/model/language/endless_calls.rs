//! Calls that never end: endpoints that call each other in a cycle, without a `choose`, a `fail` or the
//! timeout of a `try` that leaves it.

use crate::language::reader::Reader;
use crate::language::transactions;
use crate::types::actions::{Action, handler_actions};
use crate::types::calls::{CallKind, Caller, sites_of};
use crate::types::{Distribution, Model, Target};
use clock::Duration;
use policy::Outcome;
use policy::config::{Extended, LayerConfig};

/// Whether a handler, or a part of one, can succeed and can fail. If neither, it never ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Termination {
    succeeds: bool,
    fails: bool,
}

impl Termination {
    const NEVER: Self = Self {
        succeeds: false,
        fails: false,
    };
    const SUCCEEDS: Self = Self {
        succeeds: true,
        fails: false,
    };

    fn can_end(self) -> bool {
        self.succeeds || self.fails
    }

    /// It does what either does.
    fn or(self, other: Self) -> Self {
        Self {
            succeeds: self.succeeds || other.succeeds,
            fails: self.fails || other.fails,
        }
    }

    /// It can also fail, if the condition holds.
    fn or_fails_if(mut self, condition: bool) -> Self {
        self.fails |= condition;
        self
    }
}

/// Reports every cycle of calls that nothing leaves. The model has the services that were read last.
pub(crate) fn check(model: &Model, cx: &mut Reader<'_>) {
    let ends = fixpoint(model);
    let stuck = |target: Target| !ends[target.service][target.endpoint].can_end();
    let mut seen: Vec<Target> = Vec::new();
    for (service, endpoints) in model.services.iter().enumerate() {
        for endpoint in 0..endpoints.endpoints.len() {
            let start = Target { service, endpoint };
            if !stuck(start) || seen.contains(&start) {
                continue;
            }
            // Every stuck endpoint calls a stuck one, so following them leads into a cycle.
            let mut path: Vec<(Target, usize)> = Vec::new();
            let mut at = start;
            loop {
                if let Some(begin) = path.iter().position(|(target, _)| *target == at) {
                    report(model, &path[begin..], cx);
                    break;
                }
                if seen.contains(&at) {
                    break;
                }
                seen.push(at);
                let mut calls = sites_of(model, None, Caller::Endpoint(at), None);
                // Only these name their target in the handler, and so have a span.
                calls.retain(|call| call.kind != CallKind::Fallback && call.kind.queue().is_none());
                let Some(call) = calls.iter().position(|call| stuck(call.target)) else {
                    break;
                };
                path.push((at, call));
                at = calls[call].target;
            }
        }
    }
}

fn report(model: &Model, cycle: &[(Target, usize)], cx: &mut Reader<'_>) {
    let (target, call) = cycle[cycle.len() - 1];
    let mut names: Vec<_> = cycle
        .iter()
        .map(|(target, _)| model.target_name(*target))
        .collect();
    names.push(model.target_name(cycle[0].0));
    let at = cx.call_spans[&target][call];
    cx.problem(at, format!("this call never ends: {}", names.join(" → ")))
        .help("add a `choose` or a `fail` that ends the cycle");
}

/// Which endpoints can terminate, as a fixed point.
fn fixpoint(model: &Model) -> Vec<Vec<Termination>> {
    let services = model.services.iter().zip(&model.options.services);
    let handlers = Vec::from_iter(services.map(|(service, options)| {
        let endpoints = 0..service.endpoints.len();
        Vec::from_iter(endpoints.map(|endpoint| handler_actions(service, options, endpoint)))
    }));
    let mut ends: Vec<Vec<Termination>> = model
        .services
        .iter()
        .map(|service| vec![Termination::NEVER; service.endpoints.len()])
        .collect();
    // Alternate the direction: a chain of calls in either order of the file then takes two rounds.
    let mut order: Vec<usize> = (0..model.services.len()).rev().collect();
    loop {
        let mut changed = false;
        for &index in &order {
            for (number, steps) in handlers[index].iter().enumerate() {
                let (now, _) = sequence(steps, model, &ends);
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

/// How some steps end, and the longest time until they do, or until they make a call that never ends. The time is that
/// at an idle instance, and infinite where it is not known.
type Course = (Termination, f64);

fn sequence(steps: &[Action<'_>], model: &Model, ends: &[Vec<Termination>]) -> Course {
    let (mut fails, mut time_ns) = (false, 0.0);
    for step in steps {
        let inner = step.inner().into_iter();
        let inner = Vec::from_iter(inner.map(|steps| sequence(steps, model, ends)));
        let termination = of_step(step, &inner, model, ends);
        fails |= termination.fails;
        time_ns += longest_ns(step, &inner, termination);
        if !termination.succeeds {
            return (Termination::NEVER.or_fails_if(fails), time_ns);
        }
    }
    (Termination::SUCCEEDS.or_fails_if(fails), time_ns)
}

/// `inner` has the courses of [`Action::inner`].
fn of_step(
    step: &Action<'_>,
    inner: &[Course],
    model: &Model,
    ends: &[Vec<Termination>],
) -> Termination {
    let parts = || inner.iter().map(|(termination, _)| *termination);
    match step {
        Action::Compute(_)
        | Action::Wait(_)
        | Action::Pause(_)
        | Action::Allocate { .. }
        | Action::Invalidate { .. }
        | Action::Add { .. }
        | Action::Reset(_)
        | Action::Read { .. }
        | Action::Replicate(_)
        | Action::Repeat { times: 0, .. } => Termination::SUCCEEDS,
        // The queue answers, or the producer's timeout ends the step.
        Action::Publish(_) => Termination::SUCCEEDS.or_fails_if(true),
        // The lookup may hit, and the variable may be 0.
        Action::Cache { .. } | Action::Per { .. } => {
            parts().fold(Termination::SUCCEEDS, Termination::or)
        }
        Action::Write { if_unchanged, .. } => Termination::SUCCEEDS.or_fails_if(*if_unchanged),
        Action::Fail(ratio, _) | Action::Crash(ratio) => Termination {
            succeeds: *ratio < 1.0,
            fails: *ratio > 0.0,
        },
        Action::Call {
            target,
            policy,
            optional,
            ..
        } => {
            let callee = ends[target.service][target.endpoint];
            // A handler that fails is an error for its caller.
            let layers = model.layers(*policy);
            let falls_back = |layer: &Extended<LayerConfig>| match &layer.config {
                LayerConfig::Fallback(fallback) => fallback.on.contains(Outcome::Error),
                _ => false,
            };
            let replaced = *optional || layers.iter().any(falls_back);
            // A custom layer may turn a failure into a success.
            let may_replace = layers
                .iter()
                .any(|layer| matches!(layer.config, LayerConfig::Custom(_)));
            Termination {
                succeeds: callee.succeeds || callee.fails && (replaced || may_replace),
                fails: callee.fails && !replaced,
            }
        }
        Action::Parallel { require, .. } => {
            // Branches go on when the step is decided, so each must end.
            if !parts().all(Termination::can_end) {
                return Termination::NEVER;
            }
            let require = *require as usize;
            let succeeds = parts().filter(|branch| branch.succeeds).count() >= require;
            let fails = parts().filter(|branch| branch.fails).count() + require > inner.len();
            Termination { succeeds, fails }
        }
        Action::Choose(alternatives) => {
            let possible = parts()
                .zip(alternatives)
                .filter(|(_, (weight, _))| *weight > 0.0);
            possible.fold(Termination::NEVER, |any, (alternative, _)| {
                any.or(alternative)
            })
        }
        Action::If { .. } | Action::Repeat { .. } => {
            parts().fold(Termination::NEVER, Termination::or)
        }
        // Its `connect` may be skipped, or fail.
        Action::Hold { .. } => inner[0].0.or_fails_if(parts().any(|part| part.fails)),
        Action::Try { steps, timeout, .. } => {
            let tried = within(*timeout, steps, inner[0]);
            let Some(fallback) = parts().nth(1).filter(|_| tried.fails) else {
                return tried;
            };
            // No fallback runs after a crash.
            let fails = Action::any(
                steps,
                &|step| matches!(step, Action::Crash(ratio) if *ratio > 0.0),
            );
            Termination { fails, ..tried }.or(fallback)
        }
        Action::Transaction { transaction, .. } => {
            let ends_of = |target: Target| ends[target.service][target.endpoint];
            // A timeout ends the transaction, but not the work of its participants.
            if !transactions::targets(transaction).all(|target| ends_of(target).can_end()) {
                return Termination::NEVER;
            }
            let mut parts = transaction.participants.iter();
            Termination {
                succeeds: parts.all(|part| ends_of(part.work).succeeds),
                fails: true,
            }
        }
    }
}

/// The time of a step's [`Course`].
fn longest_ns(step: &Action<'_>, inner: &[Course], termination: Termination) -> f64 {
    let times = inner.iter().map(|(_, time_ns)| *time_ns);
    match step {
        Action::Compute(time) | Action::Wait(time) | Action::Pause(time) => match time {
            Distribution::Constant(time) => time.as_nanos() as f64,
            Distribution::Uniform { high, .. } => *high,
            _ => f64::INFINITY,
        },
        Action::Call { .. } | Action::Transaction { .. } if !termination.can_end() => 0.0,
        Action::Call { .. }
        | Action::Transaction { .. }
        | Action::Publish(_)
        | Action::Replicate(_)
        | Action::Per { .. } => f64::INFINITY,
        Action::Repeat { times: 0, .. } => 0.0,
        Action::Repeat { times: rounds, .. } if termination.succeeds => {
            f64::from(*rounds) * times.sum::<f64>()
        }
        Action::Try { .. } | Action::Hold { .. } | Action::Parallel { .. } => times.sum(),
        _ => times.fold(0.0, f64::max),
    }
}

/// How the steps of a `try` end. Its timeout leaves a cycle only if it can come before the call, as the callee goes on.
fn within(
    timeout: Duration,
    steps: &[Action<'_>],
    (termination, longest_ns): Course,
) -> Termination {
    if timeout == Duration::MAX {
        return termination;
    }
    let timeout_ns = timeout.as_nanos() as f64;
    let shortest = steps.iter().map(|step| match step {
        Action::Compute(time) | Action::Wait(time) | Action::Pause(time) => time.min_ns(),
        _ => 0.0,
    });
    Termination {
        succeeds: termination.succeeds && shortest.sum::<f64>() <= timeout_ns,
        fails: termination.fails || longest_ns >= timeout_ns,
    }
}
