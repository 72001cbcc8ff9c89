//! `ui` and `report --live`: whom the server answers, which files it touches, and what a live page contains.

use crate::support::{command, folder, stormglass};
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::process::{Child, Command, Stdio};

const MODEL: &str = "\
# </script><!-- a note
run: {duration: 5s}
services: {web: {workers: 2, endpoints: {page: [{compute: 20ms}]}}}
workloads: {users: {target: web.page, arrivals: {trace: {file: times.csv, column: 1, unit: s}}}}
";
const FILES: [(&str, &str); 2] = [("web.yaml", MODEL), ("times.csv", "0.25\n1\n2\n")];

/// A running `stormglass ui`.
struct Server {
    child: Child,
    host: String,
    /// `?token=…`
    query: String,
}

impl Server {
    fn start(dir: &Path, file: &str) -> Self {
        Self::of(command(dir, &format!("ui --no-open {file}")))
    }

    fn of(mut command: Command) -> Self {
        let mut child = command
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let url = BufReader::new(child.stdout.take().unwrap())
            .lines()
            .next()
            .unwrap()
            .unwrap();
        let (host, query) = url
            .strip_prefix("http://")
            .unwrap()
            .split_once('/')
            .unwrap();
        assert!(host.starts_with("127.0.0.1:"), "{url}");
        let (host, query) = (host.to_owned(), query.to_owned());
        Self { child, host, query }
    }

    fn send(&self, head: &str, body: &str) -> TcpStream {
        let mut stream = TcpStream::connect(&self.host).unwrap();
        let request = format!("{head}\r\n\r\n{body}");
        stream.write_all(request.as_bytes()).unwrap();
        stream
    }

    fn response(&self, head: &str, body: &str) -> String {
        let mut response = String::new();
        self.send(head, body).read_to_string(&mut response).unwrap();
        response
    }

    fn head(&self, method_and_path: &str, length: usize) -> String {
        let Self { host, query, .. } = self;
        format!(
            "{method_and_path}{query} HTTP/1.1\r\nHost: {host}\r\nOrigin: http://{host}\r\nContent-Length: {length}"
        )
    }

    fn post(&self, path: &str, body: &Value) -> Value {
        let body = body.to_string();
        let response = self.response(&self.head(&format!("POST {path}"), body.len()), &body);
        serde_json::from_str(response.lines().last().unwrap()).unwrap()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }
}

#[test]
fn only_its_own_page_is_answered() {
    let dir = folder(&FILES);
    let server = Server::start(dir.path(), "web.yaml");
    assert_ne!(server.query, Server::start(dir.path(), "").query);
    let page = server.response(&server.head("GET /", 0), "");
    assert!(page.starts_with("HTTP/1.1 200") && page.contains("frame-ancestors 'none'"));
    assert!(page.contains("default-src 'none'") && page.contains("script-src 'sha256-"));
    assert!(page.contains("a note") && !page.contains("<!-- a note"));

    let body = json!({"text": "gone", "expected": null}).to_string();
    let good = server.head("POST /save", body.len());
    let origin = format!("http://{}", server.host);
    for (head, status) in [
        (good.replace(&server.query, ""), 403),
        (good.replace(&server.query, "?token="), 403),
        (good.replace("token=", "token=0"), 403),
        (good.replace("127.0.0.1", "other.invalid"), 403),
        (good.replace("Host:", "Other:"), 403),
        (good.clone() + "\r\nHost: other.invalid", 403),
        (good.replace(&origin, "http://other.invalid"), 403),
        (good.replace(&origin, "http://127.0.0.1"), 403),
        (good.replace(&origin, "null"), 403),
        (good.replace("POST", "GET"), 404),
        (server.head("GET /times.csv", 0), 404),
        (good.replace("Content-Length", "Other"), 411),
        (server.head("POST /save", (64 << 20) + 1), 413),
        (format!("{good}\r\nOther: {}", "a".repeat(70_000)), 400),
        ("no request".to_owned(), 400),
    ] {
        let response = server.response(&head, &body);
        assert!(
            response.starts_with(&format!("HTTP/1.1 {status}")),
            "{head:.200}\n{response:.200}"
        );
    }
    assert_eq!(
        fs::read_to_string(dir.path().join("web.yaml")).unwrap(),
        MODEL
    );
}

