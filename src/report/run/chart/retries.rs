//! The number of attempts per call: above 1, retries and hedges add load.

use super::over_time;
use media::chart::plot::{Color, Curve, CurveKind, Plot};
use sorted::Order;
use study::record::{EdgeSeries, RunRecord};

/// Windows with fewer calls than this are left out: their attempts per call are mostly chance.
const FEW: f64 = 5.0;

/// The calls with the most attempts; `None` if no call was repeated.
pub(super) fn plot(record: &RunRecord) -> Option<Plot> {
    let series = &record.series;
    let least = FEW / (series.window_s * f64::from(record.replications.max(1)));
    let more = |edge: &EdgeSeries| {
        let calls: f64 = edge.calls.iter().sum();
        edge.attempts.iter().sum::<f64>() - calls * 1.001
    };
    let edges = series
        .edges
        .iter()
        .map(|(name, edge)| (more(edge), name, edge));
    let mut repeated: Vec<_> = edges.filter(|(more, ..)| *more > 0.0).collect();
    repeated.order_by(|a, b| b.0.total_cmp(&a.0).then(a.1.cmp(b.1)));
    let curves = repeated
        .into_iter()
        .zip(Color::OWN)
        .map(|((_, name, edge), color)| {
            let windows = series.attempts_of_calls(name).into_iter().zip(&edge.calls);
            let each = windows.map(|(attempts, calls)| {
                if *calls >= least {
                    attempts / calls
                } else {
                    f64::NAN
                }
            });
            Curve::new(name.as_str(), color, CurveKind::Line, each.collect())
        });
    let curves: Vec<Curve> = curves.collect();
    (!curves.is_empty()).then(|| over_time::counts(series, "Retries", "attempts per call", curves))
}
