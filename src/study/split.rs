//! A long run in parts that are simulated at the same time.

use crate::StudyError;
use crate::within_run::is_steady;
use clock::Duration;
use model::{Model, Set, Warmup};

/// The settings with which a run consists of `parts` times as many replications. Together they measure for as long as
/// before, and each has a warm-up of its own.
///
/// # Errors
/// If a part would not show what the whole run shows.
pub fn split(model: &Model, parts: u32) -> Result<[Set; 2], StudyError> {
    let refuse = |why| Err(StudyError::NoParts { why });
    if !is_steady(model) {
        return refuse(
            "something in the model happens at a set time, such as a fault, a deployment or a change of the load, and \
             would be missing in other parts; use `--replications` to simulate all of it several times",
        );
    }
    let warmup = match model.run.warmup {
        Warmup::Fixed(warmup) if warmup > Duration::ZERO => warmup,
        _ => {
            return refuse(
                "every part begins with an empty system, so it needs a fixed warm-up; set one with `--warmup`",
            );
        }
    };
    let measured = model.run.duration.saturating_sub(warmup).as_nanos();
    let part = Duration::from_nanos(measured.div_ceil(parts.into()));
    let replications = model.run.replications.saturating_mul(parts);
    Ok([
        Set::new("run.duration", warmup.saturating_add(part).to_string()),
        Set::new("run.replications", replications.to_string()),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::model;

    const SERVICES: &str = "
services: {s: {workers: 2, endpoints: {e: [{compute: 1ms}]}}}
workloads: {users: {target: s.e, arrivals: {poisson: {rate: 10/s}}}}
";

    fn sets(run: &str, parts: u32) -> Result<Vec<String>, String> {
        let sets = split(&model(&format!("run: {run}\n{SERVICES}")), parts);
        let sets = sets.map_err(|error| error.to_string())?;
        Ok(sets.iter().map(ToString::to_string).collect())
    }

    #[test]
    fn the_parts_measure_as_long_as_the_whole() {
        let sets = sets("{duration: 1h10m, warmup: 10m, replications: 2}", 4);
        let expected = ["run.duration=25m", "run.replications=8"];
        assert_eq!(sets.unwrap(), expected);
    }

    #[test]
    fn a_part_without_a_warm_up_would_mislead() {
        for run in ["{duration: 1h}", "{duration: 1h, warmup: auto}"] {
            assert!(sets(run, 4).unwrap_err().contains("`--warmup`"));
        }
    }

    #[test]
    fn what_happens_at_a_set_time_is_not_split() {
        let run = "{duration: 1h, warmup: 1m}\nfaults: [{at: 5m, for: 1m, slow: {service: s, factor: 2}}]";
        assert!(sets(run, 4).unwrap_err().contains("at a set time"));
    }
}
