//! The files in `data` are of k6 1.2.3 and Locust 2.48, without most lines of other metrics. Their server had two
//! workers, and took 40 ms for `/product/ID` and 80 ms for `/checkout`.

use stormglass_import::{LoadStep, LoadSteps, Options, Outcome, Pace, Source};

/// 5, 15 and 30 requests a second at equal intervals, for 12 s each. Products were asked for with `?token=s3cret`.
const K6_OPEN: [&[u8]; 2] = [
    include_bytes!("../../data/load_tests/k6-open.json.gz"),
    include_bytes!("../../data/load_tests/k6-open.csv.gz"),
];
/// The summaries of that test.
const K6_SUMMARIES: [&[u8]; 2] = [
    include_bytes!("../../data/load_tests/k6-export.json.gz"),
    include_bytes!("../../data/load_tests/k6-handled.json.gz"),
];
/// 2 and 8 users who sleep for 200 ms.
const K6_CLOSED: &[u8] = include_bytes!("../../data/load_tests/k6-closed.json.gz");
/// 3, 9 and 18 users who wait for 100 to 500 ms: with `--csv-full-history`, and without.
const LOCUST: [&[u8]; 2] = [
    include_bytes!("../../data/load_tests/locust-full.csv.gz"),
    include_bytes!("../../data/load_tests/locust-plain.csv.gz"),
];
const LOCUST_STATS: &[u8] = include_bytes!("../../data/load_tests/locust_stats.csv");

/// The steps in these files, and why they give no model.
fn read(files: &[&[u8]]) -> (LoadSteps, String) {
    let mut files = files.to_vec();
    let sources = files.iter_mut().enumerate().map(|(at, content)| Source {
        name: format!("{at}.csv"),
        content,
        found: false,
    });
    let Outcome { imported, findings } =
        stormglass_import::import(sources.collect(), &Options::default());
    (
        findings.steps,
        imported
            .expect_err("a load test has no services")
            .to_string(),
    )
}

fn steps(file: impl AsRef<[u8]>) -> Vec<LoadStep> {
    read(&[file.as_ref()]).0.steps
}

#[track_caller]
fn assert_near(found: impl IntoIterator<Item = f64>, expected: &[f64], share: f64) {
    let found = Vec::from_iter(found);
    let is_near = |(found, expected): (&f64, &f64)| (found / expected - 1.0).abs() <= share;
    assert!(
        found.len() == expected.len() && found.iter().zip(expected).all(is_near),
        "{found:?}"
    );
}

/// The users of each step, and their pauses.
fn users(steps: &[LoadStep]) -> (Vec<u32>, Vec<f64>) {
    let of = |step: &LoadStep| match step.pace {
        Pace::Closed { users, think_ms } => (users, think_ms),
        Pace::Open => (0, 0.0),
    };
    steps.iter().map(of).unzip()
}

fn names(step: &LoadStep) -> Vec<&str> {
    let mut names = Vec::from_iter(step.requests.iter().map(|kind| &*kind.name));
    names.sort_unstable();
    names
}

#[test]
fn an_open_test_of_k6_has_its_rates_and_no_secret() {
    for file in K6_OPEN {
        let (found, message) = read(&[file]);
        assert_near(
            found.steps.iter().map(LoadStep::rate),
            &[5.0, 15.0, 30.0],
            0.03,
        );
        for step in &found.steps {
            assert_eq!(
                (step.pace, names(step)),
                (Pace::Open, vec!["GET /product/:id", "POST /checkout"])
            );
            assert!(
                step.requests
                    .iter()
                    .all(|kind| kind.starts_s.len() as f64 == kind.count)
            );
        }
        let least = found.steps[0]
            .requests
            .iter()
            .map(|kind| kind.latency_ms.iter().copied().fold(f64::MAX, f64::min));
        assert_near(least, &[40.0, 80.0], 0.05);
        assert!(message.contains("import it with traces"), "{message}");
        assert!(!format!("{found:?}{message}").contains("s3cret"));
    }
}

#[test]
fn closed_tests_have_their_users_and_pauses() {
    let (count, pauses) = users(&steps(K6_CLOSED));
    assert_eq!(count, [2, 8]);
    assert_near(pauses, &[200.0; 2], 0.05);
    for file in LOCUST {
        let (count, pauses) = users(&steps(file));
        assert_eq!(count, [3, 9, 18]);
        assert_near(pauses, &[300.0; 3], 0.1);
    }
}

