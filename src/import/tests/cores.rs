//! The cores that an instance can use, if only configuration describes it.

use crate::common::imported;
use model::Loaded;

fn of_container(keys: &str) -> Loaded {
    let compose = format!(
        "services:\n  front: {{build: a, ports: ['80:80'], environment: {{APP_URL: 'tcp://app:1'}}}}\n  app: {{{keys}}}"
    );
    let (model, _) = imported(&[("compose.yaml", &compose)]);
    model::read(&model, "imported.yaml", &(), &[]).unwrap()
}

#[test]
fn a_process_with_a_global_lock_or_an_event_loop_has_one_core() {
    for (keys, cores) in [
        ("build: ., command: uvicorn app:app", "1"),
        ("build: ., command: uvicorn app:app, cpus: 4", "1"),
        ("build: ., command: uvicorn --workers 3 app:app", "3"),
        (
            "build: ., command: uvicorn --workers 3 app:app, cpus: 2",
            "2",
        ),
        ("build: ., command: gunicorn -w 2 --threads 4 app:app", "2"),
        ("build: ., command: python3 app.py", "1"),
        ("build: ., command: puma -w 2 -t 5:5", "2"),
        ("build: ., command: ruby app.rb", "1"),
        ("build: ., command: php -S 0.0.0.0:80", "1"),
        ("build: ., command: node app.js", "1"),
        ("image: redis", "1"),
        ("image: pgbouncer", "1"),
    ] {
        let sources = of_container(keys).sources;
        // Without `cores`, each worker has one.
        let found = sources.value("services.app.cores");
        let found = found.or(sources.value("services.app.workers"));
        assert_eq!(found.as_deref(), Some(cores), "{keys}\n{}", sources.text());
    }
}

#[test]
fn an_unknown_number_of_processes_stays_within_the_cpu_limit() {
    let sources = of_container("build: ., command: python app.py, cpus: 2").sources;
    let mut assumed = sources.assumptions().iter();
    let cores = assumed.find(|it| it.first_path() == "services.app.cores");
    let range = &cores.unwrap().range;
    assert!(matches!(range, model::Alternatives::Between(_, high) if high == "2"));
}
