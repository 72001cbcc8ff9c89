//! How often intervals include the true value: 400 independent studies of M/M/1 by the whole simulator, for
//! docs/accuracy.md. Some minutes: `cargo bench -p stormglass-study --bench coverage`.
//!
//! Service takes 10 ms on average; at load ρ the time in the system is exponential with mean
//! 10 ms/(1 - ρ) (Kleinrock, *Queueing Systems* 1, 3.2).

#![allow(clippy::print_stdout, reason = "it is a program that prints a table")]

use model::Model;
use rayon::prelude::*;
use stats::{Paired, next_check};
use stormglass_study::record::Estimate;
use stormglass_study::{Options, Progress, Variant, find_metric, run};

const STUDIES: u64 = 400;
const REPLICATIONS: u32 = 10;

/// The queue at a load, with a mean demand in milliseconds, for this many seconds, of which the first ten are
/// left out.
fn queue(load: f64, demand_ms: f64, seconds: u32) -> Model {
    let rate = 100.0 * load;
    let text = format!(
        "run: {{duration: {seconds}s, warmup: 10s}}
services: {{server: {{endpoints: {{serve: [{{compute: {{exponential: {{mean: {demand_ms}ms}}}}}}]}}}}}}
workloads: {{users: {{target: server.serve, arrivals: {{poisson: {{rate: {rate}/s}}}}}}}}
"
    );
    let loaded = model::read(&text, "mm1.yaml", &(), &[]);
    loaded.map(|loaded| loaded.model).expect("it is a model")
}

/// The mean latency of each replication of a study.
fn means(model: &Model, seed: u64) -> Vec<f64> {
    let options = Options {
        seed: Some(seed),
        ..Options::default()
    };
    let progress = Progress::new();
    let variant = Variant::new(model, &options, &progress).expect("it is not stopped");
    let at = find_metric(variant.metrics(), "users.latency.mean").expect("it is there");
    let all = (0..REPLICATIONS).map(|r| variant.run(r).expect("it is not stopped"));
    all.filter_map(|one| one.values[at]).collect()
}

/// The mean latency and the p99 of a study.
fn estimates(model: &Model, seed: u64, replications: u32) -> [Estimate; 2] {
    let options = Options {
        seed: Some(seed),
        replications: Some(replications),
        ..Options::default()
    };
    let record = run(model, &options, &Progress::new()).expect("it is not stopped");
    ["users.latency.mean", "users.latency.p99"].map(|name| record.metrics[name].estimate())
}

fn holds(estimate: &Estimate, truth: f64) -> bool {
    let ends = estimate.low.zip(estimate.high);
    ends.is_some_and(|(low, high)| (low..=high).contains(&truth))
}

/// Prints the share, with its standard error for 400 studies.
fn say(what: &str, held: usize, of: usize) {
    let share = held as f64 / of as f64;
    let error = (share * (1.0 - share) / of as f64).sqrt();
    println!("{what:<58} {:5.1} % ± {:.1}", share * 100.0, error * 100.0);
}

fn across(load: f64, seconds: u32) {
    let model = queue(load, 10.0, seconds);
    let mean = 10.0 / (1.0 - load);
    let p99 = mean * 100f64.ln();
    let found: Vec<[bool; 2]> = (0..STUDIES)
        .into_par_iter()
        .map(|seed| {
            let seen = estimates(&model, seed, REPLICATIONS);
            [holds(&seen[0], mean), holds(&seen[1], p99)]
        })
        .collect();
    for (i, what) in ["mean", "p99"].into_iter().enumerate() {
        let held = found.iter().filter(|f| f[i]).count();
        say(
            &format!("{what}, load {load}, 10 replications of {} s", seconds - 10),
            held,
            found.len(),
        );
    }
}

