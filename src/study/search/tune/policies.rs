//! Tunes a model that comes without an experiment. Its space has round values around those of its policies.

use super::confirm::Confirmed;
use super::goal::ALL_WORKLOADS;
use super::problem::Problem;
use super::{Tune, TunePlan, refused, search};
use crate::advice::ModelFile;
use crate::catalogue::yaml;
use crate::cure::{Amount, Setting, Software, policy_settings};
use itertools::Itertools;
use measure::key::{Figure, Kind};
use measure::objectives::objectives_of;
use model::{
    CallSite, EndpointKind, Experiment, Loaded, Set, Template, call_sites, effective_layers,
    endpoint_kind,
};
use record::error::StudyError;
use sorted::Ordered;
use trials::progress::Progress;

const SLOW_CALL: &str = "circuit_breaker.slow_call";
/// The slow-call thresholds that are tried, as shares of a policy's shortest timeout, or else of so many milliseconds.
const SLOW_CALL_SHARES: [f64; 3] = [0.5, 0.25, 0.1];
const USUAL_TIMEOUT_MS: f64 = 2000.0;

/// The values of a model's policies that are tuned.
pub(super) struct Policies {
    /// Its axes are in the order of `knobs`.
    pub(super) experiment: Experiment,
    pub(super) knobs: Vec<PolicyKnob>,
    /// The endpoints that are not retried or hedged more, because they write.
    pub(super) writes: Vec<String>,
}

/// A number in a policy.
pub(super) struct PolicyKnob {
    pub(super) path: String,
    /// Its value in the model, as YAML.
    pub(super) baseline: String,
    /// The values with which more calls are repeated.
    pub(super) repeating: Vec<String>,
    /// The endpoints that its policy calls, and that may or may not write.
    pub(super) unknown: Vec<String>,
}

/// Tunes the values of a model's policies, as `tune` does those of an experiment. Without goals in the plan, it aims at
/// the model's SLOs.
///
/// # Errors
/// Those of `tune`.
pub fn tune_policies(
    template: &Template,
    loaded: &Loaded,
    file: ModelFile<'_>,
    plan: &TunePlan,
    progress: &Progress,
) -> Result<Tune, StudyError> {
    let (policies, mut own) = (Policies::of(template, loaded, file)?, plan.clone());
    if plan.goals.is_empty() {
        let first_slo = objectives_of(&loaded.model).into_iter().next();
        let availability = Figure::Availability.of(&loaded.model.workloads[0]);
        let mut goal = first_slo.as_ref().map_or(availability, |slo| slo.key());
        if loaded.model.workloads.len() > 1 && goal.kind == Kind::Workload {
            goal.component = ALL_WORKLOADS;
        }
        own.goals
            .push((goal.to_string(), goal.figure == Figure::Availability));
    }
    let mut problem = Problem::new(
        (template, loaded, file),
        &policies.experiment,
        &own,
        progress,
    )?;
    problem.has_named_goals = !plan.goals.is_empty();
    problem.start_from(&policies)?;
    if plan.goals.is_empty() {
        problem.aim_at_worst_slo()?;
    }
    search(&problem, &policies.experiment)
}

/// The endpoints that the answer repeats more although they may write, and those that were not repeated because they do.
pub(super) fn repeated_writes(confirmed: &Confirmed<'_>) -> Vec<String> {
    let problem = confirmed.field.problem;
    let Some(policies) = problem.policies else {
        return Vec::new();
    };
    let chosen = policies.knobs.iter().zip(problem.stated(&confirmed.answer));
    let repeating = chosen.filter(|(knob, set)| knob.repeating.contains(&set.value));
    let unknown = repeating
        .flat_map(|(knob, _)| &knob.unknown)
        .unique()
        .join("`, `");
    let mut warnings = Vec::new();
    if !unknown.is_empty() {
        warnings.push(format!(
            "this setting may repeat more calls to `{unknown}`, and the model does not say whether that is safe; \
             state it in the `endpoint_kinds` of the service"
        ));
    }
    if !policies.writes.is_empty() && !confirmed.holds() {
        let writes = policies.writes.join("`, `");
        warnings.push(format!(
            "more retries or hedges were not tried for endpoints that write: `{writes}`"
        ));
    }
    warnings
}

