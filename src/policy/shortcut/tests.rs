//! A shortcut does what the layers would.

use super::*;
use crate::config::PolicyConfig;
use crate::driver::{Action, CallEvent, Env, Sink};
use crate::schedules::strategies;
use clock::Duration;
use proptest::prelude::*;

const TIMEOUT: Duration = Duration::from_nanos(50);

impl Sink for Vec<Action> {
    fn push(&mut self, action: Action) {
        Vec::push(self, action);
    }
}

struct Fixed;

impl Env for Fixed {
    fn random(&mut self) -> u64 {
        1 << 63
    }
    fn sample(&mut self, _: u32) -> Duration {
        Duration::ZERO
    }
    fn target(&mut self) -> u32 {
        0
    }
}

/// So many timeouts, and of the random layers all with which the shortcut `is_wanted`; `places` says where each is
/// tried, given its number and that of the layers so far.
fn pipeline(
    random: Vec<LayerConfig>,
    timeouts: usize,
    places: fn(usize, usize) -> Vec<usize>,
    is_wanted: fn(Shortcut) -> bool,
) -> Pipeline {
    let mut layers = vec![LayerConfig::timeout(TIMEOUT); timeouts];
    let of = |layers: &[_]| {
        Pipeline::new(
            &PolicyConfig {
                layers: layers.to_vec(),
            },
            3,
        )
    };
    let is_timeout = |layer: &LayerConfig| matches!(layer, LayerConfig::Timeout(_));
    for (number, layer) in random.into_iter().filter(|it| !is_timeout(it)).enumerate() {
        for at in places(number, layers.len()) {
            layers.insert(at, layer.clone());
            if of(&layers).shortcut().is_some_and(is_wanted) {
                break;
            }
            layers.remove(at);
        }
    }
    of(&layers)
}

proptest! {
    #[test]
    fn for_a_call_that_succeeds(
        random in strategies::layers(),
        timeouts in 1..=2_usize,
        calls in prop::collection::vec((0..20_u64, any::<bool>()), 1..30),
    ) {
        let mut long = pipeline(random, timeouts, |number, _| vec![number % 2], |_| true);
        let shortcut = long.shortcut().unwrap();
        prop_assert_eq!(shortcut.outer_timer().is_none(), timeouts == 1);
        let timers = Vec::from_iter(shortcut.outer_timer().into_iter().chain([shortcut.timer()]));
        let mut now = Instant::ZERO;
        for (gap, succeeds) in calls {
            now += Duration::from_nanos(gap);
            let (mut short, mut out) = (long.clone(), Vec::new());
            let mut frames = vec![Frame::default(); long.frames()];
            let mut short_frames = frames.clone();
            long.start(now, 0, &mut frames, &mut Fixed, &mut out);
            if shortcut.start(&mut short, now, &mut short_frames) {
                let set = timers.iter().map(|&timer| Action::SetTimer(timer, now + TIMEOUT));
                prop_assert_eq!(&out, &Vec::from_iter(set.chain([Action::Send(0)])));
            } else {
                short.start(now, 0, &mut short_frames, &mut Fixed, &mut Vec::new());
            }
            prop_assert_eq!((format!("{short:?}"), &short_frames), (format!("{long:?}"), &frames));

            let is_sent = std::mem::take(&mut out).contains(&Action::Send(0));
            let outcome = if succeeds { Outcome::Success } else { Outcome::Error };
            long.on_attempt_end(now, 0, &mut frames, 0, outcome, &mut Fixed, &mut out);
            if is_sent && succeeds {
                let before = short.breaker_state();
                let changed = shortcut.counts_successes() && shortcut.succeed(&mut short, now, &mut short_frames);
                let cancelled = timers.iter().rev().map(|&timer| Action::CancelTimer(timer));
                prop_assert_eq!(out, Vec::from_iter(cancelled.chain([Action::Finish(outcome)])));
                prop_assert_eq!(changed, long.breaker_state() != before);
                prop_assert_eq!(format!("{short:?}"), format!("{long:?}"));
            } else {
                long.abandon(now, 0, &mut frames, &mut out);
            }
        }
    }

    #[test]
    fn for_calls_that_fail(
        random in prop::collection::vec(strategies::layers(), 4),
        ends in prop::collection::vec(prop::option::of(prop::sample::select(&Outcome::ALL[..])), 1..60),
    ) {
        let can_turn = |way: Shortcut| way.can_turn(CallEvent::Start);
        let mut long = pipeline(random.concat(), 1, |_, len| (0..len).collect(), can_turn);
        let (mut short, shortcut) = (long.clone(), long.shortcut().unwrap());
        let mut frames = vec![Frame::default(); long.frames()];
        let mut short_frames = vec![TimeoutLayer::armed(); long.frames()];
        let (mut now, mut event) = (Instant::ZERO, CallEvent::Start);
        for end in ends {
            let (before, mut out) = (long.breaker_state(), Vec::new());
            if event == CallEvent::Start {
                frames.fill(Frame::default());
            }
            long.handle(now, 0, &mut frames, event, &mut Fixed, &mut out);
            let turn = shortcut.turn(&mut short, now, &mut short_frames, event, &mut Fixed);

            let timeout = turn.send.map(|_| (shortcut.timer(), now + TIMEOUT));
            let actions = [
                turn.cancel.map(Action::Cancel),
                turn.backoff.or(timeout).map(|(timer, at)| Action::SetTimer(timer, at)),
                turn.send.map(Action::Send),
                turn.finish.map(Action::Finish),
            ];
            out.retain(|action| *action != Action::CancelTimer(shortcut.timer()));
            prop_assert_eq!(out, Vec::from_iter(actions.into_iter().flatten()));
            prop_assert_eq!(format!("{short:?}"), format!("{long:?}"));
            prop_assert!(turn.breaker_changed || long.breaker_state() == before);
            // A fallback has no use for its frame.
            let used = 1 + long.layers.iter().filter(|it| matches!(it, Layer::Fallback(_))).count();
            prop_assert_eq!((short_frames[0], &short_frames[used..]), (frames[0], &frames[used..]));

            (now, event) = match (turn.send, turn.backoff, end) {
                (Some(attempt), _, Some(outcome)) => (now + Duration::from_nanos(7), CallEvent::Ended(attempt, outcome)),
                (Some(_), _, None) => (now + TIMEOUT, CallEvent::Timer(shortcut.timer())),
                (_, Some((timer, at)), _) => (at, CallEvent::Timer(timer)),
                _ => (now + Duration::from_nanos(3), CallEvent::Start),
            };
        }
    }
}
