//! Simulated figures beside what theory, real servers or a user's own traces say.

use crate::measured::measurements;
use crate::request::request;
use crate::values::split_outside_brackets;
use crate::{Agreement, Answer, Error, ErrorKind, Job, Project, Question};
use model::{Model, Set};
use std::path::PathBuf;
use study::validation::{CheckedFigure, KnownAnswer};
use study::{Figure, Options, Progress, StudyError};

/// The models of the suite, by name.
const MODELS: &[(&str, &str)] = &[
    (
        "single_server",
        include_str!("../validation/single_server.yaml"),
    ),
    ("pool", include_str!("../validation/pool.yaml")),
    ("in_turn", include_str!("../validation/in_turn.yaml")),
    ("fork_join", include_str!("../validation/fork_join.yaml")),
    (
        "closed_loop",
        include_str!("../validation/closed_loop.yaml"),
    ),
    ("retries", include_str!("../validation/retries.yaml")),
    ("outages", include_str!("../validation/outages.yaml")),
    ("haproxy", include_str!("../validation/haproxy.yaml")),
    ("pgbouncer", include_str!("../validation/pgbouncer.yaml")),
    ("opossum", include_str!("../validation/opossum.yaml")),
    ("etcd", include_str!("../validation/etcd.yaml")),
    ("rabbitmq", include_str!("../validation/rabbitmq.yaml")),
    ("postgres", include_str!("../validation/postgres.yaml")),
    (
        "postgres_lock",
        include_str!("../validation/postgres_lock.yaml"),
    ),
    (
        "postgres_failover",
        include_str!("../validation/postgres_failover.yaml"),
    ),
    ("redis", include_str!("../validation/redis.yaml")),
    (
        "redis_partition",
        include_str!("../validation/redis_partition.yaml"),
    ),
    (
        "patroni_partition",
        include_str!("../validation/patroni_partition.yaml"),
    ),
    ("envoy", include_str!("../validation/envoy.yaml")),
    ("grpc", include_str!("../validation/grpc.yaml")),
    ("grpc_dns", include_str!("../validation/grpc_dns.yaml")),
    ("dubbo", include_str!("../validation/dubbo.yaml")),
    ("seata", include_str!("../validation/seata.yaml")),
    (
        "rabbitmq_stop",
        include_str!("../validation/rabbitmq_stop.yaml"),
    ),
    ("kubernetes", include_str!("../validation/kubernetes.yaml")),
    ("tower", include_str!("../validation/tower.yaml")),
    ("kafka", include_str!("../validation/kafka.yaml")),
    ("mosquitto", include_str!("../validation/mosquitto.yaml")),
    ("nginx", include_str!("../validation/nginx.yaml")),
    ("gunicorn", include_str!("../validation/gunicorn.yaml")),
    ("varnish", include_str!("../validation/varnish.yaml")),
    ("xa", include_str!("../validation/xa.yaml")),
    (
        "xa_coordinator",
        include_str!("../validation/xa_coordinator.yaml"),
    ),
    ("consul", include_str!("../validation/consul.yaml")),
    ("eureka", include_str!("../validation/eureka.yaml")),
    ("patroni", include_str!("../validation/patroni.yaml")),
    (
        "postgres_saga",
        include_str!("../validation/postgres_saga.yaml"),
    ),
    (
        "postgres_two_phase",
        include_str!("../validation/postgres_two_phase.yaml"),
    ),
];
const CASES: &str = include_str!("../validation/cases.csv");

request! {
    /// Compares simulated metrics with measurements. Without `against`, the project is not used: the models that come with
    /// stormglass are compared with queueing theory and real servers.
    ValidateRequest with flags {
        /// Traces or load tests of the system that the model describes, in any format that `import` reads.
        #[arg(value_name = "FILE", num_args = 1..)]
        against: Vec<PathBuf>,
    }
}

impl Question for ValidateRequest {
    type Result = Agreement;

