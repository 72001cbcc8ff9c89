//! Deployments, and pushes of configuration with a rollback.
//!
//! They count even if they happen during the warm-up, as they happen only once.

use super::{ComponentKind, ModelParts, Table};
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::{Count, Milliseconds};
use crate::observed::Observed;
use clock::Instant;
use cluster::DeploymentFact;
use model::Model;
use record::{FaultSpan, Value};

/// One deployment or push in one replication.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Deployment {
    began: Option<Instant>,
    alarm: Option<Instant>,
    acts: Option<Instant>,
    restored: Option<Instant>,
    ended: Option<Instant>,
    everywhere: Option<Instant>,
    verified: bool,
    /// Failed requests of workloads when it began, and when it had settled or was replaced by another one.
    failed: [u64; 2],
    is_complete: bool,
    false_alarms: u64,
    failed_probes: u64,
    given_up: u64,
    held_back: u64,
    overtaken: u64,
    wrong_writes: u64,
    undone_writes: u64,
    /// The wrong writes among them.
    undone_wrong_writes: u64,
}

impl Deployment {
    /// `failed`: requests of workloads that have failed until now, including those of the warm-up.
    pub fn count(&mut self, now: Instant, fact: DeploymentFact, failed: impl Fn() -> u64) {
        match fact {
            DeploymentFact::Began => self.failed = [failed(); 2],
            DeploymentFact::Settled | DeploymentFact::Superseded => {
                (self.failed[1], self.is_complete) = (failed(), true);
            }
            DeploymentFact::RollbackBegan => self.is_complete = false,
            _ => {}
        }
        match fact {
            DeploymentFact::Began => self.began = Some(now),
            DeploymentFact::HeldBack => self.held_back += 1,
            DeploymentFact::RolledOut => self.everywhere = Some(now),
            DeploymentFact::Superseded => self.overtaken += 1,
            DeploymentFact::Alarm { harmless } => {
                self.false_alarms += u64::from(harmless);
                self.alarm = Some(now);
            }
            DeploymentFact::RollbackBegan => self.acts = Some(now),
            DeploymentFact::Reverted => self.restored = Some(now),
            DeploymentFact::VerificationFailed => self.failed_probes += 1,
            DeploymentFact::RolledBack { verified } => {
                (self.ended, self.verified) = (Some(now), verified);
            }
            DeploymentFact::GivenUp => {
                self.given_up += 1;
                self.ended = Some(now);
            }
            DeploymentFact::Settled => {}
            DeploymentFact::CorruptWrite => self.wrong_writes += 1,
            DeploymentFact::Restored { undone, wrong } => {
                self.undone_writes += undone;
                self.undone_wrong_writes += wrong;
            }
        }
    }

    /// The run is over, with this number of failed requests of workloads.
    pub fn finish(&mut self, failed: u64) {
        if self.began.is_some() && !self.is_complete {
            self.failed[1] = failed;
        }
    }

    /// Requests that failed from its beginning until it was complete.
    fn failed_meanwhile(&self) -> u64 {
        self.failed[1] - self.failed[0]
    }
}

pub fn kind() -> ComponentKind {
    let mut t = Table::<Deployment>::new(|observed, change| observed.deployments.get(change));
    t.label("service", "string", |parts, _, change| {
        Some(Value::Word(name(parts, change)?.service.into()))
    })
    .help("The service, or `config` for a config change");
    t.label("version", "integer", |parts, _, change| {
        Some(Value::Count(name(parts, change)?.version.into()))
    })
    .help("Version number; the initial version is 0");
    t.sum("began", Neither, |d| d.began.is_some().into())
        .help("Replications in which it began");
    t.sum("detected", Neither, |d| d.alarm.is_some().into())
        .help("Replications with an alarm, from an alert or the progress deadline");
    t.sum("false_alarms", Less, |d| d.false_alarms).help(
        "Alarms about a version that is like the old one, or faster; never those about a config change",
    );
    t.sum("rolled_back", Neither, |d| d.ended.is_some().into())
        .help("Replications in which the rollback ended");
    t.sum("given_up", Less, |d| d.given_up)
        .help("Rollbacks abandoned because the restored version kept failing its probes");
    t.sum("held_back", Neither, |d| d.held_back)
        .help("How often it did not begin, because an earlier one was being rolled back");
    t.sum("failed_probes", Less, |d| d.failed_probes)
        .help("How often the restored version failed its probes");
    t.time("detected_s", |d| since_start(d.alarm))
        .help("Time of the alarm")
        .named("detected_at");
    t.time("rolled_back_s", |d| {
        since_start(d.restored.filter(|_| d.ended.is_some()))
    })
    .help("Time at which all instances were restored")
    .named("rolled_back_at");
    t.time("verified_s", |d| {
        since_start(d.ended.filter(|_| d.verified))
    })
    .help("Time at which probes confirmed the rollback")
    .named("verified_at");
    t.time("detect_s", |d| between(d.began, d.alarm))
        .help("From the beginning of the change to the alarm");
    t.time("react_s", |d| between(d.alarm, d.acts))
        .help("From the alarm to the first step of the rollback: the operator's reaction time");
    t.time("execute_s", |d| between(d.acts, d.restored))
    .help(
        "From the first step of the rollback until all instances were restored, including probes between batches",
    );
    t.time("verify_s", |d| between(d.restored, d.ended))
        .help("From the last restored instance to the end: final probes and replay of queues");
    declare_outcome(&mut t);
    ComponentKind {
        key: "deployments",
        singular: "deployment",
        about: "A deployment, or a config change that may be rolled back. It also counts during the warm-up; times \
                are in seconds",
        rows: t.finish(),
        names: |parts| {
            let name = |change: ChangeName| Some(format!("{}.{}", change.service, change.key()));
            changes(parts.model).into_iter().map(name).collect()
        },
    }
}

