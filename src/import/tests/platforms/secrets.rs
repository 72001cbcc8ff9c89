//! No part of a secret is in a model, a note or an error, and users' text stays text.

use super::{has, lacks, object, single};
use crate::common::{imported, run};

/// All that an import shows, in small letters.
fn shown(name: &str, content: &[u8]) -> String {
    let text = match run(&[(name, content)]) {
        Ok(imported) => format!("{}{:?}", imported.model, imported.notes),
        Err(error) => error.to_string(),
    };
    text.to_lowercase()
}

/// Passwords with each pair of special characters between parts that contain `zq`.
fn passwords() -> impl Iterator<Item = String> {
    const SIGNS: [&str; 12] = [
        "@", "/", "#", "?", ":", ",", ";", " ", "=", "$", ":1", "://",
    ];
    SIGNS
        .iter()
        .flat_map(|one| SIGNS.map(|other| format!("zq1{one}zq.zq{other}zq3")))
}

#[test]
fn no_password_in_an_address_is_shown() {
    let forms = [
        ("DATABASE_URL", "postgres://app:PW@HOST:5432/shop"),
        ("DATABASE_URL", "redis://:PW@HOST"),
        (
            "DATABASE_URL",
            "jdbc:postgresql://HOST/shop?user=app&password=PW",
        ),
        ("DATABASE_URL", "jdbc:sqlserver://HOST:1433;password=PW"),
        ("DATABASE_URL", "app:PW@tcp(HOST:3306)/shop"),
        ("DATABASE_URL", "Password=\"PW\";Server=HOST"),
        ("DATABASE_URL", "host=HOST password=PW"),
        ("CACHE_ADDR", "HOST:6379,password=PW"),
        ("SERVER_PASSWORD", "PW"),
    ];
    for (key, form) in forms {
        let all = |host: &str| {
            let values =
                passwords().map(|password| form.replace("HOST", host).replace("PW", &password));
            values
                .zip(0..)
                .map(|(value, at)| format!("N{at}_{key}: '{value}'"))
                .collect::<Vec<_>>()
                .join(", ")
        };
        for host in ["db", "pg.example.com", ""] {
            let secret = object("Secret", "s", &format!("stringData: {{{}}}", all(host)));
            let manifests = secret
                + &single("web", 1, "envFrom: [{secretRef: {name: s}}]")
                + &single("db", 1, "");
            let compose = format!(
                "services: {{db: {{image: b}}, web: {{image: a, environment: {{{}}}}}}}",
                all(host)
            );
            for (name, text) in [("k8s.yaml", manifests), ("compose.yaml", compose)] {
                let shown = shown(name, text.as_bytes());
                assert!(
                    shown.contains("services:") && !shown.contains("zq"),
                    "{form}, {host}:\n{shown}"
                );
            }
        }
    }
}

#[test]
fn a_known_host_is_found_behind_any_password() {
    // Each password leads to a database of its own.
    let mut variables = Vec::new();
    let mut databases = String::new();
    for (at, password) in passwords().enumerate() {
        variables.push(format!(
            "{{name: N{at}_DB_URL, value: 'postgres://app:{password}@db{at}:5432/shop'}}"
        ));
        databases += &single(&format!("db{at}"), 1, "");
    }
    let web = single("web", 1, &format!("env: [{}]", variables.join(", ")));
    let (model, _) = imported(&[("k8s.yaml", &(web + &databases))]);
    for (at, password) in passwords().enumerate() {
        assert!(
            model.contains(&format!("call: db{at}.")),
            "{password}:\n{model}"
        );
    }
    let doubtful = single(
        "web",
        1,
        "env: [{name: DB_URL, value: 'postgres://app:a@b#c@pg:5432/shop'}]",
    );
    has(
        &imported(&[("k8s.yaml", &doubtful)]).1,
        &["cannot be told apart from a secret"],
    );
}

#[test]
fn errors_quote_no_values() {
    for value in [
        "@zq",
        "`zq",
        "%zq",
        "zq: zq",
        "!zq!zq a",
        "\"zq\\q\"",
        "[zq",
        "|zq",
        "'zq",
        "&zq &zq",
    ] {
        let text = object(
            "Secret",
            "s",
            &format!("stringData:\n  password: {value}\n  user: a"),
        );
        let shown = shown("k8s.yaml", text.as_bytes());
        has(&shown, &["k8s.yaml:"]);
        lacks(&shown, &["zq"]);
    }
    let shown = shown("compose.yaml", b"services:\n  password: zq\xe9\n");
    has(&shown, &["line 2", "utf-8"]);
    lacks(&shown, &["zq"]);
}

#[test]
fn names_in_notes_and_errors_stay_text() {
    let name = r#""web\u001b[8m\nerror: forged\u202e""#;
    let notes = run(&[("k8s.yaml", single(name, 1, "").as_bytes())])
        .unwrap()
        .notes;
    let error = run(&[("a\n\u{1b}[31m", b"a: 1")]).unwrap_err().to_string();
    let all: String = notes
        .into_iter()
        .map(|note| note.about + &note.text)
        .collect();
    has(&all, &["forged"]);
    lacks(&(all + &error), &["\n", "\u{1b}", "\u{202e}"]);
}

#[test]
fn errors_about_traces_and_tables_quote_no_text() {
    for (name, text) in [
        ("t.json", r#"[{"traceId": "zq!", "id": "01"}]"#),
        (
            "t.json",
            r#"[{"traceId": "01", "id": "01", "timestamp": "zq"}]"#,
        ),
        ("t.csv", "time,web\n0,1\nzq,2\n"),
        ("t.csv", "time,web\n0,\"1,2zq\"\n60,2.3zq\n"),
        ("t.csv", "time;web\n0;1,234 zq\n"),
        ("t.csv", "time,web\n02/03/2026 10:00 zq,1\n"),
        ("t.csv", "time,web\n0,1\n60,zq\n"),
        ("t.csv", "time,web\n0,1\n60,\"zq\n"),
    ] {
        let error = run(&[(name, text.as_bytes())]).unwrap_err().to_string();
        lacks(&error, &["zq"]);
    }
}

#[test]
fn no_password_in_the_settings_of_a_proxy_is_shown() {
    for address in [
        "zq@pay.example.com",
        "app:zq@pay",
        "zq:1/zq@pay:80/v1",
        "pay?key=zq",
        "pay/@zq/",
    ] {
        let text = format!("server {{ location / {{ proxy_pass http://{address}; }} }}");
        let shown = shown("site.conf", text.as_bytes());
        has(&shown, &["call: pay"]);
        lacks(&shown, &["zq"]);
    }
    let compose = "services: {lb: {image: haproxy, environment: {COOKIE_SECRET: 'a zq'}}}";
    let haproxy = "listen app\n bind :80\n server a app:80 cookie \"${COOKIE_SECRET}\"";
    let (model, notes) = imported(&[("compose.yaml", compose), ("haproxy.cfg", haproxy)]);
    lacks(&(model + &notes), &["zq"]);
}
