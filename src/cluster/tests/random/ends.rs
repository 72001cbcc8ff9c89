//! Two laws about where runs end, on seeded models.

use super::check::read;
use super::seeds::{for_each_model, seed_count};
use clock::Duration;
use fastrand::Rng;
use model::{Model, Warmup};
use study::objectives::Verdict;
use study::record::{Entry, RunRecord};
use study::{Options, Progress};

/// Fewer models would hardly have each kind of arrivals with and without faults.
const MIN_STEADY_MODELS: u32 = 8;

/// A steady model runs for 40 minutes, and costs as much as this many seeds of another law.
const SEEDS_PER_STEADY_MODEL: u32 = 4;

fn run(model: &Model, warmup: Duration, duration: Duration, replications: u32) -> RunRecord {
    let mut model = model.clone();
    (model.run.warmup, model.run.duration) = (Warmup::Fixed(warmup), duration);
    model.run.replications = replications;
    study::run(&model, &Options::default(), &Progress::new()).unwrap()
}

/// A long run has the requests of a short one, and those that it counts with the short one as its warm-up.
#[test]
fn the_fate_of_a_request_does_not_depend_on_when_the_run_ends() {
    for_each_model(|text, rng| {
        let model = read(text).unwrap().model;
        if (0..model.workloads.len()).any(|at| model.has_sessions(at)) {
            return None;
        }
        let [end, after_end] = [0, 1].map({
            let nanos = rng.u64(200_000_000..900_000_000);
            move |more| Duration::from_nanos(nanos + more)
        });
        let long_end = Duration::from_secs(2);
        let short = run(&model, Duration::ZERO, end, 1);
        let [long, rest] =
            [Duration::ZERO, after_end].map(|warmup| run(&model, warmup, long_end, 1));
        let counts = |it: &Entry| [it.count("issued"), it.count("succeeded"), it.failed()];
        let wrong = short.workloads.iter().find(|(name, own)| {
            let ([all, later], open) = (
                [&long, &rest].map(|it| counts(&it.workloads[*name])),
                own.count("unanswered"),
            );
            let mut each = counts(own).into_iter().enumerate();
            // Only what was unanswered may still end in the long run.
            !each.all(|(at, count)| (count..=count + open).contains(&(all[at] - later[at])))
        });
        Some(wrong.map_or(Ok(()), |(name, _)| {
            Err(format!("`{name}` differs if the run ends at {end}\n{text}"))
        }))
    });
}

/// A system in which nothing happens at a set time. Its faults, bursts and slowest requests may outlast a short run.
fn steady_model(rng: &mut Rng) -> String {
    let mut seconds = |most: f64| format!("{:.3}s", most * 30_f64.powf(-rng.f64()));
    let [up, down, calm, burst, slowest] = [300.0, 30.0, 100.0, 20.0, 4.0].map(&mut seconds);
    let limit = seconds(4.0);
    let bursts = format!(
        "mmpp: {{states: [{{rate: 3/s, hold: {{exponential: {{mean: {calm}}}}}}}, {{rate: 15/s, hold: {{exponential: {{mean: {burst}}}}}}}]}}"
    );
    let arrivals = if rng.bool() {
        &bursts
    } else {
        "poisson: {rate: 4/s}"
    };
    let fault =
        format!("{{mtbf: {{exponential: {{mean: {up}}}}}, mttr: {down}, crash: {{service: a}}}}");
    let faults = if rng.bool() { &fault } else { "" };
    let (seed, availability) = (rng.u32(..), rng.u32(50..100));
    format!(
        "run: {{seed: {seed}}}
slo: {{availability: {availability}%, latency: {{p90: {limit}}}}}
services:
  a:
    workers: 999
    admission: {{rate_limit: {{token_bucket: {{rate: 8/s, burst: 4}}}}}}
    endpoints: {{e: [wait: {{lognormal: {{p50: 100ms, p99: {slowest}}}}}]}}
workloads: {{u: {{target: a.e, arrivals: {{{arrivals}}}}}}}
faults: [{faults}]
"
    )
}

#[test]
fn cutting_the_same_time_into_other_runs_changes_no_verdict_except_to_unclear() {
    let models = MIN_STEADY_MODELS.max(seed_count() / SEEDS_PER_STEADY_MODEL);
    let mut clear_pairs = 0;
    for seed in 0..u64::from(models) {
        let text = steady_model(&mut Rng::with_seed(seed));
        let model = read(&text).unwrap().model;
        let [few, many] = [4, 120].map(|count| {
            run(
                &model,
                Duration::ZERO,
                Duration::from_secs(1_200 / u64::from(count)),
                count,
            )
        });
        for (one, other) in few.slo.iter().zip(&many.slo) {
            if one.verdict != Verdict::Unclear && other.verdict != Verdict::Unclear {
                assert_eq!(one.verdict, other.verdict, "{}\n{text}", one.objective);
                clear_pairs += 1;
            }
        }
    }
    assert!(
        clear_pairs >= models,
        "only {clear_pairs} of {} pairs are clear",
        2 * models
    );
}
