//! Compiles the steps of a model to operations.

use super::{Hold, Op, Pc, Program, REFRESH, ServedBy, StepSite};
use crate::core::{NONE, sampler};
use model::{
    Cache, Caller, Changeable, Condition, HoldUsage, Model, Policy, PolicyId, Reads, Revision,
    Service, ServiceId, Step, Target, VariableId, with_wider_holds,
};
use std::collections::BTreeMap;
use std::ops::Range;

/// By service, version and endpoint: its steps with state in the configurations so far.
type Known = BTreeMap<(ServiceId, u32, usize), KnownSteps>;

#[derive(Default)]
struct KnownSteps {
    /// By configuration.
    caches: Vec<Range<usize>>,
    transactions: Vec<usize>,
}

/// Whether a revision is the first of its version that has its form of a handler. Each form is compiled once.
fn introduces(model: &Model, revision: &Revision, handler: Caller) -> bool {
    let part = Changeable::Handler(handler);
    (model.config.as_ref()).is_none_or(|centre| centre.introduces(revision.config, part))
}

impl Program {
    pub(crate) fn compile(model: &Model) -> Self {
        let mut program = Self::default();
        let mut tables = 0;
        for store in &model.stores {
            program.stores.push((tables, store.owner));
            tables += store.tables.len() as u32;
            let owner = store.owner as u32;
            program.table_owners.resize(tables as usize, owner);
        }
        program.brokers = model.queues.iter().map(|queue| queue.broker).collect();
        let reads = |service: &Service| service.replication.as_ref().map(|settings| settings.reads);
        program.reads = model.services.iter().map(reads).collect();
        program.batches = model
            .services
            .iter()
            .map(|it| it.server.batching.is_some())
            .collect();
        let mut known = Known::new();
        for (caller, service) in model.services.iter().enumerate() {
            let endpoints = (0..service.endpoints.len()).map(|endpoint| Target {
                service: caller,
                endpoint,
            });
            let entries = endpoints
                .map(|target| program.endpoint(target, 0, service, &mut known))
                .collect();
            program.entries.push(entries);
            let written = service.endpoints.iter().filter(|it| it.is_written);
            program.written_endpoints.push(written.count());
        }
        program.complete_sites(0, model, &model.policies, &[]);
        // By the first operation of a revised handler: that of the model's own.
        let mut originals = BTreeMap::new();
        for (number, revision) in model.revisions.iter().enumerate() {
            let (first, numbers) = (
                program.sites.len(),
                program.number_policies(model, revision),
            );
            for endpoint in 0..revision.settings.endpoints.len() {
                let target = Target {
                    service: revision.service,
                    endpoint,
                };
                if introduces(model, revision, Caller::Endpoint(target)) {
                    let entry =
                        program.endpoint(target, revision.version, &revision.settings, &mut known);
                    program
                        .revised_entries
                        .insert((number, Caller::Endpoint(target)), entry);
                    originals.insert(entry, program.entries[target.service][endpoint]);
                }
            }
            program.complete_sites(first, model, &revision.policies, &numbers);
            program.policy_numbers.push(numbers);
        }
        let first = program.sites.len();
        program.served_by = None;
        for (service, shape) in model.services.iter().enumerate() {
            let entry = program.startup(service, shape);
            program.startups.push(entry);
        }
        program.complete_sites(first, model, &model.policies, &[]);
        for (number, revision) in model.revisions.iter().enumerate() {
            let (first, caller) = (program.sites.len(), Caller::Startup(revision.service));
            if *revision.policies != *model.policies
                && introduces(model, revision, caller)
                && let Some(entry) = program.startup(revision.service, &revision.settings)
            {
                let numbers = program.policy_numbers[number].clone();
                program.complete_sites(first, model, &revision.policies, &numbers);
                program.revised_entries.insert((number, caller), entry);
                originals.extend(program.startups[revision.service].map(|own| (entry, own)));
            }
        }
        program.station_call = program.here();
        program.ops.extend([Op::ReturnToStation; 2]);
        program.number_steps(&originals);
        program
    }

