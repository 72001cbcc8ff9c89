//! The sets that lead from one tree to another, and the place that a path of one has in the other.

use super::{is_same, with};
use crate::syntax::set::{Reshape, Set, holds_names, keys};
use crate::syntax::tree::{Node, NodeKind};
use crate::syntax::yaml::{flow_yaml, parse};

/// Keys that elements of any kind may have, so they do not tell which element one is.
const COMMON_KEYS: [&str; 4] = ["at", "for", "weight", crate::CANCELS];

/// The smallest sets that turn `old` into `new`; `None` if sets cannot. A value that one of the `usual` paths names is set as
/// a whole, and by that path.
pub(crate) fn difference(old: &Node, new: &Node, usual: &[Set]) -> Option<Vec<Set>> {
    let usual = usual.iter().map(|set| {
        let (known, rest) = keys(old, &set.path);
        let keys = known.into_iter().chain(rest.into_iter().map(str::to_owned));
        (Vec::from_iter(keys), &*set.path)
    });
    let mut found = Difference {
        usual: usual.collect(),
        tree: old.clone(),
        sets: Vec::new(),
    };
    found.within_map(&Place::default(), Some(old), new)?;
    is_same(&found.tree, new).then_some(found.sets)
}

struct Difference<'a> {
    /// Paths as a user has written them, after their keys.
    usual: Vec<(Vec<String>, &'a str)>,
    /// The old tree with the sets so far.
    tree: Node,
    sets: Vec<Set>,
}

/// A place in the old tree.
#[derive(Clone, Default)]
struct Place {
    /// One for each level.
    keys: Vec<String>,
    /// The same, but with layers by their kind, which outlasts their position.
    segments: Vec<String>,
}

impl Place {
    fn child(&self, key: &str) -> Self {
        let with_key = |above: &[String]| [above, &[key.to_owned()]].concat();
        Self {
            keys: with_key(&self.keys),
            segments: with_key(&self.segments),
        }
    }

    fn path(&self) -> String {
        self.segments.join(".")
    }

    /// The place of the settings of a layer, if this is a policy in which its kind names it.
    fn layer(&self, layers: &[Node], at: usize) -> Option<Self> {
        let [(kind, _)] = layers[at].entries() else {
            return None;
        };
        let count = |kind: &str| layers.iter().filter(|it| it.get(kind).is_some()).count();
        let is_policy = self.keys.len() == 2 && self.keys[0] == "policies";
        (is_policy && count(&kind.text) == 1 && count("preset") == 0).then(|| Self {
            keys: self.child(&at.to_string()).child(&kind.text).keys,
            segments: self.child(&kind.text).segments,
        })
    }
}

