//! Runs a small model and keeps all facts, with times in milliseconds, so that tests can compare them with
//! expected times.

use clock::{Duration, Instant};
use model::Files;
use policy::Outcome;
use std::collections::BTreeMap;
use std::io;
use stormglass_cluster::{
    ChainId, Counters, DeploymentFact, DiscoveryFact, EdgeId, EndReason, GroupFact, Limits, Link,
    MessageFact, Observer, OrderState, TransactionFact, World,
};

/// The facts of a run, by the names of the model.
#[derive(Debug, Default)]
pub(crate) struct Log {
    edges: Vec<String>,
    services: Vec<String>,
    calls: Vec<(EdgeId, f64, f64, Outcome)>,
    lost: Vec<(EdgeId, f64, f64)>,
    started: Vec<(EdgeId, f64)>,
    attempts: Vec<(EdgeId, f64)>,
    served: Vec<(usize, f64, f64)>,
    arrived: Vec<(usize, f64)>,
    refused: Vec<(usize, f64)>,
    completed: Vec<(usize, f64)>,
    queue: BTreeMap<usize, Vec<(f64, u32)>>,
    busy: BTreeMap<usize, Vec<(f64, u32)>>,
    held: BTreeMap<usize, Vec<(f64, u32)>>,
    wasted: BTreeMap<usize, Duration>,
    breakers: Vec<(EdgeId, f64, (u32, u32))>,
    ejected: Vec<(usize, f64, i64)>,
    skipped: Vec<(usize, f64)>,
    dead: Vec<(EdgeId, f64)>,
    discovery: Vec<(usize, f64, DiscoveryFact)>,
    transactions: Vec<(f64, TransactionFact)>,
    groups: Vec<(usize, f64, GroupFact)>,
    queues: Vec<String>,
    messages: Vec<(usize, f64, MessageFact)>,
    depths: Vec<(usize, f64, u64)>,
    scaled: Vec<(usize, f64, u32, u32)>,
    up: Vec<(usize, f64, i64)>,
    pub(crate) faults: Vec<(f64, usize, bool)>,
    /// Facts about deployments, except that they have settled: time, deployment, fact.
    pub(crate) deployments: Vec<(f64, usize, DeploymentFact)>,
    /// When deployments had settled, and how many requests of workloads had failed.
    pub(crate) settled: Vec<(f64, u64)>,
    /// Reads at copies of stores: time, store, and by how many milliseconds they were out of date.
    pub(crate) copies: Vec<(f64, usize, Option<f64>)>,
    /// The number of orders in each state, if orders are followed.
    pub(crate) orders: Option<[u64; OrderState::ALL.len()]>,
    blamed: Vec<(f64, ChainId)>,
    /// Failed requests of workloads: time and cause.
    pub(crate) causes: Vec<(f64, Vec<Link>)>,
    /// By edge.
    in_flight: Vec<u64>,
}

/// The name of a trace file contains its times: `{file: "0 5 7", column: t, unit: ms}`.
struct Times;

impl Files for Times {
    fn read(&self, path: &str) -> io::Result<String> {
        Ok(format!("t\n{}\n", path.replace(' ', "\n")))
    }
}

/// Runs for ten simulated seconds. `AT(0 5 7)` in the text is a source of requests at these
/// milliseconds.
pub(crate) fn run(text: &str) -> Log {
    run_for("10s", text)
}

pub(crate) fn run_for(duration: &str, text: &str) -> Log {
    let mut expanded = format!("run: {{duration: {duration}, seed: 1}}\n");
    let mut pieces = text.split("AT(");
    expanded.push_str(pieces.next().expect("split gives one piece at least"));
    for piece in pieces {
        let (times, rest) = piece.split_once(')').expect("AT( is closed");
        expanded.push_str(&format!(
            "arrivals: {{trace: {{file: \"{times}\", column: t, unit: ms}}}}{rest}"
        ));
    }
    let model = model::read(&expanded, "test.yaml", &Times, &[])
        .unwrap_or_else(|report| panic!("{report}\n{expanded}"))
        .model;
    let mut world = World::new(&model, model.run.seed, 0);
    let edges = world.edges().iter();
    let mut log = Log {
        edges: edges
            .map(|edge| format!("{}->{}", edge.caller, edge.target))
            .collect(),
        services: model.services.iter().map(|s| s.name.clone()).collect(),
        queues: model.queues.iter().map(|q| q.name.clone()).collect(),
        ..Log::default()
    };
    let end = Instant::ZERO + model.run.duration;
    let ended = world.run(&mut log, end, &Limits::default());
    assert_eq!(ended.reason, EndReason::Finished);
    assert_eq!(ended.violations, []);
    log.orders = world.orders();
    let chains = world.chains().expect("the log asks for causes");
    let blamed = log.blamed.iter();
    log.causes = blamed
        .map(|(at, chain)| (*at, chains.links(*chain).collect()))
        .collect();
    log.in_flight = world.in_flight();
    log
}

