//! Writes the text of the model, as a person would write it, with a comment behind each number.

use crate::distribution::{digits, duration};
use crate::settings::{Place, Settings};
use crate::system::{Endpoint, Known, Origin, Rate, Service, Step, System};
use std::fmt::{Display, Write};

/// Lines of YAML.
#[derive(Default)]
struct Text {
    lines: String,
}

impl Text {
    fn line(&mut self, depth: usize, text: impl Display) {
        writeln!(self.lines, "{:depth$}{text}", "", depth = 2 * depth).expect("strings take all");
    }

    /// A value with its origin.
    fn known(&mut self, depth: usize, text: impl Display, origin: &Origin) {
        let comment = origin.comment().replace(char::is_control, " ");
        self.line(depth, format_args!("{text}  # {comment}"));
    }

    fn empty_line(&mut self) {
        self.lines.push('\n');
    }
}

/// Writes the model of a complete system. `made_of` is a short description of the files.
pub(crate) fn write(
    name: &str,
    made_of: &[String],
    workers: Option<u32>,
    system: &System,
) -> String {
    let mut text = Text::default();
    text.line(0, "# Made by `stormglass import` of");
    for file in made_of {
        text.line(
            0,
            format_args!("#   {}", file.replace(char::is_control, " ")),
        );
    }
    text.line(
        0,
        "# Behind each value stands whether it was measured, is declared in a file, or is assumed.",
    );
    text.line(
        0,
        "# Begin with what is assumed: `--set` shows how much it matters.",
    );
    text.line(0, format_args!("name: {name}"));
    match &system.length {
        Some((seconds, origin)) => text.known(
            0,
            format_args!("run: {{duration: {}}}", duration(seconds * 1e9)),
            origin,
        ),
        None => text.line(
            0,
            format_args!("run: {{duration: {}m, warmup: 10s}}", minutes(system)),
        ),
    }
    network(system, &mut text);
    let policies = Policies::of(system);
    policies.write(&mut text);
    text.empty_line();
    text.line(0, "services:");
    for service in &system.services {
        let original = system.originals.get(&service.name);
        let comment = original.map_or(String::new(), |name| format!("  # {name}"));
        text.line(
            1,
            format_args!(
                "{}:{}",
                service.name,
                comment.replace(char::is_control, " ")
            ),
        );
        write_service(service, workers, &policies, &mut text);
    }
    queues(system, &mut text);
    text.empty_line();
    text.line(0, "workloads:");
    for workload in &system.workloads {
        text.line(1, format_args!("{}:", workload.name));
        text.line(
            2,
            format_args!("target: {}.{}", workload.service, workload.endpoint),
        );
        if let Some(policy) = policies.of_call("", &workload.service, &workload.endpoint) {
            text.line(2, format_args!("policy: {policy}"));
        }
        if let Some(Known { value, origin }) = &workload.users {
            let comment = format!("{}; their pauses are assumed", origin.comment());
            text.line(
                2,
                format_args!("closed: {{users: {value}, think: 5s}}  # {comment}"),
            );
            continue;
        }
        let Known { value, origin } = &workload.rate;
        text.known(
            2,
            format_args!("arrivals: {{poisson: {{rate: {}}}}}", rate(value)),
            origin,
        );
    }
    if !system.faults.is_empty() {
        text.empty_line();
        text.line(0, "faults:");
        for fault in &system.faults {
            text.known(1, format_args!("- {}", fault.value), &fault.origin);
        }
    }
    text.lines
}

/// So long that some hundred requests come, if there are few in a second.
fn minutes(system: &System) -> u32 {
    const REQUESTS: f64 = 1_000.0;
    let rates = (system.workloads.iter()).map(|workload| workload.rate.value.mean());
    let seconds = REQUESTS / rates.sum::<f64>();
    (seconds / 60.0).ceil().clamp(2.0, 60.0) as u32
}

/// A rate, or a profile.
fn rate(rate: &Rate) -> String {
    match rate {
        Rate::Constant(rate) => format!("{}/s", digits(*rate)),
        Rate::Profile(points, _) => {
            let mut steps: Vec<_> = (points.iter().rev())
                .map(|(at, rate)| (duration(at * 1e9), digits(*rate)))
                .collect();
            // Of times that are the same when rounded, the last one counts.
            steps.dedup_by(|a, b| a.0 == b.0);
            let steps =
                (steps.iter().rev()).map(|(at, rate)| format!("{{at: {at}, rate: {rate}/s}}"));
            format!("[{}]", steps.collect::<Vec<String>>().join(", "))
        }
    }
}

