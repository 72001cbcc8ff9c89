//! Work that goes round through queues and fallbacks, and runs with billions of events.

use stormglass_model::{lint_for_runs, read};

/// The errors of a model with these endpoints of `s`, or else the warnings that a run repeats; and whether it is valid.
fn said(endpoints: &str, more: &str) -> (bool, Vec<String>) {
    let text = format!(
        "services: {{s: {{threading: async, endpoints: {{{endpoints}}}}}}}
policies: {{f: [fallback: {{call: s.a}}]}}
queues: {{q: {{consumer: s.b}}}}
workloads: {{users: {{target: s.a, arrivals: {{poisson: {{rate: 20/s}}}}}}}}
{more}"
    );
    let (is_valid, found) = match read(&text, "m.yaml", &(), &[]) {
        Ok(loaded) => (true, lint_for_runs(&loaded)),
        Err(report) => (false, report.diagnostics().to_vec()),
    };
    (
        is_valid,
        found.iter().map(|it| it.message().to_owned()).collect(),
    )
}

#[test]
fn a_cycle_is_an_error_if_no_run_could_finish_and_a_warning_otherwise() {
    let (through_queue, through_fallback) = ("s.b → queue q → s.b", "s.a → fallback → s.a");
    for (endpoints, is_valid, cycle) in [
        ("a: [publish: q], b: [publish: q]", false, through_queue),
        (
            "a: [publish: q], b: [call: s.a]",
            false,
            "s.a → queue q → s.b → s.a",
        ),
        (
            "a: [publish: q], b: [{try: [publish: q], timeout: 1s}]",
            false,
            through_queue,
        ),
        (
            "a: [publish: q], b: [wait: 1s, publish: q]",
            true,
            through_queue,
        ),
        (
            "a: [{call: s.b, policy: f}], b: [fail: 100%]",
            false,
            through_fallback,
        ),
        (
            "a: [{call: s.b, policy: f}], b: [fail: 1%]",
            true,
            through_fallback,
        ),
        ("a: [{call: s.b, policy: f}], b: []", true, through_fallback),
    ] {
        let (valid, messages) = said(endpoints, "");
        assert_eq!(
            (valid, messages.len()),
            (is_valid, 1),
            "{endpoints}: {messages:?}"
        );
        assert!(messages[0].ends_with(cycle), "{messages:?}");
    }
}

#[test]
fn a_cycle_with_a_way_out_is_none() {
    for endpoints in [
        "a: [publish: q], b: [choose: [{weight: 1, steps: [publish: q]}, {weight: 1, steps: []}]]",
        "a: [publish: q], b: [], c: [{call: s.b, policy: f}]",
    ] {
        assert_eq!(said(endpoints, ""), (true, Vec::new()));
    }
}

#[test]
fn billions_of_events_are_counted() {
    // 200/s for 180 million seconds, and a measurement each nanosecond for a minute.
    let timer = "a: [], b: []}, autoscale: {min: 1, max: 3, utilization: 50%, interval: 1ns";
    for (endpoints, run, count) in [
        (
            "a: [], b: []",
            "run: {duration: 50000h, load: 10x}",
            " 36 billion",
        ),
        (timer, "run: {duration: 60s}", " 60 billion"),
    ] {
        let (_, messages) = said(endpoints, run);
        assert!(
            messages.len() == 1 && messages[0].contains(count),
            "{messages:?}"
        );
    }
}
