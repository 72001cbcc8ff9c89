//! `config`: changes of configuration during the run, and how instances learn of them.

use crate::language::changes::Changes;
use crate::language::deployments::{RollbackShape, resolve_config_rollback};
use crate::language::names::Names;
use crate::language::quantity::{Count, PositiveDuration, PositiveRatio};
use crate::language::reader::{List, Reader, Spanned};
use crate::language::shape::{choice, record};
use crate::syntax::problem::Span;
use crate::types::timeline::WrittenPush;
use crate::types::{ConfigCentre, Distribution, Propagation, Push, Strategy};
use clock::{Duration, Instant};
use sorted::Order;

record! {
    /// Configuration changes. An instance that starts has the latest configuration.
    ConfigShape {
        /// How running instances learn of a change.
        default propagation: PropagationShape = "watch",
        /// The changes, and when they are made.
        optional pushes: List<PushShape>,
    }
}

choice! {
    /// How running instances learn of a change of configuration.
    "a propagation mode": PropagationShape {
        /// Each instance is notified.
        "watch" => Watch(WatchShape),
        /// Each instance polls, starting at a random time.
        "poll" => Poll(PollShape),
    }
}

record! {
    /// Each instance is notified of a change.
    WatchShape {
        /// The time from the config change until an instance has it, drawn for each.
        #[role(World)]
        default latency: Distribution = "0s",
    }
}

record! {
    /// Each instance polls for changes.
    PollShape {
        /// The time between two polls.
        #[role(Threshold)]
        default interval: PositiveDuration = "30s",
    }
}

record! {
    /// A change of configuration, on top of the changes before it.
    PushShape {
        /// When the change is made.
        #[role(Tuning)]
        required at: Duration,
        /// The new values, as PATH: VALUE.
        optional set: Changes,
        /// Goes back to the configuration after this many config changes; 0 is the model's own.
        optional back_to: Count<0, 1_000>,
        /// In which stages it reaches the instances of each service.
        #[role(Tuning)]
        #[examples("{canary: {share: 5%, for: 2m}}")]
        default strategy: StagesShape = "all_at_once",
        /// How a bad change is detected and rolled back; never when absent.
        #[role(Tuning)]
        #[examples(
            "{mode: automatic, detect: {error_rate: 5%, over: 30s}}",
            "{mode: automatic, detect: {error_rate: 5%, over: 10s}}",
            "{mode: automatic, detect: {error_rate: 5%, over: 5s}}",
        )]
        optional rollback: RollbackShape,
    }
    one_of { "set", "back_to" }
}

choice! {
    /// In which stages a config change reaches the instances of each service.
    "a strategy for a config change": StagesShape {
        /// All at the same time.
        "all_at_once" => AllAtOnce,
        /// A batch at a time.
        "rolling" => Rolling(BatchesShape),
        /// A few first, and the rest when these have run well for a while.
        "canary" => Canary(FirstStageShape),
    }
}

record! {
    /// A batch of instances at a time.
    BatchesShape {
        /// The number of instances in a batch.
        #[role(Tuning)]
        default batch: Count<1, 10_000> = "1",
        /// The pause after a batch has the change.
        #[role(Tuning)]
        default pause: Duration = "0s",
    }
}

record! {
    /// A few instances first.
    FirstStageShape {
        /// The share of instances that go first, rounded up.
        #[role(Threshold)]
        default share: PositiveRatio = "10%",
        /// How long they are watched.
        #[role(Tuning)]
        default r#for: PositiveDuration = "1m",
    }
}

record! {
    /// Applies a bad configuration, and reverts it when the fault ends.
    ConfigFault {
        /// The bad values, as PATH: VALUE.
        required set: Changes,
    }
}

/// A bad configuration that a fault pushes.
pub(crate) struct BadPush {
    pub(crate) fault: usize,
    pub(crate) at: Duration,
    pub(crate) lasts: Option<Duration>,
    pub(crate) set: Spanned<Changes>,
}

/// A push before its number is known.
struct PlannedPush {
    /// In `config.pushes`.
    position: Option<usize>,
    at: Duration,
    span: Span,
    change: Change,
    strategy: Strategy,
    rollback: Option<RollbackShape>,
}

enum Change {
    Set(Changes),
    BackTo(Spanned<u32>),
    /// By the fault of this index, which lasts so long.
    Bad(Changes, usize, Option<Duration>),
}

