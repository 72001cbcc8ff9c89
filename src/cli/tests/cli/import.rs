//! `stormglass import` of folders as people have them.

use crate::support::{folder, stormglass};
use std::fs;

#[test]
fn folders_are_read_recursively_and_unknown_files_reported() {
    let dir = folder(&[("README.md", "# shop")]);
    let deployment = |name: &str| {
        format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{template: {{spec: {{containers: [{{image: x}}]}}}}}}}}"
        )
    };
    for (path, text) in [
        ("k8s/web/deployment.yaml", deployment("web")),
        ("k8s/stock/deployment.yaml", deployment("stock")),
        ("k8s/kustomization.yaml", "resources: [web, stock]".into()),
        (
            "chart/templates/web.yaml",
            "replicas: {{ .Values.count }}".into(),
        ),
        ("tools/editor.conf", "width = 100\nkeys = 'a: b: c'".into()),
        ("node_modules/other/deployment.yaml", deployment("other")),
        (".github/deployment.yaml", deployment("hidden")),
    ] {
        let file = dir.path().join(path);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    let (model, notes) = stormglass(dir.path(), "import . --verbose", 0);
    assert!(
        model.contains("  web:\n") && model.contains("  stock:\n"),
        "{model}"
    );
    assert!(
        !model.contains("other") && !model.contains("hidden"),
        "{model}"
    );
    let (printed, _) = stormglass(dir.path(), "import . --out -", 0);
    assert_eq!(printed, model);
    assert!(!dir.path().join("-").exists());
    assert!(notes.contains("`kubectl kustomize ./k8s | "), "{notes}");
    assert!(notes.contains("./tools/editor.conf: left out: "), "{notes}");
    let template = "note: ./chart/templates/web.yaml:1: left out: this is a Helm template";
    assert!(notes.contains(template), "{notes}");
    let (model, _) = stormglass(dir.path(), "import tools/editor.conf k8s", 0);
    assert!(model.contains("tools/editor.conf: not read"), "{model}");
    let (_, error) = stormglass(dir.path(), "import tools/editor.conf", 2);
    assert!(error.contains("nothing in it is recognised"), "{error}");
}

#[test]
fn files_beside_a_compose_file_are_read_and_only_the_model_is_written() {
    let dir = folder(&[
        ("compose.yaml", "services: {web: {image: a, scale: $N}}"),
        (".env", "N=4"),
    ]);
    stormglass(dir.path(), "import compose.yaml --out shop.yaml", 0);
    let model = fs::read_to_string(dir.path().join("shop.yaml")).unwrap();
    assert!(model.contains("instances: 4 "), "{model}");
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 3);
}

#[test]
fn one_namespace_can_be_chosen() {
    let web = |namespace: &str, replicas: u32| {
        format!(
            "---\n{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web, namespace: {namespace}}}, spec: {{replicas: {replicas}}}}}\n"
        )
    };
    let dir = folder(&[("k8s.yaml", &(web("prod", 10) + &web("staging", 1)))]);
    let (model, _) = stormglass(dir.path(), "import k8s.yaml --namespace prod", 0);
    assert!(model.contains("  web:\n    instances: 10 "), "{model}");
}

#[test]
fn the_same_command_with_notes_lists_them_and_replaces_nothing() {
    let compose = "services: {web: {image: a, colour: red}}";
    let dir = folder(&[("compose.yaml", compose)]);
    let command = "import compose.yaml --out shop.yaml";
    let (_, notes) = stormglass(dir.path(), command, 0);
    assert_eq!(notes, "");
    stormglass(dir.path(), command, 2);
    let (out, again) = stormglass(dir.path(), &format!("{command} --verbose"), 0);
    assert!(out.starts_with("kept shop.yaml\n"), "{out}");
    assert!(again.contains("`colour`"), "{again}");
    let file = dir.path().join("shop.yaml");
    fs::write(&file, "# edited").unwrap();
    let (_, error) = stormglass(dir.path(), &format!("{command} --verbose"), 2);
    assert!(error.contains("already exists"), "{error}");
    assert_eq!(fs::read_to_string(file).unwrap(), "# edited");
}

#[test]
fn a_guess_that_fails_the_traces_gives_way_to_one_that_agrees() {
    // `stock` has two threads, and yet three requests at a time wait for its database: it does not block.
    let trace = |at: u64| {
        // Scattered over 14 seconds.
        let came = at * at * at * 7_919 % 14_009;
        let span = |id: u64, service: &str, kind: &str| {
            let (parent, start, length) = (id - 1, came * 1_000 + 1_234, 100_000);
            format!(
                r#"{{"traceId":"{at}","id":"{id}","parentId":"{parent}","name":"get","kind":"{kind}","timestamp":{start},"duration":{length},"localEndpoint":{{"serviceName":"{service}"}},"remoteEndpoint":{{"serviceName":"db"}}}}"#
            )
        };
        [
            span(1, "web", "SERVER"),
            span(2, "stock", "SERVER"),
            span(3, "stock", "CLIENT"),
        ]
    };
    let spans = Vec::from_iter((1..=400).flat_map(trace)).join(",");
    let compose = "services: {web: {build: a}, stock: {build: b, environment: {THREADS: 2}}}";
    let dir = folder(&[
        ("spans.json", &format!("[{spans}]")),
        ("compose.yaml", compose),
    ]);
    let line = "import spans.json compose.yaml --rate 28.6/s --out shop.yaml";
    // The time suffices to try the other guesses, and spares the ranking of the questions.
    let (page, _) = stormglass(dir.path(), &format!("{line} --time 4steps"), 4);
    assert!(page.contains("✓ latency against the traces"), "{page}");
    assert!(
        page.contains("services.stock.threading=async instead of blocking"),
        "{page}"
    );
    let model = fs::read_to_string(dir.path().join("shop.yaml")).unwrap();
    assert!(
        model.contains("threading: {assumed: async, or: [blocking]"),
        "{model}"
    );
    assert!(!model.contains("doubts"), "{model}");
}

#[test]
fn an_alias_answers_the_question_about_a_route_only_if_it_names_a_deployed_service() {
    let compose = "services:
      edge: {image: nginx, volumes: ['./nginx.conf:/etc/nginx/nginx.conf']}
      books: {image: a}";
    let proxy = "server {\nlocation / { proxy_pass http://ledger; }\n}";
    let dir = folder(&[("compose.yaml", compose), ("nginx.conf", proxy)]);
    for (service, is_asked) in [("books", false), ("boks", true)] {
        let line = format!("import . --alias ledger={service}");
        let (model, page) = stormglass(dir.path(), &*line, 0);
        assert!(model.contains(&format!("call: {service}.")), "{model}");
        assert_eq!(page.contains("ledger=SERVICE"), is_asked, "{page}");
    }
}
