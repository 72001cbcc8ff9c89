//! Autoscaling: evaluates the load of a service periodically, and requests a number of instances.
//!
//! The rules are in [`protocol::deploy`]; `deployments` starts and stops the instances. While a version of the
//! service is rolled out or back, nothing changes.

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
}

impl Autoscaler {
    fn new(model: &Model, service: u32, autoscale: &Autoscale) -> Self {
        let instances = model.services[service as usize].instances;
        let bounds = autoscale.min..=autoscale.max;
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
                ScaleMetric::Utilization | ScaleMetric::QueueLength => u32::MAX,
            },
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
        }
    }

    fn evaluate(&mut self, core: &mut Core, backlog: Backlog<'_>) {
        let service = self.service;
        let (mut utilization, mut queue_length) = (Load::default(), Load::default());
        let instances = core.instances.iter_mut();
        for instance in instances.filter(|instance| instance.service == service) {
            let load = instance.take_load(core.now);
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
        let desired = self.targets.iter().map(|target| {
            let load = match target.metric {
                ScaleMetric::Utilization => utilization,
                ScaleMetric::QueueLength => queue_length,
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
        if after != before && !core.services[service as usize].is_changing {
            self.stabilizer.scaled(core.now, before, after);
            let instances = after;
            core.notify(Notice::Scale { service, instances });
            core.reporter.scaled(service as usize, before, after);
        }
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
        core.instances[instance].take_load(core.now);
    }
}
