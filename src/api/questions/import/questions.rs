//! What the user can say to make an imported model right, ordered by the effect on its results.

use crate::Style;
use crate::range::CapacityRange;
use import::{Gap, GapKind};
use model::Assumption;
use report::{rate, short_list};
use schemars::JsonSchema;
use serde::Serialize;
use sorted::Order;

/// More do not fit the screen.
pub(super) const SHOWN: usize = 3;
/// An assumption is worth a question if its highest capacity is at least this multiple of its lowest.
const MIN_RANGE: f64 = 1.15;

/// Something that the files leave open.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct OpenQuestion {
    /// What is asked.
    pub text: String,
    /// How to find the answer, and how to give it.
    pub how: String,
    /// The assumed value that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
    /// The lowest and the highest capacity that its answers give, in requests per second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub capacity: Option<[f64; 2]>,
}

/// What the model lacks comes first, as no range covers its effect. Then follow the assumptions that move the capacity
/// most, then those that only matter in an incident, and then what is merely uncertain. A value of the second
/// kind can decide whether timeouts and retries help, so one of them is among the first three.
pub(super) fn all(
    asked: Vec<import::Question>,
    gaps: &[Gap],
    (range, effects): (Option<&CapacityRange>, &[(&Assumption, [f64; 2])]),
) -> Vec<OpenQuestion> {
    let plain = |text, how| OpenQuestion {
        text,
        how,
        path: None,
        capacity: None,
    };
    let of_gap = |Gap {
                      kind, about, text, ..
                  }: &Gap| {
        let question = match kind {
            GapKind::NoCalls => format!("Who calls {about}?"),
            GapKind::NoData => format!("What does {about} do?"),
            GapKind::Unexplained => format!("Where do the requests of {about} belong?"),
            GapKind::Capacity => format!("What limits {about}?"),
            _ => format!("Was {about} read correctly?"),
        };
        let mut letters = text.chars();
        let first = letters.next().unwrap_or_default().to_ascii_uppercase();
        plain(question, format!("{first}{}.", letters.as_str()))
    };
    let (serious, uncertain) =
        gaps.split_at(gaps.partition_point(|gap| gap.kind < GapKind::Uncertain));
    // The ranges say which of the guessed limits matter.
    let uncertain = uncertain
        .iter()
        .filter(|gap| gap.kind != GapKind::Capacity || effects.is_empty());
    let possible = |load: f64| range.map_or(load, |range| load.max(range.low).min(range.high));
    let (mut moving, others): (Vec<_>, Vec<_>) = (effects.iter())
        .map(|(assumption, loads)| (*assumption, loads.map(possible)))
        .partition(|(_, [low, high])| *high >= MIN_RANGE * low);
    moving.order_by(|(_, a), (_, b)| (b[1] / b[0]).total_cmp(&(a[1] / a[0])));
    let assumed = (moving.iter()).filter_map(|(it, range)| of_assumption(it, Some(*range)));
    let mut assumed = Vec::from_iter(assumed);
    // The effects begin with the busiest services.
    let of_incidents = others.iter().filter(|(it, _)| is_about_incidents(it));
    let mut of_incidents = of_incidents.filter_map(|(it, _)| of_assumption(it, None));
    if let Some(first) = of_incidents.next() {
        assumed.insert(assumed.len().min(SHOWN - 1), first);
    }
    (serious.iter().map(of_gap))
        .chain(
            asked
                .into_iter()
                .map(|question| plain(question.text, question.how)),
        )
        .chain(assumed)
        .chain(of_incidents)
        .chain(uncertain.map(of_gap))
        .collect()
}

fn is_about_incidents(assumption: &Assumption) -> bool {
    let path = Vec::from_iter(assumption.first_path().split('.'));
    matches!(*path, ["services", _, "abandoned" | "liveness"])
}

/// `None` for the drift of a processor's speed, which nobody can look up.
fn of_assumption(assumption: &Assumption, capacity: Option<[f64; 2]>) -> Option<OpenQuestion> {
    let path = assumption.first_path();
    let text = match *Vec::from_iter(path.split('.')) {
        ["run", "work"] => return None,
        ["services", service, "pools", pool, "held_per"] => {
            format!(
                "Does {service} hold its connection to {pool} per query, per transaction or per request?"
            )
        }
        ["services", service, "pools", pool, "size"] => {
            format!("How many connections to {pool} does {service} have?")
        }
        ["services", service, "cpu_share"] => {
            format!("How much of the self time of {service} is CPU time?")
        }
        ["services", service, "endpoints", endpoint, .., "compute"] => {
            format!("How much CPU time does {service}.{endpoint} take?")
        }
        ["services", service, "zone"] => format!("On which machine does {service} run?"),
        ["services", service, "abandoned"] => {
            format!("Does {service} stop a request whose caller has left?")
        }
        ["services", service, "liveness"] => {
            format!("Does the liveness probe of {service} fail when it is overloaded?")
        }
        ["services", service, "threading"] => {
            format!("Does {service} block a thread while it waits?")
        }
        [
            "services" | "zones",
            owner,
            key @ ("cores" | "workers" | "instances" | "nodes"),
        ] => {
            format!("How many {key} does {owner} have?")
        }
        _ => format!("What is {path}?"),
    };
    let how = match &assumption.see {
        Some(see) => format!("See {see}, and import again with `--set {path}=VALUE`."),
        None => format!("Import again with `--set {path}=VALUE`."),
    };
    Some(OpenQuestion {
        text,
        how,
        path: Some(path.to_owned()),
        capacity,
    })
}

impl OpenQuestion {
    pub(super) fn described(&self) -> String {
        let effect = |[low, high]: [f64; 2]| {
            format!(
                " It moves the capacity from {} to {}.",
                rate(low),
                rate(high)
            )
        };
        format!(
            "{}{} {}",
            self.text,
            self.capacity.map(effect).unwrap_or_default(),
            self.how
        )
    }
}

pub(super) fn page(all: &[OpenQuestion], style: &Style) -> String {
    let numbered = (1..)
        .zip(all)
        .map(|(number, one)| format!("{number}. {}", one.described()));
    let lines = Vec::from_iter(numbered);
    match short_list("Questions", &lines, lines.len(), style) {
        list if list.is_empty() => list,
        list => format!("\n{list}"),
    }
}
