//! Turns models into figures and answers. This crate is a part of stormglass, and may change with any release; programs
//! use `stormglass-api`.
//!
//! It exports six crates, and each uses only those before it:
//!
//! | crate | |
//! | --- | --- |
//! | `record` | plain data: what a run has found, and errors |
//! | `measure` | what is measured of a replication; intervals, verdicts, causes |
//! | `diagnosis` | what went wrong in a run, and why; [`explain`] is its public part |
//! | `trials` | runs variants of a model, each for some replications |
//! | `search` | questions that take many runs: [`compare`], [`sweep`], [`capacity`], [`size`], [`tune`], [`stability`], [`fit`] |
//! | `store` | results on disk; only with the feature `files` |
//!
//! Work runs on the current rayon pool, and results are the same for any number of threads. Without `files` nothing
//! reads a file or the system's clock; the host can give a clock through [`Progress`].

pub use record;

// The exports of each crate, in the order of the table.
pub use record::assumptions::{BOTTLENECK, CAPACITY, WIDE_RANGE};
pub use record::columns::{Column, Scope, column, components};
pub use record::error::StudyError;
pub use record::limits::Origin;
pub use record::mechanism::Mechanism;
pub use record::profile::Population;
pub use record::replication::{ReplicationResult, of_maximum};
pub use record::settings::utilized_resource;
pub use record::unit::{Better, Unit};

pub use measure::combine::entries;
pub use measure::exhausted::{QUEUEING, SATURATED};
pub use measure::figures::times::Statistic;
pub use measure::json::{results_schema, schema_of, to_json, write_json};
pub use measure::key::{Figure, Kind, MetricKey};
pub use measure::metrics::{Metric, find_metric, is_of_workload};
pub use measure::objectives::compliance::{at_stake, holds};
pub use measure::recovery::falls_short;
pub use measure::sample::latency_ceiling;
pub use measure::topology::topology;
pub use measure::{figures, objectives};

pub use diagnosis::content::diagnosis::*;
pub use diagnosis::content::fix_table::*;
pub use diagnosis::figure::Figure as IncidentFigure;
pub use diagnosis::{diagnose, explain_and_diagnose};

pub use record::consequences::{
    Choice, Consequence, Consequences, Effect, PriceItem, Subject, TableColumn,
};
pub use trials::cache::ReplicationCache;

pub use trials::changed::changed_paths;
pub use trials::fairness::changes_conditions;
pub use trials::knob::Knob;
pub use trials::load::{Load, Share};
pub use trials::loss::Loss;
#[cfg(feature = "files")]
pub use trials::machine::Stopwatch;
pub use trials::memory_limit::check_memory;
pub use trials::pace::Pace;
pub use trials::progress::Progress;
pub use trials::ranking::{Criterion, Evidence, Lead, Placing, RankInput, Rationale, TradeOff};
pub use trials::replay::{Replay, replay};
pub use trials::run::{Options, replications_for_intervals, run};
pub use trials::split::{split, unsettled};
pub use trials::time_limit::TimeLimit;
pub use trials::trace;
pub use trials::variant::Variant;

pub use search::assumptions::limit::{FirstLimit, Limits, first_limit};
pub use search::bottleneck::is_short;
pub use search::capacity::question::CapacityQuestion;
pub use search::compare::{
    context::{DecisionContext, Described},
    ranking::{RankedSetting, Ranking},
    scenarios::{PlannedRow, RowRole, ScenarioTable, TableRow},
    timeline::SettingTimeline,
};
pub use search::review::{
    forecast::{Forecast, ForecastColumn, ForecastFile, WorkloadForecast},
    growth::growth_rates,
    timeline::*,
};
pub use search::shell::{
    command_line, keep_in_commands, kept_flags, plugin_flag, run_command, shell_line,
};
pub use search::sweep::design::SweepDesign;
pub use search::sweep::differences::{CellDifference, baselines};
pub use search::sweep::effects::{Effects, MetricEffects, NoEffects};
pub use search::sweep::engine::check_metrics;
pub use search::sweep::ranking::SweepRanking;
pub use search::tune::policies::tune_policies;
pub use search::weakest::tipping::{AsWritten, BlamedSetting, TippingRelief};
pub use search::{
    advice, capacity, change, compare, cure, fit, review, size, stability, tune, validation,
    weakest,
};

#[cfg(feature = "files")]
pub use store::output::{
    contents::Contents,
    out_dir::{OutDir, PlannedOutput, WrittenFiles, check_shard_folder},
    ownership::ResultKind,
    signature::{CommentSyntax, write_signed},
};

// `report` reads the warnings that begin with these, and does not know `model`.
pub use model::{DOUBT, INCOMPLETE, OPEN_QUESTION, Set};

/// Explains a run from its record: what went wrong, and why. Nothing is simulated.
pub mod explain {
    pub use diagnosis::{
        Advice, Background, Burst, BurstWorkload, ChainCount, Cure, CureOutcome, CureSearch,
        CuredFigure, DegradedAnswers, Effort, End, Explanation, Finding, FindingKind, Impact,
        LeftOut, NoHelp, PathStep, Peak, Price, Recovery, Root, RootKind, explain,
    };
}

/// What the answers about a model owe to its assumptions: the range of each figure, the verdicts that other values would
/// turn, and the values that matter.
pub mod assumptions {
    pub use search::assumptions::*;
    pub use search::compare::assumed::of_comparison;
    pub use search::compare::context::OtherChoice;
    pub use search::compare::other_choices::other_choices;
}

/// An experiment's cells, each of which is the model with other settings; with `files`, also on disk and in shards.
pub mod sweep {
    pub use search::sweep::*;
    #[cfg(feature = "files")]
    pub use store::sweep::*;
}

/// Runs and sweeps with their origin; with `files`, also how results are written to a folder and read back.
pub mod folder {
    pub use search::saved::*;
    #[cfg(feature = "files")]
    pub use store::folder::*;
    #[cfg(feature = "files")]
    pub use store::migration::migrated;
}
