//! Kubernetes, KEDA, and the files from which manifests are made.

use super::{Disk, deployment, has, lacks, object, service, single, trace};
use crate::common::{imported, refused};

fn of(objects: &[String]) -> (String, String) {
    imported(&[("k8s.yaml", &objects.concat())])
}

fn scaler(metrics: &str) -> String {
    let spec = format!(
        "spec: {{scaleTargetRef: {{name: api}}, minReplicas: 2, maxReplicas: 10, metrics: [{metrics}]}}"
    );
    object("HorizontalPodAutoscaler", "api", &spec)
}

const HALF: &str =
    "{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}";
const ONE_OF_TWO: &str = "resources: {requests: {cpu: 1}, limits: {cpu: 2}}";

#[test]
fn a_pod_that_does_not_run_is_unready_without_a_probe() {
    let (model, _) = of(&[single("api", 3, "")]);
    has(
        &model,
        &["discovery: {kubernetes: {}}  # default: Kubernetes"],
    );
}

#[test]
fn namespaces_stay_apart() {
    let calls = |url: &str| format!("env: [{{name: API_URL, value: '{url}'}}]");
    let objects = [
        single("api, namespace: prod", 10, ""),
        single("api, namespace: staging", 1, ""),
        single("web, namespace: prod", 1, &calls("http://api")),
        single(
            "test, namespace: prod",
            1,
            &calls("http://api.staging.svc.cluster.local"),
        ),
        single("coredns, namespace: kube-system", 2, ""),
    ];
    let (model, notes) = of(&objects);
    has(&service(&model, "api-prod"), &["instances: 10 "]);
    has(&service(&model, "api-staging"), &["instances: 1 "]);
    has(&service(&model, "web"), &["call: api-prod."]);
    has(&service(&model, "test"), &["call: api-staging."]);
    lacks(&model, &["coredns"]);
    has(
        &notes,
        &[
            "api: exists in the namespaces prod, staging",
            "kube-system: ",
        ],
    );

    let files = &[("k8s.yaml", &*objects.concat())];
    let only = |namespaces| {
        Disk {
            files,
            named: 1,
            namespaces,
        }
        .import()
    };
    let (model, notes) = only(&["prod"]).unwrap();
    has(&service(&model, "api"), &["instances: 10 "]);
    has(&service(&model, "test"), &["call: api-staging."]);
    has(&notes, &["kube-system, staging: other namespaces"]);
    let error = only(&["production"]).unwrap_err().to_string();
    has(&error, &["no object is in `production`", "prod, staging"]);
}

#[test]
fn variables_come_from_the_own_namespace() {
    let keys = "envFrom: [{configMapRef: {name: urls}, prefix: SHOP_}], env: [{name: SHOP_OLD_HOST, value: ''}]";
    let (model, _) = of(&[
        object(
            "ConfigMap",
            "urls, namespace: a",
            "data: {DB_HOST: one, OLD_HOST: other}",
        ),
        object("ConfigMap", "urls, namespace: b", "data: {DB_HOST: other}"),
        single("web, namespace: a", 1, keys),
        single("one, namespace: a", 1, ""),
        single("other, namespace: a", 1, ""),
    ]);
    has(&model, &["call: one."]);
    lacks(&model, &["call: other."]);
}

#[test]
fn each_container_has_its_own_limit() {
    let proxy = "{name: cloud-sql-proxy, image: p, resources: {limits: {cpu: 2}}}";
    let pod = |resources| {
        format!("containers: [{proxy}, {{name: app, image: a, resources: {{{resources}}}}}]")
    };
    has(
        &of(&[deployment("api", 1, &pod("limits: {cpu: 500m}"))]).0,
        &["cores: 0.5 ", "requests: {cpu: 0.5}"],
    );
    lacks(&of(&[deployment("api", 1, &pod(""))]).0, &["quota:"]);
    let whole = pod("") + ", resources: {limits: {cpu: 3}}";
    has(&of(&[deployment("api", 1, &whole)]).0, &["cores: 3 "]);
}

#[test]
fn autoscalers_follow_their_targets_for_the_cpu() {
    let value =
        "{type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 300m}}}";
    let both = format!("{HALF}, {value}");
    // A request of one core, and a limit of two.
    for (metrics, cores) in [
        ("", "0.8}  # default"),
        (HALF, "0.5}  # declared"),
        (value, "0.3}"),
        (&both, "0.3}"),
    ] {
        let (model, _) = of(&[single("api", 2, ONE_OF_TWO), scaler(metrics)]);
        has(
            &model,
            &[&format!("autoscale: {{min: 2, max: 10, cpu: {cores}")],
        );
    }
    let memory = HALF.replace("cpu", "memory");
    let external = "{type: External, external: {metric: {name: rps}, target: {type: AverageValue, averageValue: 5}}}";
    for metrics in [&memory, external] {
        let (model, notes) = of(&[single("api", 1, ONE_OF_TWO), scaler(metrics)]);
        lacks(&model, &["autoscale"]);
        has(&notes, &["which a model does not have"]);
    }
}

