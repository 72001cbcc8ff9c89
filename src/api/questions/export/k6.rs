//! A load test for k6: the workloads of a model, with thresholds that a system meets if it is as predicted.

use super::ExportResult;
use crate::measured::TOLERANCE;
use crate::project::Input;
use crate::{Answer, Error, Job, Set};
use import::Exporter;
use model::{Model, RateProfile, Source, Workload};
use serde_json::{Value, json};
use study::Options;
use study::record::{Estimate, RunRecord};

const SCRIPT: &str = include_str!("k6.js");
/// The fewest replications, whose spread tells how far one test may be from the prediction.
const REPLICATIONS: u32 = 8;

pub(super) fn prepare(input: &Input, sets: &[Set]) -> Result<Job<ExportResult>, Error> {
    // The test injects no fault, and k6 judges it from its first request on.
    let sets = [sets, &[Set::new("run.warmup", "0s")]].concat();
    let loaded = input.model(&crate::questions::capacity::calm_if(true, input, sets)?)?;
    let (exporter, mut model) = (Exporter::of(input.template.text()), loaded.model.clone());
    model.run.replications = model.run.replications.max(REPLICATIONS);
    let workloads = model
        .workloads
        .iter()
        .map(|it| described(it, &model, exporter.as_ref()));
    let mut workloads = workloads
        .collect::<Result<Vec<_>, _>>()
        .map_err(|it| it.in_file(&input.file))?;
    Ok(Job::unsaved(input.warnings(), move |progress| {
        let record = study::run(&model, &Options::default(), progress)?;
        for (own, workload) in workloads.iter_mut().zip(&model.workloads) {
            add_prediction(own, &workload.name, &record, model.run.replications);
        }
        let lines = Vec::from_iter(workloads.iter().map(|it| format!("  {it},\n")));
        let script = (SCRIPT.replacen("SECONDS = 0", &format!("SECONDS = {}", seconds(&model)), 1))
            .replacen(
                "WORKLOADS = []",
                &format!("WORKLOADS = [\n{}]", lines.concat()),
                1,
            );
        let mut result = ExportResult {
            k6: Some(script),
            ..ExportResult::default()
        };
        result.files.notes = model::doubts([&loaded]);
        Ok(Answer::new(record.violations.len() as u64, true, result))
    }))
}

fn seconds(model: &Model) -> f64 {
    model.run.duration.as_secs_f64().ceil()
}

/// The request and the load of a workload.
fn described(
    workload: &Workload,
    model: &Model,
    exporter: Option<&Exporter>,
) -> Result<Value, Error> {
    let service = &model.services[workload.target.service];
    let endpoint = format!(
        "{}.{}",
        service.name, service.endpoints[workload.target.endpoint].name
    );
    let route = exporter
        .and_then(|it| it.route(&endpoint))
        .unwrap_or_default();
    let method = route.split_once(' ').map(|(first, _)| first.to_uppercase());
    let is_method = |word: &String| ["POST", "PUT", "PATCH", "DELETE", "HEAD"].contains(&&**word);
    let path = import::path_template(route);
    let path = (!path.is_empty() && !path.contains("://")).then(|| path.replace(' ', "%20"));
    let mut own = json!({
        "name": workload.name,
        "method": method.filter(is_method).unwrap_or("GET".into()),
        "path": path.map(|path| format!("/{}", path.trim_start_matches('/'))),
    });
    match &workload.source {
        Source::Poisson(profile) | Source::Deterministic(profile) => {
            own["stages"] = stages(profile, seconds(model));
            own["isRandom"] = matches!(workload.source, Source::Poisson(_)).into();
        }
        Source::Closed { users, think } => {
            (own["users"], own["think"]) = ((*users).into(), (think.mean_ns() / 1e9).into());
        }
        _ => {
            let why = format!(
                "a test has no such arrivals as those of `{}`",
                workload.name
            );
            return Err(Error::input(why)
                .help("give it `poisson` or `deterministic` arrivals, or `closed` users"));
        }
    }
    Ok(own)
}

/// The seconds in which the rate changes evenly to each of its values.
fn stages(RateProfile(segments): &RateProfile, end: f64) -> Value {
    let (mut stages, mut rate) = (Vec::new(), 0.0);
    let starts = segments.iter().map(|it| it.at.as_secs_f64().min(end));
    let ends = starts.clone().skip(1).chain([end]);
    for ((segment, start), next) in segments
        .iter()
        .zip(starts)
        .zip(ends)
        .filter(|((_, start), _)| *start < end)
    {
        let whole = segment.ramp.as_secs_f64();
        let ramp = whole.min(next - start);
        rate += (segment.rate - rate) * if ramp < whole { ramp / whole } else { 1.0 };
        let rounded = (rate * 1e3_f64).round() / 1e3;
        stages.extend([[ramp, rounded], [next - start - ramp, rounded]]);
    }
    json!(stages)
}

/// Each limit is the worse end of the interval for one more run, and the tolerance of `validate` beyond that.
fn add_prediction(own: &mut Value, name: &str, record: &RunRecord, replications: u32) {
    let figures = &record.workloads[name];
    let spread = |it: Estimate| it.half_width().unwrap_or(0.0) * f64::from(replications + 1).sqrt();
    let up = |number: f64, digits: f64| (number * digits).ceil() / digits;
    let (p95, good) = (
        figures.estimate("latency_ms.p95"),
        figures.estimate("availability"),
    );
    if let Some(mean) = p95.mean {
        own["p95"] = json!([
            up(mean, 10.0),
            up((mean + spread(p95)) * (1.0 + TOLERANCE), 10.0)
        ]);
    }
    if let Some(failed) = good.mean.map(|mean| 1.0 - mean) {
        // Where the runs saw no failure, three in a test are still chance.
        let chance = 3.0 * f64::from(replications) / figures.count("issued").max(1) as f64;
        let limit = (failed + spread(good).max(chance)) * (1.0 + TOLERANCE);
        own["failed"] = json!([up(failed, 1e4), up(limit, 1e4).min(1.0)]);
    }
}
