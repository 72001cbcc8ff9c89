//! Envoy, Istio and other routes into a cluster must have the same meaning in the model. The files are invented.

#[path = "../common/mod.rs"]
mod common;
mod envoy;
mod istio;

fn has(model: &str, lines: &[&str]) {
    for line in lines {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}
