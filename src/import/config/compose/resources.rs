//! What Compose services run with: replicas, CPU, health checks, and how others find them.

use super::volumes::mount;
use super::{ComposeServices, Service, hosts, machines};
use crate::document::Node;
use crate::document::Notes;
use crate::document::Sites;
use crate::document::unread::{add_unread, is_failure_handling};
use crate::files::Files;
use sorted::{SortedMap, SortedSet};
use system::notation::{guess, units};
use system::roles::{add_role, is_backing_service, is_called_at_startup};
use system::{Addition, Origin, Sourced, System};

impl ComposeServices {
    /// Adds the services. Where manifests of Kubernetes describe the same one, their numbers count.
    pub(super) fn add_resources(&self, files: &mut Files, system: &mut System) {
        let is_swarm = self.is_swarm(files);
        let mut counts: SortedMap<&str, u32> = SortedMap::new();
        let mut placed = Vec::new();
        for (service, name) in self.services.iter().zip(&self.model_names) {
            let node = &service.node;
            // An image that is built here has any name: `etl-kafka` is no broker.
            let is_own = node.get("build").exists() && !is_backing_service(name);
            if let Some(image) = node.get("image").text().filter(|_| !is_own) {
                add_role(name, image, &node.get("image").location(), system);
            }
            system.service(name).entry |= !node.get("ports").items().is_empty()
                && !is_backing_service(node.get("image").str())
                && !is_called_at_startup(name);
            if files.described.contains_key(name) {
                continue;
            }
            let own = service.instances(system);
            let before = counts.entry(name).or_default();
            service.add_cpu(name, (*before, own.value), system);
            service.add_requests(name, system);
            if let Some(volume) = self.data_volume(service).filter(|_| own.value == 1) {
                let origin = Origin::Declared(format!("{}; a data volume", volume.location()));
                system.service(name).set_stateful(origin);
            }
            placed.push((service, &**name));
            let memory = node
                .at("deploy.resources.limits.memory")
                .or(node.get("mem_limit"));
            if let Some(bytes) = memory.bytes(units::docker_bytes) {
                crate::memory::add_limit(name, bytes, memory, system);
            }
            service.add_health(name, is_swarm, system);
            service.note_labels(system);
            service.add_sites(name, is_swarm, system);
            service.add_addresses(own.value, is_swarm, files);
            let origin = if *before == 0 {
                own.origin
            } else {
                node.origin()
            };
            *before = before.saturating_add(own.value);
            system.service(name).instances = Some(Sourced::new(*before, origin));
        }
        for (service, name) in &placed {
            if counts.get(name) == Some(&0) {
                let origin = system.scale_to_zero(name, service.replicas().origin());
                system.service(name).instances = Some(Sourced::new(1, origin));
            }
        }
        // A swarm has any number of machines.
        if !is_swarm {
            machines::add(&placed, system);
        }
        let names = counts.into_keys();
        files
            .described
            .extend(names.map(|name| (name.to_owned(), None)));
    }

    /// A volume with data that only this service mounts. Most others hold code, settings or logs.
    fn data_volume<'a>(&self, service: &'a Service) -> Option<&'a Node> {
        let mounted = |source: &str| {
            let all = self
                .services
                .iter()
                .flat_map(|other| other.node.get("volumes").items());
            all.filter(|volume| mount(volume).0 == source).count()
        };
        service.node.get("volumes").items().iter().find(|volume| {
            let (source, target, is_writable) = mount(volume);
            let folder = target.trim_end_matches('/').rsplit('/').next();
            let is_data = target.starts_with("/var/lib/") && !target.starts_with("/var/lib/docker")
                || matches!(folder, Some("data" | "db"));
            is_data && is_writable && mounted(source) == 1
        })
    }

    /// Says how callers find the replicas of a service that no proxy is in front of.
    pub(crate) fn add_discovery(&self, files: &Files, system: &mut System) {
        let routes = system.services.iter().flat_map(|service| &service.routes);
        let proxied: SortedSet<String> = routes.map(|(to, _)| to.clone()).collect();
        let is_swarm = self.is_swarm(files);
        for (service, name) in self.services.iter().zip(&self.model_names) {
            let is_replicated = service.replicas().integer().is_some_and(|count| count > 1);
            let known = system.service(name);
            let has_eureka = (known.eureka.as_ref())
                .is_some_and(|eureka| eureka.registers || eureka.seems_server);
            if !is_replicated
                || has_eureka
                || proxied.contains(name)
                || known.get("discovery").is_some()
            {
                continue;
            }
            // As in Kubernetes without a readiness probe, a container is listed for as long as it runs.
            const RUNNING: &str = "{kubernetes: {propagation: 0s}}";
            if is_swarm {
                let origin = Origin::Default("Swarm, which lists the containers that run".into());
                known.set("discovery", RUNNING, origin);
            } else {
                let origin = Origin::assumed(
                    "Docker's DNS drops a stopped container, but callers may keep its address",
                );
                known.set("discovery", guess::or("static", RUNNING), origin);
                let text = "is reached through Docker's DNS, which drops a stopped container, but not an unhealthy one. \
                            Callers that keep addresses or connections spread requests less evenly than the model";
                system.note(name, text);
            }
        }
    }
}

