//! Chooses among the deployment files of a repository, which often describes one system several times.

use super::likeness::{Likeness, likeness, without_version};
use crate::files::folder;
use sorted::{Order, SortedMap, SortedSet};
use std::cmp::Reverse;
use system::notation::units::letters;
use system::notation::{Words, names};
use system::roles::{self, Role};
use system::{System, Weight};

/// Manifests say more about failures than Compose files, so they are used if they have this share of the applications
/// in those. They often lack the registry and the gateway, whose work Kubernetes does.
const MIN_SHARE_IN_MANIFESTS: f64 = 0.65;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Platform {
    Kubernetes,
    Compose,
}

/// What a file is for, by the conventions of repositories. The most relevant comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Purpose {
    System,
    /// An example, an overlay or an optional part.
    Extra,
    Test,
}

impl Purpose {
    /// Of a path below the imported folder.
    pub(crate) fn of(path: &str) -> Self {
        const TESTS: Words = Words(
            "test tests testing testdata fixtures e2e ci unittests integrationtests functionaltests",
        );
        const EXTRAS: Words = Words(
            "example examples sample samples doc docs extras training tutorial tutorials overlays contrib hack tools third_party archive deprecated",
        );
        let path = path.to_ascii_lowercase();
        let stem = path.rsplit_once('.').map_or(&*path, |(stem, _)| stem);
        let mut last_words = stem
            .split(['/', '\\'])
            .filter_map(|part| part.rsplit(['.', '-', '_']).next());
        if last_words.any(|word| TESTS.has(word)) {
            Self::Test
        } else if folder(&path)
            .split(['/', '\\'])
            .any(|part| EXTRAS.has(part))
        {
            Self::Extra
        } else {
            Self::System
        }
    }
}

/// A file of manifests, or a Compose project.
pub(crate) struct Description {
    pub(crate) platform: Platform,
    pub(crate) file: String,
    /// Whether the user has named the file, and not just a folder around it.
    pub(crate) is_named: bool,
    /// The name and the image of each. A patch has no image, and neither has what is built in place.
    pub(crate) containers: Vec<(String, String)>,
    /// The kinds and names of its Services and ConfigMaps.
    pub(crate) objects: Vec<String>,
}

impl Description {
    /// The names of the containers that are no stock software.
    pub(crate) fn applications(&self) -> impl Iterator<Item = &str> {
        let own = self.containers.iter().filter(|(name, image)| {
            Role::of(name, image) == Role::Application && !roles::runs_once(name, image)
        });
        own.map(|(name, _)| &**name)
    }

    /// For each service, the marks by which it is recognised in another description. Versions of a service have one
    /// image, so that tells only `across_folders`.
    fn marks(&self, across_folders: bool) -> impl Iterator<Item = (Role, Vec<String>)> {
        let all = self.containers.iter().map(move |(name, image)| {
            let (role, program) = (Role::of(name, image), roles::program(image));
            // One image may run as several services, but they are not all called after it.
            let is_telling = match role {
                Role::Application => is_called_after(without_version(name), program),
                _ => self.platform == Platform::Compose && !program.is_empty(),
            };
            let image = (across_folders && is_telling).then(|| format!("image {program}"));
            (role, image.into_iter().chain([letters(name)]).collect())
        });
        all.filter(|(role, _)| role.is_service())
    }
}

/// Whether a name is that of an image, perhaps behind the name of a release, or a part of it.
fn is_called_after(name: &str, program: &str) -> bool {
    match likeness(name, program) {
        Some(Likeness::Part) => {
            letters(name).ends_with(&letters(program)) || name.len() < program.len()
        }
        likeness => likeness.is_some(),
    }
}

fn applications<'a>(all: &[&'a Description]) -> SortedSet<&'a str> {
    all.iter().flat_map(|one| one.applications()).collect()
}

/// The lowest is preferred: what is named, has the most applications, is for production, and has the shortest path.
fn rank(all: &[&Description]) -> impl Ord + use<> {
    let path = &all[0].file;
    let has = |words: Words| {
        path.split(['/', '\\', '.', '-', '_'])
            .any(|word| words.has(word))
    };
    let is_patch = |one: &&Description| {
        one.platform == Platform::Kubernetes
            && one.containers.iter().all(|(_, image)| image.is_empty())
    };
    (
        !all.iter().any(|one| one.is_named),
        all.iter().all(is_patch),
        Reverse(applications(all).len()),
        !has(Words("prod production release")),
        has(Words("dev development local debug staging")),
        path.len(),
    )
}

