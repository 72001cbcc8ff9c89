//! The `transaction` step: its keys and defaults, and which protocol takes which key.

use super::{complaint, model, ms};
use clock::Duration;
use stormglass_model::*;

/// A model in which `order.create` runs a transaction with these keys.
fn around(keys: &str) -> String {
    format!(
        "services: {{order: {{endpoints: {{create: [{{transaction: {{{keys}}}}}], put: []}}}}, \
                     stock: {{endpoints: {{take: [], give: []}}}}, \
                     money: {{endpoints: {{pay: [{{compute: 1ms}}]}}}}}}\n\
         workloads: {{w: {{target: order.create, batch: {{size: 1}}}}}}\n"
    )
}

fn transaction(keys: &str) -> Transaction {
    let model = model(&around(keys));
    match &model.services[0].endpoints[0].steps[..] {
        [Step::Transaction(transaction)] => (**transaction).clone(),
        other => panic!("{other:?}"),
    }
}

fn target(service: usize, endpoint: usize) -> Target {
    Target { service, endpoint }
}

fn part(work: Target) -> Participant {
    Participant {
        undo_on: policy::OutcomeSet::NONE,
        keys: None,
        policy: None,
        work,
        undo: None,
        confirm: None,
    }
}

#[test]
fn defaults_of_absent_keys() {
    let found =
        transaction("protocol: two_phase_commit, participants: [stock.take, {work: money.pay}]");
    assert_eq!(
        found,
        Transaction {
            protocol: TransactionProtocol::TwoPhaseCommit { cooperative: false },
            participants: vec![part(target(1, 0)), part(target(2, 0))],
            coordinator: None,
            prepare_timeout: ms(1000),
            retry_interval: ms(500),
            force: Distribution::Constant(Duration::ZERO),
            keys: TransactionKeys::OfRequest,
            on_conflict: OnConflict::Abort,
            lock_timeout: None,
        }
    );
}

#[test]
fn every_key_is_read() {
    let found = transaction(
        "protocol: two_phase_commit, participants: [order.put, stock.take, stock.take], \
         coordinator: money, prepare_timeout: 200ms, retry_interval: 50ms, force: 2ms, \
         keys: {count: 100, zipf: 0.9, each: 2}, on_conflict: wait, cooperative: true",
    );
    assert_eq!(
        found,
        Transaction {
            protocol: TransactionProtocol::TwoPhaseCommit { cooperative: true },
            participants: vec![part(target(0, 1)), part(target(1, 0)), part(target(1, 0))],
            coordinator: Some(2),
            prepare_timeout: ms(200),
            retry_interval: ms(50),
            force: Distribution::Constant(ms(2)),
            keys: TransactionKeys::Drawn {
                count: 100,
                zipf: 0.9,
                each: 2
            },
            on_conflict: OnConflict::Wait,
            lock_timeout: None,
        }
    );
}

#[test]
fn a_set_reaches_into_a_transaction() {
    let text = around("protocol: two_phase_commit, participants: [stock.take]");
    let set = "services.order.endpoints.create.0.transaction.prepare_timeout=7ms";
    let sets = [set.parse().expect("a set")];
    let model = read(&text, "model.yaml", &(), &sets)
        .expect("a model")
        .model;
    let Step::Transaction(found) = &model.services[0].endpoints[0].steps[0] else {
        panic!("the step is there");
    };
    assert_eq!(found.prepare_timeout, ms(7));
}

#[test]
fn invalid_combinations_are_refused() {
    let two = "protocol: two_phase_commit, participants: ";
    for (keys, word) in [
        (format!("{two}[]"), "this list needs at least 1 entry"),
        (format!("{two}[stock.tak]"), "did you mean `take`?"),
        (
            "participants: [stock.take]".into(),
            "`protocol`, `preset` is required",
        ),
        (
            "preset: postgres, participants: [stock.take], coordinator: money".into(),
            "`coordinator` needs",
        ),
        (
            "preset: postgres, participants: [stock.take], recovery: {}".into(),
            "`every` is missing",
        ),
        (
            "protocol: two_phase_comit, participants: [stock.take]".into(),
            "did you mean `two_phase_commit`?",
        ),
        (
            "protocol: saga, participants: [{work: stock.take, undo: money.pay}]".into(),
            "this must be an endpoint of `stock`, which does the work",
        ),
        (
            "protocol: saga, participants: [stock.take], coordinator: money".into(),
            "`coordinator` needs `protocol: two_phase_commit`",
        ),
        (
            "protocol: tcc, participants: [stock.take], cooperative: true".into(),
            "`cooperative` needs `protocol: two_phase_commit`",
        ),
        (
            format!("{two}[stock.take], reserved_for: 3s"),
            "`reserved_for` needs `protocol: tcc`",
        ),
        (
            format!("{two}[stock.take], prepare_timeout: 0s"),
            "expected a duration above 0",
        ),
        (
            format!("{two}[stock.take], coordinator: mony"),
            "did you mean `money`?",
        ),
        (
            format!("{two}[stock.take], keys: {{zipf: 1}}"),
            "`count` is missing",
        ),
        (
            format!("{two}[stock.take], on_conflict: queue"),
            "unknown `on_conflict` mode `queue` (allowed are `abort`, `wait`, `race`)",
        ),
    ] {
        let found = complaint(&around(&keys));
        assert!(found.contains(word), "{keys}:\n{found}");
    }
}

#[test]
fn a_cycle_of_transactions_never_ends() {
    let text = "\
services:
  order:
    endpoints:
      create: [{transaction: {protocol: two_phase_commit, participants: [stock.take]}}]
  stock:
    endpoints:
      take: [{transaction: {protocol: two_phase_commit, participants: [order.create]}}]
workloads: {w: {target: order.create, batch: {size: 1}}}
";
    let found = complaint(text);
    let expected = "this call never ends: order.create → stock.take → order.create";
    assert!(found.contains(expected), "{found}");
    // A step that can fail is enough.
    model(&text.replace("take: [{", "take: [{fail: 50%}, {"));
}

#[test]
fn the_policy_of_a_step_has_no_fallback() {
    let text = around("protocol: saga, participants: [{work: stock.take, policy: p}]");
    model(&format!("{text}\npolicies: {{p: [timeout: 1s]}}"));
    assert!(
        complaint(&format!("{text}\npolicies: {{p: [fallback: {{}}]}}")).contains("`fallback`")
    );
}
