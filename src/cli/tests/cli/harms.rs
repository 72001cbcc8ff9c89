//! Nothing is met while users lose. Each model in `harms/` has a loss that its figures hide.

use crate::fixtures::review_harms::STANDBY;
use crate::support::{ask, assert_near, folder, json_of, stormglass};
use serde_json::{Value, json};

macro_rules! model {
    ($name:literal) => {
        include_str!(concat!("harms/", $name, ".yaml"))
    };
}

fn objective<'a>(list: &'a Value, metric: &str) -> &'a Value {
    let is_it = |it: &&Value| {
        format!(
            "{}.{}",
            it["workload"].as_str().unwrap(),
            it["objective"].as_str().unwrap()
        ) == metric
    };
    let found = list.as_array().unwrap().iter().find(is_it);
    found.unwrap_or_else(|| panic!("no {metric} in {list:#}"))
}

#[test]
fn users_who_hang_miss_their_objectives_in_every_question() {
    let model = model!("users_hang");
    let run = ask(model, "run", "", 0);
    assert_eq!(
        objective(&run["slo"], "staff.availability")["verdict"],
        "missed"
    );
    assert_eq!(objective(&run["slo"], "staff.hanging")["value"], 1.0);
    assert_eq!(ask(model, "size", "", 0)["outcome"], "no_number_is_enough");
    let experiment = "model: m.yaml\nvary: {services.api.instances: [1, 2]}\n";
    let dir = folder(&[("m.yaml", model), ("e.yaml", experiment)]);
    let (out, _) = stormglass(dir.path(), "tune e.yaml --minimize cost --format json", 0);
    assert_eq!(
        serde_json::from_str::<Value>(&out).unwrap()["outcome"],
        "nothing_meets"
    );
}

#[test]
fn lost_messages_are_late_for_ever_and_harm_unless_they_are_allowed() {
    let model = model!("dead_letters");
    let run = ask(model, "run", "--fail-on  slo", 3);
    assert_eq!(
        objective(&run["slo"], "queues.work.delay.p90")["verdict"],
        "missed"
    );
    assert_eq!(objective(&run["slo"], "queues.work.lost")["value"], 0.75);
    // Without an objective it is harm, and the exit code stays.
    let run = ask(
        model,
        "run",
        "--set  slo={availability: 90%}  --fail-on  slo",
        0,
    );
    assert_eq!(
        objective(&run["slo"], "queues.work.lost")["verdict"],
        "missed"
    );
    for (share, verdict, code) in [("90%", "met", 0), ("50%", "missed", 3)] {
        let args = format!("--set  slo={{queues: {{work: {{lost: {share}}}}}}}  --fail-on  slo");
        assert_eq!(ask(model, "run", &args, code)["slo"][0]["verdict"], verdict);
    }
    let with =
        "--with  worse: queues.work.max_deliveries=1  --with  better: queues.work.prefetch=1";
    let compared = ask(model, "compare", with, 0);
    let all = compared["differences"].as_array().unwrap().iter();
    let lost = Vec::from_iter(all.filter(|it| it["metric"] == "queues.work.lost"));
    assert!(
        lost.len() == 2 && lost.iter().all(|it| it["verdict"] == it["setting"]),
        "{lost:#?}"
    );
    let (page, _) = stormglass(folder(&[("m.yaml", model)]).path(), "run m.yaml", 0);
    assert!(
        Vec::from_iter(page.split_whitespace())
            .join(" ")
            .contains("its admission control sheds load"),
        "{page}"
    );
}

#[test]
fn a_queue_without_messages_is_not_met() {
    let verdict = |args| ask(model!("clips"), "run", args, 0)["slo"][0]["verdict"].clone();
    assert_eq!(
        verdict("--set  faults=[{at: 0s, crash: {service: upload}}]"),
        "missed"
    );
    assert_eq!(
        verdict("--set  services.upload.endpoints.put=[{compute: 1ms}]"),
        "unclear"
    );
}

