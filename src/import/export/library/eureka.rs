//! A change of a `discovery` with `preset: eureka`, in the keys of Spring Cloud.

use super::LibraryChange;
use crate::export::numbers::filled;
use crate::export::values::text;
use serde_json::Value as Json;
use system::Note;
use system::eureka::{Party, SETTINGS, Setting};

/// The changes of services, each given by its name and its `discovery` before and after.
pub fn eureka_change(services: &[(&str, Json, Json)]) -> Option<LibraryChange> {
    let (mut parts, mut by_hand) = (Vec::new(), Vec::new());
    for (name, before, after) in services
        .iter()
        .filter(|(.., after)| after["preset"] == "eureka")
    {
        for (party, title) in [
            (Party::Instance, (*name).to_owned()),
            (Party::Caller, format!("each caller of {name}")),
            (Party::Server, "the Eureka server".to_owned()),
        ] {
            let mut lines = String::new();
            for setting in SETTINGS.iter().filter(|setting| setting.party == party) {
                let [old, new] = [before, after].map(|keys| {
                    keys.get(setting.key)
                        .map_or(setting.default.to_owned(), text)
                });
                match properties(setting, &old, &new) {
                    _ if old == new => {}
                    Some(properties) => lines += &properties,
                    None => by_hand.push(Note {
                        about: format!("{}={new}", setting.path()),
                        text: format!("`{}` takes only whole numbers", setting.property),
                    }),
                }
            }
            let part = format!("# application.yml of {title}\n{lines}");
            if !lines.is_empty() && !parts.contains(&part) {
                parts.push(part);
            }
        }
    }
    (!parts.is_empty() || !by_hand.is_empty()).then(|| LibraryChange {
        library: "Spring Cloud",
        yaml: parts.concat(),
        by_hand,
    })
}

/// The lines that replace one value by another; `None` if its property cannot have the new one.
fn properties(setting: &Setting, old: &str, new: &str) -> Option<String> {
    let Some(template) = setting.template() else {
        return Some(format!("{}: {new}\n", setting.property));
    };
    let [old, new] = [old, new].map(|value| Some(model::parse_quantity(value)?.1));
    let line = filled(&template, new?)?;
    Some(match setting.switch() {
        Some(switch) if new == Some(0.0) => format!("{switch}: false\n"),
        Some(switch) if old == Some(0.0) => format!("{switch}: true\n{line}\n"),
        _ => format!("{line}\n"),
    })
}
