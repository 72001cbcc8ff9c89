//! Models that were imported before there were presets for balancers and pools still export their changes.

use super::{applied, export_of};

#[test]
fn a_change_is_written_although_the_model_lacks_what_its_file_implies() {
    let envoy = (
        ("envoy.yaml", include_str!("earlier/envoy.yaml")),
        include_str!("earlier/envoy.model.yaml"),
    );
    let grpc = (
        ("grpc.json", include_str!("earlier/grpc.json")),
        include_str!("earlier/grpc.model.yaml"),
    );
    for ((file, model), set, old, new) in [
        (envoy, "", "", ""),
        (envoy, "timeout=3s", "timeout: 2s", "timeout: 3s"),
        (envoy, "bulkhead.queue=20", "requests: 10", "requests: 20"),
        (grpc, "", "", ""),
        (grpc, "timeout=2s", r#"out": "1s"#, r#"out": "2s"#),
        (grpc, "retry.attempts=3", r#"pts": 4"#, r#"pts": 3"#),
    ] {
        let set = match set {
            "" => String::new(),
            _ => format!("policies.to-api.{set}"),
        };
        let exported = export_of(model, &[file], &set);
        assert_eq!(exported.by_hand, [], "{set}");
        assert_eq!(applied(file, &exported.diff), file.1.replace(old, new));
    }
}
