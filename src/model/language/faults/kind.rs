//! The kinds of faults: for each its key and settings.

use super::place::{End, PlaceKeys, end, endpoint_at, ends};
use super::retransmit::Retransmit;
use crate::language::config::ConfigFault;
use crate::language::distribution::NonZero;
use crate::language::names::{Names, PlaceKind};
use crate::language::quantity::{Number, PositiveDuration, PositiveNumber, PositiveRatio, Ratio};
use crate::language::reader::{List, Reader, Spanned};
use crate::language::shape::{record, words};
use crate::types::{CrashMode, Distribution, Each, FaultKind, Place};
use clock::Duration;
use policy::Outcome;

record! {
    /// A fault, once (`at`, `for`) or repeatedly (`mtbf`, `mttr`).
    FaultShape {
        /// When it begins.
        optional at: Duration,
        /// How long it lasts; until the end of the run when absent.
        optional r#for: PositiveDuration,
        /// The time until it begins, drawn again after each repair.
        optional mtbf: NonZero,
        /// The time until it is repaired, drawn each time.
        optional mttr: Distribution,
        /// What has its own `mtbf` and `mttr` at the place of the fault; when absent all of it fails at once.
        optional each: Each,
        /// Instances stop and lose their requests; they restart when the fault ends.
        optional crash: CrashShape,
        /// Instances shut down gracefully; they restart when the fault ends.
        optional stop: StopShape,
        /// Nodes take no new instances, and theirs move elsewhere within their disruption budgets.
        optional drain: DrainShape,
        /// Instances freeze, keep their requests, and go on when the fault ends.
        optional pause: PauseShape,
        /// `compute` takes longer.
        optional slow: SlowShape,
        /// Forced writes to disk take longer.
        optional slow_disk: SlowDiskShape,
        /// Requests fail.
        optional errors: ErrorsShape,
        /// Messages take longer.
        optional latency: LatencyFault,
        /// Messages are lost.
        optional loss: LossFault,
        /// Messages between groups are lost; places in no group reach all others.
        optional partition: PartitionShape,
        /// The rate of a workload is multiplied.
        optional surge: SurgeShape,
        /// A bad configuration is applied.
        optional config: ConfigFault,
    }
    one_of { "at", "mtbf" }
    one_of { "crash", "stop", "drain", "pause", "slow", "slow_disk", "errors", "latency", "loss", "partition", "surge", "config" }
    requires { "for" => "at", "mtbf" => "mttr", "mttr" => "mtbf", "each" => "mtbf" }
}

words! {
    /// What a recurring fault hits independently.
    "an `each` unit": Each {
        /// Each instance, as in garbage collection.
        "instance" => Self::Instance,
        /// The instances on each node.
        "node" => Self::Node,
        /// The instances in each zone.
        "zone" => Self::Zone,
        /// All instances of a service at once.
        "service" => Self::Service,
    }
}

