//! Handlers: nested steps, and calls.

use super::Generator;
use std::fmt::Write;

impl Generator<'_> {
    pub(super) fn steps(&mut self, service: usize, depth: u32) -> String {
        let most = if depth == 0 { 5 } else { 4 };
        let steps: Vec<_> = (0..self.choices.below(most))
            .map(|_| self.step(service, depth))
            .collect();
        format!("[{}]", steps.join(", "))
    }

    pub(super) fn step(&mut self, service: usize, depth: u32) -> String {
        let kinds = if depth < 3 { 16 } else { 10 };
        let is_last = service + 1 == self.shape.services.len();
        match self.choices.below(kinds) {
            3 | 4 | 8 if is_last && self.is_bounded => format!("{{compute: {}}}", self.moving()),
            0 | 1 => format!("{{compute: {}}}", self.distribution()),
            2 => format!("{{wait: {}}}", self.distribution()),
            3 | 4 => self.call(service),
            5 => format!(
                "{{{}}}",
                self.choices.of(&[
                    "fail: 10%",
                    "fail: 0",
                    "fail: 1",
                    "crash: 1%",
                    "increase: v",
                    "pause: 10ms",
                    "invalidate: all",
                    "wait: 1ms, per: v",
                    "if: v, above: 1, then: [pause: 2ms, reset: v]"
                ])
            ),
            6 => {
                let store = self.choices.below(self.shape.services.len());
                format!("{{read: st{store}.t}}")
            }
            7 if self.choices.chance(2) => format!("{{write: st{service}.t}}"),
            7 => {
                let (table, wait) = (format!("st{service}.t"), self.distribution());
                format!(
                    "{{parallel: [[{{read: {table}}}, {{wait: {wait}}}, \
                     {{write: {table}, if_unchanged: true}}]]}}"
                )
            }
            8 => self.transaction(service),
            9 => self.publish(service),
            10 => {
                let branches = 1 + self.choices.below(3);
                let require = 1 + self.choices.below(branches);
                let branches: Vec<_> = (0..branches)
                    .map(|_| self.steps(service, depth + 1))
                    .collect();
                format!(
                    "{{parallel: [{}], require: {require}}}",
                    branches.join(", ")
                )
            }
            11 => {
                let weights = ["1", "0", "3"];
                let alternatives: Vec<_> = (0..self.choices.below(3))
                    .map(|_| {
                        let weight = self.choices.of(&weights);
                        let steps = self.steps(service, depth + 1);
                        format!("{{weight: {weight}, steps: {steps}}}, ")
                    })
                    .collect();
                format!(
                    "{{choose: [{}{{weight: 1, steps: []}}]}}",
                    alternatives.concat()
                )
            }
            12 => {
                let keys = self.choices.of(&["count: 2", "", "count: 9, zipf: 1"]);
                let more = self.choices.of(&[
                    "coalesce: true",
                    "ttl: 20ms",
                    "capacity: 1, coalesce: true",
                    "ttl: 20ms, grace: 30ms, coalesce: true",
                    "shared: true, flush_at: 100ms",
                ]);
                let steps = self.steps(service, depth + 1);
                format!("{{cache: {{keys: {{{keys}}}, {more}, miss: {steps}}}}}")
            }
            13 => {
                let more = self.choices.of(&[
                    "",
                    "",
                    "exclusive: true, ",
                    "leaks: 5%, ",
                    "leaks_on_failure: true, ",
                    "connect: [wait: 1ms, fail: 10%], ",
                ]);
                format!(
                    "{{hold: p, {more}steps: {}}}",
                    self.steps(service, depth + 1)
                )
            }
            14 => {
                let timeout = self.choices.of(&["", "timeout: 1ms, ", "timeout: 10ms, "]);
                let fallback = self.choices.of(&["", "fallback: [compute: 1ms], "]);
                format!(
                    "{{{timeout}{fallback}try: {}}}",
                    self.steps(service, depth + 1)
                )
            }
            _ => {
                let times = self.choices.below(4);
                let steps = self.steps(service, depth + 1);
                format!("{{repeat: {{times: {times}, steps: {steps}}}}}")
            }
        }
    }

    /// Publishes to a queue, if there is one, but not always: a consumer that publishes to its own queue must
    /// stop at some point.
    fn publish(&mut self, service: usize) -> String {
        if self.shape.queues == 0 {
            return "{compute: 1ms}".into();
        }
        let queue = self.choices.below(self.shape.queues);
        if service < self.shape.first_consumers[queue] {
            return format!("{{publish: q{queue}}}");
        } else if self.is_bounded {
            return "{compute: 1ms}".into();
        }
        let out = 1 + self.choices.below(4);
        format!(
            "{{choose: [{{weight: {out}, steps: []}}, {{weight: 1, steps: [{{publish: q{queue}}}]}}]}}"
        )
    }

    /// An endpoint of a later service. Any endpoint, including that of the service itself, is allowed only if
    /// the recursion can end.
    fn target(&mut self, service: usize, anywhere: bool) -> String {
        let services = self.shape.services.len();
        let target = if anywhere {
            self.choices.below(services)
        } else {
            service + 1 + self.choices.below(services - service - 1)
        };
        let endpoint = self.choices.below(self.shape.services[target].1);
        format!("s{target}.e{endpoint}")
    }

    /// Whether a step may call any endpoint.
    fn anywhere(&mut self, service: usize) -> bool {
        service + 1 == self.shape.services.len() || !self.is_bounded && self.choices.chance(1)
    }

    /// A step that may call any endpoint, with an alternative.
    fn around(&mut self, step: String, anywhere: bool) -> String {
        if anywhere {
            let out = 1 + self.choices.below(4);
            format!("{{choose: [{{weight: {out}, steps: []}}, {{weight: 1, steps: [{step}]}}]}}")
        } else {
            step
        }
    }

    pub(super) fn call(&mut self, service: usize) -> String {
        let anywhere = self.anywhere(service);
        let target = self.target(service, anywhere);
        let policy = self.policy();
        let optional = self.choices.of(&["", "", ", optional: true"]);
        self.around(format!("{{call: {target}{policy}{optional}}}"), anywhere)
    }

    /// Timeouts are at least a thousandth of a run, as waiting participants send an inquiry after each.
    fn transaction(&mut self, service: usize) -> String {
        let anywhere = self.anywhere(service);
        let protocol = self.choices.of(&["two_phase_commit", "saga", "tcc", "xa"]);
        let parts: Vec<_> = (0..1 + self.choices.below(3))
            .map(|_| self.part(service, anywhere))
            .collect();
        let mut keys = format!("protocol: {protocol}, participants: [{}]", parts.join(", "));
        match protocol {
            "two_phase_commit" => {
                if self.choices.chance(3) {
                    write!(keys, ", coordinator: {}", self.service()).expect("a string takes all");
                }
                let cooperative = self
                    .choices
                    .of(&[", cooperative: false", ", cooperative: true"]);
                keys.push_str(cooperative);
            }
            "tcc" => keys.push_str(self.choices.of(&[
                "",
                ", reserved_for: 20ms",
                ", reserved_for: 2ms",
                ", reserved_for: 200ms",
            ])),
            "xa" => keys.push_str(self.choices.of(&["", ", recovery: {every: 20ms}"])),
            _ => {}
        }
        let locks = self.choices.of(&[
            "",
            "keys: {count: 1}, ",
            "keys: {count: 3, zipf: 1, each: 2}, on_conflict: wait, ",
            "keys: {count: 2, each: 2}, on_conflict: race, lock_timeout: 1ms, ",
        ]);
        let timeouts = ["10ms", "1s", "2ms", "50ms", "none"];
        let timeout = self
            .choices
            .of(&timeouts[..4 + usize::from(protocol != "tcc")]);
        let retry = self.choices.of(&["5ms", "2ms", "50ms"]);
        let force = self.distribution();
        let step = format!(
            "{{transaction: {{{keys}, {locks}prepare_timeout: {timeout}, \
             retry_interval: {retry}, force: {force}}}}}"
        );
        self.around(step, anywhere)
    }

    /// The work of a participant, and what undoes or confirms it.
    fn part(&mut self, service: usize, anywhere: bool) -> String {
        let work = self.target(service, anywhere);
        let mut part = format!("{{work: {work}");
        let at = work.split('.').next().unwrap_or_default();
        let number: usize = at[1..].parse().expect("services are numbered");
        for key in ["undo", "confirm"] {
            if self.choices.chance(5) {
                let endpoint = self.choices.below(self.shape.services[number].1);
                write!(part, ", {key}: {at}.e{endpoint}").expect("a string takes all");
            }
        }
        if self.shape.policies > 0 && self.choices.chance(4) {
            part += ", policy: step";
        }
        part + "}"
    }

    pub(super) fn policy(&mut self) -> String {
        match self.choices.below(self.shape.policies + 1) {
            0 => String::new(),
            n => format!(", policy: p{}", n - 1),
        }
    }
}
