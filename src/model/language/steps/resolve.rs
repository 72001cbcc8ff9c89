//! Steps with names resolved to indices.

use super::conditional_writes::check_conditional_writes;
use super::{CallStep, EqualBranches, HoldStep, Step, WriteStep, count_steps};
use crate::language::names::Names;
use crate::language::quantity::Bytes;
use crate::language::reader::{List, Reader, ShortOrMap, Spanned};
use crate::language::stores::{check_owner, table};
use crate::language::transactions;
use crate::syntax::tree::truncated;
use crate::types::{Cache, Drawn, HoldUsage, ServiceId, Step as ModelStep};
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
    Handler { service, names }.steps(steps, cx)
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
        let counted = cx.steps;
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
        vec![steps; times]
    }

    /// A call to all instances becomes a branch for each.
    fn call(&self, step: &CallStep, cx: &mut Reader<'_>) -> Option<ModelStep> {
        let target = self.names.target(&step.call, cx);
        let policy = step
            .policy
            .as_ref()
            .and_then(|it| self.names.policy(it, cx));
        let target = target?;
        let call = |instance| ModelStep::Call {
            target,
            policy,
            optional: *step.optional,
            instance,
        };
        if !*step.to_all {
            return Some(call(None));
        }
        let callee = &self.names.services()[target.service];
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
        Some(ModelStep::Parallel {
            branches: (0..count)
                .map(|instance| vec![call(Some(instance))])
                .collect(),
            require: count,
        })
    }

    fn hold(&self, step: HoldStep, cx: &mut Reader<'_>) -> Option<ModelStep> {
        let pool = self.names.pool(self.service, &step.hold, cx);
        let usage = HoldUsage {
            is_exclusive: *step.exclusive,
            leak: step.leaks.0,
            leaks_on_failure: *step.leaks_on_failure,
        };
        let steps = self.steps(step.steps.value, cx);
        let connect = step.connect.map(|it| self.steps(it.value, cx));
        Some(ModelStep::Hold {
            pool: pool?,
            usage,
            steps,
            connect,
        })
    }

    /// The bytes that a step takes, which only a service with a memory limit has.
    fn memory(&self, bytes: Spanned<Bytes>, cx: &mut Reader<'_>) -> u64 {
        let service = &self.names.services()[self.service];
        if !service.has_memory {
            cx.problem(
                bytes.span,
                format!("`{}` has no memory limit", service.name),
            )
            .help("add `memory: {limit: 512MiB}` to the service");
        }
        bytes.0
    }

    fn step(&self, step: Step, cx: &mut Reader<'_>) -> Option<ModelStep> {
        let names = self.names;
        Some(match step {
            Step::Compute(step) => self.per(step.per, cx, |cx| {
                let slowdown = names.services()[self.service].slowdown_by(cx.work);
                ModelStep::Compute(step.compute.value.times(slowdown), drawn(step.per_request))
            })?,
            Step::Wait(step) => self.per(step.per, cx, |_| {
                ModelStep::Wait(step.wait.value, drawn(step.per_request))
            })?,
            Step::Pause(step) => self.per(step.per, cx, |_| ModelStep::Pause(step.pause.value))?,
            Step::Increase(step) => {
                ModelStep::Increase(self.variable(&step.increase, true, cx)?, step.by.0)
            }
            Step::Decrease(step) => {
                ModelStep::Decrease(self.variable(&step.decrease, true, cx)?, step.by.0)
            }
            Step::Reset(step) => ModelStep::Reset(self.variable(&step.reset, true, cx)?),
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
                let mut alternatives = Vec::new();
                for alternative in step.choose.value.0 {
                    let steps = self.steps(alternative.steps.value, cx);
                    alternatives.push((alternative.weight.0, steps));
                }
                ModelStep::Choose(alternatives, drawn(step.per_request))
            }
            Step::Repeat(step) => {
                let rounds = step.repeat.value;
                self.per(rounds.per, cx, |cx| ModelStep::Repeat {
                    times: rounds.times.0,
                    steps: self.steps(rounds.steps.value, cx),
                })?
            }
            Step::Hold(step) => self.hold(step, cx)?,
            Step::Try(step) => ModelStep::Try {
                steps: self.steps(step.r#try.value, cx),
                timeout: step.timeout.map_or(Duration::MAX, |it| it.0),
                kill_at: step.kill_at.map(|it| clock::Instant::ZERO + it.0),
                fallback: step.fallback.map(|it| self.steps(it.value, cx)),
            },
            Step::Fail(step) => ModelStep::Fail(step.fail.0, *step.with),
            Step::Crash(step) => ModelStep::Crash(step.crash.0),
            Step::Invalidate(step) => ModelStep::Invalidate {
                all: *step.invalidate == super::cache::Entries::All,
            },
            Step::Allocate(step) => ModelStep::Allocate(self.memory(step.allocate, cx)),
            Step::Leak(step) => ModelStep::Leak(self.memory(step.leak, cx)),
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
                ModelStep::Cache(Box::new(Cache {
                    content: cache.content(cx),
                    coalesce: cache.coalesce.value,
                    ttl: cache.ttl.map(|ttl| ttl.value.0),
                    starts: *cache.starts,
                    is_shared: *cache.shared,
                    flush_at: cache.flush_at.map(|at| at.0),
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

fn drawn(per_request: Option<Spanned<bool>>) -> Drawn {
    if per_request.is_some_and(|it| *it) {
        Drawn::PerRequest
    } else {
        Drawn::PerAttempt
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
