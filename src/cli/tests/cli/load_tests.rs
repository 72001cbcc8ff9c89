//! Load tests as measurements: for `validate`, `fit` and `import`. The system is computed here, request by request.

use crate::support::{capacity_range, folder, stormglass};
use serde_json::{Value, json};
use std::fmt::Write;
use std::fs;

/// The time of a request at one of the system's two workers.
const WORK_MS: f64 = 40.0;
const MODEL: &str = "\
services:
  web: {workers: {assumed: 16, between: [1, 64]}, endpoints: {GET_items_id: [{wait: 40ms}]}}
workloads: {users: {target: web.GET_items_id, arrivals: {poisson: {rate: 5/s}}}}
";

/// The start and the time of each request in milliseconds, for so many seconds at each rate. Arrivals are random.
fn requests(rates: &[f64], seconds: f64) -> Vec<(f64, f64)> {
    let (mut all, mut time, mut free, mut state) = (Vec::new(), 0.0, [0.0_f64; 2], 1_u64);
    while let Some(rate) = rates.get((time / 1e3 / seconds) as usize) {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        time -= 1e3 * (1.0 - (state >> 11) as f64 / (1_u64 << 53) as f64).ln() / rate;
        free.sort_by(f64::total_cmp);
        free[0] = free[0].max(time) + WORK_MS;
        all.push((time, free[0] - time));
    }
    all
}

/// As JMeter writes them. Clients give up after `patience_ms`.
fn results(requests: &[(f64, f64)], label: &str, patience_ms: f64) -> String {
    let mut text = "timeStamp,elapsed,label,success\n".to_owned();
    for (at, (start, ms)) in requests.iter().enumerate() {
        let label = label.replace("ID", &at.to_string());
        let (start, is_ok) = (1.7e12 + start, *ms < patience_ms);
        writeln!(
            text,
            "{start:.0},{:.0},{label},{is_ok}",
            ms.min(patience_ms)
        )
        .unwrap();
    }
    text
}

fn test_at(rates: &[f64]) -> String {
    results(
        &requests(rates, 30.0),
        "GET https://shop/items/ID?token=s3cret",
        1e9,
    )
}

/// Spans of requests that never meet: they do not show the number of workers.
fn traces() -> String {
    let span = |at: u64| {
        format!(
            r#"{{"traceId":"{at:016x}","id":"{at:016x}","kind":"SERVER","name":"GET /items/:id","timestamp":{},"duration":40000,"localEndpoint":{{"serviceName":"web"}}}}"#,
            1_600_000_000_000_000 + 200_000 * at
        )
    };
    format!("[{}]", Vec::from_iter((1..=200).map(span)).join(","))
}

#[test]
fn a_model_is_compared_step_by_step() {
    let dir = folder(&[("shop.yaml", MODEL), ("test.jtl", &test_at(&[10.0, 40.0]))]);
    let validate = "validate shop.yaml --against test.jtl";
    let (page, _) = stormglass(
        dir.path(),
        &*format!("{validate} --set services.web.workers=2"),
        0,
    );
    assert!(page.contains("6 of 6 metrics agree"), "{page}");
    // With 16 workers nothing waits.
    let (page, _) = stormglass(dir.path(), validate, 1);
    let wrong = page.lines().rfind(|line| line.contains('✗')).unwrap();
    assert!(wrong.contains("users p95 at "), "{page}");
}

#[test]
fn the_workers_are_fitted_and_judged_by_another_step() {
    let dir = folder(&[
        ("shop.yaml", MODEL),
        ("test.csv", &test_at(&[10.0, 25.0, 40.0])),
    ]);
    let (page, _) = stormglass(dir.path(), "fit shop.yaml --to test.csv", 0);
    assert!(page.contains("only 2"), "{page}");
    let (_, held_back) = page.split_once("not used for fitting").unwrap();
    assert!(held_back.contains("users p95 at 2"), "{page}");
}

