use crate::unit::media::chart::slide::tests::says;
use media::chart::picture::Body;
use media::chart::plot::Plot;
use media::style::Style;
use stormglass_report::capacity::{capacity_document, capacity_files};
use study::Unit;
use study::capacity::{
    Bottleneck, Bounded, Capacity, Case, Latencies, LoadRecord, ObjectiveAtLoad, Outcome, Resource,
};
use study::objectives::{Objective, Verdict};
use study::record::Estimate;
use unicode_width::UnicodeWidthStr;

fn estimate(mean: f64, half: f64) -> Estimate {
    Estimate {
        mean: Some(mean),
        low: Some(mean - half),
        high: Some(mean + half),
    }
}

/// The results of M/M/1 with a capacity of 100/s, by its formulas.
fn at(load: f64) -> LoadRecord {
    let mean = 1000.0 / (100.0 - load).max(0.5);
    let p99 = mean * 100f64.ln();
    let verdict = if p99 < 145.0 {
        Verdict::Met
    } else if p99 < 155.0 {
        Verdict::Unclear
    } else {
        Verdict::Missed
    };
    LoadRecord {
        load,
        replications: 8,
        searched: (60.0..80.0).contains(&load),
        verdict,
        cut: None,
        throughput: estimate(load.min(100.0), 0.5),
        availability: estimate(1.0, 0.0),
        degraded: Estimate::default(),
        latency_ms: Latencies {
            mean: estimate(mean, mean / 50.0),
            p50: estimate(mean * 2f64.ln(), mean / 50.0),
            p99: estimate(p99, p99 / 20.0),
        },
        objectives: vec![ObjectiveAtLoad {
            value: estimate(p99, p99 / 20.0),
            verdict,
        }],
    }
}

fn case(without: &str, scale: f64) -> Case {
    let loads = [
        10.0, 20.0, 30.0, 40.0, 50.0, 60.0, 68.2, 69.3, 70.1, 80.0, 90.0, 140.0,
    ];
    let span = |value: f64| Bounded {
        value,
        low: value * 0.98,
        high: value * 1.02,
    };
    Case {
        without: without.into(),
        outcome: Outcome::Found,
        estimate: None,
        capacity: Some(69.3 * scale),
        low: Some(68.2 * scale),
        high: Some(70.1 * scale),
        limits: vec![objective()],
        headroom: Some(span(2.31 * scale)),
        left: (!without.is_empty()).then(|| span(scale)),
        bottleneck: Some(Bottleneck {
            waiting: 1.6,
            ..Bottleneck::new("server", Resource::Workers, 0.7)
        }),
        lost: Vec::new(),
        unaware: Vec::new(),
        knee: Some(span(50.0 * scale)),
        loads: loads
            .into_iter()
            .map(|load| LoadRecord {
                load: load * scale,
                ..at(load)
            })
            .collect(),
    }
}

fn objective() -> Objective {
    Objective {
        objective: "latency.p99".into(),
        workload: "users".into(),
        target: 150.0,
        unit: Unit::Milliseconds,
        period_s: None,
    }
}

pub(crate) fn record() -> Capacity {
    Capacity {
        assumptions: None,
        stopped: None,
        model: "mm1".into(),
        workload: "users".into(),
        seed: 7,
        simulated_s: 60.0,
        mix: Vec::new(),
        own_load: 30.0,
        within: 0.02,
        precise: false,
        confidence: 0.95,
        default_limits: Vec::new(),
        objectives: vec![objective()],
        cases: vec![case("", 1.0), case("node:a-1", 0.5)],
        warnings: vec!["at 10/s: the warm-up could not be told".into()],
        violations: 0,
    }
}

