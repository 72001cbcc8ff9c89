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
        (
            "postgres/postgresql.conf",
            "max_connections = 100\nlisten = 'a: b: c'".into(),
        ),
        ("node_modules/other/deployment.yaml", deployment("other")),
        (".github/deployment.yaml", deployment("hidden")),
    ] {
        let file = dir.path().join(path);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    let (model, notes) = stormglass(dir.path(), "import .", 0);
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
    let unknown = "note: ./k8s/kustomization.yaml, ./postgres/postgresql.conf: left out: ";
    assert!(notes.contains(unknown), "{notes}");
    let template = "note: ./chart/templates/web.yaml:1: left out: this is a Helm template";
    assert!(notes.contains(template), "{notes}");
    // A file that is named must be known.
    let (_, error) = stormglass(dir.path(), "import k8s/kustomization.yaml k8s", 2);
    assert!(error.contains("nothing in it is recognised"), "{error}");
}
