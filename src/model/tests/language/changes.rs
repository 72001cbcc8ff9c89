//! Changes during the run: pushes of configuration, deployments, and the revisions of services that result.

use super::{SHELF, at, complaint, model, ms};
use stormglass_model::*;

/// Two services under one policy, and these sections.
fn with(sections: &str) -> String {
    format!(
        "policies: {{p: [{{timeout: 100ms}}]}}\n\
         services:\n  \
           front: {{workers: 4, endpoints: {{get: [{{compute: 1ms}}, {{call: back.get, policy: p}}]}}}}\n  \
           back: {{workers: 8, endpoints: {{get: [{{compute: 5ms}}]}}}}\n\
         workloads: {{w: {{target: front.get, batch: {{size: 1}}}}}}\n\
         {sections}\n"
    )
}

fn revision(model: &Model, service: usize, version: u32, config: u32) -> &Revision {
    let known = (service, version, config);
    let of = |e: &&Revision| (e.service, e.version, e.config) == known;
    model
        .revisions
        .iter()
        .find(of)
        .unwrap_or_else(|| panic!("no revision {known:?}"))
}

fn compute(steps: &[Step]) -> &Distribution {
    let Step::Compute(distribution, _) = &steps[0] else {
        panic!("{steps:?}");
    };
    distribution
}

#[test]
fn pushes_build_on_earlier_ones() {
    let model = model(&with(
        "config:\n  propagation: {poll: {interval: 10s}}\n  pushes:\n    \
         - {at: 20s, set: {services.back.endpoints.get.0.compute: 7ms}}\n    \
         - {at: 10s, set: {services.back.workers: 2}}\n    \
         - {at: 30s, back_to: 1}\n",
    ));
    let centre = model.config.as_ref().expect("a centre");
    let interval = ms(10_000);
    assert_eq!(centre.propagation, Propagation::Poll { interval });
    assert_eq!(centre.change_count(), 2);
    let pushed: Vec<_> = centre
        .pushes
        .iter()
        .map(|p| (p.at, p.config, p.label.as_str()))
        .collect();
    assert_eq!(
        pushed,
        [
            (at(10), 1, "services.back.workers = 2"),
            (at(20), 2, "services.back.endpoints.get.0.compute = 7ms"),
            (at(30), 1, "back to 1"),
        ]
    );
    // Only `back` is affected.
    let all: Vec<_> = model
        .revisions
        .iter()
        .map(|e| (e.service, e.version, e.config))
        .collect();
    assert_eq!(all, [(1, 0, 1), (1, 0, 2)]);
    let (first, second) = (revision(&model, 1, 0, 1), revision(&model, 1, 0, 2));
    assert_eq!((first.settings.workers, second.settings.workers), (2, 2));
    let five = Distribution::Constant(ms(5));
    let seven = Distribution::Constant(ms(7));
    assert_eq!(compute(&first.settings.endpoints[0].steps), &five);
    assert_eq!(compute(&second.settings.endpoints[0].steps), &seven);
    assert_eq!((first.slow, first.errors, first.corrupt), (1.0, 0.0, 0.0));
    // The model's own settings stay.
    assert_eq!(model.services[1].workers, 8);
}

#[test]
fn a_changed_policy_affects_every_service() {
    let model = model(&with(
        "config: {pushes: [{at: 1s, set: {policies.p.timeout: 10ms}}]}",
    ));
    assert_eq!(model.revisions.len(), 2);
    for revision in &model.revisions {
        assert_ne!(*revision.policies, *model.policies);
        assert_eq!(revision.settings, model.services[revision.service]);
    }
}

#[test]
fn a_config_fault_pushes_and_reverts() {
    let model = model(&with(
        "faults:\n  - {at: 5s, for: 2s, slow: {service: back, factor: 2}}\n  \
         - {at: 10s, for: 5s, config: {set: {services.back.workers: 1}}}\n",
    ));
    let centre = model.config.as_ref().expect("a centre of its own");
    assert_eq!(centre.pushes.len(), 1);
    assert_eq!(
        (centre.pushes[0].config, centre.pushes[0].fault),
        (1, Some(1))
    );
    let label = "services.back.workers = 1".to_owned();
    assert_eq!(model.faults[1].kind, FaultKind::Config { config: 1, label });
    assert_eq!(revision(&model, 1, 0, 1).settings.workers, 1);
}

