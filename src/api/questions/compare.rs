//! Several settings under the same random numbers, and what differs.

use super::RankedComparison;
use super::decision::{ALL, Decision};
use crate::project::Input;
use crate::request::request;
use crate::values::values;
use crate::{Destination, Error, ErrorKind, File, Job, Project, Question, Render};
use crate::{Set, Style, Variant, Written, limits};
use itertools::{Itertools, chain};
use model::{Loaded, Model};
use schemars::JsonSchema;
use serde::Serialize;
use std::path::{Path, PathBuf};

use study::change::Change;
use study::compare::{ComparePlan, Comparison, Correction, Precision, Setting};

/// Replications when neither the model nor the request gives a number.
const REPLICATIONS: u32 = 10;
/// The most replications that `precision` leads to, unless the request gives a number.
pub(super) const MAX_REPLICATIONS: u32 = 200;

request! {
    /// Compares the model with others and with changed copies of itself, ranks them, and says which to take.
    #[cfg_attr(feature = "flags", command(group(clap::ArgGroup::new("grows").args(["precision", "under_faults"]))))]
    CompareRequest with flags {
        /// Answer a question under the model's `decisions`, with the options and scenarios that it lists. Without anything else to
        /// compare, all are answered.
        #[arg(value_name = "NAME", conflicts_with_all = ["setting", "under_faults"])]
        decision: Option<String>,
        /// Add a setting to choose from: a copy of the first model with this change. Unlike `--set`, it leaves the other settings
        /// alone; `;` separates several changes.
        #[arg(value_name = "[NAME:] PATH=VALUE")]
        with: Vec<Written<Variant>>,
        /// As `--with`, for a change that the model already names as an option or a scenario. Only what you name is then
        /// compared, and also without any fault.
        #[arg(value_name = "NAME", conflicts_with = "under_faults")]
        setting: Option<Vec<String>>,
        /// What happens to all settings alike, such as a fault or a surge: one of the model's `scenarios`. Several, or `all`, give a table of settings by scenarios. Without `--with` or
        /// `--setting`, the scenarios that change neither faults nor load are the settings.
        #[arg(value_name = "NAME", conflicts_with = "under_faults")]
        scenario: Vec<String>,
        /// Check one change for regressions: without faults, at twice the load, in the model's scenarios, and while single
        /// services fail. Exits with code 3 if it is worse in any of them.
        #[arg(conflicts_with_all = ["replications", "metrics", "correction"])]
        under_faults: bool,
        /// With `--under-faults`: scale the tolerance within which a difference is ignored.
        #[arg(value_name = "FACTOR", requires = "under_faults")]
        tolerance: f64 = 1.0,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// Replications per setting; with `--precision`, the initial number; by default the model's `run.replications`, or 10.
        #[range(limits::REPLICATIONS_FOR_INTERVAL)]
        replications: Option<u32>,
        /// What to compare, such as `shoppers.latency.p99`; by default availability, p50, p99 and throughput of every
        /// workload, the cascade, attempts per call, the consistency of transactions, and the p99 delay of every message queue.
        #[arg(long = "metric", value_name = "METRIC")]
        metrics: Vec<String>,
        /// Add replications until the interval of a difference is this narrow:
        /// `shoppers.latency.p99=5ms`, `shoppers.availability=0.1%`. Exits with code 4 if that is not reached.
        #[arg(value_name = "METRIC=HALF-WIDTH")]
        precision: Option<Written<Precision>>,
        /// Maximum number of replications; by default 200 with `--precision`, 32 of each case with `--under-faults`.
        #[arg(requires = "grows")]
        #[range(limits::REPLICATIONS_FOR_INTERVAL)]
        max_replications: Option<u32>,
        /// Correction for multiple comparisons; keeps the overall error rate at 5 %.
        #[arg(value_parser = corrections(), default_value = "holm")]
        correction: Correction,
        /// Stop after this time, such as `30s`, and show the results so far.
        #[arg(value_name = "TIME")]
        time: Option<Written<study::TimeLimit>>,
        /// Also print each setting against the first, with all differences and their intervals.
        #[arg(conflicts_with = "under_faults")]
        verbose: bool,
        /// Use the assumed values as they are, and skip the sensitivity check of their ranges.
        as_assumed: bool,
    } and without flags {
        /// The files of other models. The project's changes apply to them, too.
        others: Vec<PathBuf>,
        /// Further models, each with changes of its own instead of the project's.
        settings: Vec<OwnSetting>,
        /// Only compares each setting with the first, and ranks nothing. If `scenario` is `all`, every scenario of the model
        /// is a setting, as in `run --scenario all`.
        pairs_only: bool,
    }
}

