//! Which settings a comparison has, and in which scenarios. A decision of the model says that, and so do flags.
//!
//! Unless `setting` names the settings, a scenario that changes faults, the network, deployments, load, SLOs or the duration
//! is a row, and any other is a column. If the settings are given as variants or as files, all scenarios are rows.

use super::compare::{CompareRequest, Wanted, destination, stem, wanted};
use super::scenarios::{self, changes};
use crate::project::Input;
use crate::values::values;
use crate::{Error, Set, Variant};
use itertools::{Itertools, chain};
use model::{Document, Loaded, Model, NO_CHANGE, Scenario, has_disturbances, without_faults};
use study::{DecisionContext, Described, RowRole, changes_conditions};

/// The name that stands for the model itself and all its scenarios.
pub(super) const ALL: &str = "all";
/// The names of the rows without a scenario.
const NO_FAULT: &str = "no fault";
const AS_WRITTEN: &str = "as written";

/// All runs of a table are kept until it is ranked, which takes about 1 MiB for a cell of a small model.
const MAX_CELLS: usize = 2500;

/// The rows and the columns of a table.
pub(super) struct Decision {
    pub(super) rows: Vec<Row>,
    pub(super) settings: Vec<Wanted>,
    /// Sentences on what was not named.
    added: Vec<String>,
    /// Whether the first setting is the unchanged model.
    pub(super) has_baseline: bool,
    /// The name of the folder for its result.
    pub(super) folder: String,
    /// `None` if flags have stated it.
    stated: Option<model::Decision>,
}

/// What happens to all settings.
#[derive(Clone)]
pub(super) struct Row {
    pub(super) name: String,
    pub(super) kind: RowKind,
    pub(super) role: RowRole,
}

#[derive(Clone)]
pub(super) enum RowKind {
    AsWritten,
    /// The faults of the model and of the settings are left out.
    NoFault,
    Scenario(Vec<Set>),
}

impl Row {
    fn of(scenario: &Scenario) -> Self {
        Self {
            name: scenario.name.clone(),
            kind: RowKind::Scenario(changes(scenario).to_vec()),
            role: scenario
                .frequency
                .map_or(RowRole::Uncounted, RowRole::Incident),
        }
    }

    /// A row without a scenario. Its name is in brackets if one of the `known` has it.
    fn plain(name: &str, kind: RowKind, known: &[Scenario]) -> Self {
        let name = if known.iter().any(|scenario| scenario.name == name) {
            format!("({name})")
        } else {
            name.to_owned()
        };
        Self {
            name,
            kind,
            role: RowRole::Usual,
        }
    }

    fn as_written(model: &Model, known: &[Scenario]) -> Self {
        let name = if has_disturbances(model) {
            AS_WRITTEN
        } else {
            NO_FAULT
        };
        Self::plain(name, RowKind::AsWritten, known)
    }

    /// A scenario, or else one of the rows that every model has.
    fn named(name: &str, model: &Model, known: &[Scenario]) -> Result<Self, Error> {
        match (scenarios::find(known, name), name) {
            (Err(_), NO_FAULT) if has_disturbances(model) => {
                Ok(Self::plain(name, RowKind::NoFault, known))
            }
            (Err(_), NO_FAULT | AS_WRITTEN) => Ok(Self::as_written(model, known)),
            (found, _) => found.map(Self::of),
        }
    }

    fn sets_deployments(&self) -> bool {
        self.sets().iter().any(|set| set.path == "deployments")
    }

    pub(super) fn sets(&self) -> &[Set] {
        match &self.kind {
            RowKind::Scenario(sets) => sets,
            RowKind::AsWritten | RowKind::NoFault => &[],
        }
    }
}

