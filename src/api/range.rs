//! The capacity of an imported model, as the range that its recordings cannot rule out.
//!
//! The assumed values give the range, and the [`Evidence`] of the recordings widens or bounds it. `import` keeps both in a
//! comment of the model. Questions about capacity find the range anew, as the model may have changed; all others quote it.

use crate::project::Input;
use model::{DOUBT, Loaded, Set};
use report::{rate, resource};
use serde::{Deserialize, Serialize};
use study::assumptions::{Assumed, Dependence, FigureRange, Ranges, Subject};
use study::capacity::{Bottleneck, Capacity};
use study::{BOTTLENECK, CAPACITY, Limits, Load, Progress, Unit, WIDE_RANGE, shell_line};

const COMMENT: &str = "# Its capacity as imported, which other commands read: ";
/// Loads within this share of each other are the same, as a model's rates have three digits.
const ROUNDING: f64 = 0.01;
/// A range begins at 0 if the system was only seen overloaded. A load test needs some requests per second.
const MIN_TESTED_LOAD: f64 = 1.0;

/// What recordings show of a capacity, beyond the values of the model. Loads are in requests per second.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Evidence {
    /// The most successful requests per second that the system kept up.
    pub(crate) carried: f64,
    /// The lowest load above that which overloaded it.
    pub(crate) overload: Option<f64>,
    /// The factor by which the model misses its recordings; 1 if it agrees with them.
    pub(crate) misfit: f64,
}

/// The loads at which the real system may saturate.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct CapacityRange {
    pub(crate) low: f64,
    pub(crate) high: f64,
    as_assumed: f64,
    /// If the range is wide and has several bottlenecks: the assumed one, and another.
    bottlenecks: Option<[String; 2]>,
    #[serde(flatten)]
    evidence: Evidence,
    /// Whether CPU metrics would take away most of the range.
    #[serde(skip)]
    needs_cpu_metrics: bool,
}

impl CapacityRange {
    /// The range never begins below a load that was carried. Otherwise it includes the model's own limit, so that it is
    /// wide if a recording contradicts that.
    pub(crate) fn new(limits: &Limits<'_>, evidence: Evidence) -> Self {
        let Evidence {
            carried,
            overload,
            misfit,
        } = evidence;
        let [lowest, as_assumed, highest] = limits.all().map(|limit| limit.load);
        let bounded = |[low, high]: [f64; 2]| {
            let near = (as_assumed / misfit).max(carried);
            // The pessimistic values stem from the same model, and so share its error.
            let (low, high) = (low / misfit, high.max(near * misfit * misfit));
            let [low, high] = match overload {
                Some(overload) if misfit > 1.0 || low >= overload || high <= carried => {
                    [carried, overload]
                }
                _ => [low.max(carried), high.min(overload.unwrap_or(high))],
            };
            [low.min(as_assumed).max(carried), high.max(as_assumed)]
        };
        let [low, high] = bounded([lowest, highest]);
        let is_wide = high > WIDE_RANGE * low;
        let [first, assumed, last] = limits.all().map(|limit| named(&limit.bottleneck));
        let mixed =
            std::iter::once_with(|| Some(named(&limits.beside_cpu()?.bottleneck))).flatten();
        let mut others = [first, last].into_iter().chain(mixed);
        let other = is_wide
            .then(|| others.find(|other| *other != assumed))
            .flatten();
        let is_halved = |[from, to]: [f64; 2]| to / from < (high / low).sqrt();
        Self {
            low: rounded(low),
            high: rounded(high),
            as_assumed: rounded(as_assumed),
            bottlenecks: other.map(|other| [assumed, other]),
            evidence: Evidence {
                carried: rounded(carried),
                overload: overload.map(rounded),
                misfit: rounded(misfit),
            },
            needs_cpu_metrics: is_wide && is_halved(bounded(limits.knowing("cpu_share"))),
        }
    }

    /// The range in the comment of a model; `None` unless it was imported from recordings.
    pub(crate) fn as_imported(loaded: &Loaded) -> Option<Self> {
        let mut lines = loaded.sources.text().lines();
        serde_json::from_str(lines.find_map(|line| line.strip_prefix(COMMENT))?).ok()
    }

    /// The text of a model with that comment.
    pub(crate) fn written(&self, model: &str) -> String {
        let json = serde_json::to_string(self).expect("it has only numbers and texts");
        model.replacen("\nname: ", &format!("\n{COMMENT}{json}\nname: "), 1)
    }

    /// The range of an imported model as it is `loaded` with these sets. No time limit prevents it.
    pub(crate) fn of(
        input: &Input,
        sets: &[Set],
        loaded: &Loaded,
        progress: &Progress,
    ) -> Option<Self> {
        let imported = Self::as_imported(loaded)?;
        let sets = Vec::from_iter(sets.iter().filter(|set| set.path != "run.load").cloned());
        let limits = Limits::find(Assumed::new(&input.template, &sets, loaded), progress)?;
        let mut evidence = imported.evidence;
        // The recorded loads say nothing about a system with fewer resources, and an overload nothing about one with more.
        let change = limits.all()[1].load / imported.as_assumed;
        if change < 1.0 - ROUNDING {
            evidence.carried = 0.0;
        }
        evidence
            .overload
            .take_if(|_| (change - 1.0).abs() > ROUNDING);
        // If the user has deleted the doubts, the model is taken to agree with its recordings now.
        if model::doubts([loaded]).is_empty() {
            evidence.misfit = 1.0;
        }
        Some(Self::new(&limits, evidence))
    }

    pub(crate) fn is_wide(&self) -> bool {
        self.high > WIDE_RANGE * self.low
    }

