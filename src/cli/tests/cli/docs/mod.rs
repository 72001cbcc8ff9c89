//! The documentation is true: its models are sound, the reference misses no key, and its links lead somewhere.
//! `long/manual` runs its commands.

mod architecture;
mod pages;
mod quick_reference;

use pages::{blocks, pages, read, root, run};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

/// The pages that document the keys of a model.
fn reference() -> Vec<String> {
    let mut pages = pages();
    pages.retain(|page| {
        page.starts_with("docs/model/")
            || [
                "docs/model.md",
                "docs/presets.md",
                "docs/queues.md",
                "docs/kafka.md",
            ]
            .contains(&&**page)
    });
    pages
}

/// A YAML text by its top-level keys, each with its lines.
fn sections(text: &str) -> Vec<(String, String)> {
    let mut sections: Vec<(String, String)> = Vec::new();
    for line in text.lines() {
        let key = line.split_once(':').map(|(key, _)| key);
        match (key, sections.last_mut()) {
            (Some(key), _) if line.starts_with(|c: char| c.is_ascii_alphabetic()) => {
                sections.push((key.to_owned(), format!("{line}\n")));
            }
            (_, Some((_, lines))) => lines.push_str(&format!("{line}\n")),
            _ => {}
        }
    }
    sections
}

/// A model with the sections of an example: what has names, and faults, are added, the rest is
/// replaced.
fn with_example(model: &str, example: &str) -> String {
    let mut sections_of_all = sections(model);
    for (key, lines) in sections(example) {
        let adds = [
            "zones",
            "policies",
            "services",
            "stores",
            "workloads",
            "faults",
        ]
        .contains(&&*key);
        match sections_of_all.iter_mut().find(|(known, _)| *known == key) {
            Some((_, known)) if adds => {
                known.push_str(lines.split_once('\n').map_or("", |(_, body)| body));
            }
            Some((_, known)) => *known = lines,
            None => sections_of_all.push((key, lines)),
        }
    }
    sections_of_all
        .into_iter()
        .map(|(_, lines)| lines)
        .collect()
}

fn is_whole(text: &str) -> bool {
    let keys: Vec<String> = sections(text).into_iter().map(|(key, _)| key).collect();
    ["services", "workloads"].map(|key| keys.iter().any(|known| known == key)) == [true; 2]
}

/// Complete models of all pages, and the examples of the reference, which extend the model in
/// `docs/model.md`.
#[test]
fn models_are_sound() {
    let dir = tempfile::tempdir().unwrap();
    let reference = reference();
    let shown = blocks(&read("docs/model.md"));
    let whole = shown.iter().find(|block| is_whole(&block.text)).unwrap();
    let mut count = 0;
    for page in pages() {
        let blocks = blocks(&read(&page));
        for block in blocks.iter().filter(|block| block.language == "yaml") {
            let text = if is_whole(&block.text) {
                block.text.clone()
            } else if reference.contains(&page) {
                with_example(&whole.text, &block.text)
            } else {
                continue;
            };
            fs::write(dir.path().join("model.yaml"), text).unwrap();
            let at = format!("{page}:{}", block.line);
            run(dir.path(), "stormglass check model.yaml", &at);
            count += 1;
        }
    }
    assert!(count > 30, "only {count} models were found");
}

/// The reference has every key and every constant of the schema, as code.
#[test]
fn the_reference_is_complete() {
    let schema = run(Path::new("."), "stormglass schema model", "the reference");
    let schema: serde_json::Value = serde_json::from_str(&schema).unwrap();
    let mut words = BTreeSet::new();
    gather(&schema, &mut words);
    assert!(words.len() > 100, "{words:?}");

    let mut known = BTreeSet::new();
    for page in reference() {
        let text = read(&page);
        let blocks: String = blocks(&text).into_iter().map(|block| block.text).collect();
        let spans = text.split('`').skip(1).step_by(2);
        for code in spans.chain([&*blocks]) {
            let parts = code.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
            known.extend(parts.map(str::to_owned));
        }
    }
    let missing: Vec<_> = words.difference(&known).collect();
    assert!(missing.is_empty(), "no page documents {missing:?}");
}

fn gather(schema: &serde_json::Value, words: &mut BTreeSet<String>) {
    match schema {
        serde_json::Value::Object(map) => {
            if let Some(properties) = map.get("properties").and_then(|p| p.as_object()) {
                words.extend(properties.keys().cloned());
            }
            words.extend(map.get("const").and_then(|c| c.as_str()).map(str::to_owned));
            map.values().for_each(|value| gather(value, words));
        }
        serde_json::Value::Array(items) => items.iter().for_each(|item| gather(item, words)),
        _ => {}
    }
}

#[test]
fn links_lead_somewhere() {
    let mut pages = pages();
    pages.extend(["ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md"].map(str::to_owned));
    pages.extend(
        ["models", "experiments", "notebooks", "output"].map(|it| format!("{it}/README.md")),
    );
    let mut count = 0;
    for page in pages {
        let text = read(&page);
        let links = text
            .split("](")
            .skip(1)
            .filter_map(|rest| rest.split(')').next());
        for link in links.filter(|link| !link.starts_with("http")) {
            let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = match path {
                "" => root().join(&page),
                path => root().join(&page).parent().unwrap().join(path),
            };
            assert!(target.exists(), "{page}: {link}");
            if !anchor.is_empty() {
                let text = fs::read_to_string(&target).unwrap();
                let mut headings = text.lines().filter(|line| line.starts_with('#')).map(slug);
                let known = headings.any(|slug| slug == anchor)
                    || text.contains(&format!("<a id=\"{anchor}\">"));
                assert!(known, "{page}: {link}");
            }
            count += 1;
        }
    }
    assert!(count > 20, "only {count} links were found");
}

#[test]
fn each_example_is_in_the_readme_of_its_folder() {
    for folder in ["models", "experiments", "notebooks"] {
        let readme = read(&format!("{folder}/README.md"));
        for entry in fs::read_dir(root().join(folder)).unwrap() {
            let name = entry.unwrap().file_name().into_string().unwrap();
            let is_generated = name.starts_with(['.', '_']) || name == "output";
            let is_listed = name == "README.md" || readme.contains(&format!("]({name}"));
            assert!(is_generated || is_listed, "{folder}/README.md lacks {name}");
        }
    }
}

#[test]
fn a_run_names_the_library_that_decides() {
    let command =
        "stormglass run models/rate_limit.yaml --duration 5s --replications 1 --format json";
    let [own, real] = ["", " --scenario governor"].map(|more| {
        run(
            &root(),
            &format!("{command}{more}"),
            "models/rate_limit.yaml",
        )
    });
    assert!(
        !own.contains("`governor`") && real.contains("`governor`"),
        "{real}"
    );
}

/// The anchor that a heading gets.
fn slug(heading: &str) -> String {
    let text = heading.trim_start_matches('#').trim().to_lowercase();
    let kept = text.chars().filter_map(|c| match c {
        ' ' => Some('-'),
        c if c.is_alphanumeric() || matches!(c, '-' | '_') => Some(c),
        _ => None,
    });
    kept.collect()
}
