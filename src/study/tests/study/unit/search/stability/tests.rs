use crate::unit::testing;
use clock::Duration;
use model::Model;
use search::stability::runner::MapRunner;
use search::stability::*;
use trials::bench::ModelBench;
use trials::progress::Progress;

/// A database for 300/s that also serves requests whose callers have given up, and callers that give up after a
/// second and try once more. While it is paused for ten seconds, each request adds two attempts to the queue.
/// Every request costs two attempts until the queue is empty, and it shrinks only if twice the load is below
/// 300/s, which means under 150/s.
fn database(attempts: u32, seconds: u32) -> Model {
    testing::model(&database_text(attempts, seconds))
}

fn database_text(attempts: u32, seconds: u32) -> String {
    format!(
        "name: database\nrun: {{duration: {seconds}s, seed: 3}}\n\
         policies:\n  client: [{{retry: {{attempts: {attempts}, backoff: 0s}}}}, {{timeout: 1s}}]\n\
         services:\n  db: {{endpoints: {{get: [{{compute: {{exponential: {{mean: 3.333333ms}}}}}}]}}}}\n\
         workloads:\n  users: {{target: db.get, policy: client, arrivals: {{poisson: {{rate: 100/s}}}}}}\n\
         faults:\n  - {{at: 20s, for: 10s, pause: {{service: db}}}}\n"
    )
}

fn plan(loads: &[f64]) -> StabilityPlan {
    StabilityPlan {
        workload: None,
        loads: loads.to_vec(),
        points: 0,
        triggers: Vec::new(),
        vary: None,
        replications: 1,
        seed: None,
        healthy: 0.9,
        within: 0.03,
    }
}

fn one(model: &Model, plan: &StabilityPlan) -> Stability {
    stability(&[(String::new(), model.clone())], plan, &Progress::new()).unwrap()
}

/// The cells of a trigger that are in the map.
fn mapped(trigger: &TriggerRecord) -> Vec<&Cell> {
    trigger.cells.iter().filter(|it| !it.searched).collect()
}

#[test]
fn the_hidden_capacity_of_a_database_with_one_retry() {
    let found = one(&database(2, 700), &plan(&[60.0, 220.0]));
    let setting = &found.settings[0];
    let hidden = setting.hidden_capacity;
    let (low, high) = (hidden.low.unwrap(), hidden.high.unwrap());
    assert!(low >= 140.0 && high <= 155.0, "{hidden:?}");
    assert!((hidden.value.unwrap() - 150.0).abs() <= 5.0, "{hidden:?}");
    // Without a trigger nearly all of the 300/s are served.
    let capacity = setting.capacity;
    assert!(
        capacity.low.unwrap() > 260.0 && capacity.high.unwrap() < 340.0,
        "{capacity:?}"
    );
    assert_eq!(setting.states, [State::Stable, State::Vulnerable]);
    let cells = mapped(&setting.triggers[0]);
    assert_eq!(cells[0].outcome, Outcome::Recovers);
    assert_eq!(cells[1].outcome, Outcome::Metastable);
    assert_eq!(cells[1].recovered, 0);
}

/// Doubling from 100/s and halving to 5 % takes at least six loads, or 24 runs.
#[test]
fn the_capacity_takes_all_replications_only_at_its_two_ends() {
    let (model, progress) = (database(1, 60), Progress::new());
    let plan = StabilityPlan {
        replications: 4,
        within: 0.05,
        ..plan(&[])
    };
    let runner = MapRunner {
        workloads: &[0],
        plan: &plan,
        bench: ModelBench::for_models(None, &progress),
    };
    let found = runner.capacity(&model, 100.0);
    let (low, high) = (found.boundary.low.unwrap(), found.boundary.high.unwrap());
    assert!(270.0 < low && high < 340.0, "{low} {high}");
    for cell in found
        .cells
        .iter()
        .filter(|it| [low, high].contains(&it.load))
    {
        let expected = if cell.load == low { 4 } else { 0 };
        assert_eq!((cell.replications, cell.recovered), (4, expected));
    }
    assert!(progress.finished() < 24, "{}", progress.finished());
}

/// At 60/s the pause leaves 600 first attempts and 540 retries, which shrink by 300 - 120 a second. An attempt is in time
/// if 300 are before it: after 840 / 180 s. The last one that is not fails a second later, at 5.67 s. The 120 that are left
/// then shrink by 300 - 60 a second, until 6.17 s. Windows are 0.2 s.
#[test]
fn the_time_to_recover_is_that_of_the_backlog() {
    let text = database_text(2, 48).replace("poisson", "deterministic");
    let text = text.replace("{exponential: {mean: 3.333333ms}}", "3.333333ms");
    let plan = StabilityPlan {
        within: 0.9,
        ..plan(&[60.0])
    };
    let found = one(&testing::model(&text), &plan);
    let time = mapped(&found.settings[0].triggers[0])[0].longest_s.unwrap();
    assert!((time - 6.17).abs() < 0.2, "{time}");
}

