//! Why a value is in no diff, and what to do by hand.

use super::file::{Edit, File, Line};
use super::search::{Failure, State};
use super::secrets;
use super::values::{Value, is_call};

/// `compose.yaml:23`.
pub(super) fn place(files: &[File], edit: &Edit, before: &[Line]) -> String {
    format!(
        "{}:{}",
        files[edit.file].path, before[edit.lines[0].0].number
    )
}

/// `change `replicas` from 2 to 3`.
pub(super) fn action(edit: &Edit) -> String {
    let (name, new) = (&edit.name, &edit.new);
    match &edit.old {
        Some(old) => format!("change `{name}` from {old} to {new}"),
        None => format!("add `{name}` with {new}"),
    }
}

/// Why an edit that gives the value must not be in a diff.
pub(super) fn obstacle(files: &[File], edit: &Edit, before: &[Line]) -> Option<String> {
    let (held, place) = (secrets::held(before), place(files, edit, before));
    if (edit.lines.iter()).any(|(at, text)| held[*at] && !text.starts_with(&before[*at].text)) {
        let new = &edit.new;
        return Some(format!(
            "{place} holds a secret, which no diff shows: write {new} there"
        ));
    }
    let file = &files[edit.file];
    for (at, text) in &edit.lines {
        let old = &before[*at].text;
        // A line stays out of the diff if others are only added behind it.
        let is_kept = old.ends_with('\n') && text.starts_with(old);
        if !is_kept && !file.can_show(old) {
            let action = action(edit);
            return Some(format!(
                "{place} is not ASCII, so a diff would not apply: {action}"
            ));
        }
    }
    Some(format!(
        "{} {}. At {place}, {}",
        file.path,
        file.obstacle?,
        action(edit)
    ))
}

/// `comment` is that of the value in the model.
pub(super) fn of(
    failure: &Failure,
    files: &[File],
    wanted: Option<&Value>,
    comment: &str,
) -> String {
    let setting = |state: &State| match state.edits.last() {
        Some((_, edit, before)) if secrets::held(before)[edit.lines[0].0] => {
            place(files, edit, before)
        }
        Some((_, edit, before)) => format!("`{}` at {}", edit.name, place(files, edit, before)),
        None => String::new(),
    };
    match failure {
        Failure::Stateful(service) => format!(
            "{service} is stateful, so another container would not share its data. It needs a standby, read replicas \
             or a larger machine: set that up as its manual describes"
        ),
        Failure::Refused(why) => why.clone(),
        Failure::Illegal(state, why) => format!("{} cannot give it: {why}", setting(state)),
        Failure::Unreachable(state, key) => {
            let near = state.again.values.get(key).map_or("", |it| &it.text);
            format!(
                "no number for {} gives it: set one that it can give, such as {near}",
                setting(state)
            )
        }
        Failure::Shared(state, service) => format!(
            "{} is shared with {service}: give this service its own, or set the value for all",
            setting(state)
        ),
        Failure::Coupled(state, keys) => {
            let shown = keys
                .iter()
                .take(3)
                .map(|key| match state.again.values.get(key) {
                    Some(it) if is_call(&key.0) => format!(
                        "`{}: {}` where {}",
                        it.name,
                        it.text,
                        key.0.replacen(
                            " calls ",
                            if it.owner.is_empty() {
                                "users call "
                            } else {
                                " calls "
                            },
                            1
                        )
                    ),
                    Some(it) => format!("`{}={}`", it.path(), it.text),
                    None => format!("no `{}`", key.1.rsplit(' ').next().unwrap_or_default()),
                });
            let shown = Vec::from_iter(shown).join(", ");
            format!(
                "{} would also give {shown}: set that in the model, too, or separate them in the file",
                setting(state)
            )
        }
        Failure::NoPlace => no_place(wanted, comment),
    }
}

fn no_place(wanted: Option<&Value>, comment: &str) -> String {
    let (kind, rest) = comment.split_once(": ").unwrap_or_default();
    let place = rest.split(';').next().unwrap_or_default();
    let is_number = wanted.is_some_and(|it| it.quantity().is_some());
    match kind {
        "declared" if wanted.is_none() => {
            format!("the model no longer has it: remove it at {place}")
        }
        "declared" if is_number => {
            format!("no number at {place} sets it: change what it follows from there")
        }
        "declared" => format!("this change cannot be written: make it at {place}"),
        "measured" => {
            "it was measured, and no file sets it: change it in the code, or where the system runs"
                .into()
        }
        "default" => format!(
            "no imported file sets it (default: {rest}): set it in the code or in its settings"
        ),
        _ => {
            "no imported file has it: make the change in the code, or where the system runs".into()
        }
    }
}
