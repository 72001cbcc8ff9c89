//! `[NAME:] PATH=VALUE[; PATH=VALUE]…`: one variant of a model in a comparison.

use super::split_outside_brackets;
use model::Set;
use std::str::FromStr;

/// Changes of a model.
#[derive(Clone, PartialEq, Debug)]
pub struct Variant {
    /// Its name, if it has one.
    #[doc(hidden)]
    pub name: Option<String>,
    /// At least one.
    #[doc(hidden)]
    pub sets: Vec<Set>,
}

impl FromStr for Variant {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, rest) = split_name(text);
        if name == Some("") {
            return Err(format!("the name before `:` is empty in `{text}`"));
        }
        let sets: Result<Vec<Set>, _> = split_outside_brackets(rest, ';')
            .filter(|part| !part.trim().is_empty())
            .map(str::parse)
            .collect();
        let sets = sets.map_err(|error: model::SetError| error.to_string())?;
        if let Some(second) = sets.iter().find_map(change_after_comma) {
            return Err(format!(
                "separate changes with `;`: there is a comma before `{second}`"
            ));
        }
        if sets.is_empty() {
            return Err("expected PATH=VALUE, found nothing".to_owned());
        }
        Ok(Self {
            name: name.map(str::to_owned),
            sets,
        })
    }
}

/// Paths have no colon, so that one before the first `=` ends a name. So does a later one that a change follows, as in
/// `workers=8: services.api.workers=8`.
fn split_name(text: &str) -> (Option<&str>, &str) {
    let name = split_outside_brackets(text, ':').next().unwrap_or(text);
    let is_change = |rest: &str| {
        let path = rest.strip_prefix(' ').and_then(|it| it.split_once('='));
        path.is_some_and(|(path, _)| !path.trim().contains(' '))
    };
    match (text.split_once(':'), text[name.len()..].strip_prefix(':')) {
        (Some((name, rest)), _) if !name.contains('=') => (Some(name.trim()), rest),
        (_, Some(rest)) if is_change(rest) => (Some(name.trim()), rest),
        _ => (None, text),
    }
}

/// A second change that a comma has made a part of the value of the first.
fn change_after_comma(set: &Set) -> Option<Set> {
    let mut parts = split_outside_brackets(&set.value, ',').skip(1);
    let is_path = |set: &Set| set.path.contains('.') && !set.path.contains(' ');
    parts.find_map(|part| part.parse().ok().filter(is_path))
}
