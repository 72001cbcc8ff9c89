//! Picks the instance for an attempt, among those that the caller may use.

use super::Peers;
use crate::core::instance::Instance;
use crate::core::{NO_KEY, NONE, Origin};
use clock::Instant;
use engine::{Bits, Keyed};
use policy::Usable;
use policy::balance::Balancer;

/// Separates the draws of a balancer from the other draws of an attempt.
const BALANCER: u64 = 0x6261_6c61_6e63_6572;
/// The same for the choice between the canaries and the rest.
const CANARY: u64 = 0x6361_6e61_7279_0000;

impl Peers {
    /// The instance that the balancer picks, by its number within the service; [`NONE`] if the caller knows of
    /// none. `key` is that of the attempt. Only a custom balancer looks at `all` instances of the model.
    #[inline(always)]
    pub(crate) fn pick(&mut self, now: Instant, key: u64, origin: Origin, all: &[Instance]) -> u32 {
        if !self.is_simple() {
            return self.repick(now, key, origin, 0, all);
        }
        balance(
            &mut self.balancer,
            now,
            Usable::All,
            HashInput(None, key, origin, 0),
        )
    }

    /// Whether it picks among all instances, at random or in turn.
    #[inline(always)]
    fn is_simple(&self) -> bool {
        !self.is_filtered && matches!(self.balancer, Balancer::Random(_) | Balancer::RoundRobin(_))
    }

    /// The instance for a retry that has turned down `repick` picks because they were among those `tried`.
    pub(crate) fn pick_untried(
        &mut self,
        now: Instant,
        tried: &[u32],
        key: u64,
        origin: Origin,
        repick: u32,
        all: &[Instance],
    ) -> u32 {
        if self.repeats {
            self.pick_other(now, tried, key, origin, all)
        } else {
            self.repick(now, key, origin, repick, all)
        }
    }

    /// As [`Self::pick`], with any balancer, and where not all instances can be picked.
    #[inline(never)]
    fn repick(
        &mut self,
        now: Instant,
        key: u64,
        origin: Origin,
        repick: u32,
        all: &[Instance],
    ) -> u32 {
        let hashed = HashInput(self.hash_keys, key, origin, repick);
        let usable = if self.is_filtered {
            if self.connections.is_some() {
                return self.pick_connection(now, &[], key);
            }
            if self.shards.is_some() {
                return self.pick_in_shard(now, &[], hashed);
            }
            if let Some(slow_start) = &mut self.slow_start {
                let (hosts, balancer, keys) = (&mut self.hosts, &mut self.balancer, self.hash_keys);
                return slow_start.pick(now, key, hosts, balancer, |balancer, usable, key| {
                    balance(balancer, now, usable, HashInput(keys, key, origin, 0))
                });
            }
            if self.counts_attempts() || self.canaries.is_some() {
                return self.pick_preferred(now, &[], hashed, all);
            }
            self.hosts.usable(now)
        } else {
            Usable::All
        };
        balance(&mut self.balancer, now, usable, hashed)
    }

    /// Picks among the known instances in the shard of the tenant; one that is ejected or in `attempted` only if there
    /// is no other. A tenant never leaves its shard, or it would take its trouble to all instances.
    #[cold]
    fn pick_in_shard(&mut self, now: Instant, attempted: &[u32], hashed: HashInput) -> u32 {
        let Some(shards) = &mut self.shards else {
            return NONE;
        };
        let members = (0..self.instances).filter(|it| self.hosts.is_in_rotation(*it));
        let mut shard = shards.of(hashed.2.tenant(), members);
        shard.retain(|instance| self.hosts.is_candidate(*instance));
        let healthy = self.hosts.usable(now);
        prefer(&mut shard, |it| healthy.contains(*it));
        prefer(&mut shard, |it| !attempted.contains(it));
        if shard.is_empty() {
            return NONE;
        }
        balance(&mut self.balancer, now, Usable::Some(&shard), hashed)
    }

