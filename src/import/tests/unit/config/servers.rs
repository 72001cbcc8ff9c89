use config::Configuration;
use system::{Origin, Sourced, System};

fn system(files: &[(&str, &str)]) -> System {
    let mut configuration = Configuration::default();
    for (name, text) in files {
        configuration.add(name, text).unwrap();
    }
    let mut system = System::default();
    configuration.resolve(&|_| Err(None), &mut system).unwrap();
    drop(configuration.finish(&mut system));
    system
}

/// A declared value as it is, a default in brackets, a guess with a question mark.
fn shown<T: ToString>(known: &Option<Sourced<T>>) -> String {
    known
        .as_ref()
        .map_or("-".into(), |Sourced { value, origin }| match origin {
            Origin::Default(_) => format!("({})", value.to_string()),
            Origin::Assumed(_) => format!("{}?", value.to_string()),
            _ => value.to_string(),
        })
}

/// Processes, threads, whether they block, and each pool with its size and its wait in nanoseconds.
fn runtime(system: &mut System, service: &str) -> String {
    let runtime = &system.service(service).runtime;
    let mut text = [
        shown(&runtime.processes),
        shown(&runtime.threads),
        shown(&runtime.blocks),
    ]
    .join(" ");
    for pool in &runtime.pools {
        let to = pool.to.as_deref().unwrap_or("database");
        text += &format!(", {to} {} {}", shown(&pool.size), shown(&pool.max_wait));
    }
    text
}

fn of_container(keys: &str, others: &[(&str, &str)]) -> System {
    let compose = format!(
        "services:\n  web: {{{keys}}}\n  db: {{image: 'postgres:17'}}\n  stock: {{image: stock}}\n"
    );
    system(&[&[("compose.yaml", &*compose)], others].concat())
}

#[test]
fn command_lines_images_and_variables_give_the_server() {
    for (keys, right) in [
        (
            "command: 'opentelemetry-instrument gunicorn --workers 2 --bind 0.0.0.0:8000 a:app'",
            "2 (1) (true)",
        ),
        (
            "command: [sh, -c, 'pip install uvicorn && exec python -m gunicorn -w3 --threads=8 a:app']",
            "3 8 (true)",
        ),
        (
            "command: 'gunicorn -w $${N} -k uvicorn.workers.UvicornWorker a', environment: {N: 4}",
            "4 - false",
        ),
        (
            "command: gunicorn -k gevent a, environment: {WEB_CONCURRENCY: 6}",
            "6 (1000) false",
        ),
        (
            "command: gunicorn -w 2 a, environment: {GUNICORN_CMD_ARGS: --workers=9 --threads 4}",
            "2 4 (true)",
        ),
        ("command: gunicorn -c other.py a", "1? 1? true?"),
        (
            "command: 'sh -c \"gunicorn -w $$(nproc) a\"'",
            "1? (1) (true)",
        ),
        (
            "entrypoint: [uvicorn], command: ['a:app', --workers, '3']",
            "3 - (false)",
        ),
        ("command: uwsgi --http :80 -p 4 --threads 2", "4 2 (true)"),
        ("command: waitress-serve a:app", "(1) (4) (true)"),
        ("command: ./wait-for postgres -- npm start", "(1) - (false)"),
        ("command: npx pm2-runtime start a.js -i 4", "4 - (false)"),
        ("command: 'bundle exec puma -w 2 -t 4:16'", "2 16 (true)"),
        ("image: 'php:8.3-fpm-alpine'", "5? (1) (true)"),
        (
            "image: a, environment: {SERVER_TOMCAT_THREADS_MAX: 12}",
            "(1) 12 (true)",
        ),
        (
            "command: java -Dserver.jetty.threads.max=30 -jar a.jar",
            "(1) 30 (true)",
        ),
        (
            "image: a, environment: {SPRING_THREADS_VIRTUAL_ENABLED: 'true'}",
            "(1) - false",
        ),
        (
            "image: 'postgres:15', command: postgres -c max_connections=20",
            "(1) 20 (true)",
        ),
        (
            "image: 'mysql:8', command: --max-connections=40",
            "(1) 40 (true)",
        ),
        ("image: 'redis:7'", "(1) - (false)"),
        (
            "image: a, environment: {WORKERS: 3, MAX_THREADS: 7}",
            "3 7 -",
        ),
        (
            "image: a, environment: {DB_POOL_SIZE: 2, DB_MAX_OVERFLOW: 3, DB_POOL_TIMEOUT: 1}",
            "- - -, database 5 1000000000?",
        ),
        (
            "image: a, environment: {PG_POOL_MAX: 8, PG_POOL_TIMEOUT_MS: 250}",
            "- - -, database 8 250000000",
        ),
        (
            "image: a, environment: {A: 'postgres://db/x?connection_limit=4&pool_timeout=2'}",
            "- - -, db 4 2000000000",
        ),
        (
            "image: a, environment: {SHOP_MAX_DB_CONNECTIONS: 6, DB_CONNECTION_TIMEOUT_MS: 20}",
            "- - -, database 6 20000000",
        ),
        (
            "image: a, environment: {MIN_DB_POOL_SIZE: 2, DB_INITIAL_POOL_SIZE: 2, MAX_CONNECTIONS: 9}",
            "- - -",
        ),
        (
            "image: postgres, environment: {DB_POOL_SIZE: 6}",
            "(1) (100) (true)",
        ),
        ("image: a", "- - -"),
    ] {
        assert_eq!(
            runtime(&mut of_container(keys, &[]), "web"),
            right,
            "{keys}"
        );
    }
}

