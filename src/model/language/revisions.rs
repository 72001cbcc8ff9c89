//! Reads a model again with its deployments and config changes, which gives the revisions of its services.

use crate::language::changes::Changes;
use crate::language::reader::Reader;
use crate::language::{endless_calls, histories, root};
use crate::syntax::tree::Node;
use crate::types::{ConfigCentre, Model, Policy, Revision, Service, ServiceId};
use sorted::Order;
use std::sync::Arc;

/// A new version of a service.
pub(crate) struct Version {
    pub(crate) service: ServiceId,
    pub(crate) changes: Option<Changes>,
    pub(crate) slow: f64,
    pub(crate) errors: f64,
    pub(crate) corrupt: f64,
}

/// Adds the revisions that result from config changes, in the order of their pushes, and from versions, in the order of
/// their deployments. The model must be valid.
pub(crate) fn add(
    tree: &Node,
    model: &mut Model,
    pushes: &[Changes],
    versions: &[Version],
    cx: &mut Reader<'_>,
) {
    for push in pushes {
        push.check_can_scale(&model.services, cx);
    }
    cx.is_revision = true;
    let mut plain = tree.clone();
    // A changed model does not change again.
    plain.remove_keys(|key| {
        matches!(key, "config" | "deployments" | "faults") || super::variants::is_of_variants(key)
    });
    // Checks each change, even if it affects no service.
    let mut changed = plain.clone();
    for changes in pushes
        .iter()
        .chain(versions.iter().filter_map(|v| v.changes.as_ref()))
    {
        changes.apply(&mut changed, cx);
    }
    if !cx.problems.is_empty() || pushes.is_empty() && versions.is_empty() {
        return;
    }
    let of_policies = pushes.iter().any(Changes::concerns_policies);
    let is_revised = |id: &ServiceId| {
        of_policies
            || versions.iter().any(|version| version.service == *id)
            || pushes
                .iter()
                .any(|push| push.concerns(&model.services[*id].name))
    };
    let revised = Vec::from_iter((0..model.services.len()).filter(is_revised));
    let plans = planned_changes(model.config.as_ref());
    let mut trees = Vec::from_iter(plans.iter().map(|it| configured(&plain, pushes, it, cx)));
    let written = model.clone();
    for (config, tree) in (0..).zip(&trees) {
        let Some(more) = revisions(tree, config, &revised, versions, Some(&written), cx) else {
            return;
        };
        model.revisions.extend(more);
    }
    model.fallback_calls.clone_from(&cx.fallback_calls);
    let concerned = Vec::from_iter(pushes.iter().map(|push| push.services(model)));
    let mut all = std::collections::BTreeMap::new();
    for part in histories::parts(model, pushes) {
        let first = trees.len();
        all.insert(part.id, part.history(&plans, &mut trees, cx));
        let services = part
            .service()
            .map_or_else(|| revised.clone(), |id| vec![id]);
        for (config, tree) in (0..).zip(&trees).skip(first) {
            // Only this part is taken from such a tree, so a cycle of calls through others would mean nothing.
            let Some(more) = revisions(tree, config, &services, versions, None, cx) else {
                return;
            };
            model.revisions.extend(more);
        }
    }
    model.revisions.order_by_key(|it| it.service);
    if let Some(centre) = &mut model.config {
        (centre.concerned, centre.histories) = (concerned, all);
    }
}

/// By configuration: its changes if no push is reverted.
fn planned_changes(centre: Option<&ConfigCentre>) -> Vec<Vec<u32>> {
    let mut all = vec![Vec::new()];
    for (number, push) in centre.iter().flat_map(|it| &it.pushes).enumerate() {
        if push.config as usize == all.len() {
            all.extend(centre.map(|it| it.changes(number + 1, |_| false)));
        }
    }
    all
}

/// The tree with these changes. One that builds on a change which is missing is left out with it.
fn configured(plain: &Node, pushes: &[Changes], changes: &[u32], cx: &mut Reader<'_>) -> Node {
    let mut tree = plain.clone();
    for (position, &change) in (1..).zip(changes) {
        let push = &pushes[change as usize - 1];
        if change == position {
            push.apply(&mut tree, cx);
        } else if let Some(changed) = if_valid(&tree, push, cx) {
            tree = changed;
        }
    }
    tree
}

/// A tree with some changes, unless they make it invalid. Nothing is reported.
pub(super) fn if_valid(tree: &Node, changes: &Changes, cx: &mut Reader<'_>) -> Option<Node> {
    let (mut changed, before) = (tree.clone(), cx.problems.len());
    changes.apply(&mut changed, cx);
    let is_valid = root::read_changed(&changed, cx).is_some() && cx.clean_since(before);
    cx.problems.truncate(before);
    is_valid.then_some(changed)
}

/// These services in one configuration, in all their versions; `None` if one is invalid. With the `written` model, endless
/// calls are reported too.
fn revisions(
    tree: &Node,
    config: u32,
    services: &[ServiceId],
    versions: &[Version],
    written: Option<&Model>,
    cx: &mut Reader<'_>,
) -> Option<Vec<Revision>> {
    let (policies, settings) = read(tree, written, cx)?;
    let mut revisions = Vec::new();
    for &service in services {
        let unchanged = Revision {
            service,
            version: 0,
            config,
            settings: settings[service].clone(),
            policies: Arc::clone(&policies),
            slow: 1.0,
            errors: 0.0,
            corrupt: 0.0,
        };
        if config != 0 {
            revisions.push(unchanged.clone());
        }
        for (number, version) in (1..).zip(versions.iter().filter(|it| it.service == service)) {
            let mut revision = Revision {
                version: number,
                slow: version.slow,
                errors: version.errors,
                corrupt: version.corrupt,
                ..unchanged.clone()
            };
            if let Some(changes) = &version.changes {
                let mut changed = tree.clone();
                changes.apply(&mut changed, cx);
                let (policies, mut settings) = read(&changed, written, cx)?;
                (revision.policies, revision.settings) = (policies, settings.swap_remove(service));
            }
            revisions.push(revision);
        }
    }
    Some(revisions)
}

fn read(
    tree: &Node,
    written: Option<&Model>,
    cx: &mut Reader<'_>,
) -> Option<(Arc<[Policy]>, Vec<Service>)> {
    let (policies, services) = root::read_changed(tree, cx).filter(|_| cx.problems.is_empty())?;
    if let Some(written) = written {
        let whole = Model {
            services: services.clone(),
            policies: policies.clone(),
            fallback_calls: cx.fallback_calls.clone(),
            ..written.clone()
        };
        endless_calls::check(&whole, tree, cx);
    }
    Some((policies.into(), services))
}
