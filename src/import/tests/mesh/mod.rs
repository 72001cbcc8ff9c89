//! Envoy, Istio and other routes into a cluster must have the same meaning in the model. The files are invented.

mod envoy;
mod envoy_dump;
mod envoy_failures;
mod gateways;
pub(crate) mod istio;

/// Fails unless each of these parts is in a text.
#[track_caller]
fn has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part} is missing:\n{text}");
    }
}

#[track_caller]
fn lacks(text: &str, part: &str) {
    assert!(!text.contains(part), "{part} is there:\n{text}");
}

/// The layers, without their comments, of the first call or workload that begins like this.
#[track_caller]
fn layers<'a>(model: &'a str, start: &str) -> Vec<&'a str> {
    has(model, &[start]);
    let rest = model.split(start).nth(1).unwrap_or_default();
    let Some(policy) = rest
        .trim_start_matches([',', ' ', '\n'])
        .strip_prefix("policy: ")
    else {
        return Vec::new();
    };
    let name = policy.split([',', '}', '\n']).next().unwrap_or_default();
    let rest = model.split(&format!("\n  {name}:")).nth(1);
    let lines = rest.unwrap_or_default().lines().skip(1);
    let layers = lines.map_while(|line| line.strip_prefix("    - "));
    layers
        .filter_map(|layer| layer.split("  #").next())
        .collect()
}

/// A Deployment with its labels, and the services that it calls.
fn pods(name: &str, replicas: u32, labels: &str, callees: &[&str]) -> String {
    let variable = |to: &&str| {
        format!(
            "{{name: {}_URL, value: 'http://{to}:80'}}",
            to.to_uppercase()
        )
    };
    let variables: Vec<String> = callees.iter().map(variable).collect();
    format!(
        "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{replicas: {replicas}, template: \
         {{metadata: {{labels: {{{labels}}}}}, spec: {{containers: [{{name: main, image: example/a, env: [{}]}}]}}}}}}\n",
        variables.join(", ")
    )
}

/// A Service for the pods with these labels, whose port 80 has this name.
fn service(name: &str, labels: &str, port: &str) -> String {
    format!(
        "---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\n\
         spec: {{selector: {{{labels}}}, ports: [{{port: 80, name: {port}}}]}}\n"
    )
}

/// Both for an application that speaks HTTP.
fn application(name: &str, replicas: u32, callees: &[&str]) -> String {
    let labels = format!("app: {name}");
    pods(name, replicas, &labels, callees) + &service(name, &labels, "http")
}

/// Traces of requests to `api` with these methods and paths.
fn traces(operations: &[&str]) -> String {
    let span = |at: usize| {
        let (name, start) = (
            operations[at % operations.len()],
            1_700_000_000_000_000 + at * 100_000,
        );
        format!(
            r#"{{"traceId": "{0:032x}", "id": "{0:016x}", "kind": "SERVER", "name": "{name}", "timestamp": {start},
            "duration": 5000, "localEndpoint": {{"serviceName": "api"}}}}"#,
            at + 1
        )
    };
    format!("[{}]", (0..40).map(span).collect::<Vec<_>>().join(","))
}