fn network(system: &System, text: &mut Text) {
    let network = &system.network;
    let latency = network
        .latency
        .as_ref()
        .filter(|known| !known.value.is_zero());
    if latency.is_none() && network.links.is_empty() {
        return;
    }
    text.empty_line();
    text.line(0, "network:");
    text.line(
        1,
        "links:  # between services; users' own way is not in traces",
    );
    if let Some(Known { value, origin }) = latency {
        text.known(
            2,
            format_args!("- {{from: default, to: default, latency: {value}}}"),
            origin,
        );
    }
    for (from, to, Known { value, origin }) in &network.links {
        let comment = format!("{}; there and back", origin.comment());
        text.line(
            2,
            format_args!("- {{from: {from}, to: {to}, latency: {value}}}  # {comment}"),
        );
        text.line(2, format_args!("- {{from: {to}, to: {from}}}"));
    }
}

fn queues(system: &System, text: &mut Text) {
    if system.queues.is_empty() {
        return;
    }
    text.empty_line();
    text.line(0, "queues:");
    for queue in &system.queues {
        let consumers: Vec<String> = queue
            .consumers
            .iter()
            .map(|(service, endpoint)| format!("{service}.{endpoint}"))
            .collect();
        match &*consumers {
            [only] => text.line(1, format_args!("{}: {{consumer: {only}}}", queue.name)),
            all => text.line(
                1,
                format_args!("{}: {{consumers: [{}]}}", queue.name, all.join(", ")),
            ),
        }
    }
}

/// A high number, so that only known limits apply.
const WORKERS: u32 = 64;

fn write_service(service: &Service, workers: Option<u32>, policies: &Policies, text: &mut Text) {
    if let Some(Known { value, origin }) = &service.instances {
        text.known(2, format_args!("instances: {value}"), origin);
    }
    if let Some(Known { value, origin }) = &service.cores {
        text.known(2, format_args!("cores: {}", digits(*value)), origin);
        // A limit of a container is kept by stopping its work.
        if !matches!(origin, Origin::Assumed(_)) {
            text.line(2, "quota: {period: 100ms}");
        }
    }
    let declared = |key: &str| service.keys.iter().any(|(known, _)| *known == key);
    if !declared("workers") {
        let origin = match workers {
            Some(_) => Origin::assumed("--workers"),
            None => Origin::assumed("more than are needed"),
        };
        text.known(
            2,
            format_args!("workers: {}", workers.unwrap_or(WORKERS)),
            &origin,
        );
        text.line(2, "threading: async");
    }
    for (key, Known { value, origin }) in &service.keys {
        text.known(2, format_args!("{key}: {value}"), origin);
    }
    text.line(2, "endpoints:");
    for Endpoint { name, steps } in &service.endpoints {
        if steps.is_empty() {
            text.line(3, format_args!("{name}: []"));
            continue;
        }
        text.line(3, format_args!("{name}:"));
        write_steps(&service.name, steps, 4, policies, text);
    }
}

fn write_steps(caller: &str, steps: &[Step], depth: usize, policies: &Policies, text: &mut Text) {
    for step in steps {
        match step {
            Step::Compute(Known { value, origin }) => {
                text.known(depth, format_args!("- compute: {value}"), origin);
            }
            Step::Call { .. } => {
                text.line(depth, format_args!("- {}", call(caller, step, policies)))
            }
            Step::Publish(queue) => text.line(depth, format_args!("- publish: {queue}")),
            Step::Fail(Known { value, origin }) => {
                text.known(
                    depth,
                    format_args!("- fail: {}%", digits(value * 100.0)),
                    origin,
                );
            }
            Step::Parallel(branches) => {
                text.line(depth, "- parallel:");
                for branch in branches {
                    write_branch(caller, "- ", branch, depth + 2, policies, text);
                }
            }
            Step::Repeat(times, steps) => {
                text.line(depth, "- repeat:");
                text.line(depth + 2, format_args!("times: {times}"));
                write_branch(caller, "steps: ", steps, depth + 2, policies, text);
            }
            Step::Choose(ways) => {
                text.line(depth, "- choose:");
                for (weight, steps) in ways {
                    text.line(depth + 2, format_args!("- weight: {weight}"));
                    write_branch(caller, "steps: ", steps, depth + 3, policies, text);
                }
            }
        }
    }
}

