use crate::unit::fixture::{checkout, crowded, empty, within};
use media::style::Style;
use stormglass_report::run::text::{file_list, run_page, verbose_run_page};
use study::record::{
    Budget, Estimate, QueueSeries, RunRecord, Violation, WithinEstimate, WithinRunRecord,
};
use unicode_width::UnicodeWidthStr;

fn verbose(record: &RunRecord) -> String {
    verbose_run_page(record, None, &Style::default())
}

#[test]
fn the_page_of_any_model_fits_one_screen() {
    let mut record = crowded(60);
    record.warnings = Vec::from_iter((0..50).map(|number| format!("warning {number}")));
    assert!(run_page(&record, None, &Style::default()).lines().count() < 40);
    assert!(verbose(&record).contains("warning 49"));
}

#[test]
fn the_first_lines_are_the_verdict() {
    let text = run_page(&checkout(), None, &Style::default());
    let lines = text
        .lines()
        .map(|line| Vec::from_iter(line.split_whitespace()).join(" "));
    assert_eq!(
        Vec::from_iter(lines.take(3)),
        [
            "✗ checkout misses 1 of 4 SLOs (8 runs of 10 min, seed 7)",
            "✗ availability of shoppers 99.34 % SLO ≥ 99.9 %",
            "? availability of admins 99.934 % SLO ≥ 99.9 %",
        ]
    );
}

#[test]
fn without_objectives_it_says_so() {
    let text = run_page(&empty(), None, &Style::default());
    assert!(text.starts_with("checkout has no SLO"), "{text}");
}

/// Without requests, an objective is neither met nor missed.
#[test]
fn an_objective_without_requests_is_not_missed() {
    let mut record = checkout();
    let idle = record.slo[0].workload.clone();
    record.workloads.get_mut(&idle).unwrap().set("issued", 0);
    record.slo.truncate(1);
    (record.slo[0].value, record.slo[0].met) = (None, false);
    let text = run_page(&record, None, &Style::default());
    assert!(
        text.starts_with("? checkout has no data for its SLO"),
        "{text}"
    );
    assert!(
        text.contains(&format!("`{idle}` issued no request")),
        "{text}"
    );
    assert!(!text.contains('✗'), "{text}");
}

#[test]
fn no_line_is_wider_than_the_terminal() {
    let mut record = crowded(12);
    record.model = "a model ".repeat(40);
    record.stopped = Some("a reason of many words ".repeat(12));
    record.series.faults[0].label = "x".repeat(300);
    for objective in &mut record.slo {
        objective.workload = "w".repeat(300);
    }
    for name in ["a", "名前"] {
        let call = record.calls["gateway->order.create"].clone();
        record.calls.insert(name.repeat(100), call);
    }
    for width in [40, 59, 60, 80] {
        for unicode in [true, false] {
            let color = false;
            let style = Style {
                color,
                width,
                unicode,
            };
            for line in run_page(&record, None, &style).lines() {
                assert!(line.width() <= width, "{width} columns: {line}");
            }
        }
    }
}

#[test]
fn the_page_is_ascii_without_unicode() {
    let style = Style {
        unicode: false,
        ..Style::default()
    };
    let text = run_page(&checkout(), None, &style);
    assert!(text.is_ascii(), "{text}");
}

#[test]
fn color_changes_no_letter() {
    let style = Style {
        color: true,
        ..Style::default()
    };
    let colored = run_page(&checkout(), None, &style);
    assert!(colored.contains("\u{1b}[1;31m"));
    let mut bare = String::new();
    let mut parts = colored.split('\u{1b}');
    bare.push_str(parts.next().unwrap());
    for part in parts {
        bare.push_str(part.split_once('m').unwrap().1);
    }
    assert_eq!(bare, run_page(&checkout(), None, &Style::default()));
}

#[test]
fn stops_and_violations_are_shown() {
    let mut record = checkout();
    record.stopped = Some("interrupted".into());
    record.violations.push(Violation {
        checker: "atomicity".into(),
        replication: 2,
        at_s: 12.5,
        event: 1_234,
        what: "half a transaction".into(),
    });
    record.warnings.push("the warm-up could not be told".into());
    let admins = record.workloads.get_mut("admins").unwrap();
    admins.set("issued", 0);
    let text = run_page(&record, None, &Style::default());
    assert!(text.contains("! cut short: interrupted;"));
    assert!(text.contains("broken invariant (atomicity): half a transaction (at 12.5 s,"));
    assert!(text.contains("! the warm-up could not be told\n"));
    assert!(text.contains("! `admins` issued no request in the measured time"));
}

#[test]
fn calls_without_trouble_are_left_out() {
    let text = verbose(&checkout());
    assert!(text.contains("gateway->order.create"));
    assert!(text.contains("order->payment.charge"));
    assert!(!text.contains("order->inventory.reserve"));
}

#[test]
fn transactions_say_what_they_cost_and_what_is_left_of_them() {
    let text = verbose(&checkout());
    let (_, transactions) = text.split_once("\nTransactions\n").unwrap();
    let lines: Vec<&str> = transactions.lines().take(5).collect();
    assert!(lines[1].starts_with("  order.create"), "{}", lines[1]);
    let words: Vec<&str> = lines[2..]
        .iter()
        .flat_map(|l| l.split_whitespace())
        .collect();
    let notes = words.join(" ");
    for note in [
        "8.01 messages each",
        "4.99 fsyncs each",
        "left in doubt: 3",
        "anomalies: 2",
    ] {
        assert!(notes.contains(note), "{notes}");
    }
    assert!(!verbose(&empty()).contains("Transactions"));
}