/// The mean of a metric over the replications of a model, with its 95 % interval.
pub(crate) fn measure(text: &str) -> impl Fn(&str) -> [f64; 3] + use<> {
    let loaded =
        model::read(text, "test.yaml", &Times, &[]).unwrap_or_else(|report| panic!("{report}"));
    let record = study::run(
        &loaded.model,
        &study::Options::default(),
        &study::Progress::new(),
    )
    .expect("it runs");
    assert!(record.violations.is_empty(), "{:?}", record.violations);
    move |name| {
        let metric = record.metrics[name];
        let mean = metric.mean.expect("it is measured");
        [
            metric.low.unwrap_or(mean),
            mean,
            metric.high.unwrap_or(mean),
        ]
    }
}

/// Asserts that an exact value is within twice the half-width of an interval, and that this is at most `share` of it.
#[track_caller]
pub(crate) fn assert_agrees([low, mean, high]: [f64; 3], exact: f64, share: f64) {
    let half = (high - low) / 2.0;
    assert!(
        (mean - exact).abs() <= 2.0 * half && half <= share * exact,
        "{mean} ± {half} for {exact}"
    );
}

fn ms(at: Instant) -> f64 {
    at.since(Instant::ZERO).as_millis_f64()
}

impl Log {
    fn edge(&self, name: &str) -> EdgeId {
        let found = self.edges.iter().position(|edge| edge == name);
        found.unwrap_or_else(|| panic!("no edge {name} in {:?}", self.edges))
    }

    fn service(&self, name: &str) -> usize {
        let found = self.services.iter().position(|service| service == name);
        found.unwrap_or_else(|| panic!("no service {name}"))
    }

    /// Start, end and outcome of the finished calls of an edge, in the order of their ends.
    pub(crate) fn calls(&self, edge: &str) -> Vec<(f64, f64, Outcome)> {
        of(
            &self.calls,
            self.edge(edge),
            |&(e, began, ended, outcome)| (e, (began, ended, outcome)),
        )
    }

    /// The ends of the finished calls of an edge, in order.
    pub(crate) fn ends(&self, edge: &str) -> Vec<f64> {
        self.calls(edge).iter().map(|call| call.1).collect()
    }

    /// The number of calls of an edge with an outcome.
    pub(crate) fn count(&self, edge: &str, outcome: Outcome) -> usize {
        let calls = self.calls(edge);
        calls.iter().filter(|call| call.2 == outcome).count()
    }

    /// Start and end of the calls of an edge whose callers crashed.
    pub(crate) fn lost(&self, edge: &str) -> Vec<(f64, f64)> {
        of(&self.lost, self.edge(edge), |&(e, began, lost)| {
            (e, (began, lost))
        })
    }

    /// The times at which calls of an edge began.
    pub(crate) fn started(&self, edge: &str) -> Vec<f64> {
        of(&self.started, self.edge(edge), |&pair| pair)
    }

    /// The times at which attempts of an edge were sent.
    pub(crate) fn attempts(&self, edge: &str) -> Vec<f64> {
        of(&self.attempts, self.edge(edge), |&pair| pair)
    }

    /// The number of calls of an edge that had not ended at the end of the run.
    pub(crate) fn in_flight(&self, edge: &str) -> u64 {
        self.in_flight[self.edge(edge)]
    }

    /// The changes of a service's number of instances by an autoscaler: time, old and new number.
    pub(crate) fn scaled(&self, service: &str) -> Vec<(f64, u32, u32)> {
        of(
            &self.scaled,
            self.service(service),
            |&(s, at, before, after)| (s, (at, before, after)),
        )
    }

    /// The times at which an instance of a service went up (+1) or down (-1).
    pub(crate) fn up(&self, service: &str) -> Vec<(f64, i64)> {
        of(&self.up, self.service(service), |&(s, at, change)| {
            (s, (at, change))
        })
    }

    /// For each request, the time at which it reached an instance, and the start of its service.
    pub(crate) fn served(&self, service: &str) -> Vec<(f64, f64)> {
        of(&self.served, self.service(service), |&(s, arrived, at)| {
            (s, (arrived, at))
        })
    }

    pub(crate) fn arrived(&self, service: &str) -> Vec<f64> {
        of(&self.arrived, self.service(service), |&pair| pair)
    }

    pub(crate) fn refused(&self, service: &str) -> Vec<f64> {
        of(&self.refused, self.service(service), |&pair| pair)
    }

    /// The times at which attempts of an edge were sent to an instance that was down.
    pub(crate) fn sent_to_dead(&self, edge: &str) -> Vec<f64> {
        of(&self.dead, self.edge(edge), |&pair| pair)
    }

