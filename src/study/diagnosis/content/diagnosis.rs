//! The content of a diagnosis: incidents with their triggers and root causes, and where slow requests spent their time.

use crate::figure::{Figure, Gauge};
use record::ObjectiveRecord;
use record::keywords;
use record::limits::Origin;
use record::mechanism::Mechanism;
use record::profile::Population;
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;
use std::ops::Range;

/// What went wrong in a run, and why.
#[derive(Clone, PartialEq, Debug, Default, Serialize, JsonSchema)]
pub struct Diagnosis {
    /// The SLOs of the run with their verdicts.
    pub slo: Vec<ObjectiveRecord>,
    /// Those that miss an SLO first; among them failures, from the root cause with the most on, then slow requests, then minor failures.
    pub incidents: Vec<Incident>,
    /// For each workload and queue, those with missed SLOs first.
    pub tails: Vec<Tail>,
    /// By workload and `queues.NAME`: its recovery from the faults. Empty if no fault ends early enough to tell.
    pub recovery: BTreeMap<String, Recovered>,
    /// What was not checked, and why.
    pub notes: Vec<String>,
    /// The incidents as they are shown, the worst first.
    #[serde(skip)]
    pub stories: Vec<Story>,
    /// The faults and changes that no story names.
    #[serde(skip)]
    pub other_events: Vec<Trigger>,
    /// The failures of one run that lie outside of all stories.
    #[serde(skip)]
    pub other_failures: f64,
    /// By workload without an SLO: the requests of one run that a limit rejects as intended.
    #[serde(skip)]
    pub rejections: Vec<(String, f64)>,
    /// The windows of the bursts of failures.
    #[serde(skip)]
    pub(crate) bursts: Vec<Range<usize>>,
    /// Those before the first event or burst.
    #[serde(skip)]
    pub(crate) before: Range<usize>,
}

/// The incidents that have one trigger, or else one cause, and fall into one time.
#[derive(Clone, PartialEq, Debug)]
pub struct Story {
    /// Its heading.
    pub when: When,
    /// The positions of its incidents in the diagnosis, beginning with those that give it its time.
    pub incidents: Vec<usize>,
    /// What has started it.
    pub triggers: Vec<Trigger>,
    /// Another fault that is in effect when it starts.
    pub meanwhile: Option<Trigger>,
    /// The mechanism, in clauses.
    pub clauses: Vec<String>,
    /// What users notice, then what shows the mechanism.
    pub rows: Vec<StoryRow>,
    /// For what is always there: whether that alone misses an SLO.
    pub misses_slo_alone: bool,
}

/// The time of a story.
#[derive(Clone, Copy, PartialEq, PartialOrd, Debug)]
pub enum When {
    /// It needs no trigger.
    Always,
    /// From one simulated second to another, which is `None` for the end of the run.
    During(f64, Option<f64>),
    /// It is counted over the whole run, and has no series.
    InAll,
}

/// One quantity of a story.
#[derive(Clone, PartialEq, Debug)]
pub struct StoryRow {
    /// What it is.
    pub words: String,
    /// Before the first trigger of the run.
    pub before: Option<Figure>,
    /// In the time of its story.
    pub during: Option<Figure>,
    /// For a harm: how often it happens in one run, beyond what the time before lets expect.
    pub added: Option<f64>,
}

keywords! {
    /// What users notice.
    Symptom {
        /// Requests fail.
        Failed = "failed",
        /// Requests get a degraded response.
        Degraded = "degraded",
        /// Requests or messages are slow.
        Slow = "slow",
        /// Messages become dead letters.
        DeadLetters = "dead_letters",
        /// Messages expire, are dropped, or are never stored.
        Lost = "lost",
        /// Orders are duplicated, corrupt, lost or half done.
        WrongOrders = "wrong_orders",
        /// The undo or the confirmation of transactions never succeeds.
        Stuck = "stuck",
        /// A failover loses writes that were acknowledged.
        LostWrites = "lost_writes",
        /// A release or a config change is rolled back, and has caused no other incident.
        RolledBack = "rolled_back",
    }
}

