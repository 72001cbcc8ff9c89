//! Containers of several stacks, with what their variables and command lines must give.

use super::{has, layers_of};
use crate::common::imported;

/// The model and the notes of `web`, which calls `db` and `stock`.
fn of_container(keys: &str, others: &[(&str, &str)]) -> (String, String) {
    let compose = format!(
        "services:\n  web: {{depends_on: [db, stock], ports: ['80:80'], {keys}}}\n  db: {{image: 'postgres:17'}}\n  stock: {{image: stock}}\n"
    );
    imported(&[&[("compose.yaml", &*compose)], others].concat())
}

fn all_have(cases: &[(&str, &[&str])]) {
    for (keys, right) in cases {
        has(&of_container(keys, &[]).0, right);
    }
}

#[test]
fn a_number_that_depends_on_the_machine_or_on_a_missing_file_is_assumed() {
    let workers: &[&str] = &["# assumed: the files leave a part of it open"];
    let pool: &[&str] = &["size: {assumed"];
    all_have(&[
        ("command: 'gunicorn -w $$(nproc) --threads 2 a'", workers),
        ("command: gunicorn a", workers),
        ("command: uwsgi app.ini", workers),
        (
            "command: puma, environment: {WEB_CONCURRENCY: auto, RAILS_MAX_THREADS: 3}",
            workers,
        ),
        (
            "command: pm2-runtime a.js -i 0, environment: {DB_POOL_MAX: 5}",
            pool,
        ),
        (
            "image: a, environment: {SPRING_DATASOURCE_URL: 'jdbc:postgresql://db/a'}",
            pool,
        ),
        (
            "image: a, environment: {MAX_CONNECTIONS: 15}",
            &["size: {assumed: 15,"],
        ),
    ]);
}

#[test]
fn connection_strings_have_pools_and_timeouts() {
    for (text, pool, timeout) in [
        (
            "Host=db;Database=a;Maximum Pool Size=8;Timeout=3;Command Timeout=2",
            "{size: 8, max_wait: 3s}",
            "2s",
        ),
        (
            "Server=db,1433;User Id=sa;Connect Timeout=5",
            "{size: 100, max_wait: 5s}",
            "30s",
        ),
        (
            "Host=db;Database=a;MaxPoolSize=4;Command Timeout=0",
            "{size: 4, max_wait: 15s}",
            "",
        ),
        ("Host=db;Database=a;Pooling=false", "", "30s"),
        ("host=db user=a pool_max_conns=6", "{size: 6}", ""),
        (
            "postgres://db/a?connection_limit=5",
            "{size: 5, max_wait: 10s}",
            "",
        ),
        ("jdbc:postgresql://db/a?socketTimeout=2", "", "2s"),
        ("jdbc:mysql://db/a?socketTimeout=2000", "", "2s"),
        ("a:b@tcp(db:3306)/a?readTimeout=3s", "", "3s"),
        ("-c statement_timeout=500", "", "500ms"),
        ("mysql:dbname=a;host=db", "", ""),
    ] {
        let (model, _) = of_container(&format!("image: a, environment: {{A: '{text}'}}"), &[]);
        assert_eq!(
            model.contains(&format!("pools: {{db: {}", pool.replace('}', ", held_per"))),
            !pool.is_empty(),
            "{text}\n{model}"
        );
        assert_eq!(
            layers_of(&model).concat().replace("timeout: ", ""),
            timeout,
            "{text}"
        );
    }
}

#[test]
fn names_are_read_in_the_spelling_of_each_stack() {
    all_have(&[
        (
            "command: [/api, -db-max-conns, '7', -stock-timeout=400ms]",
            &["size: 7,", "timeout: 400ms"],
        ),
        ("command: java -Ddb.pool.size=3 -jar a.jar", &["size: 3,"]),
        (
            "image: a, environment: {SHOP_DB_MAXOPENCONNS: 9, SHOP_DB_QUERY_TIMEOUT: 1s}",
            &["size: 9,", "timeout: 1s"],
        ),
        (
            "image: a, environment: {APP_STOCK_READTIMEOUT: 2s, APP_STOCK_MAXATTEMPTS: 3}",
            &["timeout: 2s", "attempts: 3"],
        ),
        (
            "image: a, environment: {SPRING_CLOUD_OPENFEIGN_CLIENT_CONFIG_STOCK_READTIMEOUT: 1200}",
            &["timeout: 1.2s"],
        ),
        (
            "image: a, environment: {QUARKUS_DATASOURCE_JDBC_MAX_SIZE: 8, QUARKUS_DATASOURCE_JDBC_ACQUISITION_TIMEOUT: 5S}",
            &["{size: 8, max_wait: 5s,"],
        ),
        (
            r#"image: a, environment: {SPRING_APPLICATION_JSON: '{"server": {"tomcat.threads.max": 24}}'}"#,
            &["workers: 24  # declared"],
        ),
        (
            "image: a, environment: {SPRING_DATASOURCE_URL: a, SPRING_R2DBC_POOL_MAX_SIZE: 9}",
            &["size: 9,"],
        ),
        (
            "command: uvicorn a --workers 2 --limit-concurrency 20",
            &["admission: {concurrency_limit: {fixed: 40}}"],
        ),
    ]);
}