#[test]
fn an_overload_narrows_the_range_around_the_capacity() {
    let capacity = 2e3 / WORK_MS;
    let dir = folder(&[
        ("spans.json", &traces()),
        ("test.jtl", &test_at(&[10.0, 42.0, 56.0])),
    ]);
    let (json, _) = stormglass(
        dir.path(),
        "import spans.json test.jtl --rate 5/s --format json",
        0,
    );
    let imported = serde_json::from_str(&json).unwrap();
    let [low, high] = capacity_range(&imported);
    assert!(
        low < capacity && capacity < high && high < 1.5 * low,
        "{low} to {high}"
    );
    assert_eq!(imported["check"]["capacity"]["is_checked"], true);
}

#[test]
fn a_test_close_to_the_capacity_narrows_the_range_without_an_overload() {
    let capacity = 2e3 / WORK_MS;
    let [calm, busy] = [25.0, 42.0].map(|highest| {
        let dir = folder(&[
            ("spans.json", &traces()),
            ("test.jtl", &test_at(&[10.0, highest])),
        ]);
        let line =
            "import spans.json test.jtl --rate 5/s --set services.web.workers=2 --format json";
        capacity_range(&serde_json::from_str(&stormglass(dir.path(), line, 0).0).unwrap())[1]
    });
    assert!(
        capacity < busy && busy < 0.8 * calm,
        "{busy} against {calm}"
    );
}

#[test]
fn a_test_does_not_narrow_a_range_that_the_user_has_set() {
    let dir = folder(&[
        ("spans.json", &traces()),
        ("test.jtl", &test_at(&[10.0, 42.0])),
    ]);
    let line = "import spans.json test.jtl --rate 5/s --set services.web.workers=2 \
                --set run.work={\"assumed\":1,\"between\":[0.31,1.2]}";
    let (model, _) = stormglass(dir.path(), line, 0);
    let loaded = model::read(&model, "shop.yaml", &(), &[]).unwrap();
    let mut assumed = loaded.sources.assumptions().iter();
    let work = assumed
        .find(|value| value.first_path() == "run.work")
        .unwrap();
    assert!(
        matches!(&work.range, model::Alternatives::Between(low, _) if low == "0.31"),
        "{model}"
    );
}

#[test]
fn an_overload_is_compared_with_the_patience_of_its_clients() {
    // At 70/s the queue grows by 20 requests a second, so that most wait for more than two seconds.
    let test = results(&requests(&[10.0, 70.0], 30.0), "users", 2_000.0);
    let dir = folder(&[("shop.yaml", MODEL), ("test.jtl", &test)]);
    let validate = "validate shop.yaml --against test.jtl --format markdown";
    let (page, _) = stormglass(
        dir.path(),
        &*format!("{validate} --set services.web.workers=2"),
        0,
    );
    assert!(page.contains("overloaded"), "{page}");
    stormglass(
        dir.path(),
        &*format!("{validate} --set services.web.workers=3"),
        1,
    );
}

#[test]
fn requests_without_a_workload_are_named() {
    let model = MODEL.replace(
        "workloads: {",
        "workloads: {staff: {target: web.GET_items_id, closed: {users: 1, think: 1s}}, ",
    );
    let test = results(&requests(&[10.0], 30.0), "POST /basket", 1e9);
    let dir = folder(&[("shop.yaml", &model), ("test.jtl", &test)]);
    let (_, error) = stormglass(dir.path(), "validate shop.yaml --against test.jtl", 2);
    assert!(
        error.contains("POST /basket: no workload stands"),
        "{error}"
    );
    let (_, error) = stormglass(dir.path(), "import test.jtl", 2);
    assert!(error.contains("no service is described"), "{error}");
}

