//! Layers without an effect do not change the facts. Calls without a policy, and those with only a timeout, use
//! shorter code paths, which must lead to the same facts.

use super::LIMITS;
use super::check::read;
use super::generator;
use clock::{Duration, Instant};
use model::{Model, Policy, PolicyId, Step};
use policy::Outcome;
use policy::config::{FallbackConfig, HedgeConfig, LayerConfig, PolicyConfig};
use proptest::prelude::*;
use stormglass_cluster::{Counters, EdgeId, EndReason, Observer, Tick, World};

/// A layer for an outcome that never occurs.
fn inert() -> LayerConfig {
    LayerConfig::Fallback(FallbackConfig {
        on: [Outcome::Aborted].into_iter().collect(),
        call: None,
    })
}

/// A hedge with a single copy.
fn one_copy() -> LayerConfig {
    LayerConfig::Hedge(HedgeConfig {
        attempts: 1,
        ..HedgeConfig::default()
    })
}

/// The same model with these layers around every call and attempt that would use a shorter code path.
fn with_inert_layers(model: &Model) -> Model {
    let mut model = model.clone();
    for policy in &mut model.policies {
        let layers = &mut policy.config.layers;
        if matches!(layers[..], [] | [LayerConfig::Timeout(_)]) {
            layers.insert(0, inert());
            layers.push(one_copy());
            layers.push(inert());
        }
    }
    let bare = model.policies.len();
    model.policies.push(Policy {
        name: "inert".into(),
        config: PolicyConfig {
            layers: vec![inert()],
        },
    });
    for workload in &mut model.workloads {
        workload.policy.get_or_insert(bare);
    }
    let endpoints = model.services.iter_mut().flat_map(|s| &mut s.endpoints);
    endpoints.for_each(|endpoint| guard(&mut endpoint.steps, bare));
    model
}

/// Removes parts for which the comparison does not hold: transactions, which may end with the outcome that
/// these layers consider impossible; bulkheads, as they use the event queue, and the order of events at one
/// instant may differ; versions and config changes, whose handlers would need the same changes.
fn made_plain(mut model: Model) -> Model {
    model.deployments.clear();
    model.config = None;
    model.revisions.clear();
    let endpoints = model.services.iter_mut().flat_map(|s| &mut s.endpoints);
    endpoints.for_each(|endpoint| without_transactions(&mut endpoint.steps));
    for policy in &mut model.policies {
        let layers = &mut policy.config.layers;
        layers.retain(|layer| !matches!(layer, LayerConfig::Bulkhead(_)));
    }
    model
}

fn without_transactions(steps: &mut Vec<Step>) {
    steps.retain(|step| !matches!(step, Step::Transaction(_) | Step::Publish(_)));
    steps
        .iter_mut()
        .flat_map(Step::step_lists_mut)
        .for_each(without_transactions);
}

fn guard(steps: &mut [Step], bare: PolicyId) {
    for step in steps {
        if let Step::Call { policy, .. } = step {
            policy.get_or_insert(bare);
        }
        for inner in step.step_lists_mut() {
            guard(inner, bare);
        }
    }
}

/// All facts, in order.
#[derive(Debug, Default, PartialEq)]
struct Facts(Vec<(Instant, Fact)>);

#[derive(Debug, PartialEq)]
enum Fact {
    Started(EdgeId),
    Sent(EdgeId),
    Ended(EdgeId, Instant, Outcome),
    Lost(EdgeId, Instant),
    Arrived(usize),
    Refused(usize),
    Served(usize, Instant),
    Completed(usize),
    Queue(usize, u32),
    Busy(usize, u32),
    Held(usize, u32),
    Wasted(usize, Duration),
    Skipped(usize),
    Ejected(usize, u32, u32),
}

impl Observer for Facts {
    fn tick(&mut self, now: Instant, _: &mut Counters) -> Tick {
        Tick::At(now + Duration::from_millis(1))
    }
    fn call_started(&mut self, now: Instant, edge: EdgeId) {
        self.0.push((now, Fact::Started(edge)));
    }
    fn attempt_sent(&mut self, now: Instant, edge: EdgeId, _: Instant) {
        self.0.push((now, Fact::Sent(edge)));
    }
    fn call_ended(&mut self, now: Instant, edge: EdgeId, started: Instant, outcome: Outcome) {
        self.0.push((now, Fact::Ended(edge, started, outcome)));
    }
    fn call_lost(&mut self, now: Instant, edge: EdgeId, started: Instant) {
        self.0.push((now, Fact::Lost(edge, started)));
    }
    fn arrived(&mut self, now: Instant, service: usize) {
        self.0.push((now, Fact::Arrived(service)));
    }
    fn refused(&mut self, now: Instant, service: usize) {
        self.0.push((now, Fact::Refused(service)));
    }
    fn served(&mut self, now: Instant, service: usize, arrived: Instant) {
        self.0.push((now, Fact::Served(service, arrived)));
    }
    fn completed(&mut self, now: Instant, service: usize) {
        self.0.push((now, Fact::Completed(service)));
    }
    fn queue_length(&mut self, now: Instant, service: usize, length: u32) {
        self.0.push((now, Fact::Queue(service, length)));
    }
    fn busy_workers(&mut self, now: Instant, service: usize, busy: u32) {
        self.0.push((now, Fact::Busy(service, busy)));
    }
    fn held_workers(&mut self, now: Instant, service: usize, held: u32) {
        self.0.push((now, Fact::Held(service, held)));
    }
    fn wasted(&mut self, now: Instant, service: usize, time: Duration) {
        self.0.push((now, Fact::Wasted(service, time)));
    }
    fn skipped(&mut self, now: Instant, service: usize) {
        self.0.push((now, Fact::Skipped(service)));
    }
    fn ejected(&mut self, now: Instant, service: usize, before: u32, after: u32) {
        self.0.push((now, Fact::Ejected(service, before, after)));
    }
}

/// `None` if a limit was reached.
fn facts(model: &Model) -> Option<Facts> {
    let mut facts = Facts::default();
    let mut world = World::new(model, model.run.seed, 0);
    let end = Instant::ZERO + model.run.duration;
    let ended = world.run(&mut facts, end, &LIMITS);
    (ended.reason == EndReason::Finished).then_some(facts)
}

proptest! {
    #![proptest_config(super::seeds::proptest_config(60))]

    #[test]
    fn an_inert_layer_changes_nothing(bytes in prop::collection::vec(any::<u8>(), 0..400)) {
        let text = generator::model(&bytes);
        let model = read(&text).map_err(TestCaseError::fail)?.model;
        let model = made_plain(model);
        let (Some(plain), Some(guarded)) = (facts(&model), facts(&with_inert_layers(&model))) else {
            return Err(TestCaseError::reject("a run has reached a limit"));
        };
        let differ = plain.0.iter().zip(&guarded.0).position(|(a, b)| a != b);
        let at = differ.unwrap_or(plain.0.len().min(guarded.0.len()));
        prop_assert!(
            plain == guarded,
            "fact {at} of {}: {:?} and {:?}\n{text}",
            plain.0.len(),
            plain.0.get(at),
            guarded.0.get(at)
        );
    }
}
