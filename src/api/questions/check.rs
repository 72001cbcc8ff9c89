//! The mistakes of a model, what is probably unintended in it, and what it assumes.

use crate::error::diagnostics;
use crate::project::Input;
use crate::request::request;
use crate::{
    Answer, Diagnostic, Error, Job, PlannedSweep, Progress, Project, Question, Render, Style,
};
use model::{Loaded, Model, Part, Place, Scenario, Set, warning_in_scenarios};
use schemars::JsonSchema;
use serde::Serialize;

request! {
    /// Checks a model and its scenarios, or an experiment and all its cells, without running them. Errors in them are part of the result, not an error.
    CheckRequest with flags {
        /// Also list the zone and the node of every instance.
        places: bool,
    }
}

/// What was found in a model.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CheckResult {
    /// Its file.
    pub file: String,
    /// Whether it has no errors.
    pub valid: bool,
    /// Its errors.
    pub errors: Vec<Diagnostic>,
    /// Settings that are valid, but probably unintended.
    pub warnings: Vec<Diagnostic>,
    /// The values that it does not know.
    pub assumptions: Vec<AssumedValue>,
    /// The names of its scenarios, and then of the options of its decisions.
    pub scenarios: Vec<String>,
    /// The names of its decisions.
    pub decisions: Vec<String>,
    /// Where its instances run; only if that was requested.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<PlacedInstance>,
    #[serde(skip)]
    doubts: Vec<String>,
}

/// An instance, and where it runs.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PlacedInstance {
    /// Its name, such as `payment-1`.
    pub instance: String,
    /// Its zone; none if its service is external, or it finds no room.
    pub zone: Option<String>,
    /// Its node, such as `a-1`; none if it has no zone.
    pub node: Option<String>,
    /// Whether it runs at the start; otherwise an autoscaler or a deployment may add it.
    pub at_start: bool,
    /// Whether it waits at the start, as it fits on no node.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub waits: bool,
}

impl PlacedInstance {
    fn all(model: &Model) -> Vec<Self> {
        let instances = model.instances_at(Place::Part(Part::default())).into_iter();
        let waiting = model.placed().waiting;
        let instances = instances.map(|(service, number, at)| {
            let waits = waiting.contains(&(service, number));
            (service, number, at.filter(|_| !waits), waits)
        });
        let placed = instances.map(|(service, number, at, waits)| Self {
            waits,
            instance: Place::Instance(service, number).label(model),
            zone: at.map(|(zone, _)| model.zones[zone].name.clone()),
            node: at.map(|(zone, node)| format!("{}-{}", model.zones[zone].name, node + 1)),
            at_start: number < model.services[service].initial_instances(),
        });
        placed.collect()
    }

    /// Its line, with the name padded to this width.
    fn line(&self, width: usize) -> String {
        let place = match (&self.zone, &self.node) {
            (Some(zone), Some(node)) => format!("zone {zone}, node {node}"),
            _ if self.waits => "fits on no node".to_owned(),
            _ => "external".to_owned(),
        };
        let later = if self.at_start { "" } else { " (if added)" };
        format!("  {:width$}  {place}{later}\n", self.instance)
    }
}

/// A value that a model does not know.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct AssumedValue {
    /// Where it stands: one path, or several if it has an anchor.
    pub paths: Vec<String>,
    /// The value with which the model runs.
    pub assumed: String,
    /// What else it may be, in words.
    pub range: String,
    /// Where to look it up.
    pub see: Option<String>,
}

impl Question for CheckRequest {
    type Result = CheckResult;

    fn prepare(self, project: &Project) -> Result<Job<CheckResult>, Error> {
        let mut result = CheckResult {
            file: project.file.display().to_string(),
            ..CheckResult::default()
        };
        let warnings = result.fill(project, self.places).unwrap_or_else(|error| {
            result.errors = error.diagnostics;
            Vec::new()
        });
        Ok(Job::unsaved(warnings, |_| Ok(Answer::plain(result))))
    }
}

