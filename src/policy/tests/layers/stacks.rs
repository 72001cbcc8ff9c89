//! How the presets of other stacks differ, in whole pipelines. The expected behaviour is in the sources that
//! the presets name.

use clock::{Duration, Instant};
use stormglass_policy::config::*;
use stormglass_policy::{Action, Actions, Env, Frame, Outcome, Pipeline, Pushback};

use Action::*;
use Outcome::*;

const INSTANCES: u32 = 3;

/// Picks the instances in turn, each of them `times` times; draws the highest numbers.
struct Turns {
    picks: u32,
    times: u32,
    pushback: Pushback,
}

impl Env for Turns {
    fn random(&mut self) -> u64 {
        u64::MAX
    }
    fn sample(&mut self, _source: u32) -> Duration {
        Duration::ZERO
    }
    fn target(&mut self) -> u32 {
        self.picks += 1;
        (self.picks - 1) / self.times % INSTANCES
    }
    fn pushback(&mut self) -> Pushback {
        self.pushback
    }
}

/// One pipeline and one call at a time.
struct Scene {
    pipeline: Pipeline,
    env: Turns,
    call: Vec<Frame>,
}

fn at(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_millis(ms)
}

impl Scene {
    fn new(config: &PolicyConfig, times: u32) -> Self {
        Self {
            pipeline: Pipeline::new(config, INSTANCES),
            env: Turns {
                picks: 0,
                times,
                pushback: Pushback::None,
            },
            call: Vec::new(),
        }
    }

    fn of(retry: RetryConfig, times: u32) -> Self {
        let layers = vec![LayerConfig::Retry(retry)];
        Self::new(&PolicyConfig { layers }, times)
    }

    fn start(&mut self, ms: u64) -> Vec<Action> {
        self.call = vec![Frame::default(); self.pipeline.frames()];
        let mut out = Actions::new();
        self.pipeline
            .start(at(ms), 0, &mut self.call, &mut self.env, &mut out);
        out.iter().collect()
    }

    fn end(&mut self, ms: u64, attempt: u8, outcome: Outcome) -> Vec<Action> {
        let (call, mut out) = (&mut self.call, Actions::new());
        let env = &mut self.env;
        self.pipeline
            .on_attempt_end(at(ms), 0, call, attempt, outcome, env, &mut out);
        out.iter().collect()
    }

    fn fire(&mut self, ms: u64, timer: u8) -> Vec<Action> {
        let (call, mut out) = (&mut self.call, Actions::new());
        self.pipeline
            .on_timer(at(ms), 0, call, timer, &mut self.env, &mut out);
        out.iter().collect()
    }

    /// The instances of a call's attempts if all end immediately with this outcome.
    fn instances(&mut self, outcome: Outcome) -> Vec<u32> {
        let mut sent = Vec::new();
        let mut actions = self.start(0);
        while let Some(&Send(attempt)) = actions.last() {
            sent.push(self.pipeline.target(&self.call, attempt).unwrap());
            actions = self.end(0, attempt, outcome);
        }
        assert_eq!(actions, [Finish(outcome)]);
        sent
    }
}

/// Istio's retries without their back-off.
fn istio() -> RetryConfig {
    RetryConfig {
        backoff: Backoff::Constant(Duration::ZERO),
        ..RetryConfig::istio()
    }
}

#[test]
fn istio_retries_on_an_instance_that_was_not_tried_unless_six_picks_find_none() {
    assert_eq!(Scene::of(istio(), 1).instances(Unavailable), [0, 1, 2]);
    // Each is picked three times in a row.
    assert_eq!(Scene::of(istio(), 3).instances(Unavailable), [0, 1, 2]);
    // The first retry's six picks are all of the first instance; the next one's begin with it, too.
    assert_eq!(Scene::of(istio(), 8).instances(Unavailable), [0, 0, 1]);
}

#[test]
fn nginx_passes_a_request_to_each_server_once() {
    let mut scene = Scene::of(RetryConfig::nginx(), 2);
    assert_eq!(scene.instances(Unavailable), [0, 1, 2]);
    assert_eq!(scene.instances(Error).len(), 1, "a status is no reason");
}

