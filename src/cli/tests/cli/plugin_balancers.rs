//! `--plugin`: another program is a load balancer. These plugins are shell scripts.

use crate::support::{folder, read, stormglass};
use serde_json::Value;
use tempfile::TempDir;

/// It picks the first instance, and logs all requests.
const SCRIPT: &str = r#"
echo "stormglass-plugin 1 one"
while read -r line; do
    echo "$line" >>log
    case $line in
    "new "*) echo "$1" ;;
    "pick "*) echo "$2" ;;
    esac
done
"#;

/// Requests come every second, from two callers in turn, and take 2.5 s.
const MODEL: &str = "
run: {duration: 4900ms, warmup: 0s}
policies: {p: []}
services:
  web: {instances: 2, workers: 9, balancer: round_robin, endpoints: {get: [{call: db.get, policy: p}]}}
  db: {instances: 2, balancer: {custom: {implementation: first}}, endpoints: {get: [compute: 2500ms]}}
workloads: {users: {target: web.get, arrivals: {deterministic: {rate: 1/s}}}}
";

fn run(responses: &str, more: &[&str], code: i32) -> (TempDir, (String, String)) {
    let dir = folder(&[("first.sh", SCRIPT), ("m.yaml", MODEL)]);
    let plugin = format!("--plugin=first=sh first.sh {responses}");
    let args = [&["run", "m.yaml", "--format=json", &plugin], more].concat();
    let output = stormglass(dir.path(), &args, code);
    (dir, output)
}

#[test]
fn a_balancer_sees_the_load_of_all_callers_and_hears_how_attempts_end() {
    let (dir, (json, _)) = run("'ok balancer' 0", &[], 0);
    let log = read(&dir, "log");
    let requests = |verb: &'static str| {
        log.lines()
            .map(|line| Vec::from_iter(line.split(' ')))
            .filter(move |words| words[0] == verb)
    };
    // The first request ends before the fourth comes. A candidate is its number, its load, and this caller's attempts.
    let first = Vec::from_iter(
        requests("pick")
            .take(4)
            .map(|words| words[6].rsplit_once(',').unwrap().0),
    );
    assert_eq!(first, ["0,0,0", "0,1,0", "0,2,1", "0,2,1"]);
    assert!(requests("pick").all(|words| words[7].starts_with("1,0,0,")));
    assert_eq!(
        requests("record").next().unwrap()[4..],
        ["2500000000", "success", "1"]
    );
    let record: Value = serde_json::from_str(&json).unwrap();
    assert_eq!(record["calls"]["web->db.get"]["succeeded"], 1);
}

#[test]
fn a_plugin_must_say_that_it_is_a_balancer_and_pick_a_candidate() {
    run("ok 0", &[], 2);
    run(
        "'ok balancer' 0",
        &["--set=policies.p=[custom: {implementation: first}]"],
        2,
    );
    let (_, (json, error)) = run("'ok balancer' 2", &[], 1);
    assert!(json.is_empty() && error.contains("`2`"), "{error}");
}
