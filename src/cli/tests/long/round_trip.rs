//! An imported model chooses as the system does that it was imported from, or says what its choice depends on.
//!
//! A random true model is traced without faults, and imported. Both models then get the same decision. Only the manual and
//! the program's JSON decide what is right here.
//!
//! `ROUND_TRIP_SEEDS=0..200` selects the models, and `ROUND_TRIP_KEEP=FOLDER` keeps their files. `ROUND_TRIP_DEPENDING=1`
//! also counts the right choices that still depend on an assumed value, which takes most of the time.

use crate::support::{command, finish, folder};
use fastrand::Rng;
use itertools::Itertools;
use rayon::prelude::*;
use serde_json::Value;
use std::{collections::BTreeMap, env, fs, path::Path};

const DEFAULT_SEEDS: &str = "6..7";
const MAX_WRONG_PERCENT: usize = 2;
const MAX_DEPENDING_PERCENT: usize = 25;
/// The JSON of `import` has all questions, and its page only the first ones.
const PRINTED_QUESTIONS: usize = 3;
const SERVICE_NAMES: [&str; 4] = ["web", "cart", "stock", "price"];
const REQUEST_RATE: &str = "8/s";
/// `trace` keeps 1,000 requests, which must be all.
const TRACED_RUN: &str = "--set run.duration=60s --slowest 1000 --failed 1000";
/// An import checks itself with runs of several minutes, which take twice the time.
const IMPORTED_RUN: &str = "--set run.duration=1m";
const COMPARED_RUN: &str = "--set run.duration=25s --set run.warmup=0s --threads 1";

#[test]
fn an_import_chooses_rightly_or_says_what_that_depends_on() {
    let range = env::var("ROUND_TRIP_SEEDS").unwrap_or(DEFAULT_SEEDS.into());
    let (start, end) = range.split_once("..").expect("a range, such as 0..200");
    let seeds: Vec<u64> = (start.parse().unwrap()..end.parse().unwrap()).collect();
    let counts_depending = env::var_os("ROUND_TRIP_DEPENDING").is_some();
    let each = seeds.par_iter().with_max_len(1);
    let (plain, answered): (Vec<_>, Vec<_>) =
        each.map(|seed| round_trip(*seed, counts_depending)).unzip();

    let (mut wrong, mut worse) = (Vec::<&u64>::new(), Vec::<&u64>::new());
    for (seed, before, after) in itertools::izip!(&seeds, &plain, &answered) {
        wrong.extend((before.grade.max(after.grade) == Grade::Wrong).then_some(seed));
        worse.extend((after.grade > before.grade).then_some(seed));
    }
    for (pass, choices) in [("as imported", &plain), ("with answers", &answered)] {
        let [right, depends, wrong] = [Grade::Right, Grade::Depends, Grade::Wrong]
            .map(|grade| choices.iter().filter(|it| it.grade == grade).count());
        let is_silent = |it: &&Choice| it.grade == Grade::Wrong && !it.names_a_value;
        let silent = choices.iter().filter(is_silent).count();
        println!("{pass}: {right} right, {depends} depend, {wrong} wrong, {silent} of them silent");
    }
    println!("worse through true answers: {} {worse:?}", worse.len());
    let depending = answered.iter().filter(|it| it.names_a_value).count();
    if counts_depending {
        println!("still depending on an assumed value, whether right or not: {depending}");
    }
    let is_rarely_wrong = 100 * wrong.len() <= MAX_WRONG_PERCENT * seeds.len();
    assert!(is_rarely_wrong, "wrong with the seeds {wrong:?}");
    assert!(!counts_depending || 100 * depending <= MAX_DEPENDING_PERCENT * seeds.len());
}

