//! The questions, each with its request.

mod batches;
mod capacities;
mod capacity;
mod change;
mod check;
mod compare;
mod complete;
mod cures;
mod decision;
pub mod edit;
mod explain;
mod export;
pub mod fit;
pub(crate) mod import;
pub mod new;
mod outline;
mod proof;
mod rank;
mod review;
mod run;
mod scenario_table;
mod scenarios;
mod size;
mod stability;
mod sweep;
mod tables;
mod trace;
mod tune;
mod validate;
mod view;
mod weakest;

pub use batches::Batches;
pub use capacities::CapacityResult;
pub use capacity::CapacityRequest;
pub use check::{AssumedValue, CheckRequest, CheckResult, PlacedInstance};
pub use compare::{CompareRequest, CompareResult, OwnSetting};
pub use complete::{CompleteRequest, Completion, Completions};
pub use cures::{CuresRequest, CuresResult};
pub use edit::{Change, EditRequest, EditedModel, Entry};
pub use explain::{ExplainRequest, ExplainResult};
pub use export::{ExportRequest, ExportResult};
pub use fit::{FitRequest, FitResult};
pub use import::{
    Calibration, CalibrationErrors, CapacityEstimate, ImportRequest, ImportResult, Note, Occupancy,
    OpenQuestion, SelfCheck,
};
pub use new::{KnownSystem, NewRequest, NewResult};
pub use outline::{ModelOutline, OutlineRequest};
pub use proof::{Proof, ProofRequest};
pub use rank::RankedComparison;
pub use review::ReviewRequest;
pub use run::{ReplayRequest, RunRequest, RunResult};
pub use size::SizeRequest;
pub use stability::StabilityRequest;
pub use sweep::{PlannedSweep, Remaining, SweepRequest, SweepResult};
pub use tables::{Tables, TablesRequest};
pub use trace::TraceRequest;
pub use tune::TuneRequest;
pub use validate::ValidateRequest;
pub use view::{ViewRequest, ViewResult};
pub use weakest::{WeakestRequest, WeakestResult};