/// The pushes, and the changes that make their configurations, in their order.
pub(crate) fn resolve(
    shape: Option<ConfigShape>,
    bad: Vec<BadPush>,
    names: &Names,
    cx: &mut Reader<'_>,
) -> (Option<ConfigCentre>, Vec<Changes>) {
    let mut propagation = Propagation::Watch {
        latency: Distribution::Constant(Duration::ZERO),
    };
    let mut planned: Vec<PlannedPush> = Vec::new();
    if let Some(shape) = shape {
        propagation = match shape.propagation.value {
            PropagationShape::Watch(watch) => Propagation::Watch {
                latency: watch.value.latency.value,
            },
            PropagationShape::Poll(poll) => Propagation::Poll {
                interval: poll.interval.0,
            },
        };
        let pushes = shape.pushes.map_or_else(Vec::new, |list| list.value.0);
        planned.extend(pushes.into_iter().enumerate().filter_map(plan));
    }
    for bad in bad {
        planned.push(PlannedPush {
            position: None,
            at: bad.at,
            span: bad.set.span,
            change: Change::Bad(bad.set.value, bad.fault, bad.lasts),
            strategy: Strategy::AllAtOnce,
            rollback: None,
        });
    }
    planned.order_by_key(|push| push.at);
    check_times(&planned, cx);

    let mut changes: Vec<Changes> = Vec::new();
    let mut pushes = Vec::with_capacity(planned.len());
    for push in planned {
        let (mut back_to, mut fault) = (None, None);
        let at = Instant::ZERO + push.at;
        let mut until = Instant::NEVER;
        match push.change {
            Change::Set(set) => changes.push(set),
            Change::Bad(set, by, lasts) => {
                until = lasts.map_or(until, |lasts| at + lasts);
                changes.push(set);
                fault = Some(by);
            }
            Change::BackTo(to) => {
                check_number(&to, changes.len(), cx);
                back_to = Some(to.value);
            }
        }
        let label = match back_to {
            Some(number) => format!("back to {number}"),
            None => changes.last().map_or_else(String::new, Changes::label),
        };
        let own = changes.last().filter(|_| back_to.is_none());
        let service = own.and_then(Changes::only_service);
        cx.events.pushes.push(WrittenPush {
            position: push.position,
            target: service.and_then(|name| {
                names
                    .services()
                    .iter()
                    .position(|service| service.name == name)
            }),
            goes_back: back_to.is_some(),
        });
        pushes.push(Push {
            at,
            until,
            config: back_to.unwrap_or(changes.len() as u32),
            label,
            fault,
            strategy: push.strategy,
            rollback: push
                .rollback
                .map(|shape| resolve_config_rollback(shape, names, cx)),
        });
    }

    let centre = (!pushes.is_empty()).then_some(ConfigCentre {
        propagation,
        pushes,
        concerned: Vec::new(),
        histories: Default::default(),
    });
    (centre, changes)
}

fn plan((position, push): (usize, PushShape)) -> Option<PlannedPush> {
    let change = match (push.set, push.back_to) {
        (Some(set), None) => Change::Set(set.value),
        (None, Some(back)) => Change::BackTo(Spanned {
            value: back.0,
            span: back.span,
        }),
        _ => return None,
    };
    Some(PlannedPush {
        position: Some(position),
        at: push.at.value,
        span: push.at.span,
        change,
        strategy: match push.strategy.value {
            StagesShape::AllAtOnce => Strategy::AllAtOnce,
            StagesShape::Rolling(rolling) => Strategy::Rolling {
                batch: rolling.batch.0,
                pause: rolling.pause.value,
                is_ordered: false,
            },
            StagesShape::Canary(canary) => Strategy::Canary {
                share: canary.share.0,
                watch: canary.r#for.0,
                traffic: None,
            },
        },
        rollback: push.rollback.map(|rollback| rollback.value),
    })
}

/// Reports a `back_to` of a configuration that has not been pushed yet.
fn check_number(to: &Spanned<u32>, pushed: usize, cx: &mut Reader<'_>) {
    if to.value as usize > pushed {
        let message = format!("there is no such configuration yet: the latest is {pushed}");
        cx.problem(to.span, message)
            .help("0 is the model's own configuration, 1 the first config change, and so on");
    }
}

/// No two pushes may come at the same time.
fn check_times(planned: &[PlannedPush], cx: &mut Reader<'_>) {
    for pair in planned.windows(2) {
        if pair[0].at == pair[1].at {
            cx.problem(pair[1].span, "two config changes happen at the same time")
                .help("combine them into one, or move one to a later time");
        }
    }
}
