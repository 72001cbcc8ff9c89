//! Nodes with cores and memory, and the requests of services.

use super::Generator;

impl Generator<'_> {
    pub(super) fn node_sizes(&mut self) {
        if self.shape.zones.is_empty() || !self.choices.chance(4) {
            return;
        }
        for zone in 0..self.shape.zones.len() {
            let size = self.choices.of(&[
                "cores: 1, ",
                "cores: 0.5, reschedule_after: 5ms, ",
                "cores: 2, memory: 3B, ",
                "memory: 2B, reschedule_after: 50ms, ",
                "",
            ]);
            let head = format!("z{zone}: {{");
            self.text = self.text.replacen(&head, &format!("{head}{size}"), 1);
        }
        for service in 0..self.shape.services.len() {
            let requests = self
                .choices
                .of(&["{}", "{cpu: 0.05}", "{cpu: 0.2}", "{memory: 1B}"]);
            self.add_to_service(service, &format!("    requests: {requests}\n"));
        }
    }
}
