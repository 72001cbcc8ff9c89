//! The controls with which a page changes the values of a model.

use crate::questions::edit::{Document, RATE_LIMIT, find, own_time, rate_of};
use model::{Abandoned, Endpoint, Loaded, Pool, Service, Target, Threading};
use schemars::JsonSchema;
use serde::Serialize;

/// A value that can be changed.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct Control {
    /// Its id in the request `edit`.
    pub(super) id: String,
    label: String,
    kind: Kind,
    /// Empty if there is none; a switch is `on` or empty.
    pub(super) value: String,
    /// The values of a choice; of a switch, the value that turns it on, unless that is `on`.
    pub(super) options: &'static [&'static str],
    /// Whether it may be empty.
    pub(super) optional: bool,
    /// If it is assumed: what else it may be.
    assumed: Option<String>,
    pub(super) line: Option<usize>,
}

#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum Kind {
    Count,
    Duration,
    Switch,
    Choice,
    Rate,
    Share,
}

/// A model, as it is read and as it is written.
pub(super) struct Controls<'a> {
    pub(super) loaded: &'a Loaded,
    pub(super) document: &'a Document,
}

impl Controls<'_> {
    pub(super) fn line(&self, path: &str) -> Option<usize> {
        // A value that is only set for the question has no line in the text.
        self.loaded
            .sources
            .locate(path)
            .filter(|at| at.file != "--set")
            .map(|at| at.line)
    }

    /// Of the value at a path; it is optional if it has no default.
    pub(super) fn control(
        &self,
        label: &str,
        kind: Kind,
        path: String,
        default: Option<String>,
    ) -> Control {
        let sources = &self.loaded.sources;
        let written = self.document.get(&path);
        let is_here = |at: &String| {
            let rest = path.strip_prefix(at);
            let both = self.document.get(at).zip(written.as_ref());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
                || both.is_some_and(|(a, b)| std::rc::Rc::ptr_eq(&a, b))
        };
        let mut assumptions = sources.assumptions().iter();
        let assumption = assumptions.find(|it| it.paths.iter().any(is_here));
        Control {
            label: label.to_owned(),
            kind,
            optional: default.is_none(),
            value: sources.value(&path).or(default).unwrap_or_default(),
            options: &[],
            assumed: assumption.map(|it| it.range.to_string()),
            line: self.line(&path),
            id: path,
        }
    }

    pub(super) fn of_service(&self, service: &Service) -> Vec<Control> {
        let path = |key| format!("services.{}.{key}", service.name);
        let count = |label, key, now: Option<u32>| {
            self.control(label, Kind::Count, path(key), now.map(|it| it.to_string()))
        };
        let abandoned = match service.server.abandoned {
            Abandoned::Serve => "serve",
            Abandoned::DropQueued => "drop_queued",
            Abandoned::Cancel => "cancel",
        };
        let (path, now) = (path("abandoned"), Some(abandoned.to_owned()));
        let mut abandoned = self.control("abandoned requests", Kind::Choice, path, now);
        abandoned.options = &["serve", "drop_queued", "cancel"];
        let own = vec![
            count("instances", "instances", Some(service.instances)),
            count("workers", "workers", Some(service.workers)),
            count("queue capacity", "queue.capacity", None),
            abandoned,
        ];
        let limit = self.rate_limit(&format!("services.{}.admission", service.name));
        [own, limit, self.protocols(service)].concat()
    }

    /// The rate limit of a policy or of an `admission`, or one to add.
    pub(super) fn rate_limit(&self, owner: &str) -> Vec<Control> {
        let (path, has) = (format!("{owner}.rate_limit"), |path: &str| {
            self.loaded.sources.value(path).is_some()
        });
        let rate = rate_of(&path, has).or_else(|| (!has(&path)).then(|| path.clone()));
        let rate = rate.map(|key| Control {
            id: format!("{RATE_LIMIT} {path}"),
            ..self.control("rate limit", Kind::Rate, key, None)
        });
        let others = [
            ("rate limit: burst", Kind::Count, "token_bucket.burst"),
            ("rate limit: burst", Kind::Count, "gcra.burst"),
            (
                "rate limit: calls per window",
                Kind::Count,
                "fixed_window.limit",
            ),
            (
                "rate limit: calls per window",
                Kind::Count,
                "sliding_window.limit",
            ),
            ("rate limit: calls per period", Kind::Count, "cycles.limit"),
        ];
        rate.into_iter()
            .chain(self.written(&path, &others))
            .collect()
    }

    /// The protocol of each transaction in the handlers of a service.
    fn protocols(&self, service: &Service) -> Vec<Control> {
        let mut all = Vec::new();
        for Endpoint { name, .. } in &service.endpoints {
            let handler = format!("services.{}.endpoints.{name}", service.name);
            let steps = find(self.document, &handler, &|step| {
                step.get("transaction").is_some()
            });
            for (number, step) in (1..).zip(&steps) {
                let label = if steps.len() > 1 {
                    format!("protocol of {name} #{number}")
                } else {
                    format!("protocol of {name}")
                };
                // Only a preset does without the key.
                let control = self.control(
                    &label,
                    Kind::Choice,
                    format!("{step}.transaction.protocol"),
                    Some("xa".to_owned()),
                );
                all.push(Control {
                    options: &["saga", "two_phase_commit", "xa", "tcc"],
                    ..control
                });
            }
        }
        all
    }

    /// The own time of each endpoint.
    pub(super) fn times(&self, service: &Service) -> Vec<Control> {
        let model = &self.loaded.model;
        let before = model
            .services
            .iter()
            .take_while(|other| other.name != service.name);
        let number = before.count();
        let time = |(index, endpoint): (usize, &Endpoint)| {
            let target = Target {
                service: number,
                endpoint: index,
            };
            let path = format!("services.{}.endpoints.{}", service.name, endpoint.name);
            let label = match service.endpoints.len() {
                1 => "time per request".to_owned(),
                _ => format!("time of {}", endpoint.name),
            };
            let is_time = |place: &String| {
                let rest = place.strip_prefix(&format!("{path}."));
                rest.is_some_and(|rest| {
                    rest.split('.').any(|key| matches!(key, "compute" | "wait"))
                })
            };
            let mut assumptions = self.loaded.sources.assumptions().iter();
            let assumed = assumptions.find(|it| it.paths.iter().any(is_time));
            Control {
                assumed: assumed.map(|it| it.range.to_string()),
                id: format!("time {path}"),
                value: own_time(model, target).to_string(),
                ..self.control(&label, Kind::Duration, path, Some(String::new()))
            }
        };
        service.endpoints.iter().enumerate().map(time).collect()
    }

    pub(super) fn more_of_service(&self, service: &Service) -> Vec<Control> {
        let path = |key| format!("services.{}.{key}", service.name);
        let now = if service.threading == Threading::Async {
            "async"
        } else {
            "blocking"
        };
        let mut threading = self.control(
            "threading",
            Kind::Choice,
            path("threading"),
            Some(now.into()),
        );
        threading.options = &["blocking", "async"];
        let own = [
            self.control("cores", Kind::Count, path("cores"), None),
            threading,
        ];
        let pools = service
            .pools
            .iter()
            .flat_map(|pool| self.of_pool(service, pool));
        let state = self.of_state(service);
        own.into_iter().chain(pools).chain(state).collect()
    }

    /// Whether a service holds data, and what each endpoint does to it. Both may be left open.
    fn of_state(&self, service: &Service) -> Vec<Control> {
        let choice = |label: &str, key: &str, options| Control {
            options,
            ..self.control(
                label,
                Kind::Choice,
                format!("services.{}.{key}", service.name),
                None,
            )
        };
        let mut all = vec![choice("stateful", "stateful", &["", "true", "false"])];
        for Endpoint { name, .. } in &service.endpoints {
            let (label, key) = (
                format!("endpoint kind: {name}"),
                format!("endpoint_kinds.{name}"),
            );
            all.push(choice(
                &label,
                &key,
                &["", "read", "idempotent_write", "write"],
            ));
        }
        all
    }

    pub(super) fn of_pool(&self, service: &Service, pool: &Pool) -> [Control; 2] {
        let (name, size) = (&pool.name, Some(pool.size.to_string()));
        let path = |key| format!("services.{}.pools.{name}.{key}", service.name);
        [
            self.control(
                &format!("pool {name}: connections"),
                Kind::Count,
                path("size"),
                size,
            ),
            self.control(
                &format!("pool {name}: longest wait"),
                Kind::Duration,
                path("max_wait"),
                None,
            ),
        ]
    }

    /// Controls for the keys below `path` that the model sets to a single value.
    pub(super) fn written(&self, path: &str, all: &[(&str, Kind, &str)]) -> Vec<Control> {
        let all = all.iter().map(|(label, kind, key)| {
            self.control(label, *kind, format!("{path}.{key}"), Some(String::new()))
        });
        Vec::from_iter(all.filter(|it| !it.value.is_empty() && !it.value.starts_with(['{', '['])))
    }

    pub(super) fn of_workload(&self, name: &str) -> Vec<Control> {
        let all = [
            ("rate", Kind::Rate, "poisson.rate"),
            ("rate", Kind::Rate, "deterministic.rate"),
            ("size of a batch", Kind::Count, "batch.size"),
        ];
        let closed = [
            ("users", Kind::Count, "users"),
            ("think time", Kind::Duration, "think"),
            ("think time", Kind::Duration, "think.exponential.mean"),
        ];
        let path = |key| format!("workloads.{name}.{key}");
        [
            self.written(&path("arrivals"), &all),
            self.written(&path("closed"), &closed),
        ]
        .concat()
    }

    pub(super) fn of_queue(&self, name: &str) -> Vec<Control> {
        let count =
            |label, key, now| self.control(label, Kind::Count, format!("queues.{name}.{key}"), now);
        let delay = format!("slo.queues.{name}.delay.p99");
        let queue = self.loaded.model.queues.iter().find(|it| it.name == name);
        vec![
            count("capacity", "capacity", None),
            count(
                "partitions",
                "partitions",
                queue.map(|it| it.partitions.to_string()),
            ),
            count("most deliveries", "max_deliveries", None),
            self.control("SLO: p99 delay", Kind::Duration, delay, None),
        ]
    }

    /// `path` is `slo`, or that of one workload within it.
    pub(super) fn objectives(&self, path: &str) -> Vec<Control> {
        vec![
            self.control(
                "SLO: availability",
                Kind::Share,
                format!("{path}.availability"),
                None,
            ),
            self.control(
                "SLO: p99 latency",
                Kind::Duration,
                format!("{path}.latency.p99"),
                None,
            ),
        ]
    }
}