    /// The times at which a caller began to leave out an instance of a service (+1), or included it again (-1).
    pub(crate) fn left_out(&self, service: &str) -> Vec<(f64, i64)> {
        let facts = self.facts(service);
        let changes = facts.filter_map(|(at, fact)| match fact {
            DiscoveryFact::LeftOut { before, after } => {
                Some((at, i64::from(after) - i64::from(before)))
            }
            _ => None,
        });
        changes.collect()
    }

    /// How long after its crash callers noticed that an instance of a service was down.
    pub(crate) fn noticed(&self, service: &str) -> Vec<f64> {
        let noticed = self.facts(service).filter_map(|(_, fact)| match fact {
            DiscoveryFact::Noticed { after } => Some(after.as_millis_f64()),
            _ => None,
        });
        noticed.collect()
    }

    /// How often callers left out an instance that was up.
    pub(crate) fn false_alarms(&self, service: &str) -> usize {
        let facts = self.facts(service);
        facts
            .filter(|(_, fact)| *fact == DiscoveryFact::FalseAlarm)
            .count()
    }

    fn facts(&self, service: &str) -> impl Iterator<Item = (f64, DiscoveryFact)> + '_ {
        let service = self.service(service);
        let theirs = self.discovery.iter().filter(move |fact| fact.0 == service);
        theirs.map(|&(_, at, fact)| (at, fact))
    }

    /// The times at which callers ejected instances of a service (+1), and took them back (-1).
    pub(crate) fn ejected(&self, service: &str) -> Vec<(f64, i64)> {
        of(&self.ejected, self.service(service), |&(s, at, change)| {
            (s, (at, change))
        })
    }

    /// The times at which degraded instances of a service skipped an optional step.
    pub(crate) fn skipped(&self, service: &str) -> Vec<f64> {
        of(&self.skipped, self.service(service), |&pair| pair)
    }

    /// Facts about the transactions of all steps.
    pub(crate) fn transactions(&self) -> &[(f64, TransactionFact)] {
        &self.transactions
    }

    pub(crate) fn completed(&self, service: &str) -> Vec<f64> {
        of(&self.completed, self.service(service), |&pair| pair)
    }

    /// The number of waiting requests at the end of each instant at which it changed.
    pub(crate) fn queue(&self, service: &str) -> Vec<(f64, u32)> {
        changes(self.queue.get(&self.service(service)))
    }

    /// The same for the number of busy workers.
    pub(crate) fn busy(&self, service: &str) -> Vec<(f64, u32)> {
        changes(self.busy.get(&self.service(service)))
    }

    /// The same for the number of workers that hold a request, which is known if cores are shared.
    pub(crate) fn held(&self, service: &str) -> Vec<(f64, u32)> {
        changes(self.held.get(&self.service(service)))
    }

    /// Worker time for callers who had given up, in milliseconds.
    pub(crate) fn wasted(&self, service: &str) -> f64 {
        let wasted = self.wasted.get(&self.service(service));
        wasted.map_or(0.0, |wasted| wasted.as_millis_f64())
    }

    /// Facts about the replication group of a service, except for its messages.
    pub(crate) fn group(&self, service: &str) -> Vec<(f64, GroupFact)> {
        of(&self.groups, self.service(service), |&(s, at, fact)| {
            (s, (at, fact))
        })
    }

    /// The times of a kind of fact about messages of a queue.
    pub(crate) fn messages(&self, queue: &str, fact: MessageFact) -> Vec<f64> {
        let queue = self.queues.iter().position(|name| name == queue);
        let facts = self.messages.iter();
        let theirs = facts.filter(|(q, _, what)| Some(*q) == queue && *what == fact);
        theirs.map(|(_, at, _)| *at).collect()
    }

    /// The number of messages in a queue at the end.
    pub(crate) fn depth(&self, queue: &str) -> u64 {
        let queue = self.queues.iter().position(|name| name == queue);
        let last = self.depths.iter().rfind(|(q, ..)| Some(*q) == queue);
        last.map_or(0, |(_, _, depth)| *depth)
    }

    /// The changes of a caller's number of open and half-open breakers: time and new numbers.
    pub(crate) fn breakers(&self, edge: &str) -> Vec<(f64, (u32, u32))> {
        of(&self.breakers, self.edge(edge), |&(e, at, state)| {
            (e, (at, state))
        })
    }
}

/// The facts about `id`.
fn of<F, T>(facts: &[F], id: usize, split: impl Fn(&F) -> (usize, T)) -> Vec<T> {
    let facts = facts.iter().map(split).filter(|(of, _)| *of == id);
    facts.map(|(_, fact)| fact).collect()
}