impl Policies {
    pub(super) fn of(
        template: &Template,
        loaded: &Loaded,
        file: ModelFile<'_>,
    ) -> Result<Self, StudyError> {
        let (model, sites) = (&loaded.model, call_sites(&loaded.model));
        let with = |set| template.assuming(&[file.sets, &[set]].concat());
        let (mut axes, mut knobs, mut spared) = (String::new(), Vec::new(), Vec::new());
        for id in sites
            .iter()
            .filter_map(|site| site.policy)
            .ordered()
            .dedup()
        {
            let calls = || sites.iter().filter(|site| site.policy == Some(id));
            let [writes, unknown] = [Some(EndpointKind::Write), None].map(|kind| {
                let own = calls().filter(|call| endpoint_kind(model, call.target) == kind);
                Vec::from_iter(own.map(|call| model.target_name(call.target)).unique())
            });
            let name = &model.policies[id].name;
            let mut settings = policy_settings(loaded, name);
            let software = Software::of_calls(loaded, &Vec::from_iter(calls().cloned()));
            let has = |key: &str| software.is_none_or(|known| known.has(key));
            settings.retain(|setting| has(&setting.key));
            if let Some((knob, axis)) = slow_calls(loaded, name, &settings)
                && has(SLOW_CALL)
                && with(Set::new(&knob.path, &knob.baseline)).as_ref() == Some(model)
            {
                settings.retain(|setting| !setting.key.starts_with(SLOW_CALL));
                axes += &axis;
                knobs.push(knob);
            }
            for setting in settings {
                // How long users wait in all is a fact about them.
                let is_fact = is_timeout(&setting)
                    && !setting.is_per_attempt
                    && calls().any(CallSite::is_of_users);
                let Some(old) = setting.amount().filter(|_| !is_fact) else {
                    continue;
                };
                // The shorter way to write it, of those that leave the rest of the policy as it is.
                let mut ways = [Setting::only, Setting::with].into_iter();
                let Some(write) =
                    ways.find(|write| with(write(&setting, old)).as_ref() == Some(model))
                else {
                    continue;
                };
                let (mut values, mut repeating) = (Vec::new(), Vec::new());
                let is_taken = |new: &Amount| {
                    *new == old || software.is_none_or(|known| known.takes(&setting.key, *new))
                };
                for new in candidates(&setting, old).into_iter().filter(is_taken) {
                    let (set, repeats) = (write(&setting, new), repeats_more(&setting, old, new));
                    if repeats && !writes.is_empty() {
                        spared.extend_from_slice(&writes);
                    } else if with(set.clone()).is_some() {
                        values.push(format!("{new}: {}", set.value));
                        repeating.extend(repeats.then_some(set.value));
                    }
                }
                if values.len() > 1 {
                    let Set { path, value } = write(&setting, old);
                    axes += &format!("  {path}: {{{}}}\n", values.join(", "));
                    knobs.push(PolicyKnob {
                        path,
                        baseline: value,
                        repeating,
                        unknown: unknown.clone(),
                    });
                }
            }
        }
        if knobs.is_empty() {
            return Err(refused(
                "the model's calls have no policy with a value to tune; give them a `policy` with a `retry`, a `timeout` \
                 or a `circuit_breaker`, or tune an experiment file that says what to `vary`",
            ));
        }
        let text = format!("model: model.yaml\nreplications: 4\nvary:\n{axes}");
        let mut experiment =
            model::read_experiment(&text, file.name).map_err(StudyError::InvalidModel)?;
        experiment.set = file.sets.to_vec();
        Ok(Self {
            experiment,
            knobs,
            writes: spared.into_iter().unique().collect(),
        })
    }
}

/// The knob and the axis of a breaker for which the model states no slow calls. Libraries' defaults hardly ever count one.
fn slow_calls(loaded: &Loaded, policy: &str, settings: &[Setting]) -> Option<(PolicyKnob, String)> {
    let path = Some(format!("policies.{policy}.{SLOW_CALL}"))
        .filter(|path| loaded.sources.value(path).is_none())?;
    let layers = effective_layers(&loaded.model, policy)?;
    let breaker = layers
        .as_array()?
        .iter()
        .find_map(|layer| layer.get("circuit_breaker"))?;
    let baseline = breaker
        .get("slow_call")
        .map_or_else(|| "none".to_owned(), yaml);
    let timeouts = settings
        .iter()
        .filter(|setting| is_timeout(setting))
        .filter_map(Setting::amount);
    let timeout = timeouts
        .min_by(|a, b| a.value().total_cmp(&b.value()))
        .unwrap_or(Amount::time(USUAL_TIMEOUT_MS));
    let limits = timeout.multiples(&SLOW_CALL_SHARES).into_iter();
    let values = limits
        .map(|limit| format!("half above {limit}: {{longer_than: {limit}, rate: 50%}}"))
        .join(", ");
    let axis = format!("  {path}: {{default: {baseline}, {values}}}\n");
    Some((
        PolicyKnob {
            path,
            baseline,
            repeating: Vec::new(),
            unknown: Vec::new(),
        },
        axis,
    ))
}

fn is_timeout(setting: &Setting) -> bool {
    matches!(&*setting.key, "timeout" | "deadline")
}

/// The values to try in rising order, the baseline among them. All are run, so they are only a few rungs of the ladder.
fn candidates(setting: &Setting, baseline: Amount) -> Vec<Amount> {
    let old = baseline.value();
    let mut all = if old == 0.0 {
        setting.first_amounts().into_iter().take(3).collect()
    } else {
        baseline.multiples(&match &*setting.key {
            "retry.attempts" => [1.0, old - 1.0, old + 1.0, old + 2.0].map(|new| new / old),
            "circuit_breaker.failure_rate" => [0.15, 0.25, 0.75, 0.9].map(|new| new / old),
            // Libraries' defaults, such as a minute for an open breaker, are often far too long.
            _ if baseline.is_time() && !is_timeout(setting) => [0.03, 0.1, 0.3, 3.0],
            _ => [0.25, 0.5, 2.0, 4.0],
        })
    };
    all.insert(0, baseline);
    let distinct = all.into_iter().unique_by(Amount::to_string);
    Vec::from_iter(distinct.ordered_by(|a, b| a.value().total_cmp(&b.value())))
}

/// Whether more requests may be sent twice with the new value.
fn repeats_more(setting: &Setting, old: Amount, new: Amount) -> bool {
    match &*setting.key {
        "retry.attempts" | "retry.budget.ratio" | "hedge.budget.ratio" => new.value() > old.value(),
        "retry.backoff" | "hedge.delay" => new.value() < old.value(),
        _ => is_timeout(setting) && setting.is_per_attempt && new.value() < old.value(),
    }
}
