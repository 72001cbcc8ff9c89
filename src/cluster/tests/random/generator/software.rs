//! Callers that are Envoys or gRPC clients, their connection pools, and handlers that return other failures.

use super::Generator;

const PRESETS: [&str; 5] = [
    "preset: envoy",
    "preset: envoy, merge_window: 20ms",
    "preset: grpc",
    "preset: grpc, wait_for_ready: true, reconnect_backoff: {initial: 10ms, max: 50ms}",
    "preset: grpc, keepalive: {time: 50ms, timeout: 20ms}, reconnect_backoff: {initial: 20ms}",
];

impl Generator<'_> {
    pub(super) fn software(&mut self) {
        if self.choices.chance(4) {
            let preset = self.choices.of(&PRESETS);
            self.change_lines(|line| {
                let kind = line.strip_prefix("    balancer: ")?.trim_end();
                let keys = match kind.strip_prefix('{') {
                    _ if kind.contains("per_connection") => return None,
                    Some(keys) => keys.strip_suffix('}')?.to_owned(),
                    None => format!("{kind}: {{}}"),
                };
                Some(format!("    balancer: {{{keys}, {preset}}}\n"))
            });
        }
        if self.choices.chance(3) {
            self.change_lines(|line| {
                let is_shared = !line.contains("admission") && !line.contains("scope: instance");
                is_shared.then(|| line.replace("bulkhead: {", "bulkhead: {preset: envoy, "))
            });
        }
        if self.choices.chance(3) {
            let kind = self.choices.of(&["unavailable", "rejected", "timeout"]);
            let step = format!("{{fail: 10%, with: {kind}}}");
            self.text = self.text.replace("{fail: 10%}", &step);
            let service = self.choices.below(self.shape.services.len());
            self.add_to_service(service, "    failed_calls: pass_on\n");
        }
    }
}
