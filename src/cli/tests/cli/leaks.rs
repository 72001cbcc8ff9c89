//! What is passed on holds only what it needs, and a model cannot show a file.

use crate::support::{command, files_below, finish, folder, read, stormglass};
use api::{Progress, Project};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

const MARK: &str = "FAKE";

#[track_caller]
fn assert_no_file_has_the_mark(folder: &Path) {
    let files = files_below(folder);
    assert!(!files.is_empty());
    for (name, bytes) in files {
        assert!(!String::from_utf8_lossy(&bytes).contains(MARK), "{name}");
    }
}

/// A model that draws its times from a column of a file.
fn reading(file: &str, column: &str) -> String {
    format!(
        "run: {{duration: 5s}}
services: {{web: {{endpoints: {{get: [compute: {{empirical: {{file: {file}, column: {column}, unit: ms}}}}]}}}}}}
workloads: {{users: {{target: web.get, arrivals: {{poisson: {{rate: 9/s}}}}}}}}"
    )
}

#[test]
fn no_secret_of_a_trace_reaches_a_model_an_export_a_folder_or_a_report() {
    let paths = [
        "/reset/Zk3_FAKE-token_x9QpLm2Vw7Rt",
        "/users/FAKE.anna@example.com",
        "/cart;jsessionid=FAKE0123abcdef",
    ];
    let spans = (1_u64..).zip(paths).map(|(id, path)| {
        json!({"traceId": id.to_string(), "id": id.to_string(), "kind": "SERVER", "name": "GET", "timestamp": id * 1_000_000,
               "duration": 9000, "localEndpoint": {"serviceName": "web"}, "tags": {"url.path": path}})
    });
    let traces = Value::from_iter(spans).to_string();
    let dir = folder(&[("traces.json", &traces), ("out/.keep", "")]);
    for line in [
        "import traces.json --rate 3/s --verbose --out out/m.yaml",
        "export out/m.yaml --k6",
        "run out/m.yaml --as-assumed --out out/run",
        "report out/run",
    ] {
        let (out, errors) = stormglass(dir.path(), line, 0);
        assert!(!(out + &errors).contains(MARK), "{line}");
    }
    assert_no_file_has_the_mark(&dir.path().join("out"));
}

/// The tables are as spreadsheets and programs save them.
#[test]
fn a_live_report_has_the_columns_that_its_model_reads_and_the_same_results() {
    for (table, column) in [
        ("user,ms,token\nFAKE,1.5,FAKE\nFAKE,4,FAKE\n", "ms"),
        ("FAKE,1.5,FAKE\nFAKE,4,FAKE\n", "2"),
        ("FAKE's log\n\nms;user\n1,5;\"FAKE;\nx\"\n4;FAKE\n", "1"),
        ("\u{feff}user\tms\r\n\tms\r\nFAKE\t1,5\r\nFAKE\t4\r\n", "ms"),
        ("ms\n1,5\n4\n", "ms"),
    ] {
        let model = reading("log.csv", column);
        let dir = folder(&[("m.yaml", &model), ("log.csv", table)]);
        fs::write(dir.path().join("engine.gz"), b"\x1f\x8b").unwrap();
        let mut live = command(dir.path(), "report m.yaml --live");
        live.env("STORMGLASS_ENGINE", "engine.gz");
        finish(live, 0);
        let page = read(&dir, "m.html");
        assert!(!page.contains(MARK), "{table}");

        let mut lines = page.split("<script id=\"start-model\" type=\"application/json\">");
        let (embedded, _) = lines.nth(1).unwrap().split_once("</script>").unwrap();
        let embedded: Value = embedded.parse().unwrap();
        let [whole, cut] = [table, embedded["files"]["log.csv"].as_str().unwrap()].map(|table| {
            let project = Project::new("m.yaml", &*model).with_file("log.csv", table);
            ask(&project, &json!({"request": {"run": {}}}))["answer"]["result"]["run"]["fingerprint"].take()
        });
        assert!(whole.is_string() && whole == cut, "{table}");
    }
}

#[test]
fn a_result_has_the_version_of_a_plugin_and_not_its_command() {
    let model = "
run: {duration: 5s}
slo: {availability: 99%}
policies: {p: [custom: {implementation: idle}, retry: {attempts: 3, backoff: 100ms, jitter: full, retry_on: [error]}]}
services: {web: {workers: 50, endpoints: {get: [compute: 5ms, fail: 30%]}}}
workloads: {users: {target: web.get, policy: p, arrivals: {poisson: {rate: 20/s}}}}";
    let script = "echo stormglass-plugin 1 v7
while read -r verb rest; do case $verb in new) echo ok $ANSWER;; admit) echo pass;; end) echo done;; esac; done";
    let experiment = "{model: m.yaml, replications: 2, vary: {run.work: [1, 2]}}";
    let dir = folder(&[
        ("m.yaml", model),
        ("idle.sh", script),
        ("e.yaml", experiment),
    ]);
    let with_plugin = |line: &str, variable: &str| {
        let plugin = format!("--plugin=idle={variable} . ./idle.sh");
        stormglass(
            dir.path(),
            &Vec::from_iter(line.split(' ').chain([&*plugin])),
            0,
        )
        .0
    };
    for (line, out) in [
        ("run m.yaml", "run"),
        ("sweep e.yaml", "sweep"),
        (
            "compare m.yaml --with run.work=2 --replications 2",
            "compare",
        ),
    ] {
        let page = with_plugin(&format!("{line} --out {out}"), "TOKEN=FAKE");
        stormglass(dir.path(), &["report", out], 0);
        assert!(!page.contains(MARK));
        assert!(
            read(&dir, &format!("{out}/report.html")).contains("v7"),
            "{line}"
        );
        assert_no_file_has_the_mark(&dir.path().join(out));
    }

    // The layer lets everything pass, so its random numbers must not change those of the retry.
    let [plain, random] = ["ANSWER=", "ANSWER=random"].map(|variable| {
        let result = with_plugin("run m.yaml --format json", variable);
        result.parse::<Value>().unwrap()["workloads"]["users"]["latency_ms"].take()
    });
    assert!(plain["p99"]["mean"].is_number() && plain == random);
}