    /// The first operation of the start-up steps of a service, if it has any.
    fn startup(&mut self, service: ServiceId, settings: &Service) -> Option<Pc> {
        let steps = &settings.lifecycle.startup_steps.as_ref()?.steps;
        // Only a transaction would ask for the endpoint, and there is none.
        let endpoint = 0;
        self.handlers.push((self.here(), None));
        Some(self.body(Target { service, endpoint }, steps))
    }

    /// Gives the sites from `first` on the calls of their fallbacks, and the `numbers` of their policies in a revision.
    fn complete_sites(
        &mut self,
        first: usize,
        model: &Model,
        policies: &[Policy],
        numbers: &[PolicyId],
    ) {
        for StepSite { calls, .. } in &mut self.sites[first..] {
            *calls = model.with_fallbacks(policies, calls[0].0, calls[0].1);
            for policy in calls.iter_mut().flat_map(|(_, policy)| policy) {
                *policy = numbers.get(*policy).copied().unwrap_or(*policy);
            }
        }
    }

    /// Compiles an endpoint in a version of its service; returns its first operation.
    fn endpoint(
        &mut self,
        Target { service, endpoint }: Target,
        version: u32,
        settings: &Service,
        known: &mut Known,
    ) -> Pc {
        let steps = with_wider_holds(&settings.endpoints[endpoint].steps, &settings.pools);
        let entry = self.here();
        self.handlers.push((entry, Some(endpoint as u32)));
        self.served_by = self.served_by(service, &steps);
        if let Some(served_by) = self.served_by {
            self.ops.push(Op::EnterGroup { served_by });
        }
        if !settings.admission.pacing.is_empty() {
            self.ops.push(Op::Pace);
        }
        let original = known
            .get(&(service, 0, endpoint))
            .map(|it| it.caches[0].clone());
        let versions = known.range((service, 0, 0)..(service + 1, 0, 0));
        let versions = versions.filter(|((.., own), _)| *own == endpoint);
        self.known_transactions = versions
            .flat_map(|(_, it)| it.transactions.clone())
            .collect();
        let known = known.entry((service, version, endpoint)).or_default();
        let (caches, transactions) = (self.caches.len(), self.transactions.len());
        self.body(Target { service, endpoint }, &steps);
        let caches = caches..self.caches.len();
        self.share_caches(caches.clone(), &known.caches);
        // A shared cache also keeps its entries in a new version.
        for (step, first) in caches.clone().zip(original.unwrap_or_default()) {
            if self.caches[step].is_shared && self.caches[first].is_shared {
                self.cache_homes[step] = first as u32;
            }
        }
        known.caches.push(caches);
        known
            .transactions
            .extend(transactions..self.transactions.len());
        entry
    }

    /// The `cache` steps of an endpoint keep the entries that they have in other configurations. They are told apart by
    /// their order, or by what they hold if steps were added or removed.
    fn share_caches(&mut self, own: Range<usize>, earlier: &[Range<usize>]) {
        let alike = earlier.iter().find(|steps| steps.len() == own.len());
        for step in own.clone() {
            let holds_the_same = |other: &usize| {
                let is_taken =
                    self.cache_homes[own.start..step].contains(&self.cache_homes[*other]);
                !is_taken && self.caches[*other].content == self.caches[step].content
            };
            let same = match alike {
                Some(steps) => Some(steps.start + (step - own.start)),
                None => earlier.iter().cloned().flatten().find(holds_the_same),
            };
            if let Some(same) = same {
                self.cache_homes[step] = self.cache_homes[same];
            }
        }
    }

