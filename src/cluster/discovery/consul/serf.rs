//! How long the agents' gossip takes to bring news to the leader, by the rules of memberlist 0.2.2. The times are drawn,
//! and no message is sent: most members of a datacenter are not in the model.

use super::part_of;
use clock::Duration;
use engine::Bits;
use model::Datacenter;
use protocol::discovery::GossipConfig;

/// `SuspicionMult`, `SuspicionMaxTimeoutMult`, `RetransmitMult` and `GossipNodes` of a local network.
const USUAL_SUSPICION_MULT: f64 = 4.0;
const UNCONFIRMED_MULT: f64 = 6.0;
const RETRANSMIT_MULT: u32 = 4;
const GOSSIP_NODES: u32 = 3;

/// The time from when an agent stops answering until it counts as failed. The first probe that goes unanswered starts a
/// suspicion, and those of other members shorten it.
pub(super) fn failure(settings: &Datacenter, members: u32, bits: &mut impl Bits) -> Duration {
    let interval = settings.probe_interval;
    let round = interval.saturating_mul((members - 1).into());
    let mut probes =
        Vec::from_iter((1..members).map(|_| next_probe(round, bits).saturating_add(interval)));
    probes.sort_unstable();
    let shortest = GossipConfig::suspicion_timeout(members, interval)
        .mul_f64(f64::from(settings.suspicion_mult) / USUAL_SUSPICION_MULT);
    // A group that is too small for the confirmations does without them.
    let confirmed = probes.get(settings.suspicion_mult.saturating_sub(2) as usize);
    let until_confirmed = confirmed.map_or(Duration::ZERO, |at| at.saturating_sub(probes[0]));
    let suspicion = until_confirmed.clamp(shortest, shortest.mul_f64(UNCONFIRMED_MULT));
    probes[0]
        .saturating_add(suspicion)
        .saturating_add(news(settings, bits))
}

/// The time until an agent has left. It says so only when it has sent all copies of its intent.
pub(super) fn leave(settings: &Datacenter, members: u32, bits: &mut impl Bits) -> Duration {
    let rounds = (RETRANSMIT_MULT * (members.ilog10() + 1)).div_ceil(GOSSIP_NODES);
    settings
        .gossip_interval
        .saturating_mul(rounds.into())
        .saturating_add(news(settings, bits))
}

/// The time until a member passes news on.
pub(super) fn news(settings: &Datacenter, bits: &mut impl Bits) -> Duration {
    part_of(settings.gossip_interval, bits)
}

/// The time until one member probes a given other one. It probes all in each round, in a new random order.
fn next_probe(round: Duration, bits: &mut impl Bits) -> Duration {
    let (now, turn) = (bits.unit(), bits.unit());
    let turn = if turn >= now { turn } else { 1.0 + bits.unit() };
    round.mul_f64(turn - now)
}
