//! Reads the sources: each room uses only those below it, no question uses another, and threads, clock and disk stay where they belong.
//! Searches leave it to `trials` how long a model runs.

use std::fs;
use std::path::Path;

const ROOMS: [&str; 6] = [
    "record",
    "measure",
    "diagnosis",
    "trials",
    "search",
    "store",
];

/// The folders of `search` that answer a question. Only `review` may use the others.
const QUESTIONS: [&str; 10] = [
    "capacity",
    "change",
    "compare",
    "fit",
    "review",
    "size",
    "stability",
    "sweep",
    "tune",
    "weakest",
];

/// Words, and the only files that may have them.
const CONFINED: [(&[&str], &[&str]); 2] = [
    (
        &["rayon::"],
        &["trials/evaluate.rs", "trials/memory_limit.rs"],
    ),
    (
        &["fs::", "std::time", "thread::", "env::", "process::"],
        &["store/", "trials/machine.rs"],
    ),
];

/// What only `trials` does, by the words that would do it in a search.
const OF_TRIALS: [&[&str]; 3] = [
    // It sets the length of a run.
    &[
        "run.duration = ",
        "run.warmup = ",
        "run.duration) = ",
        "\"run.duration\"",
        "\"run.warmup\"",
        "Warmup::Fixed",
        "Times {",
    ],
    // It runs a model without the bench.
    &[
        "Variant::new",
        "Variant::of",
        "run_variants",
        "run_up_to",
        ".rerun(",
        "Simulator",
        "trials::trial::",
        " evaluate(",
    ],
    // It asks whether a model is large.
    &[
        "is_large ",
        "is_large)",
        "is_large,",
        "is_large:",
        "is_large;",
        "is_large.",
        "is_large(",
        "is_frugal",
        "by_size",
        "Depth::of",
    ],
];

/// The paths and texts of the sources below a path, without tests.
pub(crate) fn sources(path: &str) -> Vec<(String, String)> {
    let full = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    if path.ends_with("/tests") || path.ends_with("/tests.rs") {
        return Vec::new();
    }
    if full.is_dir() {
        let names = full
            .read_dir()
            .unwrap()
            .map(|entry| entry.unwrap().file_name());
        return names
            .flat_map(|name| sources(&format!("{path}/{}", name.display())))
            .collect();
    }
    let text = fs::read_to_string(full).unwrap();
    let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
    vec![(path.to_owned(), code.to_owned())]
}

/// The lines of a file that break a rule.
fn faults(path: &str, text: &str) -> Vec<String> {
    let own = ROOMS
        .iter()
        .position(|room| path.starts_with(room))
        .unwrap();
    // Other re-exports of the crate's root would hide the room.
    let is_below = |used: &str| {
        used.starts_with("StudyError") || ROOMS[..=own].iter().any(|room| used.starts_with(room))
    };
    let depth = path.trim_end_matches("/mod.rs").split('/').count();
    let to_root = "super::".repeat(depth);
    let question = path
        .strip_prefix("search/")
        .and_then(|rest| rest.split('/').next());
    let is_foreign = |line: &str| {
        let mut others = QUESTIONS
            .iter()
            .filter(|it| question.is_some_and(|own| own != "review" && own != **it));
        let to_search = "super::".repeat(depth - 1);
        let is_used = |other| {
            ["search::", &to_search]
                .iter()
                .any(|from| line.contains(&format!("{from}{other}::")))
        };
        // The list of all results is above them.
        path != "search/saved.rs" && depth > 1 && others.any(is_used)
    };
    let needs_trials = question.is_some();
    let is_wrong = |line: &&str| {
        let is_misplaced = |(words, places): &(&[&str], &[&str])| {
            let begins_a_word = |(at, _): (usize, &str)| !line[..at].ends_with(char::is_alphabetic);
            words
                .iter()
                .any(|word| line.match_indices(word).any(begins_a_word))
                && !places.iter().any(|place| path.starts_with(place))
        };
        !line.split("crate::").skip(1).all(is_below)
            || line.contains(&to_root)
            || is_foreign(line)
            || needs_trials
                && OF_TRIALS
                    .concat()
                    .iter()
                    .any(|words| format!("{line} ").contains(words))
            || CONFINED.iter().any(is_misplaced)
    };
    let code = text
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"));
    code.filter(is_wrong)
        .map(|line| format!("{path}: {line}"))
        .collect()
}

#[test]
fn each_room_uses_only_those_below_it() {
    let all = ROOMS.into_iter().flat_map(sources);
    let found: Vec<String> = all.flat_map(|(path, text)| faults(&path, &text)).collect();
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn each_rule_finds_its_fault() {
    for (path, line) in [
        ("measure/a.rs", "use crate::trials::run::run;"),
        ("trials/a.rs", "crate::to_json(&record)"),
        ("record/mod.rs", "use super::search;"),
        (
            "search/size/b.rs",
            "use crate::search::capacity::Bottleneck;",
        ),
        ("search/catalogue/mod.rs", "use super::size::Trial;"),
        ("search/size/b.rs", "model.run.duration = longer;"),
        ("search/fit/b.rs", "Set::new(\"run.warmup\", from)"),
        ("search/a.rs", "variant.run_up_to(4)?;"),
        ("search/weakest/b.rs", "if plan.is_large"),
        ("search/a/b.rs", "use rayon::prelude::*;"),
        ("search/a/b.rs", "let text = fs::read(path);"),
    ] {
        assert_eq!(faults(path, line).len(), 1, "{line}");
    }
}
