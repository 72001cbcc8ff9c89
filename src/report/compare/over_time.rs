//! The settings of a comparison over time, as lines in the same panels.

use itertools::{Itertools, chain};
use media::chart::picture::{Body, Picture};
use media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, Pattern, Plot, Shade, ValueFormat, places, values,
};
use media::document::{Document, Media, WIDE};
use media::sparkline;
use media::style::Tone;
use media::units::{clock, joined, only_if, plural};
use media::words::shorten::clean;
use sorted::Ordered;
use std::collections::BTreeMap;
use study::compare::Comparison;
use study::record::Estimate;
use study::{ScenarioTable, SettingTimeline};
use unicode_width::UnicodeWidthStr;

/// Each has two or three panels.
const MAX_WORKLOADS: usize = 3;
/// The fullest queue gets a panel from so many messages on. Fewer may just be those that consumers work on.
const MIN_BACKLOG: f64 = 50.0;
/// The letters of a line of text.
const SPARKLINE_LETTERS: usize = 60;
/// From this spread on, degraded responses get a panel, and text prefers a rate to other panels.
const MIN_SPREAD: f64 = 0.02;

type Series = BTreeMap<String, Vec<Option<f64>>>;

/// The settings in one scenario.
pub(super) struct OverTime<'a> {
    record: &'a Comparison,
    pub(super) scenario: Option<&'a str>,
    /// What its files are called after `settings-`, if a comparison has several charts.
    file: Option<String>,
    /// The baseline, and then the best others.
    settings: Vec<(&'a str, &'a SettingTimeline)>,
    /// Those of the baseline.
    metrics: &'a BTreeMap<String, Estimate>,
}

/// One series of each setting.
#[derive(Clone, Copy)]
struct Panel<'a> {
    title: &'static str,
    subject: &'a String,
    series: fn(&SettingTimeline) -> &Series,
    format: ValueFormat,
}

impl<'a> OverTime<'a> {
    /// One for each scenario that separates the settings. That of a comparison which `is_single` has no name of its own.
    pub(super) fn of_table(table: &'a ScenarioTable, is_single: bool) -> Vec<Self> {
        let stem = |name: &str| media::chart::stem("", name).to_lowercase();
        let stems = table.scenarios.iter().map(|row| stem(&row.name)).counts();
        let charts = table.scenarios.iter().zip(1..).filter_map(|(row, number)| {
            let all = table.settings.iter();
            let all = all.filter_map(|own| Some((&*own.name, row.timelines.get(&own.name)?)));
            let number = only_if(stems[&stem(&row.name)] > 1, format!("-{number}"));
            Some(Self {
                record: &row.comparison,
                scenario: Some(&*row.name).filter(|name| !name.is_empty()),
                file: (!is_single).then(|| row.name.clone() + &number),
                settings: shown(&row.comparison, all),
                metrics: row.metrics.get(&row.comparison.settings[0].name)?,
            })
        });
        charts.filter(|chart| !chart.settings.is_empty()).collect()
    }

