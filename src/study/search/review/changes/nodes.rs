//! Changes that add nodes, or cores to them.

use super::{Change, Changes, Kind, set};
use crate::search::capacity::Bottleneck;
use crate::trials::quantity::significant;
use model::{Set, ZoneId};

impl Changes<'_> {
    /// The zone of a node that is short.
    pub(super) fn zone_of(self, it: &Bottleneck) -> Option<ZoneId> {
        let (zone, _) = it.node.as_ref()?.rsplit_once('-')?;
        self.model.zones.iter().position(|it| it.name == zone)
    }

    /// So many times the cores in each node of a zone.
    pub(super) fn larger_nodes(self, zone: ZoneId, times: f64) -> Option<(String, Set)> {
        let (name, now) = (
            &self.model.zones[zone].name,
            self.model.node_size(zone).cores?,
        );
        let next = significant(now * times, 4);
        let words = format!("the cores of each node of zone `{name}` from {now} to {next}");
        Some((
            words,
            Set::new(format!("zones.{name}.cores"), next.to_string()),
        ))
    }

    /// So many times the nodes of these zones, with as many more instances of the services that run there.
    pub(super) fn more_nodes(self, zones: &[(ZoneId, f64)]) -> Option<Change> {
        let (mut words, mut sets) = (Vec::new(), Vec::new());
        let grown = |now: u32, times: f64| (f64::from(now) * times).ceil();
        for &(zone, times) in zones {
            let (name, now) = (&self.model.zones[zone].name, self.model.zones[zone].nodes?);
            words.push(format!(
                "the nodes of zone `{name}` from {now} to {}",
                grown(now, times)
            ));
            sets.push(Set::new(
                format!("zones.{name}.nodes"),
                grown(now, times).to_string(),
            ));
        }
        for (at, service) in self.model.services.iter().enumerate() {
            let own = self.model.zones_of(at);
            let times = zones.iter().filter(|it| own.contains(&it.0)).map(|it| it.1);
            if let Some(times) = times.reduce(f64::max).filter(|_| self.is_movable(at)) {
                let key = service
                    .autoscale
                    .as_ref()
                    .map_or("instances", |_| "autoscale.max");
                sets.push(set(service, key, grown(service.max_instances(), times)));
            }
        }
        let words = format!(
            "raise {}, and the instances there in step",
            super::listed(words)
        );
        Change::new(Kind::Capacity, words, sets)
    }
}