#[test]
fn nothing_outside_of_the_models_folder_is_read() {
    let dir = folder(&FILES);
    let inner = dir.path().join("inner");
    fs::create_dir(&inner).unwrap();
    for (name, text) in FILES {
        fs::write(inner.join(name), text).unwrap();
        symlink(dir.path().join(name), inner.join(format!("link-{name}"))).unwrap();
    }
    symlink("..", inner.join("up")).unwrap();
    symlink("times.csv", inner.join("same.csv")).unwrap();
    let server = Server::start(dir.path(), "inner/web.yaml");
    let recording = |name: &str| json!({"request": {"run": {}}, "files": {"web.yaml": MODEL.replace("times.csv", name)}});
    assert!(server.post("/ask", &recording("same.csv"))["answer"].is_object());

    let absolute = format!("{}/", dir.path().display());
    for way in ["../", "missing/../../", "up/", "link-", &absolute] {
        let (model, times) = (format!("{way}web.yaml"), format!("{way}times.csv"));
        let compose = format!("include: [{model}]\nservices: {{a: {{image: nginx}}}}");
        let experiment = format!("model: {model}\nvary: {{services.web.workers: [1, 2]}}");
        for message in [
            recording(&times),
            json!({"request": {"edit": {}}, "main": model}),
            json!({"request": {"compare": {"others": [model]}}}),
            json!({"request": {"import": {"files": [model]}}}),
            json!({"request": {"import": {}}, "files": {"compose.yaml": compose}}),
            json!({"request": {"sweep": {}}, "files": {"web.yaml": experiment}}),
        ] {
            let reply = server.post("/ask", &message).to_string();
            assert!(
                reply.contains("outside of the model's folder"),
                "{message}\n{reply:.600}"
            );
        }
        let model = json!({"name": "web.yaml", "text": MODEL.replace("times.csv", &times)});
        assert!(
            server
                .post("/export", &model)
                .to_string()
                .contains("outside of")
        );
    }
    // Without a model it has no folder.
    let reply = Server::start(dir.path(), "").post(
        "/ask",
        &json!({"request": {"edit": {}}, "main": "web.yaml"}),
    );
    assert!(reply.to_string().contains("no such file"), "{reply}");
}

#[test]
fn the_file_is_written_on_request_and_not_over_the_change_of_an_editor() {
    let dir = folder(&FILES);
    let (file, link) = (dir.path().join("web.yaml"), dir.path().join("link.yaml"));
    symlink(&file, &link).unwrap();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();
    let server = Server::start(dir.path(), "link.yaml");
    let save = |text: &str, expected: Value| {
        server.post("/save", &json!({"text": text, "expected": expected}))
    };
    let on_disk = || fs::read_to_string(&file).unwrap();

    let edit =
        json!({"request": {"edit": {"changes": [{"id": "services.web.workers", "value": "3"}]}}});
    let reply = server.post("/ask", &edit);
    let edited = reply["answer"]["result"]["edit"]["text"].as_str().unwrap();
    assert_eq!(on_disk(), MODEL);
    assert_eq!(save(edited, json!(MODEL)), json!({"saved": "link.yaml"}));
    assert_eq!(on_disk(), MODEL.replace("workers: 2", "workers: 3"));

    fs::write(&file, "by an editor\r\n").unwrap();
    let error = &save("by the page\n", json!(edited))["error"];
    assert_eq!(
        json!([error["kind"], error["text"]]),
        json!(["conflict", "by an editor\n"])
    );
    assert_eq!(on_disk(), "by an editor\r\n");
    save("by the page\n", Value::Null);
    assert_eq!(on_disk(), "by the page\r\n");
    assert!(link.is_symlink());
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 3);
}

