//! Membership by gossip: SWIM with suspicion (Das, Gupta, Motivala: *SWIM: Scalable
//! Weakly-consistent Infection-style Process Group Membership Protocol*, DSN 2002), by the `foca`
//! crate. This file turns its callbacks into actions, and lets members rejoin.
//!
//! What `foca` leaves to its host follows HashiCorp's memberlist. Updates are sent to
//! three members five times per probe interval as long as there are any, each ⌈4·log₁₀(n + 1)⌉ times
//! (`RetransmitMult` 4). Members that were declared down are told so, and contacted now and then, so that a
//! partitioned group finds together again. A member that is not active contacts its seeds, one after
//! the other, until one answers. It is inactive when it has just started, when it has lost contact to all others,
//! and when it has changed its identity after it was declared down: the crate announces the new identity to three
//! members once, and would stay inactive forever if these messages were lost.

use super::codec::{Identity, Plain};
use super::{ConfigError, positive};
use clock::{Duration, Instant};
use core::convert::Infallible;
use core::num::{NonZeroU8, NonZeroUsize};
use foca::{Config, Foca, Member, NoCustomBroadcast, Notification, PeriodicParams, Runtime, Timer};
use rand::rand_core::TryRng;

/// The settings of a gossip group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct GossipConfig {
    /// The time between two probes by a member, each of another member; above 0.
    pub probe_interval: Duration,
    /// The time for a direct answer before other members are asked to probe; above 0, and below
    /// `probe_interval`.
    pub probe_timeout: Duration,
    /// The number of other members that are asked to probe; at least 1.
    pub indirect_probes: u32,
    /// The time for a suspect to refute the suspicion before it is declared down; above 0.
    pub suspect_for: Duration,
    /// The approximate number of members, at least 1. It determines how often updates are repeated.
    pub members: u32,
}

impl GossipConfig {
    /// The time for which memberlist 0.6.0 suspects a member of a group of this size, once others have confirmed the
    /// suspicion: 4 · max(1, log₁₀ n) probe intervals (`suspicionTimeout` in `util.go`, with `SuspicionMult` 4 of a
    /// local network). Without confirmations it waits up to six times as long, which [`Gossip`] does not.
    pub fn suspicion_timeout(members: u32, probe_interval: Duration) -> Duration {
        let scale = libm::log10(f64::from(members.max(1))).max(1.0);
        let thousandths = (scale * 1000.0) as u64;
        let nanoseconds =
            u128::from(probe_interval.as_nanos()) * u128::from(4 * thousandths) / 1000;
        Duration::from_nanos(u64::try_from(nanoseconds).unwrap_or(u64::MAX))
    }
}

/// What the host has to do.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum GossipAction {
    /// Send these bytes to the member with this address.
    Send(u32, Box<[u8]>),
    /// Call [`Gossip::on_timer`] at this time.
    SetTimer(GossipTimer, Instant),
    /// A member is now considered alive or down.
    Changed {
        /// Its address.
        address: u32,
        /// Whether it is alive.
        alive: bool,
    },
}

/// A timer of a [`Gossip`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GossipTimer {
    /// A timer of the protocol, by its index.
    Protocol(u32),
    /// To contact the next seed, while the member is inactive.
    Join,
}

/// A member of a gossip group.
pub struct Gossip {
    foca: Foca<Identity, Plain, Bits, NoCustomBroadcast>,
    outbox: Outbox,
    /// The addresses to join by, without the member's own.
    seeds: Vec<u32>,
    next_seed: usize,
    join_interval: Duration,
    /// Whether the timer [`GossipTimer::Join`] is set.
    is_joining: bool,
}

impl Gossip {
    /// Creates a member with this address that knows no others. It joins through any of the addresses in `seeds`, of
    /// which its own is ignored. `seed` determines which members it probes, and in which order.
    ///
    /// # Errors
    /// If a duration or a number is zero, or the timeout is not shorter than the interval.
    pub fn new(
        config: &GossipConfig,
        address: u32,
        seeds: &[u32],
        now: Instant,
        seed: u64,
    ) -> Result<Self, ConfigError> {
        positive("probe_interval", config.probe_interval.is_zero())?;
        positive("probe_timeout", config.probe_timeout.is_zero())?;
        positive("suspect_for", config.suspect_for.is_zero())?;
        positive("members", config.members == 0)?;
        if config.probe_timeout >= config.probe_interval {
            return Err(ConfigError::TooLong("probe_timeout", "probe_interval"));
        }
        let indirect = NonZeroUsize::new(config.indirect_probes as usize);
        let indirect = indirect.ok_or(ConfigError::Zero("indirect_probes"))?;
        // The latest incarnation of a member replaces all earlier ones.
        let since = now.as_nanos() + 1;
        let identity = Identity { address, since };
        let mut seeds = seeds.to_vec();
        seeds.retain(|seed| *seed != address);
        let bits = Bits(seed);
        Ok(Self {
            foca: Foca::new(identity, foca_config(config, indirect), bits, Plain),
            outbox: Outbox::default(),
            next_seed: 0,
            join_interval: config.probe_interval,
            is_joining: false,
            seeds,
        })
    }