#[test]
fn settings_files_count_behind_the_command_line() {
    let python = "import os\nworkers = int(os.getenv('N', '2'))\nthreads = 4 # each\n";
    let puma = "count = ENV.fetch(\"RAILS_MAX_THREADS\") { 3 }\nthreads count, count\nworkers 2\n";
    let docker = "FROM python:3 AS base\nENV N=5\nFROM base\nCMD [\"gunicorn\", \\\n \"-w\", \"$N\", \"a\"]\n";
    let spring = "spring:\n  application: {name: web}\n  datasource:\n    url: jdbc:postgresql://db/x\n    \
                  hikari: {maximumPoolSize: '${POOL:4}', connection-timeout: 3000}\nserver.tomcat.threads.max: 50\n";
    for (keys, file, right) in [
        (
            "command: gunicorn a",
            ("gunicorn.conf.py", python),
            "2 4 (true)",
        ),
        (
            "command: gunicorn --threads 9 a, environment: {N: 3}",
            ("gunicorn.conf.py", python),
            "3 9 (true)",
        ),
        (
            "command: gunicorn a",
            ("gunicorn.conf.py", "workers = cpu_count() * 2 + 1\n"),
            "1? (1) (true)",
        ),
        (
            "command: rails server",
            ("config/puma.rb", puma),
            "2 3 (true)",
        ),
        (
            "build: web",
            ("web/uwsgi.ini", "[uwsgi]\nprocesses = 6\n;threads = 2\n"),
            "6 (1) (true)",
        ),
        (
            "image: a, volumes: ['./www.conf:/etc/www.conf']",
            ("www.conf", "[www]\npm.max_children = 24\n"),
            "24 (1) (true)",
        ),
        ("build: .", ("Dockerfile", docker), "5 (1) (true)"),
        (
            "image: a, environment: {POOL: 6}",
            ("application.yml", spring),
            "(1) 50 (true), database 6 3000000000",
        ),
    ] {
        assert_eq!(
            runtime(&mut of_container(keys, &[file]), "web"),
            right,
            "{keys}"
        );
    }
}

