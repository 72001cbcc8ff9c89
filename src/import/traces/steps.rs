//! Derives the steps of endpoints from the recorded handlers.

use super::handler::Handler;
use super::holding;
use super::naming::Naming;
use super::parts::{Part, Spent};
use super::requests::{EndpointId, Requests, Target};
use super::statistics::Statistics;
use super::variant::{Interval, Stage, Variant};
use recordings::spans::Name;
use sorted::{Order, SortedMap};
use system::notation::names::{self, UsedNames};
use system::{CallLimit, Endpoint, Origin, Sourced, Step};

/// Makes the steps of one endpoint.
pub(super) struct StepBuilder<'a> {
    pub(super) requests: &'a Requests,
    pub(super) naming: &'a Naming,
    pub(super) id: EndpointId,
    /// Its method and path.
    pub(super) route: Option<&'a str>,
    /// Whether each stretch of own time is a step, however short: in an event loop, each waits for its turn.
    pub(super) takes_turns: bool,
    /// Where the times of the steps go.
    pub(super) parts: &'a mut Vec<Part>,
}

impl StepBuilder<'_> {
    fn name(&self) -> String {
        self.naming.endpoints[self.id as usize].clone()
    }

    fn endpoint(&self, name: String, steps: Vec<Step>) -> Endpoint {
        let kind = self.requests.effects.get(&self.id).copied().flatten();
        let evidence = if self.requests.endpoints[self.id as usize].store {
            "its statement"
        } else {
            "its HTTP method"
        };
        Endpoint {
            name,
            route: self.route.map(str::to_owned),
            kind: kind.map(|kind| Sourced::recorded(kind, evidence)),
            steps,
        }
    }

    /// One endpoint for each kind of request with the same name.
    pub(super) fn split(&mut self, handler: &Handler) -> Vec<Endpoint> {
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
                Some(Target::Endpoint(id)) => &self.naming.endpoints[*id as usize],
                Some(Target::Queue(queue)) => &self.naming.queues[queue],
                None => "alone",
            };
            let name = format!("{}_{special}", self.name());
            let steps = self.of_variant(variant, handler);
            endpoints.push(self.endpoint(names::unused(&name, &mut taken), steps));
        }
        endpoints
    }

    /// One endpoint, whose requests may take different paths.
    pub(super) fn merged(&mut self, handler: &Handler) -> Endpoint {
        let way = |variant: &Variant| (variant.weight, self.of_variant(variant, handler));
        let mut ways: Vec<(u32, Vec<Step>)> = handler.variants.iter().map(way).collect();
        let steps = match ways.len() {
            0 | 1 => ways.pop().unwrap_or_default().1,
            _ => vec![Step::Choose(ways)],
        };
        self.endpoint(self.name(), steps)
    }

    /// A callee without its own spans takes as long as its callers waited.
    pub(super) fn unrecorded(&mut self, stats: &Statistics) -> Endpoint {
        let calls = &stats.calls_to[self.id as usize];
        let mut steps = vec![self.time(
            Spent::Unrecorded,
            calls.iter().map(|(interval, _)| *interval).collect(),
        )];
        steps.extend(
            self.fail(
                calls
                    .iter()
                    .map(|(interval, failed)| (interval.request, *failed)),
            ),
        );
        self.endpoint(self.name(), steps)
    }

    fn of_variant(&mut self, variant: &Variant, handler: &Handler) -> Vec<Step> {
        let first_part = self.parts.len();
        let after = self.time(Spent::Own, variant.after.clone());
        // The parts that each request has once.
        let mut certain = vec![first_part];
        let mut steps = Vec::new();
        let (mut rest, mut holder) = (&*variant.stages, None);
        while let Some(first) = rest.first() {
            // Steps with the same number of repetitions belong to one loop.
            let repeated = first.times.iter().any(|(times, _)| *times != 1);
            let alike = |stage: &&Stage| repeated && stage.times == first.times;
            let (stages, behind) = rest.split_at(rest.iter().take_while(alike).count().max(1));
            certain.extend((!first.times.contains_key(&0)).then_some(self.parts.len()));
            let first_own = self.parts.len();
            let mut once = vec![self.time(Spent::Own, first.before.clone())];
            let mut body = Vec::new();
            for (at, stage) in stages.iter().enumerate() {
                self.stage(stage, at == 0, handler, [&mut once, &mut body]);
            }
            holder = self.keep_held(stages, first_own, holder);
            if first.between.is_empty() {
                once.append(&mut body);
            }
            steps.extend(repeat(&first.times, once, holding::closed(body)));
            rest = behind;
        }
        steps.push(after);
        self.join_short_parts(variant, first_part, &certain);
        steps.extend(
            self.fail(
                variant
                    .requests()
                    .map(|at| (at, self.requests.all[at as usize].failed)),
            ),
        );
        holding::closed(steps)
    }

    /// Lets the parts of these stages, from `first` on, prefer to join the one with which a connection is held.
    /// Returns that for the next stages.
    fn keep_held(
        &mut self,
        stages: &[Stage],
        first: usize,
        holder: Option<usize>,
    ) -> Option<usize> {
        let own = (first..self.parts.len()).find(|at| self.parts[*at].spent == Spent::Held);
        if let (Some(own), [stage]) = (own, stages) {
            let is_once = stage.times.keys().eq(&[1]) && stage.held.len() == stage.before.len();
            self.parts[own].joins = (is_once && !self.takes_turns).then_some(own);
            return self.parts[own].joins;
        }
        let is_store = |(target, _): &(Target, u32)| matches!(target, Target::Endpoint(id) if self.requests.endpoints[*id as usize].store);
        let holder = holder.filter(|_| {
            own.is_none() && stages.iter().flat_map(|stage| &stage.group).all(is_store)
        });
        self.parts[first..]
            .iter_mut()
            .for_each(|part| part.joins = holder);
        holder
    }

    /// Adds the steps of a stage to those before its loop, and to those in it.
    fn stage(
        &mut self,
        stage: &Stage,
        is_first: bool,
        handler: &Handler,
        [once, body]: [&mut Vec<Step>; 2],
    ) {
        let rounds = stage.before.len() + stage.between.len();
        if !is_first {
            body.push(self.time(Spent::Own, [&*stage.before, &*stage.between].concat()));
        } else if !stage.between.is_empty() {
            // The time before the first round is outside of the loop.
            body.push(self.time(Spent::Own, stage.between.clone()));
            if let Some(part) = self.parts.last_mut() {
                part.scale = stage.between.len() as f64 / rounds as f64;
            }
        }
        let store_of = |target: &Target| match target {
            Target::Endpoint(id) => {
                Some(&self.requests.endpoints[*id as usize]).filter(|callee| callee.store)
            }
            Target::Queue(_) => None,
        };
        let store = stage
            .group
            .iter()
            .find_map(|(target, _)| store_of(target))
            .map(|store| store.service);
        let store = store.filter(|_| 2 * stage.connects.len() > stage.before.len());
        let connect = store.map(|store| {
            (
                store,
                self.time(Spent::Connect(store), stage.connects.clone()),
            )
        });
        let mut branches: Vec<Vec<Step>> = Vec::new();
        for (target, times) in &stage.group {
            branches.extend(self.branches(handler, *target, *times));
        }
        if branches.len() > 1 {
            if let Some((store, wait)) = &connect {
                branches
                    .iter_mut()
                    .for_each(|branch| self.hold_all(*store, wait, branch));
            }
            return body.push(Step::Parallel(branches));
        }
        if let Some((store, wait)) = connect {
            let in_each_round = stage.connects.len() > stage.before.len() + stage.between.len() / 2;
            let steps = if in_each_round || !is_first {
                &mut *body
            } else {
                once
            };
            steps.extend([wait, holding::opened(&self.naming.services[&store])]);
            steps.push(self.time(Spent::Held, stage.held.clone()));
        }
        if let [(Target::Queue(queue), _)] = stage.group[..] {
            body.push(self.time(Spent::Publish(queue), stage.publishing.clone()));
        }
        body.append(&mut branches[0]);
    }

    /// The parallel branches that together make so many calls to a target.
    fn branches(&self, handler: &Handler, target: Target, calls: u32) -> Vec<Vec<Step>> {
        let mut call = self.call(handler, target);
        if let Target::Endpoint(id) = target
            && let [caller, callee] = [self.id, id].map(|id| self.requests.service_of(id))
            && let Some(limit) = self.requests.limits.get(&(caller, callee))
        {
            call = Step::Hold(limit.pool(&self.naming.services[&callee]), vec![call]);
            // Only the pool has kept the calls from running all at once.
            if *limit == CallLimit::Shared(handler.branches(target, calls).len() as u32) {
                return vec![vec![call]; calls as usize];
            }
        }
        let lanes = handler.branches(target, calls).into_iter();
        lanes
            .map(|calls| rounds_of(calls, vec![call.clone()]))
            .collect()
    }

    /// Lets a branch get a connection of its own, if it calls the store.
    fn hold_all(&self, store: Name, wait: &Step, branch: &mut Vec<Step>) {
        let store = &self.naming.services[&store];
        if Step::calls(branch, |_| true)
            .iter()
            .any(|(callee, _)| callee == store)
        {
            *branch = vec![
                wait.clone(),
                Step::Hold(store.clone(), std::mem::take(branch)),
            ];
        }
    }

    /// Adds the shortest parts of a variant to its longest, so that the model stays readable.
    fn join_short_parts(&mut self, variant: &Variant, first: usize, certain: &[usize]) {
        let totals: Vec<f64> = self.parts[first..].iter().map(Part::total).collect();
        let by_total = |a: &usize, b: &usize| totals[a - first].total_cmp(&totals[b - first]);
        let main = certain.iter().copied().max_by(by_total).unwrap_or(first);
        let whole: f64 = variant
            .requests()
            .map(|at| self.requests.all[at as usize].duration as f64)
            .sum();
        let mut others: Vec<usize> = (first..self.parts.len()).filter(|at| *at != main).collect();
        others.order_by(by_total);
        self.parts[main].joins = None;
        let mut moved = 0.0;
        for at in others {
            let (part, total) = (&mut self.parts[at], totals[at - first]);
            // What is done with a connection in hand stays there.
            let home = part.joins.take().unwrap_or(main);
            if home == at {
                continue;
            }
            let is_short = total <= 0.02 * whole && moved + total <= 0.1 * whole;
            let is_none = total <= 50e3 * part.intervals.len() as f64;
            let is_a_turn =
                self.takes_turns && part.spent == Spent::Own && !part.intervals.is_empty();
            if (is_none || is_short) && !is_a_turn && !part.spent.is_wait() {
                (part.joins, moved) = (Some(home), moved + total);
            }
        }
    }

    fn time(&mut self, spent: Spent, intervals: Vec<Interval>) -> Step {
        self.parts.push(Part {
            service: self.requests.service_of(self.id),
            spent,
            intervals,
            scale: 1.0,
            joins: None,
        });
        Step::Traced(self.parts.len() - 1)
    }

    /// The step that fails as often as these requests, if any did.
    fn fail(&self, outcomes: impl Iterator<Item = (u32, bool)>) -> Option<Step> {
        let (mut count, mut all, mut failed) = (0, 0.0, 0.0);
        for (request, has_failed) in outcomes {
            let weight = f64::from(self.requests.all[request as usize].weight);
            (count, all) = (count + 1, all + weight);
            failed += if has_failed { weight } else { 0.0 };
        }
        (failed > 0.0).then(|| Step::Fail(Sourced::new(failed / all, Origin::Measured(count))))
    }

    fn call(&self, handler: &Handler, target: Target) -> Step {
        match target {
            Target::Queue(queue) => Step::Publish(self.naming.queues[&queue].clone()),
            Target::Endpoint(id) => {
                let (service, endpoint) = self.naming.of(self.requests, id);
                let need = handler.need(target);
                Step::Call {
                    service,
                    endpoint,
                    need,
                }
            }
        }
    }
}

