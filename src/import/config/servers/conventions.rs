//! Variables that an application reads itself, and whose names say what they are by convention: `DB_POOL_SIZE`,
//! `CATALOG_TIMEOUT_MS`, `WORKERS`.
//!
//! Retries are assumed to follow every failure except a rejection, with a constant backoff.

use super::Images;
use super::names::{DATABASES, Kind, Naming, STORES, Target, Variable, is_about_load};
use super::settings::Settings;
use crate::document::unread::is_failure_handling;
use system::notation::guess::one_of;
use system::notation::units::nanos;
use system::notation::{FlowMap, Words, attempts, duration};
use system::{CallSettings, Origin, Pool, Runtime, Slot, Sourced, System, Weight};

struct Reader<'a> {
    settings: &'a Settings<'a>,
    variables: Vec<Variable<'a>>,
}

/// `with_options` is whether the options on its command line are the application's own, too.
pub(super) fn add(settings: &Settings, with_options: bool, images: &Images, system: &mut System) {
    // A store may share a file of variables with its callers.
    if settings.is_image(Words("postgres postgresql mysql mariadb redis valkey")) {
        return;
    }
    add_jobs(settings, system);
    let options = settings.options.iter().filter(|_| with_options);
    let options = options.map(|(name, value)| (name.trim_start_matches('-'), value));
    let named = Vec::from_iter(options.chain(settings.named()));
    let from = &settings.program.service;
    let callees = system.service(from).all_callees();
    let has_database = callees.iter().any(|to| is_any_of(DATABASES, to, images));
    let naming = Naming::new(&named, settings, has_database);
    let unread = named
        .iter()
        .filter(|(_, value)| !value.is_used() && !value.peek().is_empty());
    let variables = unread.filter_map(|(name, value)| naming.variable(name, value));
    let reader = Reader {
        settings,
        variables: variables.collect(),
    };
    reader.workers(&mut system.service(from).runtime);
    reader.pools(&mut system.service(from).runtime);
    let calls = callees.iter().map(|to| reader.calls(to, images));
    system
        .settings
        .extend(calls.filter(|calls| !calls.layers.is_empty()));
}

/// The jobs that a consumer with an event loop takes at a time: `WORKER_CONCURRENCY`.
fn add_jobs(settings: &Settings, system: &mut System) {
    let name = &settings.program.service;
    let mut consumers = system.queues.iter().flat_map(|queue| &queue.consumers);
    if !consumers.any(|(service, _)| service == name)
        || !system.service(name).runtime.is_event_loop()
    {
        return;
    }
    let mut variables = settings.program.variables.iter();
    if let Some((key, value)) =
        variables.find(|(key, value)| key.ends_with("CONCURRENCY") && !value.is_used())
    {
        let jobs = settings.count(key, value, system);
        system.service(name).runtime.jobs = jobs.filter(|jobs| jobs.value > 0);
    }
}

/// Notes the variables that look like settings about load, and that nothing has read.
pub(super) fn note_unknown(settings: &Settings, system: &mut System) {
    for (name, value) in &settings.program.variables {
        if (is_about_load(name) || is_failure_handling(name))
            && !value.is_dismissed()
            && !name.starts_with("OTEL_")
            && (!value.is_used() || value.is_malformed())
            && !value.peek().contains("://")
        {
            let (file, key) = (value.file(), (name.clone(), value.line));
            system.ledger.enter(
                Weight::FailureHandling,
                "some variables were not understood",
                file,
                [key],
            );
        }
    }
}

