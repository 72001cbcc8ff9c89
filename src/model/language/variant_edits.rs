//! Changes of the text of a scenario or an option: by an edit within it, and after an edit of the model.

use crate::language::decisions::{options, sets};
use crate::language::variants::{is_of_variants, scenario_with_events};
use crate::syntax::edit::{Document, aligned, difference, followed, is_same, texts_of, with};
use crate::syntax::set::{Set, value_at};
use crate::syntax::tree::{Node, NodeKind};
use crate::syntax::yaml::{flow_yaml, parse};
use std::collections::BTreeMap;
use std::fmt;

/// The name of a scenario or of an option.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum VariantName {
    /// An entry of `scenarios`.
    Scenario(String),
    /// The name of a decision, and of one of its options.
    Option(String, String),
}

impl VariantName {
    /// The path of its entry.
    pub fn path(&self) -> String {
        match self {
            Self::Scenario(name) => format!("scenarios.{name}"),
            Self::Option(decision, name) => format!("decisions.{decision}.options.{name}"),
        }
    }

    /// The path of the map of its sets.
    fn sets_path(&self) -> String {
        match self {
            Self::Scenario(_) => self.path() + ".set",
            Self::Option(..) => self.path(),
        }
    }
}

impl fmt::Display for VariantName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scenario(name) => write!(f, "the scenario `{name}`"),
            Self::Option(_, name) => write!(f, "the option `{name}`"),
        }
    }
}

/// A scenario or an option, as trees.
struct Variant {
    /// What its sets are applied to: the model, and for an option perhaps the scenario whose deployments it changes.
    base: Node,
    sets: Vec<Set>,
    /// Those that a scenario adds.
    faults: Vec<Node>,
}

impl Variant {
    /// The model with its changes.
    fn tree(&self) -> Option<Node> {
        let tree = self.sets.iter().try_fold(self.base.clone(), with)?;
        let added = self.faults.iter();
        let mut added = added.map(|fault| Set::new("faults.new", flow_yaml(fault)));
        added.try_fold(tree, |tree, set| with(tree, &set))
    }
}

impl Document {
    /// The scenarios, and then the options.
    pub fn variant_names(&self) -> Vec<VariantName> {
        let entries = |section| {
            self.meaning
                .get(section)
                .into_iter()
                .flat_map(Node::entries)
        };
        let scenarios = entries("scenarios").map(|(it, _)| VariantName::Scenario(it.text.clone()));
        let options = entries("decisions").flat_map(|(decision, node)| {
            let names = options(node).iter().map(|(it, _)| it.text.clone());
            names.map(|name| VariantName::Option(decision.text.clone(), name))
        });
        scenarios.chain(options).collect()
    }

    fn variant(&self, name: &VariantName) -> Option<Variant> {
        let scenarios = self.meaning.get("scenarios");
        let of_scenario = |node: &Node| {
            let mut base = self.meaning.clone();
            base.remove_keys(is_of_variants);
            Variant {
                base,
                sets: node.get("set").map(sets).unwrap_or_default(),
                faults: node.get("faults").map_or(&[][..], Node::items).to_vec(),
            }
        };
        match name {
            VariantName::Scenario(name) => scenarios?.get(name).map(of_scenario),
            VariantName::Option(decision, name) => {
                let decision = self.meaning.get("decisions")?.get(decision)?;
                let option = decision.get("options")?.get(name)?;
                let scenarios = scenarios.map_or(&[][..], Node::entries);
                let empty = Node::empty_map(option.span);
                let around = scenario_with_events(scenarios, decision, option).unwrap_or(&empty);
                Some(Variant {
                    base: of_scenario(around).tree()?,
                    sets: sets(option),
                    faults: Vec::new(),
                })
            }
        }
    }

    /// The text of the model as a scenario or an option has it, without comments. `None` if it does not apply.
    pub fn text_of_variant(&self, name: &VariantName) -> Option<String> {
        Some(flow_yaml(&self.variant(name)?.tree()?))
    }

