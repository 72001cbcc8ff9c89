//! Autoscaling: evaluates the load of a service periodically, and requests a number of instances.
//!
//! The rules are in [`protocol::deploy`]; `deployments` starts and stops the instances. While a version of the
//! service is rolled out or back, nothing changes.
//!
//! As in KEDA, the step to and from zero is apart from these rules: it only depends on whether there is any work.

pub(crate) mod events;

use crate::core::{Address, Core, InstanceId, Notice};
use crate::stations::Station;
use clock::{Duration, Instant};
use events::Timer;
use model::{Autoscale, Model, ScaleChange, ScaleMetric, ScaleRules, ScaleSelect, Sharing};
use protocol::deploy::{
    Load, ScalingBehavior, ScalingChange, ScalingPolicy, ScalingRules, SelectPolicy, Stabilizer,
    Tolerance,
};

/// All autoscalers.
#[derive(Debug)]
pub(crate) struct Scaling {
    list: Vec<Autoscaler>,
}

#[derive(Debug)]
struct Autoscaler {
    service: u32,
    interval: Duration,
    targets: Vec<MetricTarget>,
    tolerance: Tolerance,
    stabilizer: Stabilizer,
    /// The demand × nanoseconds until the last evaluation.
    demand: u128,
    zero: Option<Zero>,
}

/// The state of an autoscaler that may stop all instances.
#[derive(Debug)]
struct Zero {
    is_reached: bool,
    idle: Duration,
    /// The queues that the service consumes, and when one of them was last seen with a message.
    queues: Vec<usize>,
    last_backlog: Instant,
}

/// A metric, and its target per instance.
#[derive(Clone, Copy, Debug)]
struct MetricTarget {
    metric: ScaleMetric,
    per_instance: f64,
    /// The largest number of instances for which the metric asks.
    max_instances: u32,
}

/// The number of messages in a queue, by its number, that a service still has to process.
pub(crate) type Backlog<'a> = &'a dyn Fn(usize, u32) -> u64;

impl Scaling {
    pub(crate) fn new(model: &Model) -> Self {
        let services = (0..).zip(&model.services);
        let list = services.filter_map(|(number, service)| {
            let autoscale = service.autoscale.as_ref()?;
            Some(Autoscaler::new(model, number, autoscale))
        });
        Self {
            list: list.collect(),
        }
    }

    fn set_timer(&self, core: &mut Core, number: u32) {
        let at = core.now + self.list[number as usize].interval;
        let timer = crate::events::Timer::Scaling(Timer(number));
        core.set_timer(at, Address::Nowhere, timer);
    }

    pub(crate) fn timer(&mut self, core: &mut Core, Timer(number): Timer, backlog: Backlog<'_>) {
        self.list[number as usize].evaluate(core, backlog);
        self.set_timer(core, number);
    }

    /// A request waits for an instance: the first one starts at once.
    pub(crate) fn wanted(&mut self, core: &mut Core, service: u32) {
        let mut all = self.list.iter_mut();
        if let Some(autoscaler) = all.find(|it| it.service == service && it.is_at_zero()) {
            autoscaler.scale(core, 0, 1);
        }
    }
}

impl Autoscaler {
    fn new(model: &Model, service: u32, autoscale: &Autoscale) -> Self {
        let instances = model.services[service as usize].instances;
        let bounds = autoscale.min.max(1)..=autoscale.max;
        let mut stabilizer = Stabilizer::new(Instant::ZERO, bounds, autoscale.cooldown, instances);
        if let Some(behavior) = &autoscale.behavior {
            stabilizer = stabilizer.with_behavior(ScalingBehavior {
                up: rules(&behavior.up),
                down: rules(&behavior.down),
            });
        }
        let targets = autoscale.metrics.iter().map(|target| MetricTarget {
            metric: target.metric,
            per_instance: target.target,
            max_instances: match target.metric {
                ScaleMetric::Backlog(queue) => most_consumers(model, queue),
                ScaleMetric::Utilization | ScaleMetric::QueueLength | ScaleMetric::Concurrency => {
                    u32::MAX
                }
            },
        });
        let is_consumed = |queue: &usize| {
            let mut consumers = model.queues[*queue].consumers.iter();
            consumers.any(|it| it.service == service as usize)
        };
        let zero = (autoscale.min == 0).then(|| Zero {
            is_reached: autoscale.starts_at_zero,
            idle: autoscale.idle,
            queues: (0..model.queues.len()).filter(is_consumed).collect(),
            last_backlog: Instant::ZERO,
        });
        Self {
            service,
            interval: autoscale.interval,
            targets: targets.collect(),
            tolerance: Tolerance {
                up: autoscale.tolerance_up,
                down: autoscale.tolerance_down,
            },
            stabilizer,
            demand: 0,
            zero,
        }
    }