#[test]
fn wrong_orders_can_have_an_objective() {
    // A fifth of the charges fail after their write, so about a fifth of the orders are charged again.
    let twice = "--set  services.pay.endpoints.charge=[{write: ledger.charged}, {fail: 20%}]  --replications  4";
    let run = ask(model!("shipping"), "run", twice, 0);
    assert_near(&objective(&run["slo"], "orders.wrong")["value"], 0.2, 0.15);
    for (share, code) in [("30%", 0), ("10%", 3)] {
        let args = format!("{twice}  --set  slo={{orders: {{wrong: {share}}}}}  --fail-on  slo");
        assert_eq!(
            ask(model!("shipping"), "run", &args, code)["slo"]
                .as_array()
                .unwrap()
                .len(),
            1
        );
    }
    let dir = folder(&[("m.yaml", model!("mail"))]);
    let (_, error) = stormglass(dir.path(), "check m.yaml --set slo.orders.wrong=1%", 2);
    assert!(error.contains("the model follows no orders"), "{error}");
}

#[test]
fn every_saga_whose_undo_fails_is_stuck() {
    let dir = folder(&[("m.yaml", model!("undo"))]);
    let run = json_of(&dir, "run m.yaml --duration 3m --out out");
    let sagas = &run["transactions"]["booking.make"];
    assert!(
        sagas["stuck"].as_u64() > Some(20) && sagas["stuck"] == sagas["aborted"],
        "{sagas}"
    );
    let (page, _) = stormglass(dir.path(), "explain out --no-fixes", 0);
    assert!(page.contains("`money.return` failed"), "{page}");
    // An undo that fails now and then ends.
    let sometimes = "--set  services.money.endpoints.return.1.fail=30%  --replications  8";
    assert_eq!(ask(model!("undo"), "run", sometimes, 0)["slo"], json!([]));
}

#[test]
fn a_backlog_that_grows_is_not_met() {
    let run = ask(
        model!("mail"),
        "run",
        "--set  services.mailer.instances=5  --replications  8",
        0,
    );
    // 2 of 22 messages a second are not served.
    assert_near(
        &objective(&run["slo"], "queues.mail.growth")["value"],
        2.0 / 22.0,
        0.3,
    );
    assert_ne!(
        objective(&run["slo"], "queues.mail.delay.p99")["verdict"],
        "met"
    );
}

#[test]
fn a_stable_queue_without_timeouts_fails_no_request() {
    let model = "run: {duration: 20s, replications: 40}
services: {s: {workers: 1, endpoints: {e: [{compute: {exponential: {mean: 10ms}}}]}}}
workloads: {w: {target: s.e, arrivals: {poisson: {rate: 85/s}}}}";
    assert_eq!(ask(model, "run", "", 0)["workloads"]["w"]["unanswered"], 0);
}

#[test]
fn rare_episodes_widen_the_interval() {
    // All four are down with a probability of 0.1^4.
    let run = ask(model!("rare_episodes"), "run", "", 0);
    let within = &run["within_run"]["metrics"]["w.availability"];
    assert!(within["low"].as_f64() <= Some(0.9999), "{within}");
}

#[test]
fn instances_that_only_trade_places_are_no_change() {
    // Each zone is one node with one instance of `web`, so the two models are mirror images.
    let args = "--set  zones={a: {nodes: 1}, b: {nodes: 1}}  --set  services.pricing.zones=[a]  --under-faults  \
                --with  services.pricing.zones=[b]";
    let change = ask(model!("fallback"), "compare", args, 0);
    assert!(
        change["outcome"] == "same" || change["outcome"] == "unclear",
        "{}",
        change["cases"][0]
    );
    assert!(
        change["warnings"]
            .to_string()
            .contains("instances have moved")
    );
}

#[test]
fn a_wrong_order_is_worse_if_it_is_reported_as_done() {
    // While `pay` is down, orders are half done either way.
    let steps = |optional| {
        format!("book=[{{call: seat.hold}}, {{call: pay.charge, optional: {optional}}}]")
    };
    let args = format!(
        "--set  services.booking.endpoints.{}  --with  services.booking.endpoints.{}  --under-faults  --max-replications  8",
        steps(false),
        steps(true)
    );
    assert_eq!(
        ask(model!("booking"), "compare", &args, 3)["cases"][0]["figures"][0]["metric"],
        "orders.lost"
    );
}

