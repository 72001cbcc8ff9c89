//! One record per host in each caller, between discovery and the balancer. It alone says which hosts are usable.
//!
//! Hosts are the instances of the called service, by their numbers in it. Without a preset, a host is usable if it is
//! known and not ejected. [`envoy`] and [`grpc`] have the further rules of those two.

mod envoy;
mod grpc;

use clock::{Duration, Instant};
pub(super) use envoy::EnvoyRules;
use envoy::Updates;
pub(crate) use grpc::{Connectivity, Subchannel};
use model::GrpcChannel;
use policy::{Outcome, OutlierDetector, Usable};

/// What one caller instance knows of the hosts of one service.
#[derive(Debug)]
pub(crate) struct Hosts {
    pub(super) count: u32,
    /// Empty as long as all are [`Host::UNTOUCHED`].
    records: Vec<Host>,
    /// The hosts that are discovered and in the rotation, ascending; `None`: all.
    candidates: Option<Vec<u32>>,
    /// Keeps the failures of each host, and ejects it.
    detector: Option<Box<OutlierDetector>>,
    /// How far the detector's clock is ahead, so that callers do not evaluate in step with each other or with faults.
    phase: Duration,
    rules: Rules,
    /// With a preset, ascending: the hosts that Envoy's balancer was last given, or those with a gRPC connection.
    ready: Vec<u32>,
}

/// What a caller knows of one host.
#[derive(Clone, Copy, Debug)]
struct Host {
    /// Whether discovery lists it, or it passes its health checks.
    is_discovered: bool,
    /// Whether it exists, and is neither stopping nor drained.
    is_in_rotation: bool,
    /// For Envoy: whether it is discovered and not ejected, as of the last [`Hosts::notice_changes`].
    is_healthy: bool,
    /// When it became a candidate; [`Instant::NEVER`] if it is none, or was one when the caller started.
    candidate_since: Instant,
    subchannel: Subchannel,
}

/// The software whose rules apply.
#[derive(Debug)]
pub(super) enum Rules {
    Plain,
    Envoy(Box<Updates>),
    Grpc(Box<GrpcChannel>),
}

impl Host {
    const UNTOUCHED: Self = Self {
        is_discovered: true,
        is_in_rotation: true,
        is_healthy: true,
        candidate_since: Instant::NEVER,
        subchannel: Subchannel::IDLE,
    };

    fn is_candidate(&self) -> bool {
        self.is_discovered && self.is_in_rotation
    }
}

impl Hosts {
    pub(super) fn new(count: u32) -> Self {
        Self {
            count,
            records: Vec::new(),
            candidates: None,
            detector: None,
            phase: Duration::ZERO,
            rules: Rules::Plain,
            ready: Vec::new(),
        }
    }

    /// The caller starts, and knows only what discovery tells it.
    pub(super) fn reset(
        &mut self,
        rules: Rules,
        detector: Option<OutlierDetector>,
        phase: Duration,
    ) {
        (self.rules, self.detector, self.phase) = (rules, detector.map(Box::new), phase);
        for host in &mut self.records {
            *host = Host {
                is_discovered: host.is_discovered,
                is_in_rotation: host.is_in_rotation,
                is_healthy: host.is_discovered,
                ..Host::UNTOUCHED
            };
        }
        self.list_members();
        self.list_ready();
    }

    fn get(&self, host: u32) -> &Host {
        self.records.get(host as usize).unwrap_or(&Host::UNTOUCHED)
    }

    fn records_mut(&mut self) -> &mut [Host] {
        self.records.resize(self.count as usize, Host::UNTOUCHED);
        &mut self.records
    }

    /// The hosts for which a condition holds, ascending.
    fn list(&self, is: impl Fn(&Host) -> bool) -> Vec<u32> {
        (0..self.count).filter(|host| is(self.get(*host))).collect()
    }

    /// Discovery lists these hosts from now on, ascending; `None`: all.
    pub(super) fn set_discovered(&mut self, now: Instant, listed: Option<&[u32]>) {
        self.set_listed(now, listed, |host| &mut host.is_discovered);
        match &self.rules {
            Rules::Envoy(updates) if updates.rules.has_health_checks => self.notice_changes(now),
            _ => self.members_changed(now),
        }
    }

    /// These hosts are in the rotation from now on, ascending; `None`: all. Returns whether that is a change.
    pub(super) fn set_rotation(&mut self, now: Instant, listed: Option<&[u32]>) -> bool {
        let before = self.list(|host| host.is_in_rotation);
        if listed.map_or(before.len() == self.count as usize, |listed| {
            listed == before
        }) {
            return false;
        }
        self.set_listed(now, listed, |host| &mut host.is_in_rotation);
        self.members_changed(now);
        true
    }

    fn set_listed(
        &mut self,
        now: Instant,
        listed: Option<&[u32]>,
        flag: fn(&mut Host) -> &mut bool,
    ) {
        self.with_detector(now, OutlierDetector::advance);
        for (number, host) in (0..).zip(self.records_mut()) {
            let was_candidate = host.is_candidate();
            *flag(host) = listed.is_none_or(|listed| listed.binary_search(&number).is_ok());
            if host.is_candidate() != was_candidate {
                host.candidate_since = if was_candidate { Instant::NEVER } else { now };
                host.subchannel = Subchannel::IDLE;
            }
        }
        let candidates = self.list(Host::is_candidate);
        self.candidates = (candidates.len() < self.count as usize).then_some(candidates);
        self.list_members();
    }

