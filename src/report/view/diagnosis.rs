//! The worst incident of a run in two sentences and its rows, and the boxes of the diagram that it belongs to.

use crate::explain::incident::told;
use crate::explain::rows::{Cells, Rows};
use crate::run::html::snapshot::missed;
use crate::run::text::verdict::harms;
use itertools::chain;
use media::units::clock;
use media::words::capital;
use serde::Serialize;
use study::When;
use study::explain::{Explanation, FindingKind};
use study::record::{NodeKind, RunRecord};

#[derive(Clone, Debug, Serialize)]
pub(super) struct Callout {
    pub(super) cause: String,
    /// When users notice it.
    pub(super) effect: String,
    /// The headings, and then the rows of the incident; empty if there is none.
    pub(super) rows: Vec<Cells>,
    /// The boxes from the cause to the users, as positions in the topology.
    path: Vec<usize>,
    /// When it is worst; `None` if it is there all the time.
    at_s: Option<f64>,
}

impl Callout {
    pub(super) fn of(
        record: &RunRecord,
        explanation: &Explanation,
        diagnosis: &study::Diagnosis,
    ) -> Option<Self> {
        let mut stories = diagnosis.stories.iter();
        let story = stories.find(
            |story| !matches!(story.when, When::During(_, Some(end)) if end <= record.warmup_s),
        );
        let Some(story) = story.filter(|story| {
            let mut incidents = story.incidents.iter();
            incidents.any(|position| diagnosis.incidents[*position].misses_slo)
                || missed(record).next().is_none()
        }) else {
            let finding = explanation
                .findings
                .iter()
                .find(|finding| finding.kind != FindingKind::Doubt);
            let finding = finding.map(|finding| (finding.words.clone(), &*finding.at));
            let (words, place) =
                finding.or_else(|| Some((harms(record).into_iter().next()?.1, "")))?;
            return Some(Self {
                cause: capital(&words) + ".",
                effect: String::new(),
                rows: Vec::new(),
                path: boxes(record, [place]),
                at_s: None,
            });
        };
        let worst = &diagnosis.incidents[story.incidents[0]];
        let effect = match story.when {
            When::During(from, Some(to)) => {
                format!("This lasts from {} to {}.", clock(from), clock(to))
            }
            When::During(from, None) => {
                format!("This lasts from {} until the end of the run.", clock(from))
            }
            When::Always => "This happens all the time.".to_owned(),
            When::InAll => String::new(),
        };
        let rows = Rows::of(&[story], record.replications);
        let headings = (!story.rows.is_empty()).then(|| rows.headings.clone());
        let peak_s = worst.burst.map(|burst| explanation.bursts[burst].peak.at_s);
        Some(Self {
            cause: told(diagnosis, story),
            effect,
            rows: Vec::from_iter(chain(headings, rows.of_story(story))),
            path: boxes(record, worst.route.iter().map(String::as_str)),
            at_s: peak_s.or(worst.span_s.map(|[from, to]| from.midpoint(to))),
        })
    }
}

fn boxes<'a>(record: &RunRecord, names: impl IntoIterator<Item = &'a str>) -> Vec<usize> {
    let nodes = &record.topology.nodes;
    let position = |name| {
        nodes
            .iter()
            .rposition(|node| node.name == name && node.kind != NodeKind::Store)
    };
    names.into_iter().filter_map(position).collect()
}