#[test]
fn only_a_full_history_has_the_percentiles_of_a_step() {
    let [full, plain] = LOCUST.map(steps);
    assert_eq!(names(&full[0]), ["GET /product/:id", "POST /checkout"]);
    // Three users seldom wait for a worker. The client adds some milliseconds.
    assert_near(
        full[0].requests.iter().map(|kind| kind.quantiles_ms[0].1),
        &[43.0, 83.0],
        0.05,
    );
    assert_eq!(names(&plain[2]), [""]);
    assert!(plain[2].requests[0].quantiles_ms.is_empty());
}

#[test]
fn the_mean_of_a_step_is_taken_out_of_the_running_mean() {
    // Ten requests a second: of 10 ms for 20 s, and then of 50 ms. The statistics may be reset in between.
    for reset in [0, 20] {
        let mut text = "Timestamp,User Count,Type,Name,Total Request Count,Total Failure Count,\
                        Total Average Response Time,Total Min Response Time\n"
            .to_owned();
        for second in 1..=40 {
            let own = (if second > reset { reset + 1 } else { 1 })..=second;
            let all: f64 = own
                .clone()
                .map(|at| if at > 20 { 50.0 } else { 10.0 })
                .sum();
            let (count, users) = (own.count(), if second > 20 { 6 } else { 2 });
            text += &format!(
                "{second},{users},,Aggregated,{},0,{},10\n",
                10 * count,
                all / count as f64
            );
        }
        let found = steps(text);
        assert_near(
            found.iter().filter_map(|step| step.requests[0].mean_ms),
            &[10.0, 50.0],
            1e-9,
        );
        assert_near(users(&found).1, &[190.0, 550.0], 1e-9);
    }
}

#[test]
fn a_summary_is_one_step_and_a_test_counts_once() {
    for file in K6_SUMMARIES {
        // 600 requests in 36 s.
        assert_near(
            steps(file).iter().map(LoadStep::rate),
            &[600.0 / 36.0],
            0.01,
        );
    }
    assert_eq!(
        names(&steps(LOCUST_STATS)[0]),
        ["GET /product/:id", "POST /checkout"]
    );
    let (found, _) = read(&[K6_SUMMARIES[0], K6_OPEN[0], K6_OPEN[1]]);
    assert_eq!(found.steps.len(), 3);
    let notes = Vec::from_iter(
        found
            .notes
            .iter()
            .map(|note| format!("{} {}", note.about, note.text)),
    );
    assert!(notes[0].starts_with("0.csv is only a summary"), "{notes:?}");
    assert!(
        notes[2].starts_with("2.csv is of the same time as 1.csv"),
        "{notes:?}"
    );
}

/// Four threads, each with a request of 100 ms in every 500 ms for 20 s. Every tenth fails.
fn samples() -> impl Iterator<Item = (u64, bool)> {
    (0..160).map(|at| (1_700_000_000_000 + 125 * at, at % 10 != 0))
}

#[test]
fn jmeter_counts_requests_without_their_parts_and_transactions() {
    let mut csv =
        "timeStamp,elapsed,label,responseMessage,threadName,success,allThreads\n".to_owned();
    let mut xml = "<?xml version=\"1.0\"?>\n<testResults version=\"1.2\">\n".to_owned();
    let whole = "Number of samples in transaction : 1, number of failing samples : 0";
    for (at, ok) in samples() {
        csv += &format!(
            "{at},100,Home,\"two\nlines\",t,{ok},4\n{at},60,Home-0,OK,t,true,4\n{at},100,Visit,\"{whole}\",t,true,4\n"
        );
        let times = format!("t=\"100\" lt=\"7\" ts=\"{at}\" na=\"4\"");
        xml += &format!(
            "<sample {times} s=\"true\" lb=\"Visit\" rm=\"{whole}\">\n<httpSample {times} s=\"{ok}\" lb=\"Home\">\n\
             <httpSample {times} s=\"true\" lb=\"Home-0\"/>\n</httpSample>\n</sample>\n"
        );
    }
    for text in [csv.replace(',', ";"), csv.replace('\n', "\r"), csv, xml] {
        let (found, _) = read(&[text.as_bytes()]);
        let [step] = &found.steps[..] else {
            panic!("{found:?}")
        };
        assert_eq!((names(step), step.rate()), (vec!["Home"], 8.0));
        assert_eq!(
            step.pace,
            Pace::Closed {
                users: 4,
                think_ms: 400.0
            }
        );
        assert_near(
            [step.requests[0].failed],
            &[step.requests[0].count / 10.0],
            0.1,
        );
        assert!(
            found.notes[0]
                .text
                .starts_with("320 samples are transactions")
        );
    }
}

