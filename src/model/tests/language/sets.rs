//! `--set`, and the places of keys.

use super::{constant_poisson, ms};
use policy::config::LayerConfig;
use stormglass_model::{Abandoned, Distribution, Model, Set, Step, read};

#[test]
fn sets_change_values_at_paths() {
    let changed = |sets: &[&str]| {
        let sets: Vec<Set> = sets.iter().map(|set| set.parse().expect("a set")).collect();
        match read(include_str!("../whole.yaml"), "whole.yaml", &(), &sets) {
            Ok(loaded) => loaded.model,
            Err(report) => panic!("{report}"),
        }
    };
    let attempts = |model: &Model| match &model.policies[0].config.layers[1] {
        LayerConfig::Retry(retry) => retry.attempts,
        other => panic!("{other:?}"),
    };
    assert_eq!(
        attempts(&changed(&["policies.interactive.retry.attempts=5"])),
        5
    );
    assert_eq!(
        attempts(&changed(&["policies.interactive.1.attempts=6"])),
        6
    );
    assert_eq!(
        attempts(&changed(&["policies.interactive.1.retry.attempts=7"])),
        7
    );
    let timeout = |model: &Model| model.policies[1].config.layers[0].clone();
    assert_eq!(
        timeout(&changed(&["policies.browser.timeout=3s"])),
        LayerConfig::timeout(ms(3000))
    );
    assert_eq!(
        changed(&["workloads.shoppers.arrivals.poisson.rate=400/s"]).workloads[0].source,
        constant_poisson(400.0)
    );
    assert_eq!(
        changed(&["services.order.abandoned=cancel"]).services[1]
            .server
            .abandoned,
        Abandoned::Cancel
    );
    assert_eq!(
        changed(&["services.gateway.queue.capacity=5"]).services[0].queue_capacity,
        Some(5),
        "a new key"
    );
    assert_eq!(
        changed(&["services.order.workers=5", "services.order.workers=6"]).services[1].workers,
        6
    );
    assert_eq!(
        changed(&[
            "services.gateway.endpoints.checkout.0.compute={uniform: {low: 1ms, high: 2ms}}"
        ])
        .services[0]
            .endpoints[0]
            .steps[0],
        Step::Compute(
            Distribution::Uniform {
                low: 1e6,
                high: 2e6
            },
            stormglass_model::Drawn::PerAttempt
        )
    );
    assert_eq!(changed(&["faults=[]"]).faults, []);
    assert_eq!(
        changed(&["slo.availability=90%"]).slo.availability,
        Some(0.9)
    );
    assert_eq!(changed(&["name=other"]).name, "other");
}

#[test]
fn invalid_sets() {
    for word in [
        "",
        "policies",
        "=3",
        "a..b=3",
        ".a=3",
        "run.seed=",
        "run.seed= ",
    ] {
        assert!(word.parse::<Set>().is_err(), "{word}");
    }
    let set: Set = "run.seed = 3".parse().expect("a set");
    assert_eq!(set, Set::new("run.seed", "3"));
    assert_eq!(set.to_string(), "run.seed=3");
}

#[test]
fn names_are_located() {
    let loaded = read(
        include_str!("../whole.yaml"),
        "whole.yaml",
        &(),
        &["run.seed=9".parse().expect("a set")],
    )
    .expect("a model");
    let place = |path: &str| {
        let location = loaded.sources.locate(path)?;
        Some((location.file, location.line, location.column))
    };
    let text = include_str!("../whole.yaml");
    let line = |words: &str| {
        text.lines()
            .position(|line| line.contains(words))
            .expect("a line")
            + 1
    };
    let file = || "whole.yaml".to_owned();
    assert_eq!(place("services.order"), Some((file(), line("  order:"), 3)));
    assert_eq!(
        place("policies.interactive.retry"),
        Some((file(), line("- retry"), 7))
    );
    assert_eq!(
        place("policies.interactive.retry.budget.ratio"),
        Some((file(), line("- retry"), line_column(text, "ratio: 20%")))
    );
    assert_eq!(
        place("workloads.shoppers.target"),
        Some((file(), line("shoppers:"), 14))
    );
    assert_eq!(place("faults.1"), Some((file(), line("crash:"), 5)));
    assert_eq!(place("run.seed"), Some(("--set".to_owned(), 1, 10)));
    assert_eq!(place("services.none"), None);

    let warning = loaded.sources.warning("services.order", "is busy", None);
    assert_eq!(
        warning.line(),
        format!("whole.yaml:{}:3: services.order: is busy", line("  order:"))
    );
    let unwritten = loaded.sources.warning("services.order.a.b", "is low", None);
    assert_eq!(unwritten.location(), warning.location());
}

