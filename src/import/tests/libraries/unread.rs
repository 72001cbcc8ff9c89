//! No key vanishes without a word.

use crate::common::imported;

/// Each mapping of a file in turn gets a key that no software has.
#[test]
fn an_unknown_key_is_listed_wherever_it_stands() {
    let files = [
        ("application.yml", include_str!("../data/application.yml")),
        ("grpc.json", include_str!("../data/grpc.json")),
        ("appsettings.json", include_str!("../data/appsettings.json")),
    ];
    let mut silent = Vec::new();
    for (name, text) in files {
        let (model, notes) = imported(&[(name, text)]);
        for (at, _) in text
            .match_indices('{')
            .filter(|(at, _)| !text[..*at].ends_with('$'))
        {
            let changed = format!("{}\"zzz\": \"hunter2\", {}", &text[..=at], &text[at + 1..]);
            let (new_model, new_notes) = imported(&[(name, &changed)]);
            assert!(
                !new_notes.contains("hunter2") && !new_model.contains("hunter2"),
                "{new_notes}"
            );
            // It may be in a section that is left out as a whole.
            let line = text[..at].matches('\n').count() + 1;
            let marks = [
                format!("({line})"),
                format!("{name}:{line}:"),
                format!("{name}:{line},"),
            ];
            let is_told = marks.iter().any(|mark| notes.contains(mark));
            if new_notes == notes && new_model == model && !is_told {
                silent.push(format!(
                    "{name}:{line}: {}",
                    &text[at.saturating_sub(20)..=at]
                ));
            }
        }
    }
    assert!(silent.is_empty(), "{silent:#?}");
}

#[test]
fn what_may_be_a_secret_is_not_shown() {
    let text = "spring.application.name=web\nspring.MIIEvQIBADANBgkqhkiG9w0BAQEFAASC1234=x\n\
                resilience4j.retry.instances.api.max-attempts=correct-horse-battery-staple\n";
    let (_, notes) = imported(&[("application.properties", text)]);
    assert!(
        !notes.contains("MIIE") && !notes.contains("horse"),
        "{notes}"
    );
    assert!(
        notes.contains("`…` (2)") && notes.contains("valid value for `max-attempts`"),
        "{notes}"
    );
}

#[test]
fn nacos_and_rocketmq_are_doubts() {
    for (settings, doubts) in [
        ("spring.cloud.nacos.discovery.server-addr=nacos:8848", 1),
        ("spring.cloud.nacos.config.server-addr=nacos:8848", 1),
        ("spring.cloud.nacos.server-addr=nacos:8848", 2),
        ("spring.cloud.nacos.discovery.enabled=false", 0),
        ("rocketmq.name-server=namesrv:9876", 1),
    ] {
        let text = format!("spring.application.name=web\n{settings}\n");
        let (model, _) = imported(&[("application.properties", &text)]);
        let loaded = model::read(&model, "m.yaml", &(), &[]).unwrap();
        let at_the_key = |doubt: &&String| doubt.contains("application.properties:2");
        assert_eq!(
            model::doubts([&loaded]).iter().filter(at_the_key).count(),
            doubts,
            "{model}"
        );
    }
}
