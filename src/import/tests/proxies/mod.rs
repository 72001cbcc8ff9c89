//! Proxies must have the same meaning in the model. The files are invented.

mod checks;
mod containers;
mod haproxy;
mod loopback;
mod nginx;
mod replicas;
mod sockets;
mod traced;

fn has(model: &str, lines: &[&str]) {
    for line in lines {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

/// The names of the services in a model.
fn services(model: &str) -> Vec<&str> {
    let inside = model.split("\nservices:\n").nth(1).unwrap_or_default();
    let lines = inside.lines().take_while(|line| !line.is_empty());
    let names = lines.filter(|line| !line.starts_with("   "));
    names.map(|line| line.trim_matches([' ', ':'])).collect()
}

/// The layers of the policy with which an endpoint is called, without their comments.
pub(crate) fn layers<'a>(model: &'a str, target: &str) -> Vec<&'a str> {
    let call = model.split(&format!("call: {target}")).nth(1);
    let call = call.unwrap_or_else(|| panic!("nothing calls {target}:\n{model}"));
    let Some(policy) = call.strip_prefix(", policy: ") else {
        return Vec::new();
    };
    let name = policy.split([',', '}']).next().unwrap_or_default();
    let lines = model
        .split(&format!("\n  {name}:"))
        .nth(1)
        .unwrap_or_default()
        .lines()
        .skip(1);
    let layers = lines.map_while(|line| line.strip_prefix("    - "));
    layers
        .filter_map(|layer| layer.split("  #").next())
        .collect()
}