fn line_column(text: &str, words: &str) -> usize {
    text.lines()
        .find_map(|line| line.find(words))
        .expect("the words")
        + 1
}

#[test]
fn sets_are_written_into_the_text() {
    let edit =
        |text: &str, set: &str| stormglass_model::edited(text, &[set.parse().expect("a set")]);
    for (text, set, expected) in [
        ("a: {n: 1}  # one\n", "a.n=12", "a: {n: 12}  # one\n"),
        ("a: {m: 1}\n", "a.n=2", "a: {n: 2, m: 1}\n"),
        (
            "a:\r\n  # m\r\n  m: 1\r\n",
            "a.n.x=2",
            "a:\r\n  # m\r\n  n: {x: 2}\r\n  m: 1\r\n",
        ),
        (
            "a: &a {n: 1}\nb: {<<: *a}\n",
            "b.n=2",
            "a: &a {n: 1}\nb: {n: 2, <<: *a}\n",
        ),
    ] {
        assert_eq!(edit(text, set).as_deref(), Some(expected));
    }
    assert_eq!(edit("a: 1\n", "a.n=2"), None);
}

/// Found by fuzzing: an empty key passed for the word of any map or list, which was replaced without end.
#[test]
fn an_empty_key_in_a_path_replaces_no_value() {
    for path in ["", ".", "a.", "a..n", "b.", "b..n"] {
        let document = stormglass_model::Document::new("a: {n: 1}\nb: [{n: 2}]\n".into());
        if let Some(new) = document.expect("YAML").set(path, "3") {
            assert!(
                new.get("a.n").is_some() && new.get("b.0.n").is_some(),
                "{path}"
            );
        }
    }
}

fn edit(text: &str, sets: &[&str]) -> String {
    let sets = Vec::from_iter(sets.iter().map(|set| set.parse().expect("a set")));
    let edited = stormglass_model::edited(text, &sets);
    edited.unwrap_or_else(|| panic!("{sets:?} cannot be written into\n{text}"))
}

#[test]
fn a_shared_value_is_written_out_where_it_changes() {
    let alias = "a: &a  # first\n  n: 1  # one\n  m: [1]\nb: *a  # second\nc: *a\n";
    let merge = "a: &a {n: 1, m: {x: 1, y: 1}}\nb:\n  <<: *a  # usual\n";
    let cases: [(&str, &[&str], &str); 7] = [
        (
            alias,
            &["a.n=2"],
            "a:  # first\n  n: 2  # one\n  m: [1]\nb: &a {n: 1, m: [1]}  # second\nc: *a\n",
        ),
        (
            alias,
            &["b.n=2"],
            "a: &a  # first\n  n: 1  # one\n  m: [1]\nb: {n: 2, m: [1]}  # second\nc: *a\n",
        ),
        (
            alias,
            &["c.k=2"],
            "a: &a  # first\n  n: 1  # one\n  m: [1]\nb: *a  # second\nc: {k: 2, n: 1, m: [1]}\n",
        ),
        (
            merge,
            &["a.n=2"],
            "a: {n: 2, m: {x: 1, y: 1}}\nb:\n  <<: &a {n: 1, m: {x: 1, y: 1}}  # usual\n",
        ),
        (
            merge,
            &["b.m.x=2"],
            "a: &a {n: 1, m: {x: 1, y: 1}}\nb:\n  <<: *a  # usual\n  m: {x: 2, y: 1}\n",
        ),
        (
            merge,
            &["a.n=2", "b.n=3"],
            "a: &a {n: 2, m: {x: 1, y: 1}}\nb:\n  n: 3\n  <<: *a  # usual\n",
        ),
        ("a: &n 1\nb: *n\n", &["a=2"], "a: 2\nb: &n 1\n"),
    ];
    for (text, sets, expected) in cases {
        for end in ["\n", "\r\n"] {
            assert_eq!(
                edit(&text.replace('\n', end), sets),
                expected.replace('\n', end)
            );
        }
    }
}