#[test]
fn new_files_are_models_beside_the_first_and_replace_nothing() {
    let dir = folder(&FILES);
    let server = Server::start(dir.path(), "new.yaml");
    let text = |name| fs::read_to_string(dir.path().join(name)).ok();
    assert!(
        server
            .response(&server.head("GET /", 0), "")
            .starts_with("HTTP/1.1 200")
    );
    assert_eq!(text("new.yaml"), None);
    server.post("/save", &json!({"text": "first", "expected": ""}));
    assert_eq!(text("new.yaml").unwrap(), "first");

    fs::create_dir(dir.path().join("inner")).unwrap();
    for name in [
        "web.yaml",
        "inner/a.yaml",
        "inner/../a.yaml",
        ".a.yaml",
        "a.sh",
        "",
    ] {
        for path in ["/create", "/save", "/read"] {
            let reply = server.post(path, &json!({"name": name, "text": "", "expected": null}));
            assert_eq!(reply["error"]["kind"], "input", "{path} {name}");
        }
    }
    server.post("/create", &json!({"name": "my shop.yaml", "text": "one"}));
    server.post(
        "/save",
        &json!({"name": "my shop.yaml", "text": "two", "expected": "one"}),
    );
    assert_eq!(
        server.post("/read", &json!({"name": "my shop.yaml"})),
        json!({"text": "two"})
    );
    assert_eq!(text("web.yaml").unwrap(), MODEL);
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 5);
}

#[test]
fn only_changes_of_the_same_line_conflict() {
    let dir = folder(&[]);
    let server = Server::start(dir.path(), "");
    let lines = |letters: &str| String::from_iter(letters.chars().flat_map(|it| [it, '\n']));
    for (ours, theirs, merged, conflicts) in [
        ("aBcd", "abCd", "aBCd", 0),
        ("aBcd", "aBcde", "aBcde", 0),
        ("abcdx", "abcdy", "abcdxy", 0),
        ("acd", "xabcD", "xacD", 0),
        ("aBcd", "axcD", "aBcD", 1),
        ("ad", "abxcd", "ad", 1),
    ] {
        let found = &server.post("/merge", &json!([(["abcd", ours, theirs].map(lines))]))[0];
        assert_eq!(found["text"], lines(merged), "{ours} {theirs}");
        assert_eq!(found["conflicts"].as_array().unwrap().len(), conflicts);
    }
}

