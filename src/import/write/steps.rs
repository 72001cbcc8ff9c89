//! Writes the steps of an endpoint.

use super::Writer;
use crate::complete::SEE_CPU;
use system::notation::{Distribution, FlowMap, digits, duration, guess};
use system::{Need, Origin, Sourced, Step};

impl Writer<'_> {
    pub(super) fn steps(&mut self, caller: &str, steps: &[Step], depth: usize) {
        for step in steps {
            match step {
                Step::Compute(time) => self.time(depth, "compute", time),
                Step::Wait(time) => self.time(depth, "wait", time),
                Step::Unseen(time) => self.unseen(depth, caller, *time),
                Step::Traced(_) => unreachable!("traced times have been measured"),
                Step::Hold(pool, steps) => {
                    let used = self.system.find(caller).map(|service| &service.load.in_use);
                    let used = used.filter(|used| used.pool.as_ref() == Some(pool));
                    match used.and_then(|used| used.connections.as_ref()) {
                        Some(count) => self.known(depth, format!("- hold: {pool}"), &count.origin),
                        None => self.line(depth, format!("- hold: {pool}")),
                    }
                    self.branch(caller, "steps:", steps, depth + 1);
                }
                Step::Call { .. } => {
                    let call = self.one_line(caller, step).unwrap_or_default();
                    self.part(depth, format!("- {call}"), self.guess(caller, step));
                }
                Step::Publish(queue) => self.part(
                    depth,
                    format!("- publish: {queue}"),
                    self.guess(caller, step),
                ),
                Step::Fail(Sourced { value, origin }) => {
                    self.known(depth, format!("- fail: {}%", digits(value * 100.0)), origin);
                }
                Step::Parallel(branches)
                    if let [first, _, _, _, ..] = &**branches
                        && branches.iter().all(|branch| branch == first) =>
                {
                    self.line(depth, "- parallel:");
                    self.line(depth + 2, format!("times: {}", branches.len()));
                    self.branch(caller, "steps:", first, depth + 2);
                }
                Step::Parallel(branches) => {
                    self.line(depth, "- parallel:");
                    for branch in branches {
                        self.branch(caller, "-", branch, depth + 2);
                    }
                }
                Step::Repeat(times, steps) => {
                    self.line(depth, "- repeat:");
                    self.line(depth + 2, format!("times: {times}"));
                    self.branch(caller, "steps:", steps, depth + 2);
                }
                Step::Choose(ways) => {
                    let is_optional = matches!(&**ways, [_, (_, steps)] if steps.is_empty());
                    if is_optional && self.system.is_timed {
                        let why = "metrics give only the mean number of calls, which is not a whole number";
                        self.known(depth, "- choose:".into(), &Origin::assumed(why));
                    } else {
                        self.line(depth, "- choose:");
                    }
                    for (weight, steps) in ways {
                        self.line(depth + 2, format!("- weight: {weight}"));
                        self.branch(caller, "steps:", steps, depth + 3);
                    }
                }
            }
        }
    }

    /// CPU time that no span shows may be a tenth of the guess, or five times as much.
    fn unseen(&mut self, depth: usize, service: &str, time: f64) {
        let text = if self.anchors.insert(service.to_owned()) {
            let [time, low, high] = [time, time / 10.0, 5.0 * time].map(duration);
            format!(
                "&{service}-unseen {}",
                guess::between(time, low, high, SEE_CPU)
            )
        } else {
            format!("*{service}-unseen")
        };
        let origin = Origin::assumed("CPU time outside of spans");
        self.known(depth, format!("- compute: {text}"), &origin);
    }

    /// A time that is guessed may be a tenth of that, or ten times as long.
    fn time(&mut self, depth: usize, key: &str, Sourced { value, origin }: &Sourced<Distribution>) {
        let text = match (value, origin) {
            (Distribution::Constant(time), Origin::Assumed(_)) => guess::between(
                value,
                duration(time / 10.0),
                duration(time * 10.0),
                "its traces, which import reads",
            ),
            _ => value.to_string(),
        };
        self.known(depth, format!("- {key}: {text}"), origin);
    }

    /// Steps behind a key or a dash, on the same line if they are short.
    fn branch(&mut self, caller: &str, key: &str, steps: &[Step], depth: usize) {
        let short = steps.iter().map(|step| self.one_line(caller, step));
        match short.collect::<Option<Vec<_>>>() {
            Some(short) if short.len() <= 2 => {
                let guess = steps.iter().find_map(|step| self.guess(caller, step));
                self.part(depth, format!("{key} [{}]", short.join(", ")), guess);
            }
            _ => {
                self.line(depth, key);
                self.steps(caller, steps, depth + 1);
            }
        }
    }

    /// Why a call or a message is a guess, if it is one.
    fn guess(&self, caller: &str, step: &Step) -> Option<Origin> {
        match step {
            Step::Call { service, .. } => {
                let caller = self.system.find(caller)?;
                caller.assumed_calls.get(service).cloned()
            }
            Step::Publish(name) => self
                .system
                .queues
                .iter()
                .find(|queue| queue.name == *name)?
                .guess(),
            _ => None,
        }
    }

    /// A call or a message as a map on one line; `None` for other steps.
    fn one_line(&self, caller: &str, step: &Step) -> Option<String> {
        let keys = match step {
            Step::Publish(queue) => FlowMap::new("publish", queue),
            Step::Call {
                service,
                endpoint,
                need,
            } => FlowMap::new("call", format!("{service}.{endpoint}"))
                .with_some("policy", self.policies.of_call(caller, service, endpoint))
                .with_some(
                    "optional",
                    match need {
                        Need::Required => None,
                        Need::Optional => Some("true".into()),
                        Need::MaybeOptional => Some(guess::one_of(
                            true,
                            false,
                            "what its code does if this call fails",
                        )),
                    },
                ),
            _ => return None,
        };
        Some(keys.to_string())
    }
}
