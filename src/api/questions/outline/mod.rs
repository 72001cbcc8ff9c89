//! A model as an interactive page shows it before it runs: its diagram, and what can be changed in it.

mod caches;
mod calls;
mod controls;
mod faults;
mod routes;
mod variants;

use super::edit::Document;
use crate::error::diagnostics;
use crate::project::Input;
use crate::request::request;
use crate::{Answer, Diagnostic, Error, ErrorKind, Job, Project, Question, Render, Set, Style};
use caches::CachePart;
use calls::{Calls, links};
use controls::{Control, Controls, Kind};
use faults::{Action, FaultPart};
use model::{LoadLevel, Loaded, Model, Place, Source, is_stateful};
use routes::{Route, routes};
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;
use study::record::{Link, Node, NodeKind, Topology};
use variants::{DecisionPart, VariantPart, decisions, variants};

/// The most boxes and arrows of a diagram.
const MAX_PARTS: usize = 150;
const MAX_LINKS: usize = 600;
/// The most requests of one replication on a page: a few minutes of waiting.
const MAX_REQUESTS: f64 = 100e6;

request! {
    /// Describes the model for an interactive page, without running it. A model that is too large for one is refused.
    OutlineRequest {
        /// The names of the parts that are drawn; by default all.
        only: Vec<String>,
    }
}

/// The parts of a model, and what can be changed in them.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ModelOutline {
    name: String,
    /// Settings that are valid, but probably unintended.
    warnings: Vec<Diagnostic>,
    assumed: Vec<Guess>,
    /// HTML; `data-node`, `data-from` and `data-to` are positions in `drawn`.
    diagram: String,
    /// The boxes of the diagram, as positions in `nodes`.
    drawn: Vec<usize>,
    nodes: Vec<Part>,
    /// For each of `nodes`, the shortest route that the requests of each workload take to it, as positions in `nodes`.
    routes: Vec<Vec<Route>>,
    /// One for each pair of caller and callee.
    links: Vec<Calls>,
    /// `None` if no workload can be scaled.
    load: Option<LoadNow>,
    faults: Vec<FaultPart>,
    /// The objectives that all workloads share, and the length of the run.
    objectives: Vec<Control>,
    has_objectives: bool,
    machines: Vec<Machine>,
    /// The scenarios, and then the options.
    variants: Vec<VariantPart>,
    decisions: Vec<DecisionPart>,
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
    /// The mean time of each endpoint, without its calls.
    times: Vec<Control>,
    caches: Vec<CachePart>,
    /// Values that are needed less often.
    more: Vec<Control>,
    actions: Vec<Action>,
}

/// The value of `run.load`.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct LoadNow {
    factor: f64,
    /// Requests per second at factor 1; `None` unless all workloads have a rate.
    rate: Option<f64>,
}

/// A node, and the instances that share it at the start.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct Machine {
    name: String,
    line: Option<usize>,
    /// By service, the number of its instances.
    instances: BTreeMap<String, u32>,
    controls: Vec<Control>,
    actions: Vec<Action>,
}

impl Question for OutlineRequest {
    type Result = ModelOutline;

