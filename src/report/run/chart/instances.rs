//! The ready instances of services over time, by version.

use super::over_time::{self, per_window};
use super::traffic;
use super::workloads::colored_workloads;
use media::chart::picture::Picture;
use media::chart::plot::{Color, Curve, CurveKind, Plot};
use media::units::amount;
use sorted::Order;
use study::record::{InstanceSeries, RunRecord};

/// As many as fit above each other on a slide.
const MAX_SERVICES: usize = 2;

/// The services whose instances change most; `None` if none do.
pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let all = record.series.instances.iter();
    let mut services = Vec::from_iter(all.filter(|(_, own)| churn(own) > 0.0));
    services.order_by(|a, b| churn(b.1).total_cmp(&churn(a.1)));
    let shown = services.iter().take(MAX_SERVICES);
    let mut plots = Vec::from_iter(shown.map(|(name, own)| plot(record, name, own)));
    match services.len() {
        1 => plots.push(traffic::strip(record, &colored_workloads(record))),
        all if all > MAX_SERVICES => {
            plots[0].about += &format!(" · {MAX_SERVICES} of {all} services that change");
        }
        _ => {}
    }
    over_time::column("instances", record, plots)
}

/// How many instances come and go.
fn churn(series: &InstanceSeries) -> f64 {
    let rows = series.ready.iter().chain([&series.pods]);
    let steps = rows.flat_map(|row| row.windows(2));
    steps.map(|pair| (pair[1] - pair[0]).abs()).sum()
}

fn plot(record: &RunRecord, name: &str, series: &InstanceSeries) -> Plot {
    let versions = series.ready.iter().enumerate();
    let versions = versions.filter(|(_, ready)| ready.iter().any(|count| *count > 0.0));
    let colored = versions.zip(Color::OWN.into_iter().cycle());
    let mut curves = Vec::from_iter(colored.map(|((version, ready), color)| {
        let label = match series.ready.len() {
            1 => "ready".to_owned(),
            _ => format!("version {version} ready"),
        };
        Curve::new(label, color, CurveKind::Stack, ready.clone())
    }));
    let rest = series.pods.iter().enumerate().map(|(window, pods)| {
        let ready: f64 = series
            .ready
            .iter()
            .filter_map(|version| version.get(window))
            .sum();
        (pods - ready).max(0.0)
    });
    curves.push(Curve::new(
        "not ready",
        Color::Grey,
        CurveKind::Stack,
        rest.collect(),
    ));
    let figure = |key| record.services[name].mean(key).map(amount);
    let title = match (figure("fewest_ready"), figure("most_pods")) {
        (Some(ready), Some(pods)) => {
            format!("Instances of {name}: at least {ready} ready, at most {pods} pods")
        }
        _ => format!("Instances of {name}"),
    };
    over_time::counts(&record.series, &title, "instances", curves)
        .about(per_window("mean instances", record))
}