#[test]
fn every_form_of_a_place_can_be_written() {
    let assumed = "a: {assumed: 1, between: [1, 9]}\n";
    let cases: [(&str, &[&str], &str); 9] = [
        ("a: 1  # é\n", &["b.c=2"], "a: 1  # é\nb: {c: 2}\n"),
        ("a: 1\n", &["a=2", "a=3"], "a: 3\n"),
        ("a: 1\n", &["a={n: 1}", "a.n=2"], "a: {n: 2}\n"),
        (
            "a:  # list\n- 1\n- 2\nb: 1\n",
            &["a=[3]"],
            "a: [3]  # list\nb: 1\n",
        ),
        ("a:\nb: 1\n", &["a=2"], "a: 2\nb: 1\n"),
        ("a: [n: 1]\n", &["a.0.m=2"], "a: [{m: 2, n: 1}]\n"),
        (
            "policies: {p: [retry: {}]}\n",
            &["policies.p.0.attempts=2"],
            "policies: {p: [retry: {attempts: 2}]}\n",
        ),
        (assumed, &["a=2"], "a: 2\n"),
        (
            assumed,
            &["a.assumed=2"],
            "a: {assumed: 2, between: [1, 9]}\n",
        ),
    ];
    for (text, sets, expected) in cases {
        assert_eq!(edit(text, sets), expected);
    }
}

/// `edited` checks the meaning, so it is enough that there is a text.
#[test]
fn any_two_places_among_nested_anchors_can_be_changed() {
    let text = "
x: &x {n: &n 1, l: &l [1, {k: *n}]}
a: &a
  <<: [*x, {q: 1}]
  m: &m  # inner
    n: *n
    l:
      - *l
      - &i {k: 'é, #'}
b: *a
c: {<<: *a, i: *i, m: {<<: *m}}
";
    let inner = [
        "", ".n", ".l", ".l.1.k", ".q", ".m", ".m.n", ".m.l.0.0", ".m.l.1.k", ".m.new.k",
    ];
    let paths = ["a", "b", "c"].map(|top| inner.map(|inner| format!("{top}{inner}=7")));
    for first in paths.iter().flatten() {
        for second in ["x.n=8", "x.l.1.k=8", "x=8"] {
            edit(text, &[first, second]);
            edit(text, &[second, first]);
        }
    }
}

/// A set and its patch give the same model as the text that is written by hand.
#[test]
fn sets_add_and_remove() {
    let text = |policies: &str, service: &str| {
        format!(
            "zones: {{a: {{}}}}\npolicies: {{{policies}}}\nservices: {{s: {{{service}endpoints: {{e: []}}}}}}\n\
             workloads: {{u: {{target: s.e, policy: p, batch: {{size: 1}}}}}}\n"
        )
    };
    let (policy, service) = ("p: [fallback, {timeout: 1s}]", "discovery: health_check, ");
    let before = text(policy, service);
    let retry = "p: [fallback, {retry: {attempts: 2}}, {timeout: 1s}]";
    let second = text(&format!("{policy}, q: []"), service).replace("policy: p", "policy: q");
    for (sets, after) in [
        ("policies.p.retry={attempts: 2}", text(retry, service)),
        ("policies.p.timeout=null", text("p: [fallback]", service)),
        (
            "policies.p.fallback=null",
            text("p: [{timeout: 1s}]", service),
        ),
        ("services.s.discovery=null", text(policy, "")),
        (
            "services.s.discovery.health_check.healthy=5",
            text(policy, "discovery: {health_check: {healthy: 5}}, "),
        ),
        (
            "zones.b={nodes: 2}",
            before.replace("a: {}", "a: {}, b: {nodes: 2}"),
        ),
        ("policies.q=[];workloads.u.policy=q", second),
        ("policies.q=[];policies.q=null", before.clone()),
        (
            "services.db={endpoints: {get: []}};services.s.endpoints.e.new={call: db.get}",
            before.replace(
                "{e: []}}",
                "{e: [{call: db.get}]}}, db: {endpoints: {get: []}}",
            ),
        ),
        (
            "services.db={endpoints: {get: []}};services.db=null",
            before.clone(),
        ),
        (
            "services.s.endpoints.other=[]",
            before.replace("e: []", "e: [], other: []"),
        ),
        (
            "policies.p.before_1={retry: {attempts: 2}}",
            text(retry, service),
        ),
        (
            "faults.new={at: 1s, crash: {service: s}}",
            format!("{before}faults: [{{at: 1s, crash: {{service: s}}}}]"),
        ),
        (
            "workloads.v={target: s.e, policy: p, batch: {size: 1}};workloads.u=null",
            before.replace("{u: ", "{v: "),
        ),
    ] {
        let sets = Vec::from_iter(
            sets.split(';')
                .map(|set| set.parse::<Set>().expect("a set")),
        );
        let model = |text: &str, sets| read(text, "m.yaml", &(), sets).expect("a model").model;
        assert_eq!(model(&before, &sets), model(&after, &[]), "{sets:?}");
        let patched = stormglass_model::edited(&before, &sets).expect("a patch");
        assert_eq!(model(&patched, &[]), model(&after, &[]), "{sets:?}");
    }
    let typo = read(&before, "m.yaml", &(), &[Set::new("policies.pp", "[]")]);
    let report = typo.expect_err("nothing uses it").render(200, false);
    assert!(report.contains("did you mean `p`?"), "{report}");
}

