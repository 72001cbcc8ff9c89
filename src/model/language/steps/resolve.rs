//! Steps with names resolved to indices.

use super::conditional_writes::check_conditional_writes;
use super::{CallStep, EqualBranches, HoldStep, Step, WriteStep, count_steps};
use crate::language::names::Names;
use crate::language::reader::{List, Reader, ShortOrMap};
use crate::language::stores::{check_owner, table};
use crate::language::transactions;
use crate::syntax::problem::Span;
use crate::syntax::tree::truncated;
use crate::types::{Cache, Extension, HoldOptions, ServiceId, Step as ModelStep};
use clock::Duration;
use std::collections::BTreeSet;

/// Looks up what the steps of an endpoint name.
pub(crate) fn resolve_steps(
    steps: List<Step>,
    service: ServiceId,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Vec<ModelStep> {
    check_conditional_writes(&steps.0, &mut BTreeSet::new(), cx);
    let steps = Handler { service, names }.steps(steps, cx);
    cx.service.steps.push(std::mem::take(&mut cx.step_options));
    cx.service
        .extensions
        .push(std::mem::take(&mut cx.extensions));
    steps
}

/// The service that steps belong to, and the names that they may use.
pub(super) struct Handler<'n> {
    pub(super) service: ServiceId,
    pub(super) names: &'n Names,
}

