//! The rows of every incident, recomputed from `timeseries.csv` by the definition in docs/explain.md.
//!
//! Only the printed page and the CSV are read, and nothing here shares code with the diagnosis.

use model::Model;
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;
use study::{Options, Progress};

/// The words of a row around the name of its component, and the scopes and the columns that they may mean.
const ROWS: [(&str, &str, &str, &str); 25] = [
    ("requests of ", " that fail", "workload", "failed_share"),
    ("degraded responses to ", "", "workload", "degraded_share"),
    ("p50 of ", "", "workload", "p50_ms"),
    ("p90 of ", "", "workload", "p90_ms"),
    ("p95 of ", "", "workload", "p95_ms"),
    ("p99 of ", "", "workload", "p99_ms"),
    ("p99.9 of ", "", "workload", "p99_9_ms"),
    ("messages published to ", "", "queue", "rate"),
    ("messages of ", " handled", "queue", "goodput"),
    ("messages in ", "", "queue", "queue_length"),
    ("age of the oldest in ", "", "queue", "oldest_s"),
    ("calls that reach ", "", "service", "rate"),
    ("calls that ", " completes", "service", "goodput"),
    ("queue of ", "", "service", "queue_length"),
    ("busy cores of node ", "", "node", "utilization"),
    ("busy cores of ", "", "service", "utilization"),
    ("busy workers of ", "", "service", "utilization"),
    ("connections of ", " in use", "pool", "in_use"),
    ("workers of ", " in use", "service", "in_use"),
    ("", " busy for callers that had gone", "service", "wasted"),
    ("open breakers of ", "", "call", "breakers_open"),
    ("concurrency limit of ", "", "call", "concurrency_limit"),
    ("instances of ", " that are up", "service", "instances_up"),
    ("failed starts of ", "", "service", "failed_starts"),
    ("requests of ", "", "workload", "slow_share"),
];
/// The shipped models are divided among so many tests.
const SHIPPED_PARTS: usize = 12;

struct Series {
    rows: Vec<BTreeMap<String, String>>,
    window_s: f64,
}

/// A heading, its sentences, and its rows by the headings of their columns.
#[derive(PartialEq, Debug)]
struct Incident {
    heading: String,
    text: String,
    rows: Vec<BTreeMap<String, String>>,
}

fn number(row: &BTreeMap<String, String>, column: &str) -> Option<f64> {
    row[column].parse().ok()
}

impl Series {
    fn of(text: &str) -> Self {
        let mut lines = text.lines().map(|line| line.split(',').map(str::to_owned));
        let header = lines.next().unwrap();
        let rows =
            Vec::from_iter(lines.map(|cells| BTreeMap::from_iter(header.clone().zip(cells))));
        let window_s = rows
            .iter()
            .filter_map(|row| number(row, "time_s"))
            .find(|time| *time > 0.0);
        Self {
            rows,
            window_s: window_s.unwrap(),
        }
    }

    fn windows(
        &self,
        (scope, name): (&str, &str),
        span: &Range<f64>,
    ) -> Vec<&BTreeMap<String, String>> {
        let own = self
            .rows
            .iter()
            .filter(|row| row["scope"] == scope && row["name"] == name);
        Vec::from_iter(own.filter(|row| span.contains(&(number(row, "time_s").unwrap() + 1e-6))))
    }

    fn mean(&self, component: (&str, &str), column: &str, span: &Range<f64>) -> f64 {
        let values = Vec::from_iter(
            self.windows(component, span)
                .into_iter()
                .filter_map(|row| number(row, column)),
        );
        values.iter().sum::<f64>() / values.len() as f64
    }

