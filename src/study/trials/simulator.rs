//! Simulates one replication of a model, and measures it.

use crate::cache::Key;
use crate::progress::Progress;
use crate::push;
use crate::run::Options;
use crate::trial::Trial;
use cluster::{EndReason, Ended, ProfilePlan, World};
use measure::causes::profile::{PROFILED_REPLICATIONS, PooledProfiles, needs_profile};
use measure::fates::Follower;
use measure::figures::ModelParts;
use measure::figures::order::Orders;
use measure::figures::tenants::HurtKeys;
use measure::history::History;
use measure::observed::{Observed, Pooled};
use measure::recorder::{Recorder, Watcher};
use measure::schedule::Schedule;
use measure::windows::{Windowed, Windows};
use measure::within_run::is_steady;
use model::Model;
use record::Violation;
use std::sync::OnceLock;

/// A model and the settings of its run.
pub struct Simulator<'a> {
    pub(crate) model: &'a Model,
    pub(crate) options: Options,
    pub(crate) progress: &'a Progress,
    pub(crate) schedule: Schedule,
    /// Causes, and intervals within a replication, need all windows.
    pub(crate) windowed: Windowed,
    /// Whether there is only one replication, so that intervals are computed within it.
    pub(crate) single: bool,
    /// Whether to record why requests failed.
    pub(crate) causes: bool,
    /// Whether the profile that comes with the causes covers the whole run, even if that takes a slower event loop.
    pub(crate) has_complete_profile: bool,
    /// Whether its figures are judged, so that a replication follows its requests, and ends with a [`push`].
    pub(crate) is_judged: bool,
    pub(crate) is_over: Option<&'a IsOver<'a>>,
    parts: OnceLock<ModelParts<'a>>,
}

/// Tells after each window whether a replication has shown enough, and ends early.
pub(crate) type IsOver<'a> = dyn Fn(History<'_>) -> bool + Sync + 'a;

/// One replication that has ended.
#[derive(Clone)]
pub struct Simulated {
    pub(crate) number: u32,
    pub(crate) ended: Ended,
    pub(crate) observed: Observed,
    /// Violated invariants of the world.
    pub(crate) violations: Vec<Violation>,
}

impl<'a> Simulator<'a> {
    pub(crate) fn new(
        model: &'a Model,
        options: &Options,
        progress: &'a Progress,
        schedule: Schedule,
    ) -> Self {
        Self {
            model,
            options: *options,
            progress,
            schedule,
            windowed: Windowed::ALL,
            single: false,
            causes: false,
            has_complete_profile: false,
            is_judged: true,
            is_over: None,
            parts: OnceLock::new(),
        }
    }

    /// There will be only one replication. Intervals are computed within it, unless the model changes at a set
    /// time.
    pub(crate) fn expect_single(&mut self) {
        self.single = is_steady(self.model);
    }

