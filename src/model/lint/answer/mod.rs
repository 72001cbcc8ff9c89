//! How long an endpoint takes to answer without any queue, how often it succeeds, and how long it holds a
//! worker: means and lower bounds. Queues are ignored: they only make times longer.

mod parallel;

use super::graph::{CallSite, Graph, Op, Time};
use super::latency::LinkLatencies;
use super::layers::{hedge_runs, min_copies, retry, retry_runs};
use parallel::joined;
use policy::Outcome;
use policy::config::LayerConfig;

/// The answer of a handler, a part of one, or a call. Times are in nanoseconds.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Answer {
    /// The probability of success.
    pub ok: f64,
    /// The mean time until the answer, or the median if there is no finite mean.
    pub typical: f64,
    /// The minimum time until the answer.
    pub least: f64,
    /// The mean time of the handler's own work.
    pub(super) work: f64,
    /// The mean time for which a blocking handler holds its worker.
    pub(super) held: f64,
}

/// The answers of all endpoints and calls.
#[derive(Clone)]
pub struct Answers {
    /// By site: the time there and back.
    network: Vec<Time>,
    /// By site: the share of attempts that limits let pass.
    admitted: Vec<f64>,
    /// By endpoint.
    pub of: Vec<Answer>,
    /// By site: the answer to one attempt, including the network.
    pub attempt: Vec<Answer>,
    /// By site: the answer to the call, including its policy.
    pub(super) call: Vec<Answer>,
}

impl Answer {
    const IMMEDIATE: Self = Self {
        ok: 1.0,
        typical: 0.0,
        least: 0.0,
        work: 0.0,
        held: 0.0,
    };
    const UNKNOWN: Self = Self {
        ok: 0.0,
        ..Self::IMMEDIATE
    };

    /// A success after this time.
    fn after(time: Time) -> Self {
        Self {
            typical: time.typical,
            least: time.least,
            held: time.mean,
            ..Self::IMMEDIATE
        }
    }

    /// This answer, and after a success the next one.
    fn then(self, next: Self) -> Self {
        Self {
            ok: self.ok * next.ok,
            typical: self.typical + share(self.ok, next.typical),
            least: self.least + if self.ok == 1.0 { next.least } else { 0.0 },
            work: self.work + share(self.ok, next.work),
            held: self.held + share(self.ok, next.held),
        }
    }

    fn delayed_by(self, time: Time) -> Self {
        Self {
            typical: self.typical + time.typical,
            least: self.least + time.least,
            held: self.held + time.typical,
            ..self
        }
    }

    fn is_far_from(self, other: Self) -> bool {
        // Differences below a nanosecond do not matter, and infinite times do not change.
        let far = |a: f64, b: f64, unit: f64| (a - b).abs() > 1e-9 * b.abs().max(unit);
        far(self.ok, other.ok, 1.0)
            || far(self.typical, other.typical, 1e9)
            || far(self.least, other.least, 1e9)
            || far(self.work, other.work, 1e9)
            || far(self.held, other.held, 1e9)
    }
}

impl Answers {
    /// Computes each endpoint from its callees, in several rounds where calls form a cycle. If the times still
    /// grow after the last round, they are infinite.
    pub fn new(graph: &Graph<'_>) -> Self {
        let links = LinkLatencies::new(graph);
        let network: Vec<Time> = graph
            .sites
            .iter()
            .map(|site| links.round_trip(graph, site))
            .collect();
        let mut answers = Self {
            network,
            admitted: vec![1.0; graph.sites.len()],
            of: vec![Answer::UNKNOWN; graph.endpoints.len()],
            attempt: vec![Answer::UNKNOWN; graph.sites.len()],
            call: vec![Answer::UNKNOWN; graph.sites.len()],
        };
        let mut changing = Vec::new();
        for _ in 0..graph.rounds() {
            changing.clear();
            for &endpoint in &graph.order {
                let before = answers.of[endpoint];
                answers.of[endpoint] = answers.endpoint(graph, endpoint);
                if answers.of[endpoint].is_far_from(before) {
                    changing.push(endpoint);
                }
            }
            if changing.is_empty() {
                break;
            }
        }
        if !changing.is_empty() {
            let mut unlimited = vec![false; graph.endpoints.len()];
            for &endpoint in &changing {
                unlimited[endpoint] = true;
            }
            for &endpoint in &graph.order {
                let mut answer = answers.endpoint(graph, endpoint);
                if unlimited[endpoint] {
                    answer.typical = f64::INFINITY;
                    answer.held = f64::INFINITY;
                }
                answers.of[endpoint] = answer;
            }
        }
        for site in 0..graph.model.workloads.len() {
            answers.site(graph, site);
        }
        answers
    }

