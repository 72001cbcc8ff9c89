use crate::unit::testing;
use search::compare::*;
use stormglass_study::StudyError;
use trials::progress::Progress;

const QUEUE: &str = "
run: {duration: 60s, warmup: 5s}
services: {server: {workers: 1, endpoints: {serve: [{compute: {exponential: {mean: 10ms}}}]}}}
workloads: {users: {target: server.serve, arrivals: {poisson: {rate: 50/s}}}}
";

fn setting(name: &str, text: &str) -> Setting {
    Setting {
        name: name.to_owned(),
        file: format!("{name}.yaml"),
        sets: Vec::new(),
        model: testing::model(text),
    }
}

fn plan() -> ComparePlan {
    ComparePlan {
        seed: None,
        replications: 6,
        precision: None,
        most: 6,
        metrics: Vec::new(),
        correction: Correction::Holm,
    }
}

fn compare(
    settings: &[Setting],
    plan: &ComparePlan,
    progress: &Progress,
) -> Result<Comparison, StudyError> {
    let row = scenarios::PlannedRow {
        name: String::new(),
        explain: String::new(),
        settings: settings.to_vec(),
        role: scenarios::RowRole::Usual,
    };
    let (mut table, _) = scenarios::ScenarioTable::of(&[row], plan, false, progress, &|_, _| {})?;
    Ok(table.scenarios.remove(0).comparison)
}

fn of(settings: &[Setting], plan: &ComparePlan) -> Comparison {
    compare(settings, plan, &Progress::new()).unwrap()
}

fn found<'a>(record: &'a Comparison, metric: &str) -> &'a Difference {
    let mut all = record.differences.iter();
    all.find(|d| d.metric == metric).unwrap()
}

#[test]
fn a_model_is_the_same_as_itself() {
    let record = of(&[setting("a", QUEUE), setting("b", QUEUE)], &plan());
    assert_eq!((record.family, record.differences.len()), (0, 5));
    for difference in &record.differences {
        assert_eq!((difference.mean, difference.p), (Some(0.0), Some(1.0)));
        assert_eq!(difference.verdict, Verdict::Same, "{}", difference.metric);
    }
    assert_eq!(
        record.settings[0].fingerprint,
        record.settings[1].fingerprint
    );
}

/// The service times are the same random numbers with another scale: M/M/1 at 50/s with 10 ms and with 9 ms has
/// means of 1/(100 - 50) = 20 ms and 1/(111.1 - 50) = 16.36 ms.
#[test]
fn a_faster_server_is_better_by_what_theory_says() {
    let faster = QUEUE.replace("10ms", "9ms");
    let plan = ComparePlan {
        metrics: vec![
            "users.latency.mean".into(),
            "services.server.utilization".into(),
        ],
        replications: 10,
        ..plan()
    };
    let record = of(&[setting("a", QUEUE), setting("b", &faster)], &plan);
    let mean = found(&record, "users.latency.mean");
    assert_eq!(mean.verdict, Verdict::Better);
    assert!(
        mean.low.unwrap() < -3.636 && -3.636 < mean.high.unwrap(),
        "{mean:?}"
    );
    assert!(mean.variance_ratio.unwrap() > 10.0, "{mean:?}");
    let busy = found(&record, "services.server.utilization");
    assert_eq!(busy.verdict, Verdict::Less);
    // Two verdicts: each interval is at 97.5 %, and one p-value is doubled.
    let only = ComparePlan {
        metrics: vec!["users.latency.mean".into()],
        ..plan
    };
    let single = of(&[setting("a", QUEUE), setting("b", &faster)], &only);
    let single = found(&single, "users.latency.mean");
    assert!(single.half_width.unwrap() < mean.half_width.unwrap());
    assert_eq!(single.p, mean.p);
    assert!(mean.p_adjusted.unwrap() >= single.p_adjusted.unwrap());
}

