//! The tree of steps, and that nothing else reads the side tables from which it is made.

use super::{around_steps, model};
use clock::Duration;
use std::path::Path;
use stormglass_model::Target;
use stormglass_model::{Action, actions};

/// What reads or writes a side table.
const SIDE_TABLES: [&str; 5] = [
    "Extension::",
    "has_extension(",
    ".extensions(",
    "options.steps",
    "options(service).steps",
];

/// The reader fills the tables, and the types own them.
const OWNERS: [&str; 4] = [
    "model/language/steps",
    "model/types/actions.rs",
    "model/types/extensions.rs",
    "model/types/options.rs",
];

/// The crates that get a model.
const CRATES: [&str; 7] = [
    "api", "cli", "cluster", "import", "model", "report", "study",
];

fn readers(root: &Path, path: &str) -> Vec<String> {
    let full = root.join(path);
    if OWNERS.contains(&path) || path.ends_with("/tests") {
        return Vec::new();
    }
    if let Ok(entries) = full.read_dir() {
        let names = entries.map(|entry| entry.unwrap().file_name());
        return names
            .flat_map(|name| readers(root, &format!("{path}/{}", name.display())))
            .collect();
    }
    let text = path
        .ends_with(".rs")
        .then(|| std::fs::read_to_string(full).unwrap());
    let found = SIDE_TABLES
        .iter()
        .filter(|word| text.as_ref().is_some_and(|text| text.contains(**word)));
    found.map(|word| format!("{path}: {word}")).collect()
}

#[test]
fn only_the_tree_of_steps_reads_the_side_tables() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let found = Vec::from_iter(CRATES.iter().flat_map(|name| readers(&root, name)));
    assert!(found.is_empty(), "use `model::actions`: {found:#?}");
    assert!(!readers(&root, "model/language/steps/resolve.rs").is_empty());
}

#[test]
fn nested_steps_get_their_own_meaning() {
    let steps = "[{try: [{cache: {keys: {}, shared: true, miss: [fail: 10%, crash: 20%]}}], timeout: 1s, \
                 fallback: [{if: v, above: 1, then: [{pause: 1ms, per: v}], else: [reset: v]}]}, invalidate: all]";
    let model = model(&format!("variables: {{v: {{}}}}\n{}", around_steps(steps)));
    let tree = actions(
        &model,
        Target {
            service: 0,
            endpoint: 0,
        },
    );
    let [
        Action::Try {
            steps,
            timeout,
            kill_at: None,
            fallback: Some(fallback),
        },
        Action::Invalidate { all: true },
    ] = &tree[..]
    else {
        panic!("{tree:?}");
    };
    let (
        [Action::Cache { options, miss, .. }],
        [
            Action::If {
                then, otherwise, ..
            },
        ],
    ) = (&steps[..], &fallback[..])
    else {
        panic!("{tree:?}");
    };
    assert_eq!(
        (*timeout, options.is_shared),
        (Duration::from_secs(1), true)
    );
    assert_eq!(
        miss[..],
        [
            Action::Fail(0.1, policy::Outcome::Error),
            Action::Crash(0.2)
        ]
    );
    assert!(matches!(&then[..], [Action::Per { step, .. }] if matches!(**step, Action::Pause(_))));
    assert_eq!(otherwise[..], [Action::Reset(0)]);
}
