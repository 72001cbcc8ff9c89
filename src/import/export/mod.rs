//! The way back: the values in which a model differs from the files that it was imported from, as a diff of those.
//!
//! The model's `record` tells which of its `values` were changed. For each, `search` tries edits: other numbers
//! (`candidates`), and `additions` and `switches` where readers allow them. It keeps the one whose import (`again`) has the value.

mod additions;
mod again;
mod candidates;
mod file;
mod implied;
mod kustomize;
pub mod library;
mod numbers;
mod reasons;
mod record;
mod search;
mod secrets;
mod switches;
mod values;

pub(crate) use record::Record;

use file::File;
use model::Sources;
use search::{Failure, Search, State};
use sorted::{Order, SortedMap, SortedSet};
use std::collections::VecDeque;
use std::rc::Rc;
use system::Note;
use system::notation::names::shown;
use values::{Key, ORDER, Origins, Values};

/// What an imported model knows of its import.
pub struct Exporter(Record);

/// The values of a model in the files that it was imported from.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Exported {
    /// A unified diff of the files, for `git apply`; empty if none changes.
    pub diff: String,
    /// Whether git needs `--unidiff-zero`, since a line behind a change may hold a secret or is in another encoding, and is left out.
    pub lacks_context: bool,
    /// What the diff changes.
    pub changes: Vec<Change>,
    /// The values that are not in the diff, each with what to do.
    pub by_hand: Vec<Note>,
    /// What else follows from the diff, and which files were not compared.
    pub notes: Vec<String>,
    /// The `transformers` of a kustomization, for rendered manifests.
    pub kustomize: Option<String>,
}

/// A value that is changed in a file, or added to it.
#[derive(Clone, PartialEq, Debug)]
pub struct Change {
    /// Its path in the model.
    pub path: String,
    /// The file.
    pub file: String,
    /// The line before the change, counted from 1.
    pub line: usize,
    /// What the file calls the value.
    pub name: String,
    /// As the file has it; `None` if it is added.
    pub old: Option<String>,
    /// As the file will have it.
    pub new: String,
}

/// Gives the path that a diff has for a file of the import, and its bytes; or why it is not read, and what to do.
pub type FileReader<'a> = dyn Fn(&str) -> Result<(String, Vec<u8>), String> + 'a;

impl Exporter {
    /// `None` if this is not the text of an imported model.
    pub fn of(model: &str) -> Option<Self> {
        Record::read(model).map(Self)
    }

    /// The names of its files of configuration, as the import was given them.
    pub fn files(&self) -> impl Iterator<Item = &str> {
        self.0.files.iter().map(|(name, ..)| &**name)
    }

    /// The traced method and path of `SERVICE.ENDPOINT`, such as `GET /items/{id}`.
    pub fn route(&self, endpoint: &str) -> Option<&str> {
        self.0.routes.get(endpoint).map(String::as_str)
    }

