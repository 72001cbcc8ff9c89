//! A model as an interactive page shows it before it runs: its diagram, and what can be changed in it.

mod controls;

use super::edit::{Document, Setting};
use crate::error::diagnostics;
use crate::project::Input;
use crate::request::request;
use crate::{Answer, Diagnostic, Error, ErrorKind, Job, Project, Question, Render, Set, Style};
use controls::{Action, Control, Controls};
use model::{LoadLevel, Loaded, Model, Occurrence, PolicyId, Source, Step, Target};
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeSet;
use study::record::{LinkKind, Node, NodeKind, Topology};

/// The most boxes and arrows of a diagram.
const MAX_PARTS: usize = 150;
const MAX_LINKS: usize = 600;
/// The most requests of one replication on a page: a few minutes of waiting.
const MAX_REQUESTS: f64 = 100e6;

request! {
    /// Describes the model for an interactive page, without running it. A model that is too large for one is refused.
    OutlineRequest {}
}

/// The parts of a model, and what can be changed in them.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ModelOutline {
    name: String,
    /// Settings that are valid, but probably unintended.
    warnings: Vec<Diagnostic>,
    assumed: Vec<Guess>,
    /// HTML; `data-node`, `data-from` and `data-to` are positions in `nodes`.
    diagram: String,
    nodes: Vec<Part>,
    /// One for each pair of caller and callee.
    links: Vec<Calls>,
    /// `None` if no workload can be scaled.
    load: Option<LoadNow>,
    faults: Vec<FaultPart>,
}

/// An assumed value.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct Guess {
    path: String,
    line: Option<usize>,
    value: String,
    /// What else it may be.
    range: String,
    /// Where to look it up.
    see: Option<String>,
}

/// A box of the diagram.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct Part {
    name: String,
    /// `workload`, `service`, `queue` or `store`.
    kind: &'static str,
    line: Option<usize>,
    controls: Vec<Control>,
    actions: Vec<Action>,
}

/// The calls along an arrow.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct Calls {
    from: usize,
    to: usize,
    calls: Vec<Call>,
}

/// The calls of one endpoint by one caller, with one policy.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct Call {
    name: String,
    /// About its policy.
    note: String,
    controls: Vec<Control>,
}

/// The value of `run.load`.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct LoadNow {
    factor: f64,
    /// Requests per second at factor 1; `None` unless all workloads have a rate.
    rate: Option<f64>,
}

/// A fault; `edit` removes it by its id.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct FaultPart {
    id: String,
    label: String,
    line: Option<usize>,
    controls: Vec<Control>,
}

impl Question for OutlineRequest {
    type Result = ModelOutline;

    fn prepare(self, project: &Project) -> Result<Job<ModelOutline>, Error> {
        let input = project.input()?;
        let loaded = input.model(&project.sets)?;
        let topology = check_size(&loaded.model)?;
        let document = Document::new(loaded.sources.text().to_owned());
        let document = document.ok_or_else(|| Error::bug("the text cannot be read again"))?;
        let controls = Controls {
            loaded: &loaded,
            document: &document,
        };
        let guesses = loaded.sources.assumptions().iter().map(|it| Guess {
            path: it.path().to_owned(),
            line: controls.line(it.path()),
            value: it.assumed.clone(),
            range: it.range.to_string(),
            see: it.see.clone(),
        });
        let outline = ModelOutline {
            name: loaded.model.name.clone(),
            warnings: [input.warnings(), diagnostics(&model::lint(&loaded))].concat(),
            assumed: guesses.collect(),
            diagram: report::view::diagram(&topology),
            nodes: Vec::from_iter(topology.nodes.iter().map(|node| part(node, &controls))),
            links: links(&topology, &controls),
            load: load(project, &input, &loaded)?,
            faults: faults(&controls),
        };
        let work = |_: &_| Ok(Answer::plain(outline));
        Ok(Job::unsaved(input.warnings(), work))
    }
}

/// A line for each part.
impl Render for ModelOutline {
    fn page(&self, _: &Style) -> String {
        let line = |part: &Part| format!("{} {}\n", part.kind, part.name);
        self.nodes.iter().map(line).collect()
    }
}

/// Refuses a model that is too large for a page, and returns the topology of any other.
pub(super) fn check_size(model: &Model) -> Result<Topology, Error> {
    let topology = study::topology(model);
    let (parts, links) = (topology.nodes.len(), topology.links.len());
    let refused = |why: String, help| Err(Error::new(ErrorKind::TooLarge, why).help(help));
    if parts > MAX_PARTS || links > MAX_LINKS {
        return refused(
            format!(
                "it has {parts} parts and {links} connections; a page shows at most {MAX_PARTS} and {MAX_LINKS}"
            ),
            "use `stormglass run` and `stormglass report`",
        );
    }
    let requests = total_rate(model) * model.run.duration.as_secs_f64();
    if requests > MAX_REQUESTS {
        let [requests, most] = [requests, MAX_REQUESTS].map(|it| (it / 1e6).ceil());
        return refused(
            format!("a run has up to {requests} million requests; a page takes {most} million"),
            "shorten `run.duration`, or use `stormglass run`",
        );
    }
    Ok(topology)
}