impl Decision {
    /// What a request asks for: the decision that it names, the one that its flags state, or else all of the model. All
    /// settings have the changes `sets`.
    pub(super) fn all(
        request: &CompareRequest,
        inputs: &[Input],
        sets: &[Set],
    ) -> Result<Vec<Self>, Error> {
        let has_flags = inputs.len() > 1
            || request.pairs_only
            || request.setting.is_some()
            || !request.with.is_empty()
            || !request.scenario.is_empty();
        if has_flags && request.decision.is_none() {
            return Ok(vec![Self::of_flags(request, inputs, sets)?]);
        }
        let loaded = inputs[0].model(sets)?;
        let mut stated = model::decisions(&loaded.sources)?;
        if let Some(name) = &request.decision {
            let names = stated.iter().map(|it| &it.name).join("`, `");
            stated.retain(|it| it.name == *name);
            if stated.is_empty() {
                let help = if names.is_empty() {
                    "add it to the model under `decisions`".to_owned()
                } else {
                    format!("the model has `{names}`")
                };
                return Err(Error::input(format!("there is no decision `{name}`"))
                    .of_key("decision")
                    .help(help));
            }
        }
        if stated.is_empty() {
            return Ok(vec![Self::of_flags(request, inputs, sets)?]);
        }
        let known = inputs[0].template.scenarios(&loaded)?;
        stated
            .into_iter()
            .map(|own| Self::stated(own, request, (inputs, sets), (&loaded.model, &known)))
            .collect()
    }

    /// These settings, as they are written.
    pub(super) fn of_settings(settings: Vec<Wanted>) -> Self {
        Self::new(
            vec![Row::plain(AS_WRITTEN, RowKind::AsWritten, &[])],
            settings,
        )
    }

    fn new(rows: Vec<Row>, settings: Vec<Wanted>) -> Self {
        let against = destination(&[], &settings).name;
        let folder = match &rows[..] {
            [
                Row {
                    name,
                    kind: RowKind::Scenario(_),
                    ..
                },
            ] => format!("{against}-{name}"),
            [_] => against,
            _ => format!("{}-by-scenario", settings[0].name),
        };
        Self {
            rows,
            settings,
            added: Vec::new(),
            has_baseline: true,
            folder,
            stated: None,
        }
    }

    /// The request may add settings, and name other scenarios.
    fn stated(
        stated: model::Decision,
        request: &CompareRequest,
        (inputs, sets): (&[Input], &[Set]),
        (model, known): (&Model, &[Scenario]),
    ) -> Result<Self, Error> {
        let options = Vec::from_iter(stated.options.iter().filter_map(|(name, sets)| {
            let full_name = format!("{}.{name}", stated.name);
            let mut own = known
                .iter()
                .filter(|it| it.option_sets.as_ref() == Some(sets));
            let option = own.find(|it| it.name == *name || it.name == full_name)?;
            Some(Scenario {
                name: name.clone(),
                ..option.clone()
            })
        }));
        let scenarios = known.iter().filter(|it| it.option_sets.is_none());
        let all = Vec::from_iter(scenarios.map(|it| it.name.clone()));
        let names = match &stated.scenarios {
            _ if !request.scenario.is_empty() => &request.scenario[..],
            Some(names) => names,
            None => &all,
        };
        let options = Vec::from_iter(&options);
        let mut settings = with_columns(request, inputs, sets, &options);
        settings[0].name = stated.today.as_deref().unwrap_or(NO_CHANGE).to_owned();
        let decision = Self::named(
            &options,
            names,
            (model, known),
            settings,
            stated.today.is_some(),
        )?;
        Self {
            folder: format!("{}-{}", stem(&inputs[0].file), stated.name),
            stated: Some(stated),
            ..decision
        }
        .within_limit()
    }

