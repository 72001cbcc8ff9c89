//! Which settings a comparison has, and in which scenarios.
//!
//! Unless `setting` names the settings, a scenario that changes faults, the network, deployments, load, SLOs or the duration
//! is a row, and any other is a column. If the settings are given as variants or as files, all scenarios are rows.

use super::compare::{CompareRequest, Wanted, wanted};
use super::scenarios::{self, changes};
use crate::project::Input;
use crate::values::values;
use crate::{Error, Set, Variant};
use itertools::{Itertools, chain};
use model::{Model, Scenario, has_disturbances, without_faults};
use study::{DecisionContext, Described, changed_paths, changes_conditions};

/// The name that stands for the model itself and all its scenarios.
pub(super) const ALL: &str = "all";
/// The names of the rows without a scenario.
const NO_FAULT: &str = "no fault";
const AS_WRITTEN: &str = "as written";

/// All runs of a table are kept until it is ranked, which takes about 1 MiB for a cell of a small model.
const MAX_CELLS: usize = 2500;

/// The rows and the columns of a table.
pub(super) struct Layout {
    pub(super) rows: Vec<Row>,
    pub(super) settings: Vec<Wanted>,
    /// Sentences on what was not named.
    added: Vec<String>,
}

/// What happens to all settings.
#[derive(Clone)]
pub(super) struct Row {
    pub(super) name: String,
    pub(super) kind: RowKind,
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
        }
    }

    /// A row without a scenario. Its name is in brackets if one of the `known` has it.
    fn plain(name: &str, kind: RowKind, known: &[Scenario]) -> Self {
        let name = if known.iter().any(|scenario| scenario.name == name) {
            format!("({name})")
        } else {
            name.to_owned()
        };
        Self { name, kind }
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

    pub(super) fn sets(&self) -> &[Set] {
        match &self.kind {
            RowKind::Scenario(sets) => sets,
            RowKind::AsWritten | RowKind::NoFault => &[],
        }
    }
}

impl Layout {
    /// All settings have the changes `sets`.
    pub(super) fn of(
        request: &CompareRequest,
        inputs: &[Input],
        sets: &[Set],
    ) -> Result<Self, Error> {
        let names = chain(request.setting.iter().flatten(), &request.scenario);
        let mut names = names.filter(|name| ![NO_FAULT, AS_WRITTEN].contains(&name.as_str()));
        let known = match names.next() {
            Some(name) => scenarios::all(&inputs[0], sets, name)?,
            None if request.scenario.is_empty() => Vec::new(),
            None => (inputs[0].template).scenarios(&inputs[0].model(sets)?)?,
        };
        let with = |columns: &[&Scenario]| {
            let columns = columns.iter().map(|scenario| Variant {
                name: Some(scenario.name.clone()),
                sets: changes(scenario).to_vec(),
            });
            let variants = chain(values(&request.with), columns).collect();
            wanted(inputs, sets, variants, &request.settings)
        };
        let layout = match (&request.setting, inputs[0].model(sets)) {
            // A comparison without scenarios reports the errors of all its models together.
            (None, Err(_)) if request.scenario.is_empty() => Self {
                rows: vec![Row::plain(AS_WRITTEN, RowKind::AsWritten, &[])],
                settings: with(&[]),
                added: Vec::new(),
            },
            (None, model) => Self::inferred(&request.scenario, &model?.model, &known, with)?,
            (Some(settings), model) => {
                Self::named([settings, &request.scenario], &model?.model, &known, with)?
            }
        };
        let (settings, rows) = (layout.settings.len(), layout.rows.len());
        if rows > 1 && rows * settings > MAX_CELLS {
            let why = format!(
                "{settings} settings in {rows} scenarios are more than the {MAX_CELLS} cells that a table may have"
            );
            return Err(Error::input(why).help("name the scenarios that you need, or use a sweep"));
        }
        Ok(layout)
    }