    /// Starts in a group whose members all know each other, as after a long time. They must
    /// all have been created at the same instant.
    pub fn start_among(&mut self, now: Instant, out: &mut Vec<GossipAction>) {
        let since = self.foca.identity().since;
        let others = self.seeds.clone();
        let others = others
            .into_iter()
            .map(|address| Member::alive(Identity { address, since }));
        let done = self.foca.apply_many(others, false, &mut self.outbox);
        debug_assert!(done.is_ok(), "{done:?}");
        self.flush(now, out);
    }

    /// Starts alone, and joins the group.
    pub fn start(&mut self, now: Instant, out: &mut Vec<GossipAction>) {
        self.join(now, out);
    }

    /// Handles bytes from a member. Those that cannot be decoded, or are for another member, are ignored.
    pub fn on_message(&mut self, now: Instant, bytes: &[u8], out: &mut Vec<GossipAction>) {
        let _ignored = self.foca.handle_data(bytes, &mut self.outbox);
        self.flush(now, out);
    }

    /// A timer has fired.
    pub fn on_timer(&mut self, now: Instant, timer: GossipTimer, out: &mut Vec<GossipAction>) {
        match timer {
            GossipTimer::Join => {
                self.is_joining = false;
                if !self.outbox.is_active {
                    self.join(now, out);
                }
            }
            GossipTimer::Protocol(index) => {
                let Some(timer) = self.outbox.take_timer(index) else {
                    return;
                };
                // After a pause it reports an error for a probe that was interrupted, and has recovered from it.
                let _recovered = self.foca.handle_timer(timer, &mut self.outbox);
                self.flush(now, out);
            }
        }
    }

    /// Leaves the group by telling some members, which tell the others. To rejoin, create a new member.
    pub fn leave(mut self, now: Instant, out: &mut Vec<GossipAction>) {
        let done = self.foca.leave_cluster(&mut self.outbox);
        debug_assert!(done.is_ok(), "{done:?}");
        let before = out.len();
        self.flush(now, out);
        // A member that has left needs no timers.
        let leaving = out.split_off(before);
        let messages = leaving.into_iter();
        out.extend(messages.filter(|action| matches!(action, GossipAction::Send(..))));
    }

    /// The other members that it considers alive: the address of each, and when it took its identity.
    pub fn alive_since(&self) -> impl Iterator<Item = (u32, Instant)> + '_ {
        let identities = self.foca.iter_members().map(Member::id);
        identities.map(|it| {
            (
                it.address,
                Instant::ZERO + Duration::from_nanos(it.since.saturating_sub(1)),
            )
        })
    }

    /// Contacts the next seed, and sets the timer to contact another one.
    fn join(&mut self, now: Instant, out: &mut Vec<GossipAction>) {
        if self.seeds.is_empty() {
            return;
        }
        let address = self.seeds[self.next_seed % self.seeds.len()];
        self.next_seed += 1;
        let anyone = Identity { address, since: 0 };
        let sent = self.foca.announce(anyone, &mut self.outbox);
        debug_assert!(sent.is_ok(), "{sent:?}");
        self.flush(now, out);
        self.set_join_timer(now, out);
    }

    fn set_join_timer(&mut self, now: Instant, out: &mut Vec<GossipAction>) {
        self.is_joining = true;
        let at = now + self.join_interval;
        out.push(GossipAction::SetTimer(GossipTimer::Join, at));
    }

    /// Turns the requests of the protocol into actions.
    fn flush(&mut self, now: Instant, out: &mut Vec<GossipAction>) {
        let outbox = &mut self.outbox;
        for (index, after) in outbox.set.drain(..) {
            let timer = GossipTimer::Protocol(index);
            out.push(GossipAction::SetTimer(timer, now + after));
        }
        for (to, bytes) in outbox.sent.drain(..) {
            out.push(GossipAction::Send(to, bytes));
        }
        for (address, alive) in outbox.changed.drain(..) {
            out.push(GossipAction::Changed { address, alive });
        }
        if core::mem::take(&mut outbox.left) && !outbox.is_active && !self.is_joining {
            self.set_join_timer(now, out);
        }
    }
}