impl Difference<'_> {
    fn set(&mut self, place: &Place, value: Option<&Node>) -> Option<()> {
        let path = self.usual_path(place).map_or(place.path(), str::to_owned);
        let set = Set::new(path, value.map_or("null".to_owned(), flow_yaml));
        self.tree = with(self.tree.clone(), &set)?;
        self.sets.push(set);
        Some(())
    }

    fn usual_path(&self, place: &Place) -> Option<&str> {
        let found = self.usual.iter().find(|(keys, _)| *keys == place.keys);
        found.map(|(_, path)| *path)
    }

    fn value(&mut self, place: &Place, old: Option<&Node>, new: &Node) -> Option<()> {
        if old.is_some_and(|old| is_same(old, new)) {
            return Some(());
        }
        let above = Vec::from_iter(place.keys.iter().rev().skip(1).rev().map(String::as_str));
        let is_assumed = |node: &Node| node.get("assumed").is_some();
        let is_whole =
            self.usual_path(place).is_some() || is_assumed(new) || old.is_some_and(is_assumed);
        let mut keys = new.entries().iter().map(|(key, _)| &*key.text);
        match (old, &new.kind) {
            _ if is_whole => self.set(place, Some(new)),
            (None, NodeKind::Map(entries)) if !entries.is_empty() && !holds_names(&above) => {
                self.within_map(place, None, new)
            }
            (Some(old), NodeKind::Map(entries))
                if matches!(old.kind, NodeKind::Map(_))
                    && (old.entries().is_empty()
                        || entries.is_empty()
                        || keys.any(|key| old.get(key).is_some())) =>
            {
                self.within_map(place, Some(old), new)
            }
            (Some(old), NodeKind::List(new)) if matches!(old.kind, NodeKind::List(_)) => {
                self.within_list(place, old.items(), new)
            }
            (None, NodeKind::List(new)) if place.keys == ["faults"] => {
                self.within_list(place, &[], new)
            }
            _ => self.set(place, Some(new)),
        }
    }

    fn within_map(&mut self, place: &Place, old: Option<&Node>, new: &Node) -> Option<()> {
        for (key, value) in new.entries() {
            let was = old.and_then(|old| old.get(&key.text));
            self.value(&place.child(&key.text), was, value)?;
        }
        let gone = old.into_iter().flat_map(Node::entries);
        gone.filter(|(key, _)| new.get(&key.text).is_none())
            .try_for_each(|(key, _)| self.set(&place.child(&key.text), None))
    }

    /// Changes come first, then removals from the end, then additions, so that each position is that of the old list.
    fn within_list(&mut self, list: &Place, old: &[Node], new: &[Node]) -> Option<()> {
        let positions = aligned(old, new);
        let element = |at: usize| list.child(&at.to_string());
        for (at, now) in positions.iter().enumerate() {
            let Some(now) = now.map(|now| &new[now]) else {
                continue;
            };
            match (list.layer(old, at), old[at].entries(), now.entries()) {
                (Some(layer), [(kind, was)], [(same, now)]) if kind.text == same.text => {
                    self.value(&layer, Some(was), now)?;
                }
                _ => self.value(&element(at), Some(&old[at]), now)?,
            }
        }
        for at in (0..old.len()).rev().filter(|at| positions[*at].is_none()) {
            self.set(&list.layer(old, at).unwrap_or_else(|| element(at)), None)?;
        }
        for at in (0..new.len()).filter(|at| !positions.contains(&Some(*at))) {
            let is_usual_place = |layer: &Place| {
                let path = layer.path();
                let shape = Reshape::of(&self.tree, &path, false);
                matches!(shape, Some(Reshape::AddLayer { at: usual, .. }) if usual == at)
            };
            match list.layer(new, at).filter(is_usual_place) {
                Some(Place { segments, .. }) => {
                    let keys = segments.clone();
                    self.set(&Place { keys, segments }, Some(&new[at].entries()[0].1))?;
                }
                None if at + 1 == new.len() => self.set(&list.child("new"), Some(&new[at]))?,
                None => self.set(&list.child(&format!("before_{at}")), Some(&new[at]))?,
            }
        }
        Some(())
    }
}

/// For each old element, its position in the new list, unless it is gone. It may have changed, but never into another call.
pub(crate) fn aligned(old: &[Node], new: &[Node]) -> Vec<Option<usize>> {
    let same = |(a, b): &(&Node, &Node)| is_same(a, b);
    let head = old.iter().zip(new).take_while(same).count();
    let (old, new) = (&old[head..], &new[head..]);
    // The most likeness that the rests of both lists can have.
    let mut best = vec![vec![0; new.len() + 1]; old.len() + 1];
    for i in (0..old.len()).rev() {
        for j in (0..new.len()).rev() {
            let paired = best[i + 1][j + 1] + likeness(&old[i], &new[j]);
            best[i][j] = paired.max(best[i + 1][j]).max(best[i][j + 1]);
        }
    }
    let (mut positions, mut next) = (Vec::from_iter((0..head).map(Some)), 0);
    for (i, element) in old.iter().enumerate() {
        let found = (next..new.len()).find(|j| {
            let own = likeness(element, &new[*j]);
            own > 0 && own + best[i + 1][j + 1] == best[i][next]
        });
        positions.push(found.map(|j| head + j));
        next = found.map_or(next, |j| j + 1);
    }
    positions
}

/// 2 for equal elements, 1 for those that make the same call or else are of one kind, and 0 for others.
fn likeness(a: &Node, b: &Node) -> u32 {
    if is_same(a, b) {
        return 2;
    }
    let [ours, theirs] = [a, b].map(|node| {
        let calls = Vec::from_iter(texts_of(node, "call"));
        let kinds = node.entries().iter().map(|(key, _)| &*key.text);
        let kinds = kinds.chain(node.scalar().map(|(word, _)| word));
        if calls.is_empty() {
            kinds.filter(|key| !COMMON_KEYS.contains(key)).collect()
        } else {
            calls
        }
    });
    u32::from(ours.iter().any(|it| theirs.contains(it)))
}

/// The values of all keys in a tree that end with this word.
pub(crate) fn texts_of<'a>(node: &'a Node, word: &'a str) -> impl Iterator<Item = &'a str> {
    let all = descendants(node, Vec::new()).into_iter();
    let own = all.filter(move |(keys, _)| keys.last().is_some_and(|key| key.ends_with(word)));
    own.map(|(_, node)| node.text())
}

