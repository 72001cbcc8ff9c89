//! Several settings under the same random numbers, and what differs.

use super::{RankRequest, RankedComparison};
use crate::project::{Input, ranges};
use crate::request::request;
use crate::values::values;
use crate::{Answer, Destination, Error, ErrorKind, Job, Project, Question};
use crate::{Set, Variant, Written, limits};
use itertools::{Itertools, chain};
use model::{Loaded, Model};
use std::path::{Path, PathBuf};
use study::Ranking;
use study::assumptions::{Assumed, of_comparison};
use study::compare::{ComparePlan, Comparison, Correction, Precision, Setting};

/// Replications when neither the model nor the request gives a number.
const REPLICATIONS: u32 = 10;

request! {
    /// Compares the model with others, and with changed copies of itself.
    CompareRequest {
        /// The files of other models. The project's changes apply to them, too.
        others: Vec<PathBuf>,
        /// Changed copies of the model: `[NAME:] PATH=VALUE; PATH=VALUE`.
        with: Vec<Written<Variant>>,
        /// Further models, each with changes of its own instead of the project's.
        settings: Vec<OwnSetting>,
        /// The random seed of all settings; by default the first model's.
        seed: Option<u64>,
        /// Replications per setting, or with `precision` their initial number; by default the model's, or 10.
        replications: Option<u32>,
        /// What to compare, such as `shoppers.latency.p99`; by default the main metrics of every workload.
        metrics: Vec<String>,
        /// Adds replications until the interval of a difference is this narrow: `shoppers.latency.p99=5ms`.
        precision: Option<Written<Precision>>,
        /// The maximum number of replications with `precision`.
        max_replications: u32 = 200,
        /// The correction for multiple comparisons.
        correction: Correction,
        /// Does not try the ranges of assumed values.
        as_assumed: bool,
        /// Stop after this time, such as `30s`, and show the results so far.
        time: Option<Written<study::TimeLimit>>,
    }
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

impl Question for CompareRequest {
    type Result = Comparison;

    fn prepare(self, project: &Project) -> Result<Job<Comparison>, Error> {
        let request = RankRequest {
            compare: self,
            ..RankRequest::default()
        };
        Ok(request.prepare(project)?.map(|ranked| ranked.comparison))
    }
}

impl CompareRequest {
    /// Compares these models and variants of the first; all have the changes `sets`.
    pub(super) fn job(
        self,
        inputs: Vec<Input>,
        sets: &[Set],
        variants: Vec<Variant>,
    ) -> Result<Job<RankedComparison>, Error> {
        let wanted = wanted(&inputs, sets, variants, &self.settings);
        self.job_of(inputs, wanted, None)
    }

    /// The plan, and whether replications may be added to it.
    pub(super) fn plan(&self, first: &Model) -> Result<(ComparePlan, bool), Error> {
        let enough = limits::REPLICATIONS_FOR_INTERVAL;
        limits::check("replications", self.replications, enough.clone())?;
        limits::check("max_replications", self.max_replications, enough)?;
        let stated = self
            .replications
            .or(Some(first.run.replications).filter(|count| *count > 1));
        let replications = stated.unwrap_or(REPLICATIONS);
        let plan = ComparePlan {
            seed: self.seed,
            replications,
            precision: self.precision.as_deref().cloned(),
            most: self.max_replications.max(replications),
            metrics: self.metrics.clone(),
            correction: self.correction,
        };
        Ok((plan, stated.is_none() && self.precision.is_none()))
    }

    /// Compares these settings, whose changes include those of the `scenario`.
    pub(super) fn job_of(
        self,
        inputs: Vec<Input>,
        wanted: Vec<Wanted>,
        scenario: Option<String>,
    ) -> Result<Job<RankedComparison>, Error> {
        let loaded = Error::collect(wanted.iter().map(|one| inputs[one.input].model(&one.sets)))?;
        let (plan, may_add) = self.plan(&loaded[0].model)?;
        check_names(&wanted)?;
        let (destination, doubts) = (destination(&inputs, &wanted), crate::range::doubts(&loaded));
        let warnings = inputs.iter().flat_map(Input::warnings).collect();
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of(loaded.iter().map(|it| &it.model));
        Ok(Job::new(warnings, destination, move |progress| {
            let (mut settings, mut assumed) = (Vec::new(), Vec::new());
            for (one, loaded) in wanted.into_iter().zip(loaded) {
                let input = &inputs[one.input];
                assumed.push(Assumed::new(&input.template, &one.sets, &loaded));
                settings.push(one.setting(&inputs, &loaded));
            }
            let (mut record, ranking) =
                Ranking::with_comparison(&settings, &plan, may_add, progress)?;
            let search = || of_comparison(&assumed, &record, progress);
            let ranges = ranges(&assumed, self.as_assumed, progress, search);
            record.set_assumptions(ranges);
            let is_precise = record.precise != Some(false);
            record.warnings.splice(..0, doubts);
            Ok(Answer::new(
                record.violations,
                is_precise,
                RankedComparison {
                    comparison: record,
                    ranking: Ranking {
                        scenario,
                        ..ranking
                    },
                    by_scenario: None,
                    context: None,
                    verbose: false,
                },
            ))
        })
        .with_real_code(real_code)
        .within(time))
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
        let help = "add a model to `others`, or a change to `with`";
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
        model: None,
    }
}

fn stem(file: &Path) -> String {
    let stem = file.file_stem().unwrap_or(file.as_os_str());
    stem.to_string_lossy().into_owned()
}