#[test]
fn a_share_of_the_request_needs_a_request_in_each_container() {
    let (model, notes) = of(&[single("api", 2, ""), scaler(HALF)]);
    lacks(&model, &["autoscale"]);
    has(&notes, &["needs a CPU request in each container"]);
    // A limit is also the request.
    let (model, _) = of(&[
        single("api", 2, "resources: {limits: {cpu: 2}}"),
        scaler(HALF),
    ]);
    has(&model, &["cpu: 1}"]);
    let (model, _) = of(&[
        single("api", 2, "resources: {requests: {cpu: 65m}}"),
        scaler(HALF),
    ]);
    has(&model, &["cpu: 0.033}"]);
    let range =
        "spec: {limits: [{type: Container, default: {cpu: 1}, defaultRequest: {cpu: 200m}}]}";
    let (model, _) = of(&[
        single("api", 2, ""),
        scaler(HALF),
        object("LimitRange", "usual", range),
    ]);
    has(&model, &["cores: 1 ", "cpu: 0.1}"]);
}

#[test]
fn an_autoscaler_adds_no_limit() {
    let (model, _) = of(&[
        single("api", 2, "resources: {requests: {cpu: 500m}}"),
        scaler(HALF),
    ]);
    has(&model, &["autoscale: ", "50% of a request of 0.5 cores"]);
    lacks(&model, &["cores: 1", "quota"]);
}

#[test]
fn native_sidecars_call_and_count_for_the_autoscaler() {
    let pod = format!(
        "containers: [{{name: api, image: a, {ONE_OF_TWO}}}], initContainers: [{{name: pool, image: p, restartPolicy: Always, \
         env: [{{name: DB_HOST, value: db}}], resources: {{requests: {{cpu: 1}}}}}}]"
    );
    let (model, _) = of(&[
        deployment("api", 2, &pod),
        single("db", 1, ""),
        scaler(HALF),
    ]);
    has(&service(&model, "api"), &["call: db.", "cpu: 1}"]);
}

#[test]
fn keda_replaces_the_autoscaler_that_it_makes() {
    let spec = "spec: {scaleTargetRef: {name: api}, minReplicaCount: 6, \
                triggers: [{type: cpu, metricType: Utilization, metadata: {value: '60'}}, {type: kafka}]}";
    let owned = "name: keda-hpa-api, ownerReferences: [{kind: ScaledObject, name: api}]}\nspec";
    let made = scaler(HALF).replace("name: api}\nspec", owned);
    let (model, notes) = of(&[
        single("api", 1, ONE_OF_TWO),
        made,
        object("ScaledObject", "api", spec),
    ]);
    has(
        &model,
        &["instances: 6 ", "autoscale: {min: 6, max: 100, cpu: 0.6}"],
    );
    has(&notes, &["scales by a queue that no file shows"]);
}

#[test]
fn owned_objects_count_unless_their_owner_is_imported() {
    let pod = |name: &str| {
        let name = format!("{name}, ownerReferences: [{{kind: ReplicaSet, name: web-5d9c}}]");
        object("Pod", &name, "spec: {containers: [{image: a}]}")
    };
    let (model, _) = of(&[pod("web-5d9c-a"), pod("web-5d9c-b")]);
    has(&service(&model, "web"), &["instances: 2 "]);
    let operated = single("db, ownerReferences: [{kind: Cluster, name: main}]", 3, "");
    let (model, _) = of(&[pod("web-5d9c-a"), single("web", 5, ""), operated]);
    has(&service(&model, "web"), &["instances: 5 "]);
    has(&service(&model, "db"), &["instances: 3 "]);
}

#[test]
fn a_version_without_replicas_adds_no_instance() {
    let version = |name: &str, replicas| {
        single(name, replicas, "").replace(&format!("app: {name}"), "app: web")
    };
    let selector = object("Service", "web", "spec: {selector: {app: web}}");
    let (model, _) = of(&[version("blue", 0), version("green", 4), selector]);
    has(&service(&model, "web"), &["instances: 4 "]);
}

#[test]
fn a_pod_that_tests_is_no_entry() {
    let spec = "spec: {restartPolicy: Never, containers: [{image: busybox, args: ['web:80']}]}";
    let (model, notes) = of(&[single("web", 2, ""), object("Pod", "web-test", spec)]);
    has(&model, &["target: web."]);
    lacks(&model, &["web-test"]);
    has(&notes, &["web-test: runs only once"]);
}

