//! Random models whose physical limits are known.
//!
//! `buyers` go through `web` to `db`, and may leave a message for `mailer`. `readers` go through `web` to `index`.
//! Each resource is given the load at which it is full, and its service time follows from the utilization law.

use fastrand::Rng;

/// The peak load of all workloads, in requests per second. It is low because CPU time grows with it.
const LOAD: f64 = 8.0;
/// The share of requests that a search may let fail if no SLO limits it.
pub(crate) const FAILURE_FLOOR: f64 = 0.01;

/// What is known about a random model without simulating it.
#[derive(Default)]
pub(crate) struct Facts {
    /// The highest load at which every resource can serve the requests that must succeed.
    pub(crate) max_capacity: f64,
    /// Whether `buyers` lose at least twice their error budget to failures that never end.
    pub(crate) exhausts_budget: bool,
    pub(crate) has_tunable_policy: bool,
    pub(crate) has_passing_fault: bool,
    pub(crate) has_profile: bool,
    /// The maximum of the autoscaler of `web`.
    pub(crate) max_instances: Option<u64>,
    /// The highest rate of `buyers`.
    pub(crate) peak_rate: f64,
}

/// Returns the YAML of a model, and its facts.
pub(crate) fn generate(seed: u64) -> (String, Facts) {
    let mut model = Builder {
        rng: Rng::with_seed(seed),
        facts: Facts::default(),
        services: String::new(),
        saturation: f64::INFINITY,
        total_ms: 0.0,
        lasting_failures: 0.0,
    };
    let rate = LOAD * model.pick(&[1.0, 1.0, 0.75, 0.5]);
    model.facts.peak_rate = rate;
    let mut steps = model.database();
    let mut queues = String::new();
    if model.chance(0.3) {
        queues = model.queue();
        steps += ", {publish: mails}";
    }
    if model.chance(0.25) {
        model.lasting_failures = model.pick(&[0.002, 0.03, 0.2]);
        steps += &format!(", {{fail: {}}}", model.lasting_failures);
    }
    let profile = format!(
        "[{{at: 0s, rate: 2/s}}, {{at: 15s, rate: {rate}/s, ramp: 5s}}, {{at: 45s, rate: 2/s}}]"
    );
    model.facts.has_profile = model.chance(0.25);
    let arrivals = if model.facts.has_profile {
        profile
    } else {
        format!("{rate}/s")
    };
    let mut workloads = model.workload("buyers", "buy", &arrivals);
    if rate < LOAD {
        workloads += &model.workload("readers", "read", &format!("{}/s", LOAD - rate));
        model.backend("index", LOAD - rate);
    }
    model.web(&steps);
    let faults = model.fault();
    let slo = model.slo();
    let patience = model.total_ms * 15.0;
    let timeout = model.total_ms * model.pick(&[2.0, 5.0, 10.0]);
    let retry = model.pick(&["", "{retry: {attempts: 2}}, "]);
    let replications = model.pick(&[1, 4]);
    let services = model.services;
    // Without failure rates, `review` skips most of its ranking of faults, on which no law rests.
    let yaml = format!(
        "run: {{duration: 60s, warmup: 5s, seed: {seed}, replications: {replications}}}
slo: {{{slo}}}
failure_rates: {{instance: none, dependency: none, surge: none, restart: none, bad_push: none}}
policies:
  user: [{{timeout: {patience}ms}}]
  inner: [{retry}{{timeout: {timeout}ms}}]
services:
{services}{queues}workloads:
{workloads}{faults}"
    );
    (yaml, model.facts)
}

struct Builder {
    rng: Rng,
    facts: Facts,
    services: String,
    /// The lowest load at which a resource is full.
    saturation: f64,
    /// The sum of all mean service times, which is the scale of timeouts and latency SLOs.
    total_ms: f64,
    /// A lower bound for the share of `buyers` that fail in the long run.
    lasting_failures: f64,
}

impl Builder {
    fn chance(&mut self, probability: f64) -> bool {
        self.rng.f64() < probability
    }

    fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        options[self.rng.usize(..options.len())]
    }

    /// A step that keeps `servers` between 15 % and 110 % utilized at `rate`.
    fn compute(&mut self, servers: u64, rate: f64) -> String {
        let utilization = self.pick(&[0.15, 0.2, 0.25, 0.3, 0.4, 0.5, 0.6, 0.75, 1.1]);
        let mean_ms = (1000.0 * utilization * servers as f64 / rate).ceil();
        self.saturation = self.saturation.min(LOAD / utilization);
        self.total_ms += mean_ms;
        format!("{{compute: {{gamma: {{mean: {mean_ms}ms, cv: 0.5}}}}}}")
    }

    fn backend(&mut self, name: &str, rate: f64) {
        let servers = self.rng.u64(1..=2);
        let resource = self.pick(&["workers", "workers", "workers: 50, cores"]);
        let stateful = self.rng.bool();
        let shedding = self.pick(&["", "", "queue: {capacity: 6}, "]);
        let work = self.compute(servers, rate);
        self.services += &format!(
            "  {name}: {{{resource}: {servers}, stateful: {stateful}, {shedding}endpoints: {{work: [{work}]}}}}\n"
        );
    }

    /// Adds `db`, and returns the step that reaches it.
    fn database(&mut self) -> String {
        self.backend("db", self.facts.peak_rate);
        let policy = self.pick(&["", ", policy: inner", ", policy: inner"]);
        let call = format!("{{call: db.work{policy}}}");
        let step = match self.rng.u8(..6) {
            0 => {
                let keys = self.pick(&[1, 3, 1000]);
                return format!(
                    "{{transaction: {{preset: postgres, keys: {{count: {keys}}}, force: 20ms, participants: [db.work]}}}}"
                );
            }
            1 => format!(
                "{{transaction: {{protocol: saga, prepare_timeout: 20s, participants: [{{work: db.work{policy}}}]}}}}"
            ),
            2 | 3 => format!("{{hold: db, steps: [{call}, {{wait: 40ms}}]}}"),
            _ => call,
        };
        self.facts.has_tunable_policy = !policy.is_empty();
        step
    }

    fn queue(&mut self) -> String {
        let work = self.compute(2, self.facts.peak_rate);
        let (workers, partitions) =
            self.pick(&[(2, ""), (20, ", partitions: 2, sharing: exclusive")]);
        self.services +=
            &format!("  mailer: {{workers: {workers}, endpoints: {{send: [{work}]}}}}\n");
        format!("queues: {{mails: {{consumer: mailer.send{partitions}}}}}\n")
    }

    fn web(&mut self, steps: &str) {
        let instances = self.rng.u64(1..=2);
        let mut keys = vec![format!("instances: {instances}")];
        self.facts.max_instances = self.chance(0.25).then_some(instances + 1);
        if let Some(max) = self.facts.max_instances {
            keys.push(format!(
                "autoscale: {{min: {instances}, max: {max}, utilization: 60%, interval: 5s}}"
            ));
        }
        let servers = self.facts.max_instances.unwrap_or(instances);
        keys.push(format!("workers: {}", self.pick(&[4, 60, 60])));
        keys.push(format!("pools: {{db: {{size: {}}}}}", self.rng.u8(1..=3)));
        if self.chance(0.15) {
            let rate = self.pick(&[6.0, 12.0]);
            self.saturation = self.saturation.min(rate * servers as f64);
            keys.push(format!(
                "admission: {{rate_limit: {{token_bucket: {{rate: {rate}/s, burst: 10}}}}}}"
            ));
        } else if self.chance(0.2) {
            keys.push("admission: {concurrency_limit: {fixed: 8}}".into());
        }
        let work = self.compute(servers, LOAD);
        keys.push(format!("endpoints:\n      buy: [{work}, {steps}]"));
        if self.facts.peak_rate < LOAD {
            keys.push(format!("  read: [{work}, {{call: index.work}}]"));
        }
        self.services += &format!(
            "  web:\n    cores: 1\n    stateful: false\n    {}\n",
            keys.join("\n    ")
        );
    }

    fn workload(&mut self, name: &str, endpoint: &str, rate: &str) -> String {
        let policy = self.pick(&["", "policy: user, ", "policy: user, "]);
        format!(
            "  {name}: {{target: web.{endpoint}, {policy}arrivals: {{poisson: {{rate: {rate}}}}}}}\n"
        )
    }

    fn fault(&mut self) -> String {
        // Errors are at `web`, where no retry can hide them.
        let (effect, failing) = self.pick(&[
            ("errors: {service: web, ratio: 0.6}", 0.6),
            ("slow: {service: db, factor: 4}", 0.0),
        ]);
        let (time, share_of_time) = match self.rng.u8(..8) {
            0 | 1 => ("at: 20s, for: 8s", 0.0),
            2 => ("mtbf: 8s, mttr: 2s, each: service", 0.2),
            3 => ("at: 30s", 1.0),
            _ => return String::new(),
        };
        self.facts.has_passing_fault = share_of_time == 0.0;
        self.lasting_failures = self.lasting_failures.max(failing * share_of_time);
        format!("faults: [{{{time}, {effect}}}]\n")
    }

    /// The targets are loose, so that a few thousand requests can show that they are met.
    fn slo(&mut self) -> String {
        let budget = self.pick(&[None, Some(0.01), Some(0.05)]);
        self.facts.max_capacity = self.saturation / (1.0 - budget.unwrap_or(FAILURE_FLOOR));
        let limit = (self.total_ms + 50.0) * self.pick(&[3.0, 6.0]);
        let latency = format!("latency: {{{}: {limit}ms}}", self.pick(&["p90", "p95"]));
        let Some(budget) = budget else { return latency };
        self.facts.exhausts_budget = self.lasting_failures >= 2.0 * budget;
        let period = self.pick(&["", ", period: 30d", ", period: 30d"]);
        let availability = format!("availability: {}{period}", 1.0 - budget);
        if self.chance(0.25) {
            availability
        } else {
            format!("{availability}, {latency}")
        }
    }
}