    /// Picks among the instances with room, if possible one that is not in `attempted`. If all are full, the request goes to
    /// one of them and waits there. With canaries, it first draws whether to pick among those or the rest.
    #[cold]
    fn pick_preferred(
        &mut self,
        now: Instant,
        attempted: &[u32],
        hashed: HashInput,
        all: &[Instance],
    ) -> u32 {
        let (mut usable, count) = (self.hosts.usable(now), self.instances);
        let mut choice;
        if let Some((share, is_canary)) = self.canaries.as_deref() {
            choice = usable.list(count);
            let mut random = Keyed::new(hashed.1 ^ CANARY);
            let wants_canary = random.unit() < *share;
            let has_any = prefer(&mut choice, |host| {
                is_canary[*host as usize] == wants_canary
            });
            // A turn among the canaries would reset that of the other instances.
            if has_any && wants_canary && matches!(self.balancer, Balancer::RoundRobin(_)) {
                prefer(&mut choice, |host| !attempted.contains(host));
                return choice[random.below(choice.len() as u32) as usize];
            }
            usable = Usable::Some(&choice);
        }
        let full = self.in_flight.as_ref().map_or(&[][..], |it| it.full());
        let full = usable.positions(count, full);
        let with_room = usable.except(&full);
        let tried = with_room.positions(count, attempted);
        let wishes = [with_room.except(&tried), with_room];
        let choice = (wishes.into_iter().find(|it| it.len(count) > 0)).unwrap_or(usable);
        if let Some(custom) = &mut self.custom {
            let choice = choice.list(count);
            let first = all.partition_point(|it| it.service < self.service);
            for &number in &choice {
                let server = &all[first + number as usize];
                custom.set_load(number, server.busy + server.waiting + server.unaccepted);
            }
            let HashInput(_, bits, origin, _) = hashed;
            let key = (origin.key != NO_KEY).then_some(origin.key.into());
            let mut random = Keyed::new(bits ^ BALANCER);
            let picked = custom.pick(now, &choice, key, &mut || random.next_u64());
            return picked.unwrap_or(NONE);
        }
        balance(&mut self.balancer, now, choice, hashed)
    }

    /// The instance of one of the connections; one in `attempted` only if there is no other.
    #[cold]
    fn pick_connection(&mut self, now: Instant, attempted: &[u32], key: u64) -> u32 {
        let kept = self
            .keeps_connections
            .then(|| self.hosts.usable_if_discovered(now));
        let usable = self.hosts.usable(now);
        let kept = kept.as_deref().map_or(usable, Usable::Some);
        let mut random = Keyed::new(key ^ BALANCER);
        let connections = self.connections.as_mut();
        let picked = connections.and_then(|connections| {
            connections.pick(now, kept, usable, attempted, &mut || random.next_u64())
        });
        picked.unwrap_or(NONE)
    }

    /// As [`Self::pick`], but an instance in `attempted` only if there is no other.
    #[cold]
    pub(crate) fn pick_other(
        &mut self,
        now: Instant,
        attempted: &[u32],
        key: u64,
        origin: Origin,
        all: &[Instance],
    ) -> u32 {
        if self.connections.is_some() {
            return self.pick_connection(now, attempted, key);
        }
        let hashed = HashInput(self.hash_keys, key, origin, 0);
        if self.shards.is_some() {
            return self.pick_in_shard(now, attempted, hashed);
        }
        if self.counts_attempts() || self.canaries.is_some() {
            return self.pick_preferred(now, attempted, hashed, all);
        }
        let usable = self.hosts.usable(now);
        let tried = usable.positions(self.instances, attempted);
        let others = usable.except(&tried);
        let picked = match others.len(self.instances) {
            0 => NONE,
            _ => balance(&mut self.balancer, now, others, hashed),
        };
        match picked {
            // All are in `attempted`, or the others have no weight.
            NONE => self.pick(now, key, origin, all),
            picked => picked,
        }
    }
}

/// Keeps the instances that meet a wish, if there are any. Returns whether there are.
fn prefer(instances: &mut Vec<u32>, wish: impl Fn(&u32) -> bool) -> bool {
    let is_possible = instances.iter().any(&wish);
    if is_possible {
        instances.retain(wish);
    }
    is_possible
}

/// The input of a balancer that hashes: the number of keys over which requests without a key are spread, random
/// bits of the attempt, the origin of the request, and the number of picks that a retry has turned down.
#[derive(Clone, Copy)]
struct HashInput(Option<u64>, u64, Origin, u32);

#[inline(always)]
fn balance(balancer: &mut Balancer, now: Instant, usable: Usable<'_>, by: HashInput) -> u32 {
    let HashInput(hashed, bits, origin, repick) = by;
    let key = match hashed {
        None => bits,
        Some(_) if origin.key != NO_KEY => u64::from(origin.key),
        Some(keys) => bits % keys,
    };
    let mut random = Keyed::new(bits ^ BALANCER);
    balancer
        .repick(now, usable, key, repick, &mut || random.next_u64())
        .unwrap_or(NONE)
}