    fn prepare(self, project: &Project) -> Result<Job<ModelOutline>, Error> {
        let input = project.input()?;
        let loaded = input.model(&project.sets)?;
        let topology = check_size(&loaded.model)?;
        let document = Document::new(loaded.sources.text().to_owned());
        let document = document.and_then(|it| it.after_sets(&project.sets));
        let document = document.ok_or_else(|| Error::bug("the text cannot be read again"))?;
        let controls = Controls {
            loaded: &loaded,
            document: &document,
        };
        let guesses = loaded.sources.assumptions().iter().map(|it| Guess {
            path: it.first_path().to_owned(),
            line: controls.line(it.first_path()),
            value: it.assumed.clone(),
            range: it.range.to_string(),
            see: it.see.clone(),
        });
        let (variants, errors) = variants(&input.template, &loaded, &document);
        let warnings = [input.warnings(), diagnostics(&model::lint(&loaded)), errors].concat();
        let is_drawn =
            |at: &usize| self.only.is_empty() || self.only.contains(&topology.nodes[*at].name);
        let drawn = Vec::from_iter((0..topology.nodes.len()).filter(is_drawn));
        let duration = Some(loaded.model.run.duration.to_string());
        let duration = controls.control(
            "run duration",
            Kind::Duration,
            "run.duration".into(),
            duration,
        );
        let period = controls.control("SLO: period", Kind::Duration, "slo.period".into(), None);
        let period = variants
            .iter()
            .any(VariantPart::has_frequency)
            .then_some(period);
        let outline = ModelOutline {
            name: loaded.model.name.clone(),
            warnings,
            assumed: guesses.collect(),
            diagram: report::view::diagram(&excerpt(&loaded.model, &topology, &drawn)),
            drawn,
            nodes: Vec::from_iter(topology.nodes.iter().map(|node| part(node, &controls))),
            routes: routes(&loaded.model),
            links: links(&topology, &controls),
            load: load(project, &input, &loaded)?,
            faults: controls.faults(),
            objectives: [
                controls.objectives("slo"),
                Vec::from_iter(period),
                vec![duration],
            ]
            .concat(),
            has_objectives: loaded.model.slo != model::Slo::default(),
            machines: machines(&controls),
            variants,
            decisions: decisions(&document),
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
    let name = &node.name;
    let (own, more, actions) = match (service, node.kind) {
        (Some(it), _) => (
            controls.of_service(it),
            controls.more_of_service(it),
            controls.actions(it),
        ),
        (_, NodeKind::Workload) => (
            controls.of_workload(name),
            controls.objectives(&format!("slo.workloads.{name}")),
            vec![controls.action("Surge", format!("surge: {{workload: {name}, factor: 3}}"))],
        ),
        (_, NodeKind::Queue) => (controls.of_queue(name), Vec::new(), Vec::new()),
        _ => Default::default(),
    };
    Part {
        name: name.clone(),
        kind,
        line: controls.line(&format!("{kind}s.{name}")),
        controls: own,
        times: service.map(|it| controls.times(it)).unwrap_or_default(),
        caches: service
            .map(|service| controls.caches(&service.name))
            .unwrap_or_default(),
        more,
        actions,
    }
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

/// Empty if the model names no zones.
fn machines(controls: &Controls<'_>) -> Vec<Machine> {
    let model = &controls.loaded.model;
    let mut placed = BTreeMap::<_, BTreeMap<_, u32>>::new();
    for (service, number, node) in model.instances_at(Place::Part(model::Part::default())) {
        let service = &model.services[service];
        if let Some(node) = node.filter(|(zone, _)| model.zones[*zone].nodes.is_some())
            && number < service.initial_instances()
        {
            *placed
                .entry(node)
                .or_default()
                .entry(service.name.clone())
                .or_default() += 1;
        }
    }
    let machines = placed.into_iter().map(|(node, instances)| {
        let (name, zone) = (model.node_name(node), &model.zones[node.0].name);
        let count = |label, key, now| {
            controls.control(label, Kind::Count, format!("zones.{zone}.{key}"), now)
        };
        Machine {
            line: controls.line(&format!("zones.{zone}")),
            instances,
            controls: vec![
                count("nodes in its zone", "nodes", Some("1".to_owned())),
                count("cores of each", "cores", None),
            ],
            actions: vec![
                controls.action("Crash", format!("crash: {{node: {name}}}")),
                controls.action("Crash its zone", format!("crash: {{zone: {zone}}}")),
            ],
            name,
        }
    });
    machines.collect()
}

/// The boxes at these positions, and the arrows between them. A service that holds data has the shape of a store.
fn excerpt(model: &Model, topology: &Topology, drawn: &[usize]) -> Topology {
    let node = |at: &usize| {
        let mut node = topology.nodes[*at].clone();
        if node.kind == NodeKind::Service
            && is_stateful(model, at - model.workloads.len()) == Some(true)
        {
            node.kind = NodeKind::Store;
        }
        node
    };
    let position = |at| drawn.iter().position(|own| *own == at);
    let link = |link: &Link| {
        let (from, to) = (position(link.from)?, position(link.to)?);
        Some(Link {
            from,
            to,
            ..link.clone()
        })
    };
    Topology {
        nodes: drawn.iter().map(node).collect(),
        links: topology.links.iter().filter_map(link).collect(),
    }
}
