//! The faults of a model, and those that a page offers to add.

use super::controls::{Control, Controls, Kind};
use crate::questions::edit::NEW_FAULT;
use clock::{Duration, Instant};
use model::{Occurrence, Service, Warmup};
use schemars::JsonSchema;
use serde::Serialize;

/// The factors of a new `slow` fault. The last one turns a millisecond of work into a usual timeout.
const SLOWDOWNS: [u32; 6] = [4, 10, 30, 100, 300, 1000];

/// A fault; `edit` removes it by its id.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct FaultPart {
    id: String,
    label: String,
    line: Option<usize>,
    controls: Vec<Control>,
}

/// A change for the request `edit`, with a name.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct Action {
    label: &'static str,
    id: &'static str,
    value: String,
    /// Further values, to be tried in turn while the fault does no harm.
    stronger: Vec<String>,
}

impl Controls<'_> {
    pub(super) fn faults(&self) -> Vec<FaultPart> {
        let model = &self.loaded.model;
        let faults = model::fault_events(model).map(|(fault, event)| {
            let (id, what) = (event.path, fault.kind.label(model));
            FaultPart {
                label: match fault.when {
                    Occurrence::Once { at, .. } => format!("{what} at {}", at.since(Instant::ZERO)),
                    Occurrence::Renewal { .. } => format!("{what}, repeatedly"),
                },
                line: self.line(&id),
                controls: self.of_fault(&id),
                id,
            }
        });
        faults.collect()
    }

    fn of_fault(&self, path: &str) -> Vec<Control> {
        let all = [
            ("starts at", Kind::Duration, "at"),
            ("factor", Kind::Count, "slow.factor"),
            ("factor", Kind::Count, "surge.factor"),
            ("share that fails", Kind::Share, "errors.ratio"),
        ];
        let mut controls = self.written(path, &all);
        if self.loaded.sources.value(&format!("{path}.at")).is_some() {
            let lasts = self.control("lasts", Kind::Duration, format!("{path}.for"), None);
            controls.insert(1, lasts);
        }
        controls
    }

    /// Adds a fault that starts after a third of the measured time, and lasts a tenth of it.
    pub(super) fn action(&self, label: &'static str, fault: String) -> Action {
        let run = &self.loaded.model.run;
        let warmup = match run.warmup {
            Warmup::Fixed(warmup) => warmup,
            Warmup::Auto => Duration::ZERO,
        };
        let measured = run.duration.saturating_sub(warmup).as_nanos();
        let at = warmup.saturating_add(round(measured / 3));
        let value = format!("{{at: {at}, for: {}, {fault}}}", round(measured / 10));
        Action {
            label,
            id: NEW_FAULT,
            value,
            stronger: Vec::new(),
        }
    }

    pub(super) fn actions(&self, service: &Service) -> Vec<Action> {
        let name = &service.name;
        let [mut slow, stronger @ ..] = SLOWDOWNS.map(|factor| {
            self.action(
                "Slow down",
                format!("slow: {{service: {name}, factor: {factor}}}"),
            )
        });
        slow.stronger = stronger.map(|action| action.value).into();
        vec![
            // Also of a single instance, since an option may add others.
            self.action("Crash one", format!("crash: {{instance: {name}-1}}")),
            self.action("Crash all", format!("crash: {{service: {name}}}")),
            slow,
            self.action("Errors", format!("errors: {{service: {name}, ratio: 20%}}")),
        ]
    }
}

/// Whole hours, whole minutes, or else one digit; rounded down.
fn round(nanoseconds: u64) -> Duration {
    let nanoseconds = nanoseconds.max(1);
    let mut clock = [3_600_000_000_000, 60_000_000_000].into_iter();
    let step = clock.find(|step| nanoseconds >= *step);
    let step = step.unwrap_or(10_u64.pow(nanoseconds.ilog10()));
    Duration::from_nanos(nanoseconds / step * step)
}
