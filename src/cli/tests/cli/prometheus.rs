//! `stormglass import` of an address: servers that misbehave, and a real Prometheus.

use crate::support::{command, finish, folder, stormglass};
use serde_json::json;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::Duration;

const TOKEN: &str = "s3cret-t0ken";
const RANGE: &str = "--since 1700000000 --until 2023-11-14T23:13:20Z";

/// The heads of the requests that a server has got.
type Heads = Arc<Mutex<Vec<String>>>;

/// Serves on a port of its own. `answer` gets the head of a request and its number, and gives the status, further
/// headers after it, and the body.
#[allow(clippy::disallowed_methods, reason = "a server needs a thread")]
fn serve(answer: impl Fn(&str, usize) -> (String, String) + Send + 'static) -> (String, Heads) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (address, heads) = (listener.local_addr().unwrap(), Heads::default());
    let seen = heads.clone();
    std::thread::spawn(move || {
        for (number, mut stream) in listener.incoming().flatten().enumerate() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let head = Vec::from_iter(lines.take_while(|line| !line.is_empty())).join("\n");
            let (status, body) = answer(&head, number);
            seen.lock().unwrap().push(head);
            let length = body.len();
            let _ = write!(
                stream,
                "HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}"
            );
        }
    });
    (format!("http://{address}"), heads)
}

fn parameter(head: &str, name: &str) -> u64 {
    let value = head.split(&format!("&{name}=")).nth(1).unwrap();
    value.split(['&', ' ']).next().unwrap().parse().unwrap()
}

