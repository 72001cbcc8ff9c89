//! `startup`: how long an instance needs to start, and what it needs for that.

use crate::names::Names;
use crate::quantity::PositiveDuration;
use crate::reader::{Reader, Value};
use crate::schema::Defs;
use crate::services::Steps;
use crate::shape::record;
use crate::steps::resolve_steps;
use crate::tree::Node;
use crate::types::{Distribution, ServiceId, StartupSteps, Step};
use serde_json::{Value as Json, json};

/// A distribution, or a map with `steps`.
pub(crate) enum StartupKey {
    Time(Distribution),
    Steps(Box<StartupShape>),
}

record! {
    /// A start that needs others.
    StartupShape {
        /// The time before the first step.
        default boot: Distribution = "0s",
        /// An instance is ready when these steps have succeeded.
        required steps: Steps,
        /// The pause before the steps begin anew when one has failed.
        default retry: PositiveDuration = "1s",
    }
}

impl Value for StartupKey {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        match node.get("steps").is_some() {
            true => StartupShape::read(node, cx).map(|shape| Self::Steps(Box::new(shape))),
            false => Distribution::read(node, cx).map(Self::Time),
        }
    }

    fn schema(defs: &mut Defs) -> Json {
        json!({"oneOf": [Distribution::schema(defs), StartupShape::schema(defs)]})
    }
}

/// The time before an instance of `service` is ready, and the steps that follow.
pub(super) fn resolve_startup(
    key: StartupKey,
    service: ServiceId,
    names: &Names,
    cx: &mut Reader<'_>,
) -> (Distribution, Option<StartupSteps>) {
    let shape = match key {
        StartupKey::Time(time) => return (time, None),
        StartupKey::Steps(shape) => *shape,
    };
    let at = shape.steps.span;
    let steps = resolve_steps(shape.steps.value, service, names, cx);
    if Step::any(&steps, &|step| matches!(step, Step::Transaction(_))) {
        cx.problem(at, "`startup` cannot have a `transaction`")
            .help("call an endpoint that has it");
    }
    if names.is_replicated(service) {
        cx.problem(
            at,
            "a replicated service cannot have `steps` in its `startup`",
        )
        .help("its instances join their group when they start: give `startup` a time");
    }
    let steps = StartupSteps {
        steps,
        retry: shape.retry.0,
    };
    (shape.boot.value, Some(steps))
}