    /// Whether the real system may or may not carry this load.
    pub(crate) fn contains(&self, load: f64) -> bool {
        load > (1.0 + ROUNDING) * self.low && load <= self.high
    }

    /// Whether the load of this model is inside the range.
    pub(crate) fn contains_load_of(&self, loaded: &Loaded) -> bool {
        Load::of(&loaded.model, None).is_ok_and(|load| self.contains(load.own()))
    }

    /// Whether hardware for the model's bottleneck may be of no use.
    pub(crate) fn has_open_bottleneck(&self) -> bool {
        self.bottlenecks.is_some()
    }

    /// Makes this the range of the capacity in a result. SLOs may have ended the capacity that a search has `found` early.
    pub(crate) fn add_to(
        &self,
        ranges: &mut Option<Ranges>,
        found: Option<&Capacity>,
        loaded: &Loaded,
    ) {
        let Some(ranges) = ranges else { return };
        let subject = |metric: &str| Subject {
            metric: metric.to_owned(),
            setting: None,
            is_difference: false,
            unit: Unit::PerSecond,
        };
        let searched = ranges
            .figures
            .extract_if(.., |figure| figure.subject == subject(CAPACITY))
            .last();
        let value = found
            .and_then(|found| found.cases.first()?.estimate)
            .unwrap_or(self.as_assumed);
        let mut low = self.low.min(value).max(self.evidence.carried);
        let high = self.high.max(value);
        // A load that was carried may have missed the SLOs.
        if loaded.sources.value("slo").is_some() {
            low = low.min(rounded(self.low * value / self.as_assumed));
            low = low.min(value);
            low = low.min(searched.and_then(|figure| figure.low).unwrap_or(low));
        }
        let figure = FigureRange {
            subject: subject(CAPACITY),
            value: Some(value),
            low: Some(low),
            high: Some(high),
            matters: low < high,
        };
        ranges.figures.insert(0, figure);
        ranges.depends.extend(
            self.bottlenecks
                .clone()
                .map(|[as_assumed, otherwise]| Dependence {
                    subject: subject(BOTTLENECK),
                    as_assumed,
                    otherwise,
                    depends_on: Vec::new(),
                    more: 0,
                }),
        );
        if ranges.models == 0 {
            ranges.incomplete = Some("only the range of the capacity is known".to_owned());
        }
    }

    /// The recording that would narrow a wide range most, with its command.
    pub(crate) fn next_recording(&self, model: &str) -> Option<String> {
        self.is_wide().then(|| {
            if self.needs_cpu_metrics {
                return "to narrow the range, import again with CPU metrics: add `http://PROMETHEUS:9090` to the command".to_owned();
            }
            if let Some(overload) = self.evidence.overload.filter(|overload| *overload < self.as_assumed) {
                return format!("the model does not explain the overload at {}: import CPU metrics of that test, and state the cores with `--set`", rate(overload));
            }
            // A test that starts far above the capacity would only do harm.
            let low = self.low.max(MIN_TESTED_LOAD.min(self.high));
            let load = (low * self.high).sqrt().min(WIDE_RANGE * low);
            let load = format!("{}/s", rounded(load));
            let export = shell_line(["stormglass", "export", model, "--k6", "--load", &load]);
            format!("to narrow the range, import load tests up to overload, starting with `{export} | k6 run --out csv=load.csv -`")
        })
    }

    /// The doubt about a model whose load is inside the range.
    fn doubt(&self, loaded: &Loaded, condition: &str) -> Option<String> {
        self.doubt_at(Load::of(&loaded.model, None).ok()?.own(), loaded, condition)
    }

    fn doubt_at(&self, load: f64, loaded: &Loaded, condition: &str) -> Option<String> {
        self.contains(load).then(|| {
            let (name, [load, low, high]) = (&loaded.model.name, [load, self.low, self.high].map(rate));
            format!("{DOUBT}{name}: the real system may be overloaded at {load}. Its capacity{condition} is anywhere from {low} to {high}")
        })
    }
}

/// The warnings that come first in a result for which the range was sought.
pub(crate) fn warnings(
    range: Option<&CapacityRange>,
    input: &Input,
    loaded: &Loaded,
) -> Vec<String> {
    let Some(range) = range else {
        return doubts([loaded]);
    };
    let next = range.next_recording(&input.file.display().to_string());
    let own = range.doubt(loaded, "").into_iter().chain(next);
    own.chain(model::doubts([loaded])).collect()
}

/// The doubts about these models. The first says so if a load is inside the range of an imported capacity.
pub(crate) fn doubts<'a>(models: impl IntoIterator<Item = &'a Loaded>) -> Vec<String> {
    let models = Vec::from_iter(models);
    let inside = models
        .iter()
        .find_map(|loaded| CapacityRange::as_imported(loaded)?.doubt(loaded, " as imported"));
    inside.into_iter().chain(model::doubts(models)).collect()
}

/// The doubts about a model that was run at these total loads.
pub(crate) fn doubts_at(loaded: &Loaded, mut loads: impl Iterator<Item = f64>) -> Vec<String> {
    let inside = CapacityRange::as_imported(loaded)
        .and_then(|range| loads.find_map(|load| range.doubt_at(load, loaded, " as imported")));
    inside.into_iter().chain(model::doubts([loaded])).collect()
}

/// Such as `the CPU of catalog`.
fn named(bottleneck: &Bottleneck) -> String {
    let (owner, resource) = resource(bottleneck);
    format!("the {resource} of {owner}")
}

/// To three digits.
fn rounded(value: f64) -> f64 {
    format!("{value:.2e}").parse().unwrap_or(value)
}
