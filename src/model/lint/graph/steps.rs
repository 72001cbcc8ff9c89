//! Reduces steps to the few operations that the rules compute with.

use super::{Caller, Graph, Part, Site, Time};
use crate::types::{CacheContent, QueueId, Step, Target, Transaction, TransactionProtocol};

impl Graph<'_> {
    /// Adds a call by the endpoint that is being built, and returns its index.
    fn add_site(
        &mut self,
        path: &str,
        target: Target,
        policy: Option<usize>,
        optional: bool,
    ) -> usize {
        self.sites.push(Site {
            caller: Caller::Endpoint(self.endpoints.len()),
            path: path.to_owned(),
            target: self.endpoint(target),
            policy,
            optional,
        });
        self.sites.len() - 1
    }

    pub(super) fn parts(&mut self, steps: &[Step], path: &str) -> Vec<Part> {
        steps
            .iter()
            .enumerate()
            .map(|(index, step)| self.part(step, &format!("{path}.{index}")))
            .collect()
    }

    fn part(&mut self, step: &Step, path: &str) -> Part {
        self.size += 1;
        match step {
            Step::Compute(distribution) => Part::Compute(Time::of(distribution)),
            Step::Wait(distribution) => Part::Wait(Time::of(distribution)),
            Step::Call {
                target,
                policy,
                optional,
            } => Part::Call(self.add_site(path, *target, *policy, *optional)),
            Step::Parallel { branches, require } => Part::Parallel {
                branches: branches
                    .iter()
                    .enumerate()
                    .map(|(index, steps)| self.parts(steps, &format!("{path}.parallel.{index}")))
                    .collect(),
                require: *require as usize,
            },
            Step::Choose(alternatives) => {
                let total: f64 = alternatives.iter().map(|(weight, _)| weight).sum();
                let alternatives = alternatives.iter().enumerate();
                Part::Choose(
                    alternatives
                        .map(|(index, (weight, steps))| {
                            let path = format!("{path}.choose.{index}.steps");
                            (weight / total, self.parts(steps, &path))
                        })
                        .collect(),
                )
            }
            Step::Repeat { times, steps } => Part::Repeat {
                times: *times,
                parts: self.parts(steps, &format!("{path}.repeat.steps")),
            },
            Step::Hold { pool, steps } => Part::Hold {
                pool: *pool,
                parts: self.parts(steps, &format!("{path}.steps")),
            },
            Step::Fail(ratio) => Part::Fail(*ratio),
            Step::Transaction(transaction) => self.transaction(transaction, path),
            // The time of a log is not known here, and conflicts are rare.
            Step::Read { .. } | Step::Write { .. } | Step::Replicate(_) => Part::Fail(0.0),
            Step::Publish(queue) => self.publish(*queue, path),
            Step::Cache(cache) => {
                let hits = match cache.content {
                    CacheContent::HitRatio { ratio, .. } => ratio,
                    // The hits depend on earlier requests, so none are assumed.
                    CacheContent::Keys { .. } => 0.0,
                };
                let miss = self.parts(&cache.miss, &format!("{path}.cache.miss"));
                Part::Choose(vec![(hits, Vec::new()), (1.0 - hits, miss)])
            }
        }
    }

    /// The consumers of a message, for which the producer does not wait.
    fn publish(&mut self, queue: QueueId, path: &str) -> Part {
        let consumers = &self.model.queues[queue].consumers;
        let deliver = |consumer: &Target| Part::Async(self.add_site(path, *consumer, None, true));
        let parts = consumers.iter().map(deliver).collect();
        Part::Sequence(parts)
    }

    /// The work of all participants, at the same time or in turn, and the forced writes up to the decision. All are
    /// assumed to agree.
    fn transaction(&mut self, transaction: &Transaction, path: &str) -> Part {
        let force = || Part::Wait(Time::of(&transaction.force));
        let mut branches = Vec::with_capacity(transaction.participants.len());
        let mut behind = Vec::new();
        for (index, part) in transaction.participants.iter().enumerate() {
            let path = format!("{path}.transaction.participants.{index}");
            let mut site = |target| self.add_site(&path, target, None, false);
            branches.push(vec![Part::Call(site(part.work)), force()]);
            behind.extend(part.confirm.map(|confirm| Part::Async(site(confirm))));
            // Only called after an abort, but it is reachable.
            part.undo.map(&mut site);
        }

        if transaction.protocol == TransactionProtocol::Saga {
            let parts = branches.into_iter().flatten().collect();
            return Part::Sequence(parts);
        }
        let require = branches.len();
        let mut parts = vec![Part::Parallel { branches, require }, force()];
        parts.append(&mut behind);
        Part::Sequence(parts)
    }
}