impl Handler<'_> {
    pub(super) fn steps(&self, steps: List<Step>, cx: &mut Reader<'_>) -> Vec<ModelStep> {
        let mut resolved = Vec::with_capacity(steps.0.len());
        for step in steps.0 {
            resolved.extend(self.step(step, cx));
        }
        resolved
    }

    /// The branches as if each were written out.
    fn equal_branches(&self, equal: EqualBranches, cx: &mut Reader<'_>) -> Vec<Vec<ModelStep>> {
        let times = equal.times.0 as usize;
        let (first_option, first_extension, counted) =
            (cx.step_options.len(), cx.extensions.len(), cx.steps);
        let steps = self.steps(equal.steps.value, cx);
        // Calls to all instances are counted only now.
        if count_steps(
            (cx.steps - counted).saturating_mul(equal.times.0 - 1),
            equal.times.span,
            cx,
        )
        .is_none()
        {
            return vec![steps];
        }
        let extensions = cx.extensions.split_off(first_extension);
        cx.extensions.extend(extensions.repeat(times));
        let options = cx.step_options.split_off(first_option);
        cx.step_options.extend(vec![options; times].concat());
        vec![steps; times]
    }

    /// A call to all instances becomes a branch for each.
    fn call(&self, step: &CallStep, cx: &mut Reader<'_>) -> Option<ModelStep> {
        let target = self.names.target(&step.call, cx);
        let policy = step
            .policy
            .as_ref()
            .and_then(|it| self.names.policy(it, cx));
        let call = ModelStep::Call {
            target: target?,
            policy,
            optional: *step.optional,
        };
        if !*step.to_all {
            cx.extensions.push(None);
            return Some(call);
        }
        let callee = &self.names.services()[target?.service];
        if callee.autoscaled {
            cx.problem(
                step.to_all.span,
                format!(
                    "`to_all` needs a fixed number of instances, and `{}` has `autoscale`",
                    callee.name
                ),
            )
            .help("remove one of them");
        }
        let count = callee.known.as_ref()?.0;
        count_steps(count, step.to_all.span, cx)?;
        cx.extensions
            .extend((0..count).map(|it| Some(Extension::ToInstance(it))));
        Some(ModelStep::Parallel {
            branches: vec![vec![call]; count as usize],
            require: count,
        })
    }

    fn hold(&self, step: HoldStep, cx: &mut Reader<'_>) -> Option<ModelStep> {
        let pool = self.names.pool(self.service, &step.hold, cx);
        let options = HoldOptions {
            is_exclusive: *step.exclusive,
            leak: step.leaks.0,
            leaks_on_failure: *step.leaks_on_failure,
            connects: step.connect.is_some(),
        };
        cx.extensions
            .push((options != HoldOptions::default()).then_some(Extension::Hold(options)));
        let mut steps = self.steps(step.steps.value, cx);
        steps.extend(step.connect.map(|it| ModelStep::Repeat {
            times: 0,
            steps: self.steps(it.value, cx),
        }));
        Some(ModelStep::Hold { steps, pool: pool? })
    }

    /// A step that takes memory.
    fn memory(&self, extension: Extension, at: Span, cx: &mut Reader<'_>) -> ModelStep {
        let service = &self.names.services()[self.service];
        if !service.has_memory {
            cx.problem(at, format!("`{}` has no memory limit", service.name))
                .help("add `memory: {limit: 512MiB}` to the service");
        }
        cx.extensions.push(Some(extension));
        ModelStep::Fail(0.0)
    }

    fn step(&self, step: Step, cx: &mut Reader<'_>) -> Option<ModelStep> {
        let names = self.names;
        Some(match step {
            Step::Compute(step) => self.per(step.per, cx, |cx| {
                ModelStep::Compute(step.compute.value.times(cx.work))
            })?,
            Step::Wait(step) => self.per(step.per, cx, |_| ModelStep::Wait(step.wait.value))?,
            Step::Pause(step) => self.per(step.per, cx, |cx| {
                cx.extensions.push(Some(Extension::Pause));
                ModelStep::Choose(vec![(1.0, vec![ModelStep::Wait(step.pause.value)])])
            })?,
            Step::Increase(step) => self.add(&step.increase, Some(step.by.0), cx)?,
            Step::Decrease(step) => self.add(&step.decrease, Some(-step.by.0), cx)?,
            Step::Reset(step) => self.add(&step.reset, None, cx)?,
            Step::If(step) => self.if_step(step, cx)?,
            Step::Call(step) => self.call(&step, cx)?,
            Step::Parallel(step) => {
                let branches = match step.parallel.value {
                    ShortOrMap::Short(list) => {
                        Vec::from_iter(list.0.into_iter().map(|branch| self.steps(branch, cx)))
                    }
                    ShortOrMap::Map(equal) => self.equal_branches(equal, cx),
                };
                let all = branches.len() as u32;
                ModelStep::Parallel {
                    branches,
                    require: step.require.map_or(all, |require| require.0),
                }
            }
            Step::Choose(step) => {
                cx.extensions.push(None);
                let mut alternatives = Vec::new();
                for alternative in step.choose.value.0 {
                    let steps = self.steps(alternative.steps.value, cx);
                    alternatives.push((alternative.weight.0, steps));
                }
                ModelStep::Choose(alternatives)
            }
            Step::Repeat(step) => {
                let rounds = step.repeat.value;
                self.per(rounds.per, cx, |cx| ModelStep::Repeat {
                    times: rounds.times.0,
                    steps: self.steps(rounds.steps.value, cx),
                })?
            }
            Step::Hold(step) => self.hold(step, cx)?,
            Step::Try(step) => {
                cx.extensions.push(Some(Extension::Try(
                    step.timeout.map_or(Duration::MAX, |it| it.0),
                    step.kill_at.map(|it| clock::Instant::ZERO + it.0),
                )));
                let mut alternatives = vec![(1.0, self.steps(step.r#try.value, cx))];
                alternatives.extend(step.fallback.map(|it| (0.0, self.steps(it.value, cx))));
                ModelStep::Choose(alternatives)
            }
            Step::Fail(step) => {
                let outcome = Some(*step.with).filter(|it| *it != policy::Outcome::Error);
                cx.extensions.push(outcome.map(Extension::FailWith));
                ModelStep::Fail(step.fail.0)
            }
            Step::Crash(step) => {
                cx.extensions.push(Some(Extension::Crash));
                ModelStep::Fail(step.crash.0)
            }
            Step::Invalidate(step) => {
                cx.extensions.push(Some(Extension::Invalidate(
                    *step.invalidate == super::cache::Entries::All,
                )));
                ModelStep::Fail(0.0)
            }
            Step::Allocate(step) => {
                self.memory(Extension::Allocate(step.allocate.0), step.allocate.span, cx)
            }
            Step::Leak(step) => self.memory(Extension::Leak(step.leak.0), step.leak.span, cx),
            Step::Transaction(step) => {
                ModelStep::Transaction(Box::new(transactions::resolve(*step, names, cx)?))
            }
            Step::Read(step) => ModelStep::Read {
                table: table(&step.read, names, cx)?,
                fresh: *step.fresh,
            },
            Step::Replicate(step) => {
                if !names.is_replicated(self.service) {
                    let name = names.service_name(self.service);
                    cx.problem(
                        step.replicate.span,
                        format!("`{name}` has no log: it is not replicated"),
                    )
                    .help(format!("add `replication` to `services.{name}`"));
                } else if !names.has_log(self.service) {
                    cx.problem(step.replicate.span, "a `standby` has no log")
                        .help("write the time for a synchronous copy as a `wait` step");
                }
                ModelStep::Replicate(step.replicate.0)
            }
            Step::Publish(step) => ModelStep::Publish(names.queue(&step.publish, cx)?),
            Step::Cache(step) => {
                let cache = step.cache.value;
                let (ttl, options) = cache.ttl_and_options();
                cx.step_options.push(options);
                ModelStep::Cache(Box::new(Cache {
                    content: cache.content(cx),
                    coalesce: cache.coalesce.value,
                    ttl,
                    grace: cache.grace.map_or(Duration::ZERO, |grace| grace.0),
                    miss: cache
                        .miss
                        .map_or_else(Vec::new, |miss| self.steps(miss.value, cx)),
                }))
            }
            Step::Write(step) => {
                let table = table(&step.write, names, cx)?;
                check_owner(&step.write, table.store, self.service, names, cx);
                check_effect(&step, names, cx);
                ModelStep::Write {
                    table,
                    if_unchanged: *step.if_unchanged,
                    once: *step.once,
                }
            }
        })
    }
}

/// Reports a write with `once` to a table that is no effect of an order.
fn check_effect(step: &WriteStep, names: &Names, cx: &mut Reader<'_>) {
    let Some(effects) = &names.effects else {
        return;
    };
    if *step.once && !effects.contains(&step.write.value) {
        let table = truncated(&step.write);
        let message = format!("`once` needs an order with `{table}` among its effects");
        cx.problem(step.once.span, message).help(format!(
            "add it to `orders`, such as `orders: {{workload: …, effects: [{table}]}}`"
        ));
    }
}