#[cfg(feature = "flags")]
fn corrections() -> impl clap::builder::TypedValueParser<Value = Correction> {
    use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
    PossibleValuesParser::new([
        PossibleValue::new("holm").help("Holm's step-down procedure"),
        PossibleValue::new("bonferroni")
            .help("Bonferroni: finds fewer differences, but always agrees with the intervals"),
    ])
    .map(|name| match &*name {
        "holm" => Correction::Holm,
        _ => Correction::Bonferroni,
    })
}

request! {
    /// A model in a comparison that has its own changes.
    OwnSetting {
        /// Its name in the result.
        name: String,
        /// Its file.
        file: PathBuf,
        /// Its changes, as `PATH=VALUE`.
        set: Vec<Written<Set>>,
    }
}

/// What a comparison has found.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum CompareResult {
    /// The settings, the best first.
    Ranked(Box<RankedComparison>),
    /// With `under_faults`: the verdict on the change.
    UnderFaults(Box<Change>),
    /// With `pairs_only`: each setting against the first.
    Pairs(Box<Comparison>),
}

impl CompareResult {
    fn shown(&self) -> &dyn Render {
        match self {
            Self::Ranked(ranked) => &**ranked,
            Self::UnderFaults(change) => &**change,
            Self::Pairs(pairs) => &**pairs,
        }
    }
}

impl Render for CompareResult {
    fn page(&self, style: &Style) -> String {
        self.shown().page(style)
    }

    fn markdown(&self) -> String {
        self.shown().markdown()
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        self.shown().files()
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        self.shown().report(title)
    }
}

impl Question for CompareRequest {
    type Result = CompareResult;

    fn prepare(self, project: &Project) -> Result<Job<CompareResult>, Error> {
        self.check_combination()?;
        Ok(if self.under_faults {
            let verdict = self.verdict(project)?;
            verdict.map(|change| CompareResult::UnderFaults(change.into()))
        } else if self.pairs_only {
            let pairs = self.pairs(project)?;
            pairs.map(|pairs| CompareResult::Pairs(pairs.into()))
        } else {
            let ranking = self.ranking(project)?;
            ranking.map(|ranked| CompareResult::Ranked(ranked.into()))
        })
    }
}

impl CompareRequest {
    /// Refuses a key that would have no effect beside the others.
    fn check_combination(&self) -> Result<(), Error> {
        let usual = Self::default();
        let (why, unused) = if self.under_faults {
            let unused = vec![
                ("decision", self.decision.is_some()),
                ("setting", self.setting.is_some()),
                ("scenario", !self.scenario.is_empty()),
                ("replications", self.replications.is_some()),
                ("metrics", !self.metrics.is_empty()),
                ("precision", self.precision.is_some()),
                ("correction", self.correction != usual.correction),
                ("verbose", self.verbose),
                ("pairs_only", self.pairs_only),
            ];
            ("cannot be used with `under_faults`", unused)
        } else if self.tolerance != usual.tolerance {
            ("needs `under_faults`", vec![("tolerance", true)])
        } else if self.decision.is_some() {
            let unused = vec![
                ("setting", self.setting.is_some()),
                ("pairs_only", self.pairs_only),
            ];
            ("cannot be used with `decision`", unused)
        } else if self.pairs_only {
            let unused = vec![
                ("setting", self.setting.is_some()),
                ("scenario", self.scenario.iter().any(|name| name != ALL)),
            ];
            ("cannot name a scenario with `pairs_only`", unused)
        } else {
            return Ok(());
        };
        match unused.into_iter().find(|(_, is_given)| *is_given) {
            Some((key, _)) => Err(Error::input(why).of_key(key)),
            None => Ok(()),
        }
    }

    /// Compares each setting with the first.
    pub(super) fn pairs(self, project: &Project) -> Result<Job<Comparison>, Error> {
        let job = if self.scenario.is_empty() {
            self.ranking(project)?
        } else {
            let (inputs, sets) = (
                inputs(project, &self.others, &self.settings)?,
                &project.sets,
            );
            let scenarios = super::scenarios::as_variants(&inputs[0], sets)?;
            let variants = chain(values(&self.with), scenarios).collect();
            let wanted = wanted(&inputs, sets, variants, &self.settings);
            self.job(inputs, vec![Decision::of_settings(wanted)], sets, None)?
        };
        Ok(job.map(|ranked| ranked.comparison))
    }

