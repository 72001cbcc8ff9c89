//! The values that each part of a model can get when config changes overlap or are reverted.

use crate::language::changes::Changes;
use crate::language::reader::Reader;
use crate::language::revisions::if_valid;
use crate::syntax::set::value_at;
use crate::syntax::tree::Node;
use crate::syntax::yaml::flow_yaml;
use crate::types::pushes::History;
use crate::types::{
    Caller, Changeable, ChangeableSetting, ConfigCentre, Model, PolicyId, ServiceId, Strategy,
    Target, call_sites,
};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Each value is read and compiled before the run. Nine changes to different keys of one policy or endpoint, each of which
/// may be missing, give so many. Beyond that, the values for which most changes would have to be missing are left out.
const MAX_FURTHER_VALUES: usize = 512;

const SETTINGS: [(ChangeableSetting, &[&str]); 8] = [
    (ChangeableSetting::Workers, &["workers"]),
    (ChangeableSetting::QueueCapacity, &["queue"]),
    (ChangeableSetting::Abandoned, &["abandoned"]),
    (ChangeableSetting::Admission, &["admission"]),
    (ChangeableSetting::Refuse, &["refuse"]),
    (ChangeableSetting::Degrade, &["degrade"]),
    (ChangeableSetting::Drained, &["drained"]),
    (ChangeableSetting::Instances, &["instances", "autoscale"]),
];

/// A part that config changes alter.
pub(super) struct Part {
    pub(super) id: Changeable,
    /// Where it is written.
    paths: Vec<String>,
    /// In their order.
    changes: Vec<Change>,
}

/// What a config change sets in one part.
struct Change {
    number: u32,
    values: Changes,
    /// Whether an instance can have a later change without it.
    may_be_missing: bool,
}

/// The parts that these pushes change. The model has the revisions of its planned configurations.
pub(super) fn parts(model: &Model, pushes: &[Changes]) -> Vec<Part> {
    let Some(centre) = &model.config else {
        return Vec::new();
    };
    let policy_path = |id: PolicyId| format!("policies.{}", model.policies[id].name);
    let mut all = Vec::from_iter(
        (0..model.policies.len()).map(|id| (Changeable::Policy(id), vec![policy_path(id)])),
    );
    let policies = policies_by_caller(model);
    for (id, service) in model.services.iter().enumerate() {
        let path = |key: &&str| format!("services.{}.{key}", service.name);
        all.extend(SETTINGS.map(|(setting, keys)| {
            (
                Changeable::Setting(id, setting),
                keys.iter().map(path).collect(),
            )
        }));
        // The code of an endpoint begins with a wait if its admission paces requests.
        let paces = !service.admission.pacing.is_empty();
        let pacing_changes = (model.versions(id)).any(|it| it.admission.pacing.is_empty() == paces);
        let endpoints = (0..service.endpoints.len()).map(|endpoint| {
            Caller::Endpoint(Target {
                service: id,
                endpoint,
            })
        });
        for caller in endpoints.chain([Caller::Startup(id)]) {
            let mut paths = vec![caller.path(model)];
            paths.extend(
                policies
                    .get(&caller)
                    .into_iter()
                    .flatten()
                    .copied()
                    .map(policy_path),
            );
            paths.extend(pacing_changes.then(|| path(&"admission")));
            all.push((Changeable::Handler(caller), paths));
        }
    }
    let parts = all.into_iter().map(|(id, paths)| {
        let changes = (1..).zip(pushes).filter_map(|(number, push)| {
            Some(Change {
                number,
                values: push.within(&paths)?,
                may_be_missing: may_be_missing(centre, number),
            })
        });
        Part {
            id,
            changes: changes.collect(),
            paths,
        }
    });
    parts.filter(|part| !part.changes.is_empty()).collect()
}

