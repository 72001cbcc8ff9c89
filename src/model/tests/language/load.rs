//! `run.load`.

use super::*;

fn mix(load: &str, [a, b, c]: [u32; 3], users: u32) -> String {
    format!(
        "run: {{{load}}}
services: {{s: {{endpoints: {{e: []}}}}}}
workloads:
  a: {{target: s.e, arrivals: {{poisson: {{rate: {a}/s}}}}}}
  b: {{target: s.e, arrivals: {{deterministic: {{rate: [{{at: 0s, rate: {b}/s}}, {{at: 9s, rate: {c}/s}}]}}}}}}
  c: {{target: s.e, closed: {{users: {users}}}}}
"
    )
}

#[test]
fn the_whole_mix_is_scaled() {
    let at = |load| read(&mix(load, [7, 1, 3], 5), "model.yaml", &(), &[]).unwrap();
    let (times, rate) = (at("load: 3x"), at("load: 40/s"));
    assert_eq!(times.model, model(&mix("", [21, 3, 9], 15)));
    assert!(unscaled_load_warnings(&times).is_empty());
    assert_eq!(rate.model, model(&mix("", [28, 4, 12], 5)));
    let left = unscaled_load_warnings(&rate);
    assert!(left.len() == 1 && left[0].line().contains("`c` come from users"));
}

#[test]
fn what_cannot_be_scaled_is_refused() {
    let recorded = "arrivals: {trace: {file: times.csv, column: at, unit: s}}";
    for (load, source, said) in [
        ("9/s", "closed: {users: 3}", "use a factor"),
        ("2x", recorded, "use `scale`"),
        ("3", "closed: {users: 3}", "such as `3x`"),
        ("0x", "closed: {users: 3}", "above 0"),
        ("100000x", "closed: {users: 300}", "out of range"),
        ("100000x", "arrivals: {renewal: 1us}", "out of range"),
    ] {
        let complaint = complaint(&format!("run: {{load: {load}}}\n{}", around_source(source)));
        assert!(complaint.contains(said), "{load}: {complaint}");
    }
}
