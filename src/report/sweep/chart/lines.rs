//! Figures against the horizontal axis: a panel for each figure, and a line for each value of
//! the next axis, with its 95 % interval as a ribbon. Two points are not joined.

use super::design::Design;
use super::words::heading;
use itertools::Itertools;
use media::chart::paper::Figure;
use media::chart::picture::{Body, Picture};
use media::chart::plot::{Color, Curve, CurveKind, Pattern, Plot, Rule};
use media::units::joined;
use sorted::Order;
use study::Unit;

/// The largest number of lines in a panel.
const MAX_LINES: usize = 8;

/// If the panels are the values of further axes, each metric has a chart of its own.
pub(super) fn pictures(design: &Design<'_>) -> Vec<Picture> {
    if design.panel_axes().is_empty() {
        return vec![picture(design, &design.figures)];
    }
    let own = |(number, metric): (usize, &usize)| Picture {
        of: (number > 0).then(|| design.figure(*metric).0.to_owned()),
        ..picture(design, &[*metric])
    };
    design.figures.iter().enumerate().map(own).collect()
}

fn picture(design: &Design<'_>, figures: &[usize]) -> Picture {
    let about = [
        "means with 95 % confidence intervals".to_owned(),
        about_lines(design),
        design.about_panels(),
        design.left_out(),
    ];
    let metrics = match figures {
        few @ ([_] | [_, _]) => few.iter().map(|metric| design.words(*metric)).join(" and "),
        [first, others @ ..] => format!(
            "{} and {} other metrics",
            design.words(*first),
            others.len()
        ),
        [] => String::new(),
    };
    let title = format!("{metrics} against {}", design.axes[0].name);
    let plots = figures.iter().flat_map(|metric| plots(design, *metric));
    super::picture(
        design,
        "lines",
        title,
        &about,
        Body::Panels(plots.collect()),
    )
}

/// One metric, for a paper. If the values of the first axis are names, each has a row.
pub(super) fn figure(design: &Design<'_>, metric: usize) -> Figure {
    let (axis, mut panels) = (&design.axes[0], plots(design, metric));
    let about = [
        "means; error bars are 95 % confidence intervals".to_owned(),
        about_lines(design),
        design.about_panels(),
    ];
    panels[0].about = joined(&about, "; ");
    let has_rows = !axis.is_numeric();
    for plot in panels.iter_mut().filter(|_| has_rows) {
        let rows = Vec::from_iter((0..axis.levels.len()).map(|row| row as f64));
        plot.x.marks = rows.iter().copied().zip(axis.labels()).collect();
        for curve in &mut plot.curves {
            (curve.kind, curve.x) = (CurveKind::Dots, Some(rows.clone()));
        }
    }
    let mut legend = design
        .lines()
        .map_or_else(String::new, |next| heading(&next.name));
    // A figure has no subtitle, but must not hide that it is a slice of the sweep.
    if let Some(all) = design.lines().map(|next| next.levels.len())
        && all > MAX_LINES
    {
        legend += &format!(" ({MAX_LINES} of {all})");
    }
    if !design.about_panels().is_empty() {
        legend += &format!(" ({})", design.about_panels());
    }
    Figure {
        panels,
        legend,
        has_rows,
    }
}

fn about_lines(design: &Design<'_>) -> String {
    let mark = if design.axes[0].is_pair() {
        "marker"
    } else {
        "line"
    };
    match design.lines().map(|next| (next.levels.len(), &next.name)) {
        None => String::new(),
        Some((all, name)) if all > MAX_LINES => {
            format!("a {mark} for {MAX_LINES} of {all} values of {name}")
        }
        Some((_, name)) => format!("a {mark} for each value of {name}"),
    }
}

/// Evenly chosen values, as many as fit, including the first and the last.
fn shown(count: usize) -> Vec<usize> {
    if count <= MAX_LINES {
        return (0..count).collect();
    }
    let step = (count - 1) as f64 / (MAX_LINES - 1) as f64;
    let at = |line: usize| (line as f64 * step).round() as usize;
    (0..MAX_LINES).map(at).collect()
}

