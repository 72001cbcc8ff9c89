//! The cores of nodes over time: which services take those of the busiest one, and how busy the others are.

use super::over_time::{self, per_window};
use media::chart::picture::Picture;
use media::chart::plot::{Axis, Color, Curve, CurveKind, ValueFormat, add, mean};
use sorted::Order;
use study::record::{NodeSeries, RunRecord};

/// `None` without a node that has cores.
pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let mut nodes = Vec::from_iter(&record.series.nodes);
    nodes.order_by(|a, b| mean(&b.1.utilization).total_cmp(&mean(&a.1.utilization)));
    let &(name, busiest) = nodes.first()?;
    let of_cores = || Axis::linear(ValueFormat::Share, 0.0, 1.0).named("share of its cores");
    let title = match nodes.len() {
        1 => format!("Who uses the cores of node {name}"),
        all => format!("Who uses the cores of {name}, the busiest of {all} nodes"),
    };
    let (series, about) = (&record.series, per_window("CPU usage by service", record));
    let first = over_time::plot(series, title, of_cores(), services(busiest)).about(about);
    let lines = |of: fn(&NodeSeries) -> &Vec<f64>| {
        let line = |((name, node), color): (&(&String, &NodeSeries), Color)| {
            Curve::new(name.as_str(), color, CurveKind::Line, of(node).clone())
        };
        Vec::from_iter(nodes.iter().zip(Color::OWN).map(line))
    };
    let second = if nodes.len() > 1 {
        let curves = lines(|node| &node.utilization);
        over_time::plot(series, "The busiest nodes", of_cores(), curves)
    } else {
        let (title, what) = ("Work that waits for a core", "cores that work waits for");
        over_time::counts(series, title, what, lines(|node| &node.waiting))
    };
    over_time::column("nodes", record, vec![first, second])
}

/// The largest services of a node, and the sum of the others.
fn services(node: &NodeSeries) -> Vec<Curve> {
    let mut services = Vec::from_iter(&node.services);
    services.order_by(|a, b| mean(b.1).total_cmp(&mean(a.1)));
    let named = services.iter().zip(Color::OWN);
    let stack = |name: &str, color, values| Curve::new(name, color, CurveKind::Stack, values);
    let mut curves =
        Vec::from_iter(named.map(|((name, it), color)| stack(name, color, it.to_vec())));
    let mut others = Vec::new();
    for (_, values) in &services[curves.len()..] {
        add(&mut others, values);
    }
    curves.extend((!others.is_empty()).then(|| stack("others", Color::Grey, others)));
    curves
}