#[test]
fn each_version_has_only_its_own_change() {
    let model = model(&with(
        "deployments:\n  \
         - {service: back, at: 2m, change: {slow: 3, errors: 5%}, strategy: {rolling: {batch: 2}}}\n  \
         - {service: back, at: 1m, change: {set: {services.back.workers: 2}, corrupt: 1%}, strategy: blue_green}\n\
         config: {pushes: [{at: 90s, set: {services.back.workers: 16}}]}",
    ));
    let order: Vec<_> = model
        .deployments
        .iter()
        .map(|d| (d.service, d.version, d.at))
        .collect();
    assert_eq!(order, [(1, 1, at(60)), (1, 2, at(120))]);
    let (batch, pause) = (2, ms(0));
    assert_eq!(
        model.deployments[1].strategy,
        Strategy::Rolling {
            batch,
            pause,
            is_ordered: false
        }
    );
    let shown = |version, config| {
        let e = revision(&model, 1, version, config);
        (e.settings.workers, e.slow, e.errors, e.corrupt)
    };
    assert_eq!(shown(1, 0), (2, 1.0, 0.0, 0.01));
    assert_eq!(shown(2, 0), (8, 3.0, 0.05, 0.0));
    assert_eq!(shown(0, 1), (16, 1.0, 0.0, 0.0));
    // The changes of a version come last.
    assert_eq!(shown(1, 1), (2, 1.0, 0.0, 0.01));
    assert_eq!(shown(2, 1), (16, 3.0, 0.05, 0.0));
    assert_eq!(model.revisions.len(), 5);
}

#[test]
fn rollbacks_are_read() {
    let model = model(&with(
        "stores: {orders: {owner: back}}\n\
         deployments:\n  - service: back\n    at: 1m\n    change: {errors: 20%}\n    rollback:\n      \
         mode: {manual: {notice: 3m}}\n      \
         detect: {error_rate: 5%, latency: {p99: 400ms}, over: 20s}\n      \
         restore: [orders]\n      verify: {for: 20s, interval: 2s}\n",
    ));
    let rollback = &model.deployments[0].rollback;
    let RollbackMode::Manual { notice, per_step } = &rollback.mode else {
        panic!("{rollback:?}");
    };
    assert_eq!(notice, &Distribution::Constant(ms(180_000)));
    assert_eq!(per_step, &Distribution::Constant(ms(120_000)));
    let (over, minimum) = (ms(20_000), 20);
    assert_eq!(
        rollback.detect,
        [
            Detector::ErrorRate {
                above: 0.05,
                over,
                minimum
            },
            Detector::Latency {
                quantile: 0.99,
                above: ms(400),
                over,
                minimum
            },
        ]
    );
    assert_eq!(rollback.restore, [0]);
    let verify = Verify {
        lasts: ms(20_000),
        interval: ms(2_000),
    };
    assert_eq!((rollback.verify, rollback.attempts), (Some(verify), 2));
}

/// Each is a model, and what the complaint about it has to say.
fn refuses<const N: usize>(cases: [(String, &str); N]) {
    for (text, words) in cases {
        let complaint = complaint(&text);
        assert!(
            complaint.contains(words),
            "{words} is not in\n{complaint}\nof\n{text}"
        );
    }
}

#[test]
fn invalid_pushes_are_reported_at_their_place() {
    let push = |set: &str| with(&format!("config: {{pushes: [{{at: 1s, set: {set}}}]}}"));
    refuses([
        (push("{}"), "this changes nothing"),
        (
            push("{run.seed: 3}"),
            "`run.seed` cannot change during the run",
        ),
        (
            push("{services.back.instances: 3}"),
            "cannot change during the run without `autoscale`",
        ),
        (push("{services.back.worker: 3}"), "did you mean `workers`?"),
        (push("{services.bakc.workers: 3}"), "did you mean `back`?"),
        (push("{services.back.workers: 0}"), "workers"),
        (
            push("{services.back.queue.discipline: lifo}"),
            "only the `capacity` of a queue",
        ),
        (
            push("{services.back.endpoints: {}}"),
            "only the steps of an endpoint",
        ),
        (
            push("{services.back.endpoints.got: []}"),
            "did you mean `get`?",
        ),
        (
            push("{services.back.endpoints.get: [{call: front.get}]}"),
            "this call never ends",
        ),
        (
            with("config: {pushes: [{at: 1s, back_to: 1}]}"),
            "no such configuration yet: the latest is 0",
        ),
        (
            with(
                "config: {pushes: [{at: 1s, set: {services.back.workers: 1}}, {at: 1s, back_to: 0}]}",
            ),
            "at the same time",
        ),
        (
            with("faults: [{mtbf: 10s, mttr: 5s, config: {set: {services.back.workers: 1}}}]"),
            "can only be applied once",
        ),
    ]);
}

