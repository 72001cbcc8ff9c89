//! How many requests an instance serves side by side, and how it calls others, as its command line, its variables
//! and the settings of its server state it.

mod command;
mod connections;
mod conventions;
mod names;
mod overrides;
mod pools;
mod server;
mod settings;
mod sites;
mod table;
mod texts;

pub(super) use connections::add as add_connection;
pub(super) use names::is_about_load;
pub(super) use overrides::Overrides;
pub(super) use texts::parse;

use super::document::{Node, unread};
use super::files::{Caller, Files, Program, application};
use settings::Settings;
use sorted::{SortedMap, SortedSet};
use system::System;
use system::notation::Words;

/// The image of each service.
type Images<'a> = SortedMap<&'a str, &'a str>;

/// Fills the runtime of each service, and adds the timeouts and retries that its variables state.
pub(super) fn add(callers: &[Caller], files: &Files, system: &mut System) {
    // Of several versions of a service, the first counts.
    let mut seen = SortedSet::new();
    let programs = files.programs.iter();
    let programs = Vec::from_iter(programs.filter(|program| seen.insert(&program.service)));
    let mut owned: SortedMap<String, Vec<&Caller>> = SortedMap::new();
    for caller in callers {
        for owner in owners(caller, callers, &programs, files, system) {
            owned.entry(owner).or_default().push(caller);
        }
    }
    let images = programs
        .iter()
        .map(|program| (&*program.service, &*program.image));
    let images = SortedMap::from_iter(images);
    for program in programs {
        let own = owned.remove(&program.service).unwrap_or_default();
        add_program(program, own, files, &images, system);
    }
    // Settings may come without a container.
    for (service, own) in owned {
        add_program(&Program::new(&service, ""), own, files, &images, system);
    }
}

/// `own` are the files with its settings.
fn add_program(
    program: &Program,
    own: Vec<&Caller>,
    files: &Files,
    images: &Images,
    system: &mut System,
) {
    // Timeouts for all calls need to know them.
    for file in own.iter().filter(|file| file.format.has_profiles) {
        super::parts::report_spring(&program.service, "", &file.document, files, system);
    }
    let built = texts::with_dockerfile(program, &own);
    let settings = Settings::new(&built, own, files);
    let server = server::find(&settings);
    sites::add(
        &settings,
        server.as_ref().map(|(server, _)| *server),
        system,
    );
    match server.clone() {
        Some((server, sure)) => {
            if server.reserved_connections.is_some() {
                system.service(&program.service).set_stateful(sure.clone());
            }
            system.service(&program.service).runtime = server.runtime(&settings, sure, system);
        }
        None => add_cores_of_go(&settings, system),
    }
    system.service(&program.service).runtime.configured_language = language(&settings);
    pools::add(&settings, system);
    add_backlog_of_tomcat(&settings, system);
    let passes_options = server
        .as_ref()
        .is_none_or(|(server, _)| server.passes_options);
    conventions::add(&settings, passes_options, images, system);
    connections::add_all(&settings, system);
    settings.note_unread_options(server.is_some(), system);
    conventions::note_unknown(&settings, system);
    system
        .service(&program.service)
        .runtime
        .workers_as_threads();
}

/// The language that the command, the image or the names of the settings show.
fn language(settings: &Settings) -> Option<&'static str> {
    const JAVA_IMAGES: Words = Words("openjdk eclipse-temurin amazoncorretto tomcat jetty");
    let has_any = |names: &'static str| Words(names).iter().any(|name| settings.has_any(name));
    if settings.runs(Words("java catalina.sh"))
        || settings.is_image(JAVA_IMAGES)
        || settings.has_format(texts::SPRING)
        || has_any("JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS spring")
    {
        Some("java")
    } else if settings.runs(Words("dotnet")) || has_any("ASPNETCORE DOTNET") {
        Some("dotnet")
    } else if settings.runs(Words("python flask django-admin")) {
        Some("python")
    } else if settings.runs(Words("ruby")) {
        Some("ruby")
    } else if settings.runs(Words("php")) {
        Some("php")
    } else {
        has_any("GOMAXPROCS GOMEMLIMIT GOGC").then_some("go")
    }
}

/// Tomcat 10.1 accepts `max-connections`, and the kernel keeps `accept-count` more. Those without a thread wait.
fn add_backlog_of_tomcat(settings: &Settings, system: &mut System) {
    let limits = [
        ("server.tomcat.max-connections", 8_192),
        ("server.tomcat.accept-count", 100),
    ];
    let [open, backlog] = limits.map(|(key, default)| {
        let found = settings.find("", Words(key));
        let limit = found.and_then(|(name, value)| settings.count(name, value, system));
        // Spring Boot passes on only what is above 0.
        (limit.filter(|limit| limit.value > 0), default)
    });
    let Some(origin) = open
        .0
        .as_ref()
        .or(backlog.0.as_ref())
        .map(|limit| limit.origin.clone())
    else {
        return;
    };
    let all: u32 = [open, backlog]
        .into_iter()
        .map(|(limit, default)| limit.map_or(default, |limit| limit.value))
        .sum();
    let service = system.service(&settings.program.service);
    if let Some(threads) = &service.runtime.threads {
        let capacity = all.saturating_sub(threads.value);
        service.set("queue", format!("{{capacity: {capacity}}}"), origin);
    }
}

/// Go computes on no more than `GOMAXPROCS` cores at a time.
fn add_cores_of_go(settings: &Settings, system: &mut System) {
    let Some(value) = settings.variable("GOMAXPROCS") else {
        return;
    };
    let Some(count) = value.count_unless_zero() else {
        return;
    };
    let service = system.service(&settings.program.service);
    let cores = f64::from(count.min(1_000));
    if service
        .cores
        .as_ref()
        .is_none_or(|limit| limit.value >= cores)
    {
        service.cores = Some(value.declares(cores));
        service.is_never_throttled = true;
    }
}

/// The services that run with the settings in a file.
fn owners(
    caller: &Caller,
    callers: &[Caller],
    programs: &[&Program],
    files: &Files,
    system: &mut System,
) -> Vec<String> {
    if caller.format.has_profiles {
        return Vec::from_iter(application::service(
            caller.file,
            &caller.document,
            files,
            system,
        ));
    }
    if !texts::is_of_server(caller.format) {
        return Vec::new();
    }
    if let Some(reader) = files.reader(caller.file) {
        return vec![reader.to_owned()];
    }
    // A file that nothing mounts is for those that name it or, if it is the only one, that run its server.
    let same = |other: &&Caller| other.format.name == caller.format.name;
    let is_alone = callers.iter().filter(same).count() == 1;
    let takes = |program: &&&Program| {
        let runs = || match server::find(&Settings::new(program, Vec::new(), files)) {
            Some((server, _)) => server.format == caller.format.name,
            None => false,
        };
        let is_built = caller.format.name == texts::DOCKERFILE && program.image.is_empty();
        program.names_file(caller.document.file()) || is_alone && (is_built || runs())
    };
    let found = programs.iter().filter(takes);
    let found: Vec<String> = found.map(|program| program.service.clone()).collect();
    if !found.is_empty() {
        return found;
    }
    let named = files.configured_service(caller.file, system);
    let is_known = system.services.iter().any(|service| service.name == named);
    if is_known || system.services.is_empty() {
        return vec![named];
    }
    let text = "no file says which service runs with these settings: put the file into a folder with the service's name";
    system.note(caller.document.file(), text);
    unread::note_unread_by_name(&caller.document, system);
    caller.document.children().for_each(Node::dismiss_all);
    Vec::new()
}
