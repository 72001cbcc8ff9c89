//! The import of a whole repository invents no service, call or workload, and counts none twice. The files are invented.

use std::collections::BTreeSet;
use stormglass_import::{Options, Outcome, Source, import};

/// The parts of an imported model.
struct Parts {
    model: String,
    questions: Vec<String>,
}

/// Imports a folder with these files, and checks that the model has exactly these parts: `SERVICE`,
/// `CALLER>CALLEE`, `PRODUCER>QUEUE` and `users>SERVICE`.
#[track_caller]
fn check(files: &[(&str, &str)], expected: &str) -> Parts {
    let mut contents = Vec::from_iter(files.iter().map(|(_, text)| text.as_bytes()));
    let sources = files
        .iter()
        .zip(&mut contents)
        .map(|((name, _), content)| Source {
            name: format!("./{name}"),
            content,
            found: true,
        });
    let options = Options {
        name: "test".into(),
        ..Options::default()
    };
    let Outcome { imported, findings } = import(sources.collect(), &options);
    let model = imported.unwrap().model;
    assert!(
        model::read(&model, "imported.yaml", &(), &[]).is_ok(),
        "{model}"
    );
    let step = regex_lite::Regex::new(r"(?:call|publish|target): ([\w-]+)").unwrap();
    let (mut all, mut from) = (BTreeSet::new(), "");
    for line in section(&model, "services:") {
        if !line.starts_with("   ") {
            from = line.trim().split(':').next().unwrap();
            all.insert(from.to_owned());
        }
        all.extend(
            step.captures_iter(line)
                .map(|to| format!("{from}>{}", &to[1])),
        );
    }
    let targets = section(&model, "workloads:").filter_map(|line| step.captures(line));
    all.extend(targets.map(|to| format!("users>{}", &to[1])));
    assert_eq!(
        all,
        expected.split_whitespace().map(str::to_owned).collect(),
        "{model}"
    );
    let questions = findings
        .questions
        .into_iter()
        .map(|question| question.text)
        .collect();
    Parts { model, questions }
}

/// The lines below a key, which is given with its indentation.
fn section<'a>(model: &'a str, key: &'a str) -> impl Iterator<Item = &'a str> {
    let depth = |line: &str| line.len() - line.trim_start().len();
    let lines = model
        .lines()
        .filter(|line| !line.is_empty())
        .skip_while(move |line| line.split("  #").next() != Some(key));
    lines
        .skip(1)
        .take_while(move |line| depth(line) > depth(key))
}

impl Parts {
    #[track_caller]
    fn has(&self, key: &str, text: &str) {
        assert!(
            section(&self.model, key).any(|line| line.contains(text)),
            "{key} lacks {text}:\n{}",
            self.model
        );
    }

    /// Whether the line with this text is marked as a guess.
    #[track_caller]
    fn assumes(&self, text: &str) -> bool {
        let line = self.model.lines().find(|line| line.contains(text));
        line.expect(text).contains("# assumed")
    }

    fn asks_about(&self, name: &str) -> bool {
        self.questions
            .iter()
            .any(|question| question.contains(name))
    }
}

/// A Deployment with one variable, which mounts the ConfigMap of its name.
fn deployment(name: &str, image: &str, url: &str) -> String {
    format!(
        "---\n{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{template: {{spec: {{\
         containers: [{{image: '{image}', env: [{{name: BACKEND_URL, value: '{url}'}}]}}], \
         volumes: [{{name: v, configMap: {{name: {name}}}}}]}}}}}}}}\n"
    )
}

fn config_map(name: &str, file: &str, text: &str) -> String {
    format!(
        "---\n{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}, data: {{{file}: {text:?}}}}}\n"
    )
}

fn spring(name: &str, port: u16) -> String {
    format!(
        "server: {{port: {port}, tomcat: {{threads: {{max: 30}}}}}}\nspring: {{application: {{name: {name}}}}}"
    )
}

#[test]
fn compose_and_manifests_are_not_added_up() {
    let compose = "services: {orders: {image: a, environment: {DB_URL: 'mysql://mysql/o'}}, mysql: {image: mysql}, kafka: {image: kafka}}";
    let manifests = deployment("orders", "a", "mysql://shop-mysql/o")
        + &deployment("shop-mysql", "mysql", "")
        + &deployment("shop-kafka", "kafka", "");
    let parts = check(
        &[("compose.yaml", compose), ("k8s/all.yaml", &manifests)],
        "orders shop-mysql shop-kafka orders>shop-mysql users>orders",
    );
    parts.has("  shop-kafka:", "instances: 1 ");
    parts.has("doubts:", "compose.yaml");
}