#[test]
fn a_pod_has_its_command_and_variables() {
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:\n  containers:\n  - name: web\n    image: a\n    \
               command: [gunicorn]\n    args: [-w, $(N), 'a:app']\n    env: [{name: N, value: '7'}]\n";
    assert_eq!(
        runtime(&mut system(&[("pod.yaml", pod)]), "web"),
        "7 (1) (true)"
    );
}

#[test]
fn variables_give_timeouts_and_retries_of_a_callee() {
    let layers = |variables: &str, to: &str| {
        let keys = format!(
            "image: a, environment: {{SHELF_URL: 'http://stock', DB_HOST: db, {variables}}}"
        );
        let system = of_container(&keys, &[]);
        let settings = system.settings.iter().filter(|settings| settings.to == to);
        let layers = settings.flat_map(|settings| &settings.layers);
        let mut all: Vec<String> = layers
            .map(|(_, layer)| shown(&Some(layer.clone())))
            .collect();
        let unknown = system
            .notes
            .iter()
            .filter(|note| note.text.starts_with("not read"));
        all.extend(
            unknown
                .flat_map(|note| note.text.split('`').skip(1).step_by(2))
                .map(str::to_owned),
        );
        all.join("; ")
    };
    for (variables, to, right) in [
        (
            "SHELF_TIMEOUT_MS: 1000, SHELF_RETRIES: 1, SHELF_RETRY_DELAY_MS: 50",
            "stock",
            "retry: {attempts: 2, backoff: 50ms}; timeout: 1s",
        ),
        (
            "Stock__TimeoutSeconds: 2.5, STOCK_MAX_ATTEMPTS: 3",
            "stock",
            "retry: {attempts: 3}; timeout: 2.5s",
        ),
        (
            "HTTP_TIMEOUT: 3s, STOCK_RETRIES: 0, RETRIES: 2",
            "stock",
            "timeout: 3s?; RETRIES",
        ),
        (
            "HTTP_TIMEOUT: 3s, DB_STATEMENT_TIMEOUT_MS: 400",
            "db",
            "timeout: 400ms",
        ),
        (
            "STOCK_CONNECT_TIMEOUT: 1s, SESSION_TIMEOUT: 5, STOCK_TIMEOUT: soon",
            "stock",
            "SESSION_TIMEOUT; STOCK_CONNECT_TIMEOUT; STOCK_TIMEOUT",
        ),
    ] {
        assert_eq!(layers(variables, to), right, "{variables}");
    }
}

#[test]
fn other_places_have_timeouts_too() {
    let spring =
        "spring.application.name: web\napp.shelf: {url: 'http://stock', read-timeout: 2s}\n";
    for (keys, files, right) in [
        (
            "image: a",
            &[("application.yml", spring)][..],
            "stock timeout: 2s",
        ),
        (
            "image: a, environment: {A: 'postgres://db/x?options=-c%20statement_timeout%3D300'}",
            &[],
            "db timeout: 300ms",
        ),
        (
            "image: postgres, command: -c statement_timeout=4s",
            &[],
            "web timeout: 4s",
        ),
        (
            "image: a, environment: {STOCK_URL: 'http://stock', STOCK_TIMEOUT: 30}",
            &[],
            "stock timeout: {assumed: 30s, or: [30ms], see: \"the unit of STOCK_TIMEOUT\"}",
        ),
    ] {
        let settings = of_container(keys, files).settings;
        let found = settings
            .iter()
            .map(|one| format!("{} {}", one.to, one.layers[0].1.value));
        assert_eq!(found.collect::<Vec<_>>(), [right], "{keys}");
    }
}

#[test]
fn options_that_nothing_reads_are_listed() {
    let notes = of_container("command: gunicorn -w 4 --timeout 30 --bind :80 a", &[]).notes;
    assert!(
        notes
            .iter()
            .any(|note| note.text.ends_with("(line): `timeout` (2)")),
        "{notes:?}"
    );
}
