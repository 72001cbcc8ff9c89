//! The load over time: requests issued per second. Charts of what users got show it as a strip below them, as a
//! peak of the load often explains their shape.

use super::over_time;
use super::plot::{Axis, Curve, CurveKind, Plot, ValueFormat, measure, values};
use super::workloads::ColoredWorkload;
use study::record::RunRecord;

/// One curve for each of these workloads.
pub(super) fn strip(record: &RunRecord, workloads: &[ColoredWorkload<'_>]) -> Plot {
    let curves = workloads.iter().map(|colored| {
        let issued = colored.series.issued.clone();
        match workloads {
            [_] => Curve::of(measure::ISSUED, CurveKind::Line, issued),
            _ => Curve::new(colored.name, colored.color, CurveKind::Line, issued),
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
