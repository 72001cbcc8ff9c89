use crate::unit::media::chart::slide::tests::labels;
use media::style::Style;
use media::units::amount::Amount;
use media::words::metric::metric;
use stormglass_report::compare::sentences::sentence;
use stormglass_report::compare::{compare_document, compare_files};
use study::compare::{Comparison, Correction, Difference, FullAnswers, SettingRecord, Verdict};
use study::objectives::{self, Compliance};
use study::{Better, Unit};
use unicode_width::UnicodeWidthStr;

fn difference(metric: &str, unit: Unit, better: Better, mean: f64, half: f64) -> Difference {
    let clear = mean.abs() > half;
    let baseline = if unit == Unit::Milliseconds {
        90.0
    } else {
        0.9
    };
    Difference {
        setting: "B".into(),
        metric: metric.into(),
        unit,
        better,
        pairs: 20,
        baseline: Some(baseline),
        value: Some(baseline + mean),
        mean: Some(mean),
        low: Some(mean - half),
        high: Some(mean + half),
        half_width: Some(half),
        detectable: Some(1.4 * half),
        p: Some(if clear { 1e-6 } else { 0.3 }),
        p_adjusted: Some(if clear { 3e-6 } else { 0.3 }),
        variance_ratio: Some(97.0),
        verdict: match (clear, better, mean > 0.0) {
            (false, ..) => Verdict::Indistinguishable,
            (_, Better::More, true) | (_, Better::Less, false) => Verdict::Better,
            (_, Better::Neither, true) => Verdict::More,
            (_, Better::Neither, false) => Verdict::Less,
            _ => Verdict::Worse,
        },
        full: None,
    }
}

fn setting(name: &str, set: &[&str]) -> SettingRecord {
    SettingRecord {
        name: name.into(),
        model: "shop".into(),
        file: "shop.yaml".into(),
        set: set.iter().map(|set| (*set).to_owned()).collect(),
        simulated_s: 600.0,
        warmup_s: 30.0,
        events: 1_000_000,
        fingerprint: "0123456789abcdef".into(),
        objectives: None,
    }
}

pub(crate) fn availability(mean: f64, half: f64) -> Difference {
    difference("w.availability", Unit::Ratio, Better::More, mean, half)
}

pub(crate) fn p99(mean: f64, half: f64) -> Difference {
    difference(
        "w.latency.p99",
        Unit::Milliseconds,
        Better::Less,
        mean,
        half,
    )
}

pub(crate) fn record(differences: Vec<Difference>) -> Comparison {
    Comparison {
        assumptions: None,
        stopped: None,
        seed: 7,
        replications: 2,
        confidence: 0.95,
        correction: Correction::Holm,
        family: differences.len() as u32,
        precise: None,
        settings: vec![
            setting("shop", &[]),
            setting("B", &["policies.charge.retry.attempts=1"]),
        ],
        values: vec![(
            "w.availability".into(),
            vec![vec![Some(0.5), None], Vec::new()],
        )],
        differences,
        missing: Vec::new(),
        warnings: Vec::new(),
        violations: 0,
    }
}

#[test]
fn a_difference_has_the_digits_that_its_interval_allows() {
    let amount = |unit, difference, half| Amount::of(unit, difference, Some(half)).signed();
    assert_eq!(
        amount(Unit::Ratio, -0.003_12, 0.000_41),
        "-0.31 ± 0.04 points"
    );
    assert_eq!(amount(Unit::Milliseconds, 12.34, 3.1), "+12 ± 3 ms");
    assert_eq!(amount(Unit::Milliseconds, 12.34, 1.52), "+12.3 ± 1.5 ms");
    assert_eq!(amount(Unit::Milliseconds, -4321.0, 120.0), "-4.32 ± 0.12 s");
    assert_eq!(amount(Unit::Milliseconds, 0.012, 0.004), "+12 ± 4 µs");
    assert_eq!(amount(Unit::PerSecond, 0.25, 1.0), "+0.2 ± 1.0/s");
    assert_eq!(amount(Unit::Milliseconds, -0.456, 0.461), "-0.46 ± 0.46 ms");
    assert_eq!(amount(Unit::Count, 0.0, 0.0), "0 ± 0");
    assert_eq!(amount(Unit::Milliseconds, -3.0, 2400.0), "0.0 ± 2.4 s");
    assert_eq!(amount(Unit::Milliseconds, 5.0, 0.0), "+5.0 ± 0.0 ms");
    assert_eq!(Amount::of(Unit::Ratio, 0.01, None).size(), "1.00 points");
}