/// Steps behind a key or a dash, on the same line if they are short.
fn write_branch(
    caller: &str,
    key: &str,
    steps: &[Step],
    depth: usize,
    policies: &Policies,
    text: &mut Text,
) {
    let short = |step: &Step| matches!(step, Step::Call { .. } | Step::Publish(_));
    if steps.len() <= 2 && steps.iter().all(short) {
        let steps: Vec<String> = steps
            .iter()
            .map(|step| call(caller, step, policies))
            .collect();
        text.line(depth, format_args!("{key}[{}]", steps.join(", ")));
    } else if key == "- " {
        text.line(depth, "-");
        write_steps(caller, steps, depth + 1, policies, text);
    } else {
        text.line(depth, key.trim_end());
        write_steps(caller, steps, depth + 1, policies, text);
    }
}

/// A call or a message, as a map on one line.
fn call(caller: &str, step: &Step, policies: &Policies) -> String {
    match step {
        Step::Publish(queue) => format!("{{publish: {queue}}}"),
        Step::Call {
            service,
            endpoint,
            optional,
        } => {
            let mut text = format!("{{call: {service}.{endpoint}");
            if let Some(policy) = policies.of_call(caller, service, endpoint) {
                text += &format!(", policy: {policy}");
            }
            if *optional {
                text += ", optional: true";
            }
            text + "}"
        }
        _ => String::new(),
    }
}

/// The policies of all calls, without duplicates.
struct Policies<'a> {
    settings: &'a [Settings],
    /// Layers, outermost first, and the name of the policy.
    named: Vec<(Vec<&'a Known<String>>, String)>,
}

impl<'a> Policies<'a> {
    fn of(system: &'a System) -> Self {
        let mut policies = Self {
            settings: &system.settings,
            named: Vec::new(),
        };
        for service in &system.services {
            for endpoint in &service.endpoints {
                policies.name_all(&service.name, &endpoint.steps);
            }
        }
        for workload in &system.workloads {
            policies.name("", &workload.service, &workload.endpoint);
        }
        policies
    }

    fn name_all(&mut self, caller: &str, steps: &[Step]) {
        for step in steps {
            match step {
                Step::Call {
                    service, endpoint, ..
                } => self.name(caller, service, endpoint),
                Step::Parallel(branches) => branches
                    .iter()
                    .for_each(|steps| self.name_all(caller, steps)),
                Step::Choose(ways) => ways
                    .iter()
                    .for_each(|(_, steps)| self.name_all(caller, steps)),
                Step::Repeat(_, steps) => self.name_all(caller, steps),
                Step::Compute(_) | Step::Publish(_) | Step::Fail(_) => {}
            }
        }
    }

    fn name(&mut self, caller: &str, service: &str, endpoint: &str) {
        let layers = self.layers(caller, service, endpoint);
        if layers.is_empty() || self.name_of(&layers).is_some() {
            return;
        }
        let like = format!("to-{service}");
        let same = self
            .named
            .iter()
            .filter(|(_, name)| name.starts_with(&like))
            .count();
        let name = if same == 0 {
            like
        } else {
            format!("{like}-{}", same + 1)
        };
        self.named.push((layers, name));
    }

    /// The most specific settings of each layer.
    fn layers(&self, caller: &str, service: &str, endpoint: &str) -> Vec<&'a Known<String>> {
        let mut closest: [Option<(u8, &Known<String>)>; Place::COUNT] = [None; Place::COUNT];
        for settings in self.settings {
            let Some(close) = settings.fits(caller, service, endpoint) else {
                continue;
            };
            for (place, layer) in &settings.layers {
                let known = &mut closest[*place as usize];
                if known.is_none_or(|(known, _)| close > known) {
                    *known = Some((close, layer));
                }
            }
        }
        closest
            .into_iter()
            .flatten()
            .map(|(_, layer)| layer)
            .collect()
    }

    fn of_call(&self, caller: &str, service: &str, endpoint: &str) -> Option<&str> {
        self.name_of(&self.layers(caller, service, endpoint))
    }

    /// The name of the policy with these layers, whatever their origins.
    fn name_of(&self, layers: &[&Known<String>]) -> Option<&str> {
        let same = |known: &[&Known<String>]| {
            let values = known.iter().map(|layer| &layer.value);
            values.eq(layers.iter().map(|layer| &layer.value))
        };
        let named = self.named.iter().find(|(known, _)| same(known));
        named.map(|(_, name)| &**name)
    }

    fn write(&self, text: &mut Text) {
        if self.named.is_empty() {
            return;
        }
        text.empty_line();
        text.line(0, "policies:");
        for (layers, name) in &self.named {
            text.line(1, format_args!("{name}:"));
            for Known { value, origin } in layers {
                text.known(2, format_args!("- {value}"), origin);
            }
        }
    }
}
