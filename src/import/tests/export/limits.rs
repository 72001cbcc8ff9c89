//! What cannot be written is listed, and secrets stay in their files.

use super::{applied, by_hand, export, export_of};

const SHOP: &str = "\
x-env: &env
  STOCK_TIMEOUT_MS: 300
services:
  web:
    image: web
    ports: ['80:80']
    command: gunicorn --workers 2 --threads 4 web:app
    environment:
      <<: *env
      STOCK_URL: http://stock
  jobs:
    image: jobs
    environment: *env
  stock:
    image: stock
    scale: 2
";
const FILES: [(&str, &str); 1] = [("compose.yaml", SHOP)];

#[test]
fn each_value_that_is_not_written_has_its_reason() {
    for (set, reason) in [
        (
            "policies.to-stock.timeout=2s",
            "`STOCK_TIMEOUT_MS` at compose.yaml:2 is shared with jobs",
        ),
        (
            "policies.to-stock.retry={attempts: 3}",
            "policies.to-stock.retry.attempts=3: no imported file has it",
        ),
        (
            "services.web.instances=2",
            "compose.yaml:6 gives it a name or a port of the machine",
        ),
        (
            "services.web.workers=9",
            "no number for `--workers` at compose.yaml:7 gives it",
        ),
        (
            "services.stock.endpoints.request=[{compute: 1ms}]",
            "services.stock.endpoints.request=[{compute: 1ms}]: ",
        ),
        ("policies.to-stock=[]", "remove it at compose.yaml:2"),
    ] {
        let listed = by_hand(&export(&FILES, set));
        assert!(listed.contains(reason), "{set}: {listed}");
    }
}

/// nginx reads this time in whole seconds, and refuses `2500ms`.
#[test]
fn a_unit_that_the_program_refuses_is_not_written() {
    let text =
        "upstream stock {\n  server a:80 fail_timeout=9s;\n  server b:80 fail_timeout=9s;\n}\n";
    let set = "services.stock.outlier_ejection.base_ejection_time=2500ms";
    let listed = by_hand(&export(&[("site.conf", text)], set));
    assert!(
        listed.contains("`fail_timeout`") && listed.contains("such as 3s"),
        "{listed}"
    );
}

#[test]
fn a_file_that_has_changed_or_is_gone_gets_no_diff() {
    let (model, _) = crate::common::imported(&FILES);
    let changed = SHOP.replace("--workers 2", "--workers 3");
    let exported = export_of(
        &model,
        &[("compose.yaml", &changed)],
        "services.stock.instances=3",
    );
    let listed = by_hand(&exported);
    assert!(
        listed.contains("has changed since the import") && listed.contains("`scale` from 2 to 3"),
        "{listed}"
    );
    assert!(
        !listed.contains("workers"),
        "the team's change is not to be undone: {listed}"
    );
    let listed = by_hand(&export_of(&model, &[], "services.stock.instances=3"));
    assert_eq!(
        listed,
        "services.stock.instances=3: declared at compose.yaml:16, and `compose.yaml` is not read: it is gone\n"
    );
}

#[test]
fn traces_need_not_be_there() {
    let traces = include_str!("../data/otlp.json");
    let (traced, _) = crate::common::imported(&[("traces.json", traces)]);
    let name = traced
        .split("\nservices:\n")
        .nth(1)
        .unwrap()
        .split(':')
        .next()
        .unwrap()
        .trim();
    let compose = format!(
        "services:\n  other:\n    scale: 2\n    environment: {{OTEL_SERVICE_NAME: {name}}}\n"
    );
    let files = [("compose.yaml", &*compose)];
    let (model, _) = crate::common::imported(&[files[0], ("traces.json", traces)]);
    assert_eq!(export_of(&model, &files, ""), Default::default());
    let time = model
        .lines()
        .find(|line| line.contains("- compute: ") && line.contains("# measured"))
        .unwrap();
    let edited = model.replacen(time, "        - compute: 77ms  # measured: 1 request", 1);
    let exported = export_of(&edited, &files, &format!("services.{name}.instances=3"));
    assert_eq!(
        applied(files[0], &exported.diff),
        compose.replace("scale: 2", "scale: 3")
    );
    assert_eq!(exported.by_hand.len(), 1, "{exported:?}");
    assert!(
        exported.by_hand[0].about.contains(".endpoints."),
        "{exported:?}"
    );
}