    /// Writes the values of the model, with its sets, into its files.
    pub fn export(&self, model: &Sources, read: &FileReader<'_>) -> Exported {
        let (mut out, mut files, mut unread) = (Exported::default(), Vec::new(), Vec::new());
        for known @ (name, ..) in &self.0.files {
            match read(name).and_then(|(path, bytes)| File::new(known, path, &bytes)) {
                Ok(file) => files.push(file),
                Err(why) => unread.push((name, format!("`{name}` is not read: {why}"))),
            }
        }
        out.notes.extend(unread.iter().map(|(_, why)| why.clone()));
        let shape = again::shape(&self.0, model);
        let texts = Vec::from_iter(files.iter().map(|file| Rc::new(file.lines.clone())));
        let first = search::import(&files, &texts, &self.0, &shape).map(Rc::new);
        // Each rendering may have other random names and passwords.
        for file in files.iter_mut().filter(|file| file.is_rendered) {
            file.obstacle.take_if(|_| {
                first
                    .as_ref()
                    .is_some_and(|first| self.has_values_of(&file.name, first))
            });
        }
        out.notes
            .extend((files.iter()).filter_map(|it| Some(format!("{} {}", it.path, it.obstacle?))));
        let (none, wanted) = (Values::new(), values::of(model));
        let known = first.as_ref().map_or(&none, |first| &first.values);
        let (target, goals) = self.goals(model, &wanted, first.as_deref(), &mut out);
        let stateful = first.as_ref().map(|first| first.stateful(model));
        let search = Search {
            files: &files,
            record: &self.0,
            shape: &shape,
            target: &target,
            goals: &goals,
            stateful: stateful.as_deref().unwrap_or_default(),
        };
        let origins = Origins::new(model.text());
        let comment = |key: &Key| {
            wanted
                .get(key)
                .or(known.get(key))
                .map_or("", |it| origins.of(it))
        };
        let mut state = first.clone().map(|again| State {
            texts,
            again,
            edits: Vec::new(),
        });
        let mut failed = SortedMap::new();
        // A value whose edit changes others is tried again at the end, with further edits for those. So is an illegal one,
        // as another edit may raise its limit.
        let mut open = VecDeque::from_iter(goals.iter().map(|key| (key, false)));
        while let Some((key, may_couple)) = open.pop_front() {
            let is_there =
                |(name, _): &&(&String, String)| comment(key).contains(&format!(": {name}:"));
            if let Some((_, why)) = unread.iter().find(is_there) {
                failed.insert(
                    key,
                    format!("{}, and {why}", comment(key).replacen(':', " at", 1)),
                );
                continue;
            }
            let (before, result) = match &state {
                Some(state) if search.is_met(&state.again, key) => continue,
                Some(state) if search.awaits_removal_of_retry(state, key) => {
                    if !may_couple {
                        open.push_back((key, true));
                    } else if search.is_new_to_call(state, key) {
                        failed.insert(
                            key,
                            "remove the retry first, then import the files again".to_owned(),
                        );
                    }
                    continue;
                }
                Some(state) => (state.edits.len(), search.solve(state, key, may_couple)),
                None => (0, Err(Failure::NoPlace)),
            };
            match result {
                Ok(next) => match next.edits[before..]
                    .iter()
                    .find_map(|it| reasons::obstacle(&files, &it.1, &it.2))
                {
                    Some(why) => drop(failed.insert(key, why)),
                    None => state = Some(next),
                },
                Err(Failure::Coupled(..) | Failure::Illegal(..)) if !may_couple => {
                    open.push_back((key, true))
                }
                Err(why) => drop(failed.insert(
                    key,
                    reasons::of(&why, &files, target.get(key), comment(key)),
                )),
            }
        }
        // A later edit may have given an earlier value, too.
        failed.retain(|key, _| {
            !state
                .as_ref()
                .is_some_and(|it| search.is_met(&it.again, key))
        });
        out.list(&failed, &target, known, model);
        if let (Some(state), Some(first)) = (&state, &first) {
            out.add_edits(&files, state);
            out.add_consequences(first, &state.again, &goals);
        }
        for text in out.notes.iter_mut().chain(
            out.by_hand
                .iter_mut()
                .flat_map(|it| [&mut it.about, &mut it.text]),
        ) {
            *text = shown(text);
        }
        out
    }

    /// Whether all values that a file declares now are those that were imported.
    fn has_values_of(&self, file: &str, now: &again::Again) -> bool {
        let (origins, declared) = (Origins::new(now.text()), format!("declared: {file}:"));
        let sums = record::sums(&now.values, &now.loaded.sources);
        let own = (now.values.iter()).filter(|(_, value)| origins.of(value).starts_with(&declared));
        own.filter_map(|((item, _), _)| sums.get(item))
            .all(|sum| self.0.sums.contains(sum))
    }

    /// What the import of the files is to have, and the keys at which it has something else. An item whose checksum is
    /// in the record was not changed in the model, whatever the files say without the traces.
    fn goals(
        &self,
        model: &Sources,
        wanted: &Values,
        first: Option<&again::Again>,
        out: &mut Exported,
    ) -> (Values, Vec<Key>) {
        let known = first.map(|it| it.values.clone()).unwrap_or_default();
        let origins = Origins::new(first.map_or("", |it| it.text()));
        let sums = record::sums(wanted, model);
        let old = first
            .map(|it| record::sums(&it.values, &it.loaded.sources))
            .unwrap_or_default();
        let is_declared = |key: &Key| {
            known
                .get(key)
                .is_some_and(|it| origins.of(it).starts_with("declared"))
        };
        let is_assumed =
            |item: &String| model.assumptions().iter().any(|it| it.paths.contains(item));
        let is_changed = |key @ (item, _): &Key| match (sums.get(item), old.get(item)) {
            _ if values::is_experiment(item) => is_declared(key),
            (Some(sum), _) => !self.0.sums.contains(sum) && !is_assumed(item),
            (None, old) => old.is_some_and(|sum| self.0.sums.contains(sum)),
        };
        let mut wanted = wanted.clone();
        for key in implied::complete(&mut wanted, &known) {
            if is_changed(&key) {
                out.notes.push(format!(
                    "the files also imply `{}: {}`; without that, a run of the model can differ from the real software",
                    wanted[&key].path(),
                    wanted[&key].text
                ));
            }
        }
        let mut goals = Vec::from_iter(
            values::differences(&known, &wanted)
                .into_iter()
                .filter(|key| is_changed(key))
                .cloned(),
        );
        // Layers change their names with the retry that comes or goes.
        goals.order_by_key(|key| !key.1.contains("retry"));
        let mut target = known.clone();
        for key in &goals {
            target.remove(key);
            target.extend(wanted.get(key).map(|value| (key.clone(), value.clone())));
        }
        let missing = self.0.missing(sums.values().chain(old.values()));
        if missing > 0 {
            out.notes.push(format!("{missing} of the imported values are no longer in the model, and in no file that was read"));
        }
        (target, goals)
    }
}

