//! Finds the edit for a value by trying. No format is known here: an edit counts if the import of the changed files
//! has the value, and no other change.

use super::again::Again;
use super::candidates::{self, Candidate};
use super::file::{Edit, File, Line, joined};
use super::record::Record;
use super::values::{self, Key, ORDER, Origins, Value, Values};
use super::{additions, numbers};
use model::Dimension;
use std::collections::VecDeque;
use std::rc::Rc;
use system::notation::digits;
use system::{Addition, Site, System};

/// So many numbers are tried in one place.
const GUESSES: usize = 5;

/// The files after some edits.
#[derive(Clone)]
pub(super) struct State {
    pub(super) texts: Vec<Rc<Vec<Line>>>,
    pub(super) again: Rc<Again>,
    /// Each with the path of its value in the model, and with the file before it.
    pub(super) edits: Vec<(String, Edit, Rc<Vec<Line>>)>,
}

/// Why a value has no edit. The state is that after the best try.
pub(super) enum Failure {
    NoPlace,
    /// It would change the number of instances of this stateful service.
    Stateful(String),
    /// A reader says why.
    Refused(String),
    /// The software would not accept the last edit, for this reason.
    Illegal(State, String),
    /// The last edit changes the value, at this key, but no number there gives the wanted one.
    Unreachable(State, Key),
    /// The last edit changes these other values, too.
    Coupled(State, Vec<Key>),
    /// Or the variables of this other service.
    Shared(State, String),
}

pub(super) struct Search<'a> {
    pub(super) files: &'a [File],
    pub(super) record: &'a Record,
    pub(super) shape: &'a System,
    /// What the import of the files is to have.
    pub(super) target: &'a Values,
    /// The keys at which it has something else at first.
    pub(super) goals: &'a [Key],
    pub(super) stateful: &'a [String],
}

/// A value, and the number that it is to be.
struct Goal<'a> {
    key: &'a Key,
    /// Where the number is: a retry goes when its attempts are 1.
    counted: Key,
    value: Value,
    kind: Dimension,
    number: f64,
}

/// Whether the last state of some tries has the value, and that state.
type Tried = Option<(bool, State)>;

