//! `[NAME:] PATH=VALUE[; PATH=VALUE]…`: one variant of a model in a comparison.

use super::split_outside_brackets;
use model::Set;
use std::str::FromStr;

/// Changes of a model.
#[derive(Clone, PartialEq, Debug)]
pub struct Variant {
    /// Its name, if it has one.
    pub(crate) name: Option<String>,
    /// At least one.
    pub(crate) sets: Vec<Set>,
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

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<(Option<String>, Vec<String>), String> {
        let variant: Variant = text.parse()?;
        let sets = variant.sets.iter().map(Set::to_string).collect();
        Ok((variant.name, sets))
    }

    #[test]
    fn names_and_several_changes() {
        let one = |set: &str| vec![set.to_owned()];
        assert_eq!(read("a.b=3"), Ok((None, one("a.b=3"))));
        let (name, sets) = read("no retries: a.b=1 ; c=2s").unwrap();
        assert_eq!(
            (name.unwrap(), sets),
            ("no retries".into(), vec!["a.b=1".into(), "c=2s".into()])
        );
        assert_eq!(read("n=8: a.n=8"), Ok((Some("n=8".into()), one("a.n=8"))));
        assert_eq!(read("a.b=c: 1"), Ok((None, one("a.b=c: 1"))));
        let layers = "p=[{fallback: {}}, {timeout: 1s}]";
        assert_eq!(read(layers), Ok((None, one(layers))));
        let quoted = "p={a: 'x;y', b: [1; 2]}";
        assert_eq!(read(quoted), Ok((None, one(quoted))));
    }

    #[test]
    fn a_comma_does_not_separate_changes() {
        assert!(read("a.b=1, c.d=2s").is_err_and(|hint| hint.contains("`;`")));
        assert!(read("a.b={c: 1, d: 'e.f=2'}").is_ok());
    }

    #[test]
    fn a_variant_without_changes_is_refused() {
        for text in ["", "name:", ": a=1", "name: a", "a=", "a=1; b"] {
            assert!(read(text).is_err(), "{text}");
        }
    }
}