impl Service {
    fn replicas(&self) -> &Node {
        self.node.at("deploy.replicas").or(self.node.get("scale"))
    }

    /// Traefik takes its retries, circuit breakers and limits from labels.
    fn note_labels(&self, system: &mut System) {
        for labels in [self.node.get("labels"), self.node.at("deploy.labels")] {
            let labels = super::join::as_map(labels);
            for (key, value) in labels
                .entries()
                .iter()
                .filter(|(key, _)| is_failure_handling(key))
            {
                add_unread(key, value, system);
            }
        }
    }

    fn instances(&self, system: &mut System) -> Sourced<u32> {
        let (replicas, mode) = (self.replicas(), self.node.at("deploy.mode"));
        let origin = match replicas.integer() {
            Some(count) => return replicas.declares(count),
            None if mode.str() == "global" => {
                let text = "runs once on each node, and the number of nodes is unknown: the model has one instance";
                system.note_at(mode, text);
                Origin::assumed("one on each node")
            }
            None if replicas.exists() => Origin::assumed("`replicas` is no number"),
            None => Origin::Default("Compose".into()),
        };
        Sourced::new(1, origin)
    }

    /// Records its containers under its names. In a swarm, these have one virtual address, and `tasks.NAME` has all.
    fn add_addresses(&self, count: u32, is_swarm: bool, files: &mut Files) {
        let mut names = SortedSet::from([format!("tasks.{}", self.name)]);
        if !is_swarm || self.node.at("deploy.endpoint_mode").peek() == "dnsrr" {
            names.extend(
                hosts::names(self)
                    .into_iter()
                    .chain(hosts::network_aliases(self)),
            );
        }
        for name in names {
            let known = files.dns.entry(name).or_default();
            *known = known.saturating_add(count);
        }
    }

    /// The lowest of its CPU limits, in cores.
    fn limit(&self) -> Option<(f64, &Node)> {
        let node = &self.node;
        let cpus = node.at("deploy.resources.limits.cpus").or(node.get("cpus"));
        let quota = node.get("cpu_quota");
        // Microseconds, as in the kernel, whose period is 100 ms.
        let period = node
            .get("cpu_period")
            .number()
            .filter(|period| *period > 0.0);
        let limits = [
            (cpus.parsed(units::cores), cpus),
            (
                quota.number().map(|quota| quota / period.unwrap_or(1e5)),
                quota,
            ),
        ];
        let limits = limits
            .into_iter()
            .filter_map(|(cores, node)| Some((cores?, node)));
        limits
            .filter(|(cores, _)| *cores > 0.0)
            .min_by(|a, b| a.0.total_cmp(&b.0))
    }

    /// Adds its CPU to a service that had `before` instances, and gets `count` more.
    fn add_cpu(&self, name: &str, (before, count): (u32, u32), system: &mut System) {
        let Some((cores, limit)) = self.limit() else {
            return;
        };
        match &mut system.service(name).cores {
            // Instances of one service have one limit in the model.
            Some(known) if before > 0 && known.value != cores => {
                let (before, count) = (f64::from(before), f64::from(count));
                known.value = (known.value * before + cores * count) / (before + count);
                let text = format!(
                    "instances of {name} have different CPU limits: in the model, all have the mean"
                );
                system.note_at(limit, text);
                system.count_disagreement();
            }
            Some(_) => {}
            none => *none = Some(limit.declares(cores)),
        }
    }

