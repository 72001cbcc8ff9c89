//! Changes of how instances are found, replaced and released.

use super::{Change, Changes, Kind, listed, path, set};
use crate::search::catalogue::{self, DEPLOYMENTS, catalogue, yaml};
use model::{Discovery, RollbackMode, Service, Set};

const ROLLBACK: &str = "{mode: automatic, detect: {error_rate: 10%, over: 10s}}";

impl<'a> Changes<'a> {
    /// Health checks for the services with several instances, whose callers do not know which are up.
    pub(crate) fn health_checks(self) -> Option<Change> {
        let unchecked = self
            .movable()
            .filter(|it| it.instances > 1 && it.discovery == Discovery::Static);
        let (names, sets) = each(unchecked, |it| vec![set(it, "discovery", "health_check")]);
        Change::new(
            Kind::Redundancy,
            format!("add health checks to {names}, so that callers avoid lost instances"),
            sets,
        )
    }

    /// A second instance of those of these services that have one, and health checks wherever they are missing.
    pub(crate) fn second_instances(self, services: &[&str]) -> Option<Change> {
        let alone = self
            .movable()
            .filter(|it| it.instances == 1 && services.contains(&&*it.name));
        let (names, mut sets) = each(alone, |it| {
            let keys = [
                ("instances", "2", true),
                ("autoscale.min", "2", it.autoscale.is_some()),
                (
                    "autoscale.max",
                    "2",
                    it.autoscale.as_ref().is_some_and(|it| it.max < 2),
                ),
                (
                    "discovery",
                    "health_check",
                    it.discovery == Discovery::Static,
                ),
            ];
            let needed = keys.into_iter().filter(|(.., is_needed)| *is_needed);
            needed.map(|(key, value, _)| set(it, key, value)).collect()
        });
        sets.first()?;
        sets.extend(self.health_checks().into_iter().flat_map(|it| it.sets));
        let has_checks = sets.iter().any(|set| set.path.ends_with(".discovery"));
        let checks = if has_checks {
            ", with health checks"
        } else {
            ""
        };
        let change = Change::new(
            Kind::Redundancy,
            format!("run a second instance of {names}{checks}"),
            sets,
        );
        Some(change?.but("a service that keeps data needs a replica with failover"))
    }

    /// The ways in which callers can avoid an instance of these services that is up, but slow or failing.
    pub(crate) fn avoidance(self, services: &[&str]) -> Vec<Change> {
        let several = || {
            self.movable()
                .filter(|it| it.instances > 1 && services.contains(&&*it.name))
        };
        let (names, sets) = each(several().filter(|it| it.outlier_ejection.is_none()), |it| {
            vec![set(
                it,
                "outlier_ejection",
                "{consecutive: 5, max_ejection: 50%}",
            )]
        });
        let ejection = Change::new(
            Kind::Avoidance,
            format!("let callers eject failing instances of {names}"),
            sets,
        );
        let is_blind = |it: &&Service| {
            let balancer = self.sources.value(&path(it, "balancer"));
            balancer.is_none_or(|it| it == "random" || it == "round_robin")
        };
        let (names, sets) = each(several().filter(is_blind), |it| {
            vec![set(it, "balancer", "least_requests")]
        });
        let balancer = Change::new(
            Kind::Avoidance,
            format!("send each request to the least busy instance of {names}"),
            sets,
        );
        ejection.into_iter().chain(balancer).collect()
    }

    /// An automatic rollback for the deployments of these services. A model states one with a deployment, so those that
    /// have none get one that changes nothing.
    pub(crate) fn rollback(self, services: &[&str]) -> Option<Change> {
        let own = Vec::from_iter(
            (0..).map_while(|at| self.sources.value(&format!("{DEPLOYMENTS}.{at}"))),
        );
        let (mut names, mut added, mut sets) = (Vec::new(), Vec::new(), Vec::new());
        for restart in catalogue(self.loaded, &|kind, _| kind == catalogue::Kind::Restart) {
            let Some(at) = restart.service else { continue };
            let name = &self.model.services[at].name;
            let mut deployments = self.model.deployments.iter().zip(0..);
            match deployments.find(|(it, _)| it.service == at) {
                _ if !services.contains(&&**name) => continue,
                Some((it, _)) if it.restart || it.rollback.mode == RollbackMode::Automatic => {
                    continue;
                }
                Some((_, number)) => sets.push(Set::new(
                    format!("{DEPLOYMENTS}.{number}.rollback"),
                    ROLLBACK,
                )),
                None => {
                    let elements =
                        restart.elements(DEPLOYMENTS, self.model.run.duration.mul_f64(0.5), None);
                    added.extend(elements.iter().filter_map(|it| {
                        Some(format!(
                            "{}, change: {{slow: 1}}, rollback: {ROLLBACK}}}",
                            yaml(it).strip_suffix('}')?
                        ))
                    }));
                }
            }
            names.push(format!("`{name}`"));
        }
        if !added.is_empty() {
            sets.insert(
                0,
                Set::new(
                    DEPLOYMENTS,
                    format!("[{}]", [own, added].concat().join(", ")),
                ),
            );
        }
        let change = Change::new(
            Kind::Rollback,
            format!("roll back bad releases of {} automatically", listed(names)),
            sets,
        );
        Some(change?.but("the pipeline must watch the errors of each release. A patch adds no deployment to the model"))
    }

    /// Lets stopping instances serve until their callers know.
    pub(crate) fn pre_stop(self) -> Option<Change> {
        let hasty = self
            .movable()
            .filter(|it| it.shutdown.pre_stop.is_zero() && it.discovery != Discovery::Static);
        let (names, sets) = each(hasty, |it| vec![set(it, "shutdown.pre_stop", "10s")]);
        let change = Change::new(
            Kind::Shutdown,
            format!("let stopping instances of {names} serve for 10 s more"),
            sets,
        );
        Some(change?.but("deployments take longer"))
    }

    /// Whether a service is the system's own, and its instances have no roles.
    pub(super) fn is_movable(self, at: usize) -> bool {
        let is_broker = self
            .model
            .queues
            .iter()
            .any(|queue| queue.broker == Some(at));
        !self.model.is_external(at) && !self.model.services[at].has_leader() && !is_broker
    }

    fn movable(self) -> impl Iterator<Item = &'a Service> {
        let services = self.model.services.iter().enumerate();
        services
            .filter(move |(at, _)| self.is_movable(*at))
            .map(|(_, it)| it)
    }
}

/// The names of some services, and the sets of all.
fn each<'s>(
    services: impl Iterator<Item = &'s Service>,
    sets: impl Fn(&Service) -> Vec<Set>,
) -> (String, Vec<Set>) {
    let (names, sets): (Vec<_>, Vec<_>) = services
        .map(|it| (format!("`{}`", it.name), sets(it)))
        .unzip();
    (listed(names), sets.concat())
}
