//! Settings that change during a run, and work that no request causes.

use super::{Generator, line};
use std::fmt::Write;

impl Generator<'_> {
    /// A path and its new value, as a version or a config change can have them.
    pub(super) fn change(&mut self, service: usize) -> String {
        let own = match self.choices.below(7) {
            0 | 1 => format!("workers: {}", self.choices.of(&[1, 8])),
            2 => format!("endpoints.e0: {}", self.steps(service, 1)),
            3 => "abandoned: cancel".into(),
            4 => "queue.capacity: 1".into(),
            5 if self.shape.policies > 0 => {
                return format!("policies.p0: [{}, {}]", self.layer(), self.layer());
            }
            _ => "admission: [concurrency_limit: {fixed: 2}]".into(),
        };
        format!("services.s{service}.{own}")
    }

    /// One or two config changes, which may be taken back.
    pub(super) fn pushes(&mut self) {
        if !self.choices.chance(3) {
            return;
        }
        let propagation = self.choices.of(&[
            "watch",
            "{watch: {latency: 10ms}}",
            "{poll: {interval: 50ms}}",
        ]);
        line!(self, "config:\n  propagation: {propagation}\n  pushes:");
        for at in &["50ms", "100ms"][..=self.choices.below(2)] {
            let service = self.choices.below(self.shape.services.len());
            let change = if self.choices.chance(2) {
                format!("services.s{service}.drained: [s{service}-1]")
            } else {
                self.change(service)
            };
            line!(self, "    - {{at: {at}, set: {{{change}}}}}");
        }
        if self.choices.chance(3) {
            line!(self, "    - {{at: 200ms, back_to: 0}}");
        }
    }

    /// Periodic jobs, and instances that are out of rotation from the start.
    pub(super) fn background(&mut self) {
        for service in 0..self.shape.services.len() {
            if self.choices.chance(1) {
                self.add_to_service(service, "    periodic: {e0: 100ms}\n");
            }
            if self.choices.chance(1) {
                self.add_to_service(service, &format!("    drained: [s{service}-1]\n"));
            }
        }
    }
}
