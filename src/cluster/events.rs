//! What stations hand to the core, to get it back when it is due. The core does not look into it.

use crate::config::events as config;
use crate::core::id::CacheKey;
use crate::core::{OpenAttempt, Signal};
use crate::deployments::events as deployments;
use crate::discovery::events as discovery;
use crate::groups::events as groups;
use crate::probes::events as probes;
use crate::queues::events as queues;
use crate::scaling::events as scaling;
use crate::standby::events as standby;
use crate::startup::events as startup;
use crate::subchannels::events as subchannels;
use crate::transactions::events as transactions;
use crate::warm_up::events as warm_up;
use crate::worker_growth::events as worker_growth;

/// The messages of stations.
#[derive(Debug)]
pub(crate) enum Message {
    Transaction(transactions::Message),
    Group(groups::Message),
    Discovery(discovery::Message),
    Queue(queues::Packet),
    Subchannel(subchannels::Message),
    /// Of the core itself.
    Signal(Signal),
}

/// What the timers of stations are for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    Transaction(transactions::Timer),
    Group(groups::Timer),
    Discovery(discovery::Timer),
    Config(config::Timer),
    Deployment(deployments::Timer),
    Queue(queues::Timer),
    Scaling(scaling::Timer),
    Standby(standby::Timer),
    Subchannel(subchannels::Timer),
    Probe(probes::Timer),
    WarmUp(warm_up::Timer),
    WorkerGrowth(worker_growth::Timer),
    Startup(startup::Attempt),
    StartupTimeout(startup::Attempt),
    /// Of the core itself: an attempt tries again to connect, or gives up.
    Connect(OpenAttempt),
    /// Of the core itself: this pool may lack a connection.
    Refill(u32),
    /// Of the core itself: deadlines of requests may have passed. It is set once more to come last in its instant.
    Deadline {
        is_last: bool,
    },
}

/// The jobs that stations run at instances.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Job {
    Transaction(transactions::Job),
    Message(queues::Job),
    Verification(deployments::Job),
    Probe(probes::Job),
    HealthCheck(discovery::Check),
    AgentCheck(discovery::AgentCheck),
    Startup(startup::Attempt),
    /// Of the core itself: an entry of a cache is refreshed.
    Refresh(CacheKey),
    /// Of the core itself: this pool opens a connection.
    Refill(u32),
}
