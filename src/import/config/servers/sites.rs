//! Where an export may add the numbers that a server has by default. A variable is never added: whether an application
//! reads one is in its code.

use super::server::Server;
use super::settings::Settings;
use crate::document::Node;
use crate::document::Sites;
use system::notation::Words;
use system::{Addition, System};

/// Programs, the word of the command that options may follow, and the options for threads and processes.
const OPTIONS: [(&str, &str, &[&str]); 9] = [
    ("gunicorn", "gunicorn", &["--workers {}", "--threads {}"]),
    ("uvicorn", "uvicorn", &["--workers {}"]),
    ("hypercorn", "hypercorn", &["--workers {}"]),
    ("uwsgi", "uwsgi", &["--processes {}", "--threads {}"]),
    ("waitress-serve", "waitress-serve", &["--threads={}"]),
    ("celery", "worker", &["--concurrency {}"]),
    ("postgres", "postgres", &["--max_connections={}"]),
    ("mysqld", "mysqld", &["--max_connections={}"]),
    ("mariadbd", "mariadbd", &["--max_connections={}"]),
];

const HIKARI: [(&str, &str); 2] = [
    ("size", "maximum-pool-size: {}"),
    ("max_wait", "connection-timeout: {}"),
];
const R2DBC: [(&str, &str); 2] = [
    ("size", "max-size: {}"),
    ("max_wait", "max-acquire-time: {time}"),
];

pub(super) fn add(settings: &Settings, server: Option<&Server>, system: &mut System) {
    let (program, Some(sites)) = (settings.program, &mut system.sites) else {
        return;
    };
    let service = &program.service;
    for (name, value) in &program.variables {
        let key = (service.clone(), name.clone());
        sites.variables.insert(key, value.peek().to_owned());
    }
    for (_, word, options) in OPTIONS
        .iter()
        .filter(|(name, ..)| settings.runs(Words(name)))
    {
        let has_word = |part: &&Node| part.peek().split([' ', '/', '\n']).any(|it| it == *word);
        let parts = program.entrypoint.iter().chain(&program.arguments);
        let part = Vec::from_iter(parts.into_iter().rfind(has_word));
        for option in *options {
            let rows = [("workers", *option), ("cores", *option)];
            system.allow(service, &part, Addition::Option(word), &rows);
        }
    }
    let threads = server.and_then(|server| server.mode.threads.names.iter().next());
    let threads = threads.filter(|name| name.starts_with("server."));
    for document in settings.of_spring() {
        if let Some(name) = threads {
            system.allow_keys(service, document, &[("workers", &format!("{name}: {{}}"))]);
        }
        if settings.has_any("spring.r2dbc") {
            system.allow_below(service, document, ["pools.", "spring.r2dbc.pool."], &R2DBC);
        } else if settings.has_any("spring.datasource") {
            let starts = ["pools.", "spring.datasource.hikari."];
            system.allow_below(service, document, starts, &HIKARI);
        }
    }
}