    /// Tells the detector which hosts exist.
    fn list_members(&mut self) {
        if let Some(mut detector) = self.detector.take() {
            let mut members = self.members();
            // Without a preset, the only instance is never ejected.
            if matches!((&self.rules, members.len()), (Rules::Plain, 1)) {
                members.clear();
            }
            detector.set_members(&members);
            self.detector = Some(detector);
        }
    }

    /// A new instance has taken the number of another, whose failures do not count against it.
    pub(super) fn replaced(&mut self, now: Instant, host: u32) {
        self.with_detector(now, |detector, time| {
            detector.advance(time);
            detector.forget_instance(host);
        });
        if self.is_candidate(host) {
            let record = &mut self.records_mut()[host as usize];
            (record.candidate_since, record.subchannel) = (now, Subchannel::IDLE);
            self.members_changed(now);
        }
    }

    fn list_ready(&mut self) {
        self.ready = match &self.rules {
            Rules::Plain => Vec::new(),
            Rules::Envoy(updates) => self.healthy_or_panic(updates.rules),
            Rules::Grpc(_) => self.list(|host| host.subchannel.state == Connectivity::Ready),
        };
    }

    /// The hosts that make up the service, usable or not, by which panic and priority levels are judged.
    pub(super) fn members(&self) -> Vec<u32> {
        match &self.rules {
            Rules::Envoy(updates) if !updates.rules.has_health_checks => {
                self.list(Host::is_candidate)
            }
            _ => self.list(|host| host.is_in_rotation),
        }
    }

    /// The number of hosts that are discovered and in the rotation.
    pub(crate) fn candidate_count(&self) -> u32 {
        self.candidates
            .as_ref()
            .map_or(self.count, |all| all.len() as u32)
    }

    /// The hosts among which the balancer picks.
    #[inline]
    pub(super) fn usable(&mut self, now: Instant) -> Usable<'_> {
        self.catch_up(now);
        let known = match self.rules {
            Rules::Plain => self.candidates.as_deref().into(),
            Rules::Envoy(_) => return Usable::Some(&self.ready),
            Rules::Grpc(_) => Usable::Some(&self.ready),
        };
        match &mut self.detector {
            None => known,
            Some(detector) => detector.usable_among(now + self.phase, known),
        }
    }

    /// The hosts that would be usable if discovery listed them all.
    pub(super) fn usable_if_discovered(&mut self, now: Instant) -> Vec<u32> {
        self.catch_up(now);
        let in_rotation = self.list(|host| host.is_in_rotation);
        match &mut self.detector {
            None => in_rotation,
            Some(detector) => detector
                .usable_among(now + self.phase, Usable::Some(&in_rotation))
                .list(self.count),
        }
    }

    pub(crate) fn is_usable(&mut self, now: Instant, host: u32) -> bool {
        self.usable(now).contains(host)
    }

    /// Whether some hosts may not be usable.
    pub(super) fn may_leave_out(&self) -> bool {
        let is_envoy = matches!(self.rules, Rules::Envoy(_));
        self.tracks_outcomes()
            || self.candidates.is_some()
            || is_envoy && self.ready.len() < self.count as usize
    }

    /// Whether it needs to know how attempts end.
    pub(super) fn tracks_outcomes(&self) -> bool {
        self.detector.is_some() || self.is_grpc()
    }

    pub(crate) fn is_discovered(&self, host: u32) -> bool {
        self.get(host).is_discovered
    }

    pub(crate) fn is_in_rotation(&self, host: u32) -> bool {
        self.get(host).is_in_rotation
    }

    /// Whether the caller knows a host, and it is in the rotation.
    pub(crate) fn is_candidate(&self, host: u32) -> bool {
        self.get(host).is_candidate()
    }

    /// When a host became a candidate; `None` if that was before the caller started.
    pub(super) fn candidate_since(&self, host: u32) -> Option<Instant> {
        Some(self.get(host).candidate_since).filter(|since| *since != Instant::NEVER)
    }

    /// The number of ejected hosts.
    pub(crate) fn ejected(&self) -> u32 {
        self.detector
            .as_ref()
            .map_or(0, |detector| detector.ejected())
    }

    /// An attempt sets out to a host. Returns whether a ping has been waiting for that.
    #[inline]
    pub(super) fn sent(&mut self, now: Instant, host: u32) -> bool {
        if let Some(detector) = &mut self.detector {
            detector.sent(now + self.phase, host);
        }
        if !self.is_grpc() {
            return false;
        }
        let subchannel = self.subchannel_mut(host);
        subchannel.unacknowledged_since = now.min(subchannel.unacknowledged_since);
        std::mem::take(&mut subchannel.is_dormant)
    }

    /// An attempt has ended in a way that counts for or against its host.
    #[inline]
    pub(super) fn record(&mut self, now: Instant, host: u32, outcome: Outcome) {
        if self.is_grpc() && outcome != Outcome::Timeout {
            self.subchannel_mut(host).last_read = now;
        }
        self.with_detector(now, |detector, time| detector.record(time, host, outcome));
    }

    /// Calls the detector, if there is one, with the time on its clock.
    #[inline]
    fn with_detector(&mut self, now: Instant, act: impl FnOnce(&mut OutlierDetector, Instant)) {
        self.catch_up(now);
        if let Some(detector) = &mut self.detector {
            let before = detector.ejected();
            act(detector, now + self.phase);
            if detector.ejected() != before {
                self.notice_changes(now);
            }
        }
    }
}
