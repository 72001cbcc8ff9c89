//! What a plugin sees of a request with version 2 of the protocol, and that one which passes everything changes nothing.

use crate::support::{folder, read, stormglass};
use serde_json::Value;

/// Passes everything, and logs its requests. Its argument is the version of the protocol.
const SCRIPT: &str = r#"
echo "stormglass-plugin $1 one"
while read -r line; do
    echo "$line" >>log
    case $line in
    new*) echo ok ;;
    admit*) echo pass ;;
    end*) echo done ;;
    esac
done
"#;

/// A request comes each second from 1 s on, and calls `db` twice. That takes 1.5 s for each call.
const MODEL: &str = "
run: {duration: 9s, warmup: 0s, replications: 1}
policies: {user: [deadline: 6s], call: [deadline: 5s, timeout: 1h]}
services:
  web: {workers: 99, endpoints: {get: [{repeat: {times: 2, steps: [{call: db.read, policy: call}]}}]}}
  db: {endpoints: {read: [compute: 1500ms]}}
workloads:
  users: {target: web.get, policy: user, priority: 3, keys: {count: 1}, arrivals: {deterministic: {rate: 1/s}}}
";
const AT_SERVER: &str = "--set=services.db.admission={custom: {implementation: all}}";
const AT_CALLER: &str = "--set=policies.call=[deadline: 5s, custom: {implementation: all}]";

fn run(model: &str, version: u8, sets: &[&str]) -> (Value, String) {
    let dir = folder(&[("all.sh", SCRIPT), ("m.yaml", model), ("log", "")]);
    let plugin = format!("--plugin=all=sh all.sh {version}");
    let args = [&["run", "m.yaml", "--format=json", &plugin], sets].concat();
    let json = stormglass(dir.path(), &args, 0).0;
    (serde_json::from_str(&json).unwrap(), read(&dir, "log"))
}

/// The words of each request with this verb, after its object and call.
fn requests(log: &str, verb: &str) -> Vec<String> {
    let own = log.lines().filter(|line| line.starts_with(verb));
    let rest = own.map(|line| line.splitn(4, ' ').last().unwrap());
    rest.map(|words| words.replace("00000000", "")).collect()
}

// Times are in tenths of a second.
#[test]
fn a_server_shows_the_request_its_user_and_the_queue() {
    let log = run(MODEL, 2, &[AT_SERVER]).1;
    let admits = [
        "10 0 db.read 0 3 60 1 10 0 0",
        "20 0 db.read 0 3 70 2 20 0 0",
        // The second call of the first user has the rest of that user's deadline. The second user has just got the worker.
        "25 0 db.read 0 3 70 1 10 0 0",
        "30 0 db.read 0 3 80 3 30 1 5",
    ];
    assert_eq!(requests(&log, "admit")[..4], admits);
    let ends = ["25 0 success 0", "40 0 success 5", "55 0 success 15"];
    assert_eq!(requests(&log, "end")[..3], ends);
}

#[test]
fn a_caller_shows_the_deadline_of_an_outer_layer_and_no_queue() {
    let log = run(MODEL, 2, &[AT_CALLER]).1;
    let admits = requests(&log, "admit");
    assert_eq!(admits[0], "10 0 db.read 0 3 60 1 10 - -");
    assert_eq!(admits[2], "25 0 db.read 0 3 70 1 10 - -");
    assert_eq!(requests(&log, "end")[0], "25 0 success -");
}

#[test]
fn version_1_gets_no_more_words() {
    for place in [AT_SERVER, AT_CALLER] {
        let log = run(MODEL, 1, &[place]).1;
        assert_eq!(requests(&log, "admit")[0], "10 0");
        assert_eq!(requests(&log, "end")[0], "25 0 success");
    }
}

#[test]
fn a_plugin_that_passes_everything_changes_nothing() {
    let model = "
run: {duration: 10s, warmup: 0s, replications: 1}
policies: {call: [deadline: 5s]}
services:
  db: {instances: 2, balancer: random, admission: [admission_control: {}],
       endpoints: {read: [compute: {exponential: {mean: 40ms}}]}}
workloads: {users: {target: db.read, policy: call, arrivals: {poisson: {rate: 40/s}}}}
faults: [{at: 1s, errors: {service: db, ratio: 30%}}]";
    let first =
        "--set=services.db.admission=[custom: {implementation: all}, admission_control: {}]";
    let without = run(model, 2, &[]).0;
    assert!(without["workloads"]["users"]["failed"]["rejected"].as_u64() > Some(0));
    for place in [first, AT_CALLER] {
        assert_eq!(run(model, 2, &[place]).0["workloads"], without["workloads"]);
    }
}