#[test]
fn files_are_named_once() {
    let names = ["summary.csv", "latency.svg", "latency.png"].map(str::to_owned);
    let text = file_list("output/checkout", &names, &Style::default());
    assert_eq!(
        text,
        "\nFiles\n  output/checkout\n    summary.csv latency.{svg,png}\n"
    );
}

#[test]
fn the_interval_within_one_run_is_shown_where_it_is_reliable() {
    let mut record = checkout();
    record.replications = 1;
    let w = record.workloads.get_mut("shoppers").unwrap();
    for key in ["latency_ms.mean", "latency_ms.p99"] {
        let alone = Estimate {
            mean: Some(200.0),
            ..Estimate::default()
        };
        w.set(key, alone);
    }
    let within = |reliable| WithinEstimate {
        value: 200.0,
        low: 186.0,
        high: 214.0,
        reliable,
    };
    let [mean, p99] = ["mean", "p99"].map(|what| format!("shoppers.latency.{what}"));
    record.within_run = Some(WithinRunRecord {
        method: "batch_means".into(),
        batches: 22,
        batch_s: 25.0,
        metrics: [(mean, within(true)), (p99, within(false))].into(),
    });
    let style = Style {
        width: 120,
        ..Style::default()
    };
    let text = verbose_run_page(&record, None, &style);
    assert_eq!(text.matches("200 ± 14 ms").count(), 1, "{text}");
    assert!(
        text.contains("from the means of 22 batches of 25 s"),
        "{text}"
    );
}

#[test]
fn degraded_answers_and_budgets_stand_in_the_verdict() {
    let mut record = checkout();
    let shoppers = &mut record.slo[1];
    (shoppers.value, shoppers.met) = (Some(1.0), true);
    shoppers.degraded = Some(0.081);
    let admins = &mut record.slo[0];
    admins.value = Some(0.98);
    // 99.9 % of 30 days are 43.2 min; 4 min of which 2 % fail use 4.8 s.
    admins.budget = Some(Budget {
        period_s: 2_592_000.0,
        allowed_s: 2_592.0,
        used_s: 4.8,
        allowed_requests: 518_400.0,
        used_requests: 960.0,
        used: Some(4.8 / 2_592.0),
    });
    let text = run_page(&record, None, &Style::default());
    // Long lines are wrapped.
    let words: Vec<&str> = text.split_whitespace().collect();
    let words = words.join(" ");
    for line in [
        "? availability of admins 98 % SLO ≥ 99.9 % over 30 days",
        "this run uses 0.185 % of the error budget of 43.2 min, or 518,000 requests",
        "shoppers 912,000 5,573 6,080",
    ] {
        assert!(words.contains(line), "{line}\n{text}");
    }
}

#[test]
fn a_pool_says_who_waited() {
    let mut record = checkout();
    let call = record.calls.get_mut("order->payment.charge").unwrap();
    call.set("bulkhead.places", 40);
    call.set("bulkhead.utilization", within(0.912, 0.0));
    call.set("bulkhead.max", within(40.0, 0.0));
    call.set("bulkhead.waited", 12_003);
    call.set("bulkhead.wait_ms", within(31.0, 0.0));
    call.set("bulkhead.refused", 17);
    let text = verbose(&record);
    let (_, table) = text
        .split_once("\nBulkheads and connection pools\n")
        .unwrap();
    let row: Vec<&str> = table.lines().nth(1).unwrap().split_whitespace().collect();
    assert_eq!(
        row.join(" "),
        "order->payment.charge 40 91.2 % 40 12,003 31 ms 17"
    );
}

#[test]
fn load_and_backlog_are_drawn_over_time() {
    let mut record = checkout();
    let mut depth = vec![0.0; 600];
    depth[300..400].fill(48_211.0);
    let queue = QueueSeries {
        depth,
        ..QueueSeries::default()
    };
    record.series.queues.insert("letters".into(), queue);
    record
        .queues
        .entry("letters".into())
        .or_default()
        .set("depth.max", within(48_211.0, 0.0));
    let text = verbose(&record);
    assert!(text.contains("    load         "), "{text}");
    let (_, queue) = text.split_once("  letters\n").unwrap();
    let backlog = queue.lines().next().unwrap();
    assert!(
        backlog.starts_with("    backlog") && backlog.ends_with("0 to 48,211"),
        "{backlog}"
    );
}

#[test]
fn of_many_services_the_busiest_are_shown() {
    let mut record = checkout();
    let service = record.services.values().next().unwrap().clone();
    record.services.clear();
    for number in 100..180 {
        let mut service = service.clone();
        service.set("utilization_peak", within(f64::from(number) / 200.0, 0.0));
        record.services.insert(format!("s{number}"), service);
    }
    let text = verbose(&record);
    assert!(text.find("s179").unwrap() < text.find("s130").unwrap());
    assert!(!text.contains("s129"));
    assert!(text.contains("and 30 more in summary.csv"));
}

#[test]
fn a_run_has_tables_in_markdown_and_its_sparklines_as_code() {
    let markdown =
        stormglass_report::run::text::run_document(&crate::unit::fixture::checkout()).markdown();
    for part in [
        "## Services\n\n| service | utilization |",
        "```text\n",
        "| **✗ availability of shoppers** |",
    ] {
        assert!(markdown.contains(part), "no {part:?} in\n{markdown}");
    }
}
