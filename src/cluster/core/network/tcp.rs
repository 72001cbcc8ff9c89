//! TCP resends what a link or a fault loses, until it arrives or the connection times out.
//!
//! Each message is a single segment on an open connection of its own, and counts as in transit while it waits. The limits
//! are Linux's defaults, and `benches/servers/tcp.py` measures the schedule.
//!
//! No ACK is lost, and only gRPC's subchannels and proxies have a handshake with SYN backoff.

use super::location::Location;
use crate::core::id::SegmentId;
use crate::core::{CallId, Core, Event, MessageId, Rare, Slab, TaskId};
use clock::{Duration, Instant};
use engine::{Keyed, Stamp};
use std::collections::BTreeMap;

/// The bounds of the retransmission timeout (RTO): `tcp_rto_min_us` and `tcp_rto_max_ms` of Linux 7.3.
pub(in crate::core) const MIN_RTO: Duration = Duration::from_millis(200);
pub(in crate::core) const MAX_RTO: Duration = Duration::from_secs(120);

/// How long a closed socket still resends its data: nine doubling timeouts, as `tcp_orphan_retries` is 8
/// (Linux 6.1, `Documentation/networking/ip-sysctl.rst`).
const ORPHAN_TIMEOUT: Duration = Duration::from_millis(102_200);

/// Linux's `tcp_retries2`.
pub(super) const MAX_RETRANSMISSIONS: u32 = 15;

/// The wait after a loss that follows so many others.
pub(super) fn backoff(earlier_losses: u32) -> Duration {
    MIN_RTO.saturating_mul(1 << earlier_losses).min(MAX_RTO)
}

/// The mean time that a message waits to be resent, if this share of all tries is lost.
pub(super) fn mean_wait_ns(loss: f64) -> f64 {
    let mut all_lost = 1.0;
    let waits = (0..MAX_RETRANSMISSIONS).map(|earlier_losses| {
        all_lost *= loss;
        all_lost * backoff(earlier_losses).as_nanos() as f64
    });
    waits.sum()
}

/// The messages that wait to be sent again.
#[derive(Debug)]
pub(crate) struct Retransmissions {
    segments: Slab<SegmentId, Segment>,
    /// The fault that holds up a request or a response. The wait can outlast it.
    pub(in crate::core) delayed_by: BTreeMap<TaskId, u32>,
}

/// One direction of a connection, on which a message was lost.
#[derive(Clone, Copy, Debug)]
pub(in crate::core) struct Connection {
    pub(super) from: Location,
    pub(super) to: Location,
    /// `None` if its link has lost it.
    pub(super) fault: Option<u32>,
    pub(in crate::core) timeout: Duration,
}

#[derive(Clone, Copy, Debug)]
struct Segment {
    connection: Connection,
    /// The event by which the request, the response or a station's message arrives.
    arrival: Event,
    key: u64,
    sent: Instant,
    first_rto: Duration,
}

impl Retransmissions {
    pub(in crate::core) fn new() -> Self {
        Self {
            segments: Slab::new(),
            delayed_by: BTreeMap::new(),
        }
    }
}

impl Segment {
    /// A tail loss probe goes out after one RTO, and the first retransmission after another. From then on the RTO doubles,
    /// so each wait is as long as all earlier ones together.
    fn next_due(&self, now: Instant) -> Instant {
        let wait = now.since(self.sent).max(self.first_rto).min(MAX_RTO);
        (now + wait).min(self.deadline())
    }

    /// The timeout counts from the first retransmission, not from the probe.
    fn deadline(&self) -> Instant {
        self.sent + self.first_rto.saturating_mul(2) + self.connection.timeout
    }

    fn root(&self) -> Option<TaskId> {
        match self.arrival {
            Event::Deliver(root) | Event::Answer(root) => Some(root),
            _ => None,
        }
    }
}

impl Core {
    /// Keeps a message that was just lost, to send it again.
    pub(in crate::core) fn resend_later(
        &mut self,
        connection: Connection,
        arrival: Event,
        key: u64,
    ) {
        let round_trip = (self.network).smoothed_round_trip(connection.from, connection.to);
        let segment = Segment {
            connection,
            arrival,
            key,
            sent: self.now,
            first_rto: MIN_RTO.saturating_add(round_trip).min(MAX_RTO),
        };
        if let Some((root, fault)) = segment.root().zip(connection.fault) {
            self.retransmissions.delayed_by.insert(root, fault);
        }
        let id = self.retransmissions.segments.insert(segment);
        self.engine
            .schedule(segment.next_due(self.now), Rare::Retransmission(id).event());
    }

    /// A segment is due. Returns the message of a station if that is now lost for good.
    #[cold]
    pub(crate) fn resend(&mut self, id: SegmentId, stamp: Stamp) -> Option<MessageId> {
        let (segment, timer) = (
            self.retransmissions.segments[id],
            Rare::Retransmission(id).event(),
        );
        let Connection { from, to, .. } = segment.connection;
        if self.is_discarded(&segment) {
            return self.lose_segment(id);
        }
        if self.now >= segment.deadline() {
            // Only the sender learns that the connection has timed out.
            let Event::Deliver(root) = segment.arrival else {
                return self.lose_segment(id);
            };
            if self.tasks[root].call == CallId::NONE {
                return self.lose_segment(id);
            }
            if !self.defer_for_caller(self.tasks[root].call, timer, stamp) {
                self.lose_segment(id);
                self.break_attempt(self.open_attempt(root));
            }
        } else if let Some(time) =
            self.network
                .latency(from, to, Keyed::child(segment.key, self.now.as_nanos()))
        {
            self.engine.schedule(self.now + time, segment.arrival);
            self.remove_segment(id);
        } else {
            self.engine.schedule(segment.next_due(self.now), timer);
        }
        None
    }

    /// Whether a segment's machine is gone, or its socket is closed. A process that is paused or has died leaves the
    /// work to its kernel.
    fn is_discarded(&self, segment: &Segment) -> bool {
        let is_abandoned = |root: TaskId| self.tasks[root].call == CallId::NONE;
        match (segment.connection.from, segment.arrival) {
            (Location::Instance { id, .. }, _) if self.has_vanished(id) => true,
            (_, Event::Deliver(root)) => {
                is_abandoned(root) && self.now.since(segment.sent) > ORPHAN_TIMEOUT
            }
            (_, Event::Answer(root)) => is_abandoned(root),
            _ => false,
        }
    }

    /// Returns the message in the segment if it is a station's.
    fn lose_segment(&mut self, id: SegmentId) -> Option<MessageId> {
        let segment = self.retransmissions.segments[id];
        if let Some(root) = segment.root() {
            self.lose_in_transit(root);
            if self.reporter.details {
                self.trace_loss(root);
            }
        }
        self.remove_segment(id);
        match segment.arrival {
            Event::Message(message) => Some(message),
            _ => None,
        }
    }

    fn remove_segment(&mut self, id: SegmentId) {
        if let Some(root) = self.retransmissions.segments[id].root() {
            self.retransmissions.delayed_by.remove(&root);
        }
        self.retransmissions.segments.remove(id);
    }
}