    fn prepare(self, project: &Project) -> Result<Job<Agreement>, Error> {
        if self.against.is_empty() {
            if !project.sets.is_empty() {
                let why = "changes need a model, and traces to compare it with";
                return Err(Error::input(why).of_key("against"));
            }
            return Ok(Job::unsaved(Vec::new(), suite));
        }
        let input = project.input()?;
        let model = input.model(&project.sets)?.model;
        let (traced, steps) = measurements(&model, project, &self.against)?;
        let tested = input.model(&project.sets_and(steps.sets(&model)))?.model;
        let real_code = crate::real_code::of([&model]);
        Ok(Job::unsaved(input.warnings(), move |progress| {
            let mut found = Agreement::default();
            if !traced.is_empty() {
                found = Agreement::of(model, &traced, progress)?;
            }
            found.add_steps(&tested, &steps, progress)?;
            found.undecided.extend(steps.lines());
            if found.figures.is_empty() && !progress.is_stopped() {
                let files = if traced.is_empty() { "steps" } else { "traces" };
                let each = found.undecided.join("\n");
                let why =
                    format!("nothing can be compared: the {files} have too few requests\n{each}");
                return Err(Error::new(ErrorKind::TooFewRequests, why));
            }
            Ok(Answer::plain(found))
        })
        .with_real_code(real_code))
    }
}

/// A line of the suite: a model, its changes, and a figure of that run.
struct Case {
    model: String,
    changes: String,
    known: KnownAnswer,
    status: String,
}

fn cases() -> Vec<Case> {
    let mut table = csv::Reader::from_reader(CASES.as_bytes());
    let rows = table.records().map(|row| row.expect("it is a table"));
    let case = |row: csv::StringRecord| {
        let text = |column: usize| row[column].to_owned();
        let digits = |column: usize| row[column].trim_end_matches('%');
        let number = |column: usize| digits(column).parse::<f64>().expect("a number");
        Case {
            model: text(2),
            changes: text(3),
            status: text(9),
            known: KnownAnswer {
                group: text(0),
                what: text(1),
                metric: text(4),
                expected: number(5),
                spread: number(6),
                tolerance: number(7) / 100.0,
                source: text(8),
            },
        }
    };
    rows.map(case).collect()
}

/// Each model is run once with each of its changes.
fn suite(progress: &Progress) -> Result<Answer<Agreement>, Error> {
    let cases = cases();
    let runs = cases.chunk_by(|a, b| a.model == b.model && a.changes == b.changes);
    let runs: Vec<(Model, &[Case])> = runs
        .map(|cases| (shipped(&cases[0].model, &cases[0].changes), cases))
        .collect();
    for (Model { run, .. }, _) in &runs {
        progress.reserve(run.duration.saturating_mul(run.replications.into()));
    }
    let mut agreement = Agreement::default();
    for (model, cases) in &runs {
        let record = study::run(model, &Options::default(), progress);
        // The figures of a part of a run say nothing.
        if progress.is_stopped() {
            break;
        }
        let record = record?;
        for Case { known, status, .. } in *cases {
            let missing = || Error::bug(format!("no metric `{}`", known.metric));
            let figure = by_failures(known.clone().beside(&record).ok_or_else(missing)?);
            match &**status {
                "input" => agreement.repeated_inputs.push(agreement.figures.len()),
                "missed" if !figure.agrees() => {
                    agreement.known_misses.push(agreement.figures.len())
                }
                _ => {}
            }
            agreement.figures.push(figure);
        }
    }
    if agreement.figures.is_empty() {
        return Err(StudyError::Stopped.into());
    }
    Ok(Answer::plain(agreement))
}

/// Turns an availability or a commit rate above a half into the share that fails. Otherwise 99 % would be within 10 % of 91 %.
fn by_failures(mut figure: CheckedFigure) -> CheckedFigure {
    let known = &mut figure.known;
    if known.group == "server"
        && (Figure::of_metric(&known.metric) == Some(Figure::Availability)
            || known.metric.ends_with(".commit_rate"))
        && known.expected > 0.5
    {
        known.metric = format!("1 - {}", known.metric);
        known.expected = 1.0 - known.expected;
        figure.simulated = figure.simulated.map(|share| 1.0 - share);
    }
    figure
}

/// A model of the suite with its changes made.
fn shipped(name: &str, changes: &str) -> Model {
    let found = MODELS.iter().find(|(known, _)| *known == name);
    let (_, text) = found.expect("the suite names its own models");
    // A change may have spaces within brackets.
    let changes = split_outside_brackets(changes, ' ').filter(|change| !change.is_empty());
    let sets = changes.map(|change| change.parse().expect("a change is PATH=VALUE"));
    let sets: Vec<Set> = sets.collect();
    let loaded = model::read(text, name, &(), &sets);
    let loaded = loaded.unwrap_or_else(|report| panic!("{}", report.render(100, false)));
    loaded.model
}