impl Exported {
    /// Lists the values that have no edit. A line of the model that has none for several is listed as a whole.
    fn list(
        &mut self,
        failed: &SortedMap<&Key, String>,
        target: &Values,
        known: &Values,
        model: &Sources,
    ) {
        let value = |key: &Key| target.get(key).or(known.get(key));
        let mut lines = SortedMap::<String, Vec<_>>::new();
        for (key, why) in failed {
            let is_order = key.1 == ORDER && values::is_call(&key.0);
            if (!is_order || failed.keys().filter(|other| other.0 == key.0).count() == 1)
                && let Some(value) = value(key)
            {
                lines
                    .entry(value.line())
                    .or_default()
                    .push((value.path(), is_order, why));
            }
        }
        for (line, mut all) in lines {
            all.dedup();
            if all.len() > 1 && all.iter().all(|it| it.2 == all[0].2) {
                let is_one = all.iter().all(|it| it.0 == all[0].0);
                all.truncate(1);
                all[0].0 = if is_one { all[0].0.clone() } else { line };
            }
            for (path, is_order, why) in all {
                let about = match model.value(&path) {
                    Some(text) if text.len() > 100 => path,
                    text => format!("{path}={}", text.as_deref().unwrap_or("null")),
                };
                let order =
                    "the files cannot give its layers this order: check that they do what you want";
                let text = if is_order { order.into() } else { why.clone() };
                self.by_hand.push(Note { about, text });
            }
        }
    }

    /// Adds the diff, and for rendered files the patches of a kustomization.
    fn add_edits(&mut self, files: &[File], state: &State) {
        for (path, edit, before) in &state.edits {
            if files[edit.file].is_rendered {
                self.add_rendered(path, files, edit, before);
                continue;
            }
            self.changes.extend(edit.lines.iter().map(|(at, _)| Change {
                path: path.clone(),
                file: shown(&files[edit.file].path),
                line: before[*at].number,
                name: shown(&edit.name),
                old: edit.old.clone(),
                new: edit.new.clone(),
            }));
        }
        self.changes
            .order_by(|a, b| (&a.file, a.line).cmp(&(&b.file, b.line)));
        for (file, lines) in files
            .iter()
            .zip(&state.texts)
            .filter(|(file, _)| !file.is_rendered)
        {
            let (diff, lacks_context) = file.diff(lines);
            self.diff += &diff;
            self.lacks_context |= lacks_context;
        }
    }

    fn add_rendered(
        &mut self,
        path: &str,
        files: &[File],
        edit: &file::Edit,
        before: &[file::Line],
    ) {
        let mut after = before.to_vec();
        edit.apply(&mut after);
        let mut place = reasons::place(files, edit, before);
        let mut or = "";
        for operation in kustomize::operations(&file::joined(before), &file::joined(&after)) {
            place = format!("{}, {}", operation.object.join(" "), operation.field);
            if let Some(patch) = operation.transformer() {
                *self
                    .kustomize
                    .get_or_insert_with(|| "transformers:\n".into()) += &patch;
                or = ", or take the kustomize patch";
            }
        }
        let action = reasons::action(edit);
        let text = format!("the file is rendered. In what it is made of, {action} ({place}){or}");
        self.by_hand.push(Note {
            about: path.to_owned(),
            text,
        });
    }

    /// Notes the defaults that come with the edits, and the services of which they change one version.
    fn add_consequences(&mut self, first: &again::Again, last: &again::Again, goals: &[Key]) {
        let (origins, mut notes) = (Origins::new(last.text()), SortedSet::new());
        for key in values::differences(&first.values, &last.values) {
            let Some(value) = last.values.get(key) else {
                continue;
            };
            let comment = origins.of(value);
            if !goals.contains(key)
                && !first.values.contains_key(key)
                && !comment.starts_with("assumed")
                && key.1 != ORDER
            {
                let (line, sources) = (value.line(), &last.loaded.sources);
                let text = sources.value(&line).unwrap_or_default();
                notes.insert(format!(
                    "with the diff comes `{line}={text}` ({comment}), which the model lacks"
                ));
            }
            if goals.contains(key) && last.sites.versioned.contains(&value.owner) {
                notes.insert(format!(
                    "{} has several versions: the diff changes one",
                    value.owner
                ));
            }
        }
        self.notes.extend(notes);
    }
}
