//! The load over time: requests issued per second, and those that failed. Charts of what users got show it as a
//! strip below them, as a peak of the load often explains their shape.

use super::over_time;
use super::workloads::ColoredWorkload;
use crate::run::availability::failed;
use media::chart::plot::{
    Axis, Curve, CurveKind, Plot, ValueFormat, add, highest, measure, values,
};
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
    let mut curves: Vec<Curve> = curves.collect();
    let mut name = "load: requests issued per second".to_owned();
    let mut all_failed = Vec::new();
    for colored in workloads {
        add(&mut all_failed, &failed(colored.series));
    }
    if highest(&all_failed) > 0.0 {
        curves.insert(0, Curve::of(measure::FAILED, CurveKind::Stack, all_failed));
        name.push_str("; filled: failed");
    }
    let y = Axis::from_zero(ValueFormat::Rate, values(&curves)).named(name);
    Plot {
        lane: true,
        ..over_time::plot(&record.series, "Load", y, curves)
    }
}
