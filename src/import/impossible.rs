//! Values of the files that the model language does not allow.

use crate::write::place;
use model::{Diagnostic, DiagnosticKind, Report};
use system::{Origin, System, Unreadable};

/// The errors in a model, each with the comment that gives the origin of its line.
fn with_origins<'a>(
    model: &'a str,
    report: &'a Report,
) -> impl Iterator<Item = (&'a Diagnostic, &'a str)> + Clone {
    report.diagnostics().iter().filter_map(|error| {
        let line = model.lines().nth(error.location().line.checked_sub(1)?)?;
        Some((error, line.split_once("  # ")?.1))
    })
}

/// The origin in a comment and the error at that place, if it is in a file.
fn in_file((error, comment): (&Diagnostic, &str)) -> Option<(Origin, Unreadable)> {
    let origin = Origin::Declared(comment.strip_prefix("declared: ")?.to_owned());
    let (name, line) = place(&origin)?;
    let (name, key) = (name.to_owned(), error.key().rsplit('.').next()?);
    let message = format!(
        "this becomes `{key}` in the model: {}; correct it",
        error.message()
    );
    Some((
        origin,
        Unreadable {
            name,
            line,
            message,
        },
    ))
}

/// Replaces such values by doubts if their files were only `found` in a folder. Returns whether there were any.
pub(crate) fn withdraw(
    model: &str,
    report: &Report,
    found: &[String],
    system: &mut System,
) -> bool {
    let mut has_changed = false;
    for (origin, error) in with_origins(model, report).filter_map(in_file) {
        if found.contains(&error.name) && remove(&origin, system) {
            system.doubt(
                format!("{}:{}", error.name, error.line),
                format!("left out: {}", error.message),
            );
            has_changed = true;
        }
    }
    has_changed
}

/// Removes the values with this origin, and returns whether there were any.
fn remove(origin: &Origin, system: &mut System) -> bool {
    let mut has_any = false;
    let mut goes = |own: &Origin| {
        has_any |= own == origin;
        own == origin
    };
    for service in &mut system.services {
        service.keys.retain(|(_, value)| !goes(&value.origin));
        service.instances.take_if(|count| goes(&count.origin));
        service.autoscaler.take_if(|scaler| goes(&scaler.origin));
    }
    for settings in &mut system.settings {
        settings.layers.retain(|(_, layer)| !goes(&layer.origin));
    }
    for queue in &mut system.queues {
        queue.keys.retain(|_, value| !goes(&value.origin));
    }
    system.faults.retain(|fault| !goes(&fault.origin));
    has_any
}

/// Why the files are refused. A value that a file declares comes first, as others may follow from it.
pub(crate) fn refusal(model: &str, report: &Report) -> Option<Unreadable> {
    // Other errors are those of the importer.
    let mut invalid = with_origins(model, report)
        .filter(|(error, _)| error.kind() == DiagnosticKind::InvalidValue);
    if let Some((_, refusal)) = invalid.clone().find_map(in_file) {
        return Some(refusal);
    }
    let (error, origin) = invalid.next()?;
    let message = format!(
        "`{}` of the model follows from them ({origin}): {}; look for a wrong number or unit, and \
         please report this if there is none",
        error.key(),
        error.message()
    );
    Some(Unreadable::of("these files", message))
}