#[test]
fn invalid_deployments_are_reported_at_their_place() {
    refuses([
        (
            with(
                "deployments: [{service: back, at: 1s, change: {set: {services.front.workers: 1}}}]",
            ),
            "a version of `back` cannot change `front`",
        ),
        (
            with("deployments: [{service: back, at: 1s, change: {}}]"),
            "`slow`",
        ),
        (
            with(
                "deployments: [{service: back, at: 1s, change: {slow: 2}, rollback: {mode: automatic}}]",
            ),
            "a rollback needs `detect`",
        ),
        (
            with(
                "deployments: [{service: back, at: 1s, change: {slow: 2}, \
                 rollback: {mode: automatic, detect: {error_rate: 5%}, replay: [shipments]}}]",
            ),
            "there is no queue `shipments`",
        ),
        (
            with(
                "deployments: [{service: back, at: 1s, change: {slow: 2}, \
                 rollback: {mode: automatic, detect: {burn_rate: {}}}}]",
            ),
            "`burn_rate` needs an error budget",
        ),
        (
            with(
                "queues: {mails: {consumer: back.get, broker: back}}\n\
                 deployments: [{service: back, at: 1s, change: {slow: 2}, strategy: blue_green}]",
            ),
            "its partitions cannot move",
        ),
        (
            with(
                "deployments: [{service: back, at: 1s, strategy: {rolling: {batch: 2, max_surge: 1}}}]",
            ),
            "`batch` and `max_surge` cannot be combined",
        ),
        (
            with(
                "deployments: [{service: back, at: 1s, strategy: {rolling: {max_unavailable: 0.5}}}]",
            ),
            "expected a number of instances or a percentage",
        ),
    ]);
}

#[test]
fn rolling_updates_round_as_kubernetes_does() {
    let strategy = |rolling: &str| {
        let strategy = format!("strategy: {{rolling: {{{rolling}}}}}");
        let text = format!("deployments: [{{service: back, at: 1m, {strategy}}}]");
        model(&with(&text)).deployments[0].strategy
    };
    let quarter = Portion::Share(0.25);
    assert_eq!(
        strategy("max_surge: 2, min_ready: 5s"),
        Strategy::RollingUpdate {
            max_surge: Portion::Count(2),
            max_unavailable: quarter,
            min_ready: ms(5_000),
        }
    );
    // The second is from `TestResolveFenceposts` of Kubernetes.
    for (share, of, up, down) in [(0.25, 10, 3, 2), (0.39, 10, 4, 3), (0.07, 100, 7, 7)] {
        let share = Portion::Share(share);
        assert_eq!((share.rounded_up(of), share.rounded_down(of)), (up, down));
    }
}

#[test]
fn a_deployment_without_a_change_is_a_restart() {
    let model = model(&with(
        "deployments:\n  \
         - {service: back, at: 1m}\n  \
         - {service: back, at: 2m, change: {slow: 3}}\n  \
         - {service: back, at: 3m, strategy: {rolling: {}}}",
    ));
    let all = model.deployments.iter().map(|d| (d.version, d.restart));
    assert_eq!(all.collect::<Vec<_>>(), [(0, true), (1, false), (1, true)]);
    assert_eq!(model.revisions.len(), 1);
    let rollback = "rollback: {mode: automatic, detect: {error_rate: 5%}}";
    let text = with(&format!(
        "deployments: [{{service: back, at: 1s, {rollback}}}]"
    ));
    let complaint = complaint(&text);
    assert!(complaint.contains("no version to roll back"), "{complaint}");
}

#[test]
fn pre_stop_is_shorter_than_grace() {
    let shutdown = |keys: &str| {
        with("").replace(
            "{workers: 8,",
            &format!("{{workers: 8, shutdown: {{{keys}}},"),
        )
    };
    let read = model(&shutdown("pre_stop: 5s"));
    let expected = Shutdown {
        pre_stop: ms(5_000),
        grace: ms(30_000),
    };
    assert_eq!(read.services[1].lifecycle.shutdown, expected);
    let complaint = complaint(&shutdown("pre_stop: 30s"));
    assert!(
        complaint.contains("must be shorter than `grace`"),
        "{complaint}"
    );
}

#[test]
fn sets_change_pushes_and_deployments() {
    let text = with(
        "config: {pushes: [{at: 1s, set: {services.back.workers: 2}}]}\n\
         deployments: [{service: back, at: 1m, change: {slow: 3}}]",
    );
    let sets = ["deployments.0.change.slow=5".parse().expect("a set")];
    let model = read(&text, "m.yaml", &SHELF, &sets).expect("a model").model;
    assert_eq!(revision(&model, 1, 1, 0).slow, 5.0);
}
