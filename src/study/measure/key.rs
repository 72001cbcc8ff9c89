//! The typed key of a metric: which figure of which component.
//!
//! A name such as `queues.jobs.delay.p99` is for people and files. Only this file writes and parses one.

use super::figures::times::Statistic;
use super::figures::{ComponentKind, Row, kinds_of_metrics};
use model::LatencyQuantile;
use record::{Harm, ObjectiveRecord};
use sorted::SortedMap;
use std::fmt;
use std::sync::LazyLock;

/// A figure of a component, such as `Figure::Issued.of(workload)`.
///
/// It has the component's name, not its position, so that it means the same in a changed model.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct MetricKey<'a> {
    /// The kind of the component.
    pub kind: Kind,
    /// The name of the component within its kind, such as `jobs`. It is empty for the orders and the cascade.
    pub component: &'a str,
    /// What is measured.
    pub figure: Figure,
}

/// The kinds of components, in the order of their tables of figures.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[allow(missing_docs, reason = "each table describes its kind")]
pub enum Kind {
    Workload,
    Service,
    Node,
    Pool,
    Group,
    Call,
    Discovery,
    Transaction,
    Store,
    Orders,
    Queue,
    QueueWorkload,
    Deployment,
    Cascade,
}

macro_rules! figures {
    (values { $($value:ident = $name:literal,)* } times { $($time:ident = $stem:literal,)* }
     percentiles { $($percentile:ident = $prefix:literal,)* }) => {
        /// The figures that code reads. Several kinds of components may have the same one.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub enum Figure {
            $(#[doc = $name] $value,)*
            $(#[doc = $stem] $time(Statistic),)*
            $(#[doc = $prefix] $percentile(LatencyQuantile),)*
            /// A figure that only users ask for, by the name of its row.
            Other(&'static str),
        }

        impl Figure {
            /// Each figure but `Other`, with the name of its rows.
            pub fn declared() -> Vec<(String, Self)> {
                let mut all = vec![$(($name.to_owned(), Self::$value)),*];
                for statistic in Statistic::ALL {
                    $(all.push((format!("{}.{}", $stem, statistic.name()), Self::$time(statistic)));)*
                }
                for at in LatencyQuantile::ALL {
                    $(all.push((Self::$percentile(at).to_string(), Self::$percentile(at)));)*
                }
                all
            }
        }

        impl fmt::Display for Figure {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    $(Self::$value => f.write_str($name),)*
                    $(Self::$time(statistic) => write!(f, "{}.{}", $stem, statistic.name()),)*
                    $(Self::$percentile(at) => write!(f, "{}.{}", $prefix, at.name()),)*
                    Self::Other(name) => f.write_str(name),
                }
            }
        }
    };
}

figures! {
    values {
        Amplification = "amplification",
        Anomalies = "anomalies",
        Arrivals = "arrivals",
        Availability = "availability",
        AvailabilityOverPeriod = "availability_over_period",
        BulkheadUtilization = "bulkhead.utilization",
        BusiestInstanceUtilization = "busiest_instance.utilization",
        BusiestPartitionShare = "busiest_partition.share",
        BusiestPartitionUtilization = "busiest_partition.utilization",
        Collateral = "collateral",
        Compensations = "compensations",
        Conflicts = "conflicts",
        CpuUsed = "cpu.used",
        CpuWait = "cpu.wait",
        Degraded = "degraded",
        DegradedOverPeriod = "degraded_over_period",
        DegradedBudgetUsed = "degraded_budget_used",
        ErrorBudgetUsed = "error_budget_used",
        Everywhere = "everywhere",
        FailedRequests = "failed_requests",
        FinalDepth = "depth.end",
        Goodput = "goodput",
        Growth = "growth",
        Hanging = "hanging",
        Followed = "followed",
        InFlight = "in_flight",
        InstancesUp = "instances_up",
        Issued = "issued",
        KeysDown = "keys.down",
        KeysHurt = "keys.hurt",
        LeftHalfDone = "left_half_done",
        LeftInDoubt = "left_in_doubt",
        LongestHalfDone = "longest_half_done",
        LongestInDoubt = "longest_in_doubt",
        Lost = "lost",
        LostWork = "lost_work",
        LostWrites = "lost_writes",
        MeanDepth = "depth.mean",
        MeanInstances = "instances.mean",
        MeanQueueLength = "queue_length.mean",
        MemoryKills = "memory.kills",
        NodesAdded = "nodes_added",
        AddedToZone = "added_to_zone",
        MostPods = "most_pods",
        PeakArrivals = "arrivals_peak",
        Placed = "placed",
        PollLoad = "poll_load",
        Published = "published",
        Recovered = "recovered",
        Refused = "refused",
        SentToDead = "sent_to_dead",
        Stuck = "stuck",
        Succeeded = "succeeded",
        ThrottledTime = "quota.throttled_time",
        Throughput = "throughput",
        TimeToAlarm = "detect",
        TimeToRecover = "time_to_recover",
        TimeToRollback = "total",
        Utilization = "utilization",
        WorkersHeld = "workers_held",
        Wrong = "wrong",
        Unacknowledged = "unacknowledged",
        WrongWritesLeft = "wrong_writes_left",
    }
    times {
        Completion = "completion",
        Delay = "delay",
        Latency = "latency",
    }
    percentiles {
        AboveSlo = "above_slo",
        CompletionAboveSlo = "completion_above_slo",
    }
}

/// A part of a model that has figures.
pub trait Component {
    fn key(&self, figure: Figure) -> MetricKey<'_>;
}

impl Component for model::Workload {
    fn key(&self, figure: Figure) -> MetricKey<'_> {
        Kind::Workload.key(&self.name, figure)
    }
}

