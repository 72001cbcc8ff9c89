//! The trigger: the faults of a model, for a given duration, and the model without them.

use clock::{Duration, Instant};
use itertools::Itertools;
use measure::recovery::LATEST_END;
use model::{FaultKind, Model, Occurrence};
use record::error::StudyError;

/// A model with a trigger of one length.
pub(super) struct Triggered {
    pub(super) model: Model,
    pub(super) times: TriggerSpan,
}

impl Triggered {
    /// One for each length; without any, the model as it is.
    pub(super) fn all(model: &Model, lengths: &[Duration]) -> Result<Vec<Self>, StudyError> {
        let lengths = lengths.iter().copied().map(Some).pad_using(1, |_| None);
        let models = lengths.map(|length| with_duration(model, length));
        models
            .map(|model| times(&model).map(|times| Self { model, times }))
            .collect()
    }
}

/// When the faults of a model begin and end.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct TriggerSpan {
    pub begins: Instant,
    pub ends: Instant,
}

/// The faults of a model as triggers, in few words.
pub fn labels(model: &Model) -> Vec<String> {
    let faults = model.faults.iter();
    faults.map(|fault| fault.kind.label(model)).collect()
}

/// The model with faults of this duration; without one, the model's own.
pub fn with_duration(model: &Model, length: Option<Duration>) -> Model {
    let mut model = model.clone();
    for fault in &mut model.faults {
        if let (Occurrence::Once { lasts, .. }, Some(length)) = (&mut fault.when, length) {
            *lasts = Some(length);
        }
    }
    model
}

/// The model without its faults.
pub fn without(model: &Model) -> Model {
    Model {
        faults: Vec::new(),
        ..model.clone()
    }
}

/// When the trigger begins and ends.
///
/// # Errors
/// [`StudyError::NoTrigger`] where faults are no trigger.
pub fn times(model: &Model) -> Result<TriggerSpan, StudyError> {
    let wrong = |why: String| StudyError::NoTrigger { why };
    let mut times: Option<TriggerSpan> = None;
    for fault in &model.faults {
        let name = fault.kind.label(model);
        if let FaultKind::Config { .. } = fault.kind {
            let why =
                format!("`{name}` cannot be left out: it is part of the configuration history");
            return Err(wrong(why));
        }
        let Occurrence::Once { at: begins, lasts } = fault.when else {
            return Err(wrong(format!("`{name}` repeats")));
        };
        let lasts = lasts.ok_or_else(|| wrong(format!("`{name}` never ends")))?;
        let ends = begins + lasts;
        let both = times.unwrap_or(TriggerSpan { begins, ends });
        times = Some(TriggerSpan {
            begins: both.begins.min(begins),
            ends: both.ends.max(ends),
        });
    }
    let times = times.ok_or_else(|| wrong("the model has no faults".to_owned()))?;
    let run = model.run.duration;
    if times.ends.as_secs_f64() > LATEST_END * run.as_secs_f64() {
        let over = times.ends.since(Instant::ZERO);
        return Err(wrong(format!(
            "the trigger ends at {over}, and the run at {run}: there is no time to recover"
        )));
    }
    Ok(times)
}