#[test]
fn the_page_says_what_was_found() {
    let page = capacity_document(&record()).page(&Style::default());
    for says in [
        "Capacity of mm1 for users\n  ✓ 69.3/s (between 68.2/s and 70.1/s)\n",
        "limited by: p99 ≤ 150 ms",
        "`server` is the bottleneck: its workers are 70 % utilized",
        "2.31 times the model's load of 30/s",
        "Without node:a-1\n  ✓ 34.65/s",
        "50 % (49 % to 51 %) of the capacity remains",
        "knee at 50/s (between 49/s and 51/s)",
        "? unclear",
        "! at 10/s: the warm-up",
    ] {
        assert!(page.contains(says), "no {says:?} in\n{page}");
    }
    assert!(!page.contains("140/s"), "far beyond the capacity:\n{page}");
}

#[test]
fn of_many_limits_only_the_first_are_named() {
    let mut record = record();
    record.cases[0].limits = vec![objective(); 7];
    let page = capacity_document(&record)
        .page(&Style::default())
        .replace("\n      ", " ");
    let named = ["p99 ≤ 150 ms"; 4].join(", ");
    assert!(page.contains(&format!("by: {named} and 3 more")), "{page}");
}

/// All objectives are met at every load, by substitutes.
#[test]
fn degraded_answers_stand_beside_the_capacity() {
    let mut record = record();
    record.cases.truncate(1);
    let case = &mut record.cases[0];
    for one in &mut case.loads {
        one.degraded = estimate(0.999, 0.0);
    }
    let page = capacity_document(&record).page(&Style::default());
    assert!(
        page.contains("99.9 % of the responses at 68.2/s are degraded"),
        "{page}"
    );
    assert!(page.contains("available  degraded"), "{page}");
    let case = &mut record.cases[0];
    (case.outcome, case.capacity, case.low, case.high) = (Outcome::Above, None, Some(140.0), None);
    let page = capacity_document(&record)
        .page(&Style::default())
        .replace("\n    ", " ");
    let says = "! above 140/s: nothing limits the load up to 4.67 times the model's own, but 99.9 % of the responses \
                there are degraded";
    assert!(page.contains(says), "{page}");
}

/// The limit is an objective on the delay in a queue, which no other column shows.
#[test]
fn the_table_shows_what_limits_the_load() {
    let mut record = record();
    record.cases.truncate(1);
    let delay = Objective {
        objective: "delay.p99".into(),
        workload: "queues.jobs".into(),
        ..objective()
    };
    record.objectives = vec![delay.clone()];
    record.cases[0].limits = vec![delay];
    let page = capacity_document(&record).page(&Style {
        width: 120,
        ..Style::default()
    });
    assert!(page.contains("queues.jobs: delay p99       SLOs"), "{page}");
}

#[test]
fn pages_keep_to_their_width_and_letters() {
    for width in [60, 80, 120] {
        let style = Style {
            width,
            unicode: false,
            ..Style::default()
        };
        let page = capacity_document(&record()).page(&style);
        assert!(page.is_ascii(), "{page}");
        for line in page.lines() {
            assert!(line.width() <= width, "{width}: {line}");
        }
    }
}

#[test]
fn nothing_found_is_said_in_words() {
    let mut none = record();
    none.cases.truncate(1);
    let case = &mut none.cases[0];
    (case.outcome, case.capacity, case.low, case.headroom) = (Outcome::Below, None, None, None);
    case.lost = vec!["db".into()];
    case.unaware = vec!["db".into(), "web".into()];
    let page = capacity_document(&none).page(&Style::default());
    assert!(page.contains("✗ none: no tested load"), "{page}");
    assert!(page.contains("no instance of `db` is left"), "{page}");
    // Both are reasons, and only the second may be the one that counts.
    assert!(
        page.contains("callers send to instances of `web` that are down"),
        "{page}"
    );
    none.cases[0].loads[0].verdict = Verdict::Unclear;
    let page = capacity_document(&none).page(&Style::default());
    assert!(page.contains("! not known: even at low loads"), "{page}");
    none.stopped = Some("stopped by the user".into());
    none.cases[0].outcome = Outcome::Unfinished;
    let page = capacity_document(&none).page(&Style::default());
    assert!(
        page.contains("· not known yet") && page.contains("! stopped"),
        "{page}"
    );
    let case = &mut none.cases[0];
    (case.outcome, case.low, case.high) = (Outcome::Above, Some(640.0), None);
    let page = capacity_document(&none).page(&Style::default());
    assert!(page.contains("✓ above 640/s"), "{page}");
}