/// A value and all within it, in their order, each after the keys that lead there.
fn descendants(node: &Node, keys: Vec<String>) -> Vec<(Vec<String>, &Node)> {
    let entries = node
        .entries()
        .iter()
        .map(|(key, it)| (key.text.clone(), it));
    let items = (node.items().iter().enumerate()).map(|(at, it)| (at.to_string(), it));
    let inner = entries
        .chain(items)
        .flat_map(|(key, it)| descendants(it, [&keys[..], &[key]].concat()));
    std::iter::once((keys.clone(), node)).chain(inner).collect()
}

fn at<'n>(root: &'n Node, keys: &[String]) -> Option<&'n Node> {
    keys.iter().try_fold(root, |node, key| {
        node.get(key)
            .or_else(|| node.items().get(key.parse::<usize>().ok()?))
    })
}

/// Each set with the path that names in `new` what it names in `old`; `None` for one whose part, step or layer is gone.
pub(crate) fn followed(old: &Node, new: &Node, sets: &[Set]) -> Vec<Option<Set>> {
    let mut trees = [old.clone(), new.clone()];
    let follow = |set: &Set| {
        let moved = moved_path(&trees[0], &trees[1], set);
        let moved = moved.map(|path| Set::new(path, &*set.value));
        for (tree, set) in trees.iter_mut().zip([Some(set), moved.as_ref()]) {
            if let Some(changed) = set.and_then(|set| with(tree.clone(), set)) {
                *tree = changed;
            }
        }
        moved
    };
    sets.iter().map(follow).collect()
}

fn moved_path(old: &Node, new: &Node, set: &Set) -> Option<String> {
    let path = &*set.path;
    let (known, rest) = keys(old, path);
    let Some(mut moved) = moved_keys(old, new, &known) else {
        let adds_layer = matches!(
            Reshape::of(new, path, false),
            Some(Reshape::AddLayer { .. })
        );
        return adds_layer.then(|| path.to_owned());
    };
    // A set that puts a step into a cache or a pool replaces the one that the new tree has put around that step.
    if let Some(wrapper) = moved.get(..known.len()).and_then(|keys| at(new, keys))
        && let Some(value) = parse(&set.value, 1, &mut Vec::new()).filter(|_| rest.is_empty())
        && value
            .entries()
            .iter()
            .any(|(key, _)| wrapper.get(&key.text).is_some())
    {
        moved.truncate(known.len());
    }
    let before = |segment: &str| segment.strip_prefix("before_")?.parse::<usize>().ok();
    let lists = at(old, &known).zip(at(new, &moved));
    if let ([last], Some((was, now))) = (&rest[..], lists)
        && let Some(position) = before(last)
    {
        let later = aligned(was.items(), now.items()).into_iter().skip(position);
        let position = later.flatten().next().unwrap_or(now.items().len());
        moved.push(format!("before_{position}"));
        return Some(moved.join("."));
    }
    let (found, unknown) = keys(new, path);
    let found = Vec::from_iter(found.iter().map(String::as_str).chain(unknown));
    if found.iter().take(moved.len()).eq(&moved) {
        return Some(path.to_owned());
    }
    moved.extend(rest.into_iter().map(str::to_owned));
    Some(moved.join("."))
}

/// A setting keeps its place even if the new tree leaves it out.
fn moved_keys(old: &Node, new: &Node, keys: &[String]) -> Option<Vec<String>> {
    let is_list = |end: &usize| at(old, &keys[..*end]).is_some_and(|it| !it.items().is_empty());
    let lists = Vec::from_iter((0..keys.len()).filter(is_list));
    let (Some(&outer), Some(&inner)) = (lists.first(), lists.last()) else {
        let above = Vec::from_iter(keys.iter().map(String::as_str));
        let is_gone = |end: usize| holds_names(&above[..end]) && at(new, &keys[..=end]).is_none();
        return (!(0..keys.len()).any(is_gone)).then(|| keys.to_vec());
    };
    // An element that has not changed is found wherever it is now, such as within a new cache.
    let element = at(old, &keys[..=inner])?;
    let [was, now] = [old, new].map(|tree| {
        let all = at(tree, &keys[..outer]).map(|list| descendants(list, keys[..outer].to_vec()));
        let twins = all
            .into_iter()
            .flatten()
            .filter(|(_, it)| is_same(it, element));
        Vec::from_iter(twins.map(|(keys, _)| keys))
    });
    let mut moved = if was.len() == now.len() {
        now[was.iter().position(|it| *it == keys[..=inner])?].clone()
    } else {
        let list = moved_keys(old, new, &keys[..inner])?;
        let positions = aligned(at(old, &keys[..inner])?.items(), at(new, &list)?.items());
        let position = positions[keys[inner].parse::<usize>().ok()?]?;
        [list, vec![position.to_string()]].concat()
    };
    moved.extend_from_slice(&keys[inner + 1..]);
    Some(moved)
}