#[test]
fn long_work_tells_its_progress_and_stops_with_its_connection() {
    let dir = folder(&FILES);
    let server = Server::start(dir.path(), "web.yaml");
    let sets = [
        "run.duration=100d",
        "workloads.users.arrivals={poisson: {rate: 50/s}}",
        "run.warmup=1s",
    ];
    let body = json!({"request": {"run": {}}, "set": sets}).to_string();
    let stream = server.send(&server.head("POST /ask", body.len()), &body);
    let mut lines = BufReader::new(&stream).lines().map(Result::unwrap);
    assert!(lines.any(|line| line.starts_with("0.")));
    assert!(server.post("/ask", &json!({"request": {"view": {}}}))["answer"].is_object());
    stream.shutdown(std::net::Shutdown::Write).unwrap();
    assert!(lines.last().unwrap().contains(r#""stopped""#));
}

#[test]
fn the_gallery_has_every_shipped_model_with_a_story_and_variants_that_fit() {
    let dir = folder(&[]);
    let server = Server::start(dir.path(), "");
    let page = server.response(&server.head("GET /", 0), "");
    let (_, list) = page
        .split_once(r#"id="start-gallery" type="application/json">"#)
        .unwrap();
    let gallery: Vec<Value> =
        serde_json::from_str(list.split_once("</script>").unwrap().0).unwrap();
    let models = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../models")).unwrap();
    let names = models.map(|file| file.unwrap().file_name().into_string().unwrap());
    for name in names.filter(|name| name.ends_with(".yaml")) {
        let example = gallery.iter().find(|it| it["name"] == name).expect(&name);
        assert_eq!(example["story"].as_array().unwrap().len(), 3, "{name}");
        let variants = example["variants"].as_array().unwrap();
        assert!(!variants.is_empty() || example["text"].as_str().unwrap().contains("\ndecisions:"));
        let mut files = example["files"].clone();
        files["model.yaml"] = example["text"].clone();
        for variant in variants {
            let (_, sets) = variant.as_str().unwrap().split_once(": ").unwrap();
            let sets = sets.split("; ").map(|set| set.split_once('=').unwrap());
            let changes =
                Value::from_iter(sets.map(|(id, value)| json!({"id": id, "value": value})));
            let reply = server.post(
                "/ask",
                &json!({"request": {"edit": {"changes": changes}}, "files": files}),
            );
            assert!(reply["answer"].is_object(), "{name}, {variant}: {reply}");
        }
    }
}

#[test]
fn a_live_report_has_the_model_as_it_was_run_with_its_data() {
    let dir = folder(&FILES);
    stormglass(
        dir.path(),
        "run web.yaml --set services.web.workers=7 --seed 5 --format json --out result",
        0,
    );
    let live = |engine: &str| {
        let mut command = command(dir.path(), "report result --live");
        command.env("STORMGLASS_ENGINE", engine).output().unwrap()
    };
    let without = live("");
    if option_env!("STORMGLASS_ENGINE").is_none() {
        assert!(String::from_utf8_lossy(&without.stderr).contains("src/wasm/build"));
        assert_eq!(without.status.code(), Some(1));
    }
    assert_eq!(live("web.yaml").status.code(), Some(2));
    // The browser tests run a real one. In groups of seven bits, this one is 0001111 1100010 1100000.
    fs::write(dir.path().join("engine"), b"\x1f\x8b").unwrap();
    assert!(live("engine").status.success());
    let page = fs::read_to_string(dir.path().join("result/report.html")).unwrap();
    for part in [
        "workers: 7",
        "seed: 5",
        "a note",
        r#""times.csv":"sep=,\n0.25\n"#,
        ">\x0f\x62\x60<",
    ] {
        assert!(page.contains(part), "{part}");
    }
    assert!(!page.contains("connect-src"));
}

#[test]
fn the_browser_gets_an_address_that_works_once() {
    let opener = "#!/bin/sh\necho \"$@\" >part && /bin/mv part opened";
    let dir = folder(&[("xdg-open", opener), ("open", opener)]);
    for program in ["xdg-open", "open"] {
        let executable = fs::Permissions::from_mode(0o755);
        fs::set_permissions(dir.path().join(program), executable).unwrap();
    }
    let mut ui = command(dir.path(), "ui");
    ui.env("PATH", dir.path());
    let server = Server::of(ui);
    let opened = (0..1000).find_map(|_| {
        std::thread::sleep(std::time::Duration::from_millis(10));
        fs::read_to_string(dir.path().join("opened")).ok()
    });
    let opened = opened.unwrap();
    let (_, token) = server.query.split_once('=').unwrap();
    assert!(!opened.contains(token));

    let (_, query) = opened.trim().rsplit_once('/').unwrap();
    let head = server.head("GET /", 0).replace(&server.query, query);
    let location = format!("\r\nLocation: http://{}/{}\r\n", server.host, server.query);
    let [first, second] = [(); 2].map(|()| server.response(&head, ""));
    assert!(first.starts_with("HTTP/1.1 303") && first.contains(&location));
    assert!(second.starts_with("HTTP/1.1 403") && !second.contains(token));
}