/// Declares a fault of the instances at one place.
macro_rules! fault_at_place {
    (
        $(#[doc = $doc:literal])*
        $name:ident { $($keys:tt)* }
        $(any_of { $($some:literal),* })?
    ) => {
        record! {
            $(#[doc = $doc])*
            $name {
                /// One instance, such as `payment-1`.
                optional instance: String,
                /// The instances on a node, such as `a-1`.
                optional node: String,
                /// The instances of a service; with `zone` or `node`, only those that are there.
                optional service: String,
                /// The instances in a zone.
                optional zone: String,
                /// The instance that leads this replicated service when the fault begins; none if there is no
                /// leader then.
                optional leader: String,
                /// The share of these instances that are hit, drawn whenever the fault begins; all when absent.
                optional share: PositiveRatio,
                $($keys)*
            }
            any_of { "instance", "node", "service", "zone", "leader" }
            $(any_of { $($some),* })?
        }

        impl $name {
            fn keys(&self) -> PlaceKeys<'_> {
                let Self { instance, node, service, zone, leader, share, .. } = self;
                PlaceKeys { instance, node, service, zone, leader, share }
            }
        }
    };
}

fault_at_place! {
    /// Instances stop.
    CrashShape {
        /// How callers notice.
        default mode: CrashMode = "refuse",
        /// For a `leader` with `preset: patroni`: only the server dies, and its agent restarts it. `for` is then the
        /// time in which it cannot start.
        default only_server: bool = "false",
    }
}

fault_at_place! {
    /// Instances shut down gracefully.
    StopShape {
        /// Whether they are replaced at once, as after `kubectl delete pod`.
        default replace: bool = "false",
    }
}

record! {
    /// Nodes are emptied, as by `kubectl drain`.
    DrainShape {
        /// One node, such as `a-1`.
        optional node: String,
        /// All nodes of a zone at once.
        optional zone: String,
    }
    one_of { "node", "zone" }
}

fault_at_place! {
    /// Instances freeze for a while.
    PauseShape {}
}

fault_at_place! {
    /// `compute` takes longer.
    SlowShape {
        /// The factor by which it takes longer; below 1 it is faster.
        required factor: PositiveNumber,
        /// The only endpoint that is hit, as ENDPOINT or SERVICE.ENDPOINT; all when absent.
        optional endpoint: String,
    }
}

fault_at_place! {
    /// Forced writes to disk take longer: those of transactions, replicated logs and queues.
    SlowDiskShape {
        /// The factor by which they take longer; below 1 they are faster.
        optional factor: PositiveNumber,
        /// What is added to the time of each.
        optional add: PositiveDuration,
    }
    any_of { "factor", "add" }
}

fault_at_place! {
    /// Requests fail.
    ErrorsShape {
        /// The share of requests that fail.
        required ratio: Ratio,
        /// The kind of failure that their callers see, which decides about retries and ejection.
        default with: Outcome = "error",
        /// Whether they fail as they arrive, without any work or effect, and not after they were served.
        default before_work: bool = "false",
        /// The only endpoint that is hit, as ENDPOINT or SERVICE.ENDPOINT; all when absent.
        optional endpoint: String,
    }
}

words! {
    /// How callers notice that an instance has crashed.
    "a crash mode": CrashMode {
        /// Connections are refused, and open ones break.
        "refuse" => Self::Refuse,
        /// Messages are lost without a response.
        "blackhole" => Self::Blackhole,
    }
}

record! {
    /// Messages take longer, in the given direction.
    LatencyFault {
        /// A zone, service, workload, node or instance, or `{service, zone}`; any when absent.
        optional from: End,
        /// A zone, service, workload, node or instance, or `{service, zone}`; any when absent.
        optional to: End,
        /// What is added to the latency of each message.
        required add: Distribution,
    }
}

record! {
    /// Messages are lost, in the given direction.
    LossFault {
        /// A zone, service, workload, node or instance, or `{service, zone}`; any when absent.
        optional from: End,
        /// A zone, service, workload, node or instance, or `{service, zone}`; any when absent.
        optional to: End,
        /// The share of messages that are lost.
        required ratio: Ratio,
        /// Whether TCP resends lost messages, with Linux's backoff. A duration is the time after which it gives up,
        /// as with `TCP_USER_TIMEOUT`; `true` means about 15 minutes.
        default retransmit: Retransmit = "true",
    }
}

record! {
    /// Messages between groups are lost.
    PartitionShape {
        /// Lists of zones, services, workloads, nodes or instances.
        required groups: List<List<End, 1>, 2>,
        /// Whether TCP resends lost messages, with Linux's backoff. A duration is the time after which it gives up,
        /// as with `TCP_USER_TIMEOUT`; `true` means about 15 minutes.
        default retransmit: Retransmit = "true",
    }
}

record! {
    /// The rate of a workload is multiplied; for closed workloads, think times are divided.
    SurgeShape {
        /// The workload.
        required workload: String,
        /// The factor.
        required factor: Number,
    }
}

/// What goes wrong, except for a bad configuration.
pub(super) fn resolve(fault: FaultShape, names: &Names, cx: &mut Reader<'_>) -> Option<FaultKind> {
    if let Some(crash) = fault.crash {
        let (mode, only_server) = (*crash.mode, *crash.only_server);
        return Some(match crash.keys().resolve(names, cx)? {
            Place::Instance(service, Place::LEADER) => FaultKind::CrashLeader {
                service,
                mode,
                only_server,
            },
            place => FaultKind::Crash { place, mode },
        });
    }
    if let Some(stop) = fault.stop {
        let (place, is_replaced) = (stop.keys().resolve(names, cx)?, *stop.replace);
        return Some(FaultKind::Stop { place, is_replaced });
    }
    if let Some(drain) = fault.drain {
        let place = match &drain.node {
            Some(node) => names.place(node, &[PlaceKind::Node], cx),
            None => names.place(drain.zone.as_ref()?, &[PlaceKind::Zone], cx),
        };
        return Some(FaultKind::Drain { place: place? });
    }
    if let Some(pause) = fault.pause {
        let place = pause.keys().resolve(names, cx)?;
        return Some(FaultKind::Pause { place });
    }
    if let Some(slow) = fault.slow {
        let (place, factor) = (slow.keys().resolve(names, cx)?, slow.factor.0);
        let endpoint = endpoint_at(place, &slow.endpoint, names, cx)?;
        return Some(FaultKind::Slow {
            place,
            endpoint,
            factor,
        });
    }
    if let Some(disk) = fault.slow_disk {
        return Some(FaultKind::SlowDisk {
            place: disk.keys().resolve(names, cx)?,
            factor: disk.factor.as_ref().map_or(1.0, |factor| factor.0),
            add: disk.add.as_ref().map_or(Duration::ZERO, |add| add.0),
        });
    }
    if let Some(errors) = fault.errors {
        let (place, ratio) = (errors.keys().resolve(names, cx)?, errors.ratio.0);
        return Some(FaultKind::Errors {
            place,
            endpoint: endpoint_at(place, &errors.endpoint, names, cx)?,
            ratio,
            outcome: *errors.with,
            is_before_work: *errors.before_work,
        });
    }
    if let Some(Spanned { value, .. }) = fault.latency {
        let (from, to) = ends(&value.from, &value.to, names, cx)?;
        let add = value.add.value;
        return Some(FaultKind::Latency { from, to, add });
    }
    if let Some(loss) = fault.loss {
        let (from, to) = ends(&loss.from, &loss.to, names, cx)?;
        let ratio = loss.ratio.0;
        return Some(FaultKind::Loss {
            from,
            to,
            ratio,
            tcp_timeout: loss.retransmit.0,
        });
    }
    if let Some(partition) = fault.partition {
        let mut groups = Vec::new();
        for group in &partition.groups.0 {
            let places = group.0.iter();
            let places = places.filter_map(|place| end(place, names, cx));
            groups.push(places.collect());
        }
        return Some(FaultKind::Partition {
            groups,
            tcp_timeout: partition.retransmit.0,
        });
    }
    let surge = fault.surge?;
    Some(FaultKind::Surge {
        workload: names.workload(&surge.workload, cx)?,
        factor: surge.factor.0,
    })
}