#[test]
fn the_table_has_each_figure_of_each_load_once() {
    let files = capacity_files(&record()).unwrap();
    let names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
    assert_eq!(
        names,
        [
            "capacity.csv",
            "capacity.parquet",
            "latency_load.svg",
            "latency_load.png",
            "availability_load.svg",
            "availability_load.png"
        ]
    );
    let table = std::str::from_utf8(&files[0].bytes).unwrap();
    let rows: Vec<&str> = table.lines().collect();
    // Two cases of twelve loads with five figures; the objective is one of these.
    assert_eq!(rows.len(), 1 + 2 * 12 * 5);
    assert_eq!(
        rows[0],
        "without,load,searched,replications,verdict,metric,unit,mean,low,high"
    );
    assert_eq!(
        rows[1],
        ",10,false,8,met,users.throughput,per_s,10,9.5,10.5"
    );
    assert!(table.contains("node:a-1,34.65,true,8,unclear,users.latency.p99,ms,"));
}

/// A capacity that was not found has a chart, too.
#[test]
fn charts_are_drawn_whatever_was_found() {
    let mut empty = record();
    for case in &mut empty.cases {
        (case.capacity, case.low, case.high, case.knee) = (None, None, None, None);
        case.loads.truncate(1);
        case.loads[0].latency_ms.p99 = Estimate {
            mean: None,
            low: None,
            high: None,
        };
    }
    for record in [record(), empty] {
        for chart in stormglass_report::capacity::chart::draw(&record).unwrap() {
            assert!(chart.svg.starts_with("<svg"), "{}", chart.name);
            assert!(chart.svg.contains("<title>"), "{}", chart.name);
        }
    }
}

#[test]
fn charts_mark_the_load_of_today() {
    let about = media::html::About {
        title: None,
        manifest: None,
    };
    let page = capacity_document(&record()).html(&about);
    let marks = page.matches("<span data-x=\"30\"").count();
    assert_eq!(marks, 2, "latency and availability");
    assert!(page.contains(">baseline 30/s</span>"));
}

/// Without its zone, the system fails from 56 % to 99 % of its requests, and answers the others quickly.
fn without_a_zone() -> Capacity {
    let mut record = record();
    let available = Objective {
        objective: "availability".into(),
        target: 0.99,
        unit: Unit::Ratio,
        ..objective()
    };
    record.objectives.push(available.clone());
    let case = &mut record.cases[1];
    (case.without, case.outcome) = ("zone:a".into(), Outcome::Below);
    (case.capacity, case.low, case.high) = (None, None, Some(5.0));
    (case.headroom, case.left, case.knee) = (None, None, None);
    (case.limits, case.lost) = (vec![available], vec!["db".into()]);
    for (number, point) in case.loads.iter_mut().enumerate() {
        *point = LoadRecord {
            load: point.load,
            verdict: Verdict::Missed,
            ..at(10.0)
        };
        point.availability = estimate(if number == 0 { 0.44 } else { 0.01 }, 0.0);
        point.objectives.push(ObjectiveAtLoad {
            value: point.availability,
            verdict: Verdict::Missed,
        });
    }
    record
}