/// The requests per second of all workloads that have a rate.
fn total_rate(model: &Model) -> f64 {
    let rates = model.workloads.iter().filter_map(|it| it.source.rate());
    rates.sum()
}

fn part(node: &Node, controls: &Controls<'_>) -> Part {
    let kind = match node.kind {
        NodeKind::Workload => "workload",
        NodeKind::Service => "service",
        NodeKind::Queue => "queue",
        NodeKind::Store => "store",
    };
    let mut services = controls.loaded.model.services.iter();
    let service = services.find(|it| node.kind == NodeKind::Service && it.name == node.name);
    Part {
        name: node.name.clone(),
        kind,
        line: controls.line(&format!("{kind}s.{}", node.name)),
        controls: service.map_or(Vec::new(), |it| controls.of_service(it)),
        actions: service.map(|it| controls.actions(it)).unwrap_or_default(),
    }
}

/// Each `caller->service.endpoint` with each policy that it has somewhere.
fn calls(model: &Model) -> BTreeSet<(String, Option<PolicyId>)> {
    let name = |caller: &str, target: Target| format!("{caller}->{}", model.target_name(target));
    let workloads = model.workloads.iter();
    let mut calls = BTreeSet::from_iter(workloads.map(|it| (name(&it.name, it.target), it.policy)));
    for service in &model.services {
        for endpoint in &service.endpoints {
            Step::walk(&endpoint.steps, &mut |step| {
                if let Step::Call { target, policy, .. } = step {
                    calls.insert((name(&service.name, *target), *policy));
                }
            });
        }
    }
    calls
}

fn links(topology: &Topology, controls: &Controls<'_>) -> Vec<Calls> {
    let model = &controls.loaded.model;
    let all = calls(model);
    let call = |(edge, id): &(String, Option<PolicyId>)| {
        let policy = id.map(|id| &model.policies[id]);
        let own = Setting::ALL.map(|setting| controls.of_call(edge, policy, setting));
        let others = all.iter().filter(|(_, other)| other == id).count() - 1;
        let mut note = match (policy.map(|it| &it.name), others) {
            (None, _) => "no policy".to_owned(),
            (Some(name), 0) => format!("policy `{name}`"),
            (Some(name), 1) => format!("policy `{name}`, shared with 1 other call"),
            (Some(name), _) => format!("policy `{name}`, shared with {others} other calls"),
        };
        if own.iter().any(Option::is_none) {
            note.push_str("; what a preset or a custom layer sets is changed in the text");
        }
        let is_alone = all.iter().filter(|(other, _)| other == edge).count() == 1;
        let named = policy.filter(|_| !is_alone);
        Call {
            name: named.map_or(edge.clone(), |it| format!("{edge} ({})", it.name)),
            note,
            controls: own.into_iter().flatten().collect(),
        }
    };
    let links = topology.links.iter().filter(|it| it.kind == LinkKind::Call);
    let links = links.map(|link| Calls {
        from: link.from,
        to: link.to,
        calls: Vec::from_iter(all.iter().filter(|it| link.edges.contains(&it.0)).map(call)),
    });
    links.collect()
}

fn load(project: &Project, input: &Input, loaded: &Loaded) -> Result<Option<LoadNow>, Error> {
    let workloads = &loaded.model.workloads;
    let mut sources = workloads.iter().map(|it| &it.source);
    if sources.all(|it| matches!(it, Source::Times(_))) {
        return Ok(None);
    }
    let level = loaded.sources.value("run.load");
    let factor = match level.and_then(|it| it.trim_matches('"').parse().ok()) {
        None => 1.0,
        Some(LoadLevel::Times(factor)) => factor,
        Some(LoadLevel::Rate(rate)) => {
            let unscaled = project.sets_and([Set::new("run.load", "1x")]);
            rate / total_rate(&input.template.with(&unscaled)?)
        }
    };
    let has_rate = workloads.iter().all(|it| it.source.rate().is_some());
    let rate = has_rate.then(|| total_rate(&loaded.model) / factor);
    Ok(Some(LoadNow { factor, rate }))
}

fn faults(controls: &Controls<'_>) -> Vec<FaultPart> {
    let model = &controls.loaded.model;
    let faults = model.faults.iter().enumerate().map(|(at, fault)| {
        let (id, what) = (format!("faults.{at}"), fault.kind.label(model));
        FaultPart {
            label: match fault.when {
                Occurrence::Once { at, .. } => {
                    format!("{what} at {}", at.since(clock::Instant::ZERO))
                }
                Occurrence::Renewal { .. } => format!("{what}, repeatedly"),
            },
            line: controls.line(&id),
            controls: controls.of_fault(&id),
            id,
        }
    });
    faults.collect()
}
