//! The number of instructions per request, which does not depend on how busy the machine is:
//! `cargo bench --profile release -p stormglass-study --bench instructions`.
//!
//! Runs itself with valgrind's counter, once for a model's short duration and once for a longer one. The
//! difference is the cost of the additional requests, without the start and end of the process. `loop` is the
//! simulation alone, `run` a whole run with all measurements. The figures depend on the compiler, its profile and
//! the kind of processor: those in `instructions.txt` are for the Rust release that the workspace requires, the
//! profile `release`, and x86-64. `instructions-test.txt` has those of `--workspace --profile test`, which CI has built anyway;
//! `-- --test-build` selects it.
//!
//! Fails if a figure differs by more than 2 % from the table. `-- --write` writes the table. Without valgrind,
//! it prints a message and does nothing.
#![allow(clippy::print_stdout, reason = "it is a program that prints a table")]

use clock::Instant;
use cluster::{Limits, World};
use model::{Model, Set, Warmup};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use stormglass_study::{Options, Progress, run};

/// Both durations of each model. Between them are the slow service of `checkout` and of `storm`, and the crash of
/// `two_phase_commit` and of `failover_raft`.
const MODELS: [(&str, [&str; 2]); 10] = [
    ("mm1", ["10s", "60s"]),
    ("three_tier", ["2s", "10s"]),
    ("checkout", ["60s", "180s"]),
    ("online_boutique", ["2m", "4m"]),
    ("storm", ["16s", "22s"]),
    ("two_phase_commit", ["100s", "200s"]),
    ("failover_raft", ["40s", "80s"]),
    ("consumer_group", ["20s", "60s"]),
    ("imported_shop", ["10m", "30m"]),
    ("shared_nodes", ["10s", "30s"]),
];

const TOLERANCE: f64 = 0.02;

/// The first argument of the process whose instructions are counted.
const COUNTED: &str = "--counted";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().collect();
    if let [_, first, mode, name, duration] = &args[..]
        && first == COUNTED
    {
        println!("{}", simulate(mode, name, duration));
        return ExitCode::SUCCESS;
    }
    if Command::new("valgrind").arg("--version").output().is_err() {
        println!("SKIPPED: instructions per request (valgrind is not installed)");
        return ExitCode::SUCCESS;
    }
    let before = std::fs::read_to_string(table()).unwrap_or_default();
    let (text, moved) = measure(&before);
    if args.iter().any(|arg| arg == "--write") {
        std::fs::write(table(), text).expect("the table can be written");
        return ExitCode::SUCCESS;
    }
    if moved {
        println!("\nMore than 2 % from {}.", table().display());
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn table() -> PathBuf {
    let is_test_build = std::env::args().any(|arg| arg == "--test-build");
    let name = if is_test_build {
        "benches/instructions-test.txt"
    } else {
        "benches/instructions.txt"
    };
    Path::new(env!("CARGO_MANIFEST_DIR")).join(name)
}

/// The new table, and whether any of its figures has changed.
fn measure(before: &str) -> (String, bool) {
    let mut text = format!("{:<16} {:>8} {:>8}\n", "model", "loop", "run");
    print!("{text}");
    let mut moved = false;
    for (name, durations) in MODELS {
        let new = ["loop", "run"].map(|mode| each(mode, name, durations));
        let [bare, whole] = new;
        let mut line = format!("{name:<16} {bare:>8.1} {whole:>8.1}");
        writeln!(text, "{line}").expect("memory");
        let old = before
            .lines()
            .map(str::split_whitespace)
            .find_map(|mut words| {
                (words.next() == Some(name))
                    .then(|| words.filter_map(|word| word.parse().ok()).collect())
            });
        let old: Vec<f64> = old.unwrap_or_default();
        moved |= old.len() != new.len();
        for (old, new) in old.iter().zip(new) {
            let change = new / old - 1.0;
            moved |= change.abs() > TOLERANCE;
            write!(line, "  {:+.1} %", change * 100.0).expect("memory");
        }
        println!("{line}");
    }
    (text, moved)
}

/// Instructions per request.
fn each(mode: &str, name: &str, durations: [&str; 2]) -> f64 {
    let [(few, short), (many, long)] = durations.map(|duration| count(mode, name, duration));
    (long - short) as f64 / (many - few) as f64
}

/// Requests, and the instructions of the process that simulates them.
fn count(mode: &str, name: &str, duration: &str) -> (u64, u64) {
    let output = Command::new("valgrind")
        .args([
            "--tool=cachegrind",
            "--cache-sim=no",
            "--cachegrind-out-file=/dev/null",
        ])
        .arg(std::env::current_exe().expect("a program has a path"))
        .args([COUNTED, mode, name, duration])
        .output()
        .expect("valgrind runs");
    let said = String::from_utf8_lossy(&output.stderr);
    let requests = String::from_utf8_lossy(&output.stdout).trim().parse();
    let instructions = said
        .lines()
        .find_map(|line| line.split_once("I   refs:"))
        .map(|(_, number)| number.trim().replace(',', "").parse());
    match (requests, instructions) {
        (Ok(requests), Some(Ok(instructions))) => (requests, instructions),
        _ => panic!("valgrind says\n{said}"),
    }
}

/// Simulates a model, and returns the number of its requests.
fn simulate(mode: &str, name: &str, duration: &str) -> u64 {
    let folder = match name {
        "consumer_group" | "imported_shop" | "shared_nodes" => "benches",
        _ => "../../models",
    };
    let models = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let sets = [("run.duration", duration), ("run.seed", "1")];
    // `failover_raft` measures health checks.
    let own = (name == "two_phase_commit").then_some(("services.order.discovery", "static"));
    let sets = Vec::from_iter(
        sets.into_iter()
            .chain(own)
            .map(|(path, value)| Set::new(path, value)),
    );
    let mut model = match model::load(&models.join(name).with_extension("yaml"), &sets) {
        Ok(loaded) => loaded.model,
        Err(report) => panic!("{}", report.render(100, false)),
    };
    // Without warm-up, every request is counted.
    model.run.warmup = Warmup::Fixed(clock::Duration::ZERO);
    match mode {
        "loop" => bare(&model),
        _ => whole(&model),
    }
}

fn bare(model: &Model) -> u64 {
    let end = Instant::ZERO + model.run.duration;
    let mut world = World::new(model, model.run.seed, 0);
    world.run(&mut (), end, &Limits::default());
    let requests = &world.counters.calls[..model.workloads.len()];
    requests.iter().map(|calls| calls.started).sum()
}

fn whole(model: &Model) -> u64 {
    let pool = rayon::ThreadPoolBuilder::new()
        .num_threads(1)
        .build()
        .expect("a thread");
    let record = pool.install(|| run(model, &Options::default(), &Progress::new()));
    let record = record.expect("it is not stopped");
    record
        .workloads
        .values()
        .map(|workload| workload.count("issued"))
        .sum()
}