#[test]
fn a_path_is_no_deeper_than_a_file() {
    let set = Set::new(["a"; 25_000].join("."), "1");
    let report = read("name: m", "m.yaml", &(), &[set]).expect_err("it is too deep");
    assert!(report.to_string().contains("at most 200 keys"));
}

#[test]
fn many_sets_give_the_same_text_together_as_one_by_one() {
    for last in ["{instances: 1}", "*first"] {
        let mut text = "services:\n  s0: &first {instances: 1}\n".to_owned();
        text.extend((1..10).map(|at| format!("  s{at}:\n    instances: 1 # ü\n")));
        text += &format!("  last: {last}\n");
        let sets = (0..10).flat_map(|at| {
            ["instances=2", "queue.capacity=3"]
                .map(|it| format!("services.s{at}.{it}").parse().unwrap())
        });
        let sets: Vec<stormglass_model::Set> = sets.collect();
        let one_by_one = sets.chunks(1).try_fold(text.clone(), |text, set| {
            stormglass_model::edited(&text, set)
        });
        assert_eq!(
            stormglass_model::edited(&text, &sets).unwrap(),
            one_by_one.unwrap()
        );
    }
}

#[test]
fn many_sets_override_what_services_share_by_aliases_and_merges() {
    let text = |alias: &str, merge: &str| {
        let each = (0..10).map(|n| format!("  a{n}: {alias}\n  m{n}: {merge}\n"));
        format!(
            "x-s: &s {{workers: 2}}\nservices:\n{}",
            String::from_iter(each)
        )
    };
    let sets = (0..10)
        .flat_map(|n| ["a", "m"].map(|it| Set::new(format!("services.{it}{n}.workers"), "3")));
    assert_eq!(
        stormglass_model::edited(&text("*s", "{<<: *s}"), &Vec::from_iter(sets)),
        Some(text("{<<: *s, workers: 3}", "{workers: 3, <<: *s}"))
    );
}

#[test]
fn a_removal_may_be_repeated_but_not_misspelt() {
    let text = "
services: {s: {endpoints: {e: [{cache: {keys: {count: 5}, flush_at: 1s, miss: [publish: q]}}], take: []}}}
queues: {q: {consumer: s.take, purge_at: 2s}}
workloads: {w: {target: s.e, batch: {size: 1}}}";
    let with = |sets: &[Set]| {
        read(text, "m.yaml", &(), sets)
            .ok()
            .map(|loaded| loaded.model)
    };
    let once = stormglass_model::without_faults(&super::model(text));
    assert_eq!(once.len(), 2);
    assert_eq!(
        with(&[&once[..], &once].concat()).unwrap(),
        with(&once).unwrap()
    );
    assert!(with(&[Set::new("queues.q.prge_at", "null")]).is_none());
}

#[test]
fn a_new_layer_of_admission_has_the_place_that_its_set_gives_it() {
    let text = "services: {web: {admission: {concurrency_limit: {fixed: 8}}, endpoints: {get: [compute: 1ms]}}}
workloads: {users: {target: web.get, arrivals: {poisson: {rate: 5/s}}}}";
    let sets = [Set::new(
        "services.web.admission.rate_limit",
        "{token_bucket: {rate: 5/s, burst: 10}}",
    )];
    let model = |text: &str, sets: &[Set]| read(text, "m.yaml", &(), sets).unwrap().model;
    assert_eq!(
        model(&stormglass_model::edited(text, &sets).unwrap(), &[]),
        model(text, &sets)
    );
}