    /// A policy that a revision does not change keeps its number, and so its state.
    fn number_policies(&mut self, model: &Model, revision: &Revision) -> Vec<PolicyId> {
        let pairs = model.policies.iter().zip(&*revision.policies).enumerate();
        pairs
            .map(|(number, (own, here))| {
                if own.config == here.config {
                    return number;
                }
                let more = &mut self.revision_policies;
                let known = more.iter().position(|config| *config == here.config);
                let known = known.unwrap_or_else(|| {
                    more.push(here.config.clone());
                    more.len() - 1
                });
                model.policies.len() + known
            })
            .collect()
    }

    /// Which replicas may serve an endpoint of a replicated service, by what its steps do to the stores that the
    /// service owns.
    fn served_by(&self, service: ServiceId, steps: &[Step]) -> Option<ServedBy> {
        let from = self.reads[service]?;
        let reads = Step::any(
            steps,
            &|step| matches!(step, Step::Read { table, .. } if self.stores[table.store].1 == service),
        );
        let writes = Step::any(steps, &|step| {
            matches!(step, Step::Write { .. } | Step::Replicate(_))
        });
        Some(match (writes, reads) {
            (true, _) => ServedBy::Leader,
            (false, false) => ServedBy::LeaderAfterCommit,
            (false, true) if from == Reads::Any => ServedBy::AnyReplica,
            (false, true) => ServedBy::Leader,
        })
    }

    fn here(&self) -> Pc {
        self.ops.len() as Pc
    }

    fn sampler(&mut self, distribution: &model::Distribution) -> u32 {
        self.samplers.push(sampler::lower(distribution));
        self.samplers.len() as u32 - 1
    }

    fn steps(&mut self, caller: Target, steps: &[Step]) {
        for step in steps {
            self.step(caller, step);
        }
    }

    fn step(&mut self, caller: Target, step: &Step) {
        if step.is_drawn_per_request() {
            self.per_request.insert(self.here());
        }
        match step {
            Step::Compute(d, _) => {
                let sampler = self.sampler(d);
                self.ops.push(if self.batches[caller.service] {
                    Op::Batch { sampler }
                } else {
                    Op::Compute { sampler }
                });
            }
            Step::Wait(d, _) => {
                let sampler = self.sampler(d);
                self.ops.push(Op::Wait { sampler });
            }
            Step::Call {
                target,
                policy,
                optional,
                instance,
            } => {
                let site = self.sites.len() as u32;
                self.sites.push(StepSite {
                    caller: caller.service,
                    calls: vec![(*target, *policy)],
                    instance: instance.unwrap_or(NONE),
                });
                self.ops.push(Op::Call {
                    site,
                    optional: *optional,
                });
            }
            Step::Parallel { branches, require } => self.parallel(caller, branches, *require),
            Step::Pause(time) => {
                let sampler = self.sampler(time);
                self.ops.push(Op::Pause { sampler });
            }
            Step::Choose(alternatives, _) => self.choose(caller, alternatives),
            Step::Try {
                steps,
                timeout,
                kill_at,
                fallback,
            } => {
                let at = self.here();
                self.kill_times.extend(kill_at.map(|time| (at, time)));
                self.try_step(caller, steps, *timeout, fallback.as_deref());
            }
            Step::If {
                condition,
                then,
                otherwise,
            } => self.if_step(caller, *condition, then, otherwise),
            Step::Per { variable, step } => {
                self.factors.insert(self.here(), *variable);
                self.dependent_steps(caller, std::slice::from_ref(step), *variable);
            }
            Step::Repeat { times, steps } => {
                // After this operation and the jump over the body.
                let body = self.here() + 2;
                let times = *times;
                self.ops.push(Op::Repeat { times, body });
                let skip = self.jump_later();
                self.body(caller, steps);
                self.patch_jump(skip);
            }
            Step::Hold {
                pool,
                usage,
                steps,
                connect,
            } => self.hold(caller, *pool as u32, *usage, steps, connect.as_deref()),
            &Step::Fail(ratio, outcome) => self.ops.push(Op::Fail { ratio, outcome }),
            &Step::Crash(ratio) => self.ops.push(Op::Crash { ratio }),
            &Step::Allocate(bytes) => self.ops.push(Op::Allocate {
                bytes,
                leaks: false,
            }),
            &Step::Leak(bytes) => self.ops.push(Op::Allocate { bytes, leaks: true }),
            &Step::Invalidate { all } => self.ops.push(Op::Invalidate { all }),
            &Step::Increase(variable, amount) => self.ops.push(Op::Add { variable, amount }),
            &Step::Decrease(variable, amount) => self.ops.push(Op::Add {
                variable,
                amount: -amount,
            }),
            &Step::Reset(variable) => self.ops.push(Op::Reset { variable }),
            Step::Transaction(transaction) => {
                // A step that a push or a version does not change keeps its number, and so its figures.
                let mut known = self.known_transactions.iter();
                let is_same = |&it: &usize| self.transactions[it].1 == **transaction;
                let number = match known.position(is_same) {
                    Some(at) => self.known_transactions.remove(at) as u32,
                    None => {
                        self.transactions.push((caller, (**transaction).clone()));
                        self.transactions.len() as u32 - 1
                    }
                };
                self.ops.push(Op::Transaction { number });
            }
            Step::Publish(queue) => self.ops.push(Op::Publish {
                queue: *queue as u32,
            }),
            Step::Replicate(entries) => {
                let served_by = ServedBy::LeaderAfterCommit;
                self.ops
                    .extend((0..*entries).map(|_| Op::EnterGroup { served_by }));
            }
            Step::Cache(cache) => self.cache(caller, cache),
            Step::Read { table, .. } => self.read(caller.service, *table),
            Step::Write {
                table,
                if_unchanged,
                once,
            } => {
                let (table, if_unchanged, once) = (self.table(*table), *if_unchanged, *once);
                self.ops.push(match self.served_by {
                    Some(_) => Op::ReplicatedWrite {
                        table,
                        if_unchanged,
                        once,
                    },
                    None => Op::Write {
                        table,
                        if_unchanged,
                        once,
                    },
                });
            }
        }
    }