    /// By endpoint: its answer while a service refuses all connections. A cycle of calls is followed once.
    pub(super) fn without(&self, graph: &Graph<'_>, down: usize) -> Vec<Answer> {
        let mut answers = self.clone();
        answers.of[graph.endpoints_of(down)].fill(Answer::UNKNOWN);
        for &endpoint in &graph.order {
            let handler = &graph.endpoints[endpoint];
            let mut callees = graph.sites[handler.sites.clone()]
                .iter()
                .map(|site| site.target);
            if handler.target.service != down
                && callees.any(|callee| answers.of[callee] != self.of[callee])
            {
                answers.of[endpoint] = answers.endpoint(graph, endpoint);
            }
        }
        answers.of
    }

    /// The same if limits let only these shares of the attempts pass, by site. A cycle of calls is followed once.
    pub(super) fn behind_limits(&self, graph: &Graph<'_>, admitted: &[f64]) -> Self {
        let mut answers = self.clone();
        answers.admitted.copy_from_slice(admitted);
        for &endpoint in &graph.order {
            answers.of[endpoint] = answers.endpoint(graph, endpoint);
        }
        answers
    }

    fn endpoint(&mut self, graph: &Graph<'_>, endpoint: usize) -> Answer {
        let handler = &graph.endpoints[endpoint];
        for site in handler.sites.clone() {
            self.site(graph, site);
        }
        self.sequence(&handler.ops, handler.blocking)
    }

    fn site(&mut self, graph: &Graph<'_>, site: usize) {
        let call_site = &graph.sites[site];
        let callee = self.of[call_site.target];
        // The caller waits for the callee, but does not do its work.
        let callee = Answer {
            ok: callee.ok * self.admitted[site],
            work: 0.0,
            held: callee.typical,
            ..callee
        };
        self.attempt[site] = callee.delayed_by(self.network[site]);
        let mut call = through(graph, call_site, self.attempt[site], &mut |_, _, _| {});
        if call_site.optional {
            // The handler goes on in any case, and at once if the call is skipped.
            (call.ok, call.least) = (1.0, 0.0);
        }
        self.call[site] = call;
    }

    fn sequence(&self, ops: &[Op], blocking: bool) -> Answer {
        ops.iter().fold(Answer::IMMEDIATE, |before, op| {
            before.then(self.op(op, blocking))
        })
    }

    fn op(&self, op: &Op, blocking: bool) -> Answer {
        match op {
            Op::Compute(time) => Answer {
                work: time.mean,
                ..Answer::after(*time)
            },
            Op::Wait(time) => Answer::after(*time),
            Op::Call(site) => self.call[*site],
            Op::Async(_) => Answer::IMMEDIATE,
            Op::Parallel { branches, require } => {
                let branches: Vec<_> = branches
                    .iter()
                    .map(|branch| self.sequence(branch, blocking))
                    .collect();
                joined(&branches, *require, blocking)
            }
            Op::Choose(alternatives) => self.chosen(alternatives, blocking),
            Op::Repeat { times: 0, .. } => Answer::IMMEDIATE,
            Op::Repeat { times, ops } => {
                let round = self.sequence(ops, blocking);
                let rounds = rounds(round.ok, *times);
                Answer {
                    ok: power(round.ok, *times),
                    typical: rounds * round.typical,
                    least: round.least * if round.ok == 1.0 { rounds } else { 1.0 },
                    work: rounds * round.work,
                    held: rounds * round.held,
                }
            }
            Op::Hold { ops, .. } | Op::Sequence(ops) => self.sequence(ops, blocking),
            Op::Try {
                ops,
                timeout,
                fallback,
            } => {
                let (first, second) = (
                    self.sequence(ops, blocking),
                    self.sequence(fallback, blocking),
                );
                let failed = if first.least > *timeout {
                    1.0
                } else {
                    1.0 - first.ok
                };
                let time =
                    |of: fn(&Answer) -> f64| of(&first).min(*timeout) + share(failed, of(&second));
                Answer {
                    ok: 1.0 - failed * (1.0 - second.ok),
                    typical: time(|it| it.typical),
                    least: first.least.min(*timeout),
                    work: time(|it| it.work),
                    held: time(|it| it.held),
                }
            }
            Op::Fail(ratio) => Answer {
                ok: 1.0 - ratio,
                ..Answer::IMMEDIATE
            },
        }
    }

    fn chosen(&self, alternatives: &[(f64, Vec<Op>)], blocking: bool) -> Answer {
        let mut sum = Answer {
            ok: 0.0,
            least: f64::INFINITY,
            ..Answer::IMMEDIATE
        };
        let mut certain = true;
        for (weight, ops) in alternatives.iter().filter(|(weight, _)| *weight > 0.0) {
            let one = self.sequence(ops, blocking);
            certain &= one.ok == 1.0;
            sum.ok += weight * one.ok;
            sum.typical += weight * one.typical;
            sum.least = sum.least.min(one.least);
            sum.work += weight * one.work;
            sum.held += weight * one.held;
        }
        // Rounding must not turn certain success into uncertain success.
        sum.ok = if certain { 1.0 } else { sum.ok.min(1.0) };
        sum
    }