impl CheckResult {
    /// Returns the warnings that every question about this model has.
    fn fill(&mut self, project: &Project, with_places: bool) -> Result<Vec<Diagnostic>, Error> {
        let input = project.input()?;
        let template = &input.template;
        if template.has_section("vary") && !template.has_section("services") {
            // A pipe cannot be read again.
            let project = project.clone().with_file(&project.file, template.text());
            let planned = PlannedSweep::new(&project, &Progress::new())?;
            self.valid = true;
            return Ok(planned.warnings);
        }
        let loaded = input.model(&project.sets)?;
        let scenarios = template.scenarios(&loaded)?;
        let decisions = model::decisions(&loaded.sources)?;
        let assumed = |one: &model::Assumption| AssumedValue {
            paths: one.paths.clone(),
            assumed: one.assumed.clone(),
            range: one.range.to_string(),
            see: one.see.clone(),
        };
        self.valid = true;
        self.doubts = model::doubts([&loaded]);
        self.warnings = diagnostics(&all_warnings(&input, &loaded, &scenarios, &project.sets));
        self.assumptions = loaded.sources.assumptions().iter().map(assumed).collect();
        self.scenarios = scenarios.into_iter().map(|one| one.name).collect();
        self.decisions = decisions.into_iter().map(|one| one.name).collect();
        if with_places {
            self.places = PlacedInstance::all(&loaded.model);
        }
        Ok(input.warnings())
    }
}

/// The warnings of a model, and then those that only its scenarios have. Those that several share stand once.
fn all_warnings(
    input: &Input,
    loaded: &Loaded,
    scenarios: &[Scenario],
    sets: &[Set],
) -> Vec<model::Diagnostic> {
    let mut all = Vec::from_iter(model::lint(loaded).into_iter().map(|own| (own, Vec::new())));
    let of_model = all.len();
    for scenario in scenarios {
        let changed = input.model(&[&scenario.sets, sets].concat());
        for warning in changed.iter().flat_map(model::lint) {
            let is_same = |own: &model::Diagnostic| {
                (own.key(), own.message()) == (warning.key(), warning.message())
            };
            match all.iter_mut().find(|(own, _)| is_same(own)) {
                Some((_, names)) => names.push(&*scenario.name),
                None => all.push((warning, vec![&*scenario.name])),
            }
        }
    }
    let of_scenarios = (all.split_off(of_model).into_iter())
        .map(|(warning, names)| warning_in_scenarios(loaded, &names, &warning));
    Vec::from_iter(all.into_iter().map(|(own, _)| own).chain(of_scenarios))
}

/// The verdict and the assumptions; for an invalid model, a line for each error.
impl Render for CheckResult {
    fn page(&self, style: &Style) -> String {
        if !self.valid {
            return self.errors.iter().map(|one| format!("{one}\n")).collect();
        }
        let warnings = match self.warnings.len() {
            0 => String::new(),
            1 => ", with 1 warning".to_owned(),
            n => format!(", with {n} warnings"),
        };
        let assumed = match self.assumptions.len() {
            0 => String::new(),
            1 => "  1 value is assumed:\n".to_owned(),
            n => format!("  {n} values are assumed:\n"),
        };
        let line = |one: &AssumedValue| {
            let see = (one.see.as_ref()).map_or_else(String::new, |see| format!("; see {see}"));
            let paths = one.paths.join(", ");
            let line = format!("    {paths}: {} ({}){see}", one.assumed, one.range);
            line.replace(char::is_control, " ") + "\n"
        };
        let lines: String = self.assumptions.iter().map(line).collect();
        let widths = self.places.iter().map(|one| one.instance.len());
        let width = widths.max().unwrap_or(0);
        let places: String = self.places.iter().map(|one| one.line(width)).collect();
        let open = report::open_questions(&self.doubts, style);
        format!(
            "{open}{}: valid{warnings}\n{places}{assumed}{lines}",
            self.file
        )
    }
}
