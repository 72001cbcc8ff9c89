//! Names that contain markup must appear as text, in all places where names occur.

use crate::unit::fixture;
use media::chart::picture::{Body, Picture};
use media::chart::plot::Plot;
use media::html::About;
use proptest::prelude::*;
use std::collections::BTreeMap;
use stormglass_report::run::chart;
use study::Unit;
use study::folder::{RunFolder, RunManifest};
use study::record::{MetricRecord, Node, QueueSeries, RunRecord, Series};
use study::sweep::{Program, Source};

/// The record with every name replaced, in all places.
fn renamed(mut record: RunRecord, evil: &str) -> RunRecord {
    fn keys<T>(map: BTreeMap<String, T>, evil: &str) -> BTreeMap<String, T> {
        let renamed = map
            .into_iter()
            .map(|(name, value)| (format!("{name}{evil}"), value));
        renamed.collect()
    }
    record.model.push_str(evil);
    record.workloads = keys(record.workloads, evil);
    record.services = keys(record.services, evil);
    record.calls = keys(record.calls, evil);
    record.transactions = keys(record.transactions, evil);
    record.series.workloads = keys(record.series.workloads, evil);
    record.series.services = keys(record.series.services, evil);
    record.series.edges = keys(record.series.edges, evil);
    record.series.breakers = keys(record.series.breakers, evil);
    for objective in &mut record.slo {
        objective.workload.push_str(evil);
    }
    for fault in &mut record.series.faults {
        fault.label.push_str(evil);
    }
    for node in &mut record.topology.nodes {
        node.name.push_str(evil);
    }
    for link in &mut record.topology.links {
        for edge in &mut link.edges {
            edge.push_str(evil);
        }
    }
    record.warnings.push(evil.to_owned());
    record
}

fn report(record: RunRecord, text: &str) -> String {
    let run = RunFolder {
        record,
        manifest: RunManifest {
            manifest_format: 1,
            command: text.to_owned(),
            program: Program {
                version: text.to_owned(),
                hash: String::new(),
            },
            model: Source {
                file: text.to_owned(),
                sha256: String::new(),
            },
            set: Vec::new(),
            seed: 1,
            replications: 1,
        },
        model: text.to_owned(),
    };
    let about = About {
        title: None,
        manifest: Some(text.to_owned()),
    };
    stormglass_report::run::html::run_html(&run, &about)
}

/// The beginnings and ends of all elements, in order.
fn tags(page: &str) -> Vec<&str> {
    let tags = page.match_indices('<').map(|(at, _)| {
        let rest = &page[at + 1..];
        let end = rest.find([' ', '>', '\n', '"']).unwrap_or(rest.len());
        &rest[..end]
    });
    tags.collect()
}

#[test]
fn the_same_record_gives_the_same_bytes() {
    let page = || report(fixture::checkout(), "name: shop");
    assert_eq!(page(), page());
}

/// The plots of a chart of any form.
fn plots(picture: &Picture) -> Vec<&Plot> {
    match &picture.body {
        Body::Column(plots) | Body::Panels(plots) => plots.iter().collect(),
        Body::Strips(strips) => strips.groups.iter().flat_map(|g| &g.strips).collect(),
        Body::Maps(_) | Body::Intervals(_) => Vec::new(),
    }
}

#[test]
fn slides_and_pages_agree_on_titles_names_and_colours() {
    let record = fixture::checkout();
    let slides = chart::draw(&record).unwrap();
    let page = report(record.clone(), "");
    let pictures = chart::pictures(&record);
    assert_eq!(slides.len(), pictures.len());
    for (slide, picture) in slides.iter().zip(&pictures) {
        let title = format!("<title>{}</title>", picture.title);
        assert!(slide.svg.contains(&title), "{title}");
        assert!(page.contains(&picture.title), "{}", picture.title);
        for curve in plots(picture).into_iter().flat_map(|plot| &plot.curves) {
            let color = curve.color.rgb();
            let hex = format!("#{:02x}{:02x}{:02x}", color.0, color.1, color.2);
            assert!(slide.svg.contains(&hex), "{}: {}", slide.name, curve.name);
            let key = format!("<span>{}</span>", curve.name.replace('>', "&gt;"));
            let key = page.split("class=\"key ").find(|part| part.contains(&key));
            let key = key.unwrap_or_else(|| panic!("{} is not on the page", curve.name));
            assert!(page.contains(&curve.color.class()) && key.contains("</button>"));
        }
    }
}

#[test]
fn a_run_that_measured_nothing_has_a_report() {
    let page = report(fixture::empty(), "");
    assert!(page.contains("has no SLO"));
}

#[test]
fn many_workloads_have_a_report() {
    let page = report(fixture::crowded(12), "");
    assert!(page.contains("number-11"));
}