    fn is_at_zero(&self) -> bool {
        self.zero.as_ref().is_some_and(|zero| zero.is_reached)
    }

    /// Whether the service is to have no instance: it has no work, and has had none for long or has no instance.
    fn is_idle(&mut self, core: &Core, backlog: Backlog<'_>) -> bool {
        let Some(zero) = &mut self.zero else {
            return false;
        };
        let service = &core.services[self.service as usize];
        if (zero.queues.iter()).any(|queue| backlog(*queue, self.service) > 0) {
            zero.last_backlog = core.now;
            return false;
        }
        let quiet = core.now.since(zero.last_backlog.max(service.last_demand));
        service.demand.level() == 0 && (zero.is_reached || quiet >= zero.idle)
    }

    /// The mean number of requests in flight since the last evaluation.
    fn take_concurrency(&mut self, core: &Core) -> f64 {
        let sum = core.services[self.service as usize]
            .demand
            .integral(core.now.as_nanos());
        let before = std::mem::replace(&mut self.demand, sum);
        (sum - before) as f64 / self.interval.as_nanos() as f64
    }

    fn scale(&mut self, core: &mut Core, before: u32, instances: u32) {
        let service = self.service;
        if instances == before || core.services[service as usize].is_changing {
            return;
        }
        if before.min(instances) > 0 {
            self.stabilizer.scaled(core.now, before, instances);
        } else if let Some(zero) = &mut self.zero {
            zero.is_reached = instances == 0;
        }
        core.notify(Notice::Scale { service, instances });
        core.reporter.scaled(service as usize, before, instances);
    }

    fn evaluate(&mut self, core: &mut Core, backlog: Backlog<'_>) {
        let service = self.service;
        let (mut utilization, mut queue_length) = (Load::default(), Load::default());
        for id in core.instances_of(service) {
            let (load, instance) = (core.take_load(id), &core.instances[id]);
            match load.filter(|_| instance.has_started()) {
                _ if !instance.is_current => {}
                Some(load) => {
                    utilization.ready += 1;
                    utilization.total += load.utilization;
                    queue_length.total += load.waiting;
                }
                None => utilization.unready += 1,
            }
        }
        (queue_length.ready, queue_length.unready) = (utilization.ready, utilization.unready);
        let before = utilization.instances();
        let concurrency = self.take_concurrency(core);
        core.send_awaiting(service);
        if self.is_idle(core, backlog) {
            return self.scale(core, before, 0);
        }
        if before == 0 {
            return self.scale(core, 0, 1);
        }
        let desired = self.targets.iter().map(|target| {
            let load = match target.metric {
                ScaleMetric::Utilization => utilization,
                ScaleMetric::QueueLength => queue_length,
                ScaleMetric::Concurrency => Load {
                    ready: before,
                    unready: 0,
                    total: concurrency,
                },
                // For a queue, it makes no difference whether instances are ready.
                ScaleMetric::Backlog(queue) => Load {
                    ready: before,
                    unready: 0,
                    total: (backlog(queue, service) as f64)
                        .min(f64::from(target.max_instances) * target.per_instance),
                },
            };
            load.desired(target.per_instance, self.tolerance)
        });
        let desired = desired.max().unwrap_or(before);
        let after = self.stabilizer.stabilize(core.now, before, desired);
        self.scale(core, before, after);
    }
}

/// Consumers beyond the partitions of a queue that they do not share would be idle. KEDA does not add them
/// either (`allowIdleConsumers: false` of its Kafka scaler).
fn most_consumers(model: &Model, queue: usize) -> u32 {
    let queue = &model.queues[queue];
    match queue.sharing {
        Sharing::Exclusive { .. } => queue.partitions,
        Sharing::Competing => u32::MAX,
    }
}

fn rules(rules: &ScaleRules) -> ScalingRules {
    let policies = rules.policies.iter().map(|policy| ScalingPolicy {
        change: match policy.change {
            ScaleChange::Instances(number) => ScalingChange::Instances(number),
            ScaleChange::Percent(percent) => ScalingChange::Percent(percent),
        },
        period: policy.period,
    });
    ScalingRules {
        window: rules.stabilization,
        policies: policies.collect(),
        select: match rules.select {
            ScaleSelect::Max => SelectPolicy::Max,
            ScaleSelect::Min => SelectPolicy::Min,
            ScaleSelect::Disabled => SelectPolicy::Disabled,
        },
    }
}

impl Station for Scaling {
    fn start(&mut self, core: &mut Core) {
        for number in 0..self.list.len() as u32 {
            self.set_timer(core, number);
        }
    }

    /// The load from before the start of the instance does not count.
    fn started(&mut self, core: &mut Core, instance: InstanceId) {
        core.take_load(instance);
    }
}
