//! The settings of applications and their libraries. The files are invented; what they should give is from the sources
//! that the README of this crate names.

mod containers;
mod dotnet;
mod grpc;
mod kafka;
mod properties;
mod resilience4j;
mod spans;
mod spring;
mod unread;

fn has(model: &str, lines: &[&str]) {
    for line in lines {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

/// The layers of all policies that one file gives, without their comments.
fn layers(name: &str, text: &str) -> Vec<String> {
    layers_of(&crate::common::imported(&[(name, text)]).0)
}

fn layers_of(model: &str) -> Vec<String> {
    let section = model
        .lines()
        .skip_while(|line| *line != "policies:")
        .skip(1);
    let section = section.take_while(|line| line.starts_with(' '));
    let layers = section.filter_map(|line| line.trim().strip_prefix("- ")?.split("  #").next());
    layers.map(str::to_owned).collect()
}