    /// The plan, and whether replications may be added to it.
    pub(super) fn plan(&self, first: &Model) -> Result<(ComparePlan, bool), Error> {
        self.check_ranges()?;
        let stated = self
            .replications
            .or(Some(first.run.replications).filter(|count| *count > 1));
        let replications = stated.unwrap_or(REPLICATIONS);
        let plan = ComparePlan {
            seed: self.seed,
            replications,
            precision: self.precision.as_deref().cloned(),
            most: (self.max_replications.unwrap_or(MAX_REPLICATIONS)).max(replications),
            metrics: self.metrics.clone(),
            correction: self.correction,
        };
        Ok((plan, stated.is_none() && self.precision.is_none()))
    }
}

/// Reads the project's model, the `others`, and those of `own`.
pub(super) fn inputs(
    project: &Project,
    others: &[PathBuf],
    own: &[OwnSetting],
) -> Result<Vec<Input>, Error> {
    let files = chain!([&project.file], others, own.iter().map(|own| &own.file));
    Error::collect(files.map(|file| project.input_of(file)))
}

/// A setting before its model is made.
#[derive(Clone)]
pub(super) struct Wanted {
    pub(super) name: String,
    /// The position of its file.
    pub(super) input: usize,
    pub(super) sets: Vec<Set>,
}

impl Wanted {
    pub(super) fn setting(&self, inputs: &[Input], loaded: &Loaded) -> Setting {
        Setting {
            name: self.name.clone(),
            file: inputs[self.input].file.display().to_string(),
            sets: self.sets.iter().map(Set::to_string).collect(),
            model: loaded.model.clone(),
        }
    }
}

/// The first file, the other files, the variants of the first, and `own`, whose files are the last.
pub(super) fn wanted(
    inputs: &[Input],
    sets: &[Set],
    variants: Vec<Variant>,
    own: &[OwnSetting],
) -> Vec<Wanted> {
    let inputs = &inputs[..inputs.len() - own.len()];
    let own = own.iter().zip(inputs.len()..).map(|(own, input)| Wanted {
        name: own.name.clone(),
        input,
        sets: values(&own.set),
    });
    let stems: Vec<String> = inputs.iter().map(|input| stem(&input.file)).collect();
    let files = stems.iter().enumerate().map(|(input, stem)| Wanted {
        name: if stems.iter().filter(|other| *other == stem).count() == 1 {
            stem.clone()
        } else {
            inputs[input].file.display().to_string()
        },
        input,
        sets: sets.to_vec(),
    });
    let variants = variants.into_iter().zip(inputs.len()..);
    let variants = variants.map(|(variant, position)| Wanted {
        name: variant.name.unwrap_or_else(|| default_name(position)),
        input: 0,
        sets: [sets, &variant.sets].concat(),
    });
    files.chain(variants).chain(own).collect()
}

pub(super) fn check_names(wanted: &[Wanted]) -> Result<(), Error> {
    if wanted.len() < 2 {
        let why = "there is nothing to compare with";
        let help = "add a model to `others`, a change to `with`, or `decisions` to the model";
        return Err(Error::new(ErrorKind::NothingToCompare, why).help(help));
    }
    if let Some(name) = wanted.iter().map(|it| &it.name).duplicates().next() {
        let why = format!("two settings are called `{name}`");
        let help = "name each file once, and write `NAME: PATH=VALUE` to name a change";
        return Err(Error::new(ErrorKind::SameName, why).help(help));
    }
    Ok(())
}

/// A letter, by the position among all settings.
fn default_name(index: usize) -> String {
    match u8::try_from(index) {
        Ok(index @ 0..26) => char::from(b'A' + index).to_string(),
        _ => format!("setting {}", index + 1),
    }
}

/// Its name is `OTHER-against-FIRST`; where there are several others, it has only their number.
pub(super) fn destination(inputs: &[Input], settings: &[Wanted]) -> Destination {
    let first = &settings[0].name;
    let name = match settings {
        [_, one] => format!("{}-against-{first}", one.name),
        all => format!("{}-settings-against-{first}", all.len() - 1),
    };
    let files = inputs.iter().map(|input| input.file.display().to_string());
    Destination {
        name,
        from: files.collect(),
        ..Destination::default()
    }
}

pub(super) fn stem(file: &Path) -> String {
    let stem = file.file_stem().unwrap_or(file.as_os_str());
    stem.to_string_lossy().into_owned()
}