/// Whether at least half of the applications are known. Stock software counts only where there is no application.
fn repeats(all: &[&Description], known: &SortedSet<String>, across_folders: bool) -> bool {
    let (own, stock): (Vec<_>, Vec<_>) = all
        .iter()
        .flat_map(|one| one.marks(across_folders))
        .partition(|(role, _)| *role == Role::Application);
    let counted = if own.is_empty() { stock } else { own };
    let repeated = counted
        .iter()
        .filter(|(_, marks)| marks.iter().any(|mark| known.contains(mark)));
    !counted.is_empty() && 2 * repeated.count() >= counted.len()
}

/// The descriptions of one platform that complement each other. The manifests of a folder are applied together.
fn complementary(all: &[Description], platform: Platform) -> Vec<&Description> {
    let mut groups: SortedMap<&str, Vec<&Description>> = SortedMap::new();
    for one in all.iter().filter(|one| one.platform == platform) {
        let key = if platform == Platform::Compose {
            &one.file
        } else {
            folder(&one.file)
        };
        groups.entry(key).or_default().push(one);
    }
    let mut groups = Vec::from_iter(groups.into_values());
    groups.order_by_cached_key(|group| rank(group));
    let (mut chosen, mut known) = (Vec::new(), SortedSet::new());
    for mut group in groups {
        let is_alternative = repeats(&group, &known, true);
        group.order_by_cached_key(|one| rank(&[one]));
        for one in group {
            let redefines = one.containers.is_empty()
                && one.objects.iter().any(|object| known.contains(object));
            if one.is_named || !(is_alternative || redefines || repeats(&[one], &known, false)) {
                known.extend(one.objects.iter().cloned());
                known.extend(one.marks(true).flat_map(|(_, marks)| marks));
                chosen.push(one);
            }
        }
    }
    chosen
}

/// Returns the files that describe the same system once more, and asks whether the others are the right ones.
pub(crate) fn alternatives(all: &[Description], system: &mut System) -> SortedSet<String> {
    let [mut chosen, mut others] =
        [Platform::Kubernetes, Platform::Compose].map(|platform| complementary(all, platform));
    let [in_manifests, in_compose] = [&chosen, &others].map(|all| applications(all));
    let has_workloads = chosen.iter().any(|one| !one.containers.is_empty());
    let is_named = |all: &[&Description]| all.iter().any(|one| one.is_named);
    let overlap = || {
        in_compose.iter().any(|one| {
            in_manifests
                .iter()
                .any(|other| likeness(one, other).is_some())
        })
    };
    if !has_workloads || (is_named(&chosen) || is_named(&others)) && !overlap() {
        chosen.append(&mut others);
    } else if (in_manifests.len() as f64) < MIN_SHARE_IN_MANIFESTS * in_compose.len() as f64 {
        chosen = others;
    }
    let used = SortedSet::from_iter(chosen.iter().map(|one| &one.file));
    let unused = all
        .iter()
        .map(|one| &one.file)
        .filter(|file| !used.contains(file));
    let unused = SortedSet::from_iter(unused.cloned());
    if let Some(first) = chosen.first().filter(|_| !unused.is_empty()) {
        leave_out(&unused, "other files describe the same system", system);
        let how = format!(
            "The model follows {} and the files that complement it, and leaves out {}. To use those, import only them.",
            first.file,
            names::listed(&Vec::from_iter(unused.iter().map(String::as_str)))
        );
        system.ask("Which files describe the system that you run?", &how);
    }
    unused
}

/// Reports that these files are not used.
pub(crate) fn leave_out<'a>(
    files: impl IntoIterator<Item = &'a String>,
    why: &str,
    system: &mut System,
) {
    for file in files {
        let reason = format!("left out, because {why}");
        system.ledger.enter(Weight::Unknown, &reason, file, []);
        system.note(file, reason);
    }
}
