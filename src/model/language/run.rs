//! `run`: how long a model runs.

use crate::language::defs::Defs;
use crate::language::load_level::LoadLevel;
use crate::language::quantity::{Count, PositiveDuration, PositiveNumber};
use crate::language::reader::{Reader, Value};
use crate::language::shape::record;
use crate::syntax::tree::Node;
use crate::types::{Run, Warmup};
use clock::Duration;
use serde_json::{Value as Json, json};

/// The longest run.
const TEN_YEARS: Duration = Duration::from_secs(10 * 365 * 86_400);

record! {
    /// How long and how often the model runs.
    RunShape {
        /// Simulated time, warm-up included; at most ten years.
        default duration: PositiveDuration = "60s",
        /// How much of the start is left out of the results: a duration, or `auto` (MSER-5 on the
        /// latencies).
        default warmup: WarmupShape = "0s",
        /// The seed of all random numbers.
        default seed: u64 = "1",
        /// The number of independent repetitions.
        default replications: Count<1, 1_000_000> = "1",
        /// Scales all workloads: by a factor, `3x`, or to a rate of all of them together, `300/s`.
        optional load: LoadLevel,
        /// Multiplies the CPU time of `compute` steps, as a slower or faster processor does. It does not affect `external` services.
        default work: PositiveNumber = "1",
    }
}

/// A duration, or `auto`.
pub(crate) struct WarmupShape(Warmup);

impl Value for WarmupShape {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        match node.text() {
            "auto" => Some(Self(Warmup::Auto)),
            _ => Duration::read(node, cx).map(|d| Self(Warmup::Fixed(d))),
        }
    }

    fn schema(defs: &mut Defs) -> Json {
        json!({"oneOf": [Duration::schema(defs), {"const": "auto"}]})
    }
}

/// Checks what one value alone cannot show.
pub(crate) fn resolve_run(run: &RunShape, cx: &mut Reader<'_>) -> Run {
    let duration = run.duration.0;
    cx.work = run.work.0;
    if duration > TEN_YEARS {
        cx.invalid_value(
            run.duration.span,
            "a run may last at most 87600h (ten years)",
        );
    } else if let Warmup::Fixed(warmup) = run.warmup.0
        && warmup >= duration
        && run.warmup.span != run.duration.span
    {
        cx.problem(
            run.warmup.span,
            format!("`warmup` must be shorter than `duration`, which is {duration}"),
        )
        .note(run.duration.span, "`duration` is here");
    }
    Run {
        duration,
        warmup: run.warmup.0,
        seed: *run.seed,
        replications: run.replications.0,
    }
}
