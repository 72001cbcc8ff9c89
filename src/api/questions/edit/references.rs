//! Renames and removes parts of a model. The reader finds what refers to them: each reference becomes a mistake with a place.

use crate::{Error, Project};
use model::{Document, Location, Report, Template};
use sorted::Order;

/// The most rounds of reading and mending.
const MAX_ROUNDS: usize = 500;

/// The text of a project's model while it is changed.
pub(super) struct Draft<'a> {
    pub(super) project: &'a Project,
    pub(super) text: String,
    /// What went with the parts that were removed, in words.
    pub(super) removed: Vec<String>,
}

impl<'a> Draft<'a> {
    pub(super) fn new(project: &'a Project, text: String) -> Self {
        Self {
            project,
            text,
            removed: Vec::new(),
        }
    }

    pub(super) fn document(&self) -> Result<Document, Error> {
        Document::new(self.text.clone())
            .ok_or_else(|| self.template().map_or_else(Error::from, |_| refusal()))
    }

    pub(super) fn template(&self) -> Result<Template, Report> {
        self.project
            .template_of(self.text.clone(), &self.project.file)
    }

    pub(super) fn write(
        &mut self,
        change: &dyn Fn(Document) -> Option<Document>,
    ) -> Result<(), Error> {
        self.text = change(self.document()?).ok_or_else(refusal)?.into_text();
        Ok(())
    }

    pub(super) fn check_model(&self) -> Result<(), Report> {
        self.template()?.loaded(&[]).map(drop)
    }

    fn check_with_variants(&self) -> Result<(), Report> {
        let template = self.template()?;
        template.scenarios(&template.loaded(&[])?).map(drop)
    }

    /// The key and the message of each.
    pub(super) fn errors_of_variants(&self) -> Vec<(String, String)> {
        let report = self.check_with_variants().err();
        let all = report.iter().flat_map(Report::diagnostics);
        Vec::from_iter(all.map(|it| (it.key().to_owned(), it.message().to_owned())))
    }

    /// Renames the part that is defined at `key`, and all references to it.
    pub(super) fn rename(&mut self, key: Location, old: &str, new: &str) -> Result<(), Error> {
        let mut places = Vec::from_iter(self.name_at(&key, old));
        for _ in 0..MAX_ROUNDS {
            places.order();
            places.dedup();
            for at in places.into_iter().rev() {
                self.text.replace_range(at..at + old.len(), new);
            }
            let Err(report) = self.check_with_variants() else {
                break;
            };
            let mistakes = report.diagnostics().iter();
            places = Vec::from_iter(mistakes.filter_map(|it| self.name_at(it.location(), old)));
            if places.is_empty() {
                break;
            }
        }
        Ok(self.check_model()?)
    }

    /// The offset of a name in the word at a place, as in `web`, `web.page` and the instance `web-2`.
    fn name_at(&self, place: &Location, name: &str) -> Option<usize> {
        let lines = self.text.split_inclusive('\n');
        let line: usize = lines.take(place.line - 1).map(str::len).sum();
        let start = line + self.text[line..].char_indices().nth(place.column - 1)?.0;
        let word = self.text[start..].split(['\n', ',', '#']).next()?;
        let mut offset = start;
        word.split_inclusive(|letter| !is_of_name(letter))
            .find_map(|piece| {
                offset += piece.len();
                let rest = piece
                    .trim_end_matches(|letter| !is_of_name(letter))
                    .strip_prefix(name)?;
                let is_instance = rest
                    .strip_prefix('-')
                    .is_some_and(|it| it.parse::<u32>().is_ok());
                (rest.is_empty() || is_instance).then_some(offset - piece.len())
            })
    }

    /// Removes the entries that a removal has made invalid. Never removes a service.
    pub(super) fn prune(&mut self) -> Result<(), Error> {
        for _ in 0..MAX_ROUNDS {
            let Err(report) = self.check_model() else {
                break;
            };
            let keys = Vec::from_iter(report.diagnostics()[0].key().split('.'));
            let element = keys.iter().rposition(|key| key.parse::<usize>().is_ok());
            let (length, words) = match (&keys[..], element) {
                (["workloads" | "services"], _) => {
                    let why = "a model needs users, and a service that they call";
                    return Err(Error::input(why).help("first connect users to another service"));
                }
                ([""] | ["services", _], _) => break,
                (["workloads", name, ..], _) => (2, format!("the users `{name}`")),
                (["queues", name] | ["queues", name, "consumer"], _) => {
                    (2, format!("the queue `{name}`"))
                }
                (["stores", name, ..], _) => (2, format!("the store `{name}`")),
                (["services", name, "endpoints", ..], Some(at @ 4..)) => {
                    (at + 1, format!("a step of `{name}`"))
                }
                (["faults", _, ..], _) => (2, "a fault".to_owned()),
                (_, Some(at @ 1..)) => (at + 1, format!("an entry of `{}`", keys[..at].join("."))),
                _ => (keys.len(), format!("`{}`", keys.join("."))),
            };
            let old = self.text.clone();
            self.write(&|document| document.remove(&keys[..length].join(".")))?;
            if self.text == old {
                break;
            }
            self.removed.push(words);
        }
        Ok(self.check_model()?)
    }

    /// Removes the sets and faults of scenarios and options that have a new error.
    pub(super) fn prune_variants(&mut self, known: &[(String, String)]) -> Result<(), Error> {
        for _ in 0..MAX_ROUNDS {
            let (document, errors) = (self.document()?, self.errors_of_variants());
            let mut new = errors
                .iter()
                .filter(|(_, message)| known.iter().all(|(_, old)| old != message));
            let found = new.find_map(|(key, _)| {
                let keys = document.keys(key);
                let (length, words) = match &Vec::from_iter(keys.iter().map(String::as_str))[..] {
                    ["scenarios", name, "faults", _, ..] => {
                        (4, format!("a fault of the scenario `{name}`"))
                    }
                    ["scenarios", name, "set", "faults", _, ..] => {
                        (5, format!("a fault of the scenario `{name}`"))
                    }
                    ["scenarios", name, "set", path, ..] => {
                        (4, format!("`{path}` of the scenario `{name}`"))
                    }
                    ["decisions", _, "options", name, path, ..] => {
                        (5, format!("`{path}` of the option `{name}`"))
                    }
                    _ => return None,
                };
                Some((keys[..length].join("."), words))
            });
            let Some((path, words)) = found else { break };
            self.write(&|document| document.remove(&path))?;
            self.removed.push(words);
        }
        Ok(())
    }
}

pub(super) fn refusal() -> Error {
    Error::input("this cannot be written here").help("change it in the model's text")
}

pub(super) fn is_of_name(letter: char) -> bool {
    letter.is_alphanumeric() || matches!(letter, '-' | '_')
}