/// What a change has written, how far it came, and what it has cost.
fn declare_outcome(t: &mut Table<Deployment>) {
    t.sum("wrong_writes", Less, |d| d.wrong_writes)
        .help("Wrong records that its instances wrote");
    t.sum("undone_writes", Less, |d| d.undone_writes)
        .help("Writes undone by restoring stores");
    t.sum("lost_writes", Less, |d| {
        d.undone_writes - d.undone_wrong_writes
    })
    .help("Correct writes that were undone; lost unless a queue replays them");
    t.label("restart", "boolean", |parts, _, change| {
        Some(Value::Flag(name(parts, change)?.restart.is_some()))
    })
    .help("Whether the instances restart with their current version");
    t.sum("everywhere", Neither, |d| d.everywhere.is_some().into())
        .help("Replications in which it reached all instances");
    t.sum("overtaken", Neither, |d| d.overtaken)
        .help("How often another deployment of the service superseded it");
    t.mean("began_s", Milliseconds, Neither, |d| since_start(d.began))
        .help("Start time")
        .named("began_at");
    t.time("rollout_s", |d| between(d.began, d.everywhere))
        .help("From the start until it reached all instances");
    t.sum("failed_requests", Less, Deployment::failed_meanwhile)
        .help(
            "Requests of workloads that failed until it was superseded, or had settled after its rollout or rollback: \
             no caller uses an old instance, and the new ones are warm. Unanswered requests are left out",
        );
    t.label("label", "string", |parts, _, change| {
        Some(Value::Word(name(parts, change)?.label().into()))
    })
    .help("Label in charts: `web version 1`, `web restart`");
    t.time("total_s", |d| between(d.began, d.ended))
        .help("From the beginning of the change to the end of the rollback");
    t.mean("wrong_writes_left", Count, Less, |d| {
        Some(d.wrong_writes as f64 - d.undone_wrong_writes as f64)
    })
    .help("Wrong records that were not undone");
}

/// Milliseconds between two times; `None` if one of them was not reached.
fn between(from: Option<Instant>, to: Option<Instant>) -> Option<f64> {
    Some(to?.since(from?).as_millis_f64())
}

fn since_start(moment: Option<Instant>) -> Option<f64> {
    between(Some(Instant::ZERO), moment)
}

fn name(parts: &ModelParts<'_>, change: usize) -> Option<ChangeName> {
    changes(parts.model).into_iter().nth(change)
}

/// The name of a deployment or push.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ChangeName {
    /// The service; `config` for a push of configuration.
    pub(crate) service: String,
    /// The number of the version. For a restart: the one that the service has at that time, if there was no
    /// rollback.
    pub(crate) version: u32,
    /// The number of the restart among those of the service, from 1.
    pub(crate) restart: Option<u32>,
}

impl ChangeName {
    /// In the names of metrics: `1`, `restart_1`.
    pub(crate) fn key(&self) -> String {
        match self.restart {
            None => self.version.to_string(),
            Some(number) => format!("restart_{number}"),
        }
    }

    /// For people: `web version 1`, `web restart`.
    pub(crate) fn label(&self) -> String {
        let service = &self.service;
        match self.restart {
            None => format!("{service} version {}", self.version),
            Some(1) => format!("{service} restart"),
            Some(number) => format!("{service} restart {number}"),
        }
    }
}

/// The deployments and pushes of a model in the order in which the simulation numbers them: deployments, then
/// pushes with a rollback.
pub(crate) fn changes(model: &Model) -> Vec<ChangeName> {
    let mut restarts = vec![0; model.services.len()];
    let versions = model.deployments.iter().map(|deployment| ChangeName {
        service: model.services[deployment.service].name.clone(),
        version: deployment.version,
        restart: deployment.restart.then(|| {
            restarts[deployment.service] += 1;
            restarts[deployment.service]
        }),
    });
    let pushes = model.config.iter().flat_map(|centre| &centre.pushes);
    let pushes = pushes.filter(|push| push.rollback.is_some());
    let pushes = pushes.map(|push| ChangeName {
        service: "config".to_owned(),
        version: push.config,
        restart: None,
    });
    versions.chain(pushes).collect()
}

/// The deployments and pushes of a replication until they were rolled back, for charts.
pub(crate) fn over_time(model: &Model, observed: &Observed, end: f64) -> Vec<FaultSpan> {
    let names = changes(model);
    let of = observed.deployments.iter().zip(&names);
    // When the next version of the same service began to replace it.
    let replaced = |name: &ChangeName, began: Instant| {
        let versions = of.clone().filter(|(_, next)| next.restart.is_none());
        let same = versions.filter(|(_, next)| next.service == name.service);
        let later = same.filter_map(|(change, _)| change.began);
        later.filter(|later| *later > began).min()
    };
    let span = |(change, name): (&Deployment, &ChangeName)| {
        let began = change.began?;
        // A restart has no lasting effect; a version lasts until it is rolled back or replaced.
        let ended = match (name.restart, change.everywhere) {
            (Some(_), Some(through)) => Some(through),
            (Some(_), None) => change.ended,
            (None, _) => change.ended.or_else(|| replaced(name, began)),
        };
        Some(FaultSpan {
            label: name.label(),
            from_s: began.as_secs_f64(),
            to_s: ended.map_or(end, Instant::as_secs_f64),
        })
    };
    of.clone().filter_map(span).collect()
}