#[test]
fn no_secret_is_in_a_diff() {
    for secret in [
        "      DB_PASSWORD: hunter2",
        "      apiKey: hunter2",
        "      SECRET_KEY_BASE: hunter2",
        "      CACHE: redis://:hunter2@cache:6379",
        "      PAYMENTS: x9Qhunter2B7fK2mZ81Lp4",
        "      TLS_KEY: |\n        first\n        hunter2",
        "      OPTIONS: --user app --token hunter2",
        "      API_KEYS: hunter,other",
        "      accessTokens: hunter",
        "      DB_CREDS: app/hunter",
        "      JWT: hunter",
        "      files: https://files.test/a?sv=1&sig=hunter",
        "      hook: https://hooks.test/hunter/3f2a9c1e-77b0-4c55-9a10-0e6f1d2b8c44",
        "      BANK: hunter2",
        "      BANK: hunterwasser",
        "      bank: hunter22",
        "      hook: https://hooks.test/reset/hunter22?to=hunter",
        "      owner: hunter@example.com",
    ] {
        let text = format!(
            "services:\n  web:\n    environment:\n{secret}\n    scale: 2\n    labels:\n{secret}\n"
        );
        let exported = export(&[("compose.yaml", &text)], "services.web.instances=3");
        assert!(
            !format!("{exported:?}").contains("hunter"),
            "{}",
            exported.diff
        );
        assert_eq!(
            applied(("compose.yaml", &text), &exported.diff),
            text.replace("scale: 2", "scale: 3")
        );
    }
    let text = "services:\n  web:\n    environment:\n      DB: Host=db;Password=hunter2;Maximum Pool Size=20\n";
    let listed = by_hand(&export(
        &[("compose.yaml", text)],
        "services.web.pools.db.size=30",
    ));
    assert_eq!(
        listed,
        "services.web.pools.db.size=30: compose.yaml:4 holds a secret, which no diff shows: write 30 there\n"
    );
}

const RENDERED: &str = "\
---
# Source: shop/templates/web.yaml
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  template:
    spec:
      containers:
      - env:
        - name: API_TOKEN
          value: hunter2
        - name: WEB_CONCURRENCY
          value: '2'
        command: [gunicorn, app]
";

#[test]
fn the_value_of_a_secret_name_is_no_context() {
    let text = RENDERED.replace("# Source", "# From");
    let exported = export(&[("web.yaml", &text)], "services.web.workers=4");
    assert!(!exported.diff.contains("hunter2"), "{}", exported.diff);
    assert_eq!(
        applied(("web.yaml", &text), &exported.diff),
        text.replace("'2'", "'4'")
    );
}

#[test]
fn rendered_manifests_get_a_patch_for_kustomize() {
    let exported = export(
        &[("web.yaml", RENDERED)],
        "services.web.instances=3;services.web.workers=4",
    );
    let listed = by_hand(&exported);
    assert!(
        listed.contains("(Deployment web, /spec/replicas)"),
        "{listed}"
    );
    let kustomization = exported.kustomize.unwrap();
    let transformers = Vec::from_iter(kustomization.split("- |-\n"));
    let head = "  target: {kind: \"Deployment\", name: \"web\", namespace: \"shop\"}\n  patch: |-\n    \
                - {op: test, path: /metadata/name, value: \"web\"}\n    - ";
    let changes = transformers[1..]
        .iter()
        .filter_map(|one| Some(one.split_once(head)?.1));
    // Unlike `patches`, these run after the kustomization has set the namespace.
    assert_eq!(transformers[0], "transformers:\n");
    assert_eq!(
        Vec::from_iter(changes),
        [
            "{op: add, path: \"/spec/replicas\", value: 3}\n",
            "{op: replace, path: \"/spec/template/spec/containers/0/env/1/value\", value: \"4\"}\n"
        ]
    );
}

