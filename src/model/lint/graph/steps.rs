//! Reduces steps to the few operations that the rules compute with.

use super::{CallSite, Caller, Graph, Op, Time};
use crate::types::{
    CacheContent, Extension, QueueId, Step, Target, Transaction, TransactionProtocol,
};

impl Graph<'_> {
    /// Adds a call by the endpoint that is being built, and returns its index.
    fn add_site(
        &mut self,
        path: &str,
        target: Target,
        policy: Option<usize>,
        optional: bool,
    ) -> usize {
        self.sites.push(CallSite {
            caller: Caller::Endpoint(self.endpoints.len()),
            path: path.to_owned(),
            target: self.endpoint(target),
            policy,
            optional,
        });
        self.sites.len() - 1
    }

    pub(super) fn ops(&mut self, steps: &[Step], path: &str) -> Vec<Op> {
        steps
            .iter()
            .enumerate()
            .map(|(index, step)| self.op(step, &format!("{path}.{index}")))
            .collect()
    }

    fn op(&mut self, step: &Step, path: &str) -> Op {
        self.size += 1;
        let extension = self.extensions.of(step);
        match step {
            Step::Choose(parts) if let Some(Extension::Try(timeout, _)) = extension => Op::Try {
                ops: {
                    let mut ops = self.ops(&parts[0].1, &format!("{path}.try"));
                    cap(&mut ops, timeout.as_nanos() as f64);
                    ops
                },
                timeout: timeout.as_nanos() as f64,
                fallback: match parts.get(1) {
                    Some((_, steps)) => self.ops(steps, &format!("{path}.fallback")),
                    None => vec![Op::Fail(1.0)],
                },
            },
            // Only a run shows the values of variables, so steps that depend on them count as reachable but free.
            Step::Choose(parts) if let Some(Extension::If(_)) = extension => Op::Choose(vec![
                (1.0, Vec::new()),
                (0.0, self.ops(&parts[0].1, &format!("{path}.then"))),
                (0.0, self.ops(&parts[1].1, &format!("{path}.else"))),
            ]),
            Step::Choose(parts) if let Some(Extension::Per(_)) = extension => Op::Choose(vec![
                (1.0, Vec::new()),
                (0.0, vec![self.op(&parts[0].1[0], path)]),
            ]),
            Step::Compute(distribution) => Op::Compute(Time::new(distribution)),
            Step::Wait(distribution) => Op::Wait(Time::new(distribution)),
            Step::Call {
                target,
                policy,
                optional,
            } => Op::Call(self.add_site(path, *target, *policy, *optional)),
            Step::Parallel { branches, require } => Op::Parallel {
                branches: branches
                    .iter()
                    .enumerate()
                    .map(|(index, steps)| self.ops(steps, &format!("{path}.parallel.{index}")))
                    .collect(),
                require: *require as usize,
            },
            Step::Choose(alternatives) => {
                let total: f64 = alternatives.iter().map(|(weight, _)| weight).sum();
                let alternatives = alternatives.iter().enumerate();
                Op::Choose(
                    alternatives
                        .map(|(index, (weight, steps))| {
                            let path = format!("{path}.choose.{index}.steps");
                            (weight / total, self.ops(steps, &path))
                        })
                        .collect(),
                )
            }
            Step::Repeat { times, steps } => Op::Repeat {
                times: *times,
                ops: self.ops(steps, &format!("{path}.repeat.steps")),
            },
            Step::Hold { pool, steps } => Op::Hold {
                pool: *pool,
                ops: self.ops(steps, &format!("{path}.steps")),
            },
            Step::Fail(ratio) => Op::Fail(*ratio),
            Step::Transaction(transaction) => self.transaction(transaction, path),
            // The time of a log is not known here, and conflicts are rare.
            Step::Read { .. } | Step::Write { .. } | Step::Replicate(_) => Op::Fail(0.0),
            Step::Publish(queue) => self.publish(*queue, path),
            Step::Cache(cache) => {
                let hits = match cache.content {
                    CacheContent::HitRatio { ratio, .. } => ratio,
                    CacheContent::Keys { .. } => {
                        self.has_cache = true;
                        self.hits
                    }
                };
                let miss = self.ops(&cache.miss, &format!("{path}.cache.miss"));
                Op::Choose(vec![(hits, Vec::new()), (1.0 - hits, miss)])
            }
        }
    }

    /// The consumers of a message, for which the producer does not wait.
    fn publish(&mut self, queue: QueueId, path: &str) -> Op {
        let consumers = &self.model.queues[queue].consumers;
        self.deliveries
            .extend((0..consumers.len()).map(|it| (queue, self.sites.len() + it)));
        let deliver = |consumer: &Target| Op::Async(self.add_site(path, *consumer, None, true));
        let ops = consumers.iter().map(deliver).collect();
        Op::Sequence(ops)
    }

    /// The work of all participants, at the same time or in turn, and the forced writes up to the decision. All are
    /// assumed to agree.
    fn transaction(&mut self, transaction: &Transaction, path: &str) -> Op {
        let options = self
            .step_options
            .find_map(|step| step.transaction)
            .unwrap_or_default();
        let is_saga = transaction.protocol == TransactionProtocol::Saga;
        let force = || Op::Wait(Time::new(&transaction.force));
        let mut branches = Vec::with_capacity(transaction.participants.len());
        let mut behind = Vec::new();
        for (index, part) in transaction.participants.iter().enumerate() {
            let path = format!("{path}.transaction.participants.{index}");
            let policy = options.policies.get(index).filter(|_| is_saga);
            let work = self.add_site(&path, part.work, policy.copied().flatten(), false);
            branches.push(vec![Op::Call(work), force()]);
            let mut site = |target| self.add_site(&path, target, None, false);
            behind.extend(part.confirm.map(|confirm| Op::Async(site(confirm))));
            // Only called after an abort, but it is reachable.
            part.undo.map(&mut site);
        }

        if is_saga || options.is_xa {
            let ops = branches.into_iter().flatten().collect();
            return Op::Sequence(ops);
        }
        let require = branches.len();
        let mut ops = vec![Op::Parallel { branches, require }, force()];
        ops.append(&mut behind);
        Op::Sequence(ops)
    }
}

/// Ends each step after a timeout, so that a rare long one does not count in full.
fn cap(ops: &mut [Op], timeout: f64) {
    for op in ops {
        match op {
            Op::Compute(time) | Op::Wait(time) => {
                (time.mean, time.typical) = (time.mean.min(timeout), time.typical.min(timeout))
            }
            Op::Choose(all) => all.iter_mut().for_each(|(_, ops)| cap(ops, timeout)),
            Op::Parallel { branches, .. } => branches.iter_mut().for_each(|ops| cap(ops, timeout)),
            Op::Hold { ops, .. }
            | Op::Repeat { ops, .. }
            | Op::Sequence(ops)
            | Op::Try { ops, .. } => cap(ops, timeout),
            Op::Call(_) | Op::Async(_) | Op::Fail(_) => {}
        }
    }
}
