//! Refusals by the caller's own layers and by the callee are one outcome, but layers can tell them apart.

use clock::{Duration, Instant};
use stormglass_policy::config::*;
use stormglass_policy::{
    Action, Actions, Env, Frame, Outcome, OutcomeSet, Pipeline, Sink, TimerId,
};

const CALLER: OutcomeSet = OutcomeSet::REJECTED_BY_CALLER;
const CALLEE: OutcomeSet = OutcomeSet::REJECTED_BY_CALLEE;

struct Nothing;

impl Env for Nothing {
    fn random(&mut self) -> u64 {
        0
    }
    fn sample(&mut self, _: u32) -> Duration {
        Duration::ZERO
    }
    fn target(&mut self) -> u32 {
        0
    }
}

/// The actions, and how often a layer has refused.
#[derive(Default)]
struct Seen {
    actions: Actions,
    refused: u32,
}

impl Sink for Seen {
    fn push(&mut self, action: Action) {
        self.actions.push(action);
    }
    fn turned_back(&mut self, _: TimerId) {
        self.refused += 1;
    }
}

/// One call whose attempts all end in `rejected`: the number of attempts that were sent and that a layer
/// refused, and the outcome.
fn call(pipeline: &mut Pipeline) -> (u32, u32, Outcome) {
    let mut frames = vec![Frame::default(); pipeline.frames()];
    let (mut sent, mut seen, now) = (0, Seen::default(), Instant::ZERO);
    pipeline.start(now, 0, &mut frames, &mut Nothing, &mut seen);
    loop {
        let actions: Vec<Action> = seen.actions.iter().collect();
        seen.actions.clear();
        for action in actions {
            match action {
                Action::Send(attempt) => {
                    sent += 1;
                    let refused = Outcome::Rejected;
                    pipeline.on_attempt_end(
                        now,
                        0,
                        &mut frames,
                        attempt,
                        refused,
                        &mut Nothing,
                        &mut seen,
                    );
                }
                Action::Finish(outcome) => return (sent, seen.refused, outcome),
                _ => {}
            }
        }
    }
}

fn run(layers: Vec<LayerConfig>) -> (u32, u32, Outcome) {
    call(&mut in_use(layers))
}

/// These layers, with a call whose attempt is in flight.
fn in_use(layers: Vec<LayerConfig>) -> Pipeline {
    let mut pipeline = Pipeline::new(&PolicyConfig { layers }, 1);
    let mut frames = vec![Frame::default(); pipeline.frames()];
    let (now, mut out) = (Instant::ZERO, Actions::new());
    pipeline.start(now, 1, &mut frames, &mut Nothing, &mut out);
    pipeline
}

fn bulkhead(queue: u32) -> LayerConfig {
    LayerConfig::Bulkhead(BulkheadConfig {
        max_concurrent: 1,
        queue,
        max_wait: Some(Duration::from_millis(5)),
        scope: Scope::Service,
        ..BulkheadConfig::default()
    })
}

/// Refuses every call while another one is in flight.
fn full() -> LayerConfig {
    bulkhead(0)
}

fn fallback(on: OutcomeSet) -> LayerConfig {
    LayerConfig::Fallback(FallbackConfig { on, call: None })
}

#[test]
fn rejected_is_both() {
    let both = OutcomeSet::NONE.with(Outcome::Rejected);
    assert_eq!(CALLER.union(CALLEE), both);
    assert_eq!(both.without(Outcome::Rejected), OutcomeSet::NONE);
    for (set, splits) in [(CALLER, true), (CALLEE, true), (both, false)] {
        assert!(set.contains(Outcome::Rejected) && !set.contains(Outcome::Error));
        assert_eq!(set.splits_rejected(), splits);
    }
    assert!(!OutcomeSet::NONE.splits_rejected());
}

#[test]
fn a_retry_can_heed_one_side() {
    let retry = |retry_on| {
        LayerConfig::Retry(RetryConfig {
            retry_on,
            ..RetryConfig::default()
        })
    };
    let refused = Outcome::Rejected;
    assert_eq!(run(vec![retry(CALLEE)]), (3, 0, refused));
    assert_eq!(run(vec![retry(CALLER)]), (1, 0, refused));
    assert_eq!(run(vec![retry(CALLEE), full()]), (0, 1, refused));
    assert_eq!(run(vec![retry(CALLER), full()]), (0, 3, refused));
}

#[test]
fn a_fallback_and_a_breaker_can_heed_one_side() {
    let (given, refused) = (Outcome::Degraded, Outcome::Rejected);
    for (on, callee, caller) in [(CALLEE, given, refused), (CALLER, refused, given)] {
        assert_eq!(run(vec![fallback(on)]).2, callee);
        assert_eq!(run(vec![fallback(on), full()]).2, caller);
        // Hedged copies pass on whether the caller or the callee refused.
        let hedge = || LayerConfig::Hedge(HedgeConfig::default());
        assert_eq!(run(vec![fallback(on), hedge()]).2, callee);
        assert_eq!(run(vec![fallback(on), hedge(), full()]).2, caller);
    }
    for (inside, opens) in [(vec![], 1), (vec![full()], 0)] {
        let breaker = LayerConfig::CircuitBreaker(BreakerConfig {
            window: Window::Consecutive(1),
            failure_on: CALLEE,
            ..BreakerConfig::default()
        });
        let layers = std::iter::once(breaker).chain(inside).collect();
        let mut pipeline = in_use(layers);
        call(&mut pipeline);
        assert_eq!(pipeline.breaker_state(), Some((opens, 0)));
    }
}

#[test]
fn a_wait_that_ends_is_a_refusal_by_the_caller() {
    let layers = vec![fallback(CALLER), bulkhead(1)];
    let mut pipeline = Pipeline::new(&PolicyConfig { layers }, 1);
    let mut calls = vec![vec![Frame::default(); pipeline.frames()]; 2];
    let (mut out, now) = (Actions::new(), Instant::ZERO);
    for (token, frames) in (0..).zip(&mut calls) {
        pipeline.start(now, token, frames, &mut Nothing, &mut out);
    }
    let Some(Action::SetTimer(timer, at)) = out.iter().last() else {
        panic!("the second call waits: {out:?}");
    };
    out.clear();
    pipeline.on_timer(at, 1, &mut calls[1], timer, &mut Nothing, &mut out);
    assert_eq!(out.as_slice(), [Action::Finish(Outcome::Degraded)]);
}
