//! Advice in the terms of the files that a model was imported from, or of the libraries that its presets name.

use media::File;
use media::document::{Document, WIDE};
use media::style::Tone;
use study::advice::{Advice, Export, FileChange, Fix};

/// The name of the diff of those files in a result folder.
pub(crate) const DIFF: &str = "files.patch";
const KUSTOMIZE: &str = "kustomize-patches.yaml";

/// The words of a fix, with its drawbacks in brackets.
pub(crate) fn with_price(words: &str, fix: &Fix) -> String {
    match &fix.drawbacks[..] {
        [] => words.to_owned(),
        all => format!("{words} ({})", all.join("; ")),
    }
}

/// What an export changes, and what is left to do by hand.
pub fn export_document(export: &Export) -> Document {
    let write = |doc: &mut Document| {
        if export.changes.is_empty() && export.by_hand.is_empty() {
            doc.paragraph(Tone::Plain, 0, "The files have the values of the model.");
        }
        for (name, tone, text) in lines(export) {
            doc.entry(name, tone, &text);
        }
    };
    Document::write(write)
}

/// `compose.yaml:23  TIMEOUT_MS: "300" → "2000"`.
fn change(it: &FileChange) -> String {
    let (file, line, name, new) = (&it.file, it.line, &it.name, &it.new);
    match &it.old {
        Some(old) => format!("{file}:{line}  {name}: {old} → {new}"),
        None => format!("{file}:{line}  {name}: {new} (added)"),
    }
}

/// The edits, what is left to do by hand, and the notes, each with its label.
pub(crate) fn lines(export: &Export) -> Vec<(&'static str, Tone, String)> {
    let mut lines = Vec::new();
    for one in &export.changes {
        lines.push(("edit", Tone::Plain, change(one)));
    }
    for one in &export.by_hand {
        let text = format!("{}: {}", one.value, one.why);
        lines.push(("by hand", Tone::Warning, text));
    }
    for note in &export.notes {
        lines.push(("note", Tone::Faint, note.clone()));
    }
    lines
}

/// Adds the changes, and how to apply the diff of the advice with this number.
pub(crate) fn write(export: &Export, number: usize, doc: &mut Document) {
    for (name, tone, text) in lines(export) {
        doc.entry(name, tone, &text);
    }
    if !export.diff.is_empty() {
        let (name, command) = (numbered(DIFF, number), &export.apply);
        doc.entry("diff", Tone::Faint, &format!("`{name}`, for `{command}`"));
    }
}

/// The same as a section, for the only advice of a result.
pub(crate) fn section(advice: &Advice, doc: &mut Document) {
    if let Some(export) = &advice.export {
        doc.section("files", "In your files");
        write(export, 1, doc);
        if !export.diff.is_empty() {
            doc.file(DIFF, &export.diff);
        }
    } else if !advice.library.is_empty() {
        doc.section("files", "In your configuration");
        library_blocks(advice, 2, doc);
    }
}

/// Adds the YAML to merge into the configuration of each library. The edits of imported files say the same, and replace it.
pub(crate) fn library_blocks(advice: &Advice, indent: usize, doc: &mut Document) {
    for block in advice.library.iter().filter(|_| advice.export.is_none()) {
        let title = match &*block.policy {
            "" => format!("In {}:", block.library),
            queue if block.library == "Kafka" => format!("The queue `{queue}` in Kafka:"),
            policy => format!("The policy `{policy}` in {}:", block.library),
        };
        doc.paragraph(Tone::Plain, indent, &title);
        if !block.yaml.is_empty() {
            doc.drawing(&WIDE, |page| {
                for line in block.yaml.lines() {
                    page.line(Tone::Plain, indent + 2, &WIDE.printable(line));
                }
            });
        }
        for change in &block.by_hand {
            let text = format!("`{}`: {}", change.value, change.why);
            doc.item(Tone::Warning, indent + 2, &text);
        }
    }
}

/// The patches of the advice with this number: that of the model, and those of its files.
pub(crate) fn patches(advice: &Advice, number: usize) -> Vec<File> {
    let export = advice.export.as_ref();
    let texts = [
        (PATCH, advice.patch.as_ref()),
        (DIFF, export.map(|it| &it.diff).filter(|it| !it.is_empty())),
        (KUSTOMIZE, export.and_then(|it| it.kustomize.as_ref())),
    ];
    let file = |(name, text): (_, Option<&String>)| {
        Some(File::new(
            &numbered(name, number),
            text?.clone().into_bytes(),
        ))
    };
    texts.into_iter().filter_map(file).collect()
}

/// `model.patch`, `model-2.patch`.
fn numbered(name: &str, number: usize) -> String {
    match number {
        1 => name.to_owned(),
        _ => name.replace('.', &format!("-{number}.")),
    }
}

/// The name of the patch in a result folder.
pub(crate) const PATCH: &str = "model.patch";

/// The command and the patch, if anything changes.
pub(crate) fn to_try(advice: &Advice, doc: &mut Document) {
    if let Some(command) = &advice.command {
        doc.section("advice", "To try it");
        doc.command(command);
        if let Some(patch) = &advice.patch {
            doc.file(PATCH, patch);
        }
        section(advice, doc);
    }
}

/// The warning about advice that has no patch.
pub(crate) fn missing_patch(advice: &Advice) -> Option<String> {
    let is_missing = advice.command.is_some() && advice.patch.is_none();
    let why = "there is no patch: the file has these values already, or cannot be edited in place";
    is_missing.then(|| why.to_owned())
}