/// What the import of one true model chooses, before and after its questions are answered.
fn round_trip(seed: u64, counts_depending: bool) -> (Choice, Choice) {
    let system = System::random(&mut Rng::with_seed(seed));
    let (temporary, kept) = (folder(&[]), env::var_os("ROUND_TRIP_KEEP"));
    let dir = kept.as_ref().map_or(temporary.path(), Path::new);
    let dir = &dir.join(seed.to_string());
    fs::create_dir_all(dir).unwrap();
    fs::write(dir.join("calm.yaml"), &system.model).unwrap();
    fs::write(dir.join("k8s.yaml"), &system.manifests).unwrap();
    fs::write(dir.join("true.yaml"), system.with_decision(&system.model)).unwrap();
    ask(dir, &format!("trace calm.yaml --out t {TRACED_RUN}"), &[]);
    let real = compare(dir, "true.yaml --as-assumed", &[]);

    let imported = import(dir, &system, "plain.yaml", &[]);
    let plain = Choice::of(dir, "plain.yaml", &system, &real, false);
    let questions = items(&imported["questions"]).take(PRINTED_QUESTIONS);
    let asked = Vec::from_iter(questions.filter_map(|it| it["path"].as_str()));
    let answers = Vec::from_iter(asked.iter().filter_map(|path| system.true_set(path)));
    import(dir, &system, "answered.yaml", &answers);
    let answered = Choice::of(dir, "answered.yaml", &system, &real, counts_depending);

    let (best, before, after) = (first_option(&real), &plain.words, &answered.words);
    let open = Vec::from_iter(asked.iter().filter(|path| system.truth(path).is_none()));
    println!("seed {seed}: truly `{best}`; {before}; {after} with {answers:?}, open {open:?}");
    (plain, answered)
}

/// From the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Grade {
    /// The true model ranks the option first, or cannot tell it from its first.
    Right,
    /// The option is worse, but the answer names a value that was guessed wrongly, and whose range holds the truth. With
    /// the true values of all that it names, the choice is right.
    Depends,
    Wrong,
}

/// The first option of an imported model.
struct Choice {
    grade: Grade,
    names_a_value: bool,
    words: String,
}

impl Choice {
    fn of(dir: &Path, file: &str, system: &System, real: &Value, always_searches: bool) -> Self {
        let as_assumed = format!("{file} --as-assumed");
        let mut compared = compare(dir, &as_assumed, &[]);
        if always_searches || !is_right(&compared, real) {
            compared = compare(dir, file, &[]);
        }
        let named = Vec::from_iter(named_assumptions(&compared));
        let paths = named.iter().filter_map(|it| it["path"].as_str()).unique();
        let sets = Vec::from_iter(paths.filter_map(|path| system.true_set(path)));
        let grade = if is_right(&compared, real) {
            Grade::Right
        } else if named.iter().any(|it| system.is_among_the_other_values(it))
            && is_right(&compare(dir, &as_assumed, &sets), real)
        {
            Grade::Depends
        } else {
            Grade::Wrong
        };
        let others = items(&compared["context"]["other_choices"]).map(|it| &it["sets"]);
        let words = format!(
            "`{}` {grade:?} {}",
            first_option(&compared),
            others.format(" ")
        );
        Self {
            grade,
            names_a_value: !named.is_empty(),
            words,
        }
    }
}

/// The assumed values on which the choice is said to depend.
fn named_assumptions(compared: &Value) -> impl Iterator<Item = &Value> {
    let sets = items(&compared["context"]["other_choices"]).flat_map(|it| items(&it["sets"]));
    sets.filter_map(|set| {
        let (path, _) = set.as_str()?.split_once('=')?;
        let scenarios = items(&compared["by_scenario"]["scenarios"]);
        let mut values = scenarios.flat_map(|it| items(&it["assumptions"]["values"]));
        values.find(|value| value["path"] == path)
    })
}

fn first_option(compared: &Value) -> &str {
    let first = &compared["by_scenario"]["settings"][0];
    first["name"].as_str().unwrap()
}

fn is_right(compared: &Value, real: &Value) -> bool {
    items(&real["by_scenario"]["settings"])
        .any(|it| it["rank"] == 1 && it["name"] == first_option(compared))
}

/// Writes the imported model with the decision to `file`.
fn import(dir: &Path, system: &System, file: &str, answers: &[String]) -> Value {
    let line = format!("import t/traces.otlp.json k8s.yaml --rate {REQUEST_RATE} {IMPORTED_RUN}");
    let imported = ask(dir, &line, answers);
    let model = system.with_decision(imported["model"].as_str().unwrap());
    fs::write(dir.join(file), model).unwrap();
    imported
}