    /// The parts of the model that have figures; `None` before a replication has begun.
    pub(crate) fn parts(&self) -> Option<&ModelParts<'a>> {
        self.parts.get()
    }

    /// Runs a replication; the second part can be added over replications. `None` if a stop came before it
    /// began.
    pub fn measure(&self, number: u32) -> Option<(Simulated, Pooled)> {
        if self.progress.is_stopped() {
            return None;
        }
        // The cache may have this replication without its profile, or beyond its early end.
        let is_forced =
            self.is_over.is_some() || self.has_complete_profile && !needs_profile(self.model);
        let Some(cache) = self.progress.cache().filter(|_| !is_forced) else {
            return Some(self.simulate(number));
        };
        let key = Key::of(self);
        if let Some(measured) = cache.get(&key, number) {
            let trial = || Trial::new(self.model, &self.options, self.progress, number);
            (self.parts).get_or_init(|| ModelParts::of(self.model, &trial().world));
            self.progress.advance(self.model.run.duration);
            self.progress.finish_one();
            return Some(measured);
        }
        let measured = self.simulate(number);
        // One with its causes serves every study.
        if self.causes && measured.0.ended.reason != EndReason::Stopped {
            cache.put(key, &measured);
        }
        Some(measured)
    }

    fn simulate(&self, number: u32) -> (Simulated, Pooled) {
        let schedule = &self.schedule;
        let mut trial = Trial::new(self.model, &self.options, self.progress, number);
        let parts = (self.parts).get_or_init(|| ModelParts::of(self.model, &trial.world));
        let (world, windowed) = (&trial.world, self.windowed);
        let is_over = self.is_over.map(|is_over| {
            move |windows: &Windows| {
                is_over(History {
                    model: self.model,
                    schedule,
                    windows,
                    is_cut: false,
                })
            }
        });
        let mut recorder =
            Recorder::of(self.model, world, schedule.clone(), windowed, self.progress);
        if let Some(is_over) = &is_over {
            recorder.until = Some(is_over);
        }
        if self.single {
            recorder = recorder.in_sections();
        }
        if self.causes {
            recorder = recorder.with_causes();
        }
        let is_profiled = self.causes && number < PROFILED_REPLICATIONS;
        if is_profiled {
            let (duration, is_complete) = (self.model.run.duration, self.has_complete_profile);
            trial.world.profile(ProfilePlan {
                duration,
                is_complete,
            });
        }
        trial.world.counters.measure_from(schedule.warmup_end);
        let mut ended = trial.run(&mut recorder);
        if recorder.has_seen_enough && ended.reason == EndReason::Stopped {
            ended.reason = EndReason::Finished;
        }
        let world = &mut trial.world;
        let violations = violations(number, &ended, world, &parts.edges);
        recorder.count_unfinished(ended.at, world);
        let mut measured = recorder.finish(ended.at, &mut world.counters);
        for (service, time) in world.work_being_wasted(ended.at) {
            measured.services[service].0.wasted +=
                u128::from(time.min(ended.at.since(schedule.warmup_end)).as_nanos());
        }
        let follower = Follower {
            model: self.model,
            world,
            measured: &mut measured,
            schedule,
            end: ended.at,
        };
        match ended.reason {
            EndReason::Finished if self.is_judged => {
                if !follower.follow(&self.options.limits, self.progress) {
                    ended.reason = EndReason::Stopped;
                }
            }
            EndReason::Limit(_) => follower.leave(true),
            EndReason::Finished | EndReason::Stopped => follower.leave(false),
        }
        let causes = measured.causes.take();
        let (mut own, mut observed) = Observed::split(measured, parts, (schedule, ended.at));
        for (workload, seen) in observed.workloads.iter().enumerate() {
            let span = schedule.warmup_end..=ended.at;
            let is_unanswered = |issued| seen.fates.unanswered > 0 && span.contains(&issued);
            if let Some(counts) = world.key_counts(workload, &is_unanswered) {
                let objective = self.model.slo.of_workload(workload).availability;
                observed
                    .keys
                    .insert(workload, HurtKeys::of(&counts, objective));
            }
        }
        if let Some(causes) = causes {
            own.causes = causes.pooled(world.chains());
        }
        let followed = world.now().max(ended.at);
        if is_profiled {
            own.profiles = PooledProfiles::of(world, self.model, &own, schedule, followed);
        }
        if let Some(all) = world.placed_orders() {
            let placed = all.filter(|order| order.placed <= ended.at);
            let (orders, times) = Orders::of(self.model, placed, (schedule.warmup_end, followed));
            (observed.orders, own.completion) = (Some(orders), Some(times));
        }
        if self.is_judged && ended.reason == EndReason::Finished {
            match push::collapses(
                self.model,
                (number, &observed),
                world,
                &self.options.limits,
                self.progress,
            ) {
                Some(has_collapsed) => observed.has_collapsed = has_collapsed,
                None => ended.reason = EndReason::Stopped,
            }
        }
        trial.discard();
        if ended.reason != EndReason::Stopped {
            self.progress.finish_one();
        }
        let simulated = Simulated {
            number,
            ended,
            observed,
            violations,
        };
        (simulated, own)
    }
}

/// The violated invariants that the world has found, and edges on which calls did not end exactly once.
fn violations(replication: u32, ended: &Ended, world: &World, edges: &[String]) -> Vec<Violation> {
    let mut found = Vec::from_iter(violations_of(ended, replication));
    for (edge, &held) in world.in_flight().iter().enumerate() {
        let counted = world.counters.calls[edge].in_flight();
        if counted == Some(held) {
            continue;
        }
        let name = &edges[edge];
        let counted_in_words = counted.map_or("more ended than began".to_owned(), |n| {
            format!("{n} have not ended")
        });
        found.push(Violation {
            checker: "every call ends once".to_owned(),
            replication,
            at_s: ended.at.as_secs_f64(),
            event: ended.events,
            what: format!("{name}: {held} calls in flight, but by the counters {counted_in_words}"),
        });
    }
    found
}

/// The violations that the world of a replication has found.
pub(crate) fn violations_of(ended: &Ended, replication: u32) -> impl Iterator<Item = Violation> {
    ended.violations.iter().map(move |violation| Violation {
        checker: violation.checker.to_owned(),
        replication,
        at_s: violation.at.as_secs_f64(),
        event: violation.event,
        what: violation.what.clone(),
    })
}
