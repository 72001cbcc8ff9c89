//! The questions, each with its request, and their one list.

mod batches;
mod capacities;
mod capacity;
mod change;
mod check;
mod compare;
mod complete;
mod cures;
mod edit;
mod explain;
mod export;
mod fit;
pub(crate) mod import;
mod layout;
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
mod synthetic;
mod tables;
mod trace;
mod tune;
mod validate;
mod view;
mod weakest;

pub use batches::Batches;
pub use capacities::{Capacities, CapacitiesRequest};
pub use capacity::{CapacityRequest, DEFAULT_WITHIN};
pub use change::ChangeRequest;
pub use check::{AssumedValue, CheckRequest, CheckResult, PlacedInstance};
pub use compare::{CompareRequest, OwnSetting};
pub use complete::{CompleteRequest, Completion, Completions};
pub use cures::{CuresRequest, CuresResult};
pub use edit::{Change, EditRequest, EditedModel};
pub use explain::{DiagnoseRequest, DiagnoseResult, ExplainRequest};
pub use export::{ExportRequest, ExportResult};
pub use fit::{FitRequest, FitResult};
pub use import::{
    Calibration, CalibrationErrors, CapacityEstimate, ImportRequest, ImportResult, Note, Occupancy,
    OpenQuestion, SelfCheck,
};
pub use outline::{ModelOutline, OutlineRequest};
pub use proof::{Proof, ProofRequest};
pub use rank::{RankRequest, RankedComparison};
pub use review::ReviewRequest;
pub use run::{ReplayRequest, RunRequest, RunResult};
pub use scenarios::ScenariosRequest;
pub use size::SizeRequest;
pub use stability::StabilityRequest;
pub use sweep::{PlannedSweep, Remaining, SweepRequest, SweepResult};
pub use synthetic::{SyntheticModel, SyntheticRequest};
pub use tables::{Tables, TablesRequest};
pub use trace::TraceRequest;
pub use tune::TuneRequest;
pub use validate::ValidateRequest;
pub use view::{ViewRequest, ViewResult};
pub use weakest::WeakestRequest;

/// Gives the list of all questions to another macro.
///
/// After `=>`, a search has its record in `study`, and the functions of `report` that show it. The record has a
/// `ResultKind` of its name. From that follow `Render`, `Saved`, the report of its folder, and its schema.
macro_rules! with_questions {
    ($then:ident $(, $($first:tt)*)?) => {
        $then! {
            $($($first)*)?
            Check(CheckRequest),
            Run(RunRequest),
            Replay(ReplayRequest),
            Scenarios(ScenariosRequest),
            Explain(ExplainRequest),
            Trace(TraceRequest),
            Compare(CompareRequest) => compare::Comparison [compare_page, compare_document, compare_files, compare_html],
            Change(ChangeRequest) => change::Change [change_page, change_document, change_files, change_html],
            Sweep(SweepRequest),
            Capacity(CapacityRequest) => capacity::Capacity [capacity_page, capacity_document, capacity_files, capacity_html],
            Size(SizeRequest) => size::Size [size_page, size_document, size_files, size_html],
            Tune(TuneRequest) => tune::Tune [tune_page, tune_document, tune_files, tune_html],
            Weakest(WeakestRequest) => weakest::Weakest [weakest_page, weakest_document, weakest_files, weakest_html],
            Review(ReviewRequest) => review::Review [review_page, review_document, review_files, review_html],
            Stability(StabilityRequest) => stability::Stability [stability_page, stability_document, stability_files, stability_html],
            Fit(FitRequest),
            Validate(ValidateRequest),
            Import(ImportRequest),
            Export(ExportRequest),
            Synthetic(SyntheticRequest),
            Outline(OutlineRequest),
            Edit(EditRequest),
            Complete(CompleteRequest),
            View(ViewRequest),
            Cures(CuresRequest),
            Proof(ProofRequest),
            Tables(TablesRequest),
            Diagnose(DiagnoseRequest),
            Rank(RankRequest),
            Capacities(CapacitiesRequest),
        }
    };
}
pub(crate) use with_questions;