    /// Changes a scenario or an option, and nothing else, so that it gives the model `wanted`.
    pub fn with_variant(self, name: &VariantName, wanted: &Self) -> Option<Self> {
        let variant = self.variant(name)?;
        let old = variant.tree()?;
        let wanted = without_unused_policies(wanted.meaning.clone(), &variant.base)?;
        // A scenario lists the faults that it adds on their own.
        let [was, now] = [&old, &wanted].map(|it| it.get("faults").map_or(&[][..], Node::items));
        let of_model = aligned(was, now)
            .into_iter()
            .take(was.len() - variant.faults.len());
        let first_own = match name {
            VariantName::Scenario(_) => of_model.flatten().last().map_or(0, |at| at + 1),
            VariantName::Option(..) => now.len(),
        };
        let sets_to = |tree: &Node, count: usize| {
            let mut tree = tree.clone();
            if let Some(faults) = tree.get("faults") {
                let faults = Node::new(
                    NodeKind::List(faults.items()[..count].to_vec().into()),
                    faults.span,
                );
                let is_absent = count == 0 && variant.base.get("faults").is_none();
                let value = if is_absent {
                    "null".to_owned()
                } else {
                    flow_yaml(&faults)
                };
                tree = with(tree, &Set::new("faults", value))?;
            }
            difference(&variant.base, &tree, &variant.sets)
        };
        let old_sets = sets_to(&old, was.len() - variant.faults.len()).unwrap_or_default();
        let new_sets = sets_to(&wanted, first_own)?;
        let with_faults = self.with_own_faults(name, &variant.faults, &now[first_own..])?;
        let is_right = |new: &Self| {
            let tree = new.variant(name).and_then(|it| it.tree());
            tree.is_some_and(|tree| {
                is_same(
                    &without_empty_faults(tree),
                    &without_empty_faults(wanted.clone()),
                )
            })
        };
        // Keys stay where they are, unless their order would then give another model.
        let in_place = with_faults.clone().with_sets(name, &old_sets, &new_sets);
        in_place.filter(is_right).or_else(|| {
            let emptied = with_faults.with_sets(name, &variant.sets, &[])?;
            emptied.with_sets(name, &[], &new_sets).filter(is_right)
        })
    }

    fn with_own_faults(self, name: &VariantName, old: &[Node], new: &[Node]) -> Option<Self> {
        let list = |faults: &[Node]| {
            format!(
                "[{}]",
                Vec::from_iter(faults.iter().map(flow_yaml)).join(", ")
            )
        };
        let path = format!("{}.faults", name.path());
        match (old, new) {
            ([], []) => Some(self),
            (_, []) => self.remove(&path),
            ([], _) => self.with_key(&name.path(), "faults", &list(new)),
            _ => self.with_value(&path, &list(new)),
        }
    }

    /// Writes what differs between two lists of the sets of a scenario or an option.
    fn with_sets(mut self, name: &VariantName, old: &[Set], new: &[Set]) -> Option<Self> {
        let map = name.sets_path();
        for set in new.iter().filter(|set| !old.contains(set)) {
            self = match self.get(&map).map(|map| map.get(&set.path)) {
                Some(Some(_)) => self.with_value(&format!("{map}.{}", set.path), &set.value)?,
                Some(None) => self.with_key(&map, &set.path, &set.value)?,
                None => self
                    .with_key(&name.path(), "set", "{}")?
                    .with_key(&map, &set.path, &set.value)?,
            };
        }
        let mut gone = old
            .iter()
            .filter(|set| new.iter().all(|it| it.path != set.path));
        gone.try_fold(self, |document, set| document.without_set(name, &set.path))
    }

    fn without_set(self, name: &VariantName, path: &str) -> Option<Self> {
        let map = name.sets_path();
        match self.get(&map).filter(|map| map.get(path).is_some()) {
            None => Some(self),
            Some(sets) if sets.children().len() == 1 && map != name.path() => self.remove(&map),
            Some(_) => self.remove(&format!("{map}.{path}")),
        }
    }

