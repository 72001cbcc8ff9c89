//! `doubts`: reasons to distrust a model. They change no run; questions read them from the model's sources.

use crate::language::defs::Defs;
use crate::language::load_level::LoadLevel;
use crate::language::reader::{List, Reader, Value};
use crate::syntax::text::sanitized;
use crate::syntax::tree::{Node, NodeKind};
use crate::types::{Loaded, Model};
use serde_json::{Value as Json, json};

/// How every warning of [`doubts`] begins.
pub const DOUBT: &str = "doubt about ";
/// How a doubt begins that does not apply where `run.load` is a rate.
pub const GUESSED_RATE: &str = "the request rate is a guess";

/// How a doubt begins that is a question of the import. Commands repeat these before all else.
pub const OPEN_QUESTION: &str = "open question: ";
/// How a doubt begins that lists services without requests. Each counts until a request can reach it.
pub const INCOMPLETE: &str = "the model is incomplete, as no request reaches ";

/// The doubt about these services without requests.
pub fn doubt_about_unreached(services: &[String]) -> String {
    let names = services.join(", ");
    format!("{INCOMPLETE}{names}. Add their callers, or remove this line of `doubts`")
}

/// A doubt as far as it still holds.
fn current(text: &str, model: &Model) -> Option<String> {
    let Some((names, _)) = text
        .strip_prefix(INCOMPLETE)
        .and_then(|rest| rest.split_once(". "))
    else {
        return Some(text.to_owned());
    };
    let mut unreached = crate::lint::unreached_services(model);
    unreached.retain(|service| names.split(", ").any(|name| name == service));
    (!unreached.is_empty()).then(|| doubt_about_unreached(&unreached))
}

/// A list of sentences, or nothing: that is left when the last line has been removed.
pub(crate) struct Doubts;

impl Value for Doubts {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        if !matches!(node.kind, NodeKind::Null) {
            List::<String>::read(node, cx)?;
        }
        Some(Self)
    }

    fn schema(defs: &mut Defs) -> Json {
        json!({"type": ["array", "null"], "items": String::schema(defs)})
    }
}

/// The doubts about these models as warnings of one line each; none comes twice.
pub fn doubts<'a>(models: impl IntoIterator<Item = &'a Loaded>) -> Vec<String> {
    let mut warnings = Vec::new();
    for Loaded { model, sources } in models {
        let load = sources.json("run.load");
        let load = load.and_then(|load| load.as_str()?.parse().ok());
        let has_rate = matches!(load, Some(LoadLevel::Rate(_)));
        let list = sources.tree.as_ref().and_then(|tree| tree.get("doubts"));
        let Some(NodeKind::List(items)) = list.map(|list| &list.kind) else {
            continue;
        };
        for text in items.iter().filter_map(|item| current(item.text(), model)) {
            let warning = format!("{DOUBT}{}: {text}", model.name);
            let warning = Vec::from_iter(sanitized(&warning).split_whitespace()).join(" ");
            if !(has_rate && text.starts_with(GUESSED_RATE) || warnings.contains(&warning)) {
                warnings.push(warning);
            }
        }
    }
    warnings
}
