//! Which requests the frontends of HAProxy give to which backend.

use super::{Section, scope};
use system::Paths;

/// The positions of the backends with the paths that lead to them, in the order in which HAProxy tries them. A rule
/// that does not depend on the path alone comes last, with all paths.
pub(super) fn of_frontends<'a>(sections: &'a [Section<'a>]) -> Vec<(usize, Paths)> {
    let backends = || (0..sections.len()).filter(|at| sections[*at].is(&["backend", "listen"]));
    // A name with `%[…]` is computed for each request, and may be any.
    let named = |name: &'a str| {
        backends().filter(move |at| sections[*at].name() == name || name.contains('%'))
    };
    let (mut routes, mut defaults, mut others) = (Vec::new(), Vec::new(), Vec::new());
    for (at, section) in sections.iter().enumerate() {
        if !section.is(&["frontend", "listen"]) {
            continue;
        }
        section.own().all("bind");
        for rule in section.own().all("use_backend") {
            let paths = paths(rule.words.get(2..).unwrap_or_default(), section);
            for backend in named(rule.word(1)) {
                match &paths {
                    Some(paths) => routes.extend(paths.iter().map(|one| (backend, one.clone()))),
                    None => others.push(backend),
                }
            }
        }
        match scope(sections, at).get("default_backend") {
            Some(rule) => defaults.extend(named(rule.word(1))),
            None => defaults.extend(section.is(&["listen"]).then_some(at)),
        }
    }
    // The frontends may be in another file.
    if !sections.iter().any(|section| section.is(&["frontend"])) {
        others.extend(backends());
    }
    for backend in defaults.into_iter().chain(others) {
        if !routes.contains(&(backend, Paths::all())) {
            routes.push((backend, Paths::all()));
        }
    }
    routes
}

/// The paths that meet a condition, if it is one test of the path.
fn paths<'a>(condition: &[&str], section: &'a Section<'a>) -> Option<Vec<Paths>> {
    match condition {
        ["if", "{", test @ .., "}"] if !test.contains(&"}") => tested(test),
        ["if", name] => {
            let mut acls = section.own().0;
            acls.retain(|acl| acl.words.starts_with(&["acl", name]));
            let tests = acls.iter().map(|acl| tested(&acl.words[2..]));
            let paths = tests.collect::<Option<Vec<_>>>()?.concat();
            acls.iter().for_each(|acl| acl.take());
            (!paths.is_empty()).then_some(paths)
        }
        _ => None,
    }
}

fn tested(test: &[&str]) -> Option<Vec<Paths>> {
    let test: Vec<&str> = test.iter().copied().filter(|word| *word != "-i").collect();
    let (kind, values) = match &*test {
        ["path" | "url", "-m", kind, values @ ..] => (*kind, values),
        ["path" | "url", values @ ..] => ("str", values),
        [name, values @ ..] => (
            name.strip_prefix("path_").or(name.strip_prefix("url_"))?,
            values,
        ),
        [] => return None,
    };
    let paths = |value: &&str| match kind {
        _ if value.starts_with('-') => None,
        "str" => Some(Paths::Exact((*value).into())),
        "beg" => Some(Paths::Prefix((*value).into())),
        "reg" => Some(Paths::Pattern((*value).into())),
        "end" => Some(Paths::Pattern(regex_lite::escape(value) + "$")),
        "sub" => Some(Paths::Pattern(regex_lite::escape(value))),
        _ => None,
    };
    values.iter().map(paths).collect()
}