#[test]
fn settings_name_what_is_called() {
    let others = [
        single("db", 1, ""),
        single("api", 1, ""),
        single("shop-registry", 1, ""),
    ]
    .concat();
    for (name, value, called) in [
        ("CONNECTION", "Host=db;Username=u", Some("db")),
        (
            "ConnectionStrings__Main",
            "Server=tcp:db,1433;Database=shop",
            Some("db"),
        ),
        ("CONNECTION", "Data Source=db\\main;User Id=u", Some("db")),
        ("DSN", "user=u host=db dbname=shop", Some("db")),
        ("DSN", "u:p@tcp(db:3306)/shop", Some("db")),
        (
            "DB_URL",
            "mongodb://db-0.db.shop.svc.cluster.local",
            Some("db"),
        ),
        ("TARGET", "dns:///api:50051", Some("api")),
        (
            "DB_HOST",
            "pg.prod.example.com",
            Some("pg-prod-example-com"),
        ),
        (
            "PAY_URL",
            "https://api.example.com/v1",
            Some("api-example-com"),
        ),
        (
            "REGISTRY_URL",
            "http://shop-registry:5000",
            Some("shop-registry"),
        ),
        ("EUREKA_URL", "http://shop-registry:8761", None),
        ("PUBLIC_URL", "https://shop.example.com", None),
        ("DOCS_LINK", "https://docs.example.org/help", None),
        ("HOST", "shop.example.com", None),
        ("OTEL_EXPORTER_OTLP_ENDPOINT", "http://collector:4317", None),
    ] {
        let web = single(
            "web",
            1,
            &format!("env: [{{name: {name}, value: '{value}'}}]"),
        );
        let web = service(&of(&[web, others.clone()]).0, "web");
        let calls: Vec<&str> = web
            .split("call: ")
            .skip(1)
            .filter_map(|call| call.split('.').next())
            .collect();
        assert_eq!(calls, Vec::from_iter(called), "{name}: {value}");
    }
}

#[test]
fn a_shared_file_is_read_by_the_container_that_runs_its_program() {
    let pod = |image| {
        format!(
            "containers: [{{name: main, image: {image}}}], volumes: [{{name: c, configMap: {{name: all}}}}]"
        )
    };
    let data = "data:\n  haproxy.cfg: |\n    backend b\n      timeout server 6s\n      server r store:6379\n";
    let (front, store) = (
        deployment("front", 2, &pod("haproxy")),
        deployment("store", 3, &pod("redis")),
    );
    for [first, second] in [[&front, &store], [&store, &front]] {
        let (model, _) = of(&[
            first.clone(),
            second.clone(),
            object("ConfigMap", "all", data),
        ]);
        has(&service(&model, "front"), &["call: store.request, policy"]);
    }
}

#[test]
fn a_workload_and_its_traces_are_one_service() {
    let database = deployment("db", 2, "containers: [{name: db, image: 'postgres:17'}]");
    let label = "{name: APP, valueFrom: {fieldRef: {fieldPath: \"metadata.labels['otel']\"}}}";
    for variables in [
        "{name: OTEL_SERVICE_NAME, value: storefront}",
        "{name: OTEL_RESOURCE_ATTRIBUTES, value: 'team=a,service.name=storefront'}",
        &format!("{label}, {{name: OTEL_SERVICE_NAME, value: $(APP)}}"),
    ] {
        let web = single("shop-web", 6, &format!("env: [{variables}]"));
        let manifests = web.replace("app: shop-web", "otel: storefront") + &database;
        let (model, _) = imported(&[("k8s.yaml", &manifests), ("traces.json", &trace(""))]);
        has(&service(&model, "storefront"), &["instances: 6 "]);
        has(&service(&model, "postgresql"), &["instances: 2 "]);
        lacks(&model, &["  shop-web:", "  db:"]);
    }
}

#[test]
fn files_that_must_be_rendered_are_refused_with_the_command() {
    let base = single("web", 1, "");
    let plain = ("base/kustomization.yaml", "resources: [web.yaml]");
    let overlay = (
        "prod/kustomization.yaml",
        "resources: [../base]\nreplicas: [{name: web, count: 12}]",
    );
    let folder = |files: &[(&str, &str)]| {
        Disk {
            files,
            ..Disk::default()
        }
        .import()
    };
    has(
        &folder(&[("base/web.yaml", &base), plain]).unwrap().0,
        &["  web:"],
    );
    let files = [("base/web.yaml", &*base), plain, overlay];
    let command = ["`kubectl kustomize prod | stormglass import -`"];
    has(&refused(&files), &command);
    let (model, _) = folder(&files).unwrap();
    has(
        model.split_once("\ndoubts:").unwrap().1,
        &["prod/kustomization.yaml"],
    );
    has(&refused(&[plain]), &["kubectl kustomize base"]);
    for name in ["values-prod.yaml", "prod.yaml"] {
        let values = "jobs: {mail: {max_retry: 3, http_client_timeout: 3}}";
        has(&refused(&[(name, values)]), &["`helm template"]);
    }
}

#[test]
fn appended_exports_are_all_read() {
    let item = |name| {
        format!(
            r#"{{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {{"name": "{name}"}}, "spec": {{"replicas": 5}}}}"#
        )
    };
    let yaml = |name| format!("apiVersion: v1\nitems:\n- {}\nkind: List\n", item(name));
    for (text, line) in [
        (yaml("web") + &yaml("db"), 7),
        (item("web") + "\n" + &item("db"), 2),
    ] {
        let (model, _) = imported(&[("k8s", &text)]);
        has(&service(&model, "web"), &["instances: 5 "]);
        has(
            &service(&model, "db"),
            &[&format!("instances: 5  # declared: k8s:{line}")],
        );
    }
}
