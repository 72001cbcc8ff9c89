//! What no reader takes is listed, what a reader takes is not, and neither stops the import.

use super::{Disk, has, lacks, object, single};
use crate::common::{imported, refused};

#[test]
fn settings_of_an_unknown_program_are_listed_as_not_read() {
    let web = single("web", 1, "");
    for (name, text) in [
        ("tox.ini", "[pytest]\nfoo = 1\n"),
        ("traefik.toml", "a = 1\n[b]\nc = 2\n"),
        ("Caddyfile", ":80 {\n  reverse_proxy web:80\n}\n"),
    ] {
        let (model, notes) = imported(&[("k8s.yaml", &web), (name, text)]);
        has(&model, &[&format!("{name}: not read")]);
        has(&notes, &[&format!("{name}: left out")]);
        has(&refused(&[(name, text)]), &["Supported formats"]);
    }
    // This may be an export that went wrong.
    let error = refused(&[("k8s.yaml", &web), ("traces.json", r#"{"errors": 1}"#)]);
    has(&error, &["traces.json: nothing in it is recognised"]);
}

#[test]
fn keys_of_services_and_of_compose_files_are_listed() {
    let spec = "spec: {selector: {app: web}, clusterIP: None, trafficDistribution: PreferClose, \
                externalTrafficPolicy: Cluster, ports: [{port: 80}]}";
    let web = single("web", 1, "resources: {requests: {cpu: 1}}");
    let (_, notes) = imported(&[("k8s.yaml", &(web + &object("Service", "web", spec)))]);
    has(&notes, &["`clusterIP: None`", "`trafficDistribution`"]);
    lacks(&notes, &["externalTrafficPolicy", "`ports`"]);
    let (_, notes) = imported(&[(
        "compose.yaml",
        "services: {web: {image: a}}\nmodels: {a: {model: b}}\nx-own: 1",
    )]);
    has(&notes, &["`models.a.model`"]);
    lacks(&notes, &["x-own"]);
}

#[test]
fn an_annotation_that_the_mesh_reads_is_not_listed() {
    let annotations = "annotations: {sidecar.istio.io/inject: 'true', kuma.io/sidecar-injection: enabled}, labels:";
    let (_, notes) = imported(&[(
        "k8s.yaml",
        &single("web", 1, "").replace("labels:", annotations),
    )]);
    has(&notes, &["`kuma.io/sidecar-injection`"]);
    lacks(&notes, &["sidecar.istio.io"]);
}

#[test]
fn the_settings_of_the_ingress_controller_hold_in_a_chosen_namespace() {
    let settings = "data: {proxy-read-timeout: '7', upstream-keepalive-connections: '3'}";
    let ingress = "spec: {ingressClassName: nginx, defaultBackend: {service: {name: web}}}";
    let text = single("web, namespace: prod", 1, "")
        + &object(
            "ConfigMap",
            "ingress-nginx-controller, namespace: edge",
            settings,
        )
        + &object("Ingress", "web, namespace: prod", ingress);
    let disk = Disk {
        files: &[("k8s.yaml", &text)],
        named: 1,
        namespaces: &["prod"],
    };
    let (model, notes) = disk.import().unwrap();
    has(&model, &["timeout: 7s"]);
    has(&notes, &["`upstream-keepalive-connections`"]);
    lacks(&notes, &["proxy-read-timeout"]);
}

#[test]
fn templates_of_other_programs_in_rendered_manifests_are_no_helm_templates() {
    let map = object(
        "ConfigMap",
        "alerts",
        "data:\n  mail: |\n    {{ include \"head\" . }}\n    text",
    );
    let rendered = format!(
        "# from {{{{ .Values.web }}}}\n{}{map}",
        single("web", 3, "")
    );
    has(&imported(&[("k8s.yaml", &rendered)]).0, &["instances: 3"]);
    let template = rendered.replace("image: a", "image: '{{ .Values.image }}'");
    has(
        &refused(&[("k8s.yaml", &template)]),
        &["k8s.yaml:6: this is a Helm template"],
    );
}

#[test]
fn a_template_of_any_engine_is_named_as_one() {
    let head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n";
    for rest in [
        "  paused: {{ offices|join(',') }}\n",
        "  replicas: {{ count }}\n",
        "  replicas: {{.Count}}\n",
        "  replicas: <%= @count %>\n",
        "  paused: \"{{ lookup(\"env\", \"A\") }}\"\n",
        "{% if large %}\n  replicas: 9\n{% endif %}\n",
        "  {{- range .Items }}\n  replicas: 9\n  {{- end }}\n",
        "<% if @large -%>\n  replicas: 9\n<% end -%>\n",
    ] {
        let message = refused(&[("k8s.yaml", &format!("{head}{rest}"))]);
        has(&message, &["k8s.yaml:5: this is a template"]);
    }
    let first = format!("{{% if web %}}\n{head}{{% endif %}}\n");
    has(
        &refused(&[("k8s.yaml.j2", &first)]),
        &[":1: this is a template"],
    );
    let nginx = "server {\n  location / {\n    proxy_pass http://{{ backend }};\n  }\n}\n";
    has(
        &refused(&[("site.conf.j2", nginx)]),
        &[":3: this is a template"],
    );
}

#[test]
fn actions_for_other_programs_make_no_template() {
    let data = "data:\n  a: '{{ $labels.pod }}'\n  b: is down\n    {{ $value }}\n  c: |\n    d: {{ e }}\n  f: {} # {{ g }}";
    let rendered = single("web", 3, "") + &object("ConfigMap", "alerts", data);
    has(&imported(&[("k8s.yaml", &rendered)]).0, &["instances: 3"]);
    let broken = rendered + "h: 'open\n";
    has(&refused(&[("k8s.yaml", &broken)]), &["this is not YAML"]);
}