impl Component for model::Service {
    fn key(&self, figure: Figure) -> MetricKey<'_> {
        Kind::Service.key(&self.name, figure)
    }
}

impl Component for model::MessageQueue {
    fn key(&self, figure: Figure) -> MetricKey<'_> {
        Kind::Queue.key(&self.name, figure)
    }
}

impl Figure {
    /// The key of this figure of a workload, a service or a message queue.
    pub fn of(self, component: &impl Component) -> MetricKey<'_> {
        component.key(self)
    }

    /// The figure of the rows with this name, unless only users ask for it.
    pub fn named(name: &str) -> Option<Self> {
        static BY_NAME: LazyLock<SortedMap<String, Figure>> =
            LazyLock::new(|| Figure::declared().into_iter().collect());
        BY_NAME.get(name).copied()
    }

    /// The figure of the metric with this name.
    pub fn of_metric(name: &str) -> Option<Self> {
        Some(MetricKey::parse(name)?.figure)
    }

    /// The figure of a row.
    pub fn of_row(row: &'static Row) -> Self {
        row.figure.unwrap_or(Self::Other(&row.name))
    }
}

impl Kind {
    #[rustfmt::skip]
    pub const ALL: [Self; 14] = [
        Self::Workload, Self::Service, Self::Node, Self::Pool, Self::Group, Self::Call, Self::Discovery,
        Self::Transaction, Self::Store, Self::Orders, Self::Queue, Self::QueueWorkload, Self::Deployment, Self::Cascade,
    ];

