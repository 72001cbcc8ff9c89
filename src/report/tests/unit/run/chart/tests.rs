use crate::unit::fixture::{checkout, crowded, empty};
use crate::unit::media::chart::slide::tests::{labels, says};
use media::chart::picture::Body;
use media::chart::plot::Shade;
use stormglass_report::run::chart::{alarm, draw, pictures};
use study::record::RunRecord;

fn size(png: &[u8]) -> (u32, u32) {
    assert_eq!(&png[..8], b"\x89PNG\r\n\x1a\n");
    let word = |at: usize| u32::from_be_bytes(png[at..at + 4].try_into().unwrap());
    (word(16), word(20))
}

fn sound(record: &RunRecord) {
    let charts = draw(record).unwrap();
    let failed = record.series.workloads.values().any(|w| {
        let mut rates = w.failed.values().flatten();
        rates.any(|rate| *rate > 0.0)
    });
    let names: Vec<&str> = charts.iter().map(|c| c.name).collect();
    assert_eq!(names[..2], ["latency", "availability"]);
    assert_eq!(names.contains(&"failures"), failed);
    assert_eq!(
        names.contains(&"anatomy"),
        !record.series.services.is_empty()
    );
    assert_eq!(names[names.len() - 2..], ["ccdf", "percentiles"]);
    for chart in charts {
        assert_eq!(size(&chart.png), (1600, 900));
        assert!(chart.svg.starts_with("<svg "), "{}", chart.name);
        assert!(chart.svg.contains("viewBox=\"0 0 1600 900\""));
        assert!(chart.svg.ends_with("</svg>\n"));
    }
    for picture in pictures(record) {
        labels(&picture, &alarm(record));
    }
}

#[test]
fn the_same_record_gives_the_same_bytes() {
    assert_eq!(draw(&checkout()).unwrap(), draw(&checkout()).unwrap());
}

#[test]
fn a_chart_stands_alone_and_says_what_it_shows() {
    let charts = draw(&checkout()).unwrap();
    assert!(
        charts[0]
            .svg
            .contains("<title>Latency of admins and shoppers</title>")
    );
    sound(&checkout());
}

#[test]
fn many_workloads_are_drawn() {
    sound(&crowded(12));
}

#[test]
fn a_run_without_measurements_is_drawn() {
    sound(&empty());
    let mut record = checkout();
    for workload in record.series.workloads.values_mut() {
        workload.p50_ms.fill(f64::NAN);
        workload.p99_ms.fill(f64::NAN);
        workload.goodput.fill(0.0);
        workload.failed.clear();
        workload.ccdf.clear();
    }
    sound(&record);
}

#[test]
fn a_single_window_and_a_gap_are_drawn() {
    let mut record = checkout();
    for workload in record.series.workloads.values_mut() {
        workload.issued.truncate(1);
        workload.goodput.truncate(1);
        workload.p50_ms.truncate(1);
        workload.p99_ms.truncate(1);
        workload.ccdf.truncate(1);
    }
    sound(&record);

    let mut record = checkout();
    for workload in record.series.workloads.values_mut() {
        workload.p99_ms[200..400].fill(f64::NAN);
        workload.p99_ms[300] = 50.0;
        workload.goodput[200..400].fill(0.0);
    }
    sound(&record);
}

#[test]
fn hostile_names_and_figures_are_drawn_safely() {
    let mut record = checkout();
    record.model = "<b>&\u{1b}[31m\0\u{202e}".into();
    let series = record.series.workloads.remove("admins").unwrap();
    record
        .series
        .workloads
        .insert("</svg><script>\u{7}名前".into(), series);
    record.series.faults[0].label = "\n".repeat(300);
    record.series.faults[1].to_s = f64::INFINITY;
    let series = record.series.workloads.get_mut("shoppers").unwrap();
    series.p99_ms[3] = f64::MAX;
    series.p50_ms[4] = f64::MIN_POSITIVE;
    sound(&record);
}

#[test]
fn hundreds_of_faults_are_drawn() {
    let mut record = checkout();
    let fault = record.series.faults[0].clone();
    for i in 0..400 {
        let mut again = fault.clone();
        again.from_s = f64::from(i) * 1.5;
        again.to_s = again.from_s + 0.5;
        if i % 3 == 0 {
            again.label = format!("instance {i} paused");
        }
        record.series.faults.push(again);
    }
    sound(&record);
}

#[test]
fn a_percentile_between_the_median_and_p99_is_drawn_only_with_an_slo() {
    let drawn = |record: &RunRecord| {
        let plot = stormglass_report::run::chart::latency::plot(
            record,
            &stormglass_report::run::chart::workloads::colored_workloads(record),
        );
        Vec::from_iter(plot.curves.into_iter().map(|curve| curve.name))
    };
    let mut record = checkout();
    record.series.workloads.remove("admins");
    assert_eq!(drawn(&record), ["p50", "p99", "p99.9"]);
    let mut slos = record.slo.iter_mut();
    let slo = slos
        .find(|slo| slo.workload == "shoppers" && slo.objective.contains("p99"))
        .unwrap();
    slo.objective = slo.objective.replace("p99", "p95");
    assert_eq!(drawn(&record), ["p50", "p95", "p99", "p99.9"]);
}

/// From 6:40 on, 99 of 100 requests of shoppers fail. The one that succeeds is as fast as ever.
#[test]
fn a_latency_does_not_look_healthy_while_most_requests_fail() {
    let mut record = checkout();
    let shoppers = record.series.workloads.get_mut("shoppers").unwrap();
    shoppers.failed.retain(|kind, _| kind == "timeout");
    shoppers.goodput[400..].fill(2.0);
    shoppers.failed.get_mut("timeout").unwrap().fill(0.0);
    shoppers.failed.get_mut("timeout").unwrap()[400..].fill(198.0);
    record.series.workloads.remove("admins");
    let shoppers = record.workloads.get_mut("shoppers").unwrap();
    shoppers.set("availability", crate::unit::fixture::within(0.67, 0.0));

    let latency = &pictures(&record)[0];
    let Body::Column(plots) = &latency.body else {
        panic!("{latency:?}")
    };
    let failing = plots[0]
        .bands
        .iter()
        .filter(|band| band.what == Shade::Failing);
    assert_eq!(
        Vec::from_iter(failing.map(|band| (band.from, band.to))),
        [(400.0, 600.0)]
    );
    assert!(says(latency, "up to 99 % fail"));
    let failed = &plots[1].curves[0];
    assert_eq!(
        (&*failed.name, failed.y[399], failed.y[400]),
        ("failed", 0.0, 198.0)
    );

    let alarm = alarm(&record);
    assert_eq!(
        alarm,
        "SLO missed: availability of shoppers · 33 % of the requests of shoppers failed"
    );
    for picture in pictures(&record) {
        assert!(
            labels(&picture, &alarm)
                .iter()
                .any(|label| label.text == alarm),
            "{}",
            picture.name
        );
    }
    // Without objectives, the failures are still said; without either, nothing is.
    record.slo.clear();
    assert_eq!(
        stormglass_report::run::chart::alarm(&record),
        "33 % of the requests of shoppers failed"
    );
    record.workloads.remove("shoppers");
    assert_eq!(stormglass_report::run::chart::alarm(&record), "");
}