/// Requests or messages with the same symptom at the same time.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct Incident {
    /// What users notice.
    pub symptom: Symptom,
    /// What suffers most, named as in SLOs; for a rollback, the service.
    pub subject: String,
    /// Its start and end in simulated seconds; null if it is spread over the run.
    pub span_s: Option<[f64; 2]>,
    /// For failures with a span: its position among the `bursts`.
    pub burst: Option<usize>,
    /// Whether an SLO of this kind is missed.
    pub misses_slo: bool,
    /// The requests or messages with the symptom, in all replications. Slow ones are divided among incidents by their samples.
    pub affected: u64,
    /// All of them during its burst; for other failures, outside of bursts; else in the whole run.
    pub total: u64,
    /// The workloads that have it.
    #[serde(skip)]
    pub workloads: Vec<String>,
    /// The windows of its span.
    #[serde(skip)]
    pub(crate) windows: Option<Range<usize>>,
    /// Whether any healthy run has it, as its slowest 1 %.
    #[serde(skip)]
    pub(crate) is_ordinary: bool,
    /// Without a trigger: the event that came shortly before it.
    #[serde(skip)]
    pub preceded_by: Option<Trigger>,
    /// What started it: the confirmed events and settings, or else those that the evidence names or a rerun has cleared.
    pub triggers: Vec<Trigger>,
    /// The mechanisms that hurt, the strongest first. Empty if none stands out. One that a rerun refutes moves to `made_worse`.
    pub root_causes: Vec<Factor>,
    /// The settings with whose other value a rerun ends the incident; the deciding one first.
    pub limits: Vec<FiredLimit>,
    /// What spread or prolonged the first root cause.
    pub made_worse: Vec<Factor>,
    /// The workloads, services and queues from the first root cause to the users.
    pub route: Vec<String>,
}

impl Incident {
    /// Whether requests have its symptom all the time, also before any trigger.
    pub fn is_background(&self) -> bool {
        self.span_s.is_none()
            && matches!(
                self.symptom,
                Symptom::Failed | Symptom::Degraded | Symptom::Slow
            )
    }
}

/// A setting of the model that decides an incident.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct FiredLimit {
    /// As `--set` takes it.
    pub path: String,
    /// Its name within its service, policy, queue or step.
    pub key: String,
    /// The value in effect, as YAML; `null` if it is not set.
    pub value: String,
    /// The side on which that value errs.
    pub side: Side,
    /// Where the value comes from.
    #[serde(flatten)]
    pub origin: Origin,
    /// Its name in the software of its preset or import, such as `max.poll.interval.ms`.
    pub known_as: Option<String>,
    /// The service or queue at which it acts.
    pub at: String,
    /// The first root cause of the incident, if that is at the same place.
    pub mechanism: Option<Mechanism>,
    /// The change that has shown this, in words.
    pub observed: String,
    /// The requests or messages of the incident; null for slow ones, which are sampled.
    pub count: Option<u64>,
    /// The share of the gap to the SLO that the other value closes.
    pub share: f64,
    /// Whether the SLOs are then met on average.
    pub confirmed: bool,
    /// The runs with the other value.
    pub rerun: LimitRerun,
}

/// The runs with another value of a setting.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct LimitRerun {
    /// That value, as YAML; null if the key was removed.
    pub value: Option<String>,
    /// The mean of `metric`.
    pub result: f64,
    /// The metric of the SLO that the model misses by most.
    pub metric: String,
    /// Whether more work then fails, is degraded or is lost.
    pub gives_up_work: bool,
    /// The paths of the keys that had to change with it.
    pub along_with: Vec<String>,
}

keywords! {
    /// How a value is off.
    Side {
        /// It is too small or too short, or switched off.
        Low = "low",
        /// It is too large or too long.
        High = "high",
    }
}

/// An event or a setting that may have started an incident.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct Trigger {
    /// As in charts: `payment slow x8`.
    pub label: String,
    /// Its path in the model.
    pub path: Option<String>,
    /// What happens, as a clause.
    #[serde(skip)]
    pub words: String,
    /// When it begins, if it does so only once.
    #[serde(skip)]
    pub start_s: Option<f64>,
    /// Its file and line, such as `checkout.yaml:61`; null if `--set` has added it.
    pub location: Option<String>,
    /// When it ended, in simulated seconds; null if it did not, or is no fault or change.
    pub ended_s: Option<f64>,
    /// Whether a rerun without it was clearly better; null without a rerun, or with too few failures to tell.
    pub confirmed: Option<bool>,
    /// In that rerun: the requests that failed during the incident, or else the value of `metric`.
    pub without: Option<f64>,
    /// The metric by which the rerun was judged, such as `shoppers.latency.p99`.
    pub metric: Option<String>,
}

