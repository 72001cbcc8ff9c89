//! Tests of `measured::steps`.

use import::{LoadStep, LoadSteps, StepRequests};
use stormglass_api::Render;
use stormglass_api::measured::steps::*;

/// Steps of 10 s, each with its requests, the failures, the client errors among them, and the mean milliseconds.
fn steps(figures: &[(f64, f64, Option<f64>, f64)]) -> Steps {
    let text = "services: {web: {endpoints: {page: []}}}
workloads: {users: {target: web.page, closed: {users: 1, think: 1s}}}";
    let mut found = LoadSteps::default();
    for (count, failed, client_errors, ms) in figures {
        let (mut step, mut kind) = (LoadStep::default(), StepRequests::default());
        (kind.count, kind.failed) = (*count, *failed);
        (kind.client_errors, kind.mean_ms) = (*client_errors, Some(*ms));
        (step.seconds, step.requests) = (10.0, vec![kind]);
        found.steps.push(step);
    }
    Steps::of(
        &model::read(text, "test.yaml", &(), &[]).unwrap().model,
        found,
    )
}

#[test]
fn only_failures_that_load_may_cause_are_an_overload() {
    let overloads =
        |figures: &[_]| Vec::from_iter(steps(figures).all.iter().map(|step| step.is_overload));
    assert_eq!(overloads(&[(100.0, 50.0, Some(50.0), 5.0)]), [false]);
    assert_eq!(overloads(&[(100.0, 50.0, Some(0.0), 5.0)]), [true]);
    assert_eq!(overloads(&[(100.0, 50.0, None, 5.0)]), [false]);
    assert_eq!(overloads(&[(100.0, 50.0, None, 5_000.0)]), [true]);
    assert_eq!(
        overloads(&[(100.0, 0.0, None, 5.0), (200.0, 100.0, None, 5.0)]),
        [false, true]
    );
}

#[test]
fn a_step_that_would_not_fit_into_memory_is_left_out() {
    let found = steps(&[(100.0, 0.0, None, 20.0), (9e13, 0.0, None, 20.0)]);
    assert_eq!((found.all.len(), found.notes.len()), (1, 1));
}

#[test]
fn a_label_in_a_note_stays_text_in_markdown() {
    let mut agreement = stormglass_api::Agreement::default();
    agreement.undecided = vec!["<img> [x](y): left out".into()];
    assert!(
        agreement
            .markdown()
            .ends_with("\n\\<img\\> \\[x\\](y): left out\n")
    );
}
