//! Checks that a model is valid with the other values of its assumptions.
//!
//! It is read with the first other value of all of them, then with the second, and so on. Only if that fails are they
//! halved, until a single one is left: values that merely exclude each other are no mistake.

use super::Placed;
use crate::language::reader::Reader;
use crate::language::root;
use crate::syntax::set::put;
use crate::syntax::tree::{Node, NodeKind, truncated};
use std::collections::BTreeMap;

/// The search stops at this many mistakes.
const MAX_PROBLEMS: usize = 20;

/// `tree` is that of a valid model, with the assumed values.
pub(crate) fn check_ends(tree: &Node, all: &[Placed], cx: &mut Reader<'_>) {
    let most = all.iter().map(|placed| placed.others.len()).max();
    for index in 0..most.unwrap_or(0) {
        let values = all
            .iter()
            .filter_map(|placed| Some((placed, placed.others.get(index)?)));
        check(tree, &Vec::from_iter(values), cx);
    }
}

fn check(tree: &Node, values: &[(&Placed, &Node)], cx: &mut Reader<'_>) {
    if cx.problems.len() >= MAX_PROBLEMS {
        return;
    }
    let mut changed = tree.clone();
    let mut own = root::reader(cx.files, cx.registry);
    // A search for each service would take quadratic time.
    let services = tree.get("services").map_or(&[][..], Node::entries);
    let places = BTreeMap::from_iter(services.iter().map(|(key, _)| &*key.text).zip(0..));
    for (placed, value) in values {
        for path in &placed.assumption.paths {
            let (node, path) = match service_at(&mut changed, path, &places) {
                Some(within) => within,
                None => (&mut changed, &**path),
            };
            let failed = put(node, path, (*value).clone(), value.span).err();
            own.problems.extend(failed);
        }
    }
    root::read(&changed, "", &mut own);
    match values {
        _ if own.problems.is_empty() => {}
        [(placed, value)] => {
            for mut problem in own.problems {
                if !value.extent.holds(problem.span) {
                    let (path, shown) = (truncated(placed.assumption.first_path()), value.shown());
                    problem.message = format!("if `{path}` is {shown}: {}", problem.message);
                    problem.note(value.span, "it may have this value");
                }
                cx.problems.push(problem);
            }
        }
        _ => {
            let (first, second) = values.split_at(values.len() / 2);
            check(tree, first, cx);
            check(tree, second, cx);
        }
    }
}

/// The service into which a path leads, and the rest of the path. `places` has the position of each service.
fn service_at<'n, 'p>(
    root: &'n mut Node,
    path: &'p str,
    places: &BTreeMap<&str, usize>,
) -> Option<(&'n mut Node, &'p str)> {
    let (name, rest) = path.strip_prefix("services.")?.split_once('.')?;
    let NodeKind::Map(sections) = &mut root.kind else {
        return None;
    };
    let (_, services) = (sections.iter_mut()).find(|(key, _)| key.text == "services")?;
    let NodeKind::Map(services) = &mut services.kind else {
        return None;
    };
    Some((&mut services[*places.get(name)?].1, rest))
}
