//! The SLOs of a run and its harms, in words.

use crate::units::{self, figure};
use study::objectives::Objective;
use study::record::{Harm, ObjectiveRecord};
use study::{Figure, Kind, MetricKey};

/// `availability`, `p99`, `delay p99`.
pub fn name(objective: &ObjectiveRecord) -> String {
    units::objective_name(&objective.objective)
}

/// `availability of shoppers`, `lost messages of mails`.
pub fn label(objective: &ObjectiveRecord) -> String {
    labelled(&objective.workload, &objective.objective)
}

/// The same for an SLO without a value.
pub fn label_of(objective: &Objective) -> String {
    labelled(&objective.workload, &objective.objective)
}

fn labelled(subject: &str, objective: &str) -> String {
    let metric = match MetricKey::of_slo(subject, objective).figure {
        Figure::Degraded => "degraded responses".to_owned(),
        Figure::Lost => "lost messages".to_owned(),
        Figure::LostWrites => "lost writes".to_owned(),
        Figure::Wrong => return "wrong orders".to_owned(),
        _ => units::objective_name(objective),
    };
    format!("{metric} of {}", Kind::of_subject(subject).1)
}

/// The measured value, with enough digits to distinguish it from the target.
pub fn measured(objective: &ObjectiveRecord) -> String {
    let value = objective
        .value
        .map(|value| figure(value, objective.unit(), Some(objective.target)));
    value.unwrap_or("no data".to_owned())
}

/// That a workload, a queue, a transaction or a replicated service suffers a harm.
pub fn harm(harm: Harm, subject: &str) -> String {
    let (kind, name) = Kind::of_subject(subject);
    match harm {
        Harm::Wrong => "orders go wrong".to_owned(),
        Harm::Lost => format!("`{name}` loses messages"),
        Harm::LostWrites => format!("`{name}` loses acknowledged writes"),
        Harm::Stuck => format!("transactions of `{name}` are stuck"),
        Harm::Hanging => format!("users of `{name}` hang"),
        _ if kind == Kind::Transaction => {
            format!("the backlog of undos of `{name}` still grows at the end")
        }
        _ => format!("the backlog of `{name}` still grows at the end"),
    }
}

/// `≥ 99.9 %`, `≥ 99.9 % over 30 days`, `≤ 400 ms`.
pub fn target(of: &ObjectiveRecord) -> String {
    let period = of.budget.as_ref().map(|budget| budget.period_s);
    units::bound(of.is_least(), of.target, of.unit(), period)
}

pub const LOST_MESSAGES: &str = "this is no measured delay: lost messages count as late";

/// `2 of 5 settings miss an SLO`.
pub fn missing(missed: usize, all: usize, what: &str) -> String {
    let verb = if missed == 1 { "misses" } else { "miss" };
    format!("{missed} of {all} {what} {verb} an SLO")
}
