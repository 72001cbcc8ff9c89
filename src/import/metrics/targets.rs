//! Undoes what a configuration of scrapes does to series: one target may be scraped twice, and one job may scrape
//! several services.

use super::families::{FAMILIES, OF_SERVICE, Part, Side};
use super::meaning::Meaning;
use super::series::{Period, Series, extent};
use super::{labels, naming};
use std::collections::{BTreeMap, BTreeSet};
use system::notation::Words;
use system::{GapKind, System};

/// Labels that tell the scrapes of one target apart: jobs, replicas of Prometheus, and the kubelet's two pages.
pub(super) const OF_SCRAPE: Words =
    Words("job prometheus prometheus_replica replica __replica__ metrics_path");

type All = BTreeMap<Meaning, Vec<Series>>;

fn joined(series: &Series, labels: Words) -> String {
    Vec::from_iter(series.values(labels)).join("\n")
}

/// The process or container that a series is about. Without an address, only its job tells it from others.
fn target(series: &Series, metric: &str) -> String {
    let has_address = series
        .label("instance")
        .is_some_and(|instance| instance.contains(':'));
    joined(
        series,
        if metric.starts_with("container_") && series.label("pod").is_some() {
            Words("cluster namespace pod container")
        } else if has_address {
            Words("cluster namespace pod instance")
        } else {
            Words("cluster namespace pod instance job")
        },
    )
}

/// Of the scrapes that have a metric of one target at the same time, keeps the longest.
pub(super) fn drop_repeats(all: &mut All, system: &mut System) {
    // A server adds up the sums and buckets of targets. They follow the counts, which come first.
    let mut dropped: BTreeSet<(&str, String, String)> = BTreeSet::new();
    for (meaning, all) in all.iter_mut().filter(|(meaning, _)| !meaning.is_gauge()) {
        let (metric, follows) = match meaning {
            Meaning::Fact(name) => (*name, false),
            Meaning::Requests(metric) => (
                &*metric.name,
                matches!(metric.part, Part::Sum | Part::Bucket),
            ),
        };
        let of_service = |series: &Series| {
            (
                metric,
                joined(series, OF_SCRAPE),
                joined(series, OF_SERVICE),
            )
        };
        // Buckets are most of the series, and repeat only where their counts do.
        if follows && !dropped.iter().any(|(own, ..)| *own == metric) {
            continue;
        }
        let mut targets: BTreeMap<String, BTreeMap<String, Period>> = BTreeMap::new();
        all.retain(|series| {
            !follows || series.label("instance").is_some() || !dropped.contains(&of_service(series))
        });
        for series in &*all {
            let scrapes = targets.entry(target(series, metric)).or_default();
            let span = scrapes
                .entry(joined(series, OF_SCRAPE))
                .or_insert(series.span());
            *span = extent([*span, series.span()].into_iter());
        }
        targets.retain(|_, scrapes| scrapes.len() > 1);
        if targets.is_empty() {
            continue;
        }
        let is_repeat = |series: &mut Series| {
            let Some(scrapes) = targets.get(&target(series, metric)) else {
                return false;
            };
            let own = joined(series, OF_SCRAPE);
            let (start, end) = scrapes[&own];
            // Scrapes differ by seconds, which must not decide.
            let rank = |scrape: &'_ String| {
                let (start, end) = scrapes[scrape];
                (
                    ((end - start) / 60.0).round() as u64,
                    !scrape.starts_with("kubernetes-"),
                    scrape.clone(),
                )
            };
            let overlaps =
                |(from, to): &Period| to.min(end) - from.max(start) > 0.5 * (end - start);
            scrapes
                .iter()
                .any(|(other, span)| overlaps(span) && rank(other) > rank(&own))
        };
        let repeats = Vec::from_iter(all.extract_if(.., is_repeat));
        if !repeats.is_empty() {
            system.note(
                metric,
                "several jobs or replicas of Prometheus scrape the same target: it is counted once",
            );
        }
        dropped.extend(repeats.iter().map(of_service));
    }
}

/// The name of a target within its job: the owner of its pod, or its host, if that has no number in it.
fn owner(series: &Series) -> Option<&str> {
    let host = series
        .label("instance")
        .and_then(|address| Some(address.split_once(':')?.0));
    let host =
        host.filter(|host| *host != "localhost" && !host.contains(|c: char| c.is_ascii_digit()));
    naming::owners(series).last().or(host)
}

/// Where only a job names the service, and its targets have no route in common, each is a service of its own.
pub(super) fn split_jobs(all: &mut All, system: &mut System) {
    let job = |series: &Series| {
        let mut labels = OF_SERVICE
            .iter()
            .filter(|label| series.labels.contains_key(*label));
        labels
            .next()
            .filter(|label| *label == "job")
            .map(|label| series.labels[label].clone())
    };
    // By job and target: whether that has a name, and its paths.
    let mut jobs: BTreeMap<String, BTreeMap<(bool, &str), BTreeSet<String>>> = BTreeMap::new();
    for (meaning, all) in &*all {
        let Some(metric) = meaning
            .requests()
            .filter(|metric| metric.part == Part::Count)
        else {
            continue;
        };
        let family = &FAMILIES[metric
            .known_rows()
            .first()
            .copied()
            .unwrap_or(metric.other_row())];
        let is_own = family.side == Side::Server && !family.is_of_spans && !family.is_of_proxy;
        for series in all
            .iter()
            .filter(|series| is_own && !labels::is_probe(series, family))
        {
            let target = owner(series)
                .map(|name| (true, name))
                .or(series.label("instance").map(|address| (false, address)));
            let path = labels::path(series, family).filter(|path| path != "/");
            if let (Some(job), Some(target), Some(path)) = (job(series), target, path) {
                jobs.entry(job)
                    .or_default()
                    .entry(target)
                    .or_default()
                    .insert(path);
            }
        }
    }
    let mut shared = BTreeSet::new();
    for (job, targets) in jobs {
        let mut seen = BTreeSet::new();
        if targets.len() < 2 || !targets.values().flatten().all(|path| seen.insert(path)) {
            continue;
        } else if targets.keys().all(|(has_name, _)| *has_name) {
            system.note(&job, "the targets of this job have different routes: each is a service, named after its pod or host");
            shared.insert(job);
        } else {
            let text = "the targets of this job have different routes, and are added up: give each service a label of its own";
            system.gap(GapKind::Uncertain, &job, text);
        }
    }
    for series in all.values_mut().flatten().filter(|_| !shared.is_empty()) {
        if let Some(name) = job(series)
            .filter(|job| shared.contains(job))
            .and(owner(series))
        {
            series.labels.insert("job".to_owned(), name.to_owned());
        }
    }
}