/// A mechanism at a place.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct Factor {
    /// The mechanism.
    pub mechanism: Mechanism,
    /// A service, a queue, `service.pool` or `caller->service.endpoint`.
    pub at: String,
    /// Its share of the incident's failures, or of the time that slow requests take longer.
    pub share: f64,
    /// For workers, cores, pools and locks: the endpoint whose requests hold most of them.
    pub holder: Option<String>,
    /// What the holders wait for, or the failure to which it reacts.
    pub behind: Option<Reason>,
    /// The paths of the assumed values on which it rests.
    pub assumed: Vec<String>,
    /// What was seen, in one sentence without a capital at the start and a period at the end.
    pub words: String,
    /// The clauses of that sentence, the main one first.
    #[serde(skip)]
    pub clauses: Vec<String>,
    /// The series that show it, the most telling first.
    #[serde(skip)]
    pub gauges: Vec<Gauge>,
    /// Whether it only goes with the incident, so that no text shows it.
    #[serde(skip)]
    pub is_minor: bool,
}

impl Factor {
    pub fn tell(&mut self, clauses: Vec<String>) {
        (self.words, self.clauses) = (sentence(&clauses), clauses);
    }
}

/// Some clauses as one sentence, without a capital at the start and a period at the end.
pub fn sentence(clauses: &[String]) -> String {
    let has_commas = clauses.iter().any(|clause| clause.contains([',', ':']));
    match clauses {
        [first @ .., last] if !first.is_empty() && !has_commas => {
            format!("{}, and {last}", first.join(", "))
        }
        _ => clauses.join("; "),
    }
}

/// A mechanism at a place, as a key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, JsonSchema)]
pub struct Reason {
    /// The mechanism.
    pub mechanism: Mechanism,
    /// As in a factor.
    pub at: String,
}

impl Reason {
    pub fn new(mechanism: Mechanism, at: &str) -> Self {
        let at = at.to_owned();
        Self { mechanism, at }
    }
}

/// Where the slow requests of a workload, or the slow messages of a queue, spent their time, against the others.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct Tail {
    /// The workload, or `queues.NAME`.
    pub subject: String,
    /// The SLO whose target is the limit; null if the slowest 1 % are compared, or those that count as lost work.
    pub objective: Option<String>,
    /// Whether the limit is that of lost work, as no SLO is missed.
    #[serde(skip)]
    pub has_default_limit: bool,
    /// Those above this latency are slow.
    pub limit_ms: f64,
    /// The slow ones.
    pub slow: Population,
    /// The others.
    pub ordinary: Population,
    /// The largest difference first. They add up to the two means.
    pub parts: Vec<TailPart>,
}

/// The mean time that a request spends on one thing.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct TailPart {
    /// What it spends it on.
    #[serde(flatten)]
    pub reason: Reason,
    /// The same in a few words.
    pub words: String,
    /// Of a slow request.
    pub slow_ms: f64,
    /// Of an ordinary one.
    pub ordinary_ms: f64,
}

/// The metrics `recovered` and `time_to_recover` of a workload or a queue.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, JsonSchema)]
pub struct Recovered {
    /// The share of replications that recover.
    pub share: f64,
    /// Their mean time, in milliseconds.
    pub time_ms: Option<f64>,
}

impl Recovered {
    /// By workload and `queues.NAME`, where a run can tell.
    pub fn all(record: &record::RunRecord) -> BTreeMap<String, Self> {
        let queues = record
            .queues
            .iter()
            .map(|(name, entry)| (format!("queues.{name}"), entry));
        let subjects = record
            .workloads
            .iter()
            .map(|(name, entry)| (name.clone(), entry))
            .chain(queues);
        subjects
            .filter_map(|(name, entry)| {
                Some((
                    name,
                    Self {
                        share: entry.mean("recovered")?,
                        time_ms: entry.mean("time_to_recover_ms"),
                    },
                ))
            })
            .collect()
    }
}