/// What `import` prints for the traces and this test, as one line, and the model.
fn imported(test: &str) -> (String, String) {
    let dir = folder(&[("traces.json", &traces()), ("test.jtl", test)]);
    let (page, notes) = stormglass(
        dir.path(),
        "import traces.json test.jtl --rate 5/s --out shop.yaml",
        0,
    );
    let model = fs::read_to_string(dir.path().join("shop.yaml")).unwrap();
    assert!(!format!("{page}{notes}{model}").contains("s3cret"));
    stormglass(dir.path(), "check shop.yaml", 0);
    (Vec::from_iter(page.split_whitespace()).join(" "), model)
}

#[test]
fn an_import_calibrates_itself_and_says_how_well() {
    let (page, model) = imported(&test_at(&[12.0, 20.0, 28.0, 36.0, 44.0]));
    let (_, held_back) = page.split_once("held back (").unwrap();
    let percents = Vec::from_iter(
        held_back
            .split(" %")
            .take(3)
            .map(|part| part.rsplit(' ').next().unwrap().parse::<f64>().unwrap()),
    );
    let [own, before, unchanged] = percents[..] else {
        panic!("{page}")
    };
    assert!(own <= 5.0 && own < before && own < unchanged, "{page}");
    let fitted = model
        .lines()
        .find(|line| line.contains("# fitted to the load, not measured"))
        .unwrap();
    assert!(
        fitted.contains("{assumed: ") && fitted.contains("between: ["),
        "{model}"
    );
    assert!(!model.contains("doubts"), "{model}");
}

#[test]
fn values_that_do_harm_at_other_steps_are_not_taken() {
    // Only the steps that are fitted, the first and the third, are a sixth slower than the traces.
    let mut all = requests(&[12.0, 24.0, 48.0], 60.0);
    for (start, ms) in &mut all {
        *ms = if (*start / 60e3) as u32 != 1 {
            47.0
        } else {
            WORK_MS
        };
    }
    let (page, model) = imported(&results(&all, "GET /items/ID", 1e9));
    assert!(
        page.contains("not calibrated: the best values raise its error"),
        "{page}"
    );
    assert!(!model.contains("# fitted"), "{model}");
}

#[test]
fn the_way_to_the_load_generator_is_not_taken_for_work() {
    let mut all = requests(&[5.0, 10.0, 20.0], 60.0);
    all.iter_mut().for_each(|(_, ms)| *ms = WORK_MS + 30.0);
    let (page, model) = imported(&results(&all, "GET /items/ID", 1e9));
    assert!(
        page.contains("ms that only the load generator sees"),
        "{page}"
    );
    assert!(
        page.contains("median error 0 %") && !model.contains("# fitted"),
        "{page}"
    );
}

#[test]
fn traces_of_two_loads_are_steps() {
    // The second recording is of the next hour, at four times the load.
    let span = |at: u64| {
        let start = if at < 300 {
            200_000 * at
        } else {
            3_600_000_000 + 50_000 * at
        };
        let one = traces();
        let one = one[1..].split_inclusive("}}").next().unwrap();
        let one = one.replace("0000000000000001", &format!("{:016x}", at + 1));
        one.replace(
            "1600000000200000",
            &(1_600_000_000_000_000 + start).to_string(),
        )
    };
    let dir = folder(&[(
        "traces.json",
        &format!("[{}]", Vec::from_iter((0..600).map(span)).join(",")),
    )]);
    let (model, page) = stormglass(dir.path(), "import traces.json", 0);
    assert!(
        page.replace("\n    ", " ")
            .contains("at 5.0/s, traced; at 20.0/s, traced"),
        "{page}"
    );
    // 600 requests in 60 s and 15 s: the hour between them does not count.
    assert!(model.contains("rate: 8.0"), "{model}");
}

const COMPOSE: &str = "services: {web: {build: ., ports: ['80:80']}}";