#[test]
fn a_log_lacks_the_command_of_a_plugin_that_fails() {
    let model = "
policies: {p: [custom: {implementation: idle}]}
services: {web: {endpoints: {get: [compute: 5ms]}}}
workloads: {users: {target: web.get, policy: p, arrivals: {poisson: {rate: 20/s}}}}";
    let dir = folder(&[("m.yaml", model)]);
    let line = ["run", "m.yaml", "--plugin=idle=TOKEN=FAKE false"];
    let (out, errors) = stormglass(dir.path(), &line, 1);
    assert!(errors.contains("`idle`"), "{errors}");
    assert!(!(out + &errors).contains(MARK), "{errors}");
}

#[test]
fn no_error_quotes_a_file_outside_of_the_folder() {
    let experiment = "{model: ../private.env, vary: {run.work: [1, 2]}}";
    let dir = folder(&[("shop/e.yaml", experiment), ("times.csv", "ms\n1\n2\n")]);
    let (shop, private) = (&dir.path().join("shop"), dir.path().join("private.env"));
    symlink(&private, shop.join("link.csv")).unwrap();
    let contents: [&[u8]; 4] = [
        b"PASSWORD=FAKE\n",
        b"x\n1\nFAKE\n",
        b"x\nFAKE\xff\n",
        b"services: {FAKE: 1}\n",
    ];
    for content in contents {
        fs::write(&private, content).unwrap();
        for file in ["../private.env", "link.csv", private.to_str().unwrap()] {
            for column in ["x", "1"] {
                fs::write(shop.join("m.yaml"), reading(file, column)).unwrap();
                let (out, error) = stormglass(shop, "check m.yaml", 2);
                assert!(!(out + &error).contains(MARK), "{error}");
            }
        }
        for line in ["check e.yaml", "sweep e.yaml", "tune e.yaml"] {
            let (out, error) = stormglass(shop, line, 2);
            assert!(!(out + &error).contains(MARK), "{error}");
        }
    }
    // Data may be outside, and errors quote what is inside.
    fs::write(shop.join("m.yaml"), reading("../times.csv", "ms")).unwrap();
    stormglass(shop, "check m.yaml", 0);
    fs::write(shop.join("own.csv"), "x\nFAKE\n").unwrap();
    fs::write(shop.join("m.yaml"), reading("own.csv", "x")).unwrap();
    assert!(stormglass(shop, "check m.yaml", 2).1.contains(MARK));
}

fn ask(project: &Project, message: &Value) -> Value {
    let reply = project.ask_json(&message.to_string(), &Progress::new());
    reply.parse().unwrap()
}

#[test]
fn a_message_reads_only_the_folder_and_what_the_model_names() {
    let private = "# FAKE\n".to_owned() + &reading("named.csv", "ms").replace("web", "FAKE");
    let dir = folder(&[
        ("shop/m.yaml", &reading("../named.csv", "ms")),
        ("shop/inside.csv", "ms\n1\n2\n"),
        ("shop/deploy/compose.yaml", "services: {web: {image: a}}"),
        ("named.csv", "ms\n1\n2\n"),
        ("other.csv", "ms\n1\n2\n"),
        ("private.yaml", &private),
        ("deploy/compose.yaml", "services: {FAKE: {image: a}}"),
    ]);
    let path = |name: &str| dir.path().join(name).display().to_string();
    symlink(path("other.csv"), path("shop/link.csv")).unwrap();
    let project = Project::open(path("shop/m.yaml"));
    let run = |file: &str| json!({"request": {"run": {}}, "files": {path("shop/m.yaml"): reading(file, "ms")}});
    let import = |folder: &str| json!({"request": {"import": {"files": [path(folder)]}}});
    for allowed in [
        run("../named.csv"),
        run("inside.csv"),
        import("shop/deploy"),
    ] {
        let reply = ask(&project, &allowed);
        assert!(reply["answer"].is_object(), "{reply}");
    }
    let set = "services.web.endpoints.get.0.compute.empirical.file=../other.csv";
    for refused in [
        run("../other.csv"),
        run("link.csv"),
        run(&path("other.csv")),
        import("deploy"),
        import("shop/../deploy/compose.yaml"),
        json!({"request": {"run": {}}, "set": [set]}),
        json!({"request": {"run": {}}, "main": path("private.yaml")}),
        json!({"request": {"edit": {}}, "main": path("private.yaml")}),
        json!({"request": {"compare": {"others": [path("private.yaml")]}}}),
        json!({"request": {"validate": {"against": [path("private.yaml")]}}}),
    ] {
        let reply = ask(&project, &refused);
        assert!(reply["error"].is_object(), "{refused}: {reply}");
        assert!(!reply.to_string().contains(MARK), "{reply}");
    }
}