#[test]
fn the_standard_handler_of_dotnet_fails_at_once_while_its_breaker_is_open() {
    let mut config = PolicyConfig::dotnet();
    let LayerConfig::CircuitBreaker(breaker) = &mut config.layers[3] else {
        panic!("{config:?}")
    };
    breaker.minimum_calls = 2;
    let mut scene = Scene::new(&config, 1);
    scene.start(0);
    let first = scene.end(0, 0, Error);
    let Some(&SetTimer(retry, _)) = first.last() else {
        panic!("{first:?}")
    };
    scene.fire(2_000, retry);
    // The second failure opens the breaker for 5 s; the next retry comes earlier, and is refused.
    scene.end(2_000, 1, Error);
    assert_eq!(scene.fire(5_000, retry).last(), Some(&Finish(Rejected)));
    assert_eq!(scene.start(5_000).last(), Some(&Finish(Rejected)));
}

#[test]
fn dotnet_waits_as_long_as_the_server_says_and_goes_on_with_its_backoff() {
    let mut scene = Scene::of(
        RetryConfig {
            jitter: Jitter::None,
            ..RetryConfig::dotnet()
        },
        1,
    );
    scene.start(0);
    scene.env.pushback = Pushback::After(Duration::from_millis(300));
    assert_eq!(scene.end(0, 0, Rejected), [SetTimer(0, at(300))]);
    assert_eq!(scene.fire(300, 0), [Send(1)]);
    scene.env.pushback = Pushback::None;
    assert_eq!(scene.end(300, 1, Rejected), [SetTimer(0, at(4300))]);
    assert_eq!(scene.fire(4300, 0), [Send(2)]);
    assert_eq!(scene.end(4300, 2, Conflict), [Finish(Conflict)]);
}

#[test]
fn the_sdk_for_java_waits_at_least_as_long_as_the_server_says() {
    for (says, waits) in [(60, 100), (30_000, 30_000)] {
        let retry = RetryConfig {
            jitter: Jitter::None,
            ..RetryConfig::aws_java()
        };
        let mut scene = Scene::of(retry, 1);
        scene.start(0);
        scene.env.pushback = Pushback::After(Duration::from_millis(says));
        assert_eq!(scene.end(0, 0, Error), [SetTimer(0, at(waits))]);
    }
}

#[test]
fn envoy_retries_an_overloaded_callee_but_not_its_own_limit() {
    let mut scene = Scene::of(RetryConfig::envoy(), 1);
    scene.start(0);
    assert!(matches!(scene.end(0, 0, Rejected)[..], [SetTimer(0, _)]));
    let own = LayerConfig::Bulkhead(BulkheadConfig {
        max_concurrent: 1,
        queue: 0,
        max_wait: None,
        scope: Scope::Service,
        ..BulkheadConfig::default()
    });
    let layers = vec![LayerConfig::Retry(RetryConfig::envoy()), own];
    let mut scene = Scene::new(&PolicyConfig { layers }, 1);
    assert_eq!(scene.start(0), [Send(0)]);
    assert_eq!(scene.start(0), [Finish(Rejected)]);
}

/// The thread of Resilience4j's `AtomicRateLimiter` waits for its whole `timeoutDuration`, although it is
/// known at once that there will be no permit in time.
#[test]
fn resilience4j_refuses_when_the_time_to_wait_is_over() {
    let limit = |max_wait| {
        LayerConfig::RateLimit(RateLimitConfig {
            algorithm: RateAlgorithm::Cycles {
                limit: 1,
                period: Duration::from_secs(1),
            },
            max_wait,
            scope: Scope::Service,
            keys: None,
            ..RateLimitConfig::default()
        })
    };
    let of = |max_wait| {
        let layers = vec![limit(max_wait)];
        Scene::new(&PolicyConfig { layers }, 1)
    };
    let mut scene = of(Duration::from_millis(1500));
    assert_eq!(scene.start(0), [Send(0)]);
    assert_eq!(scene.start(0), [SetTimer(0, at(1000))]);
    // The next permit would be that of 2 s.
    assert_eq!(scene.start(0), [SetTimer(0, at(1500))]);
    assert_eq!(scene.fire(1500, 0), [Finish(Rejected)]);
    let mut scene = of(Duration::ZERO);
    assert_eq!(scene.start(0), [Send(0)]);
    assert_eq!(scene.start(0), [Finish(Rejected)]);
}
