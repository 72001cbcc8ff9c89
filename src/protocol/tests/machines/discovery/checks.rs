//! Callers that probe instances, and instances that answer.

use super::net::{Context, Node};
use clock::Duration;
use stormglass_protocol::discovery::*;

/// Instances first, then callers.
pub(crate) struct CheckNode {
    checkers: Vec<HealthChecker>,
    config: HealthCheckConfig,
    /// The broken variant: a probe without an answer in time counts as successful.
    ignores_timeouts: bool,
}

pub(crate) enum Message {
    Probe(u64),
    Answer(u64),
}

impl CheckNode {
    pub(crate) fn new(
        node: u32,
        instances: u32,
        config: HealthCheckConfig,
        start: u32,
        ignores_timeouts: bool,
    ) -> Self {
        let checker = HealthChecker::new(config, u64::from(start) << 32).unwrap();
        let count = if node < instances { 0 } else { instances };
        Self {
            checkers: vec![checker; count as usize],
            config,
            ignores_timeouts,
        }
    }

    fn act(
        instance: usize,
        actions: Vec<HealthAction>,
        context: &mut Context<Message, (usize, HealthTimer)>,
    ) {
        for action in actions {
            match action {
                HealthAction::Probe(number) => {
                    context.sent.push((instance as u32, Message::Probe(number)))
                }
                HealthAction::SetTimer(timer, at) => context.set.push((at, (instance, timer))),
                HealthAction::Changed(_) => {}
            }
        }
    }
}

impl Node for CheckNode {
    type Message = Message;
    type Timer = (usize, HealthTimer);

    fn start(&mut self, context: &mut Context<Message, Self::Timer>) {
        for (instance, checker) in self.checkers.iter_mut().enumerate() {
            let mut out = Vec::new();
            // Each caller probes each instance at another time of the interval.
            let share = (instance as f64 * 0.37 + f64::from(context.me) * 0.11).fract();
            checker.start(context.now, self.config.interval.mul_f64(share), &mut out);
            Self::act(instance, out, context);
        }
    }

    fn on_message(
        &mut self,
        from: u32,
        message: Message,
        context: &mut Context<Message, Self::Timer>,
    ) {
        match message {
            Message::Probe(number) => context.sent.push((from, Message::Answer(number))),
            Message::Answer(number) => {
                let mut out = Vec::new();
                self.checkers[from as usize].on_result(
                    context.now,
                    number,
                    ProbeResult::Passed,
                    &mut out,
                );
                Self::act(from as usize, out, context);
            }
        }
    }

    fn on_timer(
        &mut self,
        (instance, timer): Self::Timer,
        context: &mut Context<Message, Self::Timer>,
    ) {
        let mut out = Vec::new();
        let checker = &mut self.checkers[instance];
        match timer {
            HealthTimer::Timeout(number) if self.ignores_timeouts => {
                checker.on_result(context.now, number, ProbeResult::Passed, &mut out);
            }
            timer => checker.on_timer(context.now, timer, &mut out),
        }
        Self::act(instance, out, context);
    }

    fn view(&self) -> Option<Vec<bool>> {
        let views = self.checkers.iter().map(HealthChecker::is_healthy);
        (!self.checkers.is_empty()).then(|| views.collect())
    }
}

/// The time after which all callers know the state of all instances, once there are no failures.
pub(crate) fn settled(config: &HealthCheckConfig, slowest: Duration) -> Duration {
    let most = u64::from(config.unhealthy.max(config.healthy)) + 1;
    config
        .interval
        .saturating_mul(most)
        .saturating_add(config.timeout)
        .saturating_add(slowest)
}