/// Half a minute at 90/s in each format, in which so many of ten requests fail at once.
fn tests_with_failures(of_ten: u32) -> [(&'static str, String); 4] {
    let mut jmeter = "timeStamp,elapsed,label,responseCode,success\n".to_owned();
    for at in 0..2_700_u32 {
        let outcome = if at % 10 < of_ten {
            "404,false"
        } else {
            "200,true"
        };
        let start = 1.7e12 + f64::from(at) / 0.09;
        writeln!(jmeter, "{start:.0},10,page,{outcome}").unwrap();
    }
    let mut history = "Timestamp,User Count,Type,Name,Total Request Count,Total Failure Count,\
                       Total Average Response Time,Total Min Response Time\n"
        .to_owned();
    for second in 1..=30 {
        let time = 1_700_000_000 + second;
        let (count, failed) = (90 * second, 9 * of_ten * second);
        writeln!(history, "{time},50,,Aggregated,{count},{failed},10,10").unwrap();
    }
    let failed = 270 * of_ten;
    let stats = format!(
        "Type,Name,Request Count,Failure Count,Average Response Time,Min Response Time,Requests/s\n\
         GET,/page,2700,{failed},10,10,90\n"
    );
    let k6 = json!({"metrics": {
        "http_reqs": {"count": 2700, "rate": 90},
        "http_req_failed": {"passes": failed},
        "http_req_duration": {"avg": 10},
    }});
    [
        ("test.jtl", jmeter),
        ("test_stats_history.csv", history),
        ("test_stats.csv", stats),
        ("summary.json", k6.to_string()),
    ]
}

#[test]
fn a_test_in_which_all_requests_failed_shows_no_capacity() {
    for (name, test) in tests_with_failures(10) {
        let dir = folder(&[("compose.yaml", COMPOSE), (name, &test)]);
        let line = format!("import compose.yaml {name} --format json");
        let imported: Value = serde_json::from_str(&stormglass(dir.path(), &line, 0).0).unwrap();
        assert_eq!(imported["assumptions"], Value::Null, "{name}");
        assert_eq!(imported["check"]["capacity"], Value::Null, "{name}");
    }
}

/// The requests per second that the import of these files takes the system to have carried.
fn carried_load(files: &[(&str, &str)], flags: &str) -> f64 {
    let (model, _) = stormglass(folder(files).path(), &format!("import . {flags}"), 0);
    let (_, rest) = model.split_once("\"carried\":").expect(&model);
    rest.split(',').next().unwrap().parse().unwrap()
}

#[test]
fn only_the_successful_requests_of_a_test_were_carried() {
    let [(name, test), ..] = tests_with_failures(6);
    let carried = carried_load(&[("compose.yaml", COMPOSE), (name, &test)], "");
    assert!((carried - 0.4 * 90.0).abs() < 0.5, "{carried}");
}

#[test]
fn only_the_successful_requests_of_traces_were_carried() {
    let mut spans: Vec<Value> = serde_json::from_str(&traces()).unwrap();
    for span in spans.iter_mut().step_by(2) {
        span["tags"] = json!({"http.status_code": "500", "error": "true"});
    }
    let carried = carried_load(&[("spans.json", &json!(spans).to_string())], "--rate 5/s");
    assert!((carried - 2.5).abs() < 0.05, "{carried}");
}

#[test]
fn an_import_has_a_tick_only_if_its_model_passes_validate() {
    // No model has the failures, and few of them leave the times as they are.
    for (of_ten, code) in [(0, 0), (1, 1), (10, 1)] {
        let [.., (name, test)] = tests_with_failures(of_ten);
        let dir = folder(&[("compose.yaml", COMPOSE), (name, &test)]);
        let import = format!("import compose.yaml {name} --out web.yaml");
        let (page, _) = stormglass(dir.path(), &import, 0);
        stormglass(
            dir.path(),
            &format!("validate web.yaml --against {name}"),
            code,
        );
        assert_eq!(page.contains('✓'), code == 0, "{page}");
    }
}