#[test]
fn names_about_other_things_give_nothing() {
    let variables = "SLOW_QUERY_TIMEOUT: 1s, WAIT_DB_TIMEOUT: 9s, DB_IDLE_CONNS: 2, DB_CONN_MAX_AGE: 60, \
                     SPRING_CLOUD_CONFIG_RETRY_MAX_ATTEMPTS: 9, REDIS_DB_POOL_SIZE: 4";
    let (model, notes) = of_container(
        &format!("command: uwsgi --http-timeout 60, environment: {{{variables}}}"),
        &[],
    );
    assert!(
        !model.contains("policies:") && !model.contains("pools"),
        "{model}"
    );
    has(&notes, &["`WAIT_DB_TIMEOUT` (2)", "`http-timeout` (2)"]);
}

#[test]
fn gomaxprocs_limits_the_cores_without_throttling() {
    let (model, _) = of_container("image: a, cpus: 4, environment: {GOMAXPROCS: 2}", &[]);
    assert!(
        model.contains("cores: 2  # declared") && !model.contains("quota"),
        "{model}"
    );
    let (model, _) = of_container("image: a, cpus: 0.5, environment: {GOMAXPROCS: 2}", &[]);
    has(&model, &["cores: 0.5", "quota"]);
}

#[test]
fn a_file_of_uwsgi_counts_before_a_variable_and_a_variable_before_the_file_of_dotnet() {
    let ini = ("web/uwsgi.ini", "[uwsgi]\nprocesses = 6\n");
    let (model, _) = of_container("build: web, environment: {UWSGI_PROCESSES: 2}", &[ini]);
    has(&model, &["workers: 6  # declared"]);
    let json = (
        "web/appsettings.json",
        r#"{"StockClient": {"AttemptTimeout": {"Timeout": "00:00:04"}}}"#,
    );
    let (model, _) = of_container(
        "build: web, environment: {StockClient__AttemptTimeout__Timeout: '00:00:01'}",
        &[json],
    );
    assert!(
        model.contains("timeout: 1s") && !model.contains("timeout: 4s"),
        "{model}"
    );
}

#[test]
fn keys_that_the_model_uses_are_not_listed_as_left_out() {
    let ini = "[app:main]\nkinto.storage_url = postgresql://db/a\nkinto.storage_pool_size = 3\nkinto.batch_max_requests = 9\n";
    let files = [
        ("web/kinto.ini", ini),
        ("web/Dockerfile", "FROM python\nENV A=1\nCMD uwsgi -p 2\n"),
    ];
    let (model, notes) = of_container("build: web", &files);
    has(&model, &["size: 6,"]);
    let listed = notes.lines().filter_map(|note| note.split_once("(line): "));
    assert_eq!(
        Vec::from_iter(listed.map(|(_, keys)| keys)),
        ["`kinto.batch_max_requests` (4)"]
    );
}

#[test]
fn timeouts_apply_to_the_calls_that_only_the_same_file_names() {
    let text = "spring: {application.name: web, http.client.read-timeout: 4s, datasource.url: 'jdbc:postgresql://db/a?socketTimeout=3'}\n\
                stock.url: http://stock";
    assert_eq!(
        super::layers("application.yml", text),
        ["timeout: 3s", "timeout: 4s"]
    );
    let text =
        r#"{"ConnectionStrings": {"Shop": "Host=db;Port=5432;Database=a;Command Timeout=2"}}"#;
    assert_eq!(super::layers("appsettings.json", text), ["timeout: 2s"]);
}