    /// Lets the paths of all scenarios and options name what they named in the model `old`. Removes those that cannot, and
    /// returns them.
    pub fn with_variants_following(
        mut self,
        old: &Self,
    ) -> Option<(Self, Vec<(VariantName, String)>)> {
        let mut removed = Vec::new();
        for name in self.variant_names() {
            let (Some(was), Some(mut now)) = (old.variant(&name), self.variant(&name)) else {
                continue;
            };
            let moved = followed(&was.base, &now.base, &was.sets);
            now.sets = Vec::from_iter(moved.iter().flatten().cloned());
            let trees = was.tree().zip(now.tree());
            let lost_its_calls = |set: &Set| {
                let policy = set
                    .path
                    .strip_prefix("policies.")
                    .and_then(|it| it.split('.').next());
                let both = policy.zip(trees.as_ref());
                both.is_some_and(|(policy, (was, now))| uses(was, policy) && !uses(now, policy))
            };
            let mut renamed = Vec::new();
            for (set, moved) in was.sets.iter().zip(moved) {
                match moved.filter(|it| !lost_its_calls(it)) {
                    Some(moved) if moved == *set => {}
                    Some(moved) => renamed.push((&*set.path, moved.path)),
                    None => {
                        self = self.without_set(&name, &set.path)?;
                        removed.push((name.clone(), set.path.clone()));
                    }
                }
            }
            if !renamed.is_empty() {
                self = self.with_keys_renamed(&name.sets_path(), &renamed)?;
            }
            let sets = self.variant(&name)?.sets;
            self = self.with_sets(&name, &sets, &in_new_policies(&sets, &was.base, &now.base))?;
        }
        Some((self, removed))
    }

    /// The sets of an option, for use after those of a scenario, which may move or remove what they name.
    pub fn sets_after(&self, scenario: &[Set], option: &[Set]) -> Vec<Set> {
        match scenario.iter().try_fold(self.meaning.clone(), with) {
            Some(changed) => Vec::from_iter(
                followed(&self.meaning, &changed, option)
                    .into_iter()
                    .flatten(),
            ),
            None => option.to_vec(),
        }
    }
}

/// A variant may have given a call a policy of its own, and now the model gives that call one. The variant then keeps its
/// layers as changes of the model's policy, so that it gets the other layers, too.
fn in_new_policies(sets: &[Set], old: &Node, new: &Node) -> Vec<Set> {
    let is_new = |name: &&str| value_at(old, &format!("policies.{name}")).is_none();
    let replaced = sets.iter().filter_map(|set| {
        let of_model = value_at(new, &set.path).map(Node::text).filter(is_new)?;
        set.path
            .ends_with(".policy")
            .then_some((&*set.value, of_model))
    });
    let replaced = BTreeMap::from_iter(replaced);
    let rewritten = sets.iter().flat_map(|set| {
        if set.path.ends_with(".policy") && replaced.contains_key(&*set.value) {
            return Vec::new();
        }
        let of_model = set
            .path
            .strip_prefix("policies.")
            .and_then(|own| replaced.get(own));
        let Some((policy, layers)) =
            of_model.and_then(|it| Some((it, parse(&set.value, 1, &mut Vec::new())?)))
        else {
            return vec![set.clone()];
        };
        let layers = layers.items().iter().map(|layer| match layer.entries() {
            [(kind, value)] => {
                Set::new(format!("policies.{policy}.{}", kind.text), flow_yaml(value))
            }
            _ => Set::new(format!("policies.{policy}.new"), flow_yaml(layer)),
        });
        layers.collect()
    });
    rewritten.collect()
}

fn uses(tree: &Node, policy: &str) -> bool {
    texts_of(tree, "policy").any(|name| name == policy)
}

/// Without the policies that only a variant has, and that have lost their calls.
fn without_unused_policies(tree: Node, base: &Node) -> Option<Node> {
    let all = tree.get("policies").into_iter().flat_map(Node::entries);
    let is_own = |name: &&str| base.get("policies").is_none_or(|it| it.get(name).is_none());
    let own = all.map(|(name, _)| &*name.text).filter(is_own);
    let unused = Vec::from_iter(
        own.filter(|name| !uses(&tree, name))
            .map(|name| Set::new(format!("policies.{name}"), "null")),
    );
    let mut tree = unused.iter().try_fold(tree, with)?;
    if base.get("policies").is_none()
        && tree
            .get("policies")
            .is_some_and(|it| it.entries().is_empty())
    {
        tree.remove_keys(|key| key == "policies");
    }
    Some(tree)
}

fn without_empty_faults(mut tree: Node) -> Node {
    if tree.get("faults").is_some_and(|it| it.items().is_empty()) {
        tree.remove_keys(|key| key == "faults");
    }
    tree
}
