//! Concurrency limits that adapt, over time.

use super::over_time::{self, per_window};
use super::traffic;
use super::workloads::colored_workloads;
use media::chart::picture::Picture;
use media::chart::plot::{Color, Curve, CurveKind};
use sorted::Order;
use study::record::RunRecord;

/// The limits that change most; `None` if none does.
pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let limits = record.series.limits.iter();
    let limits = limits.filter_map(|(name, series)| {
        let (low, high) = series.range()?;
        Some((low / high, name, &series.limit))
    });
    let mut limits: Vec<_> = limits.collect();
    limits.order_by(|a, b| a.0.total_cmp(&b.0));
    let title = match limits[..] {
        [] => return None,
        [(_, name, _)] => format!("Concurrency limit of {name}"),
        _ => "Concurrency limits".to_owned(),
    };
    let colored = limits.into_iter().zip(Color::OWN);
    let curves =
        colored.map(|((_, name, it), color)| Curve::new(name, color, CurveKind::Line, it.clone()));
    let (series, what) = (&record.series, "requests at a time");
    let plot = over_time::counts(series, &title, what, curves.collect());
    let plot = plot.about(per_window("the limit of one instance, read once", record));
    let load = traffic::strip(record, &colored_workloads(record));
    over_time::column("limits", record, vec![plot, load])
}