#[test]
fn a_second_rendering_counts_as_changed_only_if_its_values_differ() {
    let rendered = |random: &str| {
        format!(
            "{RENDERED}---\napiVersion: v1\nkind: Pod\n\
             metadata: {{name: web-test-{random}, annotations: {{helm.sh/hook: test}}}}\n"
        )
    };
    let (model, _) = crate::common::imported(&[("-", &rendered("abcde"))]);
    let export = |text: &str| export_of(&model, &[("-", text)], "services.web.instances=3");
    let same = export(&rendered("fghij"));
    assert_eq!((same.kustomize.is_some(), same.notes.len()), (true, 0));
    let other = export(&rendered("fghij").replace("'2'", "'3'"));
    assert_eq!((other.kustomize.is_some(), other.notes.len()), (false, 1));
}

#[test]
fn the_replicas_of_a_store_are_in_no_diff() {
    for (name, image, is_written) in [
        ("db", "acme/own", false),
        ("orders", "postgres:15", false),
        (
            "orders",
            "mcr.microsoft.com/mssql/server:2022-latest",
            false,
        ),
        ("events", "rabbitmq:4", false),
        ("orders", "postgrest/postgrest", true),
        ("orders", "acme/redis-worker", true),
    ] {
        let compose = format!("services:\n  {name}:\n    image: {image}\n    scale: 1\n");
        let manifest = format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\n\
             spec:\n  template: {{spec: {{containers: [{{name: main, image: '{image}'}}]}}}}\n"
        );
        for text in [compose, manifest] {
            let exported = export(
                &[("a.yaml", &text)],
                &format!("services.{name}.instances=2"),
            );
            let counts = (exported.changes.len(), exported.by_hand.len());
            assert_eq!(counts, if is_written { (1, 0) } else { (0, 1) }, "{text}");
        }
    }
}

#[test]
fn what_the_model_says_about_state_comes_before_the_files() {
    let compose = "services:\n  db: {image: acme/a, scale: 1}\n  web: {image: acme/b, scale: 1}\n";
    let manifest = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: web}\n\
                    spec:\n  replicas: 1\n  template: {spec: {containers: [{name: web, image: acme/b}]}}\n";
    for (text, name, stated, is_written) in [
        (compose, "web", "stateful=true", false),
        (compose, "db", "stateful=false", true),
        (manifest, "web", "endpoint_kinds.request=read", false),
        (manifest, "web", "stateful=false", true),
    ] {
        let sets = format!("services.{name}.instances=2;services.{name}.{stated}");
        let exported = export(&[("a.yaml", text)], &sets);
        let counts = (exported.changes.len(), exported.by_hand.len());
        assert_eq!(counts, if is_written { (1, 0) } else { (0, 1) }, "{sets}");
    }
}

#[test]
fn a_number_that_a_store_shares_is_in_no_diff() {
    let compose = "x-size: &size {replicas: 1}\nservices:\n  api: {image: acme/a, deploy: *size}\n  \
                   orders: {image: postgres, deploy: *size}\n";
    let sets = "services.api.instances=2;services.orders.instances=2";
    let exported = export(&[("a.yaml", compose)], sets);
    assert_eq!((&*exported.diff, exported.by_hand.len()), ("", 2));
}

/// PostgreSQL keeps three connections for superusers.
#[test]
fn max_connections_is_a_limit_and_both_of_its_keys_lead_back() {
    let compose = "\
services:
  web:
    image: web
    scale: 5
    environment: {DATABASE_URL: 'postgres://db/shop', DB_POOL_SIZE: 20}
  db: {image: 'postgres:17', command: postgres -c max_connections=100}
";
    let files = [("compose.yaml", compose)];
    let (model, _) = crate::common::imported(&files);
    let loaded = model::read(&model, "m.yaml", &(), &[]).unwrap();
    let found = model::conflicts(&loaded.model);
    assert_eq!(found[0].path, "services.db.connections.max");
    assert_eq!(loaded.sources.json(&found[0].path), Some(97.into()));
    for set in ["services.db.connections.max=197", "services.db.workers=200"] {
        let edited = applied(files[0], &export(&files, set).diff);
        assert_eq!(edited, compose.replace("=100", "=200"), "{set}");
    }
}
