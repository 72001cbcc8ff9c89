//! YAML as people write and paste it.

use super::{around_service, complaint, model};

const USUAL: &str = "\
x-usual: &usual {workers: 8, threading: async}
x-big: &big {workers: 64, instances: 3}
services:
  a: {<<: *usual, endpoints: {e: []}}
  b:
    workers: 2
    <<: [*usual, *big]
    endpoints: {e: []}
workloads: {w: {target: a.e, batch: {size: 1}}, v: {target: b.e, batch: {size: 1}}}
";

#[test]
fn merge_keys_add_the_entries_of_other_maps() {
    let services = model(USUAL).services;
    let figures: Vec<_> = services.iter().map(|s| (s.workers, s.instances)).collect();
    // Its own entries first, then those of the earlier map.
    assert_eq!(figures, [(8, 1), (2, 3)]);
    let wrong = USUAL.replace("workers: 8", "workers: many");
    assert!(
        complaint(&wrong).starts_with("model.yaml:1:27: x-usual.workers: expected a whole number")
    );
    let list = USUAL.replace("<<: *usual,", "<<: 5,");
    assert!(complaint(&list).contains("`<<` needs a map or a list of maps, found `5`"));
}

#[test]
fn pasted_text_is_read_or_explained() {
    let good = "services:\n  s:\n    threading: async\n    workers: 4\n    endpoints: {e: []}\nworkloads:\n  w: {target: s.e, batch: {size: 1}}\n";
    let expected = model(good);
    for (part, other) in [
        ("workers: 4", "workers: 4\u{a0}"),
        ("workers: 4", "workers\u{a0}: 4"),
        ("\n", "\r\n"),
        ("services:", "\u{feff}services:"),
        ("services:", "---\nservices:"),
        ("workers: 4", "workers:\t4"),
    ] {
        let text = good.replace(part, other);
        assert_eq!(model(&text), expected, "{text:?}");
    }
    for (part, other, place, cause) in [
        (
            "threading: async",
            "threading:\u{a0}async",
            "3:15",
            "a no-break space (U+00A0)",
        ),
        (
            "    workers",
            "\u{a0}\u{a0}\u{a0}\u{a0}workers",
            "4:1",
            "a no-break space",
        ),
        ("    workers", "\tworkers", "4:1", "indented with a tab"),
        (
            "threading: async",
            "threading: “async”",
            "3:16",
            "typographic quotation mark",
        ),
        (
            "services:",
            "name: shop: v2\nservices:",
            "1:7",
            "a value with a colon and a space needs quotes",
        ),
        (
            "services:",
            "```yaml\nservices:",
            "1:1",
            "a Markdown code fence",
        ),
        (
            "services:",
            "name: @shop\nservices:",
            "1:7",
            "a value that begins with `@` needs quotes",
        ),
        (
            "workers: 4",
            "workers: 4   # \u{1b}[31m",
            "4:20",
            "unexpected character",
        ),
        (
            "threading: async",
            "threading: \"async",
            "3:16",
            "unclosed quote",
        ),
    ] {
        let message = complaint(&good.replace(part, other));
        let first = message.lines().next().unwrap_or("");
        assert!(
            first.starts_with(&format!("model.yaml:{place}: ")),
            "{other:?}: {message}"
        );
        assert!(first.contains(cause), "{other:?}: {message}");
    }
}

/// The no-break space spoils a value, and then the whole file.
#[test]
fn a_cause_is_given_once() {
    let message = complaint("name:\u{a0}shop\nservices: {s: {endpoints: {e: []}}}\n");
    assert_eq!(message.matches("a no-break space").count(), 1, "{message}");
}

#[test]
fn yes_and_no_are_explained() {
    let message = complaint(
        "services: {s: {endpoints: {e: [{call: s.f, optional: yes}], f: []}}}\nworkloads: {w: {target: s.e, batch: {size: 1}}}\n",
    );
    assert!(
        message.contains("expected `true` or `false`, found `yes` (write `true`"),
        "{message}"
    );
}

/// No control character reaches the terminal.
#[test]
fn control_characters_do_not_reach_the_terminal() {
    let text = around_service("wrokers: 4 ").replace('\n', " # \u{1b}[31m\u{9b}2J \u{202e}\n");
    let Err(report) = stormglass_model::read(&text, "m\u{1b}.yaml", &(), &[]) else {
        panic!("this was read");
    };
    let shown = format!("{report}{}", report.render(200, false));
    assert!(shown.contains("?[31m"), "{shown}");
    assert!(
        !shown.contains(['\u{1b}', '\u{9b}', '\u{202e}']),
        "{shown:?}"
    );
    let named = format!("name: \"a\\e[31mb\"\n{}", around_service("workers: 4"));
    let Ok(loaded) = stormglass_model::read(&named, "m.yaml", &(), &[]) else {
        panic!("it is text like any other");
    };
    assert_eq!(loaded.model.name, "a\u{1b}[31mb");
}

#[test]
fn none_may_be_quoted_as_in_json() {
    let text = "
services:
  shop: {endpoints: {buy: [transaction: {protocol: xa, prepare_timeout: none, participants: [db.put]}]}}
  db: {endpoints: {put: [compute: 1ms]}}
workloads: {users: {target: shop.buy, batch: {size: 1}}}";
    assert_eq!(model(&text.replace("none", "\"none\"")), model(text));
}