/// The API of a server at which `web` has 50 requests of 20 ms a second, and which gives at most 100 points of half an hour.
fn api(head: &str) -> (String, String) {
    let name = "http_server_requests_seconds";
    let success = |data: String| {
        (
            "200 OK".to_owned(),
            format!(r#"{{"status":"success","data":{data},"warnings":["{TOKEN} expires"]}}"#),
        )
    };
    if head.contains("/metadata") {
        return ("404 Not Found".into(), String::new());
    } else if head.contains("/label/") {
        return success(format!(r#"["{name}_count","{name}_sum","up"]"#));
    }
    let [start, end, step] = ["start", "end", "step"].map(|name| parameter(head, name));
    if (end - start) / step > 100 || end - start > 1_800 {
        let refusal =
            r#"{"errorType":"execution","error":"query processing would load too many samples"}"#;
        return ("422 Unprocessable".into(), refusal.into());
    }
    let (part, value) = match () {
        () if head.contains("count_over_time") => ("", 20),
        () if head.contains("_sum") => ("sum", 1),
        () => ("count", 50),
    };
    let values = Vec::from_iter(
        (start..=end)
            .step_by(step as usize)
            .map(|at| format!(r#"[{at},"{value}"]"#)),
    )
    .join(",");
    let series = format!(
        r#"{{"metric":{{"__name__":"{name}_{part}:rate","job":"web","uri":"/a?key={TOKEN}"}},"values":[{values}]}}"#
    );
    success(format!(r#"{{"resultType":"matrix","result":[{series}]}}"#))
}

#[test]
fn a_server_is_only_read_and_its_answers_give_the_same_model_again() {
    let (address, heads) = serve(|head, number| match number {
        0 => ("503 Unavailable".into(), String::new()),
        4 => ("429 Slow down\r\nRetry-After: 0".into(), String::new()),
        _ => api(head),
    });
    let (proxy, asked) = serve(|_, _| ("502 Bad".into(), String::new()));
    let dir = folder(&[("token", &format!("{TOKEN}\r\n"))]);
    let mut import = command(
        dir.path(),
        &format!(
            "import {address}/ {RANGE} --selector job=\"web\" --keep kept --out a.yaml --verbose"
        ),
    );
    import
        .env("STORMGLASS_PROMETHEUS_TOKEN_FILE", "token")
        .env("STORMGLASS_PROMETHEUS_TENANT", "shop")
        .env("http_proxy", &proxy)
        .env("ALL_PROXY", &proxy);
    let (page, log) = finish(import, 0);
    let model = fs::read_to_string(dir.path().join("a.yaml")).unwrap();
    assert!(
        model.contains("rate: 50/s") && model.contains("measured: self time"),
        "{model}"
    );
    assert!(
        log.contains("fetched http_server_requests_seconds_sum") && log.contains("… expires"),
        "{log}"
    );
    let heads = heads.lock().unwrap();
    let is_right = |head: &String| {
        head.starts_with("GET /api/v1/")
            && head.contains(&format!("Bearer {TOKEN}"))
            && head.to_lowercase().contains("x-scope-orgid: shop")
    };
    assert!(
        heads.iter().all(is_right)
            && heads[4..]
                .iter()
                .all(|head| head.contains("job%3D%22web%22")),
        "{heads:#?}"
    );
    assert!(asked.lock().unwrap().is_empty());
    let (again, notes) = stormglass(dir.path(), "import kept", 0);
    assert_eq!(again.replace("name: kept", "name: a"), model);
    // Nothing has shown its CPU usage or its limits.
    assert!(
        page.contains("50/s in http_server_requests_seconds (/a)") && !page.contains('✓'),
        "{page}"
    );
    for file in dir.path().join("kept").read_dir().unwrap() {
        let packed = fs::File::open(file.unwrap().path()).unwrap();
        assert!(
            !std::io::read_to_string(flate2::read::GzDecoder::new(packed))
                .unwrap()
                .contains(TOKEN)
        );
    }
    assert!(![page, log, model, notes].concat().contains(TOKEN));
    let (_, error) = stormglass(dir.path(), &format!("import {address} --keep kept"), 2);
    assert!(error.contains("`kept` already exists"), "{error}");
}

/// As VictoriaMetrics 1.79.5 refuses.
#[test]
fn a_limit_that_is_named_after_the_query_is_recognised_and_shown() {
    const LIMIT: &str = "-search.maxSamplesPerQuery=8000";
    for (longest, code) in [(900, 0), (0, 2)] {
        let (address, _) = serve(move |head, _| {
            if !head.contains("query_range")
                || parameter(head, "end") - parameter(head, "start") < longest
            {
                return api(head);
            }
            let query = r#"rate(a{job="web"}[1m]) or "#.repeat(40);
            let error = format!(
                "error when executing query={query:?}: cannot select more than {LIMIT} samples"
            );
            (
                "422 Unprocessable".into(),
                json!({"errorType": "422", "error": error}).to_string(),
            )
        });
        let (model, error) = stormglass(
            folder(&[]).path(),
            &format!("import {address} {RANGE}"),
            code,
        );
        assert!(
            if code == 0 {
                model.contains("rate: 50/s")
            } else {
                error.contains(LIMIT)
            },
            "{model}{error}"
        );
    }
}

/// As Prometheus 2.42 refuses.
#[test]
fn the_words_of_a_wrong_selector_do_not_change_the_advice() {
    let advice = |pattern: &'static str| {
        let (address, _) = serve(move |head, _| {
            if !head.contains("query_range") {
                return api(head);
            }
            let error = format!("1:42: parse error: missing closing ): `^(?:{pattern})$`");
            let refusal = json!({"errorType": "bad_data", "error": error});
            ("400 Bad Request".into(), refusal.to_string())
        });
        let line = format!("import {address} {RANGE} --selector job=~\"{pattern}\"");
        let (_, error) = stormglass(folder(&[]).path(), &line, 2);
        let (_, advice) = error.rsplit_once(pattern).unwrap();
        Vec::from_iter(advice.split_whitespace()).join(" ")
    };
    for pattern in ["web(", "rate-limit(", "exceeded("] {
        assert_eq!(advice(pattern), ")$`. Check `--selector`");
    }
}

#[test]
fn a_server_that_has_scraped_for_two_minutes_gives_its_rate() {
    const FIRST: u64 = 1_700_003_480;
    // It scrapes every 5 s. Before a window is full, its rate is too low.
    let (address, _) = serve(|head, _| {
        let Some((_, window)) = head
            .split_once("%5B")
            .filter(|_| head.contains("query_range"))
        else {
            return api(head);
        };
        let window: u64 = window.split('s').next().unwrap().parse().unwrap();
        let (name, per_second) = match () {
            () if head.contains("count_over_time") => ("", 0.2 * window as f64),
            () if head.contains("_sum") => ("sum", 1.0),
            () => ("count", 50.0),
        };
        let times = (parameter(head, "start")..=parameter(head, "end"))
            .step_by(parameter(head, "step") as usize);
        let values = times.filter(|at| *at > FIRST).map(|at| {
            let value = per_second * (at - FIRST).min(window) as f64 / window as f64;
            json!([
                at,
                if name.is_empty() { value.ceil() } else { value }.to_string()
            ])
        });
        let metric =
            json!({"__name__": format!("http_server_requests_seconds_{name}:rate"), "job": "web"});
        let data = json!({"resultType": "matrix", "result": [{"metric": metric, "values": Vec::from_iter(values)}]});
        (
            "200 OK".to_owned(),
            json!({"status": "success", "data": data}).to_string(),
        )
    });
    let (model, _) = stormglass(folder(&[]).path(), &format!("import {address} {RANGE}"), 0);
    assert!(model.contains("rate: 50/s}"), "{model}");
}

#[test]
fn a_refusal_says_what_to_do_and_leaves_nothing() {
    let (elsewhere, asked) = serve(|head, _| api(head));
    let echo = format!(r#"{{"error":"{TOKEN} is unknown"}}"#);
    for (status, body, why, requests) in [
        (
            &*format!("302 Found\r\nLocation: {elsewhere}"),
            "",
            "leads elsewhere",
            1,
        ),
        ("401 No", &*echo, "… is unknown. Check the token", 1),
        (
            "200 OK",
            "<html>Grafana</html>",
            "not as the API of Prometheus",
            1,
        ),
        (
            "200 OK",
            r#"{"status":"success","data":["up"]}"#,
            "none of its 1 metrics",
            3,
        ),
        ("401 No", "no org id\n", "401: no org id", 1),
        ("200 OK", r#"{"status":"success","data":["u"#, "cut off", 4),
        ("500 Broken\r\nRetry-After: 0", "", "status 500", 4),
    ] {
        let answer = (status.to_owned(), body.to_owned());
        let ((address, heads), dir) = (serve(move |_, _| answer.clone()), folder(&[]));
        let mut import = command(
            dir.path(),
            &format!("import {address} --keep kept --out a.yaml"),
        );
        import.env("STORMGLASS_PROMETHEUS_TOKEN", TOKEN);
        let (_, error) = finish(import, 2);
        let error = Vec::from_iter(error.split_whitespace()).join(" ");
        assert!(error.contains(why) && !error.contains(TOKEN), "{error}");
        assert_eq!(
            (
                heads.lock().unwrap().len(),
                dir.path().read_dir().unwrap().count()
            ),
            (requests, 0)
        );
    }
    let with_password = elsewhere.replace("//", &format!("//me:{TOKEN}@"));
    for (line, why) in [
        (with_password, "STORMGLASS_PROMETHEUS_PASSWORD"),
        (format!("{elsewhere}?token={TOKEN}"), "without a query"),
        (format!("{elsewhere} --since yesterday"), "such as `6h`"),
        (
            format!("{elsewhere} --since 1800000000 --until 1700000000"),
            "must be before",
        ),
        ("a.json --since 1h".into(), "need an address"),
    ] {
        let (_, error) = stormglass(folder(&[]).path(), &format!("import {line}"), 2);
        assert!(error.contains(why) && !error.contains(TOKEN), "{error}");
    }
    assert!(asked.lock().unwrap().is_empty());
}

/// A program that ends with the test.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

fn start(dir: &Path, line: &str) -> std::io::Result<Child> {
    let mut words = line.split_whitespace();
    let mut program = Command::new(words.next().unwrap());
    program
        .args(words)
        .current_dir(dir)
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
}

/// An hour in OpenMetrics: two pods of `web` get 30 requests a second each, which take 25 ms and 5 ms of CPU time. They
/// call `stock` twice, which takes 10 ms, has a metric of its own in milliseconds, and is scraped by two jobs. One pod of
/// each starts again.
fn hour() -> String {
    let mut text = String::new();
    let mut counter = |name: &str, labels: &str, rate: f64| {
        for (pod, offset, restart) in [("a", 0, 3_600), ("b", 7, 1_800)] {
            let service = if labels.contains("app=\"stock") {
                "stock"
            } else {
                "web"
            };
            for at in (offset..3_600).step_by(15) {
                let total = rate * f64::from(if at > restart { at - restart + 8 } else { at });
                text += &format!(
                    "{name}{{{labels},pod=\"{service}-5d9c-{pod}\",instance=\"10.0.{}.{offset}:80\"}} {total} {}\n",
                    service.len(),
                    1_700_000_000 + at
                );
            }
        }
    };
    for (name, labels, rate, time) in [
        (
            "http_server_request_duration_seconds",
            r#"job="web",http_route="/a""#,
            30.0,
            0.025,
        ),
        (
            "stock_latency_ms",
            r#"job="pods",app="stock",path="/b""#,
            60.0,
            10.0,
        ),
        (
            "stock_latency_ms",
            r#"job="endpoints",app="stock",path="/b""#,
            60.0,
            10.0,
        ),
        (
            "http_client_request_duration_seconds",
            r#"job="web",server_address="stock""#,
            60.0,
            0.01,
        ),
    ] {
        counter(&format!("{name}_count"), labels, rate);
        counter(&format!("{name}_sum"), labels, rate * time);
        for (bound, share) in [(0.8 * time, 0.2), (1.25 * time, 0.85), (f64::INFINITY, 1.0)] {
            counter(
                &format!("{name}_bucket"),
                &format!("{labels},le=\"{bound}\""),
                rate * share,
            );
        }
    }
    counter(
        "container_cpu_usage_seconds_total",
        r#"container="main",image="a""#,
        0.15,
    );
    text + "# EOF\n"
}

/// Fails unless two models have the same words from `services` on, and numbers within 3 %: a server's rates are estimates.
#[track_caller]
fn assert_same(first: &str, second: &str) {
    let words = |model: &str| {
        let lines = model.lines().skip_while(|line| *line != "services:");
        let text = String::from_iter(lines.flat_map(|line| line.split('#').next()));
        let is_numeric = |byte: &u8| byte.is_ascii_digit() || *byte == b'.';
        let words = text
            .as_bytes()
            .chunk_by(|a, b| is_numeric(a) == is_numeric(b));
        Vec::from_iter(words.map(|word| String::from_utf8_lossy(word).into_owned()))
    };
    let (own, other) = (words(first), words(second));
    let is_same = |(a, b): (&String, &String)| match (a.parse::<f64>(), b.parse::<f64>()) {
        (Ok(a), Ok(b)) => (a - b).abs() <= 0.03 * b,
        _ => a == b,
    };
    assert!(
        own.len() > 1 && own.len() == other.len() && own.iter().zip(&other).all(is_same),
        "{first}\n{second}"
    );
}

#[test]
fn a_real_prometheus_with_a_password_and_a_private_ca_is_asked() {
    // The hash is bcrypt's of `pa55word`.
    let web = "tls_server_config: {cert_file: cert.pem, key_file: key.pem}\nbasic_auth_users: {me: '$2b$04$qlY4d8lP5vf3bh3LQFJvsu5evqcxgaDr/m/XmH.q1YFbt4TCfm0yi'}";
    let dir = folder(&[("hour.txt", &hour()), ("web.yml", web), ("empty.yml", "{}")]);
    let key = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 1";
    for line in [
        "promtool tsdb create-blocks-from openmetrics hour.txt data".to_owned(),
        format!("openssl req -x509 {key} -subj /CN=ca -keyout ca.key -out ca.pem"),
        format!(
            "openssl req -x509 {key} -subj /CN=server -keyout key.pem -out cert.pem -CA ca.pem -CAkey ca.key \
             -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
        ),
    ] {
        let Ok(mut program) = start(dir.path(), &line) else {
            assert!(std::env::var_os("CI").is_none(), "cannot run {line}");
            return writeln!(
                std::io::stderr(),
                "SKIPPED: a real Prometheus (it needs prometheus, promtool and openssl)"
            )
            .unwrap();
        };
        assert!(program.wait().unwrap().success(), "{line}");
    }
    let address = TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr()
        .unwrap();
    let line = format!(
        "prometheus --config.file empty.yml --web.config.file web.yml --web.listen-address {address} \
         --storage.tsdb.path data --storage.tsdb.retention.time 99y --query.max-samples 400"
    );
    let _server = Running(start(dir.path(), &line).unwrap());
    let import = |variables: &[(&str, &str)]| {
        let mut import = command(dir.path(), &format!("import https://{address} {RANGE}"));
        import.envs(
            variables
                .iter()
                .map(|(name, value)| (format!("STORMGLASS_PROMETHEUS_{name}"), value)),
        );
        import
    };
    let all = [
        ("CA_FILE", "ca.pem"),
        ("USER", "me"),
        ("PASSWORD", "pa55word"),
    ];
    let mut attempts = 0..300;
    let model = loop {
        let output = import(&all).output().unwrap();
        if output.status.success() {
            break String::from_utf8(output.stdout).unwrap();
        }
        assert!(attempts.next().is_some(), "{output:?}");
        std::thread::sleep(Duration::from_millis(300));
    };
    for part in [
        "  web:\n    instances: 2",
        "times: 2",
        "{call: stock.b}",
        "rate: 60/s",
        "measured: CPU time",
    ] {
        assert!(model.contains(part), "{part} is missing:\n{model}");
    }
    assert_same(&model, &stormglass(dir.path(), "import hour.txt", 0).0);
    assert!(
        finish(import(&all[..1]), 2)
            .1
            .contains("STORMGLASS_PROMETHEUS_USER")
    );
    assert!(
        finish(import(&all[1..]), 2)
            .1
            .contains("STORMGLASS_PROMETHEUS_CA_FILE")
    );
}
