//! Autoscaling.

use super::Generator;

impl Generator<'_> {
    /// Inserted among the services later, when it is known which of them may be scaled.
    pub(super) fn autoscaling(&mut self) {
        for service in 0..self.shape.services.len() {
            if !self.choices.chance(2) || self.shape.settled.contains(&service) {
                continue;
            }
            let instances = self.shape.services[service].0;
            let (min, max) = (
                1 + self.choices.below(instances),
                instances + self.choices.below(4),
            );
            let target = self.choices.of(&[
                "utilization: 50%",
                "utilization: 5%",
                "queue_length: 1",
                "queue_length: 0.1",
            ]);
            let interval = self.choices.of(&["20ms", "5ms", "100ms"]);
            let cooldown = self.choices.of(&["0s", "50ms", "200ms"]);
            let key = format!(
                "    autoscale: {{min: {min}, max: {max}, {target}, interval: {interval}, cooldown: {cooldown}}}\n"
            );
            self.add_to_service(service, &key);
        }
    }

    /// Some of the services that are scaled stop all their instances, follow their requests, or wait for nodes.
    pub(super) fn scaling_to_zero(&mut self) {
        for min in 1..=4 {
            let more = match self.choices.below(4) {
                0 => continue,
                1 => "min: 0, idle: 0s".to_owned(),
                2 => format!("min: 0, idle: {}", self.span()),
                _ => format!("min: {min}, spare: 1, node_startup: {}", self.span()),
            };
            let head = format!("autoscale: {{min: {min},");
            self.text = self.text.replace(&head, &format!("autoscale: {{{more},"));
        }
        if self.choices.chance(3) {
            self.text = self.text.replace("queue_length: 0.1", "concurrency: 0.5");
        }
    }

    /// Several metrics, and limits to the changes, for some of the services that are scaled.
    pub(super) fn scaling_rules(&mut self) {
        let heads: Vec<usize> = self
            .text
            .match_indices("    autoscale: {")
            .map(|found| found.0)
            .collect();
        for head in heads.into_iter().rev() {
            let policies = self.choices.of(&[
                "",
                "{}",
                "{up: {stabilization: 20ms}, down: {stabilization: 0s, select: min}}",
                "{up: {policies: [{instances: 1, period: 20ms}, {percent: 50, period: 5ms}]}}",
                "{down: {policies: [{percent: 10, period: 50ms}]}, up: {select: disabled}}",
            ]);
            if policies.is_empty() {
                continue;
            }
            let end = head + self.text[head..].find("}\n").expect("a line of its own");
            let tolerance = self.ratio();
            let more = format!(", behavior: {policies}, tolerance: {tolerance}");
            self.text.insert_str(end, &more);
            if self.shape.queues > 0 && self.choices.chance(4) {
                let queue = self.choices.below(self.shape.queues);
                let line = &self.text[head..end];
                let target = ["utilization: ", "queue_length: "];
                let at = target
                    .iter()
                    .find_map(|target| line.find(target))
                    .expect("a target");
                let length = line[at..].find(',').expect("more keys");
                let metric = line[at..at + length].to_owned();
                let metrics =
                    format!("metrics: [{{{metric}}}, {{queue: q{queue}, per_instance: 2}}]");
                let start = head + at;
                self.text.replace_range(start..start + length, &metrics);
            }
        }
    }
}
