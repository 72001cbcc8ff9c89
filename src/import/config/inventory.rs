//! All documents of all files, listed before any reader sees them. Whatever no reader accounts for goes into the ledger,
//! so that none can drop a timeout by leaving out the document that has it.

use super::document::unread::{failure_handling_in, harmless, is_of_container};
use super::files::{Files, file_name};
use sorted::SortedSet;
use std::ops::Range;
use system::notation::Words;
use system::roles::is_monitoring;
use system::{System, Weight};

/// Why a document is left out although its file could be read.
const UNUSED: &str = "left out, as no imported service is known to run with it; if one does, import it in place of its alternatives";

#[derive(Default)]
pub(super) struct Inventory {
    documents: Vec<Document>,
    /// The names that any file uses as `${NAME}`.
    placeholders: SortedSet<String>,
}

struct Document {
    file: String,
    lines: Range<usize>,
    /// Its keys about failure handling, with their lines.
    keys: Vec<(String, usize)>,
    /// Why its file could not be read.
    refusal: Option<String>,
}

impl Inventory {
    /// Lists the documents of a file that was read.
    pub(super) fn add(&mut self, file: &str, text: &str) {
        let is_end = |c: char| !c.is_ascii_alphanumeric() && c != '_';
        let names = text
            .split("${")
            .skip(1)
            .filter_map(|rest| rest.split(is_end).next());
        self.placeholders.extend(names.map(str::to_owned));
        let mut start = 1;
        for part in text.split("\n---").flat_map(|part| part.split("\n#---")) {
            let lines = start..start + part.matches('\n').count() + 1;
            let keys = failure_handling_in(part, start);
            start = lines.end;
            if !keys.is_empty() {
                self.documents.push(Document {
                    file: file.to_owned(),
                    lines,
                    keys,
                    refusal: None,
                });
            }
        }
    }

    /// Lists a file that was not read, unless it is harmless. One that `is_unknown` is neither broken nor a template.
    pub(super) fn add_refused(&mut self, file: &str, text: &str, why: &str, is_unknown: bool) {
        const CONFIGURATION: Words =
            Words("application appsettings bootstrap config compose settings conf cfg");
        if is_of_tool(file, text) {
            return;
        }
        let keys = failure_handling_in(text, 1);
        let is_configuration = file_name(file)
            .split(['.', '-', '_'])
            .any(|word| CONFIGURATION.has(word));
        if !keys.is_empty() || is_configuration || !is_unknown && super::templates::is_yaml(file) {
            let refusal = Some(format!("left out: {why}"));
            self.documents.push(Document {
                file: file.to_owned(),
                lines: 0..usize::MAX,
                keys,
                refusal,
            });
        }
    }

    /// Enters the documents that no reader has accounted for.
    pub(super) fn close(self, files: &Files, system: &mut System) {
        // A variable is judged where a container gets it, or a setting refers to it.
        let variables = files.programs.iter().flat_map(|program| &program.variables);
        let judged =
            SortedSet::from_iter(variables.map(|(name, _)| name).chain(&self.placeholders));
        for Document {
            file,
            lines,
            mut keys,
            refusal,
        } in self.documents
        {
            if files.variables.iter().any(|(name, _)| *name == file) {
                keys.retain(|(key, _)| !judged.contains(key));
            }
            if system.ledger.has_settled(&file, lines) || keys.is_empty() && refusal.is_none() {
                continue;
            }
            let weight = if keys.iter().all(|(key, _)| is_of_container(key)) {
                Weight::Unknown
            } else {
                Weight::FailureHandlingElsewhere
            };
            system
                .ledger
                .enter(weight, refusal.as_deref().unwrap_or(UNUSED), &file, keys);
        }
        system.note_ledger();
    }
}

/// Whether a file is for building, testing, documenting or monitoring the system.
pub(super) fn is_of_tool(path: &str, text: &str) -> bool {
    let name = file_name(path).to_ascii_lowercase();
    let stem = name.split('.').next().unwrap_or_default();
    let is_typical = |line: &str| {
        let key = line
            .strip_prefix("  \"")
            .unwrap_or(line)
            .split(['"', ':'])
            .next();
        key.is_some_and(|key| Words(harmless::KEYS_OF_TOOLS).has(key))
    };
    name.split(['.', '-', '_'])
        .any(|word| Words(harmless::FILES).has(word))
        || path
            .rsplit(['/', '\\'])
            .skip(1)
            .any(|folder| Words(harmless::FOLDERS).has(folder))
        || is_monitoring(stem, None)
        || text.lines().any(is_typical)
}
