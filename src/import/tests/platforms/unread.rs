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
