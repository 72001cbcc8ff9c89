//! The paths of a model and the names of metrics in words, for the axes of charts.

use itertools::Itertools;
use media::words::metric::metric as in_words;
use study::is_of_workload;

/// The sections of a model in which the next key is a name that the user chose.
const NAMED_SECTIONS: [&str; 7] = [
    "services",
    "workloads",
    "policies",
    "queues",
    "stores",
    "zones",
    "variables",
];
/// Keys that only choose the form of a value, and say nothing about what it is.
const FORMS: [&str; 6] = [
    "poisson",
    "deterministic",
    "exponential",
    "lognormal",
    "uniform",
    "steps",
];

/// Words for each of the paths that a sweep varies: `offered load`, `retry attempts`, `workers of db`. Paths whose words
/// would be the same stay as they are.
pub fn factors(paths: &[&str]) -> Vec<String> {
    let words = |path: &&str| {
        [false, true]
            .into_iter()
            .find(|with_owner| {
                let all = paths.iter().map(|other| factor(other, *with_owner));
                all.filter(|other| *other == factor(path, *with_owner))
                    .count()
                    == 1
            })
            .map_or_else(|| (*path).to_owned(), |with_owner| factor(path, with_owner))
    };
    paths.iter().map(words).collect()
}

/// Services, queues and the like are always named; workloads and policies only `with_owner`.
fn factor(path: &str, with_owner: bool) -> String {
    let segments = Vec::from_iter(path.split('.'));
    let (owner, keys) = match &segments[..] {
        ["run", "load"] => return "offered load".to_owned(),
        ["services", service, "endpoints" | "pools", part, keys @ ..] if !keys.is_empty() => {
            (Some(format!("{service}.{part}")), keys)
        }
        ["policies", name] => return format!("policy {name}"),
        ["workloads" | "policies", name, keys @ ..] => {
            (with_owner.then(|| (*name).to_owned()), keys)
        }
        [section, name, keys @ ..] if NAMED_SECTIONS.contains(section) && !keys.is_empty() => {
            (Some((*name).to_owned()), keys)
        }
        keys => (None, keys),
    };
    let is_telling = |key: &&str| !FORMS.contains(key) && key.parse::<usize>().is_err();
    let keys = Vec::from_iter(keys.iter().copied().filter(is_telling));
    let words = match &keys[..] {
        [] => return path.to_owned(),
        ["arrivals", "rate"] => "offered load".to_owned(),
        ["faults", "for"] => "fault duration".to_owned(),
        ["faults", "at"] => "fault start".to_owned(),
        // A key of several words is a name by itself, and is no English without its underscores.
        [.., key] if key.contains('_') => (*key).to_owned(),
        keys => phrase(&keys[keys.len().saturating_sub(2)..]),
    };
    of(words, owner.as_deref())
}

/// `p99 latency`, `utilization of db`. A workload is named only if there are `several_workloads`.
pub fn metric(name: &str, several_workloads: bool) -> String {
    let segments = Vec::from_iter(name.split('.'));
    match &segments[..] {
        [_, "failed" | "degraded", ..] if is_of_workload(name) => in_words(name, several_workloads),
        [workload, keys @ ..] if is_of_workload(name) && !keys.is_empty() => {
            of(phrase(keys), several_workloads.then_some(workload))
        }
        [
            "calls" | "pools" | "transactions" | "deployments",
            first,
            second,
            keys @ ..,
        ] if !keys.is_empty() => of(
            phrase(keys),
            Some(&format!("{first}.{second}").replace("->", " → ")),
        ),
        ["cascade", _] => in_words(name, several_workloads),
        ["orders", keys @ ..] => of(phrase(keys), Some("orders")),
        [_, owner, keys @ ..] if !keys.is_empty() => of(phrase(keys), Some(owner)),
        _ => name.to_owned(),
    }
}

/// Keys as words. A statistic comes first: `latency.p99` is `p99 latency`.
fn phrase(keys: &[&str]) -> String {
    let words = |keys: &[&str]| keys.iter().map(|key| key.replace('_', " ")).join(" ");
    match keys {
        [quantity @ .., last] if !quantity.is_empty() && is_statistic(last) => {
            format!("{} {}", last.replace('_', "."), words(quantity))
        }
        keys => words(keys),
    }
}

fn is_statistic(key: &str) -> bool {
    let percentile = key.strip_prefix('p');
    matches!(key, "mean" | "max")
        || percentile
            .is_some_and(|digits| digits.starts_with(|letter: char| letter.is_ascii_digit()))
}

fn of(words: String, owner: Option<&str>) -> String {
    match owner {
        Some(owner) => format!("{words} of {owner}"),
        None => words,
    }
}

/// Words as the name of an axis: with a capital, unless they begin with a percentile or a key.
pub fn heading(words: &str) -> String {
    match words.split(' ').next() {
        Some(first) if first.contains('_') || first.starts_with('p') && is_statistic(first) => {
            words.to_owned()
        }
        _ => media::words::capital(words),
    }
}