impl core::fmt::Debug for Gossip {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.debug_struct("Gossip")
            .field("identity", self.foca.identity())
            .field("members", &self.foca.num_members())
            .finish_non_exhaustive()
    }
}

/// The configuration of `foca`.
fn foca_config(config: &GossipConfig, indirect: NonZeroUsize) -> Config {
    let core = |span: Duration| core::time::Duration::from_nanos(span.as_nanos());
    let often = |frequency: Duration, members: usize| {
        Some(PeriodicParams {
            frequency: core(frequency),
            num_members: NonZeroUsize::new(members).unwrap_or(NonZeroUsize::MIN),
        })
    };
    let period = config.probe_interval;
    let repeats = 4.0 * libm::log10(f64::from(config.members) + 1.0);
    let fifth = Duration::from_nanos((period.as_nanos() / 5).max(1));
    let mut foca = Config::simple();
    foca.probe_period = core(period);
    foca.probe_rtt = core(config.probe_timeout);
    foca.num_indirect_probes = indirect;
    foca.max_transmissions =
        NonZeroU8::new(libm::ceil(repeats).clamp(1.0, 255.0) as u8).unwrap_or(NonZeroU8::MIN);
    foca.suspect_to_down_after = core(config.suspect_for);
    foca.notify_down_members = true;
    foca.periodic_gossip = often(fifth, 3);
    foca.periodic_announce = often(period.saturating_mul(30), 1);
    foca.periodic_announce_to_down_members = often(period.saturating_mul(65), 2);
    foca
}

/// The requests of the protocol since the last call, and its timers.
#[derive(Default)]
struct Outbox {
    sent: Vec<(u32, Box<[u8]>)>,
    set: Vec<(u32, Duration)>,
    changed: Vec<(u32, bool)>,
    /// Whether it probes others, and they know it.
    is_active: bool,
    /// Whether it has become inactive.
    left: bool,
    timers: Vec<Option<Timer<Identity>>>,
    free: Vec<u32>,
}

impl Outbox {
    fn take_timer(&mut self, index: u32) -> Option<Timer<Identity>> {
        let timer = self.timers.get_mut(index as usize)?.take()?;
        self.free.push(index);
        Some(timer)
    }
}

impl Runtime<Identity> for Outbox {
    fn notify(&mut self, notification: Notification<'_, Identity>) {
        match notification {
            Notification::MemberUp(member) => self.changed.push((member.address, true)),
            Notification::MemberDown(member) => self.changed.push((member.address, false)),
            Notification::Active => self.is_active = true,
            Notification::Idle | Notification::Rejoin(_) | Notification::Defunct => {
                (self.is_active, self.left) = (false, true);
            }
            _ => {}
        }
    }

    fn send_to(&mut self, to: Identity, data: &[u8]) {
        self.sent.push((to.address, data.into()));
    }

    fn submit_after(&mut self, event: Timer<Identity>, after: core::time::Duration) {
        let index = self.free.pop().unwrap_or_else(|| {
            self.timers.push(None);
            self.timers.len() as u32 - 1
        });
        self.timers[index as usize] = Some(event);
        let after = u64::try_from(after.as_nanos()).unwrap_or(u64::MAX);
        self.set.push((index, Duration::from_nanos(after)));
    }
}

/// SplitMix64 (Steele, Lea, Flood: *Fast splittable pseudorandom number generators*, OOPSLA 2014).
#[derive(Clone, Debug)]
struct Bits(u64);

impl Bits {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }
}

impl TryRng for Bits {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok((self.next() >> 32) as u32)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        Ok(self.next())
    }

    fn try_fill_bytes(&mut self, dst: &mut [u8]) -> Result<(), Infallible> {
        for chunk in dst.chunks_mut(8) {
            let bytes = self.next().to_le_bytes();
            chunk.copy_from_slice(&bytes[..chunk.len()]);
        }
        Ok(())
    }
}