    /// The requests of one run that have a harm, beyond a share of all that end. Failures are counted from their own columns.
    fn added(&self, component: (&str, &str), column: &str, span: &Range<f64>, usual: f64) -> f64 {
        let windows = self.windows(component, span).into_iter().map(|row| {
            let kinds = row.keys().filter(|key| {
                key.starts_with("failed_")
                    && !["failed_share", "failed_starts"].contains(&key.as_str())
            });
            let failed: f64 = kinds.filter_map(|kind| number(row, kind)).sum();
            let ended = failed + number(row, "goodput").unwrap();
            let harmed = match column {
                "failed_share" => failed,
                "degraded_share" => number(row, "degraded").unwrap(),
                _ => number(row, column).unwrap_or(0.0) * ended,
            };
            (harmed - usual * ended) * self.window_s
        });
        windows.sum()
    }
}

fn span(text: &str) -> Range<f64> {
    let seconds = |clock: &str| match clock {
        "end" => f64::INFINITY,
        _ => clock
            .split(':')
            .fold(0.0, |sum, part| 60.0 * sum + part.parse::<f64>().unwrap()),
    };
    let (from, to) = text.split_once('–').unwrap();
    seconds(from)..seconds(to)
}

fn incidents(markdown: &str) -> Vec<Incident> {
    let (mut all, mut header) = (Vec::<Incident>::new(), Vec::new());
    let markdown = markdown.replace('\\', "");
    let lines = markdown
        .lines()
        .skip_while(|line| !line.trim_start().starts_with("- **"));
    for line in lines.take_while(|line| !line.starts_with('#')) {
        if let Some((heading, text)) = line
            .trim_start()
            .strip_prefix("- **")
            .and_then(|rest| rest.split_once(":** "))
        {
            all.push(Incident {
                heading: heading.to_owned(),
                text: text.to_owned(),
                rows: Vec::new(),
            });
            header.clear();
        } else if let Some(cells) = line
            .strip_prefix('|')
            .and_then(|rest| rest.strip_suffix('|'))
            .filter(|_| !line.contains("--"))
        {
            let cells = Vec::from_iter(cells.split('|').map(|cell| cell.trim().to_owned()));
            if header.is_empty() {
                header = cells;
                continue;
            }
            let mut row =
                BTreeMap::from_iter(header[1..].iter().cloned().zip(cells[1..].iter().cloned()));
            row.retain(|_, cell| !cell.is_empty());
            row.extend([
                ("about".to_owned(), header[0].clone()),
                ("what".to_owned(), cells[0].clone()),
            ]);
            all.last_mut().unwrap().rows.push(row);
        }
    }
    all
}

/// Whether a printed figure is a value rounded to its last digit, or to the third if that comes first.
fn agrees(printed: &str, value: f64, column: &str) -> bool {
    let text = printed.trim_end_matches(" more").replace(',', "");
    let (digits, unit) = text.split_at(text.find([' ', '/']).unwrap_or(text.len()));
    let value = match (
        unit.trim(),
        if column == "oldest_s" {
            1e3 * value
        } else {
            value
        },
    ) {
        ("%", share) => 100.0 * share,
        ("µs", ms) => ms * 1e3,
        ("s", ms) => ms / 1e3,
        ("min", ms) => ms / 60e3,
        (_, value) => value,
    };
    if let Some(limit) = digits.strip_prefix('<') {
        return value > 0.0 && value < limit.parse().unwrap();
    }
    let shown: f64 = digits.parse().unwrap();
    let third = 10f64.powf(value.abs().log10().floor() - 2.0);
    let step = match (column, unit) {
        ("count", _) => (10.0 * third).min(1.0),
        (_, "") => third.max(0.1),
        _ => third,
    };
    (shown - value).abs() <= 0.5001 * step
}