    /// By site: the mean number of calls in one request to its endpoint.
    pub(super) fn visits(&self, graph: &Graph<'_>) -> Vec<f64> {
        let mut visits = vec![0.0; graph.sites.len()];
        for handler in &graph.endpoints {
            self.visit(&handler.ops, 1.0, &mut |op, reach| {
                if let Op::Call(site) | Op::Async(site) = op {
                    visits[*site] += reach;
                }
            });
        }
        visits
    }

    /// By pool of its service: how long a request to an endpoint holds a connection, in nanoseconds.
    pub(super) fn held_connections(&self, graph: &Graph<'_>, endpoint: usize) -> Vec<f64> {
        let handler = &graph.endpoints[endpoint];
        let service = &graph.model.services[handler.target.service];
        let mut held = vec![0.0; service.pools.len()];
        self.visit(&handler.ops, 1.0, &mut |op, reach| {
            if let Op::Hold { pool, ops } = op {
                held[*pool] += share(reach, self.sequence(ops, handler.blocking).typical);
            }
        });
        held
    }

    /// Calls `see` for each part, with the mean number of times that one request comes to it.
    fn visit(&self, ops: &[Op], mut reach: f64, see: &mut dyn FnMut(&Op, f64)) {
        for op in ops {
            see(op, reach);
            match op {
                Op::Parallel { branches, .. } => branches
                    .iter()
                    .for_each(|branch| self.visit(branch, reach, see)),
                Op::Choose(alternatives) => alternatives
                    .iter()
                    .for_each(|(weight, ops)| self.visit(ops, reach * weight, see)),
                Op::Repeat { times, ops } => {
                    let rounds = rounds(self.sequence(ops, false).ok, *times);
                    self.visit(ops, reach * rounds, see);
                }
                Op::Hold { ops, .. } | Op::Sequence(ops) => self.visit(ops, reach, see),
                Op::Try { ops, fallback, .. } => {
                    self.visit(ops, reach, see);
                    self.visit(fallback, reach * (1.0 - self.sequence(ops, false).ok), see);
                }
                Op::Call(_) | Op::Async(_) | Op::Compute(_) | Op::Wait(_) | Op::Fail(_) => {}
            }
            reach *= self.op(op, false).ok;
        }
    }
}

/// The answer to a call with its policy, from that to one attempt. `each` is called for every layer, innermost
/// first, with its index, the answer inside of it, and the mean number of times that it runs the call.
pub(super) fn through(
    graph: &Graph<'_>,
    site: &CallSite,
    attempt: Answer,
    each: &mut dyn FnMut(usize, Answer, f64),
) -> Answer {
    let mut answer = attempt;
    for (index, layer) in graph.layers(site).iter().enumerate().rev() {
        let inside = answer;
        let mut runs = 1.0;
        match layer {
            LayerConfig::Timeout(timeout) => {
                let most = graph.span(timeout.after);
                answer.typical = answer.typical.min(most);
                answer.held = answer.held.min(most);
                answer.least = match timeout.after {
                    policy::config::Span::Constant(_) => answer.least.min(most),
                    policy::config::Span::Sampled(_) => 0.0,
                };
            }
            // Copies run at the same time; a failure sends the next one at once.
            LayerConfig::Hedge(hedge) => {
                runs = min_copies(hedge, answer.least);
                if hedge.hedge_on.contains(Outcome::Error) {
                    let again = rounds(1.0 - answer.ok, hedge.attempts).min(hedge_runs(hedge));
                    answer.ok = (answer.ok * again).min(1.0);
                    runs = runs.max(again);
                }
            }
            LayerConfig::Fallback(fallback) if fallback.on.contains(Outcome::Error) => {
                answer.ok = 1.0;
            }
            // A handler that fails is an error to its caller.
            _ => {
                if let Some(retry) = retry(layer)
                    && retry.retry_on.contains(Outcome::Error)
                {
                    let instances = graph.instances_called(site);
                    runs = rounds(1.0 - answer.ok, retry.attempts_at(instances))
                        .min(retry_runs(retry, instances));
                    answer.ok = (answer.ok * runs).min(1.0);
                    answer.typical *= runs;
                    answer.held *= runs;
                }
            }
        }
        each(index, inside, runs);
    }
    answer
}

/// The mean number of runs, of up to `most`, if each leads to another one with probability `again`.
fn rounds(again: f64, most: u32) -> f64 {
    let last = power(again, most);
    if again < 1.0 {
        (1.0 - last) / (1.0 - again)
    } else {
        f64::from(most)
    }
}

fn power(x: f64, n: u32) -> f64 {
    libm::pow(x, f64::from(n))
}

/// `p x`, and 0 for p = 0 even if x is infinite.
fn share(p: f64, x: f64) -> f64 {
    if p == 0.0 { 0.0 } else { p * x }
}