#[test]
fn manifests_for_a_small_part_give_way_to_compose() {
    let compose = "services: {web: {image: a, depends_on: [cart, stock]}, cart: {image: b}, stock: {image: c}}";
    let parts = check(
        &[
            ("compose.yaml", compose),
            ("k8s/cart.yaml", &deployment("shop-cart", "b", "")),
        ],
        "web cart stock web>cart web>stock users>web",
    );
    parts.has("  web:", "call: cart.request}  # assumed");
}

#[test]
fn alternatives_and_tests_are_left_out_and_complements_are_kept() {
    check(
        &[
            (
                "compose.dev.yaml",
                "services: {web: {build: ., depends_on: [pg]}, pg: {image: postgres}}",
            ),
            (
                "compose.prod.yaml",
                "services: {web: {image: a, depends_on: [db]}}",
            ),
            ("compose.stores.yaml", "services: {db: {image: postgres}}"),
            (
                "e2e/compose.yaml",
                "services: {browser: {image: b}, driver: {image: c}}",
            ),
        ],
        "web db web>db users>web",
    );
    check(
        &[
            ("dev/web.yaml", &deployment("web, namespace: dev", "a", "")),
            (
                "dev/db.yaml",
                &deployment("db, namespace: dev", "postgres", ""),
            ),
            (
                "prod/web.yaml",
                &deployment("web, namespace: prod", "a", ""),
            ),
        ],
        "web users>web",
    );
}