#[test]
fn a_metric_missing_in_one_setting_is_reported() {
    let more = QUEUE.replace(
        "arrivals: {poisson: {rate: 50/s}}}",
        "arrivals: {poisson: {rate: 50/s}}}, bots: {target: server.serve, arrivals: {poisson: {rate: 1/s}}}",
    );
    let (few, many) = (setting("few", QUEUE), setting("many", &more));
    let record = of(&[few.clone(), many.clone()], &plan());
    assert_eq!(record.missing, ["only many has `bots.availability`"]);
    let record = of(&[many.clone(), few.clone()], &plan());
    assert_eq!(record.missing.len(), 4);
    assert_eq!(record.missing[0], "few has no `bots.availability`");
    let plan = ComparePlan {
        metrics: vec!["bots.availability".into()],
        ..plan()
    };
    for settings in [[few.clone(), many.clone()], [many, few]] {
        let error = compare(&settings, &plan, &Progress::new()).unwrap_err();
        assert!(matches!(error, StudyError::NoMetric { .. }), "{error}");
    }
}

/// Slow consumers change nothing for those who publish: the delay of the messages tells, 10 ms and 30 ms.
#[test]
fn queues_are_compared_by_their_delay() {
    let text = |work: &str| {
        format!(
            "run: {{duration: 10s}}\n\
             services:\n  \
               web: {{endpoints: {{buy: [{{publish: jobs}}]}}}}\n  \
               worker: {{workers: 9, endpoints: {{do: [{{compute: {work}}}]}}}}\n\
             queues: {{jobs: {{consumer: worker.do}}}}\n\
             workloads: {{users: {{target: web.buy, arrivals: {{deterministic: {{rate: 50/s}}}}}}}}\n"
        )
    };
    let settings = [
        setting("fast", &text("10ms")),
        setting("slow", &text("30ms")),
    ];
    let record = of(&settings, &plan());
    let delay = found(&record, "queues.jobs.delay.p99");
    assert_eq!(delay.verdict, Verdict::Worse);
    let mean = delay.mean.unwrap();
    assert!((mean - 20.0).abs() < 0.2, "{mean}");
}

#[test]
fn replications_are_added_until_the_precision_is_reached() {
    let faster = QUEUE.replace("10ms", "9ms");
    let settings = [setting("a", QUEUE), setting("b", &faster)];
    let wanted = |width: &str, most| ComparePlan {
        replications: 4,
        most,
        precision: Some(format!("users.latency.mean={width}").parse().unwrap()),
        ..plan()
    };
    let record = of(&settings, &wanted("2%", 200));
    let half = found(&record, "users.latency.mean").half_width.unwrap();
    let mean = found(&record, "users.latency.mean").baseline.unwrap();
    assert_eq!(record.precise, Some(true));
    assert!(half <= 0.02 * mean && record.replications > 4);
    let record = of(&settings, &wanted("0.01ms", 6));
    assert_eq!((record.precise, record.replications), (Some(false), 6));
    let wrong = compare(&settings, &wanted("1/s", 6), &Progress::new()).unwrap_err();
    assert!(
        wrong.to_string().contains("use a time, such as `5ms`"),
        "{wrong}"
    );
}

#[test]
fn different_durations_and_seeds_give_warnings() {
    let other = QUEUE.replace("warmup: 5s", "warmup: 6s, seed: 9");
    let record = of(&[setting("a", QUEUE), setting("b", &other)], &plan());
    let all = &record.warnings;
    assert!(all[0].contains("a warms up for 5s and b for 6s"), "{all:?}");
    assert!(all[1].contains("all settings share seed 1"), "{all:?}");
}

#[test]
fn an_automatic_warm_up_is_the_same_for_all_settings() {
    let text = QUEUE.replace("warmup: 5s", "warmup: auto");
    let slower = text.replace("10ms", "15ms");
    let record = of(&[setting("a", &text), setting("b", &slower)], &plan());
    assert_eq!(record.settings[0].warmup_s, record.settings[1].warmup_s);
}

#[test]
fn threads_change_nothing() {
    let faster = QUEUE.replace("10ms", "9ms");
    let settings = [setting("a", QUEUE), setting("b", &faster)];
    let with = |threads| testing::on_threads(threads, || of(&settings, &plan()));
    assert_eq!(with(1), with(3));
}
