//! Workers of job queues, and what is no request of a user.

use super::{CLIENT, SERVER, has, part, span};
use crate::common::imported;

const WEB: &str = r#""service.name":"web""#;
const WORKER: &str = r#""service.name":"worker""#;

/// Ten requests a second, each with a job: three in four are of one kind. The worker polls Redis meanwhile.
fn jobs() -> String {
    let (queue, redis) = (
        r#""messaging.destination":"celery""#,
        r#""db.system":"redis""#,
    );
    let spans = (1..=40).flat_map(|at: usize| {
        let times = |times: [f64; 2]| times.map(|time| time + 100.0 * at as f64);
        let job = if at.is_multiple_of(4) {
            "run/mail"
        } else {
            "run/index"
        };
        [
            span(
                WEB,
                [at, 1, 0],
                ("POST /edit", SERVER),
                times([0.0, 5.0]),
                "",
            ),
            span(
                WEB,
                [at, 2, 1],
                ("apply_async", 4),
                times([2.0, 3.0]),
                queue,
            ),
            span(WORKER, [at, 3, 2], (job, 5), times([7.0, 30.0]), queue),
            span(
                WORKER,
                [100 + at, 1, 0],
                ("BRPOP", CLIENT),
                times([31.0, 99.0]),
                redis,
            ),
            span(
                WORKER,
                [200 + at, 1, 0],
                ("getNextJob", 1),
                times([31.0, 99.0]),
                "",
            ),
        ]
    });
    spans.collect()
}

fn with_worker(keys: &str) -> (String, String) {
    let compose = format!(
        "services:\n  web: {{build: a, cpuset: '0'}}\n  worker: {{build: a, cpuset: '0', {keys}}}\n"
    );
    imported(&[("spans.jsonl", &jobs()), ("compose.yaml", &compose)])
}

#[test]
fn a_worker_that_polls_is_no_user() {
    let (model, notes) = imported(&[("spans.jsonl", &jobs())]);
    assert_eq!(model.matches("target: ").count(), 1, "{model}");
    has(
        &notes,
        &[
            "worker.BRPOP (40)",
            "worker.getNextJob (40)",
            "background work",
        ],
    );
}

#[test]
fn each_message_is_one_job_of_its_kind() {
    let (model, _) = imported(&[("spans.jsonl", &jobs())]);
    has(&model, &["celery: {consumer: worker.celery}"]);
    has(&part(&model, "worker"), &["weight: 30", "weight: 10"]);
}

#[test]
fn publishing_and_delivering_on_one_machine_are_work() {
    let (model, _) = with_worker("");
    has(
        &part(&model, "web"),
        &["compute: 1ms  # measured: 40 requests\n        - publish"],
    );
    has(
        &part(&model, "worker"),
        &["compute: 4ms  # measured: the work of a request outside"],
    );
}

#[test]
fn a_worker_has_the_concurrency_of_its_command() {
    for (options, lines) in [
        ("--concurrency=3", &["workers: 3  # declared"][..]),
        ("--autoscale=10,2", &["workers: 10  # declared"]),
        (
            "-P threads -c 6",
            &["workers: 6  # declared", "cores: 1  # declared"],
        ),
        ("--pool=solo -c 6", &["workers: 1  #"]),
        ("", &["workers: {assumed"]),
    ] {
        let (model, _) = with_worker(&format!("command: 'celery -A app worker {options}'"));
        has(&part(&model, "worker"), lines);
    }
    let (model, _) = with_worker("command: node worker.js, environment: {JOB_CONCURRENCY: 4}");
    has(&model, &["prefetch: 4  # declared"]);
}

/// A request with this attribute every 100 ms, for 10 s.
fn sampled(tags: &str) -> String {
    let request = |at: usize| {
        let start = 100.0 * at as f64;
        span(
            WEB,
            [at + 1, 1, 0],
            ("GET /", SERVER),
            [start, start + 5.0],
            tags,
        )
    };
    imported(&[("spans.jsonl", &(0..=100).map(request).collect::<String>())]).0
}

#[test]
fn a_sample_of_jaeger_counts_by_its_probability() {
    let model = sampled(r#""sampler.type":"probabilistic","sampler.param":0.25"#);
    has(&model, &["rate: 40.4/s}}  # measured"]);
    let model = sampled(r#""sampler.type":"ratelimiting","sampler.param":0.25"#);
    has(&model, &["rate: 10.1/s}}  # assumed"]);
}

#[test]
fn the_connections_of_a_load_generator_are_no_measured_workers() {
    let mut random = fastrand::Rng::with_seed(3);
    let (mut free, mut now) = ([0.0_f64; 4], 0.0_f64);
    let spans = (1..=500).map(|trace| {
        now -= (1.0 - random.f64()).ln() * 6.0;
        let connection = free.iter_mut().min_by(|a, b| a.total_cmp(b)).unwrap();
        let start = now.max(*connection);
        *connection = start + 20.0;
        span(
            WEB,
            [trace, 1, 0],
            ("GET /", SERVER),
            [start, start + 20.0],
            "",
        )
    });
    let (model, _) = imported(&[("spans.jsonl", &spans.collect::<String>())]);
    has(
        &model,
        &[
            "workers: {assumed: 4, between: [4, ",
            "its callers' connections",
        ],
    );
}