/// The only step of JMeter's CSV in which each request has these further cells, in turn.
fn jmeter_step(columns: &str, rows: &[&str]) -> LoadStep {
    let rows = samples().zip(rows.iter().cycle());
    let rows = String::from_iter(rows.map(|((at, _), row)| format!("{at},{row}\n")));
    let mut found = steps(format!("timeStamp,elapsed,label,success,{columns}\n{rows}"));
    assert_eq!(found.len(), 1);
    found.remove(0)
}

#[test]
fn the_requests_of_jmeter_are_the_samples_that_ask_a_server() {
    let step = jmeter_step(
        "URL",
        &[
            "200,HTTP Request,true,http://shop/login?token=1",
            "50,HTTP Request,true,http://shop/search",
            "20,Query,true,null",
            "0,Debug Sampler,true,null",
        ],
    );
    assert_eq!(names(&step), ["/login", "/search", "Query"]);
    assert_near([step.rate()], &[6.0], 0.01);
    assert_eq!(jmeter_step("URL", &["0,Query,true,null"]).rate(), 8.0);
    let step = jmeter_step(
        "responseMessage",
        &["9,Visit,true,Number of samples in transaction : 1"],
    );
    assert_eq!((names(&step), step.rate()), (vec!["Visit"], 8.0));
}

#[test]
fn the_users_of_jmeter_are_those_of_all_engines() {
    for (threads, expected) in [
        (["a-Group 1-1,h", "b-Group 1-1,h"], 4),
        (["Group 1-1,a", "Group 1-1,b"], 4),
        (["Buyers 1-1,h", "Sellers 2-1,h"], 2),
    ] {
        let rows = threads.map(|thread| format!("100,page,true,2,{thread}"));
        let step = jmeter_step("allThreads,threadName,Hostname", &[&rows[0], &rows[1]]);
        assert_eq!(users(&[step]).0, [expected], "{threads:?}");
    }
}

#[test]
fn client_errors_are_the_failures_that_load_does_not_cause() {
    let rows = [
        "3,a,false,404",
        "3,a,false,200",
        "3,a,false,429",
        "3,a,false,Non HTTP response code",
    ];
    let kind = &jmeter_step("responseCode", &rows).requests[0];
    assert_eq!(
        (kind.failed, kind.client_errors),
        (kind.count, Some(kind.count / 2.0))
    );
    assert_eq!(
        jmeter_step("bytes", &["3,a,false,1"]).requests[0].client_errors,
        None
    );
}

#[test]
fn a_value_without_an_end_is_refused_at_its_limit() {
    use std::io::{BufReader, Read, repeat};
    for (head, expected) in [
        (
            "timeStamp,elapsed,label,success\n1,2,\"",
            "longer than 16 MiB",
        ),
        ("{\"data\":{\"resultType\":\"", "longer than 16 MiB"),
    ] {
        let content = &mut BufReader::new(head.as_bytes().chain(repeat(b'a')));
        let (name, found) = ("endless".into(), false);
        let refused = stormglass_import::import(
            vec![Source {
                name,
                content,
                found,
            }],
            &Options::default(),
        );
        assert!(refused.imported.unwrap_err().message.contains(expected));
    }
}

#[test]
fn random_arrivals_are_cut_only_where_their_rate_changes() {
    let (mut random, mut time) = (fastrand::Rng::with_seed(1), 0.0);
    let mut text = "timeStamp,elapsed,label,success\n".to_owned();
    while time < 300.0 {
        time -= (1.0 - random.f64()).ln() / [20.0, 60.0, 35.0][(time / 100.0) as usize];
        // In the second step, some give up after two seconds.
        let is_late = (120.0..180.0).contains(&time) && random.f64() < 0.1;
        text += &format!(
            "{:.0},{},a,{}\n",
            1.7e12 + 1e3 * time,
            if is_late { 2_000 } else { 9 },
            !is_late
        );
    }
    let found = steps(text);
    assert_near(found.iter().map(LoadStep::rate), &[20.0, 60.0, 35.0], 0.07);
    assert_eq!(
        Vec::from_iter(found.iter().map(|step| step.timeout_ms)),
        [None, Some(2_000.0), None]
    );
}