fn paired(load: f64, seconds: u32) {
    let models = [queue(load, 10.0, seconds), queue(load, 9.0, seconds)];
    let truth = 9.0 / (1.0 - 0.9 * load) - 10.0 / (1.0 - load);
    let found: Vec<(bool, f64)> = (0..STUDIES)
        .into_par_iter()
        .map(|seed| {
            let [a, b] = models.each_ref().map(|m| means(m, seed));
            let pairs: Paired = a.into_iter().zip(b).collect();
            let interval = pairs.difference().interval(0.95).expect("ten pairs");
            let ratio = pairs.variance_ratio().expect("they differ");
            ((interval.low..=interval.high).contains(&truth), ratio)
        })
        .collect();
    let held = found.iter().filter(|(held, _)| *held).count();
    say(
        &format!("difference of means, load {load}, 10 pairs"),
        held,
        found.len(),
    );
    let mut ratios: Vec<f64> = found.iter().map(|(_, ratio)| *ratio).collect();
    ratios.sort_by(f64::total_cmp);
    println!(
        "  variance cut {:.1} times by the pairs (median)",
        ratios[ratios.len() / 2]
    );
}

/// One replication: how often its own interval includes the true value, for all of them and for those that are
/// marked as reliable.
fn within(load: f64, seconds: u32) {
    let model = queue(load, 10.0, seconds);
    let mean = 10.0 / (1.0 - load);
    let truths = [
        ("mean", mean),
        ("p50", mean * 2f64.ln()),
        ("p99", mean * 100f64.ln()),
    ];
    let found: Vec<[Option<(bool, bool)>; 3]> = (0..STUDIES)
        .into_par_iter()
        .map(|seed| {
            let options = Options {
                seed: Some(seed),
                ..Options::default()
            };
            let record = run(&model, &options, &Progress::new()).expect("it is not stopped");
            let within = record.within_run.expect("it is alone");
            truths.map(|(what, truth)| {
                let seen = within.metrics.get(&format!("users.latency.{what}"))?;
                Some(((seen.low..=seen.high).contains(&truth), seen.reliable))
            })
        })
        .collect();
    for (i, (what, _)) in truths.iter().enumerate() {
        let seen: Vec<(bool, bool)> = found.iter().filter_map(|f| f[i]).collect();
        let relied: Vec<_> = seen.iter().filter(|(_, reliable)| *reliable).collect();
        let what = format!("{what}, load {load}, one run of {} s", seconds - 10);
        say(
            &what,
            seen.iter().filter(|(held, _)| *held).count(),
            seen.len(),
        );
        if !relied.is_empty() {
            let held = relied.iter().filter(|(held, _)| *held).count();
            say(
                &format!("  of {} that were relied upon", relied.len()),
                held,
                relied.len(),
            );
        }
    }
}

/// At least 8 replications, until the half-width is this share of the mean.
fn sequential(load: f64, seconds: u32, share: f64) {
    let model = queue(load, 10.0, seconds);
    let truth = 10.0 / (1.0 - load);
    let found: Vec<(bool, u32)> = (0..STUDIES)
        .into_par_iter()
        .map(|seed| {
            let mut objective = 8;
            loop {
                let [seen, _] = estimates(&model, seed, objective);
                let (mean, half) = seen.mean.zip(seen.half_width()).expect("8 replications");
                match next_check(half, share * mean, objective) {
                    Some(next) => objective = next,
                    None => break (holds(&seen, truth), objective),
                }
            }
        })
        .collect();
    let held = found.iter().filter(|(held, _)| *held).count();
    let percent = share * 100.0;
    say(
        &format!("mean, load {load}, until ±{percent} % of it"),
        held,
        found.len(),
    );
    let runs: u32 = found.iter().map(|(_, runs)| *runs).sum();
    println!(
        "  {:.1} replications on average",
        f64::from(runs) / found.len() as f64
    );
}

fn main() {
    // Tests of all targets run this file, too, but it takes too long for them.
    if !std::env::args().any(|arg| arg == "--bench") {
        return;
    }
    println!("intervals of 95 % that held the truth, of {STUDIES} studies:");
    across(0.5, 70);
    across(0.8, 130);
    across(0.9, 70);
    paired(0.5, 70);
    paired(0.8, 130);
    within(0.5, 410);
    within(0.8, 410);
    within(0.8, 2010);
    sequential(0.5, 40, 0.05);
    sequential(0.5, 40, 0.02);
}
