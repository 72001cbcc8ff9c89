//! The load over time: requests issued per second. Charts of what users got show it as a strip below them, as a
//! peak of the load often explains their shape.

use super::cast::Actor;
use super::over_time;
use super::plot::{Axis, Curve, Kind, Plot, ValueFormat, measure, values};
use study::record::RunRecord;

/// One curve for each of these workloads.
pub(super) fn strip(record: &RunRecord, actors: &[Actor<'_>]) -> Plot {
    let curves = actors.iter().map(|actor| {
        let issued = actor.series.issued.clone();
        match actors {
            [_] => Curve::of(measure::ISSUED, Kind::Line, issued),
            _ => Curve::new(actor.name, actor.ink, Kind::Line, issued),
        }
    });
    let curves: Vec<Curve> = curves.collect();
    let y = Axis::from_zero(ValueFormat::Rate, values(&curves))
        .named("load: requests issued per second");
    Plot {
        lane: true,
        ..over_time::plot(&record.series, "Load", y, curves)
    }
}
