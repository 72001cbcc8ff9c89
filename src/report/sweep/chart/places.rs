//! Which axis of a sweep runs across a chart, which has the lines, and which have the panels.

use super::design::Dimension;
use sorted::Order;
use std::cmp::Reverse;
use study::sweep::ValueType;

/// The axes in that order, and whether one has lines. `stated` has the paths for `x`, `lines` and `panels`, and `choices` those
/// that are no conditions, all by their positions. Choices are what readers compare, so they share a panel where they can.
pub(super) fn arranged(
    mut axes: Vec<Dimension>,
    stated: [Option<usize>; 3],
    choices: &[usize],
) -> (Vec<Dimension>, bool) {
    axes.order_by_key(|axis| (axis.kind == ValueType::Text, Reverse(axis.levels.len())));
    let is_choice = |axis: &Dimension| axis.paths.iter().any(|path| choices.contains(path));
    let [mut across, mut lines, panels] = stated.map(|path| {
        take(&mut axes, |axis| {
            path.is_some_and(|path| axis.paths.contains(&path))
        })
    });
    if across.is_none()
        && axes.iter().filter(|axis| is_choice(axis)).count() > usize::from(lines.is_none())
    {
        across = take(&mut axes, |axis| is_choice(axis) && axis.is_numeric());
    }
    across = across.or_else(|| take(&mut axes, |_| true));
    lines = lines
        .or_else(|| take(&mut axes, is_choice))
        .or_else(|| take(&mut axes, |_| true));
    let has_lines = across.is_some() && lines.is_some();
    (
        [across, lines, panels]
            .into_iter()
            .flatten()
            .chain(axes)
            .collect(),
        has_lines,
    )
}

fn take(axes: &mut Vec<Dimension>, is_wanted: impl Fn(&Dimension) -> bool) -> Option<Dimension> {
    axes.iter().position(is_wanted).map(|at| axes.remove(at))
}