#[test]
fn names_lose_hosts_queries_and_values() {
    for (method, name, expected) in [
        (
            "GET",
            "https://me:word@shop:8443/v2/carts/17/items?key=1#top",
            "GET /v2/carts/:id/items",
        ),
        ("GET", "http://shop", "GET /"),
        ("GET", "http://shop/product/${}", "GET /product/:id"),
        (
            "PUT",
            "PUT /users/ann@example.com;jsessionid=1",
            "PUT /users/:id",
        ),
        ("", "/product/OLJCESPC7Z", "/product/:id"),
        (
            "",
            "/reset/3f2a9c1e-77b0-4c55-9a10-0e6f1d2b8c44",
            "/reset/:id",
        ),
        ("", "/wrk2-api/compose", "/wrk2-api/compose"),
        ("", "Log in", "Log in"),
        ("", "TC01_Login", "TC01_Login"),
        ("", "KBO02_P2PCreate", "KBO02_P2PCreate"),
        ("", "Order 17 of ann@example.com", "Order :id of :id"),
        ("", "reset_3f2a9c1e-77b0-4c55-9a10-0e6f1d2b8c44", "reset_*"),
    ] {
        use system::notation::requests::{RequestNames, settled};
        let read = RequestNames::default().read(method, name);
        assert_eq!(settled(&[(&read, 9.0)]).names, [expected]);
    }
}

#[test]
fn what_cannot_be_read_is_named_with_its_line_and_its_cure() {
    let header = "timeStamp,elapsed,label,success\n";
    for (text, expected) in [
        (
            format!("{header}1700000000000,-4,a,true\n"),
            ":2: `elapsed` must be a number",
        ),
        (
            format!("{header}1.7E+12,4,a,true\n"),
            ":2: `timeStamp` must be a Unix time",
        ),
        (
            format!("{header}1700000000000,4,a,yes\n"),
            ":2: `success` must be `true` or `false`",
        ),
        (
            format!("{header}1700000000000,4\n1700000000000,4,a,true\n"),
            ":2: this row has fewer cells",
        ),
        (
            format!("{header}1700000000000,4,5,a,true\n"),
            ":2: this row has more cells",
        ),
        (
            format!("{header}1700000000000,4,a,true\n17000"),
            "its last line is cut off",
        ),
        (format!("{header}1700000000000,4,a,true\n"), "is too short"),
        (
            format!("{header}\n1700000000000,1.234,a,true\n").replace('\n', "\r\n"),
            ":3: `elapsed` must be a whole number",
        ),
        (
            "Timestamp,User Count,50%\n1,2,3\n".into(),
            ":1: the column `Name` is missing",
        ),
        (header.into(), "it has no request"),
        (
            "Title\ntimeStamp,elapsed\n".into(),
            ":2: the column `label` is missing",
        ),
        (
            "{\"type\":\"Point\",\"metric\":\"vus\",\"data\":{\"value\":1}}\n".into(),
            ":1: this is no point of k6",
        ),
        (
            "{\"root_group\":{},\"metrics\":{}}".into(),
            "no `count` and `rate`",
        ),
        (
            "<testResults>\n<sample t=\"1\"/>".into(),
            ":2: a sample needs",
        ),
        (
            "1700000000000,4,a,200,OK,t,text,true,9\n".into(),
            "JMeter without a header",
        ),
        (
            "Label,# Samples,Average\na,1,2\n".into(),
            "a report of JMeter",
        ),
        (
            "RUN\tShop\tshop\t1700000000000\t \t3.9\n".into(),
            "a log of Gatling",
        ),
        ("\0\0\0\0\x063.14.3\0".into(), "a log of Gatling"),
        ("1700000000000000000,200,5000000,0,12,,\n".into(), "vegeta"),
        (
            "2026-03-01 12:00:00,250 INFO o.a.j.u.JMeterUtils: x\n".into(),
            "the log of JMeter",
        ),
        (
            "Running 30s test @ http://shop\n".into(),
            "the output of wrk",
        ),
    ] {
        let (_, message) = read(&[text.as_bytes()]);
        assert!(message.contains(expected), "{text}: {message}");
    }
}