/// Steps that are repeated, after some that are not: requests of such a weight have each number of repetitions.
fn repeat(times: &SortedMap<u32, u32>, once: Vec<Step>, body: Vec<Step>) -> Vec<Step> {
    /// The maximum number of alternatives, so that the model stays readable.
    const MAX: usize = 6;
    let with = |count: u32| match count {
        0 => Vec::new(),
        count => [once.clone(), rounds_of(count, body.clone())].concat(),
    };
    let counts: Vec<(u32, u32)> = times.clone().into_iter().collect();
    if let [(count, _)] = counts[..] {
        return with(count);
    }
    // Neighbours become one alternative, with their mean.
    let never = times.get(&0).map(|weight| (*weight, Vec::new()));
    let rest = &counts[usize::from(never.is_some())..];
    let ways = rest.chunks(rest.len().div_ceil(MAX)).map(|alike| {
        let weight: f64 = alike.iter().map(|(_, weight)| f64::from(*weight)).sum();
        let rounds: f64 = alike
            .iter()
            .map(|(count, weight)| f64::from(*count) * f64::from(*weight))
            .sum();
        (
            weight as u32,
            holding::closed(with((rounds / weight).round() as u32)),
        )
    });
    vec![Step::Choose(never.into_iter().chain(ways).collect())]
}

fn rounds_of(count: u32, body: Vec<Step>) -> Vec<Step> {
    if count == 1 || body.is_empty() {
        body
    } else {
        vec![Step::Repeat(count, body)]
    }
}
