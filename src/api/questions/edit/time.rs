//! The time of an endpoint as one number. A new one stretches all its distributions, which keep their shapes.

use super::find;
use clock::Duration;
use model::{Document, Model, Step, Target, WrittenValue, parse_duration};

/// The mean time for which an endpoint computes and waits, without its calls; to three digits.
///
/// Parallel branches are summed, and every cache lookup counts as a miss. An `if` takes the branch with which the run
/// begins, `per` counts once, and fallbacks, pauses and the opening of connections do not count.
pub fn own_time(model: &Model, endpoint: Target) -> Duration {
    rounded(mean_ns(model, model.steps(endpoint)), 3)
}

fn mean_ns(model: &Model, steps: &[Step]) -> f64 {
    let mean = |steps: &[Step]| mean_ns(model, steps);
    let of = |step: &Step| match step {
        Step::Compute(time, _) | Step::Wait(time, _) => time.mean_ns(),
        Step::Repeat { times, steps } => f64::from(*times) * mean(steps),
        Step::Choose(all, _) => {
            let weighted: f64 = all.iter().map(|(weight, steps)| weight * mean(steps)).sum();
            weighted / all.iter().map(|(weight, _)| weight).sum::<f64>()
        }
        Step::If {
            condition,
            then,
            otherwise,
        } => {
            let start = model.variables[condition.variable as usize].start;
            mean(if condition.holds(start) {
                then
            } else {
                otherwise
            })
        }
        Step::Try { steps, .. } | Step::Hold { steps, .. } => mean(steps),
        _ => step.inner().into_iter().map(mean).sum(),
    };
    steps.iter().map(of).sum()
}

fn rounded(nanoseconds: f64, digits: u32) -> Duration {
    let length = (nanoseconds as u64).max(1).ilog10() + 1;
    let step = 10_u64.pow(length.saturating_sub(digits));
    Duration::from_nanos(((nanoseconds / step as f64).round() as u64).saturating_mul(step))
}

/// `path` is that of an endpoint. `None` if some of its times are in a file.
pub(super) fn with_own_time(
    document: Document,
    model: &Model,
    path: &str,
    mean: Duration,
) -> Option<Document> {
    let (service, endpoint) = path.strip_prefix("services.")?.split_once(".endpoints.")?;
    let service = model
        .services
        .iter()
        .position(|known| known.name == service)?;
    let mut endpoints = model.services[service].endpoints.iter();
    let endpoint = endpoints.position(|known| known.name == endpoint)?;
    let now = mean_ns(model, model.steps(Target { service, endpoint }));
    if now == 0.0 {
        return document.insert(
            path,
            0,
            &format!("compute: {{exponential: {{mean: {mean}}}}}"),
        );
    }
    if !now.is_finite() || !find(&document, path, &|it| it.get("empirical").is_some()).is_empty() {
        return None;
    }
    let is_time =
        |value: &WrittenValue| value.word() != "0" && parse_duration(value.word()).is_ok();
    let is_own = |time: &&String| {
        time[path.len()..]
            .split('.')
            .any(|key| key == "compute" || key == "wait")
    };
    let stretched = |document: Document, time: &String| {
        let old = parse_duration(document.get(time)?.word()).ok()?;
        let new = old.as_nanos() as f64 * mean.as_nanos() as f64 / now;
        document.set(time, &rounded(new, 4).to_string())
    };
    let times = find(&document, path, &is_time);
    times.iter().filter(is_own).try_fold(document, stretched)
}