/// Checks all rows of a run, and gives its incidents.
fn check(model: &Model, runs: u32) -> Vec<Incident> {
    let options = Options {
        replications: Some(runs),
        ..Options::default()
    };
    let record = study::run(model, &options, &Progress::new()).unwrap();
    let tables = report::run_tables(&record).unwrap();
    let series = tables.iter().find(|file| file.name == "timeseries.csv");
    let series = Series::of(str::from_utf8(&series.unwrap().bytes).unwrap());
    let incidents = incidents(&report::run_document(&record).markdown());
    for incident in incidents
        .iter()
        .filter(|incident| !["In all", "Besides"].contains(&&*incident.heading))
    {
        let context = format!("{} with {runs} runs: {incident:#?}", model.name);
        assert!(
            (1..=4).contains(&incident.rows.len()) || incident.text.contains("roll"),
            "{context}"
        );
        for row in incident
            .rows
            .iter()
            .filter(|row| row.contains_key("before") || row.contains_key("during"))
        {
            let meaning = ROWS.iter().find_map(|(start, end, scope, column)| {
                let name = row["what"]
                    .strip_prefix(start)?
                    .strip_suffix(end)?
                    .split(" over ")
                    .next()?;
                Some(((*scope, name), *column))
            });
            let (component, column) = meaning.expect(&context);
            let stated = row["about"]
                .split_once(" is ")
                .map(|(_, times)| span(times));
            let during = match &*incident.heading {
                "Always" if row["about"].contains("before") => record.warmup_s..f64::INFINITY,
                "Always" => stated.clone().unwrap(),
                times => span(times),
            };
            let mut usual = 0.0;
            if let Some(printed) = row.get("before") {
                usual = series.mean(component, column, &stated.unwrap());
                assert!(
                    agrees(printed, usual, column),
                    "before is {usual} in {row:?} of {context}"
                );
            }
            if let Some(printed) = row.get("during") {
                let mean = series.mean(component, column, &during);
                assert!(
                    agrees(printed, mean, column),
                    "during is {mean} in {row:?} of {context}"
                );
            }
            if let Some(printed) = row.get("per run") {
                let added = series.added(component, column, &during, usual);
                assert!(
                    agrees(printed, added, "count"),
                    "it adds {added} in {row:?} of {context}"
                );
            }
        }
    }
    incidents
}

/// Every so many of the shipped models, from this one on.
fn check_shipped(first: usize) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../models");
    let mut files = Vec::from_iter(
        folder
            .read_dir()
            .unwrap()
            .map(|entry| entry.unwrap().path()),
    );
    files.retain(|file| file.extension().is_some_and(|ending| ending == "yaml"));
    files.sort();
    let mut rows = 0;
    for file in files.iter().skip(first).step_by(SHIPPED_PARTS) {
        let model = model::load(file, &[]).ok().unwrap().model;
        rows += [1, 4]
            .into_iter()
            .flat_map(|runs| check(&model, runs))
            .map(|incident| incident.rows.len())
            .sum::<usize>();
    }
    assert!(rows > 0);
}