/// The number of each label's colour and marker. It comes from the label's letters, so that it is the same in other
/// sweeps. If labels meet there, those later in the alphabet take the next free ones.
pub fn looks(labels: &[&str]) -> Vec<usize> {
    let count = labels.len().max(Color::OWN.len());
    let own = |at: &usize| {
        labels[*at]
            .bytes()
            .fold(0, |sum, byte| (sum * 31 + usize::from(byte)) % 65_521)
            % Color::OWN.len()
    };
    let mut order = Vec::from_iter(0..labels.len());
    order.order_by_key(|at| labels[*at]);
    let mut looks = vec![usize::MAX; labels.len()];
    order.retain(|at| {
        let is_taken = looks.contains(&own(at));
        if !is_taken {
            looks[*at] = own(at);
        }
        is_taken
    });
    for at in order {
        let mut next = (own(&at)..).map(|look| look % count);
        looks[at] = next.find(|look| !looks.contains(look)).unwrap_or(at);
    }
    looks
}

/// The panels of a metric, which share their axes.
fn plots(design: &Design<'_>, figure: usize) -> Vec<Plot> {
    let (name, unit) = (heading(&design.words(figure)), design.figure(figure).1);
    let lines = design
        .lines()
        .map_or_else(Vec::new, |next| shown(next.levels.len()));
    let curves_of = |panel: &[usize]| match design.lines() {
        None => vec![curve(design, figure, panel, "mean", Color::Blue)],
        Some(next) => {
            let names = Vec::from_iter(lines.iter().map(|line| &*next.levels[*line].label));
            let looks = looks(&names);
            let one = |(at, line): (usize, &usize)| {
                let color = if next.is_numeric() && lines.len() > 2 {
                    Color::level(true, at, lines.len())
                } else {
                    Color::own(looks[at])
                };
                Curve {
                    pattern: Some(Pattern(looks[at])),
                    ..curve(
                        design,
                        figure,
                        &[&[*line], panel].concat(),
                        names[at],
                        color,
                    )
                }
            };
            lines.iter().enumerate().map(one).collect()
        }
    };
    let panels = Vec::from_iter(
        design
            .panels()
            .into_iter()
            .map(|(title, levels)| (title, curves_of(&levels))),
    );
    let curves = panels.iter().flat_map(|(_, curves)| curves);
    let ribbons = curves.clone().filter_map(|curve| curve.interval.as_ref());
    let ends = ribbons.flat_map(|ribbon| ribbon.low.iter().chain(&ribbon.high));
    // An interval that reaches down to 0 must not rule out a log scale.
    let may_be_log = unit == Unit::Milliseconds || design.record.design.is_y_log == Some(true);
    let ends = ends.filter(|end| !may_be_log || **end > 0.0);
    let values = curves.flat_map(|curve| &curve.y).chain(ends);
    let rules = Vec::from_iter(
        design
            .objective(figure)
            .map(|of| Rule::of(&of.objective, of.target)),
    );
    let y = design.y_axis(
        figure,
        &Vec::from_iter(values.copied().chain(rules.iter().map(|rule| rule.y))),
    );
    Vec::from_iter(panels.into_iter().map(|(title, curves)| {
        let title = if title.is_empty() {
            name.clone()
        } else {
            title
        };
        Plot {
            rules: rules.clone(),
            ..Plot::new(title, design.axes[0].axis(), y.clone(), curves)
        }
    }))
}

fn curve(
    design: &Design<'_>,
    figure: usize,
    other_levels: &[usize],
    name: &str,
    color: Color,
) -> Curve {
    let levels = 0..design.axes[0].levels.len();
    let cells = levels.map(|level| design.cell(&[&[level], other_levels].concat()));
    let estimates = cells.clone().map(|cell| design.estimate(cell?, figure));
    let estimates = Vec::from_iter(estimates.map(Option::unwrap_or_default));
    let kind = if design.axes[0].is_pair() {
        CurveKind::Dots
    } else {
        CurveKind::Line
    };
    Curve::of_estimates(name, color, kind, &estimates)
        .at(design.axes[0].numbers())
        .judged(cells.map(|cell| design.verdict(cell?)))
}
