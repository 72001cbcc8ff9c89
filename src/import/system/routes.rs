//! The routes of a proxy: which requests it passes on to a service, and with which settings.

use super::System;
use super::origin::{Origin, Sourced};
use super::settings::{CallSettings, Slot};
use regex_lite::Regex;

/// The paths of requests, as the service behind the proxy gets them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Paths {
    Exact(String),
    Prefix(String),
    /// A regular expression that matches some part of the path.
    Pattern(String),
}

impl Paths {
    pub fn all() -> Self {
        Self::Prefix("/".into())
    }

    pub fn text(&self) -> &str {
        let (Self::Exact(text) | Self::Prefix(text) | Self::Pattern(text)) = self;
        text
    }

    fn contain(&self, path: &str) -> bool {
        match self {
            Self::Exact(exact) => path == exact,
            Self::Prefix(prefix) => path.starts_with(prefix),
            Self::Pattern(pattern) => Regex::new(pattern).is_ok_and(|regex| regex.is_match(path)),
        }
    }
}

/// How the paths begin that fit a template such as `/items/{id}` or `/items/**`.
pub fn prefix_of(template: &str) -> String {
    let start = template.trim().split(['*', '{', '?']).next();
    format!("/{}", start.unwrap_or_default().trim_matches('/'))
}

/// How a proxy passes some requests on.
#[derive(Clone, PartialEq, Debug)]
pub struct Route {
    pub paths: Paths,
    /// The paths as the proxy gets them, if it may rewrite them.
    pub location: Option<String>,
    pub settings: CallSettings,
    /// The retry layer of requests that must not be sent twice, where it differs.
    pub retry_of_writes: Option<Sourced<String>>,
    /// The `outlier_ejection` of a service that gets only such requests, where it differs.
    pub ejection_of_writes: Option<Sourced<String>>,
}

impl Route {
    pub fn new(paths: Paths, settings: CallSettings) -> Self {
        Self {
            paths,
            location: None,
            settings,
            retry_of_writes: None,
            ejection_of_writes: None,
        }
    }

    /// What it is called. What a proxy writes into a path may be a key, and is not shown.
    pub fn name(&self) -> &str {
        self.location.as_deref().unwrap_or(self.paths.text())
    }

    /// Whether both treat requests alike.
    pub fn is_like(&self, other: &Self) -> bool {
        let layers = |route: &Self| -> Vec<String> {
            let layers = route.settings.layers.iter();
            layers.map(|(_, layer)| layer.value.clone()).collect()
        };
        layers(self) == layers(other)
    }

    /// The settings for an endpoint that was traced with this method and path.
    pub fn settings_for(&self, endpoint: &str, traced: Option<&str>) -> CallSettings {
        let mut settings = self.settings.clone();
        settings.endpoint = Some(endpoint.to_owned());
        if let Some(retry) = &self.retry_of_writes
            && is_write(traced)
        {
            settings.layers.retain(|(slot, _)| *slot != Slot::Retry);
            settings.layers.push((Slot::Retry, retry.clone()));
        }
        settings
    }
}

/// Whether a proxy takes care not to send a request with this method and path twice.
pub fn is_write(traced: Option<&str>) -> bool {
    let method = traced.and_then(|traced| traced.split(' ').next());
    let method = method.unwrap_or_default().to_ascii_uppercase();
    matches!(&*method, "POST" | "PATCH" | "LOCK")
}

/// Each request of a caller goes to one of several services.
#[derive(Clone, PartialEq, Debug)]
pub struct Split {
    /// `None` for the users.
    pub from: Option<String>,
    /// The services with their weights.
    pub shares: Vec<(String, u32)>,
}

impl Split {
    pub fn weight(&self, service: &str) -> Option<u32> {
        let found = self.shares.iter().find(|(to, _)| to == service);
        found.map(|(_, weight)| *weight)
    }
}

/// `/items/{id}` of `GET /items/{id}`. It begins with the first word that has a slash, and may contain spaces.
pub fn path_template(traced: &str) -> &str {
    let head = traced.split('/').next().unwrap_or_default();
    &traced[head.rfind(' ').map_or(0, |space| space + 1)..]
}

/// A path of a traced request, such as `/items/1` of `GET /items/{id}`.
pub fn path_of(traced: &str) -> String {
    let is_variable = |part: &str| part.starts_with(['{', '<', ':', '*']);
    let parts = path_template(traced).trim_start_matches('/').split('/');
    let parts = parts.map(|part| if is_variable(part) { "1" } else { part });
    format!("/{}", parts.collect::<Vec<_>>().join("/"))
}

/// The first of the routes that takes a traced request.
pub fn taking<'a>(routes: &[&'a Route], traced: &str) -> Option<&'a Route> {
    let path = path_of(traced);
    routes
        .iter()
        .find(|route| route.paths.contain(&path))
        .copied()
}

/// The route that takes the most paths.
pub fn widest<'a>(routes: &[&'a Route]) -> Option<&'a Route> {
    let narrowness = |route: &&Route| match &route.paths {
        Paths::Prefix(prefix) => prefix.len(),
        Paths::Exact(_) | Paths::Pattern(_) => usize::MAX,
    };
    routes.iter().copied().min_by_key(narrowness)
}

impl System {
    /// Adds a route of a proxy. Of the routes that fit a request, the one that was added first takes it.
    pub fn add_route(&mut self, proxy: &str, route: Route, origin: Origin) {
        if route.settings.to == proxy {
            // It runs beside its server, so that all calls of the service pass it.
            if route.paths == Paths::all() {
                let from = None;
                self.settings.push(CallSettings {
                    from,
                    ..route.settings
                });
            } else {
                let text = format!(
                    "the settings of its own proxy for `{}` are left out",
                    route.name()
                );
                let mut layers = route.settings.layers.iter();
                if layers.any(|(_, layer)| layer.origin.is_declared()) {
                    self.doubt(proxy, text);
                } else {
                    self.note(proxy, text);
                }
            }
            return;
        }
        self.route(proxy, &route.settings.to, origin);
        self.service(proxy).paths.push(route);
    }
}
