//! Runs the incidents in this folder. Each is a model file whose comments say what is expected of it:
//!
//! | line | meaning |
//! | --- | --- |
//! | `#> run`, `#> check`, `#> explain` | begins a case with the JSON of that question; `explain` reruns nothing |
//! | `#> diagnose` | `explain` with the reruns of `--no-fixes` |
//! | `#> fixes ID…` | `explain` with its reruns, which tries only the changes with these ids |
//! | `#> advice` | the whole of `explain`, which only the long tests run; `fixes` has the ranking |
//! | `#+ PATH=VALUE` | changes the model for this case |
//! | `#= EXPRESSION` | this [JMESPath](https://jmespath.org) expression is `true` |
//! | `#~ TEXT` | the answer has this wording |
//!
//! `INCIDENT=retry_storm cargo test --workspace --test study --test long incidents` runs one file, and prints the answer if it fails.

use itertools::Itertools;
use model::{Loaded, Set, Template};
use rayon::prelude::*;
use search::cure::{CurePlan, Leads, changes, confirm_triggers, diagnose_and_cure};
use serde_json::{Value, json};
use std::path::Path;
use stormglass_study::advice::ModelFile;
use stormglass_study::explain::{Explanation, explain};
use stormglass_study::{Diagnosis, explain_and_diagnose};
use stormglass_study::{Options, Progress, run, to_json};

/// The question of the cases that need a whole search.
pub(crate) const WHOLE_SEARCH: &str = "advice";

/// Checks the cases of a folder whose question is wanted.
pub(crate) fn check_folder(name: &str, is_wanted: fn(&str) -> bool) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/incidents");
    let files = folder.join(name).read_dir().unwrap();
    let only = std::env::var_os("INCIDENT");
    let paths = files.map(|entry| entry.unwrap().path());
    let paths = paths.filter(|file| only.is_none() || only.as_deref() == file.file_stem());
    let failures: Vec<String> = Vec::from_iter(paths.sorted())
        .par_iter()
        .with_max_len(1)
        .flat_map_iter(|file| check_file(file, is_wanted, only.is_some()))
        .collect();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Describes the cases that fail.
fn check_file(file: &Path, is_wanted: fn(&str) -> bool, shows_answer: bool) -> Vec<String> {
    let template = Template::load(file, &Default::default()).unwrap();
    let cases = Vec::from_iter(template.text().split("\n#> ").skip(1));
    assert!(!cases.is_empty(), "{} has no case", file.display());
    cases
        .iter()
        .filter(|case| case.lines().next().is_some_and(is_wanted))
        .filter_map(|case| check_case(&template, case, shows_answer).err())
        .map(|failure| format!("{}: {failure}", file.display()))
        .collect()
}

fn check_case(template: &Template, case: &str, shows_answer: bool) -> Result<(), String> {
    let mut lines = case.lines().filter(|line| !line.starts_with("# "));
    let question = lines.next().unwrap();
    let (sets, expected): (Vec<_>, Vec<_>) = lines.partition(|line| line.starts_with("#+ "));
    assert!(!expected.is_empty(), "`{question}` expects nothing");
    let sets = Vec::from_iter(sets.iter().map(|line| line[3..].parse().unwrap()));
    let answer = answer(template, &sets, question)?;
    let failed = expected
        .iter()
        .filter(|line| !holds(line, &answer))
        .join("\n  ");
    if failed.is_empty() {
        return Ok(());
    }
    let shown = if shows_answer { &answer } else { "" };
    Err(format!("{question}\n  {failed}\n{shown}"))
}

pub(crate) fn holds(line: &str, answer: &str) -> bool {
    match line.split_once(' ') {
        Some(("#~", text)) => answer.contains(text),
        Some(("#=", expression)) => {
            let answer = jmespath::Variable::from_json(answer).unwrap();
            let value = jmespath::compile(expression).unwrap().search(answer);
            value.is_ok_and(|value| value.as_boolean() == Some(true))
        }
        _ => false,
    }
}

fn answer(template: &Template, sets: &[Set], question: &str) -> Result<String, String> {
    let loaded = template
        .loaded(sets)
        .map_err(|report| report.render(100, false))?;
    let progress = Progress::new();
    let record = || {
        let record = run(&loaded.model, &Options::default(), &progress).unwrap();
        assert_eq!(record.violations, []);
        record
    };
    Ok(match Vec::from_iter(question.split(' '))[..] {
        ["run"] => to_json(&record()),
        ["explain"] => {
            let (explanation, diagnosis) = explain_and_diagnose(&record());
            with_diagnosis(&explanation, &diagnosis)
        }
        ["diagnose"] => {
            let record = record();
            let diagnosis = confirm_triggers(template, &loaded, sets, &record, &progress).unwrap();
            with_diagnosis(&explain(&record), &diagnosis)
        }
        ["check"] => {
            let warnings = model::lint(&loaded).into_iter();
            let warnings =
                warnings.map(|lint| json!({"key": lint.key(), "message": lint.message()}));
            Value::from_iter(warnings).to_string()
        }
        [question @ ("fixes" | "advice"), ref ids @ ..] => {
            check_listed(&loaded, ids)?;
            let plan = CurePlan {
                only_ids: (question == "fixes")
                    .then(|| ids.iter().map(ToString::to_string).collect()),
                ..CurePlan::default()
            };
            let (record, file) = (record(), ModelFile::new("model.yaml", &loaded, sets));
            let (diagnosis, (cures, mut search)) =
                diagnose_and_cure(template, &loaded, file, (&record, None), &plan, &progress)
                    .unwrap();
            assert_eq!(search.violations, 0);
            check_limits(template, sets, &diagnosis)?;
            let mut explanation = explain(&record);
            explanation.check_causes(&record, &mut search);
            explanation.set_cures(cures, search);
            with_diagnosis(&explanation, &diagnosis)
        }
        _ => return Err(format!("`{question}` is no question")),
    })
}

/// The path and the value of each deciding setting can be given to `--set`, and are those of the model.
fn check_limits(template: &Template, sets: &[Set], diagnosis: &Diagnosis) -> Result<(), String> {
    let model = |sets: &[Set]| template.loaded(sets).ok().map(|loaded| loaded.model);
    for limit in diagnosis.incidents.iter().flat_map(|it| &it.limits) {
        let restated = Set::new(&limit.path, &limit.value);
        if model(&[sets, std::slice::from_ref(&restated)].concat()) != model(sets) {
            return Err(format!("`{restated}` gives another model"));
        }
    }
    Ok(())
}

fn with_diagnosis(explanation: &Explanation, diagnosis: &Diagnosis) -> String {
    let mut answer = json!(explanation);
    answer["diagnosis"] = json!(diagnosis);
    let reworks = explanation.search.iter().flat_map(|search| &search.reworks);
    answer["fixes"] = json!(Vec::from_iter(
        explanation
            .cures
            .iter()
            .chain(reworks)
            .sorted_by_key(|cure| cure.rank)
    ));
    to_json(&answer)
}

/// Checks, without simulating, that the catalogue has these changes for a model.
fn check_listed(loaded: &Loaded, ids: &[&str]) -> Result<(), String> {
    let levers = changes::levers(loaded, &Leads::default());
    let listed = Vec::from_iter(levers.iter().map(|lever| lever.id.to_string()).unique());
    match ids.iter().find(|id| !listed.iter().any(|own| own == *id)) {
        Some(id) => Err(format!("`{id}` is not among the candidates {listed:?}")),
        None => Ok(()),
    }
}