    /// Only what is named, and the rows without a scenario.
    fn named(
        [settings, names]: [&[String]; 2],
        model: &Model,
        known: &[Scenario],
        with: impl Fn(&[&Scenario]) -> Vec<Wanted>,
    ) -> Result<Self, Error> {
        let columns = settings.iter().unique();
        let columns: Vec<_> = Error::collect(columns.map(|name| scenarios::find(known, name)))?;
        if let Some(name) = names.iter().find(|name| settings.contains(name)) {
            let why = format!("`{name}` is named both as a setting and as a scenario");
            return Err(Error::input(why).help("name it only once"));
        }
        let is_condition = |own: &Scenario| changes_conditions(model, &own.model, &own.sets);
        let has_events =
            has_disturbances(model) || columns.iter().any(|own| has_disturbances(&own.model));
        let mut rows = vec![Row::plain(NO_FAULT, RowKind::NoFault, known)];
        rows.extend(has_events.then(|| Row::plain(AS_WRITTEN, RowKind::AsWritten, known)));
        for name in names {
            if name == ALL {
                let all = known.iter().filter(|own| !settings.contains(&own.name));
                rows.extend(all.filter(|own| is_condition(own)).map(Row::of));
            } else {
                rows.push(Row::named(name, model, known)?);
            }
        }
        let rows = Vec::from_iter(rows.into_iter().unique_by(|row| row.name.clone()));
        for (row, column) in rows.iter().cartesian_product(&columns) {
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
        let mut settings = with(&columns);
        // Designs of a rollout each bring their own, and the model without any is none of them.
        let is_rival = |own: &&Scenario| !has_disturbances(model) && has_disturbances(&own.model);
        if columns.len() > 1 && settings.len() == columns.len() + 1 && columns.iter().all(is_rival)
        {
            settings.remove(0);
        }
        Ok(Self {
            rows,
            settings,
            added: Vec::new(),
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
        let (all_rows, all_columns): (Vec<_>, Vec<_>) = known.iter().partition(is_row);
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
            rows,
            settings: with(&columns),
            added,
        })
    }

    /// By row: each setting with the changes of that row. Its own changes win, and a model file that has a scenario of the
    /// row's name uses that.
    pub(super) fn cells(&self, inputs: &[Input], sets: &[Set]) -> Result<Vec<Vec<Wanted>>, Error> {
        let has_scenarios = self.rows.iter().any(|row| !row.sets().is_empty());
        let others = inputs[1..].iter().filter(|_| has_scenarios);
        let others = others.map(|input| Ok(input.template.scenarios(&input.model(sets)?)?));
        let by_input: Vec<_> = Error::collect(chain([Ok(Vec::new())], others))?;
        let cell = |row: &Row, setting: &Wanted| {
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
                    [own.map_or(&**sets, changes), &setting.sets].concat()
                }
            };
            Ok(Wanted {
                name: setting.name.clone(),
                input: setting.input,
                sets,
            })
        };
        let row = |row| Error::collect(self.settings.iter().map(|setting| cell(row, setting)));
        self.rows.iter().map(row).collect()
    }

    /// Its rows and columns in words. The settings are described in the last row, as they may change what a scenario adds.
    pub(super) fn context(
        &self,
        inputs: &[Input],
        sets: &[Set],
        last: &[Wanted],
    ) -> Result<DecisionContext, Error> {
        let base = inputs[0].model(sets)?;
        let mut context = DecisionContext::of(&base.model);
        context.added.clone_from(&self.added);
        let mut in_row = base.clone();
        for row in &self.rows {
            let own = match row.kind {
                RowKind::NoFault => without_faults(&base.model),
                _ => Vec::new(),
            };
            in_row = inputs[0].model(&[row.sets(), sets, &own].concat())?;
            let mut described =
                Described::scenario(&row.name, [&base, &in_row], &[row.sets(), &own].concat());
            if matches!(row.kind, RowKind::AsWritten)
                && row.name.contains(AS_WRITTEN)
                && !has_disturbances(&base.model)
            {
                described.words =
                    "Each setting has the faults and changes that it states.".to_owned();
            }
            context.scenarios.push(described);
        }
        let mut paths = Vec::new();
        for (setting, cell) in self.settings.iter().zip(last) {
            let input = &inputs[setting.input];
            let own = setting.sets.strip_prefix(sets).unwrap_or(&setting.sets);
            let models = [&in_row, &input.model(&cell.sets)?];
            paths.extend(changed_paths(models, own.iter()));
            let mut described = Described::setting(&setting.name, models, own);
            if input.file != inputs[0].file {
                described.keys.insert(0, input.file.display().to_string());
            }
            context.settings.push(described);
        }
        if let Some(first) = context
            .settings
            .first_mut()
            .filter(|own| own.keys.is_empty())
        {
            *first = Described::baseline(&first.name, &in_row, &paths);
        }
        Ok(context)
    }
}