/// Three tiers with random policies, SLOs and background errors, and faults at 30 s and at 90 s.
fn random_model(seed: u64, second_s: u32) -> Model {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut one_of = |choices: &[&'static str]| choices[random.usize(..choices.len())];
    let faults = [
        "crash: {service: db}",
        "crash: {instance: back-1}",
        "pause: {service: db}",
        "pause: {instance: back-2}",
        "slow: {service: db, factor: 12}",
        "slow: {service: back, factor: 20}",
        "errors: {service: back, ratio: 40%}",
        "latency: {to: db, add: 150ms}",
        "loss: {to: back, ratio: 30%}",
        "surge: {workload: users, factor: 8}",
    ];
    let policies = [
        "{timeout: 300ms}",
        "{retry: {attempts: 3}}, {timeout: 200ms}",
        "{circuit_breaker: {window: {count: 20}, minimum_calls: 10, open_for: 3s}}, {timeout: 250ms}",
        "{fallback: {}}, {timeout: 200ms}",
        "{bulkhead: {max_concurrent: 4}}, {timeout: 400ms}",
    ];
    let text = format!(
        "name: random {seed}
run: {{duration: 150s, warmup: 10s, seed: {seed}}}
slo: {{{slo}}}
policies: {{client: [{{timeout: 1s}}], inner: [{inner}], store: [{store}]}}
services:
  front: {{workers: 32, {front} endpoints: {{get: [{{compute: 1ms}}, {{call: back.get, policy: inner}}], ping: [{{compute: 1ms}}]}}}}
  back: {{instances: 2, workers: 6, {back} endpoints: {{get: [{{compute: {{lognormal: {{p50: 8ms, p99: 30ms}}}}}}, {errors} {query}]}}}}
  db: {{workers: 3, {db} endpoints: {{get: [{{compute: {{exponential: {{mean: 15ms}}}}}}]}}}}
workloads:
  users: {{target: front.get, policy: client, arrivals: {{poisson: {{rate: {rate}/s}}}}}}
  probes: {{target: front.ping, policy: client, arrivals: {{poisson: {{rate: 4/s}}}}}}
faults: [{{at: 30s, for: {first_s}s, {first}}}, {{at: 90s, for: {second_s}s, {second}}}]",
        slo = one_of(&["availability: 99.9%", "availability: 95%, latency: {p99: 150ms}", "latency: {p90: 80ms}"]),
        inner = one_of(&policies),
        store = one_of(&policies),
        front = one_of(&["", "cores: 2,", "threading: async,"]),
        back = one_of(&["pools: {db: {size: 4}},", "pools: {db: {size: 2, max_wait: 100ms}}, queue: {capacity: 20},"]),
        errors = one_of(&["", "", "{fail: 2%},"]),
        query = one_of(&["{call: db.get, policy: store}", "{hold: db, steps: [{call: db.get, policy: store}]}"]),
        db = one_of(&["", "queue: {capacity: 10},", "abandoned: drop_queued,"]),
        rate = one_of(&["20", "40", "60"]),
        first_s = one_of(&["3", "8", "15"]),
        first = one_of(&faults),
        second = one_of(&faults),
    );
    model::read(&text, "random.yaml", &(), &[]).unwrap().model
}

/// The rows of ten random models are right, and a longer second fault changes nothing in the incidents that end before it.
fn check_random(tenth: u64) {
    let (mut compared, mut changed) = (0, Vec::new());
    for seed in 10 * tenth..10 * (tenth + 1) {
        for runs in [1, 4] {
            let [short, long] = [5, 40].map(|second_s| {
                let mut all = check(&random_model(seed, second_s), runs);
                all.retain(|incident| {
                    incident.heading.contains('–') && span(&incident.heading).end <= 90.0
                });
                all
            });
            compared += short.len();
            changed.extend(
                (short != long)
                    .then(|| format!("seed {seed} with {runs} runs:\n{short:?}\n{long:?}")),
            );
        }
    }
    assert!(compared > 0 && changed.is_empty(), "{}", changed.join("\n"));
}

macro_rules! parts {
    ($check:ident: $($name:ident $part:literal)*) => {
        $(#[test]
        fn $name() {
            $check($part);
        })*
    };
}

parts!(check_shipped: shipped_0 0 shipped_1 1 shipped_2 2 shipped_3 3 shipped_4 4 shipped_5 5 shipped_6 6 shipped_7 7
    shipped_8 8 shipped_9 9 shipped_10 10 shipped_11 11);
parts!(check_random: random_0 0 random_1 1 random_2 2 random_3 3 random_4 4 random_5 5 random_6 6 random_7 7 random_8 8 random_9 9);

#[test]
fn a_figure_that_is_off_by_its_last_digit_is_noticed() {
    assert!(agrees("56.5 %", 0.5654, "failed_share") && !agrees("56.5 %", 0.5656, "failed_share"));
    assert!(agrees("1,020/s", 1024.0, "rate") && !agrees("1,020/s", 1026.0, "rate"));
    assert!(agrees("591 more", 591.4, "count") && !agrees("3,387", 3388.0, "count"));
}
