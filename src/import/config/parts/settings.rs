//! The services that the sections of an application's settings stand for.

use super::calls::{Mention, Source};
use super::likeness::most_like;
use crate::document::Node;
use crate::document::Notes;
use crate::files::Files;
use crate::files::addresses::names_address;
use system::notation::Words;
use system::{Origin, Sourced, System};

/// Reports the addresses in a section of Spring's settings, such as `spring.datasource.url` or an application's own.
pub(crate) fn report_spring(
    from: &str,
    name: &str,
    section: &Node,
    files: &Files,
    system: &mut System,
) {
    // These are read elsewhere, asked when the application starts, or about itself.
    const OTHERS: Words = Words(
        "resilience4j gateway openfeign feign eureka config discovery consul management logging \
         server security zipkin springdoc swagger knife4j openapi info contact license nacos sentinel seata boot",
    );
    if OTHERS.has(name) {
        return;
    }
    for (key, value) in section.entries() {
        report_spring(from, key, value, files, system);
    }
    for (key, place) in section
        .entries()
        .iter()
        .filter(|(key, _)| names_address(key))
    {
        // A placeholder that is left has no value in these files.
        let Some(text) = place.text().filter(|text| !text.starts_with("${")) else {
            continue;
        };
        // A host may have its port beside it.
        let text = match (&**key, section.get("port").text()) {
            ("host", Some(port)) if !text.contains(':') => format!("{text}:{port}"),
            _ => text.to_owned(),
        };
        let (key, value) = (&format!("{name}.{key}"), &files.expanded(&text));
        let source = Source::Settings { label: None };
        Mention::new(from, source, key, value, place).report(files, system);
    }
}

/// The service that a name in an application's code stands for. Unless the user has said so, the call is a guess.
pub(crate) fn named_in_code(
    from: &str,
    name: &str,
    section: &Node,
    files: &Files,
    system: &mut System,
) -> Option<Sourced<String>> {
    if let Some(given) = system.alias(from, name) {
        return Some(section.declares(given));
    }
    let to = files.similar(name).filter(|to| to != from).or_else(|| {
        let to = system.named_like(from, name)?;
        let text = format!("by its name, `{name}` is assumed to apply to the calls to {to}; `--alias {name}=SERVICE` changes that");
        system.note_at(section, text);
        Some(to)
    })?;
    Some(Sourced::new(to, by_name(section)))
}

/// The origin of a call of which nothing is known but the name of its settings.
pub(crate) fn by_name(section: &Node) -> Origin {
    Origin::Assumed(format!("a section has this name ({})", section.location()))
}

/// The service that a section with a policy is for, if it has no known address. Only where nothing else is described
/// does its name make a service, so that the policy can be simulated.
pub(crate) fn client(
    from: &str,
    name: &str,
    section: &Node,
    files: &Files,
    system: &mut System,
) -> Option<String> {
    let origin = by_name(section);
    let known = system.alias(from, name).or_else(|| files.similar(name));
    let to = match known.or_else(|| most_like(name, from, files, system)) {
        Some(to) => to,
        None if files.hosts.values().all(|service| service == from) => {
            system.set(name, "external", "true", origin.clone());
            name.to_owned()
        }
        None => return ask(from, name, section, system),
    };
    system.add_call(from, &to, origin);
    Some(to)
}

pub(super) fn ask(from: &str, name: &str, section: &Node, system: &mut System) -> Option<String> {
    let text = format!(
        "the settings of `{name}` are left out, because no service is known to have this name"
    );
    system.doubt_if_set(section, text);
    ask_for_alias(from, name, system);
    None
}

pub(super) fn ask_for_alias(from: &str, name: &str, system: &mut System) {
    let question = format!("Which service does {from} call as `{name}`?");
    if system.questions.iter().all(|asked| asked.text != question) {
        system.ask(
            &question,
            &format!("Import again with `--alias {name}=SERVICE`."),
        );
    }
}
