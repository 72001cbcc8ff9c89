//! An error budget pays only for incidents that are known to end.

use crate::support::ask;

/// 99.9 % of 30 days allow 2,592 s of failure, which no run of a minute uses up.
#[test]
fn an_error_budget_pays_only_for_incidents_that_end() {
    let errors = |time: &str| format!("[{{{time}, errors: {{service: api, ratio: 50%}}}}]");
    let passing = errors("at: 20s, for: 10s");
    let peak = "[{at: 0s, rate: 100/s}, {at: 22s, rate: 200/s}, {at: 28s, rate: 100/s}]";
    for (fails, faults, rate, verdict) in [
        ("50%", "[]", "100/s", "missed"),
        ("0%", &passing, "100/s", "met"),
        ("1%", &passing, "100/s", "missed"),
        ("0%", &errors("at: 50s"), "100/s", "missed"),
        ("0%", &errors("at: 50s, for: 1h"), "100/s", "missed"),
        ("0%", &errors("mtbf: 9s, mttr: 1s"), "100/s", "missed"),
        // Too few requests are left to show 99.9 %.
        ("0%", &errors("at: 1s, for: 58s"), "100/s", "unclear"),
        // Every peak might fail as this one does.
        ("0%", &passing, peak, "unclear"),
    ] {
        let model = format!(
            "run: {{duration: 60s, replications: 4}}
slo: {{availability: 99.9%, period: 30d}}
services: {{api: {{workers: 10, endpoints: {{get: [compute: 5ms, fail: {fails}]}}}}}}
workloads: {{users: {{target: api.get, arrivals: {{poisson: {{rate: {rate}}}}}}}}}
faults: {faults}"
        );
        let run = ask(&model, "run", "", 0);
        let compared = ask(
            &model,
            "compare",
            "--with  run.work=1  --replications  4",
            0,
        );
        let verdicts = [&run["slo"][0], &compared["settings"][0]["objectives"]];
        assert_eq!(verdicts.map(|slo| &slo["verdict"]), [verdict; 2], "{model}");
        if verdict == "missed" {
            ask(&model, "run", "--fail-on  slo", 3);
        }
    }
}

/// After a pause of 10 s at a utilization of 80 %, the backlog drains in 40 s. Until 1 s of it is left, requests time out.
#[test]
fn a_run_that_ends_just_after_its_recovery_cannot_tell() {
    let model = "
slo: {availability: 99%, period: 30d}
policies: {client: [timeout: 1s]}
services: {db: {endpoints: {get: [compute: 10ms]}}}
workloads: {users: {target: db.get, policy: client, arrivals: {deterministic: {rate: 80/s}}}}
faults: [{at: 10s, for: 10s, pause: {service: db}}]";
    for (duration, verdict) in [("50s", "missed"), ("70s", "unclear"), ("3m", "met")] {
        let run = ask(
            model,
            "run",
            &format!("--replications  2  --duration  {duration}"),
            0,
        );
        assert_eq!(run["slo"][0]["verdict"], verdict, "{duration}");
    }
}