impl Search<'_> {
    /// The import of these texts of the files.
    pub(super) fn import(&self, texts: &[Rc<Vec<Line>>]) -> Option<Again> {
        import(self.files, texts, self.record, self.shape)
    }

    /// Whether an import has the wanted value, or its default.
    pub(super) fn is_met(&self, again: &Again, key: &Key) -> bool {
        match (again.values.get(key), self.target.get(key)) {
            (Some(own), None) => again.means(own, "null"),
            (None, Some(wanted)) if !values::is_call(&key.0) => again.means(wanted, &wanted.text),
            (None, Some(wanted)) => beside(&again.values, key).is_some_and(|own| {
                let base = own.base.clone();
                again.means(
                    &Value {
                        base,
                        ..wanted.clone()
                    },
                    &wanted.text,
                )
            }),
            (own, wanted) => values::is_same(own, wanted),
        }
    }

    /// The same, but for the digits that an import leaves out of a time or a fraction.
    pub(super) fn is_near(&self, again: &Again, key: &Key) -> bool {
        let [own, wanted] = [&again.values, self.target].map(|all| all.get(key)?.quantity());
        let is_rounded = |((kind, own), (_, wanted)): ((_, f64), (_, f64))| {
            let rounded = match kind {
                Dimension::Duration => {
                    model::parse_quantity(&system::notation::duration(wanted * 1e6))
                }
                Dimension::Number if wanted.fract() != 0.0 => {
                    model::parse_quantity(&digits(wanted))
                }
                _ => None,
            };
            rounded.is_some_and(|(_, rounded)| rounded == own)
        };
        own.zip(wanted).is_some_and(is_rounded) || self.is_met(again, key)
    }

    /// Whether the files still have a retry that the call of this layer is to lose. Layers are known by their side of the
    /// retry, so an edit would hit the wrong one.
    pub(super) fn awaits_removal_of_retry(&self, state: &State, (call, layer): &Key) -> bool {
        let retry = (call.clone(), "0 retry".to_owned());
        !layer.contains("retry")
            && beside(&state.again.values, &retry).is_some()
            && beside(self.target, &retry).is_none()
    }

    /// Whether a wanted value is on neither side of its call's retry in the files.
    pub(super) fn is_new_to_call(&self, state: &State, key: &Key) -> bool {
        let mut known = state.again.values.iter().filter(|(own, _)| own.0 == key.0);
        let wanted = self.target.get(key).filter(|_| key.1 != ORDER);
        wanted.is_some_and(|wanted| {
            !known
                .any(|(_, own)| own.name == wanted.name && values::is_same(Some(own), Some(wanted)))
        })
    }

    /// The files with this value, unless they clone a stateful service, as a number that it shares with another would.
    pub(super) fn solve(
        &self,
        state: &State,
        key: &Key,
        may_couple: bool,
    ) -> Result<State, Failure> {
        let next = (self.edited(state, key, may_couple))
            .or_else(|failure| self.switched(state, key, failure))?;
        let is_cloned = |name: &&String| next.again.instances(name) != state.again.instances(name);
        match self.stateful.iter().find(is_cloned) {
            Some(name) => Err(Failure::Shared(next, name.clone())),
            None => Ok(next),
        }
    }

    /// The files with this value. With `may_couple`, further edits may take back what one does to the same service.
    pub(super) fn edited(
        &self,
        state: &State,
        key: &Key,
        may_couple: bool,
    ) -> Result<State, Failure> {
        let goal = self.goal(state, key).ok_or(Failure::NoPlace)?;
        let known = &state.again;
        let is_count = goal.value.name == "instances" || goal.value.name.starts_with("autoscale.");
        if is_count && self.stateful.contains(&goal.value.subject) {
            return Err(Failure::Stateful(goal.value.subject));
        }
        let own = known.values.get(key).or(beside(&known.values, key));
        let comment = own.map_or("", |own| Origins::new(known.text()).of(own));
        let origin = candidates::place(comment, self.files);
        // A pool has the name of its store in its path.
        let name = match Vec::from_iter(goal.value.name.split('.'))[..] {
            ["pools", _, key] => format!("pools.{key}"),
            _ => goal.value.name.clone(),
        };
        let is_own = |site: &&Site| {
            site.service == goal.value.subject
                && site.value == name
                && site.addition != Addition::Switch
        };
        let mut sites = Vec::from_iter(known.sites.all.iter().filter(is_own));
        if let Some(site) = sites.iter().find(|site| site.addition == Addition::Refused) {
            return Err(Failure::Refused(format!(
                "{}:{} {}",
                site.file, site.lines[0], site.text
            )));
        }
        sites.dedup();
        let old = number(known, &goal.counted).map(|old| (goal.kind, old));
        let all = if origin.is_some() || !comment.starts_with("assumed") {
            candidates::ranked(
                &state.texts,
                known.values.get(key).unwrap_or(&goal.value),
                old,
                origin,
            )
        } else {
            Vec::new()
        };
        let replaced = |is_likely| {
            let own = all.iter().filter(move |one| one.is_likely == is_likely);
            own.map(|one| self.replace(state, &goal, one, &all))
        };
        let added = sites.iter().flat_map(|site| self.add(state, &goal, site));
        let tries = replaced(true).chain(added).chain(replaced(false));
        let (mut unreachable, mut failures) = (None, Vec::new());
        for (is_met, next) in tries.flatten() {
            match is_met.then(|| self.checked(state, next.clone(), &goal.value)) {
                Some(Ok(next)) => return Ok(next),
                Some(Err(failure)) => failures.push(failure),
                None => drop(
                    unreachable.get_or_insert(Failure::Unreachable(next, goal.counted.clone())),
                ),
            }
        }
        let coupled = failures.iter().filter(|_| may_couple).take(3);
        let mended = coupled
            .into_iter()
            .find_map(|it| self.mended(it, key, &goal.value));
        let failure = failures.into_iter().next().or(unreachable);
        mended.ok_or(failure.unwrap_or(Failure::NoPlace))
    }

    fn goal<'k>(&self, state: &State, key: &'k Key) -> Option<Goal<'k>> {
        let (counted, value) = match self.target.get(key) {
            Some(value) => (key.clone(), value.clone()),
            None if key.1.starts_with("0 retry") && beside(self.target, key).is_none() => {
                let (name, text) = ("retry.attempts".to_owned(), "1".to_owned());
                let own = state.again.values.get(key)?.clone();
                (
                    (key.0.clone(), format!("0 {name}")),
                    Value { name, text, ..own },
                )
            }
            None => return None,
        };
        let (kind, number) = value.quantity()?;
        Some(Goal {
            key,
            counted,
            value,
            kind,
            number,
        })
    }

    /// Tries other numbers in the place of one, and of those like it that count for the same value.
    fn replace(&self, state: &State, goal: &Goal<'_>, one: &Candidate, all: &[Candidate]) -> Tried {
        let (own, wanted) = (one.number.value, goal.number);
        let old = number(&state.again, &goal.counted);
        let guesses = match (one.scale, old) {
            (Some(scale), _) => vec![wanted / scale],
            (None, Some(old)) if goal.kind == Dimension::Number => {
                vec![own * wanted / old, own + wanted - old]
            }
            (None, Some(old)) => vec![own * wanted / old],
            (None, None) => vec![wanted],
        };
        // The last shows whether the number counts at all.
        let guesses = [guesses, vec![2.0 * own + 1.0]].concat();
        let edit = |it: &Candidate, twins: &[&Candidate], number| {
            it.edit(twins, number, goal.kind, &state.texts[it.file])
        };
        let start = old.map(|old| (own, old));
        let (is_met, next) = self.guess(state, goal, &guesses, start, &|it| edit(one, &[], it))?;
        let disagreements = state.again.sites.disagreements;
        if is_met && next.again.sites.disagreements <= disagreements {
            return Some((true, next));
        }
        let counts = |twin: &&Candidate| {
            let next =
                edit(twin, &[], 2.0 * own + 1.0).and_then(|it| self.tried(state, &goal.value, it));
            next.is_some_and(|next| next.again.sites.disagreements > disagreements)
        };
        let twins = Vec::from_iter(one.twins(all).filter(counts));
        let together = (!twins.is_empty())
            .then(|| self.guess(state, goal, &guesses, start, &|it| edit(one, &twins, it)));
        let (is_met, next) = together.flatten().unwrap_or((false, next));
        Some((
            is_met && next.again.sites.disagreements <= disagreements,
            next,
        ))
    }

    /// Tries to add a value, in each way in which the lines of a site can be read.
    fn add<'s>(
        &'s self,
        state: &'s State,
        goal: &'s Goal<'_>,
        site: &'s Site,
    ) -> impl Iterator<Item = Tried> + 's {
        let file = self.files.iter().position(|file| file.name == site.file);
        let ways = move |line: usize, text: &str| match (file, line.checked_sub(1)) {
            (Some(file), Some(at)) => {
                additions::candidates(&state.texts[file], at, site.addition, text)
            }
            _ => Vec::new(),
        };
        (0..ways(site.lines[0], &site.text).len()).map(move |way| {
            let edit = |number| {
                let text = numbers::filled(&site.text, number)?;
                let lines = site
                    .lines
                    .iter()
                    .map(|line| ways(*line, &text).into_iter().nth(way));
                let (name, new) = text.trim_end_matches(';').rsplit_once([' ', '='])?;
                Some(Edit {
                    file: file?,
                    lines: lines.collect::<Option<_>>()?,
                    name: name
                        .lines()
                        .last()?
                        .trim()
                        .trim_end_matches(':')
                        .replace("[]", ""),
                    old: None,
                    new: new.to_owned(),
                })
            };
            self.guess(state, goal, &[goal.number], None, &edit)
        })
    }

    /// Tries these numbers, and those that follow from their results if the value is linear in them. `start` is the
    /// number and the value before. `None` if the edit does not change the value.
    fn guess(
        &self,
        state: &State,
        goal: &Goal<'_>,
        first: &[f64],
        start: Option<(f64, f64)>,
        edit: &dyn Fn(f64) -> Option<Edit>,
    ) -> Tried {
        let (mut guesses, mut seen) = (VecDeque::from(first.to_vec()), Vec::new());
        let (old, mut nearest) = (number(&state.again, &goal.counted), None::<(f64, State)>);
        while let Some(guess) = guesses.pop_front().filter(|_| seen.len() < GUESSES) {
            let Some(edit) = edit(guess).filter(|_| !seen.contains(&guess)) else {
                // The next whole number shows what comes near.
                guesses.extend((guess > 0.0 && guess.fract() > 0.0).then_some(guess.ceil()));
                continue;
            };
            seen.push(guess);
            let (is_same, is_added) = (edit.old.as_ref() == Some(&edit.new), edit.old.is_none());
            let Some(next) = self.tried(state, &goal.value, edit) else {
                continue;
            };
            let found = number(&next.again, &goal.counted);
            let is_changed = found != old || !next.again.values.contains_key(goal.key);
            // A retry also goes if the status that it is for becomes another one.
            if guess > 1.0 && !self.target.contains_key(goal.key) && found == Some(1.0) {
                return None;
            }
            if (is_changed || is_same) && self.is_near(&next.again, goal.key) {
                return Some((true, if is_same { state.clone() } else { next }));
            }
            let Some(found) = found.filter(|_| found != old) else {
                if found == old && !is_same && !is_added {
                    break;
                }
                // It may be the default, and retries are one less than attempts.
                guesses.extend((seen.len() == 1).then_some(guess - 1.0));
                continue;
            };
            let wanted = goal.number;
            match start {
                Some((own, old)) => {
                    guesses.push_front(own + (wanted - old) * (guess - own) / (found - old))
                }
                None if nearest.is_none() => {
                    guesses.extend([guess * wanted / found, guess + wanted - found])
                }
                None => {}
            }
            if nearest
                .as_ref()
                .is_none_or(|(off, _)| (found - wanted).abs() < *off)
            {
                nearest = Some(((found - wanted).abs(), next));
            }
        }
        nearest.map(|(_, state)| (false, state))
    }

    /// The files after an edit; `None` if they give no model.
    pub(super) fn tried(&self, state: &State, wanted: &Value, edit: Edit) -> Option<State> {
        let (mut texts, mut edits) = (state.texts.clone(), state.edits.clone());
        let before = Rc::clone(&texts[edit.file]);
        edit.apply(Rc::make_mut(&mut texts[edit.file]));
        edits.push((wanted.path(), edit, before));
        let again = Rc::new(self.import(&texts)?);
        Some(State {
            texts,
            again,
            edits,
        })
    }

    /// The state after an edit, if that changes nothing else.
    pub(super) fn checked(
        &self,
        state: &State,
        next: State,
        goal: &Value,
    ) -> Result<State, Failure> {
        let (old, new) = (&state.again, &next.again);
        if let Some(why) = new.illegal_since(old).cloned() {
            return Err(Failure::Illegal(next, why));
        }
        let wanted = self
            .goals
            .iter()
            .filter_map(|key| self.target.get(key).or(old.values.get(key)));
        let owners = Vec::from_iter(wanted.filter(|it| it.name == goal.name).map(|it| &it.owner));
        for (key @ (service, _), value) in &new.sites.variables {
            let is_own = *service == goal.owner || owners.contains(&service);
            if !is_own && old.sites.variables.get(key) != Some(value) {
                let service = service.clone();
                return Err(Failure::Shared(next, service));
            }
        }
        let origins = [old, new].map(|it| Origins::new(it.text()));
        let is_effect = |key: &&Key| {
            let values = [old, new].map(|it| it.values.get(key));
            let mut comments = values
                .iter()
                .zip(&origins)
                .filter_map(|(it, all)| Some(all.of((*it)?)));
            let is_new = values.iter().any(Option::is_none);
            // Guesses follow from what is known, and defaults come and go with what they are for. So does a request,
            // which is the limit unless it is set.
            let follows = comments.all(|comment| {
                comment.starts_with("assumed") && candidates::place(comment, self.files).is_none()
                    || is_new && (comment.starts_with("default") || key.1.starts_with("requests."))
            });
            let is_code = !is_new && key.0.contains(".endpoints.");
            // A database's `max_connections` is both of these.
            let is_connections = |it: &Value| {
                it.owner == goal.owner && matches!(&*it.name, "workers" | "connections.max")
            };
            let is_twin = is_connections(goal)
                && values
                    .into_iter()
                    .flatten()
                    .any(|it| it.name != goal.name && is_connections(it));
            !follows && !is_twin && !is_code && key.1 != ORDER && !self.is_near(new, key)
        };
        let differences = values::differences(&old.values, &new.values).into_iter();
        match Vec::from_iter(differences.filter(is_effect).cloned()) {
            effects if effects.is_empty() => Ok(next),
            effects => Err(Failure::Coupled(next, effects)),
        }
    }

    /// The files after further edits, which give the other values of the same service or call what they are to have.
    pub(super) fn mended(&self, failure: &Failure, own: &Key, goal: &Value) -> Option<State> {
        let Failure::Coupled(state, effects) = failure else {
            return None;
        };
        let is_own = |key: &Key| key.0 == own.0 || key.0.starts_with(&format!("{}.", goal.base));
        effects.iter().all(is_own).then_some(())?;
        effects.iter().try_fold(state.clone(), |state, key| {
            if self.is_met(&state.again, key) {
                Some(state)
            } else {
                self.edited(&state, key, false).ok()
            }
        })
    }
}

pub(super) fn import(
    files: &[File],
    texts: &[Rc<Vec<Line>>],
    record: &Record,
    shape: &System,
) -> Option<Again> {
    let all = files.iter().zip(texts);
    let all = all.map(|(file, lines)| (&*file.name, file.role, joined(lines)));
    Again::new(&Vec::from_iter(all), record, shape)
}

/// Another value of the same layer, or on the same line.
pub(super) fn beside<'a>(all: &'a Values, (item, name): &Key) -> Option<&'a Value> {
    let layer = name.split('.').next();
    let own = all.range((item.clone(), String::new())..);
    let mut own = own.take_while(|(key, _)| key.0 == *item);
    let found = own.find(|(key, _)| key.1.split('.').next() == layer);
    found.map(|(_, value)| value)
}

/// A call without a retry has one attempt.
fn number(again: &Again, key: &Key) -> Option<f64> {
    match again.values.get(key) {
        Some(value) => Some(value.quantity()?.1),
        None => {
            (key.1 == "0 retry.attempts" && beside(&again.values, key).is_none()).then_some(1.0)
        }
    }
}