    fn hold(
        &mut self,
        caller: Target,
        pool: u32,
        usage: HoldUsage,
        steps: &[Step],
        opening: Option<&[Step]>,
    ) {
        let (at, skip) = (self.jump_later(), self.jump_later());
        let (body, connect) = (self.body(caller, steps), self.here());
        if let Some(opening) = opening {
            self.steps(caller, opening);
            self.ops.push(Op::Connected { body });
        }
        self.patch_jump(skip);
        self.ops[at] = Op::Hold {
            pool,
            body,
            hold: self.holds.len() as u32,
        };
        let connected = self.here();
        self.holds.push(Hold {
            pool: (caller.service, pool as usize),
            usage,
            connects: opening.is_some(),
            connect,
            connected,
        });
    }

    fn try_step(
        &mut self,
        caller: Target,
        steps: &[Step],
        timeout: clock::Duration,
        replacement: Option<&[Step]>,
    ) {
        let (at, skip) = (self.jump_later(), self.jump_later());
        self.body(caller, steps);
        let mut fallback = NONE;
        if let Some(steps) = replacement {
            fallback = self.here();
            self.steps(caller, steps);
        }
        self.patch_jump(skip);
        self.ops[at] = Op::Try { timeout, fallback };
        self.fallbacks.push(fallback..self.here());
    }

    fn if_step(&mut self, caller: Target, condition: Condition, then: &[Step], otherwise: &[Step]) {
        let at = self.jump_later();
        self.dependent_steps(caller, then, condition.variable);
        let skip = self.jump_later();
        self.ops[at] = Op::If {
            condition: self.conditions.len() as u32,
            otherwise: self.here(),
        };
        self.conditions.push(condition);
        self.steps(caller, otherwise);
        self.patch_jump(skip);
    }

    fn dependent_steps(&mut self, caller: Target, steps: &[Step], variable: VariableId) {
        let start = self.here();
        self.steps(caller, steps);
        self.dependent.push((start..self.here(), variable));
    }