    fn of_flags(request: &CompareRequest, inputs: &[Input], sets: &[Set]) -> Result<Self, Error> {
        let names = chain(request.setting.iter().flatten(), &request.scenario);
        let mut names = names.filter(|name| ![NO_FAULT, AS_WRITTEN].contains(&name.as_str()));
        let known = match names.next() {
            Some(name) => scenarios::all(&inputs[0], sets, name)?,
            None if request.scenario.is_empty() => Vec::new(),
            None => (inputs[0].template).scenarios(&inputs[0].model(sets)?)?,
        };
        let with = |columns: &[&Scenario]| with_columns(request, inputs, sets, columns);
        match (&request.setting, inputs[0].model(sets)) {
            // A comparison without scenarios reports the errors of all its models together.
            (None, Err(_)) if request.scenario.is_empty() => Self::of_settings(with(&[])),
            (None, model) => Self::inferred(&request.scenario, &model?.model, &known, with)?,
            (Some(names), model) => {
                let columns: Vec<_> = Error::collect(
                    names
                        .iter()
                        .unique()
                        .map(|name| scenarios::find(&known, name)),
                )?;
                if let Some(name) = request.scenario.iter().find(|name| names.contains(name)) {
                    let why = format!("`{name}` is named both as a setting and as a scenario");
                    return Err(Error::input(why).help("name it only once"));
                }
                Self::named(
                    &columns,
                    &request.scenario,
                    (&model?.model, &known),
                    with(&columns),
                    false,
                )?
            }
        }
        .within_limit()
    }

    fn within_limit(self) -> Result<Self, Error> {
        let (settings, rows) = (self.settings.len(), self.rows.len());
        if rows > 1 && rows * settings > MAX_CELLS {
            let why = format!(
                "{settings} settings in {rows} scenarios are more than the {MAX_CELLS} cells that a table may have"
            );
            return Err(Error::input(why).help("name the scenarios that you need, or use a sweep"));
        }
        Ok(self)
    }

    /// Only what is named, and the rows without a scenario.
    fn named(
        columns: &[&Scenario],
        names: &[String],
        (model, known): (&Model, &[Scenario]),
        mut settings: Vec<Wanted>,
        keeps_baseline: bool,
    ) -> Result<Self, Error> {
        let is_condition = |own: &Scenario| {
            own.option_sets.is_none() && changes_conditions(model, &own.model, &own.sets)
        };
        let has_events = has_disturbances(model) || columns.iter().any(|own| brings_events(own));
        let mut rows = vec![Row::plain(NO_FAULT, RowKind::NoFault, known)];
        rows.extend(has_events.then(|| Row::plain(AS_WRITTEN, RowKind::AsWritten, known)));
        for name in names {
            if name == ALL {
                let all = known
                    .iter()
                    .filter(|own| columns.iter().all(|it| it.name != own.name));
                rows.extend(all.filter(|own| is_condition(own)).map(Row::of));
            } else {
                rows.push(Row::named(name, model, known)?);
            }
        }
        let rows = Vec::from_iter(rows.into_iter().unique_by(|row| row.name.clone()));
        for (row, column) in rows.iter().cartesian_product(columns) {
            let replaces = |set: &&Set| row.sets().iter().any(|own| own.path == set.path);
            let mut replaced = changes(column).iter().filter(replaces);
            if let Some(set) = replaced.find(|set| matches!(&*set.path, "faults" | "deployments")) {
                let (setting, scenario, path) = (&column.name, &row.name, &set.path);
                let why = format!(
                    "the setting `{setting}` would replace the `{path}` of the scenario `{scenario}`"
                );
                return Err(Error::input(why).help(format!("let only one of them have `{path}`")));
            }
        }
        // Designs of a rollout each bring their own, and the model without any is none of them.
        let are_rivals = columns.len() > 1
            && !has_disturbances(model)
            && columns.iter().all(|own| brings_events(own));
        let has_baseline = keeps_baseline || !are_rivals || settings.len() > columns.len() + 1;
        if !has_baseline {
            settings.remove(0);
        }
        Ok(Self {
            has_baseline,
            ..Self::new(rows, settings)
        })
    }