    fn baseline(&self) -> &'a SettingTimeline {
        self.settings[0].1
    }

    /// The workloads that the baseline serves worst come first.
    fn panels(&self) -> Vec<Panel<'a>> {
        let availability = |workload: &String| {
            let share = self.metrics.get(&format!("{workload}.availability"));
            share.and_then(|share| share.mean).unwrap_or(1.0)
        };
        let workloads = (self.baseline().goodput.keys())
            .ordered_by(|a, b| availability(a).total_cmp(&availability(b)))
            .take(MAX_WORKLOADS);
        let each = |title, series, format| {
            (workloads.clone()).map(move |subject| Panel {
                title,
                subject,
                series,
                format,
            })
        };
        let degraded = each("Degraded responses", |own| &own.degraded, ValueFormat::Rate)
            .filter(|panel| self.spread(*panel) >= MIN_SPREAD);
        let peak = |depths: &[Option<f64>]| depths.iter().flatten().copied().fold(0.0, f64::max);
        let queues = self.settings.iter().flat_map(|(_, own)| &own.backlog);
        let fullest = (queues.map(|(queue, depths)| (queue, peak(depths))))
            .filter(|(_, peak)| *peak >= MIN_BACKLOG)
            .max_by(|a, b| a.1.total_cmp(&b.1));
        let backlog = fullest.map(|(subject, _)| Panel {
            title: "Backlog",
            subject,
            series: |own| &own.backlog,
            format: ValueFormat::Count,
        });
        Vec::from_iter(chain!(
            each("Goodput", |own| &own.goodput, ValueFormat::Rate),
            each("p99", |own| &own.p99_ms, ValueFormat::Milliseconds),
            degraded,
            backlog
        ))
    }

    /// By setting. A series that a setting leaves out is zero.
    fn lines(&self, panel: Panel<'_>) -> Vec<Vec<f64>> {
        Vec::from_iter(self.settings.iter().map(|(_, own)| {
            match (panel.series)(own).get(panel.subject) {
                Some(values) => values
                    .iter()
                    .map(|value| value.unwrap_or(f64::NAN))
                    .collect(),
                None if panel.format == ValueFormat::Rate => {
                    vec![0.0; own.goodput.get(panel.subject).map_or(0, Vec::len)]
                }
                None => Vec::new(),
            }
        }))
    }

    /// How far the lines of a panel are apart on average, in relation to its highest value. For a rate, that is the highest goodput.
    fn spread(&self, panel: Panel<'_>) -> f64 {
        let lines = self.lines(panel);
        let gaps = (0..lines[0].len()).filter_map(|window| {
            let values = lines.iter().filter_map(|line| line.get(window));
            let ends = values.filter(|value| value.is_finite()).minmax();
            ends.into_option().map(|(low, high)| high - low)
        });
        let top = match panel.format {
            ValueFormat::Rate => top(&self.lines(Panel {
                series: |own| &own.goodput,
                ..panel
            })),
            _ => top(&lines),
        };
        gaps.sum::<f64>() / (lines[0].len() as f64 * top).max(f64::MIN_POSITIVE)
    }

    fn plot(&self, panel: Panel<'_>) -> Plot {
        let colors = chain([Color::Black], Color::OWN);
        let lines = self.settings.iter().zip(self.lines(panel)).zip(colors);
        let curves = Vec::from_iter(lines.enumerate().map(|(at, (((name, own), line), color))| {
            let times = (0..line.len()).map(|window| (window as f64 + 0.5) * own.window_s);
            // Settings often have the same values, and a solid line would hide those below it.
            Curve {
                pattern: Some(Pattern(at)),
                ..Curve::new(*name, color, CurveKind::Line, line).at(times.collect())
            }
        }));
        let end = places(&curves).fold(0.0, f64::max) + self.baseline().window_s / 2.0;
        let time = Axis::linear(ValueFormat::Clock, 0.0, end).named("simulated time");
        let axis = match panel.format {
            ValueFormat::Milliseconds => Axis::of_latencies(values(&curves)),
            format => Axis::from_zero(format, values(&curves)),
        };
        let faults = self.baseline().faults.iter();
        Plot {
            bands: Vec::from_iter(
                faults.map(|own| Band::new(&own.label, [own.from_s, own.to_s], Shade::Fault)),
            ),
            ..Plot::new(
                format!("{} of {}", panel.title, panel.subject),
                time,
                axis,
                curves,
            )
        }
    }

    pub(super) fn picture(&self) -> Picture {
        let (shown, workloads) = (self.settings.len(), self.baseline().goodput.len());
        let about = [
            format!(
                "means of {}",
                plural(self.record.replications.into(), "replication")
            ),
            "goodput: successes within the latency SLO".to_owned(),
            only_if(
                !self.baseline().faults.is_empty(),
                "shaded: faults".to_owned(),
            ),
            only_if(
                shown < self.record.settings.len(),
                format!("the baseline and the best {}", shown - 1),
            ),
            only_if(
                workloads > MAX_WORKLOADS,
                format!("the worst {MAX_WORKLOADS} of {workloads} workloads"),
            ),
        ];
        let scenario = self
            .scenario
            .map(|name| format!(", in the scenario {name}"));
        let title = format!("{shown} settings over time{}", scenario.unwrap_or_default());
        let plots = self.panels().into_iter().map(|panel| self.plot(panel));
        Picture {
            of: self.file.clone(),
            ..Picture::new(
                "settings",
                &title,
                &joined(&about, " · "),
                Body::Panels(plots.collect()),
            )
            .with_source(&self.record.settings[0].model)
        }
    }

    /// Markdown has its most telling panel as text.
    pub(super) fn write(&self, doc: &mut Document) {
        doc.pictures([self.picture()]);
        doc.only(Media::MARKDOWN, |doc| self.write_lines(doc));
    }

    /// The panel in which the settings differ most, as a line of text for each.
    fn write_lines(&self, doc: &mut Document) {
        let spread = |panel: &Panel<'_>| {
            let spread = self.spread(*panel);
            (
                panel.format == ValueFormat::Rate && spread >= MIN_SPREAD,
                spread,
            )
        };
        let panels = self.panels();
        let widest = (panels.iter().rev()).max_by(|a, b| {
            spread(a)
                .partial_cmp(&spread(b))
                .expect("spreads are numbers")
        });
        let Some(panel) = widest else {
            return;
        };
        let lines = self.lines(*panel);
        let (top, end_s) = (
            top(&lines),
            lines[0].len() as f64 * self.baseline().window_s,
        );
        let scenario = self
            .scenario
            .map(|name| format!(" in `{name}`"))
            .unwrap_or_default();
        doc.say(&format!(
            "{} of `{}`{scenario}, from 0 to {}:",
            panel.title,
            panel.subject,
            panel.format.text(top)
        ));
        let width = self
            .settings
            .iter()
            .map(|(name, _)| clean(name).width())
            .max()
            .unwrap_or(0);
        let worst = if panel.title == "Goodput" {
            f64::min
        } else {
            f64::max
        };
        let columns = SPARKLINE_LETTERS.min(lines[0].len());
        doc.drawing(&WIDE, |page| {
            let mut line = |name: &str, text: String| {
                let (name, text) = (clean(name), clean(&text));
                page.line(
                    Tone::Plain,
                    0,
                    &format!("{name}{}  {text}", " ".repeat(width - name.width())),
                );
            };
            line(
                "",
                format!("0:00{:>1$}", clock(end_s), columns.saturating_sub(4)),
            );
            for ((name, _), values) in self.settings.iter().zip(&lines) {
                line(
                    name,
                    sparkline::line(&sparkline::fold(values, columns, worst), (0.0, top), &WIDE),
                );
            }
            for fault in &self.baseline().faults {
                let mark = sparkline::mark(fault.from_s, fault.to_s, end_s, columns, &WIDE);
                line("", format!("{} {}", mark.trim_end(), fault.label));
            }
        });
    }
}

fn top(lines: &[Vec<f64>]) -> f64 {
    lines.iter().flatten().copied().fold(0.0, f64::max)
}

/// The baseline, and as many of the other `ranked` settings as there are colours. So a setting has one colour in all charts.
fn shown<'a>(
    record: &Comparison,
    ranked: impl Iterator<Item = (&'a str, &'a SettingTimeline)>,
) -> Vec<(&'a str, &'a SettingTimeline)> {
    let sorted = ranked.ordered_by_key(|(name, _)| *name != record.settings[0].name);
    sorted.take(1 + Color::OWN.len()).collect()
}