/// 50 messages a second arrive. None is consumed from 2:00 to 3:00, then 100 a second until the queue is empty.
fn backlog() -> QueueSeries {
    let mut queue = QueueSeries::default();
    let mut depth = 0.0;
    for second in 0..600 {
        let acknowledged = match second {
            120..180 => 0.0,
            180..240 => 100.0,
            _ => 50.0,
        };
        queue.published.push(50.0);
        queue.refused.push(0.0);
        queue.acknowledged.push(acknowledged);
        queue.depth.push(depth + (50.0 - acknowledged) / 2.0);
        depth += 50.0 - acknowledged;
        queue.oldest_s.push(depth / 50.0);
    }
    queue
}

#[test]
fn stopped_consumers_are_highlighted() {
    let mut record = fixture::checkout();
    record.series.queues = BTreeMap::from([("orders".into(), backlog())]);
    let page = report(record.clone(), "");
    let (_, sections) = page.split_once("<nav").unwrap();
    assert!(sections.contains("orders: none acknowledged for 60 s"));
    assert!(sections.contains("Oldest message"));
    // Folders of older versions lack the age of messages.
    record
        .series
        .queues
        .get_mut("orders")
        .unwrap()
        .oldest_s
        .clear();
    assert!(!report(record, "").contains("Oldest message"));
}

#[test]
fn a_figure_has_the_unit_that_its_metric_declares() {
    let mut record = fixture::checkout();
    let name = "deployments.web.2.took";
    let took = MetricRecord {
        mean: Some(385_000.0),
        unit: Some(Unit::Milliseconds),
        ..MetricRecord::default()
    };
    record.metrics = BTreeMap::from([(name.to_owned(), took)]);
    let page = report(record, "");
    assert!(page.contains(">6.42 min<") && !page.contains("385,000"));
}

#[test]
fn a_share_beside_its_objective_has_digits_enough() {
    let mut record = fixture::checkout();
    let workload = record.workloads.get_mut("admins").unwrap();
    workload.set("availability", fixture::within(0.999_04, 0.0));
    let page = report(record, "");
    // The objective is 99.9 %: with a digit less, it would look the same.
    assert!(page.contains(">99.904 %<"));
}

/// Records from before queues had ages, and services zones.
#[test]
fn series_of_older_folders_are_read() {
    let queue = r#"{"published":[1.0],"acknowledged":[1.0],"refused":[0.0],"depth":[0.5]}"#;
    let queue: QueueSeries = serde_json::from_str(queue).unwrap();
    assert!(queue.oldest_s.is_empty());
    let node = r#"{"name":"pay","kind":"service","count":2}"#;
    assert!(serde_json::from_str::<Node>(node).unwrap().zones.is_empty());
    let series = r#"{"window_s":1.0,"warmup_s":0.0,"workloads":{},"services":{},"queues":{},
        "breakers":{},"edges":{},"faults":[],"leaderless":[]}"#;
    assert!(serde_json::from_str::<Series>(series).is_ok());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(8))]
    #[test]
    fn no_name_becomes_an_element_or_an_attribute(
        evil in prop_oneof![
            "[<>\"'&/=a-z !\u{2028}-]{1,24}",
            Just("\"><svg onload=alert(1)>".to_owned()),
            Just("</script><script>alert(1)</script>".to_owned()),
            Just("</style><!--".to_owned()),
        ],
    ) {
        // Harmless names of the same length, so that the same things are drawn.
        let tame: String = evil.chars().map(|_| 'x').collect();
        let page = report(renamed(fixture::checkout(), &evil), &evil);
        let plain = report(renamed(fixture::checkout(), &tame), &tame);
        prop_assert_eq!(tags(&page), tags(&plain));
        let quotes = |page: &str| page.split("<script").next().map(|p| p.matches('"').count());
        prop_assert_eq!(quotes(&page), quotes(&plain));
        let data = page.split("type=\"application/json\">").nth(1).unwrap();
        let data = data.split("</script>").next().unwrap();
        prop_assert!(serde_json::from_str::<serde_json::Value>(data).is_ok());
    }
}

#[test]
fn a_report_opens_with_the_verdict_a_timeline_and_the_topology() {
    let page = report(fixture::checkout(), "");
    let parts = [
        "<div class=\"verdict",
        "<figure",
        "<div class=\"topology\"",
        "</section>",
    ];
    let places = parts.map(|part| page.find(part).unwrap());
    assert!(places.is_sorted(), "{places:?}");
    // It is the availability that misses its objective.
    assert!(page[places[1]..places[2]].contains("aria-label=\"Availability of"));
}

#[test]
fn the_first_picture_is_of_what_is_missed_and_follows_a_few_lines() {
    let mut record = fixture::checkout();
    let (unclear, mut missed) = (record.slo[0].clone(), record.slo[1].clone());
    missed.objective = "latency.p99".into();
    record.slo = vec![unclear; 50];
    record.slo.push(missed);
    let page = report(record, "");
    let (head, rest) = page.split_once("<figure").unwrap();
    let (shown, _) = head.split_once("<details><summary>45 more").unwrap();
    assert!(shown.contains('✗'));
    assert!(
        rest.split_once('>')
            .unwrap()
            .0
            .contains("aria-label=\"Latency of shoppers\"")
    );
}
