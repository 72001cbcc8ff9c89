//! What the files have and the model lacks. Each entry ends as a note and, unless it is harmless, as a doubt.

use super::{Note, System};
use sorted::{SortedMap, SortedSet};

/// Every command repeats the doubts, so more than this many with one reason become a single one.
const MAX_DOUBTS_PER_REASON: usize = 6;
/// A doubt names so many keys, which is enough for a retry and a circuit breaker. The notes have all.
const MAX_KEYS_PER_DOUBT: usize = 30;
/// So many lines are given, as a long manifest may have a key in each object.
const MAX_LINES: usize = 6;

/// How much it matters that something is left out; the most comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Weight {
    /// It is a timeout, a retry, a circuit breaker or a limit.
    FailureHandling,
    /// It is one of these in a file or a document that is left out as a whole.
    FailureHandlingElsewhere,
    /// It is a probe, or the resources of a container. Nearly all manifests have some that a model lacks.
    Container,
    /// It may change the results in another way.
    Unknown,
    Harmless,
}

/// The keys of a file, each with its lines.
type Keys = SortedMap<String, SortedSet<usize>>;

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Ledger {
    /// By weight and reason, and then by file.
    left_out: SortedMap<(Weight, String), SortedMap<String, Keys>>,
    /// By file: the lines whose values are accounted for.
    settled: SortedMap<String, SortedSet<usize>>,
}

impl Ledger {
    /// Enters keys of a file with their lines. Without any, the entry is about the whole file.
    pub fn enter(
        &mut self,
        weight: Weight,
        reason: &str,
        file: &str,
        keys: impl IntoIterator<Item = (String, usize)>,
    ) {
        let files = self
            .left_out
            .entry((weight, reason.to_owned()))
            .or_default();
        let known = files.entry(file.to_owned()).or_default();
        for (key, line) in keys {
            known.entry(key).or_default().insert(line);
        }
    }

    pub fn settle(&mut self, file: &str, line: usize) {
        match self.settled.get_mut(file) {
            Some(lines) => lines.insert(line),
            None => self
                .settled
                .entry(file.to_owned())
                .or_default()
                .insert(line),
        };
    }

    /// Whether any of these lines is accounted for.
    pub fn has_settled(&self, file: &str, lines: std::ops::Range<usize>) -> bool {
        self.settled
            .get(file)
            .is_some_and(|settled| settled.range(lines).next().is_some())
    }

    /// The doubts of one weight. Those with the same text are still to be joined.
    pub(super) fn doubts(&self, weight: Weight) -> Vec<Note> {
        let mut doubts = Vec::new();
        for ((_, reason), files) in self.left_out.iter().filter(|((own, _), _)| *own == weight) {
            let distinct =
                SortedSet::from_iter(files.values().map(|keys| Vec::from_iter(keys.keys())));
            let is_single = weight >= Weight::Container || distinct.len() > MAX_DOUBTS_PER_REASON;
            let shared =
                is_single.then(|| with_keys(reason, distinct.into_iter().flatten().collect()));
            for (file, keys) in files {
                let text = shared
                    .clone()
                    .unwrap_or_else(|| with_keys(reason, keys.keys().collect()));
                let lines = SortedSet::from_iter(keys.values().flatten());
                // Of several files, each has room for one line only.
                let lines = lines
                    .iter()
                    .take(if files.len() == 1 { MAX_LINES } else { 1 });
                let places = lines
                    .map(|line| format!("{file}:{line}"))
                    .chain(keys.is_empty().then(|| file.clone()));
                doubts.extend(places.map(|about| Note {
                    about,
                    text: text.clone(),
                }));
            }
        }
        doubts
    }
}

fn with_keys(reason: &str, keys: SortedSet<&String>) -> String {
    let shown = keys
        .iter()
        .take(MAX_KEYS_PER_DOUBT)
        .map(|key| format!("`{key}`"));
    let shown = Vec::from_iter(shown).join(", ");
    match keys.len() {
        0 => reason.to_owned(),
        1..=MAX_KEYS_PER_DOUBT => format!("{reason}. The model lacks {shown}"),
        all => format!(
            "{reason}. The model lacks {shown} and {} more, which `import --verbose` lists",
            all - MAX_KEYS_PER_DOUBT
        ),
    }
}

impl System {
    /// Notes all keys in the ledger with their lines.
    pub fn note_ledger(&mut self) {
        let with_lines = |(key, lines): (&String, &SortedSet<usize>)| {
            let shown = Vec::from_iter(lines.iter().take(MAX_LINES).map(usize::to_string));
            let more = if lines.len() > shown.len() {
                ", …"
            } else {
                ""
            };
            format!("`{key}` ({}{more})", shown.join(", "))
        };
        for ((weight, _), files) in &self.ledger.left_out {
            let effect = if *weight == Weight::Harmless {
                "harmless by its name"
            } else {
                "may change the results"
            };
            for (file, keys) in files.iter().filter(|(_, keys)| !keys.is_empty()) {
                let keys = Vec::from_iter(keys.iter().map(with_lines)).join(", ");
                let text = format!("not read, and {effect} (line): {keys}");
                self.notes.push(Note {
                    about: file.clone(),
                    text,
                });
            }
        }
    }
}