fn plots(record: &Capacity, chart: usize) -> Vec<Plot> {
    match stormglass_report::capacity::chart::pictures(record)
        .remove(chart)
        .body
    {
        Body::Column(plots) => plots,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_system_that_answers_nothing_has_a_reason_and_a_remedy_but_no_table() {
    let page = capacity_document(&without_a_zone())
        .page(&Style::default())
        .replace("\n      ", " ");
    for says in [
        "availability is 44 % at 5/s, and 1 % at 70/s",
        "no instance of `db` is left",
        "give `db` more `instances` in other `zones`",
    ] {
        assert!(page.contains(says), "no {says:?} in\n{page}");
    }
    assert_eq!(page.matches("Latency against load").count(), 1, "{page}");
}

#[test]
fn loads_that_miss_any_objective_look_missed() {
    let record = without_a_zone();
    for chart in [0, 1] {
        let curves = &plots(&record, chart)[0].curves;
        // p99 is 154 ms at 70.1/s, which is unclear, and 230 ms at 80/s.
        assert_eq!(curves[0].missed, [[false; 9].as_slice(), &[true]].concat());
        assert_eq!(curves[1].missed, [true; 12]);
    }
    let latency = &stormglass_report::capacity::chart::pictures(&record)[0];
    for text in [
        "misses an SLO",
        "without zone:a: up to 99 % fail",
        "no capacity without zone:a",
    ] {
        assert!(says(latency, text), "{text}");
    }
    let page = capacity_document(&record).html(&media::html::About::default());
    assert_eq!(page.matches("<path class=\"missed\"").count(), 4);
}

#[test]
fn the_figure_that_limits_the_load_is_drawn() {
    let limited_by = |limit: Objective| {
        let mut record = record();
        record.objectives.insert(0, limit.clone());
        for case in &mut record.cases {
            case.limits = vec![limit.clone()];
            for point in &mut case.loads {
                point.objectives.insert(
                    0,
                    ObjectiveAtLoad {
                        value: estimate(0.25, 0.0),
                        verdict: point.verdict,
                    },
                );
            }
        }
        let mut plots = plots(&record, usize::from(limit.unit == Unit::Ratio));
        assert_eq!(plots.len(), 1);
        let plot = plots.remove(0);
        assert_eq!(
            Vec::from_iter(plot.rules.iter().map(|rule| rule.y)),
            [limit.target]
        );
        (plot.title, plot.curves[0].y[0])
    };
    let of = |workload: &str, name: &str, target, unit| Objective {
        objective: name.into(),
        workload: workload.into(),
        target,
        unit,
        period_s: None,
    };
    // The median of M/M/1 at 10/s of 100/s.
    let (_, p50) = limited_by(of("users", "latency.p50", 20.0, Unit::Milliseconds));
    assert!((p50 - 1000.0 / 90.0 * 2f64.ln()).abs() < 1e-9, "{p50}");
    for (limit, title) in [
        (
            of("queues.jobs", "delay.p99", 20.0, Unit::Milliseconds),
            "Delay of queues.jobs",
        ),
        (
            of("robots", "availability", 0.99, Unit::Ratio),
            "Availability of robots",
        ),
        (
            of("users", "degraded", 0.01, Unit::Ratio),
            "Degraded responses of users",
        ),
    ] {
        assert_eq!(limited_by(limit), (format!("{title} against load"), 0.25));
    }
}

/// The capacity is between 68.2/s and 70.1/s.
#[test]
fn a_capacity_below_the_load_of_today_is_not_good() {
    for (own_load, sign, end) in [
        (68.2, "✓", "70.1/s)\n"),
        (
            69.0,
            "!",
            "70.1/s): perhaps less than the baseline of 69/s\n",
        ),
        (80.0, "✗", "70.1/s): less than the baseline of 80/s\n"),
    ] {
        let page = capacity_document(&Capacity {
            own_load,
            ..record()
        })
        .page(&Style::default());
        let says = format!("{sign} 69.3/s (between 68.2/s and {end}");
        assert!(page.contains(&says), "no {says:?} in\n{page}");
    }
}

/// More instances of `db` do not help while callers send to those of `web` that are down.
#[test]
fn the_remedy_is_for_every_reason() {
    let mut record = without_a_zone();
    record.cases[1].unaware = vec!["db".into(), "web".into()];
    let page = capacity_document(&record)
        .page(&Style::default())
        .replace("\n      ", " ");
    assert!(
        page.contains("a `discovery` with a `health_check`; and give `db` more `instances`"),
        "{page}"
    );
}