    /// The key of a figure of the component with this name.
    pub const fn key(self, component: &str, figure: Figure) -> MetricKey<'_> {
        MetricKey {
            kind: self,
            component,
            figure,
        }
    }

    /// Its table of figures.
    pub fn table(self) -> &'static ComponentKind {
        &kinds_of_metrics()[self as usize]
    }

    /// The kind and the name of a component as results write it: `queues.jobs`, or only the name of a workload.
    pub fn of_subject(subject: &str) -> (Self, &str) {
        let split = subject.split_once('.');
        let named = split.and_then(|(kind, name)| Some((Self::named(kind)?, name)));
        named.unwrap_or((Self::Workload, subject))
    }

    fn named(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.table().key == word)
    }

    /// Its metric with this name, or with this key in the JSON of results.
    fn figure(self, word: &str) -> Option<Figure> {
        let mut rows = self.table().rows.iter();
        let row = rows.find(|row| (row.name == word || row.key == word) && row.is_metric());
        row.map(Figure::of_row)
    }

    /// Parses what follows the kind in the name of a metric. The names of both components and figures may have dots.
    fn parse(self, text: &str) -> Option<MetricKey<'_>> {
        let split_at = |dot: usize| Some(self.key(&text[..dot], self.figure(&text[dot + 1..])?));
        match self {
            Self::Orders | Self::Cascade => Some(self.key("", self.figure(text)?)),
            Self::Workload => split_at(text.find('.')?),
            _ => text.match_indices('.').find_map(|(dot, _)| split_at(dot)),
        }
    }
}

impl<'a> MetricKey<'a> {
    /// Parses the name of a metric, or its path in the JSON of results. `None` if no model can have it.
    pub fn parse(name: &'a str) -> Option<Self> {
        let (first, rest) = name.split_once('.')?;
        let of_kind = Kind::named(first).and_then(|kind| kind.parse(rest));
        // A workload may have the name of a kind, such as `orders`.
        of_kind.or_else(|| Kind::Workload.parse(name))
    }

    /// The key of an SLO, which results store as its subject and its figure.
    pub fn of_slo(subject: &'a str, figure: &str) -> Self {
        // Only a result of another version can have a figure that is unknown here.
        Self::of_subject(
            subject,
            Figure::named(figure).unwrap_or(Figure::Other("unknown")),
        )
    }

    /// The key of a figure of what an SLO or an incident is about.
    pub fn of_subject(subject: &'a str, figure: Figure) -> Self {
        match figure {
            // A workload may be called `orders`, too.
            Figure::Completion(_) | Figure::Wrong => Kind::Orders.key("", figure),
            _ => {
                let (kind, component) = Kind::of_subject(subject);
                kind.key(component, figure)
            }
        }
    }

    /// Whether it is a latency of a workload.
    pub const fn is_latency(self) -> bool {
        matches!(
            (self.kind, self.figure),
            (Kind::Workload, Figure::Latency(_))
        )
    }

    /// Another figure of the same component.
    #[must_use]
    pub const fn with(self, figure: Figure) -> Self {
        Self { figure, ..self }
    }

    /// Its row; `None` if its kind has no such figure.
    pub fn row(self) -> Option<&'static Row> {
        let mut rows = self.kind.table().rows.iter();
        rows.find(|row| Figure::of_row(row) == self.figure)
    }

    /// The component as results write it: `queues.jobs`, `orders`, or only the name of a workload.
    pub fn subject(self) -> String {
        self.kind.table().subject(self.component)
    }

    /// The harm whose share it is.
    pub fn harm(self) -> Option<Harm> {
        match (self.kind, self.figure) {
            (Kind::Orders, Figure::Wrong) => Some(Harm::Wrong),
            (Kind::Queue, Figure::Lost) => Some(Harm::Lost),
            (Kind::Transaction, Figure::Stuck) => Some(Harm::Stuck),
            (Kind::Group, Figure::LostWrites) => Some(Harm::LostWrites),
            (_, Figure::Hanging) => Some(Harm::Hanging),
            (_, Figure::Growth) => Some(Harm::Growth),
            _ => None,
        }
    }
}

impl<'a> From<&'a ObjectiveRecord> for MetricKey<'a> {
    fn from(slo: &'a ObjectiveRecord) -> Self {
        Self::of_slo(&slo.workload, &slo.objective)
    }
}

/// The name of the metric.
impl fmt::Display for MetricKey<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.subject(), self.figure)
    }
}
