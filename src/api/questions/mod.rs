//! The questions, each with its request. `json.rs` lists them.

mod capacity;
mod check;
mod compare;
mod fit;
pub(crate) mod import;
mod run;
mod scenarios;
mod size;
mod stability;
mod sweep;
mod synthetic;
mod trace;
mod validate;

pub use capacity::{CapacityRequest, DEFAULT_WITHIN};
pub use check::{AssumedValue, CheckRequest, CheckResult, PlacedInstance};
pub use compare::CompareRequest;
pub use fit::{FitRequest, FitResult};
pub use import::{ImportRequest, ImportResult, Note, SelfCheck};
pub use run::{ExplainRequest, ReplayRequest, RunRequest, RunResult};
pub use scenarios::ScenariosRequest;
pub use size::SizeRequest;
pub use stability::StabilityRequest;
pub use sweep::{PlannedSweep, Remaining, SweepRequest, SweepResult};
pub use synthetic::{SyntheticModel, SyntheticRequest};
pub use trace::TraceRequest;
pub use validate::ValidateRequest;
