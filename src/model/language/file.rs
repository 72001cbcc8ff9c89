//! Reads a model file: its text, its `--set`s and its assumptions, then the sections.

use crate::language::reader::Reader;
use crate::language::{assumptions, root};
use crate::syntax::files::{Files, Folder, MAX_FILE};
use crate::syntax::problem::Span;
use crate::syntax::report::Report;
use crate::syntax::set::{self, Set};
use crate::syntax::sources::{Sources, read_file};
use crate::syntax::tree::Node;
use crate::types::Loaded;
use policy::custom::Registry;
use std::path::Path;

/// Reads a model file and the CSV files that it names.
///
/// # Errors
/// All mistakes of the file and of the sets, or why the file cannot be read.
pub fn load(path: &Path, sets: &[Set]) -> Result<Loaded, Report> {
    let name = path.display().to_string();
    read(&read_file(path)?, &name, &Folder::containing(path), sets)
}

/// Reads a model from its text; `name` is the file's, for messages and for a model without a name.
///
/// # Errors
/// All mistakes of the text and of the sets.
pub fn read(text: &str, name: &str, files: &dyn Files, sets: &[Set]) -> Result<Loaded, Report> {
    read_with(text, name, files, sets, &Registry::new())
}

/// [`read`], for models that name policies of other crates.
///
/// # Errors
/// All mistakes of the text and of the sets.
pub fn read_with(
    text: &str,
    name: &str,
    files: &dyn Files,
    sets: &[Set],
    registry: &Registry,
) -> Result<Loaded, Report> {
    let sources = Sources::new(text, name, sets);
    let mut cx = root::reader(files, registry);
    if text.len() as u64 > MAX_FILE {
        cx.problem(
            Span::START,
            format!("the model is larger than {} MiB", MAX_FILE >> 20),
        );
        return Err(sources.report(cx.problems));
    }
    let required = "a model has at least `services` and `workloads`";
    let tree = sources.parse(required, &mut cx.problems)?;
    read_tree(tree, sources, name, sets, Ends::Checked, cx)
}

pub(super) fn file_stem(name: &str) -> String {
    let stem = Path::new(name).file_stem();
    stem.map_or_else(|| name.into(), |stem| stem.to_string_lossy().into())
}

/// Whether a model is also read with the other values of its assumptions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ends {
    Checked,
    Unchecked,
}

/// Reads a model from the tree of its text.
pub(super) fn read_tree(
    mut tree: Node,
    mut sources: Sources,
    name: &str,
    sets: &[Set],
    ends: Ends,
    mut cx: Reader<'_>,
) -> Result<Loaded, Report> {
    sources.texts[0].tree = Some(tree.clone());
    for (index, set) in sets.iter().enumerate() {
        let source = index + 1;
        sources.texts[source].tree = set::apply(
            &mut tree,
            set,
            &sets[..index],
            source as u32,
            &mut cx.problems,
        );
    }
    for (set, source) in sets.iter().zip(1..) {
        let end = set.path.len() as u32;
        let (file, at) = (
            sources.texts[0].tree.as_ref(),
            Span {
                source,
                end,
                ..Span::START
            },
        );
        cx.problems
            .extend(file.and_then(|file| set::unused_name(file, &tree, &set.path, at)));
    }
    drop_extensions(&mut tree);
    sources.scenarios = tree.get("scenarios").cloned();
    sources.decisions = tree.get("decisions").cloned();
    let assumed = assumptions::settle(&mut tree, &mut cx);

    let model = root::read(&tree, &file_stem(name), &mut cx);
    if ends == Ends::Checked && cx.problems.is_empty() {
        assumptions::check_ends(&tree, &assumed, &mut cx);
    }
    match model {
        Some(mut model) if cx.problems.is_empty() => {
            sources.tree = Some(tree);
            model.written.sources = Some(sources.clone().into());
            sources.assumptions = assumed.into_iter().map(|one| one.assumption).collect();
            sources.notes = cx.notes;
            Ok(Loaded { model, sources })
        }
        _ => Err(sources.report(cx.problems)),
    }
}

/// Top-level keys with this prefix are ignored, so that they can hold anchors.
const EXTENSION: &str = "x-";

/// Removes the keys that only hold anchors.
pub(crate) fn drop_extensions(tree: &mut Node) {
    tree.remove_keys(|key| key.starts_with(EXTENSION));
}