fn compare(dir: &Path, arguments: &str, sets: &[String]) -> Value {
    ask(dir, &format!("compare {arguments} {COMPARED_RUN}"), sets)
}

fn ask(dir: &Path, line: &str, sets: &[String]) -> Value {
    let mut command = command(dir, &format!("{line} --format json"));
    command.args(sets.iter().flat_map(|set| ["--set", set]));
    // The models run in parallel.
    command.env("RAYON_NUM_THREADS", "1");
    serde_json::from_str(&finish(command, 0).0).unwrap()
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// A random system: services that call each other in a tree, and the store `db`. Every endpoint is named `get`.
#[derive(Default)]
struct System {
    model: String,
    /// What its owner has in Kubernetes.
    manifests: String,
    /// What its owner could look up, by path. The name of a pool is `*`, because an import may choose any.
    facts: BTreeMap<String, String>,
    /// The policies, the SLO, the scenarios and the decision.
    decision: String,
    /// The sum of the mean times of all steps of a request.
    latency_ms: u32,
}

impl System {
    fn random(rng: &mut Rng) -> Self {
        let names = &SERVICE_NAMES[..pick(rng, [2, 2, 3, 4])];
        let callers = Vec::from_iter((1..names.len()).map(|callee| names[rng.usize(..callee)]));
        let machine_cores = pick(rng, [4, 8, 16]);
        let mut system = Self::default();
        system.model += "services:\n";
        let mut all_instances = 1;
        for name in names {
            let callees = names[1..].iter().zip(&callers).filter(|it| it.1 == name);
            let callees = Vec::from_iter(callees.map(|(callee, _)| *callee));
            let instances = pick(rng, [1, 1, 2]);
            all_instances += instances;
            system.add_service(rng, name, instances, &callees, machine_cores);
        }
        system.add_store(rng, machine_cores);

        let nodes = pick(rng, [1, all_instances]);
        let zone = format!("{{nodes: {nodes}, cores: {machine_cores}}}");
        system.model += &format!("zones: {{machines: {zone}}}\nworkloads:\n  users:\n");
        system.model += "    target: web.get\n";
        system.model += &format!("    arrivals: {{poisson: {{rate: {REQUEST_RATE}}}}}\n");
        system.know("zones.machines.nodes", nodes);
        system.know("zones.machines.cores", machine_cores);
        system.know("run.work", 1);
        system.decision = random_decision(rng, &names[1..], system.latency_ms);
        system
    }

    fn add_service(&mut self, rng: &mut Rng, name: &str, count: u32, callees: &[&str], cores: u32) {
        self.model += &format!("  {name}:\n    requests: {{cpu: 0.1}}\n");
        self.state(name, "instances", count);
        self.state(name, "cpu_share", pick(rng, ["100%", "100%", "40%"]));
        self.state(name, "startup", pick(rng, ["200ms", "2s", "8s"]));

        // Go names itself in the manifest. Its handlers usually pass on their context, but they need not.
        let is_go = rng.u32(..3) == 0;
        let mut variables = Vec::new();
        if is_go {
            variables.push(format!("{{name: GOMAXPROCS, value: '{cores}'}}"));
            self.state(name, "threading", "async");
            self.state(name, "workers", 10_000);
            self.state(name, "abandoned", pick(rng, ["cancel", "cancel", "serve"]));
        } else {
            self.state(name, "threading", pick(rng, ["blocking", "async"]));
            self.state(name, "workers", pick(rng, [8, 16, 50, 200]));
            self.state(name, "abandoned", pick(rng, ["cancel", "serve", "serve"]));
        }
        let mut container = format!("name: {name}, image: shop/{name}");
        if rng.bool() {
            self.state(name, "cores", 1);
            self.state(name, "quota", "{period: 100ms}");
            container += ", resources: {requests: {cpu: 100m}, limits: {cpu: 1}}";
        } else {
            self.know(&format!("services.{name}.cores"), cores);
            container += ", resources: {requests: {cpu: 100m}}";
        }
        container += &self.add_probes(rng, name);

        let mut steps = vec![self.compute(rng.u32(5..=30))];
        steps.extend(callees.iter().map(|it| format!("{{call: {it}.get}}")));
        if callees.is_empty() || rng.u32(..3) == 0 {
            let size = pick(rng, [2, 3, 4, 6]);
            let order = if is_go { "race" } else { "fifo" };
            self.model += &format!("    pools: {{db: {{size: {size}, order: {order}}}}}\n");
            self.know(&format!("services.{name}.pools.*.size"), size);
            self.know(&format!("services.{name}.pools.*.order"), order);
            self.know(&format!("services.{name}.pools.*.held_per"), "query");
            steps.push("{hold: db, steps: [{call: db.get}]}".into());
            // Most pools are sized in the code.
            if rng.u32(..3) == 0 {
                variables.push(format!("{{name: DB_POOL_SIZE, value: '{size}'}}"));
            }
        }
        self.model += &format!("    endpoints: {{get: [{}]}}\n", steps.join(", "));
        container += &format!(", env: [{}]", variables.join(", "));
        self.manifests += &manifest("Deployment", name, count, &container);
    }

    /// Returns the keys of the container, which do not show whether the checked path does the work of a request.
    fn add_probes(&mut self, rng: &mut Rng, name: &str) -> String {
        if rng.bool() {
            self.state(name, "discovery", "{kubernetes: {}}");
            return String::new();
        }
        let endpoint = pick(rng, ["", ", endpoint: get"]);
        let probe = format!("{{interval: 3s, timeout: 1s, failures: 2{endpoint}}}");
        let declared = "{httpGet: {path: /up, port: 80}, periodSeconds: 3, failureThreshold: 2}";
        let discovery = format!("{{kubernetes: {{readiness: {probe}}}}}");
        self.state(name, "discovery", discovery);
        if rng.bool() {
            return format!(", readinessProbe: {declared}");
        }
        self.state(name, "liveness", probe);
        format!(", readinessProbe: {declared}, livenessProbe: {declared}")
    }

    fn add_store(&mut self, rng: &mut Rng, cores: u32) {
        self.model += "  db:\n    discovery: {kubernetes: {}}\n";
        // PostgreSQL has 100 connections by default, and finishes a query whose caller has gone.
        self.state("db", "workers", 100);
        self.state("db", "abandoned", "serve");
        self.state("db", "cpu_share", pick(rng, ["100%", "30%", "5%"]));
        self.state("db", "startup", pick(rng, ["1s", "5s"]));
        self.know("services.db.cores", cores);
        let query = self.compute(rng.u32(30..=80));
        self.model += &format!("    endpoints: {{get: [{query}]}}\n");
        self.manifests += &manifest("StatefulSet", "db", 1, "name: db, image: 'postgres:15'");
    }

    fn compute(&mut self, mean_ms: u32) -> String {
        self.latency_ms += mean_ms;
        format!("{{compute: {{lognormal: {{mean: {mean_ms}ms, cv: 0.5}}}}}}")
    }

    /// Adds a key to the service that is being written.
    fn state(&mut self, service: &str, key: &str, value: impl ToString) {
        self.model += &format!("    {key}: {}\n", value.to_string());
        self.know(&format!("services.{service}.{key}"), value);
    }

    fn know(&mut self, path: &str, value: impl ToString) {
        self.facts.insert(path.to_owned(), value.to_string());
    }

    fn truth(&self, path: &str) -> Option<&str> {
        let mut keys = Vec::from_iter(path.split('.'));
        match keys[..] {
            [.., "per_request"] => return Some("false"),
            ["services", _, "pools", _, _] => keys[3] = "*",
            _ => {}
        }
        self.facts.get(&keys.join(".")).map(String::as_str)
    }

    fn true_set(&self, path: &str) -> Option<String> {
        Some(format!("{path}={}", self.truth(path)?))
    }

    /// Whether the range or the alternatives of an assumed value hold the truth. A right guess excuses no wrong choice.
    fn is_among_the_other_values(&self, assumption: &Value) -> bool {
        let Some(truth) = self.truth(assumption["path"].as_str().unwrap()) else {
            return false;
        };
        if is_same(assumption["assumed"].as_str().unwrap(), truth) {
            return false;
        }
        let ends = items(&assumption["between"]).map(|end| amount(end.as_str().unwrap()));
        match ends.collect_tuple() {
            Some((low, high)) => low <= amount(truth) && amount(truth) <= high,
            None => items(&assumption["or"]).any(|it| is_same(it.as_str().unwrap(), truth)),
        }
    }

    /// The true or an imported model, with the edits that a user makes to ask the question.
    fn with_decision(&self, model: &str) -> String {
        let mut model = model.replace("target: web.get", "target: web.get\n    policy: user");
        for name in SERVICE_NAMES {
            let call = format!("call: {name}.get");
            model = model.replace(&call, &format!("{call}, policy: client"));
        }
        model + &self.decision
    }
}

fn manifest(kind: &str, name: &str, replicas: u32, container: &str) -> String {
    let labels = format!("{{app: {name}}}");
    format!(
        "---\napiVersion: apps/v1\nkind: {kind}\nmetadata: {{name: {name}}}
spec:\n  replicas: {replicas}\n  selector: {{matchLabels: {labels}}}
  template: {{metadata: {{labels: {labels}}}, spec: {{containers: [{{{container}}}]}}}}\n"
    )
}

/// How the services should call each other. The timeouts are multiples of the usual latency.
fn random_decision(rng: &mut Rng, callees: &[&str], latency_ms: u32) -> String {
    let [short, usual, user, long] =
        [3, 6, 15, 20].map(|times| format!("{{timeout: {}ms}}", times * latency_ms));
    let breaker = "{circuit_breaker: {window: {count: 10}, open_for: 2s, half_open_calls: 2}}";
    let mut options = [
        format!("eager: {{policies.client: [retry: {{attempts: 4}}, {usual}]}}"),
        format!("short: {{policies.client: [retry: {{attempts: 3, backoff: 50ms}}, {short}]}}"),
        format!("late: {{policies.client: [retry: {{attempts: 2, backoff: 1s}}, {usual}]}}"),
        format!("long: {{policies.client: [{long}]}}"),
        format!("breaker: {{policies.client: [{breaker}, {usual}]}}"),
    ];
    rng.shuffle(&mut options);
    let options = options[..rng.usize(2..=3)].join(", ");
    // Retries help in a glitch and may hurt in an overload, so the hidden limits decide between the two.
    let [failing, slow] = [(); 2].map(|()| *rng.choice(callees).unwrap());
    let glitches = [
        format!("for: 8s, errors: {{service: {failing}, ratio: 20%}}"),
        format!("for: 16s, errors: {{service: {failing}, ratio: 20%}}"),
        format!("for: 1s, pause: {{service: {failing}}}"),
        format!("for: 1s, crash: {{instance: {failing}-1}}"),
    ];
    let [slowdown, store_slowdown, surge] = [8..=20, 5..=12, 6..=14].map(|range| rng.u32(range));
    let overloads = [
        format!("for: 8s, slow: {{service: {slow}, factor: {slowdown}}}"),
        format!("for: 8s, slow: {{service: db, factor: {store_slowdown}}}"),
        format!("for: 6s, surge: {{workload: users, factor: {surge}}}"),
    ];
    let (glitch, overload) = (pick(rng, glitches), pick(rng, overloads));
    format!(
        "policies: {{user: [{user}], client: [{usual}]}}\nslo: {{availability: 99%}}
scenarios:
  glitch: {{faults: [{{at: 3s, {glitch}}}]}}
  overload: {{faults: [{{at: 3s, {overload}}}]}}
decisions: {{calls: {{question: Which policy, today: today, options: {{{options}}}}}}}\n"
    )
}

fn pick<T, const N: usize>(rng: &mut Rng, values: [T; N]) -> T {
    rng.choice(values).unwrap()
}

/// A number, a ratio, or a duration in seconds. Anything else is NaN, which is in no range.
fn amount(value: &str) -> f64 {
    let mut units = [("%", 0.01), ("ms", 0.001), ("s", 1.0), ("m", 60.0)].into_iter();
    let scaled = units.find_map(|(unit, size)| Some((value.strip_suffix(unit)?, size)));
    let (number, size) = scaled.unwrap_or((value, 1.0));
    size * number.parse().unwrap_or(f64::NAN)
}

fn is_same(one: &str, other: &str) -> bool {
    one == other || amount(one) == amount(other)
}