#[test]
fn verdicts_are_sentences() {
    let words = |d: &Difference| sentence(d, false);
    assert_eq!(
        words(&availability(-0.0031, 0.0004)),
        "availability 90 % → 89.7 %"
    );
    assert_eq!(
        words(&availability(0.0031, 0.0004)),
        "availability 90 % → 90.3 %"
    );
    // A fallback is taken away: as many are answered in full as before.
    let without_fallback = Difference {
        full: Some(FullAnswers {
            mean: 0.0001,
            half_width: Some(0.0004),
        }),
        ..availability(-0.0828, 0.0019)
    };
    assert_eq!(
        words(&without_fallback),
        "availability 90 % → 81.7 %: these requests now fail, where they got a degraded response"
    );
    assert_eq!(words(&p99(-12.3, 3.1)), "p99 90 ms → 77.7 ms");
    assert_eq!(words(&p99(12.3, 3.1)), "p99 90 ms → 102 ms");
    let still = p99(1.0, 3.0);
    assert_eq!(
        words(&still),
        "p99 is not distinguishable (±4.2 ms would have been detected)"
    );
    let busy = difference(
        "services.s.utilization",
        Unit::Ratio,
        Better::Neither,
        -0.1,
        0.01,
    );
    assert_eq!(words(&busy), "services.s.utilization 90 % → 80 %");
}

/// The setting fails quickly, and what is left is fast.
#[test]
fn a_latency_is_no_better_if_fewer_requests_succeed() {
    let page = |loss: f64| {
        let record = record(vec![availability(-loss, 0.0004), p99(-12.3, 3.1)]);
        compare_document(&record).page(&Style::default())
    };
    let says = "! p99 90 ms → 77.7 ms, but fewer requests succeed";
    assert!(page(0.0031).contains(says), "{}", page(0.0031));
    assert!(
        page(0.0001).contains("better: p99 90 ms → 77.7 ms\n"),
        "{}",
        page(0.0001)
    );
}

#[test]
fn metrics_have_the_words_that_people_use() {
    assert_eq!(metric("w.latency.p99_9", false), "p99.9");
    assert_eq!(metric("w.latency.mean", true), "mean latency of w");
    assert_eq!(metric("my-shop.latency.p50", true), "p50 of my-shop");
    assert_eq!(metric("w.failed.timeout", false), "failures by timeout");
    assert_eq!(metric("w.degraded", true), "degraded responses of w");
    assert_eq!(metric("calls.a->b.c.failed", true), "calls.a->b.c.failed");
    let committed = "transactions.order.create.latency.p99";
    assert_eq!(metric(committed, true), committed);
}

#[test]
fn the_page_begins_with_the_verdict_and_keeps_its_width() {
    let mut record = record(vec![p99(1.0, 3.0), availability(-0.0031, 0.0004)]);
    record.warnings.push("something to mind".repeat(9));
    for (width, unicode) in [(60, true), (80, false), (120, true)] {
        let style = Style {
            width,
            unicode,
            ..Style::default()
        };
        let page = compare_document(&record).page(&style);
        let first = style.printable("worse: availability 90 % → 89.7 %");
        let start = format!("B against shop\n  policies.charge.retry.attempts=1\n  {first}\n");
        assert!(page.starts_with(&start), "{page}");
        for line in page.lines() {
            assert!(line.width() <= width, "{line}");
        }
        assert!(page.contains("adjusted by Holm"), "{page}");
        assert!(unicode || page.is_ascii(), "{page}");
    }
}

