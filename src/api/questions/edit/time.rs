//! The time of an endpoint as one number. A new one stretches all its distributions, which keep their shapes.

use super::find;
use clock::Duration;
use model::{Document, Model, Step, WrittenValue, parse_duration};

/// The mean time for which these steps compute and wait, without their calls; to three digits.
/// Parallel branches are summed, and every cache lookup counts as a miss.
pub(crate) fn own_time(steps: &[Step]) -> Duration {
    rounded(mean_ns(steps), 3)
}

fn mean_ns(steps: &[Step]) -> f64 {
    let of = |step: &Step| match step {
        Step::Compute(time) | Step::Wait(time) => time.mean_ns(),
        Step::Repeat { times, steps } => f64::from(*times) * mean_ns(steps),
        Step::Choose(all) => {
            let weighted: f64 = all
                .iter()
                .map(|(weight, steps)| weight * mean_ns(steps))
                .sum();
            weighted / all.iter().map(|(weight, _)| weight).sum::<f64>()
        }
        _ => step.inner().into_iter().map(mean_ns).sum(),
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
    let service = model.services.iter().find(|it| it.name == service)?;
    let now = mean_ns(
        &service
            .endpoints
            .iter()
            .find(|it| it.name == endpoint)?
            .steps,
    );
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