    fn cache(&mut self, caller: Target, step: &Cache) {
        let cache = self.caches.len() as u32;
        self.caches.push(step.clone());
        self.cache_homes.push(cache);
        self.cache_owners.push(caller.service as u32);
        let lookup = self.here();
        self.ops.push(Op::CacheLookup { cache, hit: 0 });
        if step.coalesce {
            let refreshes = !step.grace.is_zero();
            let body = if refreshes {
                lookup + REFRESH + 2
            } else {
                lookup + 3
            };
            self.ops.push(Op::CoalescedMiss {
                cache,
                lookup,
                body,
            });
            let skip = self.jump_later();
            if refreshes {
                self.ops.push(Op::CoalescedMiss {
                    cache,
                    lookup,
                    body,
                });
                self.ops.push(Op::End);
            }
            self.body(caller, &step.miss);
            self.patch_jump(skip);
            self.misses.push(lookup + 1..=self.here() - 1);
        } else {
            self.steps(caller, &step.miss);
            self.misses.push(lookup + 1..=self.here());
            self.ops.push(Op::CacheFill { cache, lookup });
        }
        let hit = self.here();
        self.ops[lookup as usize] = Op::CacheLookup { cache, hit };
    }

    /// Another service than the owner reads at a replica, as its other reads have become calls.
    fn read(&mut self, reader: ServiceId, read: model::Table) {
        let table = self.table(read);
        if self.stores[read.store].1 != reader {
            let [request, response] =
                [true, false].map(|is_request| Op::CrossNetwork { table, is_request });
            return self
                .ops
                .extend([request, Op::ReadAtReplica { table }, response]);
        }
        self.ops.push(match self.served_by {
            Some(served_by) => Op::ReplicatedRead {
                table,
                anywhere: served_by == ServedBy::AnyReplica,
            },
            None => Op::Read { table },
        });
    }

    /// Compiles steps that run as a task of their own; returns where they begin.
    fn body(&mut self, caller: Target, steps: &[Step]) -> Pc {
        let start = self.here();
        self.steps(caller, steps);
        self.ops.push(Op::End);
        start
    }

    fn parallel(&mut self, caller: Target, branches: &[Vec<Step>], require: u32) {
        let table = self.forks.len() as u32;
        self.forks.push(Box::default());
        self.ops.push(Op::Fork { table, require });
        let skip = self.jump_later();
        let starts = branches.iter().map(|steps| self.body(caller, steps));
        let starts: Vec<Pc> = starts.collect();
        self.forks[table as usize] = starts.into();
        self.patch_jump(skip);
    }

    fn choose(&mut self, caller: Target, alternatives: &[(f64, Vec<Step>)]) {
        let table = self.choices.len() as u32;
        self.choices.push(Box::default());
        self.ops.push(Op::Choose { table });
        let total: f64 = alternatives.iter().map(|(weight, _)| weight).sum();
        let mut reached = 0.0;
        let mut choices = Vec::with_capacity(alternatives.len());
        let mut ends = Vec::with_capacity(alternatives.len());
        for (weight, steps) in alternatives {
            reached += weight / total;
            choices.push((reached, self.here()));
            self.steps(caller, steps);
            ends.push(self.jump_later());
        }
        // Rounding must not leave a gap below 1 behind the last alternative that can be
        // chosen, nor open one for an alternative of weight 0.
        if let Some(last) = alternatives.iter().rposition(|(weight, _)| *weight > 0.0) {
            for choice in &mut choices[last..] {
                choice.0 = 1.0;
            }
        }
        self.choices[table as usize] = choices.into();
        for end in ends {
            self.patch_jump(end);
        }
    }

    /// A jump whose target is not known yet.
    fn jump_later(&mut self) -> usize {
        self.ops.push(Op::Jump { to: 0 });
        self.ops.len() - 1
    }

    fn patch_jump(&mut self, jump: usize) {
        self.ops[jump] = Op::Jump { to: self.here() };
    }
}