#[test]
fn tables_say_what_was_not_measured_by_empty_cells() {
    let mut unknown = availability(0.0, 0.0);
    (unknown.mean, unknown.p, unknown.verdict) = (None, None, Verdict::Unknown);
    let files = compare_files(&record(vec![unknown])).unwrap();
    let text = |i: usize| String::from_utf8(files[i].bytes.clone()).unwrap();
    assert_eq!(text(0).lines().count(), 2);
    assert!(
        text(0).contains("B,w.availability,ratio,20,0.9,0.9,,"),
        "{}",
        text(0)
    );
    assert_eq!(
        text(1),
        "setting,replication,metric,value\nshop,0,w.availability,0.5\nshop,1,w.availability,\n"
    );
}

#[test]
fn charts_of_any_size_are_drawn() {
    let many = |settings: usize| {
        let mut all = record(Vec::new());
        for s in 0..settings {
            let name = format!("a setting with a rather long name, number {s}");
            all.settings.push(setting(&name, &[]));
            for d in [availability(0.01 * s as f64, 0.01), p99(s as f64, 9.0)] {
                all.differences.push(Difference {
                    setting: name.clone(),
                    ..d
                });
            }
        }
        all
    };
    let mut same = record(vec![availability(0.0, 0.0)]);
    same.differences[0].detectable = None;
    for record in [
        record(vec![p99(1.0, 3.0)]),
        same,
        many(0),
        many(3),
        many(9),
        many(60),
    ] {
        let texts = labels(&stormglass_report::compare::chart::picture(&record), "");
        let has_zero = texts.iter().any(|label| label.text == "0");
        assert_eq!(has_zero, !record.differences.is_empty());
    }
}

#[test]
fn a_report_is_not_green_for_a_setting_that_is_better_but_misses_its_objectives() {
    let page = |verdict| {
        let mut record = record(vec![availability(0.02, 0.003)]);
        record.settings[1].objectives = Some(Compliance {
            verdict,
            sure: true,
            objectives: Vec::new(),
        });
        compare_document(&record).html(&media::html::About::default())
    };
    assert!(
        page(objectives::Verdict::Met)
            .contains("verdict good\"><strong>Better: availability rises from")
    );
    assert!(page(objectives::Verdict::Missed).contains("verdict warn\"><strong>Better: "));
}

#[test]
fn the_end_of_an_outage_is_a_larger_effect_than_a_shorter_latency() {
    let size = |metric, unit, old: f64, new: f64| {
        stormglass_report::compare::sentences::effect_size(&Difference {
            baseline: Some(old),
            value: Some(new),
            ..difference(metric, unit, Better::More, new - old, 0.01)
        })
    };
    assert!(
        size("users.availability", Unit::Ratio, 0.1, 0.95)
            > size("users.latency.p99", Unit::Milliseconds, 1400.0, 50.0)
    );
}

#[test]
fn a_change_is_titled_by_its_largest_effect() {
    let slower = |metric, old: f64, new: f64| Difference {
        baseline: Some(old),
        value: Some(new),
        ..difference(metric, Unit::Milliseconds, Better::Less, new - old, 0.01)
    };
    let record = record(vec![
        slower("users.latency.p50", 14.4, 14.535),
        slower("queues.views.delay.p99", 53.0, 1760.0),
    ]);
    let title = stormglass_report::compare::overall::overall(&record, &record.settings[1]);
    assert_eq!(title.largest, Some(&record.differences[1]));
    assert_eq!(
        title.words,
        "worse: p99 delay of views rises from 53 ms to 1.76 s"
    );
}