/// The policies that each handler can use. A changed policy may have any of the model's fallbacks.
fn policies_by_caller(model: &Model) -> BTreeMap<Caller, BTreeSet<PolicyId>> {
    let revised = model.revisions.iter().flat_map(|it| it.policies.iter());
    let fallbacks = revised
        .chain(&model.policies)
        .filter_map(|policy| model.fallback_call(&policy.config)?.policy);
    let of_fallbacks = BTreeSet::from_iter(fallbacks);
    let mut all = BTreeMap::new();
    for site in call_sites(model) {
        if let Some(policy) = site.policy {
            all.entry(site.caller)
                .or_insert_with(|| of_fallbacks.clone())
                .insert(policy);
        }
    }
    all
}

fn may_be_missing(centre: &ConfigCentre, change: u32) -> bool {
    let mut since = centre
        .pushes
        .iter()
        .skip_while(|push| push.config != change);
    let is_uncertain = since.next().is_some_and(|own| {
        own.rollback.is_some() || own.fault.is_some() || own.strategy != Strategy::AllAtOnce
    });
    is_uncertain || since.any(|later| later.config < change)
}

impl Part {
    /// `None` for a policy.
    pub(super) fn service(&self) -> Option<ServiceId> {
        match self.id {
            Changeable::Policy(_) => None,
            Changeable::Setting(service, _) => Some(service),
            Changeable::Handler(caller) => caller.service(),
        }
    }

    /// Finds its values. `plans` and `trees` are by configuration; a tree is added for each value that none has yet.
    pub(super) fn history(
        &self,
        plans: &[Vec<u32>],
        trees: &mut Vec<Node>,
        cx: &mut Reader<'_>,
    ) -> History {
        let limit = trees.len() + MAX_FURTHER_VALUES;
        let mut search = Search {
            part: self,
            values: BTreeMap::new(),
            next: BTreeMap::new(),
            trees,
        };
        for config in 0..plans.len() {
            let text = self.text(&search.trees[config]);
            search.values.entry(text).or_insert(config as u32);
        }
        // Each entry is a value, and the position of the next change. Those that leave out fewer changes come first.
        let mut open = VecDeque::from([(0, 0)]);
        for plan in plans {
            let (mut value, mut next) = (0, 0);
            for (position, change) in self.changes.iter().enumerate() {
                if plan.contains(&change.number) {
                    (value, next) = (search.after(value, change, cx), position + 1);
                }
            }
            open.push_back((value, next));
        }
        let mut seen = BTreeSet::new();
        while let Some((mut value, first)) = open.pop_front()
            && search.trees.len() < limit
        {
            for (position, change) in self.changes.iter().enumerate().skip(first) {
                if !seen.insert((value, position)) {
                    break;
                }
                open.extend(change.may_be_missing.then_some((value, position + 1)));
                value = search.after(value, change, cx);
            }
        }
        History {
            changes: self.changes.iter().map(|change| change.number).collect(),
            next: search.next,
        }
    }

    /// Its value in a tree.
    fn text(&self, tree: &Node) -> Vec<Option<String>> {
        Vec::from_iter(
            self.paths
                .iter()
                .map(|path| value_at(tree, path).map(flow_yaml)),
        )
    }
}

/// What is known of the values of a part.
struct Search<'a> {
    part: &'a Part,
    /// By its text: the first configuration that has a value.
    values: BTreeMap<Vec<Option<String>>, u32>,
    next: BTreeMap<(u32, u32), u32>,
    trees: &'a mut Vec<Node>,
}

impl Search<'_> {
    /// The value after a change. A change that builds on one which is missing has no effect.
    fn after(&mut self, value: u32, change: &Change, cx: &mut Reader<'_>) -> u32 {
        if let Some(known) = self.next.get(&(value, change.number)) {
            return *known;
        }
        let (mut changed, before) = (self.trees[value as usize].clone(), cx.problems.len());
        change.values.apply(&mut changed, cx);
        let text = cx.clean_since(before).then(|| self.part.text(&changed));
        cx.problems.truncate(before);
        let after = text.and_then(|text| {
            if let Some(known) = self.values.get(&text) {
                return Some(*known);
            }
            self.trees
                .push(if_valid(&self.trees[value as usize], &change.values, cx)?);
            Some(
                *self
                    .values
                    .entry(text)
                    .or_insert(self.trees.len() as u32 - 1),
            )
        });
        *self
            .next
            .entry((value, change.number))
            .or_insert(after.unwrap_or(value))
    }
}