impl Reader<'_> {
    fn find(&self, kind: Kind, target: &Target) -> Option<&Variable<'_>> {
        self.variables
            .iter()
            .find(|one| one.kind == kind && one.target == *target)
    }

    fn number(&self, variable: &Variable) -> Option<Sourced<u32>> {
        let text = self.settings.text(variable.value);
        let number = variable.value.parsed(|_| text.parse::<u32>().ok())?;
        Some(Sourced::new(number.min(1_000_000), variable.origin()))
    }

    fn count(&self, kind: Kind) -> Option<Sourced<u32>> {
        self.number(self.find(kind, &Target::Itself)?)
            .filter(|count| count.value > 0)
    }

    /// A number without any unit is in seconds if it is small, otherwise in milliseconds.
    fn time(&self, variable: &Variable) -> Option<Sourced<f64>> {
        let text = self.settings.text(variable.value);
        let place = variable.value.location();
        let is_pause = variable.kind == Kind::RetryPause;
        let (bare, origin) = match (variable.unit, text.parse::<f64>()) {
            (None, Ok(number)) => {
                let is_seconds = number < if is_pause { 10.0 } else { 100.0 };
                let (bare, unit) = if is_seconds {
                    (1e9, "seconds")
                } else {
                    (1e6, "milliseconds")
                };
                let why = format!(
                    "{} has no unit, and is read as {unit} ({place})",
                    variable.name
                );
                (bare, Origin::Assumed(why))
            }
            (unit, _) => (unit.unwrap_or(1e9), variable.origin()),
        };
        let time = variable.value.parsed(|_| nanos(&text, bare))?;
        (time > 0.0).then(|| Sourced::new(time, origin))
    }

    /// A timeout as the model has it: with the other unit that it may be in, if that would be a usual time, too.
    fn written(&self, variable: &Variable, time: f64) -> String {
        let number = self.settings.text(variable.value).parse::<f64>().ok();
        match number.filter(|number| variable.unit.is_none() && (20.0..=600.0).contains(number)) {
            Some(number) => {
                let other = if number * 1e6 < time {
                    number * 1e6
                } else {
                    number * 1e9
                };
                one_of(
                    duration(time),
                    duration(other),
                    &format!("the unit of {}", variable.name),
                )
            }
            None => duration(time),
        }
    }

    /// The numbers of processes and threads, where the server's own settings do not give them.
    fn workers(&self, runtime: &mut Runtime) {
        let blocks = runtime.blocks.as_ref().is_none_or(|blocks| blocks.value);
        let counts = [
            (Kind::Processes, &mut runtime.processes, true),
            (Kind::Threads, &mut runtime.threads, blocks),
        ];
        for (kind, known, applies) in counts {
            let is_open = known.as_ref().is_none_or(|known| known.origin.is_assumed());
            if applies
                && is_open
                && let Some(count) = self.count(kind)
            {
                *known = Some(count);
            }
        }
    }

    fn pools(&self, runtime: &mut Runtime) {
        let mut targets: Vec<&Target> = Vec::new();
        for variable in &self.variables {
            if variable.kind.is_of_pool() && !targets.contains(&&variable.target) {
                targets.push(&variable.target);
            }
        }
        for target in targets {
            let size = self.find(Kind::PoolSize, target);
            let mut size = size.and_then(|size| self.number(size)).map(Pool::size_of);
            if let Some(more) = self.find(Kind::Overflow, target) {
                // SQLAlchemy has five connections by default, and no limit with an overflow of -1.
                let base = size.unwrap_or_else(|| more.value.declares(5));
                size = self
                    .number(more)
                    .map(|more| Sourced::new(base.value + more.value, base.origin));
            }
            let is_sized_database = size.is_some() && *target == Target::Database;
            let connecting = || {
                self.find(Kind::ConnectionWait, target)
                    .filter(|_| is_sized_database)
            };
            let max_wait = self
                .find(Kind::PoolWait, target)
                .or_else(connecting)
                .and_then(|wait| self.time(wait));
            let to = match target {
                Target::Callee(to) => Some(to.clone()),
                _ => None,
            };
            match runtime.pools.iter_mut().find(|pool| pool.to == to) {
                // The application passes these to its library.
                Some(pool) => {
                    pool.size = size.or(pool.size.take());
                    pool.max_wait = max_wait.or(pool.max_wait.take());
                }
                None if size.is_some() || max_wait.is_some() => {
                    runtime.pools.push(Pool { to, size, max_wait })
                }
                None => {}
            }
        }
    }

    /// The timeout and the retries of the calls to a callee.
    fn calls(&self, to: &str, images: &Images) -> CallSettings {
        let general = if is_any_of(DATABASES, to, images) {
            Some(Target::Database)
        } else {
            (!is_any_of(STORES, to, images)).then_some(Target::AnyCallee)
        };
        let own = Target::Callee(to.to_owned());
        let find = |kind| {
            self.find(kind, &own)
                .or_else(|| self.find(kind, general.as_ref()?))
        };
        let mut settings = CallSettings::between(&self.settings.program.service, to);
        // Attempts count the first one, too.
        let counted = [(Kind::Retries, 0), (Kind::Attempts, 1)].into_iter();
        let counted = counted.filter_map(|(kind, first)| Some((find(kind)?, first)));
        if let Some((variable, first)) = counted.min_by_key(|(one, _)| one.target != own)
            && let Some(number) = self.number(variable)
        {
            let pause = find(Kind::RetryPause).and_then(|pause| self.time(pause));
            let keys = FlowMap::new("attempts", attempts(number.value.saturating_sub(first)))
                .with_some("backoff", pause.as_ref().map(|pause| duration(pause.value)));
            let guess = pause
                .map(|pause| pause.origin)
                .filter(|one| one.is_assumed());
            if number.value > first {
                settings.add(
                    Slot::Retry,
                    format!("retry: {keys}"),
                    guess.unwrap_or(number.origin),
                );
            }
        }
        if let Some(variable) = find(Kind::Timeout)
            && let Some(time) = self.time(variable)
        {
            let text = self.written(variable, time.value);
            settings.timeout(Slot::AttemptTimeout, Some(text), time.origin);
        }
        settings
    }
}

/// Whether the name or the image of a service has one of these words.
fn is_any_of(list: Words, service: &str, images: &Images) -> bool {
    let has = |text: &str| {
        text.split(['/', ':', '-', '_', '.'])
            .any(|word| list.has(word))
    };
    has(service) || images.get(service).is_some_and(|image| has(image))
}