#[test]
fn connection_strings_tell_brokers_from_stores() {
    let settings = |name| {
        format!(
            r#"{{"ConnectionStrings": {{"Bus": "amqp://localhost", "{name}": "Host=localhost;Database=a;Maximum Pool Size=7"}}}}"#
        )
    };
    let parts = check(
        &[
            ("Orders.API/appsettings.json", &settings("Sales")),
            ("Shop.AppHost/appsettings.json", r#"{"Logging": {}}"#),
            ("Stock.API/appsettings.json", &settings("Shelves")),
        ],
        "Orders-API Stock-API Bus Sales Shelves Orders-API>Sales Stock-API>Shelves Orders-API>Bus-messages users>Orders-API",
    );
    parts.has("  Sales:", "stateful: true");
    parts.has("  Orders-API:", "Sales: {size: 7,");
    assert!(parts.asks_about("Bus"));
}

#[test]
fn a_known_host_with_a_port_is_a_call_under_any_key() {
    check(
        &[
            (
                "compose.yaml",
                "services: {web: {image: a, ports: ['80:80']}, stockapi: {image: b}}",
            ),
            (
                "web/appsettings.json",
                r#"{"Locations": {"Stock": "stockapi:5100"}, "Batch": {"RetryCount": 2}}"#,
            ),
        ],
        "web stockapi web>stockapi users>web",
    );
}

#[test]
fn retries_in_an_unknown_format_are_a_doubt() {
    let manifests = deployment("indexer", "a", "")
        + &config_map(
            "indexer",
            "config.yaml",
            "batching:\n  max_retries: 5\n  ack_wait: 9s\n",
        );
    let parts = check(&[("k8s.yaml", &manifests)], "indexer users>indexer");
    parts.has("doubts:", "max_retries");
    parts.has("doubts:", "ack_wait");
}

#[test]
fn package_mirrors_are_not_called() {
    let compose = "services: {api: {image: a, environment: {GOPROXY: 'https://goproxy.io,direct', \
        PIP_INDEX_URL: 'https://pypi.org/simple', NPM_CONFIG_REGISTRY: 'https://registry.npmjs.org', \
        THEME: 'https://themes.io/dark', RATES_URL: 'https://rates.io'}}}";
    let parts = check(
        &[("compose.yaml", compose)],
        "api rates-io api>rates-io users>api",
    );
    parts.has("  rates-io:", "external: true  # assumed");
    assert!(parts.asks_about("themes.io") && !parts.asks_about("pypi"));
}

#[test]
fn infrastructure_gets_no_users() {
    let compose = "services:
  shop: {image: a, ports: ['80:80'], environment: {ROCKETMQ_NAME_SERVER: 'namesrv:9876'}}
  worker: {image: b, environment: {ROCKETMQ_NAME_SERVER: 'namesrv:9876'}}
  topics: {image: quay.io/cloudhut/kowl, ports: ['81:80']}
  logs: {image: datalust/seq, ports: ['82:80']}
  seata: {image: seataio/seata-server, ports: ['83:80']}
  namesrv: {image: apache/rocketmq, ports: ['9876:9876']}
  mq: {image: apache/rocketmq, ports: ['84:80'], environment: {NAMESRV_ADDR: 'namesrv:9876'}}";
    check(
        &[("compose.yaml", compose)],
        "shop worker seata namesrv mq shop>namesrv-messages users>shop",
    );
}

#[test]
fn an_application_is_its_container_by_name_or_port() {
    let compose = "services: {shop-modules-billing: {build: a, ports: ['80:80']}, pdf: {build: b, ports: ['81:9202']}}";
    let parts = check(
        &[
            ("compose.yaml", compose),
            (
                "one/src/main/resources/application.yml",
                &spring("shop-billing", 9201),
            ),
            (
                "two/src/main/resources/application.yml",
                &spring("shop-report", 9202),
            ),
            (
                "common/src/main/resources/application.yml",
                "spring: {jackson: {locale: en}}",
            ),
        ],
        "shop-modules-billing pdf users>shop-modules-billing users>pdf",
    );
    parts.has("  shop-modules-billing:", "workers: 30 ");
    parts.has("  pdf:", "workers: 30 ");
}

#[test]
fn data_holds_no_addresses_and_a_store_calls_nothing() {
    let rows = "INSERT INTO photos VALUES ('From https://photos.org/lake', 'http://web/a');\n";
    let manifests = deployment("db", "postgres:17", "https://backups.io")
        + &config_map("db", "init.sql", rows)
        + &deployment("web", "a", "postgres://db/shop")
        + &config_map("web", "seed.sql", rows);
    let parts = check(&[("k8s.yaml", &manifests)], "db web web>db users>web");
    assert!(!parts.asks_about("photos"));
}

#[test]
fn a_shared_list_of_addresses_does_not_connect_all_services() {
    let compose = "services:
  gateway: {image: a, environment: &all {CART_URL: 'http://cart', STOCK_URL: 'http://stock'}}
  cart: {image: b, environment: *all}
  stock: {image: c, environment: *all}";
    let parts = check(
        &[("compose.yaml", compose)],
        "gateway cart stock gateway>cart gateway>stock users>gateway",
    );
    assert!(parts.asks_about("stock"));
}

#[test]
fn the_first_question_is_about_a_service_without_a_caller() {
    let compose =
        "services: {gateway: {image: a, ports: ['80:80']}, fraud: {image: b, ports: ['81:80']}}";
    let parts = check(&[("compose.yaml", compose)], "gateway fraud users>gateway");
    assert!(parts.questions[0].contains("fraud"));
}

#[test]
fn settings_belong_to_the_container_that_is_built_from_them() {
    let compose = "services: {one: {build: {context: ., dockerfile: src/billing/Dockerfile}}, two: {build: b}}";
    check(
        &[
            ("compose.yaml", compose),
            ("src/billing/application.yml", &spring("invoices", 80)),
        ],
        "one two users>one users>two",
    )
    .has("  one:", "workers: 30 ");
}

#[test]
fn cpu_shares_become_whole_millicores() {
    check(
        &[(
            "compose.yaml",
            "services: {web: {image: a, cpu_shares: 100}}",
        )],
        "web users>web",
    )
    .has("  web:", "cpu: 0.098}");
}

#[test]
fn a_consumer_does_not_fill_its_own_queue() {
    let compose = "services:
      web: {image: a, ports: ['80:80'], environment: {BUS: 'nats://nats:4222'}}
      worker: {image: b, environment: {BUS: 'nats://nats:4222', API_URL: 'http://web', DB_URL: 'mysql://db'}}
      nats: {image: nats}
      db: {image: mysql}";
    check(
        &[("compose.yaml", compose)],
        "web worker nats db users>web web>nats-messages worker>db",
    )
    .has("doubts:", "worker");
}

#[test]
fn users_call_no_proxy_of_a_store_and_requests_no_mail_server() {
    let compose = "services:
      api: {image: a, ports: ['80:80'], environment: {EMAIL_HOST: smtp.shop.org}}
      haproxy: {image: haproxy, ports: ['5000:5000'], volumes: ['./haproxy.cfg:/etc/haproxy.cfg']}
      db: {image: postgres}";
    let proxy =
        "frontend sql\n  bind :5000\n  default_backend sql\nbackend sql\n  server one db:5432\n";
    let parts = check(
        &[("compose.yaml", compose), ("haproxy.cfg", proxy)],
        "api haproxy db users>api haproxy>db",
    );
    assert!(parts.asks_about("smtp.shop.org"));
}

#[test]
fn what_is_not_deployed_is_a_doubt() {
    let settings = "server: {port: 8080}";
    let files = [
        (
            "compose.yaml",
            "services: {cart: {build: cart, ports: ['80:80']}, pay: {build: pay}, stock: {build: stock}}",
        ),
        ("cart/.env.example", "HTTP_TIMEOUT=5s"),
        ("cart/application.yml", settings),
        ("chat/application.yml", settings),
        ("pay/application.yml", settings),
        ("stock/application.yml", settings),
    ];
    let parts = check(&files, "cart pay stock users>cart");
    parts.has("doubts:", "chat/application.yml");
    parts.has("doubts:", "HTTP_TIMEOUT");
    check(&files[2..4], "cart chat users>cart users>chat");
}

#[test]
fn stores_whose_addresses_all_services_get_are_only_assumed_to_be_called() {
    let compose = "services:
      a: {image: a, environment: &all {DB_URL: 'mysql://db', CACHE_URL: 'redis://cache'}}
      b: {image: b, environment: *all}
      c: {image: c, environment: *all}
      db: {image: mysql}
      cache: {image: redis}";
    let parts = check(
        &[("compose.yaml", compose)],
        "a b c db cache a>db b>db c>db a>cache b>cache c>cache users>a users>b users>c",
    );
    let mut calls = parts.model.lines().filter(|line| line.contains("call:"));
    assert!(
        calls.all(|call| call.contains("# assumed")),
        "{}",
        parts.model
    );
}

#[test]
fn a_store_that_is_left_out_is_a_question_or_a_doubt() {
    let settings =
        "spring: {application: {name: pay}, datasource: {url: 'jdbc:mysql://localhost/pay'}}";
    assert!(check(&[("pay/application.yml", settings)], "pay users>pay").asks_about("mysql"));
    let files = [
        ("compose.yaml", "services: {pay: {image: a}}"),
        ("compose.stores.yaml", "services: {db: {image: mysql}}"),
    ];
    check(&files, "pay users>pay").has("doubts:", "compose.stores.yaml");
}

/// The files of `edge` in each format of proxies and gateways, with routes to `cart` and to this host.
fn routes_to(host: &str) -> [(&'static str, String); 5] {
    let cluster = |name, host| {
        format!(
            "{{name: {name}, load_assignment: {{endpoints: [{{lb_endpoints: [{{endpoint: {{address: \
             {{socket_address: {{address: {host}, port_value: 80}}}}}}}}]}}]}}}}"
        )
    };
    let (cart, other) = (cluster("a", "cart"), cluster("b", host));
    let envoy = format!(
        "static_resources:
  clusters: [{cart}, {other}]
  listeners:
  - filter_chains:
    - filters:
      - typed_config:
          route_config:
            virtual_hosts:
            - routes: [{{match: {{prefix: /a}}, route: {{cluster: a}}}}, {{match: {{prefix: /}}, route: {{cluster: b}}}}]"
    );
    let nginx = |to| {
        format!(
            "server {{\nlocation /a {{ proxy_pass http://cart; }}\nlocation / {{ proxy_pass http://{to}; }}\n}}"
        )
    };
    let haproxy = format!(
        "frontend in\n use_backend a if {{ path_beg /a }}\n default_backend b\n\
         backend a\n server one cart:80\nbackend b\n server one {host}:80\n"
    );
    let spring = format!(
        "spring: {{cloud: {{gateway: {{routes: [{{uri: 'lb://cart'}}, {{uri: 'lb://{host}'}}]}}}}}}\n"
    );
    [
        ("nginx.conf", nginx(host)),
        (
            "nginx.conf",
            format!("upstream b {{ server {host}:80; }}\n{}", nginx("b")),
        ),
        ("haproxy.cfg", haproxy),
        ("envoy.yaml", envoy),
        ("application.yml", spring),
    ]
}

#[track_caller]
fn check_edge(file: &str, text: &str, expected: &str) -> Parts {
    let deployments = ["edge", "cart", "shop-stock"].map(|name| deployment(name, name, ""));
    let manifests = deployments.concat() + &config_map("edge", file, text);
    check(
        &[("k8s.yaml", &manifests)],
        &format!("edge cart shop-stock users>edge edge>cart {expected}"),
    )
}

#[test]
fn a_route_does_not_double_a_service_that_is_deployed_under_another_name() {
    for (file, text) in routes_to("stock") {
        let parts = check_edge(file, &text, "edge>shop-stock");
        if file != "application.yml" {
            parts.has("doubts:", "shop-stock");
        }
        assert!(
            parts.assumes("call: shop-stock") && !parts.assumes("call: cart"),
            "{}",
            parts.model
        );
    }
}

#[test]
fn a_route_to_what_is_not_deployed_is_a_question() {
    for (file, text) in routes_to("ledger") {
        let parts = check_edge(file, &text, "ledger edge>ledger");
        parts.has("doubts:", "ledger");
        assert!(parts.asks_about("edge"), "{file}: {:?}", parts.questions);
    }
    for host in ["stock.partner.org", "cart-redis"] {
        let ([(file, text), ..], name) = (routes_to(host), host.replace('.', "-"));
        check_edge(file, &text, &format!("{name} edge>{name}"));
    }
}

#[test]
fn the_name_of_a_policy_does_not_declare_a_call() {
    let settings = "resilience4j: {retry: {instances: {stockRetry: {maxAttempts: 2}}}}\n\
                    feign: {client: {config: {cart: {readTimeout: 500}}}}";
    let parts = check_edge("application.yml", settings, "edge>shop-stock");
    assert!(
        parts.assumes("call: shop-stock") && !parts.assumes("call: cart"),
        "{}",
        parts.model
    );
}

#[test]
fn a_client_of_the_application_itself_is_no_service() {
    let settings =
        "feign: {client: {config: {cart: {readTimeout: 500}, loop: {url: 'http://edge'}}}}\n";
    check_edge("application.yml", settings, "");
}

#[test]
fn guessed_users_producers_and_consumers_are_marked() {
    let manifests = deployment("orders", "a", "amqp://mq")
        + &deployment("worker", "b", "amqp://mq")
        + &deployment("mq", "rabbitmq", "");
    let expected = "orders worker mq orders>mq-messages users>orders";
    let parts = check(&[("k8s.yaml", &manifests)], expected);
    for part in ["target:", "publish:", "consumer:"] {
        assert!(parts.assumes(part), "{part}\n{}", parts.model);
    }
    let exposed = manifests.replacen(
        "template: {",
        "template: {metadata: {labels: {app: orders}}, ",
        1,
    ) + "---\n{apiVersion: v1, kind: Service, metadata: {name: orders}, spec: {type: LoadBalancer, selector: {app: orders}}}";
    assert!(!check(&[("k8s.yaml", &exposed)], expected).assumes("target:"));
}

#[test]
fn the_timeout_of_a_proxy_beside_its_application_is_not_dropped_silently() {
    let proxy =
        "server {\nlocation /export {\nproxy_pass http://web:81;\nproxy_read_timeout 7s;\n}\n}";
    let manifests = deployment("web", "a", "") + &config_map("web", "nginx.conf", proxy);
    check(&[("k8s.yaml", &manifests)], "web users>web").has("doubts:", "/export");
}

#[test]
fn an_address_is_a_guess_and_a_route_is_a_fact() {
    let compose = "services: {edge: {image: nginx, volumes: ['./nginx.conf:/etc/nginx/conf.d/a.conf']}, \
        web: {image: a, environment: {STOCK_URL: 'http://stock', PAY_URL: 'http://pay'}}, stock: {image: b}}";
    let nginx = "server { location / { proxy_pass http://web; } }";
    let parts = check(
        &[("compose.yaml", compose), ("nginx.conf", nginx)],
        "edge web stock pay users>edge edge>web web>stock web>pay",
    );
    let guesses =
        ["call: web.", "call: stock.", "  stock:", "  pay:"].map(|part| parts.assumes(part));
    assert_eq!(guesses, [false, true, false, true]);
}

#[test]
fn rules_of_a_mesh_do_not_apply_to_compose() {
    let compose = "services: {web: {image: a, depends_on: [pay]}, pay: {image: b}}";
    let rule = "{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: pay}, \
        spec: {hosts: [pay], http: [{route: [{destination: {host: pay}}], timeout: 1s}]}}";
    let parts = check(
        &[("compose.yaml", compose), ("pay.yaml", rule)],
        "web pay users>web web>pay",
    );
    assert!(!parts.model.contains("policies:"), "{}", parts.model);
    parts.has("doubts:", "pay.yaml:1");
}
