//! Changes that add to a resource.

use super::{Change, Changes, Kind, listed, path, set};
use crate::search::capacity::{Bottleneck, Resource};
use crate::search::review::Fill;
use crate::trials::quantity::significant;
use itertools::Itertools;
use model::Set;

impl Changes<'_> {
    /// So many times as much of each resource in each instance.
    pub(crate) fn larger(self, short: &[(&Bottleneck, f64)]) -> Option<Change> {
        let each = short
            .iter()
            .filter_map(|(it, times)| self.enlarged(it, *times));
        let (words, sets): (Vec<String>, Vec<Set>) = each.unzip();
        let drawback = if short.iter().any(|(it, _)| it.node.is_some()) {
            "larger nodes"
        } else if short.iter().any(|(it, _)| it.resource == Resource::Cores) {
            "larger instances"
        } else if short.iter().any(|(it, _)| it.resource == Resource::Workers) {
            "more workers need more CPU and memory"
        } else {
            "what lies behind it gets more load"
        };
        Some(Change::new(Kind::Capacity, format!("raise {}", listed(words)), sets)?.but(drawback))
    }

    fn enlarged(self, it: &Bottleneck, times: f64) -> Option<(String, Set)> {
        if let Some(zone) = self.zone_of(it) {
            return self.larger_nodes(zone, times);
        }
        let service = self.own(&it.service)?;
        let mut queues = self.model.queues.iter();
        let queue = queues.find(|queue| Some(&queue.name) == it.queue.as_ref());
        let of_queue = |key: &str| {
            Some((
                format!("the {key} of `{}`", queue?.name),
                format!("queues.{}.{key}", queue?.name),
            ))
        };
        let of_service = |what: &str, key: &str| {
            (
                format!("the {what} of `{}`", service.name),
                path(service, key),
            )
        };
        let ((what, path), now, most) = match it.resource {
            Resource::Workers => {
                let best = service.contention.map(|it| it.peak().round());
                (
                    of_service("workers", "workers"),
                    service.workers.into(),
                    best,
                )
            }
            Resource::Cores => (of_service("cores", "cores"), service.cores(), None),
            Resource::Connections => {
                let pool = service
                    .pools
                    .iter()
                    .find(|pool| Some(&pool.name) == it.pool.as_ref())?;
                let named = of_service(
                    &format!("pool `{}`", pool.name),
                    &format!("pools.{}.size", pool.name),
                );
                (named, pool.size.into(), None)
            }
            Resource::Partition => (of_queue("partitions")?, queue?.partitions.into(), None),
            Resource::Prefetch => (of_queue("prefetch")?, queue?.prefetch.into(), None),
            Resource::Locks => return None,
        };
        let next =
            significant((now * times).min(most.unwrap_or(f64::INFINITY)), 4).max(1.0f64.min(now));
        (next != now).then(|| {
            (
                format!("{what} from {now} to {next}"),
                Set::new(path, next.to_string()),
            )
        })
    }

    /// So many times the instances of each service; with an autoscaler, its maximum. If a node is short, more
    /// instances need more nodes.
    pub(crate) fn more(self, short: &[(&Bottleneck, f64)]) -> Option<Change> {
        let zones = short
            .iter()
            .filter_map(|(it, times)| Some((self.zone_of(it)?, *times)));
        let zones = Vec::from_iter(zones.unique_by(|it| it.0));
        if !zones.is_empty() {
            return self.more_nodes(&zones);
        }
        let (mut words, mut sets) = (Vec::new(), Vec::<Set>::new());
        for (it, times) in short {
            let Some(service) = self.own(&it.service).filter(|it| !it.has_leader()) else {
                continue;
            };
            let (now, name) = (service.max_instances(), &service.name);
            let next = (f64::from(now) * times).ceil();
            let (key, what) = match service.autoscale {
                Some(_) => ("autoscale.max", "the autoscaler's maximum"),
                None => ("instances", "the instances"),
            };
            if sets.iter().all(|known| known.path != path(service, key)) {
                words.push(format!("{what} of `{name}` from {now} to {next}"));
                sets.push(set(service, key, next));
            }
        }
        Change::new(Kind::Capacity, format!("raise {}", listed(words)), sets)
    }
}

/// The resources to enlarge, each with its factor, so that the load can be `times` as high. The first is the bottleneck.
pub(crate) fn short<'a>(
    first: &'a Bottleneck,
    fills: &'a [Fill],
    times: f64,
) -> Vec<(&'a Bottleneck, f64)> {
    let key = |it: &'a Bottleneck| match &it.node {
        Some(node) => (node.rsplit_once('-').map_or("", |it| it.0), None, &None),
        None => (&*it.service, Some(it.resource), &it.pool),
    };
    let is_first = |it: &&'a Fill| key(&it.used) == key(first);
    let wanted = fills
        .iter()
        .find(is_first)
        .map_or(0.0, |it| times * it.full_at);
    let others = fills
        .iter()
        .filter(|it| it.full_at < wanted && !is_first(it));
    let others = others.map(|it| (&it.used, (wanted / it.full_at).ceil()));
    [(first, times.ceil())].into_iter().chain(others).collect()
}