#[test]
fn a_reservation_that_expires_before_the_commit_loses_its_order() {
    let model =
        model!("booking").replace("two_phase_commit", "tcc\n            reserved_for: 200ms");
    let run = ask(
        &model,
        "run",
        "--set  services.pay.endpoints.charge.0.compute=300ms  --load  2/s",
        0,
    );
    let count = |key: &str| run["orders"][key].as_u64().unwrap();
    assert!(
        count("lost") > 50 && count("confirmed") == 0,
        "{}",
        run["orders"]
    );
}

#[test]
fn lost_writes_are_an_incident_and_a_harm() {
    let model = model!("split_brain");
    for lag in ["", "--set  services.kv.replication.lag=null"] {
        let run = ask(
            model,
            "run",
            &format!("--fail-on  unclear  --replications  4  {lag}"),
            3,
        );
        assert_eq!(
            objective(&run["slo"], "groups.kv.lost_writes")["verdict"],
            "missed"
        );
    }
    let group = &ask(model, "run", "--fail-on  slo  --replications  1", 0)["groups"]["kv"];
    let lost = group["lost_writes"]["count"].as_f64().unwrap();
    // Each write is acknowledged, and 20 a second reach the old primary from 10 s on, until it steps down.
    assert!(lost > 20.0 * 8.0, "{group}");
    let share = lost / group["acknowledged"].as_f64().unwrap();
    assert_near(&group["lost_writes"]["share"]["mean"], share, 1e-9);

    let incident = &ask(model, "explain", "--no-fixes  --set  run.replications=1", 0)["diagnosis"]
        ["incidents"][0];
    assert_eq!(incident["symptom"], "lost_writes");
    assert_eq!(incident["affected"], lost);
    let (page, _) = stormglass(
        folder(&[("m.yaml", model)]).path(),
        "run m.yaml --replications 1",
        0,
    );
    assert!(page.starts_with("FAIL") || page.starts_with('✗'), "{page}");
    assert!(page.contains(&format!(" {lost} ")), "{page}");

    let stated = |limit: &str, code| {
        let args =
            format!("--fail-on  slo  --replications  1  --set  slo.groups.kv.lost_writes={limit}");
        objective(
            &ask(model, "run", &args, code)["slo"],
            "groups.kv.lost_writes",
        )
        .clone()
    };
    assert_eq!(stated("0%", 3)["verdict"], "missed");
    assert_near(&stated("90%", 0)["value"], share, 1e-9);
}

#[test]
fn an_slo_for_lost_writes_needs_a_standby_with_a_lag() {
    let dir = folder(&[("m.yaml", model!("split_brain"))]);
    let (_, errors) = stormglass(
        dir.path(),
        "check m.yaml --set slo.groups.watch.lost_writes=0%",
        2,
    );
    assert!(
        errors.contains("services.watch.replication.lag"),
        "{errors}"
    );
}

/// With a longer `down_after`, no failover happens.
#[test]
fn lost_writes_are_lasting_harm_in_the_ranking() {
    let compared = ask(
        model!("split_brain"),
        "compare",
        "--with  services.kv.replication.down_after=30s",
        0,
    );
    assert_eq!(compared["ranking"]["settings"][0]["name"], "B");
    let lead = &compared["ranking"]["decision"]["lead"];
    assert_eq!(lead["evidence"]["metric"], "groups.kv.lost_writes");
}

/// One write comes every 100 ms.
#[test]
fn writes_that_are_lost_in_the_warm_up_count() {
    let model = STANDBY.replace("poisson: {rate: 30/s}", "deterministic: {rate: 10/s}");
    let args = "--set  run.warmup=20s  --set  faults=[{at: 5050ms, crash: {instance: db-1}}]";
    let found = ask(&model, "run", &format!("--replications  1  {args}"), 0);
    assert_eq!(found["groups"]["db"]["lost_writes"]["count"], 5);
}