/// Without retries, nothing sustains the failure: a load that is served without a trigger is served again after
/// it. A short trigger has less effect than a long one.
#[test]
fn settings_and_lengths_of_the_trigger() {
    let settings = [2, 1].map(|attempts| (attempts.to_string(), database(attempts, 150)));
    let plan = StabilityPlan {
        triggers: vec![Duration::from_millis(200), Duration::from_secs(10)],
        vary: Some("policies.client.retry.attempts".into()),
        within: 0.2,
        ..plan(&[200.0, 400.0])
    };
    let found = stability(&settings, &plan, &Progress::new()).unwrap();
    let outcomes = |setting: usize, trigger: usize| -> Vec<Outcome> {
        let cells = mapped(&found.settings[setting].triggers[trigger]);
        cells.iter().map(|cell| cell.outcome).collect()
    };
    use Outcome::{Metastable, Overloaded, Recovers};
    assert_eq!(
        outcomes(0, 0),
        [Recovers, Overloaded],
        "200 ms are less than the timeout"
    );
    assert_eq!(outcomes(0, 1), [Metastable, Overloaded]);
    assert_eq!(outcomes(1, 1), [Recovers, Overloaded]);
    let states = |setting: usize| found.settings[setting].states.clone();
    assert_eq!(states(0), [State::Vulnerable, State::Overloaded]);
    assert_eq!(states(1), [State::Stable, State::Overloaded]);
    testing::matches_its_schema(&found);
}

#[test]
fn the_same_bytes_with_any_number_of_threads() {
    let model = testing::model(
        "run: {duration: 40s}\n\
         services: {db: {endpoints: {get: [{compute: {exponential: {mean: 50ms}}}]}}}\n\
         policies: {client: [{timeout: 500ms}]}\n\
         workloads: {users: {target: db.get, policy: client, arrivals: {poisson: {rate: 8/s}}}}\n\
         faults: [{at: 10s, for: 5s, pause: {service: db}}]\n",
    );
    let plan = StabilityPlan {
        points: 4,
        ..plan(&[])
    };
    let with =
        |threads| stormglass_study::to_json(&testing::on_threads(threads, || one(&model, &plan)));
    assert_eq!(with(1), with(3));
}

/// A service with enough capacity is down for 5 s: later requests are served immediately, at every load. The
/// numbers of requests that arrive and end in a window differ only by chance.
#[test]
fn noise_of_the_arrivals_is_no_failure() {
    let model = testing::model(
        "run: {duration: 3m, warmup: 10s}\nslo: {latency: {p99: 3s}}\npolicies: {p: [{timeout: 5s}]}\n\
         services: {s: {workers: 10000, endpoints: {e: [{wait: 300ms}]}}}\n\
         workloads: {users: {target: s.e, policy: p, arrivals: {poisson: {rate: 4/s}}}}\n\
         faults: [{at: 40s, for: 5s, crash: {service: s}}]\n",
    );
    let plan = StabilityPlan {
        replications: 4,
        within: 0.9,
        ..plan(&[2.0, 20.0, 50.0, 100.0, 200.0, 400.0])
    };
    let found = one(&model, &plan);
    for cell in mapped(&found.settings[0].triggers[0]) {
        assert_eq!(cell.outcome, Outcome::Recovers, "{cell:?}");
        assert_eq!(cell.longest_s, Some(0.0), "{cell:?}");
    }
}

/// If no load is too high without a trigger, higher loads are not tried with it either.
#[test]
fn the_search_ends_at_the_highest_load_without_a_trigger() {
    let model = testing::model(
        "run: {duration: 20s}\n\
         services: {s: {workers: 10000, endpoints: {e: [{wait: 10ms}]}}}\n\
         workloads: {users: {target: s.e, arrivals: {poisson: {rate: 2/s}}}}\n\
         faults: [{at: 5s, for: 1s, crash: {service: s}}]\n",
    );
    let plan = StabilityPlan {
        points: 2,
        within: 0.9,
        ..plan(&[])
    };
    let found = one(&model, &plan);
    let setting = &found.settings[0];
    assert_eq!(setting.capacity.high, None);
    let most = setting.capacity.low.unwrap() * BEYOND * 1.01;
    let cells = &setting.triggers[0].cells;
    assert!(cells.iter().all(|cell| cell.load <= most), "{cells:?}");
}