/// The last level of each instant, if it differs from the one before.
fn changes(levels: Option<&Vec<(f64, u32)>>) -> Vec<(f64, u32)> {
    let mut changes: Vec<(f64, u32)> = Vec::new();
    let levels = levels.map_or(&[][..], Vec::as_slice);
    for (index, &(at, level)) in levels.iter().enumerate() {
        let is_last = levels.get(index + 1).is_none_or(|next| next.0 > at);
        let before = changes.last().map_or(0, |change| change.1);
        if is_last && before != level {
            changes.push((at, level));
        }
    }
    changes
}

impl Observer for Log {
    fn call_started(&mut self, now: Instant, edge: EdgeId) {
        self.started.push((edge, ms(now)));
    }
    fn attempt_sent(&mut self, now: Instant, edge: EdgeId, _: Instant) {
        self.attempts.push((edge, ms(now)));
    }
    fn wants_causes(&self) -> bool {
        true
    }

    fn request_failed(&mut self, now: Instant, _: EdgeId, _: Instant, _: Outcome, chain: ChainId) {
        self.blamed.push((ms(now), chain));
    }

    fn call_ended(&mut self, now: Instant, edge: EdgeId, started: Instant, outcome: Outcome) {
        self.calls.push((edge, ms(started), ms(now), outcome));
    }
    fn call_lost(&mut self, now: Instant, edge: EdgeId, started: Instant) {
        self.lost.push((edge, ms(started), ms(now)));
    }
    fn arrived(&mut self, now: Instant, service: usize) {
        self.arrived.push((service, ms(now)));
    }
    fn instance_up(&mut self, now: Instant, service: usize, up: bool) {
        self.up.push((service, ms(now), if up { 1 } else { -1 }));
    }
    fn refused(&mut self, now: Instant, service: usize) {
        self.refused.push((service, ms(now)));
    }
    fn served(&mut self, now: Instant, service: usize, arrived: Instant) {
        self.served.push((service, ms(arrived), ms(now)));
    }
    fn completed(&mut self, now: Instant, service: usize) {
        self.completed.push((service, ms(now)));
    }
    fn queue_length(&mut self, now: Instant, service: usize, length: u32) {
        self.queue
            .entry(service)
            .or_default()
            .push((ms(now), length));
    }
    fn busy_workers(&mut self, now: Instant, service: usize, busy: u32) {
        self.busy.entry(service).or_default().push((ms(now), busy));
    }
    fn held_workers(&mut self, now: Instant, service: usize, held: u32) {
        self.held.entry(service).or_default().push((ms(now), held));
    }
    fn wasted(&mut self, _: Instant, service: usize, time: Duration) {
        let wasted = self.wasted.entry(service).or_default();
        *wasted = wasted.saturating_add(time);
    }
    fn breakers(&mut self, now: Instant, edge: EdgeId, _: (u32, u32), after: (u32, u32)) {
        self.breakers.push((edge, ms(now), after));
    }
    fn ejected(&mut self, now: Instant, service: usize, before: u32, after: u32) {
        let change = i64::from(after) - i64::from(before);
        self.ejected.push((service, ms(now), change));
    }
    fn skipped(&mut self, now: Instant, service: usize) {
        self.skipped.push((service, ms(now)));
    }
    fn sent_to_dead(&mut self, now: Instant, edge: EdgeId) {
        self.dead.push((edge, ms(now)));
    }

    fn discovery(&mut self, now: Instant, service: usize, fact: DiscoveryFact) {
        self.discovery.push((service, ms(now), fact));
    }

    fn transaction(&mut self, now: Instant, _: usize, _: Instant, fact: TransactionFact) {
        self.transactions.push((ms(now), fact));
    }
    fn group(&mut self, now: Instant, service: usize, fact: GroupFact) {
        if fact != GroupFact::Message {
            self.groups.push((service, ms(now), fact));
        }
    }
    fn message(&mut self, now: Instant, queue: usize, _: Instant, fact: MessageFact) {
        self.messages.push((queue, ms(now), fact));
    }

    fn replica_read(&mut self, now: Instant, store: usize, behind: Option<Duration>) {
        let behind = behind.map(|behind| behind.as_millis_f64());
        self.copies.push((ms(now), store, behind));
    }

    fn queue_depth(&mut self, now: Instant, queue: usize, depth: u64) {
        self.depths.push((queue, ms(now), depth));
    }

    fn deployment(
        &mut self,
        now: Instant,
        change: usize,
        fact: DeploymentFact,
        counters: &Counters,
    ) {
        if fact == DeploymentFact::Settled {
            self.settled.push((ms(now), counters.failed()));
        } else {
            self.deployments.push((ms(now), change, fact));
        }
    }

    fn scaled(&mut self, now: Instant, service: usize, before: u32, after: u32) {
        self.scaled.push((service, ms(now), before, after));
    }

    fn fault(&mut self, now: Instant, fault: usize, active: bool) {
        self.faults.push((ms(now), fault, active));
    }
}