    /// If `names` has only scenarios or only settings, the table gets all of the other kind.
    fn inferred(
        names: &[String],
        model: &Model,
        known: &[Scenario],
        with: impl Fn(&[&Scenario]) -> Vec<Wanted>,
    ) -> Result<Self, Error> {
        let has_settings = with(&[]).len() > 1;
        let is_row =
            |own: &&Scenario| has_settings || changes_conditions(model, &own.model, &own.sets);
        let (options, scenarios): (Vec<_>, Vec<_>) =
            known.iter().partition(|own| own.option_sets.is_some());
        let (all_rows, mut all_columns): (Vec<_>, Vec<_>) = scenarios.into_iter().partition(is_row);
        all_columns.extend(options.into_iter().filter(|_| !has_settings));
        let (columns, rows): (Vec<_>, Vec<_>) = (names.iter().unique().filter(|name| *name != ALL))
            .partition_map(
                |name| match all_columns.iter().find(|own| own.name == *name) {
                    Some(column) => itertools::Either::Left(*column),
                    None => itertools::Either::Right(Row::named(name, model, known)),
                },
            );
        let rows: Vec<_> = Error::collect(rows)?;
        let mut rows = Vec::from_iter(rows.into_iter().unique_by(|row| row.name.clone()));
        let (wants_all, mut added) = (names.iter().any(|name| name == ALL), Vec::new());
        let listed = |all: &[&Scenario]| all.iter().map(|own| format!("`{}`", own.name)).join(", ");
        if !wants_all && columns.is_empty() && !all_columns.is_empty() {
            let named = rows.iter().map(|row| format!("`{}`", row.name)).join(", ");
            added.push(format!(
                "What changes faults, deployments or load counts as a scenario: {named}. No setting was named, so all others were \
                 added: {}. To name the settings, use `--setting`.",
                listed(&all_columns)
            ));
        }
        if !wants_all && rows.is_empty() && !all_rows.is_empty() {
            added.push(format!(
                "No scenario with a fault was named, so all were added: {}. With `--setting`, nothing is added.",
                listed(&all_rows)
            ));
        }
        if wants_all || rows.is_empty() {
            rows.retain(|row| matches!(row.kind, RowKind::NoFault));
            rows.push(Row::as_written(model, known));
            rows.extend(all_rows.into_iter().map(Row::of));
        }
        let columns = if wants_all || columns.is_empty() {
            all_columns
        } else {
            columns
        };
        Ok(Self {
            added,
            ..Self::new(rows, with(&columns))
        })
    }

    /// By row: each setting with the changes of that row. Its own changes win, and a model file that has a scenario of the
    /// row's name uses that.
    pub(super) fn cells(&self, inputs: &[Input], sets: &[Set]) -> Result<Vec<Vec<Wanted>>, Error> {
        let has_scenarios = self.rows.iter().any(|row| !row.sets().is_empty());
        let others = inputs[1..].iter().filter(|_| has_scenarios);
        let others = others.map(|input| Ok(input.template.scenarios(&input.model(sets)?)?));
        let by_input: Vec<_> = Error::collect(chain([Ok(Vec::new())], others))?;
        // A setting may change a part of the deployments that only some scenarios have.
        let is_deployed_by_rows = self.rows.iter().any(Row::sets_deployments)
            && inputs[0].model(sets)?.model.deployments.is_empty();
        let document = self
            .stated
            .as_ref()
            .and_then(|_| Document::new(inputs[0].template.text().to_owned()));
        let cell = |row: &Row, setting: &Wanted| {
            let mut setting = setting.clone();
            if is_deployed_by_rows && !row.sets_deployments() {
                setting
                    .sets
                    .retain(|set| !set.path.starts_with("deployments."));
            }
            let sets = match &row.kind {
                RowKind::AsWritten => setting.sets.clone(),
                RowKind::NoFault => {
                    let own = inputs[setting.input].model(&setting.sets)?;
                    [setting.sets.clone(), without_faults(&own.model)].concat()
                }
                RowKind::Scenario(sets) => {
                    let own = by_input[setting.input]
                        .iter()
                        .find(|own| own.name == row.name);
                    let sets = own.map_or(&**sets, changes);
                    let moved = document
                        .as_ref()
                        .map(|it| it.sets_after(sets, &setting.sets));
                    [sets, moved.as_ref().unwrap_or(&setting.sets)].concat()
                }
            };
            Ok(Wanted { sets, ..setting })
        };
        let row = |row| Error::collect(self.settings.iter().map(|setting| cell(row, setting)));
        self.rows.iter().map(row).collect()
    }