    /// Says where an export may add what it leaves out. Containers cannot share a name, or a port of their machine.
    fn add_sites(&self, name: &str, is_swarm: bool, system: &mut System) {
        const CHECK: [(&str, &str); 3] = [
            ("liveness.interval", "interval: {time}"),
            ("liveness.timeout", "timeout: {time}"),
            ("liveness.failures", "retries: {}"),
        ];
        // Compose refuses a value that its older key contradicts.
        let mut allow = |older: &str, path: &str, row| {
            if self.node.get(older).peek().is_empty() {
                system.allow_below(name, &self.node, ["", path], &[row]);
            }
        };
        let (limits, reserved) = ("deploy.resources.limits.", "deploy.resources.reservations.");
        let (cpus, memory) = ("cpus: \"{fraction}\"", "memory: {MiB}M");
        allow("scale", "deploy.", ("instances", "replicas: {}"));
        allow("cpus", limits, ("cores", cpus));
        allow("mem_limit", limits, ("memory.limit", memory));
        allow("cpu_shares", reserved, ("requests.cpu", cpus));
        allow("mem_reservation", reserved, ("requests.memory", memory));
        allow("", "", ("shutdown.grace", "stop_grace_period: {time}"));
        system.allow_keys(name, self.node.get("healthcheck"), &CHECK);
        let is_fixed = |port: &&Node| {
            let own = port
                .peek()
                .rsplit(':')
                .nth(1)
                .unwrap_or(port.get("published").peek());
            own.parse::<u16>().is_ok_and(|port| port > 0)
        };
        let port = self.node.get("ports").items().iter().find(is_fixed);
        let own_name = Some(self.node.get("container_name")).filter(|it| !it.peek().is_empty());
        let why = "gives it a name or a port of the machine, which only one container can have: remove that, put a \
                   proxy in front if users call it, and add `deploy.replicas`";
        let fixed = Vec::from_iter(own_name.or(port).filter(|_| !is_swarm));
        system.allow(name, &fixed, Addition::Refused, &[("instances", why)]);
    }

    /// Adds its health check, and the time that it has to end.
    fn add_health(&self, model_name: &str, is_swarm: bool, system: &mut System) {
        let grace = self.node.get("stop_grace_period");
        if let Some(span) = grace.strict_timeout(1e9) {
            let text = format!("{{pre_stop: 0s, grace: {span}}}");
            system.set(model_name, "shutdown", text, grace.origin());
        }
        let check = self.node.get("healthcheck");
        if !check.exists()
            || check.get("disable").is_true()
            || check.get("test").texts().next() == Some("NONE")
        {
            return;
        }
        let span = |key: &str| check.get(key).positive(1e9).unwrap_or_else(|| "30s".into());
        let failures = check.get("retries").count_unless_zero().unwrap_or(3);
        let (interval, timeout) = (span("interval"), span("timeout"));
        if let Some(period) = check
            .get("start_period")
            .parsed(seconds)
            .filter(|it| *it > 0.0)
        {
            // Failures count only after that period.
            let failing = f64::from(failures) * seconds(&interval).unwrap_or_default();
            let (node, times) = (
                check.get("start_period"),
                &mut system.service(model_name).start,
            );
            times.grace = Some(node.declares(period));
            times.latest = Some(node.declares(period + failing));
        }
        if is_swarm {
            let text =
                format!("{{interval: {interval}, timeout: {timeout}, failures: {failures}}}");
            system.set(model_name, "liveness", text, check.origin());
        } else {
            let text = "`healthcheck`: Compose uses it only for the start order, and does not replace an unhealthy \
                        container (Swarm does): it is left out";
            system.note_if_set(check, text);
        }
    }
}

fn seconds(duration: &str) -> Option<f64> {
    Some(units::nanos(duration, 1e9)? / 1e9)
}
