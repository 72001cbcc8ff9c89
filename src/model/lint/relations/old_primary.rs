//! A failover moves a name, and no open connection. An old primary that returns refuses writes, and one whose machine is
//! lost never responds. Callers must close their connections in both cases.
//!
//! ```yaml
//! policies: {command: [timeout: 1s]}
//! services:
//!   db:
//!     instances: 2
//!     replication: {protocol: standby, promotion: 15s}
//!     discovery: {dns: {ttl: 5s}}
//!     balancer: {per_connection: {connections: 1}}
//!     endpoints: {set: [compute: 1ms]}
//! workloads: {users: {target: db.set, policy: command, arrivals: {poisson: {rate: 10/s}}}}
//! ```

use super::short_pre_stop::discovery_delay;
use super::{Conflict, Rule, path, resolves_on_failure, round_up, set};
use crate::lint::graph::Graph;
use crate::lint::timeouts::timeout_ns;
use crate::syntax::set::Set;
use crate::types::{Model, ServiceId};
use crate::{late_without_slo_after, rough_idle_time_ns};
use clock::Duration;

pub(super) const READ_ONLY: Rule = Rule {
    problem: "Connections to a service with a `standby` never end, so they can stay on an old primary that refuses writes",
    fix: "give `per_connection` a `lifetime`, or set `close_on_read_only: true`",
};

pub(super) const RULE: Rule = Rule {
    problem: "Connections stay on an old primary long after a failover, because its machine is lost or their `lifetime` is long",
    fix: "set `close_on_timeout` and `close_on_read_only`, or a short `lifetime`",
};

/// A longer lifetime makes the outage more than ten times as long as a usual promotion of 30 s.
const MAX_LIFETIME: Duration = Duration::from_secs(300);

/// Callers then follow a failover about as fast as it happens.
const ADVISED_LIFETIME: Duration = Duration::from_secs(30);

pub(super) fn check(graph: &Graph<'_>) -> Vec<Conflict> {
    let model = graph.model;
    let conflicts = model
        .services
        .iter()
        .enumerate()
        .filter_map(|(id, service)| {
            let (standby, channel) = (service.standby.as_ref()?, model.services[id].balancing.grpc());
            let lifetime = if channel.is_some() { None } else { service.balancing.connections?.lifetime };
            let how_long = match lifetime {
                // A client that is told of changes leaves the old address.
                _ if channel.is_some() && !resolves_on_failure(model, id) => return None,
                None => "forever".to_owned(),
                Some(time) if time > MAX_LIFETIME => format!("for up to {time}"),
                Some(_) => return None,
            };
            let mut calls = graph
                .sites
                .iter()
                .filter(|site| graph.service_of(site) == id);
            let has_timeouts = calls.all(|site| timeout_ns(graph, site).is_finite());
            let has_pings = channel.is_some_and(|channel| channel.keepalive.is_some());
            let stays_if_lost = !(has_pings || has_timeouts && model.services[id].balancing.closes_on_timeout);
            // gRPC resolves the name when its connection closes, and once more after it has failed to reconnect.
            let moves_after = standby.promotion.typical_ns() + discovery_delay(model, id).as_nanos() as f64;
            let interval = channel.and_then(|channel| channel.resolution_interval);
            let sees_move = interval.is_some_and(|interval| moves_after < interval.as_nanos() as f64);
            let stays_if_back = !service.balancing.reconnect.on_read_only && !sees_move && standby.writes.contains(&true);
            let harm = match (stays_if_back, stays_if_lost) {
                (true, true) => "writes fail if it returns, and all requests do if its machine is lost",
                (true, false) => "writes fail if it returns",
                (false, true) => "all requests fail if its machine is lost",
                (false, false) => return None,
            };
            let message = format!(
                "after a failover, connections to `{}` can stay on the old primary {how_long}: {harm}",
                service.name
            );
            if channel.is_some() {
                return Some(of_grpc(model, id, message, stays_if_back));
            }
            let closes = [
                ("close_on_read_only", stays_if_back),
                ("close_on_timeout", stays_if_lost),
            ];
            let closes = (closes.into_iter().filter(|(_, is_missing)| *is_missing))
                .map(|(key, _)| (key, true.to_string()));
            let expires = [("lifetime", ADVISED_LIFETIME.to_string())];
            let fixes = vec![
                per_connection(model, id, closes),
                per_connection(model, id, expires),
            ];
            let rule = if stays_if_back && lifetime.is_none() {
                &READ_ONLY
            } else {
                &RULE
            };
            let mut conflict = Conflict::new(rule, path(model, id, "balancer"), message, fixes);
            if !has_timeouts {
                // Otherwise the calls that are under way keep their workers forever.
                let times = graph.endpoints[graph.endpoints_of(id)]
                    .iter()
                    .map(|handler| rough_idle_time_ns(model, handler.target));
                let timeout = round_up(late_without_slo_after(times.fold(0.0, f64::max)).as_nanos() as f64);
                conflict.help = format!(
                    "give all calls to `{}` a `timeout` of {timeout}, and {}",
                    service.name, conflict.help
                );
            }
            Some(conflict)
        });
    conflicts.collect()
}

/// gRPC resolves a name again only after a connection has failed. Pings find a lost machine, but only a server can end a
/// connection that works, and the preset has no key for that.
fn of_grpc(model: &Model, id: ServiceId, message: String, stays_if_back: bool) -> Conflict {
    let fix = if stays_if_back {
        per_connection(model, id, [("lifetime", ADVISED_LIFETIME.to_string())])
    } else {
        vec![set(
            model,
            id,
            "balancer.keepalive",
            "{time: 10s, timeout: 2s}",
        )]
    };
    let mut conflict = Conflict::new(&RULE, path(model, id, "balancer"), message, vec![fix]);
    if stays_if_back {
        conflict.help = format!(
            "give gRPC's clients a keepalive that its servers permit, and those a `MAX_CONNECTION_AGE` of {ADVISED_LIFETIME}; to model both, {}",
            conflict.help
        );
    } else {
        conflict.help +=
            ", and permit such pings at the servers, which by default close the connection";
    }
    conflict
}

/// Sets keys of `per_connection`, after spelling out a `pick_first` as that.
fn per_connection(
    model: &Model,
    id: ServiceId,
    values: impl IntoIterator<Item = (&'static str, String)>,
) -> Vec<Set> {
    let block = path(model, id, "balancer.per_connection");
    let values = values.into_iter();
    if model
        .sources()
        .is_some_and(|text| text.value(&block).is_some())
    {
        return Vec::from_iter(
            values.map(|(key, value)| Set::new(format!("{block}.{key}"), value)),
        );
    }
    let keys = Vec::from_iter(values.map(|(key, value)| format!("{key}: {value}"))).join(", ");
    vec![set(
        model,
        id,
        "balancer",
        format!("{{per_connection: {{{keys}}}}}"),
    )]
}