    /// Its question, and what its rows and columns are. `cells` has their models by row.
    pub(super) fn context(
        &self,
        inputs: &[Input],
        sets: &[Set],
        cells: &[Vec<(Wanted, Loaded)>],
    ) -> Result<DecisionContext, Error> {
        let base = inputs[0].model(sets)?;
        let mut context = DecisionContext::of(&base.model);
        context.decision = self.stated.as_ref().map(|it| it.name.clone());
        context.question = self.stated.as_ref().map(|it| it.question.clone());
        context.added = chain(self.added.clone(), self.left_out_of_budget(&base.model)).collect();
        // Settings may change what a scenario adds, so they are described in one.
        let described = self
            .rows
            .iter()
            .rposition(Row::sets_deployments)
            .unwrap_or(self.rows.len() - 1);
        for (at, row) in self.rows.iter().enumerate() {
            let own = match row.kind {
                RowKind::NoFault => without_faults(&base.model),
                _ => Vec::new(),
            };
            let in_row = inputs[0].model(&[row.sets(), sets, &own].concat())?;
            let mut scenario = Described::scenario(&row.name, [&base, &in_row], row.sets());
            if matches!(row.kind, RowKind::AsWritten) && at > 0 && !has_disturbances(&base.model) {
                "Each setting has the faults and changes that it states."
                    .clone_into(&mut scenario.words);
            }
            if let RowRole::Incident(frequency) = row.role {
                scenario
                    .changes
                    .push(format!("frequency: {}", model::frequency_text(frequency)));
            }
            context.scenarios.push(scenario);
            for (setting, (_, loaded)) in self
                .settings
                .iter()
                .zip(&cells[at])
                .filter(|_| at == described)
            {
                let own = setting.sets.strip_prefix(sets).unwrap_or(&setting.sets);
                let mut described = Described::setting(&setting.name, [&in_row, loaded], own);
                if inputs[setting.input].file != inputs[0].file {
                    described
                        .keys
                        .insert(0, inputs[setting.input].file.display().to_string());
                }
                context.settings.push(described);
            }
        }
        Ok(context)
    }

    /// Says why scenarios are not in an error budget, if any has a frequency.
    fn left_out_of_budget(&self, model: &Model) -> Option<String> {
        self.rows
            .iter()
            .find(|row| matches!(row.role, RowRole::Incident(_)))?;
        if model.slo.period.is_none() {
            return Some(
                "The frequencies of the scenarios count only with `slo.period`.".to_owned(),
            );
        }
        let uncounted = self
            .rows
            .iter()
            .filter(|row| row.role == RowRole::Uncounted);
        let names =
            Some(uncounted.map(|row| &row.name).join("`, `")).filter(|it| !it.is_empty())?;
        Some(format!(
            "The error budget leaves out what has no `frequency`: `{names}`."
        ))
    }
}

/// The settings of a request, and these scenarios or options as further ones.
fn with_columns(
    request: &CompareRequest,
    inputs: &[Input],
    sets: &[Set],
    columns: &[&Scenario],
) -> Vec<Wanted> {
    let columns = columns.iter().map(|scenario| Variant {
        name: Some(scenario.name.clone()),
        sets: changes(scenario).to_vec(),
    });
    wanted(
        inputs,
        sets,
        chain(values(&request.with), columns).collect(),
        &request.settings,
    )
}

/// Whether a setting has faults or deployments, and does not only change those of a scenario.
fn brings_events(setting: &Scenario) -> bool {
    has_disturbances(&setting.model) && changes(setting).len() + 1 == setting.sets.len()
}
